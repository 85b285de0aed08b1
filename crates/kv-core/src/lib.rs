//! etcd's v3 key-value store on its own: no cluster, no clock, no disk.
//!
//! # The model
//!
//! The store never overwrites anything. It *records* every change under a **revision**. This number
//! belongs to the whole store, not to a key, and every change raises it by one. An empty store is
//! at revision 1, so the first put creates revision 2. An old revision names an old state of the
//! whole store, and can be read until it is compacted.
//!
//! ```text
//! revision   change            numbers of the pair afterwards
//!     2      put name john     name: create 2, mod 2, version 1
//!     3      put city bern     city: create 3, mod 3, version 1
//!     4      put name jane     name: create 2, mod 4, version 2
//!     5      del name          (a tombstone; reads at 4 still find jane)
//!     6      put name joe      name: create 6, mod 6, version 1     created again
//! ```
//!
//! - `create_revision` is the revision that created the key, `mod_revision` that of its last
//!   change, and `version` the number of puts since the key was created.
//! - Changes that are made together share one revision: those of a transaction, or of a range
//!   delete. Within it, they are numbered by a *sub revision* from 0 ([`RevisionPair`]).
//! - Requests that change nothing create no revision: reads, and deletes of missing keys.
//! - Compaction at a revision removes changes that only older revisions can see. The revision
//!   itself stays readable, and a watch that starts there misses nothing.
//! - Granting a lease creates no revision. When a lease ends, all its keys are deleted in one
//!   revision.
//!
//! ```
//! use kv_core::{DeleteRangeRequest, PutRequest, RangeRequest, Revision, Store};
//!
//! let mut store = Store::new();
//! store.put(&PutRequest::new("name", "john"))?;
//! store.put(&PutRequest::new("name", "jane"))?;
//! store.delete_range(&DeleteRangeRequest::key("name"))?;
//! assert_eq!(store.revision(), Revision(4));
//! assert_eq!(store.range(&RangeRequest::key("name"))?.count, 0);
//!
//! let then = store.range(&RangeRequest::key("name").at(Revision(3)))?;
//! assert_eq!(then.kvs[0].value.as_slice(), b"jane");
//! assert_eq!(then.kvs[0].version, 2);
//! assert_eq!(then.revision, Revision(4), "the header has the current revision");
//! # Ok::<(), kv_core::Error>(())
//! ```
//!
//! Compare-and-swap is a transaction. A watch asks the store for the changes since a revision:
//!
//! ```
//! use kv_core::{
//!     Compare, CompareResult, CompareTarget, Delivery, PutRequest, RequestOp, Store, TxnRequest,
//!     WatchRequest, Watcher,
//! };
//!
//! let mut store = Store::new();
//! let watch = WatchRequest { key: "lock".into(), ..WatchRequest::default() };
//! let mut watcher = Watcher::new(watch, &store)?;
//!
//! let is_free = Compare::key("lock", CompareResult::Equal, CompareTarget::Version(0));
//! let take = RequestOp::Put(PutRequest::new("lock", "mine"));
//! let txn = TxnRequest { compare: vec![is_free], success: vec![take], failure: vec![] };
//! assert!(store.txn(&txn)?.succeeded);
//! assert!(!store.txn(&txn)?.succeeded, "the lock is taken");
//!
//! let Some(Delivery::Events(events)) = watcher.poll(&store) else { panic!("no event") };
//! assert_eq!(events.len(), 1);
//! assert_eq!(watcher.poll(&store), None);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Where to read on
//!
//! Start with [`Store`] (`store.rs`: the records and the index). Then read `key_index.rs` (the
//! history of one key), `range.rs` (how a read works, step by step), `txn.rs` (which transactions
//! are valid) and `transaction.rs` (how transactions and all other writes are executed). `watch.rs`
//! explains what watchers are guaranteed and why; `watch_stream.rs` handles several watches of one
//! client. `lease.rs` has the replicated part of leases, `lessor.rs` the part that only the leader
//! knows. `wire.rs` computes sizes and checksums as in etcd's file.
//!
//! # How it is compared with etcd
//!
//! `tests/etcd_differential` runs seeded operations on this store and on a real etcd 3.5.1; no
//! answer, event or error may differ. `tests/model` compares the store with a simple list of
//! changes. `tests/etcd.rs` shows known behaviour in short examples.
//!
//! # What is not here
//!
//! The consensus that orders requests is in the crate `raft-core`, and the server that combines the
//! two in the crate `member`. The server also has the lessor's clock, the periodic progress
//! reports, the limit on a request's size, and the alarms. For a quota, the store knows only its
//! own [`size`](Store::size) and what a request [costs](TxnRequest::cost).
//!
//! It differs from etcd 3.5.1 in these points: [`Store::hash`] is this crate's own fingerprint
//! (etcd's is [`Store::hash_kv`]); pairs that compare equal stay in key order, where etcd promises
//! no order; a deletion at the compacted revision stays for watchers, as in later versions; and a
//! transaction that would crash that etcd is rejected.

mod bytes;
mod hash;
mod key_index;
mod lease;
mod lessor;
mod mutants;
mod range;
mod record;
mod request;
mod saved_hash;
mod sort;
mod store;
mod transaction;
mod txn;
mod types;
mod watch;
mod watch_stream;
mod wire;

pub use bytes::Bytes;
pub use hash::of_words as hash_of_words;
pub use lease::{
    Lease, LeaseGrantRequest, LeaseGrantResponse, LeaseRevokeResponse, MAX_LEASE_TTL, min_lease_ttl,
};
pub use lessor::{LEASE_REVOKES_PER_SECOND, Lessor, Renewal};
pub use mutants::Mutant;
pub use record::Change;
pub use request::{
    DeleteRangeRequest, DeleteRangeResponse, PutRequest, PutResponse, RangeRequest, RangeResponse,
    SortOrder, SortTarget, prefix_end,
};
pub use saved_hash::{RecordHash, saved_hash};
pub use sort::{sort, sort_by_key};
pub use store::Store;
pub use txn::{
    Compare, CompareResult, CompareTarget, MAX_TXN_OPS, RequestOp, ResponseOp, TxnRequest,
    TxnResponse,
};
pub use types::{Error, KeyValue, LeaseId, Revision, RevisionPair};
pub use watch::{Delivery, Event, EventKind, WatchError, WatchId, WatchRequest, Watcher};
pub use watch_stream::{WatchResponse, WatchStream};
pub use wire::{HashKv, LEASE_COST};
