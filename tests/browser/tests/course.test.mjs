// A course of one's own: built, previewed, printed, and handed on a lesson at a time.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { pathToFileURL } from "node:url";

import { command, PAGE, reach } from "../support/author.mjs";
import { eventually, until } from "../support/clock.mjs";
import { accessibilityFaults, alive, faults } from "../support/harness.mjs";
import { describe, test } from "../support/test.mjs";

async function showsMarkup(page) {
  const disc = page.getByRole("img", { name: "A disc" });
  await disc.scrollIntoViewIfNeeded();
  await eventually("the picture", () => disc.evaluate((picture) => picture.naturalWidth === 60));
  assert.ok(await page.locator("math").isVisible());
}

test("a built course has its own title, logo, colour, order and storage", async ({ lab, author }) => {
  assert.deepEqual(await author.runs("site build course", ...PAGE), { status: 0, said: "site: a site with 2 lessons, ready for any static host\n" });
  const site = await lab.withHost({ folder: author.path("site") });
  await site.visit("index.html", {}, async (page) => {
    assert.equal(await page.title(), "Raft & <us>");
    assert.deepEqual(await page.locator(".lessons a").allInnerTexts(), ["Odd or even", "Elections"]);
    assert.equal(await page.locator(".brand img").evaluate((logo) => logo.naturalWidth), 60);
    assert.equal(await page.locator(".more a").first().evaluate((link) => getComputedStyle(link).color), "rgb(11, 110, 79)");
    await page.goto(`${site.base}elections.html`);
    await page.getByText("Lesson 2 of 2").waitFor();
    await showsMarkup(page);
    await reach(page, "write");
    assert.deepEqual(await faults(page), []);
    await page.goto(`${site.host.copy}index.html`);
    await page.getByText("1 of 5 steps").waitFor();
  });
});

test("the preview shows each change and each mistake by itself", async ({ lab, author }) => {
  const server = spawn(command, ["site", "serve", "course", "--port", "0", ...PAGE], { cwd: author.folder });
  const stalled = [];
  try {
    const [address] = /http:\S+/.exec(await once(server.stdout, "data"));
    // A download that nobody reads holds nothing up.
    const program = /[\w-]+\.wasm/.exec(await (await fetch(address)).text())[0];
    for (let more = 0; more < 8; more += 1) stalled.push(await fetch(address + program));
    // While the course has errors, the server has none of its files.
    await lab.visit(`${address}elections.html`, { expected: /404|MIME type|fetch|import/i }, async (page) => {
      await alive(page);
      const edit = async (from, to, shown) => {
        await author.edits("course/01-elections/en.md", from, to);
        await until(String(shown), () => page.getByText(shown).count().catch(() => 0));
      };
      await edit("What you saw", "What happened", "What happened");
      await edit("disc.svg", "ring.svg", /en\.md:\d+: the lesson's folder has no file ring\.svg/);
      await edit("ring.svg", "disc.svg", "What happened");
      await edit("down = 1", "down = 2", /en\.md:\d+: .*assertion failed/);
    });
  } finally {
    await Promise.all(stalled.map(({ body }) => body.cancel()));
    server.kill();
  }
  assert.equal((await author.runs("site build course", ...PAGE)).status, 1, "a false claim is not published");
});

test("the teacher's print has hints, solutions and answers", async ({ page, author }) => {
  await author.runs("lessons print --folder course");
  await page.goto(pathToFileURL(author.path("teacher.html")).href);
  await page.emulateMedia({ media: "print" });
  await showsMarkup(page);
  assert.deepEqual(await page.locator(":checked + span").allInnerTexts(), ["Yes", "No", "Two", "Yes", "No", "Two"]);
  for (const text of ["takes a key and a value", "etcdctl put name joe", "two may fail"]) {
    assert.equal(await page.getByText(text).filter({ visible: true }).count(), 2, text);
  }
  assert.equal(await page.getByRole("button").count(), 0);
  assert.deepEqual(await page.evaluate(() => [...document.links].filter(({ hash }) => !document.getElementById(hash.slice(1))).map(String)), []);
});

describe("a lesson that is handed on", () => {
  const choose = (page, files) => page.getByLabel("Lesson file").setInputFiles(files);

  test("opens from a link, survives a reload, and leaves the course's lesson of that name alone", async ({ lab, author }) => {
    const { said } = await author.runs("lessons pack elections --folder course --link", lab.base);
    await lab.visit(said.trim().slice(lab.base.length), {}, async (page) => {
      await alive(page);
      await showsMarkup(page);
      assert.deepEqual(await accessibilityFaults(page), []);
      await reach(page, "crash");
      await page.locator("sup a").click();
      await page.reload();
      await page.getByRole("button", { name: /^n\d: down/ }).waitFor();
      await page.locator('[data-goal="crash"][data-reached]').waitFor();
      await page.goto(`${lab.base}elections.html`);
      await alive(page);
      assert.equal(await page.locator("[data-goal][data-reached], .node[data-state=crashed]").count(), 0);
    });
  });

  test("opens from a packed file, also as Windows saves it", async ({ lab, author }) => {
    await author.runs("lessons pack elections --folder course");
    const buffer = Buffer.from(`\ufeff${(await author.reads("elections.lesson.json")).replaceAll("\n", "\r\n")}`, "utf16le");
    await lab.visit("open-lesson.html", {}, async (page) => {
      await choose(page, { name: "lesson.txt", mimeType: "text/plain", buffer });
      await showsMarkup(page);
      await reach(page, "write");
    });
  });

  test("opens from its sources, and gives a link to itself", ({ lab, author }) =>
    lab.visit("open-lesson.html", { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      await choose(page, ["lesson.toml", "en.md"].map((name) => author.path(`course/02-odd-or-even/${name}`)));
      await page.getByRole("button", { name: "Copy a link to this lesson" }).click();
      await page.getByText("Copied.").waitFor();
      const link = await page.evaluate(() => navigator.clipboard.readText());
      await lab.visit(link.slice(lab.base.length), {}, async (other) => {
        await alive(other);
        assert.equal(await other.locator("h1").innerText(), "Odd or even");
      });
    }));

  test("says what is wrong with a link or a file", ({ lab, author }) =>
    lab.visit("open-lesson.html#lesson=cut", {}, async (page) => {
      await page.getByText("A part of the link is missing").waitFor();
      const file = (name, text) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
      const manifest = file("lesson.toml", await author.reads("course/02-odd-or-even/lesson.toml"));
      for (const [files, said] of [
        [[manifest], "needs both lesson.toml and en.md"],
        [[manifest, file("en.md", "<form>")], "en.md:1: HTML isn't allowed"],
        [[file("notes.txt", "Hello")], "This isn’t a lesson file"],
        [[file("film.mp4", "a".repeat(2_000_001))], "larger than 2 MB"],
      ]) {
        await choose(page, files);
        await page.getByText(said).waitFor();
      }
    }));
});
