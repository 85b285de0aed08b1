//! Finds or installs the browsers and Node's packages, and runs the tests in `tests/browser/`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, bail};

use crate::command::{command, output_of, program, root, run, watch};
use crate::page::{self, Profile};
use crate::stages::Stage;
use crate::tools::{self, version_of};

/// Number of failed tests after which a stage stops: each may wait for its time limit.
const FAILURES_MAX: &str = "6";

/// Runs a project of `playwright.config.mjs` in Chromium, on the page of this profile.
///
/// # Errors
/// Node or a browser is missing, or a test fails.
pub(crate) fn project(stage: &mut Stage, name: &str, profile: Profile) -> Result<()> {
    stage.run(playwright(name, profile)?.env("CHROME", chromium()?))
}

/// Runs the Firefox smoke tests, or skips them if Firefox is missing.
///
/// # Errors
/// Node is missing, the browser in `FIREFOX` doesn't run, or a test fails.
pub(crate) fn firefox(stage: &mut Stage) -> Result<()> {
    match named("FIREFOX")?.map_or_else(find_firefox, Ok) {
        Ok(firefox) => {
            stage.run(playwright("firefox", Profile::Release)?.env("FIREFOX", firefox))?
        }
        Err(why) => stage.skip(&format!(
            "{why:#}: install Firefox {OLDEST_FIREFOX} or newer, or name it in FIREFOX"
        )),
    }
    Ok(())
}

/// Runs the smoke tests in WebKit, Safari's engine. They need Debian's WebKit driver, and are
/// skipped elsewhere.
///
/// # Errors
/// Node is missing, the file in `WEBKIT` doesn't exist, or a test fails.
pub(crate) fn webkit(stage: &mut Stage) -> Result<()> {
    let webkit = match std::env::var_os("WEBKIT").map(PathBuf::from) {
        Some(named) if named.is_file() => Ok(named),
        Some(named) => bail!("WEBKIT names {}, which doesn't exist", named.display()),
        None => find_webkit(),
    };
    match webkit {
        Ok(webkit) => stage.run(playwright("webkit", Profile::Release)?.env("WEBKIT", webkit))?,
        Err(why) => stage.skip(&format!("WebKit is missing: {why:#}")),
    }
    Ok(())
}

/// Lints all JavaScript, and type-checks the page's scripts.
///
/// # Errors
/// Node is missing, or a check reports a problem.
pub(crate) fn lint(stage: &mut Stage) -> Result<()> {
    packages(&folder())?;
    let tool = |path: &str| {
        let mut node = command("node");
        node.arg(folder().join("node_modules").join(path));
        node
    };
    let mut eslint = tool("eslint/bin/eslint.js");
    eslint.arg("--config").arg(folder().join("eslint.config.mjs"));
    stage.run(eslint.args(["bench", "crates", "static", "tests"]))?;
    // A service worker has different globals from a page.
    for project in ["tsconfig.json", "tsconfig.worker.json"] {
        stage.run(tool("typescript/bin/tsc").arg("--project").arg(folder().join(project)))?;
    }
    Ok(())
}

/// Takes screenshots of all views of the release page, or of those that `views` selects by prefix.
///
/// # Errors
/// Node or a browser is missing, or a view can't be set up.
pub(crate) fn screens(views: &[String]) -> Result<()> {
    page::release_if_changed(run)?;
    run(node()?.arg(folder().join("support/screens.mjs")).args(views))
}

/// Types through every lesson on every screen.
///
/// # Errors
/// As [`project`].
pub(crate) fn readers(stage: &mut Stage) -> Result<()> {
    let mut tests = playwright("typing", Profile::Release)?;
    stage.run(tests.env("CHROME", chromium()?).env("RAFT_LAB_SCREENS_READ", "all"))
}

/// Writes to seven nodes at top speed for 20 minutes.
///
/// # Errors
/// The page stalls, or takes too much memory.
pub(crate) fn long_run(stage: &mut Stage) -> Result<()> {
    stage.count(node()?.arg(root().join("bench/long-run.mjs")), 20, "minutes of writing:")
}

fn folder() -> PathBuf {
    root().join("tests/browser")
}

/// Creates a Node command with the packages, the browser and the release page set up.
///
/// # Errors
/// Node or a browser is missing.
pub(crate) fn node() -> Result<Command> {
    packages(&folder())?;
    let mut node = command("node");
    node.env("CHROME", chromium()?);
    node.env("RAFT_LAB_DIST", Profile::Release.site());
    Ok(node)
}

/// Playwright's runner for one project, on the page of this profile.
fn playwright(project: &str, profile: Profile) -> Result<Command> {
    packages(&folder())?;
    let mut node = command("node");
    node.current_dir(folder()).arg("node_modules/@playwright/test/cli.js");
    node.args(["test", "--project", project, "--max-failures", FAILURES_MAX]);
    node.env("RAFT_LAB_DIST", profile.site()).env("RAFT_LAB_PAGE", profile.shell());
    node.env("RAFT_LAB", program("debug", "lab"));
    Ok(node)
}

/// Installs the packages that the lock file names, unless they are up to date.
fn packages(dir: &Path) -> Result<()> {
    tools::node("the browser tests")?;
    let modified = |file: &str| fs::metadata(dir.join(file)).and_then(|data| data.modified()).ok();
    let installed = modified("node_modules/.package-lock.json");
    if installed.is_some() && installed >= modified("package-lock.json") {
        return Ok(());
    }
    println!("installing the packages of the browser tests");
    let mut npm = command(if cfg!(windows) { "npm.cmd" } else { "npm" });
    npm.current_dir(dir).args(["ci", "--no-audit", "--no-fund", "--loglevel=error"]);
    watch(&mut npm, Duration::from_secs(1_800), &mut |line| println!("{line}"))
        .context("the packages of the browser tests cannot be installed")
}

/// Finds Chromium in `CHROME`, on PATH or in its usual folders, or else installs it.
fn chromium() -> Result<PathBuf> {
    const HOW: &str = "the browser tests need Chromium or Chrome: install one (on Debian \
                       `sudo apt-get install chromium`), or name it in CHROME";
    const NAMES: &[&str] = &[
        "chromium",
        "chromium-browser",
        "google-chrome",
        "google-chrome-stable",
        "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        "/Applications/Chromium.app/Contents/MacOS/Chromium",
        r"C:\Program Files\Google\Chrome\Application\chrome.exe",
    ];
    if let Some(found) = named("CHROME")? {
        return Ok(found);
    }
    if let Some(found) = installed(NAMES) {
        return Ok(found);
    }
    install("chromium").context(HOW)?;
    installed(NAMES).context("Chromium was installed but does not run")
}

/// Oldest tested Firefox version. Older ones support less of WebDriver BiDi.
const OLDEST_FIREFOX: u32 = 153;

/// Finds Firefox on PATH or in its usual folders, or else installs it.
///
/// # Errors
/// Firefox can't be installed, or is too old.
fn find_firefox() -> Result<PathBuf> {
    const NAMES: &[&str] = &[
        "firefox",
        "firefox-esr",
        "/Applications/Firefox.app/Contents/MacOS/firefox",
        r"C:\Program Files\Mozilla Firefox\firefox.exe",
    ];
    if installed(NAMES).is_none() {
        install("firefox-esr")?;
    }
    let found = installed(NAMES).context("Firefox was installed but does not run")?;
    match version_of(&found) {
        Some([old, ..]) if old < OLDEST_FIREFOX => bail!("version {old} is too old"),
        _ => Ok(found),
    }
}

/// Finds or installs Debian's WebKit MiniBrowser, with its driver and a virtual display.
///
/// # Errors
/// A package can't be installed.
fn find_webkit() -> Result<PathBuf> {
    let find = || {
        let folders = fs::read_dir("/usr/lib").into_iter().flatten().flatten();
        let mut found = folders.map(|folder| folder.path().join("webkit2gtk-4.1/MiniBrowser"));
        found.find(|path| path.is_file())
    };
    let is_complete = || {
        let programs = ["WebKitWebDriver", "xvfb-run"];
        programs.iter().all(|name| absolute_path(Path::new(name)).is_some())
    };
    if find().is_none() || !is_complete() {
        for package in ["webkit2gtk-driver", "xvfb", "xauth"] {
            install(package)?;
        }
    }
    find().filter(|_| is_complete()).context("WebKit was installed, but can't be found")
}

/// The browser that an environment variable names.
///
/// # Errors
/// The named program doesn't run.
fn named(variable: &str) -> Result<Option<PathBuf>> {
    let Some(browser) = std::env::var_os(variable).filter(|name| !name.is_empty()) else {
        return Ok(None);
    };
    let browser = PathBuf::from(browser);
    match absolute_path(&browser) {
        Some(path) if runs(&path) => Ok(Some(path)),
        Some(_) | None => bail!("{variable} names {}, which does not run", browser.display()),
    }
}

/// The first of these programs that exists and runs.
fn installed(names: &[&str]) -> Option<PathBuf> {
    names.iter().filter_map(|name| absolute_path(Path::new(name))).find(|path| runs(path))
}

/// Absolute path of a program. Looks up a bare name in PATH, because Playwright doesn't.
fn absolute_path(program: &Path) -> Option<PathBuf> {
    if program.components().count() > 1 {
        return std::path::absolute(program).ok();
    }
    let folders = std::env::var_os("PATH")?;
    std::env::split_paths(&folders).map(|folder| folder.join(program)).find(|path| path.is_file())
}

fn runs(browser: &Path) -> bool {
    // Windows' Chrome opens a window when asked for its version.
    if cfg!(windows) { browser.is_file() } else { version_of(browser).is_some() }
}

/// Installs a Debian package, if that needs no password.
fn install(package: &str) -> Result<()> {
    if output_of(Command::new("apt-get").arg("--version")).is_none() {
        bail!("there is no apt-get to install {package} with");
    }
    let root = output_of(Command::new("id").arg("-u")).as_deref() == Some("0");
    if !root && output_of(Command::new("sudo").args(["-n", "true"])).is_none() {
        bail!("only root may install {package}");
    }
    let apt = |arguments: &[&str]| {
        let mut apt = command(if root { "apt-get" } else { "sudo" });
        if !root {
            apt.args(["-n", "apt-get"]);
        }
        apt.args(arguments).env("DEBIAN_FRONTEND", "noninteractive");
        apt
    };
    println!("installing Debian's {package}");
    run(&mut apt(&["update", "-q"]))?;
    run(&mut apt(&["install", "-q", "-y", "--no-install-recommends", package]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolves_names_and_paths_to_absolute_paths() {
        let name = if cfg!(windows) { "cargo.exe" } else { "cargo" };
        let cargo = absolute_path(Path::new(name)).unwrap();
        assert!(cargo.is_absolute() && cargo.ends_with(name), "{}", cargo.display());
        assert_eq!(absolute_path(&cargo), Some(cargo));
        assert!(absolute_path(Path::new("a/chrome")).is_some_and(|path| path.is_absolute()));
        assert_eq!(absolute_path(Path::new("no-such-program-anywhere")), None);
    }
}
