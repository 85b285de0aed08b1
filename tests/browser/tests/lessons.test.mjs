// Goes through each lesson as a reader does. Questions and solutions are read from the lesson's own page, so new
// lessons are tested automatically.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";

import { appears, passes, until } from "../support/clock.mjs";
import { accessibilityFaults, dist } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { lessons } from "../support/lessons.mjs";
import { listing, unfold } from "../support/reader.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const goal = (page, id) => page.locator(`[data-goal="${id}"]`);
const reached = (page) =>
  page
    .locator("[data-goal]")
    .evaluateAll((items) => items.filter((item) => "reached" in item.dataset).map((item) => item.dataset.goal));

// The goals in the lesson's own cluster. They come first.
const guided = (lesson) => lesson.goals.filter(({ start }) => !start);

// Their lines of the solution, without comments.
function solution(lesson) {
  let comments = 0;
  return lesson.solution.filter((line) => (line.startsWith("#") ? comments++ < 0 : comments <= guided(lesson).length));
}

// A session starts with its cluster, so lines typed before `nodes 5` do not come back.
const ofThisCluster = (lines) => lines.slice(lines.findLastIndex(({ line }) => line.startsWith("nodes ")) + 1);

// Plays the solution of each goal that has a cluster of its own.
async function solveOwnClusters(learner, lesson) {
  const { page } = learner;
  for (const { id, diagnosis } of lesson.goals.filter(({ start }) => start)) {
    if (diagnosis) {
      await page.evaluate((id) => (location.hash = `case=${id}`), id);
      await until(`the incident ${id}`, () => page.locator(`[data-case="${id}"]`).count());
    }
    await goal(page, id).locator("[data-solve]").dispatchEvent("click");
    await until(`the goal ${id}`, async () => (await reached(page)).includes(id));
  }
}

/// One lesson of each kind. `lab lessons check` plays the solutions of all without a browser.
const USUAL = ["key-value-versus-tables", "partitions", "back-up-and-restore", "what-is-wrong", "break-raft"];

describe("lessons", () => {
  for (const lesson of lessons) {
    test(`${lesson.id}: opens, passes axe, and its solution reaches every goal`, matrixUnless(USUAL.includes(lesson.id)), ({ lab }) =>
      lab.visit(lesson.name, { viewport: { width: 1366, height: 650 } }, async (page) => {
        const learner = await Learner.at(page);
        assert.equal(await page.getByRole("heading", { level: 1 }).innerText(), lesson.title);
        assert.deepEqual(await accessibilityFaults(page), []);
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "it scrolls sideways");
        await learner.setsSpeed("1000");
        if (guided(lesson).length > 0) await page.locator("#solution-host button").dispatchEvent("click");
        await until("the guided goals are reached", async () => (await reached(page)).length === guided(lesson).length);
        await solveOwnClusters(learner, lesson);
        await until("every goal is reached", async () => (await reached(page)).length === lesson.goals.length);
      }));

    const scope = matrixUnless(lesson.id === "first-commands");

    test(`${lesson.id}: text, questions, goals and hints are there without scripts`, scope, ({ lab }) =>
      lab.visit(lesson.name, { javaScriptEnabled: false, expected: /\.js csp$/ }, async (page) => {
        const main = page.getByRole("main");
        assert.equal(await main.getByRole("heading", { level: 1 }).innerText(), lesson.title);
        for (const { question } of lesson.predictions) {
          assert.ok((await main.innerText()).includes(question.replaceAll("`", "")), question);
        }
        assert.equal(await main.getByRole("radio").count(), lesson.predictions.flatMap((one) => one.options).length);
        for (const { id, hints } of lesson.goals) {
          assert.equal(await goal(page, id).locator(".hint").count(), hints.length, `hints of ${id}`);
        }
        assert.ok(lesson.goals.length >= 2, "two goals");
      }));

    test(`${lesson.id}: a prediction gets an answer and is remembered`, scope, ({ lab }) =>
      lab.visit(lesson.name, {}, async (page) => {
        const learner = await Learner.at(page);
        // The verdicts that wait for a goal: goals.test.mjs.
        const immediate = lesson.predictions.filter((question) => !question.settled_by);
        for (const { id, options, answer } of immediate) {
          const field = page.locator(`[data-predict="${id}"]`);
          const choices = field.getByRole("radio");
          const wrong = (answer + 1) % options.length;
          assert.ok(await field.locator(".because").isHidden(), "no answer before the guess");
          await choices.nth(wrong).check();
          await field.locator('.because[data-verdict="wrong"]').waitFor();
          assert.equal(await field.locator('label[data-answer="wrong"]').count(), 1);
          await choices.nth(answer).check();
          await field.locator('.because[data-verdict="right"]').waitFor();
          const label = field.locator("label").nth(answer);
          assert.equal(await label.getAttribute("data-answer"), "right");
          assert.equal(await field.locator('label[data-answer="wrong"]').count(), 0);
        }
        await page.reload();
        await learner.arrives();
        for (const { id, answer } of immediate) {
          const field = page.locator(`[data-predict="${id}"]`);
          assert.ok(await field.getByRole("radio").nth(answer).isChecked());
          assert.ok(await field.locator('.because[data-verdict="right"]').isVisible());
        }
      }));

    test(`${lesson.id}: what follows a prediction appears once it is answered or skipped`, scope, ({ lab }) =>
      lab.visit(lesson.name, {}, async (page) => {
        await Learner.at(page);
        for (const [at, text] of (await page.locator("[data-after]").all()).entries()) {
          assert.ok(await text.isHidden());
          const id = await text.getAttribute("data-after");
          const skip = page.locator(`[data-skip="${id}"]`);
          await (at % 2 === 0 ? skip.click() : page.locator(`[data-predict="${id}"] input`).first().check());
          assert.ok(await text.isVisible());
          assert.ok(await skip.isHidden());
        }
      }));

    test(`${lesson.id}: each listing runs, and prints what the text says`, scope, ({ lab }) =>
      lab.visit(lesson.name, {}, async (page) => {
        const learner = await Learner.at(page);
        await unfold(page);
        await learner.setsSpeed("1000");
        for (const button of await page.locator("[data-run]").all()) {
          const steps = await listing(button.locator("xpath=../following-sibling::pre[1]"));
          const typed = steps.map(({ typed }) => typed);
          await button.click();
          const last = async () => (await learner.lines()).slice(-steps.length);
          await until(`${typed.join(" · ")} ran`, async () => {
            const lines = (await last()).map(({ line }) => line);
            return (await learner.idle()) && (isDeepStrictEqual(lines, typed) || lines.at(-1)?.includes("\n"));
          });
          if (steps.every(({ printed }) => printed.length === 0)) continue;
          const printed = steps.map(({ printed }) => printed.join("\n").trimEnd());
          assert.deepEqual((await last()).map(({ text }) => text.trimEnd()), printed);
        }
      }));

    // Goals with clusters of their own: cases.test.mjs and reader.test.mjs.
    if (guided(lesson).length === 0) continue;

    test(`${lesson.id}: typing the solution reaches every goal, across a reload, and permanently`, scope, ({ lab }) =>
      lab.visit(lesson.name, {}, async (page) => {
        const learner = await Learner.at(page);
        const all = guided(lesson).map(({ id }) => id);
        assert.deepEqual(await reached(page), lesson.goals.filter(({ kind }) => kind === "keep").map(({ id }) => id));
        const hint = goal(page, all[0]).locator(".hint").first();
        await hint.getByText("Hint").click();
        assert.equal(await hint.getAttribute("open"), "");

        const lines = solution(lesson);
        const half = Math.ceil(lines.length / 2);
        const types = async (line) => {
          await learner.type(line);
          // Another client's command leaves the prompt free, but a reader waits for its answer.
          if (/^client .*[^&]$/.test(line)) await passes(500);
        };
        for (const line of lines.slice(0, half)) await types(line);
        const state = async () => ({
          event: await learner.event(),
          lines: ofThisCluster(await learner.lines()),
          reached: await reached(page),
          nodes: await learner.nodes(),
        });
        // Another client's command may still run.
        await until("nothing runs", async () => {
          const event = await learner.event();
          await passes(200);
          return event === (await learner.event());
        });
        const left = await state();
        await page.reload();
        await learner.button("Play").waitFor();
        assert.equal(await learner.playing(), false, "time stands still");
        await learner.view.selectOption("cluster");
        assert.deepEqual(await state(), left);
        await learner.arrives();

        for (const line of lines.slice(half)) await types(line);
        await until(`all goals of ${lesson.id}`, async () => (await reached(page)).length === all.length);
        for (const { id, because } of guided(lesson)) {
          if (because !== "") assert.ok((await goal(page, id).innerText()).includes(because.replaceAll("`", "")));
        }

        await learner.timeline.focus();
        await page.keyboard.press("Home");
        await until("the beginning", async () => (await learner.event()) === 0);
        assert.deepEqual(await reached(page), all, "what was reached stays reached");
        await learner.button("Reset").click();
        await until("a fresh start", async () => (await learner.event()) > 0);
        assert.deepEqual(await reached(page), all, "after a reset too");
        await solveOwnClusters(learner, lesson);
        await page.getByText("All done").waitFor();
        await page.goto(new URL("index.html", page.url()).href);
        await page.locator(`main [data-lesson="${lesson.id}"][data-done]`).first().waitFor();
      }));

    test(`${lesson.id}: the solution plays automatically, with the same result at every speed`, scope, ({ lab }) =>
      lab.visit(lesson.name, {}, async (page) => {
        const learner = await Learner.at(page);
        const setUp = await learner.lines();
        const plays = async () => {
          await learner.button("Reset").click();
          await until("a fresh start", async () => isDeepStrictEqual(await learner.lines(), setUp));
          await learner.button("Play all solutions").click();
          await until("it has begun", async () => (await learner.lines()).length > setUp.length || !(await learner.idle()));
          await until("the solution ends", () => learner.idle());
          return { lines: await learner.lines(), event: await learner.event() };
        };
        const played = await plays();
        assert.deepEqual(await reached(page), guided(lesson).map(({ id }) => id));
        for (const line of solution(lesson)) assert.ok(played.lines.some((one) => one.line === line), `${line} was given`);
        await learner.setsSpeed("1000");
        assert.deepEqual(await plays(), played);
      }));
  }

  test("a solution is played a line at a time, can be paused and goes back", ({ lab }) =>
    lab.visit("elections.html", {}, async (page) => {
      const learner = await Learner.at(page);
      const before = (await learner.lines()).length;
      await learner.setsSpeed("story");
      await learner.button("Play all solutions").click();
      const caption = page.locator(".caption");
      await appears(caption.getByText("Watch an election"));
      await appears(caption.getByText("crash leader", { exact: true }));
      await until("it runs", async () => (await learner.lines()).at(-1)?.line === "crash leader");
      await learner.pause();
      const paused = await learner.lines();
      await passes(1500);
      assert.deepEqual(await learner.lines(), paused);
      await learner.button("Back one line").click();
      await until("the line is taken back", async () => (await learner.lines()).length < paused.length);
      assert.equal(await caption.locator("code").innerText(), paused.at(-1).line);
      await learner.play();
      await until("it runs again", async () => (await learner.lines()).length >= paused.length);
      await learner.button("Undo").click();
      await until("everything is taken back", async () => (await learner.lines()).length === before);
      assert.equal(await caption.count(), 0);
    }));

  test("what the reader had before a listing ran is one click away", ({ lab }) =>
    lab.visit("first-commands.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.setsSpeed("1000");
      await learner.ask("etcdctl put mine 1");
      const mine = await learner.lines();
      for (const undo of [page.locator("[data-undo]"), learner.button("Undo").first()]) {
        await page.locator("[data-run]").first().click();
        await until("it ran", async () => (await learner.idle()) && (await learner.lines()).at(-1).line === "etcdctl get name");
        await undo.click();
        await until("it is taken back", async () => isDeepStrictEqual(await learner.lines(), mine));
      }
    }));

  test("a line in a hint runs where the reader is", ({ lab }) =>
    lab.visit("first-commands.html#case=your-turn", {}, async (page) => {
      const learner = await Learner.at(page);
      await appears(page.locator("[data-case]"));
      await learner.type("etcdctl put mine 1");
      const hints = goal(page, "your-turn");
      await hints.getByText("Hint", { exact: true }).click();
      await hints.getByText("Another hint").click();
      await hints.locator(".run-line").click();
      assert.match((await learner.answered("etcdctl get tool/ --prefix --rev=9")).out, /saw/);
      assert.ok((await learner.lines()).some(({ line }) => line === "etcdctl put mine 1"));
    }));

  test("a lesson shows the panels and tools that it needs, and the others on demand", ({ lab }) =>
    lab.visit("key-value-versus-tables.html", {}, async (page) => {
      const tabs = page.getByRole("tab");
      await tabs.first().waitFor();
      assert.deepEqual(await tabs.allInnerTexts(), ["Keys", "Tools"]);
      assert.equal(await page.getByRole("button", { name: "Partition…" }).count(), 0);
      await page.getByRole("button", { name: "More", exact: true }).click();
      assert.equal(await tabs.count(), 9);
      await page.getByRole("tab", { name: "Tools" }).click();
      await page.getByRole("button", { name: "Partition…" }).waitFor();
      await page.getByRole("combobox", { name: "Speed" }).waitFor();
      assert.equal(await page.getByRole("button", { name: "More", exact: true }).count(), 0);
    }));

  test("the home page links to the lessons, and they link to each other", ({ lab }) =>
    lab.visit("index.html", {}, async (page) => {
      const main = page.getByRole("main");
      for (const { title, name } of lessons) {
        const link = main.getByRole("link", { name: title });
        assert.equal(await link.first().getAttribute("href"), name);
      }
      for (const [at, { name }] of lessons.slice(1).entries()) {
        assert.ok((await readFile(path.join(dist, lessons[at].name), "utf8")).includes(`rel="next" href="${name}"`), name);
      }
      await main.getByRole("link", { name: lessons[0].title }).first().click();
      await page.getByRole("main").getByRole("link", { name: lessons[1].title }).last().click();
      await page.getByRole("heading", { level: 1, name: lessons[1].title }).waitFor();
    }));

  test("a footnote's way back to text behind a question leads to the question", ({ lab }) =>
    lab.visit("partitions.html", { reducedMotion: "reduce" }, async (page) => {
      await Learner.at(page);
      const text = page.locator("[data-after]").last();
      const question = page.locator(`[data-predict="${await text.getAttribute("data-after")}"]`);
      const isInView = async () => {
        const { y } = await question.boundingBox();
        return y > 0 && y < page.viewportSize().height;
      };
      await page.locator(".remember").scrollIntoViewIfNeeded();
      assert.ok(!(await isInView()));
      await text.evaluate((text) => {
        text.id = "note_1_link";
        location.hash = "note_1_link";
      });
      await until("the question is in view", isInView);
    }));
});
