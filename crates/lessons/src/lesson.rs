//! A lesson that has been read, and the errors that one can have.

use std::fmt;
use std::path::PathBuf;

use base64::prelude::{BASE64_STANDARD, Engine};
use lab_core::lesson::LessonData;

/// Names of the site's pages that are not lessons.
pub(super) const PAGES: [&str; 7] =
    ["index", "sandbox", "embed", "glossary", "record", "etcd-releases", "open-lesson"];

/// A valid lesson.
#[derive(Clone, Debug)]
pub struct Lesson {
    /// Data for the page.
    pub data: LessonData,
    /// Name of its folder: `02-elections`.
    pub folder: String,
    /// Maximum virtual time for each solution, in seconds.
    pub time_limit_seconds: u64,
    /// Lines that run before the reader starts.
    pub setup: Script,
    /// Lines from the set-up to the moment in the picture for shared links.
    pub picture: Script,
    /// For each goal, what only the check needs.
    pub sources: Vec<GoalSource>,
    /// What its incidents can be caused by.
    pub(super) causes: Vec<super::manifest::Cause>,
    /// Number of [`LessonData::predictions`] that come before the goals. The others form the final
    /// check.
    pub predicted: usize,
    /// Solutions; the page shows the first.
    pub solutions: Vec<Script>,
    /// Blocks of the text that `check` runs, in order.
    pub blocks: Vec<Block>,
    /// Path of its `lesson.toml`, for errors.
    pub manifest_file: String,
    /// Title of the part of the course that begins with this lesson.
    pub part: Option<String>,
    /// Version of its files' format.
    pub(super) format: u32,
    /// Slips that format 1 tolerates. In later formats they are errors.
    pub(super) slips: Vec<LessonError>,
    /// Advice on its style, which an author may ignore.
    pub(super) advice: Vec<LessonError>,
    /// The versions that its author has kept.
    pub(super) kept: Vec<super::versions::Kept>,
    /// Text as HTML.
    pub(super) body: String,
    /// Pictures in the text.
    pub(super) files: Vec<LessonFile>,
}

impl Lesson {
    /// Files that the site needs beside the lesson's page, each once.
    pub fn files(&self) -> &[LessonFile] {
        &self.files
    }
}

/// The scripts of a goal, with their positions.
#[derive(Clone, Debug)]
pub struct GoalSource {
    /// The line of its predicate in `lesson.toml`, or else of its ID.
    pub line: usize,
    /// The lines that make a cluster of its own, if it has one.
    pub start: Option<Script>,
    /// Ways that must not reach it.
    pub wrong: Vec<Script>,
    /// Other ways than the solution that must reach it.
    pub also: Vec<Script>,
    /// A line that shows an incident's cause, and a part of what it prints.
    pub clue: Option<(String, String)>,
}

/// A file that a lesson's page shows.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LessonFile {
    /// Where it is on disk.
    pub source: PathBuf,
    /// Its address, relative to the site's root: `lesson-files/elections/rings.svg`.
    pub address: String,
}

impl LessonFile {
    /// An address that contains the picture itself, whose content is `data`.
    pub(super) fn data_address(&self, data: &[u8]) -> String {
        let extension = self.address.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
        let kind = match extension.as_str() {
            "svg" => "svg+xml",
            "jpg" => "jpeg",
            other => other,
        };
        format!("data:image/{kind};base64,{}", BASE64_STANDARD.encode(data))
    }
}

/// A script with its position.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The lines.
    pub text: String,
    /// Path of its file, for errors.
    pub file: String,
    /// Its first line in that file.
    pub first_line: usize,
}

/// A block of the text that `lab lessons check` runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Block {
    /// An `assert` block: after the set-up, each `assert` and `until` must hold.
    Claim(Script),
    /// A `lab` block: the output must match. With `continued`, it continues the previous `lab`
    /// block.
    Listing {
        /// Lines with `$ ` are commands, and the others are their output. Without any `$ `, all
        /// lines are commands.
        transcript: Script,
        /// Whether it continues the previous block.
        continued: bool,
    },
}

/// An error in a lesson, with its position.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LessonError {
    /// The file.
    pub file: String,
    /// The line in it, from 1.
    pub line: usize,
    /// What is wrong, and how to fix it.
    pub message: String,
}

impl LessonError {
    /// An error in this line of a file.
    pub fn new(file: &str, line: usize, message: impl Into<String>) -> LessonError {
        LessonError { file: file.to_owned(), line, message: message.into() }
    }
}

impl fmt::Display for LessonError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for LessonError {}
