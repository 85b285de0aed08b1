//! Reads Fluent files and formats messages outside a browser: for the site's build, and for tests.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, LazyLock};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::types::{FluentNumber, FluentNumberOptions};
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};
use fluent_syntax::ast::{self, Entry};
use fluent_syntax::{parser, serializer};
use rust_embed::Embed;

use crate::Arg;

#[derive(Embed)]
#[folder = "../../locales/en"]
struct EnglishFiles;

static ENGLISH: LazyLock<Catalogue> = LazyLock::new(|| {
    let mut entries = BTreeMap::new();
    for name in EnglishFiles::iter().filter(|name| name.ends_with(".ftl")) {
        let part = Part::ALL.into_iter().find(|part| name.starts_with(part.name()));
        let part = part.unwrap_or_else(|| panic!("{name} isn't in the folder of a part"));
        let file = EnglishFiles::get(&name).expect("the file was just listed");
        let messages = parse(&name, &String::from_utf8_lossy(&file.data));
        for (_, message) in messages.unwrap_or_else(|error| panic!("{error}")) {
            let id = message.id.name.clone();
            assert!(entries.insert(id.clone(), (part, message)).is_none(), "{id} is defined twice");
        }
    }
    Catalogue::of(entries)
});

thread_local! {
    static CURRENT: RefCell<Option<Catalogue>> = const { RefCell::new(None) };
}

/// A part of the catalogue. A page loads each when it needs it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Words of the scripts, and words that several parts share. They are in each page's HTML.
    Book,
    /// Words of the lab's program.
    Lab,
    /// Words of widgets and charts.
    Widgets,
    /// Words that the build writes around a lesson. A page needs them only to render a lesson.
    Frame,
}

impl Part {
    /// All parts.
    pub const ALL: [Part; 4] = [Part::Book, Part::Lab, Part::Widgets, Part::Frame];

    /// The name of its folder in `locales/en`.
    pub fn name(self) -> &'static str {
        match self {
            Part::Book => "book",
            Part::Lab => "lab",
            Part::Widgets => "widgets",
            Part::Frame => "frame",
        }
    }
}

/// A mistake in a Fluent file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CatalogueError {
    /// The file's name.
    pub file: String,
    /// The line, counted from 1.
    pub line: usize,
    /// What is wrong.
    pub message: String,
}

impl fmt::Display for CatalogueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for CatalogueError {}

type Entries = BTreeMap<String, (Part, ast::Message<String>)>;

/// All messages in one wording. Cheap to clone.
#[derive(Clone)]
pub struct Catalogue {
    entries: Arc<Entries>,
    bundle: Arc<FluentBundle<FluentResource>>,
}

impl Catalogue {
    /// The messages of `locales/en`.
    pub fn english() -> Catalogue {
        ENGLISH.clone()
    }

    /// The catalogue that formats messages on this thread: English, except inside [`Self::with`].
    pub fn current() -> Catalogue {
        CURRENT.with_borrow(Clone::clone).unwrap_or_else(Catalogue::english)
    }

    /// Runs `work` with this catalogue as the current one.
    pub fn with<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = CURRENT.replace(Some(self.clone()));
        let result = work();
        CURRENT.set(before);
        result
    }

    /// This catalogue, with the messages of a Fluent file in place of its own.
    ///
    /// # Errors
    /// The file isn't valid Fluent, or has a message or argument that the page doesn't have.
    pub fn reworded(&self, file: &str, text: &str) -> Result<Catalogue, CatalogueError> {
        let mut entries = (*self.entries).clone();
        for (line, message) in parse(file, text)? {
            let wrong = |message| CatalogueError { file: file.to_owned(), line, message };
            let id = &message.id.name;
            let (Some((_, old)), Some((_, english))) =
                (entries.get_mut(id), ENGLISH.entries.get(id))
            else {
                return Err(wrong(format!("the page has no message called {id}")));
            };
            let known = variables(english);
            if let Some(name) = variables(&message).iter().find(|name| !known.contains(name)) {
                return Err(wrong(format!("the message {id} has no argument called ${name}")));
            }
            *old = message;
        }
        Ok(Catalogue::of(entries))
    }

    /// The messages of one part, as a Fluent file without comments.
    pub fn source(&self, part: Part) -> String {
        source(self.entries.values().filter(|(of, _)| *of == part).map(|(_, message)| message))
    }

    /// The id, the part and the names of the arguments of each message.
    pub fn messages(&self) -> impl Iterator<Item = (&str, Part, Vec<String>)> {
        self.entries.iter().map(|(id, (part, message))| (id.as_str(), *part, variables(message)))
    }

    fn of(entries: Entries) -> Catalogue {
        let text = source(entries.values().map(|(_, message)| message));
        let resource = FluentResource::try_new(text).expect("every message was parsed before");
        let mut bundle = FluentBundle::new_concurrent(vec!["en".parse().expect("a language")]);
        // The marks would end up in commands that readers copy.
        bundle.set_use_isolating(false);
        bundle.set_formatter(Some(|value, _| match value {
            FluentValue::Number(number) if number.options.minimum_integer_digits.is_some() => {
                Some(grouped(number))
            }
            _ => None,
        }));
        bundle.add_resource_overriding(resource);
        Catalogue { entries: Arc::new(entries), bundle: Arc::new(bundle) }
    }

    fn format(&self, id: &str, args: &[(&str, Arg)]) -> String {
        // A variant such as `[0]` matches only a number with the default options.
        let long_count =
            FluentNumberOptions { minimum_integer_digits: Some(4), ..Default::default() };
        let value = |arg: &Arg| match arg {
            Arg::Number(value) => FluentValue::from(*value),
            Arg::Count(count @ ..1_000) => FluentValue::from(*count),
            Arg::Count(count) => FluentNumber::new(*count as f64, long_count.clone()).into(),
            Arg::Text(text) => text.clone().into(),
            Arg::Message(message) => self.format(message.id, &message.args).into(),
        };
        let args: FluentArgs<'_> = args.iter().map(|(name, arg)| (*name, value(arg))).collect();
        let pattern = self.bundle.get_message(id).and_then(|message| message.value());
        let pattern = pattern.unwrap_or_else(|| panic!("the catalogue has no message {id}"));
        let mut errors = Vec::new();
        let text = self.bundle.format_pattern(pattern, Some(&args), &mut errors).into_owned();
        debug_assert!(errors.is_empty(), "the message {id} can't be formatted: {errors:?}");
        text
    }
}

pub(crate) fn format(id: &str, args: &[(&str, Arg)]) -> String {
    Catalogue::current().format(id, args)
}

/// The messages of a file, each with its line.
fn parse(file: &str, text: &str) -> Result<Vec<(usize, ast::Message<String>)>, CatalogueError> {
    let wrong = |line, message| CatalogueError { file: file.to_owned(), line, message };
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let resource = parser::parse_runtime(text.clone()).map_err(|(_, errors)| {
        let at = errors.first().map_or(0, |error| error.pos.start);
        let line = text.bytes().take(at).filter(|byte| *byte == b'\n').count() + 1;
        let reason = errors.first().map(ToString::to_string).unwrap_or_default();
        wrong(line, format!("this isn't valid Fluent: {reason}"))
    })?;
    let lines: BTreeMap<&str, usize> = (text.lines().zip(1..))
        .filter_map(|(line, number)| Some((line.split_once('=')?.0.trim_end(), number)))
        .collect();
    let line_of = |id: &str| lines.get(id).copied().unwrap_or(1);
    let mut messages = Vec::new();
    for entry in resource.body {
        match entry {
            Entry::Message(message) if message.attributes.is_empty() => {
                messages.push((line_of(&message.id.name), message));
            }
            Entry::Message(ast::Message { id, .. }) => {
                let message = format!("the message {} can't have attributes", id.name);
                return Err(wrong(line_of(&id.name), message));
            }
            Entry::Term(term) => {
                let id = format!("-{}", term.id.name);
                return Err(wrong(line_of(&id), format!("terms such as {id} aren't supported")));
            }
            _ => {}
        }
    }
    Ok(messages)
}

fn source<'a>(messages: impl Iterator<Item = &'a ast::Message<String>>) -> String {
    serializer::serialize(&ast::Resource { body: messages.cloned().map(Entry::Message).collect() })
}

/// The names of a message's arguments. The serializer writes each as `{ $name`.
fn variables(message: &ast::Message<String>) -> Vec<String> {
    let text = source([message].into_iter());
    let name = |rest: &str| rest.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect();
    text.split("{ $").skip(1).map(name).collect()
}

/// A whole number with commas: `1,204`.
fn grouped(number: &FluentNumber) -> String {
    let mut text = number.value.to_string();
    for at in (1..text.len()).rev().skip(2).step_by(3) {
        text.insert(at, ',');
    }
    text
}
