//! Checks etcd's watch guarantees against everything that clients observed.
//!
//! - *Ordered*: revisions increase between responses, and never decrease within one.
//! - *Unique*: no event is delivered twice, even after switching servers.
//! - *Reliable*: no known change is skipped between the start revision and the latest event.
//! - *Atomic*: all events of a revision arrive in one response, or in its fragments.
//! - *Resumable*: a watch that switches servers, or starts at an old revision, misses nothing.
//! - *Bookmarkable*: a progress notification follows all events up to its revision.
//! - Events agree between watches and with the store. `prev_kv` is the previous pair.
//! - If compaction removes events that a watch still needs, the watch is cancelled.
//!
//! Known changes come from watch events, acknowledged writes and, at the end of a run, a fully
//! up-to-date store: see [`Settled`].

use std::collections::BTreeMap;

use sim::member::kv_core::{
    Bytes, Change as Recorded, Event, EventKind, KeyValue, Revision, Store, WatchRequest,
    WatchResponse,
};
use sim::member::raft_core::NodeId;
use sim::member::{Request, Response};
use sim::{CallId, Cluster};

use super::effects::{Change, changes};
use super::keys::covers;
use super::{End, Misfit, Operation};

type Verdict = Result<(), Misfit>;

/// The end of a run after recovery, when the leader's store holds every committed change.
#[derive(Clone, Copy, Debug)]
pub struct Settled<'a> {
    /// The leader's store.
    pub store: &'a Store,
    /// Whether all messages to clients have arrived.
    pub quiet: Quiet<'a>,
}

/// Whether all watch responses have been delivered.
#[derive(Clone, Copy, Debug)]
pub enum Quiet<'a> {
    /// Responses may still be in flight.
    No,
    /// These watches are active and must have received every event by now.
    Yes(&'a [CallId]),
}

/// The leader's store, if it has applied every committed entry. That holds once the leader has
/// applied an entry of its own term and reached its commit index (Raft §5.4.2).
pub fn settled_store(cluster: &Cluster) -> Option<(NodeId, &Store)> {
    let leader = cluster.leader()?;
    let member = cluster.node(leader).member()?;
    let raft = member.raft();
    let is_own = raft.log().term(raft.last_applied()) == Some(raft.term());
    let is_whole = raft.last_applied() == raft.commit();
    (is_own && is_whole).then(|| (leader, member.store()))
}

/// Checks all watches of a history.
///
/// # Errors
/// Names the watch and the guarantee that it broke.
pub fn check(operations: &[Operation], end: Option<Settled<'_>>) -> Verdict {
    let mut truth = KnownChanges::new(operations);
    if let Some(end) = end {
        truth.add_store(end.store)?;
    }
    for operation in operations {
        for event in operation.told.iter().flat_map(|(_, response)| &response.events) {
            truth.add_event(operation.call, event)?;
        }
    }
    for operation in operations {
        let Request::Watch { watch, .. } = &*operation.request else { continue };
        let mut checker = WatchChecker::new(operation, watch, &truth);
        checker.follow(operation)?;
        if let Some(Settled { store, quiet: Quiet::Yes(live) }) = end
            && live.contains(&operation.call)
        {
            checker.check_complete(store)?;
        }
    }
    Ok(())
}

/// A known change of one key.
#[derive(Clone, Debug)]
struct Known {
    kind: EventKind,
    /// The pair that was put, if it was seen.
    kv: Option<KeyValue>,
}

/// All known changes of the store.
#[derive(Debug)]
struct KnownChanges {
    changes: BTreeMap<i64, BTreeMap<Bytes, Known>>,
    /// First revision of the range in which `changes` is complete.
    complete_from: i64,
    /// Last revision of that range.
    complete_to: i64,
    /// Start position and revision of each compaction that may have succeeded.
    compactions: Vec<(u64, i64)>,
}

fn fail(call: CallId, what: &str) -> Verdict {
    Err(Misfit { calls: vec![call], explanation: format!("watch {call} {what}") })
}

impl KnownChanges {
    /// Collects the acknowledged writes.
    fn new(operations: &[Operation]) -> KnownChanges {
        let mut truth = KnownChanges {
            changes: BTreeMap::new(),
            complete_from: i64::MAX,
            complete_to: 0,
            compactions: Vec::new(),
        };
        for operation in operations {
            if let (Request::Compact(at), false) =
                (&*operation.request, operation.end == End::Failed)
            {
                truth.compactions.push((operation.called, at.0));
            }
            let Some((_, response)) = operation.answer() else { continue };
            let revision = response.revision().0;
            for change in changes(&operation.request, response) {
                let (key, kind) = match change {
                    Change::Put { key, .. } => (key, EventKind::Put),
                    Change::Delete { key, range_end: None } => (key, EventKind::Delete),
                    // The response doesn't say which keys in the range existed.
                    Change::Delete { .. } => continue,
                };
                truth.changes.entry(revision).or_default().insert(key, Known { kind, kv: None });
            }
        }
        truth
    }

    fn add_store(&mut self, store: &Store) -> Verdict {
        self.complete_from = store.compact_revision().0.max(2);
        self.complete_to = store.revision().0;
        let mut recorded: BTreeMap<i64, BTreeMap<Bytes, Known>> = BTreeMap::new();
        for (at, change) in store.changes(Revision(0)) {
            let (kind, kv) = match change {
                Recorded::Put(kv) => (EventKind::Put, Some(kv.clone())),
                Recorded::Delete { .. } => (EventKind::Delete, None),
            };
            let known = recorded.entry(at.main.0).or_default();
            known.insert(change.key().clone(), Known { kind, kv });
        }
        for (at, keys) in std::mem::take(&mut self.changes) {
            for (key, known) in keys {
                let same = recorded.get(&at).and_then(|keys| keys.get(&key)).map(|it| it.kind);
                if at >= self.complete_from && same != Some(known.kind) {
                    let explanation = format!(
                        "{key:?} was acknowledged at revision {at}, and the store lacks it"
                    );
                    return Err(Misfit { calls: Vec::new(), explanation });
                }
                recorded.entry(at).or_default().entry(key).or_insert(known);
            }
        }
        self.changes = recorded;
        let empty =
            (self.complete_from..=self.complete_to).find(|at| !self.changes.contains_key(at));
        let Some(at) = empty else { return Ok(()) };
        let explanation = format!("nothing happened at revision {at}, and yet it was counted");
        Err(Misfit { calls: Vec::new(), explanation })
    }

    fn add_event(&mut self, call: CallId, event: &Event) -> Verdict {
        let revision = event.kv.mod_revision.0;
        let key = &event.kv.key;
        let known = self.changes.get_mut(&revision).and_then(|at| at.get_mut(key));
        let Some(known) = known else {
            if revision > self.complete_to && self.complete_to > 0 || revision >= self.complete_from
            {
                return fail(call, &format!("was told of {key:?} at revision {revision}: nothing"));
            }
            let kv = (event.kind == EventKind::Put).then(|| event.kv.clone());
            let known = Known { kind: event.kind, kv };
            self.changes.entry(revision).or_default().insert(key.clone(), known);
            return Ok(());
        };
        let same_pair = match (&known.kv, event.kind) {
            (Some(kv), EventKind::Put) => *kv == event.kv,
            (None, _) | (Some(_), EventKind::Delete) => true,
        };
        if known.kind != event.kind || !same_pair {
            return fail(
                call,
                &format!("was told another story of {key:?} at revision {revision} than others"),
            );
        }
        if event.kind == EventKind::Put {
            known.kv.get_or_insert_with(|| event.kv.clone());
        }
        Ok(())
    }

    /// The changes in this revision range that a watch must receive.
    fn expected_changes<'t>(
        &'t self,
        watch: &'t WatchRequest,
        from: i64,
        to: i64,
    ) -> impl Iterator<Item = (i64, &'t Bytes)> {
        let asked = move |key: &Bytes, known: &Known| {
            let filtered = match known.kind {
                EventKind::Put => watch.no_put,
                EventKind::Delete => watch.no_delete,
            };
            covers(&watch.key, watch.range_end.as_ref(), key) && !filtered
        };
        // `BTreeMap::range` panics if the start is after the end.
        let range = (from <= to).then(|| self.changes.range(from..=to)).into_iter().flatten();
        range.flat_map(move |(at, keys)| {
            keys.iter().filter(move |(key, known)| asked(key, known)).map(|(key, _)| (*at, key))
        })
    }

    /// Whether a compaction at or above this revision may have run before position `by`.
    fn may_be_compacted(&self, revision: i64, by: u64) -> bool {
        self.compactions.iter().any(|(called, at)| *called < by && *at >= revision)
    }
}

/// Checks the responses of one watch in order.
struct WatchChecker<'a> {
    call: CallId,
    watch: &'a WatchRequest,
    truth: &'a KnownChanges,
    /// Next expected revision. `None` until the start revision is known.
    next: Option<i64>,
    /// Events from the fragments of an incomplete response.
    fragments: Vec<Event>,
}

impl<'a> WatchChecker<'a> {
    fn new(
        operation: &Operation,
        watch: &'a WatchRequest,
        truth: &'a KnownChanges,
    ) -> WatchChecker<'a> {
        let start = watch.start_revision.0;
        let next = (start != 0).then_some(start);
        WatchChecker { call: operation.call, watch, truth, next, fragments: Vec::new() }
    }

    fn fail(&self, what: &str) -> Verdict {
        fail(self.call, what)
    }

    fn follow(&mut self, operation: &Operation) -> Verdict {
        for (at, response) in &operation.told {
            self.told(*at, response)?;
        }
        let Some((returned, response)) = operation.answer() else { return Ok(()) };
        let Response::Watch(last) = response else {
            return self.fail("was answered with something else");
        };
        if operation.told.last().is_some_and(|(at, _)| *at > returned) {
            return self.fail("was told something after its end");
        }
        if last.cancel_reason.is_some() {
            return Ok(());
        }
        let compacted = last.compact_revision.0;
        if compacted == 0 || !self.truth.may_be_compacted(compacted, returned) {
            return self.fail("ended, and nobody had compacted anything");
        }
        if self.next.is_some_and(|next| next >= compacted) {
            return self.fail("ended, although what it was to be told was still there");
        }
        Ok(())
    }

    fn told(&mut self, at: u64, response: &WatchResponse) -> Verdict {
        if response.created {
            // Each server that the watch switches to sends `created` again.
            self.next.get_or_insert(response.revision.0 + 1);
        }
        let Some(next) = self.next else {
            return self.fail("was told something before it began");
        };
        if response.events.is_empty() && self.fragments.is_empty() {
            return if response.created { Ok(()) } else { self.progress(next, response) };
        }
        self.fragments.extend(response.events.iter().cloned());
        if response.fragment {
            return Ok(());
        }
        let events = std::mem::take(&mut self.fragments);
        self.events(next, at, &events)?;
        let last = events.last().map_or(0, |event| event.kv.mod_revision.0);
        if last > response.revision.0 {
            return self.fail(&format!("was told of revision {last} before it happened"));
        }
        self.next = Some(last + 1);
        Ok(())
    }

    fn progress(&mut self, next: i64, response: &WatchResponse) -> Verdict {
        let upto = response.revision.0;
        if let Some((at, key)) = self.truth.expected_changes(self.watch, next, upto).next() {
            return self.fail(&format!(
                "was told of progress to revision {upto}, but not of {key:?} at revision {at}"
            ));
        }
        self.next = Some(next.max(upto + 1));
        Ok(())
    }

    fn events(&self, next: i64, at: u64, events: &[Event]) -> Verdict {
        let mut told: Vec<(i64, &Bytes)> = Vec::new();
        for event in events {
            let (revision, key) = (event.kv.mod_revision.0, &event.kv.key);
            if revision < next || told.last().is_some_and(|(last, _)| *last > revision) {
                return self.fail(&format!(
                    "went back: it was told of {key:?} at revision {revision} too late or again"
                ));
            }
            if told.contains(&(revision, key)) {
                return self.fail(&format!("was told twice of {key:?} at revision {revision}"));
            }
            told.push((revision, key));
            self.check_event(event, at)?;
        }
        let Some((last, _)) = told.last().copied() else { return Ok(()) };
        for known in self.truth.expected_changes(self.watch, next, last) {
            if !told.contains(&known) {
                let (revision, key) = known;
                let torn = told.iter().any(|(at, _)| *at == revision);
                let what = if torn { "all of" } else { "of" };
                return self
                    .fail(&format!("was not told {what} revision {revision}: {key:?} is missing"));
            }
        }
        Ok(())
    }

    /// Checks a single event.
    fn check_event(&self, event: &Event, at: u64) -> Verdict {
        let Event { kind, kv, prev_kv } = event;
        let (key, revision) = (&kv.key, kv.mod_revision.0);
        let unwanted = match kind {
            EventKind::Put => self.watch.no_put,
            EventKind::Delete => self.watch.no_delete,
        };
        if unwanted || !covers(&self.watch.key, self.watch.range_end.as_ref(), key) {
            return self.fail(&format!("was told of {key:?}, and did not ask for it"));
        }
        let is_new = *kind == EventKind::Put && kv.version == 1;
        let Some(before) = prev_kv else {
            let is_asked = self.watch.prev_kv && !is_new;
            if is_asked && !self.truth.may_be_compacted(revision, at) {
                return self.fail(&format!("was not told what {key:?} was before {revision}"));
            }
            return Ok(());
        };
        let is_chained = match kind {
            EventKind::Put => {
                before.version + 1 == kv.version && before.create_revision == kv.create_revision
            }
            EventKind::Delete => true,
        };
        let last = before.mod_revision.0;
        let between = (last + 1..revision).any(|it| self.touched(it, key));
        let known = self.truth.changes.get(&last).and_then(|at| at.get(key));
        let is_match = known.is_none_or(|known| known.kv.as_ref().is_none_or(|kv| kv == before));
        let fits = self.watch.prev_kv && !is_new && before.key == *key && last < revision;
        if fits && is_chained && !between && is_match {
            return Ok(());
        }
        self.fail(&format!("was told a wrong pair of {key:?} from before revision {revision}"))
    }

    fn touched(&self, revision: i64, key: &Bytes) -> bool {
        self.truth.changes.get(&revision).is_some_and(|at| at.contains_key(key))
    }

    /// Checks that the watch has received every event by the end of the run.
    fn check_complete(&self, store: &Store) -> Verdict {
        let Some(next) = self.next else { return Ok(()) };
        match self.truth.expected_changes(self.watch, next, store.revision().0).next() {
            Some((at, key)) => self.fail(&format!("was never told of {key:?} at revision {at}")),
            None => Ok(()),
        }
    }
}
