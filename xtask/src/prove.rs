//! `cargo xtask prove`: the long runs that `docs/proof.md` explains; what they show is written into `docs/results.md`.
//!
//! What `test` does in minutes on every change is done here with numbers that show something:
//! schedules, seeds, points and histories are counted, and each stage fails if it counts fewer than
//! it was asked for. What simulates is built for speed (profile `bench`).

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result};

use crate::command::cargo;
use crate::results::{self, Section};
use crate::stages::{Skips, Stage, Stages};
use crate::suite::{self, SEEDS};
use crate::{browser, etcd};

/// Schedules of the lockstep; of 500 steps each, its default.
const SCHEDULES: u64 = 10_000;
/// Points in time from which copies must go on identically; of clusters, and of sessions.
const POINTS: u64 = 10_000;
/// Histories judged by our linearizability tester and by stateright's.
const HISTORIES: u64 = 10_000;
/// Command lines for the parser of etcdctl's words.
const LINES: u64 = 1_000_000;
/// Operations that the store and a real etcd do alike.
const OPERATIONS: u64 = 100_000;
/// Minutes of fuzzing, if nobody says how many.
const MINUTES: u64 = 30;

/// What was asked for.
#[derive(Debug, PartialEq, Eq)]
struct Options<'a> {
    only: Vec<&'a str>,
    minutes: u64,
}

impl<'a> Options<'a> {
    /// Reads names of stages and `--minutes M`.
    ///
    /// # Errors
    /// Another option, or minutes that are no number.
    fn parse(arguments: &[&'a str]) -> Result<Options<'a>> {
        let mut options = Options { only: Vec::new(), minutes: MINUTES };
        let mut rest = arguments.iter();
        while let Some(argument) = rest.next() {
            match *argument {
                "--minutes" => {
                    let given = rest.next().context("--minutes: how many?")?;
                    let minutes = given.parse().ok().filter(|&minutes| minutes > 0);
                    options.minutes =
                        minutes.with_context(|| format!("--minutes: not `{given}`"))?;
                }
                option if option.starts_with('-') => {
                    anyhow::bail!("prove knows stages and --minutes M, not `{option}`");
                }
                stage => options.only.push(stage),
            }
        }
        Ok(options)
    }
}

/// All long runs, or those whose names begin with one of the words.
///
/// # Errors
/// Wrong arguments; what fails is told in the table.
pub(crate) fn prove(arguments: &[&str]) -> Result<ExitCode> {
    let Options { only, minutes } = Options::parse(arguments)?;
    let mut stages = Stages::new(&only);
    stages.run("lockstep", "runs raft-core beside the crate `raft`", lockstep);
    stages.run("linearizability", "compares two checkers of histories", linearizability);
    stages.run("lines", "parses random command lines", lines);
    stages.run("time-travel", "continues copies of clusters and sessions", time_travel);
    stages.run("etcd", "compares the store with a real etcd", |stage| {
        etcd::differential(stage, OPERATIONS)
    });
    stages.run("fuzz", "searches for bugs", |stage| fuzz(stage, minutes));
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
    let wasm = on_page(|stage| browser::determinism(stage, SEEDS));
    stages.run("wasm", "compares the page's traces with the native ones", wasm);
    stages.run("readers", "types through every lesson on every screen", on_page(readers));
    stages.run("long-run", "writes to the page for 20 minutes", on_page(browser::long_run));
    results::write(&sections(&stages))?;
    Ok(stages.finish(Skips::Allowed))
}

/// What the stages have shown, for `docs/results.md`.
fn sections(stages: &Stages) -> Vec<Section> {
    let said = stages.told().filter(|(_, _, told)| !told.is_empty());
    said.map(|(name, took, told)| Section {
        command: format!("cargo xtask prove {name}"),
        body: format!("{:.0} s.\n\n```\n{}\n```", took.as_secs_f64(), told.join("\n")),
    })
    .collect()
}

/// raft-core beside the crate `raft`, step by step.
fn lockstep(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p raft-core --test lockstep -- --nocapture");
    test.env("LOCKSTEP_SCHEDULES", SCHEDULES.to_string());
    stage.count(&mut test, SCHEDULES, "schedules of")
}

/// Our linearizability tester beside stateright's.
fn linearizability(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p histories -- --nocapture against_stateright");
    test.env("RAFT_LAB_HISTORIES", HISTORIES.to_string());
    stage.count(&mut test, HISTORIES, "histories:")
}

/// Random and mutated command lines of etcdctl, and lines of its standard input.
fn lines(stage: &mut Stage) -> Result<()> {
    let mut test = cargo("test --profile bench -p etcdctl --lib random_lines -- --nocapture");
    test.env("RAFT_LAB_LINES", LINES.to_string());
    stage.count(&mut test, LINES, "random lines:")
}

/// Copies of clusters and of sessions go on as the originals do.
fn time_travel(stage: &mut Stage) -> Result<()> {
    let tests = "-p sim --test cluster -p lab --test time_travel";
    let names = "determinism:: every_way_back";
    let mut test = cargo(&format!("test --profile bench {tests} -- --nocapture {names}"));
    test.env("RAFT_LAB_POINTS", POINTS.to_string());
    stage.count(&mut test, 2 * POINTS, "points of")
}

/// Every order of every lesson's goals, and typing through the lessons on every screen.
fn readers(stage: &mut Stage) -> Result<()> {
    let mut orders = cargo("test --profile bench -p lessons --test readers");
    stage.run(orders.env("RAFT_LAB_ALL_ORDERS", "1"))?;
    browser::readers(stage)
}

/// As many seeds as there is time for, on all processors.
fn fuzz(stage: &mut Stage, minutes: u64) -> Result<()> {
    stage.allow(Duration::from_secs(60 * minutes));
    let command = format!("run -q --profile bench -p lab -- fuzz --minutes {minutes}");
    stage.count(&mut cargo(&command), 1, "seeds,")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stages and minutes come in any order; another option is an error, not a stage.
    #[test]
    fn options_are_read() {
        let parsed = Options::parse(&["fuzz", "--minutes", "5", "lock"]).unwrap();
        assert_eq!(parsed, Options { only: vec!["fuzz", "lock"], minutes: 5 });
        assert_eq!(Options::parse(&[]).unwrap().minutes, MINUTES);
        for wrong in [&["--minutes"][..], &["--minutes", "0"], &["--minutes", "x"], &["--seeds"]] {
            assert!(Options::parse(wrong).is_err(), "{wrong:?}");
        }
    }
}
