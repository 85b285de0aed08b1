//! Lines that reach the lessons' goals, and lines that must not.

/// Goals that include another one if they are reached as the text says: the lesson's number, the
/// goal, and the included one.
pub(crate) const INCLUDED: &[(u32, &str, &str)] = &[
    // A leader crashes and another one is elected.
    (4, "behind", "crash"),
    (4, "split", "crash"),
];

/// Goals whose text goes on from another one: the lesson's number, the goal, and the one before it.
pub(crate) const AFTER: &[(u32, &str, &str)] = &[
    (12, "delete", "full"),
    (12, "repair", "full"),
    (12, "repair", "delete"),
    (16, "missed", "told"),
    (18, "both", "asleep"),
];

/// The lesson's number, a goal's ID, and lines that look like its solution but do not do what the
/// text asks for. They are typed from the start of the lesson.
pub(crate) type WrongWay = (u32, &'static str, &'static [&'static str]);

/// Lines that the first widget of lesson 1 sends for each of its buttons.
const FIVE_PEOPLE: &[&str] = &[
    r#"etcdctl put /people/john '{"name":"John Doe","age":45,"location":"New York","salary":5000}'"#,
    r#"etcdctl put /people/dave '{"name":"Dave Smith","age":34,"location":"New York","salary":4000}'"#,
    r#"etcdctl put /people/aryan '{"name":"Aryan Kumar","age":10,"location":"New York","grade":"A"}'"#,
    r#"etcdctl put /people/lauren '{"name":"Lauren Rob","age":13,"location":"Bangalore","grade":"C"}'"#,
    r#"etcdctl put /people/lily '{"name":"Lily Oliver","age":15,"location":"Bangalore","grade":"B","email":"lily@example.org"}'"#,
];

/// Fills the store of lesson 12.
const FILL: &str = "repeat 60 etcdctl put report $text";

/// None of these lines may reach the goal.
pub(crate) const WRONG_WAYS: &[WrongWay] = &[
    (1, "put", FIVE_PEOPLE),
    (1, "put", &["etcdctl put /people/maya x"]),
    // Without the single quotes, the shell removes the double quotes, and the value is not JSON.
    (
        1,
        "put",
        &[
            r#"etcdctl put /people/maya {"name":"Maya Chen","age":29,"location":"New York","salary":4500}"#,
        ],
    ),
    (1, "field", FIVE_PEOPLE),
    (1, "field", &["etcdctl put /people/lily phone"]),
    (1, "field", &[r#"etcdctl put /people/lily '{"phone":"555-0147"}'"#]),
    (1, "reliable", &["etcdctl put greeting hello", "etcdctl get greeting", "crash n2"]),
    (1, "reliable", &["crash n2", "etcdctl get greeting"]),
    (2, "put", &["etcdctl put john name", "etcdctl put name joe"]),
    // The terminal already shows the number, but only reading the old revision counts.
    (2, "past", &["etcdctl put fruit/plum 27", "etcdctl get fruit/plum"]),
    (2, "past", &["etcdctl get fruit/plum --rev=6", "etcdctl get fruit/pear --rev=4"]),
    (2, "delete", &["etcdctl del \"\" --prefix"]),
    (2, "delete", &["etcdctl del fruit/apple fruit/plum"]),
    (3, "copies", &["etcdctl put name lily", "etcdctl --endpoints=n1 put name lily"]),
    (3, "copies", &["etcdctl put name lily", "etcdctl --endpoints=n2 get name"]),
    (3, "copies", &["etcdctl --endpoints=n2 put name joe", "etcdctl put name lily"]),
    // One after the other is not at the same time.
    (
        3,
        "race",
        &[
            "client john etcdctl --endpoints=n2 put seat john &",
            "client joe etcdctl --endpoints=n3 put seat joe &",
        ],
    ),
    // Joe first, John second.
    (
        3,
        "turn",
        &[
            "client joe etcdctl --endpoints=n3 put room joe &",
            "client john etcdctl --endpoints=n2 put room john &",
        ],
    ),
    (3, "lose", &["crash n3", "restart", "etcdctl put name jim"]),
    (3, "lose", &["etcdctl put name jim", "crash n3", "restart"]),
    (3, "lose", &["crash n3", "etcdctl put name jim"]),
    // A follower crashes, and the leader transfers leadership.
    (4, "crash", &["crash follower", "transfer follower"]),
    (4, "crash", &["isolate leader", "advance 5s", "crash follower"]),
    (4, "isolate", &["isolate follower", "advance 5s", "heal"]),
    (4, "isolate", &["isolate leader", "heal", "advance 5s"]),
    (4, "isolate", &["crash leader", "advance 5s", "restart"]),
    // n1 has caught up before the leader crashes.
    (
        4,
        "behind",
        &[
            "isolate n1",
            "etcdctl --endpoints=n2,n3,n4,n5 put name john",
            "crash leader",
            "until leader",
            "heal",
            "until not behind n1",
            "crash leader",
        ],
    ),
    // With random timers or a fast network, the first candidate wins.
    (4, "split", &["set latency 200ms", "crash leader", "advance 6s"]),
    // A link that is as fast as the others, or cut.
    (5, "slow", &["etcdctl put name joe", "etcdctl put name joan"]),
    (5, "slow", &["cut n1 n3", "etcdctl put name joe", "heal", "etcdctl put name joan"]),
    (5, "slow", &["crash n3", "etcdctl put name joe", "restart", "etcdctl put name joan"]),
    (5, "dead", &["etcdctl put colour green", "crash n3", "restart"]),
    // n2 has a new leader by then, so blue is not lost.
    (
        5,
        "overwritten",
        &[
            "isolate n1",
            "advance 3s",
            "etcdctl --endpoints=n2 put colour blue",
            "crash n1",
            "heal",
            "etcdctl put colour gold",
            "restart",
        ],
    ),
    (6, "two-down", &["crash follower", "etcdctl put colour green", "crash follower"]),
    (6, "two-down", &["nodes 4", "until leader", "crash follower", "etcdctl put colour green"]),
    (6, "stopped", &["nodes 2", "until leader", "crash follower", "etcdctl put colour blue"]),
    (6, "back", &["crash follower", "crash follower", "etcdctl put colour gold"]),
    (
        6,
        "four",
        &[
            "nodes 4",
            "until leader",
            "crash follower",
            "crash follower",
            "etcdctl put colour green",
        ],
    ),
    (7, "minority", &["etcdctl --endpoints=n1 put colour green"]),
    (7, "majority", &["etcdctl --endpoints=n3 put colour blue"]),
    // A new cluster has one leader, too, but nothing was healed.
    (7, "heal", &["partition n1 n2 | n3 n4 n5", "until leader", "nodes 5", "until leader"]),
    (7, "heal", &["partition n1 n2 | n3 n4 n5", "heal"]),
    // Written through n1, which hears every leader.
    (
        7,
        "triangle",
        &[
            "set check-quorum on",
            "nodes 3",
            "until leader",
            "transfer n1",
            "until leader is n1",
            "cut n1 n3",
            "etcdctl --endpoints=n3 put colour gold",
            "transfer n2",
            "until leader is n2",
            "etcdctl --endpoints=n1 put colour gold",
        ],
    ),
    // No client wrote while n3 was cut off, so its answer is up to date.
    (8, "stale", &["isolate n3", "client b etcdctl get colour --consistency=s"]),
    (8, "stale", &["isolate n3", "etcdctl put colour green", "etcdctl --endpoints=n2 get colour"]),
    (8, "silent", &["isolate n3", "client b etcdctl get colour --consistency=s"]),
    (8, "current", &["etcdctl put colour gold", "client b etcdctl get colour"]),
    (9, "two-fail", &["crash n2", "restart n2", "etcdctl put colour green"]),
    (9, "third", &["nodes 3", "until agreed", "crash n3", "restart"]),
    // n3 has never run, so it has not crashed.
    (
        9,
        "one-fails",
        &[
            "crash n2",
            "etcdctl put colour green",
            "restart n2",
            "until leader",
            "advance 6s",
            "etcdctl member add n3 --peer-urls=http://n3:2380",
            "etcdctl put colour blue",
        ],
    ),
    (9, "replace", &["nodes 4", "until agreed", "advance 6s", "etcdctl member remove $n1"]),
    // Written and read through the same member.
    (10, "works", &["etcdctl --endpoints=n1 put test hello", "etcdctl --endpoints=n1 get test"]),
    // All at once, and one of them not at all.
    (10, "update", &["crash n1", "crash n2", "crash n3", "restart", "advance 3s"]),
    (10, "update", &["crash n1", "restart n1", "advance 3s", "crash n2", "restart n2"]),
    // Written again without a look at the old revision.
    (10, "mistake", &["etcdctl del \"\" --prefix", "etcdctl put shop/open yes"]),
    (11, "accident", &["etcdctl del /people/dan"]),
    (11, "restore", &["etcdutl snapshot restore night.db --data-dir new"]),
    (11, "restore", &["etcdctl del --prefix /people/", "etcdctl put /people/ann 5551"]),
    // Not full yet, or not smaller.
    (12, "full", &["repeat 3 etcdctl put visits $i"]),
    (12, "delete", &["etcdctl del report", "etcdctl put visits 1"]),
    (12, "repair", &["etcdctl compaction 48", "etcdctl defrag --cluster", "etcdctl put visits 1"]),
    (12, "delete", &["etcdctl put visits 1", "etcdctl del report"]),
    (
        12,
        "repair",
        &[FILL, "etcdctl compaction 48", "etcdctl alarm disarm", "etcdctl put visits 1"],
    ),
    (
        12,
        "repair",
        &[FILL, "etcdctl defrag --cluster", "etcdctl alarm disarm", "etcdctl put visits 1"],
    ),
    (13, "follower", &["etcdctl put colour green", "set sync-latency n3 2500ms"]),
    // Without a write, or crashed instead of slow.
    (13, "leader", &["set sync-latency n1 2500ms", "advance 5s"]),
    (13, "leader", &["etcdctl put colour blue", "crash n1", "advance 5s"]),
    (13, "patience", &["set election-timeout 10s", "etcdctl put colour gold"]),
    (14, "trap", &["etcdctl put colour green"]),
    (14, "rescue", &["nodes 2", "until leader", "etcdctl put colour blue"]),
    (14, "learner", &["nodes 3", "until leader", "crash n3", "etcdctl put colour gold"]),
    (14, "promote", &["nodes 3", "until leader"]),
    (15, "follower", &["transfer n2", "until leader is n2", "crash n2", "restart n2"]),
    (15, "leader", &["transfer n2", "until leader is n2", "crash n1", "restart n1"]),
    // Crashed without handing over.
    (
        15,
        "hand-over",
        &["transfer n3", "until leader is n3", "crash n3", "advance 3s", "restart n3"],
    ),
    (16, "told", &["etcdctl put pod/mail running", "client b etcdctl watch pod/ --prefix &"]),
    (16, "missed", &["client b etcdctl watch pod/ --prefix &", "etcdctl del pod/web"]),
    (16, "late", &["etcdctl compaction 5", "client b etcdctl watch pod/ --prefix --rev=6 &"]),
    (17, "lost", &["etcdctl get tickets", "etcdctl put tickets 9"]),
    (17, "lost", &["client b etcdctl put tickets 9", "etcdctl put tickets 9"]),
    (17, "lost", &["client b etcdctl put tickets 9", "etcdctl put tickets 8"]),
    (17, "refused", &[r#"etcdctl txn <<<$'value("tickets") = "10"\n\nput tickets 9\n\n'"#]),
    (17, "sold", &["etcdctl put tickets 8"]),
    (18, "asleep", &["pause client a", "advance 5s", "resume client a"]),
    (18, "both", &["etcdctl put page a", "client b etcdctl put page b"]),
    (18, "guarded", &[r#"etcdctl txn <<<$'value("page") = "draft"\n\nput page a\n\n'"#]),
    (19, "no-answer", &["restart n2", "etcdctl put colour blue"]),
    (
        19,
        "only-reads",
        &["etcdctl compaction 50", "etcdctl alarm disarm", "etcdctl put colour blue"],
    ),
    (19, "half-done", &["etcdctl put colour blue"]),
    (19, "old-values", &["etcdctl put colour blue"]),
    (19, "new-leaders", &["restart", "etcdctl put colour blue"]),
];
