// A lesson's incidents: draws one, writes its details into the text, and takes the reader's diagnosis.
//
// `#incident=k3x9` is a seed, in base 36. Its remainder picks the kind, so that the address gives nothing away.

import { all, element, find } from "./dom.js";
import { isReached, show } from "./goals.js";
import { openCase, program, reports } from "./host.js";
import { t } from "./words.js";

const box = find("[data-incidents]");
const items = all("[data-goal]", box);
/** Each incident as its author wrote it. */
const written = items.map((item) => item.cloneNode(true));

/** @param {number} seed */
const open = (seed) => program?.openCase(`${items[seed % items.length].dataset.goal}~${seed}`);

/** Opens the incident in the address. Returns false if it has none. */
function openAddress() {
  const seed = parseInt(/^#incident=([0-9a-z]{1,8})$/.exec(location.hash)?.[1] ?? "", 36);
  if (!Number.isNaN(seed)) open(seed);
  return !Number.isNaN(seed);
}

/** A seed for another kind than the open one, and for one that isn't solved if there is any. */
function drawSeed() {
  const others = items.filter((item) => items.length === 1 || !item.dataset.case);
  const unsolved = others.filter((item) => !isReached(item.dataset.goal ?? ""));
  const kinds = unsolved.length > 0 ? unsolved : others;
  const below = (/** @type {number} */ count) => Math.floor(Math.random() * count);
  return (10_000 + below(100_000)) * items.length + items.indexOf(kinds[below(kinds.length)]);
}

/** @param {OpenCase} opened */
function showIncident({ name, swaps }) {
  const [id, seed] = name.split("~");
  const at = items.findIndex((item) => item.dataset.goal === id);
  if (at < 0) return;
  const item = items[at];
  item.replaceChildren(...written[at].cloneNode(true).childNodes);
  const drawn = new Map(swaps.flatMap((word, place) => (place % 2 === 0 ? [[word, swaps[place + 1]]] : [])));
  const swap = (/** @type {string} */ text) => text.replace(/[a-z0-9]+/gi, (word) => drawn.get(word) ?? word);
  const texts = document.createTreeWalker(item, NodeFilter.SHOW_TEXT);
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    if (!node.parentElement?.closest(".diagnose")) node.textContent = swap(node.textContent ?? "");
  }
  for (const button of all(".run-line", item)) {
    button.dataset.line = swap(button.dataset.line ?? "");
    button.ariaLabel = swap(button.ariaLabel ?? "");
  }
  find(".goal-text", item).append(element("strong", { className: "diagnosed" }, ` ${t("incident-repair")}`));
  if (seed && !/^#v\d/.test(location.hash)) history.replaceState(null, "", `#incident=${Number(seed).toString(36)}`);
  show();
}

/** Starts with an incident, unless the address or the saved lab has one. @param {OpenCase} opened */
function start(opened) {
  // Showing the saved incident changes the address.
  const isAsked = openAddress() || /^#(case=|v\d)/.test(location.hash);
  showIncident(opened);
  if (!isAsked && opened.name === "") open(drawSeed());
}

let hasStarted = openCase !== null;
if (openCase) start(openCase);
reports.openCase.listen((opened) => {
  if (hasStarted) return showIncident(opened);
  hasStarted = true;
  start(opened);
});
addEventListener("hashchange", openAddress);

find("[data-draw]", box).addEventListener("click", () => {
  location.hash = `incident=${drawSeed().toString(36)}`;
  box.scrollIntoView({ block: "nearest" });
});

box.addEventListener("submit", (event) => {
  event.preventDefault();
  const answer = new FormData(/** @type {HTMLFormElement} */ (event.target));
  program?.act(`diagnose ${answer.get("member")} ${answer.get("cause")}`);
});
