//! Shared code of the tests: running until a condition holds, calling, and random faults.

use sim::member::kv_core::{DeleteRangeRequest, PutRequest, RangeRequest};
use sim::member::raft_core::NodeId;
use sim::member::{Consistency, Identity, Micros, Request};
use sim::{Action, Call, CallId, Cluster, LinkChange, Outcome, Setting, Settings};
use testkit::Random;

/// Creates a cluster with this size and seed, and default settings otherwise.
pub(crate) fn cluster(nodes: u8, seed: u64) -> Cluster {
    Cluster::new(Settings { nodes, seed, ..Settings::default() })
}

/// Runs the cluster until the condition holds or the time is up. Returns whether it holds.
pub(crate) fn until(
    cluster: &mut Cluster,
    limit: Micros,
    mut holds: impl FnMut(&Cluster) -> bool,
) -> bool {
    let end = Micros(cluster.now().0 + limit.0);
    while !holds(cluster) {
        if cluster.next_at().is_none_or(|at| at > end) || cluster.step().is_none() {
            return false;
        }
    }
    true
}

/// Runs the cluster for this time.
pub(crate) fn run_for(cluster: &mut Cluster, time: Micros) {
    until(cluster, time, |_| false);
}

/// Runs the cluster until it has a leader, which must happen within 5 s.
pub(crate) fn elect(cluster: &mut Cluster) -> NodeId {
    let elected = until(cluster, Micros::from_secs(5), |cluster| cluster.leader().is_some());
    assert!(elected, "no leader within 5 s: {:?}", cluster.settings());
    cluster.leader().expect("just seen")
}

/// Request to write a key.
pub(crate) fn put(key: &str, value: &str) -> Request {
    Request::Put(PutRequest::new(key, value))
}

/// Request to read a key.
pub(crate) fn get(key: &str) -> Request {
    Request::Range { range: RangeRequest::key(key), consistency: Consistency::Linearizable }
}

/// Starts a call of client `a` to these nodes.
pub(crate) fn begin(cluster: &mut Cluster, request: Request, to: &[u8], timeout: Micros) -> CallId {
    let endpoints = to.iter().copied().map(NodeId).collect();
    let (client, label) = ("a".into(), String::new());
    let user = Identity::default();
    cluster.call(Call { client, endpoints, request, user, timeout, label }).0
}

/// Makes a call and runs the cluster until it has ended.
pub(crate) fn call(cluster: &mut Cluster, request: Request, to: &[u8]) -> Outcome {
    let timeout = Micros::from_secs(5);
    let id = begin(cluster, request, to, timeout);
    let ended = until(cluster, Micros::from_secs(6), |cluster| cluster.outcome(id).is_some());
    assert!(ended, "a call ends when its time is over: {:?}", cluster.violation());
    cluster.outcome(id).expect("just seen").clone()
}

/// Values that a read has returned.
pub(crate) fn values(outcome: &Outcome) -> Vec<String> {
    match outcome {
        Outcome::Ok { response: sim::member::Response::Range(found), .. } => {
            let values = found.kvs.iter().map(|kv| String::from_utf8_lossy(kv.value.as_ref()));
            values.map(|value| value.into_owned()).collect()
        }
        other => panic!("not read: {other:?}"),
    }
}

/// Picks one of `nodes` nodes at random.
pub(crate) fn random_node(random: &mut Random, nodes: u8) -> NodeId {
    NodeId(1 + random.below(u64::from(nodes)) as u8)
}

/// Random settings: sizes, speeds, losses.
pub(crate) fn random_settings(seed: u64, random: &mut Random) -> Settings {
    let millis = |millis: u64| Micros::from_millis(millis);
    let defaults = Settings::default();
    Settings {
        nodes: random.pick(&[1, 2, 3, 3, 3, 4, 5, 5, 5, 6, 7]),
        seed,
        latency: millis(random.pick(&[0, 1, 10, 10, 40])),
        jitter: millis(random.pick(&[0, 2, 10, 60])),
        loss_ppm: random.pick(&[0, 0, 10_000, 100_000]),
        sync_latency: millis(random.pick(&[0, 2, 2, 10, 50])),
        pre_vote: random.below(4) > 0,
        check_quorum: random.below(4) > 0,
        snapshot_count: random.pick(&[5, 20, 100, 10_000]),
        ..defaults
    }
}

/// Random fault or repair. It may not be possible at the moment.
pub(crate) fn random_action(cluster: &Cluster, random: &mut Random) -> Action {
    let nodes = cluster.settings().nodes;
    let node = random_node(random, nodes);
    let leader = cluster.leader().unwrap_or(node);
    let (from, to) = (random_node(random, nodes), random_node(random, nodes));
    let link = |change| Action::SetLink { from, to, change };
    let message = |random: &mut Random| {
        let ids: Vec<_> = cluster.flights().map(|flight| flight.id).collect();
        if ids.is_empty() { sim::MessageId(0) } else { random.pick(&ids) }
    };
    match random.below(27) {
        0 => Action::Crash(node),
        1 => Action::Crash(leader),
        2 => Action::Tear(node),
        3 => Action::Tear(leader),
        4..=8 => Action::Restart(node),
        9 => Action::Pause(random.pick(&[node, leader])),
        10..=11 => Action::Resume(node),
        12 => link(LinkChange::Cut),
        13 => link(LinkChange::Clog),
        14 => link(random.pick(&[LinkChange::Unclog, LinkChange::Heal])),
        15 => link(LinkChange::Loss(random.pick(&[0, 50_000, 300_000]))),
        16 => link(LinkChange::Duplicate(random.pick(&[0, 50_000, 300_000]))),
        17 => link(LinkChange::Latency(Micros::from_millis(random.pick(&[1, 10, 100, 700])))),
        18 => Action::Isolate(random.pick(&[node, leader])),
        19 => {
            let mut groups = vec![Vec::new(); 1 + random.below(2) as usize];
            for node in (1..=nodes).map(NodeId) {
                // Some nodes are not named and form one more group.
                if let Some(group) = groups.get_mut(random.below(3) as usize) {
                    group.push(node);
                }
            }
            Action::Partition(groups)
        }
        20..=21 => Action::HealAll,
        22 => Action::SetClock {
            node,
            rate_ppm: random.pick(&[1_000_000, 900_000, 1_100_000, 500_000, 2_000_000]),
        },
        26 => Action::SetDisk {
            node,
            sync_latency: Micros::from_millis(random.pick(&[0, 2, 50, 900])),
        },
        23 => Action::DropMessage(message(random)),
        24 => match random.below(2) {
            0 => Action::DelayMessage(message(random), Micros::from_millis(random.below(3_000))),
            _ => Action::DuplicateMessage(message(random)),
        },
        _ => Action::Transfer(node),
    }
}

/// Random call of one of three clients, on one of a few keys.
pub(crate) fn random_call(cluster: &Cluster, random: &mut Random) -> Call {
    let nodes = cluster.settings().nodes;
    let key = random.pick(&["a", "b", "c"]);
    let request = match random.below(10) {
        0..=4 => put(key, &random.below(1_000).to_string()),
        5 => Request::DeleteRange(DeleteRangeRequest::key(key)),
        _ => get(key),
    };
    let first = random_node(random, nodes);
    let rest = (1..=nodes).map(NodeId).filter(|node| *node != first);
    Call {
        client: random.pick(&["a", "b", "c"]).into(),
        endpoints: std::iter::once(first).chain(rest).collect(),
        request,
        timeout: Micros::from_millis(random.pick(&[300, 2_000, 5_000])),
        user: Identity::default(),
        label: String::new(),
    }
}

/// Runs a cluster with random faults and calls for this time, and calls `each` after every event.
pub(crate) fn fault_run(
    cluster: &mut Cluster,
    random: &mut Random,
    time: Micros,
    mut each: impl FnMut(&Cluster),
) {
    let end = Micros(cluster.now().0 + time.0);
    let mut next_action = cluster.now();
    let mut next_call = cluster.now();
    while cluster.violation().is_none() && cluster.now() < end {
        if cluster.now() >= next_action {
            let action = random_action(cluster, random);
            // Many actions are not possible when they are drawn; they must change nothing.
            let before = cluster.trace_hash();
            if cluster.act(action).is_err() {
                assert_eq!(cluster.trace_hash(), before);
            }
            let wait = random.pick(&[0, 5_000, 100_000, 400_000, 1_500_000]);
            next_action = Micros(cluster.now().0 + random.below(wait + 1));
            cluster.wake_at(next_action);
        }
        if cluster.now() >= next_call {
            let call = random_call(cluster, random);
            cluster.call(call);
            next_call = Micros(cluster.now().0 + 1 + random.below(150_000));
            cluster.wake_at(next_call);
        }
        cluster.step();
        each(cluster);
    }
}

/// Ends all faults.
pub(crate) fn heal(cluster: &mut Cluster) {
    let nodes: Vec<NodeId> = cluster.settings().node_ids().collect();
    let mut actions = vec![Action::HealAll, Action::Set(Setting::Loss(0))];
    actions.push(Action::Set(Setting::Latency(Micros::from_millis(10))));
    actions.push(Action::Set(Setting::SyncLatency(Micros::from_millis(2))));
    for &from in &nodes {
        actions.extend([Action::Restart(from), Action::Resume(from)]);
        actions.push(Action::SetClock { node: from, rate_ppm: sim::TRUE_RATE_PPM });
        for &to in &nodes {
            let change = LinkChange::Duplicate(0);
            actions.push(Action::SetLink { from, to, change });
        }
    }
    for action in actions {
        // Only nodes that are down or paused can be restarted or resumed.
        let _ = cluster.act(action);
    }
}

/// Whether all nodes have applied the same entries and have the same keys.
pub(crate) fn agree(cluster: &Cluster) -> bool {
    let mut states = cluster.nodes().map(|node| {
        node.member().map(|member| (member.raft().last_applied(), member.store().hash()))
    });
    let first = states.next().flatten();
    first.is_some() && states.all(|state| state == first)
}
