//! Judges predicates on a running cluster.

use script::predicate::parse;
use sim::member::kv_core::{
    Compare, CompareResult, CompareTarget, PutRequest, RangeRequest, Revision, TxnRequest,
    WatchRequest,
};
use sim::member::raft_core::NodeId;
use sim::member::{Consistency, MaintenanceRequest, Micros, Request};
use sim::{Action, Call, ClientId, Cluster, LinkChange, Settings};

use super::*;

fn predicate(text: &str) -> Predicate {
    parse(text).unwrap_or_else(|error| panic!("{text}: {error}"))
}

/// A cluster with judges that observe it.
struct Run {
    cluster: Cluster,
    judges: Vec<(String, Judge)>,
}

impl Run {
    fn new(nodes: u8, watched: &[&str]) -> Run {
        let cluster = Cluster::new(Settings { nodes, ..Settings::default() });
        let judge = |text: &&str| ((*text).to_owned(), Judge::new(&predicate(text)));
        Run { cluster, judges: watched.iter().map(judge).collect() }
    }

    fn observe(&mut self, event: &sim::Event) {
        for (_, judge) in &mut self.judges {
            judge.observe(&self.cluster, event);
        }
    }

    fn act(&mut self, action: Action) {
        let event = self.cluster.act(action).expect("it makes sense");
        self.observe(&event);
    }

    fn call(&mut self, client: &str, endpoint: u8, request: Request) {
        let (_, event) = self.cluster.call(Call {
            client: ClientId::from(client),
            endpoints: vec![NodeId(endpoint)],
            request,
            timeout: Micros::from_secs(5),
            user: sim::member::Identity::default(),
            label: String::new(),
        });
        self.observe(&event);
    }

    fn put(&mut self, client: &str, endpoint: u8) {
        self.call(client, endpoint, Request::Put(PutRequest::new("name", "john")));
    }

    fn get(&mut self, endpoint: u8) {
        let range = RangeRequest::key("name");
        self.call("r", endpoint, Request::Range { range, consistency: Consistency::Linearizable });
    }

    fn advance(&mut self, millis: u64) {
        let end = self.cluster.now() + Micros::from_millis(millis);
        while self.cluster.next_at().is_some_and(|at| at <= end) {
            let event = self.cluster.step().expect("something happens");
            self.observe(&event);
        }
    }

    fn until(&mut self, text: &str) {
        let mut judge = Judge::new(&predicate(text));
        let end = self.cluster.now() + Micros::from_secs(60);
        while !judge.holds(&self.cluster) {
            assert!(self.cluster.now() < end, "`{text}` did not come about");
            let event = self.cluster.step().expect("something happens");
            judge.observe(&self.cluster, &event);
            self.observe(&event);
        }
    }

    /// Result of a new judge.
    fn now(&self, text: &str) -> bool {
        Judge::new(&predicate(text)).holds(&self.cluster)
    }

    #[track_caller]
    fn check(&self, text: &str) {
        assert!(self.now(text), "`{text}` should hold");
        assert!(!self.now(&format!("not ({text})")));
    }

    #[track_caller]
    fn check_not(&self, text: &str) {
        assert!(!self.now(text), "`{text}` should not hold");
    }

    /// Result of the judge that has observed every event.
    fn watched(&self, text: &str) -> bool {
        let judge = self.judges.iter().find(|(watched, _)| watched == text);
        judge.expect("it is watched").1.holds(&self.cluster)
    }
}

#[test]
fn fires_a_watch_only_for_its_own_changes() {
    let mut run = Run::new(1, &["watch fired"]);
    run.until("leader");
    let watch = WatchRequest { key: "name".into(), ..WatchRequest::default() };
    run.call("w", 1, Request::Watch { watch, needs_leader: true });
    run.advance(100);
    let other = Request::Put(PutRequest::new("other", "x"));
    run.call("a", 1, other);
    run.advance(100);
    assert!(!run.watched("watch fired"));
    run.put("a", 1);
    run.advance(100);
    assert!(run.watched("watch fired"));
}

#[test]
fn a_watch_catches_up_on_what_happened_before_it() {
    let mut run = Run::new(1, &["watch caught up"]);
    run.until("leader");
    run.put("a", 1);
    run.advance(100);
    let watch = WatchRequest { key: "name".into(), ..WatchRequest::default() };
    run.call("w", 1, Request::Watch { watch: watch.clone(), needs_leader: true });
    run.advance(100);
    run.put("a", 1);
    run.advance(100);
    assert!(!run.watched("watch caught up"));
    let watch = WatchRequest { start_revision: Revision(2), ..watch };
    run.call("w", 1, Request::Watch { watch, needs_leader: true });
    run.advance(100);
    assert!(run.watched("watch caught up"));
}

#[test]
fn a_transaction_succeeds_if_its_conditions_are_true() {
    let mut run = Run::new(1, &["txn succeeded", "txn refused"]);
    run.until("leader");
    let txn = |version| {
        let is_version = CompareTarget::Version(version);
        let compare = vec![Compare::key("name", CompareResult::Equal, is_version)];
        TxnRequest { compare, ..TxnRequest::default() }
    };
    run.call("a", 1, Request::Txn(txn(1)));
    run.advance(100);
    assert!(run.watched("txn refused") && !run.watched("txn succeeded"));
    run.call("a", 1, Request::Txn(txn(0)));
    run.advance(100);
    assert!(run.watched("txn succeeded"));
}

#[test]
fn a_backup_is_saved_once_the_client_has_it() {
    let mut run = Run::new(1, &["snapshot saved"]);
    run.until("leader");
    run.put("a", 1);
    run.advance(100);
    assert!(!run.watched("snapshot saved"));
    run.call("a", 1, Request::Maintenance(MaintenanceRequest::Snapshot));
    run.advance(100);
    assert!(run.watched("snapshot saved"));
}

#[test]
fn judges_nodes_and_stores() {
    let mut run = Run::new(3, &[]);
    run.check("no leader and nodes = 3 and time = 0s and event = 0 and leaders = 0 and term = 0");
    run.check_not("leader or leader is leader or role leader = leader or role leader != leader");
    run.until("leader");
    run.check("leader is leader and role leader = leader and role follower = follower");
    run.check("role follower != leader and term >= 1 and term leader = 1 and leaders = 1");
    run.check("running n1 and not crashed n1 and not paused n1 and down = 0");
    run.check("key name missing on all nodes and key name != john on n1 and revision n1 = 1");
    run.check_not("key name missing on n4 or key name != john on n4 or term n4 = 0 or running n4");
    run.put("a", 1);
    run.until("key name = john on all nodes");
    run.check("key name = john on 3 nodes and key name = john on leader and revision n2 = 2");
    run.check("commit leader >= 2 and applied n1 = 2 and log n1 = 2 and durable n1 = 2");
    run.check_not("key name missing on n1 or key name != john on n2 or key name = joe on 1 node");
    run.act(Action::Crash(NodeId(1)));
    run.check("crashed n1 and down = 1 and not running n1 and log n1 = 2 and role n1 != leader");
    run.check("key name = john on 2 nodes");
    run.check_not("key name = john on all nodes or key name missing on n1 or revision n1 >= 0");
    run.act(Action::Pause(NodeId(2)));
    run.check("paused n2 and down = 1 and quorum lost and no leader");
}

#[test]
fn agrees_only_when_all_nodes_have_applied_the_same_log() {
    let mut run = Run::new(3, &[]);
    run.check("agreed");
    run.until("leader and agreed");
    run.put("a", 1);
    run.until("not agreed");
    run.until("agreed");
    run.act(Action::Crash(NodeId(3)));
    run.check_not("agreed");
    run.act(Action::Restart(NodeId(3)));
    run.until("agreed");
}

#[test]
fn judges_slow_disks() {
    let mut run = Run::new(3, &[]);
    run.check_not("slow n2");
    run.act(Action::SetDisk { node: NodeId(2), sync_latency: Micros(50_000) });
    run.check("slow n2 and not slow n1 and not slow n4");
    run.act(Action::SetDisk { node: NodeId(2), sync_latency: Micros(49_000) });
    run.check_not("slow n2");
}

#[test]
fn judges_links_and_quorum_in_both_directions() {
    let mut run = Run::new(5, &[]);
    let (n1, n2) = (NodeId(1), NodeId(2));
    run.act(Action::SetLink { from: n1, to: n2, change: LinkChange::Cut });
    run.check("cut n1 -> n2 and not cut n2 -> n1 and not cut n1 n2 and not partitioned");
    run.act(Action::SetLink { from: n2, to: n1, change: LinkChange::Cut });
    run.check("cut n1 n2 and cut n2 n1 and not partitioned and not quorum lost");
    run.act(Action::Isolate(n1));
    run.check("isolated n1 and not isolated n2 and partitioned and not quorum lost");
    run.until("leader");
    run.check("behind n1 and not behind leader");
    run.act(Action::HealAll);
    run.until("not behind n1");
    run.check("not cut n1 -> n2 and not isolated n1 and not partitioned");
    run.act(Action::SetLink { from: n1, to: n2, change: LinkChange::Clog });
    run.check("clogged n1 -> n2 and not clogged n1 n2 and not partitioned");
    run.act(Action::HealAll);
    run.act(Action::Partition(vec![vec![n1, n2], vec![NodeId(3), NodeId(4)], vec![NodeId(5)]]));
    run.check("partitioned and quorum lost");
    run.act(Action::HealAll);
    for node in [3, 4] {
        run.act(Action::Crash(NodeId(node)));
    }
    run.check("not quorum lost and down = 2");
    run.act(Action::Crash(NodeId(5)));
    run.check("quorum lost and down = 3");
    let single = Run::new(1, &[]);
    single.check("not isolated n1 and not partitioned and not quorum lost");
}

#[test]
fn judges_the_latest_call_as_its_client_sees_it() {
    let mut run = Run::new(3, &[]);
    run.check_not("write waiting or write acknowledged or client a waiting or client a ok");
    run.until("leader");
    run.put("a", 1);
    run.check("write waiting and client a waiting and not client b waiting and not read waiting");
    run.until("write acknowledged");
    run.check("client a ok and not write waiting");
    run.get(1);
    run.check("read waiting and write acknowledged");
    run.until("read answered");
    for node in [1, 2] {
        run.act(Action::Crash(NodeId(node)));
    }
    run.put("b", 3);
    run.check("write waiting and client b waiting and client a ok and not write acknowledged");
    run.until("write unknown");
    run.check("client b unknown and client a ok");
    run.put("b", 1);
    run.until("client b failed");
    run.check("write failed");
}

#[test]
fn distinguishes_calls_by_key_value_revision_and_node() {
    let mut run = Run::new(3, &[]);
    run.until("leader");
    run.put("a", 2);
    run.until("write acknowledged");
    run.check("write of name = john through n2 acknowledged and write through n2 acknowledged");
    run.check_not("write of name = joe acknowledged or write of nam acknowledged");
    run.check_not("write through n1 acknowledged or read of name answered");
    let range = RangeRequest { revision: Revision(2), ..RangeRequest::prefix("na") };
    let consistency = Consistency::Linearizable;
    run.call("a", 3, Request::Range { range, consistency });
    run.check("read of name at revision < 3 waiting and read of nation through n3 waiting");
    run.check_not("read of name at revision > 2 waiting or read of noon waiting");
    run.get(1);
    run.check("read of name through n1 waiting and read at revision = 2 through n3 waiting");
}

#[test]
fn remembers_what_happened_before() {
    let watched = [
        "write acknowledged since start",
        "write acknowledged while down = 1",
        "write acknowledged while down = 2",
        "down = 1 then down = 2",
        "down = 2 then down = 1",
        "down = 1 then down = 2 then down = 0",
        "write waiting while down = 1 then write acknowledged",
        "(leader and term >= 1) since start",
        "not (down = 2 since start)",
        "quorum lost since start",
        "snapshot sent to n1",
    ];
    let mut run = Run::new(3, &watched);
    let expect = |run: &Run, expected: [bool; 11]| {
        for (text, expected) in watched.iter().zip(expected) {
            assert_eq!(run.watched(text), expected, "{text}");
        }
    };
    expect(&run, [false, false, false, false, false, false, false, false, true, false, false]);
    run.until("leader");
    run.put("a", 1);
    run.until("write acknowledged");
    expect(&run, [true, false, false, false, false, false, false, true, true, false, false]);
    run.act(Action::Crash(NodeId(3)));
    run.advance(3_000);
    // The write was acknowledged before the crash. It is still the latest one, but it was not
    // acknowledged while a node was down.
    expect(&run, [true, false, false, false, false, false, false, true, true, false, false]);
    run.put("a", 1);
    run.until("write acknowledged");
    expect(&run, [true, true, false, false, false, false, true, true, true, false, false]);
    run.act(Action::Crash(NodeId(2)));
    expect(&run, [true, true, false, true, false, false, true, true, false, true, false]);
    run.act(Action::Restart(NodeId(2)));
    expect(&run, [true, true, false, true, true, false, true, true, false, true, false]);
    run.act(Action::Restart(NodeId(3)));
    expect(&run, [true, true, false, true, true, true, true, true, false, true, false]);
    run.advance(3_000);
    expect(&run, [true, true, false, true, true, true, true, true, false, true, false]);
}
