//! Saves sessions as text, and restores them with the same lines at the same events.

use std::sync::Arc;

use script::predicate::Predicate;
use script::{Line, ScriptError, parse_script};
use sim::member::{Edition, Release};

use super::checkpoints::Checkpoints;
use super::files;
use super::queue::Batch;
use super::timeline::{
    Moment, TRACE_HASH, edition_of, is_saved, mark_own, notes, read_saved, write_rest, write_saved,
};
use super::{Given, Opening, Progress, Session, about_the_past};

/// Maximum number of waiting lines that are saved: a browser has no room for a paste of any size.
const WAITING_MAX: usize = 10_000;
/// Maximum number of unreadable lines that [`Session::reopen_readable`] leaves out.
const LEFT_OUT_MAX: usize = 20;

impl Session {
    /// Stands for a line in [`Session::undoes`] after another session was opened. No recorded line
    /// equals it, since it is a comment.
    pub const OPENED: &str = "# opened";

    /// This session as a script, with the event of every line. [`Session::restore`] and `lab run`
    /// read it.
    pub fn saved(&self) -> String {
        let reached = self.reached.to_save(self.author());
        let here = Moment { seq: self.seq(), issued: self.live.cursor };
        let at = self.restore_target.unwrap_or(here);
        let mut text = write_saved(&self.timeline, self.opening.interactive, at, reached);
        // Before the session has arrived, its hash is not known.
        if self.restore_target.is_none() {
            text.push_str(&format!("{TRACE_HASH}{:016x}\n", self.cluster().trace_hash()));
        }
        text
    }

    /// Like [`Session::saved`], with what a reader would go on with: the events after this one, and
    /// the lines that wait.
    pub fn saved_with_rest(&self) -> String {
        let waiting = if self.waiting_count() > WAITING_MAX { 0 } else { usize::MAX };
        self.saved() + &write_rest(self.end, self.waiting().take(waiting))
    }

    /// The version of the lesson that a saved session names.
    pub fn saved_version(text: &str) -> Option<&str> {
        super::timeline::lesson_version(text)
    }

    /// Whether it began in another version of its lesson. Its runs then prove no goal of this one.
    pub fn is_outdated(&self) -> bool {
        let current = &self.opening.versions.current;
        !current.is_empty() && self.timeline.version != *current
    }

    /// Number of lines that [`Session::saved`] writes for what was done.
    pub fn recorded_lines(&self) -> usize {
        self.timeline.recorded.len()
    }

    /// Whether a text was written by [`Session::saved`].
    pub fn is_saved(text: &str) -> bool {
        is_saved(text)
    }

    /// The corrections with which a script or a text of [`Session::saved`] runs.
    ///
    /// # Errors
    /// A later release has saved it.
    pub fn edition_of(text: &str) -> Result<Edition, ScriptError> {
        edition_of(text)
    }

    /// Parses a script, or a text of [`Session::saved`].
    ///
    /// # Errors
    /// The first bad line.
    pub fn parse(text: &str) -> Result<Vec<Line>, ScriptError> {
        Ok(mark_own(text, parse_script(text)?))
    }

    /// The event at which a text of [`Session::saved`] was written.
    pub fn saved_event(text: &str) -> u64 {
        notes(text).at.seq
    }

    /// Trace hash in a text of [`Session::saved`].
    pub fn saved_hash(text: &str) -> Option<u64> {
        // The last one counts: a here-document may hold such a line, too.
        let digits = text.lines().rev().find_map(|line| line.strip_prefix(TRACE_HASH))?;
        u64::from_str_radix(digits, 16).ok()
    }

    /// The seed of a saved session's cluster.
    pub fn saved_seed(text: &str) -> Option<u64> {
        text.lines().find_map(|line| line.strip_prefix("seed ")?.trim().parse().ok())
    }

    /// Restores a session from a text of [`Session::saved`], at the same event.
    ///
    /// # Errors
    /// The text is not a saved session, or a later version wrote it.
    pub fn restore(opening: Opening, saved: &str) -> Result<Session, ScriptError> {
        let mut session = Session::reopen(opening, saved)?;
        while session.arrive(u32::MAX) == Progress::Pending {}
        Ok(session)
    }

    /// Like [`Session::restore`], but stays at event 0. [`Session::arrive`] continues from there,
    /// in small steps.
    ///
    /// # Errors
    /// As [`Session::restore`].
    pub fn reopen(opening: Opening, saved: &str) -> Result<Session, ScriptError> {
        let (files, edition) = (files::read(saved), edition_of(saved)?);
        let version = Session::saved_version(saved).unwrap_or(&opening.versions.first).to_owned();
        let saved = read_saved(saved)?;
        // A saved session names its release of etcd, unless it is from a time when there was one.
        let start =
            Opening { setup: String::new(), etcd: Release::default(), edition, ..opening.clone() };
        let mut session = Session::new(start)?;
        session.live.files = files;
        session.submit(saved.opening, Given::AsText);
        session.opening = opening;
        // Goals that are true of an empty cluster.
        session.reached.forget_own();
        session.undo.clear();
        session.prelude = Arc::default();
        session.timeline.recorded = saved.recorded.into();
        session.timeline.setup_end = saved.setup_end;
        session.timeline.version = version;
        session.timeline.interactive_from = Some(saved.interactive_from);
        session.timeline.borrowed_until = saved.borrowed_until;
        // The page has already counted the goals that the reader reached in a borrowed session.
        session.reached.restore(saved.reached, session.author());
        let predicates: Vec<Predicate> = session
            .timeline
            .recorded
            .iter()
            .filter_map(|recorded| about_the_past(&recorded.line).cloned())
            .collect();
        session.observe_from_start(predicates);
        session.live = session.fresh();
        session.checkpoints = Checkpoints::of(&session.live);
        session.end = saved.end.max(saved.at.seq);
        session.restore_target = Some(saved.at);
        // Nothing was done with these lines yet: what cannot be read is no reason to lose the rest.
        let waiting = parse_script(&saved.waiting).unwrap_or_default();
        session.queue.push(Batch::new(waiting, Given::AsText));
        Ok(session)
    }

    /// Like [`Session::reopen`], but leaves out lines that cannot be read, and returns them.
    ///
    /// # Errors
    /// There are more than [`LEFT_OUT_MAX`] such lines, or the text is no saved session.
    pub fn reopen_readable(
        opening: &Opening,
        saved: &str,
    ) -> Result<(Session, Vec<String>), ScriptError> {
        let mut lines: Vec<&str> = saved.lines().collect();
        let mut left_out = Vec::new();
        loop {
            let error = match Session::reopen(opening.clone(), &(lines.join("\n") + "\n")) {
                Ok(session) => return Ok((session, left_out)),
                Err(error) => error,
            };
            let place = (error.line as usize).saturating_sub(1);
            // The heading cannot be left out.
            if place == 0 || place >= lines.len() || left_out.len() == LEFT_OUT_MAX {
                return Err(error);
            }
            left_out.push(lines.remove(place).to_owned());
        }
    }

    /// Runs the parsed lines of a saved session as a script: the settings first, then each line at
    /// its event. Commands that were recorded interactively are not interrupted. To be called at
    /// event 0.
    pub fn run_saved(&mut self, saved: &str, mut lines: Vec<Line>) {
        let first = lines.iter().position(|line| line.at.is_some()).unwrap_or(lines.len());
        let recorded = lines.split_off(first);
        self.live.files = files::read(saved);
        self.submit(lines, Given::AsText);
        let from = notes(saved).interactive_from;
        self.timeline.interactive_from = Some(from);
        self.live.interactive_from = from;
        self.checkpoints = Checkpoints::of(&self.live);
        self.submit(recorded, Given::AsText);
    }

    /// Whether a restored session is still on its way to the saved event.
    pub fn is_arriving(&self) -> bool {
        self.restore_target.is_some()
    }

    /// How far the way to the saved event is done, in percent; `None` once it has arrived.
    pub fn arrival_percent(&self) -> Option<u64> {
        let moment = self.restore_target?;
        Some(self.seq().saturating_mul(100) / moment.seq.max(1))
    }

    /// Continues to the saved event, with at most `budget` events and lines. Lines that are given
    /// meanwhile wait.
    pub fn arrive(&mut self, budget: u32) -> Progress {
        let Some(moment) = self.restore_target else { return Progress::Reached };
        for _ in 0..budget {
            let goes_on = if self.seq() < moment.seq {
                self.step()
            } else {
                self.live.cursor < moment.issued && self.replay_due()
            };
            if !goes_on {
                self.restore_target = None;
                if self.seq() < moment.seq {
                    // A safety property broke on the way.
                    self.end = self.seq();
                }
                self.run_queue();
                return Progress::Reached;
            }
        }
        Progress::Pending
    }

    /// Replaces this session with a saved one, at event 0. [`Session::arrive`] continues from
    /// there, and undo returns. Goals that the reader has reached stay reached. Goals of the loaded
    /// session are shown, but do not count as the reader's own
    /// ([`crate::explain::view::GoalView::is_own`]).
    ///
    /// # Errors
    /// As [`Session::restore`]. Then nothing has changed.
    pub fn load(&mut self, saved: &str) -> Result<(), ScriptError> {
        let mut loaded = Session::reopen(self.opening.clone(), saved)?;
        loaded.timeline.borrowed_until = Some(u64::MAX);
        loaded.reached.lend();
        self.remember_for_undo(Session::OPENED);
        let undo = std::mem::take(&mut self.undo);
        let reached = std::mem::take(&mut self.reached);
        *self = Session { undo, undo_forgotten: self.undo_forgotten, ..loaded };
        self.reached.inherit(reached);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Opening, Session};
    use crate::explain::view::Condition;
    use crate::lesson::{GoalData, GoalKind};

    fn lesson() -> Session {
        let goal = |id: &str, kind, predicate: &str| GoalData {
            start: String::new(),
            id: id.to_owned(),
            text: String::new(),
            kind,
            predicate: predicate.to_owned(),
            ..GoalData::default()
        };
        let goals = vec![
            goal("one-down", GoalKind::Reach, "down = 1"),
            goal("two-down", GoalKind::Reach, "down = 2"),
            goal("some-up", GoalKind::Keep, "down < 3"),
        ];
        Session::new(Opening { goals, ..Opening::default() }).expect("a lesson")
    }

    /// IDs of the goals that are shown as reached, and of the reader's own.
    fn reached(session: &Session) -> (Vec<String>, Vec<String>) {
        let ids = |own: bool| {
            let goals = session.goals().into_iter();
            goals
                .filter(move |goal| if own { goal.is_own } else { goal.reached })
                .map(|goal| goal.id)
        };
        (ids(false).collect(), ids(true).collect())
    }

    fn arrived(mut session: Session, saved: &str) -> Session {
        session.load(saved).expect("a saved session");
        session.arrive(u32::MAX);
        session
    }

    #[test]
    fn shows_goals_of_an_opened_session_without_counting_them() {
        let mut friend = lesson();
        friend.act("crash n1").expect("a line");
        let mut session = arrived(lesson(), &friend.saved());
        let theirs = vec!["one-down".to_owned(), "some-up".to_owned()];
        assert_eq!(reached(&session), (theirs.clone(), vec![]));

        session.act("crash n2").expect("a line");
        let own = vec!["two-down".to_owned()];
        let all = ["one-down", "two-down", "some-up"].map(str::to_owned).to_vec();
        assert_eq!(reached(&session), (all.clone(), own));
        let reopened = Session::restore(lesson().opening, &session.saved()).expect("as saved");
        assert_eq!(reached(&reopened).0, all, "a reload shows the same");
        assert!(!reached(&reopened).1.contains(&theirs[0]));
    }

    #[test]
    fn lets_the_reader_reach_the_goals_of_an_opened_session_after_a_reset() {
        let mut friend = lesson();
        friend.act("crash n1").expect("a line");
        let mut session = arrived(lesson(), &friend.saved());
        session.reset();
        assert_eq!(reached(&session).0, ["some-up"]);
        session.act("crash n1").expect("a line");
        let own = vec!["one-down".to_owned(), "some-up".to_owned()];
        assert_eq!(reached(&session), (own.clone(), own));
    }

    #[test]
    fn reopens_without_goals_that_only_an_empty_cluster_reaches() {
        let mut opening = lesson().opening;
        opening.setup = "until leader\ncrash n1".to_owned();
        opening.goals.truncate(1);
        opening.goals[0].predicate = "down = 0".to_owned();
        let session = Session::new(opening.clone()).expect("a lesson");
        assert!(reached(&session).0.is_empty());
        let reopened = Session::restore(opening, &session.saved()).expect("as saved");
        assert!(reached(&reopened).0.is_empty());
    }

    /// What the reader left is there again: the events after the moment, and lines that waited.
    #[test]
    fn keeps_the_future_and_waiting_lines() {
        let mut session = lesson();
        let text =
            "until leader\netcdctl put a 1\nadvance 1s\netcdctl put b <<EOF\n# x\nEOF\ncrash n1";
        session.apply(text).expect("lines");
        while session.waiting().count() > 2 {
            session.step();
        }
        let left: Vec<String> = session.waiting().collect();
        let kept = session.saved_with_rest();
        let mut again = Session::reopen(lesson().opening, &kept).expect("as saved");
        assert!(again.waiting().eq(left), "{:?}", again.waiting().collect::<Vec<_>>());
        again.arrive(u32::MAX);
        assert_eq!(again.cluster().trace_hash(), session.cluster().trace_hash());
        session.advance_while_busy(u32::MAX);
        again.advance_while_busy(u32::MAX);
        assert_eq!(again.saved(), session.saved());

        let mut again = Session::reopen(lesson().opening, &kept).expect("as saved");
        again.act("crash n3").expect("a line");
        assert_eq!(again.waiting().count(), 3, "it waits until the session is back");
        again.arrive(u32::MAX);
        assert_eq!(again.stage().nodes[2].condition, Condition::Crashed);

        session.seek(session.end() / 2);
        let mut again =
            Session::restore(lesson().opening, &session.saved_with_rest()).expect("as saved");
        assert_eq!((again.seq(), again.end()), (session.seq(), session.end()));
        again.seek(session.end());
        session.seek(session.end());
        assert_eq!(again.cluster().trace_hash(), session.cluster().trace_hash());
    }

    #[test]
    fn leaves_out_lines_that_cannot_be_read() {
        let mut session = lesson();
        session.apply("until leader\netcdctl put a 1\nadvance 1s\ncrash n1").expect("lines");
        session.advance_while_busy(u32::MAX);
        let saved = session.saved();
        let damaged = saved.replacen("\n@", "\n@7 teleport n1\n@", 1) + "@9999 beam up\n";
        assert!(Session::reopen(lesson().opening, &damaged).is_err());
        let (mut again, left_out) =
            Session::reopen_readable(&lesson().opening, &damaged).expect("most can be read");
        assert_eq!(left_out, ["@7 teleport n1", "@9999 beam up"]);
        again.arrive(u32::MAX);
        assert_eq!(again.saved(), saved);
        assert!(Session::reopen_readable(&lesson().opening, "something else\n").is_err());
        let hopeless = saved + &"@9 no\n".repeat(1_000);
        assert!(Session::reopen_readable(&lesson().opening, &hopeless).is_err());
    }
}
