// A seed gives the same trace in WebAssembly as natively.

import assert from "node:assert/strict";

import { alive } from "../support/harness.mjs";
import { LONG, test } from "../support/test.mjs";

for (const [count, scope] of [[50, {}], [1_000, LONG]]) {
  test(`WebAssembly gives the same traces as the native build, for ${count} seeds`, scope, async ({ lab, author }) => {
    const native = (await author.runs(`hash --seeds 1..${count}`)).said.trim().split("\n");
    await lab.visit("index.html", {}, async (page) => {
      await alive(page);
      const hashes = (count) => Array.from({ length: count }, (_, at) => `${at + 1} ${raftLab.traceHash(BigInt(at + 1))}`);
      assert.deepEqual(await page.evaluate(hashes, count), native);
    });
  });
}
