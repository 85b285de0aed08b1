//! The members and the writes over time.

use sim::Outcome;

use super::{REQUESTS_MAX, Source};
use crate::explain::requests::Access;
pub use crate::explain::uptime::{Outage, Period, Presence};
use crate::explain::view::Knows;

/// Maximum number of periods. Older ones are left out.
const PERIODS_MAX: usize = 36;

/// The recent past of a cluster.
#[derive(Clone, Debug)]
pub struct Availability {
    /// Oldest first. Each lasts until the next one starts, and the last one until now.
    pub periods: Vec<Period>,
    /// When each write in these periods was sent, and its outcome, newest first.
    pub writes: Vec<(u64, Knows)>,
}

pub(super) fn read(source: &Source<'_>) -> Availability {
    let all = source.uptime.periods();
    // The time before the first leader isn't an outage.
    let first_led = all.iter().take(PERIODS_MAX).position(|period| period.outage.is_none());
    let first = first_led.unwrap_or(0).max(all.len().saturating_sub(PERIODS_MAX));
    let mut periods: Vec<Period> = all.since(first).cloned().collect();
    // The periods must not reach further back than the writes.
    if let Some(oldest) = source.calls.len().checked_sub(REQUESTS_MAX)
        && let Some(oldest) = source.calls.get(oldest)
    {
        let over = periods.iter().skip(1).take_while(|next| next.from_micros <= oldest.at_micros);
        periods.drain(..over.count());
        if let Some(first) = periods.first_mut() {
            first.from_micros = first.from_micros.max(oldest.at_micros);
        }
    }
    let start = periods.first().map_or(0, |period| period.from_micros);
    let writes = source.recent_calls().take_while(|asked| asked.at_micros >= start);
    let writes = writes.filter(|asked| asked.access == Access::Write).map(|asked| {
        let knows = match source.cluster.outcome(asked.call) {
            None => Knows::Waiting,
            Some(Outcome::Ok { .. }) => Knows::Acknowledged,
            Some(Outcome::Failed(_)) => Knows::Failed,
            Some(Outcome::Unknown(_)) => Knows::Unknown,
        };
        (asked.at_micros, knows)
    });
    Availability { periods, writes: writes.collect() }
}
