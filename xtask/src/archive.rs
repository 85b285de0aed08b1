//! Packs an archive with the command `lab` and the built page, for people without Rust.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};

use crate::command::{cargo, command, output_of, root, run};
use crate::package::copy;

/// The archive's README. The project's own one assumes a source checkout.
const README: &str = include_str!("archive-readme.txt");

/// Packs `lab` for this machine, with the page from `cargo xtask build`, into
/// `target/raft-lab-MACHINE.tar.gz`, or `.zip` on Windows.
///
/// # Errors
/// The page was not built, or a tool is missing.
pub(crate) fn archive() -> Result<()> {
    let program = std::env::current_exe()?;
    let target = program.parent().and_then(Path::parent).context("the program is in target/")?;
    let page = target.join("raft-lab/page");
    if !page.join("template.html").exists() {
        bail!("there is no built page in {}: run `cargo xtask build` first", page.display());
    }
    run(&mut cargo("build --release -p lab"))?;
    let name = format!("raft-lab-{}", machine()?);
    let folder = target.join("archive").join(&name);
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    copy(&page, &folder.join("page"))?;
    // Teachers verify homework with the lessons.
    copy(&root().join("lessons"), &folder.join("lessons"))?;
    copy(&root().join("docs"), &folder.join("docs"))?;
    fs::remove_dir_all(folder.join("docs/screens"))?;
    for licence in ["LICENSE-APACHE", "LICENSE-MIT"] {
        fs::copy(root().join(licence), folder.join(licence))?;
    }
    fs::write(folder.join("README.md"), README)?;
    let lab = format!("lab{}", std::env::consts::EXE_SUFFIX);
    fs::copy(target.join("release").join(&lab), folder.join(&lab))?;
    let file = target.join(format!("{name}.{}", if cfg!(windows) { "zip" } else { "tar.gz" }));
    // Windows has a tar, too, which writes what the file's name says.
    let mut tar = command("tar");
    tar.arg("-caf").arg(&file).arg("-C").arg(target.join("archive")).arg(&name);
    run(&mut tar)?;
    println!("{}", file.display());
    Ok(())
}

/// The host's target triple, such as `x86_64-unknown-linux-gnu`.
fn machine() -> Result<String> {
    let about = output_of(command("rustc").arg("-vV")).context("`rustc -vV` failed")?;
    let host = about.lines().find_map(|line| line.strip_prefix("host: "));
    Ok(host.context("`rustc -vV` names no host")?.to_owned())
}
