// A package in a learning platform, whose part is played by the open-source runtime scorm-again.

import assert from "node:assert/strict";
import { mkdir, readFile } from "node:fs/promises";
import path from "node:path";

import { unzipSync } from "fflate";

import { PAGE, reach } from "../support/author.mjs";
import { eventually } from "../support/clock.mjs";
import { describe, matrixUnless, test } from "../support/test.mjs";

const VERSIONS = {
  1.2: { flag: "--scorm", runtime: "scorm12", make: "window.api = window.API = new Scorm12API({})" },
  2004: { flag: "--scorm=2004", runtime: "scorm2004", make: "window.api = window.API_1484_11 = new Scorm2004API({})" },
};

// Builds and unpacks a package, and returns the address of the page that its manifest starts with.
async function upload(author, version) {
  const { flag, runtime } = VERSIONS[version];
  assert.equal((await author.runs(`site build ${flag} course --out ${runtime}`, ...PAGE)).status, 0);
  const files = unzipSync(await readFile(author.path(`${runtime}.zip`)));
  for (const [name, content] of Object.entries(files)) {
    await mkdir(path.dirname(author.path(`${runtime}/${name}`)), { recursive: true });
    await author.writes(`${runtime}/${name}`, content);
  }
  const manifest = await author.reads(`${runtime}/imsmanifest.xml`);
  const listed = [...manifest.matchAll(/<file href="(.+?)"/g)].map(([, name]) => name);
  assert.deepEqual([...listed, "imsmanifest.xml"].sort(), Object.keys(files).sort());
  await author.writes(`${runtime}.js`, await readFile(new URL(`../node_modules/scorm-again/dist/${runtime}.js`, import.meta.url)));
  await author.writes(`${runtime}.html`, `<!doctype html><link rel="icon" href="data:,"><script src="${runtime}.js"></script><iframe width="980" height="640"></iframe>`);
  return `${runtime}/${/<resource .*href="(.+?)"/.exec(manifest)[1]}`;
}

// The runtime writes every call that it refuses to the console, which fails the test.
describe("a SCORM package", () => {
  for (const [version, { runtime, make }] of Object.entries(VERSIONS)) {
    test(`of version ${version} reports goals, resumes on another device, and keeps readers apart`, matrixUnless(version === "1.2"), async ({ lab: plain, author }) => {
      const start = await upload(author, version);
      const lab = await plain.withHost({ folder: author.folder, hasPolicy: false });
      const launch = async (page, id, { suspend_data, place } = {}) => {
        const entry = place ? "resume" : "ab-initio";
        const known = version === "1.2" ? { core: { student_id: id, entry, lesson_location: place } } : { learner_id: id, entry, location: place };
        await page.evaluate(`void (${make}).loadFromJSON(${JSON.stringify({ cmi: { ...known, suspend_data } })})`);
        await page.locator("iframe").evaluate((frame, start) => (frame.src = start), start);
        return page.frameLocator("iframe").frameLocator("iframe");
      };
      const leave = async (page) => {
        await page.locator("iframe").evaluate((frame) => (frame.src = "about:blank"));
        await eventually("the course ends its session", () => page.evaluate(() => globalThis.api.isTerminated()));
        const { cmi } = await page.evaluate(() => globalThis.api.renderCMIToJSONObject());
        const core = cmi.core ?? cmi;
        const done = Object.values(cmi.objectives).filter((one) => (one.status ?? one.completion_status) === "completed");
        const result = [core.lesson_status ?? core.completion_status, core.score.raw, ...done.map(({ id }) => id)];
        return { result, suspend_data: cmi.suspend_data, place: core.lesson_location ?? core.location };
      };
      let ann;
      await lab.visit(`${runtime}.html`, {}, async (page) => {
        const course = await launch(page, "ann");
        await course.locator(".resume").click();
        await reach(course, "write");
        ann = await leave(page);
        assert.deepEqual(ann.result, ["incomplete", "25", "odd-or-even.write"]);
        await launch(page, "bob");
        await course.locator(".resume").click();
        await course.locator("#terminal-line").waitFor();
        assert.deepEqual((await leave(page)).result, ["incomplete", "0"]);
      });
      await lab.visit(`${runtime}.html`, {}, async (page) => {
        const course = await launch(page, "ann", ann);
        await course.locator('[data-goal="write"][data-reached]').waitFor();
        await reach(course, "crash");
        await course.locator(".lesson-foot .next").click();
        await course.getByText("Lesson 2 of 2").waitFor();
        for (const goal of ["write", "crash"]) await reach(course, goal);
        const all = ["odd-or-even.write", "odd-or-even.crash", "elections.write", "elections.crash"];
        assert.deepEqual((await leave(page)).result, ["completed", "100", ...all]);
        await page.goto(lab.base + start);
        await page.getByText("your goals won’t be reported").waitFor();
      });
    });
  }
});
