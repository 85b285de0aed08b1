// `cargo xtask bench commands`: how long the project's own commands take in a clean clone of the last commit.
//
// Each figure is printed as `name TAB seconds`. The tools and the browser must be installed already.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";

import { chromium } from "../tests/browser/node_modules/@playwright/test/index.mjs";
import { until } from "../tests/browser/support/clock.mjs";
import { launchOptions } from "../tests/browser/support/harness.mjs";
import { freePort } from "../tests/browser/support/host.mjs";

const SAVES = 5;

// The clone has a target folder and a page of its own.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(CARGO_TARGET_DIR|RAFT_LAB(_DIST|_PAGE)?)$/.test(name)));
const xtask = (cwd, ...words) => spawn("cargo", ["xtask", ...words], { cwd, env, stdio: ["ignore", 2, 2] });

async function timed(name, work) {
  const start = performance.now();
  await work();
  console.log(`commands/${name}\t${(performance.now() - start) / 1000}`);
}

async function inClone(work) {
  const clone = await mkdtemp(path.join(tmpdir(), "raft-lab-clone-"));
  try {
    execFileSync("git", ["clone", "--quiet", ".", clone]);
    await work(clone);
  } finally {
    await rm(clone, { recursive: true, maxRetries: 5 });
  }
}

async function serve(clone) {
  const port = await freePort();
  const address = `http://127.0.0.1:${port}/`;
  const server = xtask(clone, "serve", "--port", port);
  const answers = () => fetch(address).then(({ ok }) => ok, () => server.exitCode !== null && Promise.reject(new Error("serve has ended")));
  const browser = await chromium.launch(launchOptions());
  try {
    await timed("serve", () => until("the page answers", answers, 3_600_000));
    const folder = (await readdir(path.join(clone, "lessons"))).sort()[0];
    const text = path.join(clone, "lessons", folder, "en.md");
    const page = await browser.newPage();
    await page.goto(`${address}${folder.replace(/^\d+-/, "")}.html`);
    for (let save = 1; save <= SAVES; save += 1) {
      await page.locator(".play").waitFor();
      await writeFile(text, `Change ${save}.\n\n${await readFile(text, "utf8")}`);
      await timed("save", () => page.getByText(`Change ${save}.`).waitFor());
    }
  } finally {
    server.kill();
    await browser.close();
  }
}

async function tests(clone) {
  const passes = async (command) => {
    const [status] = await once(xtask(clone, command), "exit");
    if (status !== 0) throw new Error(`cargo xtask ${command} failed`);
  };
  await timed("test-clean", () => passes("test"));
  await timed("test", () => passes("test"));
  await timed("check", () => passes("check"));
}

await inClone(serve);
await inClone(tests);
