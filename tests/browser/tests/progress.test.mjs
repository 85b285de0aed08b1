// A reader's progress (answers, goals and the place in the text): in the browser, as a file, and when nothing can be
// stored.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { painted, passes, until } from "../support/clock.mjs";
import { tabTo } from "../support/hands.mjs";
import { alive, faults, stored } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, MATRIX, test } from "../support/test.mjs";

const PAGE = "elections.html";
const KEY = stored("progress");
const calm = { reducedMotion: "reduce" };

const kept = (page) => page.evaluate((key) => JSON.parse(localStorage.getItem(key)), KEY);
const withKept = (progress) => (page) =>
  page.addInitScript(
    ([key, text]) => {
      if (localStorage.getItem(key) === null) localStorage.setItem(key, text);
    },
    [KEY, JSON.stringify(progress)],
  );
const question = (page, id) => page.locator(`[data-predict="${id}"]`);
const goal = (page, id) => page.locator(`[data-goal="${id}"]`);
const isReached = (page, id) => goal(page, id).evaluate((item) => "reached" in item.dataset);
const row = (page, id) => page.locator(`.lessons [data-lesson="${id}"]`);
const note = (page) => page.locator(".kept-note").getByRole("status");
const button = (page, name) => page.getByRole("main").getByRole("button", { name, exact: true });

async function openKept(page) {
  await page.getByText("Your progress", { exact: true }).click();
  await button(page, "Export as a file").waitFor();
}

async function exported(page) {
  const download = page.waitForEvent("download");
  await button(page, "Export as a file").click();
  return readFile(await (await download).path(), "utf8");
}

async function imports(page, text, name = "progress.json") {
  const chooser = page.waitForEvent("filechooser");
  await button(page, "Import a file").click();
  await (await chooser).setFiles({ name, mimeType: "application/json", buffer: Buffer.from(text) });
  const said = page.locator(".kept-said");
  await until("it is said what came of it", async () => (await said.innerText()).includes(name));
  return said.innerText();
}

const SOME = {
  version: 1,
  lessons: {
    elections: { goals: ["crash"], answers: { gap: 1 } },
    partitions: { goals: [], answers: {}, done: true },
  },
  last: { lesson: "elections", heading: "what-you-saw" },
};

describe("progress", () => {
  test("goals, answers and the place are kept, and the home page shows them", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      const learner = await Learner.at(page);
      await question(page, "gap").getByRole("radio").nth(1).check();
      await learner.type("crash leader");
      await learner.type("until leader");
      await until("the goal is reached", () => isReached(page, "crash"));
      const steps = page.locator(".lesson-foot [data-steps]");
      assert.match(await steps.innerText(), /^2 of \d+ steps$/);
      await page.locator("#what-you-saw").evaluate((heading) => heading.scrollIntoView({ block: "start" }));
      // A real click does not scroll the page, but Playwright's would.
      await page.getByRole("banner").getByRole("link", { name: "Raft Lab" }).evaluate((link) => link.click());
      await page.waitForURL(/index\.html$/);
      const { version, lessons, last } = await kept(page);
      assert.deepEqual([version, lessons.elections], [1, { goals: ["crash"], answers: { gap: 1 } }]);
      assert.equal(last.lesson, "elections");
      await row(page, "elections").getByText(/2 of \d+ steps/).waitFor();
      const way = page.locator(".resume");
      assert.match(await way.innerText(), /Go on with.*Elections/s);
      assert.equal(await way.getAttribute("href"), `elections.html#${last.heading}`);
      await way.click();
      await page.waitForURL(/elections\.html#/);
      await until("the place is in sight", () =>
        page.locator(`#${last.heading}`).evaluate((heading) => heading.getBoundingClientRect().top < innerHeight),
      );
    }));

  test("a goal stays reached if the session is lost, and a question can be answered again", ({ lab }) =>
    lab.visit(PAGE, { ...calm, before: withKept(SOME) }, async (page) => {
      await alive(page);
      assert.ok(await isReached(page, "crash"));
      assert.ok(await goal(page, "crash").locator(".goal-because").isVisible());
      assert.match(await page.locator(".lesson-foot [data-steps]").innerText(), /^2 of \d/);
      const field = question(page, "gap");
      assert.ok(await field.locator(".because").isVisible());
      await field.getByRole("button", { name: "Try again" }).click();
      assert.ok(await field.locator(".because").isHidden());
      assert.equal(await field.getByRole("radio", { checked: true }).count(), 0);
      assert.ok(await field.getByRole("radio").first().evaluate((radio) => radio === document.activeElement));
      await page.reload();
      assert.ok(await field.getByRole("radio").nth(1).isChecked(), "what was answered stays");
      await field.getByRole("radio").nth(0).check();
      assert.equal((await kept(page)).lessons.elections.answers.gap, 0);
      assert.equal(await field.locator(".because").getAttribute("data-verdict"), "wrong");
    }));

  test("questions work before the program is loaded, and without it", ({ lab }) =>
    lab.visit(PAGE, { ...calm, before: (page) => page.route("**/*.wasm", (route) => route.abort()), expected: /wasm|Failed to|TypeError/ }, async (page) => {
      await question(page, "gap").getByRole("radio").nth(1).check();
      await question(page, "gap").getByRole("button", { name: "Show the answer" }).click();
      await question(page, "gap").locator('.because[data-verdict="right"]').waitFor();
    }));

  test("two tabs combine their progress", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      const other = await page.context().newPage();
      await other.goto(lab.base + "partitions.html");
      const field = other.locator("[data-predict]").first();
      await question(page, "gap").getByRole("radio").nth(0).check();
      await field.getByRole("radio").nth(0).check();
      await question(page, "gap").getByRole("radio").nth(1).check();
      const { lessons } = await kept(page);
      assert.deepEqual(lessons.elections.answers, { gap: 1 });
      assert.equal(Object.keys(lessons.partitions.answers).length, 1);
      await until("the first tab knows", () => page.locator(".lesson-foot [data-steps]").innerText().then((text) => /^1 of/.test(text)));
    }));

  test("progress from a newer version is left unchanged, and a message says so", ({ lab }) => {
    const newer = { version: 2, lessons: { elections: { goals: ["crash"], answers: {}, stars: 5 } } };
    return lab.visit(PAGE, { ...calm, before: withKept(newer) }, async (page) => {
      await alive(page);
      assert.match(await note(page).innerText(), /newer version/);
      assert.ok(await isReached(page, "crash"), "as far as it is understood it is shown");
      await question(page, "gap").getByRole("radio").nth(1).check();
      await question(page, "gap").locator(".because").waitFor();
      assert.match(await page.locator(".lesson-foot [data-steps]").innerText(), /^2 of/);
      assert.deepEqual(await kept(page), newer);
      assert.deepEqual(await faults(page), []);
      await page.locator(".kept-note").getByRole("button", { name: "Close" }).click();
      assert.ok(await note(page).isHidden());
    });
  });

  test("if storage is blocked, everything works, and a message says so", ({ lab }) => {
    const before = (page) =>
      page.addInitScript(() => {
        Object.defineProperty(globalThis, "localStorage", {
          get() {
            throw new DOMException("forbidden", "SecurityError");
          },
        });
      });
    return lab.visit(PAGE, { ...calm, before }, async (page) => {
      const learner = await Learner.at(page);
      assert.match(await note(page).innerText(), /can’t save/);
      await question(page, "gap").getByRole("radio").nth(1).check();
      await learner.type("crash leader");
      await learner.type("until leader");
      await until("the goal is reached", () => isReached(page, "crash"));
      assert.match(await page.locator(".lesson-foot [data-steps]").innerText(), /^2 of/);
      await openKept(page);
      assert.deepEqual(JSON.parse(await exported(page)).lessons.elections.goals, ["crash"]);
    });
  });

  test("if storage is full, a message appears with the first progress, which can still be exported", ({ lab }) => {
    const before = (page) =>
      page.addInitScript((key) => {
        const set = Storage.prototype.setItem;
        Storage.prototype.setItem = function (name, value) {
          if (name === key && !globalThis.room) throw new DOMException("full", "QuotaExceededError");
          set.call(this, name, value);
        };
      }, KEY);
    return lab.visit(PAGE, { ...calm, before }, async (page) => {
      await alive(page);
      assert.equal(await note(page).count(), 0);
      await question(page, "gap").getByRole("radio").nth(1).check();
      assert.match(await note(page).innerText(), /no room/);
      await openKept(page);
      assert.deepEqual(JSON.parse(await exported(page)).lessons.elections.answers, { gap: 1 });
      await page.evaluate(() => (globalThis.room = true));
      await question(page, "gap").getByRole("radio").nth(0).check();
      assert.deepEqual((await kept(page)).lessons.elections.answers, { gap: 0 });
      await note(page).waitFor({ state: "hidden" });
    });
  });

  test("damaged progress is set aside, not lost", ({ lab }) =>
    lab.visit(PAGE, { ...calm, before: (page) => page.addInitScript((key) => localStorage.setItem(key, "{no"), KEY) }, async (page) => {
      await question(page, "gap").getByRole("radio").nth(1).check();
      assert.deepEqual((await kept(page)).lessons.elections.answers, { gap: 1 });
      assert.equal(await page.evaluate((key) => localStorage.getItem(`${key}:damaged`), KEY), "{no");
    }));
});

describe("progress as a file", () => {
  test("can be exported and imported, and an import only adds", ({ lab }) =>
    lab.visit("index.html", { ...calm, before: withKept(SOME) }, async (page) => {
      await openKept(page);
      const file = JSON.parse(await exported(page));
      assert.deepEqual(file, { format: "Raft Lab progress", ...SOME });
      file.lessons.elections = { goals: ["isolate", "crash"], answers: { gap: 0, alone: 2 } };
      file.lessons.reads = { goals: ["x"], answers: {} };
      delete file.lessons.partitions;
      assert.match(await imports(page, JSON.stringify(file)), /^Imported 2 lessons from progress\.json\./);
      const { lessons } = await kept(page);
      assert.deepEqual(lessons.elections, { goals: ["crash", "isolate"], answers: { gap: 1, alone: 2 } });
      assert.deepEqual(lessons.reads.goals, ["x"]);
      assert.equal(lessons.partitions.done, true);
      assert.match(await row(page, "elections").innerText(), /4 of \d+ steps/);
    }));

  test("shows at once in the lesson that is open", ({ lab }) =>
    lab.visit(PAGE, calm, async (page) => {
      await alive(page);
      await openKept(page);
      await imports(page, JSON.stringify({ format: "Raft Lab progress", ...SOME }));
      assert.ok(await isReached(page, "crash"));
      assert.ok(await question(page, "gap").locator(".because").isVisible());
    }));

  test("is refused if it is invalid or newer, and nothing changes", ({ lab }) =>
    lab.visit("index.html", { ...calm, before: withKept(SOME) }, async (page) => {
      await openKept(page);
      for (const [text, why] of [
        ["hello", /It isn’t a progress file/],
        ["[1]", /It isn’t a progress file/],
        [JSON.stringify({ format: "Raft Lab progress", version: 2, lessons: {} }), /newer version/],
        [" ".repeat(1024 * 1024 + 1), /too large/],
      ]) {
        assert.match(await imports(page, text, `f${text.length}.json`), why);
      }
      const strange = { elections: { goals: [1, "<b>", "isolate"], answers: { gap: "x", alone: -1 } }, "../x": {}, y: null };
      await imports(page, JSON.stringify({ format: "Raft Lab progress", version: 1, lessons: strange }));
      const { lessons } = await kept(page);
      assert.deepEqual(lessons, { ...SOME.lessons, elections: { goals: ["crash", "isolate"], answers: { gap: 1 } } });
    }));
});

describe("a reset", () => {
  test("of one lesson, by keyboard, asks first, can be cancelled, and starts the lesson again", ({ lab }) =>
    lab.visit(PAGE, { ...calm, before: withKept(SOME) }, async (page) => {
      const learner = await Learner.at(page);
      await learner.type("crash leader");
      await tabTo(page, page.locator(".kept summary"));
      await page.keyboard.press("Enter");
      const reset = button(page, "Reset this lesson");
      await reset.waitFor();
      await tabTo(page, reset);
      await page.keyboard.press("Enter");
      const dialog = page.getByRole("dialog", { name: "Reset “Elections”?" });
      await dialog.waitFor();
      assert.ok(await dialog.getByRole("button", { name: "Cancel" }).evaluate((it) => it === document.activeElement));
      assert.deepEqual(await faults(page), []);
      await page.keyboard.press("Escape");
      await dialog.waitFor({ state: "detached" });
      assert.ok(await reset.evaluate((it) => it === document.activeElement), "the focus comes back");
      assert.ok(await isReached(page, "crash"));
      await page.keyboard.press("Enter");
      await dialog.waitFor();
      await page.keyboard.press("Enter");
      await dialog.waitFor({ state: "detached" });
      assert.ok(await isReached(page, "crash"), "Enter calls it off");
      await page.keyboard.press("Enter");
      await page.keyboard.press("Tab");
      const reloaded = page.waitForEvent("load");
      await page.keyboard.press("Enter");
      await reloaded;
      await learner.arrives();
      assert.ok(!(await isReached(page, "crash")));
      assert.ok(!(await learner.lines()).some(({ line }) => line === "crash leader"), "the run begins anew");
      assert.ok(await question(page, "gap").locator(".because").isHidden());
      const { lessons } = await kept(page);
      assert.deepEqual(Object.keys(lessons), ["partitions"], "the others stay");
    }));

  test("of one or all lessons on the home page leaves the sandbox as it is", ({ lab }) => {
    const before = async (page) => {
      await withKept(SOME)(page);
      await page.addInitScript((prefix) => {
        for (const id of ["elections", "partitions", "sandbox"]) localStorage.setItem(prefix + id, "x");
      }, stored("session:"));
    };
    return lab.visit("index.html", { ...calm, before }, async (page) => {
      await openKept(page);
      const sessions = () =>
        page.evaluate((prefix) => {
          const ids = Object.keys(localStorage).filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
          return ids.filter((id) => id !== "home").sort();
        }, stored("session:"));
      const reset = page.getByRole("dialog").getByRole("button", { name: "Reset" });
      await button(page, "Reset Elections").click();
      await reset.click();
      await until("it is said", () => page.locator(".kept-said").innerText().then((text) => /Elections/.test(text)));
      assert.deepEqual(Object.keys((await kept(page)).lessons), ["partitions"]);
      assert.deepEqual(await sessions(), ["partitions", "sandbox"]);
      assert.match(await row(page, "elections").innerText(), / · \d+ steps/);
      await button(page, "Reset all lessons").click();
      await reset.click();
      await until("it is said", () => page.locator(".kept-said").innerText().then((text) => /All/.test(text)));
      assert.deepEqual((await kept(page)).lessons, {});
      assert.deepEqual(await sessions(), ["sandbox"]);
      assert.equal(await page.locator(".lessons [data-done]").count(), 0);
      assert.match(await page.locator(".resume").innerText(), /Start lesson 1/);
    });
  });
});

// The host takes real time to send these pages, so they belong to a slow stage.
describe("nothing moves while a page loads", () => {
  for (const name of ["index.html", PAGE, "sandbox.html", "embed.html", "glossary.html"]) {
    for (const viewport of [{ width: 1280, height: 900 }, { width: 360, height: 740 }]) {
      test(`${name}, ${viewport.width} wide`, MATRIX, async ({ lab }) => {
        const before = async (page) => {
          // An answer in view would unfold its explanation.
          await withKept({ ...SOME, lessons: { elections: { goals: ["crash"], answers: {} } } })(page);
          await page.addInitScript(() => {
            globalThis.shifts = [];
            new PerformanceObserver((list) => {
              for (const { value, sources } of list.getEntries()) {
                // Ignore lines that move by two pixels when their font arrives.
                if (value > 0.005) globalThis.shifts.push(`${value} ${sources.map(({ node }) => node?.outerHTML?.slice(0, 80) ?? node?.nodeName)}`);
              }
            }).observe({ type: "layout-shift", buffered: true });
          });
        };
        const slow = await lab.withHost({ slow: true });
        await slow.visit(name, { ...calm, viewport, before }, async (page) => {
          if (name !== "glossary.html") await page.locator(".play").waitFor();
          await passes(500);
          await page.evaluate(() => document.fonts.ready.then(() => {}));
          await painted(page);
          assert.deepEqual(await page.evaluate(() => globalThis.shifts), []);
        });
      });
    }
  }
});
