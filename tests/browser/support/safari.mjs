// Safari's engine, WebKit, on Linux: a driver of its own, since Playwright cannot use an installed one.

import { spawn } from "node:child_process";

import { freePort } from "./host.mjs";

const SCREEN = "-screen 0 1400x950x24";
const ELEMENT = "element-6066-11e4-a52e-4f735466cecf";

/// Codes of keys that are no letters.
export const KEYS = { Tab: "\uE004", Enter: "\uE007", ArrowRight: "\uE014" };

/// One window of the browser, driven through WebDriver.
export class Safari {
  /// Starts the browser that `WEBKIT` names, on a screen that nobody sees.
  static async start() {
    const port = await freePort();
    const driver = spawn("xvfb-run", ["-a", "-s", SCREEN, "WebKitWebDriver", `--port=${port}`], { detached: true, stdio: "ignore" });
    const safari = new Safari(driver, `http://127.0.0.1:${port}/session`);
    const options = { binary: process.env.WEBKIT, args: ["--automation"] };
    const alwaysMatch = { "webkitgtk:browserOptions": options };
    for (let tries = 0; ; tries += 1) {
      try {
        const { sessionId } = await safari.#send("POST", "", { capabilities: { alwaysMatch } });
        safari.address += `/${sessionId}`;
        await safari.#send("POST", "/window/rect", { x: 0, y: 0, width: 1400, height: 950 });
        return safari;
      } catch (error) {
        if (tries === 50) throw error;
        await new Promise((resolve) => setTimeout(resolve, 200));
      }
    }
  }

  constructor(driver, address) {
    this.driver = driver;
    this.address = address;
  }

  async stop() {
    await this.#send("DELETE", "").catch(() => {});
    // The driver and its screen are a group of processes.
    process.kill(-this.driver.pid);
  }

  async #send(method, path, body) {
    const answer = await fetch(this.address + path, { method, body: body && JSON.stringify(body) });
    const { value } = await answer.json();
    if (value?.error) throw new Error(`${value.error}: ${value.message}`);
    return value;
  }

  open(url) {
    return this.#send("POST", "/url", { url });
  }

  /// Runs a function in the page and returns its result.
  run(body, ...args) {
    return this.#send("POST", "/execute/sync", { script: `return (${body})(...arguments)`, args });
  }

  /// Waits until a function returns something true in the page, and returns that.
  async until(what, body, ...args) {
    for (const start = Date.now(); Date.now() - start < 20_000; ) {
      const result = await this.run(body, ...args);
      if (result) return result;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`waited too long: ${what}`);
  }

  async #find(selector) {
    return (await this.#send("POST", "/element", { using: "css selector", value: selector }))[ELEMENT];
  }

  async click(selector) {
    await this.#send("POST", `/element/${await this.#find(selector)}/click`, {});
  }

  /// Presses keys, one after the other, wherever the focus is.
  async press(text) {
    const actions = [...text].flatMap((value) => ["keyDown", "keyUp"].map((type) => ({ type, value })));
    await this.#send("POST", "/actions", { actions: [{ type: "key", id: "keyboard", actions }] });
  }
}
