//! Sessions as text, for links and files: the session, its current event, and which panels were
//! open.
//!
//! The text is a script: [`Session::saved`] writes it, and two comments after it name the lesson
//! and the open panels. So saved files, unpacked links and scripts for `lab run` all have the same
//! format, which `docs/links.md` describes.
//!
//! A link contains the text compressed and in base64url after `#v1.`. The browser does that for the
//! page, and `lab::link` for the command `lab`.

use catalogue::{Arg, Message, msg};
use script::ScriptError;
use thiserror::Error;

use crate::session::{Opening, Session};

/// Start of a fragment that holds a session.
pub const PREFIX: &str = "#v1.";
/// Maximum length of a fragment in bytes. Mail programs and chats still accept such a link.
pub const FRAGMENT_BYTES_MAX: usize = 32 * 1024;
/// Maximum length of the text in a link, in bytes.
pub const TEXT_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Last event that a link may lead to. A slow phone needs some seconds for it.
pub const EVENT_MAX: u64 = 2_000_000;
/// As [`TEXT_BYTES_MAX`], for files: more than a full lab saves.
pub const FILE_BYTES_MAX: usize = 128 * 1024 * 1024;
/// As [`EVENT_MAX`], for files: the page shows its progress while it replays them.
pub const FILE_EVENT_MAX: u64 = 1_000_000_000;

const PLACE: &str = "# belongs to ";
const VIEW: &str = "# shows ";
const TITLE: &str = "# title ";
/// Maximum number of characters in a title.
pub const TITLE_CHARS_MAX: usize = 80;

/// Where a shared session came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The page's address.
    Link,
    /// A file that the reader chose.
    File,
}

/// Error when opening a link or file. `Display` is for the command `lab`; the page shows
/// [`LinkError::message`].
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum LinkError {
    /// The fragment does not come from this lab.
    #[error("this is not a link of Raft Lab")]
    Foreign,
    /// The link has an unknown format version.
    #[error("this link is of version {0}, and this lab reads version 1")]
    Version(u64),
    /// The data after `#v1.` is damaged.
    #[error("this link is damaged: a part of it is missing or was changed")]
    Damaged,
    /// The fragment has too many bytes.
    #[error(
        "this session is too long for a link ({0} bytes, of at most 32,768): save it as a file"
    )]
    TooLong(usize),
    /// The text is longer than [`TEXT_BYTES_MAX`].
    #[error("this session is too large for a link: a text of more than 4 MiB")]
    TooLarge,
    /// The session leads beyond [`EVENT_MAX`].
    #[error("this session leads to event {0}, and a link to event 2,000,000 at most")]
    TooFar(u64),
    /// The file is longer than [`FILE_BYTES_MAX`].
    #[error("this file is too large: it has more than 128 MiB")]
    FileTooLarge,
    /// The file leads beyond [`FILE_EVENT_MAX`].
    #[error("this file leads to event {0}, and the lab follows one to event 1,000,000,000")]
    FileTooFar(u64),
    /// This version replays the session differently from the one that saved it.
    #[error(
        "this version replays the session differently: after event {event} its trace hash was \
         {expected:016x}, and is {found:016x}"
    )]
    Differs {
        /// The event at which it was saved.
        event: u64,
        /// The saved hash.
        expected: u64,
        /// The hash after the replay.
        found: u64,
    },
    /// Its script is invalid.
    #[error("its script cannot be read: {0}")]
    Script(#[from] ScriptError),
}

impl LinkError {
    /// The error as a sentence for the page.
    pub fn message(&self) -> Message {
        let count = |number: usize| Arg::Count(number as u64);
        let mebibytes = |bytes: usize| bytes / (1024 * 1024);
        match self {
            LinkError::Foreign => msg!("link-error-foreign"),
            LinkError::Version(version) => msg!("link-error-version", version),
            LinkError::Damaged => msg!("link-error-damaged"),
            LinkError::TooLong(bytes) => {
                msg!("link-error-too-long", bytes = count(*bytes), max = count(FRAGMENT_BYTES_MAX))
            }
            LinkError::TooLarge => msg!("link-error-too-large", max = mebibytes(TEXT_BYTES_MAX)),
            LinkError::TooFar(event) => {
                msg!("link-error-too-far", event = Arg::Count(*event), max = Arg::Count(EVENT_MAX))
            }
            LinkError::FileTooLarge => {
                msg!("link-error-file-too-large", max = mebibytes(FILE_BYTES_MAX))
            }
            LinkError::FileTooFar(event) => {
                let (event, max) = (Arg::Count(*event), Arg::Count(FILE_EVENT_MAX));
                msg!("link-error-file-too-far", event, max)
            }
            LinkError::Differs { .. } => msg!("link-error-differs"),
            LinkError::Script(error) => msg!("link-error-script", error = error.to_string()),
        }
    }
}

/// A session as text, with the lesson it belongs to and what was open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shared {
    /// Lesson, or `sandbox`.
    pub place: String,
    /// What its author says about it; often empty.
    pub title: String,
    /// Open panels and other settings, in the page's format: `panel=logs speed=1/5`.
    pub view: String,
    /// Trace hash at the saved event, if the text has one.
    pub trace_hash: Option<u64>,
    /// The whole text.
    pub text: String,
}

impl Shared {
    /// Saves a session as text.
    pub fn of(session: &Session, place: &str, view: &str) -> Shared {
        let mut text = session.saved();
        let trace_hash = Session::saved_hash(&text);
        for (name, value) in [(PLACE, place), (VIEW, view)] {
            text.push_str(name);
            text.push_str(value);
            text.push('\n');
        }
        let title = String::new();
        Shared { place: place.to_owned(), title, view: view.to_owned(), trace_hash, text }
    }

    /// Adds what its author says about it, on one line.
    #[must_use]
    pub fn with_title(mut self, title: &str) -> Shared {
        let words: Vec<&str> = title.split_whitespace().collect();
        let title: String = words.join(" ").chars().take(TITLE_CHARS_MAX).collect();
        if !title.is_empty() {
            self.text.push_str(&format!("{TITLE}{title}\n"));
            self.title = title;
        }
        self
    }

    /// Reads a text that [`Shared::of`] or [`Session::saved`] wrote, from a link.
    ///
    /// # Errors
    /// The text is too large, or leads too far. [`Shared::open`] checks the script.
    pub fn parse(text: String) -> Result<Shared, LinkError> {
        if text.len() > TEXT_BYTES_MAX {
            return Err(LinkError::TooLarge);
        }
        match Session::saved_event(&text) {
            at if at > EVENT_MAX => Err(LinkError::TooFar(at)),
            _ => Ok(Shared::read(text)),
        }
    }

    /// As [`Shared::parse`], from a file.
    ///
    /// # Errors
    /// The text is too large, or leads too far.
    pub fn parse_file(text: String) -> Result<Shared, LinkError> {
        if text.len() > FILE_BYTES_MAX {
            return Err(LinkError::FileTooLarge);
        }
        match Session::saved_event(&text) {
            at if at > FILE_EVENT_MAX => Err(LinkError::FileTooFar(at)),
            _ => Ok(Shared::read(text)),
        }
    }

    fn read(text: String) -> Shared {
        Shared {
            place: field(&text, PLACE).unwrap_or_default().to_owned(),
            title: field(&text, TITLE).unwrap_or_default().chars().take(TITLE_CHARS_MAX).collect(),
            view: field(&text, VIEW).unwrap_or_default().to_owned(),
            trace_hash: Session::saved_hash(&text),
            text,
        }
    }

    /// Value of a view setting.
    pub fn shows(&self, name: &str) -> Option<&str> {
        self.view.split(' ').find_map(|word| word.strip_prefix(name)?.strip_prefix('='))
    }

    /// Opens the session at event 0. [`Session::arrive`] continues to the saved event.
    ///
    /// # Errors
    /// The script is invalid.
    pub fn open(&self, opening: Opening) -> Result<Session, LinkError> {
        Ok(Session::reopen(opening, &self.text)?)
    }

    /// The event at which the session was saved.
    pub fn event(&self) -> u64 {
        Session::saved_event(&self.text)
    }

    /// Whether a session that has arrived matches the saved hash. Another version of the lab may
    /// behave differently.
    pub fn is_same(&self, session: &Session) -> bool {
        self.trace_hash.is_none_or(|hash| hash == session.cluster().trace_hash())
    }
}

/// Value of a comment line. It searches from the end, because a here-document can contain such a
/// line, too.
fn field<'a>(text: &'a str, name: &str) -> Option<&'a str> {
    text.lines().rev().find_map(|line| line.strip_prefix(name))
}

/// Checks that `session`, at the event at which `saved` was written, has the saved hash. A text
/// without a hash passes.
///
/// # Errors
/// [`LinkError::Differs`].
pub fn check_replay(saved: &str, session: &Session) -> Result<(), LinkError> {
    let found = session.cluster().trace_hash();
    match Session::saved_hash(saved).filter(|expected| *expected != found) {
        Some(expected) => {
            Err(LinkError::Differs { event: Session::saved_event(saved), expected, found })
        }
        None => Ok(()),
    }
}

/// Checks that a fragment is a link that this lab can read.
///
/// # Errors
/// The fragment is invalid, for the returned reason.
pub fn check(fragment: &str) -> Result<(), LinkError> {
    if fragment.len() > FRAGMENT_BYTES_MAX {
        return Err(LinkError::TooLong(fragment.len()));
    }
    let version = fragment.strip_prefix("#v").and_then(|rest| rest.split('.').next());
    match version.and_then(|version| version.parse().ok()) {
        None => Err(LinkError::Foreign),
        Some(1) if fragment.starts_with(PREFIX) => Ok(()),
        Some(1) => Err(LinkError::Damaged),
        Some(version) => Err(LinkError::Version(version)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognises_its_own_fragments() {
        for (fragment, expected) in [
            ("#v1.abc", Ok(())),
            ("#v0.abc", Err(LinkError::Version(0))),
            ("#v2.abc", Err(LinkError::Version(2))),
            ("#v1", Err(LinkError::Damaged)),
            ("#video", Err(LinkError::Foreign)),
            ("#main", Err(LinkError::Foreign)),
            ("", Err(LinkError::Foreign)),
        ] {
            assert_eq!(check(fragment), expected, "{fragment}");
        }
        let long = format!("#v1.{}", "a".repeat(FRAGMENT_BYTES_MAX));
        assert_eq!(check(&long), Err(LinkError::TooLong(long.len())));
    }

    #[test]
    fn a_title_stays_on_one_line() {
        let session = Session::new(Opening::default()).expect("a new cluster");
        let shared =
            Shared::of(&session, "sandbox", "panel=none").with_title(" Look at\n# at event 9 ");
        assert_eq!(shared.title, "Look at # at event 9");
        assert_eq!(Shared::parse(shared.text.clone()), Ok(shared));
    }

    #[test]
    fn ignores_fields_inside_here_documents() {
        let text = "# raft-lab session 1\n@0 etcdctl put a <<EOF\n# shows panel=keys\nEOF\n\
                    # at event 3\n# belongs to sandbox\n# shows panel=logs speed=1/5\n";
        let shared = Shared::parse(text.to_owned()).expect("a small text");
        assert_eq!((shared.place.as_str(), shared.trace_hash), ("sandbox", None));
        assert_eq!((shared.shows("panel"), shared.shows("speed")), (Some("logs"), Some("1/5")));
        assert_eq!(shared.shows("pan"), None);
    }

    #[test]
    fn rejects_texts_that_lead_too_far() {
        let text = "# raft-lab session 1\n# at event 99999999999\n".to_owned();
        assert_eq!(Shared::parse(text), Err(LinkError::TooFar(99_999_999_999)));
        let text = "#".repeat(TEXT_BYTES_MAX + 1);
        assert_eq!(Shared::parse(text), Err(LinkError::TooLarge));
    }
}
