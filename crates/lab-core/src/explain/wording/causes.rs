//! Sentences for the causes of an event, and for the content of a message.

use std::fmt;

use catalogue::{Arg, Message, msg};
use sim::member::raft_core::NodeId;

use super::{bounds, name, names, write_sentences};
use crate::explain::facts::{Content, Effect, Envelope, Trigger};
use crate::explain::view::CauseView;

impl fmt::Display for CauseView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Sentences name a node only for events that happen on one.
        let node = name(NodeId(self.node.unwrap_or_default()));
        let effects = self.effects.iter().map(|it| effect(it, &node));
        write_sentences(f, &trigger(&self.trigger, &node), effects)
    }
}

fn trigger(trigger: &Trigger, node: &Arg) -> Message {
    match trigger {
        Trigger::Start => msg!("cause-start"),
        Trigger::Line(Some(line)) => msg!("cause-line", line),
        Trigger::Line(None) => msg!("cause-some-line"),
        Trigger::Wake => msg!("cause-wake"),
        Trigger::QuorumCheck => msg!("cause-quorum-check", node),
        Trigger::ElectionTimer => msg!("cause-election-timer", node),
        Trigger::HeartbeatTimer => msg!("cause-heartbeat-timer", node),
        Trigger::Tick => msg!("cause-tick", node),
        Trigger::Received(Some(Envelope { from, kind, content })) => {
            let (from, kind, content) = (name(*from), kind.name(), content.message());
            msg!("cause-received", node, from, kind, content)
        }
        Trigger::Received(None) => msg!("cause-received-some", node),
        Trigger::Lost(Some(Envelope { from, kind, content })) => {
            let (from, kind, content) = (name(*from), kind.name(), content.message());
            msg!("cause-lost", node, from, kind, content)
        }
        Trigger::Lost(None) => msg!("cause-lost-some", node),
        Trigger::SnapshotReport => msg!("cause-snapshot-report", node),
        Trigger::Persisted => msg!("cause-persisted", node),
        Trigger::Removed => msg!("cause-removed", node),
        Trigger::Reported(fact) => fact.message(),
        Trigger::Call => msg!("cause-call"),
        Trigger::Return => msg!("cause-return"),
        Trigger::Retry => msg!("cause-retry"),
        Trigger::Notify => msg!("cause-notify"),
        Trigger::RequestArrived => msg!("cause-request-arrived", node),
        Trigger::RequestExpired => msg!("cause-request-expired", node),
        Trigger::RequestCanceled => msg!("cause-request-canceled", node),
    }
}

fn effect(effect: &Effect, node: &Arg) -> Message {
    match effect {
        Effect::Leads { term } => msg!("effect-leads", node, term),
        Effect::StartsElection { term } => msg!("effect-election", node, term),
        Effect::StartsPreVote => msg!("effect-pre-vote", node),
        Effect::Follows { term } => msg!("effect-follows", node, term),
        Effect::Votes { candidate } => msg!("effect-votes", node, candidate = name(*candidate)),
        Effect::Truncates { index } => msg!("effect-truncates", node, index),
        Effect::TakesSnapshot { index } => msg!("effect-takes-snapshot", node, index),
        Effect::InstallsSnapshot { index } => msg!("effect-installs-snapshot", node, index),
        Effect::Appends(entries) => {
            let (first, last, count) = bounds(*entries);
            msg!("effect-appends", node, first, last, count)
        }
        Effect::Commits(entries) => {
            let (first, last, count) = bounds(*entries);
            msg!("effect-commits", node, first, last, count)
        }
        Effect::Applies => msg!("effect-applies", node),
        Effect::Sends { kind, to } => {
            msg!("effect-sends", node, kind = kind.name(), to = names(to))
        }
    }
}

impl Content {
    fn message(self) -> Message {
        match self {
            Content::Heartbeat { commit } => msg!("content-heartbeat", commit),
            Content::HeartbeatReply => msg!("content-heartbeat-reply"),
            Content::Append { count, index, term, commit } => {
                let (first, last) = (index + 1, index + u64::from(count));
                msg!("content-append", count, first, last, index, term, commit)
            }
            Content::AppendAccepted { index } => msg!("content-append-accepted", index),
            Content::AppendRejected { index, hint } => msg!("content-append-rejected", index, hint),
            Content::PreVote { index, term } => msg!("content-pre-vote", index, term),
            Content::PreVoteReply { granted: true } => msg!("content-pre-vote-granted"),
            Content::PreVoteReply { granted: false } => msg!("content-pre-vote-refused"),
            Content::RequestVote { index, term } => msg!("content-request-vote", index, term),
            Content::RequestVoteReply { granted: true } => msg!("content-vote-granted"),
            Content::RequestVoteReply { granted: false } => msg!("content-vote-refused"),
            Content::Snapshot { index } => msg!("content-snapshot", index),
            Content::TimeoutNow => msg!("content-timeout-now"),
            Content::Propose => msg!("content-propose"),
            Content::ReadIndex => msg!("content-read-index"),
            Content::ReadIndexReply { index } => msg!("content-read-index-reply", index),
        }
    }
}

impl fmt::Display for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}
