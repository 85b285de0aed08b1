//! History of one key: its records, and when it was created and deleted (etcd `mvcc/key_index.go`).

use std::sync::Arc;

use crate::record::{Change, Record};
use crate::{Bytes, KeyValue, LeaseId, Mutant, Revision, RevisionPair};

/// Number of records in a piece of a key's history. Changing a clone copies at most this many.
const PIECE: usize = 8;

/// Records of one key, oldest first.
///
/// A *generation*, etcd's word for one life of a key, starts with a put and ends with a tombstone.
/// In a shell:
///
/// ```text
/// put k; put k; del k; put k     at revisions 2, 3, 4, 5
///
/// records: [ 2, 3, 4(tombstone), 5 ]     5 has create_revision 5, version 1
/// ```
///
/// - The key exists if its last record is a put. That record has the create revision and the
///   version, so compaction never removes it.
/// - Revisions increase from record to record.
/// - A tombstone comes first only if compaction removed the puts before it. It stays for watchers
///   as long as its revision does.
///
/// etcd stores only revisions here and looks up the values elsewhere. This index stores pointers to
/// the records, which saves one search per key when many keys are read.
///
/// Time travel keeps many clones of a store, so clones share all pieces. Writing to a clone copies
/// only the last piece, however often the key was written, and none of other keys.
#[derive(Clone, Debug, Default)]
pub(crate) struct KeyIndex {
    /// Pieces with exactly [`PIECE`] records each.
    full: Vec<Arc<Vec<Version>>>,
    /// Latest records, up to [`PIECE`]. Empty only if the key has no records.
    newest: Arc<Vec<Version>>,
}

/// Record with its main revision, so that a search reads only the record that it finds.
type Version = (Revision, Arc<Record>);

impl KeyIndex {
    /// Adds a put: the next version of an existing key, or the first version of a new one.
    pub(crate) fn put(
        &mut self,
        at: RevisionPair,
        key: Bytes,
        value: Bytes,
        lease: LeaseId,
    ) -> Arc<Record> {
        let before = self.current();
        let kv = KeyValue {
            key,
            value,
            create_revision: before.map_or(at.main, |before| before.create_revision),
            mod_revision: at.main,
            version: before.map_or(0, |before| before.version) + 1,
            lease,
        };
        let record = Arc::new(Record { at, change: Change::Put(kv) });
        self.push(record.clone());
        record
    }

    /// Adds the deletion of an existing key.
    pub(crate) fn tombstone(&mut self, at: RevisionPair, key: Bytes) -> Arc<Record> {
        assert!(self.is_alive(), "only a living key can be deleted");
        let record = Arc::new(Record { at, change: Change::Delete { key } });
        self.push(record.clone());
        record
    }

    /// Adds a record from a saved store, where compaction may have removed the start of a
    /// generation. Returns false if the record is invalid: it deletes a missing key after the
    /// compacted revision.
    pub(crate) fn restore(&mut self, record: Arc<Record>, compacted: Revision) -> bool {
        let is_put = record.change.pair().is_some();
        let can_be = is_put || self.is_alive() || record.at.main <= compacted;
        if can_be {
            self.push(record);
        }
        can_be
    }

    /// Whether the key currently exists.
    pub(crate) fn is_alive(&self) -> bool {
        self.current().is_some()
    }

    /// Lease that the key is currently attached to.
    pub(crate) fn lease(&self) -> LeaseId {
        self.current().map_or(LeaseId::NONE, |kv| kv.lease)
    }

    /// The key's pair as of `revision`, and the revision of its put. `None` if the key did not
    /// exist then.
    pub(crate) fn get(&self, revision: Revision) -> Option<(RevisionPair, &KeyValue)> {
        // Almost every read is for the latest version.
        let newest = self.newest.last().filter(|(newest, _)| *newest <= revision);
        let found = newest.or_else(|| self.version(self.count_by(revision).checked_sub(1)?));
        // If the key was deleted by then, this is the tombstone, which has no pair.
        found.and_then(|(_, record)| record.change.pair().map(|kv| (record.at, kv)))
    }

    /// Removes records that no read at `revision` or later, and no watch from `revision` on, can
    /// see. Returns whether the key has no records left.
    pub(crate) fn compact(&mut self, revision: Revision) -> bool {
        // Changes at the revision itself stay for watchers, and so does the pair that was visible
        // then. An earlier tombstone is neither.
        let before = self.count_by(Revision(revision.0 - 1));
        let kept = if Mutant::CompactsVisible.is_on() { 0 } else { 1 };
        let mut unseen = before.min(self.count_by(revision).saturating_sub(kept));
        let is_deletion = |(_, record): &Version| record.change.pair().is_none();
        if unseen < before && self.version(unseen).is_some_and(is_deletion) {
            unseen += 1;
        }
        if unseen > 0 {
            self.forget(unseen);
        }
        self.newest.is_empty()
    }

    /// Current pair of the key.
    pub(crate) fn current(&self) -> Option<&KeyValue> {
        self.newest.last()?.1.change.pair()
    }

    fn push(&mut self, record: Arc<Record>) {
        if self.newest.len() == PIECE {
            self.full.push(std::mem::take(&mut self.newest));
        }
        Arc::make_mut(&mut self.newest).push((record.at.main, record));
    }

    fn version(&self, place: usize) -> Option<&Version> {
        match self.full.get(place / PIECE) {
            Some(piece) => piece.get(place % PIECE),
            None => self.newest.get(place - self.full.len() * PIECE),
        }
    }

    /// Number of records with a revision up to `revision`.
    fn count_by(&self, revision: Revision) -> usize {
        let is_by = |(main, _): &Version| *main <= revision;
        let full = self.full.partition_point(|piece| piece.last().is_some_and(is_by));
        let rest = self.full.get(full).unwrap_or(&self.newest);
        full * PIECE + rest.partition_point(is_by)
    }

    /// Removes the `count` oldest records.
    fn forget(&mut self, count: usize) {
        let old = std::mem::take(self);
        let versions = old.full.iter().flat_map(|piece| piece.iter()).chain(old.newest.iter());
        versions.skip(count).for_each(|(_, record)| self.push(record.clone()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair(main: i64) -> RevisionPair {
        RevisionPair { main: Revision(main), sub: 0 }
    }

    /// Puts the key and returns its new create_revision and version.
    fn put(key: &mut KeyIndex, at: RevisionPair) -> (i64, i64) {
        let record = key.put(at, "k".into(), "v".into(), LeaseId::NONE);
        record.change.pair().map_or((0, 0), |kv| (kv.create_revision.0, kv.version))
    }

    /// Creates a key from a script that starts at revision 2: `+` puts, `-` deletes, `.` changes
    /// another key.
    fn key(script: &str) -> KeyIndex {
        let mut key = KeyIndex::default();
        for (main, change) in (2..).zip(script.chars()) {
            match change {
                '+' => drop(put(&mut key, pair(main))),
                '-' => drop(key.tombstone(pair(main), "k".into())),
                _ => {}
            }
        }
        key
    }

    /// For each revision 1, 2, …, the main revision of the visible record, or 0 if there is none.
    fn visible(key: &KeyIndex, until: i64) -> Vec<i64> {
        (1..=until).map(|at| key.get(Revision(at)).map_or(0, |(at, _)| at.main.0)).collect()
    }

    /// Reads every revision of a key that was created three times.
    #[test]
    fn reads_find_the_last_put_at_every_revision() {
        let key = key("+.+-..+-+");
        assert_eq!(visible(&key, 11), [0, 2, 2, 4, 0, 0, 0, 8, 0, 10, 10]);
    }

    /// Deleting a key resets its version and create_revision.
    #[test]
    fn a_key_created_again_starts_at_version_one() {
        let mut key = key("++-");
        assert_eq!(put(&mut key, pair(9)), (9, 1));
        assert_eq!(put(&mut key, pair(10)), (9, 2));
    }

    /// For every possible compaction, reads at or after that revision return the same as before.
    #[test]
    fn compaction_keeps_what_later_reads_see() {
        let script = "++-.+++.-+-";
        let whole = key(script);
        let end = script.len() as i64 + 2;
        for at in 1..=end {
            let mut compacted = whole.clone();
            let gone = compacted.compact(Revision(at));
            let from = at as usize - 1;
            assert_eq!(visible(&compacted, end)[from..], visible(&whole, end)[from..], "at {at}");
            // A deletion at the revision itself also stays, for watches that start there.
            let ends_here = script.chars().nth(from.wrapping_sub(1)) == Some('-');
            let is_unseen = visible(&whole, end)[from..].iter().all(|&seen| seen == 0);
            assert_eq!(gone, is_unseen && !ends_here, "at {at}");
        }
    }

    /// The version keeps counting although compaction removed the early puts.
    #[test]
    fn compaction_keeps_the_version_number() {
        let mut key = key("+++");
        assert!(!key.compact(Revision(3)));
        assert_eq!(key.newest.len(), 2);
        assert!(!key.compact(Revision(4)));
        assert_eq!(key.newest.len(), 1);
        assert_eq!(put(&mut key, pair(5)), (2, 4));
    }

    /// If several changes share one main revision, the last one counts.
    #[test]
    fn delete_and_put_in_one_transaction() {
        let mut key = key("+");
        key.tombstone(RevisionPair { main: Revision(3), sub: 0 }, "k".into());
        put(&mut key, RevisionPair { main: Revision(3), sub: 1 });
        assert_eq!(key.get(Revision(3)).map(|(at, _)| at.sub), Some(1));
        assert_eq!(visible(&key, 3), [0, 2, 3]);
    }

    /// Every checkpoint of a long run holds a clone, so the memory that each adds must not grow
    /// with the number of versions.
    #[test]
    fn clones_share_old_versions() {
        let mut key = key(&"+".repeat(3 * PIECE));
        let oldest = key.full[0][0].1.clone();
        let held = Arc::strong_count(&oldest);
        let clones: Vec<KeyIndex> = (0..10 * PIECE as i64)
            .map(|round| {
                let clone = key.clone();
                put(&mut key, pair(1_000 + round));
                clone
            })
            .collect();
        assert_eq!(Arc::strong_count(&oldest), held, "held by {} clones", clones.len());
    }

    /// Reads and compaction work the same in a history of many pieces as in a short one.
    #[test]
    fn long_histories_are_searched_and_compacted() {
        for length in [PIECE - 1, PIECE, PIECE + 1, 3 * PIECE, 3 * PIECE + 5] {
            let script = "++-+".repeat(length / 4 + 1);
            let script = &script[..length];
            let whole = key(script);
            let end = length as i64 + 2;
            let expected: Vec<i64> = (1..=end)
                .map(|at| {
                    let last = at.min(end - 1);
                    let is_put = last > 1 && script.as_bytes()[last as usize - 2] == b'+';
                    if is_put { last } else { 0 }
                })
                .collect();
            assert_eq!(visible(&whole, end), expected, "{length} records");
            for at in 1..=end {
                let mut compacted = whole.clone();
                compacted.compact(Revision(at));
                let from = at as usize - 1;
                assert_eq!(visible(&compacted, end)[from..], expected[from..], "{length}, {at}");
            }
        }
    }
}
