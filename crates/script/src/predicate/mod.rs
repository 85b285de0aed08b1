//! Predicates: the small language of `until`, `assert` and lessons' goals.
//!
//! Predicates depend on the cluster and its events, never on text or on the screen. Numbers like "a
//! quorum" count the configured voters, whether they can be reached or not.
//!
//! A statement either *holds* at a moment or *happens* at an event. Most statements are states:
//! they happen at every event after which they hold. Some are about a single event (`write
//! acknowledged`, `client a failed`, `snapshot sent to n3`): they happen at that event, and each
//! defines when it holds. `while`, `then` and `since start` remember events at which something
//! happened; `and`, `or` and `not` only look at the present.

mod complete;
mod display;
mod json;
mod parse;

#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};
use sim::Property;
use sim::member::Micros;

pub use crate::values::Comparison;

pub(crate) use complete::complete;
pub(crate) use parse::parse_at;

use crate::fault::{ScriptError, located};
use crate::names::{ClientName, Link, NodeRef};
use crate::tokens::{Cursor, tokenize};

/// Parses a predicate.
///
/// # Errors
/// The position of the error, and what was expected.
pub fn parse(text: &str) -> Result<Predicate, ScriptError> {
    let parsed = tokenize(text, 0, text.len()).and_then(|tokens| {
        let mut cursor = Cursor::new(&tokens, 0);
        let predicate = parse_at(&mut cursor)?;
        parse::expect_end(&cursor)?;
        Ok(predicate)
    });
    parsed.map_err(|fault| located(text, fault))
}

/// A condition on a run.
///
/// From loosest to tightest: `then`, `while`, `or`, `and`, `not`; then `since start` and `for`. Equal
/// ones group to the left.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Predicate {
    /// A plain statement.
    Atom(Atom),
    /// `not P`.
    Not(Box<Predicate>),
    /// `P and Q`: both hold now.
    And(Box<Predicate>, Box<Predicate>),
    /// `P or Q`: one holds now, or both do.
    Or(Box<Predicate>, Box<Predicate>),
    /// `P since start`: at some event so far, P happened.
    SinceStart(Box<Predicate>),
    /// `P for 5s`: P holds, and has at every event of this time.
    For(Box<Predicate>, Micros),
    /// `P while Q`: at some event so far, P happened and Q held.
    While(Box<Predicate>, Box<Predicate>),
    /// `P then Q`: at some event so far, P happened, and at a later one Q did.
    Then(Box<Predicate>, Box<Predicate>),
}

impl Predicate {
    /// Whether it depends on past events. If so, it must be judged event by event from the start of
    /// the lesson or session, not on the present cluster alone.
    pub fn needs_history(&self) -> bool {
        match self {
            Predicate::Atom(atom) => match atom {
                Atom::SnapshotSent(_)
                | Atom::SnapshotSaved
                | Atom::WatchFired
                | Atom::WatchRefused
                | Atom::WatchCaughtUp
                | Atom::TxnSucceeded
                | Atom::TxnRefused
                | Atom::TxnOn { .. } => true,
                Atom::Leader
                | Atom::LeaderIs(_)
                | Atom::NoLeader
                | Atom::Role { .. }
                | Atom::Number { .. }
                | Atom::Time { .. }
                | Atom::Key { .. }
                | Atom::Lock { .. }
                | Atom::Call { .. }
                | Atom::Running(_)
                | Atom::Crashed(_)
                | Atom::Paused(_)
                | Atom::Cut(_)
                | Atom::Clogged(_)
                | Atom::Isolated(_)
                | Atom::Behind(_)
                | Atom::Slow(_)
                | Atom::Voter(_)
                | Atom::Learner(_)
                | Atom::Partitioned
                | Atom::Agreed
                | Atom::QuorumLost
                | Atom::Violated(_)
                | Atom::Modified => false,
            },
            Predicate::Not(inner) => inner.needs_history(),
            Predicate::And(left, right) | Predicate::Or(left, right) => {
                left.needs_history() || right.needs_history()
            }
            Predicate::SinceStart(_)
            | Predicate::For(..)
            | Predicate::While(..)
            | Predicate::Then(..) => true,
        }
    }
}

/// A simple statement about the cluster, or about the latest event.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Atom {
    /// `leader`: there is a leader, as defined by [`NodeRef::Leader`].
    Leader,
    /// `leader is n2`.
    LeaderIs(NodeRef),
    /// `no leader`.
    NoLeader,
    /// `role n1 = follower`.
    Role {
        /// The node.
        node: NodeRef,
        /// `=` or `!=`.
        is: Equality,
        /// The role.
        role: RoleName,
    },
    /// `term >= 3`, `commit n2 >= 5`, `down = 2`.
    Number {
        /// The measured quantity.
        quantity: Quantity,
        /// How it is compared.
        comparison: Comparison,
        /// The value to compare with.
        number: u64,
    },
    /// `time >= 5s`.
    Time {
        /// How it is compared.
        comparison: Comparison,
        /// The time to compare with.
        time: Micros,
    },
    /// `key name = john on all nodes`, `key name missing on n3`.
    Key {
        /// The key.
        key: String,
        /// Expected value.
        value: KeyState,
        /// On which nodes.
        place: Place,
    },
    /// `lock door = 2`: how many clients hold this lock of `etcdctl lock` or wait for it.
    Lock {
        /// Name of the lock.
        name: String,
        /// How it is compared.
        comparison: Comparison,
        /// The value to compare with.
        number: u64,
    },
    /// `write acknowledged`, `client a failed`: the state of the latest call.
    Call {
        /// Which call.
        caller: Caller,
        /// Its state.
        fate: Fate,
    },
    /// `running n1`.
    Running(NodeRef),
    /// `crashed n1`.
    Crashed(NodeRef),
    /// `paused n1`.
    Paused(NodeRef),
    /// `cut n1 -> n2`: cut this way; `cut n1 n2`: cut both ways.
    Cut(Link),
    /// `clogged n1 -> n2`.
    Clogged(Link),
    /// `isolated n1`: all its links are cut, both ways.
    Isolated(NodeRef),
    /// `behind n1`: a running node has a log that is more up to date (§5.4.1).
    Behind(NodeRef),
    /// `slow n1`: its disk takes long to save a write.
    Slow(NodeRef),
    /// `voter n4`: it belongs to the cluster and votes.
    Voter(NodeRef),
    /// `learner n4`: it belongs to the cluster and has no vote.
    Learner(NodeRef),
    /// `partitioned`: cut links divide the nodes into groups.
    Partitioned,
    /// `agreed`: every node is up, all logs are equal and applied, and so are all stores.
    Agreed,
    /// `quorum lost`: no running voter has links open both ways to enough running voters.
    QuorumLost,
    /// `violated`, `violated election-safety`: a safety property broke.
    Violated(Option<Property>),
    /// `modified`: a rule of Raft is switched off.
    Modified,
    /// `snapshot sent to n3`.
    SnapshotSent(NodeRef),
    /// `watch fired`.
    WatchFired,
    /// `watch refused`: the server ended it, because the revisions that it asked for are compacted.
    WatchRefused,
    /// `watch caught up`: a watch told its client about a change from before it was connected.
    WatchCaughtUp,
    /// `txn succeeded`: a transaction's conditions were true.
    TxnSucceeded,
    /// `txn refused`: a transaction's conditions were not all true.
    TxnRefused,
    /// `txn on door/ refused`: the same, for a transaction with a condition on a key that starts so.
    TxnOn {
        /// Start of the key.
        prefix: String,
        /// Whether its conditions were true.
        succeeded: bool,
    },
    /// `snapshot saved`: a client has got a backup.
    SnapshotSaved,
}

/// `=` or `!=`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Equality {
    /// `=`.
    Equal,
    /// `!=`.
    NotEqual,
}

/// Role of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum RoleName {
    /// `follower`.
    Follower,
    /// `pre-candidate`.
    PreCandidate,
    /// `candidate`.
    Candidate,
    /// `leader`: according to the node itself, even if there is a newer leader.
    Leader,
}

/// A quantity that can be measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Quantity {
    /// `term`: the highest term of any node.
    HighestTerm,
    /// `term n1`.
    Term(NodeRef),
    /// `commit n1`: highest index it knows to be committed.
    Commit(NodeRef),
    /// `applied n1`: highest index applied to its store.
    Applied(NodeRef),
    /// `log n1`: last index of its log.
    Log(NodeRef),
    /// `durable n1`: last index on its disk.
    Durable(NodeRef),
    /// `revision n1`: the revision of its store.
    Revision(NodeRef),
    /// `leaders`: running nodes that think they lead, in any term.
    Leaders,
    /// `candidates`: running nodes that ask for votes.
    Candidates,
    /// `down`: crashed nodes.
    Down,
    /// `nodes`: nodes of the cluster.
    Nodes,
    /// `voters`: number of voting members.
    Voters,
    /// `leases`: leases in the newest store.
    Leases,
    /// `alarms`: members that have raised an alarm, as the newest store has it.
    Alarms,
    /// `size n1`: size of its store's file, in bytes.
    Size(NodeRef),
    /// `event`: the number of the last event.
    Event,
}

/// Expected value of a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum KeyState {
    /// `= john`.
    Is(String),
    /// `!= john`: another value, or none.
    IsNot(String),
    /// `missing`.
    Missing,
    /// `has age`, `has age = 15`: the value is a JSON object with this field.
    Has {
        /// The field's name.
        field: String,
        /// Expected value as JSON writes it, strings without quotes. `None`: any value.
        value: Option<String>,
    },
}

impl KeyState {
    /// Whether a key with this value (or without one) matches.
    pub fn holds(&self, found: Option<&[u8]>) -> bool {
        match self {
            KeyState::Is(value) => found == Some(value.as_bytes()),
            KeyState::IsNot(value) => found != Some(value.as_bytes()),
            KeyState::Missing => found.is_none(),
            KeyState::Has { field, value } => {
                let text = found.and_then(|found| std::str::from_utf8(found).ok());
                let found = text.and_then(|text| json::field(text, field));
                found.is_some_and(|found| value.as_ref().is_none_or(|value| found == value))
            }
        }
    }
}

/// Nodes to check. A node that is down has no store, and never matches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Place {
    /// `on all nodes`: every node of the cluster, including those that are down.
    AllNodes,
    /// `on n3`.
    Node(NodeRef),
    /// `on 2 nodes`: at least this many.
    AtLeast(u8),
}

/// Whose call is meant: always the latest one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Caller {
    /// `client a …`.
    Client(ClientName),
    /// `write …`: by any client.
    AnyWrite,
    /// `read …`: by any client.
    AnyRead,
    /// `write of name = john through n2 …`: calls that match.
    Some(Box<CallFilter>),
}

/// Filter for calls. `None` matches anything.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CallFilter {
    /// Writes, or reads.
    pub kind: CallKind,
    /// `of name`: the key, or one of the requested keys.
    pub key: Option<String>,
    /// `= john`: the value that a put writes.
    pub value: Option<String>,
    /// `at revision < 6`: the old revision that a read requests.
    pub revision: Option<(Comparison, u64)>,
    /// `through n2`: the node that the client asks.
    pub node: Option<NodeRef>,
}

impl CallFilter {
    /// Matches every write, or every read.
    pub(super) fn any(kind: CallKind) -> CallFilter {
        CallFilter { kind, key: None, value: None, revision: None, node: None }
    }
}

/// Effect of a call on the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CallKind {
    /// It can change the store.
    Write,
    /// It only reads.
    Read,
}

/// State of a call, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Fate {
    /// `waiting`: no answer yet.
    Waiting,
    /// `ok`; `acknowledged` for writes, `answered` for reads.
    Ok,
    /// `failed`: it was definitely not done.
    Failed,
    /// `unknown`: it may have been done, or may still be done.
    Unknown,
}
