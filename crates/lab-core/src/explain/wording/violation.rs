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

    /// The two things that contradict each other, for the properties that a missing rule breaks first.
    pub fn contradiction(&self) -> Option<[Message; 2]> {
        let nth = |at: usize| names(self.nodes.get(at..=at).unwrap_or_default());
        let (node, other) = (nth(0), nth(1));
        let (index, term) = (self.index.unwrap_or(0), self.term.unwrap_or(0));
        let committed = msg!("clash-committed", index);
        Some(match self.property {
            Property::ElectionSafety => [node, other].map(|node| msg!("clash-leads", node, term)),
            Property::OneVoteATerm => {
                [other, nth(2)].map(|other| msg!("clash-voted", node, other, term))
            }
            Property::LogMatching if self.nodes.len() > 1 => {
                [msg!("clash-same-entry", node, other, index), msg!("clash-logs-differ")]
            }
            Property::LogMatching => [msg!("clash-accepted", node, index), msg!("clash-gap", node)],
            Property::LeaderCompleteness => [committed, msg!("clash-leader-lacks", node)],
            Property::StateMachineSafety => [committed, msg!("clash-lacks", node)],
            Property::DurableOnQuorum => [committed, msg!("clash-few-disks")],
            Property::CommitNeverBack => {
                [msg!("clash-knew", node), msg!("clash-commit-back", node, index)]
            }
            Property::TermNeverBack => {
                [msg!("clash-later-term", node), msg!("clash-term-back", node, term)]
            }
            Property::UpToDateLeader => {
                [msg!("clash-newer-log", node, other), msg!("clash-voted-anyway", node, other)]
            }
            Property::DurableBeforeAcknowledged => {
                [msg!("clash-acknowledged", node), msg!("clash-not-on-disk", node)]
            }
            Property::OneLeaderCommits => {
                [msg!("clash-two-leaders", node, other), msg!("clash-old-commits", term)]
            }
            Property::QuorumOverlap => [msg!("clash-members", node, index), msg!("clash-overlap")],
            Property::ReadSeesWrites => [msg!("clash-write-ok"), msg!("clash-read-missed")],
            _ => return None,
        })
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
