// Opens a lesson that came as a link (`open-lesson.html#lesson=…`) or as files. The program `src/renderer.rs` renders
// it. Only then do the scripts of a lesson's page start, and find what the build would have written.

import { all, element, find } from "./dom.js";
import { copy, FRAGMENT_BYTES_MAX, pack, PREFIX, save, unpack } from "./share.js";
import { loadWords, t } from "./words.js";

const LINK = "#lesson=";
// With this in its address, the page shows the lesson that this tab has stored. Links within a text replace the fragment.
const READING = "?reading";
const STORED = "raft-lab:opened-lesson";
const BYTES_MAX = 2_000_000;

/**
 * @typedef {LessonData & { title: string, minutes: number, setup: string, nodes: number, seed: number }} Data
 * @typedef {{ file: string, article: string, foot: string, data: Data, pictures: Record<string, string> }} Rendered
 */

const root = document.documentElement;
const status = find(".lesson-mistakes");

/** @param {unknown} error */
function showMistake(error) {
  status.textContent = `${t("open-lesson-failed")}\n${error instanceof Error ? error.message : error}`;
}

/**
 * @param {File[]} files
 * @returns {Promise<Rendered>}
 */
async function render(files) {
  if (files.reduce((sum, { size }) => sum + size, 0) > BYTES_MAX) {
    throw new Error(t("open-lesson-too-large", { size: BYTES_MAX / 1_000_000 }));
  }
  status.textContent = t("open-lesson-opening");
  const link = /** @type {HTMLLinkElement} */ (find("link[rel=renderer]"));
  let program;
  try {
    [program] = await Promise.all([import(link.href), loadWords("frame")]);
    await program.default({ module_or_path: new URL(link.dataset.program ?? "", document.baseURI) });
  } catch (cause) {
    throw new Error(t("open-lesson-not-loaded"), { cause });
  }
  const contents = await Promise.all(files.map(async (file) => new Uint8Array(await file.arrayBuffer())));
  return JSON.parse(program.render(files.map(({ name }) => name), contents));
}

/** Stores a lesson for this tab. Returns whether that worked. @param {string} file */
function store(file) {
  try {
    sessionStorage.setItem(STORED, file);
    return true;
  } catch {
    return false;
  }
}

/** The address that opens a lesson, or null if it would be too long. @param {string} file */
async function linkTo(file) {
  const fragment = LINK + (await pack(file)).slice(PREFIX.length);
  return fragment.length > FRAGMENT_BYTES_MAX ? null : location.origin + location.pathname + fragment;
}

/** The lesson that the address asks for, as the text of its file. */
async function askedFor() {
  if (!location.hash.startsWith(LINK)) return location.search === READING ? sessionStorage.getItem(STORED) : null;
  const file = await unpack(PREFIX + location.hash.slice(LINK.length));
  if (file === null) throw new Error(t("open-lesson-link-damaged"));
  if (store(file)) history.replaceState(null, "", READING + location.hash);
  return file;
}

/** The buttons that share a lesson. @param {Rendered} lesson */
async function handOn({ file, data }) {
  const link = await linkTo(file);
  const said = element("span", { role: "status" });
  const copying = element("button", { type: "button", className: "link" }, t("open-lesson-copy-link"));
  copying.addEventListener("click", () => {
    if (link === null) said.textContent = t("open-lesson-too-large-for-link");
    else copy(link, (outcome) => (said.textContent = outcome === "copied" ? t("open-lesson-copied") : t("open-lesson-no-clipboard")));
  });
  const saving = element("button", { type: "button", className: "link" }, t("open-lesson-save"));
  saving.addEventListener("click", () => save(`${data.id}.lesson.json`, file));
  return element("p", { className: "hand-on" }, copying, saving, said);
}

/** Shows the lesson in this page. @param {Rendered} lesson */
async function show(lesson) {
  const { article, foot, data, pictures } = lesson;
  // The renderer escapes all text, and refuses HTML.
  const { content } = element("template", { innerHTML: article + foot });
  for (const picture of all("img", content)) picture.setAttribute("src", pictures[picture.getAttribute("src") ?? ""]);
  find(".eyebrow", content).textContent = t("open-lesson-eyebrow", { minutes: data.minutes });
  find("h1", content).after(await handOn(lesson));
  find(".lesson-foot .next", content).remove();
  find(".lesson-foot", content).before(find(".page-end"));
  find("#main").replaceChildren(content);
  find("[data-kept]").dataset.kept = data.id;
  find("#lesson").textContent = JSON.stringify(data);
  document.title = data.title;
  Object.assign(document.body.dataset, { view: "lesson", opened: data.id });
  // Its progress stays apart from that of the course, and from other lessons with the same ID.
  root.dataset.course = `opened/${JSON.stringify([data.id, data.title, data.nodes, data.seed, data.setup])}`;
  root.dataset.firstPicture = "hidden";
  for (const part of all("#lab, .skip")) part.hidden = false;
  find("link[rel=program-with-lesson]").setAttribute("rel", "program");
}

const input = /** @type {HTMLInputElement} */ (find("#lesson-files"));
async function openChosen() {
  const files = [...(input.files ?? [])];
  if (files.length === 0) return;
  try {
    const { file } = await render(files);
    const address = store(file) ? READING : await linkTo(file);
    if (address === null) throw new Error(t("open-lesson-no-room"));
    location.assign(address);
  } catch (error) {
    showMistake(error);
  }
  // The same files can be chosen again after a correction.
  input.value = "";
}
input.addEventListener("change", openChosen);

const openedBy = location.hash;
addEventListener("hashchange", () => location.hash.startsWith(LINK) && location.hash !== openedBy && location.reload());

try {
  const file = await askedFor();
  if (file !== null) await show(await render([new File([file], "lesson.json")]));
} catch (error) {
  showMistake(error);
}
if (document.body.dataset.view === "lesson") {
  for (const link of all("link[data-with-lesson]")) await import(/** @type {HTMLLinkElement} */ (link).href);
} else {
  find("#lab").remove();
  await import("./book.js");
}
