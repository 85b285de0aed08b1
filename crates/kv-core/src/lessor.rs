//! Expiry times of leases, which only the leader tracks (etcd `lease`, the primary lessor).
//!
//! Expiry times are not replicated. The leader watches its own clock and proposes to revoke expired
//! leases through the log. A new leader doesn't know the old deadlines. It gives each lease its
//! full time to live (or the rest according to the last checkpoint) from now on, plus an election
//! timeout. So a lease may live longer than granted, but never shorter.
//!
//! The clock is an argument. Times are in microseconds, times to live in whole seconds.

use serde::{Deserialize, Serialize};

use crate::{Error, Lease, LeaseId, Mutant, Store};

/// Maximum number of leases that etcd revokes per second.
pub const LEASE_REVOKES_PER_SECOND: usize = 1000;

const SECOND: u64 = 1_000_000;

/// Deadlines of all leases. Only a leader has a lessor, and drops it when it stops leading.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lessor {
    /// In ascending order of ID.
    deadlines: Vec<Deadline>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Deadline {
    id: LeaseId,
    expiry_micros: u64,
    /// When the lease was last renewed or checkpointed. The wait for the next checkpoint starts
    /// here.
    noted_micros: u64,
}

/// Result of a keep-alive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Renewal {
    /// The lease has its full time again.
    Renewed {
        /// Time to live, in seconds.
        ttl: i64,
        /// Whether an old checkpoint has a shorter time. If so, propose a checkpoint of 0;
        /// otherwise a new leader would use the old one.
        clears_checkpoint: bool,
    },
    /// The lease has expired but is not revoked yet. Answer only after it is revoked; the lease
    /// then no longer exists.
    RunOut,
}

impl Lessor {
    /// Creates the lessor of a new leader. Every lease of the store has its time from now on, plus
    /// `extend_micros`, an election timeout.
    pub fn promoted(store: &Store, now_micros: u64, extend_micros: u64) -> Lessor {
        let mut lessor = Lessor::default();
        for lease in store.leases() {
            let ttl = lease.remaining_ttl();
            let ttl = if Mutant::NewLeaderKeepsNoTime.is_on() { 0 } else { ttl };
            let expiry_micros = expiry(now_micros, ttl, extend_micros);
            let id = lease.id();
            lessor.deadlines.push(Deadline { id, expiry_micros, noted_micros: now_micros });
        }
        lessor.spread(store, now_micros, extend_micros);
        lessor
    }

    /// Restarts the time of a lease that was granted or whose checkpoint was applied.
    pub fn refresh(&mut self, lease: &Lease, now_micros: u64) {
        let expiry_micros = expiry(now_micros, lease.remaining_ttl(), 0);
        let deadline = Deadline { id: lease.id(), expiry_micros, noted_micros: now_micros };
        match self.place(lease.id()) {
            Ok(place) => self.deadlines[place] = deadline,
            Err(place) => self.deadlines.insert(place, deadline),
        }
    }

    /// Removes a revoked lease.
    pub fn forget(&mut self, id: LeaseId) {
        if let Ok(place) = self.place(id) {
            self.deadlines.remove(place);
        }
    }

    /// Keeps a lease alive.
    ///
    /// # Errors
    /// [`Error::LeaseNotFound`].
    pub fn renew(&mut self, store: &Store, id: LeaseId, now_micros: u64) -> Result<Renewal, Error> {
        let lease = store.lease(id).ok_or(Error::LeaseNotFound)?;
        let place = self.place(id).map_err(|_| Error::LeaseNotFound)?;
        let deadline = &mut self.deadlines[place];
        if deadline.expiry_micros <= now_micros {
            return Ok(Renewal::RunOut);
        }
        deadline.expiry_micros = expiry(now_micros, lease.ttl(), 0);
        deadline.noted_micros = now_micros;
        Ok(Renewal::Renewed { ttl: lease.ttl(), clears_checkpoint: lease.has_checkpoint() })
    }

    /// Remaining time of a lease in whole seconds, rounded down, or `None` if the lease doesn't
    /// exist. Negative once the lease expired at least a second ago, as in etcd.
    pub fn remaining_seconds(&self, id: LeaseId, now_micros: u64) -> Option<i64> {
        let deadline = self.deadlines.get(self.place(id).ok()?)?;
        let seconds = |micros: u64| i64::try_from(micros / SECOND).unwrap_or(i64::MAX);
        Some(match deadline.expiry_micros.checked_sub(now_micros) {
            Some(left) => seconds(left),
            None => -seconds(now_micros - deadline.expiry_micros),
        })
    }

    /// Expired leases, in order of expiry, at most `most`.
    pub fn run_out(&self, now_micros: u64, most: usize) -> Vec<LeaseId> {
        let mut over = self.by_expiry();
        over.retain(|deadline| deadline.expiry_micros <= now_micros);
        over.iter().take(most).map(|deadline| deadline.id).collect()
    }

    /// Time when the next lease expires.
    pub fn next_expiry_micros(&self) -> Option<u64> {
        self.deadlines.iter().map(|deadline| deadline.expiry_micros).min()
    }

    /// All leases in order of expiry, as etcd lists them.
    pub fn list(&self) -> Vec<LeaseId> {
        self.by_expiry().iter().map(|deadline| deadline.id).collect()
    }

    /// Returns the checkpoints that are due, each with the remaining seconds, rounded up. A
    /// checkpoint is due for a lease with more than `interval_micros` to live that was not renewed
    /// or checkpointed for that long. Propose them with [`Store::lease_checkpoint`]; they are not
    /// due again until the interval has passed.
    ///
    /// etcd does this every five minutes, and only with `--experimental-enable-lease-checkpoint`.
    pub fn checkpoints(&mut self, now_micros: u64, interval_micros: u64) -> Vec<(LeaseId, i64)> {
        let mut due = Vec::new();
        for deadline in &mut self.deadlines {
            let left_when_noted = deadline.expiry_micros.saturating_sub(deadline.noted_micros);
            let waited = now_micros.saturating_sub(deadline.noted_micros);
            let left = deadline.expiry_micros.saturating_sub(now_micros);
            if left_when_noted > interval_micros && waited >= interval_micros && left > 0 {
                deadline.noted_micros = now_micros;
                let seconds = i64::try_from(left.div_ceil(SECOND)).unwrap_or(i64::MAX);
                due.push((deadline.id, seconds));
            }
        }
        due
    }

    /// Prevents leases from expiring all at once after a new leader has restarted their times. If
    /// more would expire than can be revoked in a second, some are moved later (etcd
    /// `lessor.Promote`).
    fn spread(&mut self, store: &Store, now_micros: u64, extend_micros: u64) {
        if self.deadlines.len() < LEASE_REVOKES_PER_SECOND {
            return;
        }
        let most = LEASE_REVOKES_PER_SECOND as u64 * 3 / 4;
        let order = self.by_expiry();
        let Some(first) = order.first() else { return };
        let (mut window, mut window_end) = (first.expiry_micros, first.expiry_micros + SECOND);
        let mut count: u64 = 0;
        for Deadline { id, expiry_micros, .. } in order {
            if expiry_micros > window_end {
                (window, window_end, count) = (expiry_micros, expiry_micros + SECOND, 1);
                continue;
            }
            count += 1;
            if count <= most {
                continue;
            }
            let delay = (SECOND * count / most).saturating_sub(expiry_micros - window);
            window_end = window + delay;
            if let (Ok(place), Some(lease)) = (self.place(id), store.lease(id)) {
                let later = expiry(now_micros, lease.remaining_ttl(), delay + extend_micros);
                self.deadlines[place].expiry_micros = later;
            }
        }
    }

    fn by_expiry(&self) -> Vec<Deadline> {
        let mut order = self.deadlines.clone();
        // Leases that expire at the same time stay in order of their IDs.
        crate::sort_by_key(&mut order, |deadline| deadline.expiry_micros);
        order
    }

    fn place(&self, id: LeaseId) -> Result<usize, usize> {
        self.deadlines.binary_search_by(|deadline| deadline.id.cmp(&id))
    }
}

fn expiry(now_micros: u64, ttl: i64, extend_micros: u64) -> u64 {
    let ttl_micros = u64::try_from(ttl).unwrap_or(0).saturating_mul(SECOND);
    now_micros.saturating_add(ttl_micros).saturating_add(extend_micros)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LeaseGrantRequest;

    const FIVE_MINUTES: u64 = 300 * SECOND;

    /// Creates a store with leases of these times to live. Their IDs are 1, 2, …
    fn store(ttls: &[i64]) -> Store {
        let mut store = Store::new();
        for (id, &ttl) in (1..).zip(ttls) {
            store.lease_grant(LeaseGrantRequest { id: LeaseId(id), ttl }, 2).expect("grants");
        }
        store
    }

    /// Checks remaining seconds, expiry to the microsecond, and the answers to renewals.
    #[test]
    fn a_lease_expires_unless_renewed() {
        let store = store(&[10]);
        let (one, other) = (LeaseId(1), LeaseId(2));
        let mut lessor = Lessor::default();
        lessor.refresh(store.lease(one).expect("is there"), 5 * SECOND);
        let left = |lessor: &Lessor, now| lessor.remaining_seconds(one, now);
        assert_eq!(left(&lessor, 5 * SECOND), Some(10));
        assert_eq!(left(&lessor, 5 * SECOND + 1), Some(9));
        assert_eq!(lessor.run_out(15 * SECOND - 1, 10), []);
        assert_eq!(lessor.next_expiry_micros(), Some(15 * SECOND));

        let renewed = Renewal::Renewed { ttl: 10, clears_checkpoint: false };
        assert_eq!(lessor.renew(&store, one, 14 * SECOND), Ok(renewed));
        assert_eq!(left(&lessor, 14 * SECOND), Some(10));
        assert_eq!(lessor.run_out(24 * SECOND, 10), [one]);
        assert_eq!(lessor.renew(&store, one, 24 * SECOND), Ok(Renewal::RunOut));
        assert_eq!(left(&lessor, 27 * SECOND), Some(-3));
        assert_eq!(lessor.renew(&store, other, 0), Err(Error::LeaseNotFound));
        lessor.forget(one);
        assert_eq!(left(&lessor, 0), None);
    }

    /// A new leader extends leases and uses their last checkpoint.
    #[test]
    fn a_new_leader_never_shortens_a_lease() {
        let mut store = store(&[600, 20]);
        let mut lessor = Lessor::promoted(&store, 0, 0);
        assert_eq!(lessor.checkpoints(FIVE_MINUTES - 1, FIVE_MINUTES), []);
        let due = lessor.checkpoints(FIVE_MINUTES, FIVE_MINUTES);
        assert_eq!(due, [(LeaseId(1), 300)], "a short lease gets no checkpoint");
        assert_eq!(lessor.checkpoints(FIVE_MINUTES + 1, FIVE_MINUTES), []);
        for (id, left) in due {
            store.lease_checkpoint(id, left);
        }

        let mut next = Lessor::promoted(&store, 0, SECOND);
        let left = |lessor: &Lessor| [1, 2].map(|id| lessor.remaining_seconds(LeaseId(id), 0));
        assert_eq!(left(&next), [Some(301), Some(21)]);
        assert_eq!(next.list(), [LeaseId(2), LeaseId(1)]);
        let renewed = Renewal::Renewed { ttl: 600, clears_checkpoint: true };
        assert_eq!(next.renew(&store, LeaseId(1), 0), Ok(renewed));
        store.lease_checkpoint(LeaseId(1), 0);
        assert_eq!(left(&Lessor::promoted(&store, 0, 0)), [Some(600), Some(20)]);
    }

    /// No second has more expiring leases than can be revoked in it, and no lease loses time.
    #[test]
    fn many_leases_expire_at_different_times() {
        let store = store(&[30; 5000]);
        let lessor = Lessor::promoted(&store, 0, SECOND);
        let whole = 31 * SECOND;
        assert!(lessor.deadlines.iter().all(|deadline| deadline.expiry_micros >= whole));
        for second in 31..45 {
            let ends = |deadline: &&Deadline| deadline.expiry_micros / SECOND == second;
            let count = lessor.deadlines.iter().filter(ends).count();
            assert!(count <= LEASE_REVOKES_PER_SECOND, "{count} in second {second}");
        }
        assert_eq!(lessor.run_out(60 * SECOND, usize::MAX).len(), 5000);
        assert_eq!(lessor.run_out(60 * SECOND, 7).len(), 7);
    }
}
