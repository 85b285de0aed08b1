//! `lab run`: a script on the simulator, its transcript on standard output.
//!
//! The transcript is a contract (design §8): other programs read it.

mod export;

use std::fs::File;
use std::io::{self, BufWriter, Read, Write};
use std::path::{Path, PathBuf};

use histories::Misfit;
use lab_core::explain::view::TerminalEntry;
use lab_core::link;
use lab_core::session::{Given, Opening, Progress, Session, Traced};
use lessons::input;
use sim::member::Release;

use crate::output::{self, Kind, Overwrite};

/// Events between two looks at what there is to print.
const SLICE: u32 = 4_096;

/// What to run, and how.
#[derive(Clone, Debug)]
pub struct RunOptions {
    /// Size of the cluster before the script says otherwise, 1–7.
    pub nodes: u8,
    /// Seed before the script says otherwise.
    pub seed: u64,
    /// Release of etcd before the script says otherwise. `None`: that of a saved session, or the
    /// newest.
    pub etcd: Option<Release>,
    /// Where every event goes, as JSON lines (`docs/trace.md`).
    pub trace: Option<PathBuf>,
    /// Where the servers' own logs go, each line with the name of its node before it.
    pub log: Option<PathBuf>,
    /// Where every call and return goes, as JSON lines.
    pub history: Option<PathBuf>,
    /// Whether those files may replace any file.
    pub overwrite: Overwrite,
    /// Whether remarks go to standard error.
    pub remarks: Remarks,
    /// The script; `-` is standard input.
    pub script: PathBuf,
}

/// Whether the lab's remarks ("n4 leads term 3") are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remarks {
    /// To standard error.
    Written,
    /// Not at all.
    LeftOut,
}

/// Exit status of a run in which all went as the script says.
pub(crate) const EXIT_OK: u8 = 0;
/// … in which an `until` or `assert` failed, or of a saved session that replays differently.
pub(crate) const EXIT_CHECK_FAILED: u8 = 1;
/// … of a script that was not understood.
pub(crate) const EXIT_BAD_SCRIPT: u8 = 2;
/// … in which a safety property broke.
pub(crate) const EXIT_UNSAFE: u8 = 3;

/// Runs a script and returns the exit status of `lab run`.
///
/// # Errors
/// If a file cannot be read or written.
pub fn run(options: &RunOptions, out: &mut dyn Write, err: &mut dyn Write) -> io::Result<u8> {
    let text = read_script(&options.script)?;
    let lines = match Session::parse(&text) {
        Ok(lines) => lines,
        Err(error) => {
            writeln!(err, "{}:{error}", script_name(&options.script))?;
            return Ok(EXIT_BAD_SCRIPT);
        }
    };
    let usual = if Session::is_saved(&text) { Release::default() } else { Release::NEWEST };
    let opening = Opening {
        nodes: options.nodes,
        seed: options.seed,
        etcd: options.etcd.unwrap_or(usual),
        interactive: false,
        ..Opening::default()
    };
    let mut session = Session::new(opening)
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error.to_string()))?;
    let mut files = Files::create(options)?;
    session.keep_trace();
    if Session::is_saved(&text) {
        session.run_saved(&text, lines);
    } else {
        session.submit(lines, Given::AsText);
    }
    // A saved session ends at the event at which it was saved.
    let end = if Session::is_saved(&text) { Session::saved_event(&text) } else { u64::MAX };
    let mut printed = 0;
    while session.busy() {
        let rest = end.saturating_sub(session.seq());
        let slice =
            if rest == 0 { SLICE } else { u32::try_from(rest).map_or(SLICE, |it| it.min(SLICE)) };
        if session.advance_while_busy(slice) == Progress::Stopped {
            break;
        }
        if session.seq() >= end && session.busy() && session.waiting().next().is_none() {
            session.interrupt();
        }
        files.write(session.take_trace())?;
        printed = print_finished(&session, printed, options.remarks, out, err)?;
    }
    files.write(session.take_trace())?;
    files.finish(&session)?;
    print_finished(&session, printed, options.remarks, out, err)?;
    out.flush()?;
    let failed_checks = session.failed_checks();
    let violation = session.cluster().violation().map(ToString::to_string);
    Ok(match violation.or_else(|| files.misfit.map(|misfit| misfit.to_string())) {
        Some(broken) => {
            writeln!(err, "a safety property broke: {broken}")?;
            EXIT_UNSAFE
        }
        None if replays_differently(&mut session, &text, err)? || failed_checks > 0 => {
            EXIT_CHECK_FAILED
        }
        None => EXIT_OK,
    })
}

/// Whether a saved session has led to another moment than the one that was saved; says so.
fn replays_differently(session: &mut Session, text: &str, err: &mut dyn Write) -> io::Result<bool> {
    if !Session::is_saved(text) {
        return Ok(false);
    }
    // Lines behind that moment have been run as well.
    session.seek(Session::saved_event(text));
    let Err(error) = link::check_replay(text, session) else { return Ok(false) };
    writeln!(err, "{error}")?;
    Ok(true)
}

/// The text of a script; `-` is standard input.
///
/// # Errors
/// It cannot be read.
pub fn read_script(path: &Path) -> io::Result<String> {
    let bytes = if path == Path::new("-") {
        let mut bytes = Vec::new();
        io::stdin().read_to_end(&mut bytes).map(|_| bytes)
    } else {
        std::fs::read(path)
    };
    bytes
        .and_then(input::decode)
        .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", script_name(path))))
}

/// How errors name a script.
pub(crate) fn script_name(path: &Path) -> String {
    if path == Path::new("-") { "<stdin>".to_owned() } else { path.display().to_string() }
}

/// Prints the entries from `printed` on that nothing can be added to, and says how many there are.
fn print_finished(
    session: &Session,
    printed: usize,
    remarks: Remarks,
    out: &mut dyn Write,
    err: &mut dyn Write,
) -> io::Result<usize> {
    let entries = session.terminal();
    let mut place = printed;
    while let Some(entry) = entries.get(place) {
        // The last one may still get the output of background jobs.
        let is_last = place + 1 == entries.len();
        if entry.exit.is_none() || (is_last && session.busy()) {
            break;
        }
        print(entry, remarks, out, err)?;
        place += 1;
    }
    Ok(place)
}

/// Prints a line of the transcript.
pub(crate) fn print(
    entry: &TerminalEntry,
    remarks: Remarks,
    out: &mut dyn Write,
    err: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "$ {}", entry.source)?;
    print_output(entry, remarks, out, err)
}

/// Prints what came of a line.
pub(crate) fn print_output(
    entry: &TerminalEntry,
    remarks: Remarks,
    out: &mut dyn Write,
    err: &mut dyn Write,
) -> io::Result<()> {
    write!(out, "{}{}", entry.stdout, entry.stderr)?;
    match entry.exit {
        None | Some(0) => {}
        Some(status) => writeln!(out, "[exit {status}]")?,
    }
    write!(out, "{}", entry.jobs)?;
    if remarks == Remarks::Written {
        for remark in &entry.remarks {
            writeln!(err, "{remark}")?;
        }
    }
    Ok(())
}

/// A trace, a history or a log, by its first line.
const RECORD: Kind = Kind {
    name: "a trace, history or log from `lab run`",
    matches: |file| {
        let start = output::start(file, 200);
        let log = start.strip_prefix('n').map(|it| it.trim_start_matches(char::is_numeric));
        start.starts_with(r#"{"format":"raft-lab-trace","#)
            || (start.starts_with(r#"{"call":"#) && start.contains(r#","time_us":"#))
            || log.is_some_and(|it| it.starts_with(r#" {"level":"#) && it.contains(r#""ts":"197"#))
    },
};

/// The files that a run writes besides its transcript, and what the clients' histories say.
struct Files {
    trace: Option<BufWriter<File>>,
    log: Option<BufWriter<File>>,
    history: Option<BufWriter<File>>,
    /// Whether this cluster started from a backup.
    has_base: bool,
    /// The first history that is not linearizable.
    misfit: Option<Misfit>,
}

impl Files {
    fn create(options: &RunOptions) -> io::Result<Files> {
        let paths = [&options.trace, &options.history, &options.log];
        let named: Vec<&PathBuf> = paths.into_iter().flatten().collect();
        for path in &named {
            options.overwrite.check(path, RECORD, std::slice::from_ref(&options.script))?;
        }
        // None is emptied until all are open.
        let open = |path: &Option<PathBuf>| path.as_deref().map(output::open).transpose();
        let files = [open(paths[0])?, open(paths[1])?, open(paths[2])?];
        for (place, path) in named.iter().enumerate() {
            if named[..place].iter().any(|other| output::is_same(other, path)) {
                let message = format!("{} is named twice: use a file for each", path.display());
                return Err(io::Error::other(message));
            }
        }
        for (file, path) in files.iter().flatten().zip(named) {
            output::clear(file, path)?;
        }
        let [trace, history, log] = files.map(|file| file.map(BufWriter::new));
        Ok(Files { trace, history, log, has_base: false, misfit: None })
    }

    fn write(&mut self, traced: Vec<Traced>) -> io::Result<()> {
        for item in traced {
            match item {
                Traced::Began(settings) => {
                    self.has_base = settings.base.is_some();
                    if let Some(trace) = &mut self.trace {
                        export::heading(&settings, trace)?;
                    }
                }
                Traced::Event(event) => {
                    if let Some(trace) = &mut self.trace {
                        serde_json::to_writer(&mut *trace, &*event)?;
                        trace.write_all(b"\n")?;
                    }
                }
                Traced::Log(line) => {
                    if let Some(log) = &mut self.log {
                        writeln!(log, "n{} {line}", line.node)?;
                    }
                }
                Traced::Ended(history) => {
                    // Nobody called for the keys that come from a backup, so they cannot be judged.
                    if !self.has_base && self.misfit.is_none() {
                        self.misfit = histories::check(history.iter()).err();
                    }
                    if let Some(file) = &mut self.history {
                        history.iter().try_for_each(|record| export::record(record, file))?;
                    }
                }
            }
        }
        Ok(())
    }

    fn finish(&mut self, session: &Session) -> io::Result<()> {
        self.write(vec![Traced::Ended(session.cluster().history().clone())])?;
        self.log.as_mut().map_or(Ok(()), Write::flush)?;
        self.trace.as_mut().map_or(Ok(()), Write::flush)?;
        self.history.as_mut().map_or(Ok(()), Write::flush)
    }
}
