// The parts of the text that work without the lab: questions, progress, the theme. What readers use rarely
// (search, glossary, files of progress) is loaded when they do.
//
// Goals are in `goals.js`.

import { all, element, find, targetOf } from "./dom.js";
import "./examples.js";
import * as goals from "./goals.js";
import { program, reports } from "./host.js";
import * as progress from "./progress.js";
import { keepCourse } from "./release.js";
import { t } from "./words.js";

const root = document.documentElement;
const view = document.body.dataset.view;
/** The lesson of this page, if it is one. @type {LessonData | null} */
const data = JSON.parse(document.getElementById("lesson")?.textContent || "null");
const main = find("#main");

// Whether a part of the page could not be loaded: there is no connection, or a newer version was published.
let isPartMissing = false;
/** @param {boolean} is */
function setPartMissing(is) {
  if (isPartMissing === is) return;
  isPartMissing = is;
  showNote();
}
reports.scriptMissing.listen(() => setPartMissing(true));

/**
 * Resolves to a script that is loaded only now, or to null if it cannot be loaded.
 * @template Script
 * @param {Promise<Script>} loading
 * @param {boolean} isAskedFor Whether the reader waits for it, and is told if it is missing.
 */
async function loaded(loading, isAskedFor = true) {
  try {
    const script = await loading;
    setPartMissing(false);
    return script;
  } catch {
    if (isAskedFor) setPartMissing(true);
    return null;
  }
}

// Questions: predictions before an act, and checks of what was understood.

const QUESTION = "fieldset[data-predict]";

/** @param {HTMLElement | null} field */
const questionOf = (field) => data?.predictions.find(({ id }) => id === field?.dataset.predict);

/** @param {ParentNode} within */
const choicesOf = (within) => /** @type {HTMLInputElement[]} */ (all("input", within));

/**
 * Shows which answer was right, and why.
 * @param {HTMLElement} field
 * @param {number} chosen
 */
function showAnswer(field, chosen) {
  const question = questionOf(field);
  if (!question) return;
  showAfter(question.id);
  // The experiment answers a prediction, so the verdict waits for it.
  const isPending = question.settled_by !== undefined && !("told" in field.dataset) && !goals.isReached(question.settled_by);
  for (const pending of all(".pending", field)) pending.hidden = !isPending;
  if (isPending) {
    choicesOf(field)[chosen].checked = true;
    offerVerdict(field);
    return;
  }
  for (const choice of choicesOf(field)) {
    const label = /** @type {HTMLElement} */ (choice.closest("label"));
    const at = Number(choice.value);
    delete label.dataset.answer;
    if (at === chosen) label.dataset.answer = "wrong";
    if (at === question.answer) label.dataset.answer = "right";
    if (at === chosen) choice.checked = true;
  }
  const because = find(".because", field);
  because.dataset.verdict = chosen === question.answer ? "right" : "wrong";
  because.hidden = false;
  if (field.querySelector(".again")) return;
  const again = element("button", { type: "button", className: "link again" }, t("question-try-again"));
  again.addEventListener("click", () => askAgain(field));
  because.after(again);
}

/**
 * Offers the verdict to a reader who has no lab for the experiment.
 * @param {HTMLElement} field
 */
function offerVerdict(field) {
  field.querySelector(".tell")?.remove();
  if (program) return;
  const onclick = () => {
    field.dataset.told = "";
    showAnswers(true);
  };
  find(".pending", field).append(element("button", { type: "button", className: "link tell", onclick }, t("question-tell")));
}

/**
 * Shows the text that follows a prediction.
 * @param {string} id
 */
function showAfter(id) {
  for (const text of all(`[data-after="${id}"]`)) text.dataset.open = "";
}

/**
 * Clears the answer on the page. The saved answer stays until the reader picks a new one.
 * @param {HTMLElement} field
 */
function askAgain(field) {
  find(".again", field).remove();
  const because = find(".because", field);
  because.hidden = true;
  delete because.dataset.verdict;
  for (const choice of choicesOf(field)) {
    delete choice.closest("label")?.dataset.answer;
    choice.checked = false;
  }
  find("input", field).focus();
}

/** @param {LessonData} lesson */
function listenForAnswers(lesson) {
  for (const because of all(`${QUESTION} .because`)) because.role = "status";
  for (const skip of all("[data-skip]")) skip.addEventListener("click", () => showAfter(skip.dataset.skip ?? ""));
  main.addEventListener("change", ({ target }) => {
    if (!(target instanceof HTMLInputElement) || target.type !== "radio") return;
    const field = /** @type {HTMLElement | null} */ (target.closest(QUESTION));
    const question = questionOf(field);
    if (!field || !question) return;
    showAnswer(field, Number(target.value));
    hasActed = true;
    progress.answer(lesson.id, question.id, Number(target.value));
    showProgress();
  });
}

// Progress: in the bar of the course, in the list of lessons, and below the lesson.

/**
 * Writes how many steps are done, and returns their share.
 * @param {HTMLElement} place
 * @param {progress.Lesson} lesson
 */
function showSteps(place, { goals, answers }) {
  const steps = Number(place.dataset.steps);
  const done = Math.min(goals.length + Object.keys(answers).length, steps);
  place.textContent = done === 0 ? t("progress-steps", { steps }) : t("progress-steps-done", { done, steps });
  return done / steps;
}

function showProgress() {
  const { lessons, last } = progress.read();
  const of = (/** @type {string} */ id) => lessons[id] ?? { goals: [], answers: {} };
  for (const item of all("[data-lesson]")) {
    const lesson = of(item.dataset.lesson ?? "");
    item.toggleAttribute("data-done", lesson.done === true);
    const [place] = all("[data-steps]", item);
    if (place) item.style.setProperty("--done", String(showSteps(place, lesson)));
  }
  if (data) {
    goals.show();
    showAnswers(true);
    for (const place of all(".lesson-foot [data-steps]")) showSteps(place, of(data.id));
  }
  for (const part of all("[data-part]")) {
    const [list] = all(".lessons").filter((list) => part.parentElement?.nextElementSibling === list);
    const done = list ? all("[data-done]", list).length : 0;
    const count = Number(part.dataset.part);
    part.textContent = done === 0 ? t("progress-lessons", { count }) : t("progress-lessons-done", { done, count });
  }
  if (view === "home") showLastPlace(last);
  if (document.querySelector(".record")) showRecord();
  showNote();
}

/** Sums up the page that a reader can print. */
function showRecord() {
  const [done, count] = [all(".record .lessons [data-done]").length, all(".record .lessons > li").length];
  find(".record-sum").textContent = done === count ? t("progress-record-all", { count }) : t("progress-record-some", { done, count });
  find("[data-today]").textContent = new Date().toLocaleDateString(root.lang, { dateStyle: "long" });
}
for (const way of all("[data-print]")) way.addEventListener("click", () => print());

/** The link to the first lesson, as the page was built with it. @type {Node | undefined} */
let beginning;

/**
 * Replaces the link to the first lesson by one to where the reader was, or to the next lesson if that one is done.
 * @param {progress.Place} [last]
 */
function showLastPlace(last) {
  const way = /** @type {HTMLAnchorElement} */ (find(".resume"));
  const lessons = all(".lessons [data-lesson]");
  const at = lessons.findIndex(({ dataset }) => dataset.lesson === last?.lesson);
  const isDone = (/** @type {HTMLElement} */ lesson) => "done" in lesson.dataset;
  const next = at < 0 ? undefined : (lessons.find((lesson, place) => place >= at && !isDone(lesson)) ?? lessons[at]);
  const link = next?.querySelector("a");
  const heading = next === lessons[at] ? last?.heading : undefined;
  beginning ??= way.cloneNode(true);
  if (!link) {
    way.replaceWith(beginning.cloneNode(true));
    return;
  }
  way.href = link.getAttribute("href") + (heading ? `#${heading}` : "");
  way.replaceChildren(element("span", {}, t("progress-resume")), ` ${link.textContent}`);
}

const NOTES = {
  blocked: () => t("page-note-blocked"),
  full: () => t("page-note-full"),
  newer: () => t("page-note-newer"),
  missing: () => t("page-note-missing"),
  run: () => t("page-note-lab-unsaved"),
  update: () => t("page-note-update"),
};

// Whether there was no room to save the lab's session.
let isSessionUnsaved = false;
function noteNoRoom() {
  isSessionUnsaved = true;
  showNote();
}
reports.noRoom.listen(noteNoRoom);

/** Changes to the next release, once it is there. @type {(() => void) | null} */
let changeRelease = null;
keepCourse((change) => {
  changeRelease = change;
  showNote();
});

/** What a note offers: the label of its button, and what that does. @type {Record<string, [string, () => void]>} */
const WAYS = {
  update: [t("page-note-use-update"), () => changeRelease?.()],
  run: [t("page-note-save-file"), () => program?.saveAsFile()],
};

/** Which of the notes applies. @returns {keyof typeof NOTES | null} */
function noteName() {
  if (isPartMissing) return "missing";
  if (progress.kept !== "yes") return progress.kept;
  if (isSessionUnsaved) return "run";
  return changeRelease ? "update" : null;
}

// Shown over the page rather than in it, so that nothing moves.
function showNote() {
  const name = noteName();
  let note = all(".kept-note")[0];
  if (note) note.hidden = name === null || note.dataset.closed === name;
  if (name === null) return;
  if (!note) {
    const close = element("button", { type: "button", className: "link" }, t("page-note-close"));
    const way = element("button", { type: "button", className: "link" });
    way.addEventListener("click", () => WAYS[note.dataset.what ?? ""]?.[1]());
    note = element("div", { className: "kept-note" }, element("p", { role: "status" }), way, close);
    close.addEventListener("click", () => {
      note.dataset.closed = note.dataset.what;
      note.hidden = true;
    });
    document.body.append(note);
  }
  note.dataset.what = name;
  const status = find("p", note);
  const text = NOTES[name]();
  if (status.textContent !== text) status.textContent = text;
  const way = WAYS[name];
  find("button", note).hidden = !way;
  find("button", note).textContent = way?.[0] ?? "";
}

const cameByLink = /^#v\d/.test(location.hash);
// Whether the reader has answered or reached something since the page was opened.
let hasActed = false;

/**
 * Saves the heading that the reader is under. It is looked up whenever one passes the middle of the window: once the
 * page is being left, nothing on it has a place any more.
 * @param {string} id
 */
function savePlace(id) {
  const headings = all("h2[id], h3[id]", main);
  /** @type {string | undefined} */
  let current;
  const watch = new IntersectionObserver(
    () => {
      current = headings.findLast((heading) => heading.getBoundingClientRect().top < innerHeight / 2)?.id;
    },
    { rootMargin: "0px 0px -50% 0px" },
  );
  for (const heading of headings) watch.observe(heading);
  // Just looking at a shared link does not change the reader's own place.
  const save = () => {
    if (!cameByLink || hasActed) progress.saveLastPlace(id, current);
  };
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) save();
  });
  addEventListener("pagehide", save);
}

/** Shows the saved answers, or only those that were waiting for their experiment. */
function showAnswers(onlyPending = false) {
  if (!data) return;
  const { answers } = progress.lesson(data.id);
  for (const field of all(onlyPending ? `${QUESTION}:has(.pending:not([hidden]))` : QUESTION)) {
    const chosen = answers[questionOf(field)?.id ?? ""];
    if (chosen !== undefined) showAnswer(field, chosen);
  }
}

function showAll() {
  showAnswers();
  showProgress();
}

function start() {
  if (data) {
    const lesson = data;
    listenForAnswers(lesson);
    goals.start(lesson, (isNew) => {
      hasActed ||= isNew;
      showProgress();
    });
    if (document.querySelector("[data-incidents]")) loaded(import("./incidents.js"));
    savePlace(lesson.id);
    reports.run.listen(({ goal, run }) => {
      const release = all("[data-release]")[0]?.dataset.release;
      if (!progress.saveRun(lesson, goal, { ...run, release })) noteNoRoom();
    });
  }
  showAll();
  progress.onChangeElsewhere(showProgress);
}

// The theme, which theme.js has set before the first paint.

const prefersDark = matchMedia("(prefers-color-scheme: dark)");
const isDark = () => (root.dataset.theme ? root.dataset.theme === "dark" : prefersDark.matches);

/** @param {HTMLElement} button */
function nameTheme(button) {
  const name = isDark() ? t("theme-switch-light") : t("theme-switch-dark");
  button.ariaLabel = name;
  button.title = name;
}

for (const button of all("[data-toggle-theme]")) {
  nameTheme(button);
  prefersDark.addEventListener("change", () => nameTheme(button));
  button.addEventListener("click", () => {
    root.dataset.theme = isDark() ? "light" : "dark";
    nameTheme(button);
    try {
      localStorage.setItem("raft-lab:theme", root.dataset.theme);
    } catch {
      // Forbidden or full: then it holds for this page only.
    }
    raftLab.themeChanged();
  });
}

// Menus in the header close after a choice, with Escape, and with a click elsewhere.
const openMenus = () => /** @type {HTMLDetailsElement[]} */ (all("details.menu[open]"));
document.addEventListener("click", (event) => {
  const target = targetOf(event);
  const isChoice = target?.closest(".menu-items :is(a, button):not([data-copy])");
  for (const menu of openMenus()) if (isChoice || !menu.contains(target ?? null)) menu.open = false;
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  for (const menu of openMenus()) {
    menu.open = false;
    find("summary", menu).focus();
  }
});

main.addEventListener("click", (event) => {
  if (!targetOf(event)?.matches("[data-hop]")) return;
  // In a small window the terminal may be behind its tab.
  const places = ["terminal-line", "tab-terminal", "lab"].map((id) => document.getElementById(id));
  places.find((place) => place && !place.closest("[hidden]"))?.focus();
});

// Parts that are loaded when they are used.

for (const way of all("[data-search]")) {
  way.addEventListener("click", async (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    (await loaded(import("./search.js")))?.open(way);
  });
}
const searchField = /** @type {HTMLInputElement | null} */ (document.querySelector("[data-search-field]"));
const attachSearch = async () => {
  const form = searchField?.form;
  if (form) (await loaded(import("./search.js")))?.attach(form);
};
searchField?.addEventListener("focus", attachSearch, { once: true });
if (location.hash === "#search") searchField?.focus();

// A link into a folded section opens it; not every browser does so by itself.
function unfold() {
  const target = document.querySelector(":target");
  // A footnote can lead back to text that appears once a question is answered.
  const hidden = /** @type {HTMLElement | null | undefined} */ (target?.closest("[data-after]:not([data-open])"));
  if (hidden) document.querySelector(`[data-predict="${hidden.dataset.after}"]`)?.scrollIntoView();
  const fold = /** @type {HTMLDetailsElement | null | undefined} */ (target?.closest("details.more"));
  if (!target || !fold || fold.open) return;
  fold.open = true;
  target.scrollIntoView();
}
addEventListener("hashchange", unfold);
if (document.readyState === "complete") unfold();
else addEventListener("load", unfold);

/** @param {Event} event */
async function showMeaning(event) {
  const link = /** @type {HTMLAnchorElement | null | undefined} */ (targetOf(event)?.closest("a.term"));
  if (!link) return;
  // A plain click shows the meaning instead of opening the page, even before the script has arrived.
  const isClick = event instanceof MouseEvent && event.type === "click";
  if (isClick && !event.ctrlKey && !event.metaKey && !event.shiftKey) event.preventDefault();
  (await loaded(import("./glossary.js"), isClick))?.onWord(event, link);
}
for (const kind of ["pointerover", "focusin", "click"]) document.addEventListener(kind, showMeaning);

/** @type {Promise<typeof import("./names.js") | null> | undefined} */
let names;
/** @param {PointerEvent} event */
async function pointAtName(event) {
  if (targetOf(event)?.closest(".prose, .current-goal")) names ??= loaded(import("./names.js"), false);
  (await names)?.point(event);
}
if (view === "lesson") {
  document.addEventListener("pointermove", pointAtName, { passive: true });
  document.addEventListener("pointerdown", pointAtName, { passive: true });
}

// Browsers scroll only the cursor of a large field into view, and ignore margins: its end may lie under the footer.
main.addEventListener("focusin", (event) => {
  const target = targetOf(event);
  if (target?.matches("textarea")) target.scrollIntoView({ block: "nearest" });
});

for (const link of /** @type {HTMLAnchorElement[]} */ (all("a[data-report]"))) {
  link.addEventListener("click", async (event) => {
    event.preventDefault();
    (await loaded(import("./report.js")))?.report(link, data?.id ?? view ?? "");
  });
}

for (const box of all("[data-kept]")) {
  let isFilled = false;
  box.addEventListener("toggle", async () => {
    if (isFilled || !(/** @type {HTMLDetailsElement} */ (box).open)) return;
    const kept = await loaded(import("./kept.js"));
    if (kept && !isFilled) {
      kept.fill(box, showAll);
      isFilled = true;
    }
  });
}

start();
if (root.dataset.scripts === "") root.dataset.scripts = "ready";
