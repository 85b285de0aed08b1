// The views of the picture: how lessons, links and embeds choose one, and what each must do in a browser.
// crates/picture/src/views/tests.rs tests what they show.

import assert from "node:assert/strict";

import { appears, disappears, painted, passes, until } from "../support/clock.mjs";
import { accessibilityFaults, alive } from "../support/harness.mjs";
import { Learner, sandbox } from "../support/learner.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const LAPTOP = { viewport: { width: 1366, height: 650 } };
const SCREENS = {
  "a laptop": LAPTOP,
  "a phone in the dark": { viewport: { width: 390, height: 664 }, colorScheme: "dark", reducedMotion: "reduce" },
};

// For each view: a lesson that starts with it, a text of its first picture there, and one that it has after `LINES`.
const VIEWS = {
  cluster: { lesson: "elections", first: /follower/, says: /1 of 3: no quorum/ },
  copies: { lesson: "reads", first: /up to date/, says: /stale/ },
  history: { lesson: "first-commands", first: /revision 2/, says: /A restore would lose the last revision/ },
  seats: { lesson: "quorum-arithmetic", first: /Quorum: 3 of 5 needed/, says: /Quorum: 2 of 3 needed/ },
  disks: { lesson: "store-is-full", first: /quota/, says: /live data/ },
  availability: { lesson: "restart-without-outage", first: /writes/, says: /cut off for/ },
  clients: { lesson: "leases-and-locks", first: /wrote page = draft/, says: /wrote city = Oslo/ },
};
const LINES = [
  "nodes 3", "campaign n1", "until leader", "etcdctl put city Rome", "etcdctl --endpoints=n1 snapshot save night.db",
  "isolate n3", "etcdctl --endpoints=n1 put city Oslo", "advance 2s",
];

const drawn = (page, text) => page.locator(".sheet text", { hasText: text });

// Pairs of texts in the picture that overlap, and texts that leave it, as the browser has laid them out.
const collisions = (page) =>
  page.locator(".stage").evaluate((stage) => {
    const texts = [...stage.querySelectorAll("text")].filter((text) => text.textContent.trim() && text.checkVisibility());
    const boxes = texts.map((text) => [text.textContent, text.getBoundingClientRect()]);
    const shared = (a, b, from, to) => Math.min(a[to], b[to]) - Math.max(a[from], b[from]);
    const overlap = (a, b) => shared(a, b, "left", "right") > 1 && shared(a, b, "top", "bottom") > Math.min(a.height, b.height) / 3;
    const frame = stage.getBoundingClientRect();
    return boxes.flatMap(([text, box], at) => [
      ...(shared(box, frame, "left", "right") < box.width - 1 ? [`${text} is cut off`] : []),
      ...boxes.slice(at + 1).filter(([, other]) => overlap(box, other)).map(([other]) => `${text} lies on ${other}`),
    ]);
  });

describe("every view", () => {
  for (const [screen, options] of Object.entries(SCREENS)) {
    test(`can be read, heard and operated on ${screen}`, matrixUnless(options === LAPTOP), ({ lab }) =>
      sandbox(lab, options, async (learner) => {
        const { page } = learner;
        for (const line of LINES) await learner.type(line);
        for (const [view, { says }] of Object.entries(VIEWS)) {
          await learner.view.selectOption(view);
          await until(`${view} is described`, async () => says.test(await page.locator(".stage-description").textContent()));
          assert.deepEqual(await collisions(page), [], view);
          assert.deepEqual(await accessibilityFaults(page), [], view);
          for (const opens of [(node) => node.click(), (node) => node.press("Enter")]) {
            await opens(learner.node(2));
            await learner.menu.getByRole("menuitem", { name: "Crash", exact: true }).waitFor();
            await page.keyboard.press("Escape");
          }
        }
      }));
  }

  test("has its first picture in the HTML of a lesson", async ({ lab }) => {
    for (const [view, { lesson, first }] of Object.entries(VIEWS)) {
      await lab.visit(`${lesson}.html`, { ...LAPTOP, javaScriptEnabled: false, expected: /\.js csp$/ }, async (page) => {
        const texts = await page.locator(".stage text").filter({ visible: true }).allTextContents();
        assert.match(texts.join(" "), first, view);
      });
    }
  });

  test("shows the past when time is rewound", ({ lab }) =>
    sandbox(lab, LAPTOP, async (learner) => {
      for (const line of LINES) await learner.type(line);
      await learner.view.selectOption("copies");
      await appears(drawn(learner.page, "Oslo"));
      await learner.timeline.press("Home");
      await disappears(drawn(learner.page, /Oslo|Rome/));
    }));
});

describe("the choice of a view", () => {
  test("follows the goal that is next", ({ lab }) =>
    lab.visit("real-cluster.html", LAPTOP, async (page) => {
      await alive(page);
      const learner = new Learner(page);
      assert.equal(await learner.view.inputValue(), "availability");
      await learner.atTerminal();
      await learner.setsSpeed("100");
      const health = "etcdctl endpoint health --cluster";
      const restarts = [2, 3, 1].flatMap((id) => [health, `ssh n${id} systemctl restart etcd`, "advance 5s"]);
      const works = [health, "etcdctl --endpoints=n1 put test hello", "etcdctl --endpoints=n3 get test"];
      for (const line of [...works, "transfer n1", "advance 1s", ...restarts, health]) {
        await learner.type(line);
      }
      await until("the next goal is the current one", () => page.locator('[data-goal="mistake"][data-current]').count());
      assert.equal(await learner.view.inputValue(), "availability", "the outcome stays in sight");
      await learner.type("status");
      await until("the goal's view is shown", async () => (await learner.view.inputValue()) === "history");
    }));

  test("is kept in the sandbox, and in a link", ({ lab }) =>
    sandbox(lab, { ...LAPTOP, permissions: ["clipboard-read", "clipboard-write"] }, async (learner) => {
      const { page } = learner;
      await learner.view.selectOption("seats");
      await page.reload();
      await alive(page);
      assert.equal(await learner.view.inputValue(), "seats");
      await learner.shares("Copy link");
      await appears(page.getByText("Link copied"));
      const { hash } = new URL(await page.evaluate(() => navigator.clipboard.readText()));
      await lab.visit(`sandbox.html${hash}`, LAPTOP, async (other) => {
        await alive(other);
        await appears(drawn(other, "Quorum: 3 of 5 needed"));
      });
    }));

  test("is an option of an embedded lab, which names the views if it doesn't know one", async ({ lab }) => {
    await lab.visit("embed.html?view=disks&parts=timeline", {}, async (page) => {
      await alive(page);
      await appears(drawn(page, "quota"));
      assert.equal(await new Learner(page).view.count(), 0);
    });
    await lab.visit("embed.html?view=disc", { expected: /view=disc/ }, async (page) => {
      await appears(page.locator(".embed-mistake", { hasText: "disks" }));
    });
  });
});

test("pointing at a name in the text highlights that node or key", ({ lab }) =>
  lab.visit("reads.html", LAPTOP, async (page) => {
    await alive(page);
    const outline = (name) => page.locator(`rect[data-name="${name}"], [data-name="${name}"] .node-focus`).first();
    const width = (name) => outline(name).evaluate((it) => getComputedStyle(it).strokeWidth);
    for (const name of ["n3", "city"]) {
      const code = page.locator(".prose code:not(:has(*))", { hasText: name }).filter({ visible: true }).first();
      await code.scrollIntoViewIfNeeded();
      await painted(page);
      const { x, y } = await code.evaluate((element, name) => {
        const range = new Range();
        const at = element.firstChild.data.indexOf(name);
        range.setStart(element.firstChild, at);
        range.setEnd(element.firstChild, at + name.length);
        return range.getBoundingClientRect();
      }, name);
      await until(`${name} is highlighted`, async () => {
        await page.mouse.move(x + 4, y + 8, { steps: 2 });
        return (await width(name)) === "4px";
      });
      await page.mouse.move(2, 300);
      await passes(50);
      assert.notEqual(await width(name), "4px");
    }
  }));
