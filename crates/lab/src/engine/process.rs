//! A child process that is killed on drop.

use std::cell::RefCell;
use std::io;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Child, Command, ExitStatus};
use std::rc::Rc;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use super::watchdog::Watchdog;

/// Interval between checks for a process's exit.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// Builds a command without the etcd and proxy variables that could redirect it to another server.
pub(super) fn command(program: &Path) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        let known = name.to_string_lossy().to_ascii_uppercase();
        if known.starts_with("ETCD") || known.ends_with("_PROXY") {
            command.env_remove(name);
        }
    }
    command
}

/// A running process, registered with the watchdog.
#[derive(Debug)]
pub(super) struct Process {
    child: Child,
    watchdog: Rc<RefCell<Watchdog>>,
    /// Exit status, once the process has been reaped.
    ended: Option<ExitStatus>,
}

impl Process {
    /// Starts the process in its own process group, so that Ctrl-C reaches only `lab`.
    pub(super) fn start(
        command: &mut Command,
        watchdog: &Rc<RefCell<Watchdog>>,
    ) -> io::Result<Process> {
        let child = command.process_group(0).spawn()?;
        let process = Process { child, watchdog: Rc::clone(watchdog), ended: None };
        process.watchdog.borrow_mut().watch(process.child.id())?;
        Ok(process)
    }

    /// The underlying child, for access to its pipes.
    pub(super) fn child(&mut self) -> &mut Child {
        &mut self.child
    }

    /// Sends a signal, unless the process has already exited.
    pub(super) fn signal(&mut self, signal: Signal) -> io::Result<()> {
        if self.ended()?.is_none() {
            kill_process(Pid::from_child(&self.child), signal)?;
        }
        Ok(())
    }

    /// The exit status, if the process has exited.
    pub(super) fn ended(&mut self) -> io::Result<Option<ExitStatus>> {
        if self.ended.is_none()
            && let Some(status) = self.child.try_wait()?
        {
            self.ended = Some(status);
            self.watchdog.borrow_mut().forget(self.child.id())?;
        }
        Ok(self.ended)
    }

    /// Waits up to `limit` for the process to exit.
    pub(super) fn wait(&mut self, limit: Duration) -> io::Result<Option<ExitStatus>> {
        let end = Instant::now() + limit;
        loop {
            let ended = self.ended()?;
            if ended.is_some() || Instant::now() >= end {
                return Ok(ended);
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// SIGKILL, which ends paused processes too.
    pub(super) fn kill(&mut self) -> io::Result<()> {
        self.signal(Signal::KILL)?;
        self.wait(Duration::from_secs(10)).map(drop)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // If this fails, the watchdog kills the process later.
        let _ = self.kill();
    }
}
