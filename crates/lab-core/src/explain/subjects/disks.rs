//! Each machine's database file, and the sync that it waits for.

use sim::Node;
use sim::member::raft_core::Index;

use super::Source;
use crate::explain::logs;
use crate::explain::stage::SLOW_DISK;

/// The disks of a cluster.
#[derive(Clone, Debug)]
pub struct Disks {
    /// Maximum size of a database file.
    pub quota_bytes: u64,
    /// One for each machine that has data.
    pub disks: Vec<DiskView>,
}

/// The disk of one machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskView {
    /// The machine.
    pub machine: u8,
    /// The current values, with the file's own overhead.
    pub live_bytes: u64,
    /// Older revisions, which compaction frees.
    pub old_bytes: u64,
    /// Unused space in the file, which defragmenting gives back.
    pub free_bytes: u64,
    /// Whether it knows of a NOSPACE alarm, and so refuses writes.
    pub has_alarm: bool,
    /// Duration of one sync.
    pub sync_micros: u64,
    /// Whether syncs take long enough to be noticed.
    pub is_slow: bool,
    /// The slow sync that it is waiting for.
    pub sync: Option<Sync>,
}

/// A sync that is under way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sync {
    /// Time until it ends.
    pub left_micros: u64,
    /// The first log entry that isn't on the disk yet, as a command.
    pub entry: Option<String>,
    /// Number of log entries that aren't on the disk yet.
    pub entries: u64,
}

impl DiskView {
    /// Size of the file.
    pub fn file_bytes(&self) -> u64 {
        self.live_bytes + self.old_bytes + self.free_bytes
    }
}

pub(super) fn read(source: &Source<'_>) -> Disks {
    let disks = source.cluster.members().filter_map(|node| disk(source, node)).collect();
    Disks { quota_bytes: source.cluster.settings().quota_bytes, disks }
}

fn disk(source: &Source<'_>, node: &Node) -> Option<DiskView> {
    let store = source.store(node)?;
    let used = sim::member::EMPTY_FILE_BYTES + store.size();
    let old_bytes = store.size().saturating_sub(store.live_size());
    let latency = source.cluster.sync_latency(node.id());
    let is_slow = latency >= SLOW_DISK;
    Some(DiskView {
        machine: node.id().0,
        live_bytes: used - old_bytes,
        old_bytes,
        free_bytes: node.member().map_or(0, |member| member.file_bytes().saturating_sub(used)),
        has_alarm: node.member().is_some_and(|member| !member.alarms().is_empty()),
        sync_micros: latency.0,
        is_slow,
        sync: sync(source, node).filter(|_| is_slow),
    })
}

fn sync(source: &Source<'_>, node: &Node) -> Option<Sync> {
    let now = source.cluster.now();
    let disk = Some(node.disk()).filter(|disk| disk.is_busy(now + sim::member::Micros(1)))?;
    let (raft, durable) = (node.member()?.raft(), disk.durable_index().0);
    Some(Sync {
        left_micros: (disk.next_durable_at()? - now).0,
        entry: raft.log().get(Index(durable + 1)).map(|entry| logs::content(entry).to_string()),
        entries: raft.last_index().0.saturating_sub(durable),
    })
}
