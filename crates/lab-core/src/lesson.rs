//! Data of a lesson, which the page reads as JSON from the lesson's HTML file.

mod draw;

use serde::{Deserialize, Serialize};
pub use sim::member::{Edition, Release};

pub use self::draw::Draw;
use crate::explain::subjects::View;
use crate::session::{Opening, Session};

/// A lesson without its text, which is already in the HTML.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonData {
    /// Its slug: `elections`; also the name of its HTML file.
    pub id: String,
    /// Position in the course, from 1.
    pub number: u32,
    /// Its title.
    pub title: String,
    /// Summary in one sentence.
    pub summary: String,
    /// Duration in minutes.
    pub minutes: u32,
    /// Size of the cluster at the start.
    pub nodes: u8,
    /// Seed at the start.
    pub seed: u64,
    /// Release of etcd at the start.
    pub etcd: Release,
    /// The corrections that its format has.
    pub edition: Edition,
    /// Lines that run before the reader starts; they may take virtual time.
    pub setup: String,
    /// Goals, in order.
    pub goals: Vec<GoalData>,
    /// Multiple-choice questions: first the predictions, then the final check.
    pub predictions: Vec<PredictionData>,
    /// Lines that reach every goal, for a step-by-step demonstration.
    pub solution: Vec<String>,
    /// Panels that are open at the start, by name: `terminal`, `keys`, `logs`, ….
    pub panels: Vec<String>,
    /// The view that the picture shows, unless a goal names another.
    #[serde(default)]
    pub view: View,
    /// Whether the buttons for single steps are among the tools, and not beside Play.
    #[serde(default)]
    pub simple: bool,
    /// Whether the picture is covered while a goal with a cluster of its own is not reached.
    #[serde(default)]
    pub covered: bool,
    /// Whether the page counts the lines that the reader needs for a goal. Time then stands still
    /// between lines.
    #[serde(default)]
    pub scored: bool,
    /// Commands that this lesson allows; empty means all.
    #[serde(default)]
    pub commands: Vec<String>,
    /// Its version, and that of work which names none.
    #[serde(default)]
    pub versions: Versions,
    /// The lesson as it was in each earlier version, for marking. Its goals have no texts.
    #[serde(skip)]
    pub earlier: Vec<LessonData>,
    /// The previous lesson.
    pub previous: Option<LessonLink>,
    /// The next lesson.
    pub next: Option<LessonLink>,
}

/// Names of a lesson's versions. A version is a cluster, a set-up, allowed commands and goals.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    /// Today's version. It is empty outside a lesson.
    pub current: String,
    /// The version of sessions that were saved before sessions named theirs.
    pub first: String,
}

impl LessonData {
    /// The start of a reader's session.
    pub fn opening(&self) -> Opening {
        Opening {
            nodes: self.nodes,
            seed: self.seed,
            etcd: self.etcd,
            edition: self.edition,
            setup: self.setup.clone(),
            goals: self.goals.iter().filter(|goal| goal.start.is_empty()).cloned().collect(),
            commands: self.commands.clone(),
            versions: self.versions.clone(),
            interactive: true,
        }
    }

    /// The version for which a saved session was made, if this lesson still has it.
    pub fn version_of(&self, saved: &str) -> Option<&LessonData> {
        let version = Session::saved_version(saved).unwrap_or(&self.versions.first);
        std::iter::once(self).chain(&self.earlier).find(|it| it.versions.current == version)
    }

    /// Whether a checklist sends the reader to the form of the Keys panel.
    pub fn uses_form(&self) -> bool {
        self.goals.iter().flat_map(|goal| &goal.actions).any(|action| action.form)
    }

    /// The view for a goal, or else the lesson's own.
    pub fn view_for(&self, goal: Option<&GoalData>) -> View {
        goal.and_then(|goal| goal.view).unwrap_or(self.view)
    }

    /// Whether it has a solution for goals in the lesson's own cluster.
    pub fn has_whole_solution(&self) -> bool {
        !self.solution.is_empty() && self.goals.iter().any(|goal| goal.start.is_empty())
    }

    /// The lines of the solution for some of the goals; `None` unless it has a comment for each goal
    /// to reach, in their order.
    pub fn solution_of(
        &self,
        lines: &[String],
        wanted: &dyn Fn(&GoalData) -> bool,
    ) -> Option<Vec<String>> {
        let mut goals = self.goals.iter().filter(|goal| goal.kind == GoalKind::Reach);
        let (mut part, mut goal) = (Vec::new(), None);
        for line in lines {
            if line.starts_with('#') {
                goal = goals.next();
            }
            if wanted(goal?) {
                part.push(line.clone());
            }
        }
        goals.next().is_none().then_some(part)
    }

    /// The lines of a solution that run in the lesson's own cluster.
    pub fn guided_solution(&self, lines: &[String]) -> Vec<String> {
        self.solution_of(lines, &|goal| goal.start.is_empty()).unwrap_or_else(|| lines.to_vec())
    }

    /// The goal with a cluster of its own that an address names, and what was drawn for it: `ID`, or
    /// `ID~SEED` for an incident.
    pub fn case(&self, name: &str) -> Option<(&GoalData, Draw)> {
        let (id, seed) =
            name.split_once('~').map_or((name, None), |(id, it)| (id, it.parse().ok()));
        let goal = self.goals.iter().find(|goal| goal.id == id && !goal.start.is_empty())?;
        Some((goal, Draw::new(self, goal, seed.unwrap_or(self.seed))))
    }

    /// The start of a session for a goal with a cluster of its own.
    pub fn opening_for(&self, goal: &GoalData) -> Opening {
        let opening = self.opening();
        let setup = format!("{}\n{}", opening.setup, goal.start);
        let commands =
            if goal.commands.is_empty() { opening.commands } else { goal.commands.clone() };
        Opening { setup, goals: vec![goal.clone()], commands, ..opening }
    }
}

/// A link to another lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LessonLink {
    /// Its slug.
    pub id: String,
    /// Its title.
    pub title: String,
}

/// A goal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GoalData {
    /// ID, unique within the lesson.
    pub id: String,
    /// The task, in one sentence.
    pub text: String,
    /// Whether to reach it once or to keep it.
    pub kind: GoalKind,
    /// Predicate that decides, after the actions (see `docs/script.md`). Empty if they decide alone.
    pub predicate: String,
    /// Lines after the set-up that make a cluster of its own for this goal. Empty for a goal in the
    /// lesson's cluster.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub start: String,
    /// The view that the picture shows while the reader works on this goal.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub view: Option<View>,
    /// Hints, from a nudge to nearly the answer.
    pub hints: Vec<String>,
    /// Explanation, shown after the goal was reached.
    pub because: String,
    /// The checklist of a guided goal.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub actions: Vec<ActionData>,
    /// The author's sentences for near misses.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub misses: Vec<MissData>,
    /// Lines that undo its faults and settings, behind a button.
    #[serde(skip)]
    pub tidy: String,
    /// Commands that its own cluster allows, in place of the lesson's.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<String>,
    /// What the reader has to find out, if it is an incident.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub diagnosis: Option<Diagnosis>,
    /// Lines that harm a client after the broken promise that it asks for. Empty if none are known.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub harm: String,
}

/// A line of a checklist.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ActionData {
    /// What to do. The page has it in its HTML.
    #[serde(skip_serializing)]
    pub text: String,
    /// The command that a click puts into the prompt. The reader fills in each `{NAME}`.
    pub line: String,
    /// Whether the form of the Keys panel can run the line, too.
    pub form: bool,
    /// Lines that a button runs at once.
    pub run: String,
    /// Predicate that ticks it. Without one, its line does, and the goal doesn't depend on it.
    pub done: String,
    /// If not empty, the clock pauses with this text when it is ticked.
    pub caption: String,
    /// Replaces the derived sentence for a near miss.
    pub miss: String,
}

impl ActionData {
    /// The words that name its command: `etcdctl member list`.
    pub fn words(&self) -> Vec<&str> {
        // A client's name, a loop or `ssh` can come before the program.
        let start = self.line.find("etcdctl ").or_else(|| self.line.find("etcdutl ")).unwrap_or(0);
        let words = self.line.split_at(start).1.split(' ').filter(|word| !word.starts_with('-'));
        let is_name =
            |word: &&str| word.bytes().all(|it| it.is_ascii_alphanumeric() || b"-/".contains(&it));
        words.take_while(is_name).take(3).collect()
    }
}

/// A near miss that the author expects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MissData {
    /// Predicate that describes it.
    pub when: String,
    /// The sentence for the reader.
    pub text: String,
    /// Whether the goal can't be reached any more once it has happened.
    #[serde(default)]
    pub lost: bool,
}

/// The answer to an incident, and what varies in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Diagnosis {
    /// The member that has the fault.
    pub member: String,
    /// ID of the cause.
    pub cause: String,
    /// IDs of all causes of the lesson.
    pub causes: Vec<String>,
    /// Lists of words. The first of each is written in the goal, and any may be drawn for it.
    pub draw: Vec<Vec<String>>,
}

/// How a goal is judged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum GoalKind {
    /// Reached as soon as its predicate holds.
    #[default]
    Reach,
    /// Must hold from the start to the end.
    Keep,
}

/// A multiple-choice question: a prediction, or part of the final check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionData {
    /// ID, unique within the lesson.
    pub id: String,
    /// The question.
    pub question: String,
    /// The possible answers.
    pub options: Vec<String>,
    /// Index of the correct answer, from 0.
    pub answer: u32,
    /// Explanation, shown after the choice.
    pub because: String,
    /// ID of the goal that settles it. The verdict waits until that goal is reached.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub settled_by: String,
}

/// A piece of text in a goal, a hint or a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inline<'a> {
    /// Plain text.
    Text(&'a str),
    /// Text between backticks: a command, a key, a value.
    Code(&'a str),
}

/// Splits a text at its backticks, the only mark-up that it can have.
pub fn inline(text: &str) -> impl Iterator<Item = Inline<'_>> {
    text.split('`')
        .enumerate()
        .filter(|(_, piece)| !piece.is_empty())
        .map(|(at, piece)| if at % 2 == 0 { Inline::Text(piece) } else { Inline::Code(piece) })
}
