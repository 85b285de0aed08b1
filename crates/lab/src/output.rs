//! Decides which files `lab` may replace.
//!
//! A command may replace its own earlier output, which it recognises by content. Replacing an input
//! or any other file needs `--force`. Empty files, devices and pipes are always writable. Commands
//! check all their output files before writing any.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use same_file::is_same_file;

/// Whether a command may replace files other than its own earlier output.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::Args)]
pub struct Overwrite {
    /// Overwrites existing files even if this command didn't create them.
    #[arg(long)]
    pub force: bool,
}

/// A kind of file that a command writes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Kind {
    /// Description for error messages, such as "a table from `lab lessons verify`".
    pub(crate) name: &'static str,
    /// Whether a file is of this kind.
    pub(crate) matches: fn(File) -> bool,
}

impl Kind {
    /// Whether the file at `path` is of this kind.
    pub(crate) fn has(self, path: &Path) -> bool {
        path.is_file() && File::open(path).is_ok_and(self.matches)
    }
}

impl Overwrite {
    /// Checks that a command with these inputs may write a file of this kind to `path`.
    ///
    /// # Errors
    /// It would replace an input or a file of another kind, or `path` is a folder.
    pub(crate) fn check(self, path: &Path, kind: Kind, inputs: &[PathBuf]) -> io::Result<()> {
        if path.is_dir() {
            return Err(refusal(path, "is a folder: name a file"));
        }
        if self.force || !has_content(path) {
            return Ok(());
        }
        let what = if inputs.iter().any(|input| is_same(input, path)) {
            "is an input of this command".to_owned()
        } else if kind.has(path) {
            return Ok(());
        } else {
            format!("exists, and isn't {}", kind.name)
        };
        let advice = "Nothing was written. Name another file, or add --force to replace it";
        Err(refusal(path, &format!("{what}. {advice}")))
    }

    /// Writes a file of this kind, if [`Overwrite::check`] allows it.
    ///
    /// # Errors
    /// The check fails, or the file can't be written.
    pub(crate) fn write(self, path: &Path, kind: Kind, data: impl AsRef<[u8]>) -> io::Result<()> {
        self.check(path, kind, &[])?;
        let mut file = open(path)?;
        let written = clear(&file, path).and_then(|()| file.write_all(data.as_ref()));
        written.map_err(|error| named(path, &error))
    }
}

/// Whether writing to `path` would lose anything.
pub(crate) fn has_content(path: &Path) -> bool {
    !is_stream(path) && fs::metadata(path).is_ok_and(|it| it.is_file() && it.len() > 0)
}

/// Whether `path` names a stream opened by the shell, which may be redirected to a file.
fn is_stream(path: &Path) -> bool {
    ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"].iter().any(|it| path.starts_with(it))
}

/// Whether two paths refer to the same regular file.
pub(crate) fn is_same(one: &Path, other: &Path) -> bool {
    // Opening a pipe could block.
    let is_regular = |path: &Path| path.is_file() && !is_stream(path);
    is_regular(one) && is_regular(other) && is_same_file(one, other).unwrap_or(false)
}

/// Opens a file for writing, and keeps its content until [`clear`] is called.
///
/// # Errors
/// The file can't be opened. The error includes its path.
pub(crate) fn open(path: &Path) -> io::Result<File> {
    let file = OpenOptions::new().create(true).write(true).append(is_stream(path)).open(path);
    file.map_err(|error| named(path, &error))
}

/// Truncates a file returned by [`open`].
///
/// # Errors
/// The file can't be written.
pub(crate) fn clear(file: &File, path: &Path) -> io::Result<()> {
    if has_content(path) { file.set_len(0) } else { Ok(()) }
}

/// The first bytes of a file, as text.
pub(crate) fn start(file: File, bytes: u64) -> String {
    let mut start = Vec::new();
    // An unreadable file gives empty text, which matches no kind.
    let _ = file.take(bytes).read_to_end(&mut start);
    String::from_utf8_lossy(&start).trim_start_matches('\u{feff}').to_owned()
}

/// Adds a file's path to an error.
pub(crate) fn named(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}

fn refusal(path: &Path, reason: &str) -> io::Error {
    io::Error::new(io::ErrorKind::AlreadyExists, format!("{} {reason}", path.display()))
}
