//! Tables of a node's followers, entries and keys.

use std::fmt::Display;

use sim::member::Member;
use sim::member::kv_core::RangeRequest;
use sim::member::raft_core::{Entry, Index, Payload, ProgressState, Raft};

use super::{Row, Table};
use crate::explain::logs::{says, text};
use crate::explain::words::in_words;

/// Maximum number of log entries: the last ones are listed.
const ENTRIES_MAX: u64 = 40;
/// Maximum number of keys: the first ones are listed.
const KEYS_MAX: i64 = 20;

impl Table {
    fn new(name: String, columns: &'static [(&'static str, &'static str)]) -> Table {
        Table { name, columns, rows: Vec::new() }
    }

    /// Adds a row with a cell for each column.
    fn row(&mut self, term: u64, cells: &[&dyn Display]) {
        let cells = cells.iter().map(ToString::to_string).collect();
        self.rows.push(Row { term, cells });
    }
}

/// Progress of the followers, as a leader sees it (Raft Figure 2, etcd's tracker).
pub(super) fn progress(raft: &Raft) -> Table {
    let name = "Progress of its followers".to_owned();
    let mut table = Table::new(
        name,
        &[
            ("node", ""),
            ("matchIndex", "the last entry known to be on its disk and to match the leader’s log"),
            ("nextIndex", "a guess: the next append to it starts with this entry"),
            (
                "state",
                "probe: the leader looks for the last matching entry, one append at a time; \
                 replicate: the logs match, so the leader streams entries; snapshot: the entries \
                 it needs were compacted, so it gets a snapshot",
            ),
            ("in flight", "appends not yet answered"),
            ("heard", "since the last quorum check"),
        ],
    );
    for (id, progress) in raft.progress() {
        let matches = progress.match_index;
        if id == raft.id() {
            table.row(0, &[&id, &matches, &"–", &"itself", &0, &"yes"]);
            continue;
        }
        let state = match progress.state {
            ProgressState::Probe { sent: true } => "probe, waits",
            ProgressState::Probe { sent: false } => "probe",
            ProgressState::Replicate if progress.is_paused() => "replicate, full",
            ProgressState::Replicate => "replicate",
            ProgressState::Snapshot { .. } => "snapshot",
        };
        let heard = if progress.recent_active { "yes" } else { "no" };
        let (next, in_flight) = (progress.next_index, progress.in_flight());
        table.row(0, &[&id, &matches, &next, &state, &in_flight, &heard]);
    }
    table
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
        0 => "Log: no entries held".to_owned(),
        1..=ENTRIES_MAX => format!("Log, the newest first: {}", in_words(held, "entry")),
        _ => format!("Log, the newest first: {ENTRIES_MAX} of {held} entries"),
    };
    let mut table = Table::new(
        name,
        &[
            ("index", ""),
            ("term", "in which a leader added it"),
            ("kind", ""),
            ("says", ""),
            ("state", "as far as this node knows"),
        ],
    );
    for _ in 0..ENTRIES_MAX {
        let Some(entry) = entries.next() else { break };
        let (index, term, says) = (entry.index, entry.term, says(entry));
        let kind = match &entry.payload {
            Payload::Empty => "empty",
            Payload::Normal(_) => "write",
            Payload::Config(_) => "members",
        };
        let state = if index <= marks.applied {
            "applied"
        } else if index <= marks.commit {
            "committed"
        } else {
            "not committed"
        };
        let lacks = if index > marks.durable { ", not on disk" } else { "" };
        table.row(term.0, &[&index, &term, &kind, &says, &format!("{state}{lacks}")]);
    }
    table
}

/// Keys of the store.
pub(super) fn keys(member: &Member) -> Table {
    let range = RangeRequest::all().limit(KEYS_MAX);
    let found = member.store().range(&range);
    let (count, kvs) = found.map(|found| (found.count, found.kvs)).unwrap_or_default();
    let name = match count {
        0 => "Store: no keys".to_owned(),
        count if count > KEYS_MAX => format!("Store: the first {KEYS_MAX} of {count} keys"),
        count => format!("Store: {}", in_words(count.unsigned_abs(), "key")),
    };
    let mut table = Table::new(
        name,
        &[
            ("key", ""),
            ("value", ""),
            ("mod_revision", "the revision of its last change"),
            ("version", "changes since it was created"),
        ],
    );
    for kv in &kvs {
        let (key, value) = (text(&kv.key), text(&kv.value));
        let (revision, version) = (kv.mod_revision.0, kv.version);
        table.row(0, &[&key, &value, &revision, &version]);
    }
    table
}
