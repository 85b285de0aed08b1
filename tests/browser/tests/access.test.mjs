// Accessibility: axe finds no faults, nothing scrolls sideways, the keyboard reaches everything, reduced motion is
// respected, and the theme is remembered.

import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";

import { eventually, until } from "../support/clock.mjs";
import { alive, dist, faults, TEXTS } from "../support/harness.mjs";
import { Learner } from "../support/learner.mjs";
import { unfold } from "../support/reader.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const pages = (await readdir(dist)).filter((name) => name.endsWith(".html")).sort();
const WIDE = { width: 1280, height: 900 };
const PHONE = { width: 360, height: 740 };

// lessons.test.mjs has axe look at each lesson once.
const isUsual = (name, viewport) => (viewport === WIDE ? ["sandbox.html", "glossary.html"] : ["index.html"]).includes(name);

const width = (page) => page.evaluate(() => document.documentElement.scrollWidth);

// Opens every panel and menu in turn, and calls `look` on each.
async function throughEverything(learner, look) {
  const { page } = learner;
  await look("as it stands");
  await learner.node(1).press("Enter");
  await learner.menu.waitFor();
  await look("a node's menu");
  await page.keyboard.press("Escape");
  await learner.link(1, 2).press("Enter");
  await learner.menu.waitFor();
  await look("a link's menu");
  await page.keyboard.press("Escape");
  for (const name of await page.getByRole("tab").allInnerTexts()) {
    await learner.open(name.split(/\s/)[0]);
    await look(`the panel ${name}`);
    if (name === "Tools") {
      await learner.button("Partition…").click();
      await page.getByRole("dialog").waitFor();
      await look("the groups of a partition");
      await page.keyboard.press("Escape");
    }
  }
}

// A cluster that fills every panel: keys, clients, a cut link, a node that is down, an error.
async function busy(learner) {
  await learner.ask("etcdctl put name john");
  await learner.ask("crsh n1");
  await learner.type("cut n1 n2");
  await learner.type("crash n3");
}

describe("accessibility", () => {
  for (const name of pages) {
    for (const viewport of [WIDE, PHONE]) {
      test(`${name} passes axe and does not scroll sideways, ${viewport.width} wide`, matrixUnless(isUsual(name, viewport)), ({ lab }) =>
        lab.visit(name, { viewport }, async (page) => {
          const learner = TEXTS.includes(name) ? undefined : await Learner.at(page);
          const look = async (what) => {
            assert.deepEqual(await faults(page), [], what);
            const wide = await width(page);
            assert.ok(wide <= viewport.width, `${what}: ${wide} px wide`);
          };
          await look("at first");
          // Panels and menus are the same on every page, so one page is enough.
          if (name !== "sandbox.html") return;
          await busy(learner);
          await throughEverything(learner, look);
        }));
    }
  }
});

// The elements that Tab reaches, in order, and how each one shows its focus.
async function tabbed(page) {
  const stops = [];
  // Tab starts where the focus was last.
  await page.evaluate(() => {
    document.body.tabIndex = -1;
    document.body.focus();
    document.body.removeAttribute("tabindex");
  });
  for (let presses = 0; presses < 150; presses += 1) {
    await page.keyboard.press("Tab");
    const stop = await page.evaluate(() => {
      const element = document.activeElement;
      if (element === null || element === document.body) return null;
      // A running counter: elements that are visible only while focused are gone later.
      globalThis.stops ??= 0;
      element.dataset.tabbed ??= String((globalThis.stops += 1));
      // The focus can be shown on the element, on its container, or on a shape drawn for it.
      const near = [element, element.parentElement, element.closest("label, .timeline, .terminal-prompt"), element.nextElementSibling, ...element.querySelectorAll("*")];
      const visible = near.some((candidate) => {
        if (!candidate) return false;
        const style = getComputedStyle(candidate);
        return (
          (style.outlineStyle !== "none" && parseFloat(style.outlineWidth) > 0) ||
          (style.boxShadow !== "none" && candidate.matches(":focus-within")) ||
          (candidate.matches(".node-focus, .link-hit") && style.stroke !== "none")
        );
      });
      const whole = element.getBoundingClientRect();
      // A table can be taller than the window.
      const box = whole.height > innerHeight && whole.top < innerHeight && whole.bottom > 0
        ? new DOMRect(whole.left, Math.max(whole.top, 0), whole.width, Math.min(whole.bottom, innerHeight) - Math.max(whole.top, 0))
        : whole;
      // Part of the element, or of its label, must not be covered by anything else.
      const seen = [[0.5, 0.5], [0.1, 0.2], [0.9, 0.8], [0.1, 0.8], [0.9, 0.2]].some(([x, y]) => {
        const top = document.elementFromPoint(box.left + box.width * x, box.top + box.height * y);
        return top !== null && (element.contains(top) || element.closest("label, .timeline")?.contains(top));
      });
      return {
        place: element.dataset.tabbed,
        name: element.getAttribute("aria-label") ?? element.id + element.textContent.trim().slice(0, 40),
        visible,
        seen,
      };
    });
    if (stop === null || stops.some(({ place }) => place === stop.place)) return stops;
    stops.push(stop);
  }
  return stops;
}

// The elements that Tab should reach: everything that is visible and can have the focus.
const missed = (page) =>
  page.evaluate(() =>
    [...document.querySelectorAll("a[href], button, input, select, textarea, summary, [tabindex]")]
      .filter((element) => element.tabIndex >= 0 && !element.disabled && element.checkVisibility({ visibilityProperty: true }))
      .filter((element) => !(element.type === "radio" && document.querySelector(`[name="${element.name}"][data-tabbed]`)))
      .filter((element) => !("tabbed" in element.dataset))
      .map((element) => element.outerHTML.slice(0, 120)),
  );

describe("the keyboard", () => {
  for (const name of pages) {
    for (const viewport of [WIDE, PHONE]) {
      test(`${name}: Tab reaches everything and shows the focus, ${viewport.width} wide`, matrixUnless(name === "elections.html" && viewport === WIDE), ({ lab }) =>
        lab.visit(name, { viewport, reducedMotion: "reduce" }, async (page) => {
          if (!TEXTS.includes(name)) await Learner.at(page);
          await unfold(page);
          // Load the widgets first: Tab moves faster than a reader scrolls.
          for (const widget of await page.locator("[data-widget]").all()) {
            await widget.scrollIntoViewIfNeeded();
            await eventually("it is made", async () => (await widget.getAttribute("data-state")) === "made");
          }
          await page.evaluate(() => scrollTo(0, 0));
          const stops = await tabbed(page);
          assert.deepEqual(await missed(page), []);
          assert.deepEqual(stops.filter(({ visible }) => !visible), [], "no focus without a sign");
          assert.deepEqual(stops.filter(({ seen }) => !seen), [], "no focus out of sight");
          // An embedded lab has no text.
          if (name !== "embed.html") assert.match(stops[0].name, /Skip to the text/);
        }));
    }
  }

  test("the skip link leads to the text", ({ lab }) =>
    lab.visit("elections.html", {}, async (page) => {
      await alive(page);
      await page.keyboard.press("Tab");
      await page.keyboard.press("Enter");
      assert.equal(await page.evaluate(() => document.activeElement?.id), "main");
    }));

  test("the terminal lets Tab leave, completes words, and recalls lines", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      const learner = await Learner.at(page);
      const there = () => learner.prompt.evaluate((field) => field === document.activeElement);
      await learner.type("crash n1");
      await learner.type("restart n1");
      await learner.prompt.press("ArrowUp");
      await until("the last line", async () => (await learner.prompt.inputValue()) === "restart n1");
      await learner.prompt.press("ArrowUp");
      await until("the one before", async () => (await learner.prompt.inputValue()) === "crash n1");
      await learner.prompt.fill("parti");
      await learner.prompt.press("Tab");
      await until("the word is completed", async () => /^partition/.test(await learner.prompt.inputValue()));
      assert.ok(await there());
      await learner.prompt.press("Escape");
      await learner.prompt.press("Tab");
      await until("the focus went on", async () => !(await there()));
    }));

  test("arrow keys move between tabs", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.open("Keys");
      await page.getByRole("tab", { name: "Keys" }).focus();
      for (const name of ["Logs", "Events", "Messages", "Clients", "Charts", "Node", "Settings", "Keys"]) {
        await page.keyboard.press("ArrowRight");
        await page.getByRole("tabpanel", { name: new RegExp(`^${name}`) }).waitFor();
      }
    }));
});

describe("preferences", () => {
  test("time runs from the start, except with reduced motion", async ({ lab }) => {
    await lab.visit("index.html", { reducedMotion: "no-preference" }, async (page) => {
      await page.getByRole("button", { name: "Pause", exact: true }).waitFor();
    });
    await lab.visit("sandbox.html", { reducedMotion: "reduce" }, async (page) => {
      await page.getByRole("button", { name: "Play", exact: true }).waitFor();
      const learner = new Learner(page);
      const event = await learner.event();
      await learner.button("One event").click();
      await until("one event", async () => (await learner.event()) === event + 1);
    });
  });

  for (const [colorScheme, other] of [["light", "dark"], ["dark", "light"]]) {
    test(`a theme changed from ${colorScheme} is kept on every page`, matrixUnless(colorScheme === "light"), ({ lab }) =>
      lab.visit("index.html", { colorScheme }, async (page) => {
        await alive(page);
        const dark = () => page.evaluate(() => getComputedStyle(document.documentElement).colorScheme === "dark");
        assert.equal(await dark(), colorScheme === "dark");
        const toggle = (to) => page.getByRole("button", { name: `${to[0].toUpperCase()}${to.slice(1)} theme` });
        await toggle(other).click();
        await toggle(colorScheme).waitFor();
        assert.equal(await dark(), other === "dark");
        await page.reload();
        assert.equal(await dark(), other === "dark");
        await page.goto(new URL("sandbox.html", page.url()).href);
        assert.equal(await dark(), other === "dark");
        await toggle(colorScheme).click();
        await toggle(other).waitFor();
        assert.equal(await dark(), colorScheme === "dark");
      }));
  }
});

describe("the keyboard and screen readers", () => {
  const isAt = (page, selector) => page.evaluate((selector) => document.activeElement?.matches(selector), selector);

  test("a few keys lead from a goal to the terminal, and back", ({ lab }) =>
    lab.visit("reads.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await page.locator(".goals .hint summary").first().focus();
      let keys = 1;
      for (; !(await isAt(page, ".hop")); keys += 1) await page.keyboard.press("Tab");
      await page.keyboard.press("Enter");
      assert.ok(await isAt(page, "#terminal-line"));
      assert.ok(keys <= 4, `${keys} keys`);
      await learner.ask("etcdctl get city");
      await page.keyboard.press("Shift+Tab");
      await page.keyboard.press("Enter");
      assert.ok(await isAt(page, ".goals summary"));
    }));

  test("a button that has nothing more to do keeps the focus", ({ lab }) =>
    lab.visit("sandbox.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.type("cut n1 n2");
      const heal = learner.button("Heal all");
      await heal.focus();
      await page.keyboard.press("Enter");
      await until("nothing is left to heal", () => heal.isDisabled());
      assert.ok(await heal.evaluate((button) => button === document.activeElement));
    }));

  test("a reached goal is announced with its reason, and of the terminal only what is new", ({ lab }) =>
    lab.visit("first-commands.html", {}, async (page) => {
      const learner = await Learner.at(page);
      await learner.ask("etcdctl put a 1");
      await learner.terminal.evaluate((log) => {
        globalThis.changes = [0, 0];
        new MutationObserver((records) => {
          for (const { addedNodes, removedNodes } of records) {
            globalThis.changes[0] += addedNodes.length;
            globalThis.changes[1] += removedNodes.length;
          }
        }).observe(log, { childList: true });
      });
      await learner.type("advance 2s");
      await learner.type("etcdctl put b 2");
      await until("both lines have run", async () => (await learner.lines()).at(-1)?.out === "OK");
      assert.deepEqual(await page.evaluate(() => globalThis.changes), [2, 0]);
      await page.locator("[data-solve]").first().evaluate((button) => button.click());
      await until("it is announced", () => page.getByRole("status").filter({ hasText: /^Goal reached\. / }).count());
    }));
});
