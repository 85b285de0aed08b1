//! Queries servers through etcd's JSON gateway. Starting `etcdctl` would be too slow for the
//! polling that `until` needs.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use serde_json::{Value, json};

/// Timeout of one query.
pub(super) const PATIENCE: Duration = Duration::from_millis(1_000);

/// A server's status, as in `endpoint status`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Status {
    pub(super) id: u64,
    /// Member ID of the leader that this server knows, or 0 if it knows none.
    pub(super) leader: u64,
    pub(super) term: u64,
    pub(super) commit: u64,
    pub(super) applied: u64,
    pub(super) revision: u64,
    pub(super) learner: bool,
}

/// An entry in a server's member list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct MemberRow {
    pub(super) id: u64,
    /// Empty until the member first starts.
    pub(super) name: String,
    pub(super) peer_urls: Vec<String>,
    pub(super) learner: bool,
}

/// The status of the server at this port, if it answers.
pub(super) fn status(port: u16) -> Option<Status> {
    status_of(&post(port, "/v3/maintenance/status", &json!({}), PATIENCE)?)
}

fn status_of(answer: &Value) -> Option<Status> {
    let header = answer.get("header")?;
    Some(Status {
        id: number(header, "member_id"),
        leader: number(answer, "leader"),
        term: number(answer, "raftTerm"),
        commit: number(answer, "raftIndex"),
        applied: number(answer, "raftAppliedIndex"),
        revision: number(header, "revision"),
        learner: answer.get("isLearner").and_then(Value::as_bool).unwrap_or(false),
    })
}

/// The members that the server at this port knows.
pub(super) fn members(port: u16) -> Option<Vec<MemberRow>> {
    let asked = json!({ "linearizable": false });
    let answer = post(port, "/v3/cluster/member/list", &asked, PATIENCE)?;
    let row = |member: &Value| MemberRow {
        id: number(member, "ID"),
        name: member.get("name").and_then(Value::as_str).unwrap_or_default().to_owned(),
        peer_urls: texts(member.get("peerURLs")),
        learner: member.get("isLearner").and_then(Value::as_bool).unwrap_or(false),
    };
    Some(answer.get("members")?.as_array()?.iter().map(row).collect())
}

fn texts(list: Option<&Value>) -> Vec<String> {
    let items = list.and_then(Value::as_array).into_iter().flatten();
    items.filter_map(Value::as_str).map(str::to_owned).collect()
}

/// Reads a key from a server's local store. Returns `None` if the server doesn't answer, and
/// `Some(None)` if the key doesn't exist.
pub(super) fn value(port: u16, key: &str) -> Option<Option<Vec<u8>>> {
    let asked = json!({ "key": BASE64.encode(key), "serializable": true });
    let answer = post(port, "/v3/kv/range", &asked, PATIENCE)?;
    answer.get("header")?;
    let Some(pair) = answer.get("kvs").and_then(|kvs| kvs.get(0)) else { return Some(None) };
    // The gateway omits empty values.
    let value = pair.get("value").and_then(Value::as_str).unwrap_or_default();
    BASE64.decode(value).ok().map(Some)
}

/// Hash of a server's store.
pub(super) fn hash(port: u16) -> Option<u64> {
    let answer = post(port, "/v3/maintenance/hash", &json!({ "revision": 0 }), PATIENCE)?;
    answer.get("hash").and_then(Value::as_u64)
}

/// Asks the leader at this port to transfer leadership. The error is the server's message.
pub(super) fn hand_over(port: u16, to: u64) -> Result<(), String> {
    let asked = json!({ "targetID": to.to_string() });
    let patience = Duration::from_secs(10);
    let answer = post(port, "/v3/maintenance/transfer-leadership", &asked, patience)
        .ok_or_else(|| "the leader did not answer".to_owned())?;
    match answer.get("error").and_then(Value::as_str) {
        Some(error) => Err(error.to_owned()),
        None => Ok(()),
    }
}

/// Reads a protobuf integer from JSON, where 64-bit numbers are quoted and 0 is omitted.
fn number(object: &Value, name: &str) -> u64 {
    match object.get(name) {
        Some(Value::String(digits)) => digits.parse().unwrap_or(0),
        Some(value) => value.as_u64().unwrap_or(0),
        None => 0,
    }
}

/// A request of HTTP/1.0, whose answer ends with the connection.
fn post(port: u16, path: &str, body: &Value, patience: Duration) -> Option<Value> {
    let end = Instant::now() + patience;
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    let mut stream = TcpStream::connect_timeout(&address, patience).ok()?;
    let body = body.to_string();
    let length = body.len();
    let request = format!(
        "POST {path} HTTP/1.0\r\nHost: 127.0.0.1:{port}\r\nContent-Type: application/json\r\n\
         Content-Length: {length}\r\n\r\n{body}"
    );
    stream.set_write_timeout(Some(patience)).ok()?;
    stream.write_all(request.as_bytes()).ok()?;
    let mut answer = Vec::new();
    let mut buffer = [0; 4_096];
    loop {
        let left = end.saturating_duration_since(Instant::now());
        stream.set_read_timeout(Some(left).filter(|left| !left.is_zero())).ok()?;
        if left.is_zero() {
            return None;
        }
        match stream.read(&mut buffer).ok()? {
            0 => break,
            read => answer.extend_from_slice(buffer.get(..read)?),
        }
    }
    body_of(&answer)
}

fn body_of(answer: &[u8]) -> Option<Value> {
    let gap = b"\r\n\r\n";
    let start = answer.windows(gap.len()).position(|window| window == gap)? + gap.len();
    serde_json::from_slice(answer.get(start..)?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Proves: an etcd 3.5.1 status is parsed, and a missing leader field reads as 0.
    #[test]
    fn reads_a_status() {
        let answer = b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n\
            {\"header\":{\"cluster_id\":\"1\",\"member_id\":\"9372538179322589801\",\
            \"revision\":\"3\",\"raft_term\":\"2\"},\"version\":\"3.5.1\",\"dbSize\":\"20480\",\
            \"raftIndex\":\"8\",\"raftTerm\":\"2\",\"raftAppliedIndex\":\"7\",\"isLearner\":true}";
        let expected = Status {
            id: 9_372_538_179_322_589_801,
            leader: 0,
            term: 2,
            commit: 8,
            applied: 7,
            revision: 3,
            learner: true,
        };
        assert_eq!(body_of(answer).as_ref().and_then(status_of), Some(expected));
        assert_eq!(body_of(b"HTTP/1.0 503 Busy\r\n\r\n"), None);
    }

    /// Proves: a query to a closed port returns `None`.
    #[test]
    fn nobody_answers() {
        let port = std::net::TcpListener::bind("127.0.0.1:0").and_then(|door| door.local_addr());
        assert_eq!(status(port.expect("a port").port()), None);
    }
}
