//! The diagram in `ARCHITECTURE.md` against the manifests.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use serde_json::Value;

type Uses = BTreeMap<String, BTreeSet<String>>;

/// The packages of the workspace.
fn packages() -> Vec<Value> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version", "1"]);
    let output = cargo.current_dir(env!("CARGO_MANIFEST_DIR")).output().unwrap();
    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    metadata["packages"].as_array().unwrap().clone()
}

fn name(of: &Value) -> String {
    of["name"].as_str().unwrap().to_owned()
}

#[test]
fn the_diagram_equals_the_manifests() {
    let manifests: Uses = (packages().iter())
        .map(|package| {
            let all = package["dependencies"].as_array().unwrap().iter();
            let ours = all.filter(|it| it["path"].is_string() && it["kind"].is_null());
            (name(package), ours.map(name).collect())
        })
        .collect();
    let diagram = include_str!("../ARCHITECTURE.md").split("```").nth(1).unwrap();
    let drawn: Uses = (diagram.lines().skip(1).filter(|line| !line.trim().is_empty()))
        .map(|line| {
            let mut names = line.split([' ', '→']).filter(|it| !it.is_empty()).map(str::to_owned);
            (names.next().unwrap(), names.collect())
        })
        .collect();
    assert_eq!(drawn, manifests);
}

#[test]
fn each_crate_has_one_name_for_folder_package_and_import() {
    for package in packages() {
        let folder = Path::new(package["manifest_path"].as_str().unwrap()).parent().unwrap();
        let is_page = folder == Path::new(env!("CARGO_MANIFEST_DIR"));
        assert!(is_page || folder.ends_with(name(&package)), "{}", folder.display());
        for target in package["targets"].as_array().unwrap() {
            if target["kind"][0] == "lib" {
                assert_eq!(name(target), name(&package).replace('-', "_"));
            }
        }
        for dependency in package["dependencies"].as_array().unwrap() {
            assert!(dependency["rename"].is_null(), "{dependency}");
        }
    }
}
