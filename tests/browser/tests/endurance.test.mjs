// The cost of a page that stays open for a long time: memory does not grow, no elements or listeners leak, and
// nothing runs while the lab is hidden or time stands still.

import assert from "node:assert/strict";

import { FRAME_MS, painted, passes, until } from "../support/clock.mjs";
import { mouse } from "../support/hands.mjs";
import { holdProgram, stored } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, LONG, test } from "../support/test.mjs";

const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };

/// Memory limit for an hour, and for ten minutes as well.
const MEMORY_BYTES = 128e6;

// Records inside the page what runs without the user: frames, timers, and the size of the program's memory.
async function watch(page) {
  await holdProgram(page);
  await page.addInitScript(() => {
    globalThis.watched = { frames: 0, timers: 0, intervals: 0 };
    const count = (name, what) => {
      const original = globalThis[name];
      globalThis[name] = (callback, ...rest) => {
        const counted = (...given) => {
          watched[what] += 1;
          return callback(...given);
        };
        return original.call(globalThis, typeof callback === "function" ? counted : callback, ...rest);
      };
    };
    count("requestAnimationFrame", "frames");
    count("setTimeout", "timers");
    count("setInterval", "intervals");
  });
}

// Opens a lab on `name` with the recorder; `body` gets its learner and the counters.
const watched = (lab, name, options, body) =>
  lab.visit(name, { ...options, before: watch }, async (page) => {
    const learner = await Learner.at(page);
    const cdp = await page.context().newCDPSession(page);
    await cdp.send("Performance.enable");
    await body(learner, {
      /// Number of elements, listeners and bytes after garbage collection.
      async holds() {
        for (let round = 0; round < 3; round += 1) await cdp.send("HeapProfiler.collectGarbage");
        const { metrics } = await cdp.send("Performance.getMetrics");
        const metric = (wanted) => metrics.find(({ name }) => name === wanted).value;
        const program = await page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
        return { nodes: metric("Nodes"), listeners: metric("JSEventListeners"), bytes: metric("JSHeapUsedSize") + program };
      },
      /// What ran without the user in this many milliseconds.
      async runs(ms) {
        const now = () => page.evaluate(() => ({ ...globalThis.watched }));
        const before = await now();
        await passes(ms);
        const then = await now();
        return Object.fromEntries(Object.entries(then).map(([what, count]) => [what, count - before[what]]));
      },
    });
  });

// Virtual seconds since the start.
const seconds = async ({ page }) => parseFloat(await page.locator(".moment-time").innerText());

// Lets time run until this many virtual seconds have passed, then pauses it.
async function runsTo(learner, end) {
  await learner.play();
  await until(`${end} s`, async () => (await seconds(learner)) >= end);
  await learner.pause();
}

// Selects the highest speed.
const fastest = async ({ speed }) => speed.selectOption({ index: (await speed.getByRole("option").count()) - 1 });

describe("endurance", () => {
  test("ten minutes and an hour at top speed stay within the memory limit and leak nothing", LONG, ({ lab }) =>
    watched(lab, "sandbox.html", {}, async (learner, counts) => {
      await learner.type("nodes 7");
      await learner.type("until leader");
      await learner.ask("etcdctl put name john");
      await learner.open("Logs");
      await fastest(learner);
      await runsTo(learner, 120);
      const early = await counts.holds();
      for (const end of [600, 3_600]) {
        await runsTo(learner, Math.max(end, (await seconds(learner)) + 480));
        const late = await counts.holds();
        assert.ok(late.bytes <= MEMORY_BYTES, `${late.bytes} bytes`);
        // Messages in flight come and go, so a few elements more or less are not a leak.
        assert.ok(late.nodes < early.nodes + 50, `elements: ${early.nodes}, then ${late.nodes}`);
        assert.ok(late.listeners < early.listeners + 6, `listeners: ${early.listeners}, then ${late.listeners}`);
      }
    }));

  test("opening and closing every panel and menu fifty times leaks nothing", LONG, ({ lab }) =>
    watched(lab, "sandbox.html", { reducedMotion: "reduce" }, async (learner, counts) => {
      const { page } = learner;
      const tabs = (await page.getByRole("tab").allInnerTexts()).map((name) => name.split(/\s/)[0]);
      const round = async () => {
        for (const name of tabs) {
          await page.getByRole("tab", { name: new RegExp(`^${name}`) }).click();
          // The widgets' program draws a little later.
          if (name === "Charts") await page.locator('.charts[data-state="made"]').waitFor();
          await passes(FRAME_MS);
        }
        for (const target of [learner.node(2), learner.link(1, 2)]) {
          await target.press("Enter");
          await learner.menu.waitFor();
          await page.keyboard.press("Escape");
          await learner.menu.waitFor({ state: "detached" });
        }
        await learner.button("Partition…").click();
        await page.getByRole("dialog").waitFor();
        await page.keyboard.press("Escape");
        await page.getByRole("dialog").waitFor({ state: "detached" });
      };
      for (let times = 0; times < 5; times += 1) await round();
      const early = await counts.holds();
      for (let times = 0; times < 50; times += 1) await round();
      const late = await counts.holds();
      // Less than one per round.
      assert.ok(late.nodes < early.nodes + 50, `elements: ${early.nodes}, then ${late.nodes}`);
      assert.ok(late.listeners < early.listeners + 50, `listeners: ${early.listeners}, then ${late.listeners}`);
      assert.ok(late.bytes < early.bytes + 4e6, `bytes: ${early.bytes}, then ${late.bytes}`);
    }));
});

const idle = (runs) => Object.values(runs).every((count) => count === 0);

// Waits until nothing runs any more. A page does its last work for later within ten seconds (`static/start/release.js`).
async function calm({ page }, counts) {
  await painted(page);
  await passes(11_000);
  await until("nothing runs", async () => idle(await counts.runs(1_000)));
}

describe("idle", () => {
  test("nothing runs while time stands still", ({ lab }) =>
    watched(lab, "sandbox.html", {}, async (learner, counts) => {
      await learner.play();
      assert.ok((await counts.runs(500)).frames > 5, "frames are counted");
      await learner.pause();
      await calm(learner, counts);
      const event = await learner.event();
      assert.ok(idle(await counts.runs(5_000)));
      assert.equal(await learner.event(), event);
    }));

  test("closed charts request no data, and open ones request none while time stands still", ({ lab }) =>
    watched(lab, "sandbox.html", {}, async (learner, counts) => {
      const { page } = learner;
      await page.evaluate(() => {
        const { ask } = globalThis.raftLab;
        globalThis.asked = 0;
        globalThis.raftLab.ask = (...given) => {
          globalThis.asked += 1;
          return ask(...given);
        };
      });
      const asked = () => page.evaluate(() => globalThis.asked);
      await learner.open("Charts");
      await page.locator('.charts[data-state="made"]').waitFor();
      await learner.play();
      await until("they follow", async () => (await asked()) > 3);
      await learner.pause();
      await calm(learner, counts);
      let before = await asked();
      assert.ok(idle(await counts.runs(3_000)));
      assert.equal(await asked(), before, "time stands still");
      await learner.open("Keys");
      await learner.play();
      await passes(500);
      before = await asked();
      await passes(2_000);
      assert.equal(await asked(), before, "they are closed");
      assert.equal((await counts.runs(1_000)).intervals, 0);
    }));

  test("a lab that is scrolled away costs nothing, and continues where it was", ({ lab }) =>
    // The home page has no panels that stay on the screen, and the window is too low for the picture to stay.
    watched(lab, "index.html", { viewport: { width: 600, height: 480 } }, async (learner, counts) => {
      const { page } = learner;
      await learner.play();
      await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
      await calm(learner, counts);
      const event = await learner.event();
      assert.ok(idle(await counts.runs(2_000)));
      assert.equal(await learner.event(), event);
      await page.evaluate(() => scrollTo(0, 0));
      await until("time goes on", async () => (await learner.event()) > event);
    }));

  test("a lab that is not displayed costs nothing", ({ lab }) =>
    watched(lab, "sandbox.html", PHONE, async (learner, counts) => {
      const { page } = learner;
      await learner.play();
      const shown = (is) => page.evaluate((is) => (document.querySelector(".page").hidden = !is), is);
      await shown(false);
      await calm(learner, counts);
      // Elements that are not displayed have no role.
      const event = Number(await page.locator("input[aria-label=Event]").inputValue());
      assert.ok(idle(await counts.runs(2_000)));
      await shown(true);
      await until("time goes on", async () => (await learner.event()) > event);
    }));

  test("a hidden tab costs nothing, keeps its session, and continues when it is shown", ({ lab }) =>
    watched(lab, "sandbox.html", {}, async (learner, counts) => {
      const { page } = learner;
      await learner.play();
      const hidden = (is) =>
        page.evaluate((is) => {
          Object.defineProperty(document, "hidden", { configurable: true, get: () => is });
          Object.defineProperty(document, "visibilityState", { configurable: true, get: () => (is ? "hidden" : "visible") });
          document.dispatchEvent(new Event("visibilitychange"));
        }, is);
      await hidden(true);
      // A headless browser keeps drawing; only the lab's own work stops.
      await calm(learner, counts);
      const event = await learner.event();
      const kept = await page.evaluate((key) => localStorage.getItem(key), stored("session:sandbox"));
      assert.ok(kept?.includes("until leader"), `${kept}`);
      assert.ok(idle(await counts.runs(2_000)));
      assert.equal(await learner.event(), event);
      await hidden(false);
      await until("time goes on", async () => (await learner.event()) > event);
    }));

  test("with reduced motion, time stands still and nothing runs", ({ lab }) =>
    lab.visit("sandbox.html", { reducedMotion: "reduce", before: watch }, async (page) => {
      const learner = new Learner(page);
      await learner.button("Play").waitFor();
      const frames = () => page.evaluate(() => globalThis.watched.frames);
      await until("the page has come to rest", async () => {
        const before = await frames();
        await passes(1_000);
        return (await frames()) === before;
      });
      const moving = await page.evaluate(() => document.getAnimations().filter(({ playState }) => playState === "running").length);
      assert.equal(moving, 0, "animations");
    }));

  test("after a reload during a command, the lab is paused at the same event, and the command continues", ({ lab }) =>
    watched(lab, "sandbox.html", {}, async (learner) => {
      const { page } = learner;
      // No node answers, so the client waits until it times out.
      await mouse.choose(learner, learner.node(1), "Crash");
      await learner.type("crash n2");
      await learner.type("crash n3");
      await learner.enter("etcdctl put name john");
      await until("the command runs", async () => !(await learner.idle()));
      await learner.pause();
      const event = await learner.event();
      const end = await learner.end();
      await page.reload();
      await learner.button("One event").waitFor();
      assert.equal(await learner.playing(), false, "time stands still");
      assert.equal(await learner.event(), event);
      assert.equal(await learner.end(), end);
      assert.equal(await learner.idle(), false, "the command still waits");
      await learner.arrives();
      await learner.play();
      const { error } = await learner.answered("etcdctl put name john");
      assert.match(error, /deadline|timed out/i);
    }));
});
