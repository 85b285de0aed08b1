// Goes through every lesson as readers do: types what the text and its goals say, key by key, with the clock running
// as the page starts it. The text must not move, the answers must be those printed in the text, and each goal must
// be reached when it is done and not before.
//
// The stage `browser` reads one lesson with the driven clock, and `typing` reads all of them in real time.
// RAFT_LAB_SCREENS_READ=all uses every screen (`cargo xtask prove readers`); the default is a laptop.

import assert from "node:assert/strict";

import { until } from "../support/clock.mjs";
import { lessons } from "../support/lessons.mjs";
import { listing, Reader, SCREENS, unfold } from "../support/reader.mjs";
import { describe, MATRIX, matrixUnless, test } from "../support/test.mjs";

const screens = process.env.RAFT_LAB_SCREENS_READ === "all" ? Object.keys(SCREENS) : ["laptop"];

const reached = (page) =>
  page.locator("[data-goal][data-reached]").evaluateAll((items) => items.map((item) => item.dataset.goal));

// Splits a solution into one part per goal: each starts with its comment.
function parts(lesson) {
  const found = [];
  for (const line of lesson.solution.map((line) => line.trim())) {
    if (line.startsWith("#")) found.push([]);
    else if (line !== "") (found.at(-1) ?? found[found.push([]) - 1]).push(line);
  }
  return found;
}

describe("readers", () => {
  for (const screen of screens) {
    // The longest first, so that it doesn't run alone at the end.
    for (const lesson of lessons.toSorted((one, other) => other.solution.length - one.solution.length)) {
      test(`${lesson.id} on a ${screen}: examples give the printed answers`, matrixUnless(lesson.id === "elections"), ({ lab }) =>
        lab.visit(lesson.name, SCREENS[screen], async (page) => {
          const reader = await Reader.at(page);
          await unfold(page);
          for (const button of await page.locator("[data-type]").all()) {
            await reader.closesPanel();
            await reader.reads(button);
            await button.click();
            await page.locator(".example [role=status]:not(:empty)").waitFor();
            const id = await button.evaluate((button) => {
              const pres = [...document.querySelectorAll("pre.lab")];
              return pres.indexOf(button.closest(".example").nextElementSibling);
            });
            const steps = await listing(page.locator("pre.lab").nth(id));
            for (let next = id + 1; ; next += 1) {
              const more = page.locator("pre.lab").nth(next);
              if ((await more.count()) === 0 || (await more.getAttribute("data-continued")) === null) break;
              steps.push(...(await listing(more)));
            }
            for (const { typed, printed } of steps) {
              await reader.types(typed);
              await until(`\`${typed}\` prints what the text says`, async () => {
                const last = (await reader.learner.lines()).at(-1);
                return last.line === typed && last.text.trimEnd() === printed.join("\n").trimEnd();
              });
            }
          }
        }));

      test(`${lesson.id} on a ${screen}: typing reaches the goals, one after the other`, MATRIX, ({ lab }) =>
        lab.visit(lesson.name, SCREENS[screen], async (page) => {
          const reader = await Reader.at(page);
          await unfold(page);
          const order = lesson.goals.filter(({ kind }) => kind !== "keep").map(({ id }) => id);
          const steps = parts(lesson);
          assert.equal(steps.length, order.length, "a part of the solution for each goal");
          for (const [at, lines] of steps.entries()) {
            const before = await reached(page);
            for (const id of order.slice(at)) assert.ok(!before.includes(id), `${id} was reached early`);
            const goal = page.locator(`[data-goal="${order[at]}"]`);
            if (lesson.goals[at].start) await reader.opens(goal);
            await reader.reads(goal);
            // The first lines of a part may be behind a button.
            const setUp = lesson.goals[at].actions?.[0].run.split("\n").filter(Boolean) ?? [];
            if (setUp.length > 0) await goal.locator("[data-set-up]").first().dispatchEvent("click");
            for (const line of lines.slice(setUp.length)) {
              // The run ends with a broken guarantee.
              if (lesson.scored) await until("the command ends", () => reader.learner.idle());
              if (lesson.scored && (await reached(page)).includes(order[at])) break;
              // Waiting needs a line, too, where time stands still between lines or the picture is covered.
              if (lesson.scored || lesson.covered) await reader.types(line, 15);
              else await (/^(until|advance) /.test(line) ? reader.waitsFor(line) : reader.types(line));
            }
            await until(`the goal ${order[at]}`, async () => (await reached(page)).includes(order[at]));
          }
        }));
    }
  }
});

// The text must not move while a reader types a whole command or acts on a node, on any screen.
describe("the text does not move", () => {
  for (const [screen, options] of Object.entries(SCREENS)) {
    for (const { id, name } of lessons.filter(({ covered }) => !covered)) {
      test(`${id} on a ${screen}`, matrixUnless(id === "elections" && screen === "phone"), ({ lab }) =>
        lab.visit(name, options, async (page) => {
          const reader = await Reader.at(page);
          await reader.reads(page.locator("[data-goals]").first());
          await reader.types("etcdctl put greeting hello", 15);
          const before = await reader.place();
          await reader.learner.node(1).click();
          await reader.learner.item("Crash").click();
          await until("n1 is down", async () => (await reader.learner.node(1).getAttribute("aria-label")).includes("down"));
          await reader.stays(before, `${name}: an act on a node`);
        }));
    }
  }
});
