//! The expected lines are those of real servers.

use sim::member::{Edition, MemberId, Release};
use sim::{Action, Seedling, Settings, Volume};

use super::*;
use crate::session::{Opening, Session};

fn log(setup: &str, node: u8) -> String {
    let setup = setup.to_owned();
    let session = Session::new(Opening { setup, ..Opening::default() }).expect("a good set-up");
    session.views().log(node).map(|line| format!("{line}\n")).collect()
}

fn id(node: NodeId) -> String {
    hex(MemberId::of(node).0)
}

/// A cluster with a leader, and its journal.
struct Run {
    cluster: Cluster,
    journal: Journal,
    leader: NodeId,
}

impl Run {
    fn new(settings: Settings) -> Run {
        let mut run =
            Run { cluster: Cluster::new(settings), journal: Journal::default(), leader: NodeId(0) };
        run.advance(5);
        run.leader = run.cluster.leader().expect("a leader");
        run
    }

    fn advance(&mut self, seconds: u64) {
        let until = self.cluster.now() + Micros::from_secs(seconds);
        while self.cluster.next_at().is_some_and(|at| at <= until) {
            let event = self.cluster.step().expect("an event");
            self.journal.tell(&self.cluster, &event, Default::default());
        }
    }

    fn act(&mut self, action: Action) {
        let event = self.cluster.act(action).expect("a valid action");
        self.journal.tell(&self.cluster, &event, Default::default());
    }

    fn log(&self, node: NodeId) -> String {
        self.journal.of(node.0).map(|line| format!("{line}\n")).collect()
    }
}

#[track_caller]
fn assert_in_order(log: &str, parts: &[&str]) {
    let mut rest = log;
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("{part} is missing in\n{log}")).1;
    }
}

#[test]
fn only_etcd_3_5_tells_of_an_alarm() {
    let setup = "set quota-backend-bytes 24000\nuntil leader\n\
                 repeat 100 etcdctl --endpoints=n2 put key a-value-that-takes-some-room\n\
                 etcdctl alarm disarm\nadvance 1s";
    let from = format!(r#","alarm":"NOSPACE","from":"{}"}}"#, id(NodeId(2)));
    let old = log(&format!("set etcd 3.5\n{setup}"), 1);
    assert_in_order(&old, &["alarm raised", &from, "alarm disarmed", &from]);
    assert!(!log(setup, 2).contains("alarm"));
}

#[test]
fn tells_of_changes_of_members() {
    let (n4, again) = (id(NodeId(4)), hex(MemberId::new(Default::default(), NodeId(4), 1).0));
    let add = "etcdctl member add n4 --peer-urls=http://n4:2380 --learner\nadvance 1s";
    let setup = format!(
        "until leader\nadvance 6s\n{add}\nstart n4\nadvance 6s\netcdctl member promote {n4}\n\
         advance 6s\netcdctl member remove {n4}\nadvance 6s\n{add}"
    );
    let added = |id| {
        format!(
            r#""added-peer-id":"{id}","added-peer-peer-urls":["http://n4:2380"],"added-peer-is-learner":true}}"#
        )
    };
    let promoted = format!(r#""promoted-member-id":"{n4}"}}"#);
    let removed = format!(r#""removed-remote-peer-id":"{n4}""#);
    let learners = format!("learners=({n4})");
    assert_in_order(
        &log(&setup, 1),
        &[&learners, &added(&n4), "promote member", &promoted, &removed, &added(&again)],
    );
    assert_in_order(&log(&setup, 4), &["permanently removed", "must be removed"]);
    let decimal = format!("learners=({})", MemberId::of(NodeId(4)).0);
    assert_in_order(&log(&format!("set etcd 3.6\n{setup}"), 1), &[&decimal]);
}

#[test]
fn tells_of_a_clean_stop() {
    let mut run = Run::new(Settings { etcd: Release::NEWEST, ..Settings::default() });
    let stop = |run: &mut Run, node, middle: &[&str]| {
        run.act(Action::Shutdown(node));
        run.advance(1);
        let first = ["received signal; shutting down", "closing etcd server"];
        assert_in_order(&run.log(node), &[&first, middle, &["closed etcd server"]].concat());
    };
    let first = run.leader;
    stop(&mut run, first, &["leadership transfer starting", "leadership transfer finished"]);
    let second = run.cluster.leader().expect("a successor");
    stop(&mut run, NodeId(6 - first.0 - second.0), &["local server is not leader"]);
    assert_in_order(&run.log(second), &["peer became inactive", "connection refused"]);
}

#[test]
fn tells_of_a_member_of_another_cluster() {
    let mut run = Run::new(Settings { etcd: Release::NEWEST, ..Settings::default() });
    let [n1, n2, n3] = [1, 2, 3].map(NodeId);
    let voters = [n1, n2, n3].into_iter().collect();
    let seedling =
        Seedling { store: Arc::default(), extras: Arc::default(), voters, token: "new".to_owned() };
    for node in [n1, n2] {
        run.act(Action::Crash(node));
        run.act(Action::Mount(node, Volume::Restored(seedling.clone())));
        run.act(Action::Restart(node));
    }
    run.advance(6);
    let new = hex(run.cluster.member_id(n1).0);
    assert_ne!(new, id(n1));
    let started = format!(r#""starting etcd server","local-member-id":"{new}""#);
    assert_in_order(&run.log(n1), &[&started, r#""request cluster ID mismatch""#]);
    let ignored = format!(r#"due to cluster ID mismatch","remote-peer-id":"{}""#, id(n1));
    assert_in_order(&run.log(n3), &[&ignored]);
}

#[test]
fn the_first_edition_keeps_its_words() {
    let mut run = Run::new(Settings {
        edition: Edition::First,
        etcd: Release::NEWEST,
        ..Settings::default()
    });
    let (leader, follower) = (run.leader, run.cluster.follower().expect("a follower"));
    run.act(Action::Crash(leader));
    let vote = format!("{} cast MsgVote for {} at term", id(follower), id(leader));
    let inactive = format!(r#"to peer failed)","peer-id":"{}"}}"#, id(leader));
    assert_in_order(&run.log(follower), &[r#""3.7.4"}"#, &vote, &inactive]);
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
    let (winner, other) =
        if all.contains(&format!("{n2} became leader at term 3")) { (n2, n3) } else { (n3, n2) };
    for part in [
        format!(r#""msg":"peer became inactive (message send to peer failed)","peer-id":"{n1}""#),
        format!(r#""logger":"raft","msg":"{winner} is starting a new election at term 2""#),
        format!("{winner} became pre-candidate at term 2"),
        format!("raft.node: {winner} lost leader {n1} at term 2"),
        format!("{winner} became candidate at term 3"),
        format!(
            "{other} [logterm: 2, index: 2, vote: 0] cast MsgVote for {winner} [logterm: 2, index: 2] at term 3"
        ),
        format!("vote: {n1}] cast MsgPreVote for {winner} [logterm: 2, index: 2] at term 2"),
        format!("failed to read {n1} on stream Message (unexpected EOF)"),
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
