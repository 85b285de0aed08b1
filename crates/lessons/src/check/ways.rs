//! Checks the ways to a goal: those that must reach it, and those that must not.

use lab_core::lesson::{Draw, GoalData, Inline, inline};
use lab_core::session::{Opening, Progress, Session};
use script::{Line, parse_script};

use super::{EVENTS_AT_ONCE, after, at_line, printed, run};
use crate::lesson::{GoalSource, Lesson, LessonError, Script};
use crate::parts::goals::{is_line, own_solution};

/// Virtual time that a wrong way gets after its last line, in case it works late.
const GRACE_MICROS: u64 = 15_000_000;
/// Number of seeds with which each incident is checked, besides the one that it was written for.
const DRAWS: u64 = 2;

/// A goal with the session in which the reader starts on it.
struct Trial<'a> {
    lesson: &'a Lesson,
    goal: &'a GoalData,
    source: &'a GoalSource,
    start: Session,
    draw: Draw,
}

/// Checks each goal's own cluster, and its other ways. `start` is the lesson's cluster.
pub(super) fn check_ways(lesson: &Lesson, start: &Session, errors: &mut Vec<LessonError>) {
    let data = &lesson.data;
    for (at, (goal, source)) in data.goals.iter().zip(&lesson.sources).enumerate() {
        if goal.start.is_empty() {
            let (start, draw) = (start.clone(), Draw::new(data, goal, data.seed));
            errors.extend(Trial { lesson, goal, source, start, draw }.check_other_ways().err());
            continue;
        }
        let draws = if goal.diagnosis.is_some() { DRAWS } else { 0 };
        let seeds = (0..=draws).map(|more| data.seed.wrapping_add(more));
        errors.extend(seeds.into_iter().find_map(|seed| check_incident(lesson, at, seed).err()));
    }
}

/// Checks the goal with this index in its own cluster, as `seed` draws it.
///
/// # Errors
/// Its solution or another right way fails, a wrong way works, or its clue shows nothing.
pub fn check_incident(lesson: &Lesson, index: usize, seed: u64) -> Result<(), LessonError> {
    let (data, goal, source) = (&lesson.data, &lesson.data.goals[index], &lesson.sources[index]);
    let Some(script) = &source.start else { return Ok(()) };
    let draw = Draw::new(data, goal, seed);
    let opening = Opening { interactive: false, ..draw.opening(data, goal) };
    let start = Session::new(opening).map_err(|error| after(&data.setup, script, error))?;
    let trial = Trial { lesson, goal, source, start, draw };
    trial.check_own_cluster().and_then(|()| trial.check_other_ways()).map_err(|mut error| {
        if seed != data.seed {
            error.message = format!("with the seed {seed}, {}", error.message);
        }
        error
    })
}

impl Trial<'_> {
    fn check_own_cluster(&self) -> Result<(), LessonError> {
        let (data, id) = (&self.lesson.data, &self.goal.id);
        let error =
            |message| LessonError::new(&self.lesson.manifest_file, self.source.line, message);
        if self.is_reached(&self.start) {
            return Err(error(format!("the goal {id} is reached in its `start`")));
        }
        let solution = own_solution(data, self.goal).join("\n");
        let mut solved = self.solve(&solution, "its part of the solution").map_err(error)?;
        if !self.goal.harm.is_empty() {
            self.attempt(&mut solved, &format!("proceed\n{}", self.goal.harm));
            if !solved.stage().violation.is_some_and(|it| it.harms_client()) {
                return Err(error(format!(
                    "the `harm` of the goal {id} gives no client an old value"
                )));
            }
        }
        if let Some((line, shows)) = &self.source.clue {
            let mut session = self.start.clone();
            self.attempt(&mut session, line);
            let last = session.terminal().last();
            let remarks = last.iter().flat_map(|it| &it.remarks).map(ToString::to_string);
            let output = last.map(|it| printed(it)).into_iter().chain(remarks).collect::<String>();
            if !output.contains(&self.draw.apply(shows)) {
                return Err(error(format!("the clue of the goal {id} prints:\n{output}")));
            }
        }
        // Each guided goal's lines alone, and all of them together.
        let guided = data.goals.iter().filter(|goal| goal.start.is_empty());
        let mut blind: Vec<String> = guided.map(|it| own_solution(data, it).join("\n")).collect();
        blind.extend((blind.len() > 1).then(|| blind.join("\n")));
        match blind.iter().find(|lines| self.is_reached(&self.blunder(lines))) {
            Some(lines) => {
                Err(error(format!("the guided lines reach the goal {id}, too:\n{lines}")))
            }
            None => Ok(()),
        }
    }

    fn check_other_ways(&self) -> Result<(), LessonError> {
        let id = &self.goal.id;
        for way in &self.source.also {
            self.solve(&way.text, "this way").map_err(|message| at_line(way, 1, message))?;
        }
        let is_right = |way: &&Script| self.is_reached(&self.blunder(&way.text));
        match self.source.wrong.iter().find(is_right) {
            Some(way) => Err(at_line(way, 1, format!("this wrong way reaches the goal {id}"))),
            None => Ok(()),
        }
    }

    fn is_reached(&self, session: &Session) -> bool {
        session.goals().iter().any(|goal| goal.id == self.goal.id && goal.reached)
    }

    fn lines(&self, text: &str) -> Vec<Line> {
        parse_script(&self.draw.apply(text)).unwrap_or_default()
    }

    fn limit(&self, session: &Session) -> u64 {
        session.now_micros() + self.lesson.time_limit_seconds * 1_000_000
    }

    /// Runs lines that must be allowed, succeed and reach the goal. `what` names them in an error.
    fn solve(&self, text: &str, what: &str) -> Result<Session, String> {
        self.start.clone().apply(&self.draw.apply(text)).map_err(|error| error.message)?;
        let mut session = self.start.clone();
        let limit = self.limit(&session);
        for line in self.lines(text) {
            let result = run(&mut session, &line, limit);
            // What a goal asks for may be a broken promise, which ends the run.
            if self.is_reached(&session) {
                return Ok(session);
            }
            result?;
        }
        let note = session.coaching(&self.goal.id).and_then(|coaching| coaching.note);
        let why = note.map(|note| format!(": {note}")).unwrap_or_default();
        Err(format!("the goal {} is not reached by {what}{why}", self.goal.id))
    }

    /// Runs lines as a reader would: one that is refused or fails doesn't stop the others.
    fn attempt(&self, session: &mut Session, text: &str) {
        for line in self.lines(text) {
            let limit = self.limit(session);
            if session.apply(&line.text()).is_ok() {
                while session.busy()
                    && session.now_micros() < limit
                    && session.advance_while_busy(EVENTS_AT_ONCE) == Progress::Pending
                {
                }
            }
        }
    }

    /// The session some time after a wrong way.
    fn blunder(&self, text: &str) -> Session {
        let mut session = self.start.clone();
        self.attempt(&mut session, text);
        let end = session.now_micros() + GRACE_MICROS;
        while session.advance(end, EVENTS_AT_ONCE) == Progress::Pending {}
        session
    }
}

/// Warnings about a "Your turn" that gives its answer away, or has no wrong way.
pub(super) fn weak_problems(lesson: &Lesson) -> Vec<LessonError> {
    let goals = lesson.data.goals.iter().zip(&lesson.sources);
    let mut found = Vec::new();
    for (goal, source) in
        goals.filter(|(it, _)| !it.start.is_empty() && lesson.data.has_whole_solution())
    {
        let names_line =
            inline(&goal.text).any(|it| matches!(it, Inline::Code(code) if is_line(code)));
        let faults =
            [(names_line, "names a command"), (source.wrong.is_empty(), "has no `wrong` way")];
        for (_, fault) in faults.into_iter().filter(|(has, _)| *has) {
            let message =
                format!("warning: the goal {} is the reader's turn, but {fault}", goal.id);
            found.push(LessonError::new(&lesson.manifest_file, source.line, message));
        }
    }
    found
}
