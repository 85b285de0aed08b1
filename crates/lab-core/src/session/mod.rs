//! A session: a cluster, the lines given to it, and time travel.
//!
//! `timeline` has what defines a session: its settings, its seed, and every line with its event.
//! `live` has its state at one event: the cluster, the terminal, the goals.
//!
//! A line takes three steps: [`Session::submit`] puts it in the queue, `record` writes it into the
//! timeline when its turn comes, and `Live::execute` carries it out. To go back in time, the
//! session clones the nearest checkpoint and replays the lines at their events.

mod checkpoints;
mod coach;
mod commands;
mod discarded;
mod execute;
mod files;
mod goals;
mod judge;
mod live;
mod machines;
mod parts;
mod process;
mod programs;
mod proof;
mod queue;
mod reached;
mod rounds;
mod running;
mod saved;
mod screen;
mod service;
mod setup;
mod shell;
mod steer;
pub mod terminal;
mod timeline;
mod travel;
mod typed;
mod views;
mod why;

use std::sync::Arc;

use script::predicate::Predicate;
use script::{At, Command, Line, ScriptError};
use sim::member::{Edition, Micros, Release};
use sim::{Chunks, Cluster, Event, HistoryRecord, Setting, Settings, duration_text};

pub use self::coach::{Coaching, Note};
pub use self::goals::Cue;
pub use self::proof::{Proof, ProofError};
pub use self::queue::Given;
pub use self::setup::Setup;
pub use self::travel::OtherFuture;
pub use self::typed::Pasting;
pub use self::views::Views;

use self::checkpoints::Checkpoints;
use self::discarded::Discarded;
use self::live::{Live, Trace};
use self::queue::Batch;
use self::reached::{Reached, ReachedBy};
use self::timeline::{Moment, Recorded, Timeline};
use self::travel::{Branch, Past};
use crate::explain::journal::LogLine;
use crate::explain::pace::{Happening, happening};
use crate::explain::view::{FeedItem, GoalView, StageView, TerminalEntry};
use crate::lesson::{GoalData, Versions};

/// Initial state of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Opening {
    /// Number of nodes, 1–7.
    pub nodes: u8,
    /// Seed of the random generator.
    pub seed: u64,
    /// Release of etcd.
    pub etcd: Release,
    /// The corrections that a new cluster has. A saved session keeps its own.
    pub edition: Edition,
    /// Lines that run before the reader starts.
    pub setup: String,
    /// Goals, which are judged after the set-up.
    pub goals: Vec<GoalData>,
    /// Whether someone is there to interrupt a command that never ends by itself. If not, it is
    /// interrupted after 10 s.
    pub interactive: bool,
    /// Commands that the reader may use; empty means all. They do not restrict set-up and
    /// solutions.
    pub commands: Vec<String>,
    /// The versions of its lesson.
    pub versions: Versions,
}

impl Default for Opening {
    fn default() -> Opening {
        Opening {
            nodes: 3,
            seed: 1,
            etcd: Release::NEWEST,
            edition: Edition::default(),
            setup: String::new(),
            goals: Vec::new(),
            interactive: true,
            commands: Vec::new(),
            versions: Versions::default(),
        }
    }
}

impl Opening {
    /// The sandbox: five nodes, and enough latency to see the messages.
    pub fn sandbox() -> Opening {
        let setup = "set latency 40ms\nuntil leader".to_owned();
        Opening { nodes: 5, setup, ..Opening::default() }
    }
}

/// Result of [`Session::advance`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// It has reached the requested time.
    Reached,
    /// It has used up its budget of events first.
    Pending,
    /// A safety property broke, and nothing more will happen.
    Stopped,
}

/// When [`Session::act`] executes a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Issued {
    /// It has been executed.
    AtOnce,
    /// It waits until its client's foreground is free.
    InTurn,
}

/// A piece of the trace.
#[derive(Clone, Debug)]
pub enum Traced {
    /// A new cluster started with these settings. Its start event follows.
    Began(Box<Settings>),
    /// An event.
    Event(Box<Event>),
    /// A line of a server's own log.
    Log(Arc<LogLine>),
    /// The cluster was replaced. This is the history of its clients, and the number of its records
    /// that come before any restore.
    Ended(Chunks<HistoryRecord>, usize),
}

/// A cluster with all lines that were given to it.
#[derive(Clone, Debug)]
pub struct Session {
    opening: Opening,
    timeline: Timeline,
    live: Live,
    /// Terminal entries from before this cluster.
    prelude: Arc<Chunks<Arc<TerminalEntry>>>,
    /// States to replay from.
    checkpoints: Checkpoints,
    /// The last event of this timeline.
    end: u64,
    /// Feed up to the end of the timeline, saved when the session last went back from there.
    ahead: Chunks<Arc<FeedItem>>,
    /// Lines that wait, in the order in which they were given.
    queue: Vec<Batch>,
    discarded: Discarded,
    /// The event to which a saved session is being replayed.
    restore_target: Option<Moment>,
    /// Predicates that depend on the past, and must observe every event.
    standing: Vec<Predicate>,
    reached: Reached,
    undo: Vec<Past>,
    /// Number of undo steps that were dropped because there were too many.
    undo_forgotten: usize,
    redo: Vec<Past>,
    /// The timeline that was left last.
    other: Option<Arc<Branch>>,
    /// Counts changes to another timeline or cluster.
    branch: u64,
    /// Events since the last call of [`Session::take_trace`], if the trace is wanted.
    traced: Trace,
}

impl Session {
    /// Creates a session and runs its set-up.
    ///
    /// # Errors
    /// The set-up or a goal's predicate is invalid, or the set-up never ends.
    pub fn new(opening: Opening) -> Result<Session, ScriptError> {
        Setup::new(opening)?.finish()
    }

    /// The event at which the set-up ended, or 0 if a new cluster has replaced it.
    pub fn setup_end(&self) -> u64 {
        self.timeline.setup_end.unwrap_or_default()
    }

    /// Runs one or more lines, each as soon as possible.
    ///
    /// # Errors
    /// A line is invalid, or the lesson does not allow it. Then nothing has changed except the
    /// terminal, which shows the error.
    pub fn apply(&mut self, text: &str) -> Result<(), ScriptError> {
        let lines = self.read(text)?;
        self.submit(lines, Given::AsText);
        Ok(())
    }

    /// Like [`Session::apply`], for clicks. A single line that steers the cluster runs now, even
    /// while a command runs in the foreground. Other lines go to another client if the default one
    /// is busy.
    ///
    /// # Errors
    /// As [`Session::apply`].
    pub fn act(&mut self, text: &str) -> Result<Issued, ScriptError> {
        let mut lines = self.read(text)?;
        if let [line] = lines.as_slice()
            && line.at.is_none()
            && is_instant(&line.command)
            && !self.is_arriving()
        {
            lines.drain(..).for_each(|line| self.submit_now(line));
            return Ok(Issued::AtOnce);
        }
        self.give_to_who_is_free(&mut lines);
        self.submit(lines, Given::ByClick);
        Ok(Issued::InTurn)
    }

    /// Parses lines that a reader gives, and checks that the lesson allows them.
    fn read(&mut self, text: &str) -> Result<Vec<Line>, ScriptError> {
        let lines = Session::parse(text).and_then(|lines| self.opening.allow(lines));
        lines.inspect_err(|error| self.live.refuse(text, error))
    }

    /// Takes parsed lines. They run one after the other, each as soon as its turn comes.
    pub fn submit(&mut self, mut lines: Vec<Line>, given: Given) {
        lines.retain(|line| !says_nothing(&line.command));
        let past = lines.iter().filter_map(|line| about_the_past(line).cloned()).collect();
        self.observe_from_start(past);
        if let Some(first) = lines.iter().find(|line| line.command.changes_something()) {
            self.remember_for_undo(&first.source);
        }
        self.queue.push(Batch::new(lines, given));
        self.run_queue();
    }

    /// Records a line that waits for nothing, and executes it.
    fn submit_now(&mut self, line: Line) {
        if line.command.changes_something() {
            self.remember_for_undo(&line.source);
        }
        self.record(line);
    }

    /// Discards the future of this event. [`Session::return_to_other`] can restore it.
    fn cut_future(&mut self) {
        self.leave_future();
        self.restore_target = None;
        self.ahead = Chunks::default();
        self.timeline.recorded.truncate(self.live.cursor);
        self.end = self.seq();
        self.checkpoints.forget_after(self.end);
    }

    /// Creates an event at this time, so that a line can run exactly then, as with a time before
    /// the line.
    pub fn await_time(&mut self, at: Micros) {
        if let Some(wait) = at.0.checked_sub(self.now_micros()).filter(|wait| *wait > 0) {
            self.record(timeline::wait_line(Micros(wait)));
        }
    }

    /// Writes a line into the timeline, and executes it.
    fn record(&mut self, line: Line) {
        if let Some(passed) = passed(&line, self.seq(), self.now_micros()) {
            self.live.fail(&line, &passed);
            return;
        }
        let begins_anew = !self.restore_continues();
        let base = match &line.command {
            Command::NodesFrom { nodes, from } if begins_anew => {
                match files::store(from, *nodes, &self.live.files, &self.live.cluster) {
                    Ok(store) => files::base(store),
                    Err(message) => return self.live.fail(&line, &message),
                }
            }
            _ => None,
        };
        self.cut_future();
        let here = self.seq();
        self.timeline.borrowed_until = self.timeline.borrowed_until.map(|until| until.min(here));
        match line.command {
            Command::NodesFrom { nodes, ref from } if begins_anew => {
                let edition = Edition::First;
                self.begin_anew(&line, |settings| Settings { nodes, base, edition, ..settings });
                self.timeline.from = Some(from.clone());
            }
            Command::Nodes(nodes) => {
                self.begin_anew(&line, |settings| Settings { nodes, ..settings });
            }
            Command::Seed(seed) => {
                self.begin_anew(&line, |settings| Settings { seed, ..settings });
            }
            Command::Set(Setting::Etcd(etcd)) => {
                self.begin_anew(&line, |settings| Settings { etcd, ..settings });
            }
            _ => {
                let seq = self.seq();
                self.timeline.recorded.push(Arc::new(Recorded { seq, line: line.clone() }));
                self.live.cursor += 1;
                self.live.execute(&line, &mut self.traced);
                self.after_event();
            }
        }
    }

    /// Whether `nodes 3 from new` continues this timeline. A goal's own cluster has no other way.
    fn restore_continues(&self) -> bool {
        self.timeline.settings.edition.corrections().restore_continues
            || (self.opening.is_own_cluster()
                && self.opening.edition.corrections().restore_continues)
    }

    /// Replaces the cluster. `change` changes its settings.
    fn begin_anew(&mut self, line: &Line, change: impl FnOnce(Settings) -> Settings) {
        self.live.close(line);
        self.end_trace();
        self.prelude = Arc::new(self.live.entries.clone());
        let edition = self.opening.edition;
        let settings = Settings { base: None, edition, ..self.live.cluster.settings().clone() };
        let files = self.live.files.clone();
        self.timeline = Timeline { files, ..Timeline::new(change(settings), &self.opening) };
        self.timeline.setup_end = Some(0);
        self.live = self.fresh();
        self.checkpoints = Checkpoints::of(&self.live);
        self.end = 0;
        self.ahead = Chunks::default();
        self.other = None;
        self.branch += 1;
        if self.traced.is_some() {
            self.keep_trace();
        }
        self.note_goals();
    }

    /// Closes the trace of the cluster that is being replaced. One that never ran leaves no trace.
    fn end_trace(&mut self) {
        let history = self.live.cluster.history().clone();
        if let Some(traced) = &mut self.traced {
            if self.live.cluster.seq().0 == 0 {
                traced.truncate(traced.len().saturating_sub(2));
            } else {
                traced.push(Traced::Ended(history, self.live.cluster.history_before_restore()));
            }
        }
    }

    /// State of this timeline at event 0.
    fn fresh(&self) -> Live {
        let goals = goals::parse(&self.opening.goals).unwrap_or_default();
        let mut live =
            Live::new(&self.timeline.settings, (*self.prelude).clone(), &self.standing, &goals);
        live.files = self.timeline.files.clone();
        live.note_earlier_backups();
        live.interactive = self.opening.interactive;
        live.interactive_from = self.timeline.interactive_from.unwrap_or(0);
        if self.timeline.setup_end == Some(0) {
            live.begin_goals();
        }
        live
    }

    /// Makes sure that these predicates have observed every event.
    fn observe_from_start(&mut self, predicates: Vec<Predicate>) {
        let known = self.standing.len();
        for predicate in predicates {
            if !self.standing.contains(&predicate) {
                self.standing.push(predicate);
            }
        }
        if self.standing.len() > known {
            let seq = self.seq();
            let at_end = self.live.cursor;
            self.live = self.fresh();
            self.checkpoints = Checkpoints::of(&self.live);
            self.run_to(seq);
            // Lines that were executed at the last event belong to it, too.
            while self.live.cursor < at_end && self.replay_due() {}
        }
    }

    /// Whether a command runs in the foreground, or lines are waiting.
    pub fn busy(&self) -> bool {
        !self.queue.is_empty() || self.live.has_foreground()
    }

    /// Whether the foreground or a waiting line needs virtual time to pass. A watch, a lock that is
    /// held and a command that reads input can wait.
    pub fn needs_time(&self) -> bool {
        if self.live.has_foreground() { self.live.needs_time() } else { !self.queue.is_empty() }
    }

    /// Lets virtual time pass up to `to_micros`, with at most `budget` events.
    pub fn advance(&mut self, to_micros: u64, budget: u32) -> Progress {
        self.advance_while(to_micros, budget, |_| true)
    }

    /// Like [`Session::advance`], but stops as soon as no command needs time.
    pub fn advance_if_needed(&mut self, to_micros: u64, budget: u32) -> Progress {
        self.advance_while(to_micros, budget, Session::needs_time)
    }

    fn advance_while(
        &mut self,
        to_micros: u64,
        budget: u32,
        goes_on: impl Fn(&Session) -> bool,
    ) -> Progress {
        self.discarded.free_some();
        for _ in 0..budget {
            if !goes_on(self) {
                return Progress::Reached;
            }
            let due = self.timeline.due(self.live.cursor, self.seq()).is_some();
            match self.live.next_at() {
                _ if due => {}
                Some(at) if at <= to_micros => {}
                Some(_) => return Progress::Reached,
                None if self.live.cluster.violation().is_some() => return Progress::Stopped,
                None => return Progress::Reached,
            }
            let cue = self.live.cue;
            if !self.step() {
                return Progress::Stopped;
            }
            // The caller may want to pause at this very event.
            if self.live.cue != cue {
                break;
            }
        }
        Progress::Pending
    }

    /// Lets virtual time pass until no command runs in the foreground, with at most `budget`
    /// events.
    pub fn advance_while_busy(&mut self, budget: u32) -> Progress {
        for _ in 0..budget {
            if !self.busy() {
                return Progress::Reached;
            }
            if !self.step() {
                return Progress::Stopped;
            }
        }
        Progress::Pending
    }

    /// Simulates one event, or executes one recorded line. Returns false after a violation.
    pub fn step(&mut self) -> bool {
        if self.replay_due() {
            return true;
        }
        if !self.live.step(&mut self.traced) {
            self.give_up();
            return false;
        }
        self.after_event();
        if self.live.cursor == self.timeline.recorded.len() {
            self.run_queue();
        }
        true
    }

    /// Simulates events until the feed has a new item, with at most `budget` events.
    pub fn step_interesting(&mut self, budget: u32) -> Progress {
        let told = self.live.feed.len();
        for _ in 0..budget {
            if !self.step() {
                return Progress::Stopped;
            }
            if self.live.feed.len() > told {
                return Progress::Reached;
            }
        }
        Progress::Pending
    }

    /// Executes the recorded line that is due at this event. Returns false if there is none.
    fn replay_due(&mut self) -> bool {
        let Some(line) = self.timeline.due(self.live.cursor, self.seq()).cloned() else {
            return false;
        };
        self.live.cursor += 1;
        self.live.execute(&line, &mut self.traced);
        self.after_event();
        true
    }

    fn after_event(&mut self) {
        let seq = self.seq();
        // The reader's first lines can come at the last event of the set-up, too.
        if self.timeline.setup_end == Some(seq)
            && (self.live.goals.is_empty() || self.live.cursor <= self.recorded_setup_lines())
        {
            self.live.begin_goals();
        }
        self.note_goals();
        self.end = self.end.max(seq);
        self.checkpoints.keep_if_due(&mut self.live, self.end);
        if self.live.cluster.violation().is_some() {
            self.give_up();
        }
    }

    /// Ends all commands, running and waiting: nothing more can happen.
    fn give_up(&mut self) {
        self.discard_queue();
        self.live.give_up();
    }

    fn note_goals(&mut self) {
        for (id, seq) in self.live.newly_reached() {
            let is_own = self.timeline.is_own(seq);
            if is_own && self.reached.proofs.get(&id).is_none_or(|proof| proof.event != seq) {
                self.reached.proofs.insert(id.clone(), self.proof(seq));
            }
            self.reached.note(id, seq, if is_own { ReachedBy::Reader } else { ReachedBy::Link });
        }
    }

    /// Number of the last event.
    pub fn seq(&self) -> u64 {
        self.live.cluster.seq().0
    }

    /// Virtual time of the last event.
    pub fn now_micros(&self) -> u64 {
        self.live.cluster.now().0
    }

    /// Number of the current timeline. While it stays the same, so does the meaning of event
    /// numbers.
    pub fn branch(&self) -> u64 {
        self.branch
    }

    /// Last event of this timeline.
    pub fn end(&self) -> u64 {
        self.end
    }

    /// The cluster at this event.
    pub fn cluster(&self) -> &Cluster {
        &self.live.cluster
    }

    /// View of the whole cluster.
    pub fn stage(&self) -> StageView {
        self.views().picture()
    }

    /// Views of this moment for the picture and the panels.
    pub fn views(&self) -> Views<'_> {
        Views { live: &self.live }
    }

    /// What a viewer wants to follow at this moment.
    pub fn happening(&self) -> Happening {
        let feed = self.live.feed.iter().map(|item| &**item);
        happening(&self.live.cluster, &self.live.calls, feed)
    }

    /// The feed, newest last.
    pub fn feed(&self) -> &Chunks<Arc<FeedItem>> {
        &self.live.feed
    }

    /// Whether a foreground command reads typed lines. They are then given as `type …`.
    pub fn reads(&self) -> bool {
        self.live.typed_input().is_some()
    }

    /// The machine that the default client is on, after `ssh`.
    pub fn machine(&self) -> Option<u8> {
        self.live.shells.get(&script::ClientName::usual())?.seat.local.map(|node| node.0)
    }

    /// All terminal entries.
    pub fn terminal(&self) -> &Chunks<Arc<TerminalEntry>> {
        &self.live.entries
    }

    /// State of all goals.
    pub fn goals(&self) -> Vec<GoalView> {
        self.live.goals(self.reached.own(), self.reached.borrowed(self.author()))
    }

    /// Whose lines this timeline starts with.
    fn author(&self) -> ReachedBy {
        if self.timeline.borrowed_until.is_none() { ReachedBy::Reader } else { ReachedBy::Link }
    }

    /// Starts recording the trace for [`Session::take_trace`].
    pub fn keep_trace(&mut self) {
        let traced = self.traced.get_or_insert_default();
        if self.live.cluster.seq().0 == 0 {
            traced.push(Traced::Began(Box::new(self.live.cluster.settings().clone())));
            traced.push(Traced::Event(Box::new(self.live.cluster.start_event())));
        }
    }

    /// The trace since the last call.
    pub fn take_trace(&mut self) -> Vec<Traced> {
        self.traced.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Number of failed `until`s and `assert`s.
    pub fn failed_checks(&self) -> u32 {
        self.live.failed_checks
    }
}

/// Blank lines and comments are neither printed nor recorded.
fn says_nothing(command: &Command) -> bool {
    matches!(command, Command::Blank | Command::Comment(_))
}

/// Whether a command ends at once.
fn is_instant(command: &Command) -> bool {
    !matches!(
        command,
        Command::Blank
            | Command::Comment(_)
            | Command::Etcdctl(_)
            | Command::Shell(_)
            | Command::Advance(_)
            | Command::Step(_)
            | Command::Until { .. }
            | Command::Assert(_)
    )
}

/// The predicate of a line, if it must have observed every event.
fn about_the_past(line: &Line) -> Option<&Predicate> {
    match &line.command {
        Command::Until { predicate, .. } | Command::Assert(predicate)
            if predicate.needs_history() =>
        {
            Some(predicate)
        }
        _ => None,
    }
}

/// Error if the time or event of a line has passed.
fn passed(line: &Line, seq: u64, now_micros: u64) -> Option<String> {
    match line.at {
        Some(At::Event(at)) if at < seq => {
            Some(format!("event {at} has passed: this is event {seq}"))
        }
        Some(At::Time(at)) if at.0 < now_micros => {
            let (at, now) = (duration_text(at), duration_text(Micros(now_micros)));
            Some(format!("{at} has passed: it is {now}"))
        }
        None | Some(At::Event(_) | At::Time(_)) => None,
    }
}
