//! Reads: finds the keys of a range, then filters, sorts and limits the answer.
//!
//! The steps follow the order of etcd's server (`applierV3backend.Range` over `mvcc` `rangeKeys`),
//! because clients can see the difference: see [`range`].

use std::ops::Bound;

use crate::{
    Bytes, Error, KeyValue, RangeRequest, RangeResponse, Revision, SortOrder, SortTarget, Store,
};

/// Range of consecutive keys, given by a `key` and a `range_end`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Span<'a> {
    start: &'a [u8],
    end: Bound<&'a [u8]>,
}

/// First and last key of a range, in the form that maps expect.
type Bounds<'a> = (Bound<&'a [u8]>, Bound<&'a [u8]>);

impl<'a> Span<'a> {
    /// Reads etcd's encoding. Without an end (or with an empty one, which looks the same on the
    /// wire), the range is a single key. `"\0"` means all keys from `key` on. Any other end is
    /// excluded from the range.
    pub(crate) fn new(key: &'a [u8], range_end: Option<&'a [u8]>) -> Span<'a> {
        let end = match range_end {
            None | Some([]) => Bound::Included(key),
            Some([0]) => Bound::Unbounded,
            Some(end) => Bound::Excluded(end),
        };
        Span { start: key, end }
    }

    /// Whether the range includes this key.
    pub(crate) fn contains(self, key: &[u8]) -> bool {
        self.start <= key
            && match self.end {
                Bound::Included(end) => key <= end,
                Bound::Excluded(end) => key < end,
                Bound::Unbounded => true,
            }
    }

    /// Bounds for a map, or `None` if the range ends before it starts. Such a range is empty, and
    /// maps panic on it.
    pub(crate) fn bounds(self) -> Option<Bounds<'a>> {
        match self.end {
            Bound::Excluded(end) if end <= self.start => None,
            end => Some((Bound::Included(self.start), end)),
        }
    }
}

/// Answers a range request with the same steps as etcd, in this order:
///
/// 1. Check the revision: not before the compacted one, not after the store's.
/// 2. Count the keys, *all* of them: `count` ignores limits and filters.
/// 3. Collect pairs in key order. Without an order and a filter, stop at the limit; so
///    `sort_target` without `sort_order` sorts only the pairs within the limit.
/// 4. Filter by revision, then sort, then apply the limit; `more` says whether it removed pairs.
/// 5. For `keys_only`, remove the values after sorting.
pub(crate) fn range(store: &Store, request: &RangeRequest) -> Result<RangeResponse, Error> {
    request.check()?;
    let at = readable(store, request.revision)?;
    let range_end = request.range_end.as_ref().map(Bytes::as_slice);
    let span = Span::new(request.key.as_slice(), range_end);
    let revision = store.revision();
    if request.count_only {
        let count = store.visible(span, at).fold(0, |count, _| count + 1);
        return Ok(RangeResponse { revision, kvs: Vec::new(), more: false, count });
    }

    let limit = usize::try_from(request.limit).ok().filter(|&limit| limit > 0);
    let everything = request.sort_order != SortOrder::None || has_filter(request);
    // Collect one pair beyond the limit to find out whether there are more.
    let wanted = limit.filter(|_| !everything).map_or(usize::MAX, |limit| limit.saturating_add(1));
    let mut count: i64 = 0;
    let mut kvs: Vec<KeyValue> = Vec::new();
    for kv in store.visible(span, at) {
        if kvs.len() < wanted {
            kvs.push(kv.clone());
        }
        count += 1;
    }
    if has_filter(request) {
        kvs.retain(|kv| passes(request, kv));
    }
    sort(&mut kvs, request);
    let more = limit.is_some_and(|limit| kvs.len() > limit);
    if let Some(limit) = limit {
        kvs.truncate(limit);
    }
    if request.keys_only {
        kvs.iter_mut().for_each(|kv| kv.value = Bytes::empty());
    }
    Ok(RangeResponse { revision, kvs, more, count })
}

/// Revision to read at. Fails if it is compacted or in the future.
fn readable(store: &Store, asked: Revision) -> Result<Revision, Error> {
    if asked > store.revision() {
        return Err(Error::FutureRevision);
    }
    let at = if asked.0 <= 0 { store.revision() } else { asked };
    // The compacted revision itself is still readable.
    if at < store.compact_revision() { Err(Error::Compacted) } else { Ok(at) }
}

fn has_filter(request: &RangeRequest) -> bool {
    [
        request.min_mod_revision,
        request.max_mod_revision,
        request.min_create_revision,
        request.max_create_revision,
    ]
    .iter()
    .any(|bound| bound.0 != 0)
}

fn passes(request: &RangeRequest, kv: &KeyValue) -> bool {
    let at_least = |bound: Revision, revision| bound.0 == 0 || revision >= bound;
    let at_most = |bound: Revision, revision| bound.0 == 0 || revision <= bound;
    at_least(request.min_mod_revision, kv.mod_revision)
        && at_most(request.max_mod_revision, kv.mod_revision)
        && at_least(request.min_create_revision, kv.create_revision)
        && at_most(request.max_create_revision, kv.create_revision)
}

/// Sorts pairs that arrive in key order. Equal pairs keep that order. etcd promises none, but also
/// keeps it for up to twelve pairs.
fn sort(kvs: &mut [KeyValue], request: &RangeRequest) {
    let compare = |a: &KeyValue, b: &KeyValue| match request.sort_target {
        SortTarget::Key => a.key.cmp(&b.key),
        SortTarget::Version => a.version.cmp(&b.version),
        SortTarget::Create => a.create_revision.cmp(&b.create_revision),
        SortTarget::Mod => a.mod_revision.cmp(&b.mod_revision),
        SortTarget::Value => a.value.cmp(&b.value),
    };
    let descends = request.sort_order == SortOrder::Descend;
    if descends || request.sort_target != SortTarget::Key {
        crate::sort::sort_by(kvs, |a, b| if descends { compare(b, a) } else { compare(a, b) });
    }
}
