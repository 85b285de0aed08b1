//! Examples outside the lessons: things to try in the sandbox, and lines for words of the glossary.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use catalogue::t;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Deserialize;
use toml::Spanned;

use super::lesson::{LessonError, Script};
use super::load::{parse_table, read_glossary, read_optional_table};
use super::manifest::first_line;
use super::parts::{escape, example_html, listing_html, text_html};

/// The examples of Raft Lab, for a course that has none.
const USUAL: &str = include_str!("../../../lessons/examples.toml");

/// `examples.toml`. The file may be missing.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Table {
    sandbox: Vec<Thing>,
    glossary: BTreeMap<Spanned<String>, Spanned<String>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Thing {
    title: String,
    /// What to watch.
    text: String,
    lines: Spanned<String>,
}

/// The examples. All of them start in a new sandbox.
#[derive(Default)]
pub struct Examples {
    things: Vec<(Thing, Script)>,
    words: BTreeMap<String, Script>,
}

/// Reads `examples.toml`.
///
/// # Errors
/// The file is invalid, or names a word that the glossary does not have.
pub fn load_examples(dir: &Path) -> Result<Examples, Vec<LessonError>> {
    let path = dir.join("examples.toml");
    let mut errors = Vec::new();
    let (text, table): (String, Table) = match path.exists() {
        true => read_optional_table(&path, &mut errors),
        false => (USUAL.to_owned(), parse_table("examples.toml", USUAL)?),
    };
    let known = read_glossary(dir, &mut errors);
    let file = path.display().to_string();
    let script = |lines: &Spanned<String>| Script {
        text: lines.get_ref().clone(),
        file: file.clone(),
        first_line: first_line(&text, lines.span()),
    };
    for word in table.glossary.keys().filter(|word| !known.terms.contains_key(word.get_ref())) {
        let message = format!("the glossary has no word {}", word.get_ref());
        errors.push(LessonError::new(&file, first_line(&text, word.span()), message));
    }
    let words = table.glossary.iter().map(|(word, lines)| (word.get_ref().clone(), script(lines)));
    let words = words.collect();
    let things = table.sandbox.into_iter().map(|thing| {
        let script = script(&thing.lines);
        (thing, script)
    });
    let examples = Examples { things: things.collect(), words };
    if errors.is_empty() { Ok(examples) } else { Err(errors) }
}

impl Examples {
    /// All lines, to be checked.
    pub(super) fn scripts(&self) -> impl Iterator<Item = &Script> {
        self.things.iter().map(|(_, script)| script).chain(self.words.values())
    }

    /// Menu of the sandbox's header: things to try, each with a button that plays it.
    pub fn menu_html(&self) -> String {
        let (summary, label) = (escape(&t!("prose-examples")), escape(&t!("prose-examples-list")));
        let mut out = format!(
            "<details class=\"menu things\"><summary class=\"button\">{summary}</summary>\
             <div class=\"menu-items lesson\" role=\"group\" aria-label=\"{label}\">\n",
        );
        for (Thing { title, text, .. }, script) in &self.things {
            let (title, text) = (escape(title), text_html(text));
            let listing = example_html(script.text.trim_end(), false);
            let _ =
                writeln!(out, "<section><p><strong>{title}</strong> {text}</p>{listing}</section>");
        }
        out + "</div></details>"
    }

    /// Lines for a word of the glossary, with a link that plays them in the sandbox.
    pub fn word_html(&self, word: &str) -> Option<String> {
        let lines = self.words.get(word)?.text.trim_end();
        let address = utf8_percent_encode(lines, NON_ALPHANUMERIC);
        let (run, copy) = (escape(&t!("prose-run-in-sandbox")), escape(&t!("prose-copy")));
        Some(format!(
            "<p class=\"example\"><a href=\"sandbox.html#run={address}\">{run}</a> \
             <button type=\"button\" data-copy>{copy}</button> <span role=\"status\"></span></p>\n{}",
            listing_html(lines)
        ))
    }
}
