// The browser tests. Each project is the stage of `cargo xtask test` with the same name.

import { availableParallelism } from "node:os";

import { defineConfig } from "@playwright/test";

import { launchOptions } from "./support/harness.mjs";

const OTHER_TOOLS = ["firefox", "webkit", "lighthouse"];
const file = (name) => `${name}.test.mjs`;
const cores = Math.min(availableParallelism(), 8);

// Each test opens a window. These features would start three more processes for it, and double its cost.
const COSTLY = ["WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "SpareRendererForSitePerProcess"];
// Our flag replaces Playwright's, which switches these off.
const DISTURBING = [
  "AimEnabled", "AvoidCorsURLLoaderRestartOnRedirect", "AvoidUnnecessaryBeforeUnloadCheckSync", "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable", "HttpsUpgrades", "LensOverlay", "MediaRouter", "NetworkTimeServiceQuerying",
  "OptimizationHints", "PaintHolding", "PreconnectToSearch", "ThirdPartyStoragePartitioning",
];
const LIGHT = [`--disable-features=${[...COSTLY, ...DISTURBING]}`, "--disable-software-rasterizer"];

export default defineConfig({
  testDir: "tests",
  outputDir: "../../target/raft-lab/browser-failures",
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  // Readers who type in real time mostly wait.
  workers: Math.max(cores, 5),
  retries: 0,
  // Only a hang takes this long.
  timeout: 600_000,
  reporter: "list",
  reportSlowTests: null,
  use: { launchOptions: launchOptions(LIGHT) },
  projects: [
    { name: "browser", workers: cores, testIgnore: OTHER_TOOLS.map(file), grepInvert: /@matrix|@long/ },
    { name: "matrix", workers: cores, testIgnore: [...OTHER_TOOLS, "reader", "determinism"].map(file), grepInvert: /@long/ },
    { name: "long", workers: cores, grep: /@long/ },
    { name: "typing", testMatch: file("reader"), use: { realTime: true } },
    { name: "firefox", workers: 1, testMatch: file("firefox"), use: { realTime: true } },
    { name: "webkit", workers: 1, testMatch: file("webkit") },
    { name: "lighthouse", workers: 1, testMatch: file("lighthouse") },
  ],
});
