//! What `check` and `test` do, stage after stage.

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, Result, bail};

use crate::command::{ask, cargo, cargo_test, command, root};
use crate::page::{self, Profile};
use crate::stages::{Stage, Stages};
use crate::tools::{self, WASM};
use crate::{browser, etcd, package};

/// Seeds whose traces must be the same in debug, release and WebAssembly: 20 seconds for all three.
pub(crate) const SEEDS: u64 = 1_000;

/// Operations that the store and a real etcd do alike: ten seconds.
const OPERATIONS: u64 = 3_000;

/// Formatting, clippy and fast tests.
pub(crate) fn check() -> ExitCode {
    let mut stages = Stages::new(&[]);
    quick(&mut stages);
    stages.finish()
}

/// Everything, or only the stages whose names begin with one of `only`.
pub(crate) fn test(only: &[&str]) -> ExitCode {
    let mut stages = Stages::new(only);
    quick(&mut stages);
    stages.run("lessons", 5, |stage| stage.run(&mut cargo("run -q -p lab -- lessons check")));
    stages.run("convict", 5, convict);
    stages.run("etcd", 40, |stage| {
        etcd::differential(stage, OPERATIONS)?;
        etcd::transcripts(stage, || {
            if only.is_empty() {
                build_ahead();
            }
        })
    });
    let hashes = root().join("target/raft-lab/hashes.txt");
    stages.run("determinism", 8, |_| determinism(SEEDS, &hashes));
    stages.run("tools", 40, |_| tools::for_page(Profile::Release).map(drop));
    if !stages.run("page", 15, build_page) {
        stages.skip("browser", "no page");
        stages.skip("firefox", "no page");
        stages.skip("webkit", "no page");
        stages.skip("lighthouse", "no page");
        return stages.finish();
    }
    stages.run("package", 1, |_| package::package());
    stages.run("browser", 60, |stage| browser::test(stage, &hashes));
    stages.run("firefox", 5, browser::firefox);
    stages.run("webkit", 5, browser::webkit);
    stages.run("lighthouse", 8, browser::lighthouse);
    stages.finish()
}

/// Builds with spare processor time what later stages need, tools too. They report the errors.
fn build_ahead() {
    for build in ["build --release --no-default-features -p lab", "xtask build"].map(cargo) {
        let _ = command("nice")
            .args(["-n", "19"])
            .arg(build.get_program())
            .args(build.get_args())
            .output();
    }
}

fn quick(stages: &mut Stages) {
    stages.run("format", 1, |stage| {
        tools::component("rustfmt", "fmt")?;
        stage.run(&mut cargo("fmt --all --check"))
    });
    stages.run("clippy", 6, |stage| {
        tools::component("clippy", "clippy")?;
        let features = "--features xtask/pages";
        stage
            .run(&mut cargo(&format!("clippy --workspace --all-targets {features} -- -D warnings")))
    });
    stages.run("clippy-wasm", 6, |stage| {
        tools::wasm_target()?;
        for program in ["--lib --features page", "--bins --features widgets,renderer"] {
            let what = format!("clippy --target {WASM} -p raft-lab {program} -- -D warnings");
            stage.run(&mut cargo(&what))?;
        }
        Ok(())
    });
    stages.run("javascript", 6, browser::lint);
    stages.run("native", 20, |stage| {
        let mut test = cargo_test("--no-fail-fast");
        // Real etcd has a stage of its own.
        stage.run(test.env("ETCD_OPERATIONS", "0"))
    });
}

/// A judge that knows no more than `docs/trace.md` says sees runs of the lab.
fn convict(stage: &mut Stage) -> Result<()> {
    tools::node("the outside judge")?;
    let mut node = command("node");
    node.args(["--test", "--test-reporter=spec"]);
    stage.run(node.args(browser::test_files(&root().join("tests/convict"))?))
}

/// Builds the release page.
///
/// # Errors
/// It does not build, or a tool is missing.
pub(crate) fn build_page(stage: &mut Stage) -> Result<()> {
    stage.run(&mut page::build_command(&tools::for_page(Profile::Release)?)?)
}

/// One seed, one trace: in debug and in release. Counts the seeds, and writes their hashes into a
/// file, for the browser tests to compare WebAssembly's with.
///
/// # Errors
/// Two traces differ, or some are missing.
pub(crate) fn determinism(seeds: u64, hashes: &Path) -> Result<()> {
    // What `lab hash` does not need is left out, since it would take minutes to build.
    let trace = |profile: &str| {
        ask(&mut cargo(&format!("run -q {profile} -p lab -- hash --seeds 1..{seeds}")))
            .with_context(|| format!("`lab hash` failed (options: `{profile}`)"))
    };
    let debug = trace("")?;
    let release = trace("--release --no-default-features")?;
    compare(&debug, &release, seeds)?;
    println!("{seeds} seeds: debug and release have the same traces");
    let dir = hashes.parent().context("a file has a folder")?;
    fs::create_dir_all(dir)?;
    Ok(fs::write(hashes, debug + "\n")?)
}

/// Compares the hashes that two builds printed, a line a seed.
fn compare(debug: &str, release: &str, seeds: u64) -> Result<()> {
    for (build, hashes) in [("debug", debug), ("release", release)] {
        let lines = hashes.lines().count() as u64;
        if lines != seeds {
            bail!("`lab hash` printed {lines} hashes in {build}, not {seeds}");
        }
    }
    match debug.lines().zip(release.lines()).find(|(a, b)| a != b) {
        Some((a, b)) => bail!("debug and release differ: `{a}` and `{b}`"),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Equal means: as many as were asked for, and all of them the same.
    #[test]
    fn hashes_are_compared() {
        compare("1 a\n2 b", "1 a\n2 b", 2).unwrap();
        let error = compare("1 a\n2 b", "1 a\n2 c", 2).unwrap_err().to_string();
        assert_eq!(error, "debug and release differ: `2 b` and `2 c`");
        assert!(compare("1 a\n2 b", "1 a", 2).is_err());
        assert!(compare("", "", 2).is_err());
    }
}
