//! Reads the lessons: one folder each with `lesson.toml` and `en.md`, and a `glossary.toml` for
//! all.
//!
//! It reports errors that show without running a lesson, with file and line: unknown fields, a goal
//! without a hint, a dead link. `check` finds the others.

mod goals;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lab_core::lesson::{Edition, LessonData, LessonLink, PredictionData, Release};
use script::{Command, Line, parse_script};
use serde::de::DeserializeOwned;

use super::course::{self, folders, read_course, slug_of};
use super::html::{self, Names};
use super::lesson::{Lesson, LessonError, PAGES, Script};
use super::manifest::{FORMATS, Glossary, Manifest, PANELS, first_line, line_at};
use super::pace::{Reading, wrong_minutes};
use super::parcel::Parcel;
use super::parts::first_markup;

/// The glossary of Raft Lab.
const GLOSSARY: &str = include_str!("../../../lessons/glossary.toml");

/// A lesson whose text is not rendered yet, because that requires the names of all lessons.
struct Draft {
    lesson: Lesson,
    prose: String,
    prose_file: String,
    /// Line of the manifest with the duration.
    minutes_line: usize,
}

impl Draft {
    /// Renders its text.
    fn render(self, names: &Names<'_>, errors: &mut Vec<LessonError>) -> (Lesson, Reading) {
        let Draft { mut lesson, prose, prose_file, .. } = self;
        let rendered = html::render(&prose, &prose_file, &lesson, names);
        errors.extend(rendered.errors);
        lesson.slips.extend(rendered.slips);
        if lesson.format > 1 {
            errors.append(&mut lesson.slips);
        }
        lesson.advice = rendered.advice;
        lesson.body = rendered.html;
        lesson.blocks = rendered.blocks;
        lesson.files = rendered.files;
        lesson.files.sort();
        lesson.files.dedup();
        (lesson, rendered.reading)
    }
}

/// Reads all lessons in `dir`, in order.
///
/// # Errors
/// All errors of all lessons, sorted by file and line.
pub fn load_all(dir: &Path) -> Result<Vec<Lesson>, Vec<LessonError>> {
    let mut errors = Vec::new();
    let glossary = read_glossary(dir, &mut errors);
    let course_file = dir.join(course::FILE);
    let (course_text, course) = read_course(dir, &mut errors);
    let mut drafts: Vec<Draft> = folders(dir, &course_text, &course, &mut errors)
        .into_iter()
        .zip(1..)
        .filter_map(|(folder, number)| read_draft(number, &folder, &mut errors))
        .collect();
    link_neighbours(&mut drafts, &mut errors);
    let slugs: BTreeSet<String> = drafts.iter().map(|draft| draft.lesson.data.id.clone()).collect();
    let names = Names { glossary: &glossary.terms, slugs: &slugs, parcel: None };
    let mut lessons = Vec::new();
    for draft in drafts {
        let minutes_line = draft.minutes_line;
        let (mut lesson, reading) = draft.render(&names, &mut errors);
        if let Some(wrong) = wrong_minutes(&lesson.data, reading, &course) {
            lesson.advice.push(LessonError::new(&lesson.manifest_file, minutes_line, wrong));
        }
        let part = course.parts.iter().find(|part| *part.first.get_ref() == lesson.data.id);
        lesson.part = part.map(|part| part.title.clone());
        lessons.push(lesson);
    }
    for part in &course.parts {
        let first = part.first.get_ref();
        if !slugs.contains(first) {
            let line = line_at(&course_text, part.first.span().start);
            let message = format!("the part {} begins with no lesson: {first}", part.title);
            errors.push(LessonError::new(&course_file.display().to_string(), line, message));
        }
    }
    errors.sort();
    errors.dedup();
    if errors.is_empty() { Ok(lessons) } else { Err(errors) }
}

/// Glossary terms and their meanings, in alphabetical order.
///
/// # Errors
/// The file cannot be read, or is invalid.
pub fn load_glossary(dir: &Path) -> Result<Vec<(String, String)>, Vec<LessonError>> {
    let mut errors = Vec::new();
    let glossary = read_glossary(dir, &mut errors);
    if errors.is_empty() { Ok(glossary.terms.into_iter().collect()) } else { Err(errors) }
}

/// Reads `glossary.toml`, if the course has one, and adds the terms of Raft Lab.
pub(super) fn read_glossary(dir: &Path, errors: &mut Vec<LessonError>) -> Glossary {
    with_usual_terms(read_optional_table(&dir.join("glossary.toml"), errors).1)
}

fn with_usual_terms(own: Glossary) -> Glossary {
    #[allow(clippy::expect_used, reason = "the file is a part of the program, and tested")]
    let mut all: Glossary = toml::from_str(GLOSSARY).expect("the glossary of Raft Lab is valid");
    all.terms.extend(own.terms);
    all
}

/// Reads a lesson that was handed on. Its minutes are not checked: they depend on its course.
pub(super) fn load_parcel(parcel: &Parcel) -> Result<Lesson, Vec<LessonError>> {
    let (file, text) = ("lesson.toml", &parcel.manifest);
    let manifest: Manifest = parse_table(file, text)?;
    let mut errors = Vec::new();
    let reader = ManifestReader { text, file, errors: &mut errors, slips: Vec::new() };
    let mut lesson = reader.lesson(1, &format!("01-{}", manifest.id.get_ref()), &manifest);
    lesson.set_versions(Vec::new());
    let glossary = with_usual_terms(Glossary { terms: parcel.terms.clone() });
    let names = Names { glossary: &glossary.terms, slugs: &BTreeSet::new(), parcel: Some(parcel) };
    let (prose, prose_file) = (parcel.text.clone(), "en.md".to_owned());
    let (lesson, _) =
        Draft { lesson, prose, prose_file, minutes_line: 1 }.render(&names, &mut errors);
    errors.sort();
    errors.dedup();
    if errors.is_empty() { Ok(lesson) } else { Err(errors) }
}

/// Parses the text of a TOML file.
pub(super) fn parse_table<Table: DeserializeOwned>(
    file: &str,
    text: &str,
) -> Result<Table, Vec<LessonError>> {
    toml::from_str(text).map_err(|error| vec![toml_error(file, text, &error)])
}

pub(super) fn read_text(path: &Path, errors: &mut Vec<LessonError>) -> Option<String> {
    match fs::read(path).and_then(crate::input::decode) {
        Ok(text) => Some(text.replace("\r\n", "\n")),
        Err(error) => {
            errors.push(LessonError::new(&path.display().to_string(), 1, error.to_string()));
            None
        }
    }
}

/// Reads a TOML file, and returns its text as well. Without the file, everything is empty.
pub(super) fn read_optional_table<Table>(
    path: &Path,
    errors: &mut Vec<LessonError>,
) -> (String, Table)
where
    Table: Default + DeserializeOwned,
{
    if !path.exists() {
        return Default::default();
    }
    let Some(text) = read_text(path, errors) else { return Default::default() };
    let table = toml::from_str(&text).unwrap_or_else(|error| {
        errors.push(toml_error(&path.display().to_string(), &text, &error));
        Table::default()
    });
    (text, table)
}

fn toml_error(file: &str, text: &str, error: &toml::de::Error) -> LessonError {
    let line = error.span().map_or(1, |span| line_at(text, span.start));
    LessonError::new(file, line, error.message())
}

pub(super) fn folder_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn read_draft(number: u32, folder: &Path, errors: &mut Vec<LessonError>) -> Option<Draft> {
    let path = folder.join("lesson.toml");
    let text = read_text(&path, errors)?;
    let prose_path = folder.join("en.md");
    let prose = read_text(&prose_path, errors)?;
    let file = path.display().to_string();
    match toml::from_str::<Manifest>(&text) {
        Ok(manifest) => {
            let reader = ManifestReader { text: &text, file: &file, errors, slips: Vec::new() };
            let mut lesson = reader.lesson(number, &folder_name(folder), &manifest);
            lesson.set_versions(super::versions::read(folder, errors));
            let minutes_line = line_at(&text, manifest.minutes.span().start);
            let prose_file = prose_path.display().to_string();
            Some(Draft { lesson, prose, prose_file, minutes_line })
        }
        Err(error) => {
            errors.push(toml_error(&file, &text, &error));
            None
        }
    }
}

/// Converts a manifest into a lesson, and collects errors.
struct ManifestReader<'a> {
    text: &'a str,
    file: &'a str,
    errors: &'a mut Vec<LessonError>,
    slips: Vec<LessonError>,
}

impl ManifestReader<'_> {
    fn lesson(mut self, number: u32, folder: &str, manifest: &Manifest) -> Lesson {
        self.check_head(folder, manifest);
        self.check_goals(manifest);
        self.check_choices(manifest);
        self.check_solutions(manifest);
        let solutions: Vec<Script> =
            manifest.solutions.iter().map(|solution| self.script(&solution.script)).collect();
        let data = LessonData {
            id: manifest.id.get_ref().clone(),
            number,
            title: manifest.title.get_ref().clone(),
            summary: manifest.summary.get_ref().clone(),
            minutes: *manifest.minutes.get_ref(),
            nodes: *manifest.cluster.nodes.get_ref(),
            seed: manifest.cluster.seed,
            edition: match manifest.format.get_ref() {
                1 | 2 => Edition::First,
                _ => Edition::Second,
            },
            etcd: match manifest.format.get_ref() {
                1 => Release::V3_5_1,
                _ => Release::NEWEST,
            },
            setup: manifest.setup.as_ref().map_or_else(String::new, |text| text.get_ref().clone()),
            goals: goals::data(manifest),
            predictions: choices(manifest),
            solution: solutions.first().map(|script| lines(&script.text)).unwrap_or_default(),
            panels: manifest.panels.iter().map(|panel| panel.get_ref().clone()).collect(),
            view: manifest.view,
            simple: manifest.simple,
            covered: manifest.covered,
            scored: manifest.scored,
            commands: manifest.commands.iter().map(|word| word.get_ref().clone()).collect(),
            versions: Default::default(),
            earlier: Vec::new(),
            previous: None,
            next: None,
        };
        Lesson {
            data,
            kept: Vec::new(),
            folder: folder.to_owned(),
            time_limit_seconds: *manifest.time_limit_seconds.get_ref(),
            setup: self.optional_script(manifest.setup.as_ref()),
            picture: self.optional_script(manifest.picture.as_ref()),
            sources: manifest.goals.iter().map(|goal| self.source(goal)).collect(),
            causes: manifest.causes.clone(),
            predicted: manifest.predictions.len(),
            solutions,
            blocks: Vec::new(),
            manifest_file: self.file.to_owned(),
            part: None,
            format: *manifest.format.get_ref(),
            slips: self.slips,
            advice: Vec::new(),
            body: String::new(),
            files: Vec::new(),
        }
    }

    fn optional_script(&self, text: Option<&toml::Spanned<String>>) -> Script {
        text.map_or_else(
            || Script { file: self.file.to_owned(), first_line: 1, text: String::new() },
            |text| self.script(text),
        )
    }

    fn script(&self, text: &toml::Spanned<String>) -> Script {
        Script {
            text: text.get_ref().clone(),
            file: self.file.to_owned(),
            first_line: first_line(self.text, text.span()),
        }
    }

    fn error(&mut self, byte: usize, message: impl Into<String>) {
        self.errors.push(LessonError::new(self.file, line_at(self.text, byte), message));
    }

    fn slip(&mut self, byte: usize, message: String) {
        self.slips.push(LessonError::new(self.file, line_at(self.text, byte), message));
    }

    fn check_head(&mut self, folder: &str, manifest: &Manifest) {
        if !FORMATS.contains(manifest.format.get_ref()) {
            self.error(manifest.format.span().start, "the format is 3; older lessons have 1 or 2");
        }
        let slug = slug_of(folder);
        if manifest.id.get_ref() != slug {
            let message = format!("the id is the folder's name without its number: {slug}");
            self.error(manifest.id.span().start, message);
        }
        if slug.chars().any(|c| !c.is_ascii_lowercase() && !c.is_ascii_digit() && c != '-') {
            self.error(manifest.id.span().start, "an id has small letters, digits and hyphens");
        }
        if PAGES.contains(&slug) {
            let message = format!("the site already has a page {slug}.html: rename the lesson");
            self.error(manifest.id.span().start, message);
        }
        for (text, name) in [(&manifest.title, "title"), (&manifest.summary, "summary")] {
            if text.get_ref().trim().is_empty() {
                self.error(text.span().start, format!("the {name} is empty"));
            }
            self.check_markup(text.span().start, text.get_ref());
        }
        if !(1..=7).contains(manifest.cluster.nodes.get_ref()) {
            self.error(manifest.cluster.nodes.span().start, "a cluster has 1 to 7 nodes");
        }
        if !(1..=60).contains(manifest.minutes.get_ref()) {
            self.error(manifest.minutes.span().start, "a lesson takes 1 to 60 minutes");
        }
        if !(1..=3600).contains(manifest.time_limit_seconds.get_ref()) {
            self.error(manifest.time_limit_seconds.span().start, "the limit is 1 to 3600 seconds");
        }
        for panel in &manifest.panels {
            if !PANELS.contains(&panel.get_ref().as_str()) {
                let message = format!("no such panel; there are {}", PANELS.join(", "));
                self.error(panel.span().start, message);
            }
        }
        for word in &manifest.commands {
            if let Some(message) = unknown_command(word.get_ref()) {
                self.slip(word.span().start, format!("`commands`: {message}"));
            }
        }
    }

    /// Checks predictions and questions, which share their IDs.
    fn check_choices(&mut self, manifest: &Manifest) {
        let mut seen = BTreeSet::new();
        let predictions = manifest.predictions.iter().map(|table| ("prediction", table));
        let questions = manifest.questions.iter().map(|table| ("question", table));
        for (what, table) in predictions.chain(questions) {
            let (start, choice) = (table.span().start, table.get_ref());
            if !seen.insert(choice.id.get_ref()) {
                let message = format!("another prediction or question has the id of this {what}");
                self.error(choice.id.span().start, message);
            }
            let is_goal =
                |id: &toml::Spanned<String>| manifest.goals.iter().any(|it| it.get_ref().id == *id);
            if let Some(id) = choice.settled_by.as_ref().filter(|id| !is_goal(id)) {
                self.error(id.span().start, format!("there is no goal {}", id.get_ref()));
            }
            if choice.options.len() < 2 {
                self.error(start, format!("a {what} has at least two options"));
            }
            let answer = *choice.answer.get_ref() as usize;
            if answer == 0 || answer > choice.options.len() {
                let most = choice.options.len();
                let message = format!("the answer is the number of an option, 1 to {most}");
                self.error(choice.answer.span().start, message);
            }
            for text in choice.options.iter().chain([&choice.question, &choice.because]) {
                self.check_text(start, text);
            }
        }
    }

    fn check_solutions(&mut self, manifest: &Manifest) {
        let mut texts: Vec<Vec<String>> =
            manifest.solutions.iter().map(|solution| lines(solution.script.get_ref())).collect();
        texts.sort();
        texts.dedup();
        let needed = if manifest.open_ended { 2 } else { 1 };
        if texts.len() < needed {
            let message = match needed {
                1 => "a lesson has a solution",
                _ => "an open-ended lesson has two different solutions",
            };
            self.error(manifest.id.span().start, message);
        }
        // `check` tries each goal's part in its cluster, with that goal's commands.
        let has_own = manifest.goals.iter().any(|goal| !goal.get_ref().commands.is_empty());
        if manifest.commands.is_empty() || has_own {
            return;
        }
        for solution in &manifest.solutions {
            let first = first_line(self.text, solution.script.span());
            for (at, line) in solution.script.get_ref().lines().enumerate() {
                let word = line.split_whitespace().next().unwrap_or("#");
                let allowed = manifest.commands.iter().any(|allowed| allowed.get_ref() == word);
                if !allowed && !word.starts_with('#') {
                    let message = format!("the lesson's commands do not allow {word}");
                    self.errors.push(LessonError::new(self.file, first + at, message));
                }
            }
        }
    }

    /// Checks a text of the manifest, which can contain backticks and no other mark-up.
    fn check_text(&mut self, byte: usize, text: &str) {
        if text.trim().is_empty() {
            self.error(byte, "a text is empty");
        }
        if !text.matches('`').count().is_multiple_of(2) {
            self.error(byte, format!("a backtick is not closed in: {text}"));
        }
        self.check_markup(byte, text);
    }

    fn check_markup(&mut self, byte: usize, text: &str) {
        if let Some(markup) = first_markup(text) {
            let message = format!(
                "`{markup}` would be shown as typed: texts in lesson.toml can have code in backticks, \
                 but no other mark-up"
            );
            self.slip(byte, message);
        }
    }
}

/// The predictions, followed by the questions.
fn choices(manifest: &Manifest) -> Vec<PredictionData> {
    let prediction = |prediction: &toml::Spanned<super::manifest::PredictionTable>| {
        let prediction = prediction.get_ref();
        PredictionData {
            id: prediction.id.get_ref().clone(),
            question: prediction.question.trim().to_owned(),
            options: prediction.options.clone(),
            answer: prediction.answer.get_ref().saturating_sub(1),
            because: prediction.because.trim().to_owned(),
            settled_by: prediction
                .settled_by
                .as_ref()
                .map(|it| it.get_ref().clone())
                .unwrap_or_default(),
        }
    };
    manifest.predictions.iter().chain(&manifest.questions).map(prediction).collect()
}

/// Lines of a script without blank ones; a here-document stays with its line. `check` reports
/// invalid scripts.
pub(super) fn lines(script: &str) -> Vec<String> {
    let lines = parse_script(script).unwrap_or_default();
    lines.iter().filter(|line| !matches!(line.command, Command::Blank)).map(Line::text).collect()
}

/// Says why no line can begin with this word.
fn unknown_command(word: &str) -> Option<String> {
    let known = script::complete("", 0);
    if known.iter().any(|known| known == word) {
        return None;
    }
    match script::parse_line(word) {
        // A filter or another tool of the shell.
        Ok(Line { command: Command::Shell(_), .. }) => None,
        Ok(_) => Some(format!("no line can begin with `{word}`")),
        Err(error) => Some(error.message),
    }
}

fn link_neighbours(drafts: &mut [Draft], errors: &mut Vec<LessonError>) {
    let links: Vec<LessonLink> = drafts
        .iter()
        .map(|Draft { lesson, .. }| LessonLink {
            id: lesson.data.id.clone(),
            title: lesson.data.title.clone(),
        })
        .collect();
    for (at, Draft { lesson, .. }) in drafts.iter_mut().enumerate() {
        if links.iter().take(at).any(|earlier| earlier.id == lesson.data.id) {
            let message = format!("another lesson has the id {}", lesson.data.id);
            errors.push(LessonError::new(&lesson.manifest_file, 1, message));
        }
        lesson.data.previous = at.checked_sub(1).and_then(|before| links.get(before)).cloned();
        lesson.data.next = links.get(at + 1).cloned();
    }
}
