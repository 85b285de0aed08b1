//! Reports a lesson's goals to `static/book/goals.js`, which marks them in the text and saves the
//! reader's progress.

use lab_core::explain::view::GoalView;
use lab_core::session::{Coaching, Note};
use sim::VecMap;

use crate::page::Lesson;
use crate::platform::host;
use crate::session_controller::SessionController;

/// Maximum number of lines in a reported run. The browser needs room for the runs of all goals.
const LINES_MAX: usize = 2_000;

/// What has been reported so far, so that only changes are reported.
#[derive(Default)]
pub(super) struct Goals {
    /// The goals, the number of lines that the reader needed, and the goal whose cluster is open.
    state: Option<(Vec<GoalView>, Option<usize>, Option<String>)>,
    /// The goal that the reader works on, and its state.
    coaching: Option<(String, Coaching)>,
    /// The trace hash of each goal's run.
    runs: VecMap<String, u64>,
}

impl Goals {
    /// Reports which goals are reached, if that has changed.
    pub(super) fn report_state(&mut self, lesson: &Lesson, controller: &SessionController) {
        let (goals, lines, case) = (&controller.goals, controller.lines_needed(), &controller.case);
        if self.state.as_ref().is_some_and(|it| (&it.0, it.1, &it.2) == (goals, lines, case)) {
            return;
        }
        if self.state.as_ref().is_none_or(|it| it.2 != *case) {
            self.coaching = None;
            let swaps = case.as_ref().and_then(|case| lesson.case(case)).map(|(_, it)| it.swaps);
            let words = swaps.into_iter().flatten().flat_map(|(written, drawn)| [written, drawn]);
            host::report_case(case.as_deref().unwrap_or_default(), words.collect());
        }
        self.state = Some((goals.clone(), lines, case.clone()));
        host::report_goals(ids(goals, |goal| goal.reached), ids(goals, |goal| goal.is_own), lines);
    }

    /// Reports the ticks of the current goal and its near miss, if they have changed.
    pub(super) fn report_coaching(&mut self, controller: &SessionController) {
        let goal = &controller.current_goal;
        let Some(coaching) = controller.coaching() else { return };
        if self.coaching.as_ref().is_some_and(|last| (&last.0, &last.1) == (goal, &coaching)) {
            return;
        }
        let state = match &coaching.note {
            _ if coaching.is_reached => "reached",
            Some(Note::Lost(_)) => "lost",
            Some(Note::WrongDiagnosis) => "misdiagnosed",
            _ if coaching.needs_diagnosis => "undiagnosed",
            _ => "open",
        };
        let note = coaching.note.as_ref().map(ToString::to_string).unwrap_or_default();
        host::report_coaching(goal, state, coaching.done, &note);
        self.coaching = Some((goal.clone(), coaching));
    }

    /// Reports each new run that reached a goal, so that the reader can hand it in.
    pub(super) fn report_runs(&mut self, controller: &SessionController) {
        if controller.session().is_outdated() {
            return;
        }
        for (goal, proof) in controller.session().proofs() {
            let is_new = self.runs.get(goal) != Some(&proof.trace_hash);
            if is_new && proof.recorded_lines() <= LINES_MAX {
                self.runs.insert(goal.to_owned(), proof.trace_hash);
                host::report_run(goal, &proof.saved(), proof.lines, controller.played_last());
            }
        }
    }
}

fn ids(goals: &[GoalView], wanted: fn(&GoalView) -> bool) -> Vec<String> {
    goals.iter().filter(|goal| wanted(goal)).map(|goal| goal.id.clone()).collect()
}
