// Measures how long heavy work blocks the page's main thread.

import { until } from "../tests/browser/support/clock.mjs";
import { come } from "../tests/browser/support/charts.mjs";
import { sandbox } from "../tests/browser/support/learner.mjs";
import { copy, longLink, paste } from "../tests/browser/support/load.mjs";

/// Returns a function that returns the longest stall since its last call, in milliseconds. Browsers report only those
/// of at least 50 ms.
export async function watchStalls(page) {
  await page.evaluate(() => {
    globalThis.stalls = [0];
    new PerformanceObserver((list) => globalThis.stalls.push(...list.getEntries().map(({ duration }) => duration))).observe({
      type: "longtask",
    });
  });
  return () => page.evaluate(() => Math.max(...globalThis.stalls.splice(0, Infinity, 0)));
}

/// Measures each kind of work, and calls `record(name, seconds)`.
export async function stalls(lab, record) {
  const during = async (name, page, work) => {
    const longest = await watchStalls(page);
    await work();
    record(`stall/${name}`, (await longest()) / 1000);
  };
  await sandbox(lab, {}, async (learner, page) => {
    const pastes = await copy(learner, "etcdctl put key# value#", 300_000);
    // Only the page's own work counts, not making the text.
    await page.waitForTimeout(1_500);
    await during("paste", page, async () => {
      await pastes();
      await page.getByText(/… 299,?\d{3} more/).waitFor();
      await page.waitForTimeout(2_000);
      await page.keyboard.press("Control+c");
      await page.locator(".waiting").first().waitFor({ state: "detached" });
      await page.waitForTimeout(500);
    });
  });
  await sandbox(lab, {}, async (learner, page) => {
    await learner.type("nodes 7");
    await learner.type("until leader");
    await learner.speed.selectOption("max");
    await learner.play();
    await during("writes", page, async () => {
      for (let done = 0; done < 20_000; done += 500) {
        await paste(learner, `client c etcdctl put key# ${done} &\nstep 5`, 500);
        await until("they have run", async () => (await page.locator(".waiting").count()) === 0);
      }
    });
  });
  await lab.visit(`sandbox.html${longLink()}`, {}, (page) => during("link", page, () => page.waitForTimeout(2_000)));
  await lab.visit("elections.html", {}, async (page) => {
    const start = (await come(page, "monte-carlo")).getByRole("button", { name: "Run 10,000 elections" });
    await during("elections", page, () => start.click().then(() => page.waitForTimeout(1_000)));
  });
}
