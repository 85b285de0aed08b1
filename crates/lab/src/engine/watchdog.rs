//! Ensures that no child process outlives the run, even if `lab` is killed.
//!
//! The watchdog is a second `lab` process that reads process IDs from its standard input. That
//! input closes when `lab` exits for any reason, including `kill -9`. The watchdog then kills the
//! remaining processes and removes the run's folder. So cleanup needs neither signal handlers nor
//! destructors.

use std::collections::BTreeSet;
use std::io::{self, BufRead, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};

/// The hidden subcommand that runs the watchdog.
pub(super) const COMMAND: &str = "stand-guard";

/// Handle to the watchdog process.
#[derive(Debug)]
pub(super) struct Watchdog {
    child: Child,
    /// Pipe to the watchdog, closed when the run ends.
    stdin: Option<ChildStdin>,
}

impl Watchdog {
    /// Starts the watchdog, which removes `folder` when the run ends.
    pub(super) fn start(folder: &Path) -> io::Result<Watchdog> {
        let mut child = Command::new(std::env::current_exe()?)
            .arg(COMMAND)
            .arg(folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            // Ctrl-C goes to the whole process group, and the watchdog must survive it.
            .process_group(0)
            .spawn()?;
        let stdin = child.stdin.take();
        Ok(Watchdog { child, stdin })
    }

    /// Registers a new process.
    pub(super) fn watch(&mut self, process: u32) -> io::Result<()> {
        self.send('+', process)
    }

    /// Unregisters a process that has exited, since its ID may be reused.
    pub(super) fn forget(&mut self, process: u32) -> io::Result<()> {
        self.send('-', process)
    }

    fn send(&mut self, sign: char, process: u32) -> io::Result<()> {
        match &mut self.stdin {
            Some(stdin) => writeln!(stdin, "{sign}{process}"),
            None => Ok(()),
        }
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        drop(self.stdin.take());
        let _ = self.child.wait();
    }
}

/// Runs the watchdog: reads process IDs until standard input closes, then cleans up.
///
/// # Errors
/// The folder doesn't belong to a run. In that case nothing is removed.
pub fn stand_guard(folder: &Path) -> io::Result<()> {
    let name = folder.file_name().and_then(|name| name.to_str()?.strip_prefix("raft-lab-"));
    let is_numbered = name.is_some_and(|it| it.bytes().all(|c| c.is_ascii_digit() || c == b'-'));
    if !is_numbered || folder.parent() != Some(&std::env::temp_dir()) {
        return Err(io::Error::other(format!("{} isn't the folder of a run", folder.display())));
    }
    for process in still_registered(io::stdin().lock()) {
        let pid = i32::try_from(process).ok().and_then(Pid::from_raw);
        if let Some(pid) = pid {
            // The process may already have exited.
            let _ = kill_process(pid, Signal::KILL);
        }
    }
    for _ in 0..50 {
        // Retry, because a dying process may still create files in the folder.
        match std::fs::remove_dir_all(folder) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                std::thread::sleep(Duration::from_millis(20));
            }
            Ok(()) | Err(_) => break,
        }
    }
    Ok(())
}

/// The processes that are still registered at the end of the input.
fn still_registered(input: impl BufRead) -> BTreeSet<u32> {
    let mut processes = BTreeSet::new();
    for line in input.lines().map_while(Result::ok) {
        if let Some(process) = line.strip_prefix('+').and_then(|digits| digits.parse().ok()) {
            processes.insert(process);
        } else if let Some(process) = line.strip_prefix('-').and_then(|digits| digits.parse().ok())
        {
            processes.remove(&process);
        }
    }
    processes
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Proves: only processes that are still registered remain, even after a truncated line.
    #[test]
    fn tracks_registered_processes() {
        let left = |input: &str| still_registered(input.as_bytes()).into_iter().collect::<Vec<_>>();
        assert_eq!(left("+12\n+15\n-12\n+18\n"), [15, 18]);
        assert_eq!(left("+12\n-12\n"), [] as [u32; 0]);
        assert_eq!(left("+12\nnonsense\n-"), [12]);
    }
}
