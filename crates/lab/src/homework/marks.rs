//! Replays the runs in a submitted file against the version of each lesson that it was made for.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lab_core::lesson::{Draw, GoalData, GoalKind, LessonData};
use lab_core::session::Session;

use super::work::{Run, Work};

const OTHER_VERSION: &str = "made for another version of the lesson";

/// The IDs of a lesson and of its goal.
pub(super) type GoalId = (String, String);

/// A goal that the replay reached.
#[derive(Debug)]
pub(super) struct Reached {
    pub(super) lines: usize,
    pub(super) micros: u64,
    pub(super) trace_hash: u64,
    /// Notes for the teacher about this run.
    pub(super) remarks: Vec<&'static str>,
    kept: Vec<String>,
}

/// The results of one file.
#[derive(Debug, Default)]
pub(super) struct Sheet {
    pub(super) file: String,
    pub(super) name: String,
    /// Why the file could not be read.
    pub(super) error: Option<String>,
    /// For each claimed goal, the run that reached it or the reason that it failed.
    pub(super) marks: BTreeMap<GoalId, Result<Reached, String>>,
    /// The ID and version of each lesson that judged a run.
    pub(super) versions: BTreeSet<(String, String)>,
}

impl Sheet {
    pub(super) fn has_failed(&self) -> bool {
        self.error.is_some() || self.marks.values().any(Result::is_err)
    }

    /// The run that reached a goal.
    pub(super) fn run(&self, lesson: &LessonData, goal: &GoalData) -> Option<&Reached> {
        self.marks.get(&(lesson.id.clone(), goal.id.clone()))?.as_ref().ok()
    }

    /// Whether a goal is met. A `Keep` goal must have held in the runs of all `Reach` goals.
    pub(super) fn has(&self, lesson: &LessonData, goal: &GoalData) -> bool {
        let mut others = lesson.goals.iter().filter(|goal| goal.kind == GoalKind::Reach).peekable();
        let kept = |other| self.run(lesson, other).is_some_and(|run| run.kept.contains(&goal.id));
        match goal.kind {
            GoalKind::Reach => self.run(lesson, goal).is_some(),
            GoalKind::Keep => others.peek().is_some() && others.all(kept),
        }
    }
}

/// Grades submitted files.
pub(super) struct Marker<'a> {
    course: &'a [LessonData],
    only: &'a [String],
    /// The session after each goal's set-up in each version, which is run only once.
    starts: BTreeMap<(GoalId, String), Session>,
}

impl<'a> Marker<'a> {
    /// `only` names the lessons that count; if it is empty, all do.
    pub(super) fn new(course: &'a [LessonData], only: &'a [String]) -> Marker<'a> {
        Marker { course, only, starts: BTreeMap::new() }
    }

    pub(super) fn mark(&mut self, path: &Path) -> Sheet {
        let mut sheet = Sheet { file: path.display().to_string(), ..Sheet::default() };
        let work = match Work::read(path) {
            Ok(work) => work,
            Err(error) => return Sheet { error: Some(error), ..sheet },
        };
        sheet.name = work.name;
        for run in &work.runs {
            if self.only.is_empty() || self.only.contains(&run.lesson) {
                let id = (run.lesson.clone(), run.goal.clone());
                sheet.marks.entry(id).or_insert_with(|| self.judge(run, &mut sheet.versions));
            }
        }
        sheet
    }

    /// Replays a run in its version of the lesson, and adds that to `versions`.
    fn judge(
        &mut self,
        run: &Run,
        versions: &mut BTreeSet<(String, String)>,
    ) -> Result<Reached, String> {
        let today = self.course.iter().find(|lesson| lesson.id == run.lesson);
        let today = today.ok_or("the course has no such lesson: is --folder right?")?;
        let own = today.version_of(&run.saved());
        let lesson = own.unwrap_or(today);
        versions.insert((lesson.id.clone(), lesson.versions.current.clone()));
        match (self.replay(run, lesson), own) {
            (result, Some(_)) => result,
            (Err(why), None) => Err(format!("{why}; it was {OTHER_VERSION}")),
            (Ok(mut reached), None) => {
                reached.remarks.push(OTHER_VERSION);
                Ok(reached)
            }
        }
    }

    fn replay(&mut self, run: &Run, lesson: &LessonData) -> Result<Reached, String> {
        let goal = lesson.goals.iter().find(|goal| goal.id == run.goal);
        let goal = goal.ok_or("the lesson has no such goal")?;
        let id = (lesson.id.clone(), goal.id.clone());
        let seed = Session::saved_seed(&run.saved()).filter(|_| goal.diagnosis.is_some());
        let drawn =
            seed.map(|seed| Session::new(Draw::new(lesson, goal, seed).opening(lesson, goal)));
        let drawn =
            drawn.transpose().map_err(|error| format!("the lesson has an error: {error}"))?;
        let start = match self.starts.entry((id, lesson.versions.current.clone())) {
            Entry::Occupied(start) => start.into_mut(),
            Entry::Vacant(place) => {
                let is_own = !goal.start.is_empty();
                let opening = if is_own { lesson.opening_for(goal) } else { lesson.opening() };
                let start = Session::new(opening);
                place.insert(start.map_err(|error| format!("the lesson has an error: {error}"))?)
            }
        };
        let start = drawn.as_ref().unwrap_or(start);
        let proof = start.prove(&goal.id, &run.saved()).map_err(|error| error.to_string())?;
        let hash = Session::saved_hash(&run.saved());
        let remarks = [
            (run.played, "played by the page"),
            (proof.is_borrowed(), "continues a link or file"),
            (!proof.continues(start), "on another cluster"),
            (hash.is_some_and(|hash| hash != proof.trace_hash), "replays differently"),
        ];
        Ok(Reached {
            lines: proof.lines,
            micros: proof.micros,
            trace_hash: proof.trace_hash,
            remarks: remarks.into_iter().filter_map(|(is, text)| is.then_some(text)).collect(),
            kept: proof.kept,
        })
    }
}
