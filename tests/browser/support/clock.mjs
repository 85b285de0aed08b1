// The page's clock, driven by the test: frames and timers happen only when a test lets time pass. So a test sees the
// same run on a fast and on a busy machine.
//
// Playwright's own clock doesn't fit. It stands still within a frame, and the lab simulates until its share of the
// frame is used up. Here each look at the clock costs a fixed time, so a frame does a fixed amount of work.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

/// Page milliseconds from one frame to the next.
export const FRAME_MS = 50;
/// Real milliseconds after which a wait counts as a hang.
export const HANG_MS = Number(process.env.RAFT_LAB_HANG_MS ?? 90_000);
// Real milliseconds between two looks at something that loads.
const POLL_MS = 15;

// Runs in every frame of a page, before its scripts.
function install(frameMs) {
  const LOOK_MS = 0.05;
  const real = { setTimeout, requestAnimationFrame };
  const [frames, timers, tasks, epoch] = [new Map(), new Map(), new Set(), Date.now()];
  // Above the numbers of real timers.
  let lastId = 1e9;
  let [now, shown] = [0, 0];

  performance.now = () => (shown = Math.max(shown + LOOK_MS, now));
  Date.now = () => epoch + Math.floor(performance.now());
  globalThis.requestAnimationFrame = (callback) => (frames.set(++lastId, callback), lastId);
  globalThis.cancelAnimationFrame = (id) => void frames.delete(id);
  const start = (timer) => (timers.set(++lastId, timer), lastId);
  globalThis.setTimeout = (callback, delay = 0, ...given) => {
    if (delay > 0 || clock.holdsTasks) return start({ at: now + delay, run: () => callback(...given) });
    // A timer without a delay only starts a new task.
    const id = real.setTimeout.call(globalThis, () => tasks.delete(id) && callback(...given));
    tasks.add(id);
    return id;
  };
  globalThis.setInterval = (run, every) => start({ at: now + every, every, run });
  globalThis.clearTimeout = globalThis.clearInterval = (id) => void (timers.delete(id) || tasks.delete(id));

  const nextTask = () =>
    new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = () => resolve(port1.close());
      port2.postMessage(0);
    });
  async function call(callback) {
    try {
      callback();
    } catch (error) {
      reportError(error);
    }
    await nextTask();
    return 1;
  }
  const nextPaint = () => new Promise((resolve) => real.requestAnimationFrame.call(globalThis, resolve));

  const clock = {
    holdsTasks: false,
    painted: () => nextPaint().then(nextPaint).then(nextTask),
    async pass(count) {
      let ran = 0;
      for (let frame = 0; frame < count; frame += 1) {
        while (tasks.size > 0) await new Promise((resolve) => real.setTimeout.call(globalThis, resolve));
        now += frameMs;
        for (const [id, timer] of [...timers]) {
          if (timer.at > now || !timers.has(id)) continue;
          if (timer.every === undefined) timers.delete(id);
          else timer.at = now + timer.every;
          ran += await call(timer.run);
        }
        for (const [id, callback] of [...frames]) if (frames.delete(id)) ran += await call(() => callback(now));
      }
      return ran;
    },
    elapsed: () => now,
  };
  globalThis.pageClock = clock;
}

// The open browser contexts whose clocks are driven. A worker runs one test at a time.
const driven = new Set();

/// Gives all pages of a browser context the driven clock.
export async function driveClock(context) {
  await context.addInitScript(install, FRAME_MS);
  driven.add(context);
  context.on("close", () => driven.delete(context));
}

/// Lets `ms` pass on every open page. Returns how many frames and timers the pages ran.
export async function passes(ms) {
  if (driven.size === 0) return sleep(ms, 1);
  const frames = [...driven].flatMap((context) => context.pages()).flatMap((page) => page.frames());
  // A frame without an address hasn't loaded yet, and a page that is being left doesn't answer.
  const pass = (frame) => frame.url() && frame.evaluate((count) => globalThis.pageClock?.pass(count), Math.ceil(ms / FRAME_MS)).catch(() => 0);
  return (await Promise.all(frames.map(pass))).reduce((sum, ran) => sum + (ran || 0), 0);
}

async function waitFor(what, look, between, limitMs) {
  const end = Date.now() + limitMs;
  for (let round = 0; ; round += 1) {
    const found = await look();
    if (found) return found;
    assert.ok(Date.now() < end, `this never came about: ${what}`);
    await between(round);
  }
}

/// Lets time pass until `look` returns something true, and returns that. `what` names it in the error message.
export function until(what, look, limitMs = HANG_MS) {
  // Looking costs more than a frame, so the steps grow, up to half a second.
  const framesOf = (round) => (driven.size === 0 ? 1 : Math.min(1 + round, 10));
  return waitFor(what, look, async (round) => (await passes(FRAME_MS * framesOf(round))) || sleep(POLL_MS), limitMs);
}

/// Lets time pass until an element is visible.
export const appears = (locator) => until(`${locator} appears`, () => locator.first().isVisible());

/// Lets time pass until an element is gone.
export const disappears = (locator) => until(`${locator} disappears`, async () => (await locator.count()) === 0);

/// Like `until`, for what the browser loads or computes: the page's clock stands still meanwhile.
export const eventually = (what, look) => waitFor(what, look, () => sleep(POLL_MS), HANG_MS);

/// Waits until the browser has painted the page and told its observers.
export const painted = (page) =>
  page.evaluate(() => globalThis.pageClock?.painted() ?? new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
