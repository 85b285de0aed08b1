// The buttons above listings and in hints. The program plays their lines, or prepares the lab for a reader who types
// them: the answers are the printed ones only if the lines start where the text does.

import { all, element, find, targetOf } from "./dom.js";
import { program } from "./host.js";
import { t } from "./words.js";

const isContinued = (/** @type {HTMLElement} */ listing) => "continued" in listing.dataset;

/**
 * The lines to run or type: those of the listing, after those that it continues. Typing also includes those that follow.
 * @param {HTMLElement} listing
 * @param {"run" | "solve" | "type"} way
 */
function linesOf(listing, way) {
  const listings = way === "solve" ? [listing] : all("pre.lab");
  const at = listings.indexOf(listing);
  const first = listings.findLastIndex((one, place) => place <= at && !isContinued(one));
  const next = listings.findIndex((one, place) => place > at && !isContinued(one));
  const mine = listings.slice(first, way === "run" ? at + 1 : next < 0 ? undefined : next);
  const lines = way === "type" ? "kbd" : "kbd, .comment";
  return mine.flatMap((listing) => all(lines, listing).map((line) => line.textContent)).join("\n");
}

/** @param {HTMLElement} listing */
async function copy(listing) {
  const lines = all("kbd", listing).map((line) => line.textContent);
  try {
    await navigator.clipboard.writeText(lines.length > 0 ? lines.join("\n") : listing.innerText);
    return t("example-copied");
  } catch {
    getSelection()?.selectAllChildren(listing);
    return t("example-selected");
  }
}

/** The button that undoes the last example. */
const undo = element("button", { type: "button" }, t("example-undo"));
undo.dataset.undo = "";

/** @param {HTMLElement} button */
async function onExampleButton(button) {
  const bar = /** @type {HTMLElement} */ (button.closest(".example"));
  const listing = /** @type {HTMLElement} */ (bar.nextElementSibling);
  for (const status of all(".example [role=status]")) status.textContent = "";
  const status = find("[role=status]", bar);
  const way = /** @type {const} */ (["run", "solve", "type", "undo"]).find((way) => way in button.dataset);
  if (way === undefined) {
    status.textContent = await copy(listing);
  } else if (!program) {
    status.textContent = t("example-still-loading");
  } else if (way === "undo") {
    program.undoExample();
    find("button", bar).focus();
    undo.remove();
  } else {
    const lines = linesOf(listing, way);
    if (way === "run") program.runExample(lines);
    else if (way === "type") program.typeExample(lines);
    else program.playLines(lines);
    if (way !== "solve") status.textContent = t("example-lab-reset");
    status.before(undo);
  }
}

/**
 * Opens the cluster that a hint or solution is for: its goal's own, or the lesson's. A solution starts it over.
 * @param {HTMLElement} button
 */
function openOwnCluster(button) {
  const goal = /** @type {HTMLElement | null} */ (button.closest("[data-goal]:has(.own-cluster, .diagnose)"));
  // An incident's cluster has a seed in its name.
  const name = goal?.dataset.case ?? goal?.dataset.goal;
  if (name === undefined) program?.leaveCase();
  else if (button.matches(".run-line")) program?.openCase(name);
  else program?.restartCase(name);
  if (goal?.querySelector(".own-cluster")) history.replaceState(null, "", `#case=${name}`);
}

document.addEventListener("click", (event) => {
  const link = /** @type {HTMLAnchorElement | null | undefined} */ (targetOf(event)?.closest("a[href^='#case=']"));
  // Otherwise the address changes, which opens the cluster.
  if (link?.hash === location.hash) playAddress("restart");
  const button = /** @type {HTMLElement | null | undefined} */ (targetOf(event)?.closest(".example button, .run-line"));
  if (button?.matches(".run-line, [data-solve]")) openOwnCluster(button);
  if (button?.matches(".run-line")) program?.playLines(button.dataset.line ?? "");
  else if (button) onExampleButton(button);
});

// An address can end with lines to play, `sandbox.html#run=…`, or with a goal whose own cluster is to be opened,
// `what-is-wrong.html#case=old-values`. The goal stays in the address, so the reader can continue after a reload.
/** @param {"restart" | "continue"} way What to do if that cluster is already open. */
function playAddress(way) {
  const asked = new URLSearchParams(location.hash.slice(1));
  const [lines, id] = [asked.get("run"), asked.get("case")];
  if (lines !== null) history.replaceState(null, "", location.pathname + location.search);
  else if (id === null) return;
  const timer = setInterval(() => {
    if (!program) return;
    clearInterval(timer);
    if (lines !== null) program.runExample(lines);
    else if (way === "restart") program.restartCase(id ?? "");
    else program.openCase(id ?? "");
    if (id !== null) requestAnimationFrame(() => showGoal(id));
  }, 100);
}

/**
 * Scrolls to the goal whose cluster was opened, unless its link is in sight.
 * @param {string} id
 */
function showGoal(id) {
  const goal = document.querySelector(`[data-goal="${CSS.escape(id)}"]`);
  const link = goal?.querySelector(".own-cluster a");
  if (!goal || !(link instanceof HTMLElement)) return;
  // The lab must have its new size first. Drawing it can take several frames.
  if (!goal.hasAttribute("data-case")) {
    requestAnimationFrame(() => showGoal(id));
    return;
  }
  const { x, y, width, height } = link.getBoundingClientRect();
  if (document.elementFromPoint(x + width / 2, y + height / 2) !== link) goal.scrollIntoView({ behavior: "instant" });
  // The link that had the focus may be gone.
  if (document.activeElement === document.body) link.focus({ preventScroll: true });
}

playAddress("continue");
addEventListener("hashchange", () => playAddress("restart"));
