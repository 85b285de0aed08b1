//! Splits a key-value history by key, for the generic search.
//!
//! Linearizability is local (Herlihy and Wing, theorem 1): a history is linearizable if the history
//! of each key is. Serializable reads are ignored.
//!
//! Transactions are checked one key at a time, which is necessary but not sufficient: `revisions`
//! checks that their keys changed together. If a transaction's outcome is unknown, both branches
//! are tried. A key attached to a lease may be deleted at any later time.

use std::collections::{BTreeMap, BTreeSet};

use sim::member::kv_core::{
    Bytes, Compare, CompareResult, CompareTarget, DeleteRangeRequest, LeaseId, RangeRequest,
    RequestOp, ResponseOp, TxnRequest, TxnResponse,
};
use sim::member::{Consistency, Request, Response};

use super::effects::{Change, branches, chosen};
use super::search::{Finding, Model, Timed, search};
use super::{End, Misfit, Operation};

/// Model of one key, which is either absent or has a value.
#[derive(Clone, Copy, Debug, Default)]
pub struct Key;

/// An operation on one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyOperation {
    /// Writes this value.
    Put(Bytes),
    /// A read that returned this value.
    Get(Option<Bytes>),
    /// Deletes the key. Holds whether the key existed, if the response says so.
    Delete(Option<bool>),
    /// Several operations, applied atomically in order.
    Several(Vec<KeyOperation>),
}

impl Model for Key {
    type State = Option<Bytes>;
    type Operation = KeyOperation;

    fn begin(&self) -> Option<Bytes> {
        None
    }

    fn apply(&self, state: &Option<Bytes>, operation: &KeyOperation) -> Option<Option<Bytes>> {
        match operation {
            KeyOperation::Put(value) => Some(Some(value.clone())),
            KeyOperation::Get(seen) => (seen == state).then(|| state.clone()),
            KeyOperation::Delete(None) => Some(None),
            KeyOperation::Delete(Some(existed)) => (*existed == state.is_some()).then_some(None),
            KeyOperation::Several(all) => {
                all.iter().try_fold(state.clone(), |state, operation| self.apply(&state, operation))
            }
        }
    }
}

/// Number of keys for which the search finished, and for which it gave up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Searched {
    /// Keys whose history is linearizable.
    pub decided: u64,
    /// Keys whose search used up its budget.
    pub undecided: u64,
}

/// Searches for a valid order of the calls on each key, trying at most `budget` states per key.
///
/// # Errors
/// Names the calls of the first key for which there is no order.
pub fn check(operations: &[Operation], budget: u64) -> Result<Searched, Misfit> {
    let mut searched = Searched::default();
    for key in keys(operations) {
        let history: Vec<Timed<KeyOperation>> =
            operations.iter().flat_map(|operation| key_operations(operation, &key)).collect();
        let found = match search(&Key, &with_deadlines(&history), budget) {
            Finding::Linearizable => Finding::Linearizable,
            Finding::NotLinearizable | Finding::Undecided => search(&Key, &history, budget),
        };
        match found {
            Finding::Linearizable => searched.decided += 1,
            Finding::Undecided => searched.undecided += 1,
            Finding::NotLinearizable => {
                let about = operations.iter().filter(|o| !key_operations(o, &key).is_empty());
                let explanation =
                    format!("no order of all calls explains what was read of {key:?}");
                return Err(Misfit { calls: about.map(|o| o.call).collect(), explanation });
            }
        }
    }
    Ok(searched)
}

/// Builds a stricter history that is faster to search. If it is linearizable, so is the original. A
/// put with an unknown outcome must finish before its value is first read, and is dropped if the
/// value is never read.
fn with_deadlines(history: &[Timed<KeyOperation>]) -> Vec<Timed<KeyOperation>> {
    let mut seen: BTreeMap<&Bytes, u64> = BTreeMap::new();
    for timed in history {
        if let (KeyOperation::Get(Some(value)), Some(returned)) = (&timed.operation, timed.returned)
        {
            let first = seen.entry(value).or_insert(returned);
            *first = returned.min(*first);
        }
    }
    let easier = |timed: &Timed<KeyOperation>| match (&timed.operation, timed.returned) {
        (KeyOperation::Put(value), None) => {
            let returned = Some(*seen.get(value)?);
            Some(Timed { returned, ..timed.clone() })
        }
        _ => Some(timed.clone()),
    };
    history.iter().filter_map(easier).collect()
}

/// All keys that are named in requests.
fn keys(operations: &[Operation]) -> BTreeSet<Bytes> {
    let mut keys = BTreeSet::new();
    for operation in operations {
        for change in branches(&operation.request).into_iter().flatten() {
            if let Change::Put { key, .. } = change {
                keys.insert(key);
            }
        }
        match &*operation.request {
            Request::Range { range: RangeRequest { key, range_end: None, .. }, .. }
            | Request::DeleteRange(DeleteRangeRequest { key, range_end: None, .. }) => {
                keys.insert(key.clone())
            }
            _ => false,
        };
    }
    keys
}

/// Whether a range covers a key. As in etcd, a missing end means a single key, and the end `\0`
/// means every key from `start` onwards.
pub(super) fn covers(start: &Bytes, end: Option<&Bytes>, key: &Bytes) -> bool {
    match end {
        None => start == key,
        Some(end) if end.as_slice() == b"\0" => start <= key,
        Some(end) => start <= key && key < end,
    }
}

/// Whether a read returns the complete, current contents of its range.
pub(super) fn is_full_read(range: &RangeRequest) -> bool {
    let plain = RangeRequest {
        key: range.key.clone(),
        range_end: range.range_end.clone(),
        sort_order: range.sort_order,
        sort_target: range.sort_target,
        ..RangeRequest::default()
    };
    *range == plain
}

/// The effects of an operation on one key, including a possible later lease expiry.
fn key_operations(operation: &Operation, key: &Bytes) -> Vec<Timed<KeyOperation>> {
    let called = operation.called;
    let later = |operation| Timed { called, returned: None, operation };
    let mut said: Vec<Timed<KeyOperation>> = match &operation.end {
        End::Failed => return Vec::new(),
        End::Answered { returned, response } => {
            let what = answered(&operation.request, response, key);
            let what = what.map(|operation| Timed { called, returned: Some(*returned), operation });
            what.into_iter().collect()
        }
        // Allow both branches. That is more lenient than needed, but never rejects a valid history.
        End::Unknown => {
            let branches = branches(&operation.request);
            branches.iter().filter_map(|branch| combine(changed(branch, key)).map(later)).collect()
        }
    };
    let attaches_lease = |change: &Change| match change {
        Change::Put { key: put, lease, .. } => put == key && *lease != Some(LeaseId::NONE),
        Change::Delete { .. } => false,
    };
    // Each put with a lease allows one later deletion, when the lease expires.
    if branches(&operation.request).iter().flatten().any(attaches_lease) {
        said.push(later(KeyOperation::Delete(None)));
    }
    said
}

fn combine(mut operations: Vec<KeyOperation>) -> Option<KeyOperation> {
    match operations.len() {
        0 => None,
        1 => operations.pop(),
        _ => Some(KeyOperation::Several(operations)),
    }
}

/// The effects of these changes on one key. A put that keeps the value is ignored.
fn changed(branch: &[Change], key: &Bytes) -> Vec<KeyOperation> {
    let effect = |change: &Change| match change {
        Change::Put { value: Some(value), .. } => Some(KeyOperation::Put(value.clone())),
        Change::Put { value: None, .. } => None,
        Change::Delete { .. } => Some(KeyOperation::Delete(None)),
    };
    branch.iter().filter(|change| change.concerns(key)).filter_map(effect).collect()
}

fn answered(request: &Request, response: &Response, key: &Bytes) -> Option<KeyOperation> {
    match (request, response) {
        (Request::Put(put), _) => combine(changed(&[Change::of_put(put)], key)),
        (
            Request::Range { range, consistency: Consistency::Linearizable },
            Response::Range(response),
        ) => read_of(range, &response.kvs, key),
        (Request::DeleteRange(delete), Response::DeleteRange(response)) => {
            deleted(delete, response.deleted, key)
        }
        (Request::Txn(txn), Response::Txn(response)) => {
            let mut all = Vec::new();
            collect_operations(txn, response, key, &mut all);
            // All compares see the state before the first change.
            let mut compared = Vec::new();
            compares(txn, response, key, &mut compared);
            compared.append(&mut all);
            combine(compared)
        }
        _ => None,
    }
}

fn read_of(
    range: &RangeRequest,
    kvs: &[sim::member::kv_core::KeyValue],
    key: &Bytes,
) -> Option<KeyOperation> {
    let tells = is_full_read(range) && covers(&range.key, range.range_end.as_ref(), key);
    let seen = kvs.iter().find(|kv| kv.key == *key);
    tells.then(|| KeyOperation::Get(seen.map(|kv| kv.value.clone())))
}

fn deleted(delete: &DeleteRangeRequest, count: i64, key: &Bytes) -> Option<KeyOperation> {
    let is_meant = covers(&delete.key, delete.range_end.as_ref(), key);
    let told = delete.range_end.is_none().then_some(count > 0);
    is_meant.then_some(KeyOperation::Delete(told))
}

fn collect_operations(
    txn: &TxnRequest,
    response: &TxnResponse,
    key: &Bytes,
    all: &mut Vec<KeyOperation>,
) {
    for (op, response) in chosen(txn, response) {
        match (op, response) {
            (RequestOp::Range(range), ResponseOp::Range(response)) => {
                all.extend(read_of(range, &response.kvs, key));
            }
            (RequestOp::Put(put), _) => all.extend(changed(&[Change::of_put(put)], key)),
            (RequestOp::DeleteRange(delete), ResponseOp::DeleteRange(response)) => {
                all.extend(deleted(delete, response.deleted, key));
            }
            (RequestOp::Txn(txn), ResponseOp::Txn(response)) => {
                collect_operations(txn, response, key, all)
            }
            _ => {}
        }
    }
}

/// Converts conditions that held into reads of the key.
fn compares(txn: &TxnRequest, response: &TxnResponse, key: &Bytes, all: &mut Vec<KeyOperation>) {
    for compare in &txn.compare {
        if compare.range_end.is_none() && compare.key == *key && response.succeeded {
            all.extend(condition(compare));
        }
    }
    for (op, response) in chosen(txn, response) {
        if let (RequestOp::Txn(txn), ResponseOp::Txn(response)) = (op, response) {
            compares(txn, response, key, all);
        }
    }
}

fn condition(compare: &Compare) -> Option<KeyOperation> {
    match (&compare.target, compare.result) {
        (CompareTarget::Value(value), CompareResult::Equal) => {
            Some(KeyOperation::Get(Some(value.clone())))
        }
        (CompareTarget::Version(0), CompareResult::Equal) => Some(KeyOperation::Get(None)),
        _ => None,
    }
}
