// A page and its files: without a connection, after a new release, and when something is missing or late.

import assert from "node:assert/strict";
import { cp, readdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";

import { appears, eventually, painted, until } from "../support/clock.mjs";
import { alive, dist, stored, TEXTS } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { test } from "../support/test.mjs";

const PAGE = "reads.html";

async function change(folder, name, from, to) {
  const file = path.join(folder, name);
  const text = await readFile(file, "utf8");
  assert.ok(text.includes(from), `${name} has ${from}`);
  await writeFile(file, text.replaceAll(from, to));
}

/// Waits until the browser has the whole course.
const isKept = (page) =>
  until("the course is kept", () => page.evaluate(async () => (await navigator.serviceWorker.getRegistration())?.active?.state === "activated"));

const note = (page) => page.locator(".kept-note");

test("after one visit, the whole course works without a connection", async ({ lab }) => {
  const own = await lab.withHost();
  await own.visit("index.html", { offline: true, expected: /ERR_CONNECTION_REFUSED/ }, async (page) => {
    await isKept(page);
    await own.host.stop();
    const pages = (await readdir(dist)).filter((name) => name.endsWith(".html"));
    assert.ok(await page.evaluate((pages) => Promise.all(pages.map((name) => fetch(name))).then((all) => all.every(({ ok }) => ok)), pages));
    for (const name of ["sandbox.html", "embed.html", ...TEXTS]) {
      await page.goto(own.base + name);
      assert.ok((await page.locator("h1").count()) > 0, name);
      if (![...TEXTS, "embed.html"].includes(name)) await alive(page);
    }
    // The address of the folder, as most people type it.
    await page.goto(own.base);
    await alive(page);
    await page.goto(own.base + PAGE);
    const learner = await Learner.at(page);
    assert.equal((await learner.ask("etcdctl put name john")).out, "OK");
    await page.locator("[data-search]").click();
    await page.getByRole("combobox", { name: "Search lessons and glossary" }).fill("quorum");
    await page.getByRole("search").getByRole("option").first().waitFor();
    await page.reload();
    await learner.arrives();
    await page.locator("a.term").first().scrollIntoViewIfNeeded();
    await painted(page);
    await page.locator("a.term").first().hover();
    await appears(page.locator(".meaning"));
    const download = page.waitForEvent("download");
    await learner.shares("Save as a file");
    assert.match(await readFile(await (await download).path(), "utf8"), /put name john/);
    await page.goto(own.base);
    await page.getByText("Your progress", { exact: true }).click();
  });
});

test("a new release is announced, and used when the reader wants it", async ({ lab, author }) => {
  const folder = author.path("copy");
  await cp(dist, folder, { recursive: true });
  const copy = await lab.withHost({ folder });
  await copy.visit("glossary.html", { offline: true }, async (page) => {
    await isKept(page);
    await change(folder, "glossary.html", "<h1", "<h1 data-new");
    await change(folder, "service-worker.js", 'const RELEASE = "', 'const RELEASE = "next-');
    await page.reload();
    assert.equal(await page.locator("h1[data-new]").count(), 0, "a page and its files are of one release");
    await appears(note(page).getByText("There is a new version of this course."));
    await note(page).getByRole("button", { name: "Use it now" }).click();
    await page.locator("h1[data-new]").waitFor();
    assert.equal(await note(page).count(), 0);
  });
});

test("a page whose files a newer release has replaced is loaded anew, with its work", ({ lab }) =>
  lab.visit(PAGE, { expected: /404|MIME type/ }, async (page) => {
    const learner = await Learner.at(page);
    await learner.ask("etcdctl put colour gold");
    let isOld = true;
    await page.route(`**/${PAGE}`, async (route) => {
      const response = await route.fetch();
      const html = await response.text();
      const old = html.replace(/(boot|style|raft-lab)-[0-9a-f]{16}/g, "$1-0000000000000000");
      await route.fulfill({ response, body: isOld ? old : html });
      isOld = false;
    });
    await page.goto(`${lab.base}${PAGE}?again`);
    await eventually("the new styles", () => page.evaluate(() => Boolean(document.querySelector("link[rel=stylesheet]")?.sheet)).catch(() => false));
    await alive(page);
    assert.equal((await learner.ask("etcdctl get colour")).out, "colour\ngold");
  }));

test("a program that is missing for good is told, and nothing saved is lost", ({ lab }) =>
  lab.visit(PAGE, { expected: /404|Failed|fetch/i }, async (page) => {
    const learner = await Learner.at(page);
    await learner.ask("etcdctl put colour gold");
    await page.route("**/*.wasm", (route) => route.fulfill({ status: 404 }));
    await page.reload();
    const broken = page.locator(".broken");
    await broken.getByText("The simulator could not be loaded.").waitFor();
    assert.equal(await broken.getByRole("button", { name: "Start afresh" }).count(), 0);
    assert.equal(await page.locator(".first-picture-time").textContent(), "The simulator isn’t running.");
    assert.match(await page.evaluate((key) => localStorage.getItem(key), stored("session:reads")), /colour gold/);
    await page.unroute("**/*.wasm");
    await broken.getByRole("button", { name: "Try again" }).click();
    await broken.waitFor({ state: "detached" });
    await alive(page);
    assert.equal((await learner.ask("etcdctl get colour")).out, "colour\ngold");
  }));

test("a problem is reported with what the reader did, if they agree", ({ lab }) => {
  const before = (page) =>
    page.route(`**/${PAGE}`, async (route) => {
      const response = await route.fetch();
      const link = '<a href="https://example.org/new" data-report="1">Report a problem</a>';
      await route.fulfill({ response, body: (await response.text()).replace(/(?=<span data-release=)/, link) });
    });
  return lab.visit(PAGE, { before }, async (page) => {
    await page.context().route("https://example.org/**", (route) => route.fulfill({ body: "" }));
    const learner = await Learner.at(page);
    await learner.ask("etcdctl put colour gold");
    for (const [answer, hasLink] of [["Leave it out", false], ["Attach it", true]]) {
      const opened = page.context().waitForEvent("page");
      await page.getByRole("link", { name: "Report a problem" }).click();
      await page.getByRole("dialog").getByRole("button", { name: answer }).click();
      const tab = await opened;
      await tab.waitForURL("https://example.org/**");
      const body = new URL(tab.url()).searchParams.get("body");
      assert.match(body, /Page: reads\nRelease: 1\nBrowser: /);
      assert.equal(/Lab: http.*#v1\./.test(body), hasLink, body);
    }
  });
});

test("a program that never comes is not promised for ever", ({ lab }) =>
  lab.visit(PAGE, { before: (page) => page.route("**/*.wasm", () => {}) }, async (page) => {
    const state = page.locator(".first-picture-time");
    assert.equal(await state.textContent(), "Loading the simulator…");
    await appears(state.getByText("This is taking a while."));
    await state.getByRole("button", { name: "Reload?" }).waitFor();
  }));
