//! Starts `etcdctl`, `etcdutl` and `curl`.

use std::sync::Arc;

use etcdctl::args::{Environment, Invocation, Place, Subcommand, UsageError};
use etcdctl::files::{data_key, normal};
use etcdctl::http::Curl;
use etcdctl::program::Program;
use etcdctl::utility::Change;
use etcdctl::{File, Files, Output};
use script::shell::{Host as _, Seat, Spot};
use script::{ClientName, Command, EtcdctlLine, Input, Line, Tool};

use super::execute::{Begun, Request};
use super::live::{Live, Trace};
use super::rounds::Rounds;
use super::running::{Process, WaitingFor};
use super::terminal;

/// Arguments, variables and standard input of a program. Without input, it has the terminal.
type Expanded = (Vec<String>, Environment, Option<String>);

/// The files that a word with `*` in its last part stands for, if there are any.
fn matching(word: &str, files: &Files) -> Option<Vec<String>> {
    let path = normal(word);
    let (start, end) = path.split_once('*').filter(|(_, end)| !end.contains('/'))?;
    let fits = |name: &&String| {
        name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end) && !rest.contains('/'))
    };
    Some(files.keys().filter(fits).cloned().collect()).filter(|found: &Vec<_>| !found.is_empty())
}

impl Live {
    /// Starts a line of `etcdctl` or `etcdutl`.
    pub(super) fn etcdctl(
        &mut self,
        line: &Line,
        etcdctl: &EtcdctlLine,
        request: &mut Request,
        traced: &mut Trace,
    ) -> Begun {
        let mut begun = match self.expand(line, etcdctl, &request.client, 1) {
            Ok(expanded) => {
                request.text.clone_from(&line.source);
                self.etcd_program(etcdctl.tool, expanded, request, traced)
            }
            Err(output) => Begun::Ended(output),
        };
        if let (Begun::Waits(WaitingFor::Program(process)), Some(repeat)) =
            (&mut begun, etcdctl.repeat)
        {
            let rounds = Rounds::new(line.clone(), repeat, self.cluster.now());
            Arc::make_mut(process).rounds = Some(Box::new(rounds));
        }
        begun
    }

    /// Starts `etcdctl` or `etcdutl`.
    pub(super) fn etcd_program(
        &mut self,
        tool: Tool,
        (words, environment, input): Expanded,
        request: &mut Request,
        traced: &mut Trace,
    ) -> Begun {
        request.remarks.extend(script::remarks(&request.text, &words, &environment));
        if tool == Tool::Etcdutl {
            return Begun::Ended(self.work_on_files(tool, &words, request, traced));
        }
        request.remarks.extend(etcdctl::remarks(&words, &environment, self.place(request.seat)));
        let program = match Invocation::parse_at(&words, &environment, self.place(request.seat)) {
            Ok(Invocation { command: Subcommand::Offline(words), .. }) => {
                return Begun::Ended(self.work_on_files(tool, &words, request, traced));
            }
            parsed => {
                let has_input = input.is_some() || request.interactive;
                if !has_input
                    && parsed.as_ref().is_ok_and(|it| {
                        matches!(
                            it.command,
                            Subcommand::WatchInteractive(_) | Subcommand::Txn { .. }
                        )
                    })
                {
                    request
                        .remarks
                        .push("a script gives its input with <<EOF, as in `help shell`".to_owned());
                }
                self.program(parsed, &environment, input.as_deref().unwrap_or(""))
            }
        };
        match program {
            Ok(program) => self.process(program, words.join(" "), input, request),
            Err(output) => Begun::Ended(output),
        }
    }

    /// Runs `etcdutl`, or a command of `etcdctl` 3.5 that needs no server. It ends at once.
    #[inline(never)]
    fn work_on_files(
        &mut self,
        tool: Tool,
        words: &[String],
        request: &mut Request,
        traced: &mut Trace,
    ) -> Output {
        let (place, machine) = (self.place(request.seat), request.seat.machine);
        let mut files = self.files_of(machine).into_owned();
        let is_expanded = place.edition.corrections().has_paths;
        let expand = |word: &String| {
            matching(word, &files).filter(|_| is_expanded).unwrap_or_else(|| vec![word.clone()])
        };
        let words = &words.iter().flat_map(expand).collect::<Vec<_>>();
        for path in words.iter().map(|word| normal(word)) {
            let spot = Spot { machine, path };
            if let Some(database @ File::Database(_)) = self.file(&spot) {
                files.insert(spot.path, database);
            }
        }
        let (output, change) = match tool {
            Tool::Etcdutl => etcdctl::utility::run(words, place, &files),
            Tool::Etcdctl => etcdctl::utility::run_for_etcdctl(words, place, &files),
        };
        match change {
            Some(Change::Restores(name, directory)) => {
                let nodes = u8::try_from(directory.members).unwrap_or(u8::MAX);
                request.remarks.push(match machine {
                    None => format!(
                        "`{}` starts the new cluster",
                        Command::NodesFrom { nodes, from: name.clone() }
                    ),
                    Some(_) if normal(&name) == normal(super::machines::USUAL_DIRECTORY) => {
                        "`systemctl start etcd` starts this member".to_owned()
                    }
                    Some(_) => format!(
                        "once etcd is stopped, `etcd --data-dir {}` starts this member",
                        script::shell::quote(&name)
                    ),
                });
                self.files_mut(machine)
                    .insert(data_key(&name, place.edition), File::Directory(directory));
            }
            Some(Change::Defragments(name)) => {
                if let Err(why) = self.defragment(&name, request, traced) {
                    return terminal::refused(&why);
                }
            }
            None => {}
        }
        output
    }

    /// Starts `curl`.
    pub(super) fn curl(&mut self, curl: Curl, request: &Request) -> Begun {
        let node = self.cluster.nodes().find(|node| node.id() == curl.node);
        if node.is_none_or(|node| node.is_crashed() || node.is_stopping()) {
            return Begun::Ended(curl.refused());
        }
        if self.expired.contains(curl.node) {
            return Begun::Ended(
                curl.failed(60, "SSL certificate problem: certificate has expired"),
            );
        }
        let words = format!("GET {}", curl.path);
        let unwelcome =
            curl.failed(56, "TLS alert: certificate required: add --cacert, --cert and --key");
        let program = Program::curl(curl, self.place(request.seat));
        match self.cluster.settings().certificates.admit(program.has_certificate()) {
            true => self.process(program, words, None, request),
            false => Begun::Ended(unwelcome),
        }
    }

    fn place(&self, seat: Seat) -> Place {
        let settings = self.cluster.settings();
        Place { release: settings.etcd, edition: settings.edition, machine: seat.local }
    }

    fn program(
        &self,
        parsed: Result<Invocation, UsageError>,
        environment: &Environment,
        input: &str,
    ) -> Result<Program, Output> {
        Program::new(parsed?, input, environment, self.cluster.node_count())
    }

    /// Begins the next round of a repeated command.
    pub(super) fn next_round(
        &self,
        process: &mut Process,
        client: &ClientName,
    ) -> Result<(), Output> {
        let now = self.cluster.now();
        let Some(rounds) = &mut process.rounds else { return Ok(()) };
        let round = rounds.next(now);
        let Command::Etcdctl(etcdctl) = &rounds.line.command else { return Ok(()) };
        let (words, environment, input) = self.expand(&rounds.line, etcdctl, client, round)?;
        let input = input.unwrap_or_default();
        let parsed = Invocation::parse_at(&words, &environment, self.place(process.seat));
        process.program = self.program(parsed, &environment, &input)?;
        (process.words, process.input, process.began) = (words.join(" "), input, now);
        Ok(())
    }

    /// Expands all `$name`s of a line. `$i` is the number of the round.
    fn expand(
        &self,
        line: &Line,
        etcdctl: &EtcdctlLine,
        client: &ClientName,
        round: u32,
    ) -> Result<Expanded, Output> {
        let known = |name: &str| match (name, etcdctl.repeat) {
            ("i", Some(_)) => Some(round.to_string()),
            _ => self.variable(name),
        };
        let shell = self.shell_of(client);
        let expanded = shell.command(&etcdctl.environment, &etcdctl.words, &known).and_then(
            |(words, environment)| {
                let document = line.here_document.as_deref();
                let input =
                    shell.expanding(&known, |lookup| etcdctl.input.text(document, lookup))?;
                // An empty here-document leaves the terminal to the command.
                Ok((
                    words,
                    environment,
                    Some(input).filter(|it| etcdctl.input != Input::Empty && !it.is_empty()),
                ))
            },
        );
        expanded.map_err(|limit| terminal::refused(&limit.to_string()))
    }
}
