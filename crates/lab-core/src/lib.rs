//! The application without a screen: sessions with time travel, and what the page draws of them.
//!
//! [`session`] holds a cluster with all lines that were given to it. [`explain`] describes a
//! cluster and its events in plain structs and sentences. [`link`] (a session as text), [`series`]
//! (numbers for charts) and [`fingerprint`] (a hash of a run) are built on both, and so is
//! [`clock`], which paces a session for a reader.
//!
//! It refuses to know screens and browsers, files, processes and real time. Of a lesson it knows
//! only the data in [`lesson`].
//!
//! Start reading at [`session`]: a line goes in through `Session::apply`, and everything else
//! follows from that.

pub mod clock;
pub mod explain;
pub mod fingerprint;
pub mod lesson;
pub mod link;
pub mod series;
pub mod session;
