use super::*;

fn said(findings: &[Finding]) -> Vec<(Option<&str>, &str)> {
    let pair = |it: &'_ Finding| Some((it.member.clone(), it.etcd_says.clone()?));
    let pairs: Vec<_> = findings.iter().filter_map(pair).collect();
    pairs.leak().iter().map(|(member, says)| (member.as_deref(), says.as_str())).collect()
}

#[test]
fn accepts_good_plans() {
    let hosts = [
        ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
        ["etcd-1.example.org", "etcd-2.example.org", "etcd-3.example.org"],
        ["fd00::1", "fd00::2", "fd00::3"],
    ];
    for hosts in hosts {
        let machines = (1..).zip(hosts).map(|(n, host)| Machine::new(&format!("n{n}"), host));
        let plan =
            Plan { machines: machines.collect(), tls: Some(Tls::default()), ..Plan::default() };
        assert_eq!(plan.findings(), []);
    }
    let [finding] = &Plan::default().findings()[..] else { panic!("more than one") };
    assert_eq!(finding.severity, Severity::Warning);
    assert!(finding.text.to_string().starts_with("Without certificates"));
}

#[test]
fn warns_about_even_numbers_of_members() {
    let warned = |members: u8| {
        let machine = |n| Machine::new(&format!("n{n}"), &format!("10.0.0.{n}"));
        let machines = (1..=members).map(machine).collect();
        check(&Plan { machines, ..Plan::default() }.units()).len()
    };
    assert_eq!([0, 1, 2, 3, 4, 5, 6, 7, 8].map(warned), [1, 1, 1, 0, 1, 0, 1, 0, 1]);
}

#[test]
fn rejects_values_that_are_unsafe_in_files() {
    type Change = fn(&mut Plan);
    let changes: [(&str, Change); 9] = [
        ("The name", |plan| plan.machines[0].name = "n1 n2".to_owned()),
        ("`10.0.0.1\"`", |plan| plan.machines[0].host = "10.0.0.1\"".to_owned()),
        ("The token", |plan| plan.token = String::new()),
        ("The version", |plan| plan.version = "latest".to_owned()),
        ("can corrupt data", |plan| plan.version = "3.5.1".to_owned()),
        ("The path `var/etcd`", |plan| plan.data_dir = "var/etcd".to_owned()),
        ("The path `/etc/$HOME/ca`", |plan| {
            plan.tls = Some(Tls { ca: "/etc/$HOME/ca".to_owned(), ..Tls::default() });
        }),
        ("`n2` and `n1` have the same peer URL", |plan| {
            plan.machines[1].host = "10.0.0.1".to_owned()
        }),
        ("Two members are called", |plan| plan.machines[1].name = "n1".to_owned()),
    ];
    for (text, change) in changes {
        let mut plan = Plan::default();
        change(&mut plan);
        let found = plan.findings();
        let bad =
            |it: &Finding| it.severity == Severity::Error && it.text.to_string().contains(text);
        assert!(found.iter().any(bad), "{text}: {found:#?}");
    }
}

#[test]
fn accepts_one_member_that_joins() {
    let joining = Plan { state: State::Existing, ..Plan::default() };
    assert_eq!(said(&check(&joining.units())), [], "each file is for a machine that joins");
    let mut units = Plan::default().units();
    units[2].set("initial-cluster-state", "existing");
    assert_eq!(said(&check(&units[2..])), []);
    assert_eq!(said(&check(&units)).len(), 1, "among members that start together, it is wrong");
}

/// etcd accepts these values, and does not compact.
#[test]
fn explains_compaction_that_never_happens() {
    let found = |mode: &str, retention: &str| {
        let mut units = Plan::default().units();
        units.truncate(1);
        units[0].set("auto-compaction-mode", mode);
        units[0].set("auto-compaction-retention", retention);
        check(&units).iter().any(|it| it.text.to_string().contains(retention))
    };
    assert!(found("revision", "1h") && found("periodic", "1000"));
    assert!(!found("revision", "10000") && !found("periodic", "1h") && !found("periodic", "1"));
    let never = Plan { compaction: Compaction::Never, ..Plan::default() };
    assert_eq!(never.units()[0].get("auto-compaction-mode"), None);
}

#[test]
fn writes_every_flag_to_unit_files() {
    let plan = Plan { tls: Some(Tls::default()), ..Plan::default() };
    let units = plan.units();
    for unit in &units {
        let service = plan.service(unit);
        assert_eq!(&Unit::parse(&service), unit, "{service}");
        for (flag, value) in unit.flags() {
            assert!(service.contains(&format!("\n  --{flag}={value}")), "{service}");
            let explained = explain(flag).unwrap_or_else(|| panic!("{flag} is not explained"));
            assert!(explained.to_string().matches('`').count().is_multiple_of(2), "{flag}");
        }
        assert_eq!(Unit::parse(&unit.arguments().join(" ")), *unit);
    }
    let written =
        "etcd --name n1 \\\n --data-dir '/x' --client-cert-auth --listen-peer-urls=\"http://a\"";
    let expected =
        ["--name=n1", "--data-dir=/x", "--client-cert-auth=true", "--listen-peer-urls=http://a"];
    assert_eq!(Unit::parse(written).arguments(), expected);
    // Without a backslash at its end, a line ends the command.
    let unit =
        Unit::parse("ExecStart=etcd --name n1 \\\n  --client-cert-auth\nRestart=on-failure\n");
    assert_eq!(unit.arguments(), ["--name=n1", "--client-cert-auth=true"]);

    let service = plan.service(&units[0]);
    for line in [
        "ExecStart=/usr/local/bin/etcd \\\n  --name=n1 \\\n  --data-dir=/var/lib/etcd \\\n",
        "  --listen-client-urls=https://10.0.0.1:2379,https://127.0.0.1:2379 \\\n",
        "  --initial-cluster=n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380,\
         n3=https://10.0.0.3:2380 \\\n",
        "  --peer-client-cert-auth=true\nRestart=on-failure\n",
        "Type=notify\nTimeoutStartSec=0\n",
    ] {
        assert!(service.contains(line), "{line}\nis not in\n{service}");
    }
}

#[test]
fn writes_a_service_per_member_to_the_compose_file() {
    let plan = Plan { tls: Some(Tls::default()), ..Plan::default() };
    let compose = plan.compose();
    for piece in [
        "services:\n  \"n1\":\n    image: quay.io/coreos/etcd:v3.7.4\n",
        "      - \"--listen-peer-urls=https://0.0.0.0:2380\"\n",
        "      - \"--advertise-client-urls=https://n2:2379\"\n",
        "      - \"--initial-cluster=n1=https://n1:2380,n2=https://n2:2380,n3=https://n3:2380\"\n",
        "      - \"127.0.0.1:2379:2379\"\n",
        "      - \"127.0.0.1:22379:2379\"\n",
        "      - \"n3-data:/var/lib/etcd\"\n      - \"./n3:/etc/etcd:ro\"\nvolumes:\n",
        "volumes:\n  \"n1-data\":\n  \"n2-data\":\n  \"n3-data\":\n",
    ] {
        assert!(compose.contains(piece), "{piece}\nis not in\n{compose}");
    }
    assert_eq!(compose.matches("./n1:").count(), 1);
    assert!(!Plan::default().compose().contains("/etc/etcd"));
    // The maximum number of machines: every port must be valid.
    let machine = |n| Machine::new(&format!("n{n}"), "10.0.0.1");
    let seven = Plan { machines: (1..=7).map(machine).collect(), ..Plan::default() };
    assert!(seven.compose().contains("127.0.0.1:62379:2379"));
}

#[test]
fn explains_every_mistake() {
    for mistake in MISTAKES {
        assert!(!mistake.title().to_string().contains('`'), "an option can't show code");
        let mut units = Plan::default().units();
        mistake.make(&mut units);
        let findings = check(&units).into_iter().map(|finding| finding.text);
        for text in findings.chain([mistake.explanation()]).map(|text| text.to_string()) {
            assert!(text.ends_with('.') && text.matches('`').count().is_multiple_of(2), "{text}");
        }
    }
}
