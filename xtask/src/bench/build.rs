//! Builds the benchmark program in `bench/`.

use std::fs;
use std::path::PathBuf;

use anyhow::{Result, bail};

use crate::command::{cargo, command, root, run};
use crate::page::{self, Profile};
use crate::tools::{self, WASM};

/// The crates that `Cargo.toml` builds for speed in the release profile.
const SIMULATES: [&str; 10] = [
    "raft-core",
    "kv-core",
    "member",
    "sim",
    "chacha20",
    "crc32c",
    "imbl",
    "prost",
    "rand",
    "rustc-stable-hash",
];

/// Builds the native program for speed, and returns its path.
pub(super) fn native() -> Result<PathBuf> {
    println!("building the benchmarks natively");
    run(&mut cargo("build -q --profile bench -p bench"))?;
    Ok(root().join("target/release").join(if cfg!(windows) { "bench.exe" } else { "bench" }))
}

/// Builds the WebAssembly program exactly as the page is built, and returns its folder.
pub(super) fn page() -> Result<PathBuf> {
    wasm("page", &[])
}

/// Builds the WebAssembly program with every crate optimised for size, and returns its folder.
pub(super) fn small() -> Result<PathBuf> {
    let overrides: Vec<String> = SIMULATES
        .iter()
        .map(|package| format!("profile.release.package.{package}.opt-level=\"z\""))
        .collect();
    wasm("small", &overrides)
}

/// Compiles with the release profile and `overrides`. Then runs wasm-bindgen and wasm-opt, as Trunk
/// does for the page.
fn wasm(name: &str, overrides: &[String]) -> Result<PathBuf> {
    println!("building the benchmarks for WebAssembly: {name}");
    let path = tools::for_page(Profile::Release)?.path()?;
    let mut build = cargo(&format!("build -q --release --target {WASM} -p bench"));
    for change in overrides {
        build.args(["--config", change]);
    }
    page::without_folders(&mut build)?;
    run(&mut build)?;
    let folder = root().join("target/raft-lab/bench").join(name);
    fs::create_dir_all(&folder)?;
    let compiled = root().join("target").join(WASM).join("release/bench.wasm");
    let mut bindgen = command("wasm-bindgen");
    bindgen.env("PATH", &path).args(["--target", "web", "--no-typescript", "--out-dir"]);
    run(bindgen.arg(&folder).arg(compiled))?;
    let program = folder.join("bench_bg.wasm");
    let mut optimise = command("wasm-opt");
    optimise.env("PATH", &path).arg(format!("-O{}", trunk_option("data-wasm-opt")?));
    optimise.args(trunk_option("data-wasm-opt-params")?.split(' '));
    run(optimise.arg("--output").arg(&program).arg(&program))?;
    Ok(folder)
}

/// An option of the page's program in `index.html`.
fn trunk_option(name: &str) -> Result<String> {
    let html = fs::read_to_string(root().join("index.html"))?;
    match html.split_once(&format!("{name}=\"")).and_then(|(_, rest)| rest.split_once('"')) {
        Some((value, _)) => Ok(value.to_owned()),
        None => bail!("index.html has no {name}"),
    }
}
