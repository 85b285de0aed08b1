//! Judges a lesson's goals after each event.
//!
//! A goal is a row of stages: the judged actions of its checklist, and then its predicate. Only the
//! current stage is watched.

use std::sync::Arc;

use etcdctl::Output;
use script::predicate::{self, Predicate};
use script::{NodeRef, ScriptError};
use sim::{Cluster, Event};

use super::judge::Judge;
use super::live::Live;
use super::terminal;
use crate::lesson::{GoalData, GoalKind};

/// A goal with its parsed predicates.
#[derive(Debug)]
pub(super) struct ParsedGoal {
    pub(super) data: GoalData,
    /// Each stage's predicate, and the index of its action if it has one.
    pub(super) stages: Vec<(Predicate, Option<usize>)>,
    /// The condition of each near miss.
    misses: Vec<Predicate>,
}

/// Parses the predicates of goals.
///
/// # Errors
/// The first invalid predicate. Its line number is the goal's position, from 1.
pub(super) fn parse(goals: &[GoalData]) -> Result<Vec<Arc<ParsedGoal>>, ScriptError> {
    let mut parsed = Vec::new();
    for (line, goal) in (1..).zip(goals) {
        let parse = |text| predicate::parse(text).map_err(|error| ScriptError { line, ..error });
        let (mut stages, mut misses) = (Vec::new(), Vec::new());
        for (at, action) in goal.actions.iter().enumerate().filter(|(_, it)| !it.done.is_empty()) {
            stages.push((parse(&action.done)?, Some(at)));
        }
        if stages.is_empty() || !goal.predicate.is_empty() {
            stages.push((parse(&goal.predicate)?, None));
        }
        for miss in &goal.misses {
            misses.push(parse(&miss.when)?);
        }
        parsed.push(Arc::new(ParsedGoal { data: goal.clone(), stages, misses }));
    }
    Ok(parsed)
}

/// An action with a caption, at the moment when it was done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cue {
    /// The event.
    pub seq: u64,
    /// Index of the goal in the session.
    pub(super) goal: usize,
    pub(super) action: usize,
}

/// Why a goal can no longer be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    /// The near miss with this index has happened.
    Miss(usize),
    /// The reader named the wrong member or cause.
    Diagnosis,
}

/// State of a goal in this run.
#[derive(Clone, Debug)]
pub(super) struct GoalState {
    pub(super) rules: Arc<ParsedGoal>,
    /// The event at which judging began, and the number of terminal entries then.
    pub(super) began: (u64, usize),
    /// For each stage that is done, the number of terminal entries then.
    pub(super) ticks: Vec<usize>,
    /// The judge of the current stage.
    pub(super) judge: Option<Judge>,
    pub(super) misses: Vec<Judge>,
    pub(super) lost: Option<Loss>,
    /// Whether the reader still has to name member and cause.
    pub(super) needs_diagnosis: bool,
    /// The event at which a `reach` goal was reached, or a `keep` goal was broken.
    pub(super) turned: Option<u64>,
}

impl GoalState {
    /// Starts judging at the present state, with `lines` entries in the terminal.
    pub(super) fn begin(rules: &Arc<ParsedGoal>, cluster: &Cluster, lines: usize) -> GoalState {
        let mut state = GoalState {
            rules: Arc::clone(rules),
            began: (cluster.seq().0, lines),
            ticks: Vec::new(),
            judge: rules.stages.first().map(|(predicate, _)| Judge::new(predicate)),
            misses: rules.misses.iter().map(Judge::new).collect(),
            lost: None,
            needs_diagnosis: rules.data.diagnosis.is_some(),
            turned: None,
        };
        state.advance(cluster, lines, false);
        state
    }

    /// Observes an event. Returns an action with a caption, if the event has done it.
    fn observe(&mut self, cluster: &Cluster, event: &Event, lines: usize) -> Option<usize> {
        if self.turned.is_some() || self.lost.is_some() {
            return None;
        }
        for (at, (judge, miss)) in self.misses.iter_mut().zip(&self.rules.data.misses).enumerate() {
            if judge.observe(cluster, event) && miss.lost {
                self.lost = Some(Loss::Miss(at));
                return None;
            }
        }
        let action = self.rules.stages.get(self.ticks.len())?.1;
        let happens = self.judge.as_mut()?.observe(cluster, event);
        self.advance(cluster, lines, happens);
        let has_caption =
            |at: &usize| self.rules.data.actions.get(*at).is_some_and(|it| !it.caption.is_empty());
        action.filter(|at| happens && has_caption(at))
    }

    /// Passes all stages that are done. `happens` says whether the current one has just happened.
    fn advance(&mut self, cluster: &Cluster, lines: usize, mut happens: bool) {
        while let (Some(judge), Some((_, action))) =
            (&self.judge, self.rules.stages.get(self.ticks.len()))
        {
            let is_done = match (action, self.rules.data.kind) {
                // An earlier write doesn't count for an action, but a state that still holds does.
                (Some(_), _) => happens || (judge.is_about_state() && judge.holds(cluster)),
                (None, GoalKind::Reach) => !self.needs_diagnosis && judge.holds(cluster),
                (None, GoalKind::Keep) => !judge.holds(cluster),
            };
            if !is_done {
                return;
            }
            happens = false;
            self.ticks.push(lines);
            self.judge = self.rules.stages.get(self.ticks.len()).map(|(it, _)| Judge::new(it));
        }
        self.turned.get_or_insert(cluster.seq().0);
    }

    /// The event at which a `reach` goal was reached.
    pub(super) fn reached(&self) -> Option<u64> {
        match self.rules.data.kind {
            GoalKind::Reach => self.turned,
            GoalKind::Keep => None,
        }
    }

    /// Whether this is a `keep` goal that still holds.
    pub(super) fn is_kept(&self) -> bool {
        self.rules.data.kind == GoalKind::Keep && self.turned.is_none()
    }
}

impl Live {
    /// Lets all goals observe an event. When one is reached, the checklists of the later ones start
    /// again, so that the work for one goal doesn't tick the next.
    pub(super) fn observe_goals(&mut self, event: &Event) {
        let (cluster, lines, seq) = (&self.cluster, self.entries.len(), event.seq.0);
        let mut has_cue = false;
        for (goal, state) in self.goals.iter_mut().enumerate() {
            if let Some(action) = state.observe(cluster, event, lines).filter(|_| !has_cue) {
                (self.cue, has_cue) = (Some(Cue { seq, goal, action }), true);
            }
        }
        let is_new = |state: &GoalState| state.reached() == Some(seq);
        for state in self.goals.iter_mut().skip_while(|state| !is_new(state)) {
            if state.turned.is_none() && !state.rules.data.actions.is_empty() {
                *state = GoalState::begin(&state.rules, cluster, lines);
            }
        }
    }

    /// Takes the reader's answer to an incident. Only the first one counts.
    #[inline(never)]
    pub(super) fn diagnose(&mut self, node: NodeRef, cause: &str) -> Output {
        let open = self.goals.iter_mut().find(|it| it.needs_diagnosis && it.lost.is_none());
        let Some((right, goal)) = open.and_then(|it| Some((it.rules.data.diagnosis.clone()?, it)))
        else {
            return terminal::refused("no incident is waiting for a diagnosis");
        };
        if !matches!(node, NodeRef::Node(_)) {
            return terminal::refused("name the member, such as n2");
        }
        if !right.causes.iter().any(|known| known == cause) {
            let causes = right.causes.join(", ");
            return terminal::refused(&format!("unknown cause `{cause}`; there are {causes}"));
        }
        if (node.to_string().as_str(), cause) != (&right.member, &right.cause) {
            goal.lost = Some(Loss::Diagnosis);
            return terminal::refused("the member or the cause is wrong");
        }
        goal.needs_diagnosis = false;
        Output { stdout: "Right.\n".to_owned(), ..Output::default() }
    }
}
