//! Table of all commands and settings, for `help`, completion and "did you mean".

use std::fmt::Write;

/// A command of the language.
pub(super) struct Entry {
    /// Its first word.
    pub(super) name: &'static str,
    /// An example.
    pub(super) usage: &'static str,
    /// Short description.
    pub(super) says: &'static str,
    /// Heading under which `help` lists it.
    pub(super) group: Group,
}

/// A heading of the help text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    Client,
    Machine,
    Cluster,
    Nodes,
    Links,
    Time,
    Raft,
    Lab,
}

impl Group {
    const ALL: [Group; 8] = [
        Group::Client,
        Group::Machine,
        Group::Nodes,
        Group::Links,
        Group::Time,
        Group::Cluster,
        Group::Raft,
        Group::Lab,
    ];

    fn title(self) -> &'static str {
        match self {
            Group::Client => "Talk to the cluster",
            Group::Cluster => {
                "Set it up (nodes and seed start a new cluster; set changes the running one)"
            }
            Group::Machine => "Sit at a machine (help shell lists pipes, loops and filters)",
            Group::Nodes => "Break and fix nodes",
            Group::Links => "Break and fix links",
            Group::Time => "Let time pass",
            Group::Raft => "Raft itself",
            Group::Lab => "Look around",
        }
    }
}

const fn entry(name: &'static str, usage: &'static str, says: &'static str, group: Group) -> Entry {
    Entry { name, usage, says, group }
}

/// Every command, in the order of the help text.
pub(super) const COMMANDS: [Entry; 56] = [
    entry(
        "etcdctl",
        "etcdctl put name john",
        "run etcd's own client; etcdctl help lists more",
        Group::Client,
    ),
    entry(
        "etcdutl",
        "etcdutl snapshot status backup.db",
        "look at a backup, or restore it",
        Group::Client,
    ),
    entry("client", "client b etcdctl get name", "run a command as another client", Group::Client),
    entry(
        "repeat",
        "repeat 50 etcdctl put a $i",
        "run it so often; every 500ms sets a pace, & runs it in the background",
        Group::Client,
    ),
    entry("jobs", "jobs", "commands you sent to the background with &", Group::Client),
    entry("kill", "kill %1", "end one of them", Group::Client),
    entry("interrupt", "interrupt", "send Ctrl-C to the foreground command", Group::Client),
    entry(
        "type",
        "type get name",
        "type a line of input for the foreground command",
        Group::Client,
    ),
    entry("export", "export ETCDCTL_ENDPOINTS=n1", "set a variable of the shell", Group::Client),
    entry("unset", "unset ETCDCTL_ENDPOINTS", "forget it again", Group::Client),
    entry(
        "ssh",
        "ssh n2",
        "move to that machine; ssh n2 COMMAND runs one command there",
        Group::Machine,
    ),
    entry("exit", "exit", "return from there", Group::Machine),
    entry("systemctl", "systemctl status etcd", "also stop, start and restart", Group::Machine),
    entry("journalctl", "journalctl -u etcd", "the log of its etcd", Group::Machine),
    entry(
        "curl",
        "curl n1:2379/health",
        "also /readyz, /livez, /version and /metrics",
        Group::Machine,
    ),
    entry("scp", "scp backup.db n2:", "copy a file; there are ls, mv and rm, too", Group::Machine),
    entry(
        "etcd",
        "etcd --data-dir new",
        "start its etcd on another data directory",
        Group::Machine,
    ),
    entry("stop", "stop n2", "shut it down cleanly; a leader hands over first", Group::Nodes),
    entry("crash", "crash n2", "kill its process; unsynced writes are lost", Group::Nodes),
    entry("tear", "tear n2", "kill it in the middle of a disk write", Group::Nodes),
    entry("destroy", "destroy n2", "its machine is gone, with its disk", Group::Nodes),
    entry(
        "restart",
        "restart n2",
        "restart it from its disk (default: all that are down)",
        Group::Nodes,
    ),
    entry("pause", "pause n2", "freeze its process; pause client b freezes a client", Group::Nodes),
    entry("resume", "resume n2", "unfreeze it (default: all that are paused)", Group::Nodes),
    entry("start", "start n6", "start a new node after etcdctl member add", Group::Nodes),
    entry("clock", "clock n2 1.2x", "make its clock run fast or slow", Group::Nodes),
    entry("expire", "expire n2", "its certificate expires", Group::Nodes),
    entry("replace", "replace disk n2", "give it a good disk, cable or certificate", Group::Nodes),
    entry("cut", "cut n1 n3", "let nothing through; cut n1 -> n3 cuts one way only", Group::Links),
    entry("heal", "heal n1 n3", "mend a link; alone: all of them", Group::Links),
    entry("isolate", "isolate n1", "cut all of a node’s links", Group::Links),
    entry("partition", "partition n1 n2 | n3 n4 n5", "cut the cluster into groups", Group::Links),
    entry("clog", "clog n1 -> n2", "messages wait, none is lost", Group::Links),
    entry("unclog", "unclog n1 -> n2", "let the waiting messages through", Group::Links),
    entry("loss", "loss n1 -> n2 20%", "some messages get lost", Group::Links),
    entry("latency", "latency n1 n2 200ms", "how long messages take, each way", Group::Links),
    entry("jitter", "jitter n1 n2 10ms", "maximum random extra delay", Group::Links),
    entry(
        "duplicate",
        "duplicate n1 -> n2 5%",
        "some messages arrive twice; duplicate m17 duplicates only m17",
        Group::Links,
    ),
    entry("drop", "drop m17", "lose one message; or drop append n1 -> n2", Group::Links),
    entry("delay", "delay m17 1s", "hold one message back", Group::Links),
    entry("advance", "advance 500ms", "let virtual time pass", Group::Time),
    entry("step", "step", "run one event; step 10 runs ten", Group::Time),
    entry("until", "until leader", "run until it is true; limit 10s sets a timeout", Group::Time),
    entry("assert", "assert term >= 2", "fail if it is not true now", Group::Time),
    entry(
        "nodes",
        "nodes 5",
        "a new cluster of 1 to 7 nodes; nodes 3 from new restores one",
        Group::Cluster,
    ),
    entry("seed", "seed 7", "a new cluster with different random events", Group::Cluster),
    entry("set", "set latency 40ms", "a setting; help set lists them", Group::Cluster),
    entry("transfer", "transfer n3", "ask the leader to hand over", Group::Raft),
    entry(
        "disable",
        "disable persist-vote",
        "leave out a rule; help disable lists them",
        Group::Raft,
    ),
    entry("enable", "enable persist-vote", "keep it again", Group::Raft),
    entry("proceed", "proceed", "go on after a broken safety property", Group::Raft),
    entry("diagnose", "diagnose n2 network", "name the cause of a lesson’s incident", Group::Lab),
    entry("status", "status", "a small table of all nodes", Group::Lab),
    entry("journal", "journal n2", "what etcd on n2 wrote to its log last", Group::Lab),
    entry("help", "help", "this text; help cut explains cut", Group::Lab),
    entry("#", "# a note", "a comment", Group::Lab),
];

/// A setting for `set`.
pub(super) struct SettingEntry {
    /// Its name.
    pub(super) name: &'static str,
    /// An example value.
    pub(super) example: &'static str,
    /// Short description.
    pub(super) says: &'static str,
}

const fn setting(name: &'static str, example: &'static str, says: &'static str) -> SettingEntry {
    SettingEntry { name, example, says }
}

/// Every setting, in the order of the help text.
pub(super) const SETTINGS: [SettingEntry; 14] = [
    setting("heartbeat", "100ms", "how often the leader sends a heartbeat"),
    setting(
        "election-timeout",
        "1000ms",
        "silence before a follower starts an election; up to twice as long",
    ),
    setting("latency", "40ms", "how long a message takes, on every link"),
    setting("jitter", "10ms", "how much longer it can take, at random"),
    setting("loss", "1%", "how many messages get lost, on every link"),
    setting(
        "sync-latency",
        "2ms",
        "how long a disk takes to save a write; n1 800ms is for n1 only",
    ),
    setting("client-latency", "1ms", "how long a message takes between a client and a node"),
    setting("pre-vote", "off", "ask for support before starting an election"),
    setting("check-quorum", "off", "a leader without a majority steps down"),
    setting("strict-reconfig-check", "off", "allow member changes while a member is down"),
    setting("snapshot-count", "100", "entries between two snapshots"),
    setting("quota-backend-bytes", "65536", "how large a node's store may get"),
    setting("certificates", "on", "clients must show a certificate; or expired: none is good"),
    setting("etcd", "3.7", "a new cluster with this release of etcd"),
];

/// Topics for `help TOPIC`.
pub(super) fn topics() -> impl Iterator<Item = &'static str> {
    COMMANDS.iter().map(|entry| entry.name).chain(["predicates", "shell", "node", "link"])
}

/// Output of `help`.
#[inline(never)]
pub fn help() -> String {
    let mut text = String::new();
    for group in Group::ALL {
        let _ = writeln!(text, "{}", group.title());
        for entry in COMMANDS.iter().filter(|entry| entry.group == group) {
            let _ = writeln!(text, "  {:<26}  {}", entry.usage, entry.says);
        }
    }
    text.push_str(
        "Refer to nodes as n1 to n7, leader or follower. Put @1204 or @12.48s before a line to\n\
         run it at that event or time. help predicates lists what until and assert understand.\n",
    );
    text
}

/// Output of `help TOPIC`; `None` if there is no such topic.
#[inline(never)]
pub fn help_about(name: &str) -> Option<String> {
    match name {
        "predicates" => return Some(PREDICATES.to_owned()),
        "shell" => return Some(SHELL.to_owned()),
        "node" => return Some(NODE.to_owned()),
        "link" => return Some(LINK.to_owned()),
        _ => {}
    }
    let entry = COMMANDS.iter().find(|entry| entry.name == name)?;
    let mut text = format!("{:<28}  {}\n", entry.usage, entry.says);
    match name {
        "set" => {
            for setting in &SETTINGS {
                let line = format!("set {} {}", setting.name, setting.example);
                let _ = writeln!(text, "{line:<28}  {}", setting.says);
            }
        }
        "disable" | "enable" => {
            text.push_str("Raft rules you can leave out:\n");
            for rule in sim::member::raft_core::Rule::ALL {
                let _ = writeln!(text, "  {}", rule.name());
            }
        }
        "until" | "assert" => text.push_str(PREDICATES),
        "drop" | "delay" => {
            let kinds =
                crate::values::MessageName::ALL.map(crate::values::MessageName::name).join(" ");
            let _ = writeln!(text, "Replace m17 with a kind and a link to pick the oldest match.");
            let _ = writeln!(text, "Kinds: {kinds}");
        }
        _ => {}
    }
    Some(text)
}

const SHELL: &str = "\
The shell understands what runbooks use:
  a | b    a; b    a && b    a || b    $(a)    $?
  for n in n1 n2; do a; done
  2>/dev/null    2>&1    > file    < file    <<EOF
  echo seq sleep true false          cat grep egrep cut head tail wc
  ls mv rm scp                       sudo env sh -c docker exec kubectl exec
";

const NODE: &str = "\
A node is n1 to n7, or one of two words that find it for you:
  leader      the running node that leads in the highest term and reaches a quorum
  follower    the lowest-numbered running node that is not the leader
";

const LINK: &str = "\
A link joins two nodes:
  n1 n3       both ways
  n1 -> n3    from n1 to n3 only
";

const PREDICATES: &str = "\
What can be true or false:
  leader                        there is a leader; also: no leader, leader is n2
  role n1 = candidate           follower, pre-candidate, candidate or leader
  term >= 3                     the highest term; term n1 >= 3 is one node's
  commit n2 >= 5                also applied, log, durable, revision
  key name = john on all nodes  on n3, on 2 nodes; key name missing on n3
  key name has age = 15 on n3   its value is JSON with this field
  write acknowledged            the latest write; also failed, unknown, waiting
  write through n2 waiting      also write of name = john, read of name at revision < 6
  client a failed               the latest call of a client; also ok, unknown, waiting
  down = 2                      also leaders, candidates, nodes, event; time >= 5s
  leases = 1                    also alarms; lock door = 2: who holds it or waits for it
  size n1 > 60000               bytes of its store's file
  crashed n1                    also running, paused, isolated, behind, slow
  cut n1 -> n2                  also cut n1 n2, clogged n1 -> n2
  partitioned                   also quorum lost, violated, modified
  watch fired                   it told its client something; also caught up, refused
  txn succeeded                 its conditions were true; also txn refused
  snapshot saved                a client has saved a backup
  agreed                        all nodes are up, their logs and stores equal
Combine them with not, and, or and parentheses. P for 5s: it has been so that long. P since start:
it was so once. P while Q: once both at a time. P then Q: first the one, later the other.
";
