//! Measures seeks in both directions, within 100,000 events of a session with faults and clients.

use crate::Host;
use crate::load::{self, Learner};

const EVENTS: u64 = 100_000;
const SEEKS: u64 = 400;

/// Records the median, the 95th percentile and the maximum of the seek times, in seconds.
pub(crate) fn measure(host: &dyn Host) {
    let mut session = load::session(7);
    let mut learner = Learner::new(&session);
    while session.seq() < EVENTS {
        learner.act(&mut session);
    }
    let mut random = testkit::Random::new(1);
    let mut took: Vec<f64> = (0..SEEKS)
        .map(|_| {
            let target = random.below(EVENTS);
            let start = host.seconds();
            session.seek(target);
            let seconds = host.seconds() - start;
            assert!(session.seq() >= target, "the seek stopped before its target");
            seconds
        })
        .collect();
    took.sort_by(f64::total_cmp);
    let at = |percentile: usize| took[(took.len() * percentile / 100).min(took.len() - 1)];
    host.record("seek/median", at(50));
    host.record("seek/p95", at(95));
    host.record("seek/worst", at(100));
}
