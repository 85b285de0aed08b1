//! Writes: combines several changes under one main revision (etcd `mvcc/kvstore_txn.go`), and
//! executes a [`TxnRequest`] (etcd `applierV3backend.Txn`).

use std::sync::Arc;

use crate::key_index::KeyIndex;
use crate::range::Span;
use crate::{
    Bytes, DeleteRangeRequest, DeleteRangeResponse, Error, KeyValue, LeaseId, Mutant, PutRequest,
    PutResponse, RangeRequest, RequestOp, ResponseOp, Revision, RevisionPair, Store, TxnRequest,
    TxnResponse, wire,
};

/// Transaction that changes a store.
///
/// The first change raises the store's revision by one. All further changes share that main
/// revision and are numbered by their sub revision. A transaction without changes leaves the
/// revision as it was. Reads see the transaction's own writes.
///
/// There is no rollback: changes stay even if a later operation fails. To execute several
/// operations as one, check them all first, as [`txn`] does.
#[derive(Debug)]
pub(crate) struct Transaction<'a> {
    store: &'a mut Store,
    main: Revision,
    changes: i64,
}

impl<'a> Transaction<'a> {
    pub(crate) fn new(store: &'a mut Store) -> Transaction<'a> {
        let main = Revision(store.revision.0 + 1);
        Transaction { store, main, changes: 0 }
    }

    /// Writes one key. The request must already be checked, and its lease must exist.
    ///
    /// # Errors
    /// [`Error::KeyNotFound`] if the request keeps the old value or lease of a missing key.
    pub(crate) fn put(&mut self, request: &PutRequest) -> Result<PutResponse, Error> {
        let needs_old = request.prev_kv || request.ignore_value || request.ignore_lease;
        let old = if needs_old { self.store.current(request.key.as_slice()) } else { None };
        let keep = |keep: bool| match (keep, old) {
            (false, _) => Ok(None),
            (true, Some(old)) => Ok(Some(old)),
            (true, None) => Err(Error::KeyNotFound),
        };
        let value = keep(request.ignore_value)?.map_or(&request.value, |old| &old.value).clone();
        let lease = keep(request.ignore_lease)?.map_or(request.lease, |old| old.lease);
        let prev_kv = old.filter(|_| request.prev_kv).cloned();
        self.write(&request.key, value, lease);
        Ok(PutResponse { revision: self.store.revision, prev_kv })
    }

    /// Deletes one key or a range of keys. Each deletion has its own sub revision.
    pub(crate) fn delete_range(&mut self, request: &DeleteRangeRequest) -> DeleteRangeResponse {
        let found: Vec<KeyValue> =
            self.store.visible(span_of(request), self.store.revision).cloned().collect();
        for kv in &found {
            self.erase(&kv.key);
        }
        if found.is_empty() && Mutant::EmptyDeleteCounts.is_on() {
            self.store.revision = self.main;
        }
        let deleted = found.iter().fold(0, |count, _| count + 1);
        let prev_kvs = if request.prev_kv { found } else { Vec::new() };
        DeleteRangeResponse { revision: self.store.revision, deleted, prev_kvs }
    }

    fn write(&mut self, key: &Bytes, value: Bytes, lease: LeaseId) {
        let at = self.next();
        let mut old_size = None;
        // All versions of an existing key share one allocation of the key.
        let record = match self.store.index.get_key_value_mut(key) {
            Some((key, history)) => {
                old_size = history.current().map(wire::pair_record_len);
                let before = history.lease();
                if before != lease && !(lease == LeaseId::NONE && Mutant::PutKeepsLease.is_on()) {
                    self.store.leases.detach(before, key);
                    self.store.leases.attach(lease, key);
                }
                Arc::make_mut(history).put(at, key.clone(), value, lease)
            }
            None => {
                self.store.leases.attach(lease, key);
                let mut history = KeyIndex::default();
                let record = history.put(at, key.clone(), value, lease);
                self.store.index.insert(key.clone(), Arc::new(history));
                record
            }
        };
        self.store.live.replace(old_size, Some(wire::record_len(&record)));
        self.store.record(record);
    }

    /// Deletes a key that exists.
    pub(crate) fn erase(&mut self, key: &Bytes) {
        let at = self.next();
        if let Some(history) = self.store.index.get_mut(key) {
            self.store.leases.detach(history.lease(), key);
            self.store.live.replace(history.current().map(wire::pair_record_len), None);
            let record = Arc::make_mut(history).tombstone(at, key.clone());
            self.store.record(record);
        }
    }

    /// Position of the next change. The first one raises the store's revision.
    fn next(&mut self) -> RevisionPair {
        let at = RevisionPair { main: self.main, sub: self.changes };
        if Mutant::TxnTakesRevisions.is_on() {
            self.main.0 += 1;
            self.store.revision = at.main;
            return at;
        }
        self.changes += 1;
        self.store.revision = self.main;
        at
    }
}

/// Executes a transaction, or rejects it and changes nothing. The steps are in the same order as in
/// etcd:
///
/// 1. Reject what is invalid regardless of the store ([`TxnRequest::check`]).
/// 2. Evaluate all compares, which decides which operations will run.
/// 3. Check those operations: first every put, then every read. After that, none can fail.
/// 4. Run them in order. Each sees the writes of those before it.
pub(crate) fn txn(store: &mut Store, request: &TxnRequest) -> Result<TxnResponse, Error> {
    request.check()?;
    let branch = Branch::chosen(store, request);
    branch.check_puts(store, &mut Vec::new())?;
    branch.check_ranges(store)?;
    let mut transaction = Transaction::new(store);
    let answer = branch.execute(&mut transaction)?;
    Ok(TxnResponse { revision: store.revision, ..answer })
}

/// Operations that will run, chosen by evaluating every compare.
struct Branch<'r> {
    succeeded: bool,
    steps: Vec<Step<'r>>,
}

enum Step<'r> {
    Range(&'r RangeRequest),
    Put(&'r PutRequest),
    DeleteRange(&'r DeleteRangeRequest),
    Txn(Branch<'r>),
}

impl<'r> Branch<'r> {
    fn chosen(store: &Store, request: &'r TxnRequest) -> Branch<'r> {
        let now = store.revision;
        let mut compares = request.compare.iter();
        let succeeded = compares.all(|compare| compare.holds(store.visible(compare.span(), now)))
            || Mutant::ComparesAlwaysHold.is_on();
        let ops = if succeeded { &request.success } else { &request.failure };
        let step = |op: &'r RequestOp| match op {
            RequestOp::Range(request) => Step::Range(request),
            RequestOp::Put(request) => Step::Put(request),
            RequestOp::DeleteRange(request) => Step::DeleteRange(request),
            RequestOp::Txn(request) => Step::Txn(Branch::chosen(store, request)),
        };
        Branch { succeeded, steps: ops.iter().map(step).collect() }
    }

    /// Checks that the puts can succeed. Unlike for a single put, the key is checked before the
    /// lease.
    ///
    /// `deleted` has the ranges deleted so far. A put that keeps the value of a deleted key is
    /// rejected here. (etcd 3.5.1 accepts it after a deletion "from this key on", and crashes.)
    fn check_puts(&self, store: &Store, deleted: &mut Vec<Span<'r>>) -> Result<(), Error> {
        for step in &self.steps {
            match step {
                Step::Range(_) => {}
                Step::DeleteRange(request) => deleted.push(span_of(request)),
                Step::Txn(branch) => branch.check_puts(store, deleted)?,
                Step::Put(request) => {
                    let key = request.key.as_slice();
                    let is_there = || {
                        store.current(key).is_some()
                            && !deleted.iter().any(|span| span.contains(key))
                    };
                    if (request.ignore_value || request.ignore_lease) && !is_there() {
                        return Err(Error::KeyNotFound);
                    }
                    store.check_lease(request.lease)?;
                }
            }
        }
        Ok(())
    }

    /// Checks that the reads ask for readable revisions. In a single read, a revision below 0 means
    /// "now". Here it is compared with the compacted revision like any other.
    fn check_ranges(&self, store: &Store) -> Result<(), Error> {
        self.steps.iter().try_for_each(|step| match step {
            Step::Put(_) | Step::DeleteRange(_) => Ok(()),
            Step::Txn(branch) => branch.check_ranges(store),
            Step::Range(request) if request.revision == Revision(0) => Ok(()),
            Step::Range(request) if request.revision > store.revision => Err(Error::FutureRevision),
            Step::Range(request) if request.revision < store.compact_revision => {
                Err(Error::Compacted)
            }
            Step::Range(_) => Ok(()),
        })
    }

    fn execute(&self, transaction: &mut Transaction<'_>) -> Result<TxnResponse, Error> {
        let mut responses = Vec::new();
        for step in &self.steps {
            responses.push(match step {
                Step::Range(request) if Mutant::TxnReadsOldState.is_on() => {
                    let before = Revision(transaction.main.0 - 1);
                    let now = request.revision <= Revision(0);
                    let at = if now { before } else { request.revision };
                    ResponseOp::Range(transaction.store.range(&(*request).clone().at(at))?)
                }
                Step::Range(request) => ResponseOp::Range(transaction.store.range(request)?),
                Step::Put(request) => ResponseOp::Put(transaction.put(request)?),
                Step::DeleteRange(request) => {
                    ResponseOp::DeleteRange(transaction.delete_range(request))
                }
                Step::Txn(branch) => ResponseOp::Txn(branch.execute(transaction)?),
            });
        }
        Ok(TxnResponse { revision: Revision(0), succeeded: self.succeeded, responses })
    }
}

fn span_of(request: &DeleteRangeRequest) -> Span<'_> {
    Span::new(request.key.as_slice(), request.range_end.as_ref().map(Bytes::as_slice))
}
