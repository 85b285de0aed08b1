// Meanings of words, beside the word and on the glossary page: by mouse, keyboard and touch, and without scripts.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { appears, disappears, painted, passes, until } from "../support/clock.mjs";
import { tabTo } from "../support/hands.mjs";
import { alive, faults } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const toml = await readFile(new URL("../../../lessons/glossary.toml", import.meta.url), "utf8");
const terms = [...toml.matchAll(/^([a-z-]+) = "/gm)].map(([, term]) => term);

const PAGE = "elections.html";
const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };
const calm = { reducedMotion: "reduce" };
const meaning = (page) => page.locator(".meaning");
const word = (page) => page.locator("a.term").first();
const gone = (page) => disappears(meaning(page));

describe("a word's meaning", () => {
  test("shows on hover, stays while the pointer is on it, and closes when the pointer leaves", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      await alive(page);
      await word(page).hover();
      await appears(meaning(page));
      assert.equal(await meaning(page).locator("#meaning-text").innerText(), await word(page).getAttribute("data-meaning"));
      await meaning(page).hover();
      // Longer than it takes to close.
      await passes(700);
      assert.ok(await meaning(page).isVisible());
      await page.mouse.move(5, 400);
      await gone(page);
      await word(page).hover();
      await appears(meaning(page));
      await page.keyboard.press("Escape");
      await gone(page);
    }));

  test("shows when Tab reaches the word, and can be entered and closed by keyboard", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      await alive(page);
      await tabTo(page, word(page));
      await appears(meaning(page));
      assert.equal(await word(page).getAttribute("aria-describedby"), "meaning-text");
      await page.keyboard.press("Tab");
      const inside = meaning(page).getByRole("link", { name: "In the glossary" });
      assert.ok(await inside.evaluate((link) => link === document.activeElement), "Tab leads into it");
      await page.keyboard.press("Escape");
      await gone(page);
      assert.ok(await word(page).evaluate((link) => link === document.activeElement), "the focus comes back");
      await passes(400);
      assert.equal(await meaning(page).count(), 0, "and shows nothing anew");
      await page.keyboard.press("Tab");
      await until("the next word", () => meaning(page).count());
      const second = page.locator("a.term").nth(1);
      assert.equal(await second.getAttribute("aria-describedby"), "meaning-text");
    }));

  test("opens with a tap, closes with a tap elsewhere, and does not leave the lesson", ({ lab }) =>
    lab.visit(PAGE, { ...PHONE, ...calm }, async (page) => {
      await alive(page);
      const at = page.url();
      for (let place = 0; place < 3; place += 1) {
        const link = page.locator("a.term").nth(place);
        await link.scrollIntoViewIfNeeded();
        await link.tap();
        await appears(meaning(page));
        const box = await meaning(page).boundingBox();
        assert.ok(box.x >= 0 && box.x + box.width <= 360, JSON.stringify(box));
        await passes(500);
        assert.ok(await meaning(page).isVisible());
        await page.locator("h1").dispatchEvent("pointerdown");
        await gone(page);
      }
      assert.equal(page.url(), at);
    }));

  test("a click keeps it open, another closes it, and its link leads to the glossary", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      await alive(page);
      await word(page).click();
      await appears(meaning(page));
      await page.mouse.move(5, 400);
      await passes(700);
      assert.ok(await meaning(page).isVisible(), "the pointer left, it stays");
      await word(page).click();
      await gone(page);
      await word(page).click();
      await meaning(page).getByRole("link").click();
      await page.waitForURL(/glossary\.html#leader$/);
    }));

  for (const [name, size] of [["wide", {}], ["on a phone", PHONE]]) {
    test(`passes axe, ${name}`, matrixUnless(size === PHONE), ({ lab }) =>
      lab.visit(PAGE, { ...size, ...calm }, async (page) => {
        await alive(page);
        await word(page).click();
        await appears(meaning(page));
        assert.deepEqual(await faults(page), []);
        assert.ok(await meaning(page).isVisible());
      }));
  }
});

describe("the glossary", () => {
  test("has every word without scripts, and each word has an address", ({ lab }) =>
    lab.visit("glossary.html", { javaScriptEnabled: false, expected: /\.js csp$/ }, async (page) => {
      assert.ok(terms.length > 20);
      for (const term of terms) {
        const entry = page.locator(`main [id="${term}"]`);
        assert.equal(await entry.getByRole("term").innerText(), term.replaceAll("-", " "));
        assert.ok((await entry.getByRole("definition").innerText()).length > 20);
      }
      assert.equal(await page.getByRole("button").count(), 0, "nothing that needs a script");
    }));

  test("without scripts, a word in a lesson links there, and back", ({ lab }) =>
    lab.visit(PAGE, { javaScriptEnabled: false, expected: /\.js csp$/ }, async (page) => {
      await word(page).click();
      await page.waitForURL(/glossary\.html#leader$/);
      await page.locator("#leader").getByRole("link", { name: "Elections" }).click();
      await page.waitForURL(/elections\.html$/);
    }));

  test("is linked from the home page and below every lesson", ({ lab }) =>
    lab.visit("index.html", {}, async (page) => {
      await page.getByRole("article").getByRole("link", { name: "glossary" }).click();
      await page.waitForURL(/glossary\.html$/);
      await page.goto(lab.base + PAGE);
      await page.getByRole("main").getByRole("link", { name: "Glossary", exact: true }).click();
      await page.waitForURL(/glossary\.html$/);
    }));

  test("has examples that run in the sandbox", ({ lab }) =>
    lab.visit("glossary.html", {}, async (page) => {
      await page.locator("#prefix").getByRole("link", { name: "Run in the sandbox" }).click();
      await page.waitForURL(/sandbox\.html$/);
      const learner = new Learner(page);
      await until("the last line is answered", async () => (await learner.lines()).at(-1)?.out === "fruit/apple\n3\nfruit/pear\n5");
    }));

  test("does not load the simulator", ({ lab }) => {
    const loaded = [];
    return lab.visit(
      "glossary.html",
      { before: (page) => page.on("request", (request) => loaded.push(request.url())) },
      async (page) => {
        await passes(5_000);
        await painted(page);
        assert.ok(loaded.some((url) => url.endsWith("book.js")));
        assert.deepEqual(loaded.filter((url) => /\.wasm|boot|raft-lab-/.test(url)), []);
      },
    );
  });
});
