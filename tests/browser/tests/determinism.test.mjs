// A seed gives the same trace in WebAssembly as natively. Only the page that is built for tests can hash a run; the
// stage `wasm` checks optimised code.

import assert from "node:assert/strict";

import { alive } from "../support/harness.mjs";
import { test } from "../support/test.mjs";

test("WebAssembly gives the same traces as the native build, for 50 seeds", async ({ lab, author }) => {
  const native = (await author.runs("hash --seeds 1..50")).said.trim().split("\n");
  await lab.visit("index.html", {}, async (page) => {
    await alive(page);
    const hashes = async () => {
      const { traceHash } = await import(document.querySelector("link[rel=program]").dataset.script);
      return Array.from({ length: 50 }, (_, at) => `${at + 1} ${traceHash(BigInt(at + 1))}`);
    };
    assert.deepEqual(await page.evaluate(hashes), native);
  });
});
