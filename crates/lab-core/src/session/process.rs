//! Runs programs in the terminal: their turns, their calls, and their output.

use std::collections::VecDeque;
use std::sync::Arc;

use etcdctl::program::{Effects, Happened, Program, Surroundings, Tag};
use etcdctl::{Header, Output, exit};
use script::{ClientName, TypedInput};
use sim::member::kv_core::WatchResponse;
use sim::member::raft_core::{NodeId, Term};
use sim::member::{LeaseRequest, Micros, ServerError};
use sim::{Call, CallError, CallId, ClientId, Event, EventKind, Outcome};

use super::execute::{Begun, Request};
use super::live::{Live, Trace};
use super::running::{Process, Running, WaitingFor};
use crate::explain::requests::Asked;
use crate::explain::view::PieceKind;
use crate::explain::{narrate, remarks};

/// Time after which a command that never ends is interrupted, if the session is not interactive.
const PATIENCE: Micros = Micros(10_000_000);

/// Reason for a program's turn.
#[derive(Clone, Debug)]
pub(super) enum Cause {
    Begun,
    /// A call has ended.
    Returned(Tag, CallId),
    /// A watch has got this message.
    Told(Tag, Header, Arc<WatchResponse>),
    Woken,
    /// Its client is no longer paused, and it has missed something.
    Resumed,
    Typed(Option<String>),
    Interrupted,
}

/// Time that a watch is given to receive earlier changes.
const CATCHING_UP: Micros = Micros(1_000_000);

impl Live {
    /// Creates a process that starts now.
    pub(super) fn process(
        &mut self,
        program: Program,
        words: String,
        input: Option<String>,
        request: &Request,
    ) -> Begun {
        let Request { interactive, is_job, seat, .. } = *request;
        let began = self.cluster.now();
        let is_limited = !interactive && !is_job && program.may_never_end();
        let patience_ends = is_limited.then(|| Micros(began.0 + PATIENCE.0));
        patience_ends.into_iter().for_each(|at| self.cluster.wake_at(at));
        Begun::Waits(WaitingFor::Program(Arc::new(Process {
            program,
            words,
            has_terminal: input.is_none(),
            input: input.unwrap_or_default(),
            seat,
            began,
            calls: Vec::new(),
            wakes_at: None,
            patience_ends,
            interactive,
            interrupted: false,
            missed: VecDeque::new(),
            rounds: None,
        })))
    }

    /// Starts a program, which takes its first turn at once.
    pub(super) fn start_program(&mut self, running: Running, traced: &mut Trace) {
        self.running.push(running);
        let events = self.take_turn(self.running.len() - 1, &Cause::Begun);
        self.follow(events, traced);
    }

    /// The program that this event concerns, with the reason for its turn.
    pub(super) fn called(&self, event: &Event) -> Option<(usize, Cause)> {
        let id = event.call?;
        if !matches!(event.kind, EventKind::Return | EventKind::Notify) {
            return None;
        }
        self.running.iter().enumerate().find_map(|(place, running)| {
            let (tag, _) = running.process()?.calls.iter().find(|(_, call)| *call == id)?;
            let cause = if event.kind == EventKind::Return {
                Cause::Returned(*tag, id)
            } else {
                let (header, told) = self.told(id)?;
                Cause::Told(*tag, header, told)
            };
            Some((place, cause))
        })
    }

    /// The next program whose timer has run out.
    pub(super) fn due(&mut self) -> Option<(usize, Cause)> {
        let now = self.cluster.now();
        if now < self.quiet_until {
            return None;
        }
        let mut quiet_until = Micros(u64::MAX);
        for (place, running) in self.running.iter().enumerate() {
            let Some(process) = running.process() else { continue };
            if self.paused.contains_key(&running.client) {
                continue;
            }
            if process.due_at() <= now {
                return Some((place, process.due_cause(now)));
            }
            quiet_until = quiet_until.min(process.due_at());
        }
        self.quiet_until = quiet_until;
        None
    }

    /// Passes typed text to the foreground program. `None` ends its input. The text is shown below
    /// the program's line, unless it is a password.
    pub(super) fn type_to_program(
        &mut self,
        text: Option<&str>,
        client: &ClientName,
        traced: &mut Trace,
    ) -> Result<(), &'static str> {
        let reads = |running: &Running| {
            let process = running.process().filter(|_| running.job.is_none());
            &running.client == client && process.is_some_and(|it| it.program.reads())
        };
        let place = self.running.iter().position(reads).ok_or("nothing reads what is typed")?;
        let echo = [text.unwrap_or("^D"), "\n"].concat();
        let entry = self.running[place].entry;
        let hides = |process: &Process| process.program.reads_password();
        if !self.running[place].process().is_some_and(hides) {
            self.write(entry, PieceKind::Output, &echo);
        }
        let events = self.take_turn(place, &Cause::Typed(text.map(str::to_owned)));
        self.follow(events, traced);
        Ok(())
    }

    /// Whether a foreground command needs virtual time to pass.
    pub(super) fn needs_time(&self) -> bool {
        self.in_front().any(|running| !self.can_wait(running))
    }

    fn can_wait(&self, running: &Running) -> bool {
        let Some(process) = running.process() else { return false };
        // What happened before a watch is reported in a second message, if there is anything.
        let is_recent = self.cluster.now().0 < process.began.0 + CATCHING_UP.0;
        let watches = |(_, id): &(Tag, CallId)| {
            let call = self.cluster.live_call(*id).filter(|call| call.told.is_some());
            call.is_some_and(|call| !(is_recent && call.is_catching_up()))
        };
        let is_patient = process.program.is_endless() || process.program.reads();
        is_patient && process.calls.iter().all(watches) || self.without_server(process).is_some()
    }

    /// The servers that a call without a timeout waits for, if all of them are down. It continues
    /// when one restarts.
    fn without_server(&self, process: &Process) -> Option<&[NodeId]> {
        let is_up =
            |id: &NodeId| self.cluster.nodes().any(|node| node.id() == *id && !node.is_crashed());
        let calls = process.calls.iter().filter_map(|(_, id)| self.cluster.live_call(*id));
        let mut endless = calls.filter(|call| call.deadline == sim::FOREVER);
        let call = endless.find(|call| !call.endpoints.iter().any(is_up))?;
        Some(&call.endpoints)
    }

    /// Whether a client's foreground program reads typed lines.
    pub(super) fn reads(&self, client: &ClientName) -> bool {
        let mut its = self.in_front().filter(|running| &running.client == client);
        its.any(|running| running.process().is_some_and(|it| it.program.reads()))
    }

    /// The foreground program that reads typed lines, if there is one. The default client comes
    /// first, and an endless program of another client does not take its terminal away.
    pub(super) fn typed_input(&self) -> Option<TypedInput> {
        let usual = ClientName::usual();
        let own = self.in_front().filter(|running| running.client == usual);
        let others = self.in_front().filter(|running| running.client != usual);
        let others = others.filter(|running| {
            running.process().is_some_and(|process| !process.program.is_endless())
        });
        own.chain(others).find_map(|running| {
            let intake = running.process()?.program.intake()?;
            let client = Some(&running.client).filter(|client| **client != usual).cloned();
            Some(TypedInput { intake, client })
        })
    }

    /// Interrupts a command, as Ctrl-C does. Some commands clean up before they end.
    pub(super) fn interrupt_at(&mut self, place: usize, traced: &mut Trace) {
        let running = &mut self.running[place];
        running.script.iter_mut().for_each(|script| Arc::make_mut(script).run.interrupt());
        if running.process().is_some() {
            let events = self.take_turn(place, &Cause::Interrupted);
            return self.follow(events, traced);
        }
        let running = self.running.remove(place);
        let exit = exit::SIGNAL;
        self.finish(running, &Output { exit, ..Output::default() });
    }

    /// Lets a program react, and carries out the effects. The caller has to [process](Live::follow)
    /// the events that this returns.
    pub(super) fn take_turn(&mut self, place: usize, cause: &Cause) -> Vec<Event> {
        let mut running = self.running.remove(place);
        let WaitingFor::Program(process) = &mut running.waits_for else { return Vec::new() };
        let process = Arc::make_mut(process);
        if self.paused.contains_key(&running.client) {
            process.missed.push_back(cause.clone());
            self.running.insert(place, running);
            return Vec::new();
        }
        let missed = match cause {
            Cause::Resumed => process.missed.pop_front(),
            _ => None,
        };
        let cause = missed.as_ref().unwrap_or(cause);
        let outcome = match cause {
            Cause::Returned(_, id) => {
                process.calls.retain(|(_, call)| call != id);
                self.cluster.outcome(*id).cloned()
            }
            _ => None,
        };
        let mut begins = matches!(cause, Cause::Begun);
        let is_between_rounds = process.rounds.as_ref().is_some_and(|rounds| rounds.is_over());
        let mut refused = None;
        let happened = match (cause, &outcome) {
            (Cause::Begun, _) => Happened::Begun,
            (Cause::Returned(tag, _), Some(outcome)) => Happened::Returned(*tag, outcome),
            (Cause::Told(tag, header, told), _) => Happened::Told(*tag, *header, told),
            (Cause::Typed(line), _) => Happened::Typed(line.as_deref()),
            (Cause::Interrupted, _) => {
                process.interrupted = true;
                process.patience_ends = None;
                let output = Output { exit: exit::SIGNAL, ..Output::default() };
                refused = is_between_rounds.then_some(output);
                Happened::Interrupted
            }
            (Cause::Woken | Cause::Resumed | Cause::Returned(..), _) => {
                process.wakes_at = None;
                if is_between_rounds {
                    begins = true;
                    refused = self.next_round(process, &running.client).err();
                    Happened::Begun
                } else {
                    Happened::Woken
                }
            }
        };
        let (now, files) = (self.cluster.now(), self.files_of(process.seat.machine));
        let here = Surroundings {
            now,
            began: process.began,
            nodes: self.cluster.node_count(),
            input: &process.input,
            interactive: process.interactive && (process.has_terminal || !process.input.is_empty()),
            files: &files,
        };
        let mut effects = match refused {
            Some(output) => Effects { output, ended: true, ..Effects::default() },
            None => process.program.on(happened, here),
        };
        let (mut output, mut ended) = (std::mem::take(&mut effects.output), effects.ended);
        let mut earlier = Output::default();
        if let Some(rounds) = &mut process.rounds {
            let next = if ended { rounds.end(now) } else { None };
            let next = next.filter(|_| !process.interrupted);
            [earlier, output] = rounds.sum_up(output, ended, next.is_none());
            if next.is_some() {
                // Its calls are over, and the next round has a turn of its own.
                effects.wake_at = next;
                ended = false;
            }
        }
        let events = self.carry_out(effects, process, &running.client, begins);
        let status = if process.interrupted { exit::SIGNAL } else { output.exit };
        self.write_of(&mut running, &earlier);
        self.write_of(&mut running, &output);
        self.remark_on(&running, begins, outcome.as_ref());
        self.after_turn(place, running, ended.then_some(status));
        events
    }

    /// Keeps a program that goes on, or ends it with its exit status.
    fn after_turn(&mut self, place: usize, mut running: Running, status: Option<i32>) {
        if let Some(exit) = status {
            return self.finish(running, &Output { exit, ..Output::default() });
        }
        // As in `watch | head`, a program ends when nothing reads its output any more.
        if let (Some(script), WaitingFor::Program(process)) =
            (&running.script, &mut running.waits_for)
            && process.program.is_endless()
            && !process.interrupted
            && script.run.is_unread()
        {
            Arc::make_mut(process).patience_ends = Some(self.cluster.now());
        }
        let due_at = running.process().map_or(self.quiet_until, Process::due_at);
        self.quiet_until = self.quiet_until.min(due_at);
        self.running.insert(place.min(self.running.len()), running);
    }

    /// Carries out a program's effects on the cluster, and returns the resulting events.
    fn carry_out(
        &mut self,
        effects: Effects,
        process: &mut Process,
        client: &ClientName,
        begins: bool,
    ) -> Vec<Event> {
        let Effects { ended, asks, gives_up, wake_at, granted, saved, .. } = effects;
        self.leases.extend(granted);
        if saved.is_some() {
            self.files_mut(process.seat.machine).extend(saved);
        }
        if let Some(at) = wake_at {
            process.wakes_at = Some(at);
            self.cluster.wake_at(at);
        }
        let is_admitted = self.admits(process);
        let is_given_up = |(tag, _): &(Tag, CallId)| ended || gives_up.contains(tag);
        let (over, calls): (Vec<_>, Vec<_>) = process.calls.drain(..).partition(is_given_up);
        process.calls = calls;
        let mut events: Vec<Event> =
            over.iter().filter_map(|(_, call)| self.cluster.cancel(*call)).collect();
        for mut ask in asks {
            ask.endpoints.retain(|node| !self.expired.contains(*node));
            let call = Call {
                client: ClientId::from(client.as_str()),
                // Without a good certificate, no server can be reached.
                endpoints: if is_admitted { ask.endpoints } else { Vec::new() },
                request: ask.request,
                user: ask.user,
                timeout: ask.timeout,
                label: process.words.clone(),
            };
            let (id, event) = self.cluster.call(call);
            let is_first = process.calls.is_empty() && begins;
            process.calls.push((ask.tag, id));
            self.note_call(client, process, id, &event, is_first);
            events.push(event);
        }
        events
    }

    /// Whether servers talk to this program.
    fn admits(&self, process: &Process) -> bool {
        let certificates = self.cluster.settings().certificates;
        certificates.admit(process.program.has_certificate())
    }

    /// Adds a remark if it is not obvious what a program waits for.
    fn remark_on(&mut self, running: &Running, begins: bool, outcome: Option<&Outcome>) {
        let Some(process) = running.process() else { return };
        let is_watched = begins && process.interactive;
        let is_late = outcome.and_then(Outcome::error) == Some(&CallError::DeadlineExceeded);
        if !self.admits(process) {
            if is_late || (is_watched && process.program.may_never_end()) {
                let why = remarks::not_admitted(self.cluster.settings().certificates);
                self.write_last(PieceKind::Remark, why);
            }
        } else if is_late && !self.expired.is_empty() {
            self.write_last(PieceKind::Remark, remarks::EXPIRED);
        } else if let Some(nodes) = self.without_server(process).filter(|_| is_watched) {
            let why = remarks::waits_for(&self.cluster, nodes);
            self.write_last(PieceKind::Remark, &why);
        }
        let refused = Some(&CallError::Server(ServerError::UnhealthyCluster));
        if outcome.and_then(Outcome::error) == refused {
            self.write_last(PieceKind::Remark, &remarks::when_healthy(&self.cluster));
        }
    }

    /// The last message of a watch, and the server that sent it.
    fn told(&self, id: CallId) -> Option<(Header, Arc<WatchResponse>)> {
        let call = self.cluster.live_call(id)?;
        let (node, response) = (call.node()?, call.told.clone()?);
        let member = self.cluster.node(node).member();
        let raft_term = member.map_or(Term(0), |member| member.raft().term());
        Some((
            Header {
                node,
                revision: response.revision,
                raft_term,
                ids: member.map(sim::member::Member::ids).unwrap_or_default(),
            },
            response,
        ))
    }

    /// Records a new call. The feed mentions a program's first call.
    fn note_call(
        &mut self,
        client: &ClientName,
        process: &Process,
        call: CallId,
        event: &Event,
        is_first: bool,
    ) {
        if is_first {
            self.tell(narrate::asked(event, client.as_str(), &process.words));
        }
        let Some(call) = self.cluster.live_call(call) else { return };
        let lock = process.program.hold().map(|hold| hold.key);
        let asked = Asked::new(call, &without_leading_flags(&process.words), lock, event);
        let renews =
            matches!(*call.request, sim::member::Request::Lease(LeaseRequest::KeepAlive(_)));
        // A lock that is renewed in the background is still waited for, or held.
        if is_first || !renews {
            self.asked.insert(client.clone(), self.calls.len());
        }
        self.calls.push(asked);
    }

    /// Writes a program's output below its own line, or a job's below the newest line. Output of a
    /// killed job is discarded.
    fn write_of(&mut self, running: &mut Running, output: &Output) {
        match &running.job {
            _ if running.script.is_some() => self.write_to_script(running, output),
            None => {
                self.write(running.entry, PieceKind::Output, &output.stdout);
                self.write(running.entry, PieceKind::Error, &output.stderr);
            }
            Some(_) if running.is_detached() => {}
            Some(job) => self.write_of_job(&running.client, job, output),
        }
    }
}

/// The request without its leading flags: `put name joe` of `--endpoints=n1 put name joe`.
fn without_leading_flags(words: &str) -> String {
    let mut rest = words;
    while rest.starts_with('-') {
        // A flag whose value is a word of its own is rare here, and does no harm.
        rest = rest.split_once(' ').map_or("", |(_, after)| after);
    }
    if rest.is_empty() { words.to_owned() } else { rest.to_owned() }
}

#[cfg(test)]
mod tests {
    use crate::session::{Opening, Progress, Session};

    fn session(setup: &str) -> Session {
        let setup = setup.to_owned();
        Session::new(Opening { setup, ..Opening::default() }).expect("a good set-up")
    }

    fn advance(session: &mut Session, micros: u64) {
        let until = session.now_micros() + micros;
        while session.advance(until, 10_000) == Progress::Pending {}
    }

    fn printed(session: &Session) -> String {
        session.terminal().last().map_or(String::new(), |entry| entry.stdout.clone())
    }

    /// Proves: an endless command needs time until it has what it wants, and can wait from then on.
    /// In an interactive session it is not interrupted.
    #[test]
    fn needs_no_time_for_a_command_that_can_wait() {
        for line in ["etcdctl lock door", "etcdctl watch a", "etcdctl elect king me"] {
            let mut session = session("until leader\nadvance 1s");
            session.apply(line).expect("a line");
            assert!(session.needs_time(), "{line} asks");
            advance(&mut session, 1_000_000);
            assert!(session.busy() && !session.needs_time(), "{line} has what it wants");
            advance(&mut session, 30_000_000);
            assert!(session.busy(), "nobody interrupts {line}");
            session.interrupt();
            advance(&mut session, 1_000_000);
            assert!(!session.busy(), "{line} was interrupted");
            assert_eq!(
                session.terminal().iter().find_map(|it| it.exit.filter(|it| *it != 0)),
                Some(130)
            );
        }
    }

    #[test]
    fn a_watch_needs_time_until_it_has_heard_of_earlier_changes() {
        let setup = "until leader\netcdctl put a 1\netcdctl put a 2\nadvance 1s";
        let mut session = session(setup);
        session.apply("etcdctl watch a --rev=2").expect("a line");
        while session.advance_if_needed(u64::MAX, 10_000) == Progress::Pending {}
        assert_eq!(printed(&session), "PUT\na\n1\nPUT\na\n2\n");
        session.interrupt();
        advance(&mut session, 2_000_000);
        session.apply("etcdctl watch b --rev=2").expect("a line");
        while session.advance_if_needed(u64::MAX, 10_000) == Progress::Pending {}
        assert!(session.busy() && !session.needs_time(), "there is nothing to wait for");
    }

    #[test]
    fn names_the_server_that_a_command_without_a_timeout_waits_for() {
        let setup = "until leader\nadvance 6s\ntransfer n2\nuntil leader is n2\ncrash n1\n\
                     etcdctl member remove $n1\nadvance 1s";
        let mut session = session(setup);
        let remark =
            |session: &Session| Some(session.terminal().last()?.remarks.first()?.to_string());
        session.apply("etcdctl --endpoints=n1 snapshot save backup.db").expect("a line");
        assert_eq!(
            remark(&session).as_deref(),
            Some("n1 was removed: this command has no timeout and waits until you press Ctrl-C")
        );
        assert!(session.busy() && !session.needs_time(), "the clock does not run for it");
        session.interrupt();
        session.apply("etcdctl --endpoints=n1 get a").expect("a line");
        advance(&mut session, 5_000_000);
        let said = &session.terminal().last().expect("a line").stderr;
        assert_eq!(said, "Error: context deadline exceeded\n");

        session.apply("etcdctl --endpoints=n3 watch a").expect("a line");
        assert_eq!(remark(&session), None);
    }

    #[test]
    fn asks_for_passwords_and_hides_them() {
        let setup = "until leader".to_owned();
        let etcd = sim::member::Release::NEWEST;
        let opening = Opening { setup, etcd, ..Opening::default() };
        let mut session = Session::new(opening).expect("a good set-up");
        let mut run = |lines: &str| {
            session.apply(lines).expect("lines");
            advance(&mut session, 1_000_000);
            assert!(!session.busy(), "{lines}");
            session.terminal().iter().rev().find(|it| it.source.contains("etcdctl")).cloned()
        };
        let mut check = |lines: &str, stdout: &str, stderr: &str| {
            let entry = run(lines).expect("a command");
            assert_eq!((entry.stdout.as_str(), entry.stderr.as_str()), (stdout, stderr), "{lines}");
        };
        let questions =
            "Password of root: \nType password of root again for confirmation: \n".to_owned();
        let differ = "Error: given passwords are different\n";
        check("etcdctl user add root\ntype secret\ntype other", &questions, differ);
        check("etcdctl user add root\ntype", "Password of root: \n", "Error: empty password\n");
        let created = questions + "User root created\n";
        check("etcdctl user add root\ntype secret\ntype secret", &created, "");
        check("etcdctl auth enable", "Authentication Enabled\n", "");
        check("etcdctl --user=root put a 1\ntype secret", "Password: \nOK\n", "");
        check("etcdctl put a 1", "", "Error: etcdserver: user name is empty\n");
    }

    #[test]
    fn gives_typed_lines_to_the_command_that_reads() {
        let mut session = session("until leader\netcdctl put name john");
        session.apply("etcdctl txn -i").expect("a line");
        assert!(session.reads() && !session.needs_time());
        let typed = ["value(\"name\") = \"john\"", "", "put name joe", "", ""];
        for line in typed {
            session.apply(&format!("type {line}")).expect("a line");
        }
        assert!(!session.reads() && session.needs_time());
        advance(&mut session, 1_000_000);
        let transcript = printed(&session);
        assert!(
            transcript.starts_with("compares:\nvalue(\"name\") = \"john\"\n\n"),
            "{transcript}"
        );
        assert!(transcript.ends_with("SUCCESS\n\nOK\n"), "{transcript}");
        let saved = session.saved();
        let mut again = Session::restore(Opening::default(), &saved).expect("a saved session");
        while again.arrive(10_000) == Progress::Pending {}
        assert_eq!(printed(&again), transcript);
        session.apply("type nobody reads this").expect("a line");
        assert_eq!(session.terminal().last().and_then(|entry| entry.exit), Some(1));
    }

    #[test]
    fn releases_the_lock_of_a_killed_command() {
        let mut session = session(
            "until leader\nadvance 1s\netcdctl lock door &\nadvance 1s\nkill %1\njobs\nadvance 1s\n\
             etcdctl get door --prefix --keys-only",
        );
        advance(&mut session, 1_000_000);
        assert_eq!(printed(&session), "", "the key is gone");
        assert!(session.terminal().iter().all(|entry| !entry.stdout.contains("Running")));
        assert!(!session.busy());
    }
}
