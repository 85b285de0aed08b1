//! What etcd writes to its own log, so that readers recognise it on a real machine: elections, lost
//! connections, slow disks, snapshots, members.
//!
//! The lines are those of a real server, without the field `caller`, which names a line of its source.
//! Virtual time starts on 1 January 1970.

mod health;
mod lifetime;
mod protocol;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use sim::member::raft_core::{Index, NodeId, NodeSet, Term};
use sim::member::{Ids, Micros};
use sim::{Cluster, Event, EventKind, NODES_MAX, NodeState, duration_text};

use self::lifetime::Stopping;

/// Number of lines that are kept of each node.
const KEPT: usize = 200;
/// Time between two complaints about a peer that doesn't answer.
const PROBE_INTERVAL: Micros = Micros(5_000_000);

/// Name of a field, and its value as JSON.
type Field = (&'static str, String);

/// A line of a server's log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The server.
    pub node: u8,
    at: Micros,
    level: &'static str,
    /// `raft` for what the protocol says.
    logger: Option<&'static str>,
    message: String,
    /// Further fields.
    fields: Vec<Field>,
}

impl LogLine {
    /// When the server wrote it.
    pub fn at(&self) -> Micros {
        self.at
    }
}

impl Display for LogLine {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        write!(formatter, r#"{{"level":"{}","ts":"{}""#, self.level, timestamp(self.at))?;
        if let Some(logger) = self.logger {
            write!(formatter, r#","logger":"{logger}""#)?;
        }
        write!(formatter, r#","msg":"{}""#, self.message)?;
        for (name, value) in &self.fields {
            write!(formatter, r#","{name}":{value}"#)?;
        }
        formatter.write_str("}")
    }
}

/// `1970-01-01T00:00:02.480000Z` for 2.48 s.
fn timestamp(at: Micros) -> String {
    const MONTHS: [u64; 12] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
    let (seconds, micros) = (at.0 / 1_000_000, at.0 % 1_000_000);
    let (mut day, mut month) = (seconds / 86_400, 1);
    // The language has no time beyond 1,000 hours, so a year is enough.
    let mut months = MONTHS.iter();
    while let Some(days) = months.next().filter(|days| day >= **days) {
        day -= days;
        month += 1;
    }
    let (hour, minute, second) = (seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60);
    let day = day + 1;
    format!("1970-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{micros:06}Z")
}

/// The logs of all servers.
#[derive(Clone, Debug, Default)]
pub(crate) struct Journal {
    kept: [Arc<VecDeque<Arc<LogLine>>>; NODES_MAX as usize],
    memories: [Memory; NODES_MAX as usize],
    /// The end of each node's log when it last asked for votes.
    candidacies: [(Term, Index); NODES_MAX as usize],
}

/// What the journal remembers of a server.
#[derive(Clone, Copy, Debug, Default)]
struct Memory {
    /// Its state at its last event; `None` while it is down.
    state: Option<NodeState>,
    /// When it sent its last heartbeats, as long as it leads.
    heartbeats: Option<Micros>,
    /// The members whose alarms it knows.
    alarms: NodeSet,
    /// When it last checked its peers.
    probed: Micros,
    voters: NodeSet,
    learners: NodeSet,
    stopping: Stopping,
}

impl Journal {
    /// The last lines of a node, the oldest first.
    pub(crate) fn of(&self, node: u8) -> impl Iterator<Item = &LogLine> {
        let place = usize::from(node).saturating_sub(1);
        self.kept.get(place).into_iter().flat_map(|lines| lines.iter().map(Arc::as_ref))
    }

    /// Lines that servers write at an event. The certificates of the `expired` nodes are invalid.
    pub(crate) fn tell(
        &mut self,
        cluster: &Cluster,
        event: &Event,
        expired: NodeSet,
    ) -> Vec<Arc<LogLine>> {
        let (Some(node), Some(state)) = (event.node, event.state) else { return Vec::new() };
        let memory = self.memories.get_mut(usize::from(node.0).saturating_sub(1));
        // No server runs while a machine changes its data directory.
        let Some(memory) = memory.filter(|_| event.kind != EventKind::Mount) else {
            return Vec::new();
        };
        let is_exact = cluster.settings().edition.corrections().has_exact_words;
        let mut told = Told { cluster, event, node, state, is_exact, lines: Vec::new() };
        let before = memory.state.replace(state);
        if event.kind.is_death() {
            told.ended(memory, before);
        } else if let Some(before) = before {
            told.stopping(memory);
            told.elections(&before, &mut self.candidacies);
            told.members(memory);
            told.disk(&before);
            memory.heartbeats = told.heartbeats(memory.heartbeats);
            memory.alarms = told.alarms(memory.alarms);
            if event.kind == EventKind::Tick && event.at >= memory.probed + PROBE_INTERVAL {
                memory.probed = event.at;
                told.probe(expired);
            }
        } else {
            told.started(memory);
        }
        let lines: Vec<Arc<LogLine>> = told.lines.into_iter().map(Arc::new).collect();
        for line in &lines {
            if let Some(kept) = self.kept.get_mut(usize::from(line.node).saturating_sub(1)) {
                let kept = Arc::make_mut(kept);
                kept.push_back(Arc::clone(line));
                if kept.len() > KEPT {
                    kept.pop_front();
                }
            }
        }
        lines
    }
}

/// The lines of one event.
struct Told<'a> {
    cluster: &'a Cluster,
    event: &'a Event,
    node: NodeId,
    /// State of the node after the event.
    state: NodeState,
    /// Whether the lines have etcd's exact words.
    is_exact: bool,
    lines: Vec<LogLine>,
}

impl Told<'_> {
    /// What the server on any node says.
    fn at(&mut self, node: NodeId, level: &'static str, message: &str, fields: Vec<Field>) {
        let (node, at, message) = (node.0, self.event.at, message.to_owned());
        self.lines.push(LogLine { node, at, level, logger: None, message, fields });
    }

    /// What the server says.
    fn server(&mut self, level: &'static str, message: &str, fields: Vec<Field>) {
        self.at(self.node, level, message, fields);
    }

    /// What the protocol says.
    fn raft(&mut self, message: fmt::Arguments<'_>) {
        self.raft_with("info", message);
    }

    fn raft_with(&mut self, level: &'static str, message: fmt::Arguments<'_>) {
        let (node, at, message) = (self.node.0, self.event.at, fmt::format(message));
        self.lines.push(LogLine {
            node,
            at,
            level,
            logger: Some("raft"),
            message,
            fields: Vec::new(),
        });
    }

    /// The IDs that the server knows.
    fn ids(&self) -> Ids {
        self.cluster
            .node(self.node)
            .member()
            .map_or_else(|| self.cluster.ids(), sim::member::Member::ids)
    }

    /// ID of the member that the server means by a node, as etcd writes it.
    fn id(&self, node: NodeId) -> String {
        hex(if node == self.node { self.cluster.member_id(node) } else { self.ids().of(node) }.0)
    }

    /// Like [`Told::id`], with 0 for no member.
    fn id_or_zero(&self, node: Option<NodeId>) -> String {
        node.map_or_else(|| "0".to_owned(), |node| self.id(node))
    }

    /// A field with the ID of a member.
    fn member(&self, name: &'static str, node: NodeId) -> Field {
        (name, text(self.id(node)))
    }

    fn local(&self) -> Field {
        self.member("local-member-id", self.node)
    }

    /// A field with the ID of the cluster whose data a machine has.
    fn cluster_of(&self, name: &'static str, node: NodeId) -> Field {
        (name, text(hex(self.cluster.node(node).belonging().cluster.id())))
    }

    /// Whether a node runs, and both directions of the link to it work.
    fn reaches(&self, other: NodeId) -> bool {
        other != self.node && self.cluster.node(other).is_running() && !self.is_cut(other)
    }

    fn is_cut(&self, other: NodeId) -> bool {
        self.cluster.link(self.node, other).cut || self.cluster.link(other, self.node).cut
    }

    /// Whether a machine has the data of another cluster.
    fn is_foreign(&self, other: NodeId) -> bool {
        let of = |node| self.cluster.node(node).belonging().cluster;
        of(other) != of(self.node)
    }
}

fn hex(id: u64) -> String {
    format!("{id:x}")
}

fn text(value: impl Display) -> String {
    format!("\"{value}\"")
}

fn time(value: Micros) -> String {
    text(duration_text(value))
}

/// The list of a node's URLs with this port.
fn urls(node: NodeId, port: u16) -> String {
    format!("[\"http://{node}:{port}\"]")
}
