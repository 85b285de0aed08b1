// `cargo xtask bench page`: measures the release page in Chromium, from a host that compresses and caches.
//
//   CHROME=… RAFT_LAB_DIST=dist node bench/page.mjs frame|jump|load|stalls|long …
//
// Each figure is printed as `name TAB value`, in seconds, bytes or counts. Floors and targets are in
// xtask/src/bench/tables.rs. The script uses the page as a person does, through roles and names. The cost of a frame
// comes from the browser's trace, not from a clock inside the page.

import { holdProgram, Lab } from "../tests/browser/support/harness.mjs";
import { Learner } from "../tests/browser/support/learner.mjs";
import { lessons as course } from "../tests/browser/support/lessons.mjs";
import { stalls } from "./stalls.mjs";

const record = (name, value) => console.log(`${name}\t${value}`);
const at = (sorted, percentile) => sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percentile) / 100))];
const byNumber = (one, other) => one - other;
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

// Frames

const FRAME_SECONDS = 5;
// The trace's names for scripts, and for layout and painting after them; only the outermost slices count.
const SCRIPT = new Set(["FireAnimationFrame", "FunctionCall", "RunMicrotasks", "TimerFire", "EventDispatch", "EvaluateScript", "v8.callFunction"]);
const DRAWING = new Set(["UpdateLayoutTree", "Layout", "PrePaint", "Paint", "Layerize", "Commit"]);

// Seven distant nodes and a heartbeat that keeps about a hundred messages in flight, at the speed of real time:
// several events per frame.
const BUSY = ["nodes 7", "set election-timeout 5s", "set latency 800ms", "until leader", "advance 3s"];
// Keeps every view changing.
const WRITER = "client w repeat 2000 every 500ms etcdctl put beat $i &";

async function trace(cdp, seconds) {
  const events = [];
  const take = ({ value }) => events.push(...value);
  cdp.on("Tracing.dataCollected", take);
  await cdp.send("Tracing.start", { categories: "devtools.timeline,v8", transferMode: "ReportEvents" });
  await sleep(1000 * seconds);
  const done = new Promise((resolve) => cdp.once("Tracing.tracingComplete", resolve));
  await cdp.send("Tracing.end");
  await done;
  cdp.off("Tracing.dataCollected", take);
  return events;
}

// Milliseconds that slices of these kinds took per frame, from one animation frame to the next.
function perFrame(events, kinds) {
  const starts = events.filter(({ name }) => name === "FireAnimationFrame");
  const { pid, tid } = starts[0] ?? {};
  const slices = events
    .filter((event) => event.ph === "X" && event.pid === pid && event.tid === tid && kinds.has(event.name))
    .sort((one, other) => one.ts - other.ts || other.dur - one.dur);
  const frames = starts.map(({ ts }) => ({ ts, took: 0 })).sort((one, other) => one.ts - other.ts);
  let frame = -1;
  let end = -Infinity;
  for (const { ts, dur } of slices) {
    if (ts < end) continue;
    end = ts + dur;
    while (frame + 1 < frames.length && frames[frame + 1].ts <= ts) frame += 1;
    if (frame >= 0) frames[frame].took += dur / 1000;
  }
  // The last frame is incomplete.
  return frames.slice(0, -1).map(({ took }) => took);
}

async function frame(lab) {
  await lab.visit("sandbox.html", {}, async (page) => {
    const learner = await Learner.at(page);
    for (const line of BUSY) await learner.type(line);
    await learner.open("Messages");
    await learner.speed.selectOption("1");
    await learner.play();
    const counted = page.getByText(/^Messages under way: \d+$/);
    record("frame/messages", Number((await counted.innerText()).match(/\d+/)[0]));
    // The panel that most people watch while time runs: keys, not a table of a hundred rows.
    await learner.open("Keys");
    const cdp = await page.context().newCDPSession(page);
    for (const [name, rate] of [["frame", 1], ["frame-throttled", 4]]) {
      await cdp.send("Emulation.setCPUThrottlingRate", { rate });
      await sleep(500);
      const events = await trace(cdp, FRAME_SECONDS);
      const script = perFrame(events, SCRIPT).sort(byNumber);
      const drawing = perFrame(events, DRAWING).sort(byNumber);
      record(`${name}/median`, at(script, 50) / 1000);
      record(`${name}/p95`, at(script, 95) / 1000);
      record(`${name}/drawing-p95`, at(drawing, 95) / 1000);
      record(`${name}/per-second`, script.length / FRAME_SECONDS);
    }
    await cdp.send("Emulation.setCPUThrottlingRate", { rate: 1 });
    await learner.type(WRITER);
    let slowest = 0;
    for (const view of await learner.view.getByRole("option").allInnerTexts()) {
      await learner.view.selectOption({ label: view });
      await sleep(500);
      const p95 = at(perFrame(await trace(cdp, FRAME_SECONDS), SCRIPT).sort(byNumber), 95);
      console.log(`the view ${view}: ${p95.toFixed(2)} ms`);
      slowest = Math.max(slowest, p95);
    }
    record("frame/views-p95", slowest / 1000);
  });
}

// Seeks

const EVENTS = 100_000;
const JUMPS = 200;

async function jump(lab) {
  await lab.visit("sandbox.html", {}, async (page) => {
    const learner = await Learner.at(page);
    await learner.type("nodes 7");
    await learner.type("until leader");
    await learner.ask("etcdctl put name john");
    await fastest(learner);
    await learner.play();
    while ((await learner.event()) < EVENTS) await sleep(200);
    await learner.pause();
    const took = await learner.timeline.evaluate(
      async (slider, [events, jumps]) => {
        // Like real input: the browser dispatches it at the start of a frame and paints the result in that frame.
        const jumpTo = (event) =>
          new Promise((resolve) =>
            requestAnimationFrame(() => {
              const start = performance.now();
              slider.value = String(event);
              slider.dispatchEvent(new InputEvent("input", { bubbles: true }));
              const channel = new MessageChannel();
              // The message arrives after this frame's style, layout and paint.
              channel.port1.onmessage = () => resolve(performance.now() - start);
              channel.port2.postMessage(0);
            }),
          );
        let random = 1;
        const all = [];
        while (all.length < jumps) {
          random = (random * 48271) % 2147483647;
          const event = random % events;
          const ms = await jumpTo(event);
          if (Number(slider.value) !== event) throw new Error(`at ${slider.value}, not ${event}`);
          all.push(ms);
        }
        return all;
      },
      [EVENTS, JUMPS],
    );
    took.sort(byNumber);
    record("jump/median", at(took, 50) / 1000);
    record("jump/p95", at(took, 95) / 1000);
    record("jump/worst", at(took, 100) / 1000);
  });
}

// Selects the highest speed.
async function fastest(learner) {
  const names = await learner.speed.getByRole("option").allInnerTexts();
  const last = names.length - 1;
  await learner.speed.selectOption({ index: last });
  return names[last];
}

// The first load

const network = (megabits, latency) => ({
  offline: false,
  latency,
  downloadThroughput: (megabits * 1e6) / 8,
  uploadThroughput: (megabits * 1e6) / 16,
});
// Lighthouse's slow 4G and mid-range phone.
const SLOW = { network: network(1.6, 150), slowdown: 4 };
const CABLE = { network: network(40, 20), slowdown: 1 };

/// First load of a page: bytes over the network, and seconds until the text is visible and the cluster runs.
async function firstLoad(lab, name, { network, slowdown }) {
  let bytes = 0;
  let seconds = {};
  const before = async (page) => {
    const cdp = await page.context().newCDPSession(page);
    await cdp.send("Network.enable");
    cdp.on("Network.loadingFinished", ({ encodedDataLength }) => (bytes += encodedDataLength));
    await cdp.send("Network.emulateNetworkConditions", network);
    await cdp.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
  };
  await lab.visit(name, { before }, async (page) => {
    const moves = await page.waitForFunction(() => {
      const event = Number(document.querySelector("[role=slider][aria-label=Event], input[aria-label=Event]")?.value);
      globalThis.began ??= event || undefined;
      return event > globalThis.began && performance.now() / 1000;
    });
    const text = await page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0].startTime / 1000);
    seconds = { text, moves: await moves.jsonValue() };
    await page.waitForLoadState("networkidle");
  });
  return { bytes, ...seconds };
}

async function load(lab) {
  // Skip scored lessons, because their clock doesn't start by itself.
  const lessons = course.filter(({ scored }) => !scored).map(({ name }) => name);
  // A warm-up load makes the host compress the files before anything is timed.
  await firstLoad(lab, lessons[0], CABLE);
  const loads = [];
  for (const name of lessons) loads.push(await firstLoad(lab, name, CABLE));
  const biggest = loads.reduce((one, other) => (other.bytes > one.bytes ? other : one));
  const slow = await firstLoad(lab, lessons[loads.indexOf(biggest)], SLOW);
  record("load/bytes", biggest.bytes);
  record("load/text-slow", slow.text);
  record("load/moves-slow", slow.moves);
  record("load/moves", biggest.moves);
}

// Long runs

async function memory(page, cdp) {
  await cdp.send("HeapProfiler.collectGarbage");
  const { metrics } = await cdp.send("Performance.getMetrics");
  const heap = metrics.find(({ name }) => name === "JSHeapUsedSize").value;
  return heap + (await page.evaluate(() => program.exports.memory.buffer.byteLength));
}

async function long(lab) {
  await lab.visit("sandbox.html", { before: holdProgram }, async (page) => {
    const learner = await Learner.at(page);
    const cdp = await page.context().newCDPSession(page);
    await cdp.send("Performance.enable");
    await learner.type("nodes 7");
    await learner.type("until leader");
    await fastest(learner);
    const seconds = async () => parseFloat((await page.locator(".moment-time").innerText()).replaceAll(/[^\d.]/g, ""));
    const passes = async (goal) => {
      const start = performance.now();
      while ((await seconds()) < goal) await sleep(200);
      return (performance.now() - start) / 1000;
    };
    await learner.play();
    const tenMinutes = await passes(600);
    record("long/ten-minutes-bytes", await memory(page, cdp));
    record("long/ten-minutes-seconds", tenMinutes);
    const hour = 6 * tenMinutes;
    if (hour > 300) {
      console.log(`an hour in the page would take ${Math.round(hour)} s at its highest speed: not measured`);
      return;
    }
    await passes(3600);
    record("long/hour-bytes", await memory(page, cdp));
    record("long/hour-events", await learner.event());
  });
}

const KNOWN = { frame, jump, load, long, stalls: (lab) => stalls(lab, record) };
const words = process.argv.slice(2);
const lab = await Lab.start({ good: true });
try {
  for (const word of words) {
    if (!(word in KNOWN)) throw new Error(`unknown measurement ${word}; use ${Object.keys(KNOWN).join(", ")}`);
    await KNOWN[word](lab);
  }
} finally {
  await lab.stop();
}
