// How much room the picture and the terminal get on a laptop, and on a phone with its keyboard up.

import assert from "node:assert/strict";

import { appears, painted, passes } from "../support/clock.mjs";
import { Learner, sandbox } from "../support/learner.mjs";
import { describe, test } from "../support/test.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const PHONE = { viewport: { width: 390, height: 664 }, isMobile: true, hasTouch: true };
// What a phone's keyboard leaves of the window.
const ABOVE_KEYBOARD_PX = 370;

const box = (page, selector) => page.locator(selector).boundingBox();
const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

describe("on a laptop", () => {
  for (const name of ["sandbox.html", "partitions.html"]) {
    test(`the picture of ${name} is 340 px high, also with a banner and the legend`, ({ lab }) =>
      lab.visit(name, LAPTOP, async (page) => {
        const learner = await Learner.at(page);
        const stage = await box(page, ".stage");
        assert.ok(stage.height >= 340, `${stage.height} px`);
        // A line in the past starts a second timeline, and a banner says so.
        await learner.type("advance 2s");
        await learner.timeline.press("Home");
        await learner.prompt.fill("crash n1");
        await learner.prompt.press("Enter");
        await appears(page.locator(".banners .parted"));
        await page.locator(".legend summary").click();
        assert.deepEqual(await box(page, ".stage"), stage);
        for (const cover of [".banners", ".legend-card"]) assert.ok(!overlap(await box(page, cover), stage), cover);
      }));
  }

  test("the terminal has the lab's width, and one click lets it fill the lab", ({ lab }) =>
    lab.visit("partitions.html", LAPTOP, async (page) => {
      const learner = await Learner.at(page);
      await learner.atTerminal();
      const [whole, small] = [await box(page, "#lab"), await box(page, ".terminal")];
      assert.ok(small.width >= whole.width - 2, `${small.width} of ${whole.width} px`);
      await learner.button("Enlarge").click();
      assert.ok((await box(page, ".terminal")).height >= 0.8 * whole.height);
      assert.equal((await learner.ask("etcdctl put city Oslo")).out, "OK");
      await learner.button("Shrink").click();
      assert.deepEqual(await box(page, ".terminal"), small);
    }));

  test("a wide table can be turned sideways, and then all of it is in sight", ({ lab }) =>
    lab.visit("real-cluster.html", LAPTOP, async (page) => {
      const learner = await Learner.at(page);
      await learner.ask("etcdctl endpoint status --cluster -w table");
      await learner.button("Turn this table sideways").click();
      await passes(100);
      const row = page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: "IS LEADER" }) });
      assert.deepEqual((await row.getByRole("cell").allInnerTexts()).sort(), ["false", "false", "true"]);
      const [table, screen] = [await box(page, "table.sideways"), await box(page, ".terminal-screen")];
      assert.ok(table.x + table.width <= screen.x + screen.width && table.height <= screen.height, JSON.stringify(table));
    }));
});

// Android makes the window smaller. iOS covers it, and says so only in `visualViewport`.
const KEYBOARDS = {
  shrinks: (page) => page.setViewportSize({ width: 390, height: ABOVE_KEYBOARD_PX }),
  covers: (page) =>
    page.evaluate((height) => {
      Object.defineProperty(visualViewport, "height", { value: height });
      visualViewport.dispatchEvent(new Event("resize"));
    }, ABOVE_KEYBOARD_PX),
};

for (const [how, opensKeyboard] of Object.entries(KEYBOARDS)) {
  test(`a keyboard that ${how} a phone's window leaves the goal, the prompt and three lines in sight`, ({ lab }) =>
    lab.visit("first-commands.html", PHONE, async (page) => {
      const learner = await Learner.at(page);
      await learner.ask("etcdctl get fruit/ --prefix");
      await learner.prompt.focus();
      await opensKeyboard(page);
      await painted(page);
      await passes(100);
      for (const part of [".current-goal", ".terminal-screen", "#terminal-line"]) {
        const isInSight = await page.locator(part).evaluate((element, bottom) => {
          const box = element.getBoundingClientRect();
          const isOnTop = (y) => element.contains(document.elementFromPoint(box.x + 30, y));
          return box.top >= 0 && box.bottom <= bottom + 1 && isOnTop(box.top + 4) && isOnTop(box.bottom - 4);
        }, ABOVE_KEYBOARD_PX);
        assert.ok(isInSight, part);
      }
      const lines = await page.locator(".terminal-screen").evaluate((it) => it.clientHeight / parseFloat(getComputedStyle(it).lineHeight));
      assert.ok(lines >= 3, `${lines} lines`);
    }));
}

test("a phone draws a client that failed, with the reason", ({ lab }) =>
  sandbox(lab, PHONE, async (learner) => {
    for (const line of ["until leader", "crash n1", "crash n2", "crash n3", "etcdctl put city Oslo"]) await learner.type(line);
    await appears(learner.page.locator('.sheet text[data-tone="bad"]', { hasText: "Timed out" }));
  }));
