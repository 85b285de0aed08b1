//! Finds script lines that a real cluster doesn't support, before anything runs.

use script::predicate::{Atom, Predicate, Quantity, RoleName};
use script::shell::Inner;
use script::{At, Command, EtcdctlLine, Ground, Line, ScriptError, ShellLine};

use sim::NODES_MAX;

use super::settings;

const REAL: &str = "a real cluster (--engine etcd)";

/// Returns an error for each line that can't run on a real cluster.
pub(super) fn unsupported(lines: &[Line]) -> Vec<ScriptError> {
    let mut runs = false;
    let mut errors = Vec::new();
    for line in lines {
        if let Some(message) = why_unsupported(line, runs) {
            errors.push(line_error(line, message));
        }
        runs = match &line.command {
            Command::Nodes(_) | Command::NodesFrom { .. } | Command::Seed(_) => false,
            command => runs || needs_cluster(command),
        };
    }
    errors
}

/// An error located at the line's first non-blank character.
pub(super) fn line_error(line: &Line, message: String) -> ScriptError {
    let indent = line.source.chars().take_while(|next| next.is_whitespace()).count();
    let column = u32::try_from(indent + 1).unwrap_or(u32::MAX);
    ScriptError { line: line.line_number, column, message }
}

/// Whether a line needs processes: a cluster is started for the first such line.
pub(super) fn needs_cluster(command: &Command) -> bool {
    !matches!(
        command,
        Command::Blank
            | Command::Comment(_)
            | Command::Nodes(_)
            | Command::NodesFrom { .. }
            | Command::Seed(_)
            | Command::Set(_)
            | Command::Assign(_)
            | Command::Export(_)
            | Command::Unset(_)
            | Command::Jobs
            | Command::Kill(_)
            | Command::Interrupt
            | Command::Help(_)
    )
}

/// Why a line can't run, if it can't. `runs` is true if the cluster has already started.
fn why_unsupported(line: &Line, runs: bool) -> Option<String> {
    let real = REAL;
    match line.at {
        Some(At::Event(_)) => return Some(format!("{real} has no numbered events")),
        Some(At::Time(_)) => return Some(format!("{real} has no virtual time to wait for")),
        None => {}
    }
    why_not(&line.command, runs)
}

/// Why a command can't run, on a line of its own or inside one.
pub(super) fn why_not(command: &Command, runs: bool) -> Option<String> {
    let real = REAL;
    match command {
        Command::Shell(ShellLine { ground: Ground::Background, .. }) => {
            Some(format!("only a single etcdctl can be a job of {real}: leave out the `&`"))
        }
        Command::Shell(shell) => shell.steps.commands().iter().find_map(|inner| match inner {
            Inner::Lab(_, command) => why_not(command, true),
            Inner::Named(_) | Inner::Unknown => None,
        }),
        Command::Etcdctl(EtcdctlLine { repeat: Some(_), .. }) => {
            Some(format!("lines for {real} cannot be repeated: write them out"))
        }
        Command::PauseClient(_) | Command::ResumeClient(_) => {
            Some(format!("clients of {real} cannot be paused"))
        }
        Command::Cut(_)
        | Command::Heal(_)
        | Command::Isolate(_)
        | Command::Partition(_)
        | Command::Clog(_)
        | Command::Unclog(_)
        | Command::Loss { .. }
        | Command::Latency { .. }
        | Command::Jitter { .. }
        | Command::DuplicateLink { .. } => {
            Some(format!("{real} runs on loopback, whose links cannot be cut or slowed"))
        }
        Command::Drop(_) | Command::Delay { .. } | Command::DuplicateMessage(_) => {
            Some(format!("single messages of {real} cannot be touched"))
        }
        Command::Tear(_) => Some(format!("writes of {real} cannot be torn; `crash` kills a node")),
        Command::Destroy(_) => {
            Some(format!("disks of {real} cannot be destroyed; `crash` kills a node"))
        }
        Command::NodesFrom { from, .. } if (1..=NODES_MAX).any(|it| *from == format!("n{it}")) => {
            Some(format!("{real} starts from a restored backup only: see `help nodes`"))
        }
        Command::Disk { .. } => Some(format!("all nodes of {real} have this machine's disk")),
        Command::Expire(_) | Command::Replace { .. } => {
            Some(format!("all nodes of {real} are on this machine, and have no certificates"))
        }
        Command::Diagnose { .. } => Some(format!("{real} has no lesson with an incident")),
        Command::Proceed => Some(format!("the safety checkers don't run on {real}")),
        Command::Clock { .. } => Some(format!("all nodes of {real} have this machine's clock")),
        Command::Type(_) => Some(format!("{real} takes no typed input: use a here-document")),
        Command::Step(_) => Some(format!("{real} cannot be stepped; `advance` waits")),
        Command::Disable(_) | Command::Enable(_) => {
            Some(format!("the rules of {real} cannot be left out"))
        }
        Command::Set(setting) if settings::flag(*setting).is_none() => {
            Some(format!("{real} has no such setting here"))
        }
        Command::Set(_) if runs => {
            Some(format!("{real} takes its settings when it starts: write `nodes` below them"))
        }
        Command::Until { predicate, .. } | Command::Assert(predicate) => {
            unobservable(predicate).map(|why| format!("{why} on {real}"))
        }
        _ => None,
    }
}

/// Describes the first part of a predicate that real etcd can't evaluate.
fn unobservable(predicate: &Predicate) -> Option<String> {
    match predicate {
        Predicate::Atom(atom) => unobservable_atom(atom).map(|why| format!("`{atom}`: {why}")),
        Predicate::Not(inner) => unobservable(inner),
        Predicate::And(left, right) | Predicate::Or(left, right) => {
            unobservable(left).or_else(|| unobservable(right))
        }
        Predicate::SinceStart(_)
        | Predicate::For(..)
        | Predicate::While(..)
        | Predicate::Then(..) => Some(format!("`{predicate}`: individual events aren't visible")),
    }
}

fn unobservable_atom(atom: &Atom) -> Option<&'static str> {
    match atom {
        Atom::Role { role: RoleName::Candidate | RoleName::PreCandidate, .. }
        | Atom::Number { quantity: Quantity::Candidates, .. } => {
            Some("servers don't report being candidates")
        }
        Atom::Number { quantity: Quantity::Log(_) | Quantity::Durable(_), .. } => {
            Some("servers report only commit and applied indexes")
        }
        Atom::Number { quantity: Quantity::Event, .. } => Some("there are no numbered events"),
        Atom::Cut(_) | Atom::Clogged(_) | Atom::Isolated(_) | Atom::Partitioned => {
            Some("links cannot be cut")
        }
        Atom::Behind(_) => Some("servers report only commit and applied indexes"),
        Atom::Slow(_) => Some("disks can't be slowed"),
        Atom::Call { .. } => Some("the state of client calls isn't visible"),
        Atom::Violated(_) => Some("the safety checkers don't run"),
        Atom::Modified => Some("its rules cannot be left out"),
        Atom::SnapshotSent(_)
        | Atom::SnapshotSaved
        | Atom::WatchFired
        | Atom::WatchRefused
        | Atom::WatchCaughtUp
        | Atom::TxnSucceeded
        | Atom::TxnOn { .. }
        | Atom::TxnRefused => Some("individual events aren't visible"),
        Atom::Lock { .. }
        | Atom::Number {
            quantity: Quantity::Leases | Quantity::Alarms | Quantity::Size(_), ..
        } => Some("ask with etcdctl"),
        Atom::Leader
        | Atom::LeaderIs(_)
        | Atom::NoLeader
        | Atom::Role { .. }
        | Atom::Number { .. }
        | Atom::Time { .. }
        | Atom::Key { .. }
        | Atom::Running(_)
        | Atom::Crashed(_)
        | Atom::Paused(_)
        | Atom::Voter(_)
        | Atom::Learner(_)
        | Atom::Agreed
        | Atom::QuorumLost => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use script::parse_script;

    fn errors(script: &str) -> Vec<(u32, u32)> {
        let lines = parse_script(script).expect("the script is good");
        unsupported(&lines).iter().map(|error| (error.line, error.column)).collect()
    }

    /// Proves: every command that a real cluster supports is accepted.
    #[test]
    fn accepts_supported_commands() {
        let script = "nodes 5\nuntil leader and not quorum lost limit 5s\nassert leader is n1 or \
                      term >= 2\ncrash leader\nrestart\npause n2\nresume\ntransfer n3\nstart n6\n\
                      nodes 3 from new\netcdctl put a b &\njobs\nkill %1\nexport A=b\nstatus\nadvance 1s\n\
                      assert key a = b on all nodes and down = 0 and revision n1 >= 2\n# end\n";
        assert_eq!(errors(script), []);
    }

    /// Proves: all unsupported lines are reported together, with line and column.
    #[test]
    fn reports_every_unsupported_line() {
        let script = "until leader\n  cut n1 n2\nheal\nloss n1 -> n2 5%\ndrop m1\nclock n1 2x\n\
                      step\ntear n1\ndisable majority\n@12 crash n1\nnodes 1 from n3\n";
        let expected =
            [2, 3, 4, 5, 6, 7, 8, 9, 10, 11].map(|line| (line, if line == 2 { 3 } else { 1 }));
        assert_eq!(errors(script), expected);
    }

    /// Proves: predicates that real etcd can't evaluate are rejected, even when nested.
    #[test]
    fn rejects_unobservable_predicates() {
        for predicate in [
            "role n1 = candidate",
            "log n1 >= 3",
            "event >= 3",
            "partitioned",
            "not violated",
            "leader or (term >= 2 and write acknowledged)",
            "leader then no leader",
            "leader since start",
        ] {
            let script = format!("assert {predicate}\n");
            assert_eq!(errors(&script), [(1, 1)], "{predicate}");
        }
    }

    /// Proves: settings must come before the cluster starts.
    #[test]
    fn rejects_settings_after_cluster_start() {
        assert_eq!(errors("set heartbeat 50ms\nuntil leader\n"), []);
        assert_eq!(errors("until leader\nset heartbeat 50ms\n"), [(2, 1)]);
        assert_eq!(errors("nodes 5\nset snapshot-count 10\nuntil leader\n"), []);
        assert_eq!(errors("set latency 40ms\n"), [(1, 1)]);
    }
}
