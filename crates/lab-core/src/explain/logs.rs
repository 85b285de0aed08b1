//! Logs of all nodes side by side, one window of indexes at a time.

use std::fmt;

use catalogue::{Message, msg};
use sim::member::kv_core::{Bytes, RequestOp, TxnRequest};
use sim::member::raft_core::{Data, Entry, Index, Payload, RoleKind};
use sim::member::{Command, MemberChange, Proposal, Seat};
use sim::{Cluster, Node};

use crate::explain::cells::{entry_at, summary};
use crate::explain::stage::others;
use crate::explain::view::{LogEntryView, LogRowView, LogsView};
use crate::explain::words::readable;

/// Maximum length of a key or value in the text.
const TEXT_CHARS: usize = 60;

/// Text of a label or a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Text {
    /// Text that is never translated: a number, a name, a command or stored data.
    Verbatim(String),
    /// Words from the catalogue.
    Words(Message),
}

impl Text {
    pub(crate) fn verbatim(value: impl fmt::Display) -> Text {
        Text::Verbatim(value.to_string())
    }
}

impl From<Message> for Text {
    fn from(message: Message) -> Text {
        Text::Words(message)
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Text::Verbatim(text) => f.write_str(text),
            Text::Words(message) => message.fmt(f),
        }
    }
}

/// A window of the logs that starts at `from`, or their end.
pub(crate) fn logs(cluster: &Cluster, from: Option<u64>, columns: u64) -> LogsView {
    let nodes: Vec<&Node> = cluster.nodes().filter(|node| node.starts() > 0).collect();
    let newest = nodes.iter().map(|node| last_index(node)).max().unwrap_or(0);
    let end = (newest + 1).saturating_sub(columns).max(1);
    let first = from.map_or(end, |from| from.clamp(1, end));
    let last = (first + columns - 1).min(newest);
    let mut rows: Vec<LogRowView> = nodes.iter().map(|node| row(node, first, last)).collect();
    mark_conflicts(&mut rows);
    LogsView { first, last, newest, columns, rows }
}

fn last_index(node: &Node) -> u64 {
    match node.member() {
        Some(member) => member.raft().last_index().0,
        None => node.disk().durable_index().0,
    }
}

fn row(node: &Node, first: u64, last: u64) -> LogRowView {
    let raft = node.member().map(|member| member.raft());
    let stored = node.disk().stored();
    let (commit, applied, begins) = match raft {
        Some(raft) => (raft.commit(), raft.last_applied(), Some(raft.log().first_index())),
        // Only its disk is left: after a restart it applies everything again.
        None => (stored.hard_state.commit, Index(0), stored.log.front().map(|entry| entry.index)),
    };
    let durable = node.disk().durable_index();
    let cell = |index: u64| {
        let entry = entry_at(node, index)?;
        Some(LogEntryView {
            index,
            term: entry.term.0,
            committed: entry.index <= commit,
            applied: entry.index <= applied,
            durable: entry.index <= durable,
            conflicts: false,
            text: content(entry).to_string(),
            word: summary(entry).0,
        })
    };
    let leads = raft.is_some_and(|raft| raft.role_kind() == RoleKind::Leader);
    LogRowView {
        node: node.id().0,
        runs: node.member().is_some(),
        leads,
        term: raft.map_or(stored.hard_state.term, |raft| raft.term()).0,
        compacted: begins.map_or(0, |index| index.0.saturating_sub(1)),
        commit: commit.0,
        applied: applied.0,
        durable: durable.0,
        last: last_index(node),
        cells: (first..=last).map(cell).collect(),
        progress: raft.filter(|_| leads).map(others).unwrap_or_default(),
    }
}

/// Marks entries that may be lost: two nodes have entries of different terms at the same index.
/// Committed entries are never lost.
fn mark_conflicts(rows: &mut [LogRowView]) {
    let columns = rows.first().map_or(0, |row| row.cells.len());
    for place in 0..columns {
        let term = |row: &LogRowView| row.cells.get(place)?.as_ref().map(|cell| cell.term);
        let mut terms = rows.iter().filter_map(term);
        let first = terms.next();
        if terms.all(|term| Some(term) == first) {
            continue;
        }
        for row in rows.iter_mut() {
            if let Some(Some(cell)) = row.cells.get_mut(place) {
                cell.conflicts = !cell.committed;
            }
        }
    }
}

/// Content of an entry, as an `etcdctl` command where there is one.
pub(crate) fn content(entry: &Entry) -> Text {
    match &entry.payload {
        Payload::Empty => msg!("log-content-empty").into(),
        Payload::Normal(data) => proposal(data),
        Payload::Config(change) => proposal(&change.context),
    }
}

/// The command in an entry. Only the entry that ends a joint change has none.
fn proposal(data: &Data) -> Text {
    match Proposal::decode(data) {
        Some(proposal) => command(&proposal.command),
        None => msg!("log-content-leave-joint").into(),
    }
}

/// A change of the store or of the members, as a command.
fn command(command: &Command) -> Text {
    Text::Verbatim(match command {
        Command::Restore(_) => return msg!("log-content-restore").into(),
        Command::Put(put) => format!("put {} {}", text(&put.key), text(&put.value)),
        Command::DeleteRange(range) => match &range.range_end {
            None => format!("del {}", text(&range.key)),
            Some(end) => {
                let (key, end) = (text(&range.key), text(end));
                return msg!("log-content-delete-range", key, end).into();
            }
        },
        Command::Member(change) => match change {
            MemberChange::Add(node, Seat::Voter) => format!("member add {node}"),
            MemberChange::Add(node, Seat::Learner) => format!("member add {node} --learner"),
            MemberChange::Promote(node) => format!("member promote {node}"),
            MemberChange::Remove(node) => format!("member remove {node}"),
            MemberChange::Publish(node) => {
                return msg!("log-content-publish", node = node.to_string()).into();
            }
            MemberChange::Update(node) => format!("member update {node}"),
        },
        Command::Txn(txn) => return transaction(txn),
        Command::Compact(revision) => format!("compaction {}", revision.0),
        Command::LeaseGrant(grant) => format!("lease grant {} ({:x})", grant.ttl, grant.id.0),
        Command::LeaseRevoke(id) => format!("lease revoke {:x}", id.0),
        Command::Alarm(node) => return msg!("log-content-alarm", node = node.to_string()).into(),
        Command::Disarm(node) => format!("alarm disarm {node}"),
        Command::Alarms => "alarm list".to_owned(),
        Command::Auth(request) => request.to_string(),
    })
}

/// A transaction in one line: `txn 1 compare: put a 1; get b | del c`.
fn transaction(txn: &TxnRequest) -> Text {
    let branch = |ops: &[RequestOp]| {
        let ops: Vec<String> = ops.iter().map(|op| operation(op).to_string()).collect();
        ops.join("; ")
    };
    let mut operations = branch(&txn.success);
    if !txn.failure.is_empty() {
        operations = format!("{operations} | {}", branch(&txn.failure));
    }
    msg!("log-content-txn", compares = txn.compare.len(), operations).into()
}

/// An operation of a transaction, as a command.
pub(crate) fn operation(op: &RequestOp) -> Text {
    match op {
        RequestOp::Put(put) => command(&Command::Put(put.clone())),
        RequestOp::DeleteRange(range) => command(&Command::DeleteRange(range.clone())),
        RequestOp::Range(range) => Text::Verbatim(["get ", &text(&range.key)].concat()),
        RequestOp::Txn(txn) => transaction(txn),
    }
}

/// Bytes as text, shortened if they are long.
pub(crate) fn text(bytes: &Bytes) -> String {
    readable(bytes, TEXT_CHARS)
}

#[cfg(test)]
mod tests {
    use crate::session::{Opening, Session};

    fn session(setup: &str) -> Session {
        Session::new(Opening { setup: setup.to_owned(), ..Opening::default() }).expect("good")
    }

    #[test]
    fn shows_any_window_of_the_logs() {
        let mut session = session("until leader\netcdctl put name john\nadvance 1s");
        let logs = session.views().logs(None, 20);
        assert_eq!((logs.first, logs.last, logs.newest), (1, 2, 2));
        for row in &logs.rows {
            let cells: Vec<_> = row.cells.iter().flatten().collect();
            assert_eq!(cells[0].text, "empty: a new leader’s first entry");
            assert_eq!(cells[1].text, "put name john");
            assert!(cells.iter().all(|cell| cell.committed && cell.applied && cell.durable));
            assert_eq!(row.progress.len(), if row.leads { 2 } else { 0 });
        }
        for key in 0..40 {
            session.apply(&format!("etcdctl put k{key} v")).expect("a line");
            while session.busy() {
                session.step();
            }
        }
        let newest = session.views().logs(None, 20);
        assert_eq!((newest.last, newest.rows[0].cells.len()), (newest.newest, 20));
        let window = session.views().logs(Some(3), 20);
        assert_eq!((window.first, window.last), (3, 22));
        assert_eq!(
            window.rows[0].cells[0].as_ref().map(|cell| cell.text.as_str()),
            Some("put k0 v")
        );
        assert_eq!(session.views().logs(Some(9_999), 20).first, newest.first);
    }

    #[test]
    fn separates_compacted_from_missing_entries_and_marks_conflicts() {
        let puts = |count: u32, endpoint: &str| -> String {
            let put = |key| format!("etcdctl {endpoint} put k{key} v\n");
            (0..count).map(put).collect()
        };
        let script =
            format!("set snapshot-count 5\nnodes 3\nuntil leader\n{}advance 1s", puts(12, ""));
        let compacted = session(&script);
        let row = &compacted.views().logs(Some(1), 20).rows[0];
        assert!(row.compacted > 0, "{row:?}");
        let script = "until leader\ntransfer n1\nuntil leader is n1\npartition n1 | n2 n3\n\
                      etcdctl --endpoints=n1 --command-timeout=200ms put a 1\nuntil leader is n2 or leader is n3\n\
                      etcdctl --endpoints=n2 put a 2";
        let logs = session(script).views().logs(None, 20);
        let conflicts = |node: usize| -> Vec<u64> {
            let cells = logs.rows[node].cells.iter().flatten();
            cells.filter(|cell| cell.conflicts).map(|cell| cell.index).collect()
        };
        assert!(!conflicts(0).is_empty(), "{logs:#?}");
        assert!(logs.rows.iter().all(|row| {
            row.cells.iter().flatten().all(|cell| !(cell.conflicts && cell.committed))
        }));
    }
}
