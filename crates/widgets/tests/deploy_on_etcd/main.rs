//! Runs the output of `widgets::deploy` on real etcds, and compares their messages about common
//! mistakes with the recording `deploy-mistakes.txt`. Tests that need etcd and OpenSSL 3 on PATH
//! are ignored by default.
//!
//! `RAFT_LAB_RECORD=1 cargo test -p widgets --test deploy_on_etcd -- --ignored` updates the
//! recording.
#![cfg(unix)]

mod certificates;
mod compose;
mod kubeadm;
mod lesson;
mod place;

use std::fs;
use std::path::Path;
use std::process::Command;

use widgets::deploy::{MISTAKES, Machine, Mistake, Plan, Severity, Tls, Unit, check};

use certificates::FLAGS;
use place::Place;

/// Plans for the mistakes: the default one, and a custom one.
fn plans() -> [Plan; 2] {
    let machine = |(name, host)| Machine::new(name, host);
    let own = [("zeta", "192.168.7.21"), ("beta", "192.168.7.22"), ("eta", "192.168.7.23")];
    let machines = own.into_iter().map(machine).collect();
    [Plan::default(), Plan { machines, tls: Some(Tls::default()), ..Plan::default() }]
}

fn made(mistake: &Mistake, plan: &Plan) -> String {
    let mut units = plan.units();
    let mut place = Place::new(&format!("mistake-{}", mistake.id), plan);
    let mut flags: &[&str] = &[];
    if plan.tls.is_some() {
        place.make_certificates(|lines| lines);
        flags = &FLAGS;
    }
    mistake.make(&mut units);
    let last = units.len() - 1;
    for (number, unit) in units.iter().enumerate() {
        // There is no cluster to join, not even a starting one.
        if mistake.id != "existing-too-early" || number == mistake.member {
            place.start(number, unit);
        }
    }
    if mistake.id == "new-again" {
        assert_eq!(mistake.member, last);
        place.healthy(&units, flags);
        place.stop_last();
        fs::remove_dir_all(place.data(last)).expect("its data");
        place.start(last, &units[last]);
    }
    let said = place.complaint(mistake.member);
    // Go's maps have no order, so either of two members with the same name can come first.
    let url = |machine: usize| format!("\"{}\"", plan.units()[machine].list(PEER_URLS)[0]);
    said.replace(&format!("{} {}", url(1), url(0)), &format!("{} {}", url(0), url(1)))
}

const PEER_URLS: &str = "initial-advertise-peer-urls";

/// The recording, and the message of each mistake in each plan.
fn recorded() -> (String, [Vec<String>; 2]) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/deploy-mistakes.txt");
    let recording = fs::read_to_string(&path).expect("the recording");
    let lines = |part: &str| part.lines().skip(1).map(str::to_owned).collect();
    let mut parts = recording.split("\n\n").map(lines);
    let parts = [parts.next().expect("the first plan"), parts.next().expect("the second")];
    (recording, parts)
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn matches_the_recorded_messages() {
    let [plan, own] = plans().map(|plan| {
        let line = |mistake: &Mistake| format!("{}: {}\n", mistake.id, made(mistake, &plan));
        MISTAKES.iter().map(line).collect::<String>()
    });
    let version = Command::new("etcd").arg("--version").output().expect("etcd runs").stdout;
    let version = String::from_utf8_lossy(&version);
    let version = version.lines().next().unwrap_or_default();
    let said = format!(
        "# {version}: what a member says of each mistake in its flags\n{plan}\n\
         # With names and addresses of one's own, and certificates\n{own}"
    );
    if std::env::var_os("RAFT_LAB_RECORD").is_some() {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/deploy-mistakes.txt");
        fs::write(path, &said).expect("the recording");
    }
    let (recording, _) = recorded();
    if recording.lines().next() == said.lines().next() {
        assert_eq!(said, recording);
    } else {
        eprintln!("SKIPPED: the recording is of another version than {version}");
    }
}

/// Proves: the messages have the plan's own names and addresses. If the flags show the mistake, the
/// check reports the same member as etcd.
#[test]
fn reports_mistakes_in_the_words_of_etcd() {
    for (plan, recorded) in plans().iter().zip(recorded().1) {
        assert_eq!(recorded.len(), MISTAKES.len());
        for (mistake, recorded) in MISTAKES.iter().zip(recorded) {
            let mut units = plan.units();
            mistake.make(&mut units);
            assert_eq!(format!("{}: {}", mistake.id, mistake.says(&units)), recorded);
            let found = check(&units);
            if mistake.id == "new-again" {
                assert_eq!(found, [], "flags do not show it");
                continue;
            }
            let member = Some(units[mistake.member].name());
            let is_said = |it: &&widgets::deploy::Finding| {
                it.member.as_deref() == member && it.etcd_says == Some(mistake.says(&units))
            };
            assert!(found.iter().any(|it| is_said(&it)), "{}: {found:#?}", mistake.id);
            assert!(found.iter().all(|it| it.severity == Severity::Error), "{found:#?}");
        }
    }
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn starts_a_healthy_cluster_with_the_generated_units() {
    let plan = Plan::default();
    let units: Vec<Unit> =
        plan.units().iter().map(|unit| Unit::parse(&plan.service(unit))).collect();
    let mut place = Place::new("deploy", &plan);
    for (number, unit) in units.iter().enumerate() {
        place.start(number, unit);
    }
    place.healthy(&units, &[]);
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn uses_only_flags_that_etcd_knows() {
    let help = Command::new("etcd").arg("--help").output().expect("etcd runs");
    let help = [help.stdout, help.stderr].concat();
    let help = String::from_utf8_lossy(&help);
    let [_, with_every_flag] = plans();
    for (name, _) in with_every_flag.units()[0].flags() {
        let flag = format!("--{name}");
        let known = help.split_whitespace().any(|word| word == flag);
        assert!(known, "{flag} is not in etcd --help");
    }
}
