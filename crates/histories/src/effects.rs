//! Extracts writes and observations from requests and responses, for the revision-based checkers.
//!
//! All writes of a transaction share one revision. Its reads see the previous revision, except for
//! keys that it has already written.

use std::collections::BTreeSet;
use std::fmt;

use sim::CallId;
use sim::member::kv_core::{
    Bytes, Compare, DeleteRangeRequest, DeleteRangeResponse, EventKind, KeyValue, LeaseId,
    PutRequest, PutResponse, RangeRequest, RangeResponse, RequestOp, ResponseOp, Revision,
    TxnRequest, TxnResponse,
};
use sim::member::{Request, Response};

use super::Operation;
use super::keys::{covers, is_full_read};

/// A change of one key or a range of keys.
#[derive(Clone, Debug)]
pub(super) enum Change {
    /// A key was written. Value and lease are `None` if unknown.
    Put { key: Bytes, value: Option<Bytes>, lease: Option<LeaseId> },
    /// Keys were deleted.
    Delete { key: Bytes, range_end: Option<Bytes> },
}

impl Change {
    pub(super) fn of_put(put: &PutRequest) -> Change {
        Change::Put {
            key: put.key.clone(),
            value: (!put.ignore_value).then(|| put.value.clone()),
            lease: (!put.ignore_lease).then_some(put.lease),
        }
    }

    pub(super) fn of_delete(delete: &DeleteRangeRequest) -> Change {
        Change::Delete { key: delete.key.clone(), range_end: delete.range_end.clone() }
    }

    pub(super) fn concerns(&self, key: &Bytes) -> bool {
        match self {
            Change::Put { key: changed, .. } => changed == key,
            Change::Delete { key: start, range_end } => covers(start, range_end.as_ref(), key),
        }
    }

    /// Whether this requested change could have caused the observed change.
    pub(super) fn explains(&self, seen: &Change) -> bool {
        let may_be = |asked: bool, same: bool| !asked || same;
        match (self, seen) {
            (
                Change::Put { key, value, lease },
                Change::Put { key: seen_key, value: seen_value, lease: seen_lease },
            ) => {
                key == seen_key
                    && may_be(value.is_some() && seen_value.is_some(), value == seen_value)
                    && may_be(lease.is_some() && seen_lease.is_some(), lease == seen_lease)
            }
            (Change::Delete { .. }, Change::Delete { key, .. }) => self.concerns(key),
            (Change::Put { .. }, Change::Delete { .. })
            | (Change::Delete { .. }, Change::Put { .. }) => false,
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Put { key, value: Some(value), .. } => write!(f, "{key:?} = {value:?}"),
            Change::Put { key, value: None, .. } => write!(f, "{key:?}"),
            Change::Delete { key, .. } => write!(f, "{key:?} deleted"),
        }
    }
}

/// The alternative sets of changes that a write may make: two for a transaction, otherwise one.
pub(super) fn branches(request: &Request) -> Vec<Vec<Change>> {
    match request {
        Request::Put(put) => vec![vec![Change::of_put(put)]],
        Request::DeleteRange(delete) => vec![vec![Change::of_delete(delete)]],
        Request::Txn(txn) => {
            let branch = |branch: &[RequestOp]| {
                let mut changes = Vec::new();
                branch.iter().for_each(|op| collect_possible_changes(op, &mut changes));
                changes
            };
            vec![branch(&txn.success), branch(&txn.failure)]
        }
        _ => Vec::new(),
    }
}

/// Collects every change that an operation may make, from both branches of nested transactions.
fn collect_possible_changes(op: &RequestOp, changes: &mut Vec<Change>) {
    match op {
        RequestOp::Range(_) => {}
        RequestOp::Put(put) => changes.push(Change::of_put(put)),
        RequestOp::DeleteRange(delete) => changes.push(Change::of_delete(delete)),
        RequestOp::Txn(txn) => {
            txn.success
                .iter()
                .chain(&txn.failure)
                .for_each(|op| collect_possible_changes(op, changes));
        }
    }
}

/// The changes that an answered call made. They all have the revision of its response.
pub(super) fn changes(request: &Request, response: &Response) -> Vec<Change> {
    match (request, response) {
        (Request::Put(put), _) => vec![Change::of_put(put)],
        (Request::DeleteRange(delete), Response::DeleteRange(response)) if response.deleted > 0 => {
            vec![Change::of_delete(delete)]
        }
        (Request::Txn(txn), Response::Txn(response)) => {
            let mut changes = Vec::new();
            collect_changes(txn, response, &mut changes);
            changes
        }
        _ => Vec::new(),
    }
}

fn collect_changes(txn: &TxnRequest, response: &TxnResponse, changes: &mut Vec<Change>) {
    for (op, response) in chosen(txn, response) {
        match (op, response) {
            (RequestOp::Put(put), _) => changes.push(Change::of_put(put)),
            (RequestOp::DeleteRange(delete), ResponseOp::DeleteRange(response))
                if response.deleted > 0 =>
            {
                changes.push(Change::of_delete(delete));
            }
            (RequestOp::Txn(txn), ResponseOp::Txn(response)) => {
                collect_changes(txn, response, changes)
            }
            _ => {}
        }
    }
}

/// The operations of the executed branch, with their responses.
pub(super) fn chosen<'a>(
    txn: &'a TxnRequest,
    response: &'a TxnResponse,
) -> impl Iterator<Item = (&'a RequestOp, &'a ResponseOp)> {
    let branch = if response.succeeded { &txn.success } else { &txn.failure };
    branch.iter().zip(&response.responses)
}

/// The state of one key, as reported in a response.
#[derive(Debug)]
pub(super) struct Observation<'a> {
    pub(super) call: CallId,
    /// Position of the response in the history.
    pub(super) returned: u64,
    /// Revision at which the key had this state.
    pub(super) revision: i64,
    pub(super) key: Bytes,
    pub(super) seen: Seen<'a>,
}

#[derive(Debug)]
pub(super) enum Seen<'a> {
    /// The key existed. The value is `None` for a keys-only read.
    Pair(&'a KeyValue, Option<&'a Bytes>),
    /// The key existed, but the response gave no details.
    Present,
    /// The key didn't exist.
    Absent,
    /// The key was deleted at exactly this revision.
    Deleted,
}

/// The result of a transaction's conditions.
#[derive(Debug)]
pub(super) struct Conditions<'a> {
    pub(super) call: CallId,
    pub(super) returned: u64,
    /// Revision just before the transaction.
    pub(super) revision: i64,
    pub(super) compares: &'a [Compare],
    pub(super) held: bool,
}

/// Everything that the responses in a history reveal about the store.
#[derive(Debug, Default)]
pub(super) struct Observed<'a> {
    pub(super) observations: Vec<Observation<'a>>,
    pub(super) judged: Vec<Conditions<'a>>,
}

/// Collects observations from responses and watch events. `keys` lists every key that was ever put.
pub(super) fn told<'a>(operations: &'a [Operation], keys: &BTreeSet<&'a Bytes>) -> Observed<'a> {
    let mut told = Observed::default();
    for operation in operations {
        watched(operation, &mut told.observations);
        let Some((returned, response)) = operation.answer() else { continue };
        let revision = response.revision().0;
        let changed = !changes(&operation.request, response).is_empty();
        let before = if changed { revision - 1 } else { revision };
        let call = operation.call;
        let own = Vec::new();
        let mut reader =
            Reader { call, returned, before, after: revision, own, keys, told: &mut told };
        reader.call(&operation.request, response);
    }
    told
}

fn watched<'a>(operation: &'a Operation, observations: &mut Vec<Observation<'a>>) {
    for (returned, response) in &operation.told {
        for event in &response.events {
            let seen = match event.kind {
                EventKind::Put => Seen::Pair(&event.kv, Some(&event.kv.value)),
                EventKind::Delete => Seen::Deleted,
            };
            let (call, returned) = (operation.call, *returned);
            let (revision, key) = (event.kv.mod_revision.0, event.kv.key.clone());
            observations.push(Observation { call, returned, revision, key, seen });
            if let Some(kv) = &event.prev_kv {
                let seen = Seen::Pair(kv, Some(&kv.value));
                let (revision, key) = (revision - 1, kv.key.clone());
                observations.push(Observation { call, returned, revision, key, seen });
            }
        }
    }
}

/// Extracts the observations from one response.
struct Reader<'a, 'r> {
    call: CallId,
    returned: u64,
    /// Revision before the call's changes.
    before: i64,
    /// Revision after the call's changes.
    after: i64,
    /// Changes that the call has made so far.
    own: Vec<Change>,
    keys: &'r BTreeSet<&'a Bytes>,
    told: &'r mut Observed<'a>,
}

impl<'a> Reader<'a, '_> {
    fn call(&mut self, request: &'a Request, response: &'a Response) {
        match (request, response) {
            (Request::Range { range, .. }, Response::Range(response)) => {
                self.range(range, response);
            }
            (Request::Put(put), Response::Put(response)) => self.put(put, response),
            (Request::DeleteRange(delete), Response::DeleteRange(response)) => {
                self.delete(delete, response);
            }
            (Request::Txn(txn), Response::Txn(response)) => self.txn(txn, response),
            _ => {}
        }
    }

    fn txn(&mut self, txn: &'a TxnRequest, response: &'a TxnResponse) {
        self.told.judged.push(Conditions {
            call: self.call,
            returned: self.returned,
            revision: self.before,
            compares: &txn.compare,
            held: response.succeeded,
        });
        for (op, response) in chosen(txn, response) {
            match (op, response) {
                (RequestOp::Range(range), ResponseOp::Range(response)) => {
                    self.range(range, response);
                }
                (RequestOp::Put(put), ResponseOp::Put(response)) => self.put(put, response),
                (RequestOp::DeleteRange(delete), ResponseOp::DeleteRange(response)) => {
                    self.delete(delete, response);
                }
                (RequestOp::Txn(txn), ResponseOp::Txn(response)) => self.txn(txn, response),
                _ => {}
            }
        }
    }

    /// The revision at which the call currently sees this key. A transaction changes each key at
    /// most once, so a changed key already has its final state.
    fn now(&self, key: &Bytes) -> i64 {
        let changed = self.own.iter().any(|change| change.concerns(key));
        if changed { self.after } else { self.before }
    }

    fn see(&mut self, at: Option<i64>, key: &Bytes, seen: Seen<'a>) {
        let revision = at.unwrap_or_else(|| self.now(key));
        let (call, returned, key) = (self.call, self.returned, key.clone());
        self.told.observations.push(Observation { call, returned, revision, key, seen });
    }

    fn absent(&mut self, at: Option<i64>, key: &Bytes, end: Option<&Bytes>, there: &[KeyValue]) {
        let there: BTreeSet<&Bytes> = there.iter().map(|kv| &kv.key).collect();
        let keys = self.keys.iter().copied();
        let gone = keys.filter(|it| covers(key, end, it) && !there.contains(it));
        for key in gone.collect::<Vec<_>>() {
            self.see(at, key, Seen::Absent);
        }
    }

    fn range(&mut self, range: &'a RangeRequest, response: &'a RangeResponse) {
        let at = (range.revision.0 > 0).then_some(range.revision.0);
        for kv in &response.kvs {
            let value = (!range.keys_only).then_some(&kv.value);
            self.see(at, &kv.key, Seen::Pair(kv, value));
        }
        let now = RangeRequest { keys_only: false, revision: Revision(0), ..range.clone() };
        if is_full_read(&now) {
            self.absent(at, &range.key, range.range_end.as_ref(), &response.kvs);
        }
    }

    fn put(&mut self, put: &'a PutRequest, response: &'a PutResponse) {
        if put.prev_kv {
            match &response.prev_kv {
                Some(kv) => self.see(None, &kv.key, Seen::Pair(kv, Some(&kv.value))),
                None => self.see(None, &put.key, Seen::Absent),
            }
        } else if put.ignore_value || put.ignore_lease {
            self.see(None, &put.key, Seen::Present);
        }
        self.own.push(Change::of_put(put));
    }

    fn delete(&mut self, delete: &'a DeleteRangeRequest, response: &'a DeleteRangeResponse) {
        let DeleteRangeRequest { key, range_end, prev_kv } = delete;
        for kv in &response.prev_kvs {
            self.see(None, &kv.key, Seen::Pair(kv, Some(&kv.value)));
        }
        if response.deleted == 0 || *prev_kv {
            self.absent(None, key, range_end.as_ref(), &response.prev_kvs);
        } else if range_end.is_none() {
            self.see(None, key, Seen::Present);
        }
        if response.deleted > 0 {
            self.own.push(Change::of_delete(delete));
        }
    }
}
