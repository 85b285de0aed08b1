//! The cluster: all simulated parts, and the loop that runs the events.

use member::raft_core::{Configuration, Delivery, MessageKind, NodeId, RoleKind, Term};
use member::{ClusterNumber, Micros};
use serde::{Deserialize, Serialize};

use crate::Chunks;
use crate::checker::Violation;
use crate::client::{CallId, Clients, HistoryRecord, LiveCall, Outcome};
use crate::hash;
use crate::link::Link;
use crate::network::{Flight, Network};
use crate::node::Node;
use crate::queue::{Item, Queue, Scheduled};
use crate::settings::Settings;
use crate::sharing::LatestSnapshot;
use crate::trace::{ConfigMark, Event, EventKind, MessageId, Seq};
use crate::volume::Lineage;

/// Simulated cluster: servers, links, disks, clocks, clients, and scheduled events.
///
/// A clone, or a copy saved and loaded through serde, continues exactly like the original.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Cluster {
    pub(crate) settings: Settings,
    pub(crate) now: Micros,
    seq: Seq,
    pub(crate) queue: Queue,
    pub(crate) nodes: Vec<Node>,
    pub(crate) network: Network,
    pub(crate) clients: Clients,
    /// Messages that have reached the end of a clogged link.
    pub(crate) clogged: Vec<Item>,
    /// Number of machines in use. A restore can leave some of `nodes` behind.
    pub(crate) machines: u8,
    /// All clusters of this run, by number.
    pub(crate) lineages: Vec<Lineage>,
    pub(crate) current: ClusterNumber,
    /// Length of the history at the first restore.
    pub(crate) restored_at: Option<u64>,
    violation: Option<Box<Violation>>,
    trace_hash: u64,
    /// Whether any rule that safety depends on was ever off.
    pub(crate) modified: bool,
    #[serde(skip)]
    pub(crate) latest_snapshot: LatestSnapshot,
}

impl Cluster {
    /// Creates a cluster whose nodes have all just started for the first time. That is event 0.
    ///
    /// # Panics
    /// If the settings are out of range: see [`Settings::check`].
    pub fn new(settings: Settings) -> Cluster {
        Cluster::with_timeouts(settings, u32::MAX)
    }

    /// Creates a cluster with fewer possible election timeouts. Each node draws one of `timeouts`
    /// values. The first is the one in the settings, and each further one is a tick longer. (etcd
    /// has no such setting: it has as many values as the election timeout has ticks.) With a single
    /// value, only the phases of the nodes' clocks differ. Nodes that are added later draw as in
    /// etcd.
    ///
    /// # Panics
    /// As [`Cluster::new`].
    pub fn with_timeouts(settings: Settings, timeouts: u32) -> Cluster {
        if let Err(error) = settings.check() {
            panic!("unusable settings: {error}");
        }
        let mut queue = Queue::default();
        let nodes = settings.node_ids();
        let nodes = nodes.map(|id| Node::new(&settings, id, timeouts, &mut queue)).collect();
        let mut cluster = Cluster {
            now: Micros(0),
            seq: Seq(0),
            queue,
            nodes,
            network: Network::new(&settings),
            clients: Clients::default(),
            clogged: Vec::new(),
            machines: settings.nodes,
            lineages: vec![Lineage::first(settings.nodes)],
            current: ClusterNumber(0),
            restored_at: None,
            violation: None,
            trace_hash: 0,
            modified: !settings.rules.all_safe(),
            latest_snapshot: LatestSnapshot::default(),
            settings,
        };
        let mut event = cluster.start_event();
        cluster.finish(&mut event);
        cluster
    }

    /// Event 0, which [`Cluster::new`] doesn't return.
    pub fn start_event(&self) -> Event {
        let mut event = Event::new(Seq(0), Micros(0), EventKind::Start);
        let voters = Configuration::of_voters(self.settings.node_ids());
        event.config = Some(ConfigMark::of(None, &voters));
        event
    }

    /// Current settings, including changes made since the start.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Virtual time, in microseconds since the start.
    pub fn now(&self) -> Micros {
        self.now
    }

    /// Number of the last event.
    pub fn seq(&self) -> Seq {
        self.seq
    }

    /// Time of the next event, if nobody interferes. `None` if a violation has stopped the run, or
    /// if no event is scheduled (all nodes are down and no client waits).
    pub fn next_at(&self) -> Option<Micros> {
        match self.violation() {
            Some(_) => None,
            None => self.queue.peek().map(|item| item.at),
        }
    }

    /// Runs the next scheduled event and returns it. Returns `None` in the same cases as
    /// [`Cluster::next_at`].
    pub fn step(&mut self) -> Option<Event> {
        if self.violation().is_some() {
            return None;
        }
        let Item { at, what, cause, .. } = self.queue.pop()?;
        assert!(at >= self.now, "time goes on");
        self.now = at;
        let mut event = self.begin(EventKind::Wake);
        event.cause = cause;
        match what {
            Scheduled::Tick { node, .. } => self.tick(node, &mut event),
            Scheduled::Expire { node, .. } => self.expire(node, &mut event),
            Scheduled::Arrive { slot, .. } => self.arrive(slot, &mut event),
            Scheduled::Synced { node, .. } => self.synced(node, &mut event),
            Scheduled::Gone { node, .. } => self.gone(node, &mut event),
            Scheduled::Tidied { node, .. } => self.unpark(node),
            Scheduled::Stopping { node, .. } => self.go_on_stopping(node, &mut event),
            Scheduled::SnapshotArrived { from, to } => {
                self.report_snapshot(from, to, Delivery::Delivered, &mut event);
            }
            Scheduled::SnapshotLost { from, to } => {
                self.report_snapshot(from, to, Delivery::Failed, &mut event);
            }
            Scheduled::Request { call, .. } => self.request(call, &mut event),
            Scheduled::Cancel { call, node, .. } => self.cancel_at(call, node, &mut event),
            Scheduled::Notify { call, .. } => self.notify(call, &mut event),
            Scheduled::Reply { call, .. } => self.reply(call, &mut event),
            Scheduled::HangUp { call, .. } => self.hang_up(call, &mut event),
            Scheduled::Retry { call, .. } => self.retry(call, &mut event),
            Scheduled::Timeout { call } => self.time_out(call, &mut event),
            Scheduled::Wake => {}
        }
        self.finish(&mut event);
        Some(event)
    }

    /// Schedules an event at which nothing happens ([`EventKind::Wake`]), so that the caller can
    /// act at an exact time. A time in the past means now.
    pub fn wake_at(&mut self, at: Micros) {
        self.queue.schedule(at.max(self.now), Scheduled::Wake, None);
    }

    /// Node with this ID.
    ///
    /// # Panics
    /// If there is no such node: see [`Cluster::node_count`].
    pub fn node(&self, id: NodeId) -> &Node {
        &self.nodes[usize::from(id.0) - 1]
    }

    /// All nodes, n1 first.
    pub fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().take(usize::from(self.machines))
    }

    /// Directed link between two nodes.
    ///
    /// # Panics
    /// If there is no such node.
    pub fn link(&self, from: NodeId, to: NodeId) -> &Link {
        self.network.link(from, to)
    }

    /// All directed links between two different nodes.
    pub fn links(&self) -> impl Iterator<Item = &Link> {
        self.network.links().filter(|link| link.from.0.max(link.to.0) <= self.machines)
    }

    /// All messages in flight, in no particular order.
    pub fn flights(&self) -> impl Iterator<Item = &Flight> {
        self.network.flights()
    }

    /// Message in flight with this ID.
    pub fn flight(&self, id: MessageId) -> Option<&Flight> {
        self.network.find(id).map(|(_, flight)| flight)
    }

    /// Oldest message of a kind in flight on a link.
    pub fn oldest_flight(&self, kind: MessageKind, from: NodeId, to: NodeId) -> Option<&Flight> {
        let on_link = self.flights().filter(|flight| {
            flight.from == from && flight.to == to && flight.message.kind() == kind
        });
        on_link.min_by_key(|flight| flight.id)
    }

    /// Current leader: the running node that leads in the highest term of all running nodes and has
    /// open links, both ways, to a quorum of running voters.
    pub fn leader(&self) -> Option<NodeId> {
        let mut term = Term(0);
        let mut leader = None;
        for node in self.peers().filter(|node| node.is_running()) {
            let Some(raft) = node.member().map(|member| member.raft()) else { continue };
            let leads = raft.role_kind() == RoleKind::Leader;
            if raft.term() > term {
                term = raft.term();
                leader = None;
            }
            if leads && raft.term() == term {
                leader = Some(node.id());
            }
        }
        leader.filter(|leader| self.reaches_quorum(*leader))
    }

    /// Running node with the lowest number that is not the leader.
    pub fn follower(&self) -> Option<NodeId> {
        let leader = self.leader();
        let mut running = self.peers().filter(|node| node.is_running()).map(Node::id);
        running.find(|id| Some(*id) != leader)
    }

    /// Whether a running node has open links, both ways, to a quorum of running voters, including
    /// itself. In a joint configuration, to a quorum of both halves.
    pub fn reaches_quorum(&self, id: NodeId) -> bool {
        let Some(member) = self.node(id).member() else { return false };
        let reached = |&voter: &NodeId| {
            let known = self.has_node(voter) && self.is_meant(id, voter);
            let open = || self.link(id, voter).is_open() && self.link(voter, id).is_open();
            known && self.node(voter).is_running() && (voter == id || open())
        };
        let config = member.raft().configuration();
        [config.voters, config.outgoing]
            .into_iter()
            .all(|half| half.is_empty() || half.iter().filter(reached).count() * 2 > half.len())
    }

    /// How long a node's disk takes to save a write.
    pub fn sync_latency(&self, id: NodeId) -> Micros {
        self.node(id).sync_latency.unwrap_or(self.settings.sync_latency)
    }

    /// Whether servers do nothing else while their disks save something.
    pub(crate) fn waits_for_disk(&self) -> bool {
        self.settings.etcd.ways().waits_for_disk
    }

    /// Outcome of a finished call.
    pub fn outcome(&self, call: CallId) -> Option<&Outcome> {
        self.clients.outcome(call)
    }

    /// Calls that have not ended, oldest first.
    pub fn live_calls(&self) -> impl Iterator<Item = &LiveCall> {
        self.clients.live.iter()
    }

    /// Call with this ID, if it has not ended.
    pub fn live_call(&self, call: CallId) -> Option<&LiveCall> {
        self.clients.find(call)
    }

    /// History of all calls, messages to watchers, and outcomes, in order.
    pub fn history(&self) -> &Chunks<HistoryRecord> {
        self.clients.history()
    }

    /// Safety property that the last event broke.
    pub fn violation(&self) -> Option<&Violation> {
        self.violation.as_deref()
    }

    /// Goes on after a violation. From now on, only a wrong answer to a client stops the run.
    pub fn proceed(&mut self) {
        self.violation = None;
        self.lineages.iter_mut().for_each(|lineage| lineage.checkers.check_only_answers());
    }

    /// Whether a rule that safety depends on is or was off, so that the run doesn't show real Raft.
    pub fn is_modified(&self) -> bool {
        self.modified
    }

    /// Hash of all events so far. The same settings and actions give the same hash on any machine.
    pub fn trace_hash(&self) -> u64 {
        self.trace_hash
    }

    pub(crate) fn node_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.nodes[usize::from(id.0) - 1]
    }

    /// Creates a new event at the current time.
    pub(crate) fn begin(&mut self, kind: EventKind) -> Event {
        self.seq = Seq(self.seq.0 + 1);
        Event::new(self.seq, self.now, kind)
    }

    /// Completes an event: checks and hashes it, and prepares the queue for the next one.
    pub(crate) fn finish(&mut self, event: &mut Event) {
        if let Some(node) = event.node {
            event.cluster = self.node(node).belonging.cluster;
        }
        self.trace_hash = hash::event(self.trace_hash, event);
        for (number, Lineage { checkers, .. }) in (0..).zip(&mut self.lineages) {
            if event.cluster.0 == number {
                checkers.observe(event);
                if let Some(violation) = checkers.violation() {
                    self.violation.get_or_insert_with(|| Box::new(violation.clone()));
                }
            } else {
                checkers.overhear(event);
            }
        }
        if event.kind == EventKind::Command || event.config.is_some() || is_start_or_end(event) {
            self.note_connections(event);
        }
        self.settle();
    }

    /// Removes entries from the head of the queue that are stale or have to wait, so that the head
    /// is always the next event.
    fn settle(&mut self) {
        while let Some(item) = self.queue.peek() {
            match self.prospect(item) {
                Prospect::Happens => return,
                Prospect::Stale => {
                    self.queue.pop();
                }
                Prospect::WaitsAt(node) => {
                    let item = self.queue.pop();
                    self.node_mut(node).parked.extend(item);
                }
                Prospect::WaitsOnLink => {
                    let item = self.queue.pop();
                    self.clogged.extend(item);
                }
            }
        }
    }

    fn prospect(&self, item: &Item) -> Prospect {
        let happens_if = |valid| if valid { Prospect::Happens } else { Prospect::Stale };
        match item.what {
            Scheduled::Tick { node, token } if self.node(node).is_tick(token) => {
                self.unless_busy(node, item.at)
            }
            Scheduled::Expire { node, token } if self.node(node).is_deadline(token) => {
                self.unless_busy(node, item.at)
            }
            Scheduled::Tick { .. } | Scheduled::Expire { .. } => Prospect::Stale,
            Scheduled::Arrive { slot, token } => match self.network.flight(slot, token) {
                None => Prospect::Stale,
                Some(flight) if flight.is_lost() => Prospect::Happens,
                Some(flight) if self.link(flight.from, flight.to).clogged => Prospect::WaitsOnLink,
                Some(flight) => self.unless_busy(flight.to, item.at),
            },
            Scheduled::SnapshotArrived { from, .. } | Scheduled::SnapshotLost { from, .. } => {
                if self.node(from).is_crashed() {
                    Prospect::Stale
                } else {
                    self.unless_busy(from, item.at)
                }
            }
            Scheduled::Synced { node, token }
            | Scheduled::Tidied { node, token }
            | Scheduled::Stopping { node, token }
                if self.node(node).life == token =>
            {
                self.unless_paused(node)
            }
            Scheduled::Gone { node, token } | Scheduled::Cancel { node, token, .. }
                if self.node(node).life == token =>
            {
                self.unless_busy(node, item.at)
            }
            Scheduled::Synced { .. }
            | Scheduled::Tidied { .. }
            | Scheduled::Stopping { .. }
            | Scheduled::Gone { .. }
            | Scheduled::Cancel { .. } => Prospect::Stale,
            Scheduled::Request { call, attempt } => match self.clients.find(call) {
                Some(call) if call.attempt == attempt => match call.node() {
                    // What needs no other server is answered while the disk is at work.
                    Some(node)
                        if call.request.is_for_learners()
                            && !self.node(node).disk.is_tidied(item.at) =>
                    {
                        self.unless_paused(node)
                    }
                    Some(node) => self.unless_busy(node, item.at),
                    None => Prospect::Stale,
                },
                _ => Prospect::Stale,
            },
            Scheduled::Notify { call, attempt }
            | Scheduled::Reply { call, attempt }
            | Scheduled::HangUp { call, attempt }
            | Scheduled::Retry { call, attempt } => happens_if(self.clients.is_at(call, attempt)),
            Scheduled::Timeout { call } => happens_if(self.clients.find(call).is_some()),
            Scheduled::Wake => Prospect::Happens,
        }
    }

    /// As [`Cluster::unless_paused`], and a server that waits for its disk does nothing else.
    fn unless_busy(&self, node: NodeId, at: Micros) -> Prospect {
        if self.waits_for_disk() && self.node(node).disk.is_busy(at) {
            return Prospect::WaitsAt(node);
        }
        self.unless_paused(node)
    }

    fn unless_paused(&self, node: NodeId) -> Prospect {
        match self.node(node).condition() {
            crate::node::Condition::Paused => Prospect::WaitsAt(node),
            crate::node::Condition::Running | crate::node::Condition::Crashed => Prospect::Happens,
        }
    }
}

/// Whether a process started or ended.
fn is_start_or_end(event: &Event) -> bool {
    event.kind.is_death() || event.kind == EventKind::Restart
}

/// What to do with the entry at the head of the queue.
enum Prospect {
    /// It is the next event.
    Happens,
    /// It has become invalid since it was scheduled.
    Stale,
    /// It waits until a paused node is resumed, or a disk has saved what it is saving.
    WaitsAt(NodeId),
    /// It waits until its link is unclogged.
    WaitsOnLink,
}
