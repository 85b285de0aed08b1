use super::availability::{Outage, Presence};
use super::clients::Act;
use super::copies::Age;
use super::history::Following;
use super::*;
use crate::explain::view::{CopyCount, Verdict};
use crate::session::{Opening, Session};

/// A cluster that n1 leads, after some lines.
fn after(nodes: u8, lines: &str) -> Session {
    let setup = "until leader\ntransfer n1\nuntil leader is n1\nadvance 6s".to_owned();
    let setup = if nodes == 1 { "until leader".to_owned() } else { setup };
    let mut session = Session::new(Opening { nodes, setup, ..Opening::default() }).unwrap();
    run(&mut session, lines);
    session
}

fn run(session: &mut Session, lines: &str) {
    session.apply(&format!("{lines}\nadvance 300ms")).unwrap();
    while session.busy() {
        session.advance_while_busy(1_000);
    }
}

macro_rules! read {
    ($session:expr, $view:ident) => {
        match $session.views().subject(View::$view) {
            Subject::$view(data) => data,
            other => panic!("{other:?}"),
        }
    };
}

#[test]
fn marks_stale_and_missing_values_even_on_a_crashed_node() {
    let lines = "etcdctl put a 1\netcdctl put gone 1\nadvance 1s\ncrash n3\n\
                 etcdctl put a 2\netcdctl del gone\netcdctl put b 3";
    let copies = read!(after(3, lines), Copies);
    assert_eq!(copies.keys, ["b", "gone", "a"]);
    let values = |node: usize| -> Vec<_> {
        copies.copies[node].values.iter().map(|it| (it.text.as_deref(), it.age)).collect()
    };
    assert_eq!(
        values(0),
        [(Some("3"), Age::Latest), (None, Age::Current), (Some("2"), Age::Current)]
    );
    assert_eq!(values(2), [(None, Age::Missing), (Some("1"), Age::Stale), (Some("1"), Age::Stale)]);
    assert_eq!(copies.copies[2].behind, 3);
}

#[test]
fn reads_the_disk_again_after_a_second_crash() {
    let mut session = after(3, "etcdctl put a 1\nadvance 1s\ncrash n3");
    let value =
        |session: &Session| read!(session, Copies).copies[2].values[0].text.clone().unwrap();
    assert_eq!(value(&session), "1");
    run(&mut session, "restart n3\netcdctl put a 2\nadvance 2s\ncrash n3");
    assert_eq!(value(&session), "2");
}

#[test]
fn counts_thousands_of_keys_and_lists_a_few() {
    let session = after(1, "repeat 3000 etcdctl put key$i value");
    let (copies, history) = (read!(session, Copies), read!(session, History));
    assert_eq!((copies.keys.len(), copies.copies[0].key_count), (KEYS_MAX, 3_000));
    assert_eq!((history.revision, history.content.count), (3_001, 3_000));
    assert!(history.revisions.len() <= 20);
}

#[test]
fn a_bookmark_shows_what_a_watcher_heard_and_missed() {
    let lines =
        "client b etcdctl watch pod/ --prefix &\nadvance 1s\netcdctl put pod/a 1\nadvance 1s";
    let mut session = after(3, lines);
    let mark = |session: &Session| read!(session, History).bookmarks.remove(0);
    assert_eq!((mark(&session).state, mark(&session).heard), (Following::Watching, vec![2]));
    for stop in ["pause client b", "client b kill %1"] {
        let mut session = session.clone();
        run(&mut session, &format!("{stop}\netcdctl put other 1\netcdctl del pod/a"));
        let stopped = mark(&session);
        assert_eq!(
            (stopped.state, stopped.heard, stopped.missed),
            (Following::Stopped, vec![2], vec![4])
        );
    }
    run(&mut session, "etcdctl put x 1\netcdctl put x 2\netcdctl compaction 4");
    run(&mut session, "client c etcdctl watch pod/ --prefix --rev=2");
    let history = read!(session, History);
    assert_eq!(history.compacted, Some(4));
    assert_eq!(
        (history.bookmarks[1].state, history.bookmarks[1].revision),
        (Following::TooLate, 2)
    );
}

#[test]
fn a_backup_keeps_its_revision_and_none_of_a_later_cluster() {
    let mut session =
        after(3, "etcdctl put a 1\netcdctl --endpoints=n1 snapshot save x.db\netcdctl put b 2");
    let backup = read!(session, History).backups.remove(0);
    assert_eq!((backup.keeps, backup.is_inherited), (2, false));
    run(&mut session, "nodes 1\nuntil leader\netcdctl put c 3");
    let backup = read!(session, History).backups.remove(0);
    assert_eq!((backup.revision, backup.keeps, backup.is_inherited), (2, 1, true));
}

#[test]
fn only_connected_voters_take_their_seats() {
    let lines = "etcdctl member add n6 --peer-urls=http://n6:2380 --learner\ncrash n2\nisolate n4";
    let seats = read!(after(5, lines), Seats);
    let voters: Vec<_> = seats.voters.iter().map(|it| (it.member.machine, it.is_present)).collect();
    assert_eq!(voters, [(1, true), (3, true), (5, true), (2, false), (4, false)]);
    assert!(matches!(seats.learners[0].progress, Some((0, 1..))), "{seats:?}");
}

#[test]
fn compaction_frees_space_and_defragmenting_returns_it() {
    let mut session = after(3, &format!("repeat 40 etcdctl put report {}", "x".repeat(1_000)));
    let disk = |session: &Session, node: usize| read!(session, Disks).disks.remove(node);
    let full = disk(&session, 1);
    assert!(full.old_bytes > 39_000 && full.live_bytes < 18_000, "{full:?}");
    run(&mut session, "etcdctl compaction 41");
    let compacted = disk(&session, 1);
    assert_eq!((compacted.old_bytes, compacted.file_bytes()), (0, full.file_bytes()));
    run(&mut session, "etcdctl --endpoints=n2 defrag");
    assert!(disk(&session, 1).file_bytes() < 26_000);
    assert_eq!(disk(&session, 2).file_bytes(), full.file_bytes());
}

#[test]
fn a_slow_sync_names_the_write_that_waits() {
    let session = after(3, "set sync-latency n1 2500ms\netcdctl --endpoints=n1 put a 1 &");
    let sync = read!(session, Disks).disks.remove(0).sync.unwrap();
    assert_eq!(sync.entry.as_deref(), Some("put a 1"));
    assert!((2_100_000..2_300_000).contains(&sync.left_micros), "{sync:?}");
}

#[test]
fn tells_the_causes_of_gaps_apart() {
    for (lines, cause) in [
        ("crash n1", Outage::Crash),
        ("destroy n1", Outage::Crash),
        ("transfer n2", Outage::Handover),
        ("isolate n1", Outage::Partition),
        ("crash n2\ncrash n3", Outage::NoQuorum),
    ] {
        let past = read!(after(3, lines), Availability);
        assert_eq!(past.periods.iter().rev().find_map(|it| it.outage), Some(cause), "{lines}");
    }
}

#[test]
fn a_node_that_is_cut_off_causes_no_gap_whatever_its_term() {
    let session = after(3, "set pre-vote off\nrestart n3\nisolate n3\nadvance 9s");
    let now = read!(session, Availability).periods.pop().unwrap();
    let presences: Vec<_> = now.members.iter().map(|(_, presence)| *presence).collect();
    assert_eq!(presences, [Presence::Leading, Presence::Up, Presence::CutOff]);
}

#[test]
fn a_member_that_returns_catches_up_first() {
    let session = after(3, "crash n3\netcdctl put a 1\nrestart n3\nadvance 2s");
    let past = read!(session, Availability);
    let last: Vec<_> = past.periods.iter().rev().take(3).map(|it| it.members[2].1).collect();
    assert_eq!(last, [Presence::Up, Presence::CatchingUp, Presence::Down]);
}

#[test]
fn finds_a_lost_update_and_what_a_refused_transaction_saw() {
    let lines = "etcdctl put n 10\netcdctl get n\nclient b etcdctl put n 9\netcdctl put n 9\n\
                 etcdctl txn <<'END'\nvalue(\"n\") = \"10\"\n\nput n 9\n\n\nEND";
    let session = after(3, lines);
    let acts: Vec<Act> = read!(session, Clients).steps.into_iter().map(|step| step.act).collect();
    assert_eq!(acts[2], Act::Wrote { value: "9".into(), unseen: None });
    assert_eq!(acts[3], Act::Wrote { value: "9".into(), unseen: Some("b".into()) });
    let Act::Compared { conditions, succeeded: false, .. } = &acts[4] else { panic!("{acts:?}") };
    assert_eq!((&*conditions[0].right, conditions[0].found.as_deref()), ("= 10", Some("9")));
    assert_eq!(session.stage().clients[0].verdict, Verdict::Refused);
}

#[test]
fn a_lock_passes_on_while_its_old_owner_sleeps() {
    let lines = "etcdctl lock --ttl=10 door &\nadvance 1s\nclient b etcdctl lock --ttl=10 door &";
    let mut session = after(3, lines);
    let lock = |session: &Session| {
        let lock = read!(session, Clients).leases.locks.remove(0);
        assert!(
            lock.queue.iter().all(|lease| matches!(lease.left_seconds, Some(6..=10))),
            "{lock:?}"
        );
        (lock.queue.into_iter().filter_map(|lease| lease.client).collect::<String>(), lock.mistaken)
    };
    assert_eq!(lock(&session), ("ab".to_owned(), vec![]));
    run(&mut session, "pause client a\nadvance 15s");
    assert_eq!(lock(&session), ("b".to_owned(), vec!["a".to_owned()]));
    let acts: Vec<Act> = read!(session, Clients).steps.into_iter().map(|step| step.act).collect();
    assert_eq!(acts, [Act::Queued, Act::Locked, Act::Queued, Act::LostLock, Act::Locked]);
}

#[test]
fn a_write_in_the_minority_stays_with_its_copies() {
    let lines = "set check-quorum off\npartition n1 n2 | n3 n4 n5\nadvance 4s\n\
                 etcdctl --endpoints=n1 put city Rome\netcdctl --endpoints=n3 put city Lima";
    let stage = after(5, lines).stage();
    let stuck = stage.stuck.unwrap();
    assert_eq!((stuck.node, stuck.verdict), (Some(1), Verdict::TimedOut));
    assert_eq!(stuck.copies, Some(CopyCount { saved: 2, needed: 3 }));
    assert_eq!((&stage.clients[0].verdict, stage.clients[0].copies), (&Verdict::Done, None));
    let sides: Vec<_> = stage.sides.iter().map(|side| (side.voters, side.has_quorum)).collect();
    assert_eq!(sides, [(2, false), (3, true)]);
    assert_eq!(
        stage.nodes[1].log.last().map(|cell| (&*cell.text, cell.committed)),
        Some(("Rome", false))
    );
}

#[test]
fn a_client_without_a_server_stays_with_the_reason() {
    let client = after(3, "crash n2\netcdctl --endpoints=n2 get a").stage().clients.remove(0);
    assert_eq!((client.node, client.verdict), (Some(2), Verdict::Unreachable));
}

#[test]
fn every_view_is_the_same_after_rewinding() {
    let mut session = after(
        3,
        "client b etcdctl watch a &\netcdctl lock door &\netcdctl put a 1\ncrash n1\nadvance 3s",
    );
    let all =
        |session: &Session| View::ALL.map(|view| format!("{:?}", session.views().subject(view)));
    let (seq, then) = (session.seq(), all(&session));
    run(&mut session, "restart n1\netcdctl put a 2\netcdctl compaction 3\nadvance 2s\ncrash n1");
    assert_ne!(all(&session), then);
    session.seek(seq);
    assert_eq!(all(&session), then);
}
