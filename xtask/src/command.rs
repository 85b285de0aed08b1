//! Runs other programs from the repository's root. A program that exceeds its time limit is killed
//! with all its descendants.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

/// Interval between notices that a silent program is still running.
const REPORT_EVERY: Duration = Duration::from_secs(30);

/// Cargo's options for all packages. Another selection would change the features of dependencies,
/// and build them again.
pub(crate) const WORKSPACE: &str =
    "--workspace --features xtask/pages,raft-lab/page,raft-lab/widgets";

/// The root of the checkout that cargo was called in.
///
/// Looked up at run time: checkouts with a shared target folder also share this binary, so a
/// compiled-in path could belong to another checkout.
pub(crate) fn root() -> PathBuf {
    let package = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let package = package.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    package.parent().map(Path::to_path_buf).unwrap_or(package)
}

/// The folder that cargo builds into.
pub(crate) fn target() -> PathBuf {
    root().join(std::env::var_os("CARGO_TARGET_DIR").unwrap_or_else(|| "target".into()))
}

/// Path of a program in a subfolder of [`target`], such as `debug`.
pub(crate) fn program(folder: &str, name: &str) -> PathBuf {
    target().join(folder).join(format!("{name}{}", std::env::consts::EXE_SUFFIX))
}

/// Creates a command that runs `program` from the repository's root.
///
/// Removes the variables that the parent cargo set. Build scripts watch some of them, and would
/// rerun whenever calls from xtask and from a shell alternate.
pub(crate) fn command(program: impl AsRef<Path>) -> Command {
    let mut command = Command::new(program.as_ref());
    command.current_dir(root());
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy();
        let ours = ["CARGO_PKG_", "CARGO_MANIFEST_", "CARGO_BIN_", "CARGO_CRATE_"];
        if name == "CARGO" || ours.iter().any(|prefix| name.starts_with(prefix)) {
            command.env_remove(name.as_ref());
        }
    }
    command
}

/// `cargo` with these arguments, separated by spaces.
pub(crate) fn cargo(arguments: &str) -> Command {
    let mut cargo = command("cargo");
    cargo.args(arguments.split_whitespace());
    cargo
}

/// `cargo test` for all packages, with these arguments.
pub(crate) fn cargo_test(arguments: &str) -> Command {
    cargo(&format!("test {WORKSPACE} {arguments}"))
}

/// Formats a command as a shell line, for messages.
pub(crate) fn command_line(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ")
}

/// Prints a notice that a program is still running.
fn report(command: &Command, start: Instant) {
    let name = Path::new(command.get_program()).file_name().unwrap_or_default().display();
    let verb = command.get_args().next().map(Path::new).and_then(Path::file_name);
    let (verb, seconds) = (verb.unwrap_or_default().display(), start.elapsed().as_secs());
    println!("   … `{name} {verb}` is still running after {seconds} s");
}

/// Runs a command to completion, with inherited output.
///
/// # Errors
/// The command can't start, or exits with a non-zero status.
pub(crate) fn run(command: &mut Command) -> Result<()> {
    let mut child =
        command.spawn().with_context(|| format!("cannot run `{}`", command_line(command)))?;
    let (start, (send, ended)) = (Instant::now(), mpsc::channel());
    thread::spawn(move || send.send(child.wait()));
    let status = loop {
        match ended.recv_timeout(REPORT_EVERY) {
            Err(RecvTimeoutError::Timeout) => report(command, start),
            status => break status??,
        }
    };
    if !status.success() {
        bail!("`{}` failed ({status})", command_line(command));
    }
    Ok(())
}

/// Returns a command's standard output, or `None` if the program is missing or fails.
pub(crate) fn output_of(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Runs a command with a time limit, and passes each line of its standard output to `on_line`.
///
/// # Errors
/// The command can't start, exits with a non-zero status, or times out. A timeout kills it with all
/// its descendants.
pub(crate) fn watch(
    command: &mut Command,
    limit: Duration,
    on_line: &mut dyn FnMut(&str),
) -> Result<()> {
    let start = Instant::now();
    let (end, mut last_output) = (start + limit, start);
    let mut child = command
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot run `{}`", command_line(command)))?;
    let stdout = child.stdout.take().context("standard output is piped")?;
    let (send, lines) = mpsc::channel();
    thread::spawn(move || {
        for line in BufReader::new(stdout).split(b'\n').map_while(Result::ok) {
            if send.send(line).is_err() {
                break;
            }
        }
    });
    loop {
        match lines.recv_timeout(Duration::from_millis(200)) {
            Ok(line) => {
                on_line(&String::from_utf8_lossy(&line));
                last_output = Instant::now();
            }
            Err(RecvTimeoutError::Disconnected) => break,
            // Don't wait for leftover child processes that keep the pipe open.
            Err(RecvTimeoutError::Timeout) if child.try_wait()?.is_some() => break,
            Err(RecvTimeoutError::Timeout) => {}
        }
        if last_output.elapsed() > REPORT_EVERY {
            report(command, start);
            last_output = Instant::now();
        }
        if Instant::now() > end {
            kill_with_descendants(&mut child);
            bail!("`{}` took longer than {} s", command_line(command), limit.as_secs());
        }
    }
    let status = child.wait()?;
    if !status.success() {
        bail!("`{}` failed ({status})", command_line(command));
    }
    Ok(())
}

/// Kills a child and its descendants. Otherwise, cargo's tests or a browser would keep running.
fn kill_with_descendants(child: &mut Child) {
    if cfg!(windows) {
        let id = child.id().to_string();
        let _ = Command::new("taskkill").args(["/T", "/F", "/PID", &id]).output();
    } else if let Some(table) = output_of(Command::new("ps").args(["-A", "-o", "pid=,ppid="])) {
        for id in descendants(&table, child.id()) {
            let _ = Command::new("kill").args(["-9", &id.to_string()]).output();
        }
    }
    let _ = child.kill();
    let _ = child.wait();
}

/// Every process below `ancestor`, from a table of lines `pid ppid`.
fn descendants(table: &str, ancestor: u32) -> Vec<u32> {
    let pairs: Vec<(u32, u32)> = table
        .lines()
        .filter_map(|line| {
            let mut words = line.split_whitespace();
            Some((words.next()?.parse().ok()?, words.next()?.parse().ok()?))
        })
        .collect();
    let mut found = vec![ancestor];
    let mut next = 0;
    while let Some(&parent) = found.get(next) {
        found.extend(pairs.iter().filter(|pair| pair.1 == parent && pair.0 != parent).map(|p| p.0));
        next += 1;
    }
    found.split_off(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_descendants_at_any_depth() {
        let table = "  1 0\n 10 1\n 11 10\n 12 11\n 20 1\n";
        assert_eq!(descendants(table, 10), [11, 12]);
        assert!(descendants(table, 20).is_empty());
    }

    #[test]
    #[cfg(unix)]
    fn kills_a_program_at_its_time_limit() {
        let mut hang = Command::new("sh");
        hang.args(["-c", "exec tail -f /dev/null"]);
        let result = watch(&mut hang, Duration::ZERO, &mut |_| {});
        assert!(result.unwrap_err().to_string().contains("took longer"));
    }
}
