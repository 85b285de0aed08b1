//! Parses a homework file, as `static/book/work.js` writes it.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use lab_core::session::Session;
use serde::Deserialize;
use serde_json::Value;

const FORMAT: &str = "Raft Lab work";
const VERSION: u64 = 1;
const BYTES_MAX: u64 = 16_000_000;
/// Maximum number of events in all runs of a file.
const EVENTS_MAX: u64 = 20_000_000;
const ADVICE: &str = "ask for the file from Your progress, Hand in my work";

/// The work of one reader.
#[derive(Debug, Deserialize)]
pub(super) struct Work {
    pub(super) name: String,
    pub(super) runs: Vec<Run>,
}

/// A run that claims to reach a goal.
#[derive(Debug, Deserialize)]
pub(super) struct Run {
    pub(super) lesson: String,
    pub(super) goal: String,
    /// Whether the page played the last line.
    #[serde(default)]
    pub(super) played: bool,
    session: Vec<String>,
}

impl Run {
    /// The run as a saved session.
    pub(super) fn saved(&self) -> String {
        self.session.join("\n") + "\n"
    }
}

impl Work {
    /// Reads a file. The error says what is wrong with it.
    pub(super) fn read(path: &Path) -> Result<Work, String> {
        let mut bytes = Vec::new();
        let size =
            File::open(path).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes));
        if size.map_err(|error| error.to_string())? as u64 > BYTES_MAX {
            return Err(format!("the file is larger than {} MB", BYTES_MAX / 1_000_000));
        }
        if bytes.starts_with(b"PK\x03\x04") {
            return Err(format!(
                "this is an archive or an office document: unpack it, or {ADVICE}"
            ));
        }
        Work::parse(&lessons::input::decode(bytes).map_err(|error| error.to_string())?)
    }

    fn parse(text: &str) -> Result<Work, String> {
        if Session::is_saved(text) {
            return Err(format!("this is a saved session, which has no name: {ADVICE}"));
        }
        if !text.contains(FORMAT) {
            return Err(format!("this isn't a file of work: {ADVICE}"));
        }
        let damaged = |error| format!("the file is damaged ({error}): {ADVICE}");
        let value: Value = serde_json::from_str(text).map_err(damaged)?;
        if value.get("version").and_then(Value::as_u64) > Some(VERSION) {
            return Err("a newer version of Raft Lab wrote this file: update `lab`".to_owned());
        }
        let work = Work::deserialize(value).map_err(damaged)?;
        let events = work.runs.iter().map(|run| Session::saved_event(&run.saved()));
        if events.fold(0, u64::saturating_add) > EVENTS_MAX {
            return Err(format!(
                "its runs have more than {} million events",
                EVENTS_MAX / 1_000_000
            ));
        }
        if work.name.trim().is_empty() {
            return Err("the file has no name in it".to_owned());
        }
        Ok(work)
    }
}
