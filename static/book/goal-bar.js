// The bar that keeps the current action in sight. On a phone, where a panel covers the text, it stands in for the goal.

import { all, element, find, targetOf } from "./dom.js";
import { program } from "./host.js";
import { t } from "./words.js";

const narrow = matchMedia("(max-width: 999px)");
const bar = element("div", { className: "goal-bar" });
let redraw = () => {};
narrow.addEventListener("change", () => redraw());

/** Copies of the text in an element, without its buttons. @param {Element} source */
const textOf = (source) => [...source.childNodes].filter((node) => node.nodeName !== "BUTTON").map((node) => node.cloneNode(true));

/**
 * @param {string | Node[]} label
 * @param {() => void} onclick
 */
function button(label, onclick, className = "button") {
  return element("button", { type: "button", className, onclick }, ...(typeof label === "string" ? [label] : label));
}

/** A button that presses one in the text. @param {HTMLElement} original */
const standIn = (original) => button(textOf(original), () => original.click(), original.matches(".command") ? "command" : "button");

/** Uncovers the text, and scrolls to a part of it. @param {Element} part */
function goTo(part) {
  program?.showPanel("");
  requestAnimationFrame(() => part.scrollIntoView());
}

// The keyboard must not lead to a part of the text that a panel covers.
find("#main").addEventListener("focusin", (event) => {
  const part = targetOf(event);
  if (narrow.matches && part?.matches(".prose :focus-visible") && document.querySelector(".panels[data-open]")) program?.showPanel("");
});

/** The buttons that an action has. @param {HTMLElement} action */
function waysOf(action) {
  const [form] = all("[data-form], [data-set-up]", action);
  const [line] = /** @type {HTMLDetailsElement[]} */ (all(".action-line", action));
  if (form || !line) return form ? [standIn(form)] : [];
  if (line.open) return [standIn(find(".command", line))];
  const unfold = () => {
    line.open = true;
    redraw();
  };
  return [button(textOf(find("summary", line)), unfold, "link")];
}

/**
 * What the bar shows for a goal that is still to do: its text, and the buttons.
 * @param {HTMLElement} item
 * @returns {[Element, HTMLElement[]]}
 */
function toDo(item) {
  const [action] = all(".actions > li:not([data-done])", item);
  const { state, case: name } = item.dataset;
  if (state === "misdiagnosed") return [find(".goal-because", item), all("[data-draw]").map(standIn)];
  if (action && state !== "lost") return [find(".action-text", action), narrow.matches ? waysOf(action) : []];
  const ways = name ? [] : all(".own-cluster a", item).map(standIn);
  if (state === "undiagnosed") ways.push(button(t("goal-bar-diagnose"), () => goTo(find(".diagnose", item))));
  return [find(".goal-text", item), ways];
}

/**
 * The same for a goal that is reached.
 * @param {HTMLElement} item
 * @param {HTMLElement | null} next
 * @param {() => void} dismiss
 * @returns {[Element, HTMLElement[]]}
 */
function solved(item, next, dismiss) {
  const because = find(".goal-because", item);
  const links = all(".own-cluster a");
  const nextCluster = item.dataset.case ? links[links.findIndex((link) => item.contains(link)) + 1] : undefined;
  if (item.closest("[data-incidents]")) return [because, all("[data-case] [data-broken-state], [data-draw]").map(standIn)];
  if (nextCluster) return [because, [button(t("goal-bar-next-cluster"), () => nextCluster.click())]];
  if (next !== item && item.parentElement?.contains(next)) return [because, [button(t("goal-bar-next"), dismiss)]];
  const readOn = () => {
    dismiss();
    goTo(because);
  };
  return [because, [button(t("goal-bar-read-on"), readOn)]];
}

/**
 * Draws the bar.
 * @param {HTMLElement | null} next The goal that the reader works on.
 * @param {HTMLElement | null} unread A goal that was reached. On a phone, its explanation stays until `dismiss` is called.
 * @param {() => void} dismiss
 */
export function showBar(next, unread, dismiss) {
  redraw = () => showBar(next, unread, dismiss);
  const host = document.getElementById(narrow.matches ? "goal-dock" : "current-goal");
  if (bar.parentElement !== host) host?.append(bar);
  const done = (narrow.matches ? unread : null) ?? (next?.hasAttribute("data-reached") ? next : null);
  const item = done ?? next;
  const [text, ways] = done ? solved(done, next, dismiss) : next ? toDo(next) : [null, []];
  const words = element("span", {}, ...(text ? textOf(text) : [t("goal-bar-all-reached")]));
  const parts = [button([words], () => goTo(item ?? find("[data-goals]")), "current-goal"), ...ways];
  // The last lines for one goal aren't an attempt at a goal that the reader still has to set up.
  const isEarly = done && next?.querySelector(".actions > :first-child:not([data-done]) [data-set-up]");
  const [note] = next && next !== done && !isEarly ? all(".goal-note:not(:empty)", next) : [];
  if (note) {
    const again = next?.dataset.state === "lost" ? all("button", note).map(standIn) : [];
    parts.push(element("p", { className: "goal-note" }, ...textOf(note), ...again));
  }
  bar.toggleAttribute("data-done", done !== null || next === null);
  bar.dataset.state = next?.dataset.state ?? "";
  // A button that is replaced loses the focus, and a tap that has begun.
  const key = `${item?.dataset.case ?? item?.dataset.goal} ${parts.map((part) => part.outerHTML).join("")}`;
  if (drawn !== key) bar.replaceChildren(...parts);
  drawn = key;
}

/** What the bar shows. */
let drawn = "";
