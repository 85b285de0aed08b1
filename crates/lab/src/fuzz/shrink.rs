//! Shrinks a failing script to a short one that fails in the same way. Uses delta debugging (Zeller
//! and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002).

use super::recording::{Broken, Ending, Recording, Timed, Verdict, judge, replay};

/// A shrunk script.
pub(super) struct Shrunk {
    pub(super) recording: Recording,
    /// The violation that the script causes.
    pub(super) verdict: Verdict,
}

/// Shrinks a recording that violates `broken`, in at most `tries` attempts. Returns `None` if
/// replaying the recording doesn't reproduce the violation.
pub(super) fn shrink(recording: &Recording, broken: &Broken, tries: u32) -> Option<Shrunk> {
    let mut shrinker = Shrinker { broken, tries, tried: 0, verdict: None };
    let mut best = recording.clone();
    if !shrinker.fails(&best) {
        return None;
    }
    shrinker.without_ending(&mut best);
    loop {
        let before = best.clone();
        shrinker.lines(&mut best);
        shrinker.opening(&mut best);
        if best == before || shrinker.is_out_of_tries() {
            break;
        }
    }
    shrinker.times(&mut best);
    // Run the final script once more to get its own explanation.
    shrinker.tries += 1;
    shrinker.fails(&best);
    Some(Shrunk { recording: best, verdict: shrinker.verdict? })
}

struct Shrinker<'a> {
    broken: &'a Broken,
    tries: u32,
    tried: u32,
    /// Verdict of the latest failing script.
    verdict: Option<Verdict>,
}

impl Shrinker<'_> {
    fn is_out_of_tries(&self) -> bool {
        self.tried >= self.tries
    }

    /// Whether a script breaks the same property.
    fn fails(&mut self, recording: &Recording) -> bool {
        if self.is_out_of_tries() {
            return false;
        }
        self.tried += 1;
        match judge(&replay(&recording.text())) {
            Some(verdict) if verdict.broken == *self.broken => {
                self.verdict = Some(verdict);
                true
            }
            Some(_) | None => false,
        }
    }

    fn accept(&mut self, best: &mut Recording, candidate: Recording) -> bool {
        let fails = candidate != *best && self.fails(&candidate);
        if fails {
            *best = candidate;
        }
        fails
    }

    /// Drops the liveness phase if the violation doesn't need it.
    fn without_ending(&mut self, best: &mut Recording) {
        let ending = match self.broken {
            Broken::Safety(_) => Ending::Violation,
            Broken::Linearizability => Ending::Open,
            Broken::Stores | Broken::Liveness(_) | Broken::Quorum | Broken::Restored => return,
        };
        self.accept(best, Recording { ending, ..best.clone() });
    }

    /// Removes chunks of lines, last chunk first, halving the chunk size down to single lines.
    fn lines(&mut self, best: &mut Recording) {
        let mut size = best.lines.len().div_ceil(2);
        while size > 0 && !self.is_out_of_tries() {
            let mut end = best.lines.len();
            let mut left_out = false;
            while end > 0 {
                let start = end.saturating_sub(size);
                let mut candidate = best.clone();
                candidate.lines.drain(start..end);
                left_out |= self.accept(best, candidate);
                end = start;
            }
            // Repeat with single lines, since one removal may allow another.
            if size > 1 || !left_out {
                size /= 2;
            }
        }
    }

    /// Removes settings one at a time, except for the cluster size and the seed.
    fn opening(&mut self, best: &mut Recording) {
        let mut place = 0;
        while let Some(line) = best.opening.get(place) {
            let stays = line.starts_with("nodes ") || line.starts_with("seed ");
            let mut candidate = best.clone();
            candidate.opening.remove(place);
            if stays || !self.accept(best, candidate) {
                place += 1;
            }
        }
    }

    /// Rounds the times and moves the ending closer to the last line, for readability.
    fn times(&mut self, best: &mut Recording) {
        for unit in [1_000_000, 100_000, 10_000, 1_000] {
            let round = |at: u64| at.div_ceil(unit) * unit;
            let mut candidate = best.clone();
            for timed in &mut candidate.lines {
                timed.at_micros = round(timed.at_micros);
            }
            if let Ending::Liveness { at_micros, .. } = &mut candidate.ending {
                *at_micros = round(*at_micros);
            }
            if self.accept(best, candidate) {
                break;
            }
        }
        if let Ending::Liveness { election_micros, voters, .. } = best.ending {
            let at_micros = best.lines.last().map_or(0, |Timed { at_micros, .. }| *at_micros);
            let ending =
                Ending::Liveness { at_micros: at_micros + 1_000_000, election_micros, voters };
            self.accept(best, Recording { ending, ..best.clone() });
        }
    }
}
