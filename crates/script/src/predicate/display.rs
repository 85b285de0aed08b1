//! Writes predicates as canonical text with as few parentheses as possible, which parses back to
//! the same predicate.

use std::fmt::{self, Display, Formatter};

use sim::duration_text;

use super::{
    Atom, CallFilter, CallKind, Caller, Equality, Fate, KeyState, Place, Predicate, Quantity,
    RoleName,
};
use crate::tokens::quote_word;

/// How tightly a predicate binds, loosest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Binding {
    Then,
    While,
    Or,
    And,
    Not,
    Since,
    Atom,
}

impl Predicate {
    fn binding(&self) -> Binding {
        match self {
            Predicate::Then(..) => Binding::Then,
            Predicate::While(..) => Binding::While,
            Predicate::Or(..) => Binding::Or,
            Predicate::And(..) => Binding::And,
            Predicate::Not(_) => Binding::Not,
            Predicate::SinceStart(_) | Predicate::For(..) => Binding::Since,
            Predicate::Atom(_) => Binding::Atom,
        }
    }

    /// Writes the predicate, in parentheses if it binds looser than `least`.
    fn within(&self, least: Binding, formatter: &mut Formatter<'_>) -> fmt::Result {
        if self.binding() < least {
            write!(formatter, "({self})")
        } else {
            write!(formatter, "{self}")
        }
    }
}

fn joined(
    left: &Predicate,
    word: &str,
    right: &Predicate,
    (own, tighter): (Binding, Binding),
    formatter: &mut Formatter<'_>,
) -> fmt::Result {
    left.within(own, formatter)?;
    write!(formatter, " {word} ")?;
    right.within(tighter, formatter)
}

impl Display for Predicate {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        use Binding::{And, Not, Or, Since, Then, While};
        match self {
            Predicate::Atom(atom) => write!(formatter, "{atom}"),
            Predicate::Not(inner) => {
                formatter.write_str("not ")?;
                inner.within(Not, formatter)
            }
            Predicate::SinceStart(inner) => {
                inner.within(Since, formatter)?;
                formatter.write_str(" since start")
            }
            Predicate::For(inner, time) => {
                inner.within(Since, formatter)?;
                write!(formatter, " for {}", duration_text(*time))
            }
            Predicate::And(left, right) => joined(left, "and", right, (And, Not), formatter),
            Predicate::Or(left, right) => joined(left, "or", right, (Or, And), formatter),
            Predicate::While(left, right) => joined(left, "while", right, (While, Or), formatter),
            Predicate::Then(left, right) => joined(left, "then", right, (Then, While), formatter),
        }
    }
}

impl Display for Atom {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Atom::Leader => formatter.write_str("leader"),
            Atom::LeaderIs(node) => write!(formatter, "leader is {node}"),
            Atom::NoLeader => formatter.write_str("no leader"),
            Atom::Role { node, is, role } => write!(formatter, "role {node} {is} {role}"),
            Atom::Number { quantity, comparison, number } => {
                write!(formatter, "{quantity} {comparison} {number}")
            }
            Atom::Time { comparison, time } => {
                write!(formatter, "time {comparison} {}", duration_text(*time))
            }
            Atom::Key { key, value, place } => {
                write!(formatter, "key {} {value} on {place}", quote_word(key))
            }
            Atom::Lock { name, comparison, number } => {
                write!(formatter, "lock {} {comparison} {number}", quote_word(name))
            }
            Atom::Call { caller, fate } => {
                let kind = match caller {
                    Caller::Client(_) => None,
                    Caller::AnyWrite => Some(CallKind::Write),
                    Caller::AnyRead => Some(CallKind::Read),
                    Caller::Some(filter) => Some(filter.kind),
                };
                let fate = match (fate, kind) {
                    (Fate::Ok, None) => "ok",
                    (Fate::Ok, Some(CallKind::Write)) => "acknowledged",
                    (Fate::Ok, Some(CallKind::Read)) => "answered",
                    (Fate::Failed, _) => "failed",
                    (Fate::Unknown, _) => "unknown",
                    (Fate::Waiting, _) => "waiting",
                };
                match caller {
                    Caller::Client(name) => write!(formatter, "client {name} {fate}"),
                    Caller::AnyWrite => write!(formatter, "write {fate}"),
                    Caller::AnyRead => write!(formatter, "read {fate}"),
                    Caller::Some(filter) => write!(formatter, "{filter} {fate}"),
                }
            }
            Atom::Running(node) => write!(formatter, "running {node}"),
            Atom::Crashed(node) => write!(formatter, "crashed {node}"),
            Atom::Paused(node) => write!(formatter, "paused {node}"),
            Atom::Cut(link) => write!(formatter, "cut {link}"),
            Atom::Clogged(link) => write!(formatter, "clogged {link}"),
            Atom::Isolated(node) => write!(formatter, "isolated {node}"),
            Atom::Behind(node) => write!(formatter, "behind {node}"),
            Atom::Slow(node) => write!(formatter, "slow {node}"),
            Atom::Voter(node) => write!(formatter, "voter {node}"),
            Atom::Learner(node) => write!(formatter, "learner {node}"),
            Atom::Partitioned => formatter.write_str("partitioned"),
            Atom::Agreed => formatter.write_str("agreed"),
            Atom::QuorumLost => formatter.write_str("quorum lost"),
            Atom::Violated(None) => formatter.write_str("violated"),
            Atom::Violated(Some(property)) => write!(formatter, "violated {}", property.name()),
            Atom::Modified => formatter.write_str("modified"),
            Atom::SnapshotSent(node) => write!(formatter, "snapshot sent to {node}"),
            Atom::WatchFired => formatter.write_str("watch fired"),
            Atom::SnapshotSaved => formatter.write_str("snapshot saved"),
            Atom::WatchRefused => formatter.write_str("watch refused"),
            Atom::WatchCaughtUp => formatter.write_str("watch caught up"),
            Atom::TxnSucceeded => formatter.write_str("txn succeeded"),
            Atom::TxnRefused => formatter.write_str("txn refused"),
            Atom::TxnOn { prefix, succeeded } => {
                let outcome = if *succeeded { "succeeded" } else { "refused" };
                write!(formatter, "txn on {} {outcome}", quote_word(prefix))
            }
        }
    }
}

impl Display for CallFilter {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self.kind {
            CallKind::Write => "write",
            CallKind::Read => "read",
        })?;
        if let Some(key) = &self.key {
            write!(formatter, " of {}", quote_word(key))?;
        }
        if let Some(value) = &self.value {
            write!(formatter, " = {}", quote_word(value))?;
        }
        if let Some((comparison, number)) = &self.revision {
            write!(formatter, " at revision {comparison} {number}")?;
        }
        if let Some(node) = &self.node {
            write!(formatter, " through {node}")?;
        }
        Ok(())
    }
}

impl Display for Equality {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Equality::Equal => "=",
            Equality::NotEqual => "!=",
        })
    }
}

impl RoleName {
    /// All of them.
    pub(super) const ALL: [RoleName; 4] =
        [RoleName::Follower, RoleName::PreCandidate, RoleName::Candidate, RoleName::Leader];

    /// The name that predicates use.
    pub fn name(self) -> &'static str {
        match self {
            RoleName::Follower => "follower",
            RoleName::PreCandidate => "pre-candidate",
            RoleName::Candidate => "candidate",
            RoleName::Leader => "leader",
        }
    }

    /// The role with this name.
    pub(super) fn named(name: &str) -> Option<RoleName> {
        RoleName::ALL.into_iter().find(|role| role.name() == name)
    }
}

impl Display for RoleName {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

impl Display for Quantity {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Quantity::HighestTerm => formatter.write_str("term"),
            Quantity::Term(node) => write!(formatter, "term {node}"),
            Quantity::Commit(node) => write!(formatter, "commit {node}"),
            Quantity::Applied(node) => write!(formatter, "applied {node}"),
            Quantity::Log(node) => write!(formatter, "log {node}"),
            Quantity::Durable(node) => write!(formatter, "durable {node}"),
            Quantity::Revision(node) => write!(formatter, "revision {node}"),
            Quantity::Leaders => formatter.write_str("leaders"),
            Quantity::Candidates => formatter.write_str("candidates"),
            Quantity::Down => formatter.write_str("down"),
            Quantity::Nodes => formatter.write_str("nodes"),
            Quantity::Voters => formatter.write_str("voters"),
            Quantity::Leases => formatter.write_str("leases"),
            Quantity::Alarms => formatter.write_str("alarms"),
            Quantity::Size(node) => write!(formatter, "size {node}"),
            Quantity::Event => formatter.write_str("event"),
        }
    }
}

impl Display for KeyState {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            KeyState::Is(value) => write!(formatter, "= {}", quote_word(value)),
            KeyState::IsNot(value) => write!(formatter, "!= {}", quote_word(value)),
            KeyState::Missing => formatter.write_str("missing"),
            KeyState::Has { field, value: None } => write!(formatter, "has {}", quote_word(field)),
            KeyState::Has { field, value: Some(value) } => {
                write!(formatter, "has {} = {}", quote_word(field), quote_word(value))
            }
        }
    }
}

impl Display for Place {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Place::AllNodes => formatter.write_str("all nodes"),
            Place::Node(node) => write!(formatter, "{node}"),
            Place::AtLeast(1) => formatter.write_str("1 node"),
            Place::AtLeast(count) => write!(formatter, "{count} nodes"),
        }
    }
}
