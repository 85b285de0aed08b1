// Playwright's `test`, with the fixture `lab`, and the tags that move a test to a slow stage.

import { test as base } from "@playwright/test";

import { Author } from "./author.mjs";
import { Lab } from "./harness.mjs";
import { serve } from "./host.mjs";

export const test = base.extend({
  /// Whether pages run on the machine's clock instead of the one that tests drive.
  realTime: [false, { option: true, scope: "worker" }],

  /// The browser, and a host with the built page.
  lab: async ({ browser, realTime }, use, info) => {
    const onFailure = async (page) => {
      const path = info.outputPath("failure.png");
      await page.screenshot({ path, timeout: 10_000 });
      await info.attach("screenshot", { path });
    };
    const lab = new Lab(await serve(), browser, { realTime, onFailure });
    await use(lab);
    await lab.stopHosts();
  },

  /// A folder with a small course, and the command `lab`.
  // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's needs from this pattern
  author: async ({}, use) => {
    const author = await Author.start();
    await use(author);
    await author.stop();
  },
});

export const { describe } = test;

/// One more lesson, screen or theme for a feature that another test already covers.
export const MATRIX = { tag: "@matrix" };

/// A test that simulates for minutes.
export const LONG = { tag: "@long" };

/// Leaves all cases but the usual one to the stage `matrix`.
export const matrixUnless = (isUsual) => (isUsual ? {} : MATRIX);
