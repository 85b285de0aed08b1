//! Drives the session and its clock for the [`super::Playback`].

use std::sync::Arc;

use lab_core::clock::STORY;
use lab_core::explain::view::{FeedItem, Mark};

use super::example::Example;
use super::solution::{Caption, Next, Solution};
use super::{Redraw, SessionController};

impl SessionController {
    /// Resets the session and plays lines, each when the one before it ends: the same run as in
    /// `lab lessons check`, at any speed.
    pub(crate) fn play_solution(&mut self, lines: &[String]) {
        let depth = self.session.undo_depth();
        self.reset();
        let lines = lines.join("\n");
        self.start(&lines, &lines, depth);
    }

    /// Plays an example of the text from the start of the lesson. After its first lines have been
    /// played, only the others follow.
    pub(crate) fn play_example(&mut self, lines: &str) {
        let (rest, depth) = self.playback.continuation(lines).unwrap_or_else(|| {
            let depth = self.session.undo_depth();
            self.reset();
            (lines, depth)
        });
        self.start(lines, rest, depth);
    }

    /// Plays lines from this moment on. Single lines, as in hints, wait for each other.
    pub(crate) fn play_from_here(&mut self, lines: &str) {
        if self.playback.append(lines) {
            self.held = false;
        } else {
            self.start(lines, lines, self.session.undo_depth());
        }
    }

    fn start(&mut self, lines: &str, rest: &str, depth: usize) {
        // Time runs again if it ran before the reader began to type an example.
        self.clock.playing |= self.playback.leave_example() == Some(true);
        self.held = false;
        self.playback.start(lines, rest, depth);
        self.refresh();
    }

    /// Whether nothing was done since something was played. Then undo takes back all of it.
    pub(crate) fn played_last(&self) -> bool {
        self.playback.was_last()
    }

    /// Returns to what the reader had before something was played.
    pub(crate) fn undo_played(&mut self) {
        if let Some(depth) = self.playback.take_depth() {
            self.session.undo_to(depth);
            self.show_new_moment();
        }
    }

    /// Goes back to the start of the line that is played, or to the one before.
    pub(crate) fn play_line_again(&mut self) {
        if let Some(depth) = self.playback.solution.as_mut().and_then(Solution::back) {
            self.session.undo_to(depth);
            self.clock.set(self.session.now_micros());
            self.refresh();
        }
    }

    /// The line that is played, or comes next.
    pub(crate) fn caption(&self) -> Option<&Caption> {
        self.playback.caption()
    }

    /// Runs the next line of the solution when the one before it has ended. Time stands still while
    /// its caption is read; then this returns what to draw.
    pub(super) fn continue_solution(&mut self, elapsed_ms: f64) -> Option<Redraw> {
        while !self.session.needs_time()
            && let Some(solution) = &mut self.playback.solution
        {
            let caption = solution.caption().cloned();
            let depth = self.session.undo_depth();
            let answer = self.session.terminal().last().map_or("", |entry| {
                let printed = if entry.stderr.is_empty() { &entry.stdout } else { &entry.stderr };
                printed.lines().next().unwrap_or_default()
            });
            match solution.next(elapsed_ms, self.clock.is_readable(), answer, depth) {
                // While the reader reads, everything shows the same moment.
                Next::Wait if self.panels_are_behind => {
                    self.refresh();
                    return Some(Redraw::Components);
                }
                Next::Wait if solution.caption() == caption.as_ref() => {
                    return Some(Redraw::Canvas);
                }
                Next::Wait => return Some(Redraw::Components),
                Next::Run(line) => {
                    // Errors are shown in the terminal.
                    let _ = self.session.typed(&line);
                }
                Next::End => {
                    self.playback.solution = None;
                    for text in std::mem::take(&mut self.playback.typed) {
                        self.submit(text);
                    }
                }
            }
            self.refresh();
        }
        None
    }

    /// Prepares the session for an example that the reader is about to type: it is reset and
    /// paused, so that the answers are those of the text. Afterwards time runs again if it ran
    /// before.
    pub(crate) fn start_example(&mut self, lines: &str) {
        let plays = self.playback.leave_example().unwrap_or(self.clock.playing);
        let depth = self.session.undo_depth();
        self.reset();
        self.play(false);
        self.playback.follow_example(Example::new(lines, plays), depth);
    }

    /// The next line of the example that the reader is typing.
    pub(crate) fn line_to_type(&self) -> Option<&str> {
        self.playback.example().and_then(Example::next_line)
    }

    /// Starts time again when the example is over and its last command has ended.
    pub(super) fn resume_after_example(&mut self) {
        let is_over = self.playback.example().is_some_and(Example::is_over);
        if is_over && !self.session.needs_time() && self.playback.leave_example() == Some(true) {
            self.play(true);
        }
    }

    /// Plays from a second before the last fault up to the current event, and stops there.
    pub(crate) fn watch_last_fault(&mut self) {
        let now = self.session.seq();
        let feed: Vec<&Arc<FeedItem>> =
            self.session.told().take_while(|item| item.seq <= now).collect();
        let fault = feed.iter().rposition(|item| item.mark == Mark::Fault);
        let start = fault.and_then(|place| feed.get(..=place)).map_or(0, |before| {
            let from = before.last().map_or(0, |fault| fault.at_micros.saturating_sub(1_000_000));
            let mut earlier = before.iter().rev().skip(1);
            earlier.find(|item| item.at_micros <= from).map_or(0, |item| item.seq)
        });
        self.seek(start);
        self.clock.speed = STORY;
        self.play(true);
        self.playback.stop_at(now);
    }
}
