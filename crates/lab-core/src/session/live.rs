//! State of a session at one event: the cluster, the terminal, running commands, goals.
//!
//! All of it follows from the timeline, so it can be discarded and recreated. A checkpoint is a
//! clone of it.

use std::sync::Arc;

use etcdctl::Output;
use etcdctl::{File, Files};
use script::ClientName;
use script::predicate::Predicate;
use script::shell::Shell;
use sim::VecMap;
use sim::member::Micros;
use sim::member::kv_core::{LeaseId, Store};
use sim::member::raft_core::{NodeId, NodeSet};
use sim::{CallId, Chunks, Cluster, Event, EventKind, Settings};

use super::goals::{Cue, GoalState, ParsedGoal};
use super::judge::Judge;
use super::machines::Machine;
use super::running::{Running, WaitingFor};
use super::timeline::Timeline;
use super::{Traced, terminal};
use crate::explain::facts::Fact;
use crate::explain::journal::Journal;
use crate::explain::narrate::{self, Narrator};
use crate::explain::requests::Asked;
use crate::explain::uptime::Uptime;
use crate::explain::view::{FeedItem, GoalView, Mark, TerminalEntry};

/// The recorded trace, if it is wanted: see [`super::Session::keep_trace`].
pub(super) type Trace = Option<Vec<Traced>>;

/// State of a session at one event.
#[derive(Clone, Debug)]
pub(super) struct Live {
    pub(super) cluster: Cluster,
    /// Number of lines of the timeline that have been executed.
    pub(super) cursor: usize,
    /// Virtual time at which goals started to be judged.
    pub(super) goals_from_micros: u64,
    /// The last checkpoint before this event, cached so that not every event has to look it up.
    pub(super) checkpoint: u64,
    pub(super) entries: Chunks<Arc<TerminalEntry>>,
    pub(super) feed: Chunks<Arc<FeedItem>>,
    pub(super) narrator: Narrator,
    pub(super) journal: Journal,
    pub(super) uptime: Uptime,
    /// The last call of each client, as a position in `calls`.
    pub(super) asked: VecMap<ClientName, usize>,
    /// All calls of all clients.
    pub(super) calls: Chunks<Asked>,
    /// Number of failed `until`s and `assert`s.
    pub(super) failed_checks: u32,
    pub(super) running: Vec<Running>,
    /// No timer of a program runs out before this moment. Looking at all of them after each event
    /// would be slow.
    pub(super) quiet_until: Micros,
    /// Files of the reader's own machine.
    pub(super) files: Files,
    /// The machines whose files have changed.
    pub(super) machines: VecMap<NodeId, Arc<Machine>>,
    /// The keys of the backups that are older than the current cluster.
    pub(super) earlier_backups: Vec<Arc<Store>>,
    /// The event of each command that a line of the shell has run, unless it only waits or prints.
    pub(super) inner_acts: Chunks<u64>,
    /// How many of them the set-up has run.
    pub(super) setup_acts: usize,
    /// Leases that `etcdctl lease grant` has created, in order.
    pub(super) leases: Vec<LeaseId>,
    /// See [`super::Opening::interactive`].
    pub(super) interactive: bool,
    /// See [`super::timeline::Timeline::interactive_from`].
    pub(super) interactive_from: u64,
    pub(super) shells: VecMap<ClientName, Shell>,
    /// Clients whose programs are frozen.
    pub(super) paused: VecMap<ClientName, ()>,
    /// Judges of predicates that depend on the past. They have observed every event.
    pub(super) standing: Vec<(Predicate, Judge)>,
    /// Members whose certificates have expired.
    pub(super) expired: NodeSet,
    pub(super) parsed_goals: Vec<Arc<ParsedGoal>>,
    pub(super) goals: Vec<GoalState>,
    /// The latest action with a caption that was done.
    pub(super) cue: Option<Cue>,
}

/// Position of a call in [`Live::calls`]. Call IDs start at 1.
fn place_of(call: CallId) -> usize {
    usize::try_from(call.0).map_or(usize::MAX, |id| id.wrapping_sub(1))
}

impl Live {
    /// A new cluster below a terminal with these entries.
    pub(super) fn new(
        settings: &Settings,
        entries: Chunks<Arc<TerminalEntry>>,
        standing: &[Predicate],
        goals: &[Arc<ParsedGoal>],
    ) -> Live {
        let judges = standing.iter().map(|predicate| (predicate.clone(), Judge::new(predicate)));
        Live {
            cluster: Cluster::new(settings.clone()),
            cursor: 0,
            goals_from_micros: 0,
            checkpoint: 0,
            entries,
            feed: Chunks::default(),
            narrator: Narrator::default(),
            journal: Journal::default(),
            uptime: Uptime::default(),
            asked: VecMap::new(),
            calls: Chunks::default(),
            failed_checks: 0,
            running: Vec::new(),
            quiet_until: Micros(0),
            files: Files::new(),
            leases: Vec::new(),
            interactive: true,
            interactive_from: 0,
            shells: VecMap::new(),
            machines: VecMap::new(),
            earlier_backups: Vec::new(),
            inner_acts: Chunks::default(),
            setup_acts: 0,
            paused: VecMap::new(),
            standing: judges.collect(),
            parsed_goals: goals.to_vec(),
            goals: Vec::new(),
            expired: NodeSet::default(),
            cue: None,
        }
    }

    /// Time of the next event; `None` if there is none.
    pub(super) fn next_at(&self) -> Option<u64> {
        if self.cluster.violation().is_some() {
            return None;
        }
        self.cluster.next_at().or_else(|| self.earliest_limit()).map(|at| at.0)
    }

    /// The earliest timeout of an `until`.
    fn earliest_limit(&self) -> Option<Micros> {
        self.running.iter().filter_map(Running::limit).min()
    }

    /// Simulates one event. Returns false if there is none.
    pub(super) fn step(&mut self, traced: &mut Trace) -> bool {
        if self.cluster.next_at().is_none()
            && let Some(limit) = self.earliest_limit()
        {
            // If every process is down, nothing happens any more, and `until` would wait forever.
            self.cluster.wake_at(limit);
        }
        let Some(event) = self.cluster.step() else { return false };
        self.follow(vec![event], traced);
        self.run_scripts(traced);
        true
    }

    /// Replays one step of a timeline: the line that is due, or else one event. Returns false if
    /// there is nothing left.
    pub(super) fn replay(&mut self, timeline: &Timeline, traced: &mut Trace) -> bool {
        match timeline.due(self.cursor, self.cluster.seq().0) {
            None => self.step(traced),
            Some(line) => {
                self.cursor += 1;
                self.execute(line, traced);
                true
            }
        }
    }

    /// Processes events, and lets programs react to each. Their reactions are events, too, and are
    /// processed before the remaining ones.
    pub(super) fn follow(&mut self, mut events: Vec<Event>, traced: &mut Trace) {
        events.reverse();
        while let Some(event) = events.pop() {
            self.note(&event);
            let logged = self.journal.tell(&self.cluster, &event, self.expired);
            let mut next = self.called(&event).or_else(|| self.due());
            if let Some(traced) = traced {
                traced.push(Traced::Event(Box::new(event)));
                traced.extend(logged.into_iter().map(Traced::Log));
            }
            while let Some((place, cause)) = next {
                let done = self.take_turn(place, &cause);
                if !done.is_empty() {
                    events.extend(done.into_iter().rev());
                    break;
                }
                next = self.due();
            }
        }
    }

    /// Updates feed, goals and running commands after an event.
    fn note(&mut self, event: &Event) {
        self.uptime.observe(&self.cluster, event);
        for item in self.narrator.tell(&self.cluster, event) {
            self.tell(item);
        }
        match event.kind {
            EventKind::Return => self.tell_return(event),
            EventKind::Request => self.note_server(event),
            EventKind::Notify => self.note_told(event),
            _ => {}
        }
        for (_, judge) in &mut self.standing {
            judge.observe(&self.cluster, event);
        }
        self.observe_goals(event);
        for running in &mut self.running {
            running.observe(&self.cluster, event);
        }
        self.reap_finished();
    }

    /// Adds an item to the feed.
    pub(super) fn tell(&mut self, mut item: FeedItem) {
        if !matches!(item.mark, Mark::Client | Mark::Commit) {
            self.uptime.update(&self.cluster);
        }
        item.leader = self.uptime.leader();
        if let Fact::BecameLeader { .. } | Fact::SteppedDown { .. } | Fact::Violated(_) = item.fact
        {
            self.remark_on_event(item.fact.clone());
        }
        self.feed.push(Arc::new(item));
    }

    fn tell_return(&mut self, event: &Event) {
        let Some(call) = event.call else { return };
        self.note_end(call, event);
        let is_its = |running: &&Running| running.process().is_some_and(|it| it.is_call(call));
        let running = self.running.iter().find(is_its);
        if let (Some(running), Some(outcome)) = (running, self.cluster.outcome(call)) {
            let item = narrate::returned(event, running.client.as_str(), outcome);
            self.tell(item);
        }
    }

    /// Records when a call ended.
    fn note_end(&mut self, call: CallId, event: &Event) {
        if let Some(asked) = self.asked_mut(call) {
            asked.ended = Some((event.seq.0, event.at.0));
        }
    }

    /// Records which server has a request.
    fn note_server(&mut self, event: &Event) {
        if let Some(asked) = event.call.and_then(|call| self.asked_mut(call)) {
            asked.node = event.node;
        }
    }

    /// Records how far a watch has got.
    fn note_told(&mut self, event: &Event) {
        if let Some(call) = event.call.and_then(|call| self.cluster.live_call(call))
            && let Some(asked) = self.calls.get_mut(place_of(call.id))
        {
            asked.note_told(call);
        }
    }

    fn asked_mut(&mut self, call: CallId) -> Option<&mut Asked> {
        self.calls.get_mut(place_of(call))
    }

    /// Foreground commands of all clients.
    pub(super) fn in_front(&self) -> impl Iterator<Item = &Running> {
        self.running.iter().filter(|running| running.job.is_none())
    }

    /// Whether a command runs in the foreground.
    pub(super) fn has_foreground(&self) -> bool {
        self.in_front().next().is_some()
    }

    /// Whether a client's next line has to wait: for the client's own program, or for a line that
    /// lets time pass.
    pub(super) fn occupies(&self, client: &ClientName) -> bool {
        self.in_front().any(|running| {
            &running.client == client || (running.process().is_none() && running.script.is_none())
        })
    }

    /// The client of the foreground command. The default client comes first.
    pub(super) fn foreground(&self) -> Option<&ClientName> {
        let clients = || self.in_front().map(|running| &running.client);
        clients().find(|client| **client == ClientName::usual()).or_else(|| clients().next())
    }

    /// Whether a client has set variables or is on a machine, which its lines depend on.
    pub(super) fn has_variables(&self, client: &ClientName) -> bool {
        self.shells.get(client).is_some_and(Shell::is_changed)
    }

    /// All backups with their names, which start with the machine if they are on one.
    pub(super) fn backups(&self) -> Vec<(String, &Arc<Store>)> {
        let remote = self.machines.iter().map(|(id, machine)| (format!("{id}:"), &machine.files));
        let mut backups: Vec<(String, &Arc<Store>)> = Vec::new();
        for (machine, files) in [(String::new(), &self.files)].into_iter().chain(remote) {
            for (name, file) in files.iter() {
                if let File::Snapshot(backup) = file
                    && !backups.iter().any(|(_, store)| Arc::ptr_eq(store, &backup.store))
                {
                    backups.push(([machine.as_str(), name].concat(), &backup.store));
                }
            }
        }
        backups
    }

    /// Notes that all backups so far are those of an earlier cluster.
    pub(super) fn note_earlier_backups(&mut self) {
        self.earlier_backups =
            self.backups().into_iter().map(|(_, store)| Arc::clone(store)).collect();
    }

    fn reap_finished(&mut self) {
        let mut place = 0;
        while let Some(running) = self.running.get(place) {
            match running.waits_for.ended(&self.cluster) {
                None => place += 1,
                Some(output) => {
                    let running = self.running.remove(place);
                    self.finish(running, &output);
                }
            }
        }
    }

    /// Ends a command. If it is part of a line of the shell, that goes on.
    pub(super) fn finish(&mut self, mut running: Running, output: &Output) {
        if matches!(running.waits_for, WaitingFor::Predicate { .. }) && output.exit == 1 {
            self.failed_checks += 1;
        }
        if let Some(script) = &mut running.script {
            Arc::make_mut(script).run.end_call(output.exit);
            self.write_to_script(&mut running, output);
            return self.running.push(Running { waits_for: WaitingFor::Turn, ..running });
        }
        match &running.job {
            None => {
                self.shells.get_or_insert_with(running.client, Shell::default).status = output.exit;
                self.close_entry(running.entry, output);
            }
            Some(job) => self.write_of_job(&running.client, job, output),
        }
    }

    /// Ends all running commands, because nothing more can happen.
    pub(super) fn give_up(&mut self) {
        let why = match self.cluster.violation() {
            // A remark has just said how it broke.
            Some(_) if self.interactive => {
                "the run was stopped by a broken safety property".to_owned()
            }
            Some(violation) => violation.to_string(),
            None => "nothing more can happen".to_owned(),
        };
        for running in std::mem::take(&mut self.running) {
            self.finish(Running { script: None, ..running }, &terminal::refused(&why));
        }
    }

    /// Starts judging the goals.
    pub(super) fn begin_goals(&mut self) {
        let (cluster, lines) = (&self.cluster, self.entries.len());
        self.goals_from_micros = cluster.now().0;
        self.setup_acts = self.inner_acts.iter().filter(|seq| **seq < cluster.seq().0).count();
        self.goals =
            self.parsed_goals.iter().map(|goal| GoalState::begin(goal, cluster, lines)).collect();
    }

    /// IDs of the goals that were reached in this run, and when.
    pub(super) fn newly_reached(&self) -> impl Iterator<Item = (String, u64)> {
        self.goals.iter().filter_map(|goal| Some((goal.rules.data.id.clone(), goal.reached()?)))
    }

    /// State of all goals. `reached` has the reader's own goals from all runs, and `borrowed` those
    /// that came with a link or file, if the session did.
    pub(super) fn goals(
        &self,
        reached: &VecMap<String, u64>,
        borrowed: Option<&VecMap<String, u64>>,
    ) -> Vec<GoalView> {
        self.goals
            .iter()
            .map(|goal| {
                let own = reached.get(&goal.rules.data.id);
                let seq = own.or_else(|| borrowed?.get(&goal.rules.data.id)).copied();
                GoalView {
                    id: goal.rules.data.id.clone(),
                    reached: goal.is_kept() || seq.is_some(),
                    is_own: own.is_some() || (goal.is_kept() && borrowed.is_none()),
                    seq,
                }
            })
            .collect()
    }
}
