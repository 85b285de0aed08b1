// Zoom, small windows and forced colours: everything is there, and can be reached.

import assert from "node:assert/strict";

import { passes, until } from "../support/clock.mjs";
import { alive } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

// A window of 1280 by 1024 pixels at these zooms, and an upright tablet.
const WINDOWS = { "200 %": { width: 640, height: 512 }, "400 %": { width: 320, height: 256 }, tablet: { width: 768, height: 1024 } };
const PAGES = ["index.html", "partitions.html", "sandbox.html"];

// The links and buttons that another element covers, after scrolling to each of them. Those for the keyboard alone are
// seen once they have the focus.
const covered = (page) =>
  page.evaluate(() => {
    const isSeen = (element) => element.checkVisibility({ visibilityProperty: true, opacityProperty: true });
    return [...document.querySelectorAll("a[href], button, summary, input, select, textarea")]
      .filter((element) => isSeen(element) && !element.closest("svg, [inert], .skip, .hop") && element.getClientRects()[0]?.width > 2)
      .filter((element) => {
        element.scrollIntoView({ block: "center", inline: "center", behavior: "instant" });
        const { x, y, width, height } = element.getClientRects()[0];
        const hit = document.elementFromPoint(x + width / 2, y + height / 2);
        return !hit || !(element.contains(hit) || hit.contains(element) || element.labels?.[0]?.contains(hit));
      })
      .map((element) => `${element.localName}.${element.className}: ${element.getAttribute("aria-label") ?? element.textContent.trim().slice(0, 40)}`);
  });

describe("zoom", () => {
  for (const [name, viewport] of Object.entries(WINDOWS)) {
    for (const address of PAGES) {
      test(`at ${name}, all of ${address} can be reached`, matrixUnless(name === "400 %" || address === "partitions.html"), ({ lab }) =>
        lab.visit(address, { viewport, reducedMotion: "reduce" }, async (page) => {
          await alive(page);
          await page.locator(".tabs, .story").first().waitFor({ state: "attached" });
          const sideways = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
          assert.ok(sideways <= 0, `the page is ${sideways} px too wide`);
          const stage = await page.locator(".stage-canvas").boundingBox();
          assert.ok(stage.height >= 150, `the picture is ${stage.height} px high`);
          assert.deepEqual(await covered(page), []);
        }));
    }
  }

  test("at 400 %, a line can be typed, and its answer read", ({ lab }) =>
    lab.visit("sandbox.html", { viewport: WINDOWS["400 %"] }, async (page) => {
      const learner = await Learner.at(page);
      assert.equal((await learner.ask("etcdctl put name john")).out, "OK");
      const answer = page.getByText("OK", { exact: true }).last();
      await answer.scrollIntoViewIfNeeded();
      assert.ok((await answer.boundingBox()).height > 10);
    }));
});

test("with forced colours, what is chosen has a frame", ({ lab }) =>
  lab.visit("sandbox.html", { forcedColors: "active" }, async (page) => {
    const learner = await Learner.at(page);
    await learner.open("Keys");
    const frame = (locator) => locator.evaluate((element) => getComputedStyle(element).outlineStyle);
    assert.equal(await frame(page.getByRole("tab", { name: "Keys" })), "solid");
    assert.equal(await frame(page.getByRole("tab", { name: "Logs" })), "none");
  }));

test("a panel that an arrow key has opened stays open after Enter", ({ lab }) =>
  lab.visit("sandbox.html", { viewport: WINDOWS["200 %"] }, async (page) => {
    const learner = await Learner.at(page);
    await learner.open("Keys");
    await page.getByRole("tab", { name: "Keys" }).focus();
    await page.keyboard.press("ArrowRight");
    const panel = page.getByRole("tabpanel");
    await until("the next panel", async () => !/^Keys/.test(await panel.getAttribute("aria-labelledby").then((id) => page.locator(`#${id}`).innerText())));
    await page.keyboard.press("Enter");
    await passes(300);
    assert.equal(await panel.count(), 1);
  }));
