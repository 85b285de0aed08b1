//! The store: all recorded changes, an index by key, and the leases.

use std::sync::Arc;

use imbl::OrdMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::key_index::KeyIndex;
use crate::lease::Leases;
use crate::range::{self, Span};
use crate::record::{Change, Record};
use crate::transaction::{self, Transaction};
use crate::{
    Bytes, DeleteRangeRequest, DeleteRangeResponse, Error, KeyValue, Lease, LeaseGrantRequest,
    LeaseGrantResponse, LeaseId, LeaseRevokeResponse, Mutant, PutRequest, PutResponse,
    RangeRequest, RangeResponse, Revision, RevisionPair, TxnRequest, TxnResponse, hash, wire,
};

/// etcd's multi-version store. The crate's documentation explains the model.
///
/// - `records` has every change under its revision, except those that compaction removed.
/// - `index` has the same records by key. It can be rebuilt from `records`, which happens when a
///   saved store is loaded.
/// - `leases` has the keys attached to each lease; they, too, follow from `records`.
/// - `fingerprint`, `size` and `live` are sums over the records, so that neither [`Store::hash`] nor
///   a quota check has to go through the whole store.
///
/// A clone costs a few reference counts. It shares everything that neither side changes afterwards.
#[derive(Clone, Debug)]
pub struct Store {
    pub(crate) revision: Revision,
    pub(crate) compact_revision: Revision,
    pub(crate) index: OrdMap<Bytes, Arc<KeyIndex>>,
    pub(crate) leases: Leases,
    records: OrdMap<RevisionPair, Arc<Record>>,
    fingerprint: u64,
    size: u64,
    pub(crate) live: Live,
}

/// Totals over the current pairs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Live {
    keys: u64,
    size: u64,
}

impl Live {
    /// Accounts for a change of one key. `None` means that the key doesn't exist.
    pub(crate) fn replace(&mut self, old_size: Option<u64>, new_size: Option<u64>) {
        self.keys = self.keys + u64::from(new_size.is_some()) - u64::from(old_size.is_some());
        self.size = self.size + new_size.unwrap_or(0) - old_size.unwrap_or(0);
    }
}

impl Store {
    /// Creates an empty store: at revision 1, never compacted.
    pub fn new() -> Store {
        Store {
            revision: Revision(1),
            compact_revision: Revision(-1),
            index: OrdMap::new(),
            leases: Leases::default(),
            records: OrdMap::new(),
            fingerprint: 0,
            size: 0,
            live: Live::default(),
        }
    }

    /// Revision of the last change; 1 if there was none.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// Revision of the last compaction, the oldest readable one; -1 if there was none.
    pub fn compact_revision(&self) -> Revision {
        self.compact_revision
    }

    /// Reads one key or a range of keys, now or at an old revision.
    ///
    /// # Errors
    /// [`Error::EmptyKey`], [`Error::Compacted`], [`Error::FutureRevision`].
    pub fn range(&self, request: &RangeRequest) -> Result<RangeResponse, Error> {
        range::range(self, request)
    }

    /// Writes one key in its own transaction.
    ///
    /// # Errors
    /// [`Error::EmptyKey`], [`Error::ValueProvided`], [`Error::LeaseProvided`]. Then, in this
    /// order, [`Error::LeaseNotFound`], and [`Error::KeyNotFound`] if the request keeps the old
    /// value or lease of a missing key. After an error, nothing has changed.
    pub fn put(&mut self, request: &PutRequest) -> Result<PutResponse, Error> {
        request.check()?;
        self.check_lease(request.lease)?;
        Transaction::new(self).put(request)
    }

    /// Deletes one key or a range of keys in its own transaction.
    ///
    /// # Errors
    /// [`Error::EmptyKey`]; nothing has changed then.
    pub fn delete_range(
        &mut self,
        request: &DeleteRangeRequest,
    ) -> Result<DeleteRangeResponse, Error> {
        request.check()?;
        Ok(Transaction::new(self).delete_range(request))
    }

    /// Evaluates the compares and runs one of the two branches. All changes share one main
    /// revision.
    ///
    /// # Errors
    /// Those of [`TxnRequest::check`]. For the operations that would run: [`Error::KeyNotFound`]
    /// and [`Error::LeaseNotFound`] from the puts, then [`Error::Compacted`] and
    /// [`Error::FutureRevision`] from the reads. After an error, nothing has changed.
    pub fn txn(&mut self, request: &TxnRequest) -> Result<TxnResponse, Error> {
        transaction::txn(self, request)
    }

    /// Grants a lease of at least `ttl_min` seconds ([`min_lease_ttl`](crate::min_lease_ttl)).
    ///
    /// # Errors
    /// [`Error::LeaseNotFound`] for the ID 0, [`Error::LeaseTtlTooLarge`], [`Error::LeaseExists`];
    /// nothing has changed then.
    pub fn lease_grant(
        &mut self,
        request: LeaseGrantRequest,
        ttl_min: i64,
    ) -> Result<LeaseGrantResponse, Error> {
        let lease = self.leases.grant(request, ttl_min)?;
        let (id, ttl) = (lease.id(), lease.ttl());
        self.fingerprint = self.fingerprint.wrapping_add(hash::of_lease(lease.words()));
        Ok(LeaseGrantResponse { revision: self.revision, id, ttl })
    }

    /// Revokes a lease. Deletes its keys in ascending order, all in one revision.
    ///
    /// # Errors
    /// [`Error::LeaseNotFound`].
    pub fn lease_revoke(&mut self, id: LeaseId) -> Result<LeaseRevokeResponse, Error> {
        let lease = self.leases.find(id).ok_or(Error::LeaseNotFound)?;
        let mut keys = lease.keys().to_vec();
        if Mutant::PutKeepsLease.is_on() {
            keys.retain(|key| self.current(key.as_slice()).is_some());
        }
        self.fingerprint = self.fingerprint.wrapping_sub(hash::of_lease(lease.words()));
        if Mutant::LeaseEndsPiecemeal.is_on() {
            keys.iter().for_each(|key| Transaction::new(self).erase(key));
            self.leases.remove(id);
            return Ok(LeaseRevokeResponse { revision: self.revision });
        }
        let mut transaction = Transaction::new(self);
        keys.iter().for_each(|key| transaction.erase(key));
        self.leases.remove(id);
        Ok(LeaseRevokeResponse { revision: self.revision })
    }

    /// Records the remaining seconds of a lease, from which the next leader continues; 0 for the
    /// full time. Does nothing if the lease doesn't exist.
    pub fn lease_checkpoint(&mut self, id: LeaseId, remaining_ttl: i64) {
        let fingerprint =
            |store: &Store| store.lease(id).map_or(0, |it| hash::of_lease(it.words()));
        let before = fingerprint(self);
        self.leases.checkpoint(id, remaining_ttl);
        let after = fingerprint(self);
        self.fingerprint = self.fingerprint.wrapping_sub(before).wrapping_add(after);
    }

    /// Lease with the keys that are attached to it.
    pub fn lease(&self, id: LeaseId) -> Option<&Lease> {
        self.leases.find(id)
    }

    /// All leases, in ascending order of ID.
    pub fn leases(&self) -> impl Iterator<Item = &Lease> {
        self.leases.list().iter().map(Arc::as_ref)
    }

    /// Removes every change that no read at `revision` or later, and no watch from `revision` on,
    /// can see.
    ///
    /// # Errors
    /// [`Error::Compacted`] if this revision was compacted before, [`Error::FutureRevision`] if it
    /// is in the future.
    pub fn compact(&mut self, revision: Revision) -> Result<(), Error> {
        if revision <= self.compact_revision {
            return Err(Error::Compacted);
        }
        if revision > self.revision {
            return Err(Error::FutureRevision);
        }
        self.compact_revision = revision;

        // Changes at the revision itself stay, including deletions, for watches that start there.
        let past = ..RevisionPair { main: revision, sub: 0 };
        let is_seen = |record: &Record| {
            let seen = self.at(record.change.key().as_slice(), revision);
            seen.is_some_and(|(at, _)| at == record.at)
        };
        let removed: Vec<Arc<Record>> = self
            .records
            .range(past)
            .map(|(_, record)| record)
            .filter(|r| !is_seen(r))
            .cloned()
            .collect();
        for record in removed {
            self.records.remove(&record.at);
            self.fingerprint = self.fingerprint.wrapping_sub(hash::of_record(&record));
            self.size -= wire::record_len(&record);
            let key = record.change.key();
            let history = self.index.get_mut(key).map(Arc::make_mut);
            if history.is_some_and(|history| history.compact(revision)) {
                self.index.remove(key);
            }
        }
        Ok(())
    }

    /// Goes on at a later revision and forgets all before it, so that whoever knows a future that a
    /// backup lacks will notice (`etcdutl snapshot restore --bump-revision`).
    pub fn bump(&mut self, by: i64) {
        self.revision.0 = self.revision.0.saturating_add(by);
        // This revision is neither compacted nor in the future.
        self.compact(self.revision).ok();
    }

    /// Changes from main revision `from` on, in order. Watches replay them.
    ///
    /// Changes before the compacted revision may be missing, so a watcher checks
    /// [`Store::compact_revision`] first.
    pub fn changes(&self, from: Revision) -> impl Iterator<Item = (RevisionPair, &Change)> {
        self.records(from).map(|record| (record.at, &record.change))
    }

    /// Fingerprint of the store, the same on every machine. It is equal for equal stores. It almost
    /// certainly differs for stores with a different record, lease, revision or compaction.
    pub fn hash(&self) -> u64 {
        hash::of_words(&[self.fingerprint, self.revision.0 as u64, self.compact_revision.0 as u64])
    }

    /// Size of the records in etcd's file, in bytes, without the file's own overhead. Compare it
    /// with a quota. The `cost` of a request says how much it may add.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// The part of [`Store::size`] that the current pairs take. Compaction can free the rest.
    pub fn live_size(&self) -> u64 {
        self.live.size
    }

    /// Number of keys that exist now.
    pub fn key_count(&self) -> u64 {
        self.live.keys
    }

    /// Pair of `key` as of `revision`. Before [`Store::compact_revision`], pairs may be missing.
    pub fn get(&self, key: &Bytes, revision: Revision) -> Option<&KeyValue> {
        self.at(key.as_slice(), revision).map(|(_, kv)| kv)
    }

    /// The current pairs, in key order.
    pub fn pairs(&self) -> impl Iterator<Item = &KeyValue> {
        self.visible(Span::new(&[0], Some(&[0])), self.revision)
    }

    /// Checks that a put may name this lease.
    pub(crate) fn check_lease(&self, id: LeaseId) -> Result<(), Error> {
        let is_there = id == LeaseId::NONE || self.leases.find(id).is_some();
        if is_there { Ok(()) } else { Err(Error::LeaseNotFound) }
    }

    /// Records from main revision `from` on.
    pub(crate) fn records(&self, from: Revision) -> impl Iterator<Item = &Record> {
        let start = RevisionPair { main: from, sub: 0 };
        self.records.range(start..).map(|(_, record)| record.as_ref())
    }

    /// Pairs of the keys in `span` as of revision `at`, in key order.
    pub(crate) fn visible(&self, span: Span<'_>, at: Revision) -> impl Iterator<Item = &KeyValue> {
        let keys = span.bounds().map(|bounds| self.index.range::<_, [u8]>(bounds));
        let histories = keys.into_iter().flatten().map(|(_, history)| history);
        histories.filter_map(move |history| history.get(at)).map(|(_, kv)| kv)
    }

    /// Current pair of `key`.
    pub(crate) fn current(&self, key: &[u8]) -> Option<&KeyValue> {
        self.at(key, self.revision).map(|(_, kv)| kv)
    }

    /// Pair of `key` as of `revision`, and the revision of its put.
    pub(crate) fn at(&self, key: &[u8], revision: Revision) -> Option<(RevisionPair, &KeyValue)> {
        self.index.get(key)?.get(revision)
    }

    /// Adds a record that the index already has.
    pub(crate) fn record(&mut self, record: Arc<Record>) {
        self.fingerprint = self.fingerprint.wrapping_add(hash::of_record(&record));
        self.size += wire::record_len(&record);
        self.records.insert(record.at, record);
    }
}

impl Default for Store {
    fn default() -> Store {
        Store::new()
    }
}

/// Stores are equal if they have the same records and leases, the same revision and the same
/// compaction. The index follows from these.
impl PartialEq for Store {
    fn eq(&self, other: &Store) -> bool {
        self.fingerprint == other.fingerprint
            && self.revision == other.revision
            && self.compact_revision == other.compact_revision
            && self.leases == other.leases
            && self.records == other.records
    }
}

impl Eq for Store {}

/// Format of a saved store: its records and leases, as in etcd's backend.
#[derive(Serialize)]
struct Saved<'a> {
    revision: Revision,
    compact_revision: Revision,
    leases: &'a [Arc<Lease>],
    // A list, not a map, because formats like JSON allow only text as map keys.
    #[serde(serialize_with = "serialize_records")]
    records: &'a OrdMap<RevisionPair, Arc<Record>>,
}

fn serialize_records<S: Serializer>(
    records: &&OrdMap<RevisionPair, Arc<Record>>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(records.values().map(Arc::as_ref))
}

impl Serialize for Store {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Store { revision, compact_revision, records, leases, .. } = self;
        let (revision, compact_revision) = (*revision, *compact_revision);
        let leases = leases.list();
        Saved { revision, compact_revision, leases, records }.serialize(serializer)
    }
}

/// Format of a store to be loaded; the counterpart of [`Saved`].
#[derive(Deserialize)]
struct Loaded {
    revision: Revision,
    compact_revision: Revision,
    leases: Vec<Arc<Lease>>,
    records: Vec<Record>,
}

impl<'de> Deserialize<'de> for Store {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Store, D::Error> {
        let loaded = Loaded::deserialize(deserializer)?;
        Store::from_loaded(loaded).map_err(serde::de::Error::custom)
    }
}

impl Store {
    fn from_loaded(loaded: Loaded) -> Result<Store, &'static str> {
        let mut store = Store::new();
        store.revision = loaded.revision;
        if Mutant::RevisionGoesBack.is_on() {
            store.revision.0 = (store.revision.0 - 1).max(1);
        }
        store.compact_revision = loaded.compact_revision;
        for record in loaded.records {
            let record = Arc::new(record);
            let history = store.index.entry(record.change.key().clone()).or_default();
            if !Arc::make_mut(history).restore(record.clone(), loaded.compact_revision) {
                return Err("a deletion of a key that is not there");
            }
            store.record(record);
        }
        store.leases = Leases::loaded(loaded.leases).ok_or("leases in disorder")?;
        for lease in store.leases.list() {
            store.fingerprint = store.fingerprint.wrapping_add(hash::of_lease(lease.words()));
        }
        for (key, history) in &store.index {
            store.live.replace(None, history.current().map(wire::pair_record_len));
            if !store.leases.attach(history.lease(), key) {
                return Err("a key on a lease that is not there");
            }
        }
        Ok(store)
    }
}
