// The lab in a frame on another page: it starts as its address says, stores nothing, and links to the full lab.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";

import { eventually, painted, passes, until } from "../support/clock.mjs";
import { accessibilityFaults, alive } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, MATRIX, matrixUnless, test } from "../support/test.mjs";

const SMALL = { width: 640, height: 420 };
const PHONE = { width: 360, height: 420 };

// The address of an embedded lab with these options; those in `fragment` are not sent to a server.
const embed = (query = {}, fragment = {}) => {
  const search = new URLSearchParams(query);
  const hash = new URLSearchParams(fragment);
  return `embed.html${search.size ? `?${search}` : ""}${hash.size ? `#${hash}` : ""}`;
};

const visit = (lab, name, body, options = {}) => lab.visit(name, { viewport: SMALL, ...options }, body);

// A learner at the embedded lab, before any change.
async function before(page) {
  await alive(page);
  const learner = new Learner(page);
  await learner.button("One event").waitFor();
  return learner;
}

const wayOut = (page) => page.getByRole("link", { name: "Open in Raft Lab" });

// Clicks "Open in Raft Lab" and returns a learner at the window that it opens.
async function leave(page) {
  const [opened] = await Promise.all([page.context().waitForEvent("page"), wayOut(page).click()]);
  await opened.waitForURL((url) => url.pathname.endsWith(".html"));
  return before(opened);
}

const keeps = (page) => page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes(":session:")));

// The fragment of a link that carries this text.
const fragment = (page, text) =>
  page.evaluate(async (text) => {
    const { address } = await import(new URL("share.js", document.baseURI).href);
    return new URL(await address(text, "sandbox")).hash;
  }, text);

describe("the address of an embedded lab", () => {
  test("sets nodes, script, panel, speed, theme and pause", ({ lab }) =>
    visit(lab, embed({ nodes: "3", seed: "7", script: "crash n1", panel: "logs", speed: "0.1", theme: "dark", paused: "" }), async (page) => {
      const learner = await before(page);
      assert.equal((await page.getByRole("button", { name: /^n\d: / }).count()), 3);
      assert.match(await learner.node(1).getAttribute("aria-label"), /: down,/);
      await page.getByRole("tabpanel", { name: "Logs" }).waitFor();
      assert.equal(await learner.speed.locator("option:checked").innerText(), "10× slower");
      assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme), "dark");
      assert.equal(await learner.playing(), false);
      await learner.open("Terminal");
      await until("the script stands in the terminal", async () => (await learner.lines()).at(-1)?.line === "crash n1");
    }));

  test("can have its options in the fragment, and several script lines", ({ lab }) =>
    visit(lab, embed({ paused: "" }, [["script", "etcdctl put name john\ncrash n1"], ["script", "crash n2"]]), async (page) => {
      const learner = await before(page);
      for (const id of [1, 2]) assert.match(await learner.node(id).getAttribute("aria-label"), /: down,/);
      await learner.open("Keys");
      await page.getByRole("cell", { name: "john" }).first().waitFor();
    }));

  test("lets time run unless an option or reduced motion pauses it", async ({ lab }) => {
    await visit(lab, "embed.html", async (page) => assert.ok(await (await before(page)).playing()));
    await visit(lab, "embed.html", async (page) => assert.ok(!(await (await before(page)).playing())), { reducedMotion: "reduce" });
  });

  test("with a mistake shows the mistake and its line", async ({ lab }) => {
    await visit(lab, embed({ script: "crash n1\ncrsh n2" }), async (page) => {
      await alive(page);
      await until("the mistake", async () => /2:1: unknown command/.test(await page.getByRole("alert").innerText()));
    });
    await visit(lab, embed({ nodes: "9" }), async (page) => {
      await alive(page);
      assert.match(await page.getByRole("alert").innerText(), /could not be set up/);
    });
    await visit(lab, embed({ panels: "logs" }), alive, { expected: /no option is called panels; there are nodes/ });
  });

  test("with a bad link shows a message and a new lab", ({ lab }) =>
    visit(lab, "embed.html#v2.abc", async (page) => {
      const learner = await before(page);
      await page.getByText(/This link uses format version 2/).waitFor();
      await learner.pause();
      const event = await learner.event();
      await learner.button("One event").click();
      await until("one event", async () => (await learner.event()) === event + 1);
    }));

  test("can change while the frame is open", ({ lab }) =>
    visit(lab, embed({ paused: "" }), async (page) => {
      await before(page);
      await page.evaluate(() => { location.hash = "nodes=2"; });
      await until("two nodes", async () => (await page.getByRole("button", { name: /^n\d: / }).count()) === 2);
    }));
});

describe("the way out of an embedded lab", () => {
  test("opens the same moment, and so does a link to a frame", ({ lab }) =>
    visit(lab, embed({ paused: "", script: "crash n3\netcdctl put name john" }), async (page) => {
      const inside = await before(page);
      for (let step = 0; step < 3; step += 1) await inside.button("One event").click();
      const [event, nodes] = [await inside.event(), await inside.nodes()];
      const outside = await leave(page);
      assert.match(outside.page.url(), /sandbox\.html/);
      await until("the same event", async () => (await outside.event()) === event);
      assert.deepEqual(await outside.nodes(), nodes);
      assert.equal(await outside.playing(), false);
      assert.deepEqual(await keeps(page), [], "nothing is kept until somebody acts");

      // The same link in a frame, which has neither undo nor the lab's other pages.
      const text = await outside.page.evaluate(() => raftLab.kept("sandbox"));
      await page.goto(lab.base + "embed.html" + (await fragment(page, text)));
      await page.reload();
      await alive(page);
      await until("the same event again", async () => (await inside.event()) === event);
      assert.deepEqual(await inside.nodes(), nodes);
      assert.equal(await inside.playing(), false);
    }));

  test("leads to the lesson that a link belongs to", MATRIX, ({ lab }) =>
    visit(lab, "sandbox.html", async (page) => {
      await (await Learner.at(page)).type("crash n1");
      const text = await page.evaluate(() => raftLab.kept("sandbox"));
      await page.goto(lab.base + "embed.html" + (await fragment(page, `${text}# belongs to elections\n`)));
      await before(page);
      const outside = await leave(page);
      await until("the lesson", () => /elections\.html/.test(outside.page.url()));
      await outside.arrives();
      assert.match(await outside.node(1).getAttribute("aria-label"), /: down,/);
    }));

  test("saves a file if a link would be too long", ({ lab }) =>
    visit(lab, embed({ paused: "" }), async (page) => {
      await before(page);
      const noise = createHash("shake256", { outputLength: 40_000 }).update("noise").digest("base64url").replaceAll("-", "x");
      await page.goto(`${lab.base}embed.html?paused#script=etcdctl%20put%20noise%20${noise}`);
      await page.reload();
      await before(page);
      const [download] = await Promise.all([page.waitForEvent("download"), wayOut(page).click()]);
      assert.equal(download.suggestedFilename(), "raft-lab.lab");
      await page.getByText(/saved as a file/).waitFor();
    }));
});

// Another site's page with frames, each `gap` pixels below the previous one.
async function hosting(lab, frames, gap, body) {
  const html = frames
    .map(({ src, title }) => `<iframe src="${lab.base}${src}" title="${title}" width="640" height="420"></iframe><p class="gap"></p>`)
    .join("\n");
  const page = `<!doctype html><html lang="en"><title>A course</title><style>.gap { height: ${gap}px }</style><main>${html}</main>`;
  const before = (tab) => tab.route("**/course.html", (route) => route.fulfill({ contentType: "text/html", body: page }));
  await lab.visit("course.html", { viewport: { width: 800, height: 900 }, before }, async (tab) => {
    const frame = (title) => tab.frames().find((frame) => frame.url() === lab.base + frames.find((one) => one.title === title).src);
    await body(tab, frame);
  });
}

describe("several embedded labs on a page", () => {
  const frames = [
    { title: "First", src: embed({ nodes: "3", paused: "" }) },
    { title: "Second", src: embed({ nodes: "5", paused: "" }) },
  ];

  test("run independently, and store nothing", ({ lab }) =>
    hosting(lab, frames, 0, async (tab, frame) => {
      const [first, second] = [await before(frame("First")), await before(frame("Second"))];
      const was = await second.event();
      await first.open("Terminal");
      await first.prompt.fill("crash n1");
      await first.prompt.press("Enter");
      await until("n1 is down", async () => /: down,/.test(await first.node(1).getAttribute("aria-label")));
      assert.equal(await second.event(), was);
      assert.doesNotMatch(await second.node(1).getAttribute("aria-label"), /: down,/);
      assert.deepEqual(await keeps(tab), []);
      await tab.reload();
      assert.doesNotMatch(await (await before(frame("First"))).node(1).getAttribute("aria-label"), /: down,/);
    }));

  test("cost nothing while they are off the screen", ({ lab }) =>
    hosting(lab, [{ title: "First", src: "embed.html" }, { title: "Second", src: embed({ nodes: "3" }) }], 3_000, async (tab, frame) => {
      const first = await before(frame("First"));
      const scroll = (y) => tab.evaluate((y) => scrollTo(0, y), y);
      const state = () => frame("Second").evaluate(() => document.documentElement.dataset.lab);
      const moves = async () => {
        const event = await first.event();
        await passes(1_000);
        return (await first.event()) !== event;
      };
      await until("it runs while it is in sight", moves);
      assert.equal(await state(), "unseen", "not begun");
      await scroll(3_500);
      await eventually("the second begins", async () => (await state()) === "ready");
      await painted(tab);
      assert.equal(await moves(), false, "out of sight");
      await scroll(0);
      await until("the first goes on", moves);
    }));
});

describe("an embedded lab", () => {
  for (const viewport of [SMALL, PHONE]) {
    test(`passes axe with every panel, ${viewport.width} by ${viewport.height}`, matrixUnless(viewport === SMALL), ({ lab }) =>
      visit(lab, embed({ paused: "" }), async (page) => {
        const learner = await before(page);
        const fits = () => page.evaluate(() => [document.documentElement.scrollWidth, document.documentElement.scrollHeight]);
        for (const name of ["Tools", "Terminal", "Keys", "Logs", "Events", "Messages", "Clients"]) {
          await learner.open(name);
          assert.deepEqual(await accessibilityFaults(page), [], name);
          assert.deepEqual(await fits(), [viewport.width, viewport.height], name);
          const panel = await page.getByRole("tabpanel").boundingBox();
          assert.ok(panel.height >= 120 && panel.width >= 250, `${name}: ${panel.width} by ${panel.height}`);
          assert.ok(panel.y + panel.height <= viewport.height, `${name} ends within the frame`);
        }
      }, { viewport }));
  }

  test("works where storage is blocked", ({ lab }) =>
    visit(lab, embed({ paused: "" }), async (page) => {
      const learner = await before(page);
      await learner.type("crash n1");
      assert.match(await learner.node(1).getAttribute("aria-label"), /: down,/);
    }, {
      before: (page) =>
        page.addInitScript(() => {
          Object.defineProperty(globalThis, "localStorage", { get() { throw new DOMException("blocked", "SecurityError"); } });
        }),
    }));

  test("offers only to start from scratch when it breaks, because it stores nothing", ({ lab }) =>
    visit(lab, embed({ paused: "" }), async (page) => {
      const learner = await before(page);
      await learner.type("crash n1");
      await page.evaluate(() => raftLab.panic("trial"));
      const broken = page.getByRole("alert").filter({ hasText: "The simulator stopped" });
      assert.match(await broken.locator("pre").textContent(), /crash n1/);
      assert.equal(await page.getByRole("button", { name: "Start again with this script" }).count(), 0);
      await page.getByRole("button", { name: "Start afresh" }).click();
      await broken.waitFor({ state: "detached" });
      assert.doesNotMatch(await (await before(page)).node(1).getAttribute("aria-label"), /: down,/);
    }));
});
