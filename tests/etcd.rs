//! Compares the simulator's transcripts with recordings of real etcd.
//!
//! `tests/etcd/NAME.out` is real etcd's output for `tests/etcd/NAME.lab` or
//! `tests/scripts/NAME.lab`. `cargo xtask record-etcd` writes it, with the version in the first
//! line. The simulator must print the same, except for the differences listed in `normalise.rs`. A
//! script marked `# not yet: WHAT` needs a missing feature: the test fails once its output matches.
//! `cargo test --test etcd -- --nocapture` shows how many of its lines already match. A script
//! marked `# without 3.5.1: WHY` is recorded only on the other releases.

#[path = "etcd/normalise.rs"]
mod normalise;

use std::path::{Path, PathBuf};

use lab::output::Overwrite;
use lab::run::{Remarks, RunOptions, run};
use sim::member::Release;

use normalise::normalise;

/// Real etcd's output for one script.
struct Recording {
    name: String,
    etcd: Release,
    script: PathBuf,
    /// What is missing, if the simulator cannot do it yet.
    not_yet: Option<String>,
    /// Whether a job's output may appear one line later on real etcd than in the simulator.
    jobs_may_be_late: bool,
    blocks: Vec<Block>,
}

/// A line of a script, and what was printed below it.
#[derive(Debug, PartialEq, Eq)]
struct Block {
    line: String,
    printed: String,
}

impl Block {
    fn is_command(&self) -> bool {
        self.line.contains("etcdctl ")
    }
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests")
}

fn new_recordings() -> Option<PathBuf> {
    std::env::var_os("ETCD_RECORDINGS").map(PathBuf::from)
}

/// Loads the recordings of all releases. If `ETCD_RECORDINGS` and `ETCD_VERSION` are set, loads
/// only the new recordings of that release.
fn recordings() -> Vec<Recording> {
    let entries = |folder: PathBuf| {
        let entries = std::fs::read_dir(folder).expect("the folder is there");
        entries.map(|entry| entry.expect("its entries can be read").path())
    };
    let releases = Release::ALL.map(|release| folder().join("etcd").join(release.ways().version));
    let folders: Vec<PathBuf> = match (new_recordings(), std::env::var_os("ETCD_VERSION")) {
        (Some(new), Some(version)) => vec![new.join(version)],
        _ => releases.into_iter().chain([folder().join("etcd")]).collect(),
    };
    let mut files: Vec<PathBuf> = folders
        .into_iter()
        .filter(|folder| folder.is_dir())
        .flat_map(entries)
        .filter(|path| path.extension().is_some_and(|ending| ending == "out"))
        .collect();
    files.sort();
    files.iter().map(|file| recording(file)).collect()
}

fn recording(file: &Path) -> Recording {
    let name = file.file_stem().expect("a name").to_string_lossy().into_owned();
    let own = folder().join("etcd").join(format!("{name}.lab"));
    let script =
        if own.is_file() { own } else { folder().join("scripts").join(format!("{name}.lab")) };
    let text = std::fs::read_to_string(file).expect("a recording can be read");
    let (version, transcript) = text.split_once('\n').expect("the version stands first");
    let etcd = version.strip_prefix("# etcd ").and_then(Release::named);
    let etcd = etcd.unwrap_or_else(|| panic!("{name} must say which etcd it was: {version}"));
    let source = std::fs::read_to_string(&script).expect("a recording has a script");
    assert!(source.starts_with("# Proves: "), "{name} must say what it proves");
    let mark = if etcd == Release::V3_5_1 { "# not in 3.5.1: " } else { "# not yet: " };
    let not_yet = source.lines().find_map(|line| line.strip_prefix(mark));
    let not_yet = not_yet.map(str::to_owned);
    let jobs_may_be_late = source.contains("A job's output may come a line later.");
    let blocks = blocks(transcript, jobs_may_be_late);
    Recording { name, etcd, script, not_yet, jobs_may_be_late, blocks }
}

/// Splits a transcript into one block per command. If job output may be late, it goes into a final
/// block.
fn blocks(transcript: &str, jobs_may_be_late: bool) -> Vec<Block> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut jobs = Block { line: "(jobs)".to_owned(), printed: String::new() };
    for line in transcript.lines() {
        match (line.strip_prefix("$ "), blocks.last_mut()) {
            (Some(command), _) => {
                blocks.push(Block { line: command.to_owned(), printed: String::new() });
            }
            (None, Some(_)) if jobs_may_be_late && line.starts_with('[') && line.contains("] ") => {
                jobs.printed.push_str(line);
                jobs.printed.push('\n');
            }
            (None, Some(block)) => {
                block.printed.push_str(line);
                block.printed.push('\n');
            }
            (None, None) => panic!("a transcript begins with a line: {line}"),
        }
    }
    if jobs_may_be_late {
        blocks.push(jobs);
    }
    for block in &mut blocks {
        block.printed = normalise(&block.printed);
    }
    blocks
}

/// What the simulator prints.
fn simulated(recording: &Recording) -> Vec<Block> {
    let options = RunOptions {
        nodes: 3,
        seed: 1,
        etcd: Some(recording.etcd),
        trace: None,
        log: None,
        history: None,
        overwrite: Overwrite::default(),
        remarks: Remarks::LeftOut,
        script: recording.script.clone(),
    };
    let (mut out, mut err) = (Vec::new(), Vec::new());
    run(&options, &mut out, &mut err).expect("the script can be read");
    assert!(!out.is_empty(), "{}", String::from_utf8_lossy(&err));
    let transcript = std::str::from_utf8(&out).expect("transcripts are UTF-8");
    blocks(transcript, recording.jobs_may_be_late)
}

/// Proves: the simulated etcdctl prints what real etcdctl printed on a real cluster.
#[test]
fn the_simulator_prints_what_real_etcd_printed() {
    let (mut complaints, mut differing) = (Vec::new(), String::new());
    for recording in recordings() {
        let printed = simulated(&recording);
        let equal = recording.blocks.iter().zip(&printed).filter(|(real, own)| real == own);
        let (equal, all) = (equal.count(), recording.blocks.len());
        let name = &recording.name;
        match &recording.not_yet {
            None if recording.blocks == printed => {}
            None => {
                complaints.push(difference(&recording, &printed));
                differing += &format!("{name}\n");
            }
            Some(_) if recording.blocks == printed => complaints.push(format!(
                "{name} equals real etcd now: take `# not yet: …` out of the script"
            )),
            Some(what) => println!("not yet: {name}: {equal} of {all} lines are equal ({what})"),
        }
    }
    if let Some(new) = new_recordings() {
        std::fs::write(new.join("differing.txt"), differing).expect("the folder is there");
    }
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}

/// Shows both versions of the first command whose output differs.
fn difference(recording: &Recording, printed: &[Block]) -> String {
    let place = recording.blocks.iter().zip(printed).position(|(real, own)| real != own);
    let place = place.unwrap_or(recording.blocks.len().min(printed.len()));
    let show = |blocks: &[Block]| match blocks.get(place) {
        Some(Block { line, printed }) => format!("$ {line}\n{printed}"),
        None => "(no such line)\n".to_owned(),
    };
    let (real, own) = (show(&recording.blocks), show(printed));
    let version = recording.etcd.ways().version;
    format!("{}:\n--- etcd {version}\n{real}--- the lab\n{own}", recording.name)
}

/// Proves: every script has a recording, and there are at least 40 recordings and 600 commands.
#[test]
fn every_script_has_a_recording() {
    let recordings = recordings();
    let commands: usize = recordings
        .iter()
        .map(|recording| recording.blocks.iter().filter(|block| block.is_command()).count())
        .sum();
    let count = recordings.len();
    assert!(count >= 40 && commands >= 600, "only {commands} commands in {count} scripts");
    for entry in std::fs::read_dir(folder().join("etcd")).expect("tests/etcd is there") {
        let path = entry.expect("its entries can be read").path();
        if path.extension().is_some_and(|ending| ending == "lab") {
            let source = std::fs::read_to_string(&path).expect("a script can be read");
            let mut recorded = path.with_extension("out");
            if source.contains("\n# without 3.5.1: ") {
                let name = recorded.file_name().expect("a name").to_owned();
                recorded = path.with_file_name(Release::NEWEST.ways().version).join(name);
            }
            assert!(recorded.is_file(), "{}: cargo xtask record-etcd", path.display());
        }
    }
}

/// Proves: normalisation hides only the listed differences.
#[test]
fn normalises_only_listed_fields() {
    let same = |one: &str, other: &str| {
        assert_eq!(normalise(one), normalise(other));
    };
    let other = |one: &str, other: &str| {
        assert_ne!(normalise(one), normalise(other));
    };
    same("{\"cluster_id\":12,\"revision\":3}", "{\"cluster_id\":34,\"revision\":3}");
    other("{\"cluster_id\":12,\"revision\":3}", "{\"cluster_id\":12,\"revision\":4}");
    other("{\"cluster_id\":12,\"leader\":0}", "{\"cluster_id\":12,\"leader\":7}");
    other("\"Lease\" : 0", "\"Lease\" : 7");
    same(
        "lease 694d7c0be0a5d40b granted with TTL(10s)",
        "lease 32697c0be0a5d40 granted with TTL(10s)",
    );
    other(
        "lease 694d7c0be0a5d40b granted with TTL(10s)",
        "lease 694d7c0be0a5d40b granted with TTL(9s)",
    );
    same(
        "n1:2379, a, 3.5.1, 20 kB, true, false, 2, 9, 9, ",
        "n1:2379, a, 3.5.1, 25 kB, true, false, 3, 8, 8, ",
    );
    other(
        "n1:2379, a, 3.5.1, 20 kB, true, false, 2, 9, 9, ",
        "n1:2379, a, 3.5.1, 20 kB, false, false, 2, 9, 9, ",
    );
    same("it took = 1.2ms", "it took = 17.3µs");
    same(
        "1, started, n2, http://n2:2380, x\n2, started, n1, http://n1:2380, x",
        "2, started, n1, http://n1:2380, x\n1, started, n2, http://n2:2380, x",
    );
    same("Error: etcdserver: request timed out", "Error: context deadline exceeded");
    other("Error: etcdserver: no leader", "Error: context deadline exceeded");
    same("remaining(9s), attached keys([b a])", "remaining(9s), attached keys([a b])");
    other("remaining(9s), attached keys([b a])", "remaining(9s), attached keys([b c])");
    other("a\n1", "a\n2");
    other("deadbeef", "deadbeee");
}
