// Base of all browser tests: visits pages of the built site, which a plain static host serves.
//
// A test fails if a page that it visits reports any problem: an error in the console, a violation of the content
// policy, or a missing file.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

import { chromium } from "@playwright/test";

import { driveClock, eventually, HANG_MS, painted } from "./clock.mjs";
import { dist, policy, serve, stored } from "./host.mjs";

export { dist, policy, stored };

const FLAGS = [
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

// The browsers' messages for requests that they cancelled.
const ABORTED = ["net::ERR_ABORTED", "NS_BINDING_ABORTED"];

/// Pages without a lab.
export const TEXTS = ["etcd-releases.html", "glossary.html", "open-lesson.html", "record.html"];

/// How Chromium is started, with `args` as extra flags.
export const launchOptions = (args = []) => ({
  executablePath: process.env.CHROME || "/usr/bin/chromium",
  chromiumSandbox: false,
  args: [...FLAGS, ...args],
});

/// A browser and a host.
export class Lab {
  #others = [];

  /// Starts both, for programs that measure in real time. `args` are extra flags for Chromium; for the other options,
  /// see `serve`.
  static async start({ args, ...hostOptions } = {}) {
    return new Lab(await serve(hostOptions), await chromium.launch(launchOptions(args)), { realTime: true });
  }

  /// `realTime` leaves pages their own clock. `onFailure(page)` is called before a failed visit ends.
  constructor(host, browser, options) {
    this.host = host;
    this.browser = browser;
    this.base = host.base;
    this.options = options;
  }

  /// The same browser with another host; for the options, see `serve`.
  async withHost(hostOptions) {
    const other = new Lab(await serve(hostOptions), this.browser, this.options);
    this.#others.push(other);
    return other;
  }

  async stopHosts() {
    await Promise.all([this, ...this.#others].map(({ host }) => host.stop()));
  }

  async stop() {
    await this.browser.close();
    await this.stopHosts();
  }

  /// Opens `name` in a new profile, runs `body(page)`, and fails if the page reported a problem.
  ///
  /// Options are Playwright's for a context, and three more: `before(page)` runs before the page is opened;
  /// `expected` matches the problems that the test is about; with `offline`, the browser keeps the course for later,
  /// and not every request reaches the host any more.
  async visit(name, options, body) {
    const { before, expected, offline = false, ...contextOptions } = options;
    const context = await this.browser.newContext({
      viewport: { width: 1280, height: 900 },
      reducedMotion: "no-preference",
      ...contextOptions,
    });
    context.setDefaultTimeout(HANG_MS);
    if (!this.options.realTime) await driveClock(context);
    if (!offline) await context.addInitScript(() => delete Navigator.prototype.serviceWorker);
    const page = waitForScripts(await context.newPage());
    const complaints = listen(page);
    try {
      await before?.(page);
      await page.goto(new URL(name, this.base).href, { waitUntil: "load" });
      await body(page);
      const unexpected = complaints.filter((complaint) => !expected?.test(complaint));
      assert.deepEqual(unexpected, [], `${name} complained`);
    } catch (error) {
      // They often name the cause.
      complaints.forEach((complaint) => console.log(complaint));
      await this.options.onFailure?.(page).catch(() => {});
      throw error;
    } finally {
      await context.close();
    }
  }
}

// Lets `goto` and `reload` end when the page's scripts run too: they come after the first paint, often after `load`.
function waitForScripts(page) {
  const isReady = () => document.documentElement.dataset.scripts !== "";
  for (const way of ["goto", "reload"]) {
    const go = page[way].bind(page);
    page[way] = async (...given) => {
      const response = await go(...given);
      // A page that reloads itself may never answer, so ask again.
      const ask = () => Promise.race([page.evaluate(isReady).catch(() => false), sleep(2_000, false, { ref: false })]);
      await eventually("the scripts run", ask);
      return response;
    };
  }
  return page;
}

// Collects every problem that a page reports.
function listen(page) {
  const complaints = [];
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) complaints.push(`console: ${message.text()}`);
  });
  page.on("pageerror", (error) => complaints.push(`error: ${error.message}`));
  page.on("requestfailed", (request) => {
    // Leaving a page while it loads is not a failure.
    const failure = request.failure()?.errorText ?? "";
    if (!ABORTED.includes(failure)) complaints.push(`request: ${request.url()} ${failure}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400) complaints.push(`response: ${response.status()} ${response.url()}`);
  });
  return complaints;
}

/// Stores the running program as `program`, so that a test can read its memory or break it from the inside.
export const holdProgram = (page) =>
  page.addInitScript(() => {
    const instantiate = WebAssembly.instantiateStreaming;
    WebAssembly.instantiateStreaming = async (...what) => {
      const made = await instantiate.call(WebAssembly, ...what);
      globalThis.program = made.instance;
      return made;
    };
  });

/// Waits until the program runs and has drawn the cluster.
export async function alive(page) {
  await page.locator('html:is([data-lab="ready"], [data-lab="broken"])').waitFor({ state: "attached" });
  assert.equal(await page.evaluate(() => document.documentElement.dataset.lab), "ready");
  await page.locator(".stage-canvas, .lab-wait, .cover").first().waitFor({ state: "attached" });
}

const axe = await readFile(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/// The faults that axe finds in the current page, one line each. `runOnly` names some of its rules.
export async function accessibilityFaults(page, runOnly) {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axe);
  const { violations } = await page.evaluate((options) => globalThis.axe.run(options), { resultTypes: ["violations"], runOnly });
  return violations.flatMap(({ id, help, nodes }) =>
    nodes.map((node) => `${id}: ${help}: ${node.target.join(" ")} ${node.failureSummary ?? ""}`),
  );
}

// Waits until all colour transitions have ended.
async function settled(page) {
  await painted(page);
  await page.evaluate(async () => {
    const fades = document.getAnimations().filter((animation) => animation instanceof CSSTransition);
    await Promise.allSettled(fades.map((fade) => fade.finished));
  });
}

/// The faults that axe finds in both themes.
export async function faults(page) {
  const found = [];
  // The themes differ only in their colours.
  for (const [colorScheme, rules] of [["light"], ["dark", ["color-contrast", "link-in-text-block"]]]) {
    await page.emulateMedia({ colorScheme });
    await settled(page);
    found.push(...(await accessibilityFaults(page, rules)).map((fault) => `${colorScheme}: ${fault}`));
  }
  return found;
}
