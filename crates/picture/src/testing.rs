//! Sessions for the tests of this crate.

use lab_core::session::{Opening, Session};

/// A cluster that has elected a leader and then run some lines.
pub(crate) fn session(nodes: u8, lines: &str) -> Session {
    let setup = format!("until leader\n{lines}");
    Session::new(Opening { nodes, setup, ..Opening::default() }).unwrap()
}
