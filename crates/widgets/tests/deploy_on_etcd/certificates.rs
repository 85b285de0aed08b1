//! Runs the commands of lesson 10 about certificates, the compose file, backup and restore on real
//! etcds.

use std::time::Instant;

use widgets::deploy::{Plan, Tls, Unit};

use crate::lesson;
use crate::place::{PATIENCE, Place};

/// The lesson's three etcdctl flags for certificates, in a machine's folder.
pub(crate) const FLAGS: [&str; 6] =
    ["--cacert", "ca.crt", "--cert", "server.crt", "--key", "server.key"];

/// The plan behind the lesson's unit file.
fn plan() -> Plan {
    Plan { token: "etcd-lesson".to_owned(), tls: Some(Tls::default()), ..Plan::default() }
}

/// Members with the flags of their unit files and the lesson's certificates.
fn cluster(name: &str, change: impl Fn(String) -> String) -> (Place, Vec<Unit>) {
    let plan = plan();
    let units: Vec<Unit> =
        plan.units().iter().map(|unit| Unit::parse(&plan.service(unit))).collect();
    let mut place = Place::new(name, &plan);
    place.make_certificates(change);
    start(&mut place, &units);
    (place, units)
}

fn start(place: &mut Place, units: &[Unit]) {
    for (number, unit) in units.iter().enumerate() {
        place.start(number, unit);
    }
    place.healthy(units, &FLAGS);
}

/// Output of an etcdctl command on the first machine, with the three flags. It is repeated until it
/// succeeds: a healthy cluster can still change its leader.
fn asked(place: &Place, arguments: &[&str]) -> String {
    let begin = Instant::now();
    loop {
        let output = place.etcdctl(0, &[&FLAGS[..], arguments].concat());
        if output.status.success() {
            return String::from_utf8_lossy(&output.stdout).into_owned();
        }
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(begin.elapsed() < PATIENCE, "{arguments:?}: {error}");
    }
}

/// Checks that an etcdctl command fails on a machine and says all of this. It is tried several times:
/// a connection can end before the client has read why.
fn refused(place: &Place, machine: usize, arguments: &[&str], pieces: &[&str]) {
    let says_all = || {
        let output = place.etcdctl(machine, arguments);
        assert_eq!(output.status.code(), Some(1), "{arguments:?}");
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        if pieces.iter().all(|piece| said.contains(piece)) { Ok(()) } else { Err(said) }
    };
    let outcome = (1..5).fold(says_all(), |outcome, _| outcome.or_else(|_| says_all()));
    assert_eq!(outcome, Ok(()), "it must say {pieces:?}");
}

#[test]
fn matches_the_unit_file_in_the_lesson() {
    let sorted = |unit: &Unit| {
        let mut flags = unit.arguments();
        flags.sort();
        flags
    };
    let written = Unit::parse(lesson::block("ExecStart="));
    assert_eq!(sorted(&written), sorted(&plan().units()[0]));
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn accepts_only_clients_with_certificates() {
    let (place, _) = cluster("certificates", |lines| lines);
    let (command, expected) = lesson::console("server.key member list");
    let arguments: Vec<&str> = command.split_whitespace().skip(1).collect();
    assert_eq!(arguments[..6], FLAGS);
    // The order depends on IDs, which depend on the addresses.
    let sorted = |list: &str| {
        let mut lines: Vec<String> = list.lines().map(|line| place.back(line)).collect();
        lines.sort();
        lines
    };
    assert_eq!(sorted(&asked(&place, &arguments[6..])), sorted(&expected));

    let endpoint = format!("--endpoints={}", place.map(0, "https://10.0.0.1:2379"));
    let pieces = lesson::pieces(lesson::block("tls: certificate required"));
    refused(&place, 0, &["--cacert", "ca.crt", &endpoint, "get", "name"], &pieces);
    let unknown = ["x509: certificate signed by unknown authority"];
    refused(&place, 0, &[&endpoint, "get", "name"], &unknown);
}

/// Proves: the other members reject it, too, and `endpoint health` does not notice.
#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn rejects_a_server_certificate_from_a_client() {
    let for_servers = |lines: String| {
        let (before, after) = lines.split_once("\ndone").expect("a loop");
        let other = "[ $n = 3 ] && use=serverAuth || use=serverAuth,clientAuth";
        let before = before.replace("serverAuth, clientAuth", "$use");
        format!("{}{after}", before.replace("; do\n", &format!("; do\n{other}\n")) + "\ndone")
    };
    let (place, _) = cluster("servers-only", for_servers);
    let message = lesson::block("incompatible key usage");
    place.in_log(0, |line| {
        let pieces = lesson::pieces(message);
        pieces.iter().all(|piece| line.contains(piece)).then_some(())
    });
    refused(&place, 2, &[&FLAGS[..], &["get", "name"]].concat(), &["tls: bad certificate"]);
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn restores_a_backup_into_a_new_cluster() {
    let (mut place, mut units) = cluster("restore", |lines| lines);
    asked(&place, &["put", "name", "john"]);
    let revision = |fields: &str| {
        let number = fields.lines().find_map(|line| line.strip_prefix("\"Revision\" : "));
        number.and_then(|number| number.parse::<u64>().ok())
    };
    let before = revision(&asked(&place, &["get", "name", "-w", "fields"]));
    let endpoint = format!("--endpoints={}", place.map(0, "https://10.0.0.1:2379"));
    let backup = place.folder.join("backup.db").display().to_string();
    let saved = asked(&place, &[&endpoint, "snapshot", "save", &backup]);
    assert_eq!(saved, format!("Snapshot saved at {backup}\nServer version 3.7.0\n"));
    asked(&place, &["put", "name", "joe"]);
    place.stop_all();

    let (command, _) = lesson::console("snapshot restore backup.db");
    let url = "--initial-advertise-peer-urls https://10.0.0.1:2380";
    assert!(command.contains("--name n1 ") && command.contains(url));
    for (at, unit) in units.iter_mut().enumerate() {
        let own = command.replace("--name n1 ", &format!("--name {} ", unit.name()));
        let own = own.replace(url, &url.replace("10.0.0.1", &format!("10.0.0.{}", at + 1)));
        let own = place.map(at, &own.replace("backup.db", &backup));
        let arguments: Vec<&str> = own.split_whitespace().skip(1).collect();
        let output = place.run("etcdutl", at, &arguments);
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        for flag in ["data-dir", "initial-cluster-token"] {
            unit.set(flag, Unit::parse(&command).get(flag).expect("a new one"));
        }
    }
    start(&mut place, &units);
    assert_eq!(asked(&place, &["get", "name"]), "name\njohn\n");
    let after = revision(&asked(&place, &["get", "name", "-w", "fields"]));
    assert_eq!(after, before.map(|before| before + 1_000_000_000), "--bump-revision");
}
