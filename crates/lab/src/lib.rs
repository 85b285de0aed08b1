//! Implements the `lab` command.
//!
//! This crate handles files, processes and real time. It contains no browser code.
//!
//! Start reading at [`run`], which turns a script into a transcript. [`engine`] runs the same
//! script on a real etcd cluster, [`repl`] reads lines interactively, and [`fuzz`] generates them.
//! [`link`] packs a session into a URL, [`site`] publishes a course, and [`homework`] grades a
//! class's work. [`output`] keeps these commands from overwriting users' files.

pub mod course;
pub mod engine;
pub mod fuzz;
pub mod homework;
pub mod link;
pub mod output;
pub mod repl;
pub mod run;
#[cfg(feature = "preview")]
pub mod site;
