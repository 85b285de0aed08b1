// All words of the page come from the catalogue: with a made-up language in it, no English is left outside the
// lessons' text and the terminal. `RAFT_LAB_PSEUDO_SCREENS=FOLDER` saves a screenshot of each view.

import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import path from "node:path";

import { PAGE } from "../support/author.mjs";
import { appears, passes } from "../support/clock.mjs";
import { alive } from "../support/harness.mjs";
import { buildPseudoSite, englishOn, recordCanvasText } from "../support/pseudo.mjs";
import { unfold } from "../support/reader.mjs";
import { test } from "../support/test.mjs";

// Commands, keys, files, what programs print, and a date, which the browser writes.
const VERBATIM = "script, style, noscript, code, kbd, samp, pre, textarea, math, bdi, .entry, .face-mono, [data-today]";
const NAMES = [
  /ms|min|[kMG]i?B|etcd|Raft|Lab|OK/,
  // Raft's messages, and fields of etcd.
  /[A-Z][a-z]+([A-Z][a-z]+)+|Heartbeat|Propose|\w+_\w+|version|(match|next|commit)Index|lastApplied/,
  // The lines below, and etcd's answers to them.
  /etcdctl|put|k\d|v\d|crash|leader|partition|set|latency|\d+ms|disable|one-vote-a-term|check-quorum|off|--[\w=-]+/,
  /context|deadline|exceeded/,
  // The start of a member's ID, and data that the text for screen readers quotes.
  /[\da-f]{6}/,
  /city|Oslo|\/people\/john|John|Doe|age|location|New|York|salary/,
  // Commands that the page offers, and the number of the release.
  /loss|duplicate|clog|unclog|name|john|\d[\d.]+-[\da-f]{6}/,
];
const ALLOWED = new RegExp(`^(${NAMES.map(({ source }) => source).join("|")})$`);

const LINES = [
  "etcdctl put k1 v1", "set latency 200ms", "disable one-vote-a-term", "set check-quorum off", "partition n1 n2 | n3 n4 n5",
  "etcdctl --endpoints=n1 --command-timeout=1s put k2 v2", "etcdctl put k3 v3 &", "crash n5", "advance 100ms",
];
const WIDGET_PAGES = ["key-value-versus-tables", "elections", "quorum-arithmetic", "real-cluster", "from-one-server-to-three", "replication"];

test("a made-up language leaves no English on the page", async ({ lab, author }) => {
  const site = await lab.withHost({ folder: await buildPseudoSite(author) });
  const english = new Set();
  const look = async (page, view) => {
    await passes(page, 200);
    for (const text of await englishOn(page, VERBATIM, ALLOWED)) english.add(text);
    const folder = process.env.RAFT_LAB_PSEUDO_SCREENS;
    if (folder) await page.screenshot({ path: path.join(folder, `${view}.png`) });
  };
  const visit = (name, viewport, body) =>
    site.visit(name, { viewport, before: (page) => page.addInitScript(recordCanvasText) }, body);
  const [laptop, phone] = [{ width: 1366, height: 650 }, { width: 390, height: 664 }];

  await visit(`sandbox.html#run=${encodeURIComponent(LINES.join("\n"))}`, laptop, async (page) => {
    await alive(page);
    await page.locator("#tab-tools").click();
    await page.locator(".speed select").selectOption("max");
    await page.locator("#tab-terminal").click();
    await appears(page.locator(".entry", { hasText: LINES.at(-1) }));
    await page.locator(".play").click();
    for (const tab of await page.getByRole("tab").all()) {
      if ((await tab.getAttribute("aria-selected")) !== "true") await tab.click();
      const id = await tab.getAttribute("id");
      if (id === "tab-charts") await appears(page.locator('.charts[data-state="made"]'));
      await look(page, id);
    }
    for (const view of ["copies", "history", "seats", "disks", "availability", "clients", "cluster"]) {
      await page.locator(".view-choice select").selectOption(view);
      await look(page, `view-${view}`);
    }
    for (const button of [".node-button", ".link-button"]) {
      await page.locator(button).first().press("Enter");
      await look(page, button.slice(1));
      await page.keyboard.press("Escape");
    }
    await page.evaluate(() => raftLab.panic("1"));
    await look(page, "broken");
  });
  for (const name of WIDGET_PAGES) {
    await visit(`${name}.html`, name === "replication" ? phone : laptop, async (page) => {
      await alive(page);
      await look(page, name);
      await unfold(page);
      for (const widget of await page.locator("main [data-widget]").all()) {
        await widget.scrollIntoViewIfNeeded();
        await appears(widget.and(page.locator("[data-state=made]")));
        await look(page, await widget.getAttribute("data-widget"));
      }
    });
  }
  for (const name of ["index", "embed", "glossary", "record", "open-lesson"]) {
    await visit(`${name}.html`, laptop, async (page) => {
      if (["index", "embed"].includes(name)) await alive(page);
      if (name === "index") {
        await page.locator("[data-kept] summary").click();
        await appears(page.locator(".kept-ways"));
      }
      await look(page, name);
    });
  }
  assert.ok(english.size === 0, [...english].join("\n"));
});

test("a mistake in a course's wording is reported with its line", async ({ author }) => {
  await mkdir(author.path("course/locales/en"), { recursive: true });
  await author.writes("course/locales/en/own.ftl", "role-leader = chief\nrole-boss = boss\n");
  const { status, said } = await author.runs("site build course", ...PAGE);
  assert.notEqual(status, 0);
  assert.match(said, /own\.ftl:2: the page has no message called role-boss/);
});
