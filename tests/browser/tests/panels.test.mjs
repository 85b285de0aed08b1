// The panels for a single node and for the settings, advice on settings that cannot work, rules that are switched
// off, and the dividers between the parts of the lab.

import assert from "node:assert/strict";

import { appears, until } from "../support/clock.mjs";
import { keyboard, mouse, tabTo } from "../support/hands.mjs";
import { accessibilityFaults } from "../support/harness.mjs";
import { Learner, sandbox } from "../support/learner.mjs";
import { describe, MATRIX, test } from "../support/test.mjs";

const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };

// The value that the inspector shows for a name.
const fact = (learner, group, name) =>
  learner.page
    .getByRole("tabpanel", { name: "Node" })
    .getByRole("group", { name: group, exact: true })
    .locator("div", { has: learner.page.getByText(name, { exact: true }) })
    .getByRole("definition")
    .first();

const advice = (learner) => learner.page.getByRole("status", { name: "What cannot work" });
const exactly = (learner, name) => learner.page.getByRole("textbox", { name: `${name}, exactly`, exact: true });

describe("the panel of one node", () => {
  test("opens from the node's menu, and follows a crash and a restart", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await mouse.choose(learner, learner.node(2), "Inspect");
      await page.getByRole("region", { name: "n2 from inside" }).waitFor();
      assert.ok(await page.getByRole("radio", { name: "n2" }).isChecked());
      assert.match(await fact(learner, "Node", "process").innerText(), /^running, started once$/);
      await learner.ask("etcdctl put name john");
      await page.getByRole("cell", { name: "put name john" }).waitFor();

      await learner.type("crash n2");
      await page.getByText("n2 is down", { exact: true }).waitFor();
      assert.match(await fact(learner, "Disk", "hard state").innerText(), /^term \d+, vote n\d, commit \d+$/);
      assert.equal(await page.getByRole("group", { name: "Timers" }).count(), 0);
      assert.equal(await page.getByRole("cell", { name: "put name john" }).count(), 1, "its disk keeps the log");

      await learner.type("restart n2");
      await page.getByText("n2 waits for a leader", { exact: false }).waitFor();
      assert.match(await fact(learner, "Node", "process").innerText(), /started 2 times/);
      await learner.play();
      await appears(page.getByRole("tabpanel").getByText(/^n2 (follows n\d in|leads) term \d+/));
    }));

  test("by keyboard, shows other nodes, the leader's view of its followers, and explanations", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await keyboard.choose(learner, learner.node(1), "Inspect");
      assert.ok(await page.getByRole("tab", { name: "Node" }).evaluate((tab) => tab === document.activeElement));
      await tabTo(page, page.getByRole("radio", { name: "n1" }));
      const { id } = await learner.leader();
      for (let node = 1; node < id; node += 1) await page.keyboard.press("ArrowRight");
      await page.getByRole("region", { name: `n${id} from inside` }).waitFor();
      const progress = page.getByRole("table", { name: "Progress of its followers" });
      assert.equal(await progress.getByRole("row").count(), 6);
      const meaning = page.getByText("known to be on the follower’s disk", { exact: false });
      assert.equal(await meaning.count(), 0);
      await tabTo(page, page.getByRole("checkbox", { name: "Explain" }));
      await page.keyboard.press("Space");
      await meaning.waitFor();
    }));

  test("with a slow disk a leader loses its office, and its log says why", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.type("until agreed");
      await learner.type("advance 500ms");
      const { id } = await learner.leader();
      await mouse.choose(learner, learner.node(id), "Give it a slow disk");
      await learner.gave(`set sync-latency n${id} 2500ms`);
      const label = () => learner.node(id).getAttribute("aria-label");
      assert.match(await label(), /Its disk is slow\.$/);
      await mouse.choose(learner, learner.node(id), "Inspect");
      const log = page.getByRole("figure", { name: "Log of the process, as etcd writes it" });
      await learner.enter("etcdctl put name john &");
      await until("it waits for its disk", async () => {
        await learner.button("One event").click();
        return /It is waiting for its disk\.$/.test(await label());
      });
      await learner.play();
      await learner.leader((node) => node.id !== id);
      await until("the log tells of the disk", async () => /"msg":"slow fdatasync"/.test(await log.innerText()));
      await mouse.choose(learner, learner.node(id), "Give it a fast disk");
      await until("the disk is fast", async () => !/disk/.test(await label()));
    }));

  test("shows another node if a smaller cluster does not have this one", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      await mouse.choose(learner, learner.node(5), "Inspect");
      await learner.type("nodes 3");
      await learner.page.getByRole("region", { name: "n1 from inside" }).waitFor();
      assert.equal(await learner.page.getByRole("radio").count(), 3);
    }));
});

describe("the clients", () => {
  test("one of them writes by itself until it is switched off", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Clients");
      const writes = page.getByRole("switch", { name: "A client writes twice a second" });
      await writes.click();
      await learner.play();
      const rows = page.getByRole("tabpanel", { name: "Clients" }).getByRole("row");
      await until("it has written several times", async () => (await rows.count()) > 5);
      assert.ok(await writes.isChecked());
      await writes.click();
      await until("it is off", async () => !(await writes.isChecked()));
      assert.ok(await learner.idle());
    }));
});

describe("the settings", () => {
  test("a typed value or a moved slider gives one line, and a bad value gets a reason", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      await exactly(learner, "Latency").fill("60");
      await page.keyboard.press("Enter");
      await learner.gave("set latency 60ms");
      assert.equal(await exactly(learner, "Latency").inputValue(), "60 ms");

      const before = (await learner.lines()).length;
      await exactly(learner, "Heartbeat").fill("900 ms");
      await page.keyboard.press("Enter");
      const alert = page.getByRole("alert").filter({ hasText: "two heartbeats" });
      await alert.waitFor();
      assert.equal((await learner.lines()).length, before, "nothing was given");
      await exactly(learner, "Heartbeat").fill("200ms");
      await page.keyboard.press("Enter");
      await learner.gave("set heartbeat 200ms");
      assert.equal(await alert.count(), 0);

      const slider = page.getByRole("slider", { name: "Clock of n2" });
      await tabTo(page, slider);
      await page.keyboard.press("ArrowRight");
      await learner.gave("clock n2 1.01x");
      assert.equal(await slider.getAttribute("aria-valuetext"), "1.01 ×");

      await learner.button("Reset to defaults").click();
      await until("everything is set back", async () => (await exactly(learner, "Latency").inputValue()) === "10 ms");
      assert.ok(await learner.button("Reset to defaults").isDisabled());
    }));

  test("another release of etcd starts a new cluster, and a link keeps it", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      await page.getByRole("combobox", { name: "Release of etcd" }).selectOption("3.7.4");
      await learner.gave("set etcd 3.7.4");
      await learner.type("until leader");
      assert.match((await learner.ask("etcdctl version")).out, /^etcdctl version: 3\.7\.4/);
      assert.match((await learner.ask("etcdctl endpoint status -w table")).out, /^┌─.*QUOTA/s);
      await page.reload();
      await learner.arrives();
      assert.match((await learner.ask("etcdctl version")).out, /^etcdctl version: 3\.7\.4/);
    }));

  test("a cluster that asks for certificates answers only with them", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      const choice = page.getByRole("combobox", { name: "Certificates of clients" });
      await choice.selectOption("needed");
      await learner.gave("set certificates on");
      const refused = await learner.ask("etcdctl put name john");
      assert.match(refused.error, /^Error: context deadline exceeded/);
      await learner.terminal.getByText("the servers ask for a certificate: add --cacert=", { exact: false }).waitFor();
      const flags = "--cacert=ca.crt --cert=client.crt --key=client.key";
      assert.match((await learner.ask(`etcdctl ${flags} put name john`)).out, /^OK/);
      await learner.button("Reset to defaults").click();
      await learner.gave("set certificates off");
      assert.match((await learner.ask("etcdctl get name")).out, /john/);
    }));

  test("dragging a slider gives one line, for the value where it ends", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      const before = (await learner.lines()).length;
      const slider = page.getByRole("slider", { name: "Loss" });
      await slider.scrollIntoViewIfNeeded();
      const { x, y, width, height } = await slider.boundingBox();
      await page.mouse.move(x + 8, y + height / 2);
      await page.mouse.down();
      await page.mouse.move(x + width / 2, y + height / 2, { steps: 12 });
      await page.mouse.up();
      await until("a line", async () => (await learner.lines()).length > before);
      const lines = await learner.lines();
      assert.equal(lines.length, before + 1);
      assert.match(lines.at(-1).line, /^set loss (5|10|20)%$/);
    }));

  test("a warning appears while settings cannot work", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      assert.match(await advice(learner).innerText(), /^A lost leader is typically replaced after about [\d.]+ s\./);
      await keyboard.write(learner, exactly(learner, "Latency"), "600ms");
      await page.keyboard.press("Enter");
      await learner.gave("set latency 600ms");
      await until("a warning", async () =>
        /2 × 600 ms, longer than the election timeout of 1 s\. .* Elections keep failing/.test(await advice(learner).innerText()),
      );
      await keyboard.write(learner, exactly(learner, "Election timeout"), "5 s");
      await page.keyboard.press("Enter");
      await learner.gave("set election-timeout 5s");
      await until("no warning", async () => !/failing/.test(await advice(learner).innerText()));
    }));

  test("a rule that is switched off is named on screen until it is on again", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      await learner.open("Settings");
      const rule = page.getByRole("switch", { name: "A majority decides" });
      const banner = page.getByRole("status").filter({ hasText: "Modified Raft" });
      assert.equal(await banner.count(), 0);
      await tabTo(page, rule);
      await page.keyboard.press("Space");
      await learner.gave("disable majority");
      assert.match(await banner.innerText(), /A majority decides/);
      assert.ok(!(await rule.isChecked()));
      await learner.open("Keys");
      await keyboard.press(learner.button("Switch it on again"));
      await learner.gave("enable majority");
      assert.equal(await banner.count(), 0);
      await learner.open("Settings");
      await page.getByRole("switch", { name: "PreVote: ask before starting an election" }).click();
      await learner.gave("set pre-vote off");
      assert.equal(await banner.count(), 0, "without PreVote it is still Raft");
    }));
});

describe("the parts of the lab", () => {
  const bar = (learner, name) => learner.page.getByRole("separator", { name });
  const place = async (learner, name) => Number(await bar(learner, name).getAttribute("aria-valuenow"));
  const height = async (locator) => (await locator.boundingBox()).height;

  test("dividers move by keyboard, leave enough room for the picture, and are remembered", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      const panels = "Panel height";
      const first = await place(learner, panels);
      const stage = page.getByRole("group", { name: /^Nodes\. Arrow keys/ });
      await tabTo(page, bar(learner, panels));
      await page.keyboard.press("ArrowUp");
      await page.keyboard.press("ArrowUp");
      await until("it has moved", async () => (await place(learner, panels)) === first + 4);
      await page.keyboard.press("End");
      await until("it is as high as may be", async () => (await place(learner, panels)) > first + 10);
      assert.ok((await height(stage)) > 150, "the picture can still be used");
      await page.keyboard.press("ArrowDown");

      const terminal = "Terminal width";
      assert.equal(await bar(learner, terminal).getAttribute("aria-orientation"), "vertical");
      await tabTo(page, bar(learner, terminal));
      await page.keyboard.press("ArrowLeft");
      await until("it has moved", async () => (await place(learner, terminal)) === 48);
      const kept = [await place(learner, panels), await place(learner, terminal)];
      await page.reload();
      await learner.arrives();
      await until("both are where they were", async () =>
        (await place(learner, panels)) === kept[0] && (await place(learner, terminal)) === kept[1],
      );
      await bar(learner, panels).dblclick();
      await until("it is as at first", async () => (await place(learner, panels)) === first);
    }));

  test("a divider can be dragged", ({ lab }) =>
    sandbox(lab, {}, async (learner) => {
      const { page } = learner;
      const { x, y, width, height } = await bar(learner, "Terminal width").boundingBox();
      await page.mouse.move(x + width / 2 + 6, y + height / 4);
      await page.mouse.down();
      await page.mouse.move(x - 200, y + height / 4, { steps: 5 });
      await page.mouse.up();
      await page.mouse.move(x + 100, y + 10);
      const share = await place(learner, "Terminal width");
      assert.ok(share > 30 && share < 38, `${share} % after 200 of 1280 pixels to the left`);
    }));

  test("beside a lesson, arrow keys scroll to each tab", ({ lab }) =>
    lab.visit("partitions.html", {}, async (page) => {
      await Learner.at(page);
      const tabs = page.getByRole("tablist", { name: "Panels" });
      const inSight = async (tab) => {
        const [row, one] = [await tabs.boundingBox(), await tab.boundingBox()];
        return one.x >= row.x - 1 && one.x + one.width <= row.x + row.width + 1;
      };
      await tabTo(page, tabs.getByRole("tab", { selected: true }));
      await page.keyboard.press("Home");
      for (let presses = 0; presses < (await tabs.getByRole("tab").count()); presses += 1) {
        await until("the tab is in sight", () => inSight(tabs.getByRole("tab", { selected: true })));
        await page.keyboard.press("ArrowRight");
      }
    }));

  test("on a phone both panels work, and nothing scrolls sideways", MATRIX, ({ lab }) =>
    sandbox(lab, PHONE, async (learner) => {
      const { page } = learner;
      const narrow = () => page.evaluate(() => document.documentElement.scrollWidth <= innerWidth);
      assert.equal(await page.getByRole("separator").count(), 0);
      for (const name of ["Node", "Settings"]) {
        await learner.open(name);
        assert.ok(await narrow(), name);
        assert.deepEqual(await accessibilityFaults(page), [], name);
      }
      await exactly(learner, "Latency").fill("80");
      await page.keyboard.press("Enter");
      await learner.gave("set latency 80ms");
      await learner.open("Node");
      await page.getByRole("radio", { name: "n3" }).tap({ force: true });
      await page.getByRole("region", { name: "n3 from inside" }).waitFor();
    }));

  for (const colorScheme of ["light", "dark"]) {
    test(`passes axe, ${colorScheme}`, MATRIX, ({ lab }) =>
      sandbox(lab, { colorScheme }, async (learner) => {
        await learner.type("disable step-down");
        await learner.type("set latency 600ms");
        for (const name of ["Node", "Settings"]) {
          await learner.open(name);
          assert.deepEqual(await accessibilityFaults(learner.page), [], name);
        }
      }));
  }
});
