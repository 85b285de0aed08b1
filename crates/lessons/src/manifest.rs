//! Structure of `lesson.toml` and `glossary.toml`. Fields keep their positions, so that errors can
//! name the line.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use lab_core::explain::subjects::View;
use lab_core::lesson::{ActionData, GoalKind, MissData};
use serde::Deserialize;
use toml::Spanned;

/// Supported versions of the format. In 1, a cluster runs etcd 3.5.1 unless the set-up names another
/// release. 3 has the corrections of the second [`Edition`](lab_core::lesson::Edition).
pub(super) const FORMATS: RangeInclusive<u32> = 1..=3;

/// Panels that a lesson can open.
pub(super) const PANELS: [&str; 9] =
    ["terminal", "keys", "logs", "events", "messages", "clients", "charts", "node", "settings"];

/// `lesson.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Manifest {
    pub(super) format: Spanned<u32>,
    pub(super) id: Spanned<String>,
    pub(super) title: Spanned<String>,
    pub(super) summary: Spanned<String>,
    pub(super) minutes: Spanned<u32>,
    pub(super) time_limit_seconds: Spanned<u64>,
    #[serde(default)]
    pub(super) panels: Vec<Spanned<String>>,
    #[serde(default)]
    pub(super) view: View,
    #[serde(default)]
    pub(super) simple: bool,
    #[serde(default)]
    pub(super) covered: bool,
    #[serde(default)]
    pub(super) scored: bool,
    #[serde(default)]
    pub(super) commands: Vec<Spanned<String>>,
    #[serde(default)]
    pub(super) open_ended: bool,
    pub(super) setup: Option<Spanned<String>>,
    /// Lines from the set-up to the moment in the picture for shared links.
    pub(super) picture: Option<Spanned<String>>,
    pub(super) cluster: ClusterTable,
    #[serde(default)]
    pub(super) goals: Vec<Spanned<GoalTable>>,
    #[serde(default)]
    pub(super) predictions: Vec<Spanned<PredictionTable>>,
    /// Questions of the final check.
    #[serde(default)]
    pub(super) questions: Vec<Spanned<PredictionTable>>,
    #[serde(default)]
    pub(super) solutions: Vec<SolutionTable>,
    /// What the incidents can be caused by.
    #[serde(default)]
    pub(super) causes: Vec<Cause>,
}

/// `[cluster]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClusterTable {
    pub(super) nodes: Spanned<u8>,
    pub(super) seed: u64,
}

/// `[[goals]]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct GoalTable {
    pub(super) id: Spanned<String>,
    pub(super) text: String,
    #[serde(default)]
    pub(super) kind: GoalKind,
    pub(super) predicate: Option<Spanned<String>>,
    /// Lines that make a cluster of its own for this goal.
    pub(super) start: Option<Spanned<String>>,
    pub(super) view: Option<View>,
    #[serde(default)]
    pub(super) hints: Vec<String>,
    pub(super) because: String,
    #[serde(default)]
    pub(super) actions: Vec<Spanned<ActionData>>,
    #[serde(default)]
    pub(super) misses: Vec<Spanned<MissData>>,
    pub(super) tidy: Option<Spanned<String>>,
    #[serde(default)]
    pub(super) commands: Vec<Spanned<String>>,
    /// Scripts that must not reach the goal.
    #[serde(default)]
    pub(super) wrong: Vec<Spanned<String>>,
    /// More scripts that must reach it.
    #[serde(default)]
    pub(super) also: Vec<Spanned<String>>,
    pub(super) harm: Option<Spanned<String>>,
    pub(super) incident: Option<IncidentTable>,
}

/// A goal's `incident`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct IncidentTable {
    pub(super) member: String,
    pub(super) cause: String,
    /// A line that shows the cause in the broken cluster, and a part of what it prints.
    pub(super) clue: String,
    pub(super) shows: String,
    #[serde(default)]
    pub(super) draw: Vec<Vec<String>>,
}

/// `[[causes]]`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Cause {
    pub(super) id: String,
    pub(super) text: String,
}

/// `[[predictions]]` and `[[questions]]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct PredictionTable {
    pub(super) id: Spanned<String>,
    pub(super) question: String,
    pub(super) options: Vec<String>,
    /// Number of the correct option, from 1.
    pub(super) answer: Spanned<u32>,
    /// ID of the goal whose experiment answers it.
    pub(super) settled_by: Option<Spanned<String>>,
    pub(super) because: String,
}

/// `[[solutions]]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SolutionTable {
    pub(super) script: Spanned<String>,
}

/// `glossary.toml`: terms, each with an explanation in a sentence or two.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Glossary {
    pub(super) terms: BTreeMap<String, String>,
}

/// Line number of a byte in a text, from 1.
pub(super) fn line_at(text: &str, byte: usize) -> usize {
    text.bytes().take(byte).filter(|byte| *byte == b'\n').count() + 1
}

/// Line in which the content of a TOML string starts, which can be the line after `"""`.
pub(super) fn first_line(text: &str, span: Range<usize>) -> usize {
    let opening = text.get(span.clone()).unwrap_or_default();
    let skipped = ["\"\"\"\n", "'''\n"].iter().any(|quotes| opening.starts_with(quotes));
    line_at(text, span.start) + usize::from(skipped)
}
