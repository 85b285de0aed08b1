//! What the controller does for the goal that the reader works on.

use lab_core::session::{Coaching, Note};

use super::SessionController;

/// Maximum number of events of a set-up that run at once. Any others follow frame by frame.
const SET_UP_EVENTS: u32 = 50_000;

impl SessionController {
    /// The state of the current goal. Lines that the page has played are no attempt of the reader.
    pub(crate) fn coaching(&self) -> Option<Coaching> {
        let mut coaching = self.session.coaching(&self.current_goal)?;
        let is_quiet = self.played_last() || self.line_to_type().is_some();
        coaching.note.take_if(|note| is_quiet && *note != Note::WrongDiagnosis);
        Some(coaching)
    }

    /// Pauses, and returns the caption, if the last frame ended at one of the current goal.
    pub(crate) fn take_caption(&mut self) -> Option<String> {
        let cue = self.session.cue().filter(|cue| Some(*cue) != self.cue)?;
        self.cue = Some(cue);
        let caption = self.session.caption(cue, &self.current_goal)?.to_owned();
        // A reader who has paused, or lets the page play, needs no stop.
        if cue.seq != self.session.seq() || !self.clock.playing || self.playback.is_playing() {
            return None;
        }
        self.play(false);
        self.rests_at_caption = true;
        Some(caption)
    }

    /// Lets time run again if a caption has paused it.
    pub(super) fn leave_caption(&mut self) {
        if self.rests_at_caption {
            self.play(true);
        }
    }

    /// Runs the lines behind a button to their end.
    #[inline(never)]
    pub(crate) fn set_up(&mut self, lines: &str) {
        if self.is_busy() {
            self.interrupt();
        }
        self.submit(lines.to_owned());
        self.session.advance_while_busy(SET_UP_EVENTS);
        self.show_new_moment();
        self.play(true);
    }

    /// Returns to the start of a goal's checklist.
    pub(crate) fn restart_goal(&mut self, goal: &str) {
        self.session.restart_goal(goal);
        self.show_new_moment();
        self.play(true);
    }
}
