// Goals with clusters of their own: opened by a link, covered until they are healthy, and scored.

import assert from "node:assert/strict";

import { appears, passes, until } from "../support/clock.mjs";
import { alive, faults, stored } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { SCREENS } from "../support/reader.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const isReached = (page, id) => page.locator(`[data-goal="${id}"][data-reached]`).count();
// The page opens the cluster of its address as soon as the lab has started.
async function opened(page) {
  await alive(page);
  await page.locator(".lab-dock .panels").waitFor({ state: "attached" });
  await passes(100);
}
const cover = (page) => page.getByText("The picture is covered until you fix the cause.");

async function diagnose(page, member, cause) {
  await page.getByRole("button", { name: "Name the cause" }).click();
  await page.getByRole("combobox", { name: "Member" }).selectOption(member);
  await page.getByRole("combobox", { name: "Cause" }).selectOption(cause);
  await page.getByRole("button", { name: "That’s my diagnosis" }).click();
}

describe("a covered cluster", () => {
  for (const screen of ["laptop", "phone"]) {
    test(`shows nothing but the terminal until it is healthy, on a ${screen}`, matrixUnless(screen === "phone"), ({ lab }) =>
      lab.visit("what-is-wrong.html#case=old-values", SCREENS[screen], async (page) => {
        await opened(page);
        await appears(cover(page));
        const learner = new Learner(page);
        assert.deepEqual(await learner.lines(), [], "the lines that broke it");
        assert.equal(await page.locator(".stage .node, .timeline, [data-panel=keys]").count(), 0);
        assert.deepEqual(await faults(page), []);
        assert.match((await learner.ask("etcdctl --endpoints=n1,n2,n3 endpoint status")).out, /etcdserver: no leader/);
        assert.match((await learner.ask("journal n1")).out, /prober detected unhealthy status/);
        const { out } = await learner.ask("journal n3");
        assert.match(out, /"msg":"\w+ is starting a new election at term 1"/);
        // After a reload, the reader goes on.
        await page.reload();
        await opened(page);
        await appears(cover(page));
        assert.equal((await learner.lines()).at(-1).line, "journal n3");
        await diagnose(page, "n3", "network");
        await learner.atTerminal();
        assert.match((await learner.ask("heal")).error, /does not use `heal`/);
        const field = await learner.prompt.elementHandle();
        await learner.enter("replace cable n3");
        await appears(page.locator(".stage .node").first());
        assert.ok(await field.evaluate((field) => field === document.activeElement), "the reader can go on typing");
        assert.equal(await cover(page).count(), 0);
        await until("the goal is reached", () => isReached(page, "old-values"));
        const isAtEnd = (screen) => screen.scrollHeight - screen.scrollTop - screen.clientHeight < 4;
        await until("the terminal shows its last line", () => page.locator(".terminal-screen").evaluate(isAtEnd));
        assert.match(await page.locator("[data-case] .goal-after").innerText(), /journal n1 shows i\/o timeout/);
        await page.locator(".goal-bar").getByRole("button", { name: "Show the broken cluster" }).click();
        await until("the time before the first line", async () => (await learner.lines()).length === 0);
        await page.setViewportSize({ ...page.viewportSize(), width: page.viewportSize().width + 60 });
        const fits = ({ width, height, clientWidth, clientHeight }) => Math.abs(width / height - clientWidth / clientHeight) < 0.03;
        await until("the uncovered picture isn't stretched", () => page.locator(".stage-wrap canvas").evaluate(fits));
      }));
  }

  test("a copied link opens the same cluster, still covered", ({ lab }) =>
    lab.visit("what-is-wrong.html#case=no-answer", { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      await opened(page);
      await appears(cover(page));
      const learner = new Learner(page);
      await learner.enter("journal n1");
      await learner.shares("Copy link");
      const link = await until("a link", async () => /what-is-wrong.html#v1.*/.exec(await page.evaluate(() => navigator.clipboard.readText()))?.[0]);
      await lab.visit(link, {}, async (other) => {
        await opened(other);
        await cover(other).waitFor();
        assert.deepEqual((await new Learner(other).lines()).map(({ line }) => line), ["journal n1"]);
      });
    }));

  test("a seed draws the incident, and a wrong diagnosis is explained before the next one", ({ lab }) =>
    lab.visit(`what-is-wrong.html#incident=${(100_004).toString(36)}`, {}, async (page) => {
      await opened(page);
      const [learner, incident, address] = [new Learner(page), page.locator("[data-case]"), page.url()];
      await appears(incident.getByText("a new leader again and again"));
      assert.match((await learner.ask("journal n2 | grep slow")).out, /"took":"2.9s"/);
      assert.equal(await page.locator(".goal-because:visible, .goal-text:visible").count(), 1);
      await diagnose(page, "n1", "slow-disk");
      await appears(incident.getByText("The disk of n2 was slow."));
      assert.equal(await page.locator("[data-reached]").count(), 0);
      await page.locator("[data-draw]").click();
      await until("a new terminal", async () => (await learner.lines()).length === 0);
      assert.notEqual(await incident.getAttribute("data-goal"), "new-leaders");
      assert.notEqual(page.url(), address);
    }));
});

describe("a scored goal", () => {
  test("a win shows the contradiction, and the reader can go on to harm a client", ({ lab }) =>
    lab.visit("break-raft.html#case=majority", {}, async (page) => {
      await opened(page);
      const [learner, win] = [new Learner(page), page.locator('.banner[data-kind="win"]')];
      await learner.setsSpeed("1000");
      for (const line of ["partition n1 n2 | n3 n4 n5", "etcdctl put name john"]) await learner.enter(line);
      await appears(win.getByText("no majority has it on disk"));
      await win.getByRole("button", { name: "Go on until a client is harmed" }).click();
      await learner.type("advance 3s");
      await learner.enter("etcdctl --endpoints=n5 get name");
      await appears(win.getByText("You harmed a client!"));
    }));


  test("counts the lines, keeps the best, and time stands still between them", ({ lab }) =>
    lab.visit("break-raft.html#case=step-down", {}, async (page) => {
      await opened(page);
      const learner = new Learner(page);
      await learner.button("Play").waitFor();
      const score = page.locator('[data-goal="step-down"] .goal-score');
      const solve = async (lines) => {
        await until("a new cluster", async () => (await learner.lines()).length === 0);
        for (const line of lines) await learner.enter(line);
        await appears(page.getByText(/broke the property election-safety/));
      };
      await solve(["isolate n1", "etcdctl --endpoints=n1 put a b &", "advance 4s", "heal", "advance 1s"]);
      await until("the score", async () => (await score.innerText()) === "Your best: 3 lines. It can be done in 1.");
      const again = page.locator('[data-goal="step-down"]').getByRole("link", { name: "Start" });
      await again.click();
      await solve(["transfer n2", "advance 2s"]);
      await until("the best", async () => (await score.innerText()) === "Your best: 1 line. We know no shorter way.");
      const kept = await page.evaluate((key) => JSON.parse(localStorage.getItem(key)).lessons["break-raft"], stored("progress"));
      assert.deepEqual([kept.goals, kept.lines], [["step-down"], { "step-down": 1 }]);
    }));

  test("lines of a hint wait for each other, and a reload shows no set-up", ({ lab }) =>
    lab.visit("break-raft.html", {}, async (page) => {
      await opened(page);
      const goal = page.locator('[data-goal="majority"]');
      await goal.getByText("Hint").click();
      for (const button of await goal.locator(".run-line").all()) await button.click();
      await until("the goal is reached", () => isReached(page, "majority"));
      await page.reload();
      await opened(page);
      const lines = (await new Learner(page).lines()).map(({ line }) => line);
      assert.deepEqual(lines, ["partition n1 n2 | n3 n4 n5", "etcdctl put name john"]);
    }));

  test("a lab that starts paused leaves the title free on a phone", ({ lab }) =>
    lab.visit("break-raft.html", SCREENS.phone, async (page) => {
      await alive(page);
      await new Learner(page).button("Play").waitFor();
      const [card, title] = await Promise.all([".lab-card", "h1"].map((part) => page.locator(part).boundingBox()));
      assert.ok(card.y + card.height <= title.y);
    }));

  test("a solution runs in a new cluster of its own goal, and stays in the text", ({ lab }) =>
    lab.visit("break-raft.html#case=step-down", {}, async (page) => {
      await opened(page);
      const learner = new Learner(page);
      await learner.button("Play").waitFor();
      await learner.enter("crash n1");
      const goal = page.locator('[data-goal="majority"]');
      for (const summary of await goal.locator("summary").all()) await summary.click();
      await goal.locator("[data-solve]").click();
      await until("the goal is reached", () => isReached(page, "majority"));
      assert.match(page.url(), /#case=majority$/);
      assert.ok(await goal.locator(".solution pre").isVisible());
    }));
});

describe("the course", () => {
  const withProgress = (page) =>
    page.addInitScript((key) => {
      const done = { goals: [], answers: {}, done: true };
      const lessons = { "back-up-and-restore": done, "store-is-full": done };
      localStorage.setItem(key, JSON.stringify({ version: 1, lessons, last: { lesson: "store-is-full", heading: "x" } }));
    }, stored("progress"));

  test("the home page shows its parts, how far each is done, and the next lesson", ({ lab }) =>
    lab.visit("index.html", { before: withProgress }, async (page) => {
      const parts = await page.locator(".home h3").allInnerTexts();
      assert.deepEqual(parts.map((part) => part.split("\n")[0].trim()), ["Understand it", "Run it", "Build on it", "Challenges"]);
      assert.match(parts[0], /10 lessons/);
      assert.match(parts[1], /2 of 5 done/);
      const resume = page.locator(".resume");
      assert.equal(await resume.getAttribute("href"), "slow-disk.html");
      assert.match(await resume.innerText(), /The leader’s disk is slow/);
    }));

  test("after the last lesson comes a page to print", ({ lab }) =>
    lab.visit("break-raft.html", { before: withProgress }, async (page) => {
      await page.getByRole("link", { name: /What you have done/ }).first().click();
      await page.waitForURL(/record\.html$/);
      await page.getByText("2 of 20 lessons done.").waitFor();
      await page.getByLabel("Name").fill("Ann");
      await page.emulateMedia({ media: "print" });
      assert.ok(await page.getByRole("link", { name: "The store is full" }).isVisible());
      assert.equal(await page.getByRole("button", { name: "Print this page" }).isVisible(), false);
      assert.equal(await page.getByText("What to read next").isVisible(), false);
    }));
});
