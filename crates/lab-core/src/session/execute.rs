//! Executes lines: immediate effects happen, and long-running commands start.

use etcdctl::Output;
use script::predicate::Predicate;
use script::shell::{Host as _, Seat, Shell};
use script::{At, ClientName, Command, Ground, JobId, Line, Origin};
use sim::member::Micros;
use sim::{Action, EventKind, Property};

use super::judge::Judge;
use super::live::{Live, Trace};
use super::queue::client_of;
use super::running::{Job, Running, WaitingFor};
use super::timeline::bare;
use super::{steer, terminal};
use crate::explain::narrate;
use crate::explain::view::PieceKind;

/// Default timeout of `until`.
const UNTIL_USUAL: Micros = Micros(60_000_000);

/// Who runs a command, and where: a line of its own, or a part of a line of the shell.
pub(super) struct Request {
    /// The command as the feed shows it.
    pub(super) text: String,
    pub(super) client: ClientName,
    pub(super) seat: Seat,
    /// Whether someone can type its input and interrupt it.
    pub(super) interactive: bool,
    pub(super) is_job: bool,
    /// Remarks that the command leaves.
    pub(super) remarks: Vec<String>,
}

/// A command that has started.
pub(super) enum Begun {
    Ended(Output),
    Waits(WaitingFor),
}

impl From<Result<(), String>> for Begun {
    fn from(result: Result<(), String>) -> Begun {
        Begun::Ended(result.map_or_else(|why| terminal::refused(&why), |()| Output::default()))
    }
}

impl Live {
    /// Executes a line.
    pub(super) fn execute(&mut self, line: &Line, traced: &mut Trace) {
        let client = client_of(line);
        let corrections = self.cluster.settings().edition.corrections();
        match (&line.command, line.origin) {
            (Command::Advance(wait), Origin::Lab) => self.cluster.wake_at(self.after(*wait)),
            (Command::Type(text), _) => {
                if let Err(message) = self.type_to_program(text.as_deref(), &client, traced) {
                    self.fail(line, message);
                }
            }
            (Command::Etcdctl(_) | Command::Shell(_), _) if self.paused.contains_key(&client) => {
                self.fail(line, &format!("client {client} is paused: `resume client {client}`"));
            }
            (Command::Shell(shell), _) => {
                let entry = self.enter(line, &client);
                match shell.unsubstituted.clone().filter(|_| !corrections.substitutes_in_documents)
                {
                    Some((etcdctl, document)) => {
                        let (command, here_document) = (Command::Etcdctl(*etcdctl), Some(document));
                        self.start(&Line { command, here_document, ..line.clone() }, entry, traced);
                    }
                    None => self.start_script(line, shell, client, entry),
                }
            }
            _ => {
                let entry = self.enter(line, &client);
                self.start(line, entry, traced);
            }
        }
        self.run_scripts(traced);
    }

    fn after(&self, wait: Micros) -> Micros {
        Micros(self.cluster.now().0.saturating_add(wait.0))
    }

    /// A client's shell.
    pub(super) fn shell_of(&self, client: &ClientName) -> Shell {
        self.shells.get(client).cloned().unwrap_or_default()
    }

    /// Whether someone can type to a line. A recorded one could if the session was interactive then.
    pub(super) fn was_interactive(&self, line: &Line) -> bool {
        match line.at {
            Some(At::Event(_)) => self.cluster.seq().0 >= self.interactive_from,
            _ => self.interactive,
        }
    }

    /// Starts a line that needs no shell.
    fn start(&mut self, line: &Line, entry: u64, traced: &mut Trace) {
        let client = client_of(line);
        let ground =
            if let Command::Etcdctl(it) = &line.command { it.ground } else { Ground::Foreground };
        let mut request = Request {
            text: bare(line),
            seat: self.shells.get(&client).map(|shell| shell.seat).unwrap_or_default(),
            client,
            interactive: self.was_interactive(line),
            is_job: ground == Ground::Background,
            remarks: Vec::new(),
        };
        let begun = match &line.command {
            Command::Etcdctl(etcdctl) => self.etcdctl(line, etcdctl, &mut request, traced),
            command => self.begin(command, &mut request, traced),
        };
        let Request { client, remarks, .. } = request;
        remarks.iter().for_each(|remark| self.write(entry, PieceKind::Remark, remark));
        let job =
            matches!(begun, Begun::Waits(_)).then(|| self.job_for(line, ground, &client, entry));
        let running = Running {
            entry,
            client,
            job: job.flatten(),
            script: None,
            waits_for: WaitingFor::Turn,
        };
        self.go_on(running, begun, traced);
    }

    /// Makes a job of a line that ends with `&`. Its entry in the terminal ends at once.
    pub(super) fn job_for(
        &mut self,
        line: &Line,
        ground: Ground,
        client: &ClientName,
        entry: u64,
    ) -> Option<Job> {
        (ground == Ground::Background).then(|| {
            self.close_entry(entry, &Output::default());
            Job { id: self.next_job(client), line: line.source.trim().to_owned() }
        })
    }

    /// Ends a command that has started, or lets it wait.
    pub(super) fn go_on(&mut self, running: Running, begun: Begun, traced: &mut Trace) {
        match begun {
            Begun::Ended(output) => self.finish(running, &output),
            Begun::Waits(waits_for @ WaitingFor::Program(_)) => {
                self.start_program(Running { waits_for, ..running }, traced);
            }
            Begun::Waits(waits_for) => self.running.push(Running { waits_for, ..running }),
        }
    }

    /// Performs actions. The first one that fails ends the rest.
    pub(super) fn act(
        &mut self,
        actions: Vec<Action>,
        request: &Request,
        traced: &mut Trace,
    ) -> Result<(), String> {
        let mut is_told = false;
        for action in actions {
            if let Action::Destroy(node) = action {
                self.machines.remove(&node);
            }
            let cluster = self.cluster.current();
            let event = self.cluster.act(action).map_err(|error| error.to_string())?;
            if self.cluster.current() != cluster {
                self.note_earlier_backups();
            }
            let is_start = event.kind == EventKind::Restart;
            if !std::mem::replace(&mut is_told, true) {
                self.tell(narrate::done(&event, &request.text));
            }
            self.follow(vec![event], traced);
            if is_start {
                self.uptime.update(&self.cluster);
            }
        }
        Ok(())
    }

    /// Starts a line of the lab itself.
    pub(super) fn begin(
        &mut self,
        command: &Command,
        request: &mut Request,
        traced: &mut Trace,
    ) -> Begun {
        match steer::actions(command, &self.cluster) {
            Err(message) => return Err(message).into(),
            Ok(Some(actions)) => {
                let actions = self.without_expired_links(actions);
                return self.steer(actions, request, traced);
            }
            Ok(None) => {}
        }
        Begun::Waits(match command {
            Command::Advance(time) => {
                let until = self.after(*time);
                self.cluster.wake_at(until);
                WaitingFor::Time(until)
            }
            Command::Step(events) => WaitingFor::Event(self.cluster.seq().0 + u64::from(*events)),
            Command::Until { predicate, limit } => {
                let judge = self.judge(predicate);
                if judge.holds(&self.cluster) {
                    return Ok(()).into();
                }
                let wait = limit.unwrap_or(UNTIL_USUAL);
                let (limit, text) = (self.after(wait), predicate.to_string());
                WaitingFor::Predicate { judge, limit, wait, text }
            }
            Command::NodesFrom { nodes, from } => {
                return self.restore_all(*nodes, from, request, traced).into();
            }
            Command::Expire(node) => return self.expire(*node, request, traced).into(),
            Command::Replace { part, node } => {
                return self.replace(*part, *node, request, traced).into();
            }
            other => return Begun::Ended(self.at_once(other, &request.client, traced)),
        })
    }

    /// Performs the actions of a line. Those that start or stop a server depend on its machine.
    fn steer(&mut self, actions: Vec<Action>, request: &mut Request, traced: &mut Trace) -> Begun {
        let has_changed = |action: &Action| matches!(action, Action::Restart(id) if self.machines.contains_key(id));
        let done = match *actions.as_slice() {
            [Action::Shutdown(id)] => return self.stop(id, request, traced),
            [Action::Start(id)]
                if id.0 <= self.cluster.node_count() && self.cluster.awaits_start(id) =>
            {
                let directory = self.machine(id).directory.clone();
                self.start_empty(id, &directory, request, traced)
            }
            _ if actions.iter().any(has_changed) => {
                actions.into_iter().try_for_each(|action| match action {
                    Action::Restart(id) if self.cluster.node(id).is_crashed() => {
                        self.start_etcd(id, None, false, request, traced)
                    }
                    action => self.act(vec![action], request, traced),
                })
            }
            _ => self.act(actions, request, traced),
        };
        done.into()
    }

    fn assert(&mut self, predicate: &Predicate) -> Output {
        if self.judge(predicate).holds(&self.cluster) {
            return Output::default();
        }
        self.failed_checks += 1;
        terminal::refused(&format!("assertion failed: {predicate}"))
    }

    /// A judge for this predicate. If the predicate depends on the past, it is the one that has
    /// observed every event.
    fn judge(&self, predicate: &Predicate) -> Judge {
        let standing = self.standing.iter().find(|(known, _)| known == predicate);
        standing.map_or_else(|| Judge::new(predicate), |(_, judge)| judge.clone())
    }

    /// Executes a command that ends at once.
    fn at_once(&mut self, command: &Command, client: &ClientName, traced: &mut Trace) -> Output {
        match command {
            Command::Assign(_) | Command::Export(_) | Command::Unset(_) => {
                let mut shell = self.shell_of(client);
                let applied = shell.apply(command, &|name| self.variable(name));
                self.shells.insert(client.clone(), shell);
                applied.map_or_else(
                    |limit| terminal::refused(&limit.to_string()),
                    |()| Output::default(),
                )
            }
            Command::Assert(predicate) => self.assert(predicate),
            Command::PauseClient(client) => self.pause_client(client),
            Command::ResumeClient(client) => self.resume_client(client),
            Command::Jobs => self.jobs(client),
            Command::Kill(job) => self.kill(*job, client, traced),
            Command::Interrupt => self.interrupt(client, traced),
            Command::Status => terminal::status(&self.cluster),
            Command::Diagnose { node, cause } => self.diagnose(*node, cause),
            Command::Proceed => self.proceed(),
            Command::Journal(node) => match steer::resolve(*node, &self.cluster) {
                Ok(id) if self.cluster.node(id).starts() == 0 => {
                    terminal::refused(&format!("{id} has never run, so it has no log"))
                }
                Ok(id) => terminal::journal(self.journal.of(id.0)),
                Err(reason) => terminal::refused(&reason),
            },
            Command::Help(topic) => terminal::help(topic.as_deref()),
            _ => Output::default(),
        }
    }

    /// Goes on after a broken safety property, unless a client got a wrong answer.
    fn proceed(&mut self) -> Output {
        match self.cluster.violation().map(|violation| violation.property) {
            None => terminal::refused("the run hasn't stopped"),
            Some(Property::ReadSeesWrites) => {
                terminal::refused("a client has got a wrong answer, so this run is over")
            }
            Some(_) => {
                self.cluster.proceed();
                Output::default()
            }
        }
    }

    fn jobs(&self, client: &ClientName) -> Output {
        let own = self.running.iter().filter(|it| &it.client == client && !it.is_detached());
        let jobs = own.filter_map(|running| running.job.as_ref());
        let jobs: Vec<(JobId, &str)> = jobs.map(|job| (job.id, job.line.as_str())).collect();
        terminal::list_jobs(&jobs)
    }

    fn kill(&mut self, job: JobId, client: &ClientName, traced: &mut Trace) -> Output {
        let found = self.running.iter().position(|running| {
            let is_it = running.job.as_ref().is_some_and(|it| it.id == job);
            is_it && &running.client == client && !running.is_detached()
        });
        match found {
            Some(place) => {
                self.interrupt_at(place, traced);
                Output::default()
            }
            None => terminal::refused(&format!("kill: %{}: no such job", job.0)),
        }
    }

    fn interrupt(&mut self, client: &ClientName, traced: &mut Trace) -> Output {
        let is_in_front = |it: &Running| &it.client == client && it.job.is_none();
        match self.running.iter().position(is_in_front) {
            Some(place) => {
                self.interrupt_at(place, traced);
                Output::default()
            }
            None => terminal::refused("nothing runs in the foreground"),
        }
    }

    /// Freezes a client.
    fn pause_client(&mut self, client: &ClientName) -> Output {
        if self.paused.insert(client.clone(), ()).is_none() {
            return Output::default();
        }
        terminal::refused(&format!("client {client} is paused already"))
    }

    /// Lets a client go on, with all that it has missed.
    fn resume_client(&mut self, client: &ClientName) -> Output {
        if self.paused.remove(client).is_none() {
            return terminal::refused(&format!("client {client} is not paused"));
        }
        self.quiet_until = Micros(0);
        self.cluster.wake_at(self.cluster.now());
        Output::default()
    }

    fn next_job(&self, client: &ClientName) -> JobId {
        let own = self.running.iter().filter(|running| &running.client == client);
        let last = own.filter_map(|running| running.job.as_ref()).map(|job| job.id.0).max();
        JobId(last.unwrap_or(0) + 1)
    }
}
