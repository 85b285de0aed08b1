//! Parses the tokens of lines that are not for the shell.

use sim::member::raft_core::Rule;
use sim::member::{Micros, Release};
use sim::{Certificates, NODES_MAX, Ppm, Setting, Switch};

use crate::command::{Command, Flight, JobId};
use crate::fault::Fault;
use crate::help::SETTINGS;
use crate::names::{
    ClientName, Link, NodeRef, Ways, duration, link, node, number, starts_with_node, value,
};
use crate::predicate;
use crate::suggest::{did_you_mean, unknown};
use crate::tokens::{Cursor, Token, quote_word, tokenize};
use crate::unknown::unknown_command;
use crate::values::{MessageName, parse_percentage, parse_rate};

/// Parses a command. The cursor is at its first word.
pub(super) fn parse_command(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let at = cursor.offset();
    let Some(name) = cursor.peek_word() else {
        return Err(cursor.expected("a command"));
    };
    cursor.advance();
    // Common arguments are parsed by functions that get the command to create.
    let command = match name {
        "jobs" => Ok(Command::Jobs),
        "kill" => job(cursor).map(Command::Kill),
        "interrupt" => Ok(Command::Interrupt),
        "nodes" => nodes(cursor),
        "seed" => number(cursor, "a whole-number seed").map(Command::Seed),
        "set" => set(cursor),
        "crash" => of_node(cursor, Command::Crash),
        "stop" => of_node(cursor, Command::Stop),
        "tear" => of_node(cursor, Command::Tear),
        "destroy" => of_node(cursor, Command::Destroy),
        "restart" => of_any_node(cursor, Command::Restart),
        "pause" if cursor.take_keyword("client") => client(cursor).map(Command::PauseClient),
        "pause" => of_node(cursor, Command::Pause),
        "resume" if cursor.take_keyword("client") => client(cursor).map(Command::ResumeClient),
        "resume" => of_any_node(cursor, Command::Resume),
        "start" => of_node(cursor, Command::Start),
        "clock" => clock(cursor),
        "cut" => of_link(cursor, Command::Cut),
        "heal" if cursor.peek().is_none() => Ok(Command::Heal(None)),
        "heal" => of_link(cursor, |link| Command::Heal(Some(link))),
        "isolate" => of_node(cursor, Command::Isolate),
        "partition" => groups(cursor).map(Command::Partition),
        "clog" => of_link(cursor, Command::Clog),
        "unclog" => of_link(cursor, Command::Unclog),
        "loss" => chance(cursor, |link, chance| Command::Loss { link, chance }),
        "latency" => slow(cursor, |link, latency| Command::Latency { link, latency }),
        "jitter" => slow(cursor, |link, jitter| Command::Jitter { link, jitter }),
        "duplicate" if starts_with_node(cursor) => {
            chance(cursor, |link, chance| Command::DuplicateLink { link, chance })
        }
        "duplicate" => flight(cursor).map(Command::DuplicateMessage),
        "drop" => flight(cursor).map(Command::Drop),
        "delay" => delay(cursor),
        "advance" => duration(cursor).map(Command::Advance),
        "step" => steps(cursor).map(Command::Step),
        "until" => until(cursor),
        "assert" => predicate::parse_at(cursor).map(Command::Assert),
        "transfer" => of_node(cursor, Command::Transfer),
        "disable" => rule(cursor).map(Command::Disable),
        "enable" => rule(cursor).map(Command::Enable),
        "expire" => of_node(cursor, Command::Expire),
        "replace" => replace(cursor),
        "diagnose" => diagnose(cursor),
        "proceed" => Ok(Command::Proceed),
        "status" => Ok(Command::Status),
        "journal" => of_node(cursor, Command::Journal),
        "help" => topic(cursor).map(Command::Help),
        _ => Err(unknown_command(at, name)),
    }?;
    if names_one_node(&command) && starts_with_node(cursor) {
        let (at, next) = (cursor.offset(), cursor.peek_word().unwrap_or(""));
        let message =
            format!("`{name}` takes one node: write `{name} {next}` on a line of its own");
        return Err(Fault::new(at, message));
    }
    cursor.expect_end(&format!("this `{name}`"))?;
    Ok(command)
}

/// Parses a line of the lab that stands in a loop or a list of the shell.
pub(crate) fn parse_words(words: &[String]) -> Result<Command, String> {
    let is_symbol = |word: &str| ["->", "|", "=", "!=", "<", "<=", ">", ">="].contains(&word);
    let quoted =
        words.iter().map(|word| if is_symbol(word) { word.clone() } else { quote_word(word) });
    let text = quoted.collect::<Vec<_>>().join(" ");
    let tokens = tokenize(&text, 0, text.len()).map_err(|fault| fault.message)?;
    let command =
        parse_command(&mut Cursor::new(&tokens, text.len())).map_err(|fault| fault.message)?;
    let needs_own_line = match &command {
        Command::Until { predicate, .. } | Command::Assert(predicate) => predicate.needs_history(),
        Command::Interrupt | Command::NodesFrom { .. } => true,
        other => other.starts_cluster(),
    };
    if needs_own_line {
        Err(format!("write `{command}` on a line of its own"))
    } else {
        Ok(command)
    }
}

/// Whether people may expect a command to take several nodes, although it takes one.
fn names_one_node(command: &Command) -> bool {
    matches!(
        command,
        Command::Crash(_)
            | Command::Stop(_)
            | Command::Tear(_)
            | Command::Destroy(_)
            | Command::Restart(_)
            | Command::Pause(_)
            | Command::Resume(_)
            | Command::Start(_)
            | Command::Isolate(_)
            | Command::Journal(_)
            | Command::Expire(_)
            | Command::Replace { .. }
    )
}

fn of_node(cursor: &mut Cursor<'_>, make: fn(NodeRef) -> Command) -> Result<Command, Fault> {
    node(cursor).map(make)
}

fn replace(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let part = crate::Part::ALL.into_iter().find(|part| cursor.take_keyword(part.name()));
    let part = part.ok_or_else(|| cursor.expected("`cable`, `disk` or `certificate`"))?;
    Ok(Command::Replace { part, node: node(cursor)? })
}

fn diagnose(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let node = node(cursor)?;
    Ok(Command::Diagnose { node, cause: cursor.expect_word("a cause")?.to_owned() })
}

pub(crate) fn client(cursor: &mut Cursor<'_>) -> Result<ClientName, Fault> {
    let at = cursor.offset();
    let name = cursor.expect_word("a client's name, such as a")?;
    let expected = || format!("expected a client's name, such as a, not `{name}`");
    ClientName::new(name).ok_or_else(|| Fault::new(at, expected()))
}

fn of_any_node(
    cursor: &mut Cursor<'_>,
    make: fn(Option<NodeRef>) -> Command,
) -> Result<Command, Fault> {
    if cursor.peek().is_none() {
        return Ok(make(None));
    }
    Ok(make(Some(node(cursor)?)))
}

fn of_link(cursor: &mut Cursor<'_>, make: fn(Link) -> Command) -> Result<Command, Fault> {
    link(cursor).map(make)
}

fn chance(cursor: &mut Cursor<'_>, make: fn(Link, Ppm) -> Command) -> Result<Command, Fault> {
    Ok(make(link(cursor)?, percentage(cursor)?))
}

fn slow(cursor: &mut Cursor<'_>, make: fn(Link, Micros) -> Command) -> Result<Command, Fault> {
    Ok(make(link(cursor)?, duration(cursor)?))
}

fn clock(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let node = node(cursor)?;
    Ok(Command::Clock { node, rate: value(cursor, "a speed such as 1.2x", parse_rate)? })
}

fn delay(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    Ok(Command::Delay { flight: flight(cursor)?, by: duration(cursor)? })
}

fn groups(cursor: &mut Cursor<'_>) -> Result<Vec<Vec<NodeRef>>, Fault> {
    let mut groups: Vec<Vec<NodeRef>> = Vec::new();
    loop {
        let mut group = Vec::new();
        while group.is_empty() || !matches!(cursor.peek(), None | Some(Token::Bar)) {
            let at = cursor.offset();
            let member = node(cursor)?;
            if group.contains(&member) || groups.iter().flatten().any(|other| *other == member) {
                return Err(Fault::new(at, format!("{member} is named twice")));
            }
            group.push(member);
        }
        groups.push(group);
        if !cursor.take(&Token::Bar) {
            break;
        }
    }
    if groups.len() < 2 {
        return Err(cursor.expected("`|` and another group, as in partition n1 n2 | n3"));
    }
    Ok(groups)
}

/// Parses `m17` or `append n1 -> n2`.
fn flight(cursor: &mut Cursor<'_>) -> Result<Flight, Fault> {
    let what = "a message such as m17, or a kind and a link: append n1 -> n2";
    let at = cursor.offset();
    let Some(word) = cursor.peek_word() else { return Err(cursor.expected(what)) };
    let id = word.strip_prefix('m').filter(|id| !id.is_empty());
    if let Some(Ok(id)) =
        id.filter(|id| id.bytes().all(|byte| byte.is_ascii_digit())).map(str::parse)
    {
        cursor.advance();
        return Ok(Flight::Id(id));
    }
    let Some(kind) = MessageName::named(word) else {
        let names = MessageName::ALL.map(MessageName::name);
        return Err(match did_you_mean(word, &names) {
            Some(near) => Fault::new(at, format!("no message `{word}`; did you mean `{near}`?")),
            None => Fault::new(
                at,
                format!("expected {what}, not `{word}`; kinds are {}", names.join(", ")),
            ),
        });
    };
    cursor.advance();
    let link = link(cursor)?;
    match link.ways {
        Ways::OneWay => Ok(Flight::Oldest { kind, from: link.from, to: link.to }),
        Ways::Both => Err(Fault::new(
            at,
            format!("a message goes one way: write {word} {} -> {}", link.from, link.to),
        )),
    }
}

fn until(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let predicate = predicate::parse_at(cursor)?;
    let limit = if cursor.take_keyword("limit") { Some(duration(cursor)?) } else { None };
    if limit.is_none() && cursor.peek().is_some() {
        return Err(
            cursor.expected("`and`, `or`, `while`, `then`, `since start`, `limit` or the end")
        );
    }
    Ok(Command::Until { predicate, limit })
}

/// A setting of the whole cluster, or the one that a single node can have.
fn set(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let mut ahead = cursor.clone();
    if ahead.take_keyword("sync-latency") && starts_with_node(&ahead) {
        *cursor = ahead;
        return Ok(Command::Disk { node: node(cursor)?, sync_latency: duration(cursor)? });
    }
    setting(cursor).map(Command::Set)
}

fn setting(cursor: &mut Cursor<'_>) -> Result<Setting, Fault> {
    let names = SETTINGS.map(|setting| setting.name);
    let at = cursor.offset();
    let name = cursor.expect_word(&format!("a setting: {}", names.join(", ")))?;
    Ok(match name {
        "heartbeat" => Setting::Heartbeat(positive_duration(cursor)?),
        "election-timeout" => Setting::ElectionTimeout(positive_duration(cursor)?),
        "latency" => Setting::Latency(duration(cursor)?),
        "jitter" => Setting::Jitter(duration(cursor)?),
        "loss" => Setting::Loss(percentage(cursor)?.0),
        "sync-latency" => Setting::SyncLatency(duration(cursor)?),
        "client-latency" => Setting::ClientLatency(duration(cursor)?),
        "pre-vote" => Setting::PreVote(switch(cursor)?),
        "check-quorum" => Setting::CheckQuorum(switch(cursor)?),
        "strict-reconfig-check" => Setting::StrictReconfigCheck(switch(cursor)?),
        "snapshot-count" => {
            let at = cursor.offset();
            match number(cursor, "a number of entries")? {
                0 => return Err(Fault::new(at, "a snapshot needs at least 1 entry before it")),
                count => Setting::SnapshotCount(count),
            }
        }
        "quota-backend-bytes" => {
            let at = cursor.offset();
            match number(cursor, "a number of bytes")? {
                0 => return Err(Fault::new(at, "a quota is at least 1 byte")),
                bytes => Setting::Quota(bytes),
            }
        }
        "certificates" => {
            let given = |it: &Certificates| cursor.take_keyword(it.name());
            let given = Certificates::ALL.into_iter().find(given);
            Setting::Certificates(given.ok_or_else(|| cursor.expected("`on`, `off` or `expired`"))?)
        }
        "etcd" => {
            let at = cursor.offset();
            let name = cursor.expect_word("a release of etcd, such as 3.7")?;
            let lines = "3.5, 3.6, 3.7, or 3.5.1";
            let release = Release::named(name);
            let message = || format!("no etcd {name} in this lab: it has {lines}");
            Setting::Etcd(release.ok_or_else(|| Fault::new(at, message()))?)
        }
        _ => return Err(unknown(at, "setting", name, &names)),
    })
}

fn rule(cursor: &mut Cursor<'_>) -> Result<Rule, Fault> {
    let at = cursor.offset();
    let name = cursor.expect_word("a Raft rule, such as persist-vote")?;
    Rule::named(name).ok_or_else(|| unknown(at, "rule", name, &Rule::ALL.map(Rule::name)))
}

fn switch(cursor: &mut Cursor<'_>) -> Result<Switch, Fault> {
    if cursor.take_keyword("on") {
        Ok(Switch::On)
    } else if cursor.take_keyword("off") {
        Ok(Switch::Off)
    } else {
        Err(cursor.expected("`on` or `off`"))
    }
}

fn job(cursor: &mut Cursor<'_>) -> Result<JobId, Fault> {
    let at = cursor.offset();
    if starts_with_node(cursor) {
        let node = cursor.peek_word().unwrap_or("");
        let message = format!("`kill` ends a job such as %1; `crash {node}` kills a node");
        return Err(Fault::new(at, message));
    }
    let word = cursor.expect_word("a job such as %1")?;
    word.strip_prefix('%')
        .and_then(|number| number.parse().ok())
        .filter(|number| *number > 0)
        .map(JobId)
        .ok_or_else(|| Fault::new(at, format!("expected a job such as %1, not `{word}`")))
}

fn nodes(cursor: &mut Cursor<'_>) -> Result<Command, Fault> {
    let nodes = node_count(cursor)?;
    if !cursor.take_keyword("from") {
        return Ok(Command::Nodes(nodes));
    }
    let from = cursor.expect_word("a data directory, or a node whose data it is")?.to_owned();
    Ok(Command::NodesFrom { nodes, from })
}

fn node_count(cursor: &mut Cursor<'_>) -> Result<u8, Fault> {
    let at = cursor.offset();
    match number(cursor, "how many nodes, 1 to 7")? {
        count @ 1..=7 => Ok(u8::try_from(count).unwrap_or(NODES_MAX)),
        count => Err(Fault::new(at, format!("a cluster has 1 to 7 nodes, not {count}"))),
    }
}

fn steps(cursor: &mut Cursor<'_>) -> Result<u32, Fault> {
    if cursor.peek().is_none() {
        return Ok(1);
    }
    let at = cursor.offset();
    match number(cursor, "a number of events")? {
        count @ 1..=1_000_000 => Ok(u32::try_from(count).unwrap_or(1)),
        _ => Err(Fault::new(at, "expected 1 to 1000000 events")),
    }
}

fn topic(cursor: &mut Cursor<'_>) -> Result<Option<String>, Fault> {
    let at = cursor.offset();
    if cursor.peek().is_none() {
        return Ok(None);
    }
    let word = cursor.expect_word("a command")?;
    if crate::help::help_about(word).is_some() {
        return Ok(Some(word.to_owned()));
    }
    let topics: Vec<&str> = crate::help::topics().collect();
    let hint = match did_you_mean(word, &topics) {
        Some(near) => format!("; did you mean `help {near}`?"),
        None => "; `help` alone lists all topics".to_owned(),
    };
    Err(Fault::new(at, format!("no help on `{word}`{hint}")))
}

fn positive_duration(cursor: &mut Cursor<'_>) -> Result<Micros, Fault> {
    let at = cursor.offset();
    match duration(cursor)? {
        Micros(0) => Err(Fault::new(at, "this time must be greater than zero")),
        time => Ok(time),
    }
}

fn percentage(cursor: &mut Cursor<'_>) -> Result<Ppm, Fault> {
    value(cursor, "a percentage such as 20%", parse_percentage)
}
