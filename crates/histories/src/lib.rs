//! Checks that a history of client calls is linearizable.
//!
//! A history is linearizable if each call appears to take effect at one instant between its start
//! and its return, as on a single store (Herlihy and Wing, 1990). A call with an *unknown* outcome
//! may take effect at any time after its start, or never. A *failed* call never takes effect. etcd
//! guarantees this for writes and linearizable reads. A serializable read may return any earlier
//! state of the store.
//!
//! - [`revisions`]: a fast checker based on etcd's revision numbers, used for every run.
//! - [`search`]: a generic search of all orders (Wing and Gong 1993, Lowe 2017).
//! - [`keys`]: splits a key-value history by key, for the search.
//!
//! - [`watches`]: checks etcd's watch guarantees.
//!
//! The checkers use only calls, watch responses and returns, as `lab run --history` writes them.
//! They also use the keys of a backup, which that file omits.

mod authors;
mod effects;
pub mod keys;
pub mod revisions;
pub mod search;
pub mod watches;

#[cfg(test)]
mod stories;
#[cfg(test)]
mod tests;

use std::fmt;
use std::sync::Arc;

use sim::member::kv_core::{RangeRequest, WatchResponse};
use sim::member::{Consistency, MaintenanceResponse, Request, Response};
use sim::{CallId, HistoryRecord, Outcome};

/// A call and its outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Operation {
    /// ID of the call.
    pub call: CallId,
    /// Position of the call in the history.
    pub called: u64,
    /// The client's request.
    pub request: Arc<Request>,
    /// Watch responses received, each with its position in the history.
    pub told: Vec<(u64, Arc<WatchResponse>)>,
    /// Outcome of the call.
    pub end: End,
}

/// Outcome of a call.
#[derive(Clone, Debug, PartialEq)]
pub enum End {
    /// The client received a response.
    Answered {
        /// Position of the return in the history.
        returned: u64,
        /// The server's response.
        response: Response,
    },
    /// The call definitely had no effect.
    Failed,
    /// The call may have taken effect, or may do so later.
    Unknown,
}

impl Operation {
    /// The response and its position in the history, if the call was answered.
    pub fn answer(&self) -> Option<(u64, &Response)> {
        match &self.end {
            End::Answered { returned, response } => Some((*returned, response)),
            End::Failed | End::Unknown => None,
        }
    }

    /// Whether the request can change keys.
    pub fn is_write(&self) -> bool {
        match &*self.request {
            Request::Put(_) | Request::DeleteRange(_) => true,
            Request::Txn(txn) => !txn.is_read_only(),
            _ => false,
        }
    }
}

/// Pairs calls with their returns, in call order. A call that hasn't returned has an unknown
/// outcome.
pub fn operations<'a>(history: impl IntoIterator<Item = &'a HistoryRecord>) -> Vec<Operation> {
    let mut operations: Vec<Operation> = Vec::new();
    for (place, record) in (0..).zip(history) {
        // Calls are numbered in the order in which they began.
        let find = |operations: &[Operation], call: &CallId| {
            operations.binary_search_by_key(call, |operation| operation.call).ok()
        };
        match record {
            // Membership requests don't affect the store.
            HistoryRecord::Call { request, .. } if matches!(**request, Request::Member(_)) => {}
            HistoryRecord::Call { call, request, .. } => operations.push(Operation {
                call: *call,
                called: place,
                request: Arc::clone(request),
                told: Vec::new(),
                end: End::Unknown,
            }),
            HistoryRecord::Told { call, response, .. } => {
                if let Some(at) = find(&operations, call) {
                    operations[at].told.push((place, Arc::clone(response)));
                }
            }
            HistoryRecord::Return { call, outcome, .. } => {
                let Some(at) = find(&operations, call) else { continue };
                if let Some(read) = backup(outcome) {
                    operations[at].request = Arc::new(read.0);
                    operations[at].end = End::Answered { returned: place, response: read.1 };
                    continue;
                }
                operations[at].end = match &**outcome {
                    Outcome::Ok { response, .. } => {
                        End::Answered { returned: place, response: response.clone() }
                    }
                    Outcome::Failed(_) => End::Failed,
                    Outcome::Unknown(_) => End::Unknown,
                };
            }
        }
    }
    operations
}

/// Converts a saved backup into a serializable read of all keys.
fn backup(outcome: &Outcome) -> Option<(Request, Response)> {
    let Outcome::Ok { response: Response::Maintenance(response), .. } = outcome else {
        return None;
    };
    let MaintenanceResponse::Snapshot(file) = response else { return None };
    let range = RangeRequest::all();
    let found = file.store.range(&range).ok()?;
    let request = Request::Range { range, consistency: Consistency::Serializable };
    Some((request, Response::Range(found)))
}

/// Checks the revisions and the watch responses of a history.
///
/// # Errors
/// Names the calls that contradict each other.
pub fn check<'a>(history: impl IntoIterator<Item = &'a HistoryRecord>) -> Result<(), Misfit> {
    let operations = operations(history);
    revisions::check(&operations)?;
    watches::check(&operations, None)
}

/// Calls that contradict each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misfit {
    /// The calls involved.
    pub calls: Vec<CallId>,
    /// Description of the contradiction.
    pub explanation: String,
}

impl fmt::Display for Misfit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "linearizability broken: {}", self.explanation)
    }
}

impl std::error::Error for Misfit {}
