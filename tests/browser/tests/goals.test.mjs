// Checklists, near misses, captions, predictions that wait for their experiment, and the reader's turn.

import assert from "node:assert/strict";

import { appears, until } from "../support/clock.mjs";
import { Learner } from "../support/learner.mjs";
import { SCREENS } from "../support/reader.mjs";
import { describe, test } from "../support/test.mjs";

const goal = (page, id) => page.locator(`[data-goal="${id}"]`);
const ticks = (page, id, count) =>
  until(`${count} ticks in ${id}`, async () => (await goal(page, id).locator(".actions > [data-done]").count()) === count);
const reaches = (page, id) => until(`${id} is reached`, () => page.locator(`[data-goal="${id}"][data-reached]`).count());

describe("a checklist", () => {
  test("puts commands into the prompt, answers a mistake, and folds what the reader knows", ({ lab }) =>
    lab.visit("first-commands.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.type("etcdctl put nmae john");
      await appears(goal(page, "put").getByText("Not yet: you typed nmae, but the key is name."));
      await goal(page, "put").locator(".command").first().click();
      await until("the line is there", async () => (await learner.prompt.inputValue()) === "etcdctl put name john");
      await page.keyboard.press("Enter");
      await ticks(page, "put", 1);
      await learner.type("etcdctl get name");
      await reaches(page, "put");

      await goal(page, "past").locator(".command").click();
      await until("the gap is selected", () => learner.prompt.evaluate((it) => it.value.slice(it.selectionStart) === "REVISION"));
      await page.keyboard.type("4\n");
      await reaches(page, "past");

      // The same command once more, in another lesson.
      await page.goto(new URL("compare-and-write.html", page.url()).href);
      await learner.arrives();
      for (const line of ["etcdctl get tickets", "client b etcdctl put tickets 9", "etcdctl put tickets 9"]) await learner.type(line);
      await reaches(page, "lost");
      await page.goto(new URL("replication.html", page.url()).href);
      await learner.arrives();
      assert.deepEqual(await goal(page, "slow").locator(".command:visible").allInnerTexts(), ["latency n1 n3 500ms"]);
      await goal(page, "slow").getByText("Show the command").last().click();
      assert.equal(await goal(page, "slow").locator(".command:visible").count(), 2);
    }));

  test("offers to start a lost goal again, with its set-up", ({ lab }) =>
    lab.visit("from-one-server-to-three.html", {}, async (page) => {
      const learner = await Learner.at(page);
      const race = goal(page, "race");
      await page.locator('[data-skip="who"]').click();
      await race.getByRole("button", { name: "Set up" }).click();
      await ticks(page, "race", 1);
      await learner.enter("client john etcdctl --endpoints=n2 put seat john &");
      await appears(race.getByText("You were too late"));
      await race.getByRole("button", { name: "Start again" }).click();
      await ticks(page, "race", 1);
      assert.equal((await learner.lines()).at(-1).line, "set client-latency 2s");
      assert.equal(await race.locator(".goal-note").innerText(), "");
    }));

  test("pauses at a caption, and settles the prediction only at the end", ({ lab }) =>
    lab.visit("elections.html", {}, async (page) => {
      const learner = await Learner.at(page);
      const question = page.locator('[data-predict="gap"]');
      await question.getByRole("radio").first().check();
      await appears(question.getByText("The cluster will show"));
      assert.equal(await question.locator(".because:visible, [data-answer]").count(), 0);
      await learner.type("crash leader");
      await learner.button("Play").click();
      await appears(page.getByText("That node is now a candidate"));
      await ticks(page, "crash", 2);
      assert.equal(await learner.playing(), false);
      await learner.button("Continue").click();
      await appears(goal(page, "crash").getByText("You predicted “About 0.1 s”."));
      await appears(question.locator('.because[data-verdict="wrong"]'));
    }));

  test("on a phone, lesson 1 needs no typing, and the explanation stays until it is dismissed", ({ lab }) =>
    lab.visit("key-value-versus-tables.html", SCREENS.phone, async (page) => {
      const learner = await Learner.at(page);
      const bar = page.locator(".goal-bar");
      const uses = async (button) => {
        await bar.getByRole("button", { name: "Fill in the form", exact: true }).tap();
        const focused = page.locator(`.key-form [name="${button}"]:focus`);
        await appears(focused);
        await focused.tap();
      };
      await uses("put");
      await ticks(page, "reliable", 1);
      await learner.node(3).tap();
      await learner.item("Crash").tap();
      await ticks(page, "reliable", 2);
      await uses("get");
      await appears(bar.getByText("You lost a machine"));
      assert.deepEqual((await learner.lines()).map(({ line }) => line), ["etcdctl put greeting hello", "crash n3", "etcdctl get greeting"]);
      await learner.type("etcdctl get /people/lily");
      await bar.getByRole("button", { name: "Read on" }).tap();
      await appears(bar.getByText("If a node is still down"));
    }));
});

describe("the reader's turn", () => {
  test("has its own cluster and commands, and the lesson's lab is kept meanwhile", ({ lab }) =>
    lab.visit("partitions.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.type("etcdctl put mine 1");
      await goal(page, "your-turn").getByRole("link", { name: "Open this cluster" }).click();
      await until("a new terminal", async () => (await learner.lines()).length === 0);
      assert.match((await learner.ask("crash n1")).error, /this goal rules out `crash`/);
      await learner.type("partition n1 n2 | n3 n4 n5");
      await appears(goal(page, "your-turn").getByText("Not yet: n3, n4 and n5 still form a quorum."));
      await learner.type("isolate n5");
      await learner.play();
      await reaches(page, "your-turn");
      await goal(page, "minority").locator(".command").first().click();
      await until("the lesson's lab is back", async () => (await learner.lines())[0]?.line === "etcdctl put mine 1");
      assert.doesNotMatch(page.url(), /#case/);
    }));
});

describe("Run", () => {
  test("plays all its lines before one that is typed meanwhile", ({ lab }) =>
    lab.visit("first-commands.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.setsSpeed("story");
      await page.locator("[data-run]").first().click();
      await appears(page.getByText("The lab was reset. Undo restores your work."));
      await learner.prompt.fill("etcdctl put mine 1");
      await page.keyboard.press("Enter");
      await learner.setsSpeed("1000");
      await learner.answered("etcdctl put mine 1");
      const lines = ["put name joe", "get name", "del name", "get name", "put mine 1"];
      assert.deepEqual((await learner.lines()).map(({ line }) => line), lines.map((line) => `etcdctl ${line}`));
    }));
});

describe("arguments to play with", () => {
  test("two majorities share a node", ({ lab }) =>
    lab.visit("quorum-arithmetic.html", {}, async (page) => {
      const widget = page.locator('[data-widget="two-majorities"]');
      await widget.scrollIntoViewIfNeeded();
      const voters = widget.getByRole("group", { name: "These nodes elect the next leader" });
      for (const name of ["n4", "n5"]) await voters.getByRole("button", { name }).click();
      await appears(widget.getByText("at least 3 nodes"));
      await voters.getByRole("button", { name: "n2" }).click();
      await appears(widget.getByText("n2 is in both groups."));
    }));

  test("votes split once the timers are equal", ({ lab }) =>
    lab.visit("elections.html", {}, async (page) => {
      const widget = page.locator('[data-widget="split-votes"]');
      await widget.scrollIntoViewIfNeeded();
      await appears(widget.getByText(/split in \d of 40/));
      await widget.getByRole("slider").fill("0");
      await appears(widget.getByText("split in 40 of 40"));
    }));
});
