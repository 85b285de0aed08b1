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
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Benchmarks to run, or their prefixes: raft, store, simulator, seek, puts, memory, page, size
    /// (default: all of these); or commands, which times `test`, `check` and `serve` in clones
    names: Vec<String>,
    /// Number of rounds
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
}

/// Selects benchmarks by prefix. Without prefixes, selects all except [`COMMANDS`].
///
/// # Errors
/// A prefix matches no benchmark.
fn select(prefixes: &[String]) -> Result<BTreeSet<&'static str>> {
    let known = KNOWN.map(|(name, _)| name);
    if let Some(unknown) =
        prefixes.iter().find(|it| !known.iter().any(|name| name.starts_with(*it)))
    {
        bail!("unknown benchmark `{unknown}`; the benchmarks are {}", known.join(", "));
    }
    let is_selected = |name: &&str| match prefixes {
        [] => *name != COMMANDS,
        _ => prefixes.iter().any(|prefix| name.starts_with(prefix)),
    };
    Ok(known.into_iter().filter(is_selected).collect())
}

/// Arguments that make the program in `bench/` run these benchmarks.
fn words(benchmarks: &BTreeSet<&str>) -> Vec<&'static str> {
    let wanted = KNOWN.iter().filter(|(name, _)| benchmarks.contains(name));
    wanted.flat_map(|(_, words)| words.iter().copied()).collect()
}

/// Measures, prints the tables, and fails if a floor is missed.
///
/// # Errors
/// A benchmark is unknown, or a program fails to build or run.
pub(crate) fn bench(options: &Options) -> Result<ExitCode> {
    let benchmarks = select(&options.names)?;
    let mut report = report::report(&measure_all(&benchmarks, options.rounds)?);
    if benchmarks.contains("size") {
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
fn measure_all(benchmarks: &BTreeSet<&str>, rounds: u32) -> Result<Figures> {
    let words = words(benchmarks);
    let mut figures = Figures::default();
    if benchmarks.contains("raft") {
        println!("raft-core beside the crate raft, {rounds} rounds");
        let mut beside = cargo("bench -q -p raft-core --bench beside");
        beside.env("BENCH_ROUNDS", rounds.to_string());
        measure(&mut beside, Place::Native, &mut figures)?;
    }
    if benchmarks.contains("store") {
        println!("kv-core with 100,000 keys, {rounds} rounds");
        for _ in 0..rounds {
            measure(&mut cargo("bench -q -p kv-core --bench store"), Place::Native, &mut figures)?;
        }
    }
    let page = benchmarks.contains("page");
    if !words.is_empty() || page {
        let mut programs = if words.is_empty() { Vec::new() } else { programs(&words)? };
        if page {
            println!("building the page");
            page::release_if_changed(run)?;
            programs.push((Place::Browser, in_browser(&PAGE)?));
        }
        for round in 1..=rounds {
            println!("round {round} of {rounds}");
            for (place, program) in &mut programs {
                measure(program, *place, &mut figures)?;
            }
        }
    }
    if page {
        println!("long runs in the page");
        measure(&mut in_browser(&[PAGE_ONCE])?, Place::Browser, &mut figures)?;
    }
    if benchmarks.contains(COMMANDS) {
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

/// Trace hashes of WebAssembly that is built with the page's profile and optimiser, as `lab hash`
/// prints them.
///
/// # Errors
/// The build fails, or Node is missing.
pub(crate) fn wasm_hashes() -> Result<String> {
    let mut node = command("node");
    node.arg(root().join("bench/host.mjs")).arg(build::page()?).arg("hashes");
    let figures = crate::command::output_of(&mut node).context("Node printed no hashes")?;
    Ok(figures.replace("\t0", ""))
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
    fn selects_benchmarks_by_prefix() {
        let all = select(&[]).unwrap();
        assert!(all.contains("size") && !all.contains(COMMANDS));
        assert_eq!(words(&all), ["simulator", "seek", "puts", "hour", "checkpoint"]);
        let some = select(&["mem".to_owned(), "raft".to_owned()]).unwrap();
        assert_eq!(some, BTreeSet::from(["memory", "raft"]));
        assert!(select(&["speed".to_owned()]).is_err());
    }
}
