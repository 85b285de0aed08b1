// Bad and unusual input: the answer is clear, nothing changes, and text stays text.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { until } from "../support/clock.mjs";
import { alive, stored } from "../support/harness.mjs";
import { Learner, sandbox } from "../support/learner.mjs";
import { describe, MATRIX, test } from "../support/test.mjs";

const REFUSED = [
  ["crsh n2", /^error: unknown command `crsh`; did you mean `crash`\?$/],
  ["nodes 0", /^error: .*1 to 7 nodes/],
  ["nodes 8", /^error: .*1 to 7 nodes/],
  ["crash n9", /^error: there is no node n9/],
  ["cut n1 ->", /^error: .*expected another node/],
  ["partition n1 | n1", /^error: n1 is named twice/],
  ["until ledaer", /^error: .*did you mean `leader`\?/],
  ["advance 5", /^error: the time `5` has no unit/],
  ["etcdctl put a $(b)", /^error: unknown command `b`/],
  ["loss n1 -> n2 200%", /^error: `200%` is more than 100%/],
];

const KEYS = [
  "a key with spaces",
  `it's "quoted" \\ and $HOME`,
  "🦀 crab",
  "<img src=x onerror=document.title='owned'>",
  "</script><svg onload=alert(1)>",
  "مفتاح עברית",
  "--prefix",
  "=1+1 # no remark | no pipe & no job",
];

describe("bad input", () => {
  test("a bad line is refused with a reason and changes nothing", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const state = async () => [await learner.event(), await learner.end(), await learner.nodes()];
      const before = await state();
      for (const [line, message] of REFUSED) {
        const { error } = await learner.ask(line);
        assert.match(error, message, line);
      }
      assert.deepEqual(await state(), before);
      assert.ok(await learner.button("Undo").isDisabled(), "there is nothing to undo");
    }));

  test("if one of several pasted lines is bad, none runs", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const before = await learner.event();
      const { error } = await learner.ask("crash n1\ncut n2 n3\n  frobnicate\nheal");
      assert.match(error, /^error: 3:3: unknown command `frobnicate`/);
      assert.equal(await learner.event(), before);
      assert.ok((await learner.nodes()).every(({ role }) => role !== "down"));
    }));

  test("the answer names a node that does not exist", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      await learner.type("nodes 3");
      const { error } = await learner.ask("crash n4");
      assert.match(error, /there is no n4: this cluster has n1 to n3/);
    }));

  test("keys and values are shown as text, whatever they contain", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Keys");
      const key = page.getByRole("textbox", { name: "Key" });
      const value = page.getByRole("textbox", { name: "Value" });
      const table = page.getByRole("region", { name: /^n\d’s store/ });
      const title = await page.title();
      const elements = () => page.locator("img, .lab svg[onload], script:not([src]):not([type])").count();
      const before = await elements();
      for (const text of KEYS) {
        await key.fill(text);
        await value.fill(`${text}!`);
        const count = (await learner.lines()).length;
        await learner.button("Write").click();
        await until(`${text} is written`, async () => {
          const lines = await learner.lines();
          return lines.length > count && lines.at(-1).out === "OK";
        });
        await until(`${text} stands in the table`, async () =>
          (await table.getByRole("rowheader").allInnerTexts()).includes(text),
        );
        await learner.button("Read").click();
        await until(`${text} is read`, async () => (await learner.lines()).at(-1).out === `${text}\n${text}!`);
      }
      for (const tab of ["Logs", "Events", "Messages", "Clients"]) await learner.open(tab);
      assert.equal(await elements(), before, "no element was made of it");
      assert.equal(await page.title(), title);
      // The same in the terminal, quoted as in a shell.
      assert.equal((await learner.ask(`etcdctl get '${KEYS[3].replaceAll("'", `'\\''`)}' --print-value-only`)).out, `${KEYS[3]}!`);
      const left = await learner.lines();
      await page.reload();
      await learner.arrives();
      assert.deepEqual(await learner.lines(), left, "a reload brings the same text back");
      assert.equal(await elements(), before);
    }));

  test("a value of 2 MiB gets an answer, and the page keeps working", MATRIX, ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.type("until leader");
      await learner.prompt.evaluate((field, line) => {
        field.value = line;
        field.dispatchEvent(new InputEvent("input", { bubbles: true }));
      }, `etcdctl put big ${"x".repeat(2 << 20)}`);
      await learner.prompt.press("Enter");
      const answer = await until("an answer", async () => {
        const last = await learner.terminal.locator(".entry").last().locator(".err").allInnerTexts();
        return last.join();
      });
      assert.match(answer, /too large|larger than max/);
      assert.equal((await learner.ask("etcdctl put small one")).out, "OK");
      await page.reload();
      await learner.arrives();
      assert.equal((await learner.ask("etcdctl get small")).out, "small\none");
    }));
});

describe("storage", () => {
  const works = async (page) => {
    const learner = await Learner.at(page);
    assert.equal((await learner.ask("etcdctl put name john")).out, "OK");
    await page.getByRole("button", { name: /theme$/ }).click();
    await page.locator("html[data-theme=dark]").waitFor();
    await page.locator(".check").getByRole("radio").first().check();
    await page.locator(".because[data-verdict]").first().waitFor();
    await page.reload();
    await learner.arrives();
    assert.equal((await learner.ask("etcdctl put name joe")).out, "OK");
  };

  test("the page works when storage is blocked", ({ lab }) =>
    lab.visit(
      "elections.html",
      {
        colorScheme: "light",
        before: (page) =>
          page.addInitScript(() => {
            Object.defineProperty(globalThis, "localStorage", {
              get() {
                throw new DOMException("forbidden", "SecurityError");
              },
            });
          }),
      },
      works,
    ));

  test("the page works when storage is full", ({ lab }) =>
    lab.visit(
      "elections.html",
      {
        colorScheme: "light",
        before: (page) =>
          page.addInitScript(() => {
            Storage.prototype.setItem = () => {
              throw new DOMException("full", "QuotaExceededError");
            };
          }),
      },
      works,
    ));

  test("a saved session that cannot be opened is set aside, and a new one starts", ({ lab }) =>
    lab.visit(
      "sandbox.html",
      {
        before: (page) =>
          page.addInitScript((key) => {
            if (sessionStorage.seen) return;
            sessionStorage.seen = true;
            localStorage.setItem(key, "no script\n<b>");
          }, stored("session:sandbox")),
      },
      async (page) => {
        await alive(page);
        const learner = await Learner.at(page);
        await learner.leader();
        // It is not lost: the reader can save it as a file.
        await page.getByText(/Your saved lab could not be opened/).waitFor();
        const download = page.waitForEvent("download");
        await learner.button("Save the old lab as a file").click();
        assert.equal(await readFile(await (await download).path(), "utf8"), "no script\n<b>");
      },
    ));

  test("of a saved session with a bad line, the rest is there, and stays", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.ask("etcdctl put colour gold");
      const key = stored("session:sandbox");
      const saved = () => page.evaluate((key) => localStorage.getItem(key), key);
      await until("it is saved", async () => (await saved())?.includes("colour gold"));
      // Written as the page is left, after its own last save.
      await page.evaluate((key) => {
        const text = localStorage.getItem(key).replace("\n@", "\n@7 teleport n1\n@");
        addEventListener("pagehide", () => localStorage.setItem(key, text));
      }, key);
      await page.reload();
      await page.getByText(/One line of your saved lab can’t be read.*teleport n1/).waitFor();
      // Even for a reader who does nothing now.
      await page.reload();
      await learner.arrives();
      assert.equal((await learner.ask("etcdctl get colour")).out, "colour\ngold");
      assert.doesNotMatch(await saved(), /teleport/);
    }));
});
