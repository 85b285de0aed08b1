// No idle tab, no link and no other copy of the course changes a reader's saved work.

import assert from "node:assert/strict";

import { passes, until } from "../support/clock.mjs";
import { stored } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, test } from "../support/test.mjs";

const PAGE = "elections.html";

const item = (page, key) => page.evaluate((key) => localStorage.getItem(key), key);
const session = (page) => item(page, stored("session:elections"));
const progress = async (page) => JSON.parse(await item(page, stored("progress")));
const isReached = (page, id) => page.locator(`[data-goal="${id}"]`).evaluate((goal) => "reached" in goal.dataset);
const answer = (page) => page.locator('[data-predict="gap"]').getByRole("radio").nth(1);

// Reaches the first goal.
async function solve(learner) {
  await learner.type("crash leader");
  await learner.type("until leader");
}

// Another page of the same browser.
async function open(page, address) {
  const other = await page.context().newPage();
  await other.goto(address);
  return { page: other, learner: new Learner(other) };
}

// Simulates a switch to another tab and back.
const goesAway = (page, away) =>
  page.evaluate((away) => {
    Object.defineProperty(document, "hidden", { configurable: true, value: away });
    document.dispatchEvent(new Event("visibilitychange"));
  }, away);
const hides = (page) => goesAway(page, true);

describe("a saved session", () => {
  test("is not overwritten by an unused tab", ({ lab }) =>
    lab.visit(PAGE, {}, async (page) => {
      await new Learner(page).button("One event").waitFor();
      const second = await open(page, lab.base + PAGE);
      await second.learner.arrives();
      assert.equal((await second.learner.ask("etcdctl put work done")).out, "OK");
      await until("it is saved", async () => (await session(page))?.includes("put work done"));
      const left = await session(page);
      await page.getByText(/You changed this lab in another tab/).waitFor();
      await passes(4_500);
      await hides(page);
      await page.goto("about:blank");
      await page.goto(lab.base + "glossary.html");
      assert.equal(await session(page), left);
    }));

  test("is not overwritten by a tab that was used earlier", ({ lab }) =>
    lab.visit(PAGE, {}, async (page) => {
      const first = await Learner.at(page);
      await first.type("status");
      await first.play();
      const second = await open(page, lab.base + PAGE);
      await second.learner.arrives();
      assert.equal((await second.learner.ask("etcdctl put work done")).out, "OK");
      await until("it is saved", async () => (await session(page))?.includes("put work done"));
      await passes(4_500);
      await hides(page);
      assert.match(await session(page), /put work done/);
      // The notice opens what the other tab saved.
      await goesAway(page, false);
      await Promise.all([page.waitForEvent("load"), first.button("Load those changes here").click()]);
      await first.button("One event").waitFor();
      await until("the other tab's work", async () =>
        (await first.lines()).some(({ line }) => line === "etcdctl put work done"),
      );
    }));

  test("does not change while someone else's link is open", ({ lab }) =>
    lab.visit(PAGE, { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      const learner = await Learner.at(page);
      await solve(learner);
      await learner.shares("Copy link");
      await page.getByText(/Link copied/).waitFor();
      const link = await page.evaluate(() => navigator.clipboard.readText());

      await lab.visit(PAGE, {}, async (page) => {
        const learner = await Learner.at(page);
        await learner.type("status");
        const left = await session(page);
        await page.goto("about:blank");
        await page.goto(link);
        await page.getByText(/Opened from a link/).waitFor();
        await until("the goal is shown", () => isReached(page, "crash"));
        assert.match(await page.locator(".lesson-foot [data-steps]").innerText(), /^\d+ steps$/);
        await hides(page);
        assert.equal(await session(page), left);
        assert.deepEqual((await progress(page))?.lessons ?? {}, {}, "a link adds no progress");

        // The reader's own work counts, here after a reset.
        await goesAway(page, false);
        await learner.arrives();
        await learner.button("Reset").click();
        await until("the goal is open again", async () => !(await isReached(page, "crash")));
        await solve(learner);
        await until("it counts", async () => (await progress(page))?.lessons.elections?.goals.includes("crash"));
      });
    }));
});

describe("two copies on one host", () => {
  const OLD = {
    "raft-lab:progress": JSON.stringify({ version: 1, lessons: { elections: { goals: ["crash"], answers: { gap: 1 } } } }),
    "raft-lab:session:elections":
      "# raft-lab session 1\nnodes 5\nseed 1\n# set-up ended at event 0\n@300 etcdctl put name old\n# at event 600\n# lines issued 1\n",
  };
  const before = (page) =>
    page.addInitScript((old) => {
      if (localStorage.length === 0) Object.assign(localStorage, old);
    }, OLD);

  test("both start with the data of older versions, and are independent from then on", ({ lab }) =>
    lab.visit(PAGE, { before }, async (page) => {
      const first = await Learner.at(page);
      assert.ok(await isReached(page, "crash"));
      assert.ok((await first.lines()).some(({ line }) => line === "etcdctl put name old"));
      await first.type("etcdctl put name first");
      await page.evaluate(async () => (await import(new URL("progress.js", document.baseURI).href)).reset());

      const second = await open(page, lab.host.copy + PAGE);
      await second.learner.arrives();
      assert.ok(await isReached(second.page, "crash"), "a reset in one copy is none in the other");
      assert.ok(await answer(second.page).isChecked());
      const lines = (await second.learner.lines()).map(({ line }) => line);
      assert.ok(lines.includes("etcdctl put name old") && !lines.includes("etcdctl put name first"), lines.join());

      // A reset is permanent, whichever address opens the page, and the old entries stay.
      const again = await open(page, `${lab.base}index.html`);
      assert.equal(await again.page.locator(".lessons [data-done]").count(), 0);
      assert.deepEqual((await progress(page)).lessons, {});
      for (const [key, text] of Object.entries(OLD)) assert.equal(await item(page, key), text);
    }));

  test("read a session that is too large to copy from its old place until it is reset", ({ lab }) =>
    lab.visit(
      "glossary.html",
      { before: (page) => page.addInitScript((text) => (localStorage["raft-lab:session:reads"] ??= text), "x".repeat(1_200_000)) },
      async (page) => {
        const use = (act) =>
          page.evaluate(async (act) => {
            const storage = await import(new URL("storage.js", document.baseURI).href);
            if (act === "remove") storage.remove("session:reads");
            return storage.get("session:reads")?.length ?? null;
          }, act);
        assert.equal(await use("get"), 1_200_000);
        assert.equal(await use("remove"), null);
        await page.reload();
        assert.equal(await use("get"), null);
        assert.equal((await item(page, "raft-lab:session:reads")).length, 1_200_000, "the old entry stays");
      },
    ));
});
