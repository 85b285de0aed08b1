// The first minute: the story on the home page, the picture that explains itself, and a line drawn across it.

import assert from "node:assert/strict";

import { appears, until } from "../support/clock.mjs";
import { alive } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const SCREENS = {
  laptop: { viewport: { width: 1366, height: 768 } },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
};

describe("the home page", () => {
  for (const [screen, options] of Object.entries(SCREENS)) {
    test(`tells its story in four presses on a ${screen}`, matrixUnless(screen === "phone"), ({ lab }) =>
      lab.visit("index.html", options, async (page) => {
        await alive(page);
        await page.locator(".play").waitFor();
        const story = page.locator(".story");
        const press = story.locator('button[data-kind="first"]');
        // Each button says what it does, and stands in view without scrolling.
        for (const [name, told] of [
          [/^Crash n\d$/, /is the leader\. Its heartbeats/],
          [/^Bring n\d back$/, /Nothing was lost/],
          ["Cut the network", /follow n\d again/],
          ["Heal the network", /^Two leaders/],
        ]) {
          await appears(press.filter({ hasText: name }));
          assert.match(await story.locator(".story-text").innerText(), told);
          const box = await press.boundingBox();
          assert.ok(box && box.y + box.height <= options.viewport.height, `${name} is out of sight`);
          const waitedMs = await page.evaluate(() => globalThis.pageClock.elapsed());
          if (String(name).includes("Crash")) assert.ok(waitedMs < 10_000, `${waitedMs} ms to the first press`);
          if (name === "Heal the network") {
            const leaders = await page.locator('.stage .node[data-state="leader"]').count();
            assert.equal(leaders, 2);
          }
          await press.click();
        }
        const lesson = story.getByRole("link", { name: /^Start lesson 1/ });
        await appears(lesson);
        assert.equal(await lesson.getAttribute("href"), "key-value-versus-tables.html");
      }));
  }

  test("comes back as the reader left it", ({ lab }) =>
    lab.visit("index.html", {}, async (page) => {
      await alive(page);
      const press = page.locator('.story button[data-kind="first"]');
      await appears(press);
      await press.click();
      await until("it is saved", () => page.evaluate(() => Object.keys(localStorage).some((key) => key.endsWith(":session:home"))));
      await page.reload();
      await alive(page);
      await until("a node is down", async () => (await page.locator('.node[data-state="crashed"]').count()) === 1);
    }));
});

describe("the picture", () => {
  // The middle of a node's disc and its radius, in the window.
  const disc = (page, id) =>
    page.locator(`#node-${id} ~ .node-picture .node-disc`).evaluate((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      return { x: x + width / 2, y: y + height / 2, r: width / 2 };
    });

  test("explains the parts of a node to a mouse", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      // Then the nodes have a log.
      const learner = await Learner.at(page);
      await learner.type("until agreed");
      const tip = page.locator(".tip-of-part");
      const { x, y, r } = await disc(page, (await learner.nodes()).find(({ role }) => role === "follower").id);
      for (const [dx, dy, says] of [[1.05, 0, /election timer/], [-1.2, -0.72, /is in term 1/], [0, 1.45, /n\d’s log/]]) {
        await page.mouse.move(x + dx * r, y + dy * r);
        await tip.filter({ hasText: says }).waitFor();
      }
      await page.mouse.move(x, y);
      await tip.waitFor({ state: "detached" });
    }));

  test("explains them to a finger that stays, without opening the menu", ({ lab }) =>
    lab.visit("sandbox.html", SCREENS.phone, async (page) => {
      const learner = await Learner.at(page);
      const { x, y, r } = await disc(page, 1);
      const devtools = await page.context().newCDPSession(page);
      const touch = (type, points) => devtools.send("Input.dispatchTouchEvent", { type, touchPoints: points });
      await touch("touchStart", [{ x: x + 1.05 * r, y }]);
      await appears(page.locator(".tip-of-part").filter({ hasText: /election timer/ }));
      await touch("touchEnd", []);
      assert.equal(await learner.menu.count(), 0);
    }));

  test("a line drawn across it cuts the links, and can be undone", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      const learner = await Learner.at(page);
      const stage = await page.locator(".stage").boundingBox();
      const [upper, lower] = [await disc(page, 1), await disc(page, 5)];
      const y = (upper.y + lower.y) / 2;
      await page.mouse.move(stage.x + 12, y);
      await page.mouse.down();
      await page.mouse.move(stage.x + stage.width / 2, y, { steps: 5 });
      await page.mouse.move(stage.x + stage.width - 12, y, { steps: 5 });
      await page.mouse.up();
      await learner.gave("partition n1 n2 | n3 n4 n5");
      assert.equal(await learner.menu.count(), 0, "no menu opens");
      const sides = page.locator(".sheet text", { hasText: "quorum" });
      await appears(sides.first());
      await learner.button("Undo the cut").click();
      await until("the links work again", async () => (await sides.count()) === 0);
    }));
});

test("a finger that swipes up over the picture scrolls the page and cuts nothing", ({ lab }) =>
  lab.visit("index.html", SCREENS.phone, async (page) => {
    await alive(page);
    const { y, height } = await page.locator(".stage").boundingBox();
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Input.synthesizeScrollGesture", { x: 195, y: y + height * 0.7, yDistance: -150, speed: 600 });
    await until("the page scrolls", () => page.evaluate(() => scrollY > 100));
    assert.equal(await page.locator('.cut-line, .arc[data-state="cut"]').count(), 0);
  }));

test("a phone has room for the text and the next goal, and a tap on the picture moves nothing", ({ lab }) =>
  lab.visit("elections.html", { ...SCREENS.phone, viewport: { width: 390, height: 664 } }, async (page) => {
    const learner = new Learner(page);
    await alive(page);
    await page.locator(".play").waitFor();
    const goal = page.locator(".current-goal");
    assert.match(await goal.innerText(), /^Click the leader/);
    // Below the header, which scrolls away.
    await page.evaluate(() => window.scrollTo(0, 600));
    const card = await page.locator(".lab-card").boundingBox();
    const tabs = await page.locator(".tabs").boundingBox();
    assert.ok(tabs.y - (card.y + card.height) >= 310, `${tabs.y - (card.y + card.height)} px of text`);
    const scrolled = await page.evaluate(() => scrollY);
    await learner.node(1).click();
    await learner.menu.waitFor();
    assert.deepEqual(await page.locator(".lab-card").boundingBox(), card);
    assert.equal(await page.evaluate(() => scrollY), scrolled);
    await page.keyboard.press("Escape");
    await goal.click();
    await until("the goal is in sight", () =>
      page.locator('[data-goal="crash"]').evaluate((element) => {
        const { top } = element.getBoundingClientRect();
        return top > 240 && top < innerHeight - 90;
      }),
    );
  }));

for (const javaScriptEnabled of [true, false]) {
  test(`paper shows the text and the picture, ${javaScriptEnabled ? "with" : "without"} scripts`, ({ lab }) =>
    // Without scripts the browser refuses to load them ahead, and says so.
    lab.visit("elections.html", { javaScriptEnabled, expected: javaScriptEnabled ? undefined : /\.js csp$/ }, async (page) => {
      if (javaScriptEnabled) await page.locator(".play").waitFor();
      await page.emulateMedia({ media: "print" });
      const nodes = await page.locator(".node-name").filter({ visible: true }).allTextContents();
      assert.deepEqual(nodes.sort(), ["n1", "n2", "n3", "n4", "n5"]);
      assert.ok(await page.getByRole("heading", { level: 1 }).isVisible());
      assert.equal(await page.locator(".transport, .panels, .top, .tools").filter({ visible: true }).count(), 0);
    }));
}
