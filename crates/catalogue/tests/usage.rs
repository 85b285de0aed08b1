//! The catalogue against the code: no message is missing or unused, and each gets its arguments.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use catalogue::{Arg, Catalogue, Part, list, msg, spelled, t};

/// A place where the code names a message.
struct Use {
    file: String,
    id: String,
    /// The words between the id and the closing bracket.
    words: BTreeSet<String>,
}

fn sources(path: &Path, found: &mut Vec<PathBuf>) {
    if path.is_dir() && !path.ends_with("tests") {
        fs::read_dir(path).unwrap().for_each(|entry| sources(&entry.unwrap().path(), found));
    } else if path.extension().is_some_and(|it| it == "rs" || it == "js" || it == "html") {
        found.push(path.to_owned());
    }
}

fn uses() -> Vec<Use> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap();
    let mut files = Vec::new();
    for folder in ["crates", "src", "static", "index.html"] {
        sources(&root.join(folder), &mut files);
    }
    let mut uses = Vec::new();
    for path in files {
        let text = fs::read_to_string(&path).unwrap();
        let code: Vec<&str> =
            text.lines().filter(|it| !it.trim_start().starts_with("//")).collect();
        let file = path.strip_prefix(&root).unwrap().display().to_string().replace('\\', "/");
        let calls: &[&str] = if file.ends_with(".rs") { &["t!(", "msg!("] } else { &["t("] };
        let code = code.join("\n");
        for (at, call) in calls.iter().flat_map(|call| code.match_indices(call)) {
            let is_whole_word = !code[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_');
            let rest = code[at + call.len()..].trim_start().strip_prefix('"');
            if let Some((id, rest)) =
                rest.filter(|_| is_whole_word).and_then(|it| it.split_once('"'))
            {
                uses.push(Use { file: file.clone(), id: id.to_owned(), words: arguments(rest) });
            }
        }
    }
    uses
}

fn arguments(rest: &str) -> BTreeSet<String> {
    let mut depth = 1;
    let end = rest.find(|c| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        depth == 0
    });
    let words = rest[..end.unwrap_or(0)].split(|c: char| !c.is_alphanumeric() && c != '_');
    words.map(str::to_owned).collect()
}

/// Whether a part of the catalogue is loaded wherever the code of this file runs.
fn is_loaded(part: Part, file: &str) -> bool {
    let is_in = |starts: &[&str]| starts.iter().any(|start| file.starts_with(start));
    let is_widget = is_in(&["src/widgets/", "crates/widgets/", "crates/lab-core/src/series"]);
    let is_frame = is_in(&["crates/lessons/", "src/renderer.rs", "static/book/open-lesson.js"]);
    let is_built =
        is_in(&["crates/site/", "crates/lab/", "index.html"]) || file.ends_with("first_picture.rs");
    match part {
        _ if is_built => true,
        Part::Book => true,
        Part::Lab => !is_frame && !is_in(&["static/"]),
        Part::Widgets => is_widget,
        Part::Frame => is_frame,
    }
}

#[test]
fn every_message_that_the_code_names_is_there_with_its_arguments() {
    let english = Catalogue::english();
    let messages: Vec<_> = english.messages().collect();
    let mut faults = Vec::new();
    for Use { file, id, words } in uses() {
        let Some((_, part, names)) = messages.iter().find(|(found, ..)| *found == id) else {
            faults.push(format!("{file}: the catalogue has no message {id}"));
            continue;
        };
        for name in names.iter().filter(|name| !words.contains(*name)) {
            faults.push(format!("{file}: {id} needs the argument {name}"));
        }
        if !is_loaded(*part, &file) {
            faults.push(format!("{file}: {id} is in the part {}, not loaded here", part.name()));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[test]
fn every_message_is_used() {
    let used: BTreeSet<String> = uses().into_iter().map(|it| it.id).collect();
    let english = Catalogue::english();
    let unused: Vec<_> =
        english.messages().map(|it| it.0).filter(|id| !used.contains(*id)).collect();
    assert!(unused.is_empty(), "no code names {unused:#?}");
}

#[test]
fn formats_plurals_lists_and_numbers() {
    assert_eq!(t!("event-count", count = 1), "1 event");
    assert_eq!(t!("event-count", count = 1204), "1204 events");
    assert_eq!(t!("event-count", count = Arg::Count(1_204_000)), "1,204,000 events");
    assert_eq!(t!("node-list", nodes = list(["n1", "n2", "n3"])), "n1, n2 and n3");
    assert_eq!(t!("node-list", nodes = list([spelled(3), spelled(12)])), "three and 12");
}

#[test]
fn a_message_takes_the_wording_that_is_current_when_it_is_shown() {
    let message = msg!("role-leader");
    let own = Catalogue::english().reworded("own.ftl", "\u{feff}# A\r\nrole-leader = chief\r\n");
    let texts = own.unwrap().with(|| [message.to_string(), t!("role-follower")]);
    assert_eq!(texts, ["chief", "follower"]);
    assert_eq!(message.to_string(), "leader");
}

#[test]
fn names_the_line_of_a_mistake_in_a_rewording() {
    for (text, error) in [
        ("\nrole-chief = a", "own.ftl:2: the page has no message called role-chief"),
        ("event-count = {$n}", "own.ftl:1: the message event-count has no argument called $n"),
        ("role-leader = a\n\nrole-follower = }\n", "own.ftl:3: this isn't valid Fluent"),
    ] {
        let found = Catalogue::english().reworded("own.ftl", text).err().unwrap().to_string();
        assert!(found.starts_with(error), "{found}");
    }
}
