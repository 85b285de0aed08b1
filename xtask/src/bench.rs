//! `cargo xtask bench`: measures speed, memory and size, and compares them with their budgets.
//!
//! The measuring programs are `crates/raft-core/benches/beside`, `crates/kv-core/benches/store.rs`
//! and `bench/`. They run for several rounds, and print lines `name TAB value`. [`figures`]
//! collects those lines, [`tables`] has the rows and budgets, and [`report`] formats and judges
//! them. [`crates`] divides the size of the lesson's program by crate.

mod build;
mod crates;
mod figures;
mod report;
mod tables;
mod unit;

use std::collections::BTreeSet;
use std::fs;
use std::process::{Command, ExitCode};
use std::time::Duration;

use anyhow::{Context, Result, bail};

use crate::command::{cargo, command, root, run, target, watch};
use crate::page::{self, Profile};
use crate::results::{self, Section};
use crate::tools::WASM;
use crate::{browser, size};
use figures::{Figures, Place};
use report::Report;

/// Default number of rounds.
const ROUNDS: u32 = 5;
/// Time after which a program counts as hanging.
const LIMIT: Duration = Duration::from_secs(3 * 60 * 60);
/// Benchmark names, each with its arguments for the program in `bench/`.
const KNOWN: [(&str, &[&str]); 9] = [
    ("raft", &[]),
    ("store", &[]),
    ("simulator", &["simulator"]),
    ("seek", &["seek"]),
    ("puts", &["puts"]),
    ("memory", &["hour", "checkpoint"]),
    ("page", &[]),
    ("size", &[]),
    (COMMANDS, &[]),
];
/// Builds and tests clean clones for half an hour, so it runs only when it is named.
const COMMANDS: &str = "commands";
/// Measurements of `bench/page.mjs` that run in every round.
const PAGE: [&str; 4] = ["frame", "jump", "load", "stalls"];
/// Measurement of `bench/page.mjs` that runs only once: it takes minutes and varies little.
const PAGE_ONCE: &str = "long";

/// Command-line options of `bench`.
#[derive(Debug, PartialEq, Eq)]
struct Options {
    benchmarks: BTreeSet<&'static str>,
    rounds: u32,
}

impl Options {
    /// Parses benchmark names or their prefixes, and `--rounds N`.
    ///
    /// # Errors
    /// An argument is unknown or invalid.
    fn parse(arguments: &[&str]) -> Result<Options> {
        let mut options = Options { benchmarks: BTreeSet::new(), rounds: ROUNDS };
        let mut rest = arguments;
        while let [first, after @ ..] = rest {
            rest = after;
            if *first == "--rounds" {
                let (number, after) = rest.split_first().context("--rounds needs a number")?;
                let rounds = number.parse().ok().filter(|&rounds| rounds > 0);
                options.rounds = rounds
                    .with_context(|| format!("--rounds needs a positive number, not `{number}`"))?;
                rest = after;
                continue;
            }
            let known = KNOWN.iter().map(|(name, _)| *name);
            let meant: Vec<&str> = known.filter(|name| name.starts_with(first)).collect();
            if meant.is_empty() {
                let names = KNOWN.map(|(name, _)| name).join(", ");
                bail!("unknown argument `{first}`; use {names} or --rounds N");
            }
            options.benchmarks.extend(meant);
        }
        if options.benchmarks.is_empty() {
            options
                .benchmarks
                .extend(KNOWN.iter().map(|(name, _)| *name).filter(|it| *it != COMMANDS));
        }
        Ok(options)
    }

    /// Arguments for the program in `bench/`.
    fn words(&self) -> Vec<&'static str> {
        let wanted = KNOWN.iter().filter(|(name, _)| self.benchmarks.contains(name));
        wanted.flat_map(|(_, words)| words.iter().copied()).collect()
    }
}

/// Measures, prints the tables, and fails if a floor is missed.
///
/// # Errors
/// An argument is invalid, or a program fails to build or run.
pub(crate) fn bench(arguments: &[&str]) -> Result<ExitCode> {
    let options = Options::parse(arguments)?;
    let mut report = report::report(&measure_all(&options)?);
    if options.benchmarks.contains("size") {
        add_size(&mut report)?;
    }
    let section = |(name, body): &(&str, String)| {
        println!("\n{name}\n\n{body}");
        Section { command: format!("cargo xtask bench {name}"), body: body.clone() }
    };
    results::write(&report.tables.iter().map(section).collect::<Vec<_>>())?;
    for missed in &report.missed {
        println!("missed: {missed}");
    }
    Ok(if report.missed.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Builds the release page if necessary, and adds the size of its program to the report.
fn add_size(report: &mut Report) -> Result<()> {
    page::release_if_changed(run)?;
    let published = size::measure(&Profile::Release.site())?;
    let file = target().join(WASM).join("release/raft-lab.wasm");
    let compiled = fs::read(&file)
        .with_context(|| format!("cannot read {}: run `cargo xtask build`", file.display()))?;
    report.tables.push(("size", crates::tables(&compiled, published)?));
    report.missed.extend(size::check(published.brotli_bytes).err().map(|it| it.to_string()));
    Ok(())
}

/// Builds and runs the chosen benchmarks of speed and memory.
fn measure_all(options: &Options) -> Result<Figures> {
    let words = options.words();
    let mut figures = Figures::default();
    if options.benchmarks.contains("raft") {
        println!("raft-core beside the crate raft, {} rounds", options.rounds);
        let mut beside = cargo("bench -q -p raft-core --bench beside");
        beside.env("BENCH_ROUNDS", options.rounds.to_string());
        measure(&mut beside, Place::Native, &mut figures)?;
    }
    if options.benchmarks.contains("store") {
        println!("kv-core with 100,000 keys, {} rounds", options.rounds);
        for _ in 0..options.rounds {
            measure(&mut cargo("bench -q -p kv-core --bench store"), Place::Native, &mut figures)?;
        }
    }
    let page = options.benchmarks.contains("page");
    if !words.is_empty() || page {
        let mut programs = if words.is_empty() { Vec::new() } else { programs(&words)? };
        if page {
            println!("building the page");
            page::release_if_changed(run)?;
            programs.push((Place::Browser, in_browser(&PAGE)?));
        }
        for round in 1..=options.rounds {
            println!("round {round} of {}", options.rounds);
            for (place, program) in &mut programs {
                measure(program, *place, &mut figures)?;
            }
        }
    }
    if page {
        println!("long runs in the page");
        measure(&mut in_browser(&[PAGE_ONCE])?, Place::Browser, &mut figures)?;
    }
    if options.benchmarks.contains(COMMANDS) {
        let mut node = browser::node()?;
        measure(node.arg(root().join("bench/commands.mjs")), Place::Clone, &mut figures)?;
    }
    Ok(figures)
}

/// Builds the programs, and returns the commands of one round. Each measurement gets its own
/// process or WebAssembly instance, so that it can't reuse memory that another one freed.
fn programs(words: &[&str]) -> Result<Vec<(Place, Command)>> {
    let program = build::native()?;
    let mut programs = Vec::new();
    for word in words {
        let mut native = command(&program);
        native.arg(word);
        programs.push((Place::Native, native));
    }
    for (place, folder) in [(Place::Page, build::page()?), (Place::Small, build::small()?)] {
        let mut node = command("node");
        node.arg(root().join("bench/host.mjs")).arg(folder).args(words);
        programs.push((place, node));
    }
    Ok(programs)
}

/// Command that takes these measurements of the page in Chromium.
fn in_browser(words: &[&str]) -> Result<Command> {
    let mut node = browser::node()?;
    node.arg(root().join("bench/page.mjs")).args(words);
    Ok(node)
}

fn measure(program: &mut Command, place: Place, figures: &mut Figures) -> Result<()> {
    let mut found = 0;
    watch(program, LIMIT, &mut |line| match figures.add(place, line) {
        true => found += 1,
        false => println!("{line}"),
    })?;
    if found == 0 { bail!("nothing was measured") } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_names_prefixes_and_rounds() {
        let parse = |arguments: &[&str]| Options::parse(arguments);
        let all = parse(&[]).unwrap();
        assert_eq!((all.benchmarks.len(), all.rounds), (8, ROUNDS));
        assert_eq!(all.words(), ["simulator", "seek", "puts", "hour", "checkpoint"]);
        let some = parse(&["--rounds", "3", "mem", "raft"]).unwrap();
        assert_eq!((some.words(), some.rounds), (vec!["hour", "checkpoint"], 3));
        assert!(some.benchmarks.contains("raft") && !some.benchmarks.contains("seek"));
        for wrong in [&["speed"][..], &["--rounds"], &["--rounds", "0"], &["--rounds", "x"]] {
            assert!(parse(wrong).is_err(), "{wrong:?}");
        }
    }
}
