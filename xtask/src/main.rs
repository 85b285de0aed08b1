//! `cargo xtask …`: everything one does to this repository, with the tools fetched on the way.
//!
//! Start reading here: each command is a function below, a list of what it does in its order.
//! [`tools`] finds or fetches what the page's build needs, [`page`] calls Trunk, [`suite`] lists
//! the stages of `check` and `test`, [`stages`] times and counts them, [`bench`] holds speed and memory against the
//! design, [`browser`] finds Chromium
//! and runs the tests in it. Writing the lesson pages is a program of its own, `pages/`, so that
//! this one needs nothing of the lab.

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
mod stages;
mod suite;
mod tools;

use std::process::ExitCode;

use anyhow::{Result, bail};

const USAGE: &str = "\
usage: cargo xtask COMMAND

  serve [--release] [--port N]   set everything up, build the page, serve it on 127.0.0.1:8080
                                 and rebuild on every change
  build                          the release page in dist/, for any static host under any path
  package                        the element <raft-lab> as an npm package in target/, from dist/
  archive                        `lab` for this machine, with the page that was built last, for people
                                 without Rust
  check                          the linters, type checks and native tests
  test [--all] [STAGE…]          those, the lessons, and each feature of the page in Chromium; --all
                                 adds the slow stages; STAGE runs only the stages whose names begin
                                 so; with --no-skip a skipped stage fails the run
  prove [STAGE…] [--minutes M]   the long runs of docs/proof.md, with 30 minutes of fuzzing or M;
                                 what they show is written into docs/results.md:
                                 lockstep, linearizability, lines, time-travel, etcd, fuzz,
                                 determinism, page, and on that page wasm, readers and long-run
  bench [WHAT…] [--rounds N]     speed and memory against floors and targets, written into
                                 docs/results.md; WHAT is raft, store, simulator, seek, puts,
                                 memory or page; or commands, which times `test`, `check` and
                                 `serve` in clean clones
  screens [VIEW…]                pictures of every view, for docs/screens/
  record-etcd [NAME…]            record anew, in tests/etcd, what real etcd answers to each script, or
                                 to those whose names begin so
  tools                          fetch the tools of the page's build, and say where they are

Environment:
  CHROME               the Chromium or Chrome to test with
  RAFT_LAB_TOOLS       where fetched tools are kept (default: the user's cache)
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
        [unknown, ..] => bail!("no command `{unknown}` (or not with these arguments)\n\n{USAGE}"),
    }
    Ok(ExitCode::SUCCESS)
}
