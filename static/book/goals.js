// The goals in a lesson's text: which are reached, which one the reader works on, its ticks and its near miss.
//
// The program judges them (`host.js`). `actions.js` has the buttons of a checklist, and `goal-bar.js` the bar.

import { foldKnownCommands, noteCommands } from "./actions.js";
import { all, element, find, targetOf } from "./dom.js";
import { showBar } from "./goal-bar.js";
import { program, reports } from "./host.js";
import * as progress from "./progress.js";
import { t } from "./words.js";

/** @type {LessonData} */
let lesson;
/** The goals that the current run has reached, once the lab has reported them. @type {string[] | undefined} */
let reachedNow;
/** The goal whose own cluster is open, or "". */
let openCase = "";
/** The goal that the reader has turned to last. */
let chosen = "";
/** The goal that the program was told about last. */
let current = "";
/** The goal whose explanation the reader hasn't dismissed yet. */
let unread = "";
/** @type {Coaching | undefined} */
let coaching;
/** Tells screen readers which goal was reached, and why. */
const news = element("p", { className: "hidden-text", role: "status" });

/** @param {string} id */
const itemOf = (id) => find(`[data-goal="${CSS.escape(id)}"]`);

/** Whether a goal was ever reached. @param {string} id */
export const isReached = (id) => progress.lesson(lesson.id).goals.includes(id) || reachedNow?.includes(id) === true;

/** The goal to work on: that of the open cluster, or else the next one from where the reader is. */
function nextGoal() {
  const from = Math.max(lesson.goals.findIndex(({ id }) => id === chosen), 0);
  const goals = [...lesson.goals.slice(from), ...lesson.goals];
  return openCase || (goals.find(({ id, kind }) => kind === "reach" && !isReached(id))?.id ?? "");
}

/** Shows the state of all goals. */
export function show() {
  const next = nextGoal();
  if (program && next !== current) program.chooseGoal((current = next));
  for (const { id, kind } of lesson.goals) {
    const item = itemOf(id);
    const state = id === next && coaching?.goal === id ? coaching : undefined;
    // An incident of a kind that was solved before must not give its cause away.
    const isDone = id === openCase && item.querySelector(".diagnose") ? reachedNow?.includes(id) === true : isReached(id);
    item.toggleAttribute("data-reached", isDone);
    item.toggleAttribute("data-current", id === next);
    item.toggleAttribute("data-broken", kind === "keep" && !isDone && reachedNow !== undefined && openCase === "");
    item.dataset.state = state?.state ?? "";
    for (const part of all(".goal-because, .goal-after", item)) part.hidden = !isDone && state?.state !== "misdiagnosed";
    for (const [at, action] of all(".actions > li", item).entries()) {
      action.toggleAttribute("data-done", isDone || at < (state?.done ?? 0));
    }
    showNote(item, isDone && !item.dataset.case ? undefined : state);
    if (isDone) showVerdicts(id, item);
  }
  showScores();
  find(".goals-done").hidden = !lesson.goals.every(({ id }) => isReached(id));
  if (reachedNow === undefined) return;
  showBar(next ? itemOf(next) : null, unread ? itemOf(unread) : null, () => {
    unread = "";
    show();
  });
}

/**
 * Shows a goal's near miss, with a button that starts it again.
 * @param {HTMLElement} item
 * @param {Coaching} [state]
 */
function showNote(item, state) {
  const place = find(".goal-note", item);
  const text = state?.note ?? "";
  // Screen readers announce every change.
  if ((place.dataset.text ?? "") === text) return;
  place.dataset.text = text;
  const pieces = text.split("`").map((piece, at) => (at % 2 === 0 ? piece : element("code", {}, piece)));
  const again = element("button", { type: "button", className: "link" }, t("goals-start-again"));
  again.dataset.again = "";
  place.replaceChildren(...(text ? [element("span", {}, ...pieces)] : []));
  if (text && state?.state !== "misdiagnosed") place.append(" ", again);
}

/**
 * Adds to a goal's explanation how the predictions about it came out.
 * @param {string} id
 * @param {HTMLElement} item
 */
function showVerdicts(id, item) {
  const { answers } = progress.lesson(lesson.id);
  for (const verdict of all(".verdict", item)) verdict.remove();
  for (const question of lesson.predictions.filter((it) => it.settled_by === id && it.id in answers)) {
    const [chosen, answer] = [answers[question.id], question.answer].map((at) => question.options[at]?.replaceAll("`", "") ?? "");
    const text = chosen === answer ? t("goals-predicted-right", { answer }) : t("goals-predicted-wrong", { chosen, answer });
    find(".goal-because", item).append(element("span", { className: "verdict" }, ` ${text}`));
  }
}

/** Shows the fewest lines that each goal took, in a lesson that counts them. */
function showScores() {
  const best = progress.lesson(lesson.id).lines ?? {};
  for (const place of all(".goal-score")) {
    const lines = best[/** @type {HTMLElement} */ (place.closest("[data-goal]")).dataset.goal ?? ""];
    place.hidden = lines === undefined;
    if (lines === undefined) continue;
    const par = Number(place.dataset.par);
    if (lines > par) place.textContent = t("score-above-par", { lines, par });
    else place.textContent = lines < par ? t("score-below-par", { lines }) : t("score-at-par", { lines });
  }
}

/**
 * Saves the reader's own goals. Returns whether there are any.
 * @param {GoalReport} report
 */
function save(report) {
  const { id, goals } = lesson;
  // Goals that came with a link or a file are shown, but are not this reader's progress.
  const now = report.own;
  const known = progress.lesson(id).goals;
  const isNew = (/** @type {Goal} */ goal) => reachedNow?.includes(goal.id) === false && (goal.id === openCase || !known.includes(goal.id));
  for (const goal of goals.filter((it) => it.kind === "reach" && now.includes(it.id) && isNew(it))) {
    unread = goal.id;
    if (goal.id === current) chosen = goal.id;
    news.textContent = t("goals-announcement", { because: find(".goal-because", itemOf(goal.id)).textContent });
    noteCommands(id, itemOf(goal.id));
  }
  reachedNow = report.reached;
  // A goal to keep true counts once everything else is reached.
  const isComplete = goals.every((goal) => known.includes(goal.id) || now.includes(goal.id));
  const counted = goals.filter((goal) => now.includes(goal.id) && (isComplete || goal.kind !== "keep")).map((goal) => goal.id);
  if (counted.length > 0) progress.reach(id, counted, isComplete);
  if (report.lines !== undefined && now.length === 1) progress.score(id, now[0], report.lines);
  foldKnownCommands();
  return counted.length > 0;
}

/** @param {OpenCase} opened */
function noteCase({ name }) {
  [openCase] = name.split("~");
  [unread, coaching] = ["", undefined];
  if (reachedNow !== undefined) reachedNow = [];
  for (const item of all("[data-case]")) delete item.dataset.case;
  for (const link of all("[data-turn] .own-cluster a")) {
    link.dataset.label ??= link.textContent;
    link.textContent = link.matches(`[href="#case=${CSS.escape(openCase)}"]`) ? t("goals-start-again") : link.dataset.label;
  }
  if (openCase) itemOf(openCase).dataset.case = name;
  else if (current && location.hash.startsWith("#case=")) history.replaceState(null, "", location.pathname + location.search);
}

/** Lets the reader choose a goal: by a click in it, or by scrolling to its box. */
function followReader() {
  const choose = (/** @type {HTMLElement | null | undefined} */ item) => {
    if (item?.dataset.goal === undefined || isReached(item.dataset.goal)) return;
    chosen = item.dataset.goal;
    show();
  };
  document.addEventListener("click", (event) => choose(targetOf(event)?.closest("[data-goal]")));
  /** @type {Set<Element>} */
  const inSight = new Set();
  const watch = new IntersectionObserver((changes) => {
    for (const { target, isIntersecting } of changes) inSight[isIntersecting ? "add" : "delete"](target);
    const open = [...inSight].flatMap((box) => all("[data-goal]:not([data-reached])", box));
    // A panel that opens or closes on a phone scrolls nothing, so only the text decides.
    if (!open.some((item) => "current" in item.dataset) && scrollY > 0) choose(open[0]);
  });
  for (const box of all("[data-goals]:not([data-turn])")) watch.observe(box);
}

/**
 * Starts following the lab's reports.
 * @param {LessonData} data
 * @param {(hasProgress: boolean) => void} onReport Gets whether the reader has reached a goal in this run.
 */
export function start(data, onReport) {
  lesson = data;
  find("#main").append(news);
  reports.openCase.listen(noteCase);
  reports.goals.listen((report) => onReport(save(report)));
  reports.coaching.listen((report) => {
    coaching = report;
    show();
  });
  followReader();
  foldKnownCommands();
}
