//! Simulates thousands of elections in small clusters, each with its own seed, and counts the
//! results.
//!
//! Each run is a real [`Cluster`] with its disks and checkers: it starts, elects a leader, loses
//! it, and elects the next. [`Wanted::lines`] writes a run as a script, to look at the slowest one,
//! unless it uses [`Wanted::timeouts`], which etcd does not have. [`Chances::run`] simulates a
//! limited number of events at a time, and the results do not depend on that limit.

use script::Command;
use sim::member::Micros;
use sim::member::raft_core::{NodeId, RoleKind, Term};
use sim::{Action, Cluster, EventKind, Setting, Settings, Switch, duration_text};

/// Virtual time after which a run without a leader is given up.
const PATIENCE: u64 = 60_000_000;
/// If the leader was replaced just before its crash, the crash is delayed by this time.
const LATER: u64 = 100_000;

/// Initial state of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Beginning {
    /// All nodes start at the same time, and there has never been a leader.
    ColdStart,
    /// A leader leads for a while, and crashes.
    LeaderCrashes,
}

/// Parameters of a simulation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Number of nodes, 1 to 7.
    pub nodes: u8,
    /// Heartbeat interval.
    pub heartbeat: Micros,
    /// Minimum election timeout.
    pub election_timeout: Micros,
    /// Number of different election timeouts, each one heartbeat longer than the one before. `None`
    /// means as many as etcd has: one per heartbeat in the election timeout. With 1, all are equal.
    pub timeouts: Option<u32>,
    /// One-way latency.
    pub latency: Micros,
    /// Maximum random addition to the latency.
    pub jitter: Micros,
    /// Whether PreVote is on.
    pub pre_vote: bool,
    /// Initial state of each run.
    pub beginning: Beginning,
    /// Number of runs.
    pub runs: u32,
    /// Seed of the random generator.
    pub seed: u64,
}

impl Default for Wanted {
    fn default() -> Wanted {
        let usual = Settings::default();
        Wanted {
            nodes: 5,
            heartbeat: usual.heartbeat,
            election_timeout: usual.election_timeout,
            timeouts: None,
            latency: usual.latency,
            jitter: usual.jitter,
            pre_vote: usual.pre_vote,
            beginning: Beginning::LeaderCrashes,
            runs: 10_000,
            seed: 1,
        }
    }
}

impl Wanted {
    /// Settings to change in a new cluster, in an order in which each step is valid.
    fn settings(&self) -> Vec<Setting> {
        let usual = Settings::default();
        let mut list = Vec::new();
        let heartbeat =
            (self.heartbeat != usual.heartbeat).then_some(Setting::Heartbeat(self.heartbeat));
        let slower = self.heartbeat > usual.heartbeat;
        list.extend(heartbeat.filter(|_| !slower));
        if self.election_timeout != usual.election_timeout {
            list.push(Setting::ElectionTimeout(self.election_timeout));
        }
        list.extend(heartbeat.filter(|_| slower));
        if self.latency != usual.latency {
            list.push(Setting::Latency(self.latency));
        }
        if self.jitter != usual.jitter {
            list.push(Setting::Jitter(self.jitter));
        }
        if !self.pre_vote {
            list.push(Setting::PreVote(Switch::Off));
        }
        list
    }

    /// Seed of a run, counted from 0. Different seeds share no runs.
    pub fn seed_of(&self, run: u32) -> u64 {
        mixed(mixed(self.seed).wrapping_add(u64::from(run)))
    }

    /// Time for which the first leader leads before it crashes: long enough for all nodes to notice
    /// it, then at a random point between two heartbeats.
    fn reign(&self, seed: u64) -> u64 {
        let settled = 2 * self.heartbeat.0 + 2 * (self.latency.0 + self.jitter.0);
        settled + mixed(!seed) % self.heartbeat.0
    }

    /// A run as lines of the script language; `None` if etcd does not have these settings.
    pub fn lines(&self, seed: u64) -> Option<String> {
        if self.timeouts.is_some() {
            return None;
        }
        let mut lines = format!("nodes {}\nseed {seed}\n", self.nodes);
        for setting in self.settings() {
            lines.push_str(&format!("{}\n", Command::Set(setting)));
        }
        if self.beginning == Beginning::LeaderCrashes {
            let reign = duration_text(Micros(self.reign(seed)));
            lines.push_str(&format!("until leader\nadvance {reign}\ncrash leader\n"));
        }
        lines.push_str("until leader\n");
        Some(lines)
    }
}

/// Turns neighbouring seeds into unrelated numbers (the finalizer of SplitMix64).
fn mixed(seed: u64) -> u64 {
    let mut word = seed.wrapping_add(0x9E37_79B9_7F4A_7C15);
    word = (word ^ (word >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ (word >> 31)
}

/// Progress of a simulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// Finished runs.
    pub done: u32,
    /// Requested runs.
    pub of: u32,
    /// Simulated events.
    pub events: u64,
}

impl Progress {
    /// Whether all runs are finished.
    pub fn is_done(self) -> bool {
        self.done == self.of
    }
}

/// A remarkable run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Notable {
    /// Its seed: see [`Wanted::lines`].
    pub seed: u64,
    /// Time until there was a leader, in microseconds.
    pub micros: u64,
    /// Number of terms without a leader.
    pub split: u32,
}

/// Results.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Runs with a new leader.
    pub led: u32,
    /// Runs without a new leader within a minute.
    pub given_up: u32,
    /// Number of runs by the number of terms without a leader, which means a split vote.
    pub by_split: Vec<u32>,
    /// Number of runs by the time until there was a leader, in whole milliseconds.
    by_millis: Vec<u32>,
    /// The slowest run.
    pub slowest: Option<Notable>,
    /// The first run with the most terms without a leader.
    pub most_split: Option<Notable>,
}

/// A bar of a histogram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bar {
    /// Start, in milliseconds.
    pub from_ms: u32,
    /// End, in milliseconds, where the next bar starts.
    pub to_ms: u32,
    /// Number of runs.
    pub runs: u32,
}

impl Tally {
    fn count(&mut self, run: Notable) {
        self.led += 1;
        bump(&mut self.by_split, run.split as usize);
        bump(&mut self.by_millis, usize::try_from(run.micros / 1_000).unwrap_or(usize::MAX));
        if self.slowest.is_none_or(|slowest| run.micros > slowest.micros) {
            self.slowest = Some(run);
        }
        if self.most_split.is_none_or(|most| run.split > most.split) {
            self.most_split = Some(run);
        }
    }

    /// Number of runs with at least one term without a leader.
    pub fn with_split(&self) -> u32 {
        self.led - self.by_split.first().copied().unwrap_or(0)
    }

    /// Number of elections, won or not.
    pub fn elections(&self) -> u64 {
        let terms = |(split, runs): (usize, &u32)| (split as u64 + 1) * u64::from(*runs);
        self.by_split.iter().enumerate().map(terms).sum()
    }

    /// Time in whole milliseconds, rounded down, within which this percentage of the runs had a
    /// leader. `None` if no run had one. Runs that were given up do not count.
    pub fn within_ms(&self, percent: u32) -> Option<u32> {
        let wanted = (u64::from(self.led) * u64::from(percent)).div_ceil(100).max(1);
        let mut sum = 0;
        let place = self.by_millis.iter().position(|runs| {
            sum += u64::from(*runs);
            sum >= wanted
        })?;
        u32::try_from(place).ok()
    }

    /// Median time until there was a leader, in milliseconds.
    pub fn median_ms(&self) -> Option<u32> {
        self.within_ms(50)
    }

    /// Histogram of the times, with `most` bars at most. Each bar has the same round width.
    pub fn histogram(&self, most: u32) -> Vec<Bar> {
        let first = self.by_millis.iter().position(|runs| *runs > 0).unwrap_or(0);
        let length = self.by_millis.len();
        let fits = |width: &usize| length.div_ceil(*width) - first / width <= most.max(1) as usize;
        let mut widths =
            [1, 10, 100, 1_000, 10_000].into_iter().flat_map(|unit| [1, 2, 5].map(|n| n * unit));
        let width = widths.find(fits).unwrap_or(50_000);
        let bar = |place: usize| {
            let (from, to) = (place * width, (place + 1) * width);
            let runs = self.by_millis.get(from..to.min(length)).unwrap_or_default().iter().sum();
            Bar { from_ms: from as u32, to_ms: to as u32, runs }
        };
        (first / width..length.div_ceil(width)).map(bar).collect()
    }

    /// The bars of [`Tally::histogram`] as a table: time, runs, share.
    pub fn histogram_rows(&self, most: u32) -> Vec<[String; 3]> {
        let row = |bar: &Bar| {
            let time = format!("{}–{} ms", bar.from_ms, bar.to_ms);
            [time, bar.runs.to_string(), share(bar.runs, self.led)]
        };
        self.histogram(most).iter().map(row).collect()
    }
}

fn bump(counts: &mut Vec<u32>, place: usize) {
    if counts.len() <= place {
        counts.resize(place + 1, 0);
    }
    if let Some(count) = counts.get_mut(place) {
        *count += 1;
    }
}

/// A share as text, calculated in whole numbers: `12.3 %`.
fn share(part: u32, whole: u32) -> String {
    let whole = u64::from(whole.max(1));
    let per_mille = (u64::from(part) * 1_000 + whole / 2) / whole;
    format!("{}.{} %", per_mille / 10, per_mille % 10)
}

/// A simulation in progress.
#[derive(Clone, Debug)]
pub struct Chances {
    wanted: Wanted,
    tally: Tally,
    done: u32,
    events: u64,
    current: Option<Box<Run>>,
}

impl Chances {
    /// A simulation that has not started.
    pub fn new(wanted: Wanted) -> Chances {
        Chances { wanted, tally: Tally::default(), done: 0, events: 0, current: None }
    }

    /// Its parameters.
    pub fn wanted(&self) -> &Wanted {
        &self.wanted
    }

    /// The results so far.
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// The progress so far.
    pub fn progress(&self) -> Progress {
        Progress { done: self.done, of: self.wanted.runs, events: self.events }
    }

    /// Continues for this many events.
    pub fn run(&mut self, budget_events: u32) -> Progress {
        for _ in 0..budget_events {
            if self.done == self.wanted.runs {
                break;
            }
            let (wanted, done) = (&self.wanted, self.done);
            let run = self.current.get_or_insert_with(|| Box::new(Run::new(wanted, done)));
            self.events += 1;
            if let Some(end) = run.step(wanted) {
                match end {
                    End::Led(notable) => self.tally.count(notable),
                    End::GivenUp => self.tally.given_up += 1,
                }
                self.done += 1;
                self.current = None;
            }
        }
        self.progress()
    }
}

/// A run in progress.
#[derive(Clone, Debug)]
struct Run {
    cluster: Cluster,
    seed: u64,
    stage: Stage,
}

#[derive(Clone, Copy, Debug)]
enum Stage {
    /// Waits for the leader that will crash.
    First,
    /// The leader leads until this time.
    Reign { until: Micros },
    /// Waits for the next leader. Has the time of the crash, and the last term before it.
    Wait { since: Micros, term: Term },
}

enum End {
    Led(Notable),
    GivenUp,
}

impl Run {
    fn new(wanted: &Wanted, run: u32) -> Run {
        let seed = wanted.seed_of(run);
        let settings = Settings { nodes: wanted.nodes, seed, ..Settings::default() };
        let mut cluster = Cluster::with_timeouts(settings, wanted.timeouts.unwrap_or(u32::MAX));
        for setting in wanted.settings() {
            // An invalid setting keeps its old value, as a script line would.
            let _ = cluster.act(Action::Set(setting));
        }
        let stage = match wanted.beginning {
            Beginning::ColdStart => Stage::Wait { since: cluster.now(), term: Term(0) },
            Beginning::LeaderCrashes => Stage::First,
        };
        Run { cluster, seed, stage }
    }

    /// Simulates one event, and handles its consequences.
    fn step(&mut self, wanted: &Wanted) -> Option<End> {
        let Some(event) = self.cluster.step() else { return Some(End::GivenUp) };
        let leads = event.state.filter(|state| state.role == Some(RoleKind::Leader));
        match (self.stage, leads) {
            (Stage::First, Some(_)) => {
                self.reign_for(wanted.reign(self.seed));
            }
            (Stage::Reign { until }, _) if event.kind == EventKind::Wake && event.at == until => {
                match self.cluster.leader() {
                    Some(leader) => self.crash(leader),
                    None => self.reign_for(LATER),
                }
            }
            (Stage::Wait { since, term }, Some(state)) if state.term > term => {
                let split = u32::try_from(state.term.0 - term.0 - 1).unwrap_or(u32::MAX);
                let micros = event.at.0 - since.0;
                return Some(End::Led(Notable { seed: self.seed, micros, split }));
            }
            (Stage::Wait { since, .. }, _) if event.at.0 - since.0 > PATIENCE => {
                return Some(End::GivenUp);
            }
            (Stage::First, None) if event.at.0 > PATIENCE => return Some(End::GivenUp),
            (Stage::First | Stage::Reign { .. } | Stage::Wait { .. }, _) => {}
        }
        None
    }

    fn reign_for(&mut self, micros: u64) {
        let until = Micros(self.cluster.now().0 + micros);
        self.cluster.wake_at(until);
        self.stage = Stage::Reign { until };
    }

    fn crash(&mut self, leader: NodeId) {
        let terms = self.cluster.nodes().filter_map(|node| Some(node.member()?.raft().term()));
        let term = terms.max().unwrap_or(Term(0));
        // The leader is running, so this cannot fail.
        let _ = self.cluster.act(Action::Crash(leader));
        self.stage = Stage::Wait { since: self.cluster.now(), term };
    }
}

#[cfg(test)]
mod tests;
