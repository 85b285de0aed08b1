// Loads the program of widgets and charts (src/widgets/) when the first widget comes near or the charts are opened.
// Until then, and if that program crashes, each widget shows its plain text.

import { all, find } from "./dom.js";
import { loadWords } from "./words.js";

/** @typedef {{ default(options: object): Promise<unknown>, widget(name: string, place: HTMLElement): boolean }} WidgetProgram */

const widgetLink = /** @type {HTMLLinkElement | null} */ (document.querySelector("link[rel=widgets]"));
/** The program of the widgets, once it is asked for. @type {Promise<WidgetProgram> | null} */
let widgetProgram = null;
/** The plain text of each widget. @type {WeakMap<HTMLElement, ChildNode[]>} */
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

/**
 * Creates the widget that a section names.
 * @param {HTMLElement} section
 */
export async function makeWidget(section) {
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
  // The next Tab moves into the widget.
  if (section === document.activeElement) section.tabIndex = -1;
  else section.removeAttribute("tabindex");
}

/**
 * Restores the plain texts, and stops using the widgets' program. The lab is a separate program and keeps running.
 * @param {unknown} error
 */
export function breakWidgets(error) {
  for (const section of all("[data-widget][data-state=made]")) {
    find(".widget-body", section).replaceChildren(...(plainTexts.get(section) ?? []));
    section.dataset.state = "plain";
  }
  widgetProgram = Promise.reject(error);
  widgetProgram.catch(() => {});
  console.warn("Widgets and charts can’t be shown:", error);
}

/** Creates each widget of the text when it comes near. */
export function watchWidgets() {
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
    // Until the widget is loaded, Tab stops at its section, so that keyboard users don't skip it.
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
