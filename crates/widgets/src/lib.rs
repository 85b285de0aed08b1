//! Calculations for the widgets in the lessons: election times, availability, five people as a
//! table and as documents, and the files for a cluster on real machines.
//!
//! It knows nothing of sessions or the DOM. It returns data and catalogue messages, which the
//! widgets' program in `src/widgets/` shows.
//!
//! The modules do not depend on each other. Start reading at the one whose widget you want to
//! change.

pub mod availability;
pub mod chances;
pub mod deploy;
pub mod majorities;
pub mod people;
