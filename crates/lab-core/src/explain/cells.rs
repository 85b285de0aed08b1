//! The cells of a log: each entry in one word.

use sim::Node;
use sim::member::kv_core::Bytes;
use sim::member::raft_core::{Entry, Index, Payload};
use sim::member::{Command, MemberChange, Proposal};

use crate::explain::view::LogCell;
use crate::explain::words::readable;

/// Number of cells below a node.
const CELLS: u64 = 6;
/// Maximum length of a cell's text.
const CHARS: usize = 12;
/// Maximum length of a key that the reader can point at.
const KEY_CHARS: usize = 160;
/// Entries above this size aren't decoded, because that happens in every frame.
const DECODED_BYTES_MAX: usize = 16 * 1024;
/// The text of an entry that changes nothing for clients.
const NOTHING: &str = "·";

/// The entry at an index, in a node's log or else on its disk.
pub(crate) fn entry_at(node: &Node, index: u64) -> Option<&Entry> {
    match node.member() {
        Some(member) => member.raft().log().get(Index(index)),
        None => {
            let log = &node.disk().stored().log;
            log.get(usize::try_from(index.checked_sub(log.front()?.index.0)?).ok()?)
        }
    }
}

/// The end of a log. `known` has the cells of other nodes, whose entries aren't decoded again.
pub(crate) fn last_cells<'a>(
    node: &Node,
    (commit, last): (u64, u64),
    known: impl Iterator<Item = &'a LogCell> + Clone,
) -> Vec<LogCell> {
    let entries = (last.saturating_sub(CELLS) + 1..=last).filter_map(|index| entry_at(node, index));
    let cell = |entry: &Entry| {
        let (index, term) = (entry.index.0, entry.term.0);
        let (text, key) = match known.clone().find(|it| (it.index, it.term) == (index, term)) {
            Some(same) => (same.text.clone(), same.key.clone()),
            None => summary(entry),
        };
        LogCell { index, term, committed: index <= commit, text, key }
    };
    entries.map(cell).collect()
}

/// An entry in one word, and the key that it changes. A put shows its value; others show a command.
pub(crate) fn summary(entry: &Entry) -> (String, String) {
    let data = match &entry.payload {
        Payload::Empty => return (NOTHING.to_owned(), String::new()),
        Payload::Normal(data) => data,
        Payload::Config(change) => &change.context,
    };
    let size = data.as_slice().len();
    if size > DECODED_BYTES_MAX {
        return (format!("{} kB", size / 1_000), String::new());
    }
    let word = match Proposal::decode(data).map(|proposal| proposal.command) {
        Some(Command::Put(put)) => {
            let key = readable(&put.key, KEY_CHARS);
            return (value_word(&key, &put.value), key);
        }
        Some(Command::DeleteRange(range)) => {
            return ("del".to_owned(), readable(&range.key, KEY_CHARS));
        }
        Some(Command::Member(MemberChange::Add(node, _))) => &format!("+{node}"),
        Some(Command::Member(MemberChange::Remove(node))) => &format!("−{node}"),
        Some(Command::Member(MemberChange::Promote(_))) => "promote",
        Some(Command::Txn(_)) => "txn",
        Some(Command::Compact(_)) => "compact",
        Some(Command::LeaseGrant(_)) => "lease",
        Some(Command::LeaseRevoke(_)) => "revoke",
        Some(Command::Alarm(_) | Command::Alarms) => "alarm",
        Some(Command::Disarm(_)) => "disarm",
        Some(Command::Restore(_)) => "restore",
        Some(Command::Auth(_)) => "auth",
        Some(Command::Member(_)) | None => NOTHING,
    };
    (word.to_owned(), String::new())
}

/// A value, or the end of its key if the start of the value would say nothing.
fn value_word(key: &str, value: &Bytes) -> String {
    match value.as_slice().first() {
        None | Some(b'{' | b'[') => {
            readable(&key.rsplit('/').find(|part| !part.is_empty()).unwrap_or(key).into(), CHARS)
        }
        Some(_) => readable(value, CHARS),
    }
}
