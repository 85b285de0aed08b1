//! Sentences for a broken safety property.

use std::fmt;

use catalogue::{Arg, Message, msg};
use sim::Property;

use super::{name, names};
use crate::explain::facts::ViolationView;

impl ViolationView {
    pub(super) fn message(&self) -> Message {
        let (property, event) = (self.property.name(), Arg::Count(self.seq));
        msg!("violation", property, event, details = self.details())
    }

    /// What happened, and the rule that forbids it. Each sentence uses only the data that the
    /// checkers always give for its property.
    fn details(&self) -> Message {
        let nodes = self.nodes.as_slice();
        let (first, others) = nodes.split_at(nodes.len().min(1));
        let (node, index, term) = (names(first), self.index.unwrap_or(0), self.term.unwrap_or(0));
        match self.property {
            Property::ElectionSafety => {
                msg!("violation-election-safety", nodes = names(nodes), term)
            }
            Property::LeaderAppendOnly => msg!("violation-leader-append-only", node, term),
            Property::LogMatching => match others.first() {
                Some(other) => {
                    msg!("violation-log-matching", node, other = name(*other), index, term)
                }
                None => msg!("violation-log-gap", node, index),
            },
            Property::LeaderCompleteness => {
                msg!("violation-leader-completeness", node, term, index)
            }
            Property::StateMachineSafety => msg!("violation-state-machine-safety", node, index),
            Property::OneVoteATerm => {
                msg!("violation-one-vote-a-term", node, candidates = names(others), term)
            }
            Property::UpToDateLeader => {
                msg!("violation-up-to-date-leader", node, voter = names(others), term)
            }
            Property::TermNeverBack => msg!("violation-term-never-back", node, term),
            Property::CommitNeverBack => msg!("violation-commit-never-back", node, index),
            Property::CommitWithinLog => msg!("violation-commit-within-log", node, index),
            Property::DurableOnQuorum => msg!("violation-durable-on-quorum", index),
            Property::DurableBeforeAcknowledged => {
                msg!("violation-durable-before-acknowledged", node)
            }
            Property::QuorumOverlap => msg!("violation-quorum-overlap", node, index),
            Property::NextAboveMatch => msg!("violation-next-above-match", node),
            Property::AppliedEqual => msg!("violation-applied-equal", node),
            Property::SnapshotEqualsState => msg!("violation-snapshot-equals-state", node),
            Property::OneLeaderCommits => {
                msg!("violation-one-leader-commits", nodes = names(nodes), term)
            }
            Property::ReadSeesWrites => msg!("violation-read-sees-writes"),
        }
    }
}

impl fmt::Display for ViolationView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}
