// Uses the lab as a person would: finds elements by their roles and names.

import assert from "node:assert/strict";

import { until } from "./clock.mjs";
import { alive } from "./harness.mjs";

/// Opens the sandbox, and runs `body(learner, page)`. For the options, see `Lab.visit`.
export const sandbox = (lab, options, body) =>
  lab.visit("sandbox.html", options, async (page) => body(await Learner.at(page), page));

// Runs in the page. Returns null while the terminal is closed.
function readTerminal() {
  const [log, prompt] = [document.querySelector('[role=log][aria-label="Terminal output"]'), document.getElementById("terminal-line")];
  if (!log || !prompt?.checkVisibility()) return null;
  const lines = [...log.querySelectorAll(".entry")].map((entry) => {
    // Output comes in pieces, in the order of time.
    const text = (kind) => [...entry.querySelectorAll(kind)].map((piece) => piece.textContent).join("\n");
    const line = text(".typed").replace(/^[\w@]*\$ /, "");
    return { line, out: text(".out"), error: text(".err"), exit: text(".exit"), text: text(".out, .err, .exit") };
  });
  const earlier = /… ([\d,]+) earlier lines/.exec(log.closest(".terminal-screen").firstElementChild.textContent)?.[1] ?? "0";
  return { lines, earlier: Number(earlier.replaceAll(",", "")), isIdle: /etcdctl/.test(prompt.placeholder) };
}

/// A person at a page with a lab.
export class Learner {
  /// Waits until the lab runs, pauses it, shows the view of the cluster, and sets it to run fast from then on.
  static async at(page) {
    const learner = new Learner(page);
    page.on("dialog", (dialog) => assert.fail(`a dialog: ${dialog.message()}`));
    await learner.arrives();
    return learner;
  }

  constructor(page) {
    this.page = page;
    this.terminal = page.getByRole("log", { name: "Terminal output" });
    this.prompt = page.getByRole("textbox", { name: "Command" });
    this.timeline = page.getByRole("slider", { name: "Event" });
    this.speed = page.getByRole("combobox", { name: "Speed" });
    this.view = page.getByRole("combobox", { name: "View" });
    this.menu = page.getByRole("menu");
    this.diagnosis = page.locator(".diagnosis").getByRole("status");
  }

  async arrives() {
    await alive(this.page);
    await this.page.locator(".play").waitFor();
    await this.pause();
    // A lesson shows only what it needs. The panels come a moment after the cluster; the home page has a story instead.
    await this.page.locator(".tabs, .story, .panels[data-alone]").first().waitFor({ state: "attached" });
    const more = this.button("More");
    if ((await more.count()) > 0) await more.click();
    if ((await this.view.count()) > 0) await this.view.selectOption("cluster");
    await this.setsSpeed("10");
  }

  /// Chooses a speed, if the page has that choice. A lesson has it among its tools.
  async setsSpeed(speed) {
    if ((await this.speed.count()) > 0) return void (await this.speed.selectOption(speed));
    if ((await this.page.locator("#tab-tools").count()) === 0) return;
    await this.withTools(() => this.speed.selectOption(speed));
  }

  /// Runs `use` while the tools are in sight, and then goes back to the panel that was open.
  async withTools(use) {
    const { page } = this;
    if ((await page.locator(".tools").count()) > 0) return use();
    const [before] = await page.locator('[role="tab"][aria-selected="true"]').evaluateAll((tabs) => tabs.map((tab) => tab.id));
    await this.open("Tools");
    await use();
    await page.locator(`#${before ?? "tab-tools"}`).click();
  }

  button(name) {
    // Undo and redo name the action they apply to.
    const found = ["Undo", "Redo"].includes(name) ? { name: new RegExp(`^${name}(: |$)`) } : { name, exact: true };
    return this.page.getByRole("button", found);
  }

  /// Chooses an item of the Share menu.
  async shares(name) {
    const menu = this.page.locator("#share-host");
    await menu.locator("summary").click();
    await menu.getByRole("button", { name, exact: true }).click();
  }

  node(id) {
    return this.page.getByRole("button", { name: new RegExp(`^n${id}: `) });
  }

  link(a, b) {
    return this.page.getByRole("button", { name: new RegExp(`^Link n${a} – n${b}\\.`) });
  }

  item(name) {
    return this.menu.getByRole("menuitem", { name, exact: true });
  }

  // Time

  async playing() {
    return (await this.button("Pause").count()) === 1;
  }

  async pause() {
    if (await this.playing()) await this.button("Pause").click();
    await this.button("Play").waitFor();
  }

  async play() {
    if (!(await this.playing())) await this.button("Play").click();
    await this.button("Pause").waitFor();
  }

  /// The number of the event that the page shows.
  async event() {
    return Number(await this.timeline.inputValue());
  }

  /// The number of the last event of this run.
  async end() {
    return Number(await this.timeline.getAttribute("max"));
  }

  // The cluster

  /// Every node, as a screen reader reads its disc: `{ id, role, term, log, committed }`. Only the view of the cluster has
  /// the numbers.
  async nodes() {
    const labels = await this.page
      .getByRole("button", { name: /^n\d: / })
      .evaluateAll((found) => found.map((element) => element.getAttribute("aria-label")));
    return labels.map((label) => {
      const [, id, role, term, log, committed] =
        /^n(\d): ([\w -]+)(?:, term (\d+)\. Its log ends at index (\d+)\. Its commit index is (\d+))?\./.exec(label) ??
        assert.fail(`a disc says ${label}`);
      return { id: +id, role, term: +term, log: +log, committed: +committed };
    });
  }

  /// Waits until the disc of node `id` matches.
  becomes(id, what, fits) {
    return until(`n${id} ${what}`, async () => {
      const node = (await this.nodes()).find((node) => node.id === id);
      return node !== undefined && fits(node) && node;
    });
  }

  /// Waits for a leader for which `fits` is true, and returns it.
  leader(fits = () => true) {
    return until("a leader", async () =>
      (await this.nodes()).find((node) => node.role === "leader" && fits(node)),
    );
  }

  // The terminal

  // The whole terminal in one look. Tests do this so often that looking up roles would double their time.
  async #screen() {
    const screen = await this.page.evaluate(readTerminal).catch(() => null);
    if (screen !== null) return screen;
    await this.atTerminal();
    return this.page.evaluate(readTerminal);
  }

  /// Every line in the terminal, oldest first: `{ line, out, error, exit }`, and everything below it as `text`.
  async lines() {
    return (await this.#screen()).lines;
  }

  /// Waits until `line` is the latest one in the terminal and its command has ended.
  async gave(line) {
    return until(`the terminal shows \`${line}\``, async () => {
      const { lines, isIdle } = await this.#screen();
      return lines.at(-1)?.line === line && isIdle && lines.at(-1);
    });
  }

  /// Waits until `line` is the latest one in the terminal and has output, and returns the output.
  async answered(line) {
    return until(`the terminal answers \`${line}\``, async () => {
      const { lines, isIdle } = await this.#screen();
      const last = lines.at(-1);
      return last?.line === line && last.text !== "" && isIdle && last;
    });
  }

  /// In a small window the terminal is a panel like the others. All panels come a moment after the cluster.
  async atTerminal() {
    await this.prompt.or(this.page.getByRole("tab", { name: /^Terminal/ })).first().waitFor();
    if ((await this.prompt.count()) === 0) await this.open("Terminal");
  }

  /// Whether no command runs.
  async idle() {
    return (await this.#screen()).isIdle;
  }

  /// How many lines there have been. The terminal shows only the last ones.
  async count() {
    const { lines, earlier } = await this.#screen();
    return lines.length + earlier;
  }

  /// Types a line into the terminal, and waits until it appears.
  async enter(line) {
    const before = await this.count();
    await this.prompt.fill(line);
    await this.page.keyboard.press("Enter");
    await until(`\`${line}\` is taken`, async () => (await this.count()) > before);
  }

  /// Types a line, and waits until its command has ended.
  async type(line) {
    await this.enter(line);
    return this.gave(line);
  }

  /// Types a line, and returns its result.
  async ask(line) {
    await this.enter(line);
    return this.answered(line);
  }

  /// Opens a panel if it is not open yet.
  async open(name) {
    const tab = this.page.getByRole("tab", { name: new RegExp(`^${name}`) });
    if ((await tab.getAttribute("aria-selected")) !== "true") await tab.click();
    await this.page.getByRole("tabpanel", { name: new RegExp(`^${name}`) }).waitFor();
  }
}
