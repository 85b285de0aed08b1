//! The clock that maps real time to virtual time: play, pause and speed.
//!
//! Real time is an argument, so the page and the tests of the lessons share this code.

use catalogue::{Arg, Message, msg};

use crate::explain::pace::Happening;
use crate::session::{Progress, Session};

/// A speed that the reader can choose.
pub struct Speed {
    /// Simulated time compared with real time.
    rate: f64,
    /// The speed's name in links and addresses.
    pub id: &'static str,
    label: Label,
}

/// The kind of label that a speed has, with its factor.
#[derive(Clone, Copy)]
enum Label {
    Story,
    Slower(u16),
    RealTime,
    Faster(u16),
    Fastest,
}

impl Speed {
    /// The label in the list of speeds. The fastest one includes [`Clock::measured_speed`].
    pub fn label(&self, measured: Option<u64>) -> Message {
        match (self.label, measured) {
            (Label::Story, _) => msg!("transport-speed-story"),
            (Label::Slower(factor), _) => msg!("transport-speed-slower", factor),
            (Label::RealTime, _) => msg!("transport-speed-real"),
            (Label::Faster(factor), _) => msg!("transport-speed-faster", factor),
            (Label::Fastest, None) => msg!("transport-speed-fastest"),
            (Label::Fastest, Some(factor)) => {
                msg!("transport-speed-fastest-measured", factor = Arg::Count(factor))
            }
        }
    }
}

const fn speed(rate: f64, id: &'static str, label: Label) -> Speed {
    Speed { rate, id, label }
}

/// The speeds. The first one changes with what happens; the last one is as fast as the machine can
/// simulate.
pub const SPEEDS: [Speed; 14] = [
    speed(0.5, "story", Label::Story),
    speed(0.001, "1/1000", Label::Slower(1000)),
    speed(0.01, "1/100", Label::Slower(100)),
    speed(0.02, "1/50", Label::Slower(50)),
    speed(0.05, "1/20", Label::Slower(20)),
    speed(0.1, "1/10", Label::Slower(10)),
    speed(0.2, "1/5", Label::Slower(5)),
    speed(0.5, "1/2", Label::Slower(2)),
    speed(1.0, "1", Label::RealTime),
    speed(3.0, "3", Label::Faster(3)),
    speed(10.0, "10", Label::Faster(10)),
    speed(100.0, "100", Label::Faster(100)),
    speed(1_000.0, "1000", Label::Faster(1000)),
    speed(f64::INFINITY, "max", Label::Fastest),
];

/// The index of "Follow the story".
pub const STORY: usize = 0;

/// Virtual over real time in the story while the reader types a line.
const TYPING_RATE: f64 = 0.05;

/// Real milliseconds that a message takes while the reader follows an election or a write.
const HOP_MS: f64 = 600.0;

/// Real milliseconds over which the speed is measured.
const GAUGE_MS: f64 = 500.0;

/// The default speed outside the story: slow enough to see messages, fast enough to see elections.
const DEFAULT_SPEED: usize = 6;

/// Real milliseconds after which time runs faster for a command that is still waiting.
const PATIENCE_MS: f64 = 1_200.0;

/// Replaces [`PATIENCE_MS`] during slow motion. It is long enough for an election and a write, and
/// limited because some elections never end.
const STORY_PATIENCE_MS: f64 = 8_000.0;

/// Maximum real milliseconds per frame, so that time does not jump after the page was suspended.
const STEP_MS_MAX: f64 = 100.0;

/// Events simulated between two checks of the real time. One that takes a snapshot of a large store
/// is slow.
pub const EVENTS_PER_CHECK: u32 = 100;

/// The source of the session's command lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Driver {
    /// The reader. Time passes between two lines, unless it is paused.
    Reader,
    /// A solution that is played. Time passes only for its commands.
    Playback,
}

/// The virtual time that is shown. It runs smoothly between events.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Clock {
    /// Whether the reader has started the clock.
    pub playing: bool,
    /// An index into [`SPEEDS`].
    pub speed: usize,
    /// The current time in virtual microseconds.
    pub now: f64,
    /// Whether the reader is typing a line. The story waits for slow typists.
    pub is_typing: bool,
    waited_ms: f64,
    /// Virtual over real time while the reader follows something; `None` while only timers run.
    slow_motion: Option<f64>,
    gauge: Gauge,
}

/// A measurement of the real speed.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Gauge {
    start_micros: f64,
    elapsed_ms: f64,
    /// Virtual over real time, as last measured.
    speed: Option<u64>,
}

/// The speed with this name in a link or address: `1/5`, `max`.
pub fn speed_named(name: &str) -> Option<usize> {
    SPEEDS.iter().position(|speed| speed.id == name)
}

impl Clock {
    /// A clock that starts at `now_micros`.
    pub fn new(now_micros: u64, playing: bool) -> Clock {
        Clock {
            playing,
            speed: DEFAULT_SPEED,
            now: now_micros as f64,
            is_typing: false,
            waited_ms: 0.0,
            slow_motion: None,
            gauge: Gauge::default(),
        }
    }

    /// Whether time slows down when something happens that the reader wants to follow.
    pub fn follows_story(&self) -> bool {
        self.speed == STORY
    }

    /// Whether time runs slowly, because something happens that the reader wants to follow.
    pub fn is_slow_motion(&self) -> bool {
        self.slow_motion.is_some()
    }

    /// Whether time runs slowly enough to read at the same time.
    pub fn is_readable(&self) -> bool {
        SPEEDS.get(self.speed).is_some_and(|speed| speed.rate <= 1.0)
    }

    /// Whether time must slow down as soon as something happens. Not for a command that has taken too long already.
    fn looks_out(&self) -> bool {
        self.follows_story() && !self.is_slow_motion() && self.waited_ms <= STORY_PATIENCE_MS
    }

    /// Notes what happens, and the usual time that a message takes.
    fn note(&mut self, happening: Happening, latency_micros: u64) {
        self.slow_motion = (happening != Happening::Nothing && self.follows_story())
            .then(|| (latency_micros as f64 / 1_000.0 / HOP_MS).clamp(0.005, 0.2));
    }

    /// The name of the speed, for [`speed_named`].
    pub fn speed_name(&self) -> &'static str {
        SPEEDS.get(self.speed).map_or("1", |speed| speed.id)
    }

    /// Sets the time, after a jump or when the simulation falls behind.
    pub fn set(&mut self, now_micros: u64) {
        self.now = now_micros as f64;
    }

    /// Simulates one frame of `elapsed_ms`. It stops early once `has_time` returns false, and the
    /// clock falls behind.
    pub fn frame(
        &mut self,
        session: &mut Session,
        elapsed_ms: f64,
        driver: Driver,
        has_time: &dyn Fn() -> bool,
    ) -> Progress {
        if self.follows_story() {
            self.note(session.happening(), session.cluster().settings().latency.0);
        }
        let target = self.after(elapsed_ms, session.needs_time());
        let progress = self.advance(session, target as u64, driver, has_time);
        let goes_on = self.playing || session.needs_time() || driver == Driver::Playback;
        match progress {
            Progress::Reached if goes_on && !self.is_free() => self.now = target,
            Progress::Reached | Progress::Pending => self.set(session.now_micros()),
            Progress::Stopped => {
                self.set(session.now_micros());
                self.playing = false;
            }
        }
        self.measure(elapsed_ms);
        if !session.needs_time() {
            self.rest();
        }
        progress
    }

    /// Simulates up to a moment. While the reader has paused, only as far as a command needs.
    fn advance(
        &self,
        session: &mut Session,
        to_micros: u64,
        driver: Driver,
        has_time: &dyn Fn() -> bool,
    ) -> Progress {
        // The first message of an election must not be halfway before time slows down.
        let looks_out = self.looks_out();
        let budget = if looks_out { 1 } else { EVENTS_PER_CHECK };
        let cue = session.cue();
        loop {
            let progress = if self.playing && driver == Driver::Reader {
                session.advance(to_micros, budget)
            } else {
                session.advance_if_needed(to_micros, budget)
            };
            let slows_down = looks_out && session.happening() != Happening::Nothing;
            if slows_down && progress == Progress::Reached {
                return Progress::Pending;
            }
            if progress != Progress::Pending || slows_down || session.cue() != cue || !has_time() {
                return progress;
            }
        }
    }

    /// The virtual time after `elapsed_ms` of real time. While a command `waits`, time runs faster
    /// and faster, so that timeouts pass quickly.
    fn after(&mut self, elapsed_ms: f64, waits: bool) -> f64 {
        let elapsed_ms = elapsed_ms.clamp(0.0, STEP_MS_MAX);
        self.waited_ms = if waits { self.waited_ms + elapsed_ms } else { 0.0 };
        self.now + elapsed_ms * 1_000.0 * self.rate()
    }

    /// Whether time runs as fast as the machine can simulate.
    pub fn is_free(&self) -> bool {
        self.rate().is_infinite()
    }

    /// Measures the speed after a frame of `elapsed_ms`.
    fn measure(&mut self, elapsed_ms: f64) {
        let gauge = &mut self.gauge;
        gauge.elapsed_ms += elapsed_ms;
        if self.now < gauge.start_micros || gauge.elapsed_ms > 4.0 * GAUGE_MS {
            *gauge = Gauge { start_micros: self.now, elapsed_ms: 0.0, speed: None };
        } else if gauge.elapsed_ms >= GAUGE_MS {
            let rate = (self.now - gauge.start_micros) / (gauge.elapsed_ms * 1_000.0);
            let speed = Some(rate.round_ties_even() as u64);
            *gauge = Gauge { start_micros: self.now, elapsed_ms: 0.0, speed };
        }
    }

    /// The measured speed, if time runs as fast as the machine can simulate.
    pub fn measured_speed(&self) -> Option<u64> {
        self.gauge.speed.filter(|_| self.is_free())
    }

    /// Virtual over real time.
    fn rate(&self) -> f64 {
        if let Some(rate) = self.slow_motion.filter(|_| self.follows_story()) {
            return self.impatient(rate, STORY_PATIENCE_MS);
        }
        if self.is_typing && self.follows_story() && self.waited_ms == 0.0 {
            return TYPING_RATE;
        }
        let chosen = SPEEDS.get(self.speed).map_or(1.0, |speed| speed.rate);
        self.impatient(chosen, PATIENCE_MS)
    }

    /// `rate`, or more once a command has waited for longer than `patience_ms`.
    fn impatient(&self, rate: f64, patience_ms: f64) -> f64 {
        let impatience = (self.waited_ms - patience_ms).max(0.0) / 1_000.0;
        (rate * 4f64.powf(impatience)).min(rate.max(20.0))
    }

    /// Resets the waiting time: no command is waiting.
    pub fn rest(&mut self) {
        self.waited_ms = 0.0;
    }

    /// Whether time runs faster for a waiting command.
    pub fn hurries(&self) -> bool {
        self.waited_ms > if self.is_slow_motion() { STORY_PATIENCE_MS } else { PATIENCE_MS }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn runs_at_the_chosen_speed_and_does_not_jump_after_a_pause() {
        let mut clock = Clock::new(1_000_000, true);
        assert_eq!(clock.after(10.0, false), 1_000_000.0 + 2_000.0);
        assert_eq!(clock.after(60_000.0, false), 1_000_000.0 + 20_000.0);
    }

    #[test]
    fn measures_the_maximum_speed() {
        let mut clock = Clock { speed: SPEEDS.len() - 1, ..Clock::new(0, true) };
        assert!(clock.is_free());
        for frame in 1..=40 {
            clock.set(frame * 16_000_000);
            clock.measure(16.0);
        }
        assert_eq!(clock.measured_speed(), Some(1_000));
        clock.set(0);
        clock.measure(16.0);
        assert_eq!(clock.measured_speed(), None, "time went back");
    }

    #[test]
    fn a_message_takes_as_long_as_a_reader_needs_while_something_happens() {
        let mut clock = Clock { speed: STORY, ..Clock::new(0, true) };
        assert_eq!(clock.rate(), 0.5);
        for latency_micros in [10_000, 40_000] {
            clock.note(Happening::Election, latency_micros);
            let real_ms = latency_micros as f64 / 1_000.0 / clock.rate();
            assert!((real_ms - HOP_MS).abs() < 0.001, "{real_ms}");
        }
        for _ in 0..50 {
            clock.after(100.0, true);
        }
        assert!(!clock.hurries(), "a command that waits does not hurry an election");
        for _ in 0..100 {
            clock.after(100.0, true);
        }
        assert!(clock.hurries() && clock.rate() > 5.0, "unless it does not end");
        clock.note(Happening::Nothing, 10_000);
        assert!(!clock.looks_out(), "nor does each new election take a frame");
        clock.after(16.0, false);
        assert!(clock.looks_out());
        assert_eq!(clock.rate(), 0.5);
        clock.speed = DEFAULT_SPEED;
        clock.note(Happening::Election, 10_000);
        assert_eq!(clock.rate(), 0.2, "other speeds stay as they are");
    }

    #[test]
    fn runs_faster_while_a_command_waits() {
        let mut clock = Clock::new(0, false);
        for _ in 0..40 {
            clock.after(100.0, true);
        }
        assert!(clock.hurries());
        assert!(clock.rate() > 2.0);
        clock.after(16.0, false);
        assert_eq!(clock.rate(), 0.2);
    }
}
