//! Adds content hashes to the names of lazily loaded programs, and links them from the page.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use site::fingerprint;

/// Renames a program's script and WebAssembly file with their hash, and links both from the page.
///
/// # Errors
/// One of the files is missing, or the page has no head.
pub(crate) fn announce(staged: &Path, bin: &str, html: &str) -> Result<String> {
    // Trunk builds the program as a worker, so it neither hashes nor links the files.
    let files = [format!("{bin}.js"), format!("{bin}_bg.wasm")];
    let mut both = Vec::new();
    for name in &files {
        both.extend(fs::read(staged.join(name)).with_context(|| format!("cannot read {name}"))?);
    }
    let hash = fingerprint(&both);
    let names = ["js", "wasm"].map(|extension| format!("{bin}-{hash:016x}.{extension}"));
    for (from, to) in files.iter().zip(&names) {
        fs::rename(staged.join(from), staged.join(to))?;
    }
    let (head, rest) = html.split_once("</head>").context("the page has no head")?;
    let [script, program] = names;
    let link = format!("<link rel=\"{bin}\" href=\"./{script}\" data-program=\"./{program}\">");
    Ok(format!("{head}{link}\n</head>{rest}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_both_files_after_their_content() {
        let staged = std::env::temp_dir().join(format!("raft-lab-widgets-{}", std::process::id()));
        fs::create_dir_all(&staged).unwrap();
        let mut links = Vec::new();
        for program in ["a", "b"] {
            fs::write(staged.join("widgets.js"), "js").unwrap();
            fs::write(staged.join("widgets_bg.wasm"), program).unwrap();
            let html = announce(&staged, "widgets", "<head></head><body></body>").unwrap();
            let (_, rest) = html.split_once("href=\"./").unwrap();
            let (script, rest) = rest.split_once('"').unwrap();
            let program_name = script.replace(".js", ".wasm");
            assert_eq!(rest, format!(" data-program=\"./{program_name}\">\n</head><body></body>"));
            assert_eq!(fs::read_to_string(staged.join(&program_name)).unwrap(), program);
            links.push(script.to_owned());
        }
        assert_ne!(links[0], links[1]);
        assert!(announce(&staged, "widgets", "<head></head>").is_err());
        fs::remove_dir_all(&staged).unwrap();
    }
}
