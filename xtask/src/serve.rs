//! `cargo xtask serve`: builds the page, and serves the lessons with `lab site serve`.
//!
//! The server reloads changed lessons by itself. A code change rebuilds the page and the server,
//! and restarts the server.

use std::fs;
use std::net::TcpListener;
use std::process::{Child, Stdio};
use std::thread;
use std::time::Duration;

use anyhow::{Context, Result, bail};

use crate::command::{cargo, command, program, run};
use crate::page::{self, CODE, HOOK, Profile};

/// How often the code is checked for changes.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Command-line options of `serve`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Serve the optimised page
    #[arg(long)]
    release: bool,
    /// Port to listen on
    #[arg(long, default_value_t = 8080, value_parser = clap::value_parser!(u16).range(1..))]
    port: u16,
}

/// Serves the page, and rebuilds it on every change, until interrupted.
///
/// # Errors
/// The port is taken, a tool is missing, or the first build fails.
pub(crate) fn serve(options: &Options) -> Result<()> {
    let profile = if options.release { Profile::Release } else { Profile::Serve };
    let address = format!("127.0.0.1:{}", options.port);
    drop(TcpListener::bind(&address).with_context(|| {
        format!("{address} is taken; choose another port with `cargo xtask serve --port 8081`")
    })?);
    println!("The page will be at http://{address}/ once it is built (press Ctrl-C to stop).");
    let mut built_from = page::state(&CODE);
    build(profile)?;
    let mut server = start(options.port)?;
    loop {
        thread::sleep(POLL_INTERVAL);
        if let Some(status) = server.try_wait()? {
            bail!("the server exited ({status})");
        }
        let state = page::state(&CODE);
        if state == built_from {
            continue;
        }
        built_from = state;
        if let Err(error) = build(profile) {
            println!("error: {error:#}\nThe old page stays until you save a correction.");
            continue;
        }
        server.kill()?;
        server.wait()?;
        server = start(options.port)?;
    }
}

fn build(profile: Profile) -> Result<()> {
    let mut trunk = page::trunk(profile, Profile::Serve)?;
    println!("\n── compiling the server, which writes the lessons' pages (1 of 2)");
    let programs = "-p lab --bin lab -p xtask --bin pages";
    let features = "--no-default-features --features preview,pages";
    run(&mut cargo(&format!("build --profile serve {programs} {features}")))?;
    println!("\n── compiling the page (2 of 2)");
    run(trunk.env(HOOK, program("serve", "pages")).env("RAFT_LAB_SERVE", "yes"))
}

fn start(port: u16) -> Result<Child> {
    // Windows can't replace a program while it runs.
    let copy = program("raft-lab/serve", "lab");
    let _ = fs::remove_file(&copy);
    fs::copy(program("serve", "lab"), &copy)?;
    let mut server = command(copy);
    server.args(["site", "serve", "lessons", "--attached", "--port", &port.to_string()]);
    // The pipe closes when xtask exits for any reason, and that stops the server.
    server.arg("--page").arg(Profile::Serve.shell()).stdin(Stdio::piped());
    println!();
    server.spawn().context("cannot start the server")
}
