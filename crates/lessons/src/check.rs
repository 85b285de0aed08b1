//! Runs lessons without a page: checks that their claims are true, that no goal is reached at the
//! start, and that each solution reaches all goals.
//!
//! It uses the same sessions as the page.

mod ways;

use std::fs;
use std::io::{self, Write};
use std::path::Path;

use lab_core::explain::view::TerminalEntry;
use lab_core::lesson::{GoalData, GoalKind};
use lab_core::session::{Given, Opening, Progress, Session};
use script::{Command, Line, ScriptError, parse_script, predicate};

pub use self::ways::check_incident;
use super::examples::{Examples, load_examples};
use super::lesson::{Block, GoalSource, Lesson, LessonError, Script};
use super::load::load_all;

/// Maximum virtual time for an `assert` or `lab` block.
const BLOCK_MICROS_MAX: u64 = 600_000_000;
/// Number of events between checks of the time limit.
const EVENTS_AT_ONCE: u32 = 1_000;
/// Minimum number of questions in a lesson's final check.
const QUESTIONS_LEAST: usize = 2;

/// Runs a lesson, and returns all errors.
pub fn check(lesson: &Lesson) -> Vec<LessonError> {
    let mut errors = predicate_errors(lesson);
    if !errors.is_empty() {
        return errors;
    }
    errors.extend(super::versions::changed_questions(lesson));
    match open(lesson) {
        Ok(start) => {
            check_start(lesson, &start, &mut errors);
            errors.extend(check_picture(lesson).err());
            for solution in &lesson.solutions {
                check_solution(lesson, &start, solution, &mut errors);
            }
            ways::check_ways(lesson, &start, &mut errors);
            check_blocks(&lesson.blocks, &start, &mut errors);
        }
        Err(error) => errors.push(error),
    }
    errors
}

/// Returns what a lesson lacks without being invalid.
pub fn warnings(lesson: &Lesson) -> Vec<LessonError> {
    let warning = |slip: &LessonError| {
        LessonError::new(&slip.file, slip.line, format!("warning: {}", slip.message))
    };
    let mut found: Vec<LessonError> =
        lesson.slips.iter().chain(&lesson.advice).map(warning).collect();
    let questions = lesson.data.predictions.len() - lesson.predicted;
    if questions < QUESTIONS_LEAST {
        let message = format!(
            "warning: a good lesson has {QUESTIONS_LEAST} `[[questions]]` after its goals, placed \
             by `check ID`; this one has {questions}"
        );
        found.push(LessonError::new(&lesson.manifest_file, 1, message));
    }
    found.extend(unread_texts(lesson));
    found.extend(ways::weak_problems(lesson));
    found.extend(super::versions::lost_goals(lesson));
    found
}

/// Texts in the lesson's folder that no page shows, such as translations.
fn unread_texts(lesson: &Lesson) -> Vec<LessonError> {
    let folder = Path::new(&lesson.manifest_file).parent();
    let entries = folder.and_then(|folder| fs::read_dir(folder).ok()).into_iter().flatten();
    let mut found: Vec<LessonError> = entries
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| path.extension().is_some_and(|it| it == "md") && !path.ends_with("en.md"))
        .map(|path| {
            let message = "warning: the page does not show this file: a lesson's text is in en.md";
            LessonError::new(&path.display().to_string(), 1, message)
        })
        .collect();
    found.sort();
    found
}

/// Runs several lessons, and returns all errors.
pub fn check_all(lessons: &[Lesson]) -> Vec<LessonError> {
    lessons.iter().flat_map(check).collect()
}

/// `lab lessons check`: reads all lessons in `dir`, runs those in `names` (by ID, folder or number;
/// all if empty) and prints the results. Returns whether there were no errors.
///
/// # Errors
/// `out` cannot be written to.
pub fn check_command(dir: &Path, names: &[String], out: &mut dyn Write) -> io::Result<bool> {
    let lessons = match load_all(dir) {
        Ok(lessons) => lessons,
        Err(errors) => {
            tell(&errors, out)?;
            return Ok(false);
        }
    };
    let mut proven = true;
    if names.is_empty() && dir.join("examples.toml").exists() {
        match load_examples(dir) {
            Ok(examples) => proven &= tell_examples(&examples, out)?,
            Err(errors) => {
                tell(&errors, out)?;
                proven = false;
            }
        }
    }
    for name in names {
        if !lessons.iter().any(|lesson| is_named(lesson, name)) {
            writeln!(out, "{}: there is no lesson {name}; name none to check all", dir.display())?;
            proven = false;
        }
    }
    for lesson in &lessons {
        if !names.is_empty() && !names.iter().any(|name| is_named(lesson, name)) {
            continue;
        }
        let errors = check(lesson);
        tell(&errors, out)?;
        tell(&warnings(lesson), out)?;
        if errors.is_empty() {
            writeln!(out, "{}: {}", lesson.folder, what_was_proven(lesson))?;
        }
        proven &= errors.is_empty();
    }
    Ok(proven)
}

/// Runs the examples of the sandbox and the glossary. Returns whether there were no errors.
fn tell_examples(examples: &Examples, out: &mut dyn Write) -> io::Result<bool> {
    let errors: Vec<LessonError> = examples.scripts().filter_map(check_example).collect();
    tell(&errors, out)?;
    let count = examples.scripts().count();
    if errors.is_empty() && count > 0 {
        writeln!(out, "examples.toml: {count} examples")?;
    }
    Ok(errors.is_empty())
}

fn check_example(script: &Script) -> Option<LessonError> {
    let opening = Opening { interactive: false, ..Opening::sandbox() };
    match Session::new(opening) {
        Ok(mut session) => check_script(script, &mut session).err(),
        Err(error) => Some(script_error(script, &error)),
    }
}

fn is_named(lesson: &Lesson, name: &str) -> bool {
    let name = name.trim_end_matches('/').rsplit('/').next().unwrap_or(name);
    name == lesson.data.id || name == lesson.folder || name.parse() == Ok(lesson.data.number)
}

fn tell(errors: &[LessonError], out: &mut dyn Write) -> io::Result<()> {
    errors.iter().try_for_each(|error| writeln!(out, "{error}"))
}

fn what_was_proven(lesson: &Lesson) -> String {
    let claims = lesson.blocks.iter().filter(|block| matches!(block, Block::Claim(_))).count();
    let count = |number: usize, one: &str| match number {
        1 => format!("1 {one}"),
        _ => format!("{number} {one}s"),
    };
    let wrong = lesson.sources.iter().map(|source| source.wrong.len()).sum();
    let wrong = if wrong == 0 { String::new() } else { format!(", {}", count(wrong, "wrong way")) };
    format!(
        "{}, {}, {}, {}, {}{wrong}",
        count(lesson.data.goals.len(), "goal"),
        count(lesson.data.predictions.len() - lesson.predicted, "question"),
        count(lesson.solutions.len(), "solution"),
        count(claims, "claim"),
        count(lesson.blocks.len() - claims, "listing"),
    )
}

/// Converts an error in a script to its position in the file.
fn script_error(script: &Script, error: &ScriptError) -> LessonError {
    at_line(script, error.line, format!("column {}: {}", error.column, error.message))
}

/// `line` counts from 1 within the script.
fn at_line(script: &Script, line: u32, message: impl Into<String>) -> LessonError {
    let line = script.first_line + (line as usize).saturating_sub(1);
    LessonError::new(&script.file, line, message)
}

fn predicate_errors(lesson: &Lesson) -> Vec<LessonError> {
    let goals = lesson.data.goals.iter().zip(&lesson.sources);
    let error = |(goal, source): (&GoalData, &GoalSource)| {
        let is_needed =
            !goal.predicate.is_empty() || goal.actions.iter().all(|it| it.done.is_empty());
        let error = predicate::parse(&goal.predicate).err().filter(|_| is_needed)?;
        let line = source.line + (error.line as usize).saturating_sub(1);
        let message = format!("the goal {}: {}", goal.id, error.message);
        Some(LessonError::new(&lesson.manifest_file, line, message))
    };
    goals.filter_map(error).collect()
}

/// Opens the lesson as the reader finds it.
fn open(lesson: &Lesson) -> Result<Session, LessonError> {
    let opening = Opening { interactive: false, commands: Vec::new(), ..lesson.data.opening() };
    let session = Session::new(opening).map_err(|error| script_error(&lesson.setup, &error))?;
    match session.terminal().iter().find(|entry| entry.exit != Some(0)) {
        Some(entry) => {
            let line = lesson.setup.text.lines().position(|line| line == entry.source);
            let line = u32::try_from(line.unwrap_or(0) + 1).unwrap_or(1);
            Err(at_line(&lesson.setup, line, failure(entry)))
        }
        None => Ok(session),
    }
}

/// Checks that the lines that lead to the shared picture can be run.
fn check_picture(lesson: &Lesson) -> Result<(), LessonError> {
    let setup = format!("{}\n{}", lesson.data.setup, lesson.picture.text);
    let opening = Opening { setup, goals: Vec::new(), ..lesson.data.opening() };
    let session = Session::new(opening).map(drop);
    session.map_err(|error| after(&lesson.data.setup, &lesson.picture, error))
}

/// An error in a script that was run after the set-up, as one text.
fn after(setup: &str, script: &Script, mut error: ScriptError) -> LessonError {
    let before = setup.lines().count() + 1;
    error.line = error.line.saturating_sub(u32::try_from(before).unwrap_or(0)).max(1);
    script_error(script, &error)
}

fn check_start(lesson: &Lesson, start: &Session, errors: &mut Vec<LessonError>) {
    let goals = lesson.data.goals.iter().zip(&lesson.sources).filter(|(it, _)| it.start.is_empty());
    for ((goal, GoalSource { line, .. }), view) in goals.zip(start.goals()) {
        let message = match (goal.kind, view.reached) {
            (GoalKind::Reach, true) => "is reached before the learner has done anything",
            (GoalKind::Keep, false) => "is broken before the learner has done anything",
            (GoalKind::Reach, false) | (GoalKind::Keep, true) => continue,
        };
        let message = format!("the goal {} {message}", goal.id);
        errors.push(LessonError::new(&lesson.manifest_file, *line, message));
    }
}

fn check_solution(
    lesson: &Lesson,
    start: &Session,
    solution: &Script,
    errors: &mut Vec<LessonError>,
) {
    let mut session = start.clone();
    let limit = session.now_micros() + lesson.time_limit_seconds * 1_000_000;
    match parse_script(&solution.text) {
        Err(error) => return errors.push(script_error(solution, &error)),
        Ok(_) if session.goals().is_empty() => return,
        Ok(lines) => {
            let guided = lesson.data.guided_solution(&super::load::lines(&solution.text));
            let mut guided = guided.iter().peekable();
            // Parts start with their comments, so each is taken whole or not at all.
            for line in lines.into_iter().filter(|line| guided.next_if_eq(&&line.text()).is_some())
            {
                if let Err(message) = run(&mut session, &line, limit) {
                    return errors.push(at_line(solution, line.line_number, message));
                }
            }
        }
    }
    for (goal, view) in
        lesson.data.goals.iter().filter(|it| it.start.is_empty()).zip(session.goals())
    {
        let message = match (goal.kind, view.reached) {
            (GoalKind::Reach, false) => "is not reached by this solution",
            (GoalKind::Keep, false) => "is broken by this solution",
            (GoalKind::Reach | GoalKind::Keep, true) => continue,
        };
        let note = session.coaching(&goal.id).and_then(|coaching| coaching.note);
        let why = note
            .filter(|_| !goal.actions.is_empty())
            .map(|it| format!(": {it}"))
            .unwrap_or_default();
        errors.push(at_line(solution, 1, format!("the goal {} {message}{why}", goal.id)));
    }
}

/// Runs one line to its end. Only an `etcdctl` command may fail, because that is often the point.
fn run(session: &mut Session, line: &Line, limit_micros: u64) -> Result<(), String> {
    let shown = session.terminal().len();
    session.submit(vec![line.clone()], Given::AsText);
    loop {
        let progress = session.advance_while_busy(EVENTS_AT_ONCE);
        if let Some(violation) = session.stage().violation {
            return Err(format!("`{}` broke a safety property: {violation}", line.source));
        }
        match progress {
            Progress::Reached => break,
            Progress::Stopped => return Err(format!("`{}` does not end", line.source)),
            Progress::Pending if session.now_micros() > limit_micros => {
                return Err(format!("`{}` is beyond the time limit", line.source));
            }
            Progress::Pending => {}
        }
    }
    if session.now_micros() > limit_micros {
        return Err(format!("`{}` is beyond the time limit", line.source));
    }
    if matches!(line.command, Command::Etcdctl(_) | Command::Shell(_)) {
        return Ok(());
    }
    match session.terminal().iter().skip(shown).find(|entry| entry.exit != Some(0)) {
        Some(entry) => Err(failure(entry)),
        None => Ok(()),
    }
}

fn failure(entry: &TerminalEntry) -> String {
    let said = entry.stderr.trim_end();
    let said = said.strip_prefix("error: ").unwrap_or(said);
    match said {
        "" => format!("`{}` failed", entry.source),
        said => format!("`{}`: {said}", entry.source),
    }
}

fn check_blocks(blocks: &[Block], start: &Session, errors: &mut Vec<LessonError>) {
    let mut listing = start.clone();
    for block in blocks {
        let checked = match block {
            Block::Claim(script) => check_script(script, &mut start.clone()),
            Block::Listing { transcript, continued } => {
                if !continued {
                    listing = start.clone();
                }
                check_listing(transcript, &mut listing)
            }
        };
        errors.extend(checked.err());
    }
}

fn check_script(script: &Script, session: &mut Session) -> Result<(), LessonError> {
    let limit = session.now_micros() + BLOCK_MICROS_MAX;
    let lines = parse_script(&script.text).map_err(|error| script_error(script, &error))?;
    for line in lines {
        run(session, &line, limit).map_err(|message| at_line(script, line.line_number, message))?;
    }
    Ok(())
}

/// Runs the lines after each `$ `, and compares their output with the lines below.
fn check_listing(transcript: &Script, session: &mut Session) -> Result<(), LessonError> {
    if !transcript.text.lines().any(|line| line.starts_with("$ ")) {
        return check_script(transcript, session);
    }
    let limit = session.now_micros() + BLOCK_MICROS_MAX;
    for (first, typed, expected) in typed_lines(&transcript.text) {
        let lines = parse_script(typed)
            .map_err(|error| script_error(transcript, &ScriptError { line: first, ..error }))?;
        let shown = session.terminal().len();
        for line in lines {
            run(session, &line, limit).map_err(|message| at_line(transcript, first, message))?;
        }
        let printed: String =
            session.terminal().iter().skip(shown).map(|entry| printed(entry)).collect();
        if printed.trim_end() != expected.trim_end() {
            let message = format!("`{typed}` prints:\n{}", printed.trim_end());
            return Err(at_line(transcript, first, message));
        }
    }
    Ok(())
}

/// Commands of a transcript, with their line numbers and expected output.
fn typed_lines(transcript: &str) -> Vec<(u32, &str, String)> {
    let mut typed: Vec<(u32, &str, String)> = Vec::new();
    for (number, line) in (1..).zip(transcript.lines()) {
        if let Some(command) = line.strip_prefix("$ ") {
            typed.push((number, command, String::new()));
        } else if let Some((_, _, expected)) = typed.last_mut() {
            expected.push_str(line);
            expected.push('\n');
        }
    }
    typed
}

/// Output of a line, as `lab run` prints it.
fn printed(entry: &TerminalEntry) -> String {
    let mut text = format!("{}{}", entry.stdout, entry.stderr);
    match entry.exit {
        Some(0) | None => {}
        Some(exit) => text.push_str(&format!("[exit {exit}]\n")),
    }
    text.push_str(&entry.jobs);
    text
}
