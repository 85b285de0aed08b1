// The buttons above listings and in hints. The program plays their lines, or prepares the lab for a reader who types
// them: the answers are the printed ones only if the lines start where the text does.

import { all, element, find, targetOf } from "./dom.js";

const SAID = {
  begin: "",
  case: "",
  run: "Your own lab is kept.",
  solve: "",
  type: "Your own lab is kept.",
  undo: "",
  early: "Still loading. Try again.",
  copied: "Copied.",
  selected: "Selected.",
};

const isContinued = (/** @type {HTMLElement} */ listing) => "continued" in listing.dataset;

/**
 * The lines to run or type: those of the listing, after those that it continues. Who types also types what follows.
 * @param {HTMLElement} listing
 * @param {string} way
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
    return SAID.copied;
  } catch {
    getSelection()?.selectAllChildren(listing);
    return SAID.selected;
  }
}

/**
 * Lets the lab play lines. Returns whether it is there: its listener cancels the event.
 * @param {keyof typeof SAID} way
 * @param {string} lines
 */
const play = (way, lines) =>
  !document.dispatchEvent(new CustomEvent("raft-lab:example", { cancelable: true, detail: `${way}\n${lines}` }));

/** Takes back what the last button played. */
const undo = element("button", { type: "button" }, "Undo");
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
  } else if (play(way, linesOf(listing, way))) {
    status.textContent = SAID[way];
    if (way === "undo") find("button", bar).focus();
    if (way === "undo") undo.remove();
    else status.before(undo);
  } else {
    status.textContent = SAID.early;
  }
}

/**
 * Opens the cluster that a hint or solution is for, if its goal has one. A solution starts it over.
 * @param {HTMLElement} button
 */
function openOwnCluster(button) {
  const goal = button.closest("[data-goal]:has(.own-cluster)");
  const id = goal?.getAttribute("data-goal");
  if (id && play(button.matches(".run-line") ? "begin" : "case", id)) history.replaceState(null, "", `#case=${id}`);
}

document.addEventListener("click", (event) => {
  const link = /** @type {HTMLAnchorElement | null | undefined} */ (targetOf(event)?.closest("a[href^='#case=']"));
  // Otherwise the address changes, which opens the cluster.
  if (link?.hash === location.hash) playAddress("case");
  const button = /** @type {HTMLElement | null | undefined} */ (targetOf(event)?.closest(".example button, .run-line"));
  if (button?.matches(".run-line, [data-solve]")) openOwnCluster(button);
  if (button?.matches(".run-line")) play("solve", button.dataset.line ?? "");
  else if (button) onExampleButton(button);
});

// An address can end with lines to play, `sandbox.html#run=…`, or with a goal whose own cluster is to be opened,
// `what-is-wrong.html#case=old-values`. That one stays in the address: after a reload, the reader goes on.
/** @param {"case" | "begin"} way What to do if that cluster is open already: open it again, or leave it. */
function playAddress(way) {
  const asked = new URLSearchParams(location.hash.slice(1));
  const [lines, id] = [asked.get("run"), asked.get("case")];
  if (lines !== null) history.replaceState(null, "", location.pathname + location.search);
  else if (id === null) return;
  const timer = setInterval(() => {
    if (!(lines === null ? play(way, id ?? "") : play("run", lines))) return;
    clearInterval(timer);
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
  const bar = document.querySelector(".goal-bar");
  // The lab must have its new size first. Drawing it can take several frames.
  if (!bar || bar.querySelector("a")?.hash === `#case=${id}`) {
    requestAnimationFrame(() => showGoal(id));
    return;
  }
  const { x, y, width, height } = link.getBoundingClientRect();
  if (document.elementFromPoint(x + width / 2, y + height / 2) !== link) goal.scrollIntoView({ behavior: "instant" });
  // The link that had the focus may be gone.
  if (document.activeElement === document.body) link.focus({ preventScroll: true });
}

playAddress("begin");
addEventListener("hashchange", () => playAddress("case"));
