//! Matches calls with the filter of a predicate: `write of name = john through n2`.

use script::predicate::{CallFilter, CallKind};
use sim::member::kv_core::Bytes;
use sim::member::raft_core::NodeId;
use sim::member::{Request, Response};
use sim::{CallId, Cluster, HistoryRecord, Outcome};

/// Whether a request to `endpoint` matches the filter. `node` is the filter's node.
pub(super) fn fits(
    filter: &CallFilter,
    request: &Request,
    endpoint: Option<NodeId>,
    node: Option<NodeId>,
) -> bool {
    let kind = if request.is_write() { CallKind::Write } else { CallKind::Read };
    kind == filter.kind
        && (filter.node.is_none() || (endpoint.is_some() && endpoint == node))
        && filter.key.as_ref().is_none_or(|key| is_about(request, key.as_bytes()))
        && filter.value.as_ref().is_none_or(|value| {
            matches!(request, Request::Put(put) if put.value.as_slice() == value.as_bytes())
        })
        && filter.revision.is_none_or(|(comparison, number)| match request {
            Request::Range { range, .. } => u64::try_from(range.revision.0)
                .is_ok_and(|asked| asked > 0 && comparison.holds(&asked, &number)),
            _ => false,
        })
}

/// Whether a transaction succeeded; `None` for other calls, and without a condition on a key that
/// starts with `prefix`.
pub(super) fn txn_on(cluster: &Cluster, id: CallId, prefix: &str) -> Option<bool> {
    let Some(Outcome::Ok { response: Response::Txn(answer), .. }) = cluster.outcome(id) else {
        return None;
    };
    let request = cluster.history().iter().rev().find_map(|record| match record {
        HistoryRecord::Call { call, request, .. } if *call == id => Some(request),
        _ => None,
    })?;
    let Request::Txn(txn) = &**request else { return None };
    let compares = txn.compare.iter().any(|it| it.key.as_slice().starts_with(prefix.as_bytes()));
    compares.then_some(answer.succeeded)
}

/// Whether a request reads or changes this key.
pub(super) fn is_about(request: &Request, key: &[u8]) -> bool {
    let (first, end) = match request {
        Request::Put(put) => (&put.key, None),
        Request::Range { range, .. } => (&range.key, range.range_end.as_ref()),
        Request::DeleteRange(range) => (&range.key, range.range_end.as_ref()),
        _ => return false,
    };
    match end.map_or(&[][..], Bytes::as_slice) {
        [] => first.as_slice() == key,
        [0] => first.as_slice() <= key,
        end => first.as_slice() <= key && key < end,
    }
}
