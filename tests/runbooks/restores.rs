//! A restore forms a new cluster in the same session.

use lab_core::lesson::{GoalData, GoalKind};
use lab_core::link::Shared;
use lab_core::session::{Opening, Progress, Session};
use testkit::Random;

use super::{cluster, open, run, says};

const BACKUP: &str = "etcdctl put a kept\netcdctl snapshot save b.db\netcdctl put a lost\n\
                      for n in n1 n2 n3; do scp b.db $n:; done";
const MEMBERS: &str = "--initial-cluster n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380";

/// A line that stops, restores and starts one member.
fn restore(node: u64) -> String {
    format!(
        "ssh n{node} 'systemctl stop etcd; rm -rf /var/lib/etcd; etcdutl snapshot restore b.db \
         --data-dir /var/lib/etcd --name n{node} {MEMBERS} \
         --initial-advertise-peer-urls http://n{node}:2380; systemctl start etcd'"
    )
}

/// Checks that a link to a session shows the same run and the same terminal.
#[track_caller]
pub(super) fn assert_replays(session: &Session) {
    let shared = Shared::parse(Shared::of(session, "sandbox", "").text).expect("a link");
    let mut again = shared.open(Opening::default()).expect(&shared.text);
    while again.arrive(10_000) == Progress::Pending {}
    assert!(shared.is_same(&again), "{}", shared.text);
    let output = |session: &Session| {
        let entries = session.terminal().iter().filter(|it| !it.stdout.is_empty());
        entries.map(|it| it.stdout.clone()).collect::<Vec<_>>()
    };
    assert_eq!(output(&again), output(session), "{}", shared.text);
}

#[test]
fn members_that_are_restored_one_by_one_form_a_cluster() {
    let mut session = cluster();
    run(&mut session, BACKUP);
    let (before, hash) = (session.seq(), session.cluster().trace_hash());
    assert_eq!(run(&mut session, &[restore(1), restore(2)].join("\n")), "");
    assert_eq!(run(&mut session, "until leader\nssh n2 etcdctl get a"), "a\nkept\n");
    says(&mut session, "advance 3s\nssh n3 etcdctl get a --consistency=s", "lost");
    says(&mut session, "ssh n3 etcdctl put a b", "[exit 1]");
    let old: Vec<bool> = session.stage().nodes.iter().map(|node| node.has_old_data).collect();
    assert_eq!(old, [false, false, true]);
    says(&mut session, "ssh n3 journalctl -u etcd", "cluster ID mismatch");
    let lines = format!("{}\nuntil agreed\nassert key a = kept on all nodes", restore(3));
    assert_eq!(run(&mut session, &lines), "");
    assert_replays(&session);

    let (end, last) = (session.seq(), session.cluster().trace_hash());
    session.seek(before);
    assert_eq!(session.cluster().trace_hash(), hash);
    session.seek(end);
    assert_eq!(session.cluster().trace_hash(), last);
    session.seek(before);
    assert_eq!(run(&mut session, "ssh n1 etcdctl get a"), "a\nlost\n");
}

fn short_way() -> String {
    format!(
        "etcdutl snapshot restore b.db --data-dir new --name n1 {MEMBERS} \
         --initial-advertise-peer-urls http://n1:2380\nnodes 3 from new\nuntil leader"
    )
}

#[test]
fn running_clients_go_on() {
    let mut session = cluster();
    run(&mut session, &format!("{BACKUP}\nclient b repeat 40 every 500ms etcdctl put n $i &"));
    run(&mut session, &format!("advance 2s\n{}\nadvance 30s", short_way()));
    assert_eq!(run(&mut session, "assert key n = 40 on n1 and key a = kept on n1"), "");
    assert_replays(&session);
}

#[test]
fn homework_spans_a_restore_and_counts_inner_commands() {
    let goal = GoalData {
        id: "back".to_owned(),
        text: String::new(),
        kind: GoalKind::Reach,
        predicate: "key a = lost on n1 then key a = kept on all nodes".to_owned(),
        ..GoalData::default()
    };
    let opening = Opening { goals: vec![goal], ..Opening::default() };
    let mut session = open(opening.clone());
    run(
        &mut session,
        &format!("{BACKUP}\n{}\nuntil agreed", (1..=3).map(restore).collect::<Vec<_>>().join("\n")),
    );
    let (_, proof) = session.proofs().next().expect("the goal is reached");
    let checked = open(opening).prove("back", &proof.saved()).expect("it verifies");
    assert_eq!((proof.lines, checked.lines), (12, 12), "three lines, and three on each machine");
}

#[test]
fn a_session_of_format_1_keeps_its_behaviour() {
    let saved = cluster().saved().replace("raft-lab session 2", "raft-lab session 1");
    let mut old = Session::restore(Opening::default(), &saved).expect("it opens");
    says(&mut old, "etcdctl snapshot save b.db", "not multiple");
    says(&mut old, "etcdctl defrag", "n3:2379");
    run(&mut old, "etcdctl --endpoints=n1 snapshot save b.db");
    assert!(old.saved().contains("raft-lab session 1"));
}

/// Proves: no order of faults, stops, restores and returns breaks a guarantee or the replay.
#[test]
fn random_repairs_stay_safe() {
    let seeds = std::env::var("REPAIR_SEEDS").map_or(40, |it| it.parse().expect("a number"));
    for seed in 0..seeds {
        let (mut random, mut session) =
            (Random::new(seed), open(Opening { seed, ..Opening::default() }));
        run(&mut session, BACKUP);
        for round in 0..40 {
            let (number, n) = (1 + random.below(3), format!("n{}", 1 + random.below(4)));
            let line = match random.below(20) {
                0 | 1 => restore(number),
                2 => format!(
                    "{} {n}",
                    random.pick(&["crash", "tear", "pause", "isolate", "destroy"])
                ),
                3 => format!("stop {n}"),
                4 | 5 => "heal\nresume\nrestart".to_owned(),
                6 => format!("etcdctl member remove ${n}"),
                7 => format!("etcdctl member add {n} --peer-urls=http://{n}:2380"),
                8 => format!("start {n}"),
                9 => format!(
                    "advance 6s\netcdctl member remove ${n}\nadvance 1s\netcdctl member add {n} --peer-urls=http://{n}:2380\nstart {n}"
                ),
                10 => format!(
                    "ssh {n} 'systemctl stop etcd; mv /var/lib/etcd old{}; systemctl start etcd'",
                    random.below(2)
                ),
                11 => {
                    format!("ssh {n} 'systemctl stop etcd; etcd --data-dir old{}'", random.below(2))
                }
                12 => format!(
                    "ssh {n} 'systemctl stop etcd; etcd {}'",
                    random.pick(&["--force-new-cluster", ""])
                ),
                13 => format!("rm -rf new\n{} limit 5s", short_way()),
                14 => format!(
                    "curl -m 2 {n}:2379/readyz\nssh {n} etcdutl defrag --data-dir /var/lib/etcd"
                ),
                15 => format!("client c{round} etcdctl watch a &"),
                16 => "advance 3s".to_owned(),
                _ => format!("etcdctl --endpoints={n} put a {round}\nssh {n} etcdctl get a"),
            };
            run(&mut session, &line);
            let broken = session.cluster().violation();
            assert!(broken.is_none(), "seed {seed}: {broken:?}\n{}", session.saved());
            let views = session.views();
            drop((session.stage(), views.logs(None, 10), views.requests(20, false)));
        }
        assert_replays(&session);
    }
}
