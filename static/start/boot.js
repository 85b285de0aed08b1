// Starts the page's WebAssembly, and is what is left when that stops.
//
// The content policy forbids inline scripts, so this file replaces the loader that Trunk would write into the HTML. It
// also keeps the text of every session in JavaScript: after a panic, a trap or a lack of memory the program cannot be
// asked any more, and the reader must still see what broke and the script that led there.

import { all, element, find } from "./dom.js";
import { renew } from "./release.js";
import * as browser from "./storage.js";
import { loadWords, wordsAddress } from "./words.js";

const root = document.documentElement;
const SESSION = "session:";
// An embedded lab saves nothing: its address says how it begins, and there may be several on one page.
const isEmbedded = document.body.dataset.view === "embed";

// Storage may be forbidden (private windows, embedding pages, policies): then nothing is saved, and all else works.
const storage = {
  /** @param {string} name */
  get(name) {
    try {
      return isEmbedded ? null : browser.get(name);
    } catch {
      return null;
    }
  },
  /**
   * Returns whether the text is saved.
   * @param {string} name
   * @param {string} text
   */
  set(name, text) {
    try {
      if (!isEmbedded) browser.set(name, text);
      return true;
    } catch {
      return false;
    }
  },
  /** @param {string} name */
  remove(name) {
    try {
      browser.remove(name);
    } catch {
      // Forbidden: then nothing was saved either.
    }
  },
};

/** The sessions of this page by id: each the script that leads to where it is. @type {Map<string, string>} */
const sessions = new Map();
/** The saved text of each session when this page last read or wrote it. @type {Map<string, string>} */
const stored = new Map();

/** @type {RaftLab} */
const raftLab = {
  /// Saves the script of session `id`, and remembers it for the day the program breaks. If only time has passed since
  /// the last call (`acted` is false), what another tab has saved meanwhile stays.
  keep(id, text, acted = true) {
    sessions.set(id, text);
    if (!acted && storage.get(SESSION + id) !== (stored.get(id) ?? null)) return;
    if (storage.set(SESSION + id, text)) stored.set(id, text);
    else raftLab.unkept();
  },
  /// Tells the reader that there is no room for the session.
  unkept() {
    document.dispatchEvent(new Event("raft-lab:unkept"));
  },
  /// Passes the run that reached a goal to `book.js`.
  keepRun(goal, session, lines, played) {
    document.dispatchEvent(new CustomEvent("raft-lab:run", { detail: { goal, run: { session, lines, played } } }));
  },
  /// Remembers a script as `keep` does, without saving it.
  note(id, text) {
    sessions.set(id, text);
  },
  /// The script of session `id` as it was last saved, or null.
  kept(id) {
    const text = storage.get(SESSION + id);
    if (text === null) return sessions.get(id) ?? null;
    sessions.set(id, text);
    stored.set(id, text);
    return text;
  },
  /// Puts a session aside that cannot be opened, so that the next one does not overwrite it.
  putAside(id) {
    const text = storage.get(SESSION + id);
    if (text === null) return;
    raftLab.forget(id);
    // There may be no room for both at once.
    if (!storage.set(`${SESSION + id}:damaged`, text)) storage.set(SESSION + id, text);
  },
  /// Deletes session `id`.
  forget(id) {
    sessions.delete(id);
    stored.delete(id);
    storage.remove(SESSION + id);
  },
  /// Saves a small fact, such as the size of a panel.
  keepFact: (name, value) => void storage.set(name, value),
  /// A fact that was saved, or null.
  keptFact: (name) => storage.get(name),
  /// Calls a function of `static/shared/share.js`, which is loaded for it.
  share(name, ...given) {
    loadShare().then(
      (share) => /** @type {Record<string, Function>} */ (/** @type {unknown} */ (share))[name](...given),
      () => document.dispatchEvent(new Event("raft-lab:missing")),
    );
  },
  /// Makes the widget in this place, once the program of widgets and charts is loaded.
  widget: makeWidget,
  /// Tells the page around an embedded lab what happened (`static/embed/embed.js`).
  tellHost(what, message) {
    dispatchEvent(new CustomEvent("raft-lab:told", { detail: { what, message } }));
  },
  /// Tells widgets and charts that the session has changed.
  news() {
    document.dispatchEvent(new Event("raft-lab:news"));
  },
  /// The link that opened the page: its fragment, and the text in it or null.
  linked: null,
  /// Called by the program's panic hook; the trap that follows says nothing new.
  panic(message) {
    showBroken("The simulator stopped: this is a bug in the lab, not something you did.", message);
  },
};
globalThis.raftLab = raftLab;

const loadShare = () => import("./share.js");

/**
 * The panel that shows what broke. Everything is set as text, never as markup: a script may hold anything a reader typed.
 * @param {string} title
 * @param {string} message
 */
function brokenPanel(title, message) {
  const text = [...sessions].map(([id, script]) => `# ${id}\n${script}`).join("\n\n");
  const script = element("pre", { className: "broken-script", tabIndex: 0 }, text);
  const copy = element("button", { type: "button" }, "Copy");
  copy.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(`${title}\n${message}\n${navigator.userAgent}\n\n${text}`);
      copy.textContent = "Copied";
    } catch {
      getSelection()?.selectAllChildren(script);
      copy.textContent = "It’s selected: copy it from here";
    }
  });
  const again = element("button", { type: "button" }, "Start again with this script");
  again.addEventListener("click", () => location.reload());
  const afresh = element("button", { type: "button" }, "Start afresh");
  afresh.addEventListener("click", () => {
    for (const id of [...sessions.keys()]) raftLab.forget(id);
    // A link may carry the very state that broke.
    history.replaceState(null, "", location.pathname + location.search);
    location.reload();
  });
  const hasScript = text !== "";
  if (!hasScript) again.textContent = "Try again";
  return element(
    "section",
    { className: "broken", tabIndex: -1, role: "alert" },
    element("h2", {}, title),
    element("p", { className: "broken-message" }, message),
    element("p", {}, hasScript ? "To reproduce the problem, use this seed and script:" : "You can still read the text below."),
    ...(hasScript ? [script] : []),
    element(
      "p",
      { className: "broken-actions" },
      ...(hasScript ? [copy, " "] : []),
      // An embedded lab has saved nothing to go on with.
      ...(isEmbedded && hasScript ? [] : [again, " "]),
      ...(hasScript ? [afresh] : []),
    ),
  );
}

/**
 * Shows what broke above everything else, once, and keeps the page from calling the broken program again.
 * @param {string} title
 * @param {unknown} message
 */
function showBroken(title, message) {
  if (root.dataset.lab === "broken") return;
  root.dataset.lab = "broken";
  globalThis.requestAnimationFrame = () => 0;
  for (const island of all("body [data-lab]")) island.inert = true;
  for (const note of all(".first-picture-time")) note.textContent = "The simulator isn’t running.";
  const panel = brokenPanel(title, String(message));
  document.body.prepend(panel);
  panel.focus();
}

// Widgets in the prose, and the charts in their panel, are a program of their own (src/widgets/). It is loaded when the
// first of their places comes near or is opened. Until then, and if that program breaks, each place has its plain text.

/** @typedef {{ default(options: object): Promise<unknown>, widget(name: string, place: HTMLElement): boolean }} WidgetProgram */

const widgetLink = /** @type {HTMLLinkElement | null} */ (document.querySelector("link[rel=widgets]"));
/** The program of the widgets, once it is asked for. @type {Promise<WidgetProgram> | null} */
let widgetProgram = null;
/** The plain text of each place. @type {WeakMap<HTMLElement, ChildNode[]>} */
const plainTexts = new WeakMap();

/** @param {HTMLLinkElement} link */
function loadWidgets(link) {
  const load = async () => {
    const program = /** @type {WidgetProgram} */ (await import(link.href));
    const module_or_path = new URL(link.dataset.program ?? "", document.baseURI);
    await Promise.all([program.default({ module_or_path }), loadWords("widgets")]);
    return program;
  };
  widgetProgram ??= load();
  return widgetProgram;
}

/** @param {HTMLElement} section */
async function makeWidget(section) {
  if (section.dataset.state) return;
  section.dataset.state = "coming";
  const place = find(".widget-body", section);
  const plain = [...place.childNodes];
  let isMade = false;
  try {
    const program = widgetLink && (await loadWidgets(widgetLink));
    // A panel may have been closed meanwhile.
    isMade = section.isConnected && program?.widget(section.dataset.widget ?? "", place) === true;
    if (isMade) plainTexts.set(section, plain);
  } catch (error) {
    breakWidgets(error);
  }
  section.dataset.state = isMade ? "made" : "plain";
  // Tab goes on into it from here.
  if (section === document.activeElement) section.tabIndex = -1;
  else section.removeAttribute("tabindex");
}

/**
 * Brings the plain texts back, and leaves the widgets' program alone. The lab is another program and goes on.
 * @param {unknown} error
 */
function breakWidgets(error) {
  for (const section of all("[data-widget][data-state=made]")) {
    find(".widget-body", section).replaceChildren(...(plainTexts.get(section) ?? []));
    section.dataset.state = "plain";
  }
  widgetProgram = Promise.reject(error);
  widgetProgram.catch(() => {});
  console.warn("Widgets and charts can’t be shown:", error);
}

function watchWidgets() {
  const sections = all("[data-widget]");
  if (!widgetLink) sections.forEach(makeWidget);
  const near = new IntersectionObserver(
    (entries) => {
      for (const { isIntersecting, target } of entries) {
        if (!isIntersecting) continue;
        near.unobserve(target);
        makeWidget(/** @type {HTMLElement} */ (target));
      }
    },
    { rootMargin: "800px 0px" },
  );
  for (const section of sections) {
    near.observe(section);
    // Until the widget is there, Tab stops at its place, so that nobody misses it.
    section.tabIndex = 0;
  }
  // Tab moves through a text faster than widgets nearby can be loaded.
  const onKey = (/** @type {KeyboardEvent} */ { key }) => {
    if (key !== "Tab") return;
    removeEventListener("keydown", onKey);
    sections.forEach(makeWidget);
  };
  addEventListener("keydown", onKey);
}

/**
 * Handles an error that nobody caught. After a trap (unreachable code, memory that cannot grow) or a stack overflow the
 * program is in an unknown state. Any other error is a script's own, and the program goes on.
 * @param {unknown} error
 */
function onError(error) {
  const program = widgetLink?.dataset.program?.replace("./", "");
  if (program && error instanceof Error && error.stack?.includes(program)) {
    breakWidgets(error);
  } else if (error instanceof WebAssembly.RuntimeError || error instanceof RangeError) {
    showBroken("The simulator crashed or ran out of memory.", error.message);
  }
}
addEventListener("error", (event) => onError(event.error));
addEventListener("unhandledrejection", (event) => onError(event.reason));

/**
 * Resolves once the text is on the screen, which starting the program would delay. A hidden tab paints nothing, and
 * some browsers do not tell: these need not wait long.
 * @returns {Promise<unknown>}
 */
function painted() {
  return new Promise((resolve) => {
    setTimeout(resolve, document.hidden ? 0 : 1000, null);
    try {
      new PerformanceObserver(resolve).observe({ type: "paint", buffered: true });
    } catch {
      resolve(null);
    }
  });
}

// The name of this page in links, and of its session in storage.
function pageName() {
  const view = document.body.dataset.view ?? "";
  return view === "lesson" ? /** @type {LessonData} */ (JSON.parse(find("#lesson").textContent)).id : view;
}

// Unpacks the link in the address, if there is one, before the program starts. A link that belongs to another page of
// the course is opened there.
async function followLink() {
  if (!isLink()) return;
  const { unpack, page } = await loadShare();
  const fragment = location.hash;
  const text = await unpack(fragment);
  raftLab.linked = { fragment, text };
  const place = /^# belongs to ([a-z0-9-]+)$/m.exec(text?.slice(text.lastIndexOf("\n# belongs to ")) ?? "")?.[1];
  if (!place || place === pageName() || isEmbedded) return;
  const other = page(place);
  const found = await fetch(other, { method: "HEAD" }).catch(() => null);
  if (found?.ok) {
    location.replace(other.href + fragment);
    // The page is being left: the program must not start any more.
    await new Promise((_resolve) => {});
  }
}

const isLink = () => /^#v\d/.test(location.hash);
addEventListener("hashchange", () => {
  if (isLink()) location.reload();
});

// Tells the program when another tab has changed the session of this page.
if (!isEmbedded) {
  browser.onChangeElsewhere((name) => {
    const id = pageName();
    if (name !== SESSION + id || !storage.get(name) || storage.get(name) === stored.get(id)) return;
    document.dispatchEvent(new Event("raft-lab:elsewhere"));
  });
}

for (const island of all("body [data-lab]")) {
  // If the connection is lost later, readers can still save the lab as a file.
  island.addEventListener("pointerdown", () => void loadShare().catch(() => {}), { once: true, passive: true });
}

/**
 * Resolves once the lab is on the screen. A page may have many frames, and those that nobody looks at cost nothing.
 * @returns {Promise<void>}
 */
function seen() {
  return new Promise((resolve) => {
    const watch = new IntersectionObserver((entries) => {
      if (!entries.some((entry) => entry.isIntersecting)) return;
      watch.disconnect();
      resolve();
    });
    watch.observe(find("#lab"));
  });
}

const programLink = /** @type {HTMLLinkElement} */ (find("link[rel=program]"));
const programScript = new URL(programLink.dataset.script ?? "", document.baseURI).href;

async function start() {
  if (typeof WebAssembly !== "object") throw new Error("this browser doesn’t support WebAssembly");
  if (isEmbedded) await seen();
  root.dataset.lab = "loading";
  const program = fetch(programLink.href, { priority: "low" });
  // Awaited below; until then its failure must not count as one that nobody handles.
  program.catch(() => {});
  const script = import(programScript);
  const [module] = await Promise.all([script, loadWords("lab"), followLink(), painted()]);
  await module.default({ module_or_path: program });
  // For the tests: a run must have the same trace here and natively.
  if (module.traceHash) raftLab.traceHash = module.traceHash;
  if (root.dataset.lab !== "broken") root.dataset.lab = "ready";
}

root.dataset.lab = "unseen";
try {
  await start();
} catch (error) {
  if (error instanceof WebAssembly.RuntimeError) onError(error);
  else if (!(await renew(programLink.href)) && !(await renew(programScript)) && !(await renew(wordsAddress("lab")))) {
    showBroken("The simulator could not be loaded.", error instanceof Error ? error.message : error);
  }
  console.error(error);
}
// Widgets come after the cluster, which their program would hold up over a slow network. In a task of its own, since
// the start of the lab is a long one.
if (!isEmbedded) setTimeout(watchWidgets);
