//! Judges a predicate, event by event.

mod calls;
#[cfg(test)]
mod tests;
mod unmet;

use script::predicate::{
    Atom, Caller, Equality, Fate, KeyState, Place, Predicate, Quantity, RoleName,
};
use script::{Link, NodeRef, Ways};
use sim::member::kv_core::{self, RangeRequest};
use sim::member::raft_core::{MessageKind, NodeId, RoleKind};
use sim::member::{MaintenanceResponse, Member, Micros, Request, Response};
use sim::{CallId, Cluster, Condition, Event, EventKind, HistoryRecord, Node, Outcome};

pub(super) use self::unmet::Unmet;
use crate::explain::stage::SLOW_DISK;

/// Judges one predicate over a run.
///
/// - [`Judge::observe`] is called once for each event, with the cluster as it is after it.
/// - What [`Predicate::needs_history`] is true of is judged from the first event observed on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Judge {
    root: Watch,
    calls: Calls,
}

/// A predicate with its memory.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Watch {
    State(Atom),
    /// A statement about a single event.
    Once {
        atom: Atom,
        seen: bool,
    },
    Not(Box<Watch>),
    And(Box<Watch>, Box<Watch>),
    Or(Box<Watch>, Box<Watch>),
    SinceStart {
        inner: Box<Watch>,
        seen: bool,
    },
    For {
        inner: Box<Watch>,
        time: Micros,
        /// Since when it has held without a break.
        since: Option<Micros>,
    },
    While {
        left: Box<Watch>,
        right: Box<Watch>,
        seen: bool,
    },
    Then {
        left: Box<Watch>,
        right: Box<Watch>,
        left_seen: bool,
        seen: bool,
    },
}

impl Judge {
    /// A judge that has observed nothing yet.
    pub(super) fn new(predicate: &Predicate) -> Judge {
        let mut calls = Calls::default();
        let root = Watch::new(predicate, &mut calls);
        Judge { root, calls }
    }

    /// Observes an event, and returns whether the predicate happens at it. `cluster` is the state
    /// after it.
    pub(super) fn observe(&mut self, cluster: &Cluster, event: &Event) -> bool {
        let ended = self.calls.catch_up(cluster, Some(event));
        let moment = Moment { cluster, event, calls: &self.calls, ended: &ended };
        self.root.observe(&moment)
    }

    /// Whether the predicate names no call of a client. Then what it holds for is no old event.
    pub(super) fn is_about_state(&self) -> bool {
        self.calls.callers.is_empty()
    }

    /// Whether the predicate holds now.
    pub(super) fn holds(&self, cluster: &Cluster) -> bool {
        if self.calls.is_behind(cluster) {
            let mut calls = self.calls.clone();
            calls.catch_up(cluster, None);
            self.root.holds(cluster, &calls)
        } else {
            self.root.holds(cluster, &self.calls)
        }
    }
}

/// An event with its context.
struct Moment<'a> {
    cluster: &'a Cluster,
    event: &'a Event,
    calls: &'a Calls,
    /// Callers whose call ended at this event, by index in `calls`, and how it ended.
    ended: &'a [(u32, Fate)],
}

impl Watch {
    fn new(predicate: &Predicate, calls: &mut Calls) -> Watch {
        let mut inner = |predicate: &Predicate| Box::new(Watch::new(predicate, calls));
        match predicate {
            Predicate::Atom(
                atom @ (Atom::SnapshotSent(_)
                | Atom::SnapshotSaved
                | Atom::WatchFired
                | Atom::WatchRefused
                | Atom::WatchCaughtUp
                | Atom::TxnSucceeded
                | Atom::TxnOn { .. }
                | Atom::TxnRefused),
            ) => Watch::Once { atom: atom.clone(), seen: false },
            Predicate::Atom(atom) => {
                if let Atom::Call { caller, .. } = atom {
                    calls.add(caller);
                }
                Watch::State(atom.clone())
            }
            Predicate::Not(predicate) => Watch::Not(inner(predicate)),
            Predicate::And(left, right) => Watch::And(inner(left), inner(right)),
            Predicate::Or(left, right) => Watch::Or(inner(left), inner(right)),
            Predicate::SinceStart(predicate) => {
                Watch::SinceStart { inner: inner(predicate), seen: false }
            }
            Predicate::For(predicate, time) => {
                Watch::For { inner: inner(predicate), time: *time, since: None }
            }
            Predicate::While(left, right) => {
                Watch::While { left: inner(left), right: inner(right), seen: false }
            }
            Predicate::Then(left, right) => {
                let (left, right) = (inner(left), inner(right));
                Watch::Then { left, right, left_seen: false, seen: false }
            }
        }
    }

    /// Whether the predicate happens at this event. Every part observes the event, because each has
    /// its own memory.
    fn observe(&mut self, moment: &Moment<'_>) -> bool {
        match self {
            Watch::State(Atom::Call { caller, fate }) => match fate {
                Fate::Waiting => moment.calls.stand(caller, *fate),
                Fate::Ok | Fate::Failed | Fate::Unknown => {
                    let place = moment.calls.place(caller);
                    moment.ended.iter().any(|ended| Some(ended.0) == place && ended.1 == *fate)
                }
            },
            Watch::State(atom) => holds(atom, moment.cluster),
            Watch::Once { atom, seen } => {
                let happens = happens_once(atom, moment.cluster, moment.event);
                *seen |= happens;
                happens
            }
            Watch::Not(inner) => !inner.observe(moment),
            Watch::And(left, right) => left.observe(moment) & right.observe(moment),
            Watch::Or(left, right) => left.observe(moment) | right.observe(moment),
            Watch::SinceStart { inner, seen } => {
                *seen |= inner.observe(moment);
                *seen
            }
            Watch::For { inner, time, since } => {
                inner.observe(moment);
                let now = moment.cluster.now();
                let holds = inner.holds(moment.cluster, moment.calls);
                *since = holds.then(|| since.unwrap_or(now));
                since.is_some_and(|since| now.0 - since.0 >= time.0)
            }
            Watch::While { left, right, seen } => {
                right.observe(moment);
                let happens = left.observe(moment) & right.holds(moment.cluster, moment.calls);
                *seen |= happens;
                happens
            }
            Watch::Then { left, right, left_seen, seen } => {
                let happens = right.observe(moment) & *left_seen;
                *left_seen |= left.observe(moment);
                *seen |= happens;
                happens
            }
        }
    }

    fn holds(&self, cluster: &Cluster, calls: &Calls) -> bool {
        match self {
            Watch::State(Atom::Call { caller, fate }) => calls.stand(caller, *fate),
            Watch::State(atom) => holds(atom, cluster),
            Watch::Not(inner) => !inner.holds(cluster, calls),
            Watch::And(left, right) => left.holds(cluster, calls) && right.holds(cluster, calls),
            Watch::Or(left, right) => left.holds(cluster, calls) || right.holds(cluster, calls),
            Watch::For { inner, time, since } => {
                let is_long = |since: Micros| cluster.now().0 - since.0 >= time.0;
                inner.holds(cluster, calls) && since.is_some_and(is_long)
            }
            Watch::Once { seen, .. }
            | Watch::SinceStart { seen, .. }
            | Watch::While { seen, .. }
            | Watch::Then { seen, .. } => *seen,
        }
    }
}

/// States of the calls in a predicate, read from the cluster's history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Calls {
    /// Number of history records that were read.
    read: u64,
    /// Each caller with its latest call.
    callers: Vec<(Caller, Option<(CallId, Fate)>)>,
    /// Open calls, with the indexes of their callers.
    open: Vec<(CallId, Vec<u32>)>,
}

impl Calls {
    fn add(&mut self, caller: &Caller) {
        if self.place(caller).is_none() {
            self.callers.push((caller.clone(), None));
        }
    }

    fn place(&self, caller: &Caller) -> Option<u32> {
        let place = self.callers.iter().position(|(known, _)| known == caller)?;
        u32::try_from(place).ok()
    }

    /// Whether the caller's latest call has this state.
    fn stand(&self, caller: &Caller, fate: Fate) -> bool {
        let known = self.callers.iter().find(|(known, _)| known == caller);
        known.and_then(|(_, latest)| *latest).is_some_and(|(_, latest)| latest == fate)
    }

    fn is_behind(&self, cluster: &Cluster) -> bool {
        !self.callers.is_empty() && self.unread(cluster) > 0
    }

    fn unread(&self, cluster: &Cluster) -> u64 {
        let length = u64::try_from(cluster.history().len()).unwrap_or(u64::MAX);
        length.saturating_sub(self.read)
    }

    /// Reads new history records. Returns the callers whose call ended at `event`, and how.
    fn catch_up(&mut self, cluster: &Cluster, event: Option<&Event>) -> Vec<(u32, Fate)> {
        let mut ended = Vec::new();
        if !self.is_behind(cluster) {
            return ended;
        }
        let returned = event.filter(|event| event.kind == EventKind::Return);
        let returned = returned.and_then(|event| event.call);
        let start = usize::try_from(self.read).unwrap_or(usize::MAX);
        for record in cluster.history().since(start) {
            self.read += 1;
            match record {
                HistoryRecord::Call { call, client, request, endpoint, .. } => {
                    self.begin(*call, &client.0, request, *endpoint, cluster);
                }
                HistoryRecord::Told { .. } => {}
                HistoryRecord::Return { call, outcome, .. } => {
                    let fate = fate_of(outcome);
                    for place in self.end(*call, fate) {
                        if returned == Some(*call) {
                            ended.push((place, fate));
                        }
                    }
                }
            }
        }
        ended
    }

    fn begin(
        &mut self,
        call: CallId,
        client: &str,
        request: &Request,
        endpoint: Option<NodeId>,
        cluster: &Cluster,
    ) {
        let writes = request.is_write();
        let mut places = Vec::new();
        for (place, (caller, latest)) in (0..).zip(&mut self.callers) {
            let is_theirs = match caller {
                Caller::Client(name) => name.as_str() == client,
                Caller::AnyWrite => writes,
                Caller::AnyRead => !writes,
                Caller::Some(filter) => {
                    let node = filter.node.and_then(|node| resolve(node, cluster));
                    calls::fits(filter, request, endpoint, node)
                }
            };
            if is_theirs {
                *latest = Some((call, Fate::Waiting));
                places.push(place);
            }
        }
        if !places.is_empty() {
            self.open.push((call, places));
        }
    }

    /// Records the end of a call, and returns the indexes of its callers.
    fn end(&mut self, call: CallId, fate: Fate) -> Vec<u32> {
        for (_, latest) in &mut self.callers {
            if let Some((id, stands)) = latest
                && *id == call
            {
                *stands = fate;
            }
        }
        match self.open.iter().position(|(open, _)| *open == call) {
            Some(place) => self.open.remove(place).1,
            None => Vec::new(),
        }
    }
}

fn fate_of(outcome: &Outcome) -> Fate {
    match outcome {
        Outcome::Ok { .. } => Fate::Ok,
        Outcome::Failed(_) => Fate::Failed,
        Outcome::Unknown(_) => Fate::Unknown,
    }
}

/// Whether a statement about a single event is true of this one.
fn happens_once(atom: &Atom, cluster: &Cluster, event: &Event) -> bool {
    match atom {
        Atom::SnapshotSent(node) => {
            let to = resolve(*node, cluster);
            let is_it =
                |sent: &sim::Sent| sent.kind == MessageKind::InstallSnapshot && Some(sent.to) == to;
            event.sent.iter().any(is_it)
        }
        Atom::WatchFired | Atom::WatchCaughtUp if event.kind == EventKind::Notify => {
            let Some(call) = event.call.and_then(|call| cluster.live_call(call)) else {
                return false;
            };
            let is_told = |change: &kv_core::Event| {
                matches!(atom, Atom::WatchFired) || change.kv.mod_revision <= call.confirmed_at
            };
            call.told.as_ref().is_some_and(|told| told.events.iter().any(is_told))
        }
        Atom::TxnSucceeded | Atom::TxnRefused if event.kind == EventKind::Return => {
            match event.call.and_then(|call| cluster.outcome(call)) {
                Some(Outcome::Ok { response: Response::Txn(txn), .. }) => {
                    txn.succeeded == matches!(atom, Atom::TxnSucceeded)
                }
                _ => false,
            }
        }
        Atom::TxnOn { prefix, succeeded } if event.kind == EventKind::Return => {
            event.call.is_some_and(|call| calls::txn_on(cluster, call, prefix) == Some(*succeeded))
        }
        Atom::SnapshotSaved => {
            let outcome = event.call.and_then(|call| cluster.outcome(call));
            let is_saved = |outcome| {
                matches!(
                    outcome,
                    &Outcome::Ok {
                        response: Response::Maintenance(MaintenanceResponse::Snapshot(_)),
                        ..
                    }
                )
            };
            event.kind == EventKind::Return && outcome.is_some_and(is_saved)
        }
        Atom::WatchRefused => match event.call.and_then(|call| cluster.outcome(call)) {
            Some(Outcome::Ok { response: Response::Watch(told), .. }) => {
                event.kind == EventKind::Return && told.canceled && told.compact_revision.0 > 0
            }
            _ => false,
        },
        _ => false,
    }
}

/// Whether a statement holds now. It depends on the cluster alone.
fn holds(atom: &Atom, cluster: &Cluster) -> bool {
    let on = |node: &NodeRef| resolve(*node, cluster).map(|id| cluster.node(id));
    let is = |node: &NodeRef, condition| on(node).is_some_and(|node| node.condition() == condition);
    match atom {
        Atom::Leader => cluster.leader().is_some(),
        Atom::LeaderIs(node) => {
            cluster.leader().is_some() && cluster.leader() == resolve(*node, cluster)
        }
        Atom::NoLeader => cluster.leader().is_none(),
        Atom::Role { node, is, role } => on(node).is_some_and(|node| {
            let equal = node.state().role == Some(role_kind(*role));
            match is {
                Equality::Equal => equal,
                Equality::NotEqual => !equal,
            }
        }),
        Atom::Number { quantity, comparison, number } => {
            measure(*quantity, cluster).is_some_and(|found| comparison.holds(&found, number))
        }
        Atom::Time { comparison, time } => comparison.holds(&cluster.now(), time),
        Atom::Key { key, value, place } => key_holds(key, value, *place, cluster),
        Atom::Lock { name, comparison, number } => {
            let found = newest(cluster).and_then(|member| clients_at_lock(member, name));
            comparison.holds(&found.unwrap_or(0), number)
        }
        Atom::Running(node) => is(node, Condition::Running),
        Atom::Crashed(node) => is(node, Condition::Crashed),
        Atom::Paused(node) => is(node, Condition::Paused),
        Atom::Cut(link) => link_holds(link, cluster, |link| link.cut),
        Atom::Clogged(link) => link_holds(link, cluster, |link| link.clogged),
        Atom::Isolated(node) => resolve(*node, cluster).is_some_and(|id| {
            let mut own = cluster.links().filter(|link| link.from == id || link.to == id);
            cluster.node_count() > 1 && own.all(|link| link.cut)
        }),
        Atom::Behind(node) => on(node).is_some_and(|node| {
            let end = |node: &Node| (node.state().last_term, node.state().last_index);
            cluster.members().any(|other| other.is_running() && end(other) > end(node))
        }),
        Atom::Slow(node) => {
            resolve(*node, cluster).is_some_and(|id| cluster.sync_latency(id) >= SLOW_DISK)
        }
        Atom::Voter(node) => {
            resolve(*node, cluster).is_some_and(|node| cluster.configuration().is_voter(node))
        }
        Atom::Learner(node) => {
            resolve(*node, cluster).is_some_and(|node| cluster.configuration().is_learner(node))
        }
        Atom::Partitioned => is_partitioned(cluster),
        Atom::Agreed => is_agreed(cluster),
        Atom::QuorumLost => is_quorum_lost(cluster),
        Atom::Violated(property) => cluster.violation().is_some_and(|violation| {
            property.is_none_or(|property| violation.property == property)
        }),
        Atom::Modified => cluster.is_modified(),
        // `Watch` judges these, because they need a memory.
        Atom::Call { .. }
        | Atom::SnapshotSent(_)
        | Atom::SnapshotSaved
        | Atom::WatchFired
        | Atom::WatchRefused
        | Atom::WatchCaughtUp
        | Atom::TxnSucceeded
        | Atom::TxnOn { .. }
        | Atom::TxnRefused => false,
    }
}

/// The node of a reference; `None` if there is none now.
fn resolve(node: NodeRef, cluster: &Cluster) -> Option<NodeId> {
    match node {
        NodeRef::Node(id) => (1..=cluster.node_count()).contains(&id.0).then_some(id),
        NodeRef::Leader => cluster.leader(),
        NodeRef::Follower => cluster.follower(),
    }
}

fn role_kind(role: RoleName) -> RoleKind {
    match role {
        RoleName::Follower => RoleKind::Follower,
        RoleName::PreCandidate => RoleKind::PreCandidate,
        RoleName::Candidate => RoleKind::Candidate,
        RoleName::Leader => RoleKind::Leader,
    }
}

/// Value of a quantity; `None` if the node does not exist or its store is down.
fn measure(quantity: Quantity, cluster: &Cluster) -> Option<u64> {
    let state = |node| resolve(node, cluster).map(|id| cluster.node(id).state());
    let in_role = |role: RoleKind| {
        let nodes = cluster.nodes().filter(|node| node.is_running());
        u64::try_from(nodes.filter(|node| node.state().role == Some(role)).count()).ok()
    };
    let count = |counts: fn(&Node) -> bool| {
        u64::try_from(cluster.members().filter(|node| counts(node)).count()).ok()
    };
    match quantity {
        Quantity::HighestTerm => cluster.peers().map(|node| node.state().term.0).max(),
        Quantity::Term(node) => Some(state(node)?.term.0),
        Quantity::Commit(node) => Some(state(node)?.commit.0),
        Quantity::Applied(node) => Some(state(node)?.applied.0),
        Quantity::Log(node) => Some(state(node)?.last_index.0),
        Quantity::Durable(node) => Some(state(node)?.durable.0),
        Quantity::Revision(node) => {
            let member = cluster.node(resolve(node, cluster)?).member()?;
            u64::try_from(member.store().revision().0).ok()
        }
        Quantity::Leaders => in_role(RoleKind::Leader),
        Quantity::Candidates => in_role(RoleKind::Candidate),
        Quantity::Down => count(Node::is_crashed),
        Quantity::Nodes => count(|_| true),
        Quantity::Voters => u64::try_from(cluster.configuration().all_voters().len()).ok(),
        Quantity::Leases => u64::try_from(newest(cluster)?.store().leases().count()).ok(),
        Quantity::Alarms => u64::try_from(newest(cluster)?.alarms().len()).ok(),
        Quantity::Size(node) => Some(cluster.node(resolve(node, cluster)?).member()?.file_bytes()),
        Quantity::Event => Some(cluster.seq().0),
    }
}

/// The server that has applied most.
fn newest(cluster: &Cluster) -> Option<&Member> {
    cluster.peers().filter_map(Node::member).max_by_key(|member| member.raft().last_applied())
}

/// Number of keys below `NAME/` with a lease: each client of `etcdctl lock` has one.
fn clients_at_lock(member: &Member, name: &str) -> Option<u64> {
    let found = member.store().range(&RangeRequest::prefix(format!("{name}/"))).ok()?;
    u64::try_from(found.kvs.iter().filter(|pair| pair.lease.0 != 0).count()).ok()
}

fn key_holds(key: &str, value: &KeyState, place: Place, cluster: &Cluster) -> bool {
    let request = RangeRequest::key(key);
    let holds = |node: &Node| {
        // A node that is down has no store, so nothing is true of its keys.
        let Some(member) = node.member() else { return false };
        match member.store().range(&request) {
            Ok(response) => value.holds(response.kvs.first().map(|pair| pair.value.as_slice())),
            Err(_) => false,
        }
    };
    match place {
        Place::AllNodes => cluster.members().all(holds),
        Place::Node(node) => resolve(node, cluster).is_some_and(|id| holds(cluster.node(id))),
        Place::AtLeast(least) => {
            cluster.members().filter(|node| holds(node)).count() >= usize::from(least)
        }
    }
}

fn link_holds(link: &Link, cluster: &Cluster, is: fn(&sim::Link) -> bool) -> bool {
    let (Some(from), Some(to)) = (resolve(link.from, cluster), resolve(link.to, cluster)) else {
        return false;
    };
    if from == to {
        return false;
    }
    match link.ways {
        Ways::OneWay => is(cluster.link(from, to)),
        Ways::Both => is(cluster.link(from, to)) && is(cluster.link(to, from)),
    }
}

/// Whether cut links separate two members, with no path of links that are open both ways.
fn is_partitioned(cluster: &Cluster) -> bool {
    let nodes: Vec<NodeId> = cluster.members().map(Node::id).collect();
    let mut reached: Vec<NodeId> = nodes.first().copied().into_iter().collect();
    let mut next = 0;
    while let Some(from) = reached.get(next).copied() {
        for to in &nodes {
            let joined = || !cluster.link(from, *to).cut && !cluster.link(*to, from).cut;
            if !reached.contains(to) && joined() {
                reached.push(*to);
            }
        }
        next += 1;
    }
    reached.len() < nodes.len()
}

/// Whether all members are up with the same data. The safety checkers guarantee that logs with the
/// same last entry are equal.
fn is_agreed(cluster: &Cluster) -> bool {
    let mut held = cluster.members().map(|node| {
        let store = node.member()?.store();
        let state = node.state();
        let whole = state.commit == state.last_index && state.applied == state.last_index;
        whole.then(|| (state.last_index, state.last_term, store.hash()))
    });
    let first = held.next().flatten();
    first.is_some() && held.all(|other| other == first)
}

/// Whether no running voter reaches a majority of the configured voters.
fn is_quorum_lost(cluster: &Cluster) -> bool {
    with_quorum(cluster).next().is_none()
}

/// The running voters that reach a majority of the configured voters.
fn with_quorum(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    let has_quorum = |node: &&Node| {
        let is_voter = |member: &Member| member.raft().configuration().is_voter(node.id());
        node.is_running()
            && node.member().is_some_and(is_voter)
            && cluster.reaches_quorum(node.id())
    };
    cluster.peers().filter(has_quorum).map(Node::id)
}
