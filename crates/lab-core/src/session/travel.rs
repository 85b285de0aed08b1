//! Time travel: seek, undo, redo, reset.
//!
//! A seek clones the nearest checkpoint and replays the recorded lines at their events. Undo and
//! redo swap whole timelines, so a future that was cut off can be restored: line by line, or at
//! once with [`Session::return_to_other`].

use std::sync::Arc;

use sim::Chunks;

use super::Session;
use super::checkpoints::Checkpoints;
use super::timeline::{Moment, Timeline};
use crate::explain::view::{FeedItem, TerminalEntry};

/// Maximum number of undo steps.
const UNDO_MAX: usize = 200;

/// A state that undo or redo can return to.
#[derive(Clone, Debug)]
pub(super) struct Past {
    timeline: Timeline,
    prelude: Arc<Chunks<Arc<TerminalEntry>>>,
    seq: u64,
    end: u64,
    /// Feed up to event `end`.
    ahead: Chunks<Arc<FeedItem>>,
    /// The line that undoing this would take back.
    what: String,
    other: Option<Arc<Branch>>,
}

/// A timeline that was left by acting in its past.
#[derive(Clone, Debug)]
pub(super) struct Branch {
    past: Past,
    /// Last common event.
    at: u64,
}

/// The other timeline. A session has one at most.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OtherFuture {
    /// Last common event.
    pub at: u64,
    /// Its last event.
    pub end: u64,
}

impl Session {
    /// Moves to an event of this timeline, back or forward. While a saved session is being
    /// replayed, [`Session::arrive`] goes forward to it.
    pub fn seek(&mut self, event: u64) {
        if self.is_arriving() && event > self.seq() {
            self.discard_queue();
            self.restore_target = Some(Moment { seq: event, issued: 0 });
            return;
        }
        self.stop_waiting();
        self.look_back();
        if let Some((at, live)) = self.checkpoints.nearest(event) {
            // Use a checkpoint when seeking forward, too, unless a trace is recorded: it needs
            // every event.
            let is_ahead = self.seq() < at && self.traced.is_none();
            if event < self.seq() || is_ahead {
                self.live = live.clone();
            }
        }
        self.run_to(event);
    }

    /// Keeps half as many moments to go back to, which saves memory and makes a seek slower.
    pub fn keep_fewer_moments(&mut self) {
        self.checkpoints.spread();
    }

    /// Discards waiting lines, and stops a restore.
    fn stop_waiting(&mut self) {
        self.discard_queue();
        self.restore_target = None;
    }

    /// The feed of the whole timeline, newest last, including events after the current one.
    pub fn told(&self) -> impl Iterator<Item = &Arc<FeedItem>> + Clone {
        let now = self.seq();
        self.feed().iter().chain(self.ahead.iter().filter(move |item| item.seq > now))
    }

    /// As [`Session::told`], as a list that shares its items with this session.
    pub fn told_in_all(&self) -> Chunks<Arc<FeedItem>> {
        let feed = self.feed();
        if self.ahead.len() > feed.len() { self.ahead.clone() } else { feed.clone() }
    }

    /// Saves the feed before the session leaves the end of its timeline.
    fn look_back(&mut self) {
        if self.seq() == self.end {
            self.ahead = self.live.feed.clone();
        }
    }

    /// Replays up to an event.
    pub(super) fn run_to(&mut self, event: u64) {
        while self.seq() < event {
            if !self.step() {
                return;
            }
        }
    }

    /// Moves to the previous event in the feed, or to event 0.
    pub fn back_interesting(&mut self) {
        let seq = self.seq();
        let before = self.feed().iter().rev().map(|item| item.seq).find(|told| *told < seq);
        self.seek(before.unwrap_or(0));
    }

    /// Adds an undo step. `what` is the line that follows.
    pub(super) fn remember_for_undo(&mut self, what: &str) {
        if self.undo.len() == UNDO_MAX {
            self.undo.remove(0);
            self.undo_forgotten += 1;
        }
        self.undo.push(self.past(what));
        self.redo.clear();
    }

    fn past(&self, what: &str) -> Past {
        Past {
            timeline: self.timeline.clone(),
            prelude: Arc::clone(&self.prelude),
            seq: self.restore_target.map_or(self.seq(), |moment| moment.seq),
            end: self.end,
            ahead: if self.seq() == self.end { &self.live.feed } else { &self.ahead }.clone(),
            what: what.to_owned(),
            other: self.other.clone(),
        }
    }

    /// The line that undo takes back.
    pub fn undoes(&self) -> Option<&str> {
        self.undo.last().map(|past| past.what.as_str())
    }

    /// The line that redo repeats.
    pub fn redoes(&self) -> Option<&str> {
        self.redo.last().map(|past| past.what.as_str())
    }

    /// Undoes the last line, and moves to the event before it. Returns false if there is none.
    pub fn undo(&mut self) -> bool {
        self.undo_to(self.undo_depth().saturating_sub(1))
    }

    /// Number of lines that were given and not undone, for [`Session::undo_to`].
    pub fn undo_depth(&self) -> usize {
        self.undo_forgotten + self.undo.len()
    }

    /// Undoes all lines since [`Session::undo_depth`] was `depth`, in one step that
    /// [`Session::redo`] repeats. Returns false if there is none, or if it was too long ago.
    pub fn undo_to(&mut self, depth: usize) -> bool {
        let Some(keep) = depth.checked_sub(self.undo_forgotten) else { return false };
        let Some(past) = self.undo.drain(keep.min(self.undo.len())..).next() else { return false };
        self.redo.push(self.past(&past.what));
        self.go_to_past(past);
        true
    }

    /// Repeats what was undone. Returns false if there is nothing.
    pub fn redo(&mut self) -> bool {
        let Some(past) = self.redo.pop() else { return false };
        self.undo.push(self.past(&past.what));
        self.go_to_past(past);
        true
    }

    /// Saves the future of this event, which a new line discards.
    pub(super) fn leave_future(&mut self) {
        if self.end > self.seq() {
            let past = Past { other: None, ..self.past("") };
            self.other = Some(Arc::new(Branch { past, at: self.seq() }));
            self.branch += 1;
        }
    }

    /// The other timeline, if there is one to return to.
    pub fn other_future(&self) -> Option<OtherFuture> {
        let branch = self.other.as_ref()?;
        Some(OtherFuture { at: branch.at, end: branch.past.end })
    }

    /// Swaps this timeline with the other one. Returns false if there is none.
    pub fn return_to_other(&mut self) -> bool {
        let Some(branch) = self.other.take() else { return false };
        self.remember_for_undo("return to the other future");
        let past = Past { other: None, ..self.past("") };
        self.go_to_past(branch.past.clone());
        self.other = Some(Arc::new(Branch { past, at: branch.at }));
        true
    }

    fn go_to_past(&mut self, past: Past) {
        self.stop_waiting();
        self.branch += 1;
        let is_kin = Arc::ptr_eq(&self.prelude, &past.prelude);
        let common = self.timeline.common_with(&past.timeline).filter(|_| is_kin);
        self.timeline = past.timeline;
        self.prelude = past.prelude;
        match common {
            // The common part does not have to be replayed.
            Some(common) => self.checkpoints.keep_common(common.lines, common.end),
            None => self.checkpoints = Checkpoints::of(&self.fresh()),
        }
        self.end = past.end;
        self.ahead = past.ahead;
        self.other = past.other;
        self.live = match self.checkpoints.nearest(past.seq) {
            Some((_, live)) => live.clone(),
            None => self.fresh(),
        };
        self.run_to(past.seq);
        while self.live.cursor < self.timeline.recorded.len() && past.seq == past.end {
            if !self.replay_due() {
                break;
            }
        }
    }

    /// Resets the session to its start. Reached goals stay reached.
    pub fn reset(&mut self) {
        let past = self.past("reset");
        if let Ok(fresh) = Session::new(self.opening.clone()) {
            let reached = std::mem::take(&mut self.reached);
            let mut undo = std::mem::take(&mut self.undo);
            undo.push(past);
            let (branch, undo_forgotten) = (self.branch + 1, self.undo_forgotten);
            *self = Session { undo, undo_forgotten, branch, ..fresh };
            self.reached.inherit(reached);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use super::super::checkpoints::{DENSE, EVERY, EVERY_SPARSE};
    use super::super::{Opening, Session};

    #[test]
    fn returns_to_the_other_timeline_and_back() {
        let mut session = Session::new(Opening::default()).expect("an empty set-up");
        let go = |session: &mut Session, events: u64| session.seek(session.seq() + events);
        go(&mut session, 50);
        session.act("crash n2").expect("a line");
        go(&mut session, 150);
        let (end, first) = (session.end(), session.cluster().trace_hash());
        assert_eq!(session.other_future(), None);
        session.seek(100);
        session.act("pause n3").expect("a line");
        let left = session.other_future().expect("the future was left");
        assert_eq!((left.at, left.end), (100, end));
        assert_eq!(session.undoes(), Some("pause n3"));
        go(&mut session, 20);
        let (here, second) = (session.seq(), session.cluster().trace_hash());

        assert!(session.return_to_other());
        assert_eq!((session.seq(), session.end()), (100, end));
        session.seek(end);
        assert_eq!(session.cluster().trace_hash(), first);
        let left = session.other_future().expect("now the second is the other");
        assert_eq!((left.at, left.end), (100, here));
        assert!(session.return_to_other());
        assert_eq!((session.seq(), session.cluster().trace_hash()), (here, second));

        assert!(session.undo() && session.undo() && session.undo());
        assert_eq!((session.seq(), session.end(), session.other_future()), (100, end, None));
        assert_eq!((session.undoes(), session.redoes()), (Some("crash n2"), Some("pause n3")));
    }

    #[test]
    fn undoes_several_lines_in_one_step() {
        let mut session = Session::new(Opening::default()).expect("an empty set-up");
        session.act("crash n2").expect("a line");
        session.seek(300);
        let (depth, before) = (session.undo_depth(), session.cluster().trace_hash());
        session.reset();
        for line in ["crash n1", "crash n3"] {
            session.act(line).expect("a line");
        }
        let after = session.cluster().trace_hash();
        assert!(session.undo_to(depth));
        assert_eq!((session.seq(), session.cluster().trace_hash()), (300, before));
        assert_eq!(session.undoes(), Some("crash n2"));
        assert!(!session.undo_to(depth), "nothing was done since");
        assert!(session.redo());
        assert_eq!(session.cluster().trace_hash(), after);
        assert!(session.undo());
        assert_eq!(session.cluster().trace_hash(), before);
        // After so many lines, the first ones cannot be undone.
        for _ in 0..=super::UNDO_MAX {
            session.act("pause n2\nresume n2").expect("two lines");
        }
        assert!(session.undo_depth() > super::UNDO_MAX && !session.undo_to(0));
    }

    /// Proves: undo and redo keep common checkpoints, so they replay no more than a seek does. The
    /// feed of a future stays readable until a new line discards it.
    #[test]
    fn keeps_common_checkpoints_on_undo() {
        let mut session = Session::new(Opening::default()).expect("an empty set-up");
        session.act("crash n2").expect("a line");
        session.seek(30_500);
        session.act("restart n2").expect("a line");
        let (end, hash) = (session.end(), session.cluster().trace_hash());
        let kept = session.checkpoints.events();
        assert!(kept.len() >= 15, "{kept:?}");
        assert!(session.undo());
        assert_eq!((session.seq(), session.checkpoints.events()), (30_500, kept.clone()));
        assert!(session.redo());
        assert_eq!((session.seq(), session.cluster().trace_hash()), (end, hash));
        assert_eq!(session.checkpoints.events(), kept);
        assert!(session.undo() && session.undo());
        assert_eq!((session.seq(), session.checkpoints.events()), (0, vec![0]));
        assert!(session.redo() && session.redo());
        assert_eq!((session.seq(), session.cluster().trace_hash()), (end, hash));

        let told: Vec<u64> = session.told().map(|item| item.seq).collect();
        assert_eq!(told.len(), session.feed().len());
        session.seek(10);
        assert!(session.feed().len() < told.len());
        assert!(session.told().map(|item| item.seq).eq(told.iter().copied()));
        assert!(session.told_in_all().iter().map(|item| item.seq).eq(told));
        session.act("pause n3").expect("a line");
        assert!(session.told().all(|item| item.seq <= session.end()));
    }

    #[test]
    fn goes_back_through_the_feed() {
        let setup = "until leader\nadvance 1s".to_owned();
        let mut session = Session::new(Opening { setup, ..Opening::default() }).expect("good");
        let mut told: Vec<u64> = session.feed().iter().map(|item| item.seq).collect();
        told.dedup();
        for event in told.iter().rev().chain(&[0, 0]) {
            session.back_interesting();
            assert_eq!(session.seq(), *event);
        }
    }

    /// Proves: seeks from anywhere to anywhere restore the right state and leave no extra
    /// checkpoints behind.
    #[test]
    fn thins_out_old_checkpoints() {
        const EVENTS: u64 = 150_000;
        let mut session = Session::new(Opening::default()).expect("an empty set-up");
        let mut hashes = BTreeMap::new();
        while session.seq() < EVENTS {
            if session.seq().is_multiple_of(20_000) {
                session.act(&format!("etcdctl put key {} &", session.seq())).expect("a line");
            }
            session.step();
            if session.seq().is_multiple_of(1_117) {
                hashes.insert(session.seq(), session.cluster().trace_hash());
            }
        }
        let kept: Vec<u64> = session.checkpoints.events();
        for pair in kept.windows(2) {
            let gap = pair[1] - pair[0];
            assert!(gap <= EVERY_SPARSE, "{kept:?}");
            assert!(gap == EVERY || pair[0] + DENSE < EVENTS, "{kept:?}");
        }
        let dense = (DENSE / EVERY) as usize;
        let sparse = ((EVENTS - DENSE) / EVERY_SPARSE) as usize;
        assert!(kept.len() <= dense + sparse + 3, "{kept:?}");
        let events: Vec<u64> = hashes.keys().copied().collect();
        for place in 0..events.len() {
            let event = events[place * 89 % events.len()];
            session.seek(event);
            assert_eq!((session.seq(), session.cluster().trace_hash()), (event, hashes[&event]));
        }
        let after: Vec<u64> = session.checkpoints.events();
        assert_eq!(after, kept);
    }

    /// Without sharing, each line of a long session would cost more time and memory than the one
    /// before.
    #[test]
    fn shares_old_lines_between_undo_steps_and_checkpoints() {
        let setup = "until leader".to_owned();
        let mut session = Session::new(Opening { setup, ..Opening::default() }).expect("good");
        for line in 0..300 {
            session.act(&format!("etcdctl put key {line} &")).expect("a line");
            session.seek(session.seq() + 400);
        }
        assert!(session.undo.len() > 100 && session.checkpoints.events().len() > 50);
        let told = Arc::strong_count(&session.feed()[0]);
        let shown = Arc::strong_count(&session.terminal()[0]);
        assert!(told <= 40 && shown <= 40, "there are {told} and {shown} copies");
    }
}
