//! Help texts, generated from the table: the real program's layout with our own words.

use std::fmt::Write;

use super::commands::{Body, COMMANDS, GLOBAL_FLAGS, HELP_FLAG, Spec};
use super::flags::Flag;
use super::inherited_flags;

/// Help page, as `--help` prints it.
pub(super) fn page(path: &[&Spec]) -> String {
    of(path) + "\n"
}

/// Usage of a command, or of etcdctl itself if the path is empty.
pub(super) fn of(path: &[&Spec]) -> String {
    let mut text = String::new();
    let names: Vec<&str> = path.iter().map(|spec| spec.name).collect();
    match path.last() {
        None => {
            text.push_str(
                "NAME:\n\tetcdctl - Talk to an etcd cluster.\n\nUSAGE:\n\tetcdctl [flags]\n",
            );
            text.push_str("\nCOMMANDS:\n");
            text.push_str(&rows(all_commands()));
        }
        Some(spec) => {
            let name = names.join(" ");
            let _ = writeln!(text, "NAME:\n\t{name} - {}\n", says(spec));
            let usage =
                if spec.usage.is_empty() { String::new() } else { format!(" {}", spec.usage) };
            let _ = writeln!(text, "USAGE:\n\tetcdctl {name}{usage} [flags]");
            if let Body::Group(specs) = spec.body {
                text.push_str("\nCOMMANDS:\n");
                text.push_str(&rows(
                    specs.iter().map(|spec| (spec.name.to_owned(), says(spec))).collect(),
                ));
            }
        }
    }
    let own = path.last().map_or(GLOBAL_FLAGS, |spec| spec.flags);
    text.push_str("\nOPTIONS:\n");
    text.push_str(&flag_rows(own.iter().chain([&HELP_FLAG])));
    if !path.is_empty() {
        text.push_str("\nGLOBAL OPTIONS:\n");
        text.push_str(&flag_rows(inherited_flags(path, GLOBAL_FLAGS).iter()));
    }
    text
}

/// Usage of a request in a `txn`. The real program uses its library's default layout there.
pub(super) fn of_request(spec: &Spec) -> String {
    let flags = flag_rows(spec.flags.iter().chain([&HELP_FLAG]));
    format!("Usage:\n   {} {} [flags]\n\nFlags:\n{flags}\n", spec.name, spec.usage)
}

/// Description of a command, with a note if this lab does not have it.
fn says(spec: &Spec) -> String {
    let mark = if matches!(spec.body, Body::NotBuilt) { " (not in this lab)" } else { "" };
    [spec.says, mark].concat()
}

/// All commands with their groups' names, in alphabetical order.
fn all_commands() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for spec in COMMANDS {
        match spec.body {
            Body::Group(specs) => {
                found.extend(
                    specs.iter().map(|sub| (format!("{} {}", spec.name, sub.name), says(sub))),
                );
            }
            Body::Built { .. } | Body::NotBuilt | Body::Help => {
                found.push((spec.name.to_owned(), says(spec)));
            }
        }
    }
    sim::sort(&mut found);
    found
}

fn rows(rows: Vec<(String, String)>) -> String {
    let width = rows.iter().map(|(name, _)| name.len()).max().unwrap_or(0) + 2;
    rows.into_iter().map(|(name, says)| format!("\t{name:<width$}{says}\n")).collect()
}

pub(super) fn flag_rows<'a>(flags: impl Iterator<Item = &'a Flag>) -> String {
    let mut flags: Vec<&Flag> = flags.collect();
    sim::sort_by_key(&mut flags, |flag| flag.name);
    let rows: Vec<(String, &str)> = flags
        .into_iter()
        .map(|flag| {
            let short = match flag.short {
                Some(short) => format!("-{}, ", char::from(short)),
                None => "    ".to_owned(),
            };
            (format!("  {short}--{}{}", flag.name, flag.default), flag.says)
        })
        .collect();
    let width = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0) + 2;
    rows.into_iter().map(|(name, says)| format!("{name:<width$}{says}\n")).collect()
}
