// The page in Firefox: every page starts without an error, and each browser feature that the page uses is tried
// once. The behaviour of the page is tested in Chromium.

import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";

import { come, picture } from "../support/charts.mjs";
import { until } from "../support/clock.mjs";
import { Fox } from "../support/fox.mjs";
import { alive, dist, TEXTS } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, test as inChromium } from "../support/test.mjs";

const test = inChromium.extend({
  browser: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's needs from this pattern
    async ({}, use) => {
      const fox = new Fox();
      await use(fox);
      await fox.close();
    },
    { scope: "worker" },
  ],
});

const PHONE = { width: 360, height: 740 };
const pages = (await readdir(dist)).filter((name) => name.endsWith(".html")).sort();

const isAt = (locator) => locator.evaluate((element) => element === document.activeElement);

// Returns whether `locator` has the focus, and if not, presses Tab once. After the last element of a page, Firefox
// moves on to its own toolbars, so tests can only go forwards.
async function tabbedTo(page, locator) {
  if (await isAt(locator)) return true;
  await page.keyboard.press("Tab");
  return false;
}

describe("every page starts without an error", () => {
  for (const name of pages) {
    test(name, ({ lab }) => lab.visit(name, {}, TEXTS.includes(name) ? (page) => page.locator("h1").waitFor() : alive));
  }
});

test("a typed line gets an answer", ({ lab }) =>
  lab.visit("sandbox.html", {}, async (page) => {
    await alive(page);
    const learner = new Learner(page);
    await learner.prompt.click();
    await page.keyboard.type("etcdctl put name john");
    await page.keyboard.press("Enter");
    assert.equal((await learner.answered("etcdctl put name john")).out, "OK");
  }));

test("the keyboard alone can crash a node, and Tab stops only at useful elements", ({ lab }) =>
  lab.visit("sandbox.html", {}, async (page) => {
    const learner = await Learner.at(page);
    await page.locator("a.skip").first().focus();
    await until("Tab came to the nodes", () => tabbedTo(page, learner.node(1)));
    for (const key of ["ArrowRight", "Enter"]) await page.keyboard.press(key);
    await learner.menu.waitFor();
    await page.keyboard.press("Enter");
    await learner.gave("crash n2");
    assert.ok(await isAt(learner.node(2)), "the focus is back");
    // Firefox also stops at elements that scroll; a row of tabs has arrow keys for that.
    const idle = page.locator(":focus:not(a, button, input, select, textarea, summary, [tabindex='0'])");
    await until("Tab came to the panels", async () => {
      assert.equal(await idle.count(), 0, "a stop where nothing can be done");
      return tabbedTo(page, page.getByRole("tab", { selected: true }));
    });
  }));

test("Tab goes from a word to its meaning, which has no scroll bar on a phone", ({ lab }) =>
  lab.visit("elections.html", { viewport: PHONE, colorScheme: "dark" }, async (page) => {
    await alive(page);
    await page.locator("a.term").first().focus();
    const meaning = page.locator(".meaning");
    await meaning.waitFor();
    assert.ok(await meaning.evaluate((box) => box.clientWidth + 2 === box.offsetWidth), "borders alone");
    await page.keyboard.press("Tab");
    assert.ok(await isAt(meaning.getByRole("link", { name: "In the glossary" })));
  }));

test("a solution plays, and its goals are kept after a reload", ({ lab }) =>
  lab.visit("partitions.html", {}, async (page) => {
    const learner = await Learner.at(page);
    await learner.setsSpeed("100");
    await learner.button("Play all solutions").click();
    await page.locator('[data-goal="triangle"][data-reached]').waitFor();
    await page.reload();
    await learner.arrives();
    assert.equal(await page.locator("[data-goal]:has(.actions):not([data-reached])").count(), 0);
  }));

test("a chart is drawn at the screen's resolution, and redrawn when the theme changes", ({ lab }) =>
  lab.visit("quorum-arithmetic.html", { colorScheme: "dark" }, async (page) => {
    const chart = await come(page, "availability");
    const first = await picture(chart);
    assert.ok(first.drawn > 2_000, `${first.drawn} dots are drawn`);
    assert.equal(first.width, first.across);
    await page.getByRole("button", { name: "Light theme" }).click();
    await until("other colours", async () => (await picture(chart)).hash !== first.hash);
  }));

test("the program loads its deferred part itself if the early request is late", ({ lab }) => {
  const before = (page) =>
    page.addInitScript(() => {
      const { fetch } = globalThis;
      globalThis.fetch = (address, ...rest) => (/deferred-/.test(address) ? new Promise(() => {}) : fetch(address, ...rest));
    });
  return lab.visit("sandbox.html", { before }, async (page) => {
    const learner = await Learner.at(page);
    assert.match((await learner.ask("etcdctl put --help")).text, /GLOBAL OPTIONS/);
  });
});
