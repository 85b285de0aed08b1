// A reader hands in work, and a teacher verifies it with `lab lessons verify`.

import assert from "node:assert/strict";
import path from "node:path";

import { root } from "../support/author.mjs";
import { appears } from "../support/clock.mjs";
import { accessibilityFaults } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { Reader, SCREENS } from "../support/reader.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const verify = (teacher, file) => teacher.runs(`lessons verify ${file} --folder`, path.join(root, "lessons"));
const reached = (page, id) => appears(page.locator(`[data-goal="${id}"][data-reached]`));

async function handIn(page, name) {
  await page.getByText("Your progress", { exact: true }).click();
  await page.getByRole("button", { name: "Hand in my work" }).click();
  await page.getByLabel("Your name").fill(name);
  return page.getByRole("dialog");
}

describe("homework", () => {
  for (const screen of ["laptop", "phone"]) {
    test(`proves the goals that were typed on a ${screen}`, matrixUnless(screen === "laptop"), ({ lab, author: teacher }) =>
      lab.visit("back-up-and-restore.html", SCREENS[screen], async (page) => {
        const reader = await Reader.at(page);
        await reader.reads(page.locator("[data-goals]").first());
        await reader.types("etcdctl del --prefix /people/", 15);
        await reader.types("etcdctl get --prefix /people/ --rev=4", 15);
        await reached(page, "accident");
        await reader.types("etcdutl snapshot restore night.db --data-dir new --bump-revision 1000000000 --mark-compacted", 0);
        await reader.types("for n in n1 n2 n3; do stop $n; done", 0);
        await reader.types("nodes 1 from new", 15);
        await reader.types("until leader", 0);
        await reader.types("etcdctl get --prefix /people/", 15);
        await reached(page, "restore");
        await reader.types("nodes 1", 15);
        await reader.types("etcdctl snapshot save today.db", 15);
        await reached(page, "save");
        await page.goto(`${lab.base}index.html`);
        await handIn(page, `Zoë ${screen}`);
        assert.deepEqual(await accessibilityFaults(page), []);
        const [download] = await Promise.all([page.waitForEvent("download"), page.keyboard.press("Enter")]);
        await download.saveAs(teacher.path(screen));
        const { status, said } = await verify(teacher, screen);
        assert.match(said, /^Zoë .*: 3 of 4 goals\n.*accident +2 lines, [\d.]+ s\n.*save .*on another cluster\n.*restore +8 lines, [\d.]+ s\n/);
        assert.equal(status, 0);
      }));
  }

  test("says that a solution was played, also after a reload, and goes with a reset of the lesson", ({ lab, author: teacher }) =>
    lab.visit("watch.html", { permissions: ["clipboard-read", "clipboard-write"] }, async (page) => {
      const learner = await Learner.at(page);
      await learner.button("Play all solutions").click();
      await reached(page, "late");
      await page.reload();
      await learner.arrives();
      await learner.button("Reset").click();
      const dialog = await handIn(page, "Bob");
      await dialog.getByRole("button", { name: "Copy" }).click();
      await dialog.getByText("Copied.").waitFor();
      await teacher.writes("bob.txt", await page.evaluate(() => navigator.clipboard.readText()));
      assert.match((await verify(teacher, "bob.txt")).said, /3 of 4 goals(\n.*played by the page){3}/);
      await page.keyboard.press("Escape");
      await learner.button("Reset this lesson").click();
      await Promise.all([page.waitForEvent("load"), dialog.getByRole("button", { name: "Reset" }).click()]);
      await learner.arrives();
      await (await handIn(page, "Bob")).getByText("There is nothing to hand in yet.").waitFor();
    }));
});
