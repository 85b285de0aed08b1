//! Stages: named steps whose tests are counted, with a table at the end.

use std::collections::VecDeque;
use std::io::IsTerminal;
use std::ops::AddAssign;
use std::process::{Command, ExitCode};
use std::time::{Duration, Instant};

use anyhow::{Result, bail};

use crate::command;

/// Time after which a stage counts as hanging, in addition to its planned duration.
const HANG: Duration = Duration::from_secs(2 * 60 * 60);

/// Effect of a skipped stage on the exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Skips {
    Allowed,
    Fail,
}

/// Test counts. A stage without tests of its own counts as one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    pub(crate) passed: u64,
    pub(crate) failed: u64,
    pub(crate) skipped: u64,
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Counts) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped += other.skipped;
    }
}

/// Runs stages, and collects their outcomes.
pub(crate) struct Stages {
    /// Name prefixes of the stages to run. Empty means all stages.
    only: Vec<String>,
    done: Vec<Done>,
}

/// A finished stage.
struct Done {
    name: &'static str,
    took: Duration,
    counts: Counts,
    results: Vec<String>,
    /// Reason for the failure or the skip.
    remark: String,
    tail: Tail,
}

/// A running stage.
pub(crate) struct Stage {
    limit: Duration,
    pub(crate) counts: Counts,
    /// Reason for the latest skip.
    skipped: String,
    /// Output lines to record in `docs/results.md`.
    results: Vec<String>,
    /// Output of the latest command.
    tail: Tail,
}

/// Output to repeat after a failure, because long logs are often truncated in the middle. Holds the
/// output of failed Rust tests, or else the last lines.
#[derive(Default)]
struct Tail {
    lines: VecDeque<String>,
    has_failure: bool,
    is_in_failure: bool,
}

impl Tail {
    /// Number of lines to repeat.
    const LENGTH: usize = 60;

    fn push(&mut self, line: &str) {
        if line.starts_with("---- ") {
            if !self.has_failure {
                self.lines.clear();
            }
            (self.has_failure, self.is_in_failure) = (true, true);
        } else if line.starts_with("failures:") {
            self.is_in_failure = false;
        }
        if self.has_failure && !self.is_in_failure {
            return;
        }
        if self.lines.len() == Tail::LENGTH {
            self.lines.pop_front();
        }
        self.lines.push_back(line.to_owned());
    }
}

impl Stages {
    /// Creates a runner for the stages that `only` selects by prefix.
    pub(crate) fn new(only: &[&str]) -> Stages {
        Stages { only: only.iter().map(|name| (*name).to_owned()).collect(), done: Vec::new() }
    }

    /// Whether the stage with this name is selected.
    fn wanted(&self, name: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|only| name.starts_with(only.as_str()))
    }

    /// Runs a stage, and returns whether the stages that depend on it can run.
    pub(crate) fn run(
        &mut self,
        name: &'static str,
        what: &str,
        work: impl FnOnce(&mut Stage) -> Result<()>,
    ) -> bool {
        if !self.wanted(name) {
            return true;
        }
        println!("\n── {name}: {what}");
        let start = Instant::now();
        let (counts, tail) = (Counts::default(), Tail::default());
        let mut stage =
            Stage { limit: HANG, counts, skipped: String::new(), results: Vec::new(), tail };
        let result = work(&mut stage);
        let Stage { mut counts, skipped: mut remark, results, tail, .. } = stage;
        if counts.failed > 0 || result.is_err() {
            remark = result.map_or_else(|it| format!("{it:#}"), |()| "a test failed".to_owned());
            counts.failed = counts.failed.max(1);
            println!("error: {remark}");
        } else if counts.skipped == 0 {
            counts.passed = counts.passed.max(1);
        }
        let took = start.elapsed();
        println!("── {name}: {} in {}", verdict(counts), seconds(took));
        self.done.push(Done { name, took, counts, results, remark, tail });
        counts.failed == 0
    }

    /// Records a stage as skipped, because a stage that it needs failed.
    pub(crate) fn skip(&mut self, name: &'static str, because: &str) {
        self.run(name, "can't run", |stage| {
            stage.skip(because);
            Ok(())
        });
    }

    /// The stages that passed, each with its duration and its result lines.
    pub(crate) fn results(&self) -> impl Iterator<Item = (&'static str, Duration, &[String])> {
        let passed = self.done.iter().filter(|done| done.counts.failed == 0);
        passed.map(|done| (done.name, done.took, done.results.as_slice()))
    }

    /// Prints the table and, as the last line, `N passed, N failed, N skipped`.
    pub(crate) fn finish(self, skips: Skips) -> ExitCode {
        let shown = |done: &&Done| done.counts.failed > 0 && !done.tail.lines.is_empty();
        for done in self.done.iter().filter(shown) {
            println!("\n── {} failed; the last lines:", done.name);
            done.tail.lines.iter().for_each(|line| println!("{line}"));
        }
        println!(
            "\n{:<16} {:>8} {:>8} {:>8} {:>8}",
            "stage", "time", "passed", "failed", "skipped"
        );
        let mut all = Counts::default();
        for Done { name, took, counts, remark, .. } in &self.done {
            let (Counts { passed, failed, skipped }, took) = (counts, seconds(*took));
            let remark = first_line(remark);
            println!("{name:<16} {took:>8} {passed:>8} {failed:>8} {skipped:>8}  {remark}");
            all += *counts;
        }
        let total: Duration = self.done.iter().map(|done| done.took).sum();
        println!("{:<16} {:>8}\n", "total", seconds(total));
        println!("{} passed, {} failed, {} skipped", all.passed, all.failed, all.skipped);
        let is_whole = all.skipped == 0 || skips == Skips::Allowed;
        let is_good = all.failed == 0 && is_whole && !self.done.is_empty();
        if is_good { ExitCode::SUCCESS } else { ExitCode::FAILURE }
    }
}

impl Stage {
    /// Counts a part of this stage as skipped.
    pub(crate) fn skip(&mut self, because: &str) {
        println!("SKIPPED: {because}");
        self.counts.skipped += 1;
        because.clone_into(&mut self.skipped);
    }

    /// Gives each command this much more time before it counts as hanging.
    pub(crate) fn allow(&mut self, time: Duration) {
        self.limit += time;
    }

    /// Runs a command, and counts the tests it reports.
    ///
    /// # Errors
    /// As [`command::watch`].
    pub(crate) fn run(&mut self, command: &mut Command) -> Result<()> {
        self.run_with(command, &mut |_| {})
    }

    /// Runs a command, and counts the work it reports instead of its tests. Adds up the numbers
    /// that precede `what` in its output.
    ///
    /// # Errors
    /// As [`command::watch`]; also if the sum is less than `wanted`.
    pub(crate) fn count(&mut self, command: &mut Command, wanted: u64, what: &str) -> Result<()> {
        let before = self.counts.passed;
        let mut counted = 0;
        let mut results = Vec::new();
        self.run_with(command, &mut |line| {
            let number = number_before(line, what);
            counted += number;
            // Keep the lines after a count too, except those of the test harness.
            if number > 0 || (!results.is_empty() && !is_harness_line(line)) {
                results.push(line.trim_end().to_owned());
            }
        })?;
        if counted < wanted {
            bail!(
                "expected at least {wanted} before `{what}` in the output, but counted {counted}"
            );
        }
        self.counts.passed = before + counted;
        self.results.extend(results);
        Ok(())
    }

    fn run_with(&mut self, command: &mut Command, on_line: &mut dyn FnMut(&str)) -> Result<()> {
        if std::io::stdout().is_terminal() {
            command.env("CARGO_TERM_COLOR", "always");
        }
        let counts = &mut self.counts;
        self.tail = Tail::default();
        let tail = &mut self.tail;
        command::watch(command, self.limit, &mut |line| {
            println!("{line}");
            tail.push(line);
            on_line(line);
            *counts += tests_in(line);
        })
    }
}

/// Parses the test counts in a summary line of Rust's, Node's or Playwright's test runner.
/// Rust's ignored tests belong to other stages.
fn tests_in(line: &str) -> Counts {
    let line = without_colours(line);
    let mut counts = Counts::default();
    let mut add = |number: &str, what: &str| {
        let number: u64 = number.parse().unwrap_or(0);
        match what.split(" (").next().unwrap_or(what) {
            "passed" | "pass" => counts.passed += number,
            "failed" | "fail" | "cancelled" | "interrupted" => counts.failed += number,
            "skipped" | "did not run" => counts.skipped += number,
            _ => {}
        }
    };
    if let Some(parts) = line.strip_prefix("test result: ") {
        let parts = parts.split(['.', ';']).filter_map(|part| part.trim().split_once(' '));
        parts.for_each(|(number, what)| add(number, what));
    } else if let Some((what, number)) = line.strip_prefix("ℹ ").and_then(|it| it.split_once(' '))
    {
        add(number, what);
    } else if let Some((number, what)) = line.strip_prefix("  ").and_then(|it| it.split_once(' ')) {
        add(number, what);
    }
    counts
}

/// Whether a line comes from Rust's test harness rather than from a test.
fn is_harness_line(line: &str) -> bool {
    let line = without_colours(line);
    let starts = ["test ", "running ", "ok", ".", "     Running ", "   Doc-tests "];
    line.trim().is_empty() || starts.iter().any(|start| line.starts_with(start))
}

/// The number directly before `what` in the line, or 0.
fn number_before(line: &str, what: &str) -> u64 {
    let before = line.split_once(what).map_or("", |(before, _)| before);
    let word = before.split_whitespace().next_back();
    word.and_then(|word| word.parse().ok()).unwrap_or(0)
}

/// The line without terminal escapes.
fn without_colours(line: &str) -> String {
    let mut plain = String::new();
    let mut rest = line;
    while let Some((before, escape)) = rest.split_once("\u{1b}[") {
        plain.push_str(before);
        rest = escape.split_once('m').map_or("", |(_, after)| after);
    }
    plain + rest
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

fn verdict(counts: Counts) -> &'static str {
    match counts {
        Counts { failed: 1.., .. } => "FAILED",
        Counts { skipped: 0, .. } => "passed",
        Counts { passed: 0, .. } => "SKIPPED",
        Counts { .. } => "partly SKIPPED",
    }
}

fn seconds(duration: Duration) -> String {
    format!("{:.1} s", duration.as_secs_f64())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_the_summaries_of_all_test_runners() {
        let check = |line, (passed, failed)| {
            assert_eq!(tests_in(line), Counts { passed, failed, skipped: 0 }, "{line}");
        };
        check("\u{1b}[32m  250 passed\u{1b}[39m (3.1m)", (250, 0));
        check("  2 failed", (0, 2));
        check("  ✓  17 [browser] › it passed (2.0s)", (0, 0));
        assert_eq!(tests_in("  4 did not run").skipped, 4);
        check(
            "test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 3 filtered out",
            (12, 0),
        );
        check("test result: \u{1b}[31mFAILED\u{1b}[m. 3 passed; 2 failed; 0 ignored", (3, 2));
        check("\u{1b}[34mℹ pass 7\u{1b}[39m", (7, 0));
        check("ℹ fail 2", (0, 2));
        check("ℹ cancelled 1", (0, 1));
        check("ℹ tests 9", (0, 0));
        check("test kv::put ... ok", (0, 0));
    }

    #[test]
    #[cfg(unix)]
    fn counts_reported_work_and_fails_on_too_little() {
        let check = |script: &str, passed: u64, good: bool| {
            let mut stages = Stages::new(&[]);
            let mut shell = Command::new("sh");
            shell.args(["-c", script]);
            stages.run("some", "", |stage| stage.count(&mut shell, 30, "seeds,"));
            let done = &stages.done[0];
            assert_eq!((done.counts.passed, done.counts.failed == 0), (passed, good), "{script}");
        };
        check("echo 'test fuzz ... 20 seeds, well'; echo '17 seeds, 3 events'", 37, true);
        check("echo '29 seeds, 3 events'", 0, false);
        check("echo 'no seeds, 30 events'; echo 'seeds, 31'", 0, false);
        check("echo '30 seeds, 3 events'; exit 3", 0, false);
    }

    #[test]
    fn repeats_the_output_of_failed_tests() {
        let said = |lines: &[&str]| {
            let mut tail = Tail::default();
            lines.iter().for_each(|line| tail.push(line));
            tail.lines.into_iter().collect::<Vec<_>>()
        };
        assert_eq!(said(&["a", "b"]), ["a", "b"]);
        let output = ["a", "---- one ----", "x", "---- two ----", "y", "failures:", "one", "later"];
        assert_eq!(said(&output), ["---- one ----", "x", "---- two ----", "y"]);
    }

    #[test]
    fn counts_a_failed_stage_without_failed_tests() {
        let mut stages = Stages::new(&[]);
        assert!(stages.run("good", "", |_| Ok(())));
        assert!(!stages.run("bad", "", |stage| {
            stage.counts.passed = 5;
            bail!("no")
        }));
        stages.skip("later", "bad failed");
        let counts = stages.done.iter().map(|done| done.counts);
        let counts: Vec<_> = counts.map(|it| (it.passed, it.failed, it.skipped)).collect();
        assert_eq!(counts, [(1, 0, 0), (5, 1, 0), (0, 0, 1)]);
        assert_eq!(stages.finish(Skips::Allowed), ExitCode::FAILURE);
    }

    #[test]
    fn a_skipped_stage_does_not_count_as_passed() {
        for (skips, status) in
            [(Skips::Allowed, ExitCode::SUCCESS), (Skips::Fail, ExitCode::FAILURE)]
        {
            let mut stages = Stages::new(&[]);
            stages.run("firefox", "", |stage| {
                stage.skip("there is none");
                Ok(())
            });
            assert_eq!(stages.done[0].counts, Counts { passed: 0, failed: 0, skipped: 1 });
            assert_eq!(stages.finish(skips), status);
        }
    }

    #[test]
    fn runs_only_the_selected_stages() {
        let mut stages = Stages::new(&["brow"]);
        assert!(stages.run("page", "", |_| bail!("must not run")));
        assert!(stages.run("browser", "", |_| Ok(())));
        assert_eq!(stages.done.len(), 1);
    }
}
