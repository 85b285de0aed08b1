//! Counts how often each fault took effect, based on events rather than on the commands issued.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use sim::member::raft_core::{Index, MessageKind, NodeId, RoleKind};
use sim::member::{Consistency, LeaseRequest, MaintenanceRequest, Request};
use sim::{
    CallId, Certificates, Cluster, ConfigMark, Event, EventKind, HistoryRecord, MessageId,
    NodeState, Outcome, SnapshotKind,
};

macro_rules! strikes {
    ($($name:ident: $label:literal, $counted:literal;)*) => {
        /// A fault or an operation that a campaign must cover.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Strike {
            $(#[doc = $counted] $name,)*
        }

        impl Strike {
            /// All variants, in table order.
            pub const ALL: &[Strike] = &[$(Strike::$name,)*];

            /// Row label in the table.
            pub fn label(self) -> &'static str {
                match self { $(Strike::$name => $label,)* }
            }

            /// Description of what the row counts.
            pub fn counted(self) -> &'static str {
                match self { $(Strike::$name => $counted,)* }
            }
        }
    };
}

strikes! {
    Loss: "loss", "messages that died by chance on an open link";
    Duplication: "duplication", "copies made by the network that arrived";
    Reordering: "reordering", "messages that arrived after a later one of their link";
    Delay: "delay", "messages that flew for longer than a heartbeat on an open link";
    Symmetric: "symmetric partition", "messages lost to cuts while two groups were apart";
    Asymmetric: "asymmetric partition", "messages lost while several links were cut one way";
    OneWay: "one-way cut", "messages lost while one link was cut one way";
    Bridge: "bridging partition", "messages lost to cuts while all nodes were joined over others";
    ManyWays: "multi-way partition", "messages lost to cuts while three or more groups were apart";
    Clog: "clog", "messages that a clogged link held back";
    Crash: "crash", "processes that died";
    LostTail: "crash, tail lost", "… and lost entries that were not synced";
    TornTail: "crash, tail torn", "… and kept a part of a write";
    Pause: "pause", "processes that were frozen";
    Clock: "clock skew", "ticks of clocks that ran too fast or too slow";
    SlowDisk: "slow disk", "writes that a slow disk has saved";
    Destroyed: "machine destroyed", "machines that never came back";
    Replaced: "machine replaced", "members started after a destroyed one was removed";
    Transfer: "leadership transfer", "TimeoutNow messages that arrived";
    Compaction: "compaction", "snapshots taken";
    Snapshot: "snapshot installed", "snapshots that replaced a follower's log";
    Drop: "message dropped", "single messages lost by hand";
    Late: "message delayed", "single messages delayed by hand";
    Copy: "message doubled", "single messages doubled by hand";
    Elected: "elections won", "leaders that came to power";
    VoterAdded: "voter added", "configurations with one voter more";
    LearnerAdded: "learner added", "configurations with one learner more";
    Promoted: "learner promoted", "configurations in which a learner became a voter";
    VoterRemoved: "voter removed", "configurations with one voter less";
    LeaderRemoved: "leader removed", "leaders that applied their own removal";
    Joined: "member started", "processes of added members that started for the first time";
    Parted: "removed member ended", "processes that learnt of their removal and ended";
    Put: "put", "acknowledged";
    Delete: "delete", "acknowledged";
    Get: "linearizable get", "answered";
    Stale: "serializable get", "answered";
    MemberAsked: "member …", "answered: add, remove, promote, list";
    Txn: "transaction", "answered";
    Leased: "lease granted", "acknowledged";
    LeaseAsked: "lease …", "answered: revoke, keep-alive, timetolive, list";
    Compacted: "compaction of the store", "acknowledged";
    Watched: "events watched", "changes that watchers were told of";
    WatchResumed: "watch, elsewhere", "watchers that went on at a server after theirs was lost";
    WatchEnded: "watch, compacted", "watchers that were told that compaction had overtaken them";
    Tidied: "defragmentation", "servers that stood still to tidy up their files";
    Looked: "look at a server", "answered: hashkv, alarm list";
    Saved: "backup", "saved";
    Restored: "backup restored", "new clusters that had exactly the keys of a backup";
    Admitted: "certificate shown", "calls answered by servers that ask for a certificate";
    Barred: "certificate refused", "calls that no server answered: the certificate was missing or expired";
    UnknownWrite: "write, unknown", "writes whose client never learnt their outcome";
    Failed: "call, failed", "calls that failed";
}

impl Strike {
    /// Whether this can occur in a cluster of `nodes` nodes.
    fn is_possible(self, nodes: u8) -> bool {
        match self {
            Strike::Loss
            | Strike::Duplication
            | Strike::Reordering
            | Strike::Delay
            | Strike::Symmetric
            | Strike::OneWay
            | Strike::Clog
            | Strike::Transfer
            | Strike::Snapshot
            | Strike::Drop
            | Strike::Late
            | Strike::Copy => nodes >= 2,
            Strike::Asymmetric
            | Strike::Bridge
            | Strike::ManyWays
            | Strike::Destroyed
            | Strike::Replaced => nodes >= 3,
            Strike::Crash
            | Strike::LostTail
            | Strike::TornTail
            | Strike::Pause
            | Strike::Clock
            | Strike::SlowDisk
            | Strike::Compaction
            | Strike::Elected
            | Strike::VoterAdded
            | Strike::LearnerAdded
            | Strike::Promoted
            | Strike::VoterRemoved
            | Strike::LeaderRemoved
            | Strike::Joined
            | Strike::Parted
            | Strike::MemberAsked
            | Strike::Put
            | Strike::Delete
            | Strike::Get
            | Strike::Stale
            | Strike::Txn
            | Strike::Leased
            | Strike::LeaseAsked
            | Strike::Compacted
            | Strike::Watched
            | Strike::WatchResumed
            | Strike::WatchEnded
            | Strike::Tidied
            | Strike::Looked
            | Strike::Saved
            | Strike::Restored
            | Strike::Admitted
            | Strike::Barred
            | Strike::UnknownWrite
            | Strike::Failed => true,
        }
    }
}

/// Number of occurrences of each fault and operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally(BTreeMap<Strike, u64>);

impl Tally {
    /// Number of times that `strike` occurred.
    pub fn of(&self, strike: Strike) -> u64 {
        self.0.get(&strike).copied().unwrap_or(0)
    }

    /// Faults and operations that never occurred, although they are possible with `nodes` nodes.
    pub fn never(&self, nodes: u8) -> Vec<Strike> {
        let possible = Strike::ALL.iter().filter(|strike| strike.is_possible(nodes));
        possible.filter(|strike| self.of(**strike) == 0).copied().collect()
    }

    pub(super) fn add(&mut self, strike: Strike, times: u64) {
        *self.0.entry(strike).or_default() += times;
    }

    pub(super) fn merge(&mut self, other: &Tally) {
        other.0.iter().for_each(|(strike, times)| self.add(*strike, *times));
    }

    /// Counts client calls by kind and outcome.
    pub(super) fn count_calls(&mut self, cluster: &Cluster) {
        let mut requests = BTreeMap::new();
        let mut watching = BTreeSet::new();
        for record in cluster.history().iter() {
            match record {
                HistoryRecord::Call { call, request, .. } => drop(requests.insert(call, request)),
                HistoryRecord::Told { call, response, .. } => {
                    self.add(Strike::Watched, response.events.len() as u64);
                    if response.created && !watching.insert(*call) {
                        self.add(Strike::WatchResumed, 1);
                    }
                }
                HistoryRecord::Return { call, outcome, .. } => {
                    let Some(request) = requests.remove(call) else { continue };
                    self.add(call_strike(request, outcome), 1);
                }
            }
        }
    }
}

fn call_strike(request: &Request, outcome: &Outcome) -> Strike {
    match (outcome, request) {
        (Outcome::Failed(_), _) => Strike::Failed,
        (Outcome::Unknown(_), _) => Strike::UnknownWrite,
        (Outcome::Ok { .. }, Request::Put(_)) => Strike::Put,
        (Outcome::Ok { .. }, Request::DeleteRange(_)) => Strike::Delete,
        (Outcome::Ok { .. }, Request::Range { consistency, .. }) => match consistency {
            Consistency::Linearizable => Strike::Get,
            Consistency::Serializable => Strike::Stale,
        },
        (Outcome::Ok { .. }, Request::Txn(_)) => Strike::Txn,
        (Outcome::Ok { .. }, Request::Lease(LeaseRequest::Grant(_))) => Strike::Leased,
        (Outcome::Ok { .. }, Request::Lease(_)) => Strike::LeaseAsked,
        (Outcome::Ok { .. }, Request::Compact(_)) => Strike::Compacted,
        (Outcome::Ok { .. }, Request::Watch { .. }) => Strike::WatchEnded,
        (Outcome::Ok { .. }, Request::Maintenance(MaintenanceRequest::Defragment)) => {
            Strike::Tidied
        }
        (Outcome::Ok { .. }, Request::Maintenance(MaintenanceRequest::Snapshot)) => Strike::Saved,
        (Outcome::Ok { .. }, Request::Maintenance(_) | Request::Auth(_)) => Strike::Looked,
        (Outcome::Ok { .. }, Request::Member(_)) => Strike::MemberAsked,
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for strike in Strike::ALL {
            let (label, times, counted) = (strike.label(), self.of(*strike), strike.counted());
            writeln!(f, "{label:<22}{times:>12}  {counted}")?;
        }
        Ok(())
    }
}

/// Updates a tally from the events of a run.
pub(super) struct Observer {
    pub(super) tally: Tally,
    heartbeat_micros: u64,
    nodes: Vec<NodeState>,
    in_flight: BTreeMap<MessageId, InFlight>,
    /// The newest message that has arrived on each link.
    newest: BTreeMap<(NodeId, NodeId), MessageId>,
    skewed: BTreeSet<NodeId>,
    /// Nodes whose disk sync takes longer than a heartbeat.
    slow: BTreeSet<NodeId>,
    cut: Option<Strike>,
    /// The latest configuration, and the applied index of the node that reported it.
    config: (Index, ConfigMark),
    held: BTreeSet<MessageId>,
    /// Calls to servers that require certificates, and whether each had a valid one.
    certified: BTreeMap<CallId, bool>,
    /// Number of machines destroyed so far. `replaced` counts those with a replacement.
    destroyed: u64,
    replaced: u64,
}

/// A message in flight.
struct InFlight {
    from: NodeId,
    to: NodeId,
    kind: MessageKind,
    sent_at: u64,
    is_copy: bool,
}

impl Observer {
    pub(super) fn new(cluster: &Cluster) -> Observer {
        let first = cluster.start_event().config.map(|config| *config).unwrap_or_default();
        Observer {
            tally: Tally::default(),
            heartbeat_micros: cluster.settings().heartbeat.0,
            nodes: cluster.nodes().map(|node| *node.state()).collect(),
            in_flight: BTreeMap::new(),
            newest: BTreeMap::new(),
            skewed: BTreeSet::new(),
            slow: BTreeSet::new(),
            cut: None,
            config: (Index(0), first),
            held: BTreeSet::new(),
            certified: BTreeMap::new(),
            destroyed: 0,
            replaced: 0,
        }
    }

    /// Counts the effects of one event.
    pub(super) fn observe(&mut self, event: &Event) {
        for sent in &event.sent {
            let from = event.node.unwrap_or(NodeId(0));
            let is_copy = sent.copy_of.is_some();
            let in_flight = match sent.copy_of.and_then(|original| self.in_flight.get(&original)) {
                Some(original) => InFlight { is_copy, ..*original },
                None => {
                    InFlight { from, to: sent.to, kind: sent.kind, sent_at: event.at.0, is_copy }
                }
            };
            self.in_flight.insert(sent.id, in_flight);
        }
        for id in &event.dropped {
            self.lost(*id, event);
        }
        if let Some(in_flight) = event.delivered.and_then(|id| self.in_flight.remove(&id)) {
            self.arrived(event, &in_flight);
        }
        self.process(event);
        if let (Some(node), Some(state)) = (event.node, event.state) {
            self.nodes[usize::from(node.0) - 1] = state;
        }
    }

    fn lost(&mut self, id: MessageId, event: &Event) {
        let Some(in_flight) = self.in_flight.remove(&id) else { return };
        let receiver = self.nodes.get(usize::from(in_flight.to.0) - 1);
        let is_up = receiver.is_some_and(|node| node.role.is_some());
        match event.kind {
            // The message was lost at random, unless its receiver is down.
            EventKind::Lose if is_up => self.tally.add(Strike::Loss, 1),
            EventKind::Lose => {}
            // Other losses come from a cut link or from a `drop` command (see `after_line`).
            _ => {
                if let Some(strike) = self.cut {
                    self.tally.add(strike, 1);
                }
            }
        }
    }

    fn arrived(&mut self, event: &Event, in_flight: &InFlight) {
        let Some(id) = event.delivered else { return };
        let link = (in_flight.from, in_flight.to);
        let newest = self.newest.entry(link).or_insert(id);
        if *newest > id && !in_flight.is_copy {
            self.tally.add(Strike::Reordering, 1);
        }
        *newest = (*newest).max(id);
        if in_flight.is_copy {
            self.tally.add(Strike::Duplication, 1);
        }
        if in_flight.kind == MessageKind::TimeoutNow {
            self.tally.add(Strike::Transfer, 1);
        }
        let flew = event.at.0 - in_flight.sent_at;
        if flew > self.heartbeat_micros && !self.held.remove(&id) {
            self.tally.add(Strike::Delay, 1);
        }
    }

    /// Counts a configuration change the first time that any node applies it.
    fn configured(&mut self, config: &ConfigMark, node: NodeId, state: &NodeState) {
        if state.role == Some(RoleKind::Leader) && !config.voters.contains(&node) {
            self.tally.add(Strike::LeaderRemoved, 1);
        }
        let (newest, before) = &self.config;
        if state.applied <= *newest {
            return;
        }
        let strike = if config.voters.len() > before.voters.len() {
            let was_learner = |node: &NodeId| before.learners.contains(node);
            let promoted = config.voters.iter().any(was_learner);
            if promoted { Strike::Promoted } else { Strike::VoterAdded }
        } else if config.voters.len() < before.voters.len() {
            Strike::VoterRemoved
        } else {
            Strike::LearnerAdded
        };
        if strike != Strike::LearnerAdded || config.learners.len() > before.learners.len() {
            self.tally.add(strike, 1);
        }
        self.config = (state.applied, config.clone());
    }

    /// Counts the events that affect a node's process.
    fn process(&mut self, event: &Event) {
        let (Some(node), Some(state)) = (event.node, &event.state) else { return };
        let before = match self.nodes.get(usize::from(node.0) - 1) {
            Some(before) => *before,
            None => {
                // Nodes are added in order, but an earlier one may never have started.
                self.nodes.resize(usize::from(node.0), NodeState { role: None, ..*state });
                self.tally.add(Strike::Joined, 1);
                *state
            }
        };
        if let Some(config) = &event.config {
            self.configured(config, node, state);
        }
        match event.kind {
            EventKind::Stop => self.tally.add(Strike::Parted, 1),
            EventKind::Crash | EventKind::Tear => {
                self.tally.add(Strike::Crash, 1);
                let lost = event.truncated_from.is_some() && state.last_index < before.last_index;
                if lost {
                    self.tally.add(Strike::LostTail, 1);
                }
                if lost && event.kind == EventKind::Tear && !event.appended.is_empty() {
                    self.tally.add(Strike::TornTail, 1);
                }
            }
            EventKind::Pause => self.tally.add(Strike::Pause, 1),
            EventKind::Persist if self.slow.contains(&node) => {
                self.tally.add(Strike::SlowDisk, 1);
            }
            EventKind::Tick if self.skewed.contains(&node) => self.tally.add(Strike::Clock, 1),
            _ => {}
        }
        match event.snapshot.filter(|_| !event.kind.is_death()).map(|snapshot| snapshot.kind) {
            Some(SnapshotKind::Taken) => self.tally.add(Strike::Compaction, 1),
            Some(SnapshotKind::Installed) => self.tally.add(Strike::Snapshot, 1),
            None => {}
        }
        let leads = |state: &NodeState| state.role == Some(RoleKind::Leader);
        if leads(state) && (!leads(&before) || before.term != state.term) {
            self.tally.add(Strike::Elected, 1);
        }
    }

    /// Counts messages held by clogged links, before the next line can release them.
    pub(super) fn before_line(&mut self, cluster: &Cluster) {
        for flight in cluster.flights() {
            let clogged = cluster.link(flight.from, flight.to).clogged;
            if clogged && flight.ends_at < cluster.now() && self.held.insert(flight.id) {
                self.tally.add(Strike::Clog, 1);
            }
        }
    }

    /// Counts the effects of a line that caused these events.
    pub(super) fn after_line(&mut self, line: &str, events: &[&Event], cluster: &Cluster) {
        let by_hand = |events: &[&Event]| events.iter().any(|e| e.kind == EventKind::Command);
        match line.split(' ').next() {
            Some("drop") if by_hand(events) => self.tally.add(Strike::Drop, 1),
            Some("delay") if by_hand(events) => self.tally.add(Strike::Late, 1),
            Some("duplicate") if by_hand(events) && !line.ends_with('%') => {
                self.tally.add(Strike::Copy, 1);
            }
            _ => {}
        }
        self.note_certificates(line, events, cluster);
        self.note_machines(line, events, cluster);
        let is_slow = |node: &NodeId| cluster.sync_latency(*node) > cluster.settings().heartbeat;
        self.slow = cluster.node_ids().filter(is_slow).collect();
        self.skewed = cluster
            .nodes()
            .filter(|node| node.clock_rate_ppm() != sim::TRUE_RATE_PPM)
            .map(sim::Node::id)
            .collect();
        self.cut = cut(cluster);
    }

    fn note_certificates(&mut self, line: &str, events: &[&Event], cluster: &Cluster) {
        let certificates = cluster.settings().certificates;
        if certificates != Certificates::Off {
            let calls = events.iter().filter(|event| event.kind == EventKind::Call);
            let is_good = certificates.admit(line.contains("--cert="));
            self.certified.extend(calls.filter_map(|event| Some((event.call?, is_good))));
        }
    }

    /// Counts accepted and rejected calls to servers that require certificates.
    pub(super) fn count_certificates(&mut self, cluster: &Cluster) {
        for (call, is_good) in &self.certified {
            match cluster.outcome(*call) {
                Some(Outcome::Ok { .. }) if *is_good => self.tally.add(Strike::Admitted, 1),
                Some(Outcome::Failed(_) | Outcome::Unknown(_)) if !is_good => {
                    self.tally.add(Strike::Barred, 1);
                }
                _ => {}
            }
        }
    }

    fn note_machines(&mut self, line: &str, events: &[&Event], cluster: &Cluster) {
        let destroyed = cluster.nodes().filter(|node| node.is_destroyed());
        let config = cluster.configuration();
        let (left, gone): (Vec<_>, Vec<_>) = destroyed.partition(|node| config.contains(node.id()));
        let now = (left.len() + gone.len()) as u64;
        self.tally.add(Strike::Destroyed, now - self.destroyed);
        self.destroyed = now;
        let starts = line.starts_with("start ")
            && events.iter().any(|event| event.kind == EventKind::Restart);
        if starts && self.replaced < gone.len() as u64 {
            self.replaced += 1;
            self.tally.add(Strike::Replaced, 1);
        }
    }
}

/// Classifies the partition that the cut links form.
fn cut(cluster: &Cluster) -> Option<Strike> {
    let is_cut = |from: NodeId, to: NodeId| cluster.link(from, to).cut;
    let cuts: Vec<_> = cluster.links().filter(|link| link.cut).collect();
    if cuts.is_empty() {
        return None;
    }
    let one_way = cuts.iter().filter(|link| !is_cut(link.to, link.from)).count();
    match one_way {
        0 => {}
        1 => return Some(Strike::OneWay),
        _ => return Some(Strike::Asymmetric),
    }
    let mut group: BTreeMap<NodeId, NodeId> = cluster.nodes().map(|n| (n.id(), n.id())).collect();
    for link in cluster.links().filter(|link| !link.cut) {
        let (one, other) = (group[&link.from], group[&link.to]);
        group.values_mut().filter(|g| **g == other).for_each(|g| *g = one);
    }
    let groups: BTreeSet<&NodeId> = group.values().collect();
    Some(match groups.len() {
        0 | 1 => Strike::Bridge,
        2 => Strike::Symmetric,
        _ => Strike::ManyWays,
    })
}
