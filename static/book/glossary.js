// The meaning of a glossary word, shown beside it: while the pointer or the focus is on it, and after a click or
// tap until it is closed. The pointer may move into the box, Tab leads into it, Escape closes it.

import { element, targetOf } from "./dom.js";
import { t } from "./words.js";

const OPEN_MS = 150;
const CLOSE_MS = 300;

/** The word whose meaning is shown. @type {HTMLAnchorElement | null} */
let shown = null;
// Whether the box stays open until it is closed.
let isPinned = false;
let timer = 0;
/** The word that just got the focus back, which must not open the box again. @type {HTMLAnchorElement | null} */
let refocused = null;

// One box for all words. It is put right behind the word, so that screen readers and Tab reach it next.
const box = element("span", { id: "meaning", className: "meaning", popover: "manual", role: "note" });

/**
 * @param {number} delay
 * @param {() => void} then
 */
function later(delay, then) {
  clearTimeout(timer);
  timer = setTimeout(then, delay);
}

/** @param {HTMLAnchorElement} link */
function place(link) {
  const word = link.getClientRects()[0];
  const below = word.bottom + 6;
  // A footer may cover the bottom of the window.
  const footer = document.querySelector(".lesson-foot")?.getBoundingClientRect().top ?? innerHeight;
  const top = below + box.offsetHeight < Math.min(innerHeight, footer) ? below : word.top - 6 - box.offsetHeight;
  const left = Math.max(8, Math.min(word.left, document.documentElement.clientWidth - box.offsetWidth - 8));
  box.style.left = `${left + scrollX}px`;
  box.style.top = `${top + scrollY}px`;
}

/** @param {HTMLAnchorElement} link */
function show(link) {
  clearTimeout(timer);
  if (shown === link) return;
  hide();
  shown = link;
  const word = new URL(link.href).hash.slice(1).replaceAll("-", " ");
  const text = element("span", { id: "meaning-text" }, link.dataset.meaning ?? "");
  const way = element("a", { href: link.href }, t("meaning-in-glossary"));
  box.replaceChildren(element("strong", {}, word), " ", text, " ", way);
  link.after(box);
  link.setAttribute("aria-describedby", text.id);
  box.showPopover?.();
  place(link);
}

function hide() {
  clearTimeout(timer);
  if (shown === null) return;
  const link = shown;
  const hadFocus = box.contains(document.activeElement);
  shown = null;
  isPinned = false;
  link.removeAttribute("aria-describedby");
  box.remove();
  if (!hadFocus) return;
  refocused = link;
  link.focus();
}

/** Whether something is in the word or in its box. @param {EventTarget | null} target */
const isInside = (target) => target instanceof Node && shown !== null && (shown.contains(target) || box.contains(target));

/**
 * Handles a word that was pointed at, focused or clicked.
 * @param {Event} event
 * @param {HTMLAnchorElement} link
 */
export function onWord(event, link) {
  if (event.type === "pointerover") {
    // A touch becomes a tap or a scroll.
    if (/** @type {PointerEvent} */ (event).pointerType === "touch" || shown === link) return;
    link.addEventListener("pointerleave", () => clearTimeout(timer), { once: true });
    later(shown === null ? OPEN_MS : CLOSE_MS, () => link.matches(":hover") && show(link));
  } else if (event.type === "focusin") {
    if (document.activeElement === link && refocused !== link) show(link);
    refocused = null;
  } else if (shown === link && isPinned) {
    hide();
  } else {
    show(link);
    isPinned = true;
  }
}

document.addEventListener("pointerover", ({ target }) => {
  if (isInside(target)) clearTimeout(timer);
});
document.addEventListener("pointerout", ({ target, relatedTarget }) => {
  if (!isInside(target) || isInside(relatedTarget) || isPinned || isInside(document.activeElement)) return;
  later(CLOSE_MS, hide);
});
document.addEventListener("focusout", ({ target, relatedTarget }) => {
  if (!isInside(target) || isInside(relatedTarget)) return;
  // A click elsewhere also takes the focus away, and is handled below; a word that was clicked keeps its box.
  if (relatedTarget !== null || !box.matches(":hover")) hide();
});
document.addEventListener("pointerdown", (event) => {
  if (!isInside(targetOf(event))) hide();
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape" || shown === null) return;
  event.preventDefault();
  hide();
});
