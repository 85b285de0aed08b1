//! Checkers of Raft's safety properties, run after every event.
//!
//! The checkers share no code with the core. They see only [`Event`]s, so a checker that has only
//! the trace file can do the same. They are incremental: for each log they keep a chain of hashes,
//! so that a single comparison shows whether two logs are equal up to an index.
//!
//! - `elections`: leaders, votes, and promised terms;
//! - `logs`: the content of each log, and whether logs with a common entry match;
//! - `commits`: committed entries, and whether they stay and are on enough disks;
//! - `configs`: configurations, and whether the quorums of consecutive ones overlap;
//! - `deposed`: whether a leader of an older term could still commit;
//! - `progress`: what followers have acknowledged, and what leaders send them;
//! - `states`: the content of state machines and snapshots;
//! - `reads`: the answers to clients.
//!
//! "Convicting a run" in `docs/trace.md` explains how to check each property with the files alone.
//! Update it when these checkers change.

mod chain;
mod commits;
mod configs;
mod deposed;
mod elections;
mod log;
mod logs;
mod members;
mod progress;
mod reads;
mod states;
#[cfg(test)]
mod tests;

use member::Micros;
use member::raft_core::{Index, NodeId, Term};
use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr, VariantArray};

use crate::trace::{Event, EventKind, NodeState, Seq, SnapshotMark};
use commits::Commits;
use configs::Configs;
use elections::{Ballots, Elections};
use log::{Link, LogView};
use members::Members;
use progress::{Acknowledgement, Acknowledgements, Matches};
use reads::Reads;
use states::States;

/// Property that Raft guarantees at all times.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    EnumString,
    IntoStaticStr,
    VariantArray,
)]
#[strum(serialize_all = "kebab-case")]
#[serde(rename_all = "kebab-case")]
pub enum Property {
    /// At most one leader is elected in a term.
    ElectionSafety,
    /// A leader never overwrites or deletes entries of its log.
    LeaderAppendOnly,
    /// If two logs have an entry with the same index and term, they are equal up to it.
    LogMatching,
    /// Entries committed in a term are in the logs of all leaders of later terms.
    LeaderCompleteness,
    /// No two servers commit different entries at the same index.
    StateMachineSafety,
    /// A server votes for at most one candidate in a term.
    OneVoteATerm,
    /// An elected leader's log is at least as up to date as those of its voters.
    UpToDateLeader,
    /// A server's term only grows, and never falls behind a term in which it made a promise.
    TermNeverBack,
    /// The commit index of a running server only grows.
    CommitNeverBack,
    /// Only entries in the log are committed, and only committed entries are applied.
    CommitWithinLog,
    /// Committed entries are on the disks of a quorum of the voters.
    DurableOnQuorum,
    /// A follower acknowledges only what is on its disk.
    DurableBeforeAcknowledged,
    /// All servers have the same sequence of configurations, and all quorums of two consecutive
    /// ones overlap.
    QuorumOverlap,
    /// A leader sends a follower only entries after those that it has acknowledged.
    NextAboveMatch,
    /// State machines that have applied the same number of entries are equal, and never go back.
    AppliedEqual,
    /// A snapshot has exactly the state at its index.
    SnapshotEqualsState,
    /// Of two leaders at the same time, only the one of the later term can still commit.
    OneLeaderCommits,
    /// A linearizable read sees every write that was acknowledged before the read was requested.
    ReadSeesWrites,
}

impl Property {
    /// All properties.
    pub const ALL: [Property; 18] = *Property::VARIANTS.as_array().expect("there are 18");

    /// Name of the property in scripts.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Finds a property by its name.
    pub fn named(name: &str) -> Option<Property> {
        name.parse().ok()
    }

    /// Section of the paper that states or needs the property.
    pub fn section(self) -> &'static str {
        match self {
            Property::ElectionSafety | Property::OneVoteATerm => "Raft §5.2",
            Property::LeaderAppendOnly | Property::LogMatching => "Raft §5.3",
            Property::LeaderCompleteness => "Raft §5.4.2, §5.4.3",
            Property::UpToDateLeader => "Raft §5.4.1",
            Property::StateMachineSafety => "Raft §5.4.3",
            Property::TermNeverBack => "Raft §5.1, Figure 2",
            Property::CommitNeverBack | Property::CommitWithinLog => "Raft Figure 2",
            Property::DurableOnQuorum => "Raft §5.3, §6",
            Property::DurableBeforeAcknowledged => "Raft Figure 2, thesis §3.8",
            Property::QuorumOverlap => "Raft §6, thesis §4.1",
            Property::NextAboveMatch => "Raft Figure 2, §5.3",
            Property::AppliedEqual => "Raft §5.4.3",
            Property::SnapshotEqualsState => "Raft §7",
            Property::OneLeaderCommits => "Raft §5.1, §5.2",
            Property::ReadSeesWrites => "Raft §8, thesis §6.4",
        }
    }

    /// The property in one sentence.
    pub fn statement(self) -> &'static str {
        match self {
            Property::ElectionSafety => "at most one leader is elected in a term",
            Property::LeaderAppendOnly => "a leader never overwrites or deletes entries of its log",
            Property::LogMatching => {
                "logs that hold an entry of the same index and term are equal up to it"
            }
            Property::LeaderCompleteness => {
                "what was committed in a term is in the logs of all leaders of later terms"
            }
            Property::StateMachineSafety => {
                "no two servers commit different entries at the same index"
            }
            Property::OneVoteATerm => "a server votes for at most one candidate in a term",
            Property::UpToDateLeader => {
                "an elected leader's log is at least as up to date as those of its voters"
            }
            Property::TermNeverBack => "a server's term never goes back behind what it promised",
            Property::CommitNeverBack => "a running server's commit index never goes back",
            Property::CommitWithinLog => {
                "what is committed is in the log, and what is applied is committed"
            }
            Property::DurableOnQuorum => "what is committed is on the disks of a quorum of voters",
            Property::DurableBeforeAcknowledged => "only what is on disk is acknowledged",
            Property::QuorumOverlap => {
                "all go through the same configurations, and quorums of two in a row share a voter"
            }
            Property::NextAboveMatch => {
                "a leader sends only what comes after all that the follower has acknowledged to it"
            }
            Property::AppliedEqual => {
                "state machines that have applied equally much hold the same, and go only forward"
            }
            Property::SnapshotEqualsState => "a snapshot holds the state that it stands for",
            Property::OneLeaderCommits => "of two leaders only that of the later term can commit",
            Property::ReadSeesWrites => {
                "a linearizable read sees every write acknowledged before it was asked"
            }
        }
    }
}

/// Broken property.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// Property that was broken.
    pub property: Property,
    /// Event that broke it.
    pub seq: Seq,
    /// Time of that event.
    pub at: Micros,
    /// Nodes involved, first the one where the event happened. Empty if the violation is about
    /// answers to clients.
    pub nodes: Vec<NodeId>,
    /// Log index involved.
    pub index: Option<Index>,
    /// Term involved.
    pub term: Option<Term>,
    /// What happened, in plain words.
    pub explanation: String,
}

impl std::fmt::Display for Violation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Violation { property, seq, explanation, .. } = self;
        write!(f, "{} broken at event {seq}: {explanation}", property.name())?;
        write!(f, " ({}: {})", property.section(), property.statement())
    }
}

/// Result of a checker; [`Checkers`] adds event and time.
#[derive(Debug)]
struct Finding {
    property: Property,
    nodes: Vec<NodeId>,
    index: Option<Index>,
    term: Option<Term>,
    explanation: String,
}

type Verdict = Result<(), Box<Finding>>;

fn broken(
    property: Property,
    nodes: &[NodeId],
    index: Option<Index>,
    term: Option<Term>,
    explanation: String,
) -> Verdict {
    Err(Box::new(Finding { property, nodes: nodes.to_vec(), index, term, explanation }))
}

/// What the events have shown about one node.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct NodeView {
    id: NodeId,
    state: NodeState,
    log: LogView,
    config: Members,
    ballots: Ballots,
    matches: Matches,
}

impl NodeView {
    /// Creates the view of a node that has never run and has an empty disk.
    fn new(id: NodeId, config: Members) -> NodeView {
        NodeView {
            id,
            state: NodeState::first(),
            log: LogView::default(),
            config,
            ballots: Ballots::default(),
            matches: Matches::default(),
        }
    }

    fn is_down(&self) -> bool {
        self.state.role.is_none()
    }
}

/// All checkers with their state.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Checkers {
    nodes: Vec<NodeView>,
    elections: Elections,
    commits: Commits,
    configs: Configs,
    states: States,
    reads: Reads,
    acknowledgements: Acknowledgements,
    violation: Option<Box<Violation>>,
    /// Whether the run went on after a violation, so that the views of the nodes are unreliable.
    checks_only_answers: bool,
}

impl Checkers {
    /// Creates the checkers for a cluster of `nodes` empty nodes. More empty nodes may join later.
    pub fn new(nodes: u8) -> Checkers {
        let view = |id| NodeView::new(NodeId(id), Members::default());
        Checkers {
            nodes: (1..=nodes).map(view).collect(),
            elections: Elections::default(),
            commits: Commits::default(),
            configs: Configs::default(),
            states: States::default(),
            reads: Reads::default(),
            acknowledgements: Acknowledgements::default(),
            violation: None,
            checks_only_answers: false,
        }
    }

    /// First property that was broken, if any.
    pub fn violation(&self) -> Option<&Violation> {
        self.violation.as_deref()
    }

    /// Checks the next event. After a violation, all further events are ignored.
    pub fn observe(&mut self, event: &Event) {
        if self.violation.is_some() {
            return;
        }
        let verdict =
            if self.checks_only_answers { self.reads.check(event) } else { self.judge(event) };
        if let Err(finding) = verdict {
            let Finding { property, nodes, index, term, explanation } = *finding;
            let (seq, at) = (event.seq, event.at);
            let violation = Violation { property, seq, at, nodes, index, term, explanation };
            self.violation = Some(Box::new(violation));
        }
    }

    /// Forgets the violation, and checks only the answers to clients from now on.
    pub(crate) fn check_only_answers(&mut self) {
        (self.violation, self.checks_only_answers) = (None, true);
    }

    /// Observes an event of another cluster. A call can start before this cluster answers it.
    pub(crate) fn overhear(&mut self, event: &Event) {
        self.reads.overhear(event);
    }

    /// Starts the view of a machine with a new data directory: an empty one, or one with the
    /// snapshot that a restored cluster begins with.
    fn mount(&mut self, node: NodeId, state: NodeState, event: &Event) {
        let Some(founders) = event.config.as_deref().map(Members::of) else { return };
        let mut view = NodeView { state, ..NodeView::new(node, founders) };
        if let Some(SnapshotMark { index, term, .. }) = event.snapshot {
            let link = Link { term, chain: 0 };
            if self.nodes.is_empty() {
                self.configs.start(founders);
                self.commits.start(link, founders);
            }
            view.log.install(index, link);
        }
        let place = self.place(node);
        view.ballots = self.nodes[place].ballots.of_successor();
        self.nodes[place] = view;
    }

    fn judge(&mut self, event: &Event) -> Verdict {
        let arrived = self.acknowledgements.note(event);
        match (event.node, event.state) {
            (Some(node), Some(state)) if event.kind == EventKind::Mount => {
                self.mount(node, state, event);
                Ok(())
            }
            (Some(node), Some(state)) => {
                let place = self.place(node);
                let verdict = self.judge_node(place, &state, event, arrived);
                self.nodes[place].state = state;
                verdict
            }
            (None, _) => {
                if let (EventKind::Start, Some(config)) = (event.kind, &event.config) {
                    let members = Members::of(config);
                    self.configs.start(members);
                    self.nodes.iter_mut().for_each(|node| node.config = members);
                }
                self.reads.check(event)
            }
            // A message to this node was lost on the way, or its clock was changed.
            (Some(_), None) => Ok(()),
        }
    }

    /// Position of a node in `nodes`. Adds the node if it is new.
    fn place(&mut self, node: NodeId) -> usize {
        let place = usize::from(node.0.saturating_sub(1));
        let first = self.configs.first();
        while self.nodes.len() <= place {
            let id = NodeId(u8::try_from(self.nodes.len() + 1).unwrap_or(u8::MAX));
            self.nodes.push(NodeView::new(id, first));
        }
        place
    }

    fn judge_node(
        &mut self,
        place: usize,
        state: &NodeState,
        event: &Event,
        arrived: Option<Acknowledgement>,
    ) -> Verdict {
        logs::check(&mut self.nodes, place, state, event, &self.commits)?;
        elections::check_term(&self.nodes[place], state, event)?;
        self.elections.check_leader(&mut self.nodes, place, state, &self.commits)?;
        elections::check_vote(&mut self.nodes, place, state, event);
        self.commits.check(&self.nodes, place, state, event)?;
        if let Some(config) = &event.config {
            self.configs.check(&mut self.nodes[place], config)?;
        }
        deposed::check(&self.nodes, place, state, event)?;
        self.states.check(&self.nodes[place], state, event)?;
        progress::check(&mut self.nodes[place], state, event, arrived)?;
        elections::check_sent(&mut self.nodes[place], state, event)?;
        logs::forget_taken(&mut self.nodes[place].log, event);
        Ok(())
    }
}
