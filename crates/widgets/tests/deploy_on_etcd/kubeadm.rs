//! Reads the files for kubeadm with an independent YAML parser, and runs etcd as kubeadm would.

use widgets::deploy::{Machine, Plan, Tls, Unit};
use yaml_rust2::{Yaml, YamlLoader};

use crate::certificates::FLAGS;
use crate::place::Place;

/// What the file of a member says about etcd.
fn local(plan: &Plan, unit: &Unit) -> Yaml {
    let text = plan.kubeadm(unit);
    let documents = YamlLoader::load_from_str(&text).expect("it is YAML");
    let [node, cluster] = &documents[..] else { panic!("two documents: {text}") };
    assert_eq!(node["kind"].as_str(), Some("InitConfiguration"));
    assert_eq!(node["nodeRegistration"]["name"].as_str(), Some(unit.name()));
    assert_eq!(cluster["kind"].as_str(), Some("ClusterConfiguration"));
    cluster["etcd"]["local"].clone()
}

fn arguments(local: &Yaml) -> Unit {
    let mut unit = Unit::default();
    for argument in local["extraArgs"].as_vec().expect("a list") {
        let text = |name: &str| argument[name].as_str().expect("a text").to_owned();
        unit.set(&text("name"), &text("value"));
    }
    unit
}

/// Proves: names that look like numbers stay strings, and all addresses are those of TLS.
#[test]
fn parses_as_valid_yaml() {
    for names in [["n1", "n2", "n3"], ["1", "no", "null"]] {
        let plan = Plan {
            machines: names.map(|name| Machine::new(name, "10.0.0.1")).into(),
            ..Plan::default()
        };
        for unit in plan.units() {
            let local = local(&plan, &unit);
            assert_eq!(local["imageTag"].as_str(), Some("v3.7.4"));
            assert_eq!(local["serverCertSANs"][0].as_str(), Some("10.0.0.1"));
            let arguments = arguments(&local);
            assert_eq!(arguments.name(), unit.name());
            assert!(arguments.flags().all(|(_, value)| !value.contains("http:")));
            assert_eq!(arguments.get("data-dir"), None, "kubeadm sets it");
        }
    }
}

#[test]
#[ignore = "needs a real etcd: cargo xtask test etcd"]
fn starts_a_healthy_cluster_with_the_arguments_of_the_files() {
    let plan = Plan { tls: Some(Tls::default()), ..Plan::default() };
    let mut place = Place::new("kubeadm", &plan);
    place.make_certificates(|lines| lines);
    let units: Vec<Unit> = plan.units();
    for (number, unit) in units.iter().enumerate() {
        let mut arguments = arguments(&local(&plan, unit));
        // What kubeadm sets itself.
        for (flag, value) in unit.flags() {
            if arguments.get(flag).is_none() {
                arguments.set(flag, value);
            }
        }
        place.start(number, &arguments);
    }
    place.healthy(&units, &FLAGS);
}
