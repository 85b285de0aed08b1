// Decides what the first paint shows. Small and blocking on purpose.
const { dataset } = document.documentElement;
// Then the text can wait for answers. If a script is missing, all of it is shown. book.js writes `ready`.
dataset.scripts = "";
addEventListener("error", ({ target }) => target instanceof HTMLScriptElement && delete dataset.scripts, true);
try {
  const theme = localStorage.getItem("raft-lab:theme");
  if (theme === "light" || theme === "dark") dataset.theme = theme;
  // The page comes with a picture of a new session. A reader who opens a link or returns to a session sees that
  // session once it is loaded, and not the other picture first.
  const page = location.pathname.split("/").pop()?.replace(/\.html$/, "") || "index";
  const session = `:session:${page === "index" ? "home" : page}`;
  const isSaved = Object.keys(localStorage).some((key) => key.endsWith(session));
  if (isSaved || /^#v\d/.test(location.hash)) dataset.firstPicture = "hidden";
} catch {
  // Storage is forbidden: the system's theme applies, and nothing is saved.
}

// Everything else is asked for together once the text is on the screen: earlier it would hold the text up.
/** @param {object} properties */
const add = (properties, kind = "link") => document.head.append(Object.assign(document.createElement(kind), properties));
const links = (/** @type {string} */ which) =>
  /** @type {NodeListOf<HTMLLinkElement>} */ (document.querySelectorAll(`link[${which}]`));
function runScripts() {
  for (const { href } of links("data-module")) add({ type: "module", async: false, src: href }, "script");
}
let isLoading = false;
function load() {
  if (isLoading) return;
  isLoading = true;
  for (const { href } of links("rel=program")) {
    add({ rel: "preload", as: "fetch", crossOrigin: "anonymous", fetchPriority: "low", href });
  }
  for (const link of links("rel=later")) link.rel = "modulepreload";
  if (document.readyState === "loading") addEventListener("DOMContentLoaded", runScripts);
  else runScripts();
}
try {
  new PerformanceObserver(load).observe({ type: "paint", buffered: true });
} catch {
  // This browser doesn't tell.
}
// A hidden page paints nothing.
addEventListener("DOMContentLoaded", () => setTimeout(load, document.hidden ? 0 : 1000));
