// The boundary between the page's scripts and its WebAssembly programs. `src/platform/host.rs` is the other side, and
// `globals.d.ts` has the types.
//
// The programs call the global `raftLab`. Scripts call the lab through `program`, and subscribe to `reports`.

import * as deferred from "./deferred.js";
import * as sessions from "./sessions.js";

/**
 * A list of listeners. Their exceptions are caught, because an exception must never unwind through the lab's program.
 * @template [Detail=void]
 */
class Signal {
  /** @type {((detail: Detail) => void)[]} */
  #listeners = [];

  /** @param {(detail: Detail) => void} listener */
  listen(listener) {
    this.#listeners.push(listener);
  }

  /** @param {Detail} detail */
  send(detail) {
    for (const listener of this.#listeners) {
      try {
        listener(detail);
      } catch (error) {
        reportError(error);
      }
    }
  }
}

/** What the lab reports to the page's scripts. */
export const reports = {
  /** The state of the lesson's goals has changed. @type {Signal<GoalReport>} */
  goals: new Signal(),
  /** Another cluster was opened. @type {Signal<OpenCase>} */
  openCase: new Signal(),
  /** The chosen goal has got further, or has a near miss. @type {Signal<Coaching>} */
  coaching: new Signal(),
  /** A run has reached a goal. @type {Signal<{ goal: string, run: Run }>} */
  run: new Signal(),
  /** There is no room to save the session. @type {Signal} */
  noRoom: new Signal(),
  /** A script that loads on demand couldn't be loaded. @type {Signal} */
  scriptMissing: new Signal(),
  /** The program has panicked with this message. @type {Signal<string>} */
  panic: new Signal(),
  /** The program needs its deferred part, which couldn't be loaded. @type {Signal<unknown>} */
  notLoaded: new Signal(),
};
/** @type {Signal} */
const news = new Signal();
const theme = new EventTarget();

/** The lab's program, or null while it isn't running. @type {Program | null} */
export let program = null;

/** The cluster that was reported last, for scripts that load later. @type {OpenCase | null} */
export let openCase = null;

/** Stops all calls to a program that has crashed. */
export function disconnect() {
  program = null;
}

/** The link that opened the page, and its unpacked text. `boot.js` fills it in before the program starts. */
export const link = { fragment: /** @type {string | null} */ (null), text: /** @type {string | null} */ (null) };

export const loadShare = () => import("./share.js");
export const loadWidgetLoader = () => import("./widget-loader.js");

const onMissing = () => reports.scriptMissing.send();
/** @param {(share: typeof import("./share.js")) => unknown} use */
const withShare = (use) => void loadShare().then(use, onMissing);

/**
 * Wraps a function of the widgets' program. If it throws, the widgets stop and the lab keeps running.
 * @template {unknown[]} Args
 * @param {(...args: Args) => void} call
 * @returns {(...args: Args) => void}
 */
function inWidgets(call) {
  return (...args) => {
    try {
      call(...args);
    } catch (error) {
      loadWidgetLoader().then((loader) => loader.breakWidgets(error));
    }
  };
}

const resumeLink = () => document.querySelector(".resume");

globalThis.raftLab = {
  connect(started) {
    program = started;
  },
  panic: (message) => reports.panic.send(message),
  loadDeferred() {
    try {
      deferred.loadNow();
    } catch (error) {
      reports.notLoaded.send(error);
      // The program can't continue, so this exception has to unwind through it.
      throw error;
    }
  },

  keep(id, text, hasActed) {
    if (!sessions.save(id, text, hasActed)) reports.noRoom.send();
  },
  kept: sessions.read,
  sessionRestored: sessions.markRestored,
  sessionLinked: sessions.markLinked,
  sessionTooLong: () => reports.noRoom.send(),
  forgetSession: sessions.forget,
  setSessionAside: sessions.setAside,
  damagedSession: sessions.readDamaged,
  saveValue: sessions.writeValue,
  savedValue: sessions.readValue,

  reportGoals: (reached, own, lines) => reports.goals.send({ reached, own, lines }),
  reportCase: (name, swaps) => reports.openCase.send((openCase = { name, swaps })),
  reportCoaching: (goal, state, done, note) => reports.coaching.send({ goal, state, done, note }),
  reportRun: (goal, session, lines, played) => reports.run.send({ goal, run: { session, lines, played } }),
  focusGoal() {
    const summary = document.querySelector("[data-current] .hint summary") ?? document.querySelector(".goals summary");
    if (summary instanceof HTMLElement) summary.focus();
  },
  resumeAddress: () => resumeLink()?.getAttribute("href") ?? "",
  resumeLabel: () => resumeLink()?.textContent.trim() ?? "",

  linkFragment: () => link.fragment,
  linkText: () => link.text,
  copyText: (text, done) => withShare((share) => share.copy(text, done)),
  copyLink: (text, place, done) => withShare((share) => share.copyLink(text, place, done)),
  copyFrame: (text, done) => withShare((share) => share.copyFrame(text, done)),
  openInLab: (text, done) => withShare((share) => share.leave(text, done)),
  saveFile: (name, text) => withShare((share) => share.save(name, text)),
  chooseFile: (done) => withShare((share) => share.open(done)),

  embedOptions: () => globalThis.raftLabFrame?.options,
  frameReady: () => globalThis.raftLabFrame?.tell("ready", { message: "" }),
  frameGoalReached: () => globalThis.raftLabFrame?.tell("goal", { message: "" }),
  frameFailed: (message) => globalThis.raftLabFrame?.tell("error", { message }),

  makeWidget: (section) => void loadWidgetLoader().then((loader) => loader.makeWidget(section), onMissing),
  announceNews: () => news.send(),

  // The question is a view of the memory of the widgets' program, which may grow.
  ask: (question, reply) => program?.ask(question.slice(), inWidgets(reply)),
  act: (lines) => program?.act(lines),
  onNews: (listener) => news.listen(inWidgets(listener)),
  theme: () => theme,

  playLines: (lines) => program?.playLines(lines),
  themeChanged() {
    program?.themeChanged();
    theme.dispatchEvent(new Event("change"));
  },
};
