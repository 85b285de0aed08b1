//! What the page plays for the reader: a solution, an example, or the way to an opened moment.
//!
//! It keeps the state and decides what comes next. It never changes the session.

use super::example::Example;
use super::solution::{Caption, Solution};

/// The lines that were played last.
struct Played {
    lines: String,
    /// Number of undo steps that the session had before.
    depth: usize,
    /// Whether the reader has done nothing else since.
    is_last: bool,
}

/// State of the playback.
#[derive(Default)]
pub(super) struct Playback {
    /// The lines that are being played.
    pub(super) solution: Option<Solution>,
    /// The example that the reader is typing.
    example: Option<Example>,
    played: Option<Played>,
    /// What the reader has typed meanwhile. It runs after the last line.
    pub(super) typed: Vec<String>,
    /// The event at which time stops, while the reader watches what led to an opened moment.
    stops_at: Option<u64>,
}

impl Playback {
    /// Starts playing `rest`, the end of `lines`. Undo returns to `depth` undo steps.
    pub(super) fn start(&mut self, lines: &str, rest: &str, depth: usize) {
        self.solution = Some(Solution::new(rest));
        self.played = Some(Played { lines: lines.to_owned(), depth, is_last: true });
    }

    /// If `lines` continue what was just played: the new lines, and the undo depth before all.
    pub(super) fn continuation<'a>(&self, lines: &'a str) -> Option<(&'a str, usize)> {
        let played = self.played.as_ref().filter(|played| played.is_last)?;
        let rest = lines.strip_prefix(played.lines.as_str())?;
        rest.starts_with('\n').then_some((rest, played.depth))
    }

    /// Queues a single line behind another one that is still playing. Returns whether it did.
    pub(super) fn append(&mut self, line: &str) -> bool {
        let is_single = |lines: &str| !lines.contains('\n');
        let waits = is_single(line) && self.played.as_ref().is_some_and(|it| is_single(&it.lines));
        self.solution.as_mut().filter(|_| waits).map(|solution| solution.append(line)).is_some()
    }

    /// Stops playing, because the reader does something else.
    pub(super) fn stop(&mut self) {
        self.solution = None;
        self.typed.clear();
        self.stops_at = None;
        if let Some(played) = &mut self.played {
            played.is_last = false;
        }
    }

    pub(super) fn is_playing(&self) -> bool {
        self.solution.is_some()
    }

    /// Whether the reader has done nothing since lines were played.
    pub(super) fn was_last(&self) -> bool {
        self.played.as_ref().is_some_and(|played| played.is_last)
    }

    /// Forgets what was played, and returns the undo depth before it.
    pub(super) fn take_depth(&mut self) -> Option<usize> {
        self.played.take().map(|played| played.depth)
    }

    /// The line that is played, or comes next.
    pub(super) fn caption(&self) -> Option<&Caption> {
        self.solution.as_ref().and_then(Solution::caption)
    }

    /// Makes time stop at an event.
    pub(super) fn stop_at(&mut self, event: u64) {
        self.stops_at = Some(event);
    }

    /// The event to stop at, once the session has reached it.
    pub(super) fn stop_due(&self, now: u64) -> Option<u64> {
        self.stops_at.filter(|event| now >= *event)
    }

    /// Starts following an example that the reader types. Undo returns to `depth` undo steps.
    pub(super) fn follow_example(&mut self, example: Example, depth: usize) {
        self.example = Some(example);
        self.played = Some(Played { lines: String::new(), depth, is_last: false });
    }

    /// The example that the reader is typing.
    pub(super) fn example(&self) -> Option<&Example> {
        self.example.as_ref()
    }

    /// Notes text that the reader typed.
    pub(super) fn note_typed(&mut self, text: &str) {
        if let Some(example) = &mut self.example {
            example.typed(text);
        }
    }

    /// Stops following the example, if there is one. Returns whether time ran before it.
    pub(super) fn leave_example(&mut self) -> Option<bool> {
        self.example.take().map(|example| example.plays_after())
    }
}
