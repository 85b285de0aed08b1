// Much work at once, a slow machine, a clock that is wrong: the page goes on answering, and nothing is lost.

import assert from "node:assert/strict";
import { after, describe, test } from "node:test";

import { holdProgram, Lab } from "./harness.mjs";
import { Learner, until } from "./learner.mjs";
import { paste, watchStalls } from "./load.mjs";

const lab = await Lab.start();
after(() => lab.stop());

const sandbox = (body) => lab.visit("sandbox.html", { before: holdProgram }, async (page) => body(await Learner.at(page), page));

const PASTE_STALL_MS = 100;

describe("under load", { concurrency: 1 }, () => {
  test("300,000 pasted lines never hold the page up, and Ctrl-C ends all of them", async () => {
    // Other work on the machine can cause a stall in one run. A stall of the page's own comes back in each.
    let stall = Infinity;
    for (let run = 0; run < 5 && stall > PASTE_STALL_MS; run += 1) {
      await sandbox(async (learner, page) => {
        const longest = await watchStalls(page);
        await paste(learner, "etcdctl put key# value#", 300_000);
        await page.getByText(/… 299,?\d{3} more/).waitFor();
        const reading = await longest();
        await page.waitForTimeout(2_000);
        const running = await longest();
        await page.keyboard.press("Control+c");
        await page.locator(".waiting").first().waitFor({ state: "detached" });
        await page.waitForTimeout(500);
        const ending = await longest();
        console.log(`longest stall: ${reading} ms reading, ${running} ms running, ${ending} ms ending`);
        stall = Math.max(reading, running, ending);
        assert.equal((await learner.ask("etcdctl put name john")).out, "OK");
      });
    }
    assert.ok(stall <= PASTE_STALL_MS, `a stall of ${stall} ms`);
  });

  test("a bad line in a long paste is named, and none of it runs", () =>
    sandbox(async (learner) => {
      const before = await learner.event();
      await paste(learner, "etcdctl put key# value#", 3_000, "\nteleport n1\n");
      const { error } = await until("an answer", async () => (await learner.lines()).find(({ error }) => error));
      assert.match(error, /^error: 3001:1: unknown command `teleport`/);
      assert.equal(await learner.event(), before);
    }));

  test("seven nodes at top speed, written to without a pause", { timeout: 240_000 }, () =>
    sandbox(async (learner, page) => {
      await learner.type("nodes 7");
      await learner.type("until leader");
      await learner.speed.selectOption("max");
      await learner.play();
      const longest = await watchStalls(page);
      const memory = () => page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
      const before = await memory();
      const COUNT = 20_000;
      for (let done = 0; done < COUNT; done += 500) {
        await paste(learner, `client c etcdctl put key# ${done} &\nstep 5`, 500);
        await until("they have run", async () => (await page.locator(".waiting").count()) === 0);
      }
      const [stall, each] = [await longest(), ((await memory()) - before) / COUNT];
      console.log(`longest stall: ${stall} ms; ${Math.round(each)} bytes a write`);
      assert.ok(stall <= 500, "a stall");
      assert.ok(each <= 7_000, "memory");
    }));
});

// Bytes that a write to seven nodes may take.
const WRITE_BYTES = 5_000;

describe("memory", { concurrency: 1 }, () => {
  for (const [line, of] of [["etcdctl put key value#", "one key"], ["etcdctl put key# value", "a thousand keys"]]) {
    test(`4,000 writes of ${of} take less than ${WRITE_BYTES} bytes each`, () =>
      sandbox(async (learner, page) => {
        await learner.type("nodes 7");
        await learner.type("until leader");
        await learner.speed.selectOption("max");
        await learner.play();
        const memory = () => page.evaluate(() => globalThis.program.exports.memory.buffer.byteLength);
        const before = await memory();
        await paste(learner, line, 4_000);
        await until("all are written", () => learner.idle(), 120_000);
        const each = ((await memory()) - before) / 4_000;
        console.log(`${of}: ${Math.round(each)} bytes a write`);
        assert.ok(each < WRITE_BYTES, `${each} bytes`);
        assert.equal((await learner.ask("etcdctl get key --prefix --keys-only")).out.split("\n")[0], line.includes("key#") ? "key0" : "key");
      }));
  }
});

describe("on a slow machine", { concurrency: 1 }, () => {
  test("Enter runs what stands in the field", () =>
    sandbox(async (learner, page) => {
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

test("a clock that is set back stops nothing", () =>
  sandbox(async (learner, page) => {
    await learner.speed.selectOption("max");
    await learner.play();
    const longest = await watchStalls(page);
    await page.evaluate(() => {
      const now = Date.now;
      Date.now = () => now() - 20_000;
    });
    const event = await learner.event();
    await until("time goes on", async () => (await learner.event()) > event + 1_000);
    assert.ok((await longest()) < 500);
  }));

test("a long run comes back after a reload, and a line typed meanwhile comes after it", () =>
  sandbox(async (learner, page) => {
    await learner.type("nodes 7");
    await learner.speed.selectOption("max");
    await learner.play();
    await until("a long run", async () => (await learner.event()) > 1_000_000, 120_000);
    await learner.pause();
    assert.equal((await learner.ask("etcdctl put late work")).out, "OK");
    const end = await learner.end();
    await page.reload();
    await page.getByText(/^Coming back: \d+ %$/).waitFor();
    await learner.prompt.fill("etcdctl get late");
    await learner.prompt.press("Enter");
    const { out } = await until("an answer", async () => (await learner.lines()).find(({ line, out }) => line === "etcdctl get late" && out), 60_000);
    assert.equal(out, "late\nwork");
    assert.ok((await learner.event()) > end);
  }));

test("a file of many megabytes can be saved and opened again", () =>
  sandbox(async (learner, page) => {
    // Values that do not fit into the browser's own storage.
    for (const key of ["a", "b", "c", "d", "e"]) {
      await learner.prompt.fill(`etcdctl put ${key} ${key.repeat(1_200_000)}`);
      await learner.prompt.press("Enter");
      await until("it is written", async () => (await learner.lines()).at(-1)?.out === "OK" && (await learner.idle()));
    }
    await page.getByText(/no room/i).first().waitFor();
    const download = page.waitForEvent("download");
    await learner.shares("Save as a file");
    const file = await (await download).path();
    const event = await learner.event();
    await learner.button("Reset").click();
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), learner.shares("Open a file")]);
    await chooser.setFiles(file);
    await page.getByText(/Opened from a file/).waitFor({ timeout: 60_000 });
    assert.equal(await learner.event(), event);
  }));
