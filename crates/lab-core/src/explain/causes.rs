//! Describes any event in one sentence: what triggered it, and its effects on its node.
//!
//! The feed has only interesting events. "Why?" also leads through the others: messages that
//! arrive, writes that become durable, clocks that tick.

use sim::member::raft_core::{MessageKind, NodeId, RoleKind};
use sim::{Event, EventKind, NodeState, Sent, SnapshotKind};

use crate::explain::view::CauseView;
use crate::explain::words::join;

/// An event, with the context for its description.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    pub(crate) event: Event,
    /// State of its node before it.
    pub(crate) before: Option<NodeState>,
    /// The script line that caused it, if there is one.
    pub(crate) line: Option<String>,
    /// Text of the feed about a client's call or its end.
    pub(crate) told: Option<String>,
}

/// Describes a step. `cause` is the step that caused it.
pub(crate) fn say(step: &Step, cause: Option<&Step>) -> CauseView {
    let event = &step.event;
    let mut text = trigger(step, cause.map(|cause| &cause.event));
    let effects = effects(step);
    if !effects.is_empty() {
        text.push_str(if event.node.is_some() { ": it " } else { ": " });
        text.push_str(&effects.join(", "));
    }
    CauseView {
        seq: event.seq.0,
        at_micros: event.at.0,
        node: event.node.map(|node| node.0),
        term: event.state.map_or(0, |state| state.term.0),
        text,
        cause: event.cause.map(|cause| cause.0),
    }
}

/// Describes what triggered an event.
fn trigger(step: &Step, cause: Option<&Event>) -> String {
    let event = &step.event;
    let node = event.node.map_or_else(|| "a node".to_owned(), |node| node.to_string());
    let told = |otherwise: &str| step.told.clone().unwrap_or_else(|| otherwise.to_owned());
    match event.kind {
        EventKind::Start => "the cluster is switched on, and all nodes start".to_owned(),
        EventKind::Tick => tick(step, &node),
        EventKind::Expire => format!("a request has waited too long on {node}"),
        EventKind::Deliver | EventKind::Lose => message(event, &node, cause),
        EventKind::Report => format!("{node} learns whether the snapshot that it sent has arrived"),
        EventKind::Persist => format!("what {node} wrote is now safe on its disk"),
        EventKind::Request => format!("the client's request reaches {node}"),
        EventKind::Cancel => format!("{node} learns that the client has stopped waiting"),
        EventKind::Call => told("a client asks"),
        EventKind::Retry => {
            "the client retries: it looks for a server that accepts its request".to_owned()
        }
        EventKind::Notify => "the watching client is told what has changed".to_owned(),
        EventKind::Return => told("the client's call ends"),
        EventKind::Stop => format!("{node} learns that it was removed, and its process ends"),
        EventKind::Wake => "time stops here: a line was waiting for this moment".to_owned(),
        EventKind::Command
        | EventKind::Crash
        | EventKind::Tear
        | EventKind::Restart
        | EventKind::Pause
        | EventKind::Resume => match &step.line {
            Some(line) => format!("the line `{line}` runs"),
            None => "a line runs".to_owned(),
        },
    }
}

/// Describes a tick by the timer that ran out with it.
fn tick(step: &Step, node: &str) -> String {
    let role = |state: Option<NodeState>| state.and_then(|state| state.role);
    match (role(step.before), role(step.event.state)) {
        (Some(RoleKind::Leader), Some(RoleKind::Follower)) => {
            format!("{node} checks who answered recently: not a quorum (CheckQuorum)")
        }
        // A candidate asks for votes when the vote for itself is on its disk.
        (before, Some(RoleKind::Candidate | RoleKind::PreCandidate))
            if before != role(step.event.state)
                || !step.event.sent.is_empty()
                || step.before.map(|state| state.term)
                    != step.event.state.map(|state| state.term) =>
        {
            format!("{node}’s election timer runs out: it hasn’t heard from a leader for too long")
        }
        (_, Some(RoleKind::Leader)) if !step.event.sent.is_empty() => {
            format!("{node}’s heartbeat timer runs out")
        }
        _ => format!("{node}'s clock ticks"),
    }
}

/// Describes a message that arrived or was lost.
fn message(event: &Event, node: &str, cause: Option<&Event>) -> String {
    let id = event.delivered.or_else(|| event.dropped.first().copied());
    let sent = cause.and_then(|cause| {
        let sent = cause.sent.iter().find(|sent| Some(sent.id) == id)?;
        Some((cause.node?, sent))
    });
    let is_lost = event.kind == EventKind::Lose;
    match sent {
        Some((from, sent)) if is_lost => {
            format!("{from}'s {} to {node} is lost: “{}”", sent.kind.name(), says(sent))
        }
        Some((from, sent)) => {
            format!("{node} receives {} from {from}: “{}”", sent.kind.name(), says(sent))
        }
        None if is_lost => format!("a message to {node} is lost"),
        None => format!("{node} receives a message"),
    }
}

/// Content of a message, in one line.
pub(crate) fn says(sent: &Sent) -> String {
    let index = sent.index.map_or(0, |index| index.0);
    let term = sent.log_term.map_or(0, |term| term.0);
    let commit = sent.commit.map_or(0, |commit| commit.0);
    let granted = sent.reject == Some(false);
    match sent.kind {
        MessageKind::Heartbeat => format!("I lead; committed up to {commit}"),
        MessageKind::HeartbeatReply => "I hear you".to_owned(),
        MessageKind::AppendEntries => match sent.entries.unwrap_or(0) {
            0 => format!("do you have entry {index} (term {term})? committed up to {commit}"),
            1 => format!(
                "entry {} follows {index} (term {term}); committed up to {commit}",
                index + 1
            ),
            count => format!(
                "entries {} follow {index} (term {term}); committed up to {commit}",
                range(index + 1, index + u64::from(count))
            ),
        },
        MessageKind::AppendAccepted => format!("my log equals yours up to {index}"),
        MessageKind::AppendRejected => {
            let hint = sent.hint.map_or(0, |hint| hint.0);
            format!("I don’t have entry {index}; try {hint}")
        }
        MessageKind::PreVote => {
            format!("would you vote for me? my log ends with entry {index} of term {term}")
        }
        MessageKind::RequestVote => {
            format!("vote for me: my log ends with entry {index} of term {term}")
        }
        MessageKind::PreVoteReply if granted => "I would vote for you".to_owned(),
        MessageKind::PreVoteReply => "I wouldn’t vote for you".to_owned(),
        MessageKind::RequestVoteReply if granted => "you have my vote".to_owned(),
        MessageKind::RequestVoteReply => "you don’t have my vote".to_owned(),
        MessageKind::InstallSnapshot => format!("a snapshot of everything up to entry {index}"),
        MessageKind::TimeoutNow => "start an election now".to_owned(),
        MessageKind::Propose => "a client's write, forwarded to the leader".to_owned(),
        MessageKind::ReadIndex => "which entry must I apply before I answer a read?".to_owned(),
        MessageKind::ReadIndexReply => format!("answer reads once you have applied {index}"),
    }
}

/// `5` or `5–7`.
fn range(first: u64, last: u64) -> String {
    if first == last { first.to_string() } else { format!("{first}–{last}") }
}

/// Effects of an event on its node, each starting with a verb.
fn effects(step: &Step) -> Vec<String> {
    let event = &step.event;
    let mut effects = Vec::new();
    if event.kind.is_death() {
        return effects;
    }
    if let (Some(before), Some(state)) = (step.before, event.state) {
        role_effects(before, state, &mut effects);
    }
    if let Some(from) = event.truncated_from {
        effects.push(format!("deletes its entries from {from} on"));
    }
    match event.snapshot.map(|snapshot| (snapshot.kind, snapshot.index)) {
        Some((SnapshotKind::Taken, index)) => {
            effects.push(format!("puts entries up to {index} into a snapshot"));
        }
        Some((SnapshotKind::Installed, index)) => {
            effects.push(format!("installs a snapshot of everything up to {index}"));
        }
        None => {}
    }
    if let (Some(first), Some(last)) = (event.appended.first(), event.appended.last()) {
        effects.push(format!("appends entry {}", range(first.index.0, last.index.0)));
    }
    if let (Some(before), Some(state)) = (step.before, event.state) {
        if state.commit > before.commit {
            let committed = range(before.commit.0 + 1, state.commit.0);
            effects.push(format!("now knows that entry {committed} is committed"));
        }
        if state.applied > before.applied {
            effects.push("applies committed entries to its store".to_owned());
        }
    }
    sent(&event.sent, &mut effects);
    effects
}

fn role_effects(before: NodeState, state: NodeState, effects: &mut Vec<String>) {
    let term = state.term;
    if before.role != state.role || before.term != term {
        effects.extend(match state.role {
            Some(RoleKind::Leader) => Some(format!("leads term {term}")),
            Some(RoleKind::Candidate) => Some(format!("starts an election in term {term}")),
            Some(RoleKind::PreCandidate) => Some("asks who would vote for it".to_owned()),
            Some(RoleKind::Follower) => Some(format!("follows in term {term}")),
            None => None,
        });
    }
    let voted = state.vote.filter(|_| before.vote != state.vote || before.term != term);
    if let Some(voted) = voted.filter(|_| state.role == Some(RoleKind::Follower)) {
        effects.push(format!("votes for {voted}"));
    }
}

/// Messages that were sent, grouped by kind.
fn sent(sent: &[Sent], effects: &mut Vec<String>) {
    let mut left = sent;
    while let Some(first) = left.first() {
        let same = left.iter().take_while(|other| other.kind == first.kind).count();
        let (these, others) = left.split_at(same);
        let mut names: Vec<NodeId> = these.iter().map(|sent| sent.to).collect();
        names.dedup();
        effects.push(format!("sends {} to {}", first.kind.name(), join(&names)));
        left = others;
    }
}
