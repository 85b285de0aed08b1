// The parts of the text that work without the lab: questions, goals, progress, the theme. What readers use rarely
// (search, glossary, files of progress) is loaded when they do.
//
// The program writes which goals are reached into `data-reached` of the goals' box, and knows nothing of the rest.

import { all, element, find, targetOf } from "./dom.js";
import "./examples.js";
import * as progress from "./progress.js";
import { keepCourse } from "./release.js";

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
document.addEventListener("raft-lab:missing", () => setPartMissing(true));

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
  for (const choice of choicesOf(field)) {
    const label = /** @type {HTMLElement} */ (choice.closest("label"));
    const at = Number(choice.value);
    delete label.dataset.answer;
    if (at === chosen) label.dataset.answer = "wrong";
    if (at === question.answer) label.dataset.answer = "right";
    if (at === chosen) choice.checked = true;
  }
  showAfter(question.id);
  const because = find(".because", field);
  because.dataset.verdict = chosen === question.answer ? "right" : "wrong";
  because.hidden = false;
  if (field.querySelector(".again")) return;
  const again = element("button", { type: "button", className: "link again" }, "Try again");
  again.addEventListener("click", () => askAgain(field));
  because.after(again);
}

/**
 * Shows the text that follows a prediction.
 * @param {string} id
 */
function showAfter(id) {
  for (const text of all(`[data-after="${id}"]`)) text.dataset.open = "";
}

/**
 * Asks as if there had been no answer; the saved one stays until there is another.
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

// Goals: those of this run, and those that were ever reached.

// Tells screen readers which goal was reached, and why.
const news = element("p", { className: "hidden-text", role: "status" });
main.append(news);

/** @param {LessonData} lesson */
function showGoals({ id, goals }) {
  const reachedNow = find(".lesson").dataset.reached?.split(" ");
  const known = progress.lesson(id).goals;
  for (const { id, kind } of goals) {
    const item = find(`[data-goal="${id}"]`);
    const isReached = known.includes(id) || reachedNow?.includes(id) === true;
    const isNew = item.toggleAttribute("data-reached", isReached) && find(".goal-because", item).hidden;
    if (isNew && hasActed) news.textContent = `Goal reached. ${find(".goal-because", item).textContent}`;
    item.toggleAttribute("data-broken", kind === "keep" && !isReached && reachedNow !== undefined);
    find(".goal-because", item).hidden = !isReached;
  }
  showScores(id);
  for (const box of all("[data-goals]")) {
    const items = all("[data-goal]", box);
    const text = `${items.filter((item) => "reached" in item.dataset).length} of ${items.length}`;
    const counted = find(".goals-count", box);
    // Screen readers announce it when it changes.
    if (items.length > 1 && counted.textContent !== text) counted.textContent = text;
  }
  find(".goals-done").hidden = all("[data-goal]:not([data-reached])").length > 0;
}

/**
 * @param {number} count
 * @param {string} noun
 */
function counted(count, noun) {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/**
 * Says how few lines each goal took, in a lesson that counts them.
 * @param {string} id
 */
function showScores(id) {
  const best = progress.lesson(id).lines ?? {};
  for (const place of all(".goal-score")) {
    const lines = best[/** @type {HTMLElement} */ (place.closest("[data-goal]")).dataset.goal ?? ""];
    place.hidden = lines === undefined;
    if (lines === undefined) continue;
    const par = Number(place.dataset.par);
    const compared = lines > par ? ` It can be done in ${par}.` : lines < par ? " That’s fewer than ours!" : " We know no shorter way.";
    place.textContent = `Your best: ${counted(lines, "line")}.${compared}`;
  }
}

/** @param {LessonData} lesson */
function saveGoals({ id, goals }) {
  // Goals that came with a link or a file are shown, but are not this reader's progress.
  const now = find(".lesson").dataset.own?.split(" ") ?? [];
  const reached = goals.filter((goal) => now.includes(goal.id));
  const known = progress.lesson(id).goals;
  // A goal to keep true counts once everything else is reached.
  const isComplete = goals.every((goal) => known.includes(goal.id) || now.includes(goal.id));
  const counted = reached.filter(({ kind }) => isComplete || kind !== "keep").map((goal) => goal.id);
  hasActed ||= counted.length > 0;
  if (counted.length > 0) progress.reach(id, counted, isComplete);
  const lines = find(".lesson").dataset.lines;
  if (lines && now.length === 1 && now[0]) progress.score(id, now[0], Number(lines));
  showProgress();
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
  place.textContent = done === 0 ? counted(steps, "step") : `${done} of ${counted(steps, "step")}`;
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
    showGoals(data);
    for (const place of all(".lesson-foot [data-steps]")) showSteps(place, of(data.id));
  }
  for (const part of all("[data-part]")) {
    const [list] = all(".lessons").filter((list) => part.parentElement?.nextElementSibling === list);
    const done = list ? all("[data-done]", list).length : 0;
    part.textContent = done === 0 ? counted(Number(part.dataset.part), "lesson") : `${done} of ${part.dataset.part} done`;
  }
  if (view === "home") showLastPlace(last);
  if (document.querySelector(".record")) showRecord();
  showNote();
}

/** Sums up the page that a reader can print. */
function showRecord() {
  const [done, count] = [all(".record .lessons [data-done]").length, all(".record .lessons > li").length];
  find(".record-sum").textContent =
    done === count ? `All ${count} lessons, with every goal reached in a simulated cluster.` : `${done} of ${counted(count, "lesson")} done.`;
  find("[data-today]").textContent = new Date().toLocaleDateString("en", { dateStyle: "long" });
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
  way.replaceChildren(element("span", {}, "Go on with"), ` ${link.textContent}`);
}

const NOTES = {
  blocked: "This browser can’t save your progress. It will be lost when you leave.",
  full: "This browser has no room left to save your progress. Anything you do from now on will be lost when you leave.",
  newer: "A newer version of this page saved your progress. It stays as it is, and nothing new is saved.",
  missing: "This part of the page could not be loaded. Check your connection and try again, or reload the page.",
  run: "This browser has no room left to save the lab. It will be lost when you leave.",
  update: "There is a new version of this course.",
};

// Whether there was no room to save the lab's session.
let isSessionUnsaved = false;
document.addEventListener("raft-lab:unkept", () => {
  isSessionUnsaved = true;
  showNote();
});

/** Changes to the next release, once it is there. @type {(() => void) | null} */
let changeRelease = null;
keepCourse((change) => {
  changeRelease = change;
  showNote();
});

/** What a note offers: the label of its button, and what that does. @type {Record<string, [string, () => void]>} */
const WAYS = {
  update: ["Use it now", () => changeRelease?.()],
  run: ["Save as a file", () => document.dispatchEvent(new Event("raft-lab:save"))],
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
    const close = element("button", { type: "button", className: "link" }, "Close");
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
  if (status.textContent !== NOTES[name]) status.textContent = NOTES[name];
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
  // Opening somebody's link only to look does not change the reader's own place.
  const save = () => {
    if (!cameByLink || hasActed) progress.saveLastPlace(id, current);
  };
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) save();
  });
  addEventListener("pagehide", save);
}

function showAnswers() {
  if (!data) return;
  const { answers } = progress.lesson(data.id);
  for (const field of all(QUESTION)) {
    const chosen = answers[questionOf(field)?.id ?? ""];
    if (chosen !== undefined) showAnswer(field, chosen);
  }
}

function showAll() {
  showAnswers();
  showProgress();
}

function start() {
  showAnswers();
  if (data) {
    const lesson = data;
    listenForAnswers(lesson);
    new MutationObserver(() => saveGoals(lesson)).observe(find(".lesson"), { attributeFilter: ["data-reached", "data-own"] });
    savePlace(lesson.id);
    document.addEventListener("raft-lab:run", (event) => {
      const { goal, run } = /** @type {CustomEvent} */ (event).detail;
      progress.saveRun(lesson, goal, run);
    });
  }
  showProgress();
  progress.onChangeElsewhere(showProgress);
}

// The theme, which theme.js has set before the first paint.

const prefersDark = matchMedia("(prefers-color-scheme: dark)");
const isDark = () => (root.dataset.theme ? root.dataset.theme === "dark" : prefersDark.matches);

/** @param {HTMLElement} button */
function nameTheme(button) {
  const name = isDark() ? "Light theme" : "Dark theme";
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
    document.dispatchEvent(new Event("raft-lab:theme"));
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

for (const hop of all("[data-hop]")) {
  hop.addEventListener("click", () => {
    // On a narrow screen the terminal is behind its tab.
    const places = ["terminal-line", "tab-terminal", "lab"].map((id) => document.getElementById(id));
    places.find((place) => place)?.focus();
  });
}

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
