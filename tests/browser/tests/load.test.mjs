// Much work at once, a slow machine, a clock that is wrong: the page goes on answering, and nothing is lost.
// `cargo xtask bench page` measures the stalls in milliseconds.

import assert from "node:assert/strict";

import { appears, disappears, FRAME_MS, passes, until } from "../support/clock.mjs";
import { holdProgram } from "../support/harness.mjs";
import { sandbox } from "../support/learner.mjs";
import { paste } from "../support/load.mjs";
import { describe, LONG, MATRIX, test } from "../support/test.mjs";

const HELD = { before: holdProgram };

describe("under load", () => {
  test("300,000 pasted lines are read and run a part at a time, and Ctrl-C ends all of them", ({ lab }) =>
    sandbox(lab, {}, async (learner, page) => {
      const waiting = page.getByText(/… 299,?\d{3} more/);
      await paste(learner, "etcdctl put key# value#", 300_000);
      await passes(2 * FRAME_MS);
      assert.equal(await waiting.count(), 0, "two frames have read it all");
      await appears(waiting);
      await page.keyboard.press("Control+c");
      await disappears(page.locator(".waiting"));
      assert.equal((await learner.ask("etcdctl put name john")).out, "OK");
    }));

  test("a bad line in a long paste is named, and none of it runs", ({ lab }) =>
    sandbox(lab, HELD, async (learner) => {
      const before = await learner.event();
      await paste(learner, "etcdctl put key# value#", 3_000, "\nteleport n1\n");
      const { error } = await until("an answer", async () => (await learner.lines()).find(({ error }) => error));
      assert.match(error, /^error: 3001:1: unknown command `teleport`/);
      assert.equal(await learner.event(), before);
    }));

  test("seven nodes at top speed take less than 7,000 bytes a write", LONG, ({ lab }) =>
    sandbox(lab, HELD, async (learner, page) => {
      await learner.type("nodes 7");
      await learner.type("until leader");
      await learner.speed.selectOption("max");
      await learner.play();
      const memory = () => page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
      const before = await memory();
      const COUNT = 20_000;
      for (let done = 0; done < COUNT; done += 500) {
        await paste(learner, `client c etcdctl put key# ${done} &\nstep 5`, 500);
        await until("they have run", async () => (await page.locator(".waiting").count()) === 0);
      }
      const each = ((await memory()) - before) / COUNT;
      assert.ok(each <= 7_000, `${each} bytes a write`);
    }));
});

// Bytes that a write to seven nodes may take.
const WRITE_BYTES = 5_000;

describe("memory", () => {
  for (const [line, of] of [["etcdctl put key value#", "one key"], ["etcdctl put key# value", "a thousand keys"]]) {
    test(`4,000 writes of ${of} take less than ${WRITE_BYTES} bytes each`, LONG, ({ lab }) =>
      sandbox(lab, HELD, async (learner, page) => {
        await learner.type("nodes 7");
        await learner.type("until leader");
        await learner.speed.selectOption("max");
        await learner.play();
        const memory = () => page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
        const before = await memory();
        await paste(learner, line, 4_000);
        await until("all are written", () => learner.idle());
        const each = ((await memory()) - before) / 4_000;
        assert.ok(each < WRITE_BYTES, `${each} bytes`);
        assert.equal((await learner.ask("etcdctl get key --prefix --keys-only")).out.split("\n")[0], line.includes("key#") ? "key0" : "key");
      }));
  }
});

describe("on a slow machine", () => {
  test("Enter runs what stands in the field", MATRIX, ({ lab }) =>
    sandbox(lab, HELD, async (learner, page) => {
      const devtools = await page.context().newCDPSession(page);
      await devtools.send("Emulation.setCPUThrottlingRate", { rate: 6 });
      for (const line of ["partition n1 n2 | n3 n4 n5", "heal", "crash n2", "restart n2"]) {
        await learner.prompt.focus();
        await page.keyboard.insertText(line);
        await page.keyboard.press("Enter");
        await until(line, async () => (await learner.lines()).at(-1)?.line === line);
      }
    }));
});

test("a clock that is set back stops nothing", ({ lab }) =>
  sandbox(lab, HELD, async (learner, page) => {
    await learner.speed.selectOption("max");
    await learner.play();
    await passes(FRAME_MS);
    await page.evaluate(() => {
      const now = Date.now;
      Date.now = () => now() - 20_000;
    });
    const event = await learner.event();
    await until("time goes on", async () => (await learner.event()) > event + 1_000);
  }));

for (const [events, scope] of [[50_000, {}], [1_000_000, LONG]]) {
  test(`a run of ${events} events comes back after a reload, and a line typed meanwhile comes after it`, scope, ({ lab }) =>
    sandbox(lab, HELD, async (learner, page) => {
      await learner.type("nodes 7");
      await learner.speed.selectOption("max");
      await learner.play();
      await until("a long run", async () => (await learner.event()) > events);
      await learner.pause();
      assert.equal((await learner.ask("etcdctl put late work")).out, "OK");
      const end = await learner.end();
      await page.reload();
      await page.getByText(/^Restoring the session: \d+ %$/).waitFor();
      await learner.prompt.fill("etcdctl get late");
      await learner.prompt.press("Enter");
      const { out } = await until("an answer", async () => (await learner.lines()).find(({ line, out }) => line === "etcdctl get late" && out));
      assert.equal(out, "late\nwork");
      assert.ok((await learner.event()) > end);
    }));
}

test("a file of many megabytes can be saved and opened again", LONG, ({ lab }) =>
  sandbox(lab, HELD, async (learner, page) => {
    // Values that do not fit into the browser's own storage.
    for (const key of ["a", "b", "c", "d", "e"]) {
      await learner.prompt.fill(`etcdctl put ${key} ${key.repeat(1_200_000)}`);
      await learner.prompt.press("Enter");
      await until("it is written", async () => (await learner.lines()).at(-1)?.out === "OK" && (await learner.idle()));
    }
    await appears(page.getByText(/no room/i).first());
    const download = page.waitForEvent("download");
    await learner.shares("Save as a file");
    const file = await (await download).path();
    const event = await learner.event();
    await learner.button("Reset").click();
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), learner.shares("Open a file")]);
    await chooser.setFiles(file);
    await appears(page.getByText(/Opened from a file/));
    assert.equal(await learner.event(), event);
  }));
