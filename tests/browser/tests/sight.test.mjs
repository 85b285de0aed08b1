// The clock runs whenever the reader sees a part of the lab or waits for a command, also in windows that are too short
// to show the picture beside the text.

import assert from "node:assert/strict";

import { painted, passes, until } from "../support/clock.mjs";
import { Learner } from "../support/learner.mjs";
import { Reader } from "../support/reader.mjs";
import { test } from "../support/test.mjs";

const SHORT_WINDOWS = {
  "a laptop at 150 % zoom": { viewport: { width: 911, height: 433 } },
  "a small phone": { viewport: { width: 360, height: 540 }, isMobile: true, hasTouch: true },
};

async function scrollsPictureAway(page) {
  await page.evaluate(() => scrollTo({ top: document.documentElement.scrollHeight / 2, behavior: "instant" }));
  await painted(page);
  const { y, height } = await page.locator(".lab-card").boundingBox();
  assert.ok(y + height < 0, "the picture is still in sight");
}

for (const [name, options] of Object.entries(SHORT_WINDOWS)) {
  test(`on ${name}, a command gets its answer and time runs on while the picture is out of sight`, ({ lab }) =>
    lab.visit("key-value-versus-tables.html", options, async (page) => {
      const reader = await Reader.at(page);
      const { learner } = reader;
      await learner.atTerminal();
      await scrollsPictureAway(page);
      assert.equal((await learner.ask("etcdctl put greeting hello")).out, "OK");
      await scrollsPictureAway(page);
      const seconds = () => page.locator(".moment-time").textContent().then(parseFloat);
      const before = await seconds();
      await until("time runs without a command", async () => (await seconds()) > before + 1);
    }));
}

test("a command runs to its end while no part of the lab is in sight, and then time stands still", ({ lab }) =>
  lab.visit("sandbox.html", {}, async (page) => {
    const learner = await Learner.at(page);
    await learner.play();
    await learner.enter("advance 20s");
    await page.evaluate(() => (document.querySelector(".page").hidden = true));
    await painted(page);
    const seconds = () => page.locator(".moment-time").textContent().then(parseFloat);
    await until("the command ends", async () => (await seconds()) >= 20);
    await passes(1_000);
    const end = await seconds();
    await passes(1_000);
    assert.equal(await seconds(), end);
  }));
