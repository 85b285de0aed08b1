//! The lab's script language: a click, a line in the terminal, a lesson's set-up and a saved session
//! are all lines of it.
//!
//! Lines are parsed once into [`Command`]s, and no code behind this crate works with strings. A
//! script is parsed completely before any of it runs, so a bad line changes nothing. [`predicate`]
//! is the language of `until`, `assert` and goals. [`shell`] is the small shell that
//! runbooks use.
//!
//! It refuses to know a running cluster, sessions, and text for the page. Of `etcdctl` it knows the
//! names of the commands, and which of them read input, for hints, completion and pasted text.
//!
//! Start reading at [`Line`] and [`Command`]. `docs/script.md` is the reference of the language; its
//! examples are tested here.

mod command;
mod complete;
mod display;
mod fault;
mod help;
mod line;
mod names;
mod parse;
mod paste;
pub mod predicate;
mod programs;
mod reader;
mod remarks;
pub mod shell;
mod suggest;
mod text;
mod tokens;
mod unknown;
mod values;

#[cfg(test)]
mod tests;

pub use self::command::{
    Assignment, At, Command, EtcdctlLine, Expansion, Flight, Ground, HereDocument, Input, JobId,
    Line, Origin, Part, Repeat, ShellLine, Tool,
};
pub use self::complete::{complete, key_under_way};
pub use self::fault::ScriptError;
pub use self::help::{help, help_about};
pub use self::names::{ClientName, Link, NodeRef, Ways};
pub use self::paste::Paste;
pub use self::reader::TypedInput;
pub use self::remarks::remarks;
pub use self::suggest::did_you_mean;
pub use self::values::MessageName;

use self::fault::{Fault, located};
use self::reader::Reader;
use self::shell::Ending;

/// Parses one line, with its here-document if it has one.
///
/// # Errors
/// The position of the error, and what was expected; also if there are several lines.
pub fn parse_line(text: &str) -> Result<Line, ScriptError> {
    let text = text::clean(text);
    let mut reader = Reader::script(&text);
    let line = match reader.first_line() {
        Ok(line) => line,
        Err(fault) => return Err(located(&text, fault)),
    };
    let rest = text.get(reader.offset()..).unwrap_or("");
    if rest.trim().is_empty() {
        Ok(line)
    } else {
        Err(located(&text, Fault::new(reader.offset(), "expected one line only")))
    }
}

/// Parses a whole script, blank lines and comments included. In a transcript, commands start with
/// `$ `, and the lines between them are skipped as output.
///
/// # Errors
/// The first bad line. None of the script may run then.
pub fn parse_script(text: &str) -> Result<Vec<Line>, ScriptError> {
    let text = text::clean(text);
    Reader::script(&text).collect::<Result<_, _>>().map_err(|fault| located(&text, fault))
}

/// Parses text that was typed or pasted at a prompt: a script, a transcript with the root prompt
/// (`# `), or a command followed by its input. If the command in front reads input, `input` says
/// how, and its lines come first.
///
/// # Errors
/// As for [`parse_script`].
pub fn parse_typed(text: &str, input: Option<TypedInput>) -> Result<Vec<Line>, ScriptError> {
    let mut paste = Paste::new(text.to_owned(), input);
    paste.read(usize::MAX)?;
    Ok(paste.lines)
}

/// Whether a text at a prompt is incomplete: an open quote, a here-document without its end, or a
/// backslash at the end. The prompt then asks for another line.
pub fn wants_more(text: &str) -> bool {
    let text = text::clean(text);
    let mut lines = Reader::typed(&text, None);
    lines.find_map(Result::err).is_some_and(|fault| fault.ending == Ending::Open)
}
