// The page's words: formats the messages of the catalogue (docs/words.md), for the scripts and for the programs.
//
// The part `book` is in the page's HTML, so that a script can always say what has gone wrong. The other parts are files.

import { FluentBundle, FluentNumber, FluentResource } from "./fluent.js";

// Without isolation marks, which would end up in commands that readers copy.
const bundle = new FluentBundle(document.documentElement.lang || "en", { useIsolating: false });
bundle.addResource(new FluentResource(document.getElementById("words")?.textContent ?? ""));

/** A number without separators, such as a term or a revision. */
class PlainNumber extends FluentNumber {
  toString() {
    return String(this.value);
  }
}

/** @param {string | number | bigint} value */
function toFluent(value) {
  if (typeof value === "bigint") return new FluentNumber(Number(value));
  return typeof value === "number" ? new PlainNumber(value) : value;
}

/**
 * Formats a message. Its id must be a literal, so that the tests can find it.
 * @param {string} id
 * @param {Record<string, string | number | bigint>} [args] A bigint is written with separators: 1,204.
 * @returns {string}
 */
export function t(id, args) {
  const pattern = bundle.getMessage(id)?.value;
  if (typeof pattern === "string") return pattern;
  /** @type {Error[]} */
  const errors = pattern ? [] : [new Error("it isn’t loaded")];
  const values = Object.fromEntries(Object.entries(args ?? {}).map(([name, value]) => [name, toFluent(value)]));
  const text = pattern ? bundle.formatPattern(pattern, values, errors) : id;
  // The page goes on, and the tests fail.
  for (const error of errors) reportError(new Error(`message ${id}: ${error.message}`));
  return text;
}

/**
 * The address of a part of the catalogue.
 * @param {"lab" | "widgets" | "frame"} part
 */
export const wordsAddress = (part) =>
  /** @type {HTMLLinkElement} */ (document.querySelector(`link[rel=words][data-words=${part}]`)).href;

/**
 * Loads a part of the catalogue.
 * @param {"lab" | "widgets" | "frame"} part
 */
export async function loadWords(part) {
  const answer = await fetch(wordsAddress(part));
  // Some hosts answer with a page of their own if a file is missing.
  if (!answer.ok || answer.headers.get("Content-Type")?.startsWith("text/html")) {
    throw new Error(`${answer.url}: ${answer.status}`);
  }
  bundle.addResource(new FluentResource(await answer.text()), { allowOverrides: true });
}

// For `crates/catalogue/src/browser.rs`.
Object.assign(globalThis, { raftLabWords: { format: t } });
