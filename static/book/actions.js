// The buttons of a checklist, and the folding of commands that the reader knows.

import { all, targetOf } from "./dom.js";
import { program } from "./host.js";
import * as progress from "./progress.js";
import * as storage from "./storage.js";

/** Name of the entry that has, for each kind of command, the actions in which the reader used it. */
const USED = "commands";
/** Number of uses after which a command is folded. */
const KNOWN = 2;

/** @returns {Record<string, string[]>} */
function uses() {
  try {
    const entries = Object.entries(JSON.parse(storage.get(USED) ?? "{}"));
    const { lessons } = progress.read();
    // A use is forgotten together with its goal.
    const counts = (/** @type {string} */ use) => lessons[use.split(" ")[0]]?.goals.includes(use.split(" ")[1]);
    return Object.fromEntries(entries.map(([kind, list]) => [kind, list.filter(counts)]));
  } catch {
    // Blocked or damaged: then all commands stay in sight.
    return {};
  }
}

/**
 * Notes the commands of a goal that the reader has reached. The form's don't count.
 * @param {string} lesson
 * @param {HTMLElement} item
 */
export function noteCommands(lesson, item) {
  const used = uses();
  const lines = all(".action-line:first-child", item);
  for (const [at, { dataset }] of lines.entries()) {
    const kind = dataset.kind ?? "";
    used[kind] = [...(used[kind] ?? []), `${lesson} ${item.dataset.goal} ${at}`].slice(0, KNOWN);
  }
  try {
    if (lines.length > 0) storage.set(USED, JSON.stringify(used));
  } catch {
    // The page already says that it can't save.
  }
}

/** Folds each command that the reader has used twice, but only once: the reader may open it again. */
export function foldKnownCommands() {
  const used = uses();
  for (const line of all(".action-line:not([data-known])")) {
    if ((used[line.dataset.kind ?? ""]?.length ?? 0) < KNOWN) continue;
    line.dataset.known = "";
    line.removeAttribute("open");
  }
}

/**
 * Shows a panel, and resolves to one of its elements once it is drawn.
 * @param {string} panel
 * @param {string} selector
 */
async function inPanel(panel, selector) {
  program?.showPanel(panel);
  for (let frames = 0; frames < 120; frames++) {
    await new Promise(requestAnimationFrame);
    const found = all(selector).find((it) => it.offsetParent !== null);
    if (found) return found;
  }
}

/**
 * Sets a field as typing would, so that the program hears of it.
 * @param {Element | RadioNodeList | null | undefined} field
 * @param {string} value
 */
function fill(field, value) {
  if (!(field instanceof HTMLElement && "value" in field)) return;
  field.value = value;
  field.dispatchEvent(new Event(field.matches("select") ? "change" : "input", { bubbles: true }));
}

/** Puts a command into the prompt, and selects what the reader has to fill in. @param {HTMLElement} button */
async function putIntoPrompt(button) {
  const [line, gap] = [button.textContent, button.querySelector("var")?.textContent];
  const prompt = /** @type {HTMLTextAreaElement | undefined} */ (await inPanel("terminal", "#terminal-line"));
  fill(prompt, line);
  prompt?.focus({ preventScroll: true });
  if (gap) prompt?.setSelectionRange(line.indexOf(gap), line.indexOf(gap) + gap.length);
}

/** Fills in the form of the Keys panel, and leaves its button to the reader. @param {string[]} fields */
async function putIntoForm([node, verb, key, value]) {
  const form = /** @type {HTMLFormElement | undefined} */ (await inPanel("keys", ".key-form"));
  for (const [name, text] of Object.entries({ node, key, value })) fill(form?.elements.namedItem(name), text);
  await new Promise(requestAnimationFrame);
  for (const button of form ? all("button", form) : []) {
    button.dataset.kind = button.getAttribute("name") === verb ? "first" : "";
    if (button.dataset.kind) button.focus();
  }
}

/** @param {HTMLElement} item */
function startAgain(item) {
  if (item.dataset.case) return program?.restartCase(item.dataset.case);
  program?.restartGoal(item.dataset.goal ?? "");
  const [setUp] = all(".actions > :first-child [data-set-up]", item);
  if (setUp) program?.setUp(setUp.dataset.setUp ?? "");
}

document.addEventListener("click", (event) => {
  const button = targetOf(event)?.closest("button");
  const item = /** @type {HTMLElement | null | undefined} */ (button?.closest("[data-goal]"));
  if (!button || !item) return;
  const { setUp, tidy, form } = button.dataset;
  // The command of a finished goal may be just what the reader needs in the open cluster.
  const isReused = "reached" in item.dataset && !tidy;
  if ((button.closest(".actions") || tidy) && !isReused) program?.leaveCase();
  if (button.matches(".command")) putIntoPrompt(button);
  else if (form) putIntoForm(JSON.parse(form));
  else if (setUp ?? tidy) program?.setUp(setUp ?? tidy ?? "");
  else if ("again" in button.dataset) startAgain(item);
  else if ("brokenState" in button.dataset) program?.showStart();
});
