// Search over the lessons and the glossary: a field with a list of results, built as the WAI-ARIA practices describe
// a combobox with a list. Loaded when the field gets the focus; the index, which the build wrote, at the first letter.
//
// Ranking is written by hand: a library such as MiniSearch would be the page's only npm package, for a hundred lines.

import { all, element, find, targetOf } from "./dom.js";
import { t } from "./words.js";

const RESULTS_MAX = 10;
const PER_PAGE_MAX = 3;
const SNIPPET_LETTERS = 130;

/**
 * @typedef {"title" | "heading" | "text"} Part
 * @typedef {{
 *   href: string, page: string, number?: number, title: string, heading: string, text: string,
 *   words: Record<Part, string[]>,
 * }} Section
 */

/** Weight of a match in each part of a section. @type {[Part, number][]} */
const WEIGHTS = [["title", 8], ["heading", 6], ["text", 1]];
const EXACT = 1.5;
const WORD = /[\p{L}\p{N}]+/gu;

/**
 * Removes accents and capitals. The length stays the same, so positions still match.
 * @param {string} text
 */
const simplified = (text) =>
  [...text].map((letter) => (letter.length > 1 ? letter : letter.normalize("NFD")[0].toLowerCase()[0])).join("");

/** @param {string} text @returns {string[]} */
const wordsOf = (text) => simplified(text).match(WORD) ?? [];

/** Every section with its words, read once. @type {Section[]} */
let index = [];

async function loadIndex() {
  if (index.length > 0) return;
  const response = await fetch(new URL("search.json", document.baseURI));
  if (!response.ok) throw new Error(`search.json: ${response.status}`);
  /** @type {{ page: string, title: string, number?: number, sections: [string, string, string][] }[]} */
  const pages = await response.json();
  index = pages.flatMap(({ page, title, number, sections }) =>
    sections.map(([id, heading, text]) => ({
      href: `${page}.html${id ? `#${id}` : ""}`,
      page,
      number,
      title,
      heading,
      text,
      words: {
        // A page is found by its title only once: by its first section.
        title: id === "" ? wordsOf(title) : [],
        heading: wordsOf(heading),
        text: wordsOf(text),
      },
    })),
  );
}

/**
 * How well a section matches a word; 0 if the word is not in it.
 * @param {Section} section
 * @param {string} word
 */
function score(section, word) {
  let sum = 0;
  for (const [part, weight] of WEIGHTS) {
    const found = section.words[part].filter((other) => other.startsWith(word));
    if (found.length === 0) continue;
    const frequency = 1 + Math.log(found.length) / 4;
    sum += weight * frequency * (found.includes(word) ? EXACT : 1);
  }
  return sum;
}

/**
 * The number of letters to change, add, delete or swap to turn one word into the other, counted up to `max`.
 * @param {string} one
 * @param {string} other
 * @param {number} max
 */
function editDistance(one, other, max) {
  if (Math.abs(one.length - other.length) > max) return max + 1;
  /** @type {number[]} */
  let before = [];
  let last = [...Array(other.length + 1).keys()];
  for (let i = 1; i <= one.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= other.length; j += 1) {
      const same = one[i - 1] === other[j - 1];
      row[j] = Math.min(last[j] + 1, row[j - 1] + 1, last[j - 1] + (same ? 0 : 1));
      const swapped = i > 1 && j > 1 && one[i - 1] === other[j - 2] && one[i - 2] === other[j - 1];
      if (swapped) row[j] = Math.min(row[j], before[j - 2] + 1);
    }
    [before, last] = [last, row];
  }
  return last[other.length];
}

/**
 * The word of the index that is most like a misspelt one.
 * @param {string} word
 */
function corrected(word) {
  const max = word.length < 4 ? 0 : word.length < 8 ? 1 : 2;
  let best = word;
  let least = max + 1;
  for (const { words } of index) {
    for (const other of [...words.title, ...words.heading, ...words.text]) {
      const distance = editDistance(word, other, least);
      if (distance < least) [best, least] = [other, distance];
    }
  }
  return best;
}

/**
 * The sections that have all these words, the best first.
 * @param {string[]} query
 */
function rank(query) {
  const found = [];
  for (const section of index) {
    const scores = query.map((word) => score(section, word));
    if (scores.includes(0)) continue;
    // A section with exactly this heading comes before those that only mention it.
    const isNamedSo = section.words.heading.join(" ") === query.join(" ");
    found.push({ section, score: scores.reduce((sum, score) => sum + score, isNamedSo ? 8 : 0) });
  }
  found.sort((one, other) => other.score - one.score);
  /** @type {Map<string, number>} */
  const perPage = new Map();
  const few = found.filter(({ section: { page } }) => {
    const count = (perPage.get(page) ?? 0) + 1;
    perPage.set(page, count);
    return count <= PER_PAGE_MAX;
  });
  return few.slice(0, RESULTS_MAX).map(({ section }) => section);
}

/**
 * The results for a text, and the words they were found by: `correction` if these are not the ones typed.
 * @param {string} text
 * @returns {{ sections: Section[], query: string[], correction?: string }}
 */
function search(text) {
  const query = wordsOf(text);
  if (query.length === 0) return { sections: [], query };
  const sections = rank(query);
  if (sections.length > 0) return { sections, query };
  const others = query.map((word) => (index.some((section) => score(section, word) > 0) ? word : corrected(word)));
  const found = rank(others);
  return { sections: found, query: others, correction: found.length > 0 ? others.join(" ") : undefined };
}

/**
 * A text with the words of the query marked.
 * @param {string} text
 * @param {string[]} query
 */
function marked(text, query) {
  const pieces = [];
  let end = 0;
  for (const { 0: word, index: at } of simplified(text).matchAll(WORD)) {
    const found = query.find((one) => word.startsWith(one));
    if (!found) continue;
    pieces.push(text.slice(end, at), element("mark", {}, text.slice(at, at + found.length)));
    end = at + found.length;
  }
  return [...pieces, text.slice(end)];
}

/**
 * The part of a text around the first word of the query.
 * @param {string} text
 * @param {string[]} query
 */
function snippet(text, query) {
  const first = [...simplified(text).matchAll(WORD)].find(({ 0: word }) => query.some((one) => word.startsWith(one)));
  const from = Math.max(0, (first?.index ?? 0) - SNIPPET_LETTERS / 3);
  const start = from === 0 ? 0 : text.indexOf(" ", from) + 1;
  const piece = text.slice(start, start + SNIPPET_LETTERS);
  const whole = start + SNIPPET_LETTERS >= text.length ? piece : piece.slice(0, piece.lastIndexOf(" ")) + " …";
  return (start > 0 ? "… " : "") + whole;
}

/**
 * @param {Section} section
 * @param {string[]} query
 * @param {string} id
 */
function option({ href, number, title, heading, text }, query, id) {
  const page = number ? `${number}. ${title}` : title;
  const properties = { href, id, tabIndex: -1, className: "found", role: "option", ariaSelected: "false" };
  const made = element("a", properties, element("span", { className: "found-name" }, ...marked(heading || title, query)));
  if (heading) made.append(element("span", { className: "found-place" }, page));
  made.append(element("span", { className: "found-text" }, ...marked(snippet(text, query), query)));
  return made;
}

/**
 * Makes a form with a field, a list and a status work as a search.
 * @param {HTMLFormElement} form
 */
export function attach(form) {
  const field = /** @type {HTMLInputElement} */ (find("[role=combobox]", form));
  const list = find("[role=listbox]", form);
  const status = find("[role=status]", form);
  const options = () => all("[role=option]", list);
  let active = -1;
  let latest = 0;

  /** @param {number} at */
  function choose(at) {
    active = at;
    options().forEach((one, place) => (one.ariaSelected = String(place === at)));
    const chosen = options()[at];
    if (chosen) field.setAttribute("aria-activedescendant", chosen.id);
    else field.removeAttribute("aria-activedescendant");
    chosen?.scrollIntoView({ block: "nearest" });
  }

  /** @param {boolean} isOpen */
  function setOpen(isOpen) {
    list.hidden = !isOpen;
    field.ariaExpanded = String(isOpen);
    if (!isOpen) choose(-1);
  }

  async function update() {
    latest += 1;
    const mine = latest;
    try {
      await loadIndex();
    } catch {
      status.textContent = t("search-not-loaded");
      return;
    }
    if (mine !== latest) return;
    const text = field.value.trim();
    const { sections, query, correction } = search(text);
    list.replaceChildren(...sections.map((section, at) => option(section, query, `${list.id}-${at}`)));
    choose(-1);
    setOpen(sections.length > 0);
    const count = sections.length;
    let message = t("search-found", { count });
    if (text === "") message = "";
    else if (count === 0) message = t("search-nothing", { text });
    else if (correction) message = `${t("search-nothing", { text })} ${t("search-corrected", { count, correction })}`;
    status.textContent = message;
    // For screen readers only, unless the list does not say it all.
    status.classList.toggle("hidden-text", text === "" || (sections.length > 0 && !correction));
  }

  field.addEventListener("input", update);
  field.addEventListener("keydown", (event) => {
    const count = options().length;
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      if (count === 0) return;
      setOpen(true);
      const up = active < 0 ? count - 1 : active - 1;
      const to = event.key === "ArrowUp" ? up : active + 1;
      choose(to >= count ? -1 : to);
    } else if (event.key === "Escape" && !list.hidden) {
      // The typed text stays until Escape is pressed once more.
      event.preventDefault();
      setOpen(false);
    } else if (event.key === "Escape" && field.value !== "") {
      event.preventDefault();
      field.value = "";
      update();
    }
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    (options()[active] ?? options()[0])?.click();
  });
  form.addEventListener("focusin", () => setOpen(options().length > 0));
  form.addEventListener("focusout", ({ relatedTarget }) => {
    if (!form.contains(/** @type {Node | null} */ (relatedTarget))) setOpen(false);
  });
  // A press on the list must not take the focus out of the field before the click comes.
  list.addEventListener("pointerdown", (event) => event.preventDefault());
  list.addEventListener("mousedown", (event) => event.preventDefault());
  list.addEventListener("click", () => {
    setOpen(false);
    form.closest("dialog")?.close();
  });
  // Text that was typed while this script was loading.
  if (field.value !== "") update();
}

/**
 * Opens the search from any page: the page's own field, or a window with one.
 * @param {HTMLElement} way The button that gets the focus back.
 */
export function open(way) {
  const own = /** @type {HTMLElement | null} */ (document.querySelector("[data-search-field]"));
  if (own) {
    own.focus();
    own.scrollIntoView({ block: "center" });
    return;
  }
  const field = element("input", {
    className: "field",
    type: "search",
    autocomplete: "off",
    spellcheck: false,
    placeholder: t("search-field"),
    role: "combobox",
    ariaLabel: t("search-field"),
    ariaExpanded: "false",
    ariaAutoComplete: "list",
  });
  field.setAttribute("aria-controls", "found");
  const list = element("div", { className: "search-results", id: "found", hidden: true, role: "listbox", ariaLabel: t("search-results") });
  const status = element("p", { className: "hidden-text", role: "status" });
  const form = element("form", { className: "search", role: "search" }, field, list, status);
  const close = element("button", { className: "button", type: "button" }, t("dialog-close"));
  const dialog = element("dialog", { className: "search-window", ariaLabel: t("search-title") }, form, close);
  close.addEventListener("click", () => dialog.close());
  document.body.append(dialog);
  attach(form);
  dialog.addEventListener("close", () => {
    dialog.remove();
    way.focus();
  });
  // A click outside the dialog closes it.
  dialog.addEventListener("click", (event) => {
    if (targetOf(event) === dialog) dialog.close();
  });
  dialog.showModal();
  field.focus();
}
