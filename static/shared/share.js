// The browser's part of links and files: compression, the clipboard and the file system.
//
// Loaded only when a reader shares something or came by a link. The program writes and checks what a link holds
// (docs/links.md); here a text becomes a fragment and a fragment a text.

import { element } from "./dom.js";
import { t } from "./words.js";

export const PREFIX = "#v1.";
export const FRAGMENT_BYTES_MAX = 32 * 1024;
// A small link may unpack to gigabytes; the program reads no more than this.
const TEXT_BYTES_MAX = 4 * 1024 * 1024;
const FILE_BYTES_MAX = 128 * 1024 * 1024;

/**
 * Sends bytes through a compressor or decompressor; stops soon after the limit.
 * @param {Uint8Array<ArrayBuffer>} bytes
 * @param {CompressionStream | DecompressionStream} transform
 */
async function through(bytes, transform) {
  const reader = new Blob([bytes]).stream().pipeThrough(transform).getReader();
  const pieces = [];
  let size = 0;
  while (size <= TEXT_BYTES_MAX) {
    const { done, value } = await reader.read();
    if (done) break;
    size += value.length;
    pieces.push(value);
  }
  if (size > TEXT_BYTES_MAX) await reader.cancel();
  return new Uint8Array(await new Blob(pieces).arrayBuffer());
}

/**
 * The fragment that carries a text.
 * @param {string} text
 */
export async function pack(text) {
  const bytes = await through(new TextEncoder().encode(text), new CompressionStream("deflate-raw"));
  let binary = "";
  for (const byte of bytes) binary += String.fromCharCode(byte);
  return PREFIX + btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/**
 * The text in a fragment, or null if it has none or is damaged.
 * @param {string} fragment
 */
export async function unpack(fragment) {
  if (!fragment.startsWith(PREFIX) || fragment.length > FRAGMENT_BYTES_MAX) return null;
  try {
    const binary = atob(fragment.slice(PREFIX.length).replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(binary, (letter) => letter.charCodeAt(0));
    const text = await through(bytes, new DecompressionStream("deflate-raw"));
    return new TextDecoder("utf-8", { fatal: true }).decode(text);
  } catch {
    return null;
  }
}

/**
 * The address of a lesson, of `home` or of `sandbox`.
 * @param {string} place
 */
export function page(place) {
  return new URL(`${place === "home" ? "index" : place}.html`, location.href);
}

/**
 * The address that opens a text; a RangeError with the number of bytes if it is too long.
 * @param {string} text
 * @param {string} place
 */
export async function address(text, place) {
  const fragment = await pack(text);
  if (fragment.length > FRAGMENT_BYTES_MAX) throw new RangeError(String(fragment.length));
  // A lesson from a link or file has no page of its own.
  return page(place === document.body.dataset.opened ? "sandbox" : place).href + fragment;
}

/**
 * Writes to the clipboard. Some browsers want to be asked at the very moment of the click, hence the promise.
 * @param {Promise<string>} text
 */
async function write(text) {
  const blob = text.then((text) => new Blob([text], { type: "text/plain" }));
  blob.catch(() => {});
  await navigator.clipboard.write([new ClipboardItem({ "text/plain": blob })]);
}

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/**
 * Copies a text and calls `tell` with `copied` or `refused`.
 * @param {string} text
 * @param {OnShared} tell
 */
export async function copy(text, tell) {
  await write(Promise.resolve(text)).then(
    () => tell("copied"),
    () => tell("refused"),
  );
}

/**
 * Copies what `made` resolves to. Calls `tell` with `copied`, `refused` and the text itself, `long` and its
 * bytes, or `unable` and the reason.
 * @param {Promise<string>} made
 * @param {OnShared} tell
 */
async function copyMade(made, tell) {
  try {
    await write(made);
    tell("copied");
  } catch {
    try {
      tell("refused", await made);
    } catch (error) {
      tell(error instanceof RangeError ? "long" : "unable", messageOf(error));
    }
  }
}

/**
 * Copies the link to a text.
 * @param {string} text
 * @param {string} place
 * @param {OnShared} tell
 */
export const copyLink = (text, place, tell) => copyMade(address(text, place), tell);

/**
 * Copies the HTML of a frame that shows a text.
 * @param {string} text
 * @param {OnShared} tell
 */
export function copyFrame(text, tell) {
  const frame = async () => {
    const source = await address(text, "embed");
    const title = t("embed-frame-title").replaceAll("&", "&amp;").replaceAll('"', "&quot;");
    return `<iframe src="${source}" title="${title}" width="100%" height="480" loading="lazy"></iframe>`;
  };
  return copyMade(frame(), tell);
}

/**
 * Opens a text in a window of its own, or in this frame if no window may be opened. A text that is too long for
 * a link is saved as a file, and `tell` gets `saved`.
 * @param {string} text
 * @param {OnShared} tell
 */
export async function leave(text, tell) {
  try {
    const link = await address(text, "sandbox");
    const opened = window.open(link, "_blank");
    if (opened) opened.opener = null;
    else location.assign(link);
  } catch (error) {
    if (error instanceof RangeError) save("raft-lab.lab", text);
    tell(error instanceof RangeError ? "saved" : "unable", messageOf(error));
  }
}

/**
 * Saves a text as a file.
 * @param {string} name
 * @param {string} text
 */
export function save(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: "text/plain" }));
  element("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 10_000);
}

/**
 * Lets the reader choose a file. Calls `tell` with its name and text; a file that is too large has no text.
 * @param {OnFileChosen} tell
 */
export function open(tell) {
  const input = element("input", { type: "file", accept: ".lab,.txt,text/plain" });
  input.addEventListener("change", async () => {
    const file = input.files?.[0];
    if (file) tell(file.name, file.size > FILE_BYTES_MAX ? null : await file.text());
  });
  input.click();
}
