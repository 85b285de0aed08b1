// A dialog that asks the reader to confirm something.

import { element } from "./dom.js";
import { t } from "./words.js";

/**
 * Asks the reader; resolves to whether they agreed.
 * @param {string} title
 * @param {string} text
 * @param {string} yes The label of the button that agrees.
 * @param {string} no
 * @returns {Promise<boolean>}
 */
export function ask(title, text, yes, no = t("dialog-cancel")) {
  const heading = element("h2", { id: "confirm-title" }, title);
  const cancel = element("button", { className: "button", value: "", autofocus: true }, no);
  const agree = element("button", { className: "button", value: "yes" }, yes);
  agree.dataset.kind = "first";
  const choices = element("p", { className: "confirm-ways" }, cancel, agree);
  const form = element("form", { method: "dialog" }, heading, element("p", {}, text), choices);
  const dialog = element("dialog", { className: "confirm" }, form);
  dialog.setAttribute("aria-labelledby", heading.id);
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) =>
    dialog.addEventListener("close", () => {
      dialog.remove();
      resolve(dialog.returnValue === "yes");
    }),
  );
}
