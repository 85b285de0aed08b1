//! A lesson's solution, or an example of its text, while it is played: a line at a time.

use script::{Line, parse_script};

/// Real milliseconds to find a text, and to read one letter of it.
const FIND_MS: f64 = 800.0;
const LETTER_MS: f64 = 40.0;
/// Readers skim the rest of a long line.
const LETTERS_MAX: usize = 40;
/// Real milliseconds to notice the next line below a comment, which says what it is about.
const GLANCE_MS: f64 = 600.0;

/// What the reader sees of the line that runs or comes next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Caption {
    /// The comment above this line and those that follow it.
    pub(crate) comment: String,
    pub(crate) line: String,
    /// The first line of its output, once it has ended.
    pub(crate) answer: String,
}

/// Lines that are played one after the other.
pub(crate) struct Solution {
    steps: Vec<Caption>,
    /// Index of the step that runs or comes next.
    at: usize,
    phase: Phase,
    /// Number of undo steps of the session before each line that was played.
    starts: Vec<usize>,
}

/// What happens to the current line. The reader has some real milliseconds left to read.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Phase {
    /// It comes next.
    Announced {
        reading_ms: f64,
    },
    Running,
    /// It has ended, and its answer is shown.
    Answered {
        reading_ms: f64,
    },
}

/// What to do when no command of the solution is running.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Next {
    /// The reader is still reading the caption.
    Wait,
    /// Run this line.
    Run(String),
    /// It is over.
    End,
}

impl Solution {
    /// Comments explain the lines below them.
    pub(crate) fn new(lines: &str) -> Solution {
        let mut steps: Vec<Caption> = Vec::new();
        let mut comment = String::new();
        // Whether a line has followed the comment.
        let mut used = false;
        for line in parse_script(lines).unwrap_or_default().iter().map(Line::text) {
            match line.trim().strip_prefix('#') {
                Some(more) if used => {
                    more.trim().clone_into(&mut comment);
                    used = false;
                }
                Some(more) => {
                    comment = format!("{comment} {}", more.trim()).trim().to_owned();
                }
                None if line.is_empty() => {}
                None => {
                    steps.push(Caption { comment: comment.clone(), line, ..Caption::default() });
                    used = true;
                }
            }
        }
        let phase = Phase::Running;
        let mut solution = Solution { steps, at: 0, phase, starts: Vec::new() };
        solution.go_to(0);
        solution
    }

    /// Adds lines at the end.
    pub(crate) fn append(&mut self, lines: &str) {
        self.steps.extend(Solution::new(lines).steps);
    }

    /// The line that runs or comes next. There is none after the last one.
    pub(crate) fn caption(&self) -> Option<&Caption> {
        self.steps.get(self.at)
    }

    fn go_to(&mut self, at: usize) {
        let before = at.checked_sub(1).and_then(|before| self.steps.get(before));
        let reading_ms = self.steps.get(at).map_or(0.0, |step| {
            let read = |text: &str| FIND_MS + LETTER_MS * text.chars().count() as f64;
            let waits = ["until ", "advance "].iter().any(|word| step.line.starts_with(word));
            let is_new = before.is_none_or(|before| before.comment != step.comment);
            match step.comment.as_str() {
                "" if waits => 0.0,
                "" => read(&step.line.chars().take(LETTERS_MAX).collect::<String>()),
                comment if is_new => read(comment),
                _ if waits => 0.0,
                _ => GLANCE_MS,
            }
        });
        self.at = at;
        self.phase = Phase::Announced { reading_ms };
        if let Some(step) = self.steps.get_mut(at) {
            step.answer.clear();
        }
    }

    /// Continues after `elapsed_ms`. With `reads`, it waits until the reader has read what is new.
    /// `answer` is what the line has printed that just ended; `undo_depth` is the session's.
    pub(crate) fn next(
        &mut self,
        elapsed_ms: f64,
        reads: bool,
        answer: &str,
        undo_depth: usize,
    ) -> Next {
        match &mut self.phase {
            Phase::Announced { reading_ms } => *reading_ms -= elapsed_ms,
            Phase::Answered { reading_ms } if reads && *reading_ms > elapsed_ms => {
                *reading_ms -= elapsed_ms;
                return Next::Wait;
            }
            Phase::Running if reads && !answer.is_empty() => {
                let shown: String = answer.chars().take(LETTERS_MAX).collect();
                let reading_ms = FIND_MS + LETTER_MS * shown.chars().count() as f64;
                self.phase = Phase::Answered { reading_ms };
                if let Some(step) = self.steps.get_mut(self.at) {
                    answer.clone_into(&mut step.answer);
                }
                return Next::Wait;
            }
            Phase::Running | Phase::Answered { .. } => self.go_to(self.at + 1),
        }
        let Some(step) = self.steps.get(self.at) else { return Next::End };
        if reads && matches!(self.phase, Phase::Announced { reading_ms } if reading_ms > 0.0) {
            return Next::Wait;
        }
        self.phase = Phase::Running;
        self.starts.truncate(self.at);
        self.starts.push(undo_depth);
        Next::Run(step.line.clone())
    }

    /// Goes back to the start of the line that runs, or else of the one before. Returns the number
    /// of undo steps that the session had there.
    pub(crate) fn back(&mut self) -> Option<usize> {
        let is_announced = matches!(self.phase, Phase::Announced { .. });
        let at = if is_announced { self.at.checked_sub(1)? } else { self.at };
        let start = self.starts.get(at).copied();
        self.go_to(at);
        start
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LINES: &str =
        "# The leader\n# crashes\ncrash leader\nuntil leader\n# It comes back\nrestart";

    fn caption(comment: &str, line: &str) -> Caption {
        Caption { comment: comment.to_owned(), line: line.to_owned(), ..Caption::default() }
    }

    fn run(line: &str) -> Next {
        Next::Run(line.to_owned())
    }

    #[test]
    fn runs_each_line_after_its_caption_was_read() {
        let mut solution = Solution::new(LINES);
        assert_eq!(solution.caption(), Some(&caption("The leader crashes", "crash leader")));
        assert_eq!(solution.next(16.0, true, "", 0), Next::Wait);
        assert_eq!(solution.next(5_000.0, true, "", 0), run("crash leader"));
        assert_eq!(solution.next(16.0, true, "", 1), run("until leader"), "nothing new to read");
        assert_eq!(solution.next(16.0, true, "", 1), Next::Wait);
        assert_eq!(solution.caption(), Some(&caption("It comes back", "restart")));
        assert_eq!(solution.next(5_000.0, true, "", 1), run("restart"));
        assert_eq!(solution.next(5_000.0, true, "", 2), Next::End);
        assert_eq!(solution.caption(), None);
    }

    #[test]
    fn shows_what_a_line_printed() {
        let mut solution = Solution::new("etcdctl put a 1\netcdctl get a");
        assert_eq!(solution.next(9_000.0, true, "", 0), run("etcdctl put a 1"));
        assert_eq!(solution.next(16.0, true, "OK", 1), Next::Wait);
        assert_eq!(solution.caption().map(|caption| caption.answer.as_str()), Some("OK"));
        assert_eq!(solution.next(16.0, true, "OK", 1), Next::Wait);
        assert_eq!(solution.next(9_000.0, true, "OK", 1), Next::Wait);
        assert_eq!(solution.caption(), Some(&caption("", "etcdctl get a")));
        assert_eq!(solution.next(9_000.0, true, "OK", 1), run("etcdctl get a"));
    }

    #[test]
    fn goes_back_to_the_start_of_a_line_and_then_to_the_line_before() {
        let mut solution = Solution::new("etcdctl put a 1\n\netcdctl put a 2");
        assert_eq!(solution.back(), None, "nothing was played yet");
        assert_eq!(solution.next(9_000.0, true, "", 4), run("etcdctl put a 1"));
        assert_eq!(solution.next(16.0, true, "", 5), Next::Wait);
        assert_eq!(solution.next(9_000.0, true, "", 5), run("etcdctl put a 2"));
        assert_eq!(solution.back(), Some(5));
        assert_eq!(solution.back(), Some(4));
        assert_eq!(solution.caption(), Some(&caption("", "etcdctl put a 1")));
        assert_eq!(solution.next(9_000.0, true, "", 4), run("etcdctl put a 1"));
    }

    #[test]
    fn does_not_wait_at_high_speeds() {
        let mut solution = Solution::new(LINES);
        for _ in 0..3 {
            assert!(matches!(solution.next(16.0, false, "", 0), Next::Run(_)));
        }
        assert_eq!(solution.next(16.0, false, "", 0), Next::End);
    }
}
