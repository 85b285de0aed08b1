//! Explains a cluster: from its state and its events to the plain structs that are drawn, and the
//! facts that are reported.
//!
//! Start reading at [`view`], which has most of these structs, and at [`facts`]. `stage` fills the
//! structs, `narrate` reports events as they happen, `causes` finds out why, and `diagnose` finds
//! the state of the cluster. [`subjects`] has the data of the other views. `wording` turns facts into sentences, where they are shown.
//!
//! It reads clusters and never changes them. It does not know sessions; only its tests use them, to
//! create clusters.

pub mod advice;
pub(crate) mod callers;
pub(crate) mod causes;
mod cells;
mod diagnose;
pub mod dials;
pub mod documents;
mod elections;
mod entry;
pub mod facts;
pub mod inspect;
pub mod journal;
pub(crate) mod logs;
pub(crate) mod narrate;
pub mod pace;
mod reach;
pub(crate) mod remarks;
pub(crate) mod requests;
pub mod roster;
pub mod rules;
pub(crate) mod stage;
pub mod subjects;
pub(crate) mod uptime;
pub mod view;
mod wording;
pub(crate) mod words;
