// A reader: types at a calm pace, looks at the text meanwhile, and waits for what the text announces.

import assert from "node:assert/strict";

import { HANG_MS, painted, passes, until } from "./clock.mjs";
import { alive } from "./harness.mjs";
import { Learner } from "./learner.mjs";

/// The time between two keys.
const KEY_MS = Number(process.env.RAFT_LAB_KEY_MS ?? 150);

/// The screens to read lessons on.
export const SCREENS = {
  laptop: { viewport: { width: 1366, height: 650 } },
  small: { viewport: { width: 1280, height: 720 } },
  large: { viewport: { width: 1920, height: 1080 } },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
};

export class Reader {
  /// Does not open a menu or change the speed: the clock runs as the page starts it.
  static async at(page) {
    await alive(page);
    const reader = new Reader(page);
    await page.locator(".play").waitFor();
    // The reader reads a caption, and goes on.
    await page.evaluate(() => setInterval(() => document.querySelector('.banner[data-kind="caption"] button')?.click(), 1000));
    return reader;
  }

  constructor(page) {
    this.page = page;
    this.learner = new Learner(page);
  }

  /// Scrolls an element of the text to the free part of the window, and remembers it as the element being read.
  async reads(locator) {
    this.read = await locator.elementHandle();
    await this.read.evaluate((element) => {
      const stage = document.querySelector(".lab-card").getBoundingClientRect();
      const covered = matchMedia("(max-width: 999px)").matches ? stage.bottom : 80;
      scrollBy(0, element.getBoundingClientRect().top - Math.max(covered, 80) - 20);
    });
  }

  /// Closes the terminal where it covers the text.
  async closesPanel() {
    const tab = this.page.getByRole("tab", { name: "Terminal", selected: true });
    if ((await tab.count()) > 0 && this.page.viewportSize().width < 1000) await tab.click();
  }

  /// Opens the cluster of a goal's own, by the link beside the solved goal or by the one in its text.
  async opens(goal) {
    const next = this.page.getByRole("button", { name: "Next cluster" });
    const [id, link] = [await goal.getAttribute("data-goal"), goal.locator("a[href^='#case=']")];
    // An incident has no link in the text.
    if ((await link.count()) === 0) await this.page.evaluate((id) => (location.hash = `case=${id}`), id);
    else await ((await next.count()) > 0 ? next : link).dispatchEvent("click");
    await until("its goal is open", () => this.page.locator(`[data-case="${id}"]`).count());
    await until("its cluster is there", async () => (await this.learner.lines()).length === 0);
  }

  /// The position in the window of the text that is being read. (The scroll position would be wrong: a chart that is
  /// drawn further up changes it without moving anything visible.)
  place() {
    return this.read.evaluate((element) => Math.round(element.getBoundingClientRect().top));
  }

  /// The same, once what is drawn late further up has settled.
  async restingPlace() {
    let before = await this.place();
    for (;;) {
      await passes(100);
      await painted(this.page);
      const now = await this.place();
      if (now === before) return now;
      before = now;
    }
  }

  /// Fails if the text has moved away from `before`. A pixel or two is rounding.
  async stays(before, what) {
    const now = await this.place();
    assert.ok(Math.abs(now - before) <= 2, `${what} moved the text by ${now - before} px`);
  }

  /// Types a line into the terminal, key by key, and presses Enter. The text must not move.
  async types(line, keyMs = KEY_MS) {
    const { learner, page } = this;
    await learner.atTerminal();
    const before = await this.restingPlace();
    // By its place: if the field changes its size as a command ends, Playwright's own click scrolls the page and retries.
    const { x, y, height } = await learner.prompt.boundingBox();
    await page.mouse.click(x + 20, y + height / 2);
    await this.stays(before, "a click into the terminal");
    for (const [at, typed] of line.split("\n").entries()) {
      if (at > 0) await page.keyboard.press("Enter");
      for (const key of typed) {
        await page.keyboard.type(key);
        if (keyMs > 0) await passes(keyMs);
      }
      await this.stays(before, `typing \`${typed}\``);
    }
    const count = (await learner.lines()).length;
    await page.keyboard.press("Enter");
    await until(`\`${line}\` is taken`, async () => (await learner.lines()).length > count);
    await this.stays(before, `running \`${line}\``);
  }

  /// Waits for what a line of a solution waits for, by watching the lab: time runs by itself.
  async waitsFor(line) {
    const { learner } = this;
    const [, what] = /^until (.*?)(?: limit \w+)?$/.exec(line) ?? [];
    if (what === undefined) return this.letsPass(line.replace("advance ", ""));
    const wanted = WAITS.find(([pattern]) => pattern.test(what));
    assert.ok(wanted, `the reader does not know how to see \`${what}\`: teach it in reader.mjs`);
    const [pattern, seen] = wanted;
    const [, ...found] = pattern.exec(what);
    // Terms and logs are in the view of the cluster.
    const view = (await learner.view.count()) > 0 ? await learner.view.inputValue() : "cluster";
    if (view !== "cluster") await learner.view.selectOption("cluster");
    await until(what, async () => {
      // The text for screen readers updates later.
      const diagnosis = await this.page.locator(".diagnosis p").first().innerText();
      const newest = (await learner.terminal.locator(".entry").allInnerTexts()).slice(-2).join("\n");
      return seen({ nodes: await learner.nodes(), diagnosis, newest }, ...found);
    });
    if (view !== "cluster") await learner.view.selectOption(view);
  }

  /// Waits for this much virtual time: `3s`, `500ms`.
  async letsPass(duration) {
    const [, number, unit] = /^([\d.]+)(ms|s)$/.exec(duration) ?? assert.fail(`a duration: ${duration}`);
    const seconds = Number(number) * (unit === "s" ? 1 : 0.001);
    const end = (await this.seconds()) + seconds;
    await until(`${duration} pass`, async () => (await this.seconds()) >= end, HANG_MS + seconds * 10_000);
  }

  /// The virtual time on the page, in seconds.
  async seconds() {
    const shown = await this.page.locator(".moment-time").textContent();
    return Number(shown.replaceAll(/[^\d.]/g, ""));
  }
}

/// The contents of a listing: each typed line with the output below it.
export const listing = (pre) =>
  pre.evaluate((pre) => {
    const steps = [];
    for (const piece of pre.querySelectorAll("kbd, samp")) {
      if (piece.matches("kbd")) steps.push({ typed: piece.textContent, printed: [] });
      else steps.at(-1).printed.push(piece.textContent);
    }
    return steps;
  });

/// Shows everything that waits for an answer or is folded. The focus stays where it is.
export const unfold = (page) =>
  page.evaluate(() => {
    for (const skip of document.querySelectorAll("[data-skip]")) skip.click();
    for (const fold of document.querySelectorAll("details.more")) fold.open = true;
  });

const agreed = ({ nodes }) => {
  const [first, ...others] = nodes.filter(({ role }) => !["down", "removed", "not started"].includes(role));
  return others.every(({ log, committed }) => log === first.log && committed === first.log) && first.committed === first.log;
};
const leaders = ({ nodes }) => nodes.filter(({ role }) => role.endsWith("leader")).length;
// The line above the picture names a leader only if it reaches a quorum.
const leader = ({ diagnosis }) => /n(\d) leads term \d+(?: and|;)/.exec(diagnosis)?.[1];

// The predicates that solutions wait for, and how to see them on the page.
const WAITS = [
  [/^leader$/, leader],
  [/^leader is n(\d)$/, (page, id) => leader(page) === id],
  [/^leaders = 0$/, (page) => leaders(page) === 0],
  [/^(?:leader and )?leaders = (\d)$/, (page, count) => leader(page) && leaders(page) === Number(count)],
  [/^agreed$/, agreed],
  [/^leader and agreed$/, (page) => leader(page) && agreed(page)],
  [/^key .* on all nodes$/, agreed],
  [/^client \w+ ok and client \w+ ok$/, ({ newest }) => newest.match(/\bOK\b/g)?.length === 2],
];
