//! Tells a reader how far a goal has got: which actions are done, and why the next one isn't.

use std::fmt;

use catalogue::{Message, msg};

use super::Session;
use super::goals::{Cue, GoalState, Loss};
use super::judge::Unmet;
use crate::explain::requests::Access;
use crate::explain::view::TerminalEntry;
use crate::lesson::{ActionData, GoalKind};

/// Number of recent lines in which an action's line is looked for.
const SEARCHED_MAX: usize = 200;
/// Maximum length of an error that a sentence repeats.
const ERROR_MAX: usize = 100;

/// The state of a goal that the reader works on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coaching {
    /// Number of actions that are done.
    pub done: usize,
    /// The answer to the reader's last attempt.
    pub note: Option<Note>,
    /// Whether the reader still has to name an incident's member and cause.
    pub needs_diagnosis: bool,
    /// Whether this run has reached the goal.
    pub is_reached: bool,
}

/// A sentence for the reader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The goal isn't reached yet, for this reason.
    NotYet(Message),
    /// It can no longer be reached in this run.
    Lost(Message),
    /// The reader has named the wrong member or cause.
    WrongDiagnosis,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Note::NotYet(reason) => msg!("miss-not-yet", reason).fmt(f),
            Note::Lost(reason) => msg!("miss-lost", reason).fmt(f),
            Note::WrongDiagnosis => msg!("miss-diagnosis").fmt(f),
        }
    }
}

impl Session {
    /// The state of a goal; `None` if this session doesn't have it.
    pub fn coaching(&self, id: &str) -> Option<Coaching> {
        let goal = self.goal_state(id)?;
        let (actions, needs_diagnosis) = (&goal.rules.data.actions, goal.needs_diagnosis);
        if goal.reached().is_some() {
            return Some(Coaching { done: actions.len(), is_reached: true, ..Coaching::default() });
        }
        let (mut done, mut lines) = (0, goal.began.1);
        if let Some((tick, (_, action))) = goal.ticks.iter().zip(&goal.rules.stages).next_back() {
            (done, lines) = (action.map_or(0, |at| at + 1), *tick);
        }
        if self.terminal().len() == goal.began.1 {
            return Some(Coaching { done, needs_diagnosis, ..Coaching::default() });
        }
        // Actions without a predicate are done when their line has run, or that of a later one.
        let open = actions.iter().enumerate().skip(done).take_while(|(_, it)| it.done.is_empty());
        for (at, action) in open {
            let from = lines.max(self.terminal().len().saturating_sub(SEARCHED_MAX));
            if let Some(place) = self.terminal().since(from).position(|it| is_line_of(action, it)) {
                (done, lines) = (at + 1, from + place + 1);
            }
        }
        let note = self.note(goal, actions.get(done), lines);
        Some(Coaching { done, note, needs_diagnosis, is_reached: false })
    }

    fn goal_state(&self, id: &str) -> Option<&GoalState> {
        self.live.goals.iter().find(|goal| goal.rules.data.id == id)
    }

    /// The answer to the lines after the first `lines`, which haven't done the `next` action.
    #[inline(never)]
    fn note(&self, goal: &GoalState, next: Option<&ActionData>, lines: usize) -> Option<Note> {
        let (data, cluster) = (&goal.rules.data, self.cluster());
        let own = |text: &str| msg!("miss-own", text);
        match goal.lost {
            Some(Loss::Diagnosis) => return Some(Note::WrongDiagnosis),
            Some(Loss::Miss(at)) => return Some(Note::Lost(own(&data.misses.get(at)?.text))),
            None if data.kind == GoalKind::Keep => {
                return goal.turned.map(|_| Note::Lost(msg!("miss-broken")));
            }
            None => {}
        }
        let judge = goal.judge.as_ref()?;
        if cluster.violation().is_some() {
            return Some(Note::Lost(msg!("miss-stopped")));
        } else if judge.is_hopeless(cluster) {
            return Some(Note::Lost(msg!("miss-hopeless")));
        }
        // Any reason would give an incident's cause away.
        if self.needs_time() || self.reads() || goal.needs_diagnosis {
            return None;
        }
        let mut misses = data.misses.iter().zip(&goal.misses);
        let miss = misses.find(|(miss, judge)| !miss.lost && judge.holds(cluster));
        let miss = miss.map(|(miss, _)| own(&miss.text));
        let is_set_up = |entry: &TerminalEntry| {
            next.is_none_or(|it| it.run.is_empty()) && is_set_up(goal, entry)
        };
        let last = self.terminal().since(lines).next_back();
        let Some(last) = last.filter(|it| !is_set_up(it) && !it.source.starts_with("diagnose "))
        else {
            let is_early = next.is_some_and(|next| self.came_too_early(goal, next, lines));
            return miss.or_else(|| is_early.then(|| msg!("miss-order"))).map(Note::NotYet);
        };
        let calls = self.live.calls.iter().rev().take_while(|call| call.seq > last.seq);
        let call = calls.take(SEARCHED_MAX).find(|call| *call.client == last.client);
        let unmet = judge.unmet(cluster, call);
        // The reader may have skipped an action that only looks, and tried the one that counts.
        let judged = goal.rules.stages.get(goal.ticks.len()).and_then(|it| data.actions.get(it.1?));
        let next = judged.filter(|judged| is_line_of(judged, last)).or(next);
        let is_first = |action| data.actions.first().is_some_and(|it| std::ptr::eq(it, action));
        let is_about_keys = call.is_some_and(|call| call.access != Access::Other);
        let failure = left_gap(goal, last).or_else(|| failure(last).filter(|_| !is_about_keys));
        Some(Note::NotYet(match (unmet, failure.or(miss), next) {
            (Unmet::Slip(slip), ..) => slip,
            (_, Some(miss), _) => miss,
            (_, _, Some(next)) if !next.miss.is_empty() => own(&next.miss),
            (_, _, Some(next)) if !next.run.is_empty() => {
                msg!("miss-button", is = if is_first(next) { "yes" } else { "no" })
            }
            (_, _, Some(next)) if next.done.is_empty() => {
                msg!("miss-line", command = next.words().join(" "))
            }
            (Unmet::Fact(fact), ..) => fact,
        }))
    }

    /// Whether the reader ran an action's line before its turn, among the first `lines`.
    fn came_too_early(&self, goal: &GoalState, action: &ActionData, lines: usize) -> bool {
        let mut before = goal.rules.data.actions.iter().take_while(|it| !std::ptr::eq(*it, action));
        let earlier = self.terminal().since(goal.began.1).take(lines.saturating_sub(goal.began.1));

        !action.line.is_empty()
            && before.all(|it| it.words() != action.words())
            && earlier.take(SEARCHED_MAX).any(|it| is_line_of(action, it) && !is_set_up(goal, it))
    }

    /// The latest action with a caption that was done.
    pub fn cue(&self) -> Option<Cue> {
        self.live.cue
    }

    /// The caption of a cue, if its action belongs to this goal.
    pub fn caption(&self, cue: Cue, id: &str) -> Option<&str> {
        let goal = self.opening.goals.get(cue.goal).filter(|goal| goal.id == id)?;
        Some(&goal.actions.get(cue.action)?.caption)
    }

    /// Returns to the moment at which a goal's checklist began, and drops what followed. Undo brings
    /// it back.
    #[inline(never)]
    pub fn restart_goal(&mut self, id: &str) {
        let Some((seq, _)) = self.goal_state(id).map(|goal| goal.began) else { return };
        self.remember_for_undo("start the goal again");
        self.seek(seq);
        self.cut_future();
        self.other = None;
    }
}

/// A sentence if a line still has a word that the reader was to replace.
#[inline(never)]
fn left_gap(goal: &GoalState, entry: &TerminalEntry) -> Option<Message> {
    let is_typed = |gap: &&str| entry.source.split([' ', '=', '"']).any(|word| word == *gap);
    let mut gaps = goal.rules.data.actions.iter().filter_map(|it| it.line.split(['{', '}']).nth(1));
    gaps.find(is_typed).map(|word| msg!("miss-gap", word))
}

/// A sentence if a line has failed. The terminal may be closed, so it repeats the error.
#[inline(never)]
fn failure(entry: &TerminalEntry) -> Option<Message> {
    entry.exit.filter(|status| *status != 0)?;
    let error = entry.stderr.lines().find_map(|line| {
        let error = line.strip_prefix("Error: ").or_else(|| line.strip_prefix("error: "))?;
        // A reader who has clicked needs no list of commands.
        error.split(": begin the line").next().filter(|error| error.len() <= ERROR_MAX)
    });
    Some(match error {
        Some(error) => msg!("miss-error", error),
        None if entry.stderr.is_empty() => msg!("miss-no-output"),
        None => msg!("miss-line-failed"),
    })
}

/// Whether an entry is one of the lines behind a button of the goal.
fn is_set_up(goal: &GoalState, entry: &TerminalEntry) -> bool {
    let mut lines = goal.rules.data.actions.iter().flat_map(|action| action.run.lines());
    lines.any(|line| entry.source.ends_with(line))
}

/// Whether an entry is that of an action's line, or the last line of its button.
#[inline(never)]
fn is_line_of(action: &ActionData, entry: &TerminalEntry) -> bool {
    let typed: Vec<&str> = entry.source.split([' ', '=', '"']).collect();
    let is_it = match action.run.lines().next_back() {
        Some(last) => entry.source.ends_with(last),
        None => !action.line.is_empty() && action.words().iter().all(|it| typed.contains(it)),
    };
    is_it && entry.exit == Some(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::GoalData;
    use crate::session::Opening;

    /// The sentence for a goal without a checklist, after these lines.
    fn note(predicate: &str, lines: &str) -> Option<Note> {
        let (id, predicate) = ("goal".to_owned(), predicate.to_owned());
        let goals = vec![GoalData { id, predicate, ..GoalData::default() }];
        let setup = "until leader\ntransfer n1\nuntil leader is n1 and agreed".to_owned();
        let mut session = Session::new(Opening { setup, goals, ..Opening::default() }).unwrap();
        session.apply(lines).unwrap();
        session.advance_while_busy(1_000_000);
        session.coaching("goal").unwrap().note
    }

    #[test]
    fn names_the_first_part_that_is_not_met() {
        for (predicate, lines, expected) in [
            ("down = 1 and isolated n3", "crash n2", "miss-isolated"),
            ("down = 2 or leader is n2", "crash n3", "miss-down"),
            ("not (leader or down = 1)", "status", "miss-leader"),
            ("crashed n3 then key a = 1 on n1", "crash n3\netcdctl put a 2", "miss-key-value"),
            ("crashed n3 for 5s", "crash n3", "miss-wait"),
            ("write of a = 1 acknowledged", "etcdctl put a 2", "miss-value"),
            ("write of a unknown", "etcdctl put a 2", "miss-succeeded"),
            ("write acknowledged while crashed n3", "etcdctl put a 1\ncrash n3", "miss-order"),
            ("write waiting and crashed n3", "crash n3\nrestart\netcdctl put a 1", "miss-running"),
            (
                "txn on door/ refused",
                "etcdctl txn <<<$'mod(\"a\") = \"7\"\\n\\n\\n'",
                "miss-txn-on",
            ),
            ("key seat/1 = a on n1", "etcdctl put seat/2 a", "miss-key-missing"),
            ("down = 1", "restart n2", "miss-error"),
            ("down = 1", "etcdctl member remove 1", "miss-error"),
            ("down = 1", "journal n2 | grep absent", "miss-no-output"),
        ] {
            let Some(Note::NotYet(reason)) = note(predicate, lines) else { panic!("{predicate}") };
            assert_eq!(reason.id(), expected, "{predicate}");
        }
        assert_eq!(note("down = 1", "# nothing yet"), None);
    }

    #[test]
    fn sees_that_a_goal_can_no_longer_be_reached() {
        for (predicate, lines, is_lost) in [
            ("leader is n2 and not down = 1 since start", "crash n3\nrestart", true),
            ("leader is n2 or not down = 1 since start and slow n1", "crash n3", false),
            ("down = 1 and time < 10s", "advance 20s", true),
            ("down = 1 and time > 10s", "advance 20s", false),
        ] {
            assert_eq!(
                matches!(note(predicate, lines), Some(Note::Lost(_))),
                is_lost,
                "{predicate}"
            );
        }
    }
}
