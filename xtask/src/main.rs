//! `cargo xtask …`: builds, tests and measures this repository, and fetches the tools for that.
//!
//! Start reading at [`run`], which dispatches the commands. [`tools`] finds or fetches the build
//! tools, and [`page`] calls Trunk. [`suite`] lists the stages of `check` and `test`, and
//! [`stages`] times and counts them. [`browser`] runs the browser tests, and [`bench`] the
//! benchmarks. A separate binary, `pages/`, writes the lesson pages, so that this one doesn't
//! depend on the lab.

mod archive;
mod bench;
mod browser;
mod command;
mod etcd;
mod package;
mod page;
mod prove;
mod results;
mod serve;
mod size;
mod stages;
mod suite;
mod tools;

use std::process::ExitCode;

use anyhow::{Result, bail};

const USAGE: &str = "\
usage: cargo xtask COMMAND

  serve [--release] [--port N]   build the page, serve it on 127.0.0.1:8080, and rebuild it on
                                 every change
  build                          build the release page in dist/, for any static host; fails if
                                 the lesson's program exceeds its size cap
  package                        pack dist/ as the npm package of <raft-lab>, into target/
  archive                        pack `lab` for this machine with the latest built page, for people
                                 without Rust
  check                          run the linters, type checks and native tests
  test [--all] [STAGE…]          also check the lessons, and test each feature in Chromium; --all
                                 adds the slow stages; STAGE selects stages by prefix; with
                                 --no-skip, a skipped stage fails the run
  prove [STAGE…] [--minutes M]   do the long runs of docs/proof.md, with M minutes of fuzzing
                                 (default 30), and update docs/results.md; the stages are lockstep,
                                 linearizability, lines, time-travel, etcd, fuzz, determinism,
                                 page, wasm, readers and long-run
  bench [NAME…] [--rounds N]     measure speed, memory and size, and update docs/results.md; NAME
                                 is raft, store, simulator, seek, puts, memory, page or size; or
                                 commands, which times `test`, `check` and `serve` in clean clones
  screens [VIEW…]                take screenshots of every view into target/screens/, and update
                                 those in docs/screens/
  record-etcd [NAME…]            record real etcd's answers to the scripts in tests/etcd again;
                                 NAME selects scripts by prefix
  tools                          fetch the build tools, and print their folders

Environment:
  CHROME               the Chromium or Chrome to test with
  RAFT_LAB_TOOLS       folder for fetched tools (default: the user's cache)
";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match run(&arguments) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: &[&str]) -> Result<ExitCode> {
    match arguments {
        ["serve", options @ ..] => serve::serve(&serve::ServeOptions::parse(options)?)?,
        ["build"] => {
            page::release()?;
            size::enforce(&page::Profile::Release.site())?;
            println!("dist/ is ready: copy it to any static host.");
        }
        ["package"] => package::package()?,
        ["archive"] => archive::archive()?,
        ["check"] => return suite::check(),
        ["test", options @ ..] => return suite::test(options),
        ["prove", options @ ..] => return prove::prove(options),
        ["bench", options @ ..] => return bench::bench(options),
        ["screens", views @ ..] => browser::screens(views)?,
        ["record-etcd", only @ ..] => etcd::record(only)?,
        // Only Trunk calls this.
        ["pages"] => page::hook()?,
        ["tools"] => {
            for dir in tools::for_page(page::Profile::Release)?.dirs() {
                println!("{}", dir.display());
            }
        }
        [] | ["help" | "--help" | "-h"] => print!("{USAGE}"),
        [unknown, ..] => bail!("unknown command `{unknown}`, or wrong arguments for it\n\n{USAGE}"),
    }
    Ok(ExitCode::SUCCESS)
}
