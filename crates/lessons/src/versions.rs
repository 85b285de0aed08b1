//! Earlier versions of a lesson, by which old homework is judged.
//!
//! A version is all that decides whether a run reaches a goal. Its name is a hash of that, so authors
//! can't forget to change it. `lab lessons keep` adds today's version to the lesson's `versions.json`.

use std::path::{Path, PathBuf};
use std::{fs, io};

use lab_core::lesson::{
    ActionData, Diagnosis, GoalData, GoalKind, LessonData, MissData, Release, Versions,
};
use serde::{Deserialize, Serialize};

use super::lesson::{Lesson, LessonError};

const FILE: &str = "versions.json";

/// An entry of the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Kept {
    version: String,
    rules: Rules,
    /// Readers' answers are stored as numbers, so these must keep their meaning.
    questions: Vec<Question>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Rules {
    nodes: u8,
    seed: u64,
    etcd: Release,
    setup: String,
    commands: Vec<String>,
    goals: Vec<Goal>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Goal {
    id: String,
    kind: GoalKind,
    predicate: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    start: String,
    /// The predicates of its actions.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    actions: Vec<String>,
    /// The predicates that lose it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    lost: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    commands: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    diagnosis: Option<Diagnosis>,
}

impl Goal {
    fn of(goal: &GoalData) -> Goal {
        let GoalData { id, kind, predicate, start, commands, diagnosis, .. } = goal.clone();
        let actions = goal.actions.iter().map(|action| action.done.clone()).collect();
        let lost = goal.misses.iter().filter(|it| it.lost).map(|it| it.when.clone()).collect();
        Goal { id, kind, predicate, start, actions, lost, commands, diagnosis }
    }

    /// The goal without its texts.
    fn data(self) -> GoalData {
        let Goal { id, kind, predicate, start, actions, lost, commands, diagnosis } = self;
        let actions = actions.into_iter().map(|done| ActionData { done, ..Default::default() });
        let misses =
            lost.into_iter().map(|when| MissData { when, text: String::new(), lost: true });
        let (actions, misses) = (actions.collect(), misses.collect());
        GoalData {
            id,
            kind,
            predicate,
            start,
            actions,
            misses,
            commands,
            diagnosis,
            ..Default::default()
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Question {
    id: String,
    options: Vec<String>,
    answer: u32,
}

impl Kept {
    fn of(lesson: &LessonData) -> Kept {
        let LessonData { nodes, seed, etcd, .. } = *lesson;
        let (setup, commands) = (lesson.setup.clone(), lesson.commands.clone());
        let rules = Rules {
            nodes,
            seed,
            etcd,
            setup,
            commands,
            goals: lesson.goals.iter().map(Goal::of).collect(),
        };
        let questions = lesson.predictions.iter().cloned();
        let questions =
            questions.map(|it| Question { id: it.id, options: it.options, answer: it.answer });
        let version =
            format!("{:016x}", fingerprint(&serde_json::to_vec(&rules).unwrap_or_default()));
        Kept { version, rules, questions: questions.collect() }
    }

    /// The lesson as it was, as far as marking needs it.
    fn lesson(&self, today: &LessonData) -> LessonData {
        let Rules { nodes, seed, etcd, setup, commands, goals } = self.rules.clone();
        let goals = goals.into_iter().map(Goal::data).collect();
        let versions = Versions { current: self.version.clone(), ..today.versions.clone() };
        LessonData {
            nodes,
            seed,
            etcd,
            setup,
            commands,
            goals,
            versions,
            earlier: Vec::new(),
            ..today.clone()
        }
    }
}

/// FNV-1a hash, which is the same on every machine and in every release.
pub fn fingerprint(data: &[u8]) -> u64 {
    data.iter().fold(0xcbf2_9ce4_8422_2325, |hash, &byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

/// Reads the versions in a lesson's folder. Without the file, there are none.
pub(super) fn read(folder: &Path, errors: &mut Vec<LessonError>) -> Vec<Kept> {
    let path = folder.join(FILE);
    let text = path.exists().then(|| super::load::read_text(&path, errors)).flatten();
    let Some(text) = text else { return Vec::new() };
    serde_json::from_str(&text).unwrap_or_else(|error| {
        let message = format!("only `lab lessons keep` should write this file: {error}");
        errors.push(LessonError::new(&path.display().to_string(), error.line(), message));
        Vec::new()
    })
}

impl Lesson {
    /// Names today's version, and adds the earlier ones.
    pub(super) fn set_versions(&mut self, kept: Vec<Kept>) {
        let today = Kept::of(&self.data);
        // A kept version keeps its name, even if a later release would hash it differently.
        let same = kept.iter().find(|it| it.rules == today.rules);
        let current = same.unwrap_or(&today).version.clone();
        let first = kept.first().map_or(&current, |it| &it.version).clone();
        self.data.versions = Versions { current, first };
        let earlier = kept.iter().filter(|it| it.rules != today.rules);
        self.data.earlier = earlier.map(|it| it.lesson(&self.data)).collect();
        self.kept = kept;
    }

    /// Adds today's version to the lesson's file of versions. Returns that file, unless it had this
    /// version already.
    ///
    /// # Errors
    /// The file can't be written.
    pub fn keep_version(&self) -> io::Result<Option<PathBuf>> {
        let today = Kept { version: self.data.versions.current.clone(), ..Kept::of(&self.data) };
        if self.kept.contains(&today) {
            return Ok(None);
        }
        let path = Path::new(&self.manifest_file).with_file_name(FILE);
        let text = serde_json::to_string_pretty(&[&self.kept[..], &[today]].concat())?;
        // The earlier versions exist nowhere else, so a failed write must leave them.
        let draft = path.with_extension("json.part");
        fs::write(&draft, text + "\n")?;
        fs::rename(draft, &path).map(|()| Some(path))
    }
}

/// An error for each question whose stored answers would mean something else today.
pub(super) fn changed_questions(lesson: &Lesson) -> Vec<LessonError> {
    let changed = lesson.data.predictions.iter().filter(|today| {
        let earlier = lesson.kept.iter().flat_map(|kept| &kept.questions);
        earlier.filter(|it| it.id == today.id).any(|old| {
            let has_moved =
                |(then, now): (&String, &String)| then != now && old.options.contains(now);
            (old.answer, old.options.len()) != (today.answer, today.options.len())
                || old.options.iter().zip(&today.options).any(has_moved)
        })
    });
    let message = |id| {
        format!(
            "the options of the question {id} have changed, but readers' answers are stored as numbers: give it a new ID"
        )
    };
    changed.map(|it| LessonError::new(&lesson.manifest_file, 1, message(&it.id))).collect()
}

/// A warning for each goal that readers may have reached, and that today's lesson lacks.
pub(super) fn lost_goals(lesson: &Lesson) -> Vec<LessonError> {
    let mut lost: Vec<&str> =
        lesson.kept.iter().flat_map(|it| &it.rules.goals).map(|it| &*it.id).collect();
    lost.retain(|id| !lesson.data.goals.iter().any(|goal| goal.id == *id));
    lost.sort_unstable();
    lost.dedup();
    let message =
        |id| format!("warning: the goal {id} is gone, so readers who reached it lose its tick");
    lost.into_iter().map(|id| LessonError::new(&lesson.manifest_file, 1, message(id))).collect()
}
