//! What etcd writes to its own log, so that readers recognise it on a real machine: elections, lost
//! connections, slow disks, snapshots, members.
//!
//! The lines are those of a real server, without the field `caller`, which names a line of its source.
//! Virtual time starts on 1 January 1970.

use std::collections::VecDeque;
use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use sim::member::raft_core::{MessageKind, NodeId, RoleKind};
use sim::member::{MemberId, Micros};
use sim::{
    Cluster, ConfigMark, Event, EventKind, NODES_MAX, NodeState, SnapshotKind, duration_text,
};

/// Number of lines that are kept of each node.
const KEPT: usize = 200;
/// Time after which etcd complains about its disk.
const SLOW_SYNC: Micros = Micros(1_000_000);
/// Time between two complaints about a peer that doesn't answer.
const PROBE_INTERVAL: Micros = Micros(5_000_000);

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
    /// Further fields, with their values as JSON.
    fields: Vec<(&'static str, String)>,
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
    before: [Option<NodeState>; NODES_MAX as usize],
    /// When each node sent its last heartbeats, as long as it leads.
    heartbeats: [Option<Micros>; NODES_MAX as usize],
    /// Whether each node has raised an alarm because its store is full.
    full: [bool; NODES_MAX as usize],
    /// When each node last checked its peers.
    probed: [Micros; NODES_MAX as usize],
}

impl Journal {
    /// The last lines of a node, the oldest first.
    pub(crate) fn of(&self, node: u8) -> impl Iterator<Item = &LogLine> {
        let place = usize::from(node).saturating_sub(1);
        self.kept.get(place).into_iter().flat_map(|lines| lines.iter().map(Arc::as_ref))
    }

    /// Lines that servers write at an event.
    pub(crate) fn tell(&mut self, cluster: &Cluster, event: &Event) -> Vec<Arc<LogLine>> {
        let (Some(node), Some(state)) = (event.node, event.state) else { return Vec::new() };
        let place = usize::from(node.0).saturating_sub(1);
        let Some(slot) = self.before.get_mut(place) else { return Vec::new() };
        let before = slot.replace(state);
        let mut told = Told { node, at: event.at, lines: Vec::new() };
        if event.kind.is_death() {
            *slot = None;
            told.died(cluster);
        } else if let Some(before) = before {
            told.elections(event, &before, &state);
            told.disk(cluster, event, &before, &state);
            let last = self.heartbeats.get_mut(place);
            if let Some(last) = last {
                *last = told.heartbeats(cluster, event, &state, *last);
            }
            if let Some(full) = self.full.get_mut(place) {
                *full = told.alarm(cluster, *full);
            }
            if let Some(probed) = self.probed.get_mut(place)
                && event.kind == EventKind::Tick
                && event.at.0 >= probed.0 + PROBE_INTERVAL.0
            {
                *probed = event.at;
                told.probe(cluster);
            }
        } else {
            told.started(cluster, event, &state);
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
struct Told {
    node: NodeId,
    at: Micros,
    lines: Vec<LogLine>,
}

impl Told {
    fn add(
        &mut self,
        level: &'static str,
        logger: Option<&'static str>,
        message: String,
        fields: Vec<(&'static str, String)>,
    ) {
        let (node, at) = (self.node.0, self.at);
        self.lines.push(LogLine { node, at, level, logger, message, fields });
    }

    /// What the protocol says.
    fn raft(&mut self, message: fmt::Arguments<'_>) {
        self.add("info", Some("raft"), fmt::format(message), Vec::new());
    }

    /// What the server says.
    fn server(&mut self, level: &'static str, message: &str, fields: Vec<(&'static str, String)>) {
        self.add(level, None, message.to_owned(), fields);
    }

    fn started(&mut self, cluster: &Cluster, event: &Event, state: &NodeState) {
        let version = cluster.settings().etcd.ways().version;
        let fields =
            vec![("local-member-id", text(id(self.node))), ("local-server-version", text(version))];
        self.server("info", "starting etcd server", fields);
        let (own, term) = (id(self.node), state.term);
        self.raft(format_args!("{own} became follower at term {term}"));
        if event.kind == EventKind::Restart {
            for other in others(cluster, self.node) {
                let at_other = Told { node: other, at: self.at, lines: Vec::new() };
                let lines = at_other.peer(self.node, "info", "peer became active");
                self.lines.extend(lines);
            }
        }
    }

    /// What the others notice when a process ends.
    fn died(&mut self, cluster: &Cluster) {
        for other in others(cluster, self.node) {
            let message = "peer became inactive (message send to peer failed)";
            let at_other = Told { node: other, at: self.at, lines: Vec::new() };
            self.lines.extend(at_other.peer(self.node, "warn", message));
        }
    }

    /// Names the members that don't answer. An answer needs both directions of a link.
    fn probe(&mut self, cluster: &Cluster) {
        let own = self.node;
        let configuration = cluster.configuration();
        for peer in configuration.voters.iter().chain(configuration.learners) {
            if peer != own && others(cluster, own).all(|other| other != peer) {
                let is_cut = cluster.link(own, peer).cut || cluster.link(peer, own).cut;
                let mut fields = vec![
                    ("round-tripper-name", text("ROUND_TRIPPER_RAFT_MESSAGE")),
                    ("remote-peer-id", text(id(peer))),
                ];
                // A paused server accepts connections, and etcd then names no error.
                if is_cut || cluster.node(peer).member().is_none() {
                    let why = if is_cut { "i/o timeout" } else { "connect: connection refused" };
                    fields.push(("error", text(format!("dial tcp {peer}:2380: {why}"))));
                }
                self.server("warn", "prober detected unhealthy status", fields);
            }
        }
    }

    fn peer(mut self, peer: NodeId, level: &'static str, message: &str) -> Vec<LogLine> {
        self.server(level, message, vec![("peer-id", text(id(peer)))]);
        self.lines
    }

    fn elections(&mut self, event: &Event, before: &NodeState, state: &NodeState) {
        let (own, term) = (id(self.node), state.term);
        let asks = |kind| event.sent.iter().filter(move |sent| sent.kind == kind);
        let role = |state: &NodeState, role| state.role == Some(role);
        if asks(MessageKind::PreVote).next().is_some() {
            self.raft(format_args!("{own} is starting a new election at term {term}"));
            self.raft(format_args!("{own} became pre-candidate at term {term}"));
        }
        if role(state, RoleKind::Candidate) && state.term > before.term {
            self.raft(format_args!("{own} became candidate at term {term}"));
        }
        for sent in &event.sent {
            let name = match sent.kind {
                MessageKind::PreVote => "MsgPreVote",
                MessageKind::RequestVote => "MsgVote",
                _ => continue,
            };
            let (log_term, index) = (state.last_term, state.last_index);
            self.raft(format_args!(
                "{own} [logterm: {log_term}, index: {index}] sent {name} request to {} at term {term}",
                id(sent.to)
            ));
        }
        if role(state, RoleKind::Leader) && !role(before, RoleKind::Leader) {
            self.raft(format_args!("{own} became leader at term {term}"));
        }
        let follows_anew = !role(before, RoleKind::Follower) || state.term > before.term;
        if role(state, RoleKind::Follower) && follows_anew {
            if role(before, RoleKind::Leader) && state.term == before.term {
                let message = format!("{own} stepped down to follower since quorum is not active");
                self.add("warn", Some("raft"), message, Vec::new());
            }
            self.raft(format_args!("{own} became follower at term {term}"));
        }
        for sent in &event.sent {
            let name = match sent.kind {
                MessageKind::PreVoteReply => "MsgPreVote",
                MessageKind::RequestVoteReply => "MsgVote",
                _ => continue,
            };
            let does = if sent.reject == Some(true) { "rejected" } else { "cast" };
            let from = if does == "cast" { "for" } else { "from" };
            self.raft(format_args!("{own} {does} {name} {from} {} at term {term}", id(sent.to)));
        }
        match (before.leader, state.leader) {
            (old, new) if old == new => {}
            (None, Some(new)) => {
                self.raft(format_args!(
                    "raft.node: {own} elected leader {} at term {term}",
                    id(new)
                ));
            }
            (Some(old), None) => {
                self.raft(format_args!("raft.node: {own} lost leader {} at term {term}", id(old)));
            }
            (old, new) => {
                let (old, new) = (old.map_or("0".to_owned(), id), new.map_or("0".to_owned(), id));
                self.raft(format_args!(
                    "raft.node: {own} changed leader from {old} to {new} at term {term}"
                ));
            }
        }
        if let Some(config) = &event.config {
            self.raft(format_args!("{own} switched to configuration {}", configuration(config)));
        }
    }

    fn disk(&mut self, cluster: &Cluster, event: &Event, before: &NodeState, state: &NodeState) {
        let took = cluster.sync_latency(self.node);
        let has_saved = event.kind == EventKind::Persist && state.durable > before.durable;
        if has_saved && took > SLOW_SYNC {
            let fields = vec![("took", time(took)), ("expected-duration", time(SLOW_SYNC))];
            self.server("warn", "slow fdatasync", fields);
        }
        if let Some(snapshot) = event.snapshot.filter(|it| it.kind == SnapshotKind::Taken) {
            let fields = vec![("snapshot-index", snapshot.index.to_string())];
            self.server("info", "saved snapshot to disk", fields);
        }
    }

    /// Says when a store is full. Returns whether it is.
    fn alarm(&mut self, cluster: &Cluster, was_full: bool) -> bool {
        let member = cluster.node(self.node).member();
        let is_full = member.is_some_and(|member| member.alarms().contains(&self.node));
        if is_full && !was_full {
            let quota = cluster.settings().quota_bytes.to_string();
            let fields = vec![("quota-size-bytes", quota), ("error", text("etcdserver: no space"))];
            self.server("warn", "message exceeded backend quota; raising alarm", fields);
        }
        is_full
    }

    /// Complains about heartbeats that are late. Returns when the last ones were sent.
    fn heartbeats(
        &mut self,
        cluster: &Cluster,
        event: &Event,
        state: &NodeState,
        last: Option<Micros>,
    ) -> Option<Micros> {
        if state.role != Some(RoleKind::Leader) {
            return None;
        }
        let mut beats = event.sent.iter().filter(|sent| sent.kind == MessageKind::Heartbeat);
        let Some(first) = beats.next() else { return last };
        let interval = cluster.settings().heartbeat;
        let expected = Micros(2 * interval.0);
        let late = last.map_or(0, |last| (self.at.0 - last.0).saturating_sub(expected.0));
        if late > 0 {
            for to in std::iter::once(first).chain(beats).map(|sent| sent.to) {
                let fields = vec![
                    ("to", text(id(to))),
                    ("heartbeat-interval", time(interval)),
                    ("expected-duration", time(expected)),
                    ("exceeded-duration", time(Micros(late))),
                ];
                let message = "leader failed to send out heartbeat on time; took too long, leader is \
                               overloaded likely from slow disk";
                self.server("warn", message, fields);
            }
        }
        Some(self.at)
    }
}

/// A node's ID as etcd writes it.
fn id(node: NodeId) -> String {
    format!("{:x}", MemberId::of(node).0)
}

fn text(value: impl Display) -> String {
    format!("\"{value}\"")
}

fn time(value: Micros) -> String {
    text(duration_text(value))
}

/// Running members that are connected to a node.
fn others(cluster: &Cluster, node: NodeId) -> impl Iterator<Item = NodeId> {
    let is_open =
        move |other: &NodeId| !cluster.link(node, *other).cut && !cluster.link(*other, node).cut;
    let running = cluster.members().filter(|other| other.is_running()).map(sim::Node::id);
    running.filter(move |other| *other != node).filter(is_open)
}

fn configuration(config: &ConfigMark) -> String {
    let names = |nodes: &[NodeId]| {
        let mut ids: Vec<u64> = nodes.iter().map(|node| MemberId::of(*node).0).collect();
        sim::sort(&mut ids);
        ids.iter().map(|id| format!("{id:x}")).collect::<Vec<_>>().join(" ")
    };
    let mut text = format!("voters=({})", names(&config.voters));
    if !config.learners.is_empty() {
        text.push_str(&format!(" learners=({})", names(&config.learners)));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::{Opening, Session};

    fn log(setup: &str, node: u8) -> String {
        let setup = setup.to_owned();
        let session = Session::new(Opening { setup, ..Opening::default() }).expect("a good set-up");
        session.views().log(node).map(|line| format!("{line}\n")).collect()
    }

    #[test]
    fn tells_of_a_full_store() {
        let setup = "set quota-backend-bytes 24000\nuntil leader\n\
                     repeat 100 etcdctl --endpoints=n2 put key a-value-that-takes-some-room";
        let line = "\"msg\":\"message exceeded backend quota; raising alarm\",\
                    \"quota-size-bytes\":24000,\"error\":\"etcdserver: no space\"}";
        assert_eq!(log(setup, 2).matches(line).count(), 1, "{}", log(setup, 2));
        assert_eq!(log(setup, 1).matches(line).count(), 0);
    }

    #[test]
    fn names_a_peer_that_does_not_answer() {
        let named = |fault: &str, node: u8, peer: u8| {
            let field = format!("\"remote-peer-id\":\"{}\"", id(NodeId(peer)));
            log(&format!("until leader\n{fault}\nadvance 10s"), node).matches(&field).count()
        };
        let pairs = [(3, 1), (1, 3), (3, 2), (2, 1)];
        assert_eq!(pairs.map(|(node, peer)| named("cut n1 -> n3", node, peer)), [2, 2, 0, 0]);
        assert_eq!(named("crash n2", 1, 2), 2);
        let told = log("until leader\ncrash n2\ncut n1 n3\nadvance 6s", 1);
        assert!(told.contains("n2:2380: connect: connection refused"), "{told}");
        assert!(told.contains("n3:2380: i/o timeout"), "{told}");
        let unstarted = "advance 6s\netcdctl member add n4 --peer-urls=http://n4:2380";
        assert_eq!(named(unstarted, 1, 4), 2);
    }

    #[test]
    fn times_are_dates() {
        assert_eq!(timestamp(Micros(2_480_000)), "1970-01-01T00:00:02.480000Z");
        assert_eq!(
            timestamp(Micros(32 * 86_400_000_000 + 3_661_000_001)),
            "1970-02-02T01:01:01.000001Z"
        );
    }

    /// The messages of an election as real servers have them.
    #[test]
    fn tells_of_an_election() {
        let crashed =
            "until leader\ntransfer n1\nuntil leader is n1\nadvance 1s\ncrash n1\nuntil leader";
        let all = [log(crashed, 2), log(crashed, 3)].concat();
        let (n1, n2, n3) = (id(NodeId(1)), id(NodeId(2)), id(NodeId(3)));
        let (winner, other) = if all.contains(&format!("{n2} became leader at term 3")) {
            (n2, n3)
        } else {
            (n3, n2)
        };
        for part in [
            format!(
                r#""msg":"peer became inactive (message send to peer failed)","peer-id":"{n1}""#
            ),
            format!(r#""logger":"raft","msg":"{winner} is starting a new election at term 2""#),
            format!("{winner} became pre-candidate at term 2"),
            format!("raft.node: {winner} lost leader {n1} at term 2"),
            format!("{winner} became candidate at term 3"),
            format!("{other} cast MsgVote for {winner} at term 3"),
            format!("{winner} became leader at term 3"),
            format!("raft.node: {winner} elected leader {winner} at term 3"),
        ] {
            assert!(all.contains(&part), "{part} is missing in\n{all}");
        }
    }

    #[test]
    fn tells_of_a_slow_disk() {
        let slow = "until leader\ntransfer n1\nuntil leader is n1 for 1s\nset sync-latency n1 1500ms\n\
                    etcdctl put a 1\nadvance 5s";
        let told = log(slow, 1);
        assert!(
            told.contains(r#""msg":"slow fdatasync","took":"1.5s","expected-duration":"1s"}"#),
            "{told}"
        );
        assert!(told.contains("leader failed to send out heartbeat on time"), "{told}");
        assert!(!log("until leader\nadvance 30s", 1).contains("warn"), "all is well");
    }
}
