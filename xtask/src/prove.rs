//! `cargo xtask prove`: runs the long tests of `docs/proof.md`, and updates `docs/results.md`.
//!
//! These are large versions of the checks in `cargo xtask test`. Each stage counts its schedules,
//! seeds, points or histories, and fails if there are too few. The simulator is built for speed,
//! with the profile `bench`.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Result;

use crate::command::cargo;
use crate::results::{self, Section};
use crate::stages::{Skips, Stage, Stages};
use crate::suite::{self, SEEDS};
use crate::{browser, etcd};

/// Number of lockstep schedules, with 500 steps each.
const SCHEDULES: u64 = 10_000;
/// Number of points at which a cluster or a session is copied and must continue identically.
const POINTS: u64 = 10_000;
/// Number of histories that both our linearizability checker and stateright's judge.
const HISTORIES: u64 = 10_000;
/// Number of random command lines for the etcdctl parser.
const LINES: u64 = 1_000_000;
/// Number of operations that run on both the store and a real etcd.
const OPERATIONS: u64 = 100_000;

/// Command-line options of `prove`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Stages to run, or their prefixes: lockstep, linearizability, lines, time-travel, etcd, fuzz,
    /// determinism, page, wasm, readers, long-run (default: all)
    stages: Vec<String>,
    /// Minutes of fuzzing
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u64).range(1..))]
    minutes: u64,
}

/// Runs the selected long tests. Failed stages appear in the summary table.
///
/// # Errors
/// `docs/results.md` can't be written.
pub(crate) fn prove(options: &Options) -> Result<ExitCode> {
    let only: Vec<&str> = options.stages.iter().map(String::as_str).collect();
    let mut stages = Stages::new(&only);
    stages.run("lockstep", "runs raft-core beside the crate `raft`", lockstep);
    stages.run("linearizability", "compares two checkers of histories", linearizability);
    stages.run("lines", "parses random command lines", lines);
    stages.run("time-travel", "continues copies of clusters and sessions", time_travel);
    stages.run("etcd", "compares the store with a real etcd", |stage| {
        etcd::differential(stage, OPERATIONS)
    });
    stages.run("fuzz", "searches for bugs", |stage| fuzz(stage, options.minutes));
    stages.run("determinism", "compares the traces of debug and release builds", |stage| {
        suite::build(stage)?;
        suite::determinism(stage, SEEDS)?;
        stage.counts.passed += SEEDS;
        Ok(())
    });
    let on_page = |work: fn(&mut Stage) -> Result<()>| {
        move |stage: &mut Stage| {
            suite::build(stage)?;
            suite::release(stage)?;
            work(stage)
        }
    };
    stages.run("page", "builds the optimised page in dist/", on_page(|_| Ok(())));
    stages.run("wasm", "compares the traces of optimised WebAssembly", |stage| {
        suite::build(stage)?;
        suite::wasm_determinism(stage)
    });
    stages.run("readers", "types through every lesson on every screen", on_page(readers));
    stages.run("long-run", "writes to the page for 20 minutes", on_page(browser::long_run));
    results::write(&sections(&stages))?;
    Ok(stages.finish(Skips::Allowed))
}

/// Formats the results of the stages that passed, for `docs/results.md`.
fn sections(stages: &Stages) -> Vec<Section> {
    let reported = stages.results().filter(|(_, _, lines)| !lines.is_empty());
    reported
        .map(|(name, took, lines)| Section {
            command: format!("cargo xtask prove {name}"),
            body: format!("{:.0} s.\n\n```\n{}\n```", took.as_secs_f64(), lines.join("\n")),
        })
        .collect()
}

/// Compares raft-core with the crate `raft`, step by step.
fn lockstep(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p raft-core --test lockstep -- --nocapture");
    test.env("LOCKSTEP_SCHEDULES", SCHEDULES.to_string());
    stage.count(&mut test, SCHEDULES, "schedules of")
}

/// Compares our linearizability checker with stateright's.
fn linearizability(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p histories -- --nocapture against_stateright");
    test.env("RAFT_LAB_HISTORIES", HISTORIES.to_string());
    stage.count(&mut test, HISTORIES, "histories:")
}

/// Parses random and mutated command lines and standard input of etcdctl.
fn lines(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p etcdctl --lib random_lines -- --nocapture");
    test.env("RAFT_LAB_LINES", LINES.to_string());
    stage.count(&mut test, LINES, "random lines:")
}

/// Checks that copies of clusters and sessions continue like the originals.
fn time_travel(stage: &mut Stage) -> Result<()> {
    let tests = "-p sim --test cluster -p lab --test time_travel";
    let names = "determinism:: every_way_back";
    let mut test = cargo(&format!("test --profile bench {tests} -- --nocapture {names}"));
    test.env("RAFT_LAB_POINTS", POINTS.to_string());
    stage.count(&mut test, 2 * POINTS, "points of")
}

/// Reaches each lesson's goals in every order, and types through the lessons at every screen size.
fn readers(stage: &mut Stage) -> Result<()> {
    let mut orders = cargo("test --profile bench -p lessons --test readers");
    stage.run(orders.env("RAFT_LAB_ALL_ORDERS", "1"))?;
    browser::readers(stage)
}

/// Fuzzes for the given time, on all processors.
fn fuzz(stage: &mut Stage, minutes: u64) -> Result<()> {
    stage.allow(Duration::from_secs(60 * minutes));
    let command = format!("run -q --profile bench -p lab -- fuzz --minutes {minutes}");
    stage.count(&mut cargo(&command), 1, "seeds,")
}
