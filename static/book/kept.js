// The box below the text where a reader hands in, exports, imports and resets progress. Loaded when it is opened.

import { ask } from "./dialog.js";
import { all, element, find } from "./dom.js";
import * as progress from "./progress.js";
import { stopSaving } from "./sessions.js";
import { save } from "./share.js";
import { t } from "./words.js";
import { handIn } from "./work.js";

/**
 * @param {string} name
 * @param {() => void} act
 * @param {string} className
 */
function button(name, act, className = "button") {
  const made = element("button", { type: "button", className }, name);
  made.addEventListener("click", act);
  return made;
}

/**
 * Fills the box below the text.
 * @param {HTMLElement} box
 * @param {() => void} onChange Called when progress has changed.
 */
export function fill(box, onChange) {
  const here = box.dataset.kept;
  const status = element("p", { className: "kept-said", role: "status" });
  const begun = element("ul", { className: "kept-lessons" });

  /**
   * @param {string} [id]
   * @param {string} [title]
   */
  async function reset(id, title = "") {
    const [name, text] = id
      ? [t("progress-reset-one-question", { title }), t("progress-reset-one-warning")]
      : [t("progress-reset-all-question"), t("progress-reset-all-warning")];
    if (!(await ask(name, text, t("progress-reset")))) return;
    progress.reset(id);
    if (here) {
      // The lab would save its run once more as the page unloads.
      stopSaving();
      location.reload();
      return;
    }
    onChange();
    listBegun();
    status.textContent = id ? t("progress-reset-one-done", { title }) : t("progress-reset-all-done");
  }

  // On the home page each lesson that was begun can be reset by itself.
  function listBegun() {
    if (here) return;
    const ids = Object.keys(progress.read().lessons);
    const rows = all(".lessons [data-lesson]").filter(({ dataset }) => ids.includes(dataset.lesson ?? ""));
    begun.replaceChildren(
      ...rows.map((row) => {
        const title = find("a", row).textContent ?? "";
        const way = button(t("progress-reset"), () => reset(row.dataset.lesson, title), "link");
        way.ariaLabel = t("progress-reset-named", { title });
        const steps = find("[data-steps]", row).textContent ?? "";
        return element("li", {}, element("span", {}, title), element("span", {}, steps), way);
      }),
    );
  }

  function chooseFile() {
    const input = element("input", { type: "file", accept: ".json,application/json" });
    input.addEventListener("change", async () => {
      const file = input.files?.[0];
      if (!file) return;
      try {
        const count = await progress.importFile(file);
        onChange();
        listBegun();
        status.textContent = t("progress-imported", { count, file: file.name });
      } catch (error) {
        status.textContent = t("progress-not-imported", { file: file.name, reason: /** @type {Error} */ (error).message });
      }
    });
    input.click();
  }

  const ways = [
    button(t("progress-hand-in"), handIn),
    button(t("progress-export"), () => save("raft-lab-progress.json", progress.exported())),
    button(t("progress-import"), chooseFile),
    ...(here ? [button(t("progress-reset-this"), () => reset(here, find("main h1").textContent ?? ""))] : []),
    button(t("progress-reset-all"), () => reset()),
  ];
  listBegun();
  box.append(begun, element("p", { className: "kept-ways" }, ...ways), status);
}
