//! What clients did, step by step: reads, writes, transactions and locks.

use sim::Outcome;
use sim::member::kv_core::{
    Bytes, Change, Compare, CompareResult, CompareTarget, RequestOp, Revision, Store, TxnRequest,
    TxnResponse,
};
use sim::member::{LeaseRequest, Request, Response};

use super::locks::{self, Leases, lock_name};
use super::{CHANGES_MAX, Content, Source, content, text};
use crate::explain::callers::verdict;
use crate::explain::requests::Asked;
use crate::explain::view::Verdict;

/// Maximum number of requests that become steps.
const STEPS_MAX: usize = 16;
/// Maximum number of a transaction's conditions that are listed.
const CONDITIONS_MAX: usize = 2;

/// The clients of a cluster.
#[derive(Clone, Debug, Default)]
pub struct Clients {
    /// Their last steps, oldest first.
    pub steps: Vec<Step>,
    /// Clients that are paused while a command of theirs runs.
    pub paused: Vec<String>,
    /// Locks and other leases.
    pub leases: Leases,
    /// What the store has now, without the keys of locks.
    pub content: Content,
}

/// One thing that a client did, or that happened to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The client.
    pub client: String,
    /// The key, or the name of the lock.
    pub key: String,
    /// What it was.
    pub act: Act,
    /// The store's revision afterwards; 0 if there is no answer.
    revision: i64,
}

/// The kind of a [`Step`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the comment of a variant explains its fields")]
pub enum Act {
    /// It read one key. `None` means that the key didn't exist.
    Read(Option<String>),
    /// It wrote a `value`. `unseen` is another client that wrote after this one's last read.
    Wrote { value: String, unseen: Option<String> },
    /// It ran a transaction with these `conditions` and some `more`. `then` is the first operation
    /// of its first branch.
    Compared { conditions: Vec<Condition>, more: usize, then: String, succeeded: bool },
    /// It joined the queue of a lock.
    Queued,
    /// It learned that it holds a lock.
    Locked,
    /// It gave a lock up.
    Unlocked,
    /// Its key at a lock was deleted, usually because its lease ran out.
    LostLock,
    /// Any other `request` as it was typed, or one that hasn't succeeded.
    Other { request: String, verdict: Verdict },
}

/// A condition of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    /// What is compared: `tickets`, or `mod(tickets)`.
    pub left: String,
    /// The operator and the expected value: `= 10`.
    pub right: String,
    /// What the store had. `None` if the key was missing, or its revision is compacted.
    pub found: Option<String>,
}

pub(super) fn read(source: &Source<'_>) -> Clients {
    let Some(store) = source.newest_store() else { return Clients::default() };
    let mut calls: Vec<&Asked> =
        source.recent_calls().filter(|asked| is_shown(asked)).take(STEPS_MAX).collect();
    calls.reverse();
    let mut steps: Vec<Step> = Vec::new();
    for asked in &calls {
        let mut step = step(source, store, asked);
        if let Act::Wrote { unseen, .. } = &mut step.act {
            *unseen = unseen_writer(&steps, &step.client, &step.key);
        }
        // A lock is confirmed by two reads.
        let previous = steps.iter().rfind(|other| other.client == step.client);
        if step.act != Act::Locked || previous.is_none_or(|it| it.act != Act::Locked) {
            steps.push(step);
        }
    }
    for asked in &calls {
        if let Some(lost) = lost_lock(source, store, asked, &calls) {
            let place = steps.iter().position(|step| step.revision >= lost.revision);
            steps.insert(place.unwrap_or(steps.len()), lost);
        }
    }
    let (leases, mut content) = (locks::read(source, store), content(store));
    let listed = content.pairs.len();
    content.pairs.retain(|pair| !leases.is_lock_key(&pair.key));
    content.count -= (listed - content.pairs.len()) as u64;
    let paused = source.programs.iter().filter(|program| program.is_paused);
    Clients { steps, paused: paused.map(|it| it.client.to_owned()).collect(), leases, content }
}

/// Whether a request is a step, and not the routine of a lease or lock.
fn is_shown(asked: &Asked) -> bool {
    match (&*asked.sent, &asked.lock) {
        (Request::Lease(LeaseRequest::KeepAlive(_)), _) => false,
        (Request::Lease(_) | Request::Watch { .. }, Some(_)) => false,
        (Request::Range { range, .. }, Some(_)) => range.max_create_revision.0 == 0,
        _ => true,
    }
}

fn step(source: &Source<'_>, store: &Store, asked: &Asked) -> Step {
    let (mut key, mut act, mut revision) = (String::new(), None, 0);
    if let Some(Outcome::Ok { response, revision: at, .. }) = source.cluster.outcome(asked.call) {
        revision = at.0;
        let subject = first_key(&asked.sent);
        key = subject.map(text).unwrap_or_default();
        if asked.lock.as_deref() == Some(&key) {
            key = lock_name(&key).to_owned();
            act = Some(lock_act(&asked.sent, response));
        } else {
            act = plain_act(store, &asked.sent, response);
        }
    }
    let act = act.unwrap_or_else(|| Act::Other {
        request: asked.request.to_string(),
        verdict: verdict(source.cluster, asked),
    });
    Step { client: asked.client.to_string(), key, act, revision }
}

fn first_key(request: &Request) -> Option<&Bytes> {
    match request {
        Request::Range { range, .. } => Some(&range.key),
        Request::Put(put) => Some(&put.key),
        Request::DeleteRange(range) => Some(&range.key),
        Request::Txn(txn) => txn.compare.first().map(|compare| &compare.key),
        _ => None,
    }
}

/// The meaning of a request about a client's own key at a lock.
fn lock_act(request: &Request, response: &Response) -> Act {
    match (request, response) {
        (Request::Txn(txn), _) if matches!(txn.success.first(), Some(RequestOp::Put(_))) => {
            Act::Queued
        }
        (_, Response::Range(found)) if found.kvs.is_empty() => Act::Read(None),
        (_, Response::Range(_)) => Act::Locked,
        _ => Act::Unlocked,
    }
}

fn plain_act(store: &Store, request: &Request, response: &Response) -> Option<Act> {
    match (request, response) {
        (Request::Range { range, .. }, Response::Range(found))
            if range.range_end.is_none() && !range.keys_only && !range.count_only =>
        {
            Some(Act::Read(found.kvs.first().map(|pair| text(&pair.value))))
        }
        (Request::Put(put), _) if !put.ignore_value => {
            Some(Act::Wrote { value: text(&put.value), unseen: None })
        }
        (Request::Txn(txn), Response::Txn(answer)) if !txn.compare.is_empty() => {
            Some(compared(store, txn, answer))
        }
        _ => None,
    }
}

fn compared(store: &Store, txn: &TxnRequest, answer: &TxnResponse) -> Act {
    let before = Revision(answer.revision.0 - i64::from(has_written(answer)));
    let conditions = txn.compare.iter().take(CONDITIONS_MAX);
    let then = txn.success.first().map(|first| crate::explain::logs::operation(first).to_string());
    Act::Compared {
        conditions: conditions.map(|compare| condition(store, compare, before)).collect(),
        more: txn.compare.len().saturating_sub(CONDITIONS_MAX),
        then: then.unwrap_or_default(),
        succeeded: answer.succeeded,
    }
}

/// Whether a transaction created a revision.
fn has_written(answer: &TxnResponse) -> bool {
    use sim::member::kv_core::ResponseOp;
    answer.responses.iter().any(|response| match response {
        ResponseOp::Put(_) => true,
        ResponseOp::DeleteRange(deleted) => deleted.deleted > 0,
        ResponseOp::Txn(nested) => has_written(nested),
        ResponseOp::Range(_) => false,
    })
}

fn condition(store: &Store, compare: &Compare, at: Revision) -> Condition {
    let (key, pair) = (text(&compare.key), store.get(&compare.key, at));
    let is_known = at >= store.compact_revision() && compare.range_end.is_none();
    let number = |name: &str, expected: i64, found: Option<i64>| {
        (format!("{name}({key})"), expected.to_string(), Some(found.unwrap_or(0).to_string()))
    };
    let (left, expected, found) = match &compare.target {
        CompareTarget::Value(value) => (key.clone(), text(value), pair.map(|it| text(&it.value))),
        CompareTarget::Version(version) => number("version", *version, pair.map(|it| it.version)),
        CompareTarget::Create(at) => number("create", at.0, pair.map(|it| it.create_revision.0)),
        CompareTarget::Mod(at) => number("mod", at.0, pair.map(|it| it.mod_revision.0)),
        CompareTarget::Lease(lease) => number("lease", lease.0, pair.map(|it| it.lease.0)),
    };
    let operator = match compare.result {
        CompareResult::Equal => "=",
        CompareResult::Greater => ">",
        CompareResult::Less => "<",
        CompareResult::NotEqual => "!=",
    };
    Condition { left, right: format!("{operator} {expected}"), found: found.filter(|_| is_known) }
}

/// The other client whose write a new one replaces, if `client` read the key before that write.
fn unseen_writer(steps: &[Step], client: &str, key: &str) -> Option<String> {
    let writes =
        |step: &Step| matches!(step.act, Act::Wrote { .. } | Act::Compared { succeeded: true, .. });
    let place = steps.iter().rposition(|step| step.key == key && writes(step))?;
    let own = steps.iter().rposition(|step| step.key == key && step.client == client)?;
    let has_read = matches!(steps.get(own)?.act, Act::Read(_));
    Some(steps.get(place)?.client.clone()).filter(|_| has_read && own < place)
}

/// The step in which the key that `asked` put at a lock was deleted by something else.
fn lost_lock(source: &Source<'_>, store: &Store, asked: &Asked, calls: &[&Asked]) -> Option<Step> {
    let key = asked.lock.as_ref()?;
    let queued = step(source, store, asked);
    let gave_up = |other: &&Asked| {
        other.lock == asked.lock && step(source, store, other).act == Act::Unlocked
    };
    if queued.act != Act::Queued || calls.iter().any(gave_up) {
        return None;
    }
    let (at, _) = store.changes(Revision(queued.revision)).take(CHANGES_MAX).find(|(_, change)| {
        matches!(change, Change::Delete { key: deleted } if deleted.as_slice() == key.as_bytes())
    })?;
    Some(Step { act: Act::LostLock, revision: at.main.0, ..queued })
}
