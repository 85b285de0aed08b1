//! Records a fuzz run as a script, replays it, and checks the result.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use sim::member::kv_core::{HashKv, Revision};
use sim::member::raft_core::{Index, NodeId, NodeSet};
use sim::{Cluster, Property};

use super::restore;
use histories::{Misfit, revisions, watches};
use lab_core::session::{Opening, Progress, Session};
use sim::duration_text;
use sim::member::Micros;

/// A script line and the time at which it runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Timed {
    pub(super) at_micros: u64,
    pub(super) line: String,
}

impl Timed {
    pub(super) fn text(&self) -> String {
        at(self.at_micros, &self.line)
    }
}

/// How a script ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    /// The script ends once all its commands have finished.
    Open,
    /// The script waits for a safety violation.
    Violation,
    /// All faults end at `at_micros`, and the cluster must then recover. If it has learners, which
    /// reject clients, `voters` lists the members to use.
    Liveness { at_micros: u64, election_micros: u64, voters: Option<NodeSet> },
}

/// A run as a script: setup, timed lines and ending.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Recording {
    pub(super) opening: Vec<String>,
    pub(super) lines: Vec<Timed>,
    pub(super) ending: Ending,
}

/// Election timeouts allowed for electing a leader after all faults end.
pub(super) const LEADER_WITHIN: u64 = 10;
/// Further election timeouts to wait before writing, since an old candidate may depose the first
/// leader.
pub(super) const SETTLED_WITHIN: u64 = 5;
/// Election timeouts allowed for all stores to converge after the last write.
pub(super) const AGREED_WITHIN: u64 = 10;
/// Slightly longer than the timeout of membership commands in `mix.rs`.
const MEMBER_CHANGE_WAIT_MICROS: u64 = 2_500_000;
/// How long a shrunk script waits for a safety violation after its last line.
const VIOLATION_WITHIN_MICROS: u64 = 10_000_000;

impl Recording {
    /// The whole script.
    pub(super) fn text(&self) -> String {
        let mut lines = self.opening.clone();
        lines.extend(self.lines.iter().map(Timed::text));
        lines.extend(self.ending_lines());
        lines.join("\n") + "\n"
    }

    /// The lines of the ending, with their times where they have one.
    pub(super) fn ending_lines(&self) -> Vec<String> {
        let within = |micros| duration_text(Micros(micros));
        match self.ending {
            Ending::Open => Vec::new(),
            Ending::Violation => {
                vec![format!("until violated limit {}", within(VIOLATION_WITHIN_MICROS))]
            }
            Ending::Liveness { at_micros, election_micros, voters } => {
                let times = |count: u64| within(count * election_micros);
                let mut lines: Vec<String> =
                    self.repairs().iter().map(|line| at(at_micros, line)).collect();
                // Let pending membership changes finish or time out. Then start added members,
                // which the cluster may need for a quorum.
                let starts = self.starts();
                if !starts.is_empty() {
                    lines.push(format!("advance {}", within(MEMBER_CHANGE_WAIT_MICROS)));
                    lines.extend(starts.clone());
                }
                lines.extend([
                    format!("until leader limit {}", times(LEADER_WITHIN)),
                    format!("advance {}", times(SETTLED_WITHIN)),
                ]);
                lines.extend(starts);
                let destroyed = self.destroyed();
                let is_there =
                    |voter: &NodeId| self.has(*voter) && !destroyed.contains(&voter.to_string());
                let voters = voters.unwrap_or_default().iter().filter(is_there);
                let voters: Vec<String> = voters.map(|voter| voter.to_string()).collect();
                let asked = match voters.is_empty() {
                    true => String::new(),
                    false => format!(" --endpoints={}", voters.join(",")),
                };
                // These lines fail harmlessly for members that were already removed.
                let remove = |node: &String| format!("etcdctl{asked} member remove ${node}");
                lines.extend(destroyed.iter().map(remove));
                lines.extend([
                    format!("etcdctl{asked} put after all"),
                    "assert write acknowledged".to_owned(),
                    format!("etcdctl{asked} get after"),
                    "assert read answered".to_owned(),
                    format!("until agreed limit {}", times(AGREED_WITHIN)),
                ]);
                lines
            }
        }
    }

    /// Whether a node exists initially or a line adds it. Shrinking may have removed that line.
    fn has(&self, node: NodeId) -> bool {
        let first = self.opening.iter().find_map(|line| line.strip_prefix("nodes ")?.parse().ok());
        let adds = format!(" add {node} ");
        node.0 <= first.unwrap_or(0) || self.lines.iter().any(|timed| timed.line.contains(&adds))
    }

    /// A `start` line for each added member. It fails harmlessly if the member has already started.
    fn starts(&self) -> Vec<String> {
        let words = |timed: &Timed| {
            timed
                .line
                .split(' ')
                .skip_while(|word| *word != "add")
                .nth(1)
                .map(|node| format!("start {node}"))
        };
        self.lines.iter().filter_map(words).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The nodes whose machines these lines destroy.
    fn destroyed(&self) -> BTreeSet<String> {
        let lines = self.lines.iter();
        lines.filter_map(|timed| timed.line.strip_prefix("destroy ")).map(str::to_owned).collect()
    }

    /// Lines that undo all faults in the recording.
    fn repairs(&self) -> Vec<String> {
        let mut repairs = vec!["heal".to_owned(), "restart".to_owned(), "resume".to_owned()];
        let mut more = BTreeSet::new();
        for line in self.lines.iter().map(|timed| &timed.line).chain(&self.opening) {
            let words: Vec<&str> = line.split(' ').filter(|word| *word != "->").collect();
            match words[..] {
                ["clock", node, _] => drop(more.insert(format!("clock {node} 1x"))),
                ["duplicate", one, other, chance] if chance.ends_with('%') => {
                    let (one, other) = (one.min(other), one.max(other));
                    more.insert(format!("duplicate {one} {other} 0%"));
                }
                ["loss", ..] | ["set", "loss", _] => drop(more.insert("set loss 0%".to_owned())),
                ["latency", ..] => drop(more.insert(self.setting("latency", "10ms"))),
                ["set", "sync-latency", _, _] => {
                    more.insert(self.setting("sync-latency", "2ms"));
                }
                ["set", "certificates", _] => {
                    more.insert("set certificates off".to_owned());
                }
                ["jitter", ..] => drop(more.insert(self.setting("jitter", "2ms"))),
                _ => {}
            }
        }
        repairs.extend(more);
        repairs
    }

    /// The line that resets a setting to its initial value in this run.
    fn setting(&self, name: &str, default: &str) -> String {
        let prefix = format!("set {name} ");
        let own = self.opening.iter().find(|line| line.starts_with(&prefix));
        own.cloned().unwrap_or_else(|| prefix + default)
    }
}

fn at(micros: u64, line: &str) -> String {
    format!("@{} {line}", duration_text(Micros(micros)))
}

/// The property that was violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Broken {
    /// A safety property of Raft.
    Safety(Property),
    /// Client responses contradict each other.
    Linearizability,
    /// Servers at the same applied index have different stores.
    Stores,
    /// This check still failed after all faults had ended.
    Liveness(String),
    /// Too few voters were left for a quorum, so liveness can't be checked.
    Quorum,
    /// A restored cluster's keys differ from those in its backup.
    Restored,
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Broken::Safety(property) => f.write_str(property.name()),
            Broken::Linearizability => f.write_str("linearizability"),
            Broken::Stores => f.write_str("equal stores"),
            Broken::Liveness(what) => write!(f, "liveness ({what})"),
            Broken::Quorum => f.write_str("nothing (the script destroys the quorum)"),
            Broken::Restored => f.write_str("restored keys"),
        }
    }
}

/// A violated property and its explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Verdict {
    pub(super) broken: Broken,
    pub(super) explanation: String,
    /// Extra script lines needed to reproduce the violation.
    pub(super) more: Vec<String>,
}

impl Verdict {
    fn new(broken: Broken, explanation: String) -> Verdict {
        Verdict { broken, explanation, more: Vec::new() }
    }

    pub(super) fn of_history(misfit: &Misfit) -> Verdict {
        Verdict::new(Broken::Linearizability, misfit.to_string())
    }
}

/// Checks a finished session, and returns the first violation.
pub(super) fn judge(session: &Session) -> Option<Verdict> {
    // Restored keys have no history, and the original cluster was already checked.
    let is_restored = session.terminal().iter().any(|entry| restore::is_start(&entry.source));
    if is_restored {
        return failed_check(session)
            .map(|(_, explanation)| Verdict::new(Broken::Restored, explanation));
    }
    let cluster = session.cluster();
    let verdict = judge_cluster(cluster).or_else(|| {
        let (source, explanation) = failed_check(session)?;
        let what = source.split(" limit ").next().unwrap_or_default().to_owned();
        let broken = if has_quorum(cluster) { Broken::Liveness(what) } else { Broken::Quorum };
        Some(Verdict::new(broken, explanation))
    });
    verdict.or_else(|| restore::check(session))
}

/// The first `until` or `assert` that failed, and why.
fn failed_check(session: &Session) -> Option<(String, String)> {
    let failed = session.terminal().iter().find(|entry| {
        let checks = ["until ", "assert "].iter().any(|word| entry.source.starts_with(word));
        checks && entry.exit.is_some_and(|exit| exit != 0)
    })?;
    Some((failed.source.clone(), failed.stderr.trim().to_owned()))
}

/// Whether every server's voter set still has a majority of machines that weren't destroyed.
fn has_quorum(cluster: &Cluster) -> bool {
    let is_left = |node: &NodeId| !cluster.node(*node).is_destroyed();
    let suffices = |list: NodeSet| 2 * list.iter().filter(is_left).count() > list.len();
    let members = cluster.nodes().filter_map(sim::Node::member);
    let mut lists = members.map(|member| member.raft().configuration().voters);
    suffices(cluster.configuration().voters) && lists.all(suffices)
}

fn judge_cluster(cluster: &Cluster) -> Option<Verdict> {
    if let Some(violation) = cluster.violation() {
        let broken = Broken::Safety(violation.property);
        return Some(Verdict::new(broken, violation.to_string()));
    }
    let operations = histories::operations(cluster.history().iter());
    let end = watches::settled_store(cluster);
    let end = end.map(|(_, store)| watches::Settled { store, quiet: watches::Quiet::No });
    let misfit = revisions::check(&operations).and_then(|()| watches::check(&operations, end));
    misfit.err().map(|misfit| Verdict::of_history(&misfit)).or_else(|| unequal_stores(cluster))
}

/// Checks that servers at the same applied index have the same `endpoint hashkv`.
fn unequal_stores(cluster: &Cluster) -> Option<Verdict> {
    let mut seen: BTreeMap<Index, (NodeId, HashKv)> = BTreeMap::new();
    for node in cluster.nodes() {
        let Some(member) = node.member() else { continue };
        let applied = member.raft().last_applied();
        let Ok(hash) = member.store().hash_kv(Revision(0)) else { continue };
        let (other, first) = seen.entry(applied).or_insert((node.id(), hash));
        if *first != hash {
            let explanation =
                format!("{other} and {} have applied {applied} and differ", node.id());
            return Some(Verdict::new(Broken::Stores, explanation));
        }
    }
    None
}

/// Runs a script from start to end, as `lab run` does.
pub(super) fn replay(script: &str) -> Session {
    let opening = Opening { interactive: false, ..Opening::default() };
    let mut session = Session::new(opening).expect("an empty set-up is well-formed");
    session.apply(script).expect("the fuzzer writes lines of the language");
    finish(&mut session);
    session
}

/// Lets a session run until all commands have ended.
pub(super) fn finish(session: &mut Session) {
    while session.busy() && session.advance_while_busy(100_000) == Progress::Pending {}
}
