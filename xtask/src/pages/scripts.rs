//! Adds the Fluent library to the staged page, and removes comments from its scripts.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

/// Writes `@fluent/bundle` as one module. Its own modules would take seven requests.
///
/// # Errors
/// xtask didn't say where the library is.
pub(crate) fn add_fluent(staged: &Path) -> Result<()> {
    let folder = std::env::var_os("RAFT_LAB_FLUENT").map(PathBuf::from);
    let folder = folder.context("RAFT_LAB_FLUENT isn't set: build with `cargo xtask build`")?;
    let library = fs::read_to_string(folder.join("index.js"))?;
    // The file is a UMD script, which fills `exports` if `module` exists, too.
    let module = format!(
        "/*! @fluent/bundle, Copyright Mozilla, Apache License 2.0 */\n\
         const exports = {{}}, module = {{}};\n{}\n\
         export const {{ FluentBundle, FluentNumber, FluentResource }} = exports;\n",
        without_comments(&library)
    );
    Ok(fs::write(staged.join("fluent.js"), module)?)
}

/// Removes the comments from the scripts that keep their names. The others have integrity hashes.
///
/// # Errors
/// A script can't be read or written.
pub(crate) fn strip_comments(staged: &Path) -> Result<()> {
    for entry in fs::read_dir(staged)? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // Site owners read `raft-lab.js`.
        if name.ends_with(".js") && !name.starts_with("boot-") && !name.starts_with("raft-lab") {
            fs::write(&path, without_comments(&fs::read_to_string(&path)?))?;
        }
    }
    Ok(())
}

/// Leaves out the lines that have only a comment. Such a line never starts inside a template
/// string of ours.
fn without_comments(script: &str) -> String {
    let mut kept = String::new();
    let mut is_in_comment = false;
    for line in script.lines() {
        let text = line.trim();
        let starts =
            text.starts_with("/*") && text.find("*/").is_none_or(|at| at + 2 == text.len());
        if is_in_comment || starts {
            let end = text.split_once("*/");
            is_in_comment = end.is_none();
            kept.extend(
                end.filter(|(_, rest)| !rest.is_empty()).map(|(_, rest)| format!("{rest}\n")),
            );
        } else if !text.is_empty() && !text.starts_with("//") {
            kept += line;
            kept.push('\n');
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    #[test]
    fn removes_only_comments_that_stand_alone() {
        let script = "// a\n/** b */\n/**\n * c\n */\n/** @type {D} */ (d).e();\nf(\"//g\");\n";
        assert_eq!(super::without_comments(script), "/** @type {D} */ (d).e();\nf(\"//g\");\n");
    }
}
