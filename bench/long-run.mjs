// Seven nodes at top speed, with a write every few events, for 20 minutes (`cargo xtask prove long-run`).

import assert from "node:assert/strict";

import { until } from "../tests/browser/support/clock.mjs";
import { holdProgram, Lab } from "../tests/browser/support/harness.mjs";
import { Learner } from "../tests/browser/support/learner.mjs";
import { paste } from "../tests/browser/support/load.mjs";
import { watchStalls } from "./stalls.mjs";

const MINUTES = Number(process.argv[2] ?? 20);
const STALL_MS = 500;
const WRITE_BYTES = 5_000;
const AT_A_TIME = 500;

const lab = await Lab.start();
try {
  await lab.visit("sandbox.html", { before: holdProgram }, async (page) => {
    const learner = await Learner.at(page);
    await learner.type("nodes 7");
    await learner.type("until leader");
    await learner.speed.selectOption("max");
    await learner.play();
    const longest = await watchStalls(page);
    const memory = () => page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
    const [start, before] = [performance.now(), await memory()];
    const rows = [];
    let writes = 0;
    for (let minute = 1; minute <= MINUTES; minute += 1) {
      let stall = 0;
      while (performance.now() - start < minute * 60_000) {
        await paste(learner, `client c etcdctl put key# ${writes} &\nstep 5`, AT_A_TIME);
        await until("they have run", async () => (await page.locator(".waiting").count()) === 0);
        writes += AT_A_TIME;
        stall = Math.max(stall, await longest());
      }
      rows.push({ stall, each: Math.round(((await memory()) - before) / writes) });
      console.log(`minute ${minute}: ${writes} writes, ${rows.at(-1).each} bytes each, longest stall ${stall} ms`);
    }
    const [stall, each] = ["stall", "each"].map((name) => Math.max(...rows.map((row) => row[name])));
    console.log(`${MINUTES} minutes of writing: ${writes} writes, at most ${each} bytes a write, longest stall ${stall} ms`);
    assert.ok(stall <= STALL_MS, "a stall");
    assert.ok(each < WRITE_BYTES, "memory");
  });
} finally {
  await lab.stop();
}
