// Every page is readable without scripts, starts with them, and respects the content policy.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";

import { alive, dist, TEXTS } from "../support/harness.mjs";
import { matrixUnless, test } from "../support/test.mjs";

const pages = (await readdir(dist)).filter((name) => name.endsWith(".html")).sort();
const lessons = pages.filter((name) => !["index.html", "sandbox.html", "embed.html", ...TEXTS].includes(name));
const source = (name) => readFile(path.join(dist, name), "utf8");

test("all pages of the course exist", () => {
  assert.ok(pages.includes("index.html") && pages.includes("sandbox.html"));
  assert.ok(lessons.length >= 4, `${lessons.length} lessons`);
});

for (const name of pages) {
  test(`${name} starts without an error`, matrixUnless(!lessons.includes(name)), ({ lab }) =>
    lab.visit(name, {}, TEXTS.includes(name) ? (page) => page.locator("h1").waitFor() : alive));

  test(`${name} has nothing that the policy forbids, and no unfilled placeholder`, async () => {
    const html = await source(name);
    assert.doesNotMatch(html, /\sstyle\s*=|<style|\son[a-z]+\s*=\s*["']|javascript:/i);
    assert.doesNotMatch(html, /<!--(lesson|home|course|head|words)|\{\{ |\{%/);
    for (const [tag] of html.matchAll(/<script[^>]*>/g)) {
      assert.match(tag, /\ssrc=|type="(application\/json|text\/plain)"/, tag);
    }
  });

  test(`${name} has no broken links`, async () => {
    const html = await source(name);
    for (const [, link] of html.matchAll(/\s(?:href|src)="([^"#]+)(?:#[^"]*)?"/g)) {
      assert.doesNotMatch(link, /^\//, `${link} holds at one base path only`);
      if (!/^(https:|data:)/.test(link)) await readFile(path.join(dist, link));
    }
  });
}

test("every page has a different title and description for previews", async () => {
  const said = { title: new Set(), description: new Set() };
  for (const name of pages) {
    const html = await source(name);
    const of = (key) => new RegExp(`<meta (?:name|property)="${key}" content="([^"]+)">`).exec(html)?.[1];
    const title = /<title>([^<]+)<\/title>/.exec(html)[1];
    assert.equal(of("og:title"), title.replaceAll('"', "&quot;"), name);
    assert.equal(of("og:description"), of("description"), name);
    assert.equal(of("og:type"), name === "index.html" ? "website" : "article", name);
    assert.match(of("twitter:card"), /^summary/, name);
    // Only the publisher knows the picture and the original address of a page.
    assert.equal(of("og:image") === undefined, !html.includes('rel="canonical"'), name);
    for (const [what, set] of Object.entries(said)) {
      const text = what === "title" ? title : of(what);
      assert.ok(!set.has(text), `${name}: its ${what} is another page's too`);
      set.add(text);
    }
  }
});

for (const name of lessons) {
  test(`${name} is readable without scripts`, matrixUnless(name === "elections.html"), ({ lab }) =>
    // The browser reports the scripts that it did not run. That is what this test expects.
    lab.visit(name, { javaScriptEnabled: false, expected: /\.js csp$/ }, async (page) => {
      const prose = await page.locator("main").innerText();
      assert.ok(prose.split(/\s+/).length > 200, "prose");
      assert.equal(await page.locator("main h1").count(), 1);
      assert.match(await page.title(), / · Raft Lab$/);
    }));
}

test("a chosen theme is set before the first paint and survives a reload", ({ lab }) =>
  lab.visit("index.html", { colorScheme: "light" }, async (page) => {
    await page.evaluate(() => localStorage.setItem("raft-lab:theme", "dark"));
    await page.reload({ waitUntil: "commit" });
    await page.waitForSelector("body", { state: "attached" });
    assert.equal(await page.evaluate(() => document.documentElement.dataset.theme), "dark");
    await alive(page);
  }));
