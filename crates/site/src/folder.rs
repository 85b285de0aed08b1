//! The folder that a site is written to, and which files in it an earlier build wrote.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};

use super::{Site, fingerprint, offline};

/// The list of the files that builds have written: a fingerprint and a name on each line.
const LIST: &str = ".raft-lab-files";
const HEADING: &str = "# Files that `lab site build` wrote here, and may replace.\n";
/// Every page of a site has this near its start.
const PAGE_MARK: &str = "<html lang=\"en\" data-course=\"";

/// The files that earlier builds wrote into a folder.
struct Earlier {
    /// Fingerprints from [`LIST`].
    listed: BTreeMap<String, u64>,
    /// The files that the service worker names. Sites from 0.1.0 have no other list.
    offline: Vec<String>,
}

impl Earlier {
    fn read(folder: &Path) -> Earlier {
        let text = |name| {
            let path = Some(folder.join(name)).filter(|path| path.is_file());
            path.and_then(|path| fs::read_to_string(path).ok()).unwrap_or_default()
        };
        let entry = |line: &str| {
            let (hash, name) = line.split_once(' ')?;
            Some((name.to_owned(), u64::from_str_radix(hash, 16).ok()?))
        };
        let listed = text(LIST).lines().filter_map(entry).collect();
        Earlier { listed, offline: offline::listed_files(&text(offline::WORKER)) }
    }

    fn wrote(&self, name: &str, content: &[u8]) -> bool {
        if let Some(hash) = self.listed.get(name) {
            return *hash == content_hash(content);
        }
        if name.ends_with(".html") {
            return String::from_utf8_lossy(content).contains(PAGE_MARK);
        }
        let has = |name: &str| self.offline.iter().any(|listed| listed == name);
        // The service worker doesn't list itself, nor the icons and previews.
        let is_unlisted = match name.strip_prefix("icons/").and_then(|it| it.strip_suffix(".png")) {
            Some("apple-touch-icon" | "course-logo" | "raft-lab-192" | "raft-lab-512") => true,
            Some(page) => has(&format!("{page}.html")),
            None => name == offline::WORKER,
        };
        has(name) || (is_unlisted && has("raft-lab.js"))
    }
}

/// A fingerprint that stays the same when Git changes the line ends.
fn content_hash(content: &[u8]) -> u64 {
    fingerprint(&content.iter().copied().filter(|byte| *byte != b'\r').collect::<Vec<_>>())
}

impl Site<'_> {
    /// The files in a folder that [`Site::write`] would replace, and that no build wrote or that
    /// were edited since. Empty files don't count.
    ///
    /// # Errors
    /// A folder has the name of one of the site's files, or a file has the name of one of its folders.
    pub fn foreign_files(&self, folder: &Path) -> Result<Vec<String>> {
        let earlier = Earlier::read(folder);
        let mut foreign = Vec::new();
        for name in self.names() {
            let path = folder.join(name);
            if path.is_dir() {
                bail!("{} is a folder, and the site needs that name for a file", path.display());
            }
            if let Some(file) = path.ancestors().skip(1).find(|it| it.exists() && !it.is_dir()) {
                bail!("{} is a file, and the site needs that name for a folder", file.display());
            }
            if !path.is_file() {
                continue;
            }
            let old = fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
            if !old.is_empty() && !earlier.wrote(name, &old) && old != self.read(name)? {
                foreign.push(name.clone());
            }
        }
        Ok(foreign)
    }

    /// Writes all files into a folder, with a list of them. Other files there stay.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn write(&self, folder: &Path) -> Result<()> {
        let mut listed = Earlier::read(folder).listed;
        let written = self.names().into_iter().try_for_each(|name| {
            let (path, content) = (folder.join(name), self.read(name)?);
            fs::create_dir_all(path.parent().context("a file has a folder")?)
                .and_then(|()| fs::write(&path, &content))
                .with_context(|| format!("cannot write {}", path.display()))?;
            listed.insert(name.clone(), content_hash(&content));
            Ok(())
        });
        // Write the list even after an error: the next build must know the files that this one wrote.
        let mut list = HEADING.to_owned();
        for (name, hash) in listed {
            let _ = writeln!(list, "{hash:016x} {name}");
        }
        written.and(fs::write(folder.join(LIST), list).context("cannot write the list of files"))
    }
}
