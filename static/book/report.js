// Opens the place for problems that the site's owner has named, with what helps to reproduce one.

import { ask } from "./dialog.js";
import { address, save } from "./share.js";

// Longer addresses are cut by some hosts.
const ADDRESS_MAX = 6000;

/**
 * What the reader did in the lab: a link to it, or a file if it is too long for one.
 * @param {string} session
 * @param {string} place
 */
async function attached(session, place) {
  const link = await address(session, place).catch(() => "");
  if (link && link.length < ADDRESS_MAX) return link;
  save("raft-lab-problem.lab", session);
  return "please attach the file raft-lab-problem.lab, which was just saved";
}

/**
 * @param {HTMLAnchorElement} link
 * @param {string} place The name of this page in links.
 */
export async function report(link, place) {
  const lines = [`Page: ${place}`, `Release: ${link.dataset.report}`, `Browser: ${navigator.userAgent}`];
  const session = globalThis.raftLab?.kept(place);
  const question = "The report can have a link to what you did in this lab, with every line that you typed.";
  if (session && (await ask("Attach your lab?", question, "Attach it", "Leave it out"))) {
    lines.push(`Lab: ${await attached(session, place)}`);
  }
  const body = encodeURIComponent(`\n\n${lines.join("\n")}`);
  const url = `${link.href}${link.href.includes("?") ? "&" : "?"}body=${body}`;
  if (!window.open(url, "_blank", "noopener")) link.focus();
}
