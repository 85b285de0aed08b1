//! Judges a lesson's goals after each event.

use script::ScriptError;
use script::predicate::{self, Predicate};
use sim::{Cluster, Event};

use super::judge::Judge;
use crate::lesson::{GoalData, GoalKind};

/// A goal with its parsed predicate.
#[derive(Clone, Debug)]
pub(super) struct ParsedGoal {
    id: String,
    kind: GoalKind,
    predicate: Predicate,
}

/// Parses the predicates of goals.
///
/// # Errors
/// The first invalid predicate. Its line number is the goal's position, from 1.
pub(super) fn parse(goals: &[GoalData]) -> Result<Vec<ParsedGoal>, ScriptError> {
    let mut parsed = Vec::new();
    for (place, goal) in (1..).zip(goals) {
        let predicate = predicate::parse(&goal.predicate)
            .map_err(|error| ScriptError { line: place, ..error })?;
        parsed.push(ParsedGoal { id: goal.id.clone(), kind: goal.kind, predicate });
    }
    Ok(parsed)
}

/// State of a goal in this run.
#[derive(Clone, Debug)]
pub(super) struct GoalState {
    pub(super) id: String,
    kind: GoalKind,
    judge: Judge,
    /// The event at which a `reach` goal was reached, or a `keep` goal was broken.
    turned: Option<u64>,
}

impl GoalState {
    /// Starts judging at the present state.
    pub(super) fn begin(goal: &ParsedGoal, cluster: &Cluster) -> GoalState {
        let judge = Judge::new(&goal.predicate);
        let mut state = GoalState { id: goal.id.clone(), kind: goal.kind, judge, turned: None };
        state.judge_now(cluster);
        state
    }

    pub(super) fn observe(&mut self, cluster: &Cluster, event: &Event) {
        self.judge.observe(cluster, event);
        self.judge_now(cluster);
    }

    fn judge_now(&mut self, cluster: &Cluster) {
        if self.turned.is_some() {
            return;
        }
        let turns = match self.kind {
            GoalKind::Reach => self.judge.holds(cluster),
            GoalKind::Keep => !self.judge.holds(cluster),
        };
        if turns {
            self.turned = Some(cluster.seq().0);
        }
    }

    /// The event at which a `reach` goal was reached.
    pub(super) fn reached(&self) -> Option<u64> {
        match self.kind {
            GoalKind::Reach => self.turned,
            GoalKind::Keep => None,
        }
    }

    /// Whether this is a `keep` goal that still holds.
    pub(super) fn is_kept(&self) -> bool {
        self.kind == GoalKind::Keep && self.turned.is_none()
    }
}
