//! Output of the terminal's own commands: errors, `jobs`, `help`, `status`.

use std::fmt::Write as _;

use etcdctl::Output;
use script::JobId;
use sim::member::raft_core::RoleKind;
use sim::{Cluster, Condition};

use crate::explain::journal::LogLine;

/// Error of a line that cannot be executed.
pub fn refused(message: &str) -> Output {
    Output { stderr: format!("error: {message}\n"), exit: 1, ..Output::default() }
}

/// A list of background jobs, formatted as a shell does.
pub fn list_jobs(jobs: &[(JobId, &str)]) -> Output {
    let mut stdout = String::new();
    for (place, (id, line)) in jobs.iter().enumerate() {
        // The shell marks the newest job with + and the one before it with -.
        let mark = match jobs.len() - place {
            1 => '+',
            2 => '-',
            _ => ' ',
        };
        let _ = writeln!(stdout, "[{}]{mark}  {:<24}{}", id.0, "Running", line);
    }
    Output { stdout, ..Output::default() }
}

/// Output of `help`, with or without a topic.
pub fn help(topic: Option<&str>) -> Output {
    match topic {
        None => Output { stdout: script::help(), ..Output::default() },
        Some(topic) => match script::help_about(topic) {
            Some(stdout) => Output { stdout, ..Output::default() },
            None => refused(&format!("no help about `{topic}`; `help` lists every command")),
        },
    }
}

/// Output of `status`: one row per node.
pub(super) fn status(cluster: &Cluster) -> Output {
    let mut stdout = format!(
        "{:<5}{:<15}{:>5}{:>6}{:>8}{:>9}\n",
        "NODE", "ROLE", "TERM", "LOG", "COMMIT", "APPLIED"
    );
    for node in cluster.nodes() {
        let id = node.id().to_string();
        let Some(member) = node.member() else {
            let why = match (cluster.is_removed(node.id()), node.starts()) {
                (true, _) => "removed",
                _ if node.is_destroyed() => "destroyed",
                (false, 0) => "not started",
                (false, _) => "crashed",
            };
            let _ = writeln!(stdout, "{id:<5}{why}");
            continue;
        };
        let raft = member.raft();
        let role = match (node.condition(), raft.role_kind()) {
            (Condition::Paused, _) => "paused",
            (_, RoleKind::Follower) => "follower",
            (_, RoleKind::PreCandidate) => "pre-candidate",
            (_, RoleKind::Candidate) => "candidate",
            (_, RoleKind::Leader) => "leader",
        };
        let _ = writeln!(
            stdout,
            "{id:<5}{role:<15}{:>5}{:>6}{:>8}{:>9}",
            raft.term().0,
            raft.last_index().0,
            raft.commit().0,
            raft.last_applied().0
        );
    }
    Output { stdout, ..Output::default() }
}

/// Number of lines of a server's log that `journal` prints.
const JOURNAL_LINES: usize = 10;

/// The last lines of a server's log.
pub(super) fn journal<'a>(lines: impl Iterator<Item = &'a LogLine>) -> Output {
    let lines: Vec<&LogLine> = lines.collect();
    let last = lines.get(lines.len().saturating_sub(JOURNAL_LINES)..).unwrap_or_default();
    let stdout = last.iter().map(|line| format!("{line}\n")).collect();
    Output { stdout, ..Output::default() }
}
