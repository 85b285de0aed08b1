//! Tables of a node's followers, entries and keys.

use catalogue::msg;
use sim::member::Member;
use sim::member::kv_core::RangeRequest;
use sim::member::raft_core::{Entry, Index, Payload, ProgressState, Raft};

use super::{Label, Row, Table, Text};
use crate::explain::logs::{content, text};

/// Maximum number of log entries: the last ones are listed.
const ENTRIES_MAX: u64 = 40;
/// Maximum number of keys: the first ones are listed.
const KEYS_MAX: i64 = 20;

/// Progress of the followers, as a leader sees it (Raft Figure 2, etcd's tracker).
pub(super) fn progress(raft: &Raft) -> Table {
    let columns = vec![
        Label::plain(msg!("inspect-progress-node")),
        Label::field("matchIndex", msg!("inspect-progress-match-why")),
        Label::field("nextIndex", msg!("inspect-progress-next-why")),
        Label::explained(msg!("inspect-progress-state"), msg!("inspect-progress-state-why")),
        Label::explained(msg!("inspect-progress-flight"), msg!("inspect-progress-flight-why")),
        Label::explained(msg!("inspect-progress-heard"), msg!("inspect-progress-heard-why")),
    ];
    let mut rows = Vec::new();
    for (id, progress) in raft.progress() {
        let is_leader = id == raft.id();
        let state = match progress.state {
            _ if is_leader => msg!("inspect-progress-itself"),
            ProgressState::Probe { sent: true } => msg!("inspect-progress-probe-sent"),
            ProgressState::Probe { sent: false } => msg!("inspect-progress-probe"),
            ProgressState::Replicate if progress.is_paused() => msg!("inspect-progress-full"),
            ProgressState::Replicate => msg!("inspect-progress-replicate"),
            ProgressState::Snapshot { .. } => msg!("inspect-progress-snapshot"),
        };
        let heard = if is_leader || progress.recent_active {
            msg!("inspect-progress-heard-yes")
        } else {
            msg!("inspect-progress-heard-no")
        };
        let cells = vec![
            Text::verbatim(id),
            Text::verbatim(progress.match_index.0),
            if is_leader { Text::verbatim("–") } else { Text::verbatim(progress.next_index.0) },
            state.into(),
            Text::verbatim(if is_leader { 0 } else { progress.in_flight() }),
            heard.into(),
        ];
        rows.push(Row { term: 0, cells });
    }
    Table { name: msg!("inspect-progress"), columns, rows }
}

/// Positions in the log.
pub(super) struct Marks {
    pub(super) commit: Index,
    pub(super) applied: Index,
    pub(super) durable: Index,
}

/// Log entries, newest first.
pub(super) fn log(entries: &mut dyn Iterator<Item = &Entry>, held: u64, marks: &Marks) -> Table {
    let name = match held {
        0..=ENTRIES_MAX => msg!("inspect-entries", count = held),
        _ => msg!("inspect-entries-cut", shown = ENTRIES_MAX, count = held),
    };
    let columns = vec![
        Label::plain(msg!("inspect-entry-index")),
        Label::explained(msg!("inspect-entry-term"), msg!("inspect-entry-term-why")),
        Label::plain(msg!("inspect-entry-kind")),
        Label::plain(msg!("inspect-entry-content")),
        Label::explained(msg!("inspect-entry-state"), msg!("inspect-entry-state-why")),
    ];
    let row = |entry: &Entry| {
        let (index, term) = (entry.index, entry.term.0);
        let kind = match &entry.payload {
            Payload::Empty => msg!("inspect-entry-empty"),
            Payload::Normal(_) => msg!("inspect-entry-write"),
            Payload::Config(_) => msg!("inspect-entry-members"),
        };
        let mut state = if index <= marks.applied {
            msg!("inspect-entry-applied")
        } else if index <= marks.commit {
            msg!("inspect-entry-committed")
        } else {
            msg!("inspect-entry-uncommitted")
        };
        if index > marks.durable {
            state = msg!("inspect-entry-unsynced", state);
        }
        let cells = vec![
            Text::verbatim(index.0),
            Text::verbatim(term),
            kind.into(),
            content(entry),
            state.into(),
        ];
        Row { term, cells }
    };
    Table { name, columns, rows: entries.take(ENTRIES_MAX as usize).map(row).collect() }
}

/// Keys of the store.
pub(super) fn keys(member: &Member) -> Table {
    let range = RangeRequest::all().limit(KEYS_MAX);
    let found = member.store().range(&range);
    let (count, kvs) = found.map(|found| (found.count, found.kvs)).unwrap_or_default();
    let name = match count {
        ..=KEYS_MAX => msg!("inspect-store-keys", count),
        _ => msg!("inspect-store-keys-cut", shown = KEYS_MAX, count),
    };
    let columns = vec![
        Label::plain(msg!("keys-column-key")),
        Label::plain(msg!("keys-column-value")),
        Label::field("mod_revision", msg!("inspect-mod-revision-why")),
        Label::field("version", msg!("inspect-version-why")),
    ];
    let rows = kvs.iter().map(|kv| {
        let (revision, version) = (kv.mod_revision.0.to_string(), kv.version.to_string());
        let cells = [text(&kv.key), text(&kv.value), revision, version].map(Text::Verbatim);
        Row { term: 0, cells: cells.into() }
    });
    Table { name, columns, rows: rows.collect() }
}
