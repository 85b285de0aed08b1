// Highlights a node or key in the picture while the reader points at its name in the text.
//
// It finds the name under the pointer, so lessons need no mark-up for it.

const NODE = /(?<![\p{L}\p{N}])n[1-7](?![\p{L}\p{N}])/gu;
/** A word of a command, without the quotes and brackets around it. */
const WORD = /[^\s"'()=]+/g;
/** Where names are looked for. */
const TEXT = ".prose, .current-goal";

// A style sheet, because the picture reuses its elements for other nodes and keys.
const sheet = new CSSStyleSheet();
document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
let lit = "";

/**
 * The selector of the shapes that a name stands for. A name that ends with a slash is a prefix.
 * @param {string} name
 */
const selector = (name) => `.stage [data-name${name.endsWith("/") ? "^" : ""}="${CSS.escape(name)}"]`;

/**
 * The name at a point of an element, if the picture shows it. Keys count only in code, where they aren't ordinary words.
 * @param {Element} element
 * @param {number} x
 * @param {number} y
 */
function nameAt(element, x, y) {
  if (element.closest(".widget")) return null;
  const pattern = element.closest("code, pre") ? [NODE, WORD] : [NODE];
  for (const text of element.childNodes) {
    if (!(text instanceof Text)) continue;
    for (const { 0: name, index } of pattern.flatMap((it) => [...text.data.matchAll(it)])) {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + name.length);
      const isUnder = [...range.getClientRects()].some((box) => x >= box.left && x <= box.right && y >= box.top && y <= box.bottom);
      if (isUnder && document.querySelector(selector(name))) return { name, range };
    }
  }
  return null;
}

/**
 * Highlights what the pointer is on, or nothing.
 * @param {PointerEvent} event
 */
export function point({ target, clientX, clientY }) {
  const found = target instanceof Element && target.closest(TEXT) ? nameAt(target, clientX, clientY) : null;
  if (found) CSS.highlights?.set("name", new Highlight(found.range));
  else CSS.highlights?.delete("name");
  const name = found?.name ?? "";
  if (name === lit) return;
  lit = name;
  sheet.replaceSync(name && `${selector(name)} { --lit-colour: var(--lit); --lit-width: 4px; --lit-dashes: none; }`);
}
