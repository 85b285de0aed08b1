// Opens the site's address for problem reports, with the details that help to reproduce a problem.

import { ask } from "./dialog.js";
import { address, save } from "./share.js";
import { t } from "./words.js";

// Longer addresses are cut by some hosts.
const ADDRESS_MAX = 6000;

/**
 * The report's line about the session: a link, or the name of a saved file if the link would be too long.
 * @param {string} session
 * @param {string} place
 */
async function attached(session, place) {
  const link = await address(session, place).catch(() => "");
  if (link && link.length < ADDRESS_MAX) return t("report-lab", { link });
  const file = "raft-lab-problem.lab";
  save(file, session);
  return t("report-lab-file", { file });
}

/**
 * @param {HTMLAnchorElement} link
 * @param {string} place The name of this page in links.
 */
export async function report(link, place) {
  const lines = [
    t("report-page", { page: place }),
    t("report-release", { release: link.dataset.report ?? "" }),
    t("report-browser", { browser: navigator.userAgent }),
  ];
  const session = globalThis.raftLab?.kept(place);
  if (session && (await ask(t("report-attach-title"), t("report-attach-text"), t("report-attach"), t("report-leave-out")))) {
    lines.push(await attached(session, place));
  }
  const body = encodeURIComponent(`\n\n${lines.join("\n")}`);
  const url = `${link.href}${link.href.includes("?") ? "&" : "?"}body=${body}`;
  if (!window.open(url, "_blank", "noopener")) link.focus();
}
