//! The browser's storage for sessions and small values.
//!
//! If storage is forbidden or full, nothing is saved and the lab works without it.

use lab_core::session::Proof;

use super::boot::call;

/// The reason for saving a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SaveReason {
    /// The reader changed it.
    ReaderActed,
    /// Time passed. This never overwrites what another tab has saved meanwhile.
    TimePassed,
}

/// Saves the script of a session.
pub(crate) fn save_session(id: &str, script: &str, reason: SaveReason) {
    let reader_acted = reason == SaveReason::ReaderActed;
    call("keep", &[id.into(), script.into(), reader_acted.into()]);
}

/// The source of the line that reached a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GivenBy {
    /// The reader typed or clicked it.
    Reader,
    /// The page played a solution, a hint or a listing.
    Page,
}

/// Saves the run that reached a goal.
pub(crate) fn save_proof(goal: &str, proof: &Proof, by: GivenBy) {
    let played = by == GivenBy::Page;
    call("keepRun", &[goal.into(), proof.saved().into(), proof.lines.into(), played.into()]);
}

/// Says that the browser has no room for a session.
pub(crate) fn tell_no_room() {
    call("unkept", &[]);
}

/// Passes the script of a session to the boot file without saving it. The boot file offers it to
/// the reader if the program crashes.
pub(crate) fn note_session(id: &str, script: &str) {
    call("note", &[id.into(), script.into()]);
}

/// The saved script of a session.
pub(crate) fn saved_session(id: &str) -> Option<String> {
    call("kept", &[id.into()])?.as_string()
}

/// Deletes the saved script of a session.
pub(crate) fn forget_session(id: &str) {
    call("forget", &[id.into()]);
}

/// Moves a saved session that cannot be opened out of the way.
pub(crate) fn set_aside(id: &str) {
    call("putAside", &[id.into()]);
}

/// The script that was moved out of the way last.
pub(crate) fn damaged_session(id: &str) -> Option<String> {
    saved_value(&format!("session:{id}:damaged"))
}

/// Saves a small value.
pub(crate) fn save_value(name: &str, value: &str) {
    call("keepFact", &[name.into(), value.into()]);
}

/// A small value saved before.
pub(crate) fn saved_value(name: &str) -> Option<String> {
    call("keptFact", &[name.into()])?.as_string()
}
