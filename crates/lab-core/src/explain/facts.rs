//! Facts about a cluster, as enums with their data. `wording` has the sentence for each.
//!
//! Code decides on these, never on their sentences. Times are virtual microseconds.
#![expect(missing_docs, reason = "the comment of a variant explains its fields")]

use sim::Property;
use sim::member::raft_core::{MessageKind, NodeId};

use crate::explain::view::{Level, Mark};

/// Log entries from `first` to `last`, both included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entries {
    pub first: u64,
    pub last: u64,
}

/// What an item of the feed reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fact {
    /// A line changed nodes or links, and ended no process.
    LineRan { line: Box<str> },
    /// A line ended the process of a node: `crash`, `tear` or `destroy`.
    LineEndedProcess { line: Box<str> },
    /// A node learned that it was removed, and its process ended.
    Removed { node: NodeId },
    /// A node that was told to stop has finished its work, and its process ended.
    ShutDown { node: NodeId },
    /// A node asked whether it could win an election.
    StartedPreVote { node: NodeId },
    /// A node became a candidate.
    StartedElection { node: NodeId, term: u64 },
    /// A node gave its vote to a candidate.
    Voted { node: NodeId, candidate: NodeId, term: u64 },
    /// A node refused a candidate its vote.
    RefusedVote { node: NodeId, candidate: NodeId, term: u64 },
    /// A node won an election with `votes` out of `voters`.
    BecameLeader { node: NodeId, term: u64, votes: usize, voters: usize },
    /// The leader of `term` became a follower: it saw a `newer` term, or else lost its quorum.
    SteppedDown { node: NodeId, term: u64, newer: Option<u64> },
    /// A candidate became a follower in `term`.
    GaveUpElection { node: NodeId, term: u64 },
    /// A node deleted entries that conflict with the leader's log.
    DroppedEntries { node: NodeId, entries: Entries },
    /// The leader committed entries, which are on `copies` out of `disks`.
    Committed { entries: Entries, copies: usize, disks: usize },
    /// The leader applied a change of members.
    MembersChanged(Box<Members>),
    /// A client sent a request, given as typed.
    Asked { client: Box<str>, request: Box<str> },
    /// A node answered a client.
    Answered { client: Box<str>, node: NodeId },
    /// A request failed without any effect. `error` is etcd's own text.
    Failed { client: Box<str>, error: Box<str> },
    /// A request ended with an unknown outcome. `error` is etcd's own text.
    OutcomeUnknown { client: Box<str>, error: Box<str> },
    /// A safety property broke.
    Violated(Box<ViolationView>),
}

impl Fact {
    /// Importance in the feed, and kind of mark on the timeline.
    pub(crate) fn level_and_mark(&self) -> (Level, Mark) {
        match self {
            Fact::LineRan { .. }
            | Fact::LineEndedProcess { .. }
            | Fact::Removed { .. }
            | Fact::ShutDown { .. }
            | Fact::DroppedEntries { .. } => (Level::Warning, Mark::Fault),
            Fact::StartedPreVote { .. }
            | Fact::StartedElection { .. }
            | Fact::Voted { .. }
            | Fact::RefusedVote { .. } => (Level::Neutral, Mark::Election),
            Fact::BecameLeader { .. } => (Level::Good, Mark::Leader),
            Fact::SteppedDown { .. } => (Level::Warning, Mark::StepDown),
            Fact::GaveUpElection { .. } => (Level::Neutral, Mark::StepDown),
            Fact::Committed { .. } => (Level::Neutral, Mark::Commit),
            Fact::MembersChanged(_) => (Level::Neutral, Mark::Members),
            Fact::Asked { .. } => (Level::Neutral, Mark::Client),
            Fact::Answered { .. } => (Level::Good, Mark::Client),
            Fact::Failed { .. } => (Level::Warning, Mark::Client),
            Fact::OutcomeUnknown { .. } => (Level::Bad, Mark::Client),
            Fact::Violated(_) => (Level::Bad, Mark::Violation),
        }
    }
}

/// Members of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Members {
    pub voters: Vec<NodeId>,
    pub learners: Vec<NodeId>,
}

/// A broken safety property: [`sim::Violation`] without its English text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationView {
    pub property: Property,
    /// The event that broke it.
    pub seq: u64,
    /// Nodes involved, first the one where the event happened.
    pub nodes: Vec<NodeId>,
    pub index: Option<u64>,
    pub term: Option<u64>,
}

impl ViolationView {
    /// Whether a client got a wrong answer. Other broken properties are only seen inside the cluster.
    pub fn harms_client(&self) -> bool {
        self.property == Property::ReadSeesWrites
    }
}

impl From<&sim::Violation> for ViolationView {
    fn from(violation: &sim::Violation) -> ViolationView {
        ViolationView {
            property: violation.property,
            seq: violation.seq.0,
            nodes: violation.nodes.clone(),
            index: violation.index.map(|index| index.0),
            term: violation.term.map(|term| term.0),
        }
    }
}

/// State of the whole cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    /// A broken safety property has stopped the run.
    Stopped,
    /// Every process has ended.
    AllDown,
    /// No node runs, and at least one is paused.
    NoneRunning,
    /// No time has passed yet.
    NotStarted,
    /// A leader can commit. Any `spare` running voters can fail without stopping writes. With
    /// `has_cut_links`, more than a quorum is running although none is spare.
    Led { leader: Leadership, spare: usize, has_cut_links: bool },
    /// A leader can commit, and the leader of an older term hasn't noticed.
    StaleLeader { leader: Leadership, stale: NodeId, stale_term: u64 },
    /// A leader can commit, but the store is full.
    StoreFull { leader: Leadership },
    /// A write `takes` longer than the `timeout` of clients.
    WritesTooSlow { leader: Leadership, takes: u64, timeout: u64 },
    /// `elected` leaders were elected within the time `window`.
    Unsteady { leader: Leadership, elected: usize, window: u64, reason: Reason },
    /// A leader reaches too few voters. `rival` is why no other node replaces it.
    CannotCommit { leader: Leadership, rival: Option<Reason> },
    /// A leader reaches a quorum, but a higher term has begun. `rival` is as above.
    Challenged { leader: Leadership, rival: Option<Reason> },
    /// Fewer voters are running than a quorum needs.
    TooFewRunning { running: usize, quorum: usize, learners: usize },
    /// Enough voters are running, but the largest connected `group` is smaller than a quorum.
    TooFewConnected { group: Vec<NodeId>, quorum: usize },
    /// Several elections in a row had no winner.
    ElectionsFail(Reason),
    /// A node asks for votes, and cannot win.
    CannotWin(Reason),
    /// A node asks for votes.
    Electing { node: NodeId, term: u64 },
    /// There is no leader, and no election timer has run out.
    Waiting,
}

/// A node that thinks it leads, and the voters that it reaches, including itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership {
    pub node: NodeId,
    pub term: u64,
    pub reached: usize,
    pub voters: usize,
    /// Number of members without a vote.
    pub learners: usize,
}

/// Reason why no candidate wins, or why leaders do not last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The `refusing` voters have newer logs than the candidate.
    LogBehind { candidate: NodeId, refusing: Vec<NodeId> },
    /// The `refusing` voters still hear from a leader.
    StillLed { candidate: NodeId, refusing: Vec<NodeId>, leader: NodeId },
    /// The round `trip` of a vote is not shorter than the election `timeout`.
    VotesTooSlow { candidate: NodeId, trip: u64, timeout: u64 },
    /// The round `trip` of a heartbeat is not shorter than the election `timeout`.
    HeartbeatsTooSlow { trip: u64, timeout: u64 },
    /// These nodes cannot hear the leader, and keep starting elections.
    LeaderUnheard(Vec<NodeId>),
    /// Each candidate of a term has fewer votes than are `needed`.
    SplitVote { term: u64, votes: Vec<(NodeId, usize)>, needed: usize },
    /// Links lose this share of messages, in parts per million.
    MessageLoss(u32),
    /// No candidate got enough answers, for no known reason.
    TooFewAnswers,
}

/// Content of a Raft message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// A heartbeat, with the leader's commit index.
    Heartbeat {
        commit: u64,
    },
    HeartbeatReply,
    /// `count` entries that follow the entry at `index`, which has `term`.
    Append {
        count: u32,
        index: u64,
        term: u64,
        commit: u64,
    },
    /// The logs match up to `index`.
    AppendAccepted {
        index: u64,
    },
    /// The follower lacks the entry at `index`; the logs may match at `hint`.
    AppendRejected {
        index: u64,
        hint: u64,
    },
    /// A request for a pre-vote, with the sender's last entry.
    PreVote {
        index: u64,
        term: u64,
    },
    PreVoteReply {
        granted: bool,
    },
    /// A request for a vote, with the sender's last entry.
    RequestVote {
        index: u64,
        term: u64,
    },
    RequestVoteReply {
        granted: bool,
    },
    /// A snapshot that ends at `index`.
    Snapshot {
        index: u64,
    },
    TimeoutNow,
    Propose,
    ReadIndex,
    /// Reads can be answered once `index` is applied.
    ReadIndexReply {
        index: u64,
    },
}

/// What triggered an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    /// The first event of a run.
    Start,
    /// A line ran.
    Line(Option<String>),
    /// Time reached the moment that a line waited for.
    Wake,
    /// A leader found that too few nodes answer.
    QuorumCheck,
    ElectionTimer,
    HeartbeatTimer,
    /// A tick with which no timer ran out.
    Tick,
    /// A message arrived.
    Received(Option<Envelope>),
    /// A message was lost.
    Lost(Option<Envelope>),
    /// A node learned whether its snapshot has arrived.
    SnapshotReport,
    /// A write became durable.
    Persisted,
    /// A node learned that it was removed.
    Removed,
    /// A client started or ended a call, as the feed reports it.
    Reported(Fact),
    /// A client started a call that is not in the feed.
    Call,
    /// A call ended that is not in the feed.
    Return,
    /// A client looked for another server.
    Retry,
    /// A watching client got a message.
    Notify,
    RequestArrived,
    RequestExpired,
    RequestCanceled,
}

/// A message with its sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Envelope {
    pub from: NodeId,
    pub kind: MessageKind,
    pub content: Content,
}

/// Effect of an event on its node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    Leads {
        term: u64,
    },
    StartsElection {
        term: u64,
    },
    StartsPreVote,
    Follows {
        term: u64,
    },
    Votes {
        candidate: NodeId,
    },
    /// It deletes its entries from `index` on.
    Truncates {
        index: u64,
    },
    /// It takes a snapshot that ends at `index`.
    TakesSnapshot {
        index: u64,
    },
    /// It installs a snapshot that ends at `index`.
    InstallsSnapshot {
        index: u64,
    },
    Appends(Entries),
    /// It learns that entries are committed.
    Commits(Entries),
    /// It applies committed entries to its store.
    Applies,
    Sends {
        kind: MessageKind,
        to: Vec<NodeId>,
    },
}

/// Summary of the answer to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// No answer has come yet.
    Pending,
    /// The request succeeded, and was not a read.
    Done,
    /// A transaction's comparison was false.
    Refused,
    /// A read found one key with this value.
    Value(String),
    /// A read found this number of keys.
    Keys(i64),
    /// A watch ended, because its first revision was compacted.
    Compacted,
    /// A watch was canceled by the server.
    Canceled,
    /// An error, in etcd's own words.
    Error(String),
}

/// What became of a write whose client does not know the outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Its entry is committed.
    Committed { index: u64 },
    /// It is one of several equal requests, which are all committed.
    AllCommitted,
    /// It is one of several equal requests, some of which are committed.
    SomeCommitted,
    /// Its entry is in a node's log, and is not committed.
    Uncommitted { index: u64, node: NodeId },
    /// No running node has it in its log.
    InNoLog,
}
