//! `docs/results.md`: the current figures, written by the commands that measure them.
//!
//! Each command replaces only its own sections, so each part can be measured separately.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};

use crate::command::{command, output_of, root};

const INTRODUCTION: &str = "# Results

`cargo xtask bench` and `cargo xtask prove` write this file. [proof.md](proof.md) explains each measurement.

A benchmark's figure is the median of its rounds. Ratios and verdicts follow from the figures as they are printed. A *floor* is
a requirement, and `bench` fails if it is missed. A *target* is an aim.
";

/// A section of the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Section {
    /// Command that writes this section.
    pub(crate) command: String,
    /// Tables or output, in Markdown.
    pub(crate) body: String,
}

/// Writes these sections, each with the current machine and commit.
///
/// # Errors
/// The file cannot be written.
pub(crate) fn write(sections: &[Section]) -> Result<()> {
    let file = root().join("docs/results.md");
    let old = if file.is_file() { fs::read_to_string(&file)? } else { String::new() };
    let origin = format!("{}.{}", machine(), commit().unwrap_or_default());
    let sections: Vec<Section> = sections
        .iter()
        .map(|Section { command, body }| Section {
            command: command.clone(),
            body: format!("{origin}\n\n{}", body.trim()),
        })
        .collect();
    write_to(&file, &merged(&old, &sections))
}

fn write_to(file: &Path, text: &str) -> Result<()> {
    fs::write(file, text).with_context(|| format!("cannot write {}", file.display()))?;
    println!("written: {}", file.display());
    Ok(())
}

/// Replaces the sections of the same commands in `old`, and appends the new ones.
fn merged(old: &str, measured: &[Section]) -> String {
    let mut all = sections(old);
    for section in measured {
        match all.iter_mut().find(|other| other.command == section.command) {
            Some(place) => *place = section.clone(),
            None => all.push(section.clone()),
        }
    }
    let mut text = INTRODUCTION.to_owned();
    for Section { command, body } in all {
        text += &format!("\n## `{command}`\n\n{body}\n");
    }
    text
}

/// Splits the file's text into its sections.
pub(crate) fn sections(text: &str) -> Vec<Section> {
    text.split("\n## `").skip(1).filter_map(read_section).collect()
}

fn read_section(text: &str) -> Option<Section> {
    let (command, body) = text.split_once('`')?;
    Some(Section { command: command.to_owned(), body: body.trim().to_owned() })
}

/// Sentence that names the current commit and its date, if this is a Git checkout.
fn commit() -> Option<String> {
    let commit = output_of(command("git").args(["log", "-1", "--format=%h (%cs)"]))?;
    Some(format!(" As of commit {commit}."))
}

/// Describes this machine. The processor's model is known only on Linux.
fn machine() -> String {
    let cpus = fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = cpus.lines().find_map(|line| line.strip_prefix("model name")?.split_once(": "));
    let model = model.map_or("unknown processor", |(_, model)| model);
    let cores = std::thread::available_parallelism().map_or(1, |cores| cores.get());
    format!("{model}, {cores} cores, {}", std::env::consts::ARCH)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn section(command: &str, body: &str) -> Section {
        Section { command: command.to_owned(), body: body.to_owned() }
    }

    #[test]
    fn replaces_only_the_sections_that_were_measured() {
        let first = merged("", &[section("bench a", "1"), section("bench b", "2\n\n| x |")]);
        let second = merged(&first, &[section("bench a", "3"), section("prove c", "4")]);
        let expected = "\n## `bench a`\n\n3\n\n## `bench b`\n\n2\n\n| x |\n\n## `prove c`\n\n4\n";
        assert_eq!(second, format!("{INTRODUCTION}{expected}"));
        assert_eq!(merged(&second, &[]), second);
    }
}
