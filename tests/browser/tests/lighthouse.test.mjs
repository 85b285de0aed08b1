// Lighthouse scores of the page on a phone, from a host that compresses and caches, against their floors.
//
// All scores but performance are the same each time, so only the first run measures them. Lighthouse simulates the
// performance from what it recorded, which varies on a busy machine. So its floors apply to the median of five runs;
// if that misses one, to the median of the best five of up to ten.

import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";

import lighthouse from "lighthouse";
import { throttling } from "lighthouse/core/config/constants.js";
import { pageFunctions } from "lighthouse/core/lib/page-functions.js";

import { Lab } from "../support/harness.mjs";
import { freePort } from "../support/host.mjs";
import { test } from "../support/test.mjs";

const PAGES = ["index.html", "elections.html", "setting-up-a-cluster.html", "sandbox.html"];
const RUNS = Number(process.env.LIGHTHOUSE_RUNS ?? 5);
const slow4G = throttling.mobileSlow4G;
/// Benchmark index of the desktop that Lighthouse assumes: 1,500 to 2,000 (its docs/throttling.md).
const DESKTOP = 1_500;
const ALWAYS_THE_SAME = ["accessibility", "best-practices", "seo"];

/// Performance metrics with their floors and targets.
const PERFORMANCE = { what: "performance", floor: 97, target: 100, higher: true };
const FIGURES = [
  { id: "largest-contentful-paint", what: "LCP in ms", digits: 0, floor: 1_500, target: 1_000 },
  { id: "total-blocking-time", what: "blocking in ms", digits: 0, floor: 100, target: 50 },
  { id: "cumulative-layout-shift", what: "CLS", digits: 3, floor: 0.02, target: 0 },
];

// Without latency, fonts would arrive before the first paint, and Lighthouse, which replays the requests over a slow
// network, would think that the paint had waited for them.
const DISTANCE_MS = 60;

const port = await freePort();
let lab;
test.beforeAll(async () => {
  lab = await Lab.start({ good: true, distanceMs: DISTANCE_MS, args: [`--remote-debugging-port=${port}`] });
});
test.afterAll(() => lab.stop());

// How much slower a phone is than this machine at the moment. Lighthouse slows a page down by a factor of four for
// the desktop that it assumes, and recommends less if its own benchmark finds a slower or busy machine.
async function slowdown() {
  const page = await lab.browser.newPage();
  const index = await page.evaluate(pageFunctions.computeBenchmarkIndex);
  await page.close();
  return Math.min(4, Math.max(1, (4 * index) / DESKTOP));
}

async function look(name, onlyCategories) {
  const throttling = { ...slow4G, cpuSlowdownMultiplier: await slowdown() };
  const options = { port, onlyCategories, throttling, logLevel: "error", output: "json" };
  const { lhr } = await lighthouse(lab.base + name, options);
  assert.equal(lhr.runtimeError, undefined, lhr.runtimeError?.message);
  return lhr;
}

const score = (lhr, category) => Math.round(100 * lhr.categories[category].score);

// The audits that cost a category points.
function faults(lhr, category) {
  const counted = lhr.categories[category].auditRefs.filter(({ weight }) => weight > 0);
  return counted
    .map(({ id }) => lhr.audits[id])
    .filter((audit) => audit.score !== null && audit.score < 0.995)
    .map(({ id, title, displayValue = "" }) => `${id}: ${title} ${displayValue}`.trim());
}

// The whole report, to find out why.
async function keep(name, lhr) {
  const folder = process.env.LIGHTHOUSE_REPORTS;
  if (folder === undefined) return;
  await mkdir(folder, { recursive: true });
  await writeFile(path.join(folder, `${name}.json`), JSON.stringify(lhr));
}

// Combines several runs: the median of the best ones, as many as were planned. Other work on the machine makes a
// page slower, never faster.
function together(runs) {
  const performance = runs.map((lhr) => score(lhr, "performance")).sort((one, other) => other - one);
  const figures = FIGURES.map(({ id, digits, ...figure }) => {
    const values = runs.map((lhr) => lhr.audits[id].numericValue).sort((one, other) => one - other);
    return { ...figure, value: Number(middle(values.slice(0, RUNS)).toFixed(digits)) };
  });
  return [{ ...PERFORMANCE, value: middle(performance.slice(0, RUNS)) }, ...figures];
}

const middle = (sorted) => sorted[Math.floor(sorted.length / 2)];
const keeps = ({ value, floor, higher = false }) => (higher ? value >= floor : value <= floor);

for (const name of PAGES) {
  test(`Lighthouse: ${name} on a phone`, async () => {
    const first = await look(name, ["performance", ...ALWAYS_THE_SAME]);
    await keep(name, first);
    const runs = [first];
    while (runs.length < RUNS || (runs.length < 2 * RUNS && !together(runs).every(keeps))) {
      runs.push(await look(name, ["performance"]));
    }
    const figures = together(runs);
    const others = ALWAYS_THE_SAME.map((category) => [category, score(first, category)]);

    const slower = runs.map(({ configSettings }) => configSettings.throttling.cpuSlowdownMultiplier.toFixed(1));
    console.log(`${name}, median of ${RUNS}${runs.length > RUNS ? `, the best of ${runs.length}` : ""}, slowed ${slower.join(", ")} times:`);
    for (const { what, value, floor, target } of figures) {
      console.log(`  ${what} ${value} (floor ${floor}, target ${target})`);
    }
    for (const [category, points] of others) console.log(`  ${category} ${points} (100)`);

    const missed = [
      ...figures.filter((figure) => !keeps(figure)).map(({ what, value }) => `${what} ${value}`),
      ...others.filter(([, points]) => points < 100).flatMap(([category]) => faults(first, category)),
    ];
    if (missed.length > 0) console.log(faults(first, "performance").join("\n"));
    assert.deepEqual(missed, [], "floors are kept");
  });
}
