//! `lab fuzz`: searches for runs that violate safety, liveness or linearizability.
//!
//! Each seed generates a cluster, faults and client calls (`mix`) as timed script lines, so every
//! failure is a script (`recording`). After a fixed number of events all faults end, and the
//! cluster must recover (`run`). The safety checkers see every event, and `histories` checks the
//! client responses. A failing script is minimised (`shrink`), and `lab run` can replay it. `tally`
//! counts the faults that took effect, since a fault that never did proves nothing.

mod disasters;
mod mix;
mod recording;
mod restore;
mod run;
mod shrink;
mod tally;
mod wide;

#[cfg(test)]
mod tests;

use std::io::{self, Write};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use sim::member::raft_core::Rule;

pub use self::recording::Broken;
pub use self::tally::{Strike, Tally};

use self::recording::Verdict;
use self::run::{SeedResult, run};
use histories::keys::Searched;

/// Options of `lab fuzz`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FuzzOptions {
    /// The first seed.
    pub first: u64,
    /// The last seed.
    pub last: u64,
    /// Number of events in each seed's safety phase.
    pub steps: u64,
    /// Cluster size. If `None`, each seed picks its own.
    pub nodes: Option<u8>,
    /// Raft rules to disable, to check that the fuzzer notices.
    pub disabled: Vec<Rule>,
    /// Number of seeds to run in parallel.
    pub jobs: u32,
    /// Maximum number of attempts when shrinking a script.
    pub shrink_tries: u32,
    /// Deadline for starting new seeds. The first seed always runs.
    pub until: Option<Instant>,
}

/// Results of running a range of seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Campaign {
    /// Number of seeds run.
    pub runs: u64,
    /// Total number of events.
    pub events: u64,
    /// Sum of the trace hashes of all runs. It is the same on every machine.
    pub fingerprint: u64,
    /// Total number of client calls.
    pub calls: u64,
    /// Results of the per-key linearizability search.
    pub searched: Searched,
    /// Size of the largest cluster.
    pub nodes_max: u8,
    /// How often each fault took effect.
    pub tally: Tally,
    /// The lowest seed that failed, if any.
    pub failure: Option<Failure>,
}

impl Campaign {
    /// Faults that never took effect.
    pub fn never(&self) -> Vec<Strike> {
        self.tally.never(self.nodes_max)
    }

    fn add(&mut self, result: &SeedResult) {
        self.runs += 1;
        self.events += result.events;
        self.fingerprint = self.fingerprint.wrapping_add(result.trace_hash);
        self.calls += result.calls;
        self.searched.decided += result.searched.decided;
        self.searched.undecided += result.searched.undecided;
        self.nodes_max = self.nodes_max.max(result.nodes);
        self.tally.merge(&result.tally);
    }
}

/// A failing seed and the script that reproduces it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The seed.
    pub seed: u64,
    /// The property that was violated.
    pub broken: Broken,
    /// The checker's explanation.
    pub explanation: String,
    /// A script that reproduces the failure in `lab run`.
    pub script: String,
    /// Number of timed lines after and before shrinking.
    pub lines: (u64, u64),
}

/// Runs the seeds in order until one fails.
pub fn campaign(options: &FuzzOptions) -> Campaign {
    let next = AtomicU64::new(options.first);
    // After a failure, higher seeds are skipped.
    let last = AtomicU64::new(options.last);
    let runs: Mutex<(Campaign, Option<(u64, SeedResult)>)> = Mutex::default();
    std::thread::scope(|scope| {
        for _ in 0..options.jobs.max(1) {
            scope.spawn(|| {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    let is_late = options.until.is_some_and(|until| Instant::now() >= until);
                    if seed > last.load(Ordering::Relaxed) || is_late && seed > options.first {
                        return;
                    }
                    let result = run(seed, options);
                    let Ok(mut runs) = runs.lock() else { return };
                    runs.0.add(&result);
                    let is_first = runs.1.as_ref().is_none_or(|(other, _)| seed < *other);
                    if result.verdict.is_some() && is_first {
                        last.fetch_min(seed, Ordering::Relaxed);
                        runs.1 = Some((seed, result));
                    }
                }
            });
        }
    });
    let (mut campaign, failed) = runs.into_inner().unwrap_or_default();
    campaign.failure = failed.and_then(|(seed, result)| {
        let verdict = result.verdict.clone()?;
        Some(shrunk(seed, &result, verdict, options))
    });
    campaign
}

/// Generates a seed's script: `steps` events of faults and calls, then the liveness phase.
pub fn script(seed: u64, steps: u64) -> String {
    let (first, last, nodes, disabled) = (seed, seed, None, Vec::new());
    let (jobs, shrink_tries, until) = (1, 0, None);
    let options = FuzzOptions { first, last, steps, nodes, disabled, jobs, shrink_tries, until };
    run(seed, &options).recording.text()
}

/// Prints each seed's script, whether it passes or fails, so that other tools can check the runs.
/// Returns the exit status of `lab fuzz --print`.
///
/// # Errors
/// If `out` cannot be written to.
pub fn print_scripts(options: &FuzzOptions, out: &mut dyn Write) -> io::Result<u8> {
    for seed in options.first..=options.last {
        write!(out, "# lab fuzz, seed {seed}\n{}", run(seed, options).recording.text())?;
    }
    Ok(EXIT_OK)
}

/// Shrinks a seed's failing script as far as possible.
fn shrunk(seed: u64, result: &SeedResult, verdict: Verdict, options: &FuzzOptions) -> Failure {
    let drawn = result.recording.lines.len() as u64;
    let (recording, verdict) =
        match shrink::shrink(&result.recording, &verdict.broken, options.shrink_tries) {
            Some(shrunk) => (shrunk.recording, shrunk.verdict),
            None => (result.recording.clone(), verdict),
        };
    let Verdict { broken, explanation, more } = verdict;
    let more: String = more.iter().map(|line| format!("{line}\n")).collect();
    let (script, left) = (recording.text() + &more, recording.lines.len() as u64);
    Failure { seed, broken, explanation, script, lines: (left, drawn) }
}

/// Exit status if all seeds passed and every fault took effect.
const EXIT_OK: u8 = 0;
/// Exit status if some fault never took effect.
const EXIT_IDLE: u8 = 1;
/// Exit status if a seed failed.
const EXIT_BROKEN: u8 = 3;

/// Runs a campaign, prints its results, and returns the exit status of `lab fuzz`.
///
/// # Errors
/// If `out` cannot be written to.
pub fn fuzz(options: &FuzzOptions, out: &mut dyn Write) -> io::Result<u8> {
    let campaign = campaign(options);
    let Campaign { runs, events, fingerprint, calls, searched, tally, .. } = &campaign;
    if let Some(failure) = &campaign.failure {
        let Failure { seed, broken, explanation, script, lines: (left, drawn) } = failure;
        writeln!(out, "seed {seed}: {broken}\n{explanation}")?;
        writeln!(out, "shrunk from {drawn} lines to {left}; replay it with `lab run`:\n")?;
        write!(out, "# lab fuzz, seed {seed}: {broken}\n{script}")?;
        return Ok(EXIT_BROKEN);
    }
    writeln!(out, "{runs} seeds, {events} events, {calls} calls: nothing broke")?;
    writeln!(out, "fingerprint {fingerprint:016x}, the same on every machine")?;
    let Searched { decided, undecided } = searched;
    writeln!(out, "orders found for the calls on {decided} keys; {undecided} searches given up")?;
    writeln!(out, "\nwhat really struck:\n{tally}")?;
    let never = campaign.never();
    if never.is_empty() {
        return Ok(EXIT_OK);
    }
    let never: Vec<&str> = never.into_iter().map(Strike::label).collect();
    writeln!(out, "\nnever struck, so nothing was shown about it: {}", never.join(", "))?;
    writeln!(out, "more seeds or more steps would help")?;
    Ok(EXIT_IDLE)
}
