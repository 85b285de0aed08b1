//! Matches calls with the filter of a predicate: `write of name = john through n2`.

use script::predicate::{CallFilter, CallKind};
use sim::member::Request;
use sim::member::kv_core::Bytes;
use sim::member::raft_core::NodeId;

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

/// Whether a request reads or changes this key.
fn is_about(request: &Request, key: &[u8]) -> bool {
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
