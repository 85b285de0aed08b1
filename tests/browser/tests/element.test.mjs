// The element <raft-lab> in another page: it loads late, follows that page's theme, tells stories, judges tasks, and leaves
// its text to those who see no lab.

import assert from "node:assert/strict";

import { appears, eventually, painted, passes, until } from "../support/clock.mjs";
import { accessibilityFaults, alive } from "../support/harness.mjs";
import { describe, test } from "../support/test.mjs";

// A page of another tool, in a folder of its own, with `body` and the element's script.
async function host(lab, body, act, options = {}) {
  const html = `<!doctype html><html lang="en"><title>A guide</title><script type="module" src="${lab.base}raft-lab.js"></script>
    <style>body { background: #fff } html.navy body { background: #161923; color: #eee }</style><main><h1>Guide</h1>${body}</main>`;
  const before = async (page) => {
    await page.route("**/guide/deep/page.html", (route) => route.fulfill({ contentType: "text/html", body: html }));
    await page.route("**/guide/deep/five.md", (route) =>
      route.fulfill({ contentType: "text/markdown", body: "Five servers have a leader.\n\n$ crash leader\nIt crashes.\n" }),
    );
    await page.addInitScript(() => {
      globalThis.heard = [];
      for (const what of ["ready", "goal", "error"]) {
        addEventListener(what, ({ target, detail }) => {
          if (target instanceof HTMLElement && target.localName === "raft-lab") globalThis.heard.push([what, detail.message ?? ""]);
        }, true);
      }
    });
  };
  await lab.visit("../../guide/deep/page.html", { viewport: { width: 800, height: 900 }, before, ...options }, async (page) => {
    const frame = (place = 0) =>
      eventually("the frame", () => page.frames().filter((frame) => frame.url().includes("embed.html"))[place]);
    await act(page, frame);
  });
}

const heard = (page) => page.evaluate(() => globalThis.heard);
const isHeard = async (page, what) => (await heard(page)).some(([name]) => name === what);

describe("the element", () => {
  test("shows a cluster, tells that it is ready, and follows the page's theme while it runs", ({ lab }) =>
    host(lab, '<raft-lab nodes="3" script="crash n3" height="420">Three servers; n3 is down.</raft-lab>', async (page, frame) => {
      const inside = await frame();
      await alive(inside);
      await eventually("it is ready", () => isHeard(page, "ready"));
      assert.equal(await inside.getByRole("button", { name: /^n3: down/ }).count(), 1);
      const element = page.locator("raft-lab iframe");
      assert.equal(await element.getAttribute("title"), "Three servers; n3 is down.");
      assert.equal((await element.boundingBox()).height, 420);
      const theme = () => inside.evaluate(() => document.documentElement.dataset.theme);
      const event = () => inside.getByRole("slider", { name: "Event" }).inputValue().then(Number);
      assert.equal(await theme(), "light");
      const before = await event();
      await page.evaluate(() => document.documentElement.classList.add("navy"));
      await until("a dark frame", async () => (await theme()) === "dark");
      assert.ok((await event()) >= before, "it goes on");
      await page.evaluate(() => document.querySelector("raft-lab").run("crash n2"));
      await appears(inside.getByRole("button", { name: /^n2: down/ }));
    }));

  test("loads nothing until the reader comes near", ({ lab }) =>
    host(lab, '<p style="height: 4000px">Text</p><raft-lab>Five servers.</raft-lab>', async (page) => {
      await painted(page);
      await passes(500);
      assert.equal(page.frames().length, 1);
      await page.locator("raft-lab").scrollIntoViewIfNeeded();
      await eventually("the frame", () => page.frames().length === 2);
      await eventually("it is ready", () => isHeard(page, "ready"));
    }));

  for (const [where, html] of [
    ["in the element", '<raft-lab story parts="none"><p>Five servers have a leader.</p><pre>crash leader</pre><p>It crashes.</p></raft-lab>'],
    ["in a file", '<raft-lab story="five.md" parts="none">A leader crashes.</raft-lab>'],
  ]) {
    test(`tells a story that is ${where}`, ({ lab }) =>
      host(lab, html, async (page, frame) => {
        const inside = await frame();
        await alive(inside);
        await inside.getByText("Five servers have a leader.").waitFor();
        assert.equal(await inside.locator(".node[data-state=crashed]").count(), 0);
        await inside.getByRole("button", { name: "Next" }).click();
        await inside.getByText("It crashes.").waitFor();
        await inside.locator(".node[data-state=crashed]").waitFor();
        for (const part of [".lab-head", ".lab-dock", "input[type=range]", ".legend", "#main"]) {
          assert.equal(await inside.locator(part).filter({ visible: true }).count(), 0, part);
        }
        assert.ok(await inside.locator(".play").isVisible());
        assert.deepEqual(await accessibilityFaults(inside), []);
        await inside.getByRole("button", { name: "Start again" }).click();
        await inside.getByText("Five servers have a leader.").waitFor();
        await until("all run again", async () => (await inside.locator(".node[data-state=crashed]").count()) === 0);
      }));
  }

  test("ticks a task, and tells the page", ({ lab }) =>
    host(lab, '<raft-lab task="Crash `n1`." goal="crashed n1" panel="terminal">Crash n1.</raft-lab>', async (page, frame) => {
      const inside = await frame();
      await alive(inside);
      await inside.locator(".frame-text").waitFor();
      assert.equal(await isHeard(page, "goal"), false);
      await inside.locator("#terminal-line").fill("crash n1");
      await inside.locator("#terminal-line").press("Enter");
      await inside.locator(".frame-text[data-done]").waitFor();
      await until("the page hears of it", () => isHeard(page, "goal"));
    }));

  test("says in the frame what is wrong with an option, and tells the page", ({ lab }) =>
    host(lab, '<raft-lab panel="console">Five servers.</raft-lab>', async (page, frame) => {
      await (await frame()).getByText(/panel=console: it can be one of tools, terminal/).waitFor();
      await until("the page hears of it", () => isHeard(page, "error"));
    }, { expected: /panel=console/ }));

  test("names an attribute that it doesn't know", ({ lab }) =>
    host(lab, '<raft-lab node="3" id="a" class="b" data-c="d">Three servers.</raft-lab>', async (page, frame) => {
      await (await frame()).getByText(/no option is called node;/).waitFor();
    }, { expected: /no option is called node;/ }));

  test("runs lines that were given before it was ready", ({ lab }) =>
    host(lab, '<p style="height: 4000px">Text</p><raft-lab>Five servers.</raft-lab>', async (page, frame) => {
      await page.locator("raft-lab").evaluate((element) => element.run("crash n2"));
      await page.locator("raft-lab").scrollIntoViewIfNeeded();
      await appears((await frame()).getByRole("button", { name: /^n2: down/ }));
    }));

  test("shows its text and the reason if the lab is not there", ({ lab }) =>
    host(lab, '<raft-lab src="/nowhere/">Five servers.</raft-lab>', async (page) => {
      await appears(page.getByText(/there is no lab at .*nowhere/));
      assert.ok(await page.locator("raft-lab iframe").isHidden());
    }, { expected: /404|nowhere/ }));

  test("shows the picture from `lab site picture` without scripts, and on paper before it has loaded", async ({ lab, author }) => {
    await author.runs("site picture three.svg --nodes 3 --script", "crash n3");
    const svg = await author.reads("three.svg");
    assert.ok(svg.includes('data-state="crashed"') && !svg.includes(">n4<") && !svg.includes("var("));
    const html = `<p style="height: 4000px">Text</p><raft-lab><img alt="Three" src="data:image/svg+xml,${encodeURIComponent(svg)}"></raft-lab>`;
    for (const javaScriptEnabled of [false, true]) {
      await host(lab, html, async (page) => {
        await page.emulateMedia({ media: "print" });
        assert.equal(Math.round((await page.getByAltText("Three").boundingBox()).width), 520);
      }, { javaScriptEnabled });
    }
  });

  test("shows its text without scripts and on paper", async ({ lab }) => {
    const html = '<raft-lab nodes="3">Three servers agree on one leader.</raft-lab>';
    await host(lab, html, async (page) => {
      assert.ok(await page.getByText("Three servers agree on one leader.").isVisible());
    }, { javaScriptEnabled: false });
    await host(lab, html, async (page, frame) => {
      await alive(await frame());
      await page.emulateMedia({ media: "print" });
      const box = await page.getByText("Three servers agree on one leader.").boundingBox();
      assert.ok(box.width > 200, "it is there for print");
    });
  });
});

for (const viewport of [{ width: 640, height: 420 }, { width: 360, height: 420 }]) {
  test(`the picture has the whole width while no panel is open, ${viewport.width} wide`, ({ lab }) =>
    lab.visit("embed.html", { viewport }, async (page) => {
      await alive(page);
      const { width, height } = await page.locator(".stage").boundingBox();
      assert.ok(width === viewport.width && height > 150, `${width} by ${height}`);
    }));
}

test("the sandbox gives the HTML of a frame with this very moment", ({ lab }) =>
  lab.visit("sandbox.html", { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    await alive(page);
    await page.locator("#terminal-line").fill("crash n4");
    await page.locator("#terminal-line").press("Enter");
    await page.getByRole("button", { name: /^n4: down/ }).waitFor();
    await page.locator("#share-host summary").click();
    await page.getByRole("button", { name: "Copy embed code" }).click();
    await page.getByText(/^Embed code copied/).waitFor();
    const code = await page.evaluate(() => navigator.clipboard.readText());
    assert.match(code, /^<iframe src="http[^"]+embed\.html#v1\.[\w-]+" title="[^"]+" width="100%" height="480" loading="lazy"><\/iframe>$/);
    // The lab's own policy allows no frames.
    await page.route("**/guide/page.html", (route) => route.fulfill({ contentType: "text/html", body: code }));
    await page.goto(new URL("../../guide/page.html", lab.base).href);
    const inside = await eventually("the frame", () => page.frames()[1]);
    await alive(inside);
    await inside.getByRole("button", { name: /^n4: down/ }).waitFor();
  }));
