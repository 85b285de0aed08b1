//! Measures the memory of a simulated hour with seven nodes, and the cost of a checkpoint.
//!
//! Freed memory still counts as used, and WebAssembly's memory never shrinks. So each measurement
//! needs its own process or instance.

use sim::Cluster;
use sim::member::Micros;

use crate::Host;
use crate::load::{self, Learner, Writer};

const NODES: u8 = 7;
const HOUR: Micros = Micros(3_600_000_000);
/// Number of events between checkpoints, as in a session.
const CHECKPOINT_EVERY: u64 = 2_000;

/// Records the events and the bytes of a one-hour session.
pub(crate) fn hour(host: &dyn Host) {
    let Some(before) = host.bytes() else { return };
    let mut session = load::session(NODES);
    let mut learner = Learner::new(&session);
    while session.now_micros() < HOUR.0 {
        learner.act(&mut session);
    }
    assert!(session.cluster().violation().is_none(), "a safety property was violated");
    host.record("hour/events", session.seq() as f64);
    host.record("hour/bytes", host.bytes().unwrap_or(before) - before);
}

/// Records the time to clone a cluster after an hour, and the average bytes per checkpoint.
pub(crate) fn checkpoints(host: &dyn Host) {
    const CLONES: u32 = 1_000;
    if let Some(before) = host.bytes() {
        let (without, _) = an_hour(None);
        let between = host.bytes().unwrap_or(before);
        let (with, kept) = an_hour(Some(CHECKPOINT_EVERY));
        let after = host.bytes().unwrap_or(before);
        let bytes = (after - between) - (between - before);
        host.record("checkpoint/bytes", bytes / kept.len() as f64);
        assert_eq!(without.trace_hash(), with.trace_hash(), "checkpoints changed the trace");
    }
    let (cluster, _) = an_hour(None);
    let start = host.seconds();
    let clones: Vec<Cluster> = (0..CLONES).map(|_| cluster.clone()).collect();
    let seconds = host.seconds() - start;
    host.record("checkpoint/seconds", seconds / clones.len() as f64);
}

/// Simulates an hour with one write per second, and copies the cluster every `copy_every` events.
fn an_hour(copy_every: Option<u64>) -> (Cluster, Vec<Cluster>) {
    let mut cluster = load::cluster(NODES);
    let mut writer = Writer::new(Micros::from_secs(1));
    let mut copies = Vec::new();
    while cluster.now() < HOUR {
        writer.act(&mut cluster);
        cluster.step().expect("no safety property is violated");
        if copy_every.is_some_and(|every| cluster.seq().0.is_multiple_of(every)) {
            copies.push(cluster.clone());
        }
    }
    (cluster, copies)
}
