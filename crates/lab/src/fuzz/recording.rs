//! What was said to a cluster, as a script, and what `lab run` makes of it.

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

/// A line and its moment.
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
    /// With its last line, when all commands have ended.
    Open,
    /// It waits until a safety property breaks.
    Violation,
    /// At this moment all faults end, and then the cluster must be well. If it has learners, which
    /// refuse clients as in etcd, `voters` are the members that serve them.
    Liveness { at_micros: u64, election_micros: u64, voters: Option<NodeSet> },
}

/// A run as a script: what sets it up, lines with their times, and how it ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Recording {
    pub(super) opening: Vec<String>,
    pub(super) lines: Vec<Timed>,
    pub(super) ending: Ending,
}

/// How many election timeouts there may pass from the end of all faults until there is a leader.
pub(super) const LEADER_WITHIN: u64 = 10;
/// How many from then on until writes are served: a candidate of the time of the faults may depose
/// the first leader.
pub(super) const SETTLED_WITHIN: u64 = 5;
/// How many from the last write on until all nodes hold the same.
pub(super) const AGREED_WITHIN: u64 = 10;
/// How long clients wait for a change of the list of members (`mix.rs`), and a little more.
const PATIENCE_MICROS: u64 = 2_500_000;
/// How much longer than it took a shortened script may wait for a safety property to break.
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
                // The last changes of the list of members find their way or are given up; a cluster
                // that has got more members may need them for a quorum.
                let starts = self.starts();
                if !starts.is_empty() {
                    lines.push(format!("advance {}", within(PATIENCE_MICROS)));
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
                // For members that were removed already these lines are errors, which do no harm.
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

    /// Whether a node is there from the start, or a line adds it: shrinking may have removed that.
    fn has(&self, node: NodeId) -> bool {
        let first = self.opening.iter().find_map(|line| line.strip_prefix("nodes ")?.parse().ok());
        let adds = format!(" add {node} ");
        node.0 <= first.unwrap_or(0) || self.lines.iter().any(|timed| timed.line.contains(&adds))
    }

    /// Starts whoever was added and never started. For all others these lines are errors, which do no
    /// harm.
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

    /// What ends all faults of these lines.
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

    /// The line that sets a setting again as this run's opening had it.
    fn setting(&self, name: &str, usual: &str) -> String {
        let prefix = format!("set {name} ");
        let own = self.opening.iter().find(|line| line.starts_with(&prefix));
        own.cloned().unwrap_or_else(|| prefix + usual)
    }
}

fn at(micros: u64, line: &str) -> String {
    format!("@{} {line}", duration_text(Micros(micros)))
}

/// What was broken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Broken {
    /// A safety property of Raft.
    Safety(Property),
    /// What clients were told does not fit together.
    Linearizability,
    /// Servers that have applied the same hold different keys.
    Stores,
    /// All faults had ended, and yet this did not hold in time.
    Liveness(String),
    /// Too few voters were left for a quorum, so that nothing can be said about liveness.
    Quorum,
    /// A cluster that started from a backup had other keys than the backup.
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

/// A broken property and what happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Verdict {
    pub(super) broken: Broken,
    pub(super) explanation: String,
    /// What the script has to say besides, to show it.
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

/// What is broken about a session that has come to its end, if anything.
pub(super) fn judge(session: &Session) -> Option<Verdict> {
    // The keys of a backup are in no history, and its cluster was judged before.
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

/// Whether destroyed machines have left enough voters, whichever server's list of them holds.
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

/// Whether servers that have applied the same differ in what `endpoint hashkv` says of them.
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
