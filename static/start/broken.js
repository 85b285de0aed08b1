// The panel that appears when the lab's program has crashed or can't be loaded. It shows the error, and the script that
// led to it.

import { all, element } from "./dom.js";
import { disconnect } from "./host.js";
import * as sessions from "./sessions.js";
import { t } from "./words.js";

const root = document.documentElement;

/**
 * Builds the panel. Everything is set as text, never as markup, because a script may contain anything a reader typed.
 * @param {string} title
 * @param {string} message
 */
function brokenPanel(title, message) {
  const text = sessions.all().map(([id, script]) => `# ${id}\n${script}`).join("\n\n");
  const hasScript = text !== "";
  const script = element("pre", { className: "broken-script", tabIndex: 0 }, text);
  const copy = element("button", { type: "button" }, t("broken-copy"));
  copy.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(`${title}\n${message}\n${navigator.userAgent}\n\n${text}`);
      copy.textContent = t("broken-copied");
    } catch {
      getSelection()?.selectAllChildren(script);
      copy.textContent = t("broken-selected");
    }
  });
  const again = element("button", { type: "button" }, hasScript ? t("broken-replay") : t("broken-retry"));
  again.addEventListener("click", () => location.reload());
  const afresh = element("button", { type: "button" }, t("broken-start-afresh"));
  afresh.addEventListener("click", () => {
    for (const [id] of sessions.all()) sessions.forget(id);
    // A link may contain the very state that crashed.
    history.replaceState(null, "", location.pathname + location.search);
    location.reload();
  });
  return element(
    "section",
    { className: "broken", tabIndex: -1, role: "alert" },
    element("h2", {}, title),
    element("p", { className: "broken-message" }, message),
    element("p", {}, hasScript ? t("broken-reproduce") : t("broken-read-on")),
    ...(hasScript ? [script] : []),
    element(
      "p",
      { className: "broken-actions" },
      ...(hasScript ? [copy, " "] : []),
      // An embedded lab has no saved session to continue from.
      ...(sessions.isEmbedded && hasScript ? [] : [again, " "]),
      ...(hasScript ? [afresh] : []),
    ),
  );
}

/**
 * Shows the panel at the top of the page, once, and stops the page from calling the program again.
 * @param {string} title
 * @param {unknown} message
 */
export function showBroken(title, message) {
  if (root.dataset.lab === "broken") return;
  root.dataset.lab = "broken";
  disconnect();
  globalThis.requestAnimationFrame = () => 0;
  for (const island of all("body [data-lab]")) island.inert = true;
  for (const note of all(".first-picture-time")) note.textContent = t("broken-not-running");
  const panel = brokenPanel(title, String(message));
  document.body.prepend(panel);
  panel.focus();
}
