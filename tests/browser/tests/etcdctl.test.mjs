// A typical etcd tutorial at the page's prompt: streams, jobs, typed input, Ctrl-C. Its output is compared with a
// real etcd in tests/etcd.

import assert from "node:assert/strict";

import { passes, until } from "../support/clock.mjs";
import { Learner } from "../support/learner.mjs";
import { test } from "../support/test.mjs";

const withLeader = (lab, body) =>
  lab.visit("sandbox.html", {}, async (page) => {
    const learner = await Learner.at(page);
    await learner.leader();
    await body(learner);
  });

// The output below the latest line.
const last = async (learner) => (await learner.lines()).at(-1);

test("a watch in the background prints changes until it is killed", ({ lab }) =>
  withLeader(lab, async (learner) => {
    await learner.type("etcdctl watch name &");
    await learner.enter("etcdctl put name john");
    await until("the job's lines", async () => (await last(learner)).out.includes("OK") &&
      /\[1\] PUT\s*\[1\] name\s*\[1\] john/.test(await learner.terminal.innerText()));
    assert.match((await learner.ask("jobs")).out, /^\[1\]\+ {2}Running/);
    await learner.type("kill %1");
    await learner.type("jobs");
    assert.equal((await last(learner)).out, "");
  }));

test("txn -i asks for its parts, reads the typed lines, and runs", ({ lab }) =>
  withLeader(lab, async (learner) => {
    await learner.ask("etcdctl put name john");
    await learner.enter("etcdctl txn -i");
    const typed = async (line) => {
      await learner.prompt.fill(line);
      await learner.prompt.press("Enter");
    };
    await until("the prompt asks", async () =>
      /Ctrl-D/.test(await learner.prompt.getAttribute("placeholder")));
    for (const line of ['value("name") = "john"', "", "put name joe", "get name", "", ""]) await typed(line);
    await until("the answer", async () => /SUCCESS\s+OK\s+name\s+joe\s*$/.test((await last(learner)).out));
    assert.match((await last(learner)).out, /^compares:\nvalue\("name"\) = "john"\n\nsuccess requests/);
  }));

test("user add asks for a password, which lets its user in", ({ lab }) =>
  withLeader(lab, async (learner) => {
    await learner.enter("etcdctl user add root");
    for (const question of [/Password of root: $/, /again for confirmation: $/]) {
      await until("it asks", async () => question.test((await last(learner)).out));
      await learner.prompt.fill("secret");
      await learner.prompt.press("Enter");
    }
    await until("root is there", async () => /User root created$/.test((await last(learner)).out));
    assert.doesNotMatch((await last(learner)).out, /secret/, "a terminal hides passwords");
    assert.equal((await learner.ask("etcdctl auth enable")).out, "Authentication Enabled");
    assert.match((await learner.ask("etcdctl put name john")).error, /user name is empty/);
    assert.equal((await learner.ask("etcdctl --user=root:secret put name john")).out, "OK");
  }));

test("a held lock and a watch in the foreground do not speed up time, and Ctrl-C ends them", ({ lab }) =>
  withLeader(lab, async (learner) => {
    await learner.pause();
    await learner.enter("etcdctl lock door");
    await until("the lock is held", async () => /^door\/[0-9a-f]+/.test((await last(learner)).out));
    const event = await learner.event();
    await passes(700);
    assert.equal(await learner.event(), event, "time stands still");
    await learner.prompt.press("Control+c");
    await until("it has let go", async () => (await learner.lines()).some(({ exit }) => exit === "[exit 130]"));
    assert.equal((await learner.ask("etcdctl get door --prefix --count-only -w fields")).out.match(/"Count" : (\d+)/)[1], "0");
  }));

test("the commands of a typical tutorial can be pasted at once", ({ lab }) =>
  withLeader(lab, async (learner) => {
    const tutorial = [
      "etcdctl put foo bar", "etcdctl get foo", "etcdctl put foo1 bar1", "etcdctl get --prefix foo",
      "etcdctl get foo --rev=2", "etcdctl del foo", "etcdctl lease grant 60", "etcdctl put k v --lease=$lease1",
      "etcdctl lease timetolive $lease1 --keys", "etcdctl lease revoke $lease1", "etcdctl compaction 3",
      "etcdctl endpoint health", "etcdctl member list -w table",
    ];
    await learner.prompt.fill(tutorial.join("\n"));
    await learner.prompt.press("Enter");
    const done = await until("all is done", async () => {
      const lines = await learner.lines();
      return lines.at(-1).line === tutorial.at(-1) && lines.at(-1).out && lines;
    });
    const out = (line) => done.findLast((entry) => entry.line === line).out;
    assert.equal(out("etcdctl get --prefix foo"), "foo\nbar\nfoo1\nbar1");
    assert.match(out("etcdctl lease timetolive $lease1 --keys"), /granted with TTL\(60s\), remaining\(59s\), attached keys\(\[k\]\)$/);
    assert.equal(out("etcdctl get foo --rev=2"), "foo\nbar");
    assert.match(out("etcdctl member list -w table"), /^┌─+┬/);
    assert.ok(done.every(({ exit }) => exit === ""), "nothing failed");
  }));
