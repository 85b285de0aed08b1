// The box below the text where a reader hands in, exports, imports and resets progress. Loaded when it is opened.

import { ask } from "./dialog.js";
import { all, element, find } from "./dom.js";
import * as progress from "./progress.js";
import { save } from "./share.js";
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

/** @param {number} count */
const lessons = (count) => (count === 1 ? "1 lesson" : `${count} lessons`);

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
  async function reset(id, title) {
    const [name, text] = id
      ? [`Reset “${title}”?`, "This permanently deletes its goals, answers and run."]
      : ["Reset all lessons?", "This permanently deletes your goals, answers and runs in all lessons. You can export them first."];
    if (!(await ask(name, text, "Reset"))) return;
    progress.reset(id);
    if (here) {
      // The lab would save its run once more as the page unloads.
      if (globalThis.raftLab) raftLab.keep = () => {};
      location.reload();
      return;
    }
    onChange();
    listBegun();
    status.textContent = id ? `“${title}” was reset.` : "All lessons were reset.";
  }

  // On the home page each lesson that was begun can be reset by itself.
  function listBegun() {
    if (here) return;
    const ids = Object.keys(progress.read().lessons);
    const rows = all(".lessons [data-lesson]").filter(({ dataset }) => ids.includes(dataset.lesson ?? ""));
    begun.replaceChildren(
      ...rows.map((row) => {
        const title = find("a", row).textContent ?? "";
        const way = button("Reset", () => reset(row.dataset.lesson, title), "link");
        way.ariaLabel = `Reset ${title}`;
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
        status.textContent = `Imported ${lessons(count)} from ${file.name}. What was reached here stays reached.`;
      } catch (error) {
        status.textContent = `Nothing was imported from ${file.name}: ${/** @type {Error} */ (error).message}.`;
      }
    });
    input.click();
  }

  const ways = [
    button("Hand in my work", handIn),
    button("Export as a file", () => save("raft-lab-progress.json", progress.exported())),
    button("Import a file", chooseFile),
    ...(here ? [button("Reset this lesson", () => reset(here, find("main h1").textContent ?? ""))] : []),
    button("Reset all lessons", () => reset()),
  ];
  listBegun();
  box.append(begun, element("p", { className: "kept-ways" }, ...ways), status);
}
