//! Writes commands as canonical text, which parses back to the same command.

use std::fmt::{self, Display, Formatter};

use sim::{Ppm, Setting, Switch, duration_text, percentage_text, rate_text};

use crate::command::{
    Assignment, At, Command, EtcdctlLine, Expansion, Flight, Ground, HereDocument, Input, JobId,
    Line, Repeat, Tool,
};
use crate::names::{Link, NodeRef};
use crate::tokens::quote_word;

impl Display for Line {
    /// The canonical line, followed by its here-document, without a line feed at the end.
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        if let Some(at) = self.at {
            write!(formatter, "{at} ")?;
        }
        if let Some(client) = &self.client {
            write!(formatter, "client {client} ")?;
        }
        write!(formatter, "{}", self.command)?;
        match (&self.command, &self.here_document) {
            (
                Command::Etcdctl(EtcdctlLine { input: Input::HereDocument(here), .. }),
                Some(document),
            ) => write!(formatter, "\n{document}{}", here.delimiter),
            _ => Ok(()),
        }
    }
}

impl Display for At {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            At::Event(event) => write!(formatter, "@{event}"),
            At::Time(time) => write!(formatter, "@{}", duration_text(*time)),
        }
    }
}

impl Display for Command {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Command::Blank => Ok(()),
            Command::Comment(text) => write!(formatter, "#{text}"),
            Command::Etcdctl(line) => write!(formatter, "{line}"),
            Command::Shell(line) => formatter.write_str(&line.text),
            Command::Jobs => formatter.write_str("jobs"),
            Command::Kill(job) => write!(formatter, "kill {job}"),
            Command::Interrupt => formatter.write_str("interrupt"),
            Command::Type(None) => formatter.write_str("type ^D"),
            Command::Type(Some(text)) => write!(formatter, "type {text}"),
            Command::Assign(assignments) => {
                let words: Vec<String> = assignments.iter().map(ToString::to_string).collect();
                formatter.write_str(&words.join(" "))
            }
            Command::Export(assignments) => {
                formatter.write_str("export")?;
                assignments.iter().try_for_each(|each| write!(formatter, " {each}"))
            }
            Command::Unset(names) => write!(formatter, "unset {}", names.join(" ")),
            Command::Nodes(count) => write!(formatter, "nodes {count}"),
            Command::NodesFrom { nodes, from } => {
                write!(formatter, "nodes {nodes} from {}", quote_word(from))
            }
            Command::Seed(seed) => write!(formatter, "seed {seed}"),
            Command::Set(setting) => write!(formatter, "set {}", setting_text(*setting)),
            Command::Crash(node) => write!(formatter, "crash {node}"),
            Command::Stop(node) => write!(formatter, "stop {node}"),
            Command::Tear(node) => write!(formatter, "tear {node}"),
            Command::Destroy(node) => write!(formatter, "destroy {node}"),
            Command::Restart(node) => with_optional(formatter, "restart", node.as_ref()),
            Command::Pause(node) => write!(formatter, "pause {node}"),
            Command::Resume(node) => with_optional(formatter, "resume", node.as_ref()),
            Command::PauseClient(client) => write!(formatter, "pause client {client}"),
            Command::ResumeClient(client) => write!(formatter, "resume client {client}"),
            Command::Start(node) => write!(formatter, "start {node}"),
            Command::Clock { node, rate } => write!(formatter, "clock {node} {}", rate_text(*rate)),
            Command::Disk { node, sync_latency } => {
                write!(formatter, "set sync-latency {node} {}", duration_text(*sync_latency))
            }
            Command::Cut(link) => write!(formatter, "cut {link}"),
            Command::Heal(link) => with_optional(formatter, "heal", link.as_ref()),
            Command::Isolate(node) => write!(formatter, "isolate {node}"),
            Command::Partition(groups) => write!(formatter, "partition {}", groups_text(groups)),
            Command::Clog(link) => write!(formatter, "clog {link}"),
            Command::Unclog(link) => write!(formatter, "unclog {link}"),
            Command::Loss { link, chance } => with_share(formatter, "loss", link, *chance),
            Command::Latency { link, latency } => {
                write!(formatter, "latency {link} {}", duration_text(*latency))
            }
            Command::Jitter { link, jitter } => {
                write!(formatter, "jitter {link} {}", duration_text(*jitter))
            }
            Command::DuplicateLink { link, chance } => {
                with_share(formatter, "duplicate", link, *chance)
            }
            Command::Drop(flight) => write!(formatter, "drop {flight}"),
            Command::Delay { flight, by } => {
                write!(formatter, "delay {flight} {}", duration_text(*by))
            }
            Command::DuplicateMessage(flight) => write!(formatter, "duplicate {flight}"),
            Command::Advance(time) => write!(formatter, "advance {}", duration_text(*time)),
            Command::Step(1) => formatter.write_str("step"),
            Command::Step(count) => write!(formatter, "step {count}"),
            Command::Until { predicate, limit: None } => write!(formatter, "until {predicate}"),
            Command::Until { predicate, limit: Some(limit) } => {
                write!(formatter, "until {predicate} limit {}", duration_text(*limit))
            }
            Command::Assert(predicate) => write!(formatter, "assert {predicate}"),
            Command::Transfer(node) => write!(formatter, "transfer {node}"),
            Command::Disable(rule) => write!(formatter, "disable {}", rule.name()),
            Command::Enable(rule) => write!(formatter, "enable {}", rule.name()),
            Command::Expire(node) => write!(formatter, "expire {node}"),
            Command::Replace { part, node } => write!(formatter, "replace {} {node}", part.name()),
            Command::Diagnose { node, cause } => {
                write!(formatter, "diagnose {node} {}", crate::tokens::quote_word(cause))
            }
            Command::Proceed => formatter.write_str("proceed"),
            Command::Status => formatter.write_str("status"),
            Command::Journal(node) => write!(formatter, "journal {node}"),
            Command::Help(topic) => with_optional(formatter, "help", topic.as_ref()),
        }
    }
}

fn with_optional(
    formatter: &mut Formatter<'_>,
    name: &str,
    argument: Option<&impl Display>,
) -> fmt::Result {
    match argument {
        Some(argument) => write!(formatter, "{name} {argument}"),
        None => formatter.write_str(name),
    }
}

fn with_share(formatter: &mut Formatter<'_>, name: &str, link: &Link, share: Ppm) -> fmt::Result {
    write!(formatter, "{name} {link} {}", percentage_text(share))
}

fn groups_text(groups: &[Vec<NodeRef>]) -> String {
    let group =
        |nodes: &Vec<NodeRef>| nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ");
    groups.iter().map(group).collect::<Vec<_>>().join(" | ")
}

impl Display for EtcdctlLine {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        if let Some(Repeat { times, every }) = self.repeat {
            write!(formatter, "repeat {times} ")?;
            if let Some(every) = every {
                write!(formatter, "every {} ", duration_text(every))?;
            }
        }
        for assignment in &self.environment {
            write!(formatter, "{assignment} ")?;
        }
        formatter.write_str(match self.tool {
            Tool::Etcdctl => "etcdctl",
            Tool::Etcdutl => "etcdutl",
        })?;
        for word in &self.words {
            write!(formatter, " {word}")?;
        }
        match &self.input {
            Input::Empty => {}
            Input::HereString(word) => write!(formatter, " <<<{word}")?,
            Input::HereDocument(HereDocument { delimiter, expansion }) => match expansion {
                Expansion::Variables => write!(formatter, " <<{delimiter}")?,
                Expansion::None => {
                    write!(formatter, " <<'{}'", delimiter.replace('\'', r"'\''"))?;
                }
            },
        }
        match self.ground {
            Ground::Foreground => Ok(()),
            Ground::Background => formatter.write_str(" &"),
        }
    }
}

impl Display for Assignment {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}={}", self.name, self.value)
    }
}

impl Display for JobId {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        write!(formatter, "%{}", self.0)
    }
}

impl Display for Flight {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Flight::Id(id) => write!(formatter, "m{id}"),
            Flight::Oldest { kind, from, to } => write!(formatter, "{kind} {from} -> {to}"),
        }
    }
}

/// A setting as `set` takes it: `latency 40ms`.
fn setting_text(setting: Setting) -> String {
    let on = |switch: Switch| if switch.is_on() { "on" } else { "off" }.to_owned();
    let (name, value) = match setting {
        Setting::Heartbeat(time) => ("heartbeat", duration_text(time)),
        Setting::ElectionTimeout(time) => ("election-timeout", duration_text(time)),
        Setting::Latency(time) => ("latency", duration_text(time)),
        Setting::Jitter(time) => ("jitter", duration_text(time)),
        Setting::Loss(ppm) => ("loss", percentage_text(Ppm(ppm))),
        Setting::SyncLatency(time) => ("sync-latency", duration_text(time)),
        Setting::ClientLatency(time) => ("client-latency", duration_text(time)),
        Setting::PreVote(switch) => ("pre-vote", on(switch)),
        Setting::CheckQuorum(switch) => ("check-quorum", on(switch)),
        Setting::StrictReconfigCheck(switch) => ("strict-reconfig-check", on(switch)),
        Setting::SnapshotCount(count) => ("snapshot-count", count.to_string()),
        Setting::Quota(bytes) => ("quota-backend-bytes", bytes.to_string()),
        Setting::Certificates(certificates) => ("certificates", certificates.name().to_owned()),
        Setting::Etcd(release) => ("etcd", release.ways().version.to_owned()),
    };
    format!("{name} {value}")
}
