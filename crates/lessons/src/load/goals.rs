//! Reads the goals of a manifest: their checklists, near misses and incidents.

use std::collections::BTreeSet;

use lab_core::lesson::{ActionData, Diagnosis, GoalData, GoalKind};
use script::{parse_script, predicate};
use toml::Spanned;

use super::{ManifestReader, unknown_command};
use crate::lesson::GoalSource;
use crate::manifest::{GoalTable, Manifest, first_line};
use crate::parts::goals::{form_fields, pieces};

/// Maximum number of actions in a checklist, without those that are a button.
const ACTIONS_MAX: usize = 5;

pub(super) fn data(manifest: &Manifest) -> Vec<GoalData> {
    let text = |it: &Option<Spanned<String>>| it.as_ref().map_or("", |it| it.get_ref()).to_owned();
    let action = |action: &Spanned<ActionData>| {
        let action = action.get_ref().clone();
        ActionData { run: action.run.trim().to_owned(), ..action }
    };
    let goal = |goal: &GoalTable| GoalData {
        id: goal.id.get_ref().clone(),
        text: goal.text.trim().to_owned(),
        kind: goal.kind,
        predicate: text(&goal.predicate).trim().to_owned(),
        start: text(&goal.start),
        view: goal.view,
        hints: goal.hints.iter().map(|hint| hint.trim().to_owned()).collect(),
        because: goal.because.trim().to_owned(),
        actions: goal.actions.iter().map(action).collect(),
        misses: goal.misses.iter().map(|miss| miss.get_ref().clone()).collect(),
        tidy: text(&goal.tidy),
        commands: goal.commands.iter().map(|word| word.get_ref().clone()).collect(),
        diagnosis: goal.incident.as_ref().map(|incident| Diagnosis {
            member: incident.member.clone(),
            cause: incident.cause.clone(),
            causes: manifest.causes.iter().map(|cause| cause.id.clone()).collect(),
            draw: incident.draw.clone(),
        }),
        harm: text(&goal.harm),
    };
    manifest.goals.iter().map(Spanned::get_ref).map(goal).collect()
}

impl ManifestReader<'_> {
    pub(super) fn source(&self, table: &Spanned<GoalTable>) -> GoalSource {
        let goal = table.get_ref();
        let span = goal.predicate.as_ref().map_or(goal.id.span(), Spanned::span);
        let scripts = |texts: &[Spanned<String>]| texts.iter().map(|it| self.script(it)).collect();
        GoalSource {
            line: first_line(self.text, span),
            start: goal.start.as_ref().map(|text| self.script(text)),
            wrong: scripts(&goal.wrong),
            also: scripts(&goal.also),
            clue: goal.incident.as_ref().map(|it| (it.clue.clone(), it.shows.clone())),
        }
    }

    pub(super) fn check_goals(&mut self, manifest: &Manifest) {
        if manifest.goals.is_empty() {
            self.error(manifest.id.span().start, "a lesson has at least one goal");
        }
        let mut seen = BTreeSet::new();
        for goal in &manifest.goals {
            let (start, goal) = (goal.span().start, goal.get_ref());
            let id = goal.id.get_ref();
            if !seen.insert(id) {
                self.error(goal.id.span().start, "another goal has this id");
            }
            if goal.hints.iter().all(|hint| hint.trim().is_empty()) {
                self.error(start, format!("the goal {id} has no hint"));
            }
            for text in goal.hints.iter().chain([&goal.text, &goal.because]) {
                self.check_text(start, text);
            }
            self.check_checklist(start, goal);
            self.check_own_cluster(start, goal, manifest);
            for miss in &goal.misses {
                self.check_predicate(miss.span().start, &miss.get_ref().when);
                self.check_text(miss.span().start, &miss.get_ref().text);
            }
            for script in goal.wrong.iter().chain(&goal.also).chain(&goal.tidy).chain(&goal.harm) {
                self.check_lines(script.span().start, script.get_ref());
            }
        }
    }

    fn check_checklist(&mut self, start: usize, goal: &GoalTable) {
        let actions = || goal.actions.iter().map(Spanned::get_ref);
        if goal.predicate.is_none() && actions().next_back().is_none_or(|it| it.done.is_empty()) {
            self.error(start, "a goal needs a `predicate`, or a last action with `done`");
        }
        if actions().filter(|action| action.run.is_empty()).count() > ACTIONS_MAX {
            self.error(start, format!("a goal has at most {ACTIONS_MAX} actions: split it"));
        }
        if goal.kind == GoalKind::Keep && !goal.actions.is_empty() {
            self.error(start, "a goal to keep has no actions");
        }
        for action in &goal.actions {
            let (byte, action) = (action.span().start, action.get_ref());
            self.check_text(byte, &action.text);
            for text in [&action.caption, &action.miss].into_iter().filter(|it| !it.is_empty()) {
                self.check_text(byte, text);
            }
            let filled: String = pieces(&action.line)
                .map(|(text, is_gap)| if is_gap { "1" } else { text })
                .collect();
            self.check_lines(byte, &filled);
            self.check_lines(byte, &action.run);
            let (has_line, has_button) = (!action.line.is_empty(), !action.run.is_empty());
            if !action.done.is_empty() {
                self.check_predicate(byte, &action.done);
            } else if !(has_line || has_button) || !action.caption.is_empty() {
                self.error(byte, "this action needs `done`: a predicate that says when it happens");
            }
            if has_line && has_button {
                self.error(byte, "an action has a `line` or lines to `run`, not both");
            }
            if action.form && form_fields(&action.line).is_none() {
                self.error(byte, "the form can only put, get or del one key, through one node");
            }
        }
    }

    fn check_own_cluster(&mut self, start: usize, goal: &GoalTable, manifest: &Manifest) {
        let needs_one = !goal.commands.is_empty() || goal.harm.is_some() || goal.incident.is_some();
        if needs_one && goal.start.is_none() {
            self.error(start, "`commands`, `harm` and `incident` are for a goal with a `start`");
        }
        for word in &goal.commands {
            if let Some(message) = unknown_command(word.get_ref()) {
                self.error(word.span().start, format!("`commands`: {message}"));
            }
        }
        let Some(incident) = &goal.incident else { return };
        if !manifest.causes.iter().any(|cause| cause.id == incident.cause) {
            self.error(start, format!("`causes` has no cause {}", incident.cause));
        }
        let is_word = |it: &String| !it.is_empty() && it.bytes().all(|c| c.is_ascii_alphanumeric());
        if !incident.draw.iter().flatten().all(is_word) {
            self.error(start, "a word to `draw` has only letters and digits");
        }
    }

    fn check_predicate(&mut self, byte: usize, text: &str) {
        if let Err(error) = predicate::parse(text) {
            self.error(byte, error.message);
        }
    }

    fn check_lines(&mut self, byte: usize, text: &str) {
        if let Err(error) = parse_script(text) {
            self.error(byte, error.message);
        }
    }
}
