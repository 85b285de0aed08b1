// `lab site build` replaces its own earlier output, and nothing else without `--force`. The other commands:
// crates/lab/tests/overwrite.rs.

import assert from "node:assert/strict";
import { cp, mkdir, readdir, rm } from "node:fs/promises";

import { PAGE } from "../support/author.mjs";
import { test } from "../support/test.mjs";

const build = (author, words = "") => author.runs(`site build course ${words}`.trim(), ...PAGE);

async function refuses(author, words, reason) {
  const { status, said } = await build(author, words);
  assert.equal(status, 2, said);
  assert.match(said, reason);
}

test("a site leaves other people's files alone, and writes nothing beside them", async ({ author }) => {
  const theirs = ["index.html", "search.json", "service-worker.js", "theme.js"];
  await mkdir(author.path("site"));
  for (const name of theirs) await author.writes(`site/${name}`, "mine");
  await author.writes("site/book.js", "");
  await refuses(author, "", new RegExp(`: ${theirs.join(", ")}\\. .*--force`));
  assert.deepEqual(await readdir(author.path("site")), ["book.js", ...theirs]);
  assert.equal(await author.reads("site/index.html"), "mine");
  assert.equal((await build(author, "--force")).status, 0);

  await author.edits("course/course.toml", "Raft &", "Etcd &");
  assert.equal((await build(author)).status, 0);
  assert.match(await author.reads("site/index.html"), /<title>Etcd/);
  await author.edits("site/index.html", "</body>", "<p>Mine</p></body>");
  await refuses(author, "", /changed since: index\.html\./);
});

test("a site replaces one from a release that wrote no list of its files", async ({ author }) => {
  await build(author);
  await rm(author.path("site/.raft-lab-files"));
  for (const name of ["theme.js", "icons/elections.png"]) await author.writes(`site/${name}`, "of the old release");
  await author.edits("course/01-elections/en.md", "What you saw", "What happened");
  const page = await author.reads("site/sandbox.html");
  await author.writes("site/sandbox.html", "mine");
  await refuses(author, "", /changed since: sandbox\.html\./);
  await author.writes("site/sandbox.html", page);
  assert.equal((await build(author)).status, 0);
  assert.match(await author.reads("site/elections.html"), /What happened/);
});

test("a site isn't written into the built page", async ({ author }) => {
  await cp(PAGE[1], author.path("page"), { recursive: true });
  for (const out of ["page", "page/site"]) {
    assert.match((await author.runs(`site build course --page page --out ${out}`)).said, /is in the built page/);
  }
  assert.deepEqual(await readdir(author.path("page")), await readdir(PAGE[1]));
});

test("a package replaces only a package", async ({ author }) => {
  await author.writes("site.zip", "mine");
  await refuses(author, "--scorm", /site\.zip exists, and isn't a package/);
  assert.equal((await build(author, "--scorm --force")).status, 0);
  assert.equal((await build(author, "--scorm=2004")).status, 0);
});
