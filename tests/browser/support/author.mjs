// An author's computer: the command `lab`, and a folder with a course of two lessons.

import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

import { appears } from "./clock.mjs";

export const root = fileURLToPath(new URL("../../..", import.meta.url));
export const command = process.env.RAFT_LAB ?? path.join(root, "target/debug/lab");
/// The options with which `lab site` finds the page under test.
export const PAGE = ["--page", process.env.RAFT_LAB_PAGE ?? path.join(root, "target/raft-lab/test/page")];

const SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="60" height="60"><circle cx="30" cy="30" r="28" fill="teal"/></svg>';

export class Author {
  /// Makes the course `course`, as docs/courses.md says.
  static async start() {
    const author = new Author(await mkdtemp(path.join(tmpdir(), "raft-lab-author-")));
    for (const name of ["elections", "odd-or-even"]) await author.runs(`lessons new ${name} --folder course`);
    await author.writes("course/course.toml", 'title = "Raft & <us>"\nlogo = "logo.svg"\naccent = "#0b6e4f"\nstorage = "ours"\nlessons = ["odd-or-even", "elections"]\n');
    await author.writes("course/glossary.toml", '[terms]\nrunbook = "The steps that we follow."\n');
    await author.writes("course/logo.svg", SVG);
    await author.writes("course/01-elections/disc.svg", SVG);
    const text = "A [quorum](#term:quorum) is $\\lfloor n/2 \\rfloor + 1$.[^a]\n\n![A disc](disc.svg)\n\n[^a]: See the [runbook](#term:runbook).\n\n";
    await author.edits("course/01-elections/en.md", "## Before", `${text}## Before`);
    return author;
  }

  constructor(folder) {
    this.folder = folder;
  }

  path(name) {
    return path.join(this.folder, name);
  }

  /// Runs `lab` with these words, and resolves to `{ status, said }`.
  runs(words, ...more) {
    return new Promise((resolve) =>
      execFile(command, [...words.split(" "), ...more], { cwd: this.folder }, (error, out, err) =>
        resolve({ status: error?.code ?? 0, said: out + err }),
      ),
    );
  }

  reads(name) {
    return readFile(this.path(name), "utf8");
  }

  writes(name, content) {
    return writeFile(this.path(name), content);
  }

  async edits(name, from, to) {
    await this.writes(name, (await this.reads(name)).replace(from, () => to));
  }

  stop() {
    return rm(this.folder, { recursive: true });
  }
}

/// Types the lines for a goal of a new lesson, with the clock running, in a page or frame.
export async function reach(page, goal) {
  for (const line of { write: ["etcdctl put name john"], crash: ["crash follower", "etcdctl put name joe"] }[goal]) {
    await page.locator("#terminal-line").pressSequentially(`${line}\n`);
  }
  await appears(page.locator(`[data-goal="${goal}"][data-reached]`));
}
