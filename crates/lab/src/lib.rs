//! What runs on the command line: everything that the program `lab` does.
//!
//! It knows files, processes and real time, and everything below it. It knows no page.
//!
//! A reader starts at [`run`]: a script goes in, its transcript comes out. [`engine`] runs the same
//! script on a real etcd cluster, [`repl`] asks for its lines one by one, and [`fuzz`] draws them. [`link`]
//! packs a session into an address, [`site`] publishes a course, and [`homework`] marks a class.
//! [`output`] keeps them from replacing people's files.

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
