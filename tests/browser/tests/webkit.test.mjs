// The page in Safari's engine: every page starts, and each browser feature that the page uses is tried once, as in
// Firefox. The behaviour of the page is tested in Chromium.

import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";

import { dist, serve } from "../support/host.mjs";
import { KEYS, Safari } from "../support/safari.mjs";
import { test } from "../support/test.mjs";

let host, safari;
test.beforeAll(async () => {
  [host, safari] = [await serve(), await Safari.start()];
});
test.afterAll(async () => {
  await safari.stop();
  await host.stop();
});

const pages = (await readdir(dist)).filter((name) => name.endsWith(".html")).sort();

async function visit(name) {
  await safari.open(host.base + name);
  await safari.until(`${name} is alive`, () => {
    const { lab, scripts } = document.documentElement.dataset;
    return document.body.dataset.view === "glossary" ? scripts === "ready" : lab === "ready" || lab === "broken";
  });
  assert.equal(await safari.run(() => document.querySelectorAll(".broken").length), 0, name);
}

/// The text below the last line of the terminal.
const answer = () => {
  const entry = [...document.querySelectorAll(".entry")].at(-1);
  return [...(entry?.querySelectorAll(".out, .err") ?? [])].map((part) => part.textContent).join("\n");
};

for (const name of pages) test(`${name} starts`, () => visit(name));

test("a typed line gets an answer", async () => {
  await visit("sandbox.html");
  await safari.until("there is a prompt", () => document.querySelector("#terminal-line") !== null);
  await safari.click("#terminal-line");
  await safari.press(`etcdctl put name john${KEYS.Enter}`);
  assert.equal(await safari.until("the answer", answer), "OK");
});

test("the keyboard alone can crash a node", async () => {
  await visit("sandbox.html");
  await safari.until("the nodes are there", () => document.querySelector("#node-1") !== null);
  await safari.run(() => document.querySelector("#node-1").focus());
  await safari.press(KEYS.ArrowRight + KEYS.Enter);
  await safari.until("the menu is open", () => document.querySelector("[role=menu]") !== null);
  await safari.press(KEYS.Enter);
  await safari.until("n2 is down", () => /crash n2/.test(document.querySelector(".terminal")?.textContent ?? ""));
});

test("a solution plays, and its goals are kept after a reload", async () => {
  await visit("partitions.html");
  await safari.until("a speed is chosen", () => {
    document.querySelector('#tab-tools[aria-selected="false"]')?.click();
    const speed = document.querySelector(".speed select");
    if (speed) speed.value = "100";
    return speed?.dispatchEvent(new Event("change", { bubbles: true }));
  });
  await safari.until("there is a solution", () => document.querySelector("#solution-host button") !== null);
  await safari.click("#solution-host button");
  const isDone = () => document.querySelectorAll("[data-goal]:has(.actions):not([data-reached])").length === 0;
  await safari.until("all goals are reached", isDone);
  await visit("partitions.html");
  await safari.until("they are still reached", isDone);
});

test("a chart is drawn at the screen's resolution", async () => {
  await visit("quorum-arithmetic.html");
  const [width, drawn] = await safari.until("the chart", () => {
    const section = document.querySelector("[data-widget=availability]");
    section.closest("details")?.setAttribute("open", "");
    section.scrollIntoView();
    const canvas = section.querySelector("canvas");
    if (section.dataset.state !== "made" || !canvas) return null;
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const dots = new Uint32Array(data.buffer);
    const drawn = dots.filter((dot) => dot !== dots[0]).length;
    return drawn > 0 && [canvas.width / devicePixelRatio - canvas.clientWidth, drawn];
  });
  assert.ok(Math.abs(width) < 1 && drawn > 2_000, `${width}, ${drawn}`);
});
