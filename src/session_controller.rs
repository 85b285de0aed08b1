//! The session with the clock that drives it, and the data last read from it for drawing.
//!
//! It contains no components and no browser calls. [`crate::app::App`] owns the only instance.

mod coaching;
mod example;
pub(crate) mod feed;
mod memory;
mod panels;
mod playback;
mod playing;
pub(crate) mod solution;

use std::rc::Rc;

use lab_core::clock::{Clock, Driver, EVENTS_PER_CHECK};
use lab_core::explain::subjects::{Subject, View};
use lab_core::explain::view::{GoalView, StageView};
use lab_core::link::{LinkError, Shared, Source};
use lab_core::session::{Cue, Issued, Pasting, Progress, Session};

use self::memory::MemoryGuard;
use self::playback::Playback;
use crate::panels::{PanelData, PanelOptions};
use crate::transport::TimelineData;

/// Milliseconds of a frame spent on simulating. The rest is for drawing and input.
const WORK_MS: f64 = 8.0;
/// Bytes of a text from which on it is read in parts.
const LONG_PASTE: usize = 50_000;
/// Lines of a long paste read between two checks of the real time.
const LINES_PER_CHECK: usize = 500;
/// Maximum number of events searched for the next event of the feed.
const SEARCH_MAX: u32 = 200_000;
/// Milliseconds between updates of the panels while time runs: faster text cannot be read.
const PANEL_MS: f64 = 120.0;
/// Milliseconds between saves of a running session.
const SAVE_MS: f64 = 4_000.0;
/// Maximum number of recorded lines that are saved in the browser, which has room for some 5 MB.
const LINES_MAX: usize = 100_000;
/// Events of a saved session replayed before it is first drawn: too few to notice.
const REPLAY_AT_ONCE: u32 = 20_000;

/// The part of the page that a frame changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Redraw {
    /// Only positions changed: the canvas is drawn.
    Canvas,
    /// The cluster changed: components are rendered.
    Components,
}

/// A session from a link or file that replaced the one on the page.
pub(crate) struct Loaded {
    pub(crate) source: Source,
    pub(crate) shared: Shared,
    /// Whether the replay ended in the state that was saved.
    pub(crate) is_same: bool,
}

/// Runs the session and reads from it what the page shows.
pub(crate) struct SessionController {
    session: Session,
    pub(crate) clock: Clock,
    /// The cluster at this moment.
    pub(crate) stage: Rc<StageView>,
    pub(crate) panels: PanelData,
    /// The view of the picture, and its data at the moment of the panels.
    view: View,
    subject: Subject,
    pub(crate) timeline: TimelineData,
    pub(crate) goals: Vec<GoalView>,
    /// Set when the reader pauses time or jumps in it. Until they run a line or press Play, time
    /// stands still even for a command that waits.
    held: bool,
    panels_due_ms: f64,
    /// Whether something has happened that the panels do not show yet.
    panels_are_behind: bool,
    save_due_ms: f64,
    save_wanted: bool,
    /// The caption for screen readers.
    pub(crate) announcement: String,
    announce_due_ms: f64,
    playback: Playback,
    /// The last terminal entry of the set-up, if the reader should not see those lines.
    hidden_until: Option<u64>,
    /// The goal whose own cluster this is.
    pub(crate) case: Option<String>,
    /// The goal that the reader works on.
    pub(crate) current_goal: String,
    /// The latest caption that was shown or passed by.
    cue: Option<Cue>,
    /// Whether a caption has paused the clock, which runs again with the reader's next line.
    rests_at_caption: bool,
    /// A long text from the terminal that is still being read.
    paste: Option<Pasting>,
    memory: MemoryGuard,
    /// A session that was loaded and is still being replayed.
    loading: Option<(Source, Shared)>,
}

impl SessionController {
    /// Takes over a session; `playing` says whether time runs.
    pub(crate) fn new(mut session: Session, playing: bool) -> SessionController {
        session.arrive(REPLAY_AT_ONCE);
        let stage = Rc::new(session.stage());
        let panels = PanelData {
            stage: stage.clone(),
            feed: session.told_in_all().into(),
            terminal: Rc::new(session.terminal().to_vec()),
            terminal_earlier: 0,
            waiting: Rc::default(),
            waiting_count: 0,
            machine: session.machine(),
            end: session.end(),
            options: PanelOptions::default(),
            explanation: None,
            open: None,
        };
        SessionController {
            clock: Clock::new(session.now_micros(), playing),
            goals: session.goals(),
            cue: session.cue(),
            timeline: TimelineData {
                feed: panels.feed.clone(),
                end: panels.end,
                other: session.other_future(),
            },
            panels,
            session,
            held: !playing,
            view: View::Cluster,
            subject: Subject::Cluster,
            announcement: String::new(),
            stage,
            panels_due_ms: 0.0,
            panels_are_behind: false,
            save_due_ms: SAVE_MS,
            save_wanted: false,
            announce_due_ms: 0.0,
            playback: Playback::default(),
            hidden_until: None,
            case: None,
            current_goal: String::new(),
            rests_at_caption: false,
            memory: MemoryGuard::new(),
            paste: None,
            loading: None,
        }
    }

    /// Number of lines that the reader needed for the goal of an own cluster, once it is reached.
    /// Lines that only wait or print something do not count.
    pub(crate) fn lines_needed(&self) -> Option<usize> {
        self.case.as_ref()?;
        self.session.proofs().next().map(|(_, proof)| proof.lines)
    }

    /// The session, for reading.
    pub(crate) fn session(&self) -> &Session {
        &self.session
    }

    // Time

    /// Whether time runs: the reader started it, or a command needs it.
    pub(crate) fn is_running(&self) -> bool {
        (self.clock.playing || self.is_awaited()) && !self.memory.is_full
    }

    /// Whether the reader waits for something that needs time: a command, a solution or a replay.
    pub(crate) fn is_awaited(&self) -> bool {
        self.session.is_arriving()
            || self.paste.is_some()
            || ((self.session.needs_time() || self.playback.is_playing()) && !self.held)
    }

    /// Makes room when the program has taken this much memory, and stops time before none is left.
    /// Returns whether it has just stopped.
    pub(crate) fn mind_memory(&mut self, bytes: u64) -> bool {
        self.memory.check(bytes, &mut self.session)
    }

    /// Whether a command of the terminal is running.
    pub(crate) fn is_busy(&self) -> bool {
        self.stage.violation.is_none()
            && (self.playback.is_playing()
                || self.paste.is_some()
                || self.session.terminal_is_busy()
                // Behind a command of another client.
                || self.session.waiting_count() > 0)
    }

    /// Whether the running command reads what is typed.
    pub(crate) fn reads_input(&self) -> bool {
        self.session.reads()
    }

    /// Simulates one frame of `elapsed_ms`. `real_ms` returns the real time, which limits the work.
    pub(crate) fn frame(&mut self, elapsed_ms: f64, real_ms: fn() -> f64) -> Redraw {
        if self.session.is_arriving() {
            let (start, held) = (real_ms(), self.held);
            while self.session.arrive(EVENTS_PER_CHECK) == Progress::Pending
                && real_ms() - start < WORK_MS
            {}
            self.show_new_moment();
            // A line that was given meanwhile runs once the session is back.
            self.held = held;
            self.save_wanted = !self.session.is_arriving();
            return Redraw::Components;
        }
        if self.paste.is_some() {
            let start = real_ms();
            while self.read_paste(LINES_PER_CHECK) && real_ms() - start < WORK_MS {}
            // Taking all the lines is enough work for one frame: later ones show and save them.
            if self.is_running() {
                (self.panels_are_behind, self.panels_due_ms) = (true, 0.0);
                self.save_due_ms = PANEL_MS / 2.0;
            } else {
                self.refresh();
            }
            return Redraw::Components;
        }
        if let Some(redraw) = self.continue_solution(elapsed_ms) {
            return redraw;
        }
        self.cue = self.session.cue();
        let before = self.session.seq();
        let driver = if self.playback.is_playing() { Driver::Playback } else { Driver::Reader };
        let start = real_ms();
        let has_time = || real_ms() - start <= WORK_MS;
        let progress = self.clock.frame(&mut self.session, elapsed_ms, driver, &has_time);
        if let Some(event) = self.playback.stop_due(self.session.seq()) {
            self.seek(event);
            return Redraw::Components;
        }
        self.resume_after_example();
        self.panels_due_ms -= elapsed_ms;
        self.announce_due_ms -= elapsed_ms;
        self.save_due_ms -= elapsed_ms;
        if self.save_due_ms <= 0.0 || !self.is_running() {
            self.save_due_ms = SAVE_MS;
            self.save_wanted = true;
        }
        // After a broken property no other frame follows.
        let is_last = progress == Progress::Stopped || !self.is_running();
        let panels_are_due = self.panels_due_ms <= 0.0 || is_last;
        let nothing_happened = self.session.seq() == before && self.is_running();
        // A postponed update of the panels is done even if no other event follows.
        if nothing_happened && !(self.panels_are_behind && panels_are_due) {
            return Redraw::Canvas;
        }
        self.stage = Rc::new(self.session.stage());
        self.panels_are_behind = !panels_are_due;
        if panels_are_due {
            self.refresh_panels();
        }
        Redraw::Components
    }

    /// Starts or pauses time.
    pub(crate) fn play(&mut self, playing: bool) {
        self.playback.leave_example();
        self.clock.playing = playing && self.stage.violation.is_none();
        self.rests_at_caption = false;
        self.held = !playing;
        self.refresh();
    }

    /// Goes one event forward.
    pub(crate) fn step_forward(&mut self) {
        self.clock.playing = false;
        self.session.step();
        self.show_new_moment();
    }

    /// Goes one event back.
    pub(crate) fn step_back(&mut self) {
        self.seek(self.session.seq().saturating_sub(1));
    }

    /// Goes forward to the next event of the feed. If none comes, it stays, and returns false.
    pub(crate) fn skip_forward(&mut self) -> bool {
        // A command that needs time can have a long paste behind it, which is slow to copy.
        let before = (!self.session.needs_time()).then(|| self.session.clone());
        if let (Progress::Pending, Some(before)) =
            (self.session.step_interesting(SEARCH_MAX), before)
        {
            self.session = before;
            return false;
        }
        self.clock.playing = false;
        self.show_new_moment();
        true
    }

    /// Goes back to the previous event of the feed.
    pub(crate) fn skip_back(&mut self) {
        self.clock.playing = false;
        self.session.back_interesting();
        self.show_new_moment();
    }

    /// Goes to an event and pauses there.
    pub(crate) fn seek(&mut self, event: u64) {
        self.clock.playing = false;
        self.session.seek(event);
        self.show_new_moment();
    }

    /// The last event of the timeline.
    pub(crate) fn end(&self) -> u64 {
        self.session.end()
    }

    /// Exchanges the timeline for the other one.
    pub(crate) fn switch_timeline(&mut self) {
        self.clock.playing = false;
        self.session.return_to_other();
        self.show_new_moment();
    }

    // Lines

    /// Runs lines now, as a click does. Errors are shown in the terminal.
    pub(crate) fn run(&mut self, lines: &str) {
        self.leave_caption();
        self.playback.stop();
        let before = self.session.seq();
        if self.session.act(lines) != Ok(Issued::AtOnce) {
            self.held = false;
        }
        if self.session.seq() < before {
            // A new cluster starts at time 0.
            self.clock.set(self.session.now_micros());
        }
        self.refresh();
    }

    /// Submits text typed in the terminal; it waits for the running command, and for lines that
    /// are being played. Errors are shown there.
    pub(crate) fn submit(&mut self, text: String) {
        self.leave_caption();
        if self.playback.is_playing() && text.len() <= LONG_PASTE && !self.session.reads() {
            self.playback.typed.push(text);
            self.held = false;
            return self.refresh();
        }
        self.playback.stop();
        // What was given before comes first.
        while self.read_paste(usize::MAX) {}
        let is_long = text.len() > LONG_PASTE;
        if !is_long {
            self.playback.note_typed(&text);
        }
        self.paste = Some(Pasting::new(&self.session, text));
        if is_long {
            // Each frame reads a part of it.
            return;
        }
        self.read_paste(usize::MAX);
        self.resume_after_example();
        self.refresh();
    }

    /// Reads up to `most` more lines of a long text. Returns whether there is more to read.
    fn read_paste(&mut self, most: usize) -> bool {
        let Some(paste) = &mut self.paste else { return false };
        if paste.read_on(&mut self.session, most) == Ok(Progress::Pending) {
            return true;
        }
        self.paste = None;
        self.held &= !self.session.needs_time();
        false
    }

    /// Interrupts the running command (Ctrl-C).
    pub(crate) fn interrupt(&mut self) {
        self.playback.stop();
        if let Some(mut paste) = self.paste.take() {
            paste.discard(&mut self.session);
        }
        self.session.interrupt();
        self.refresh();
    }

    /// Possible continuations of a line.
    pub(crate) fn complete(&self, line: &str) -> Vec<String> {
        self.session.complete(line)
    }

    /// The line that undo takes back, unless it takes back a whole playback.
    pub(crate) fn undo_line(&self) -> Option<&str> {
        self.session.undoes().filter(|_| !self.played_last())
    }

    /// The line that redo runs again.
    pub(crate) fn redo_line(&self) -> Option<&str> {
        self.session.redoes()
    }

    pub(crate) fn undo(&mut self) {
        if self.played_last() {
            return self.undo_played();
        }
        self.session.undo();
        self.show_new_moment();
    }

    pub(crate) fn redo(&mut self) {
        self.session.redo();
        self.show_new_moment();
    }

    pub(crate) fn reset(&mut self) {
        self.session.reset();
        self.show_new_moment();
    }

    // Saved sessions

    /// Replaces the session with a saved one from `source`. Undo returns to this one.
    ///
    /// # Errors
    /// Its script is not valid; nothing is changed then.
    pub(crate) fn load(&mut self, source: Source, shared: Shared) -> Result<(), LinkError> {
        self.session.load(&shared.text)?;
        self.clock.playing = false;
        self.session.arrive(REPLAY_AT_ONCE);
        self.loading = Some((source, shared));
        self.show_new_moment();
        Ok(())
    }

    /// The session that was loaded, once after its replay has finished.
    pub(crate) fn take_loaded(&mut self) -> Option<Loaded> {
        if self.session.is_arriving() {
            return None;
        }
        let (source, shared) = self.loading.take()?;
        let is_same = shared.is_same(&self.session);
        Some(Loaded { source, shared, is_same })
    }

    /// How far a saved session has been replayed, in percent, until it is back.
    pub(crate) fn arrival_percent(&self) -> Option<u64> {
        self.session.arrival_percent()
    }

    /// Lets time run for a command, as it did when the session was saved.
    pub(crate) fn release(&mut self) {
        self.held = false;
    }

    /// The session as text for a link or file that opens `page`, with the state of the page's
    /// `view`.
    pub(crate) fn share(&self, page: &str, view: &str) -> Shared {
        Shared::of(&self.session, page, view)
    }

    /// The session as a script, with everything that the reader would go on with. `None` if the
    /// browser has no room for it: writing it again and again would only hold the page up.
    pub(crate) fn script(&self) -> Option<String> {
        let fits = self.session.recorded_lines() <= LINES_MAX;
        fits.then(|| self.session.saved_with_rest())
    }

    /// Whether the session should be saved now.
    pub(crate) fn wants_saving(&mut self) -> bool {
        std::mem::take(&mut self.save_wanted)
    }

    /// Updates everything after a jump in time.
    fn show_new_moment(&mut self) {
        self.playback.stop();
        self.held = true;
        self.clock.set(self.session.now_micros());
        self.refresh();
    }

    fn refresh(&mut self) {
        self.stage = Rc::new(self.session.stage());
        self.refresh_panels();
        self.save_wanted = true;
    }
}

#[cfg(test)]
mod tests {
    use super::memory::{MEMORY_FULL, MEMORY_SCARCE};
    use super::*;
    use lab_core::session::Opening;

    #[test]
    fn does_not_skip_ahead_in_an_idle_cluster() {
        let setup = "until leader\nadvance 5s".to_owned();
        let session = Session::new(Opening { setup, ..Opening::default() }).expect("a set-up");
        let mut controller = SessionController::new(session, true);
        let end = controller.end();
        assert!(!controller.skip_forward());
        assert!(controller.end() == end && controller.is_running());
    }

    /// The lab gives up moments first, and stops before the memory ends.
    #[test]
    fn stops_before_memory_ends() {
        let session = Session::new(Opening::sandbox()).expect("a set-up that ends");
        let mut controller = SessionController::new(session, true);
        assert!(!controller.mind_memory(MEMORY_SCARCE) && controller.is_running());
        assert!(controller.mind_memory(MEMORY_FULL) && !controller.is_running());
        assert!(!controller.mind_memory(MEMORY_FULL), "it is told once");
    }
}
