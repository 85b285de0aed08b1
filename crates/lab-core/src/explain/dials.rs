//! Settings of a cluster as dials and switches: the current value, its meaning, and the line that
//! changes it. [`crate::explain::advice`] has the warnings.

use script::{Command, parse_line};
use sim::member::raft_core::Rule;
use sim::member::{Micros, Release};
use sim::{
    Certificates, Cluster, Ppm, Setting, Settings, SettingsError, duration_text, percentage_text,
    rate_text, spaced,
};

use crate::explain::advice::{Advice, advise, until_next_leader};
use crate::explain::rules::{self, RuleWords};

/// All settings of a cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingsView {
    /// Settings with a value.
    pub dials: Vec<DialView>,
    /// The clock of each node.
    pub clocks: Vec<DialView>,
    /// Settings of etcd that are on or off.
    pub switches: Vec<SwitchView>,
    /// Rules of Raft that are on or off.
    pub rules: Vec<SwitchView>,
    /// Warnings, the worst first.
    pub advice: Vec<Advice>,
    /// How soon a lost leader is replaced.
    pub outlook: String,
    /// Releases of etcd, the newest first.
    pub releases: Vec<ChoiceView>,
    /// Whether clients need certificates.
    pub certificates: Vec<ChoiceView>,
    /// Lines that restore the defaults; empty if nothing differs.
    pub reset: String,
    /// The settings themselves, to validate a new value.
    settings: Settings,
}

/// A setting with a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DialView {
    /// Start of the line that sets it: `set latency`.
    pub line: String,
    /// Its name: `Latency`.
    pub name: String,
    /// What it means, and when a new value takes effect.
    pub what: &'static str,
    /// Value with its unit: `40 ms`.
    pub value: String,
    /// Steps of the slider, as the language writes them.
    pub steps: &'static [&'static str],
    /// Index of the nearest step that is not below the value.
    pub at: u32,
}

/// One of several values of a setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChoiceView {
    /// What it is called.
    pub name: &'static str,
    /// Whether this cluster has it.
    pub is_chosen: bool,
    /// The line that sets it.
    pub line: String,
}

/// A setting that is on or off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwitchView {
    /// Name in the language.
    pub name: &'static str,
    /// Title.
    pub title: &'static str,
    /// What it protects from.
    pub what: &'static str,
    /// Section or flag that defines it.
    pub source: &'static str,
    /// Whether it is on.
    pub on: bool,
    /// The line that switches it.
    pub line: String,
}

/// A dial without its value.
struct Kind {
    /// Name in the language.
    setting: &'static str,
    name: &'static str,
    what: &'static str,
    steps: &'static [&'static str],
    /// Reads the value, as the language writes it.
    value: fn(&Settings) -> String,
}

const TIMES: [&str; 17] = [
    "0ms", "1ms", "2ms", "5ms", "10ms", "20ms", "40ms", "60ms", "100ms", "150ms", "200ms", "300ms",
    "400ms", "600ms", "1s", "2s", "5s",
];
const HEARTBEATS: [&str; 9] =
    ["10ms", "20ms", "50ms", "100ms", "150ms", "200ms", "300ms", "500ms", "1s"];
const TIMEOUTS: [&str; 10] =
    ["100ms", "200ms", "300ms", "500ms", "1s", "1500ms", "2s", "3s", "5s", "10s"];
const SHARES: [&str; 10] = ["0%", "1%", "2%", "5%", "10%", "20%", "30%", "50%", "80%", "100%"];
const COUNTS: [&str; 10] = ["1", "2", "5", "10", "20", "50", "100", "1000", "10000", "100000"];
const QUOTAS: [&str; 8] =
    ["20480", "32768", "65536", "131072", "1048576", "16777216", "268435456", "2147483648"];
const RATES: [&str; 15] = [
    "0.1x", "0.2x", "0.5x", "0.8x", "0.9x", "0.99x", "1x", "1.01x", "1.1x", "1.2x", "1.5x", "2x",
    "3x", "5x", "10x",
];

fn time(of: fn(&Settings) -> Micros, settings: &Settings) -> String {
    duration_text(of(settings))
}

/// Every setting with a value.
const DIALS: [Kind; 9] = [
    Kind {
        setting: "latency",
        name: "Latency",
        what: "One-way delay between two nodes. Applies now to all links, even those with their \
            own latency. Messages already in flight aren’t affected.",
        steps: &TIMES,
        value: |settings| time(|settings| settings.latency, settings),
    },
    Kind {
        setting: "jitter",
        name: "Jitter",
        what: "Maximum random extra delay of a message. Applies to every link now.",
        steps: &TIMES,
        value: |settings| time(|settings| settings.jitter, settings),
    },
    Kind {
        setting: "loss",
        name: "Loss",
        what: "Messages that get lost, by chance. On every link at once.",
        steps: &SHARES,
        value: |settings| percentage_text(Ppm(settings.loss_ppm)),
    },
    Kind {
        setting: "heartbeat",
        name: "Heartbeat",
        what: "How often the leader sends a heartbeat, and how often each clock ticks. Takes \
            effect at each node’s next tick.",
        steps: &HEARTBEATS,
        value: |settings| time(|settings| settings.heartbeat, settings),
    },
    Kind {
        setting: "election-timeout",
        name: "Election timeout",
        what: "How long a follower waits to hear from the leader before it starts an election. \
            Each wait is random: from this value up to twice that, in whole heartbeats. Takes \
            effect now and resets running timers.",
        steps: &TIMEOUTS,
        value: |settings| time(|settings| settings.election_timeout, settings),
    },
    Kind {
        setting: "sync-latency",
        name: "Disk sync",
        what: "How long a disk takes to make a write durable. Takes effect with the next write.",
        steps: &TIMES,
        value: |settings| time(|settings| settings.sync_latency, settings),
    },
    Kind {
        setting: "client-latency",
        name: "Client latency",
        what: "One-way delay between a client and a node. Takes effect with the next message.",
        steps: &TIMES,
        value: |settings| time(|settings| settings.client_latency, settings),
    },
    Kind {
        setting: "snapshot-count",
        name: "Snapshot count",
        what: "Entries applied between snapshots. Takes effect when the node restarts.",
        steps: &COUNTS,
        value: |settings| settings.snapshot_count.to_string(),
    },
    Kind {
        setting: "quota-backend-bytes",
        name: "Quota",
        what: "Maximum size of a node’s store, in bytes. Above it, the node raises an alarm, and \
            puts fail until you disarm the alarm. Takes effect now.",
        steps: &QUOTAS,
        value: |settings| settings.quota_bytes.to_string(),
    },
];

const CLOCK: &str = "Clock speed compared with real time. Takes effect now.";

/// Lists all settings of a cluster.
pub(crate) fn settings(cluster: &Cluster) -> SettingsView {
    let settings = cluster.settings();
    SettingsView {
        dials: DIALS.iter().map(|kind| dial(kind, settings)).collect(),
        clocks: cluster.nodes().map(clock).collect(),
        switches: switches(settings),
        rules: rules(settings),
        advice: advise(cluster),
        outlook: until_next_leader(cluster),
        releases: releases(settings),
        certificates: certificates(settings),
        reset: reset(cluster),
        settings: settings.clone(),
    }
}

fn dial(kind: &Kind, settings: &Settings) -> DialView {
    let line = format!("set {}", kind.setting);
    let value = (kind.value)(settings);
    DialView {
        at: step(&line, kind.steps, &value),
        line,
        name: kind.name.to_owned(),
        what: kind.what,
        value: spaced(&value),
        steps: kind.steps,
    }
}

fn clock(node: &sim::Node) -> DialView {
    let line = format!("clock {}", node.id());
    let value = rate_text(Ppm(node.clock_rate_ppm()));
    DialView {
        at: step(&line, &RATES, &value),
        line,
        name: format!("Clock of {}", node.id()),
        what: CLOCK,
        value: spaced(&value),
        steps: &RATES,
    }
}

/// Value that a line sets, in the smallest unit.
fn amount(line: &str) -> Option<u64> {
    match parse_line(line).ok()?.command {
        Command::Clock { rate, .. } => Some(rate.0.into()),
        Command::Set(setting) => match setting {
            Setting::Heartbeat(time)
            | Setting::ElectionTimeout(time)
            | Setting::Latency(time)
            | Setting::Jitter(time)
            | Setting::SyncLatency(time)
            | Setting::ClientLatency(time) => Some(time.0),
            Setting::Loss(ppm) => Some(ppm.into()),
            Setting::SnapshotCount(number) | Setting::Quota(number) => Some(number),
            Setting::PreVote(_)
            | Setting::CheckQuorum(_)
            | Setting::StrictReconfigCheck(_)
            | Setting::Certificates(_)
            | Setting::Etcd(_) => None,
        },
        _ => None,
    }
}

/// Index of the first step that is not below `value`, or of the last step.
fn step(line: &str, steps: &[&str], value: &str) -> u32 {
    let of = |value: &str| amount(&format!("{line} {value}"));
    let last = steps.len().saturating_sub(1);
    let found = steps.iter().position(|step| of(step) >= of(value));
    u32::try_from(found.unwrap_or(last)).unwrap_or(0)
}

fn releases(settings: &Settings) -> Vec<ChoiceView> {
    let view = |release: &Release| {
        let name = release.ways().version;
        let line = format!("set etcd {name}");
        ChoiceView { name, is_chosen: *release == settings.etcd, line }
    };
    Release::ALL.iter().rev().map(view).collect()
}

fn certificates(settings: &Settings) -> Vec<ChoiceView> {
    let view = |certificates: Certificates| {
        let name = match certificates {
            Certificates::Off => "not needed",
            Certificates::On => "needed",
            Certificates::Expired => "needed, and all expired",
        };
        let line = format!("set certificates {}", certificates.name());
        ChoiceView { name, is_chosen: certificates == settings.certificates, line }
    };
    Certificates::ALL.map(view).to_vec()
}

fn switches(settings: &Settings) -> Vec<SwitchView> {
    let switch = |name, title, what, source, on: bool| {
        let line = format!("set {name} {}", if on { "off" } else { "on" });
        SwitchView { name, title, what, source, on, line }
    };
    let [pre_vote, check_quorum] = [Rule::PreVote, Rule::CheckQuorum].map(rules::words);
    let of =
        |words: RuleWords, name, on| switch(name, words.title, words.protects, words.source, on);
    vec![
        of(pre_vote, "pre-vote", settings.pre_vote),
        of(check_quorum, "check-quorum", settings.check_quorum),
        switch(
            "strict-reconfig-check",
            "Refuse risky member changes",
            "Without it, members can be added while others are down, and the cluster may lose its \
             quorum.",
            "etcd --strict-reconfig-check",
            settings.strict_reconfig_check,
        ),
    ]
}

/// Rules that only `disable` and `enable` change.
fn rules(settings: &Settings) -> Vec<SwitchView> {
    let rule = |rule: Rule| {
        let RuleWords { title, protects, source } = rules::words(rule);
        let (on, name) = (settings.rules.on(rule), rule.name());
        let line = format!("{} {name}", if on { "disable" } else { "enable" });
        SwitchView { name, title, what: protects, source, on, line }
    };
    let is_setting = |rule: &Rule| matches!(rule, Rule::PreVote | Rule::CheckQuorum);
    Rule::ALL.into_iter().filter(|rule| !is_setting(rule)).map(rule).collect()
}

/// Lines that restore the defaults. Latency goes last, because other settings may not be valid
/// before.
fn reset(cluster: &Cluster) -> String {
    let (settings, first) = (cluster.settings(), Settings::default());
    let mut lines: Vec<String> = Vec::new();
    // The election timeout must be at least two heartbeats, so the one that grows is set first.
    let grows = settings.election_timeout < first.election_timeout;
    let mut kinds: Vec<&Kind> = DIALS.iter().collect();
    if grows && let Some(place) = kinds.iter().position(|it| it.setting == "election-timeout") {
        let timeout = kinds.remove(place);
        kinds.insert(0, timeout);
    }
    for kind in kinds {
        let value = (kind.value)(&first);
        if value != (kind.value)(settings) {
            lines.push(format!("set {} {value}", kind.setting));
        }
    }
    if settings.certificates != first.certificates {
        lines.push(format!("set certificates {}", first.certificates.name()));
    }
    let slow = cluster.nodes().filter(|node| node.clock_rate_ppm() != 1_000_000);
    lines.extend(slow.map(|node| format!("clock {} 1x", node.id())));
    let off = switches(settings).into_iter().chain(rules(settings)).filter(|switch| !switch.on);
    lines.extend(off.map(|switch| switch.line));
    lines.join("\n")
}

impl SettingsView {
    /// Creates the line for a typed value: `40ms`, `40 ms`, or `40` in the current unit.
    ///
    /// # Errors
    /// Error message for an invalid value.
    pub fn line(&self, dial: &DialView, typed: &str) -> Result<String, String> {
        let mut value: String = typed.split_whitespace().collect();
        value = value.replace('×', "x").replace('µ', "u").replace(',', ".");
        let is_number = value.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
        if is_number && !value.is_empty() {
            let unit: String = dial.value.chars().skip_while(|it| !it.is_whitespace()).collect();
            value.push_str(&unit.trim().replace('×', "x").replace('µ', "u"));
        }
        let line = format!("{} {value}", dial.line);
        let parsed = parse_line(&line).map_err(|error| error.message)?;
        self.possible(&parsed.command).map_err(|error| error.to_string())?;
        Ok(parsed.to_string())
    }

    fn possible(&self, command: &Command) -> Result<(), SettingsError> {
        match command {
            Command::Set(setting) => self.settings.with(*setting).map(|_| ()),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::{Opening, Session};

    fn view(setup: &str) -> SettingsView {
        let setup = setup.to_owned();
        let opening = Opening { nodes: 3, seed: 1, setup, ..Opening::default() };
        Session::new(opening).expect("a good script").views().settings()
    }

    fn dial<'a>(view: &'a SettingsView, name: &str) -> &'a DialView {
        let found = view.dials.iter().chain(&view.clocks).find(|dial| dial.name == name);
        found.expect("a dial of that name")
    }

    #[test]
    fn has_a_control_for_every_setting_with_the_documented_default() {
        let view = view("");
        let reference = include_str!("../../../../docs/script.md");
        let table = reference.split("| setting | at first |").nth(1).expect("the table");
        for row in table.lines().skip(2).take_while(|line| line.starts_with('|')) {
            let cells: Vec<&str> = row.split('|').map(str::trim).collect();
            let (name, first) = (cells[1].trim_matches('`'), cells[2]);
            let line = format!("set {name}");
            let chosen = view.releases.iter().find(|it| it.is_chosen);
            let certificates = view.certificates.iter().find(|it| it.is_chosen);
            match view.dials.iter().find(|dial| dial.line == line) {
                None if name == "etcd" => assert_eq!(chosen.map(|it| it.name), Some(first)),
                None if name == "certificates" => {
                    let line = format!("{line} {first}");
                    assert_eq!(certificates.map(|it| &it.line), Some(&line));
                }
                Some(dial) => {
                    let step = dial.steps[dial.at as usize];
                    let same = |text: &str| amount(&format!("{line} {text}"));
                    assert_eq!(same(step), same(first), "{name}");
                    assert!(dial.steps.iter().all(|step| same(step).is_some()), "{name}");
                    assert!(dial.steps.is_sorted_by_key(|step| same(step)), "{name}");
                }
                None => {
                    let switch = view.switches.iter().find(|switch| switch.name == name);
                    let switch = switch.unwrap_or_else(|| panic!("nothing switches {name}"));
                    assert!(switch.on && first == "on", "{name}");
                }
            }
        }
        assert_eq!(view.rules.len() + 2, Rule::ALL.len());
        assert_eq!(view.reset, "");
    }

    #[test]
    fn accepts_typed_values_with_spaces_and_without_units() {
        let view = view("set latency 40ms");
        let check = |name: &str, typed: &str, line: Result<&str, &str>| {
            let found = view.line(dial(&view, name), typed);
            let found = found.as_deref().map_err(String::as_str);
            assert_eq!(found, line, "{name} {typed}");
        };
        assert_eq!(dial(&view, "Latency").value, "40 ms");
        assert_eq!(dial(&view, "Latency").steps[dial(&view, "Latency").at as usize], "40ms");
        check("Latency", "60", Ok("set latency 60ms"));
        check("Latency", " 1.5 s ", Ok("set latency 1.5s"));
        check("Loss", "5", Ok("set loss 5%"));
        check("Clock of n2", "1.2 ×", Ok("clock n2 1.2x"));
        check("Snapshot count", "50", Ok("set snapshot-count 50"));
        check("Latency", "soon", Err("expected a time such as 100ms, 1.5s or 2m, not `soon`"));
        check("Latency", "", Err("expected a time such as 100ms or 1.5s"));
        check(
            "Latency",
            "40ms\ncrash n1",
            Err("expected a time such as 100ms, 1.5s or 2m, not `40mscrashn1`"),
        );
        check("Loss", "120 %", Err("`120%` is more than 100%"));
        check("Heartbeat", "800ms", Err("the election timeout must be from two heartbeats to 1 h"));
        check(
            "Election timeout",
            "100ms",
            Err("the election timeout must be from two heartbeats to 1 h"),
        );
        check("Clock of n2", "20", Err("a clock runs at 0.1x to 10x, not at `20x`"));
    }

    #[test]
    fn restores_the_defaults_line_by_line() {
        for setup in [
            "set election-timeout 200ms\nset heartbeat 20ms\nset loss 5%\nclock n2 1.5x\ndisable majority",
            "set election-timeout 10s\nset heartbeat 2s\nset pre-vote off\nset latency 1s\ndisable check-quorum",
            "set strict-reconfig-check off\nset snapshot-count 7\nset sync-latency 9ms\nset jitter 0s\nset client-latency 5ms",
            "set certificates expired",
        ] {
            let opening =
                Opening { nodes: 3, seed: 1, setup: setup.to_owned(), ..Opening::default() };
            let mut session = Session::new(opening).expect("a good script");
            let changed = session.views().settings();
            assert_ne!(changed.reset, "", "{setup}");
            session.apply(&changed.reset).expect("lines of the language");
            let failed =
                session.terminal().iter().filter(|entry| entry.exit.is_some_and(|exit| exit != 0));
            assert_eq!(failed.count(), 0, "{setup}: {:?}", session.terminal());
            assert_eq!(session.views().settings().reset, "", "{setup}");
        }
    }
}
