// The installed Firefox, which Playwright drives through WebDriver BiDi.
//
// It can do less than the Chromium of the other tests. Preferences for colours and motion can be set only when it
// starts, so each combination is a separate Firefox, which starts when a page needs it. Scripts cannot be turned
// off, and Playwright's `tap` does nothing.

import { firefox } from "@playwright/test";

/// A command that Playwright always sends, and that Firefox does not know.
const UNKNOWN = "emulation.setMediaFeaturesOverride";

const SCHEMES = { dark: 0, light: 1 };

async function launch(colorScheme, reducedMotion) {
  const browser = await firefox.launch({
    channel: "moz-firefox",
    executablePath: process.env.FIREFOX || "/usr/bin/firefox-esr",
    firefoxUserPrefs: {
      "layout.css.prefers-color-scheme.content-override": SCHEMES[colorScheme],
      "ui.prefersReducedMotion": reducedMotion === "reduce" ? 1 : 0,
    },
  });
  // An undocumented part of Playwright, like the channel; its version is pinned.
  const session = browser._connection.toImpl(browser)._browserSession;
  const send = session.send.bind(session);
  session.send = async (method, given) => (method === UNKNOWN ? {} : send(method, given));
  return browser;
}

/// Replaces Playwright's browser: one Firefox for each combination of preferences.
export class Fox {
  #started = new Map();

  async newContext({ colorScheme = "light", reducedMotion = "no-preference", ...options }) {
    const prefers = `${colorScheme} ${reducedMotion}`;
    if (!this.#started.has(prefers)) this.#started.set(prefers, launch(colorScheme, reducedMotion));
    return (await this.#started.get(prefers)).newContext(options);
  }

  async close() {
    await Promise.all([...this.#started.values()].map(async (browser) => (await browser).close()));
  }
}
