//! The `lab` command: runs scripts, checks lessons and builds course sites.

use std::io::{self, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::{Parser, Subcommand, ValueEnum};
use lab::engine::run_on_etcd;
use lab::fuzz::{FuzzOptions, fuzz, print_scripts};
use lab::link;
use lab::output::Overwrite;
use lab::repl::repl;
use lab::run::{Remarks, RunOptions, run};
use lab_core::session::Opening;
use sim::member::Release;
use sim::member::raft_core::Rule;

/// Runs Raft Lab's scripts, lessons and checks from the command line.
#[derive(Parser)]
#[command(name = "lab", version)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Runs a script and prints its transcript.
    Run(Run),
    /// Starts an interactive prompt. The simulated cluster is paused while you type.
    Repl {
        /// Number of nodes in the cluster.
        #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
        nodes: u8,
        /// Random seed.
        #[arg(long, default_value_t = 1)]
        seed: u64,
    },
    /// Cleans up after `lab run --engine etcd`, which starts this command itself.
    #[cfg(unix)]
    #[command(hide = true)]
    StandGuard {
        /// The run's temporary folder, which is removed at the end.
        folder: PathBuf,
    },
    /// Creates, checks, packs and prints lessons, and verifies homework.
    #[command(subcommand)]
    Lessons(lab::course::Command),
    /// Builds and previews a static site for your own course.
    #[cfg(feature = "preview")]
    #[command(subcommand)]
    Site(lab::site::Command),
    /// Searches for a failing run, and prints it as a script that `lab run` can replay.
    ///
    /// Each seed generates its own cluster, faults and clients. Exit status: 0 on success, 3 if a
    /// run failed, 1 if some kind of fault never took effect and so went untested.
    Fuzz(Fuzz),
    /// Creates and opens links to sessions.
    #[command(subcommand)]
    Link(Link),
    /// Prints the trace hash of each seed's run, for comparing builds.
    Hash {
        /// Inclusive range of seeds, such as `1..50`.
        #[arg(long, value_parser = seeds)]
        seeds: (u64, u64),
    },
}

#[derive(Subcommand)]
enum Link {
    /// Runs a script and prints a link to its final state. Append the output to the page's URL.
    ///
    /// For a saved session, the link opens at the moment when it was saved.
    Make {
        /// Number of nodes, unless the script sets it.
        #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
        nodes: u8,
        /// Random seed, unless the script sets one.
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Page that the link opens: a lesson's slug, or `sandbox`.
        #[arg(long, default_value = "sandbox")]
        place: String,
        /// View settings for that page, such as `panel=logs speed=1/5`.
        #[arg(long, default_value = "")]
        view: String,
        /// Script file, or `-` for standard input.
        #[arg(default_value = "-")]
        script: PathBuf,
    },
    /// Prints the script stored in a link, ready for `lab run`.
    Open {
        /// The whole link, or just the part that starts with `#v1.`.
        link: String,
    },
}

#[derive(clap::Args)]
struct Run {
    /// Number of nodes in the cluster.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=7))]
    nodes: u8,
    /// Random seed.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// etcd release to simulate, unless the script sets one: 3.5, 3.6, 3.7 or 3.5.1. Default: the
    /// latest.
    #[arg(long, value_parser = release)]
    etcd: Option<Release>,
    /// Cluster to run the script on.
    #[arg(long, value_enum, default_value = "sim")]
    engine: Engine,
    /// Writes every event to this file, as JSON lines.
    #[arg(long)]
    trace: Option<PathBuf>,
    /// Writes the servers' logs to this file in etcd's format, prefixing each line with the node
    /// name.
    #[arg(long)]
    log: Option<PathBuf>,
    /// Writes every call and return to this file, as JSON lines.
    #[arg(long)]
    history: Option<PathBuf>,
    #[command(flatten)]
    overwrite: Overwrite,
    /// Writes the lab's remarks, such as leader changes, to standard error.
    #[arg(short, long)]
    verbose: bool,
    /// Script file, or `-` for standard input.
    #[arg(default_value = "-")]
    script: PathBuf,
}

#[derive(clap::Args)]
struct Fuzz {
    /// Inclusive range of seeds, such as `1..50`. Default: 1..100, or unlimited with `--minutes`.
    #[arg(long, value_parser = seeds)]
    seeds: Option<(u64, u64)>,
    /// Stops starting new seeds after this many minutes.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    minutes: Option<u32>,
    /// Number of events per seed before all faults end.
    #[arg(long, default_value_t = 20_000)]
    steps: u64,
    /// Number of nodes in every cluster. Default: each seed picks its own.
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=7))]
    nodes: Option<u8>,
    /// Disables a Raft rule, to check that the fuzzer notices. Can be repeated.
    #[arg(long, value_parser = rule, value_name = "RULE")]
    disable: Vec<Rule>,
    /// Number of seeds to run in parallel. Default: the number of processors.
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
    jobs: Option<u32>,
    /// Maximum number of attempts when shrinking a failing script.
    #[arg(long, default_value_t = 2_000)]
    shrink_tries: u32,
    /// Prints each seed's script for `lab run`, instead of reporting failures.
    #[arg(long, conflicts_with = "minutes")]
    print: bool,
}

#[derive(Clone, Copy, ValueEnum)]
enum Engine {
    /// The simulated cluster.
    Sim,
    /// A real etcd cluster on this machine, from `etcd` and `etcdctl` on PATH.
    Etcd,
}

fn release(name: &str) -> Result<Release, String> {
    Release::named(name).ok_or_else(|| "expected 3.5, 3.6, 3.7 or 3.5.1".to_owned())
}

/// Parses an inclusive range such as `1..50`.
fn seeds(text: &str) -> Result<(u64, u64), String> {
    let expected = || format!("expected two numbers like 1..50, not {text:?}");
    let (first, last) = text.split_once("..").ok_or_else(expected)?;
    match (first.parse(), last.parse()) {
        (Ok(first), Ok(last)) if first <= last => Ok((first, last)),
        _ => Err(expected()),
    }
}

fn rule(text: &str) -> Result<Rule, String> {
    let names = || Rule::ALL.map(Rule::name).join(", ");
    Rule::named(text).ok_or_else(|| format!("no such rule; there are {}", names()))
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match execute(arguments.command) {
        Ok(status) => ExitCode::from(status),
        // The reader closed the pipe, as in `lab run … | head`.
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("lab: {error}");
            ExitCode::from(2)
        }
    }
}

/// The exit status of a command that passes or fails.
fn finish(passed: bool, out: &mut impl Write) -> io::Result<u8> {
    out.flush()?;
    Ok(u8::from(!passed))
}

fn execute(command: Command) -> io::Result<u8> {
    let mut out = io::BufWriter::new(io::stdout().lock());
    match command {
        Command::Run(options) => {
            let engine = options.engine;
            let options = RunOptions {
                nodes: options.nodes,
                seed: options.seed,
                etcd: options.etcd,
                trace: options.trace,
                log: options.log,
                history: options.history,
                overwrite: options.overwrite,
                remarks: if options.verbose { Remarks::Written } else { Remarks::LeftOut },
                script: options.script,
            };
            let mut err = io::stderr().lock();
            match engine {
                Engine::Sim => run(&options, &mut out, &mut err),
                Engine::Etcd => run_on_etcd(&options, &mut out, &mut err),
            }
        }
        Command::Repl { nodes, seed } => repl(nodes, seed, &mut out),
        #[cfg(unix)]
        Command::StandGuard { folder } => {
            lab::engine::stand_guard(&folder)?;
            Ok(0)
        }
        Command::Lessons(command) => finish(command.run(&mut out)?, &mut out),
        #[cfg(feature = "preview")]
        Command::Site(command) => finish(command.run(&mut out)?, &mut out),
        Command::Fuzz(options) => {
            let only_print = options.print;
            let processors = std::thread::available_parallelism().map_or(1, |n| n.get());
            let seeds_max = if options.minutes.is_some() { u64::MAX } else { 100 };
            let (first, last) = options.seeds.unwrap_or((1, seeds_max));
            let minutes = |minutes: u32| Duration::from_secs(60 * u64::from(minutes));
            let options = FuzzOptions {
                first,
                last,
                steps: options.steps,
                nodes: options.nodes,
                disabled: options.disable,
                jobs: options.jobs.unwrap_or(u32::try_from(processors).unwrap_or(1)),
                shrink_tries: options.shrink_tries,
                until: options.minutes.map(|number| Instant::now() + minutes(number)),
            };
            let status = if only_print {
                print_scripts(&options, &mut out)?
            } else {
                fuzz(&options, &mut out)?
            };
            out.flush()?;
            Ok(status)
        }
        Command::Link(Link::Make { nodes, seed, place, view, script }) => {
            let opening = Opening { nodes, seed, interactive: false, ..Opening::default() };
            let text = lab::run::read_script(&script)?;
            let shared = link::make(opening, &text, &place, &view);
            let fragment =
                shared.and_then(|shared| link::pack(&shared)).map_err(io::Error::other)?;
            writeln!(out, "{fragment}")?;
            out.flush()?;
            Ok(0)
        }
        Command::Link(Link::Open { link }) => {
            let fragment = link.find('#').and_then(|at| link.get(at..)).unwrap_or(&link);
            let shared = link::unpack(fragment).map_err(io::Error::other)?;
            write!(out, "{}", shared.text)?;
            out.flush()?;
            Ok(0)
        }
        Command::Hash { seeds: (first, last) } => {
            for seed in first..=last {
                let hash = lab_core::fingerprint::fingerprint(seed).map_err(io::Error::other)?;
                writeln!(out, "{seed} {hash:016x}")?;
            }
            out.flush()?;
            Ok(0)
        }
    }
}
