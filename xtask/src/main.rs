//! `cargo xtask …`: builds, tests and measures this repository, and fetches the tools for that.
//!
//! Start reading at [`Task`], which lists the commands. [`tools`] finds or fetches the build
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

use anyhow::Result;
use clap::Parser;

const ENVIRONMENT: &str = "\
Environment:
  CHROME          The Chromium or Chrome to test with
  RAFT_LAB_TOOLS  Folder for fetched tools (default: the user's cache)";

/// Builds, tests and measures Raft Lab.
#[derive(Debug, Parser)]
#[command(bin_name = "cargo xtask", after_help = ENVIRONMENT)]
enum Task {
    /// Build the page, serve it on 127.0.0.1, and rebuild it on every change
    Serve(serve::Options),
    /// Build the release page in dist/, and check the size cap of the lesson's program
    Build,
    /// Pack dist/ as the npm package of the element raft-lab, into target/
    Package,
    /// Pack `lab` for this machine with the latest built page, for people without Rust
    Archive,
    /// Run the linters, type checks and native tests
    Check,
    /// Run `check`, check the lessons, and test each feature in Chromium
    Test(suite::Options),
    /// Run the long tests of docs/proof.md, and update docs/results.md
    Prove(prove::Options),
    /// Measure speed, memory and size, and update docs/results.md
    Bench(bench::Options),
    /// Take screenshots into target/screens/, and update those in docs/screens/
    Screens {
        /// Prefixes of the views' names (default: all views)
        views: Vec<String>,
    },
    /// Record real etcd's answers to the scripts in tests/etcd again
    RecordEtcd {
        /// Prefixes of the scripts' names (default: all scripts)
        names: Vec<String>,
    },
    /// Fetch the build tools, and print their folders
    Tools,
    /// Write the lesson pages. Only Trunk calls this.
    #[command(hide = true)]
    Pages,
}

fn main() -> ExitCode {
    run(Task::parse()).unwrap_or_else(|error| {
        eprintln!("error: {error:#}");
        ExitCode::FAILURE
    })
}

fn run(task: Task) -> Result<ExitCode> {
    match task {
        Task::Serve(options) => serve::serve(&options)?,
        Task::Build => {
            page::release()?;
            size::enforce(&page::Profile::Release.site())?;
            println!("dist/ is ready: copy it to any static host.");
        }
        Task::Package => package::package()?,
        Task::Archive => archive::archive()?,
        Task::Check => return suite::check(),
        Task::Test(options) => return suite::test(&options),
        Task::Prove(options) => return prove::prove(&options),
        Task::Bench(options) => return bench::bench(&options),
        Task::Screens { views } => browser::screens(&views)?,
        Task::RecordEtcd { names } => etcd::record(&names)?,
        Task::Pages => page::hook()?,
        Task::Tools => {
            for dir in tools::for_page(page::Profile::Release)?.dirs() {
                println!("{}", dir.display());
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Task, clap::Error> {
        Task::try_parse_from(format!("xtask {line}").split(' '))
    }

    #[test]
    fn accepts_names_and_options_in_any_order() {
        for line in [
            "serve --port 9000 --release",
            "test --all native --no-skip browser",
            "prove fuzz --minutes 5 lock",
            "bench --rounds 3 mem raft",
            "record-etcd lock",
            "pages",
        ] {
            parse(line).unwrap();
        }
    }

    #[test]
    fn rejects_unknown_options_and_zero() {
        for line in [
            "serve --port 0",
            "serve --open",
            "test --slow",
            "prove --minutes 0",
            "bench --rounds 0",
            "build now",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
