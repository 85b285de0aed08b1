//! Passes on the run that reached a goal, so that the reader can hand it in (`static/book/work.js`).

use std::collections::BTreeMap;

use crate::platform::storage::{self, GivenBy};
use crate::session_controller::SessionController;

/// Maximum number of lines in such a run. The browser must have room for those of all goals.
const LINES_MAX: usize = 2_000;

/// The trace hash of the run that was passed on last, for each goal.
#[derive(Default)]
pub(super) struct Work(BTreeMap<String, u64>);

impl Work {
    /// Passes on the runs that are new.
    pub(super) fn save(&mut self, controller: &SessionController) {
        for (goal, proof) in controller.session().proofs() {
            if self.0.get(goal) != Some(&proof.trace_hash) && proof.recorded_lines() <= LINES_MAX {
                self.0.insert(goal.to_owned(), proof.trace_hash);
                let by = if controller.played_last() { GivenBy::Page } else { GivenBy::Reader };
                storage::save_proof(goal, proof, by);
            }
        }
    }
}
