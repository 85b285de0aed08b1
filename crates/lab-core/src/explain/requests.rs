//! Requests of clients: their outcomes, and what the lab knows about them beyond that.

use std::sync::Arc;

use sim::member::raft_core::{Index, NodeId, Payload, Term};
use sim::member::{Command, Proposal, Request, Response};
use sim::{CallId, Chunks, Cluster, Event, HistoryRecord, Outcome};

use crate::explain::view::{Knows, RequestView};
use crate::explain::words::readable;

/// Number of log entries to search for a write with an unknown outcome.
const SEARCHED_MAX: usize = 5_000;

/// Maximum length of a value that was read.
const VALUE_CHARS: usize = 100;

/// A client's call.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) call: CallId,
    pub(crate) client: Arc<str>,
    /// The request, as typed.
    pub(crate) request: Arc<str>,
    pub(crate) seq: u64,
    pub(crate) at_micros: u64,
    /// Event and time of its end.
    pub(crate) ended: Option<(u64, u64)>,
    /// The latest server that received the request.
    pub(crate) node: Option<NodeId>,
}

impl Asked {
    pub(crate) fn new(call: CallId, client: &str, request: &str, event: &Event) -> Asked {
        let (seq, at_micros) = (event.seq.0, event.at.0);
        Asked {
            call,
            client: client.into(),
            request: request.into(),
            seq,
            at_micros,
            ended: None,
            node: None,
        }
    }
}

/// State of a call as its client knows it, in a few words, with the server that answered.
pub(crate) fn known(cluster: &Cluster, call: CallId) -> (Knows, String, Option<NodeId>) {
    match cluster.outcome(call) {
        None => {
            let under_way = cluster.live_calls().find(|live| live.id == call);
            // While it looks for a server, it knocks at its endpoints in turn.
            let node = under_way.and_then(|live| live.node().or(live.endpoints.first().copied()));
            (Knows::Waiting, String::new(), node)
        }
        Some(Outcome::Ok { node, response: Response::Watch(last), .. }) if last.canceled => {
            let why = if last.compact_revision.0 > 0 { "compacted" } else { "canceled" };
            (Knows::Failed, why.to_owned(), Some(*node))
        }
        Some(Outcome::Ok { node, response, .. }) => {
            (Knows::Acknowledged, in_few_words(response), Some(*node))
        }
        Some(Outcome::Failed(error)) => (Knows::Failed, error.to_string(), None),
        Some(Outcome::Unknown(error)) => (Knows::Unknown, error.to_string(), None),
    }
}

/// The value that was read, or `OK`.
fn in_few_words(response: &Response) -> String {
    let Response::Range(found) = response else { return "OK".to_owned() };
    match (found.kvs.as_slice(), found.count) {
        ([one], _) if !one.value.as_slice().is_empty() => readable(&one.value, VALUE_CHARS),
        (_, 0) => "no such key".to_owned(),
        (_, 1) => "1 key".to_owned(),
        (_, count) => format!("{count} keys"),
    }
}

/// Calls of clients, newest first, up to `most`. With `only_unknown`, only those with an unknown
/// outcome.
pub(crate) fn requests(
    cluster: &Cluster,
    calls: &Chunks<Asked>,
    most: usize,
    only_unknown: bool,
) -> Vec<RequestView> {
    let mut logs: Option<Vec<Seen>> = None;
    let mut views = Vec::new();
    for place in (0..calls.len()).rev() {
        let Some(asked) = calls.get(place).filter(|_| views.len() < most) else { break };
        let (knows, answer, node) = known(cluster, asked.call);
        if only_unknown && knows != Knows::Unknown {
            continue;
        }
        let seen = (knows == Knows::Unknown).then(|| {
            let logs = logs.get_or_insert_with(|| look_through(cluster));
            fate(cluster, asked.call, logs)
        });
        views.push(RequestView {
            call: asked.call.0,
            client: asked.client.to_string(),
            request: asked.request.to_string(),
            node: node.or(asked.node).map(|node| node.0),
            knows,
            answer,
            at_micros: asked.at_micros,
            seq: asked.seq,
            ended: asked.ended,
            revision: revision(cluster, asked.call),
            seen: seen.unwrap_or_default(),
        });
    }
    views
}

fn revision(cluster: &Cluster, call: CallId) -> Option<i64> {
    match cluster.outcome(call) {
        Some(Outcome::Ok { revision, .. }) => Some(revision.0).filter(|revision| *revision > 0),
        _ => None,
    }
}

/// A change in a log.
#[derive(Clone, Debug)]
struct Seen {
    command: Command,
    index: Index,
    term: Term,
    node: NodeId,
    committed: bool,
}

/// Changes in all logs, each once, and whether any node knows it to be committed.
fn look_through(cluster: &Cluster) -> Vec<Seen> {
    let mut all: Vec<Seen> = Vec::new();
    for node in cluster.nodes() {
        let Some(raft) = node.member().map(|member| member.raft()) else { continue };
        for entry in raft.log().entries().iter().rev().take(SEARCHED_MAX) {
            let committed = entry.index <= raft.commit();
            let place =
                all.partition_point(|seen| (seen.index, seen.term) < (entry.index, entry.term));
            match all.get_mut(place) {
                Some(seen) if (seen.index, seen.term) == (entry.index, entry.term) => {
                    seen.committed |= committed;
                }
                Some(_) | None => {
                    let Payload::Normal(data) = &entry.payload else { continue };
                    let Some(Proposal { command, .. }) = Proposal::decode(data) else { continue };
                    let (index, term, node) = (entry.index, entry.term, node.id());
                    all.insert(place, Seen { command, index, term, node, committed });
                }
            }
        }
    }
    all
}

/// What the lab knows about a write with an unknown outcome. An entry does not name its call, so
/// equal calls are counted against equal entries. If that does not decide it, the text is empty.
fn fate(cluster: &Cluster, call: CallId, logs: &[Seen]) -> String {
    let calls = || {
        cluster.history().iter().filter_map(|record| match record {
            HistoryRecord::Call { call, request, .. } => Some((*call, &**request)),
            HistoryRecord::Told { .. } | HistoryRecord::Return { .. } => None,
        })
    };
    let Some((_, asked)) = calls().find(|(id, _)| *id == call) else { return String::new() };
    let is_it = |command: &Command| match (asked, command) {
        (Request::Put(asked), Command::Put(put)) => asked == put,
        (Request::DeleteRange(asked), Command::DeleteRange(range)) => asked == range,
        (Request::Txn(asked), Command::Txn(txn)) => asked == txn,
        _ => false,
    };
    let like = || calls().filter(|(_, request)| *request == asked);
    let acknowledged =
        like().filter(|(id, _)| matches!(cluster.outcome(*id), Some(Outcome::Ok { .. }))).count();
    let unsettled = like().count() - acknowledged;
    let found: Vec<&Seen> = logs.iter().filter(|seen| is_it(&seen.command)).collect();
    let committed: Vec<&&Seen> = found.iter().filter(|seen| seen.committed).collect();
    let compacted = cluster.nodes().any(|node| node.disk().stored().snapshot.is_some());
    match (committed.last(), found.last()) {
        (Some(seen), _) if committed.len() >= acknowledged + unsettled => match unsettled {
            1 if acknowledged == 0 => format!("it succeeded: entry {} is committed", seen.index),
            _ => "it succeeded, as did every request like it".to_owned(),
        },
        (Some(_), _) if committed.len() > acknowledged => {
            "some requests like it have succeeded, others haven’t yet".to_owned()
        }
        (_, Some(seen)) if !seen.committed => {
            format!("not done yet: entry {} on {} isn’t committed", seen.index, seen.node)
        }
        _ if compacted
            || !matches!(asked, Request::Put(_) | Request::DeleteRange(_) | Request::Txn(_)) =>
        {
            String::new()
        }
        _ => "not done yet: no running node has it in its log".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use crate::explain::view::Knows;
    use crate::session::{Opening, Session};

    fn session(setup: &str) -> Session {
        Session::new(Opening { setup: setup.to_owned(), ..Opening::default() }).expect("good")
    }

    #[test]
    fn a_watch_from_a_compacted_revision_has_failed() {
        let script = "until leader\nrepeat 3 etcdctl put a 1\netcdctl compaction 4\n\
                      etcdctl watch a --rev=2";
        let watch = session(script).views().requests(1, false).remove(0);
        assert_eq!((watch.knows, watch.answer.as_str()), (Knows::Failed, "compacted"));
    }

    #[test]
    fn lists_requests_with_their_outcomes() {
        let script = "until leader\netcdctl put a 1\nclient b etcdctl get a\n\
                      etcdctl --endpoints=n3 get a --rev=99\netcdctl put c 3 &";
        let requests = session(script).views().requests(10, false);
        let seen: Vec<_> = requests
            .iter()
            .map(|view| (view.client.as_str(), view.request.as_str(), view.knows))
            .collect();
        let expected = [
            ("a", "put c 3", Knows::Waiting),
            ("a", "get a --rev=99", Knows::Failed),
            ("b", "get a", Knows::Acknowledged),
            ("a", "put a 1", Knows::Acknowledged),
        ];
        assert_eq!(seen, expected);
        let put = &requests[3];
        let (seq, at) = put.ended.expect("it has ended");
        assert!(seq > put.seq && at > put.at_micros);
        assert_eq!((put.revision, requests[0].ended), (Some(2), None));
        assert_eq!(session(script).views().requests(2, false).len(), 2);
    }

    #[test]
    fn names_the_node_and_the_value_of_a_request() {
        let script = "until leader\netcdctl put a 1\netcdctl get a\netcdctl get b\nisolate n3\n\
                      etcdctl --endpoints=n3 put a 2";
        let requests = session(script).views().requests(10, false);
        let seen: Vec<_> = requests.iter().map(|view| (view.node, view.answer.as_str())).collect();
        let timeout = "context deadline exceeded";
        let expected =
            [(Some(3), timeout), (Some(1), "no such key"), (Some(1), "1"), (Some(1), "OK")];
        assert_eq!(seen, expected);
    }

    #[test]
    fn finds_the_fate_of_writes_with_an_unknown_outcome() {
        let cut = "until leader\ntransfer n1\nuntil leader is n1\npartition n1 | n2 n3\n\
                   etcdctl --endpoints=n1 --command-timeout=200ms put a 1\n";
        let fate = |script: &str| {
            let unknown = session(script).views().requests(10, true);
            assert_eq!(unknown.len(), 1, "{script}");
            unknown[0].seen.clone()
        };
        assert!(fate(cut).starts_with("not done yet: entry "), "{}", fate(cut));
        let healed = fate(&format!("{cut}heal\nadvance 3s"));
        assert!(healed.starts_with("it succeeded: entry "), "{healed}");
        let overruled =
            format!("{cut}until leader is n2 or leader is n3\nadvance 1s\nheal\nadvance 3s");
        assert_eq!(fate(&overruled), "not done yet: no running node has it in its log");
    }
}
