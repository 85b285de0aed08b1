//! Finds errors in a plan and in the flags of its members, with the messages of etcd 3.7.4, which
//! `tests/deploy_on_etcd/` compares with the real one.

use std::net::IpAddr;

use catalogue::{Message, msg};

use super::{Plan, State, Unit};

/// A problem with a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// How bad it is.
    pub severity: Severity,
    /// The member whose flags are wrong; `None` if it concerns all members.
    pub member: Option<String>,
    /// What is wrong, and how to fix it, with code between backticks.
    pub text: Message,
    /// Message of etcd, if there is one.
    pub etcd_says: Option<String>,
}

/// How bad a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// It works, but it is unwise.
    Warning,
    /// It does not work.
    Error,
}

/// Message for different cluster IDs, which a different list or token causes.
const MISMATCH: &str = "request sent was ignored due to cluster ID mismatch";
/// Message if no member of the list answers, although the cluster should exist.
const NO_CLUSTER: &str = "cannot fetch cluster info from peer urls: could not retrieve cluster \
                            information from the given URLs";

fn bad(member: &str, text: Message, etcd_says: Option<String>) -> Finding {
    Finding { severity: Severity::Error, member: Some(member.to_owned()), text, etcd_says }
}

fn of_all(severity: Severity, text: Message) -> Finding {
    Finding { severity, member: None, text, etcd_says: None }
}

/// Values that cannot be written to files.
pub(super) fn plan(plan: &Plan) -> Vec<Finding> {
    let mut found = Vec::new();
    for machine in &plan.machines {
        let name = &machine.name;
        if !is_word(name, "-_.") {
            let text = msg!("deploy-bad-name", member = name);
            found.push(bad(name, text, None));
        }
        if machine.host.parse::<IpAddr>().is_err() && !is_word(&machine.host, "-.") {
            let text = msg!("deploy-bad-host", member = name, host = machine.host);
            found.push(bad(name, text, None));
        }
    }
    if !is_word(&plan.token, "-_.") {
        found.push(of_all(Severity::Error, msg!("deploy-bad-token")));
    }
    if !is_word(&plan.version, ".-") || !plan.version.starts_with(|c: char| c.is_ascii_digit()) {
        found.push(of_all(Severity::Error, msg!("deploy-bad-version")));
    }
    if ["3.5.0", "3.5.1", "3.5.2"].contains(&plan.version.as_str()) {
        let text = msg!("deploy-unsafe-version");
        found.push(of_all(Severity::Error, text));
    }
    let tls = plan.tls.iter().flat_map(|tls| {
        [&tls.ca, &tls.cert, &tls.key, &tls.peer_ca, &tls.peer_cert, &tls.peer_key]
    });
    for path in [&plan.data_dir, &plan.program].into_iter().chain(tls) {
        if !path.starts_with('/') || !is_word(path, "/-_.") {
            let text = msg!("deploy-bad-path", path);
            found.push(of_all(Severity::Error, text));
        }
    }
    if plan.tls.is_none() {
        found.push(of_all(Severity::Warning, msg!("deploy-no-tls")));
    }
    found
}

/// Whether a text contains only letters, digits and `others`, which are safe in a shell, in systemd
/// and in YAML.
fn is_word(text: &str, others: &str) -> bool {
    let is_good = |c: char| c.is_ascii_alphanumeric() || others.contains(c);
    !text.is_empty() && text.chars().all(is_good)
}

/// Finds errors in the flags of members that are to form a cluster.
pub fn check(units: &[Unit]) -> Vec<Finding> {
    let mut found = Vec::new();
    size(units.len(), &mut found);
    for (place, unit) in units.iter().enumerate() {
        twins(units.get(..place).unwrap_or_default(), unit, &mut found);
        alone(unit, &mut found);
        found.extend(compaction(unit));
    }
    if let Some(usual) = usual(units) {
        for unit in units {
            beside(unit, usual, units, &mut found);
        }
    }
    states(units, &mut found);
    found
}

/// Finds compaction values that etcd silently accepts, but reads differently than intended.
fn compaction(unit: &Unit) -> Option<Finding> {
    let retention = unit.get("auto-compaction-retention")?;
    let count = retention.parse::<u32>().ok();
    let text = match (unit.get("auto-compaction-mode"), count) {
        (Some("revision"), None) => {
            msg!("deploy-retention-is-a-time", member = unit.name(), retention)
        }
        (None | Some("periodic"), Some(hours @ 25..)) => {
            msg!("deploy-retention-is-hours", member = unit.name(), hours)
        }
        _ => return None,
    };
    let (severity, member) = (Severity::Warning, Some(unit.name().to_owned()));
    Some(Finding { severity, member, text, etcd_says: None })
}

fn size(members: usize, found: &mut Vec<Finding>) {
    let text = match members {
        0 => return found.push(of_all(Severity::Error, msg!("deploy-no-members"))),
        1 => msg!("deploy-one-member"),
        2 => {
            msg!("deploy-two-members")
        }
        3 | 5 | 7 => return,
        8.. => msg!("deploy-many-members"),
        _ => {
            msg!("deploy-even-members")
        }
    };
    found.push(of_all(Severity::Warning, text));
}

/// Finds names and addresses that another member already has.
fn twins(before: &[Unit], unit: &Unit, found: &mut Vec<Finding>) {
    let name = unit.name();
    if before.iter().any(|other| other.name() == name) {
        found.push(bad(name, msg!("deploy-duplicate-name", member = name), None));
    }
    let own = unit.list("initial-advertise-peer-urls");
    let shares = |other: &&Unit| {
        other.list("initial-advertise-peer-urls").iter().any(|url| own.contains(url))
    };
    if let Some(other) = before.iter().find(shares) {
        let text = msg!(
            "deploy-duplicate-url",
            member = name,
            other = other.name(),
            urls = own.join(", ")
        );
        found.push(bad(name, text, None));
    }
}

/// Finds the first error that etcd reports before it contacts other members, in etcd's order.
fn alone(unit: &Unit, found: &mut Vec<Finding>) {
    let first = binding(unit)
        .or_else(|| unlisted(unit))
        .or_else(|| elsewhere(unit))
        .or_else(|| url_twice(unit));
    found.extend(first);
}

fn binding(unit: &Unit) -> Option<Finding> {
    let mut urls = unit.list("listen-peer-urls");
    urls.extend(unit.list("listen-client-urls"));
    let is_name = |url: &&str| {
        let host = host_of(url);
        host != "localhost" && host.parse::<IpAddr>().is_err()
    };
    let url = urls.into_iter().find(is_name)?;
    let says = format!("expected IP in URL for binding ({url})");
    let text = msg!("deploy-listens-on-name", member = unit.name(), url);
    Some(bad(unit.name(), text, Some(says)))
}

/// Host of a URL: `10.0.0.1` in `http://10.0.0.1:2380`.
fn host_of(url: &str) -> &str {
    let address = url.split_once("://").map_or(url, |(_, address)| address);
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    host.trim_matches(['[', ']'])
}

fn unlisted(unit: &Unit) -> Option<Finding> {
    let name = unit.name();
    if unit.initial_cluster().iter().any(|(listed, _)| *listed == name) {
        return None;
    }
    let says = format!("couldn't find local name \"{name}\" in the initial cluster configuration");
    let text = msg!("deploy-not-in-own-list", member = name);
    Some(bad(name, text, Some(says)))
}

/// Finds differences between a member's flags and its own entry in the list. etcd does not check
/// members that join.
fn elsewhere(unit: &Unit) -> Option<Finding> {
    if unit.get("initial-cluster-state") == Some(State::Existing.name()) {
        return None;
    }
    let name = unit.name();
    let list = unit.initial_cluster();
    let mut listed: Vec<&str> =
        list.iter().filter(|(other, _)| *other == name).map(|(_, url)| *url).collect();
    let mut own = unit.list("initial-advertise-peer-urls");
    listed.sort_unstable();
    own.sort_unstable();
    if listed == own {
        return None;
    }
    let differ = if listed.len() == own.len() {
        let (one, two) = own.iter().zip(&listed).find(|(one, two)| one != two)?;
        format!("resolved urls: {} != {}", resolved(one), resolved(two))
    } else {
        format!("len({}) != len({})", quoted(&own), quoted(&listed))
    };
    let absent = |from: &[&str], urls: &[&str]| {
        let absent = urls.iter().filter(|url| !from.contains(url));
        absent.map(|url| format!("{name}={url}")).collect::<Vec<_>>().join(",")
    };
    let missing = absent(&own, &listed);
    let says = if missing.is_empty() {
        let extra = absent(&listed, &own);
        format!(
            "--initial-advertise-peer-urls has {extra} but missing from --initial-cluster={}",
            sorted(&list)
        )
    } else {
        let own = own.join(",");
        format!(
            "--initial-cluster has {missing} but missing from --initial-advertise-peer-urls={own} \
             ({differ})"
        )
    };
    let text = if listed.len() > own.len() {
        msg!("deploy-twice-in-own-list", member = name)
    } else {
        msg!("deploy-entry-differs", member = name)
    };
    Some(bad(name, text, Some(says)))
}

/// A URL after etcd has resolved its host. Only the real machine knows the address of a name.
fn resolved(url: &str) -> String {
    let host = host_of(url);
    let is_known = host == "localhost" || host.parse::<IpAddr>().is_ok();
    let leads_to = if is_known { url } else { "…" };
    format!("\"{leads_to}\"")
}

/// A list of strings as Go prints it: `["a" "b"]`.
fn quoted(urls: &[&str]) -> String {
    let quoted: Vec<String> = urls.iter().map(|url| format!("\"{url}\"")).collect();
    format!("[{}]", quoted.join(" "))
}

/// A list in the order in which etcd prints it.
fn sorted(list: &[(&str, &str)]) -> String {
    let mut entries: Vec<String> = list.iter().map(|(name, url)| format!("{name}={url}")).collect();
    entries.sort_unstable();
    entries.join(",")
}

fn url_twice(unit: &Unit) -> Option<Finding> {
    let list = unit.initial_cluster();
    let again = |(place, (_, url)): (usize, &(&str, &str))| {
        list.iter().take(place).any(|(_, other)| other == url).then(|| (*url).to_owned())
    };
    let url = list.iter().enumerate().find_map(again)?;
    let says = format!("initial cluster {} has duplicate url", sorted(&list));
    let text = msg!("deploy-url-twice-in-list", member = unit.name(), url);
    Some(bad(unit.name(), text, Some(says)))
}

/// The list and token that most members have; of several, the first.
fn usual(units: &[Unit]) -> Option<&Unit> {
    let alike = |unit: &Unit| units.iter().filter(|other| id(other) == id(unit)).count();
    units.iter().rev().max_by_key(|unit| alike(unit))
}

/// The values that determine the cluster ID.
fn id(unit: &Unit) -> (String, &str) {
    (sorted(&unit.initial_cluster()), unit.get("initial-cluster-token").unwrap_or("etcd-cluster"))
}

/// Finds differences between one member and the others.
fn beside(unit: &Unit, usual: &Unit, units: &[Unit], found: &mut Vec<Finding>) {
    let name = unit.name();
    let says = || Some(MISMATCH.to_owned());
    let (list, token) = id(unit);
    let (usual_list, usual_token) = id(usual);
    if token != usual_token {
        let text = msg!("deploy-token-differs", member = name, token, usual = usual_token);
        found.push(bad(name, text, says()));
    }
    let listed = unit.initial_cluster();
    let is_missing = |other: &&Unit| !listed.iter().any(|(listed, _)| *listed == other.name());
    let missing: Vec<String> = units
        .iter()
        .filter(|other| other.name() != name)
        .filter(is_missing)
        .map(|other| format!("`{}`", other.name()))
        .collect();
    if !missing.is_empty() {
        let text = msg!(
            "deploy-missing-from-list",
            member = name,
            count = missing.len(),
            missing = catalogue::list(&missing)
        );
        found.push(bad(name, text, says()));
    } else if list != usual_list {
        let text = msg!("deploy-list-differs", member = name);
        found.push(bad(name, text, says()));
    }
}

fn states(units: &[Unit], found: &mut Vec<Finding>) {
    let joins = |unit: &&Unit| unit.get("initial-cluster-state") == Some(State::Existing.name());
    let joining = units.iter().filter(joins).count();
    // If all members join, each file is for a replacement machine whose peers are already running.
    if joining == 0 || joining == units.len() {
        return;
    }
    for unit in units.iter().filter(joins) {
        let text = msg!("deploy-joins-too-early", member = unit.name());
        found.push(bad(unit.name(), text, Some(NO_CLUSTER.to_owned())));
    }
}
