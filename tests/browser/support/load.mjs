// Gives the page much work at once.

import { deflateRawSync } from "node:zlib";

/// Prepares a paste of `line`, repeated `count` times; `#` becomes a number. Returns the function that pastes it.
export async function copy(learner, line, count, end = "") {
  await learner.prompt.evaluate((field, { line, count, end }) => {
    const lines = Array.from({ length: count }, (_, place) => line.replaceAll("#", place % 1000));
    globalThis.clipboardData = new DataTransfer();
    globalThis.clipboardData.setData("text/plain", lines.join("\n") + end);
    field.focus();
  }, { line, count, end });
  return () =>
    learner.prompt.evaluate((field) => {
      const { clipboardData } = globalThis;
      field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    });
}

/// Pastes such a text at once.
export const paste = async (...what) => (await copy(...what))();

/// The fragment of a link to a session that takes long to replay.
export function longLink() {
  return `#v1.${deflateRawSync("# raft-lab session 1\nnodes 7\nseed 1\n# at event 900000\n").toString("base64url")}`;
}
