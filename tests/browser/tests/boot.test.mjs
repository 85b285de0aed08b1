// When something breaks, the page says what, shows the script, and offers ways to continue.

import assert from "node:assert/strict";

import { appears, passes } from "../support/clock.mjs";
import { accessibilityFaults, alive, holdProgram, stored } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { test } from "../support/test.mjs";

const PAGE = "elections.html";
const HOSTILE = '# <img src=x onerror="document.title=1"> & </pre>\nnodes 5\nseed 7';

const broken = (page) => page.locator(".broken");

test("a panic shows the error and the script as text", ({ lab }) =>
  lab.visit(PAGE, {}, async (page) => {
    await alive(page);
    await page.evaluate((script) => {
      raftLab.keep("trial", script, true);
      raftLab.panic("assertion failed: <b>terms</b> at core.rs:7");
    }, HOSTILE);
    assert.equal(await broken(page).getAttribute("role"), "alert");
    assert.match(await broken(page).innerText(), /assertion failed: <b>terms<\/b> at core\.rs:7/);
    assert.ok((await broken(page).locator("pre").textContent()).includes(HOSTILE));
    assert.equal(await broken(page).locator("img, b").count(), 0);
    assert.deepEqual(await accessibilityFaults(page), []);
  }));

test("only the first of several traps is shown", ({ lab }) =>
  lab.visit(PAGE, { expected: /unreachable/ }, async (page) => {
    await alive(page);
    await page.evaluate(() => {
      const trap = () => {
        throw new WebAssembly.RuntimeError("unreachable");
      };
      setTimeout(trap, 10);
      setTimeout(trap, 20);
    });
    await passes(50);
    assert.equal(await broken(page).count(), 1);
    assert.match(await broken(page).innerText(), /unreachable/);
  }));

test("a crash shows seed and script, and both ways to continue work", ({ lab }) =>
  lab.visit(
    "sandbox.html",
    {
      expected: /RuntimeError|unreachable|out of bounds|table index|memory access|null function|TextDecoder/i,
      // Lets the test break the program from the inside.
      before: holdProgram,
    },
    async (page) => {
      const breakIt = () =>
        page.evaluate(() => new Uint8Array(program.exports.memory.buffer).fill(0xff));
      const learner = await Learner.at(page);
      await learner.ask("etcdctl put name john");
      await learner.play();
      await breakIt();
      await appears(broken(page));
      assert.match(await broken(page).innerText(), /The simulator (stopped|crashed)/);
      const script = await broken(page).locator("pre").textContent();
      assert.match(script, /seed 1/);
      assert.match(script, /etcdctl put name john/);
      assert.deepEqual(await accessibilityFaults(page), []);

      await page.getByRole("button", { name: "Start again with this script" }).click();
      await broken(page).waitFor({ state: "detached" });
      await learner.arrives();
      assert.equal((await learner.ask("etcdctl get name")).out, "name\njohn");

      await learner.play();
      await breakIt();
      await appears(broken(page));
      await page.getByRole("button", { name: "Start afresh" }).click();
      await broken(page).waitFor({ state: "detached" });
      await learner.arrives();
      assert.deepEqual((await learner.lines()).filter(({ line }) => line.startsWith("etcdctl")), []);
    },
  ));

test("an ordinary script error does not stop the page", ({ lab }) =>
  lab.visit(PAGE, { expected: /ordinary/ }, async (page) => {
    await alive(page);
    await page.evaluate(() => setTimeout(() => { throw new Error("ordinary"); }, 10));
    await passes(50);
    assert.equal(await broken(page).count(), 0);
  }));

test("restarting keeps the script, starting from scratch discards it", ({ lab }) =>
  lab.visit(PAGE, {}, async (page) => {
    const kept = () => page.evaluate((key) => localStorage.getItem(key), stored("session:trial"));
    const breakWith = (script) =>
      page.evaluate((script) => {
        raftLab.keep("trial", script, true);
        raftLab.panic("trial");
      }, script);
    await alive(page);
    await breakWith("seed 7");
    await page.getByRole("button", { name: "Start again with this script" }).click();
    await broken(page).waitFor({ state: "detached" });
    await alive(page);
    assert.equal(await kept(), "seed 7");
    await breakWith("seed 8");
    await page.getByRole("button", { name: "Start afresh" }).click();
    await broken(page).waitFor({ state: "detached" });
    await alive(page);
    assert.equal(await kept(), null);
  }));

test("if the program cannot be loaded, the text stays and a message says so", ({ lab }) =>
  lab.visit(
    PAGE,
    { before: (page) => page.route("**/*.wasm", (route) => route.abort()), expected: /wasm|fetch|ERR_FAILED/i },
    async (page) => {
      await broken(page).waitFor();
      assert.match(await broken(page).innerText(), /could not be loaded/);
      assert.equal(await page.locator("main h1").count(), 1);
    },
  ));

test("the script can be copied", ({ lab }) =>
  lab.visit(PAGE, { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
    await alive(page);
    await page.evaluate((script) => {
      raftLab.keep("trial", script, true);
      raftLab.panic("trial");
    }, HOSTILE);
    await page.getByRole("alert").getByRole("button", { name: "Copy" }).click();
    await page.getByRole("button", { name: "Copied" }).waitFor();
    assert.ok((await page.evaluate(() => navigator.clipboard.readText())).includes(HOSTILE));
  }));

test("the font of accented letters is loaded only when the page has one", ({ lab }) => {
  const fonts = [];
  const before = (page) => page.on("request", (request) => request.url().endsWith("-accents.woff2") && fonts.push(request.url()));
  return lab.visit("elections.html", { before }, async (page) => {
    await alive(page);
    await page.evaluate(() => document.fonts.ready.then(() => {}));
    assert.deepEqual(fonts, []);
    const font = page.waitForResponse(/jetbrains-mono-accents/);
    await page.getByRole("textbox", { name: "Command" }).fill("etcdctl put city Zürich");
    assert.ok((await font).ok());
  });
});
