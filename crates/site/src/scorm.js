// The start page of a SCORM package: reports the goals that the reader reaches in its frame to the learning platform.
//
// The course and this page communicate only through the frame's element. `data-reader` separates readers who share a
// computer (`storage.js`). `data-progress` has the progress that the platform stored, and the event `raft-lab:progress`
// reports new progress (`progress.js`).

/**
 * @type {{
 *   version: "1.2" | "2004", goals: { lesson: string, goal: string, key: string }[],
 *   words: { notSaved: string, unreachable: string },
 * }}
 */
const { version, goals, words } = JSON.parse(document.getElementById("course")?.textContent ?? "");
const frame = /** @type {HTMLIFrameElement} */ (document.querySelector("iframe"));
const note = /** @type {HTMLElement} */ (document.querySelector("[role=alert]"));

const is2004 = version === "2004";
const NAMES = is2004
  ? { api: "API_1484_11", calls: "", end: "Terminate", core: "cmi", reader: "learner_id", place: "location", status: "completion_status" }
  : { api: "API", calls: "LMS", end: "Finish", core: "cmi.core", reader: "student_id", place: "lesson_location", status: "lesson_status" };

/**
 * Finds the platform's API in this window or in one of its parents.
 * @param {Window | null | undefined} from
 * @returns {Record<string, (...given: string[]) => unknown> | undefined}
 */
function findApi(from) {
  for (let at = from; at; at = at === at.parent ? null : at.parent) {
    try {
      const found = Reflect.get(at, NAMES.api);
      if (found) return found;
    } catch {
      // A window of another origin.
    }
  }
  return undefined;
}

const api = findApi(window) ?? findApi(top?.opener);
const call = (/** @type {string} */ name, /** @type {string[]} */ ...given) => String(api?.[NAMES.calls + name](...given) ?? "");
const get = (/** @type {string} */ name) => call("GetValue", name);
const set = (/** @type {string} */ name, /** @type {string | number} */ value) => call("SetValue", name, String(value));

/** The keys of the goals that are reached. They stay reached even if the reader resets a lesson. @type {Set<string>} */
const reached = new Set();
/** The IDs of the platform's objectives, in its order. @type {string[]} */
const objectives = [];
let isSaved = true;

/** Reports these goals, and the result of the whole course. @param {typeof goals} changed */
function report(changed) {
  for (const { lesson, goal, key } of changed) {
    const id = encodeURI(`${lesson}.${goal}`);
    if (!objectives.includes(id)) set(`cmi.objectives.${objectives.push(id) - 1}.id`, id);
    const objective = `cmi.objectives.${objectives.indexOf(id)}`;
    set(`${objective}.${is2004 ? "completion_status" : "status"}`, reached.has(key) ? "completed" : "incomplete");
    if (is2004 && reached.has(key)) set(`${objective}.success_status`, "passed");
  }
  const share = reached.size / goals.length;
  set(`${NAMES.core}.score.min`, 0);
  set(`${NAMES.core}.score.max`, 100);
  set(`${NAMES.core}.score.raw`, Math.floor((100 * reached.size) / goals.length));
  set(`${NAMES.core}.${NAMES.status}`, share === 1 ? "completed" : "incomplete");
  if (is2004) for (const name of ["score.scaled", "progress_measure"]) set(`cmi.${name}`, share.toFixed(4));
  if (is2004 && share === 1) set("cmi.success_status", "passed");
  set("cmi.suspend_data", [...reached].join(" "));
  commit();
}

function commit() {
  const seconds = Math.round(performance.now() / 1000);
  const clock = [seconds / 3600, (seconds / 60) % 60, seconds % 60].map((part) => String(Math.floor(part)).padStart(2, "0"));
  set(`${NAMES.core}.session_time`, is2004 ? `PT${seconds}S` : clock.join(":"));
  isSaved = call("Commit", "") === "true";
  note.textContent = isSaved ? "" : words.notSaved;
}

/** Reads the reader's progress from the platform, and returns the page to continue on. */
function resume() {
  const isFirst = get(`${NAMES.core}.entry`) === "ab-initio";
  const keys = isFirst ? [] : get("cmi.suspend_data").split(" ");
  /** @type {Record<string, { goals: string[], done: boolean }>} */
  const lessons = Object.create(null);
  for (const { lesson, goal, key } of goals) {
    const entry = (lessons[lesson] ??= { goals: [], done: true });
    entry.done &&= keys.includes(key);
    if (!keys.includes(key)) continue;
    entry.goals.push(goal);
    reached.add(key);
  }
  const begun = Object.entries(lessons).filter(([, lesson]) => lesson.goals.length > 0);
  frame.dataset.progress = JSON.stringify({ lessons: Object.fromEntries(begun) });
  frame.dataset.reader = get(`${NAMES.core}.${NAMES.reader}`);
  const count = Number(get("cmi.objectives._count"));
  for (let place = 0; place < count; place += 1) objectives.push(get(`cmi.objectives.${place}.id`));
  const last = isFirst ? "" : get(`${NAMES.core}.${NAMES.place}`);
  return last in lessons ? last : "index";
}

function follow() {
  frame.addEventListener("raft-lab:progress", (event) => {
    const { lessons } = /** @type {CustomEvent} */ (event).detail;
    const fresh = goals.filter(({ lesson, goal, key }) => !reached.has(key) && lessons[lesson]?.goals?.includes(goal));
    for (const { key } of fresh) reached.add(key);
    if (fresh.length > 0) report(fresh);
  });
  frame.addEventListener("load", () => {
    const page = frame.contentDocument;
    set(`${NAMES.core}.${NAMES.place}`, /([\w-]+)\.html$/.exec(page?.location.pathname ?? "")?.[1] ?? "index");
    commit();
    // Most other sites refuse to be shown in a frame.
    for (const link of page?.links ?? []) if (link.origin !== location.origin) link.target = "_blank";
  });
  setInterval(() => isSaved || commit(), 15_000);
  addEventListener("pagehide", () => {
    commit();
    call(NAMES.end, "");
  }, { once: true });
}

if (call("Initialize", "") === "true") {
  const page = resume();
  // Otherwise the platform starts a new attempt at the next visit.
  set(`${NAMES.core}.exit`, "suspend");
  report(goals);
  follow();
  frame.src = `${page}.html`;
} else {
  note.textContent = words.unreachable;
  frame.src = "index.html";
}
