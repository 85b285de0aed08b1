//! Saved states for time travel: many near the newest event, few further back.

use super::live::Live;
use sim::VecMap;

/// Events between two checkpoints. A seek replays about this many at most.
pub(super) const EVERY: u64 = 2_000;
/// Number of recent events with dense checkpoints. Older ones are thinned out to save memory.
pub(super) const DENSE: u64 = 100_000;
/// Events between two checkpoints further back, in a run that is not very long.
pub(super) const EVERY_SPARSE: u64 = 4 * EVERY;
/// With more checkpoints than this, old ones may be further apart: a long run doesn't need more of
/// them than a short one.
const MOST: usize = 150;

/// Checkpoints of a timeline by event. There is always one at event 0.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    kept: VecMap<u64, Live>,
    /// Events between two checkpoints further back.
    gap: u64,
}

impl Checkpoints {
    /// The checkpoints of a new timeline.
    pub(super) fn of(start: &Live) -> Checkpoints {
        Checkpoints { kept: VecMap::from_iter([(0, start.clone())]), gap: EVERY_SPARSE }
    }

    /// The last checkpoint at or before an event.
    pub(super) fn nearest(&self, event: u64) -> Option<(u64, &Live)> {
        self.kept.iter().rfind(|(at, _)| **at <= event).map(|(at, live)| (*at, live))
    }

    /// Saves this state.
    pub(super) fn keep(&mut self, live: &Live) {
        self.kept.insert(live.cluster.seq().0, live.clone());
    }

    /// Saves this state of a timeline that ends at event `end`, if the last checkpoint is far
    /// enough away. To be called after every event.
    pub(super) fn keep_if_due(&mut self, live: &mut Live, end: u64) {
        let seq = live.cluster.seq().0;
        if seq < live.checkpoint + EVERY {
            return;
        }
        let newest = self.nearest(seq).map_or(0, |(at, _)| at);
        live.checkpoint = newest;
        // A replay must not fill up old checkpoints again.
        let gap = if seq < end.saturating_sub(DENSE) { self.gap } else { EVERY };
        if seq >= newest + gap {
            live.checkpoint = seq;
            live.cluster.share_states();
            self.keep(live);
            self.thin_out(seq.saturating_sub(DENSE));
            if self.kept.len() > MOST {
                self.spread();
            }
        }
    }

    /// Removes a few checkpoints before `event` whose neighbours are close enough. To be called for
    /// each new one: removing many at once would take long.
    fn thin_out(&mut self, event: u64) {
        for _ in 0..2 {
            let old: Vec<u64> = self.kept.keys().copied().take_while(|at| *at < event).collect();
            let mut between = old.windows(3);
            let Some(&[_, spare, _]) = between.find(|it| it[2] - it[0] <= self.gap) else { return };
            self.kept.remove(&spare);
        }
    }

    /// Lets old checkpoints be twice as far apart from now on, to save memory. A seek then replays
    /// up to twice as much.
    pub(super) fn spread(&mut self) {
        self.gap *= 2;
    }

    /// Removes checkpoints of a discarded future.
    pub(super) fn forget_after(&mut self, event: u64) {
        self.kept.retain(|at, _| *at <= event);
    }

    /// Keeps the checkpoints that are also valid for another timeline, which shares the first
    /// `lines` lines and all events up to `end`.
    pub(super) fn keep_common(&mut self, lines: usize, end: u64) {
        self.kept.retain(|at, live| *at <= end && live.cursor <= lines);
    }

    #[cfg(test)]
    pub(super) fn events(&self) -> Vec<u64> {
        self.kept.keys().copied().collect()
    }
}
