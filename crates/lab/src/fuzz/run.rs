//! Runs one seed: a safety phase with faults, then a liveness phase without them.

use sim::Event;

use super::mix::Mix;
use super::recording::{Ending, Recording, Timed, Verdict, finish, judge};
use super::restore;
use super::tally::{Observer, Strike};
use super::{FuzzOptions, Tally};
use histories::keys::Searched;
use lab_core::session::{Opening, Session, Traced};
use sim::member::Micros;

/// Maximum number of states that the linearizability search tries per key.
const SEARCH_BUDGET: u64 = 5_000;

/// Results of one seed.
pub(super) struct SeedResult {
    pub(super) tally: Tally,
    pub(super) events: u64,
    pub(super) calls: u64,
    pub(super) searched: Searched,
    pub(super) nodes: u8,
    pub(super) recording: Recording,
    pub(super) trace_hash: u64,
    pub(super) verdict: Option<Verdict>,
}

/// Runs one seed.
pub(super) fn run(seed: u64, options: &FuzzOptions) -> SeedResult {
    let mix = Mix::new(seed, options.nodes, &options.disabled);
    let mut driver = Driver::new(mix);
    driver.safety(options.steps);
    driver.liveness();
    driver.end()
}

struct Driver {
    session: Session,
    mix: Mix,
    observer: Observer,
    recording: Recording,
}

impl Driver {
    fn new(mix: Mix) -> Driver {
        let opening = Opening { interactive: false, ..Opening::default() };
        let mut session = Session::new(opening).expect("an empty set-up is well-formed");
        session.keep_trace();
        for line in &mix.opening {
            session.apply(line).expect("the fuzzer writes lines of the language");
        }
        let opening = mix.opening.clone();
        let recording = Recording { opening, lines: Vec::new(), ending: Ending::Open };
        let observer = Observer::new(session.cluster());
        Driver { session, mix, observer, recording }
    }

    /// Issues faults and calls for `steps` events.
    fn safety(&mut self, steps: u64) {
        while self.session.seq() < steps {
            let at = self.mix.next_at();
            self.session.await_time(Micros(at));
            while self.session.now_micros() < at && self.step() {}
            if self.is_over() {
                return;
            }
            for line in self.mix.next(self.session.cluster()) {
                let at_micros = self.session.now_micros();
                self.observer.before_line(self.session.cluster());
                let timed = Timed { at_micros, line };
                self.session.apply(&timed.text()).expect("the fuzzer writes lines of the language");
                let events = self.take_events();
                let events: Vec<&Event> = events.iter().collect();
                self.observer.after_line(&timed.line, &events, self.session.cluster());
                self.recording.lines.push(timed);
            }
        }
    }

    /// Ends all faults. The cluster must recover within a fixed number of election timeouts.
    fn liveness(&mut self) {
        if self.is_over() {
            self.recording.ending = Ending::Violation;
            return;
        }
        let election_micros = self.session.cluster().settings().election_timeout.0;
        let at_micros = self.session.now_micros();
        let members = self.session.cluster().configuration();
        let voters = (!members.learners.is_empty()).then_some(members.voters);
        self.recording.ending = Ending::Liveness { at_micros, election_micros, voters };
        let ending = self.recording.ending_lines().join("\n");
        self.observer.before_line(self.session.cluster());
        self.session.apply(&ending).expect("the fuzzer writes lines of the language");
        finish(&mut self.session);
        // Keep this ending even after a safety violation, which may need these lines to reproduce.
        self.take_events();
    }

    fn is_over(&self) -> bool {
        self.session.cluster().violation().is_some()
    }

    fn step(&mut self) -> bool {
        let advanced = self.session.step();
        self.take_events();
        advanced
    }

    fn take_events(&mut self) -> Vec<Event> {
        let mut events = Vec::new();
        for traced in self.session.take_trace() {
            if let Traced::Event(event) = traced {
                self.observer.observe(&event);
                events.push(*event);
            }
        }
        events
    }

    fn end(mut self) -> SeedResult {
        let mut verdict = judge(&self.session);
        let cluster = self.session.cluster();
        self.observer.tally.count_calls(cluster);
        self.observer.count_certificates(cluster);
        if verdict.is_none() && restore::is_possible(cluster) {
            self.observer.tally.add(Strike::Restored, 1);
        }
        let operations = histories::operations(cluster.history().iter());
        let mut searched = Searched::default();
        match histories::keys::check(&operations, SEARCH_BUDGET) {
            Ok(found) => searched = found,
            Err(misfit) => verdict = verdict.or_else(|| Some(Verdict::of_history(&misfit))),
        }
        SeedResult {
            tally: self.observer.tally,
            events: cluster.seq().0,
            calls: operations.len() as u64,
            searched,
            nodes: self.mix.nodes,
            trace_hash: cluster.trace_hash(),
            recording: self.recording,
            verdict,
        }
    }
}
