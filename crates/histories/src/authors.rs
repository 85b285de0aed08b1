//! Attributes changes that were observed but never acknowledged. Each must come from a call with an
//! unknown outcome, or from a lease that ended.

use std::collections::BTreeMap;

use sim::CallId;
use sim::member::kv_core::{Bytes, LeaseId};
use sim::member::{LeaseRequest, LeaseResponse, Request, Response};

use super::effects::{Change, branches};
use super::revisions::misfit;
use super::{End, Misfit, Operation};

/// Changes known to have happened at one revision, and the call that reported them.
#[derive(Clone, Debug)]
pub(super) struct Fact {
    pub(super) changes: Vec<Change>,
    pub(super) call: CallId,
    /// Whether the write was acknowledged. If so, `changes` is complete; otherwise it holds only
    /// the observed effects.
    pub(super) acknowledged: bool,
    /// Position in the history of the earliest report.
    pub(super) known_at: u64,
}

impl Fact {
    /// Records an observed change of a key. Returns false if it contradicts this fact.
    pub(super) fn merge(&mut self, seen: Change, key: &Bytes) -> bool {
        let Some(known) = self.changes.iter_mut().find(|change| change.concerns(key)) else {
            if !self.acknowledged {
                self.changes.push(seen);
            }
            return !self.acknowledged;
        };
        if !known.explains(&seen) {
            return false;
        }
        if let (
            Change::Put { value, lease, .. },
            Change::Put { value: seen_value, lease: seen_lease, .. },
        ) = (known, seen)
        {
            *value = value.take().or(seen_value);
            *lease = lease.or(seen_lease);
        }
        true
    }
}

/// A possible cause of an unacknowledged change.
struct Author {
    /// Position of its call in the history. Its effects can only be observed later.
    called: u64,
    /// Its changes must come after this revision.
    floor: i64,
    effect: Effect,
}

enum Effect {
    /// A write that applies exactly one of these branches in full.
    Branches(Vec<Vec<Change>>),
    /// Deletes the keys of a lease. The lease ID is `None` if the client never received it.
    EndLease(Option<LeaseId>),
}

/// All possible causes of unacknowledged changes in a history.
pub(super) struct Authors<'a> {
    authors: Vec<Author>,
    operations: &'a [Operation],
    /// Whether any author may change several keys at once.
    pub(super) any_multi_key: bool,
}

impl<'a> Authors<'a> {
    pub(super) fn new(operations: &'a [Operation], floors: &[(i64, CallId)]) -> Authors<'a> {
        let mut authors = Vec::new();
        for (operation, (floor, _)) in operations.iter().zip(floors) {
            let (called, floor) = (operation.called, *floor);
            if operation.is_write() && operation.end == End::Unknown {
                let effect = Effect::Branches(branches(&operation.request));
                authors.push(Author { called, floor, effect });
            }
            if let Some(id) = granted(operation) {
                authors.push(Author { called, floor, effect: Effect::EndLease(id) });
            }
        }
        let is_multi_key = |author: &Author| match &author.effect {
            Effect::EndLease(_) => true,
            Effect::Branches(branches) => branches.iter().any(|branch| branch.len() > 1),
        };
        let any_multi_key = authors.iter().any(is_multi_key);
        Authors { authors, operations, any_multi_key }
    }

    /// Number of leases that were, or may have been, granted.
    pub(super) fn leases(&self) -> usize {
        self.authors.iter().filter(|it| matches!(it.effect, Effect::EndLease(_))).count()
    }

    /// Whether a lease may have ended before position `by`. `None` matches any lease.
    pub(super) fn may_end(&self, lease: Option<LeaseId>, by: u64) -> bool {
        self.authors.iter().any(|author| match author.effect {
            Effect::EndLease(id) => {
                author.called < by
                    && lease.is_none_or(|lease| {
                        lease != LeaseId::NONE && id.is_none_or(|id| id == lease)
                    })
            }
            Effect::Branches(_) => false,
        })
    }

    /// Whether this lease ID was granted exactly once.
    pub(super) fn is_granted_once(&self, lease: LeaseId) -> bool {
        let of = |operation: &&Operation| granted(operation) == Some(Some(lease));
        self.operations.iter().filter(of).count() == 1
    }

    /// Matches each unacknowledged change to a distinct author, using augmenting paths in a
    /// bipartite graph. Returns the leases that must have ended, because nothing else explains a
    /// change.
    pub(super) fn explain(
        &self,
        facts: &BTreeMap<i64, Fact>,
    ) -> Result<Vec<(LeaseId, i64, CallId)>, Misfit> {
        let mut matching = Matching { owners: vec![None; self.authors.len()], seen: Vec::new() };
        let mut ended = Vec::new();
        for (revision, fact) in facts.iter().filter(|(_, fact)| !fact.acknowledged) {
            let can = |author: &Author| {
                author.called < fact.known_at
                    && author.floor < *revision
                    && author.can_have_made(fact, *revision, facts)
            };
            let places = 0..self.authors.len();
            let candidates: Vec<usize> = places.filter(|it| can(&self.authors[*it])).collect();
            if let [only] = candidates[..]
                && let Effect::EndLease(Some(id)) = self.authors[only].effect
            {
                ended.push((id, *revision, fact.call));
            }
            matching.seen.push(candidates);
            let mut tried = vec![false; self.authors.len()];
            if !matching.find(matching.seen.len() - 1, &mut tried) {
                let call = fact.call;
                let change = fact.changes.first().map_or_else(String::new, ToString::to_string);
                let kind = match fact.changes.first() {
                    Some(Change::Put { .. }) => "put",
                    _ => "deletion",
                };
                misfit(
                    &[call],
                    format!(
                        "call {call} saw {change} at revision {revision}, but no {kind} can have \
                         done that"
                    ),
                )?;
            }
        }
        Ok(ended)
    }
}

/// `Some` if the operation granted a lease or may have. Holds the lease ID, if known.
fn granted(operation: &Operation) -> Option<Option<LeaseId>> {
    let Request::Lease(LeaseRequest::Grant(asked)) = &*operation.request else { return None };
    match (&operation.end, asked.id) {
        (End::Failed, _) => None,
        (End::Answered { response: Response::Lease(LeaseResponse::Granted(it)), .. }, _) => {
            Some(Some(it.id))
        }
        (_, LeaseId::NONE) => Some(None),
        (_, id) => Some(Some(id)),
    }
}

impl Author {
    fn can_have_made(&self, fact: &Fact, revision: i64, facts: &BTreeMap<i64, Fact>) -> bool {
        match &self.effect {
            Effect::Branches(branches) => branches.iter().any(|branch| {
                let is_match = |seen: &Change| branch.iter().any(|change| change.explains(seen));
                fact.changes.iter().all(is_match)
            }),
            Effect::EndLease(id) => fact.changes.iter().all(|seen| match seen {
                Change::Put { .. } => false,
                Change::Delete { key, .. } => may_be_attached(*id, key, revision, facts),
            }),
        }
    }
}

/// Whether the known facts allow that a key was attached to this lease.
fn may_be_attached(
    id: Option<LeaseId>,
    key: &Bytes,
    revision: i64,
    facts: &BTreeMap<i64, Fact>,
) -> bool {
    let before = facts.range(..revision).rev();
    let last = before.flat_map(|(_, fact)| &fact.changes).find(|change| change.concerns(key));
    match last {
        Some(Change::Put { lease: Some(lease), .. }) => {
            *lease != LeaseId::NONE && id.is_none_or(|id| id == *lease)
        }
        // An unobserved put may have attached the key since.
        Some(Change::Put { lease: None, .. } | Change::Delete { .. }) | None => true,
    }
}

/// Bipartite matching of authors to observed changes.
struct Matching {
    /// For each author, the change assigned to it.
    owners: Vec<Option<usize>>,
    /// For each observed change, the authors that could have made it.
    seen: Vec<Vec<usize>>,
}

impl Matching {
    fn find(&mut self, seen: usize, tried: &mut [bool]) -> bool {
        for place in 0..self.seen[seen].len() {
            let author = self.seen[seen][place];
            if std::mem::replace(&mut tried[author], true) {
                continue;
            }
            let is_free = match self.owners[author] {
                None => true,
                Some(other) => self.find(other, tried),
            };
            if is_free {
                self.owners[author] = Some(seen);
                return true;
            }
        }
        false
    }
}
