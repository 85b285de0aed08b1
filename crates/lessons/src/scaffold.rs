//! `lab lessons new`: creates a lesson from a template that passes all checks.

use std::path::{Path, PathBuf};
use std::{fs, io};

use super::lesson::PAGES;

/// Manifest of a new lesson.
const MANIFEST: &str = include_str!("template/lesson.toml");
/// Text of a new lesson.
const PROSE: &str = include_str!("template/en.md");
/// The same for a short lesson.
const SHORT_MANIFEST: &str = include_str!("template/short.toml");
const SHORT_PROSE: &str = include_str!("template/short.md");

/// Creates the folder of a new lesson in `dir`, with the next free number, and returns it.
///
/// # Errors
/// The slug is invalid or exists, or files cannot be written.
pub fn new_lesson(dir: &Path, slug: &str) -> io::Result<PathBuf> {
    create(dir, slug, MANIFEST, PROSE)
}

/// Like [`new_lesson`], with one goal and no questions.
///
/// # Errors
/// As [`new_lesson`].
pub fn new_short_lesson(dir: &Path, slug: &str) -> io::Result<PathBuf> {
    create(dir, slug, SHORT_MANIFEST, SHORT_PROSE)
}

fn create(dir: &Path, slug: &str, manifest: &str, prose: &str) -> io::Result<PathBuf> {
    let good = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if slug.is_empty() || !slug.chars().all(good) || slug.starts_with('-') || slug.ends_with('-') {
        let message =
            format!("{slug:?} isn't a valid name: expected words of a–z and 0–9 joined by hyphens");
        return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
    }
    if PAGES.contains(&slug) {
        let message = format!("the site already has a page {slug}.html: choose another name");
        return Err(io::Error::new(io::ErrorKind::InvalidInput, message));
    }
    fs::create_dir_all(dir)?;
    let mut last = 0;
    for entry in fs::read_dir(dir)? {
        let name = entry?.file_name();
        let Some((number, taken)) = name.to_str().and_then(|name| name.split_once('-')) else {
            continue;
        };
        if taken == slug {
            let message = format!("there is a lesson {slug:?} already");
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, message));
        }
        last = last.max(number.parse::<u32>().unwrap_or(0));
    }
    let folder = dir.join(format!("{:02}-{slug}", last + 1));
    fs::create_dir(&folder)?;
    let manifest = manifest.replace("SLUG", slug).replace("TITLE", &title(slug));
    fs::write(folder.join("lesson.toml"), manifest)?;
    fs::write(folder.join("en.md"), prose)?;
    Ok(folder)
}

/// Title for a slug: `odd-or-even` becomes `Odd or even`.
fn title(slug: &str) -> String {
    let words = slug.replace('-', " ");
    let mut letters = words.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{check_all, load_all};

    #[test]
    fn the_short_lesson_works_with_each_predicate_that_it_suggests() {
        let dir = std::env::temp_dir().join(format!("raft-lab-short-{}", std::process::id()));
        let _ = fs::remove_dir_all(&dir);
        new_short_lesson(&dir, "short").expect("a new lesson");
        let suggested =
            SHORT_MANIFEST.lines().filter_map(|line| line.strip_prefix("#   \"")?.split_once('"'));
        for (place, (predicate, lines)) in suggested.enumerate() {
            let manifest = SHORT_MANIFEST
                .replace("key name = john on all nodes", predicate)
                .replace("etcdctl put name john\nadvance 1s", &lines.trim().replace(", ", "\n"));
            create(&dir, &format!("other-{place}"), &manifest, SHORT_PROSE).expect("a new lesson");
        }
        let lessons = load_all(&dir).expect("all can be read");
        assert_eq!((lessons.len(), check_all(&lessons)), (4, vec![]));
        assert!(!lessons[0].html().contains("1 steps"));
        fs::remove_dir_all(&dir).expect("the folder can be removed");
    }

    #[test]
    fn creates_a_lesson_that_passes_its_check() {
        let dir = std::env::temp_dir().join(format!("raft-lab-scaffold-{}", std::process::id()));
        let _ = fs::remove_dir_all(&dir);
        fs::create_dir_all(&dir).expect("a folder for the test");
        let first = new_lesson(&dir, "my-lesson").expect("a new lesson");
        assert!(first.ends_with("01-my-lesson"));
        assert!(new_lesson(&dir, "other").expect("another").ends_with("02-other"));
        assert!(new_lesson(&dir, "other").is_err());
        assert!(new_lesson(&dir, "No Slug").is_err());
        assert!(new_lesson(&dir, "index").is_err(), "the site has such a page");
        let lessons = load_all(&dir).expect("both can be read");
        assert_eq!(lessons[0].data.title, "My lesson");
        assert_eq!(check_all(&lessons), []);
        fs::remove_dir_all(&dir).expect("the folder can be removed");
    }
}
