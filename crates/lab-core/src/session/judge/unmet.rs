//! Finds the part of a predicate that isn't met, and says what is the case instead.

use catalogue::{Arg, Message, list, msg};
use script::NodeRef;
use script::predicate::{
    Atom, CallFilter, CallKind, Caller, Comparison, Fate, KeyState, Place, Quantity,
};
use sim::member::Request;
use sim::member::kv_core::{Bytes, RangeRequest};
use sim::{Cluster, Node};

use super::{Calls, Judge, Watch, calls, fate_of, measure, resolve, with_quorum};
use crate::explain::requests::{Access, Asked};
use crate::explain::words::readable;

/// Maximum length of a key or value in a sentence.
const SHOWN_CHARS: usize = 40;

/// What the reader has to change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::session) enum Unmet {
    /// A key is misspelt. That explains more than anything that an author can write.
    Slip(Message),
    /// Something else.
    Fact(Message),
}

/// A statement that has to be true, or false.
struct Wish<'a> {
    atom: &'a Atom,
    wanted: bool,
    is_met: bool,
}

/// Collects the statements that a predicate is waiting for.
struct Search<'a> {
    cluster: &'a Cluster,
    calls: Calls,
    wishes: Vec<Wish<'a>>,
    /// Whether a state only has to last longer.
    needs_time: bool,
}

impl Judge {
    /// Says why the predicate hasn't happened. `last` is the call of the reader's last line.
    #[inline(never)]
    pub(in crate::session) fn unmet(&self, cluster: &Cluster, last: Option<&Asked>) -> Unmet {
        let mut calls = self.calls.clone();
        calls.catch_up(cluster, None);
        let mut search = Search { cluster, calls, wishes: Vec::new(), needs_time: false };
        search.collect(&self.root, true);
        let wishes = &search.wishes;
        let is_call = |wish: &&Wish<'_>| matches!(wish.atom, Atom::Call { .. });
        let open = || wishes.iter().filter(|wish| !wish.is_met || is_call(wish));
        if let Some(slip) = last.and_then(|last| open().find_map(|it| misspelt(it.atom, last))) {
            return Unmet::Slip(slip);
        }
        let state = open().find(|wish| !is_call(wish)).map(|wish| fact(wish, cluster));
        let call = || open().find_map(|wish| call_fact(wish, cluster, last));
        Unmet::Fact(state.or_else(call).unwrap_or_else(|| match search.needs_time {
            true => msg!("miss-wait"),
            false => msg!("miss-order"),
        }))
    }

    /// Whether the predicate can never be true again: it forbids what has happened, or its time is
    /// over.
    pub(in crate::session) fn is_hopeless(&self, cluster: &Cluster) -> bool {
        is_hopeless(&self.root, cluster)
    }
}

fn is_hopeless(watch: &Watch, cluster: &Cluster) -> bool {
    let of = |inner: &Watch| is_hopeless(inner, cluster);
    match watch {
        Watch::And(left, right) => of(left) || of(right),
        Watch::Or(left, right) => of(left) && of(right),
        Watch::Not(inner) => matches!(
            **inner,
            Watch::Once { seen: true, .. }
                | Watch::SinceStart { seen: true, .. }
                | Watch::While { seen: true, .. }
                | Watch::Then { seen: true, .. }
        ),
        Watch::State(Atom::Time { comparison, time }) => {
            !comparison.holds(&u64::MAX, &time.0) && cluster.now() > *time
        }
        _ => false,
    }
}

impl<'a> Search<'a> {
    fn collect(&mut self, watch: &'a Watch, wanted: bool) {
        let is_met = watch.holds(self.cluster, &self.calls) == wanted;
        match watch {
            Watch::State(atom) | Watch::Once { atom, .. } => {
                self.wishes.push(Wish { atom, wanted, is_met });
            }
            Watch::Not(inner) => self.collect(inner, !wanted),
            // One side is enough, so the first stands for both.
            Watch::Or(left, right) | Watch::And(left, right)
                if wanted == matches!(watch, Watch::Or(..)) =>
            {
                let is_right = right.holds(self.cluster, &self.calls) == wanted;
                self.collect(if is_right { right } else { left }, wanted);
            }
            Watch::Or(left, right) | Watch::And(left, right) => {
                self.collect(left, wanted);
                self.collect(right, wanted);
            }
            _ if is_met || !wanted => {}
            Watch::SinceStart { inner, .. } => self.collect(inner, true),
            Watch::For { inner, .. } => {
                self.needs_time = true;
                self.collect(inner, true);
            }
            // Both are true now, but came in the wrong order.
            Watch::While { left, right, .. }
                if [left, right].iter().all(|it| it.holds(self.cluster, &self.calls)) => {}
            Watch::While { left, right, .. } => {
                self.collect(right, true);
                self.collect(left, true);
            }
            Watch::Then { left, right, left_seen, .. } => {
                self.collect(if *left_seen { right } else { left }, true);
            }
        }
    }
}

fn shown(bytes: &Bytes) -> String {
    readable(bytes, SHOWN_CHARS)
}

fn key_of(request: &Request) -> Option<&Bytes> {
    match request {
        Request::Put(put) => Some(&put.key),
        Request::Range { range, .. } => Some(&range.key),
        Request::DeleteRange(range) => Some(&range.key),
        _ => None,
    }
}

/// A sentence if the last call's key is nearly that of the statement.
fn misspelt(atom: &Atom, last: &Asked) -> Option<Message> {
    let key = match atom {
        Atom::Key { key, .. } => key,
        Atom::Call { caller: Caller::Some(filter), .. } => filter.key.as_ref()?,
        _ => return None,
    };
    let typed = shown(key_of(&last.sent)?);
    // Keys that differ in a digit are neighbours, and no slips.
    let letters = |text: &str| text.replace(|c: char| c.is_ascii_digit(), "");
    let is_near = letters(&typed) != letters(key) && script::did_you_mean(&typed, &[key]).is_some();
    (is_near && !calls::is_about(&last.sent, key.as_bytes()))
        .then(|| msg!("miss-misspelt", typed, key))
}

/// Compares the last call with the one that is wanted. `None` if only its moment was wrong.
fn call_fact(wish: &Wish<'_>, cluster: &Cluster, last: Option<&Asked>) -> Option<Message> {
    let Atom::Call { caller, fate } = wish.atom else { return None };
    let any = |kind| CallFilter { kind, key: None, value: None, revision: None, node: None };
    let filter = match caller {
        _ if !wish.wanted => return (!wish.is_met).then(|| msg!("miss-other-way")),
        Caller::Some(filter) => (**filter).clone(),
        Caller::AnyWrite => any(CallKind::Write),
        Caller::AnyRead => any(CallKind::Read),
        Caller::Client(name) => {
            return match last.filter(|last| *last.client == *name.as_str()) {
                Some(last) => outcome_fact(*fate, last, cluster),
                None => (!wish.is_met).then(|| msg!("miss-client", client = name.as_str())),
            };
        }
    };
    let (access, kind) = match filter.kind {
        CallKind::Write => (Access::Write, "write"),
        CallKind::Read => (Access::Read, "read"),
    };
    let is_about = |last: &&Asked| {
        let is_key = |key: &String| calls::is_about(&last.sent, key.as_bytes());
        last.access == access && filter.key.as_ref().is_none_or(is_key)
    };
    let Some(last) = last.filter(is_about) else {
        return Some(match &filter.key {
            Some(key) => msg!("miss-call-of", kind, key),
            None => msg!("miss-call", kind),
        });
    };
    let fits = |filter| calls::fits(&filter, &last.sent, None, None);
    let (through, node) =
        (last.node.or(last.endpoint), filter.node.and_then(|it| resolve(it, cluster)));
    match (&filter.value, through) {
        (Some(value), _) if !fits(CallFilter { revision: None, node: None, ..filter.clone() }) => {
            Some(msg!("miss-value", value))
        }
        _ if !fits(CallFilter { node: None, ..filter.clone() }) => Some(msg!("miss-revision")),
        (_, Some(through)) if node.is_some_and(|node| node != through) => {
            let node = node.map(|node| node.to_string()).unwrap_or_default();
            Some(msg!("miss-through", through = through.to_string(), node))
        }
        _ => outcome_fact(*fate, last, cluster),
    }
}

fn outcome_fact(wanted: Fate, last: &Asked, cluster: &Cluster) -> Option<Message> {
    match (wanted, cluster.outcome(last.call).map_or(Fate::Waiting, fate_of)) {
        (wanted, found) if wanted == found => None,
        (_, Fate::Waiting) => Some(msg!("miss-pending")),
        (Fate::Waiting, _) => Some(msg!("miss-too-late")),
        (_, Fate::Ok) => Some(msg!("miss-succeeded")),
        (Fate::Ok, _) => Some(msg!("miss-failed")),
        _ => Some(msg!("miss-other-error")),
    }
}

fn names<'a>(nodes: impl Iterator<Item = &'a Node>) -> Arg {
    list(nodes.map(|node| node.id().to_string()))
}

/// What is the case, although the wish says otherwise.
fn fact(wish: &Wish<'_>, cluster: &Cluster) -> Message {
    let name =
        |node: &NodeRef| resolve(*node, cluster).map_or(node.to_string(), |it| it.to_string());
    let is = if wish.wanted { "no" } else { "yes" };
    match wish.atom {
        Atom::Leader | Atom::NoLeader | Atom::LeaderIs(_) => match cluster.leader() {
            Some(node) => msg!("miss-leader", node = node.to_string()),
            None => msg!("miss-no-leader"),
        },
        Atom::QuorumLost if wish.wanted => {
            let nodes: Vec<String> = with_quorum(cluster).map(|it| it.to_string()).collect();
            msg!("miss-quorum", count = nodes.len(), nodes = list(nodes))
        }
        Atom::QuorumLost => msg!("miss-no-quorum"),
        Atom::Partitioned => msg!("miss-partitioned", is),
        Atom::Agreed if wish.wanted => disagreement(cluster),
        Atom::Agreed => msg!("miss-agreed"),
        Atom::Running(node) | Atom::Crashed(node) => {
            let runs = wish.wanted == matches!(wish.atom, Atom::Crashed(_));
            msg!("miss-running", node = name(node), is = if runs { "yes" } else { "no" })
        }
        Atom::Isolated(node) => msg!("miss-isolated", node = name(node), is),
        Atom::Behind(node) => msg!("miss-behind", node = name(node), is),
        Atom::Slow(node) => msg!("miss-slow", node = name(node), is),
        Atom::Voter(node) => msg!("miss-voter", node = name(node), is),
        Atom::Learner(node) => msg!("miss-learner", node = name(node), is),
        Atom::Cut(link) => msg!("miss-cut", from = name(&link.from), to = name(&link.to), is),
        Atom::Role { node, .. } => {
            let role = resolve(*node, cluster).and_then(|id| cluster.node(id).state().role);
            let leads = role == Some(sim::member::raft_core::RoleKind::Leader);
            msg!("miss-role", node = name(node), is = if leads { "yes" } else { "no" })
        }
        Atom::Number { quantity, comparison, number } => {
            number_fact(*quantity, (*comparison, *number), wish, cluster)
        }
        Atom::Key { key, value, place } => key_fact(key, value, *place, wish.wanted, cluster),
        Atom::Lock { name, .. } => msg!("miss-lock", name),
        Atom::Time { .. } => msg!("miss-wait"),
        Atom::WatchFired | Atom::WatchCaughtUp if wish.wanted => msg!("miss-watch"),
        Atom::WatchRefused if wish.wanted => msg!("miss-watch-refused"),
        Atom::SnapshotSaved if wish.wanted => msg!("miss-backup"),
        Atom::TxnSucceeded | Atom::TxnRefused if wish.wanted => {
            msg!("miss-txn", is = if *wish.atom == Atom::TxnRefused { "no" } else { "yes" })
        }
        Atom::TxnOn { prefix, succeeded } if wish.wanted => {
            msg!("miss-txn-on", key = prefix, is = if *succeeded { "yes" } else { "no" })
        }
        Atom::Violated(_) if wish.wanted => msg!("miss-violated"),
        atom => msg!("miss-statement", statement = atom.to_string(), is),
    }
}

fn disagreement(cluster: &Cluster) -> Message {
    let down = || cluster.members().filter(|node| !node.is_running());
    let newest = cluster.members().map(|node| node.state().applied).max();
    let behind = || cluster.members().filter(|node| Some(node.state().applied) < newest);
    match (down().count(), behind().count()) {
        (0, 0) => msg!("miss-wait"),
        (0, count) => msg!("miss-nodes-behind", count, nodes = names(behind())),
        (count, _) => msg!("miss-nodes-down", count, nodes = names(down())),
    }
}

fn number_fact(
    quantity: Quantity,
    (comparison, number): (Comparison, u64),
    wish: &Wish<'_>,
    cluster: &Cluster,
) -> Message {
    let statement = wish.atom.to_string();
    let is = if wish.wanted { "no" } else { "yes" };
    let Some(count) = measure(quantity, cluster) else { return disagreement(cluster) };
    let needs_more = count < number || comparison.holds(&u64::MAX, &number) == wish.wanted;
    let needs = if needs_more { "more" } else { "less" };
    match quantity {
        Quantity::Down => msg!("miss-down", count, needs),
        Quantity::Nodes => msg!("miss-members", count, needs),
        Quantity::Voters => msg!("miss-voters", count, needs),
        Quantity::Leaders => msg!("miss-leaders", count),
        Quantity::Candidates => msg!("miss-candidates", count),
        Quantity::Alarms => msg!("miss-alarms", count),
        Quantity::Size(node) => {
            let node = resolve(node, cluster).map(|it| it.to_string()).unwrap_or_default();
            msg!("miss-size", node, size = (count + 500) / 1_000, needs)
        }
        _ => msg!("miss-statement", statement, is),
    }
}

/// What the first node has that doesn't fit the wish.
fn key_fact(key: &str, state: &KeyState, place: Place, wanted: bool, cluster: &Cluster) -> Message {
    let is_asked = |node: &&Node| match place {
        Place::Node(asked) => resolve(asked, cluster) == Some(node.id()),
        Place::AllNodes | Place::AtLeast(_) => true,
    };
    for node in cluster.members().filter(is_asked) {
        let found = node.member().and_then(|it| it.store().range(&RangeRequest::key(key)).ok());
        let Some(found) = found else { continue };
        let value = found.kvs.first().map(|pair| &pair.value);
        if state.holds(value.map(Bytes::as_slice)) == wanted {
            continue;
        }
        let node = node.id().to_string();
        return match (value, state) {
            (None, _) => msg!("miss-key-missing", key, node),
            (Some(value), KeyState::Has { field, .. }) => {
                let has = KeyState::Has { field: field.clone(), value: None };
                let is = if has.holds(Some(value.as_slice())) { "yes" } else { "no" };
                msg!("miss-key-field", key, field, is)
            }
            (Some(value), _) => msg!("miss-key-value", key, node, value = shown(value)),
        };
    }
    disagreement(cluster)
}
