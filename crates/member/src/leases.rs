//! Leases on a server. Granting and revoking go through the log, and only the leader tracks time.
//!
//! The leader's [`Lessor`] knows when each lease expires. The leader proposes to revoke expired
//! leases, and only applying that proposal ends them. Other servers answer questions about
//! remaining time with [`ServerError::AskLeader`].

use kv_core::{
    Bytes, LEASE_COST, LEASE_REVOKES_PER_SECOND, LeaseGrantRequest, LeaseGrantResponse, LeaseId,
    Lessor, Mutant, Renewal, Revision, hash_of_words, min_lease_ttl,
};
use raft_core::Payload;
use serde::{Deserialize, Serialize};

use crate::api::{Micros, RequestId, Response, ServerError};
use crate::member::Member;
use crate::proposal::{Command, Proposal};

/// Interval at which the leader checks for expired leases (etcd `lessor.runLoop`).
const LOOK_EVERY: Micros = Micros::from_millis(500);

/// Time to wait for a revocation to be applied before proposing it again (etcd
/// `expiredLeaseRetryInterval`).
const RETRY_AFTER: Micros = Micros::from_secs(3);

/// Client request about leases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LeaseRequest {
    /// Creates a lease. The server chooses an ID if none is given, and may extend the time to live.
    Grant(LeaseGrantRequest),
    /// Revokes a lease and deletes its keys.
    Revoke(LeaseId),
    /// Restarts the full time to live of a lease.
    KeepAlive(LeaseId),
    /// Returns the remaining time of a lease.
    TimeToLive {
        /// ID of the lease.
        id: LeaseId,
        /// Whether to return its keys, too.
        keys: bool,
    },
    /// Lists the leases, as far as this server has applied the log.
    List,
}

impl LeaseRequest {
    /// Whether the request may change something.
    pub(crate) fn is_write(&self) -> bool {
        match self {
            LeaseRequest::Grant(_) | LeaseRequest::Revoke(_) | LeaseRequest::KeepAlive(_) => true,
            LeaseRequest::TimeToLive { .. } | LeaseRequest::List => false,
        }
    }
}

/// Answer to a [`LeaseRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LeaseResponse {
    /// The lease was granted.
    Granted(LeaseGrantResponse),
    /// The lease was revoked. Has the store's revision after its keys were deleted.
    Revoked(Revision),
    /// The lease was renewed.
    KeptAlive {
        /// Revision of the store.
        revision: Revision,
        /// ID of the lease.
        id: LeaseId,
        /// Time to live from now on, in seconds; 0 if the lease doesn't exist.
        ttl: i64,
    },
    /// Remaining time of the lease.
    TimeToLive {
        /// Revision of the store.
        revision: Revision,
        /// ID of the lease.
        id: LeaseId,
        /// Remaining time in whole seconds; -1 if the lease doesn't exist.
        ttl: i64,
        /// Granted time to live, in seconds.
        granted_ttl: i64,
        /// Keys attached to the lease, if requested.
        keys: Vec<Bytes>,
    },
    /// Existing leases. On the leader, in order of expiry.
    List {
        /// Revision of the store.
        revision: Revision,
        /// IDs of the leases.
        leases: Vec<LeaseId>,
    },
}

impl LeaseResponse {
    /// Revision of the store, as in the answer's header.
    pub(crate) fn revision(&self) -> Revision {
        match self {
            LeaseResponse::Granted(granted) => granted.revision,
            LeaseResponse::Revoked(revision)
            | LeaseResponse::KeptAlive { revision, .. }
            | LeaseResponse::TimeToLive { revision, .. }
            | LeaseResponse::List { revision, .. } => *revision,
        }
    }
}

/// State about leases that a server has in addition to the store.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Keeper {
    /// Expiry times; only on a leader.
    lessor: Option<Lessor>,
    /// Leases with a proposed revocation, and when to propose it again if it isn't applied.
    revoking: Vec<(LeaseId, Micros)>,
    /// Clients that want to renew an expired lease. They wait until it is revoked.
    waiting: Vec<(RequestId, LeaseId)>,
    next_look: Option<Micros>,
}

impl Keeper {
    /// Time of the next check for expired leases.
    pub(crate) fn next_look(&self) -> Option<Micros> {
        self.next_look
    }

    /// Removes a cancelled request.
    pub(crate) fn cancel(&mut self, request: RequestId) {
        self.waiting.retain(|(waiting, _)| *waiting != request);
    }

    /// Schedules the next check: at a multiple of the interval, once something is due.
    fn plan(&mut self) {
        let Some(expiry) = self.lessor.as_ref().and_then(Lessor::next_expiry_micros) else {
            self.next_look = None;
            return;
        };
        let retry = self.revoking.iter().map(|(_, at)| at.0).min();
        let due = retry.map_or(expiry, |retry| expiry.max(retry));
        self.next_look = Some(Micros(due.next_multiple_of(LOOK_EVERY.0)));
    }

    /// Returns the leases to revoke now.
    fn due(&mut self, now: Micros) -> Vec<LeaseId> {
        let Some(lessor) = &self.lessor else { return Vec::new() };
        if self.next_look.is_none_or(|at| at > now) {
            return Vec::new();
        }
        let mut due = lessor.run_out(now.0, LEASE_REVOKES_PER_SECOND / 2);
        self.revoking.retain(|(_, retry_at)| *retry_at > now);
        due.retain(|id| !self.revoking.iter().any(|(revoking, _)| revoking == id));
        self.revoking.extend(due.iter().map(|id| (*id, now + RETRY_AFTER)));
        self.plan();
        // Leases that expire after this check wait for the next one.
        let next = Micros((now.0 + 1).next_multiple_of(LOOK_EVERY.0));
        self.next_look = self.next_look.map(|at| at.max(next));
        due
    }
}

impl Member {
    /// Whole seconds until a lease expires, at a time on this server's clock. Only a leader knows.
    pub fn lease_seconds_left(&self, id: LeaseId, now: Micros) -> Option<i64> {
        self.leases.lessor.as_ref()?.remaining_seconds(id, now.0)
    }

    pub(crate) fn request_lease(
        &mut self,
        id: RequestId,
        request: LeaseRequest,
    ) -> Option<Result<Response, ServerError>> {
        let revision = self.machine.store.revision();
        let response = match request {
            LeaseRequest::Grant(requested) => {
                let grant = self.complete(requested);
                return self.write_if_room(id, LEASE_COST, Command::LeaseGrant(grant));
            }
            LeaseRequest::Revoke(lease) => return self.write(id, Command::LeaseRevoke(lease)),
            LeaseRequest::KeepAlive(lease) => return self.keep_alive(id, lease),
            LeaseRequest::TimeToLive { id, keys } => {
                let Some(lessor) = &self.leases.lessor else {
                    return Some(Err(ServerError::AskLeader));
                };
                let left = lessor.remaining_seconds(id, self.timing.now.0);
                let lease = self.machine.store.lease(id);
                let attached = lease.filter(|_| keys).map(|it| it.keys().to_vec());
                LeaseResponse::TimeToLive {
                    revision,
                    id,
                    ttl: left.unwrap_or(-1),
                    granted_ttl: lease.map_or(0, kv_core::Lease::ttl),
                    keys: attached.unwrap_or_default(),
                }
            }
            LeaseRequest::List => {
                let by_name = || self.machine.store.leases().map(kv_core::Lease::id).collect();
                let leases = self.leases.lessor.as_ref().map_or_else(by_name, Lessor::list);
                LeaseResponse::List { revision, leases }
            }
        };
        Some(Ok(Response::Lease(response)))
    }

    /// Completes a grant for the log: adds an ID if there is none, and applies the minimum time to
    /// live.
    fn complete(&self, requested: LeaseGrantRequest) -> LeaseGrantRequest {
        let proposal = self.next_proposal();
        let words = [u64::from(proposal.node.0), proposal.start, proposal.count];
        // Lease IDs are positive and as long as real ones.
        let drawn = (hash_of_words(&words) >> 1) | (1 << 62);
        let id =
            if requested.id == LeaseId::NONE { LeaseId(drawn.cast_signed()) } else { requested.id };
        let ttl_min = min_lease_ttl(self.timing.election_timeout().0);
        LeaseGrantRequest { id, ttl: requested.ttl.max(ttl_min) }
    }

    fn keep_alive(
        &mut self,
        request: RequestId,
        id: LeaseId,
    ) -> Option<Result<Response, ServerError>> {
        let Some(lessor) = &mut self.leases.lessor else {
            return Some(Err(ServerError::AskLeader));
        };
        let ttl = match lessor.renew(&self.machine.store, id, self.timing.now.0) {
            Ok(Renewal::RunOut) => {
                self.leases.waiting.push((request, id));
                return None;
            }
            Ok(Renewal::Renewed { ttl, .. }) => ttl,
            Err(_) => 0,
        };
        self.leases.plan();
        Some(Ok(self.kept_alive(id, ttl)))
    }

    fn kept_alive(&self, id: LeaseId, ttl: i64) -> Response {
        let revision = self.machine.store.revision();
        Response::Lease(LeaseResponse::KeptAlive { revision, id, ttl })
    }

    /// Records whether this server leads now. A new leader restarts the full time of every lease
    /// and adds an election timeout.
    pub(crate) fn lead_leases(&mut self, leads: bool) {
        let leads = leads || Mutant::EverybodyRevokes.is_on();
        if leads == self.leases.lessor.is_some() {
            return;
        }
        let extend = self.timing.election_timeout();
        let promoted = || Lessor::promoted(&self.machine.store, self.timing.now.0, extend.0);
        self.leases.lessor = leads.then(promoted);
        self.leases.revoking.clear();
        for (request, _) in std::mem::take(&mut self.leases.waiting) {
            self.replies.push((request, Err(ServerError::AskLeader)));
        }
        self.leases.plan();
    }

    /// Updates the expiry times after a lease command was applied.
    pub(crate) fn lease_applied(&mut self, command: &Command) {
        let Some(lessor) = &mut self.leases.lessor else { return };
        match command {
            Command::LeaseGrant(grant) => {
                if let Some(lease) = self.machine.store.lease(grant.id) {
                    lessor.refresh(lease, self.timing.now.0);
                }
            }
            Command::LeaseRevoke(id) => {
                lessor.forget(*id);
                self.leases.revoking.retain(|(revoking, _)| revoking != id);
                let (revoked, waiting) =
                    self.leases.waiting.drain(..).partition(|(_, lease)| lease == id);
                self.leases.waiting = waiting;
                let revoked: Vec<(RequestId, LeaseId)> = revoked;
                for (request, id) in revoked {
                    let answer = self.kept_alive(id, 0);
                    self.replies.push((request, Ok(answer)));
                }
            }
            // The leader was elected before it had the leases of the backup.
            Command::Restore(_) if !self.etcd.ways().is_frozen => {
                let extend = self.timing.election_timeout();
                *lessor = Lessor::promoted(&self.machine.store, self.timing.now.0, extend.0);
            }
            _ => return,
        }
        self.leases.plan();
    }

    /// Proposes to revoke expired leases.
    pub(crate) fn revoke_expired_leases(&mut self) {
        for id in self.leases.due(self.timing.now) {
            let command = Command::LeaseRevoke(id);
            if let Ok(data) = Proposal::new(self.next_proposal(), command).encode() {
                self.writes.hold(Payload::Normal(data), None);
            }
        }
    }
}
