//! Leases, and the locks that `etcdctl lock` and `elect` build from them.
//!
//! A lock is a set of keys `NAME/LEASE`. The oldest one owns it, and the others wait in order.

use sim::Outcome;
use sim::member::kv_core::{Lease, Store};
use sim::member::raft_core::NodeId;
use sim::member::{LeaseResponse, Response};

use super::{Source, text};

/// Maximum number of leases that are listed.
const LEASES_MAX: usize = 24;

/// The leases of a cluster.
#[derive(Clone, Debug, Default)]
pub struct Leases {
    /// Locks that have a key, or a client that thinks so.
    pub locks: Vec<Lock>,
    /// Leases that belong to no lock.
    pub others: Vec<LeaseView>,
    /// Number of leases that aren't listed.
    pub more: usize,
}

/// A lock.
#[derive(Clone, Debug, Default)]
pub struct Lock {
    /// Its name.
    pub name: String,
    /// The owner's lease, and then those of the waiting clients.
    pub queue: Vec<LeaseView>,
    /// Clients that have lost the lock and don't know it.
    pub mistaken: Vec<String>,
}

/// A lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseView {
    /// The client that asked for it, unless that was too long ago.
    pub client: Option<String>,
    /// Its first key.
    pub key: Option<String>,
    /// Its time to live.
    pub ttl_seconds: i64,
    /// The time that is left. Only a leader knows it.
    pub left_seconds: Option<i64>,
}

impl Leases {
    pub(super) fn is_lock_key(&self, key: &str) -> bool {
        let mut leases = self.locks.iter().flat_map(|lock| &lock.queue);
        leases.any(|lease| lease.key.as_deref() == Some(key))
    }

    /// The lock with this name, which is added if it is new.
    fn lock(&mut self, name: &str) -> Option<&mut Lock> {
        if !self.locks.iter().any(|lock| lock.name == name) {
            self.locks.push(Lock { name: name.to_owned(), ..Lock::default() });
        }
        self.locks.iter_mut().find(|lock| lock.name == name)
    }
}

/// The name of the lock that a key belongs to.
pub(super) fn lock_name(key: &str) -> &str {
    key.rsplit_once('/').map_or(key, |(name, _)| name)
}

pub(super) fn read(source: &Source<'_>, store: &Store) -> Leases {
    let mut all: Vec<(&Lease, i64)> = Vec::new();
    for lease in store.leases() {
        let first = lease.keys().first().and_then(|key| store.get(key, store.revision()));
        all.push((lease, first.map_or(i64::MAX, |pair| pair.create_revision.0)));
    }
    sim::sort_by_key(&mut all, |(_, since)| *since);
    let mut leases = Leases { more: all.len().saturating_sub(LEASES_MAX), ..Leases::default() };
    for (lease, _) in all.into_iter().take(LEASES_MAX) {
        let view = lease_view(source, lease);
        let own_suffix = format!("/{:x}", lease.id().0);
        match view.key.clone().filter(|key| key.ends_with(&own_suffix)) {
            Some(key) => leases.lock(lock_name(&key)).into_iter().for_each(|lock| {
                lock.queue.push(view.clone());
            }),
            None => leases.others.push(view),
        }
    }
    for program in &source.programs {
        if let Some(hold) = program.hold.filter(|hold| hold.is_owner)
            && store.get(&hold.key.into(), store.revision()).is_none()
            && let Some(lock) = leases.lock(lock_name(hold.key))
        {
            lock.mistaken.push(program.client.to_owned());
        }
    }
    leases
}

fn lease_view(source: &Source<'_>, lease: &Lease) -> LeaseView {
    let cluster = source.cluster;
    let key = lease.keys().first().map(text);
    let holder = source.programs.iter().find(|it| it.hold.map(|hold| hold.key) == key.as_deref());
    let granted = || {
        source.recent_calls().find(|asked| {
            matches!(
                cluster.outcome(asked.call),
                Some(Outcome::Ok { response: Response::Lease(LeaseResponse::Granted(granted)), .. })
                    if granted.id == lease.id()
            )
        })
    };
    let client = holder.filter(|_| key.is_some()).map(|program| program.client);
    let left_seconds = source.uptime.leader().and_then(|(leader, _)| {
        let leader = cluster.node(NodeId(leader));
        leader.member()?.lease_seconds_left(lease.id(), leader.local_time(cluster.now()))
    });
    LeaseView {
        client: client.or_else(|| Some(&*granted()?.client)).map(str::to_owned),
        key,
        ttl_seconds: lease.ttl(),
        left_seconds: left_seconds.map(|left| left.max(0)),
    }
}
