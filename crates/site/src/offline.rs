//! The list of files that `static/start/service-worker.js` keeps in the reader's browser.

use std::collections::BTreeMap;

use anyhow::Result;

use super::template::fill;

/// File name of the service worker.
pub(crate) const WORKER: &str = "service-worker.js";
/// Folder of the link previews. No page shows them, so they aren't stored offline.
const PREVIEWS: &str = "icons/";

/// Writes the site's files and their common fingerprint into the service worker.
///
/// # Errors
/// The service worker has no place for the list.
pub(crate) fn list_files(worker: &str, files: &BTreeMap<String, u64>) -> Result<String> {
    let is_preview = |name: &str| name.starts_with(PREVIEWS) && name.ends_with(".png");
    let kept = files.iter().filter(|(name, _)| *name != WORKER && !is_preview(name));
    let mut release = Vec::new();
    let mut names = Vec::new();
    for (name, fingerprint) in kept {
        release.extend_from_slice(name.as_bytes());
        release.extend_from_slice(&fingerprint.to_be_bytes());
        names.push(name);
    }
    let release = format!("const RELEASE = \"{:016x}\";", super::fingerprint(&release));
    let worker = fill(worker, "const RELEASE = \"\";", &release)?;
    let names = serde_json::to_string(&names)?;
    fill(&worker, "const FILES = [];", &format!("const FILES = {names};"))
}

/// The files that [`list_files`] wrote into a service worker.
pub(crate) fn listed_files(worker: &str) -> Vec<String> {
    let list =
        worker.lines().find_map(|line| line.strip_prefix("const FILES = ")?.strip_suffix(';'));
    list.and_then(|list| serde_json::from_str(list).ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_offline_files_and_fingerprints_their_content() {
        let list = |content: u64| {
            let files = [
                (WORKER, 1),
                ("reads.html", content),
                ("icons/raft-lab.svg", 2),
                ("icons/reads.png", 3),
            ];
            let files = files.map(|(name, hash)| (name.to_owned(), hash)).into();
            list_files("const RELEASE = \"\";\nconst FILES = [];\n", &files).unwrap()
        };
        let worker = list(4);
        assert!(
            worker.ends_with("const FILES = [\"icons/raft-lab.svg\",\"reads.html\"];\n"),
            "{worker}"
        );
        assert_eq!(worker, list(4));
        assert_ne!(worker, list(5));
    }
}
