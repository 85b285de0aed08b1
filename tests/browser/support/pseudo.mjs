// A made-up language for the catalogue, and a search for the English that is left on a page.

import { cp, mkdir, readdir, readFile } from "node:fs/promises";
import path from "node:path";

import { parse, serialize, Transformer } from "@fluent/syntax";

import { PAGE, root } from "./author.mjs";

const LATIN = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const CYRILLIC = "абцдефгхийклмнопщрстувшжызАБЦДЕФГХИЙКЛМНОПЩРСТУВШЖЫЗ";

/// Writes English with Cyrillic letters.
class Transliteration extends Transformer {
  visitTextElement(node) {
    node.value = node.value.replace(/[a-z]/gi, (letter) => CYRILLIC[LATIN.indexOf(letter)]);
    return node;
  }
}

async function readAll(folder, ending) {
  const names = (await readdir(folder, { recursive: true })).filter((name) => ending.test(name));
  return (await Promise.all(names.map((name) => readFile(path.join(folder, name), "utf8")))).join("\n");
}

/// Builds our own course with the made-up language, and returns the site's folder.
export async function buildPseudoSite(author) {
  await cp(path.join(root, "lessons"), author.path("ours"), { recursive: true });
  await mkdir(author.path("ours/locales/en"), { recursive: true });
  const english = parse(await readAll(path.join(root, "locales/en"), /\.ftl$/));
  await author.writes("ours/locales/en/pseudo.ftl", serialize(new Transliteration().visit(english)));
  const { status, said } = await author.runs("site build ours", ...PAGE);
  if (status !== 0) throw new Error(said);
  return author.path("site");
}

/// Runs in the page before it loads: records the text that is drawn on a canvas.
export function recordCanvasText() {
  globalThis.drawnWords = new Set();
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, ...rest) {
    drawnWords.add(text);
    return fillText.call(this, text, ...rest);
  };
}

// Runs in the page: all text for the eye and for screen readers, except in elements that match `skipped`.
function collectTexts(skipped) {
  const texts = [...drawnWords].map((text) => ({ text, place: "canvas" }));
  texts.push(...document.title.split(": ").map((text) => ({ text, place: "title", mayBeLesson: true })));
  for (const element of document.body.querySelectorAll("*")) {
    const place = `${element.closest("[class]")?.getAttribute("class")} ${element.localName}`;
    const mayBeLesson = !element.closest("#lab, button, summary") || !!element.closest(".current-goal, .stage-description, details.more > summary");
    const own = [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE).map((node) => node.data);
    const labels = ["aria-label", "aria-valuetext", "title", "placeholder", "alt"].map((name) => element.getAttribute(name));
    const styled = ["::before", "::after"].flatMap((part) => getComputedStyle(element, part).content.match(/"[^"]*"/g) ?? []);
    if (!element.closest(skipped)) texts.push(...own.map((text) => ({ text, place, mayBeLesson })));
    // A tooltip may quote the command or the value that its element shows.
    const quoted = [element.dataset.line ?? "", ...[...element.querySelectorAll(skipped)].map((it) => it.textContent)];
    const unquote = (text) => quoted.reduce((rest, quote) => rest.replaceAll(quote, ""), text);
    texts.push(...[...labels, ...styled].filter(Boolean).map((text) => ({ text: unquote(text), place, mayBeLesson })));
  }
  return texts;
}

const letters = (text) => text.toLowerCase().replace(/[^a-z]+/g, " ").trim();
// Without the addresses of links, which aren't shown.
const course = letters((await readAll(path.join(root, "lessons"), /\.(md|toml)$/)).replace(/\]\([^)]*\)/g, "]"));

/// The English on a page, one line for each text. Words that match `allowed` don't count, nor does the lessons' text.
export async function englishOn(page, skipped, allowed) {
  const found = new Set();
  for (const { text, place, mayBeLesson } of await page.evaluate(collectTexts, skipped)) {
    const parts = text.split(/[\u0400-\u04ff·;]+/).filter((part) => !(mayBeLesson && course.includes(letters(part))));
    const words = parts.flatMap((part) => part.match(/[\w./:=-]*[a-z]{2}[\w./:=-]*/gi) ?? []).map((word) => word.replace(/[.:]+$/, ""));
    const english = words.filter((word) => !allowed.test(word));
    if (english.length > 0) found.add(`${english.join(" ")} (${place}: ${text.trim().slice(0, 80)})`);
  }
  return [...found];
}
