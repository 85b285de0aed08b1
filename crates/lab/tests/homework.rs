//! Tests `lab lessons verify` on homework for the built-in lessons.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lab_core::lesson::{Draw, GoalKind, LessonData};
use lab_core::session::Session;
use serde_json::{Value, json};
use testkit::Random;

fn course_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons")
}

fn course() -> Vec<LessonData> {
    lessons::load_all(&course_folder()).unwrap().into_iter().map(|lesson| lesson.data).collect()
}

/// The runs of a reader who types `first`, and then the solution.
fn solve(lesson: &LessonData, first: &str) -> Vec<Value> {
    let own = lesson.goals.iter().filter(|goal| !goal.start.is_empty()).map(|goal| {
        let draw = Draw::new(lesson, goal, 77);
        let lines = lesson.solution_of(&lesson.solution, &|it| it == goal).unwrap();
        (draw.opening(lesson, goal), vec![draw.apply(&lines.join("\n"))])
    });
    let guided = (lesson.opening(), lesson.guided_solution(&lesson.solution));
    let tasks = lesson.has_whole_solution().then_some(guided).into_iter().chain(own);
    let mut runs = Vec::new();
    for (opening, lines) in tasks {
        let mut session = Session::new(opening).unwrap();
        session.apply(&format!("{first}\n{}", lines.join("\n"))).unwrap();
        session.advance_while_busy(1_000_000);
        for (goal, proof) in session.proofs() {
            let saved = proof.saved();
            let lines: Vec<&str> = saved.lines().collect();
            runs.push(json!({ "lesson": lesson.id, "goal": goal, "session": lines }));
        }
    }
    runs
}

fn work(name: &str, runs: &[Value]) -> String {
    format!("{:#}", json!({ "format": "Raft Lab work", "version": 1, "name": name, "runs": runs }))
}

fn elections(name: &str, first: &str) -> String {
    work(name, &solve(course().iter().find(|it| it.id == "elections").unwrap(), first))
}

/// Verifies a folder with these files. Returns exit status, report and table.
fn verify(test: &str, files: &[impl AsRef<[u8]>]) -> (Option<i32>, String, String) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("homework").join(test);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    for (place, content) in files.iter().enumerate() {
        fs::write(folder.join(format!("{place}.json")), content).unwrap();
    }
    let mut lab = Command::new(env!("CARGO_BIN_EXE_lab"));
    lab.args(["lessons", "verify", ".", "--csv", "class.csv", "--folder"]).arg(course_folder());
    let output = lab.current_dir(&folder).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stderr), "");
    let table = fs::read_to_string(folder.join("class.csv")).unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap(), table)
}

#[test]
fn verifies_every_goal_of_the_course() {
    let course = course();
    let runs: Vec<Value> = course.iter().flat_map(|lesson| solve(lesson, "")).collect();
    let goals = course.iter().flat_map(|lesson| &lesson.goals);
    assert_eq!(runs.len(), goals.clone().filter(|goal| goal.kind == GoalKind::Reach).count());
    let (status, report, _) = verify("all", &[work("Ann", &runs)]);
    assert!(report.contains(&format!(": {0} of {0} goals", goals.count())), "{report}");
    assert_eq!(status, Some(0), "{report}");
}

#[test]
fn fails_forged_work_and_marks_copies() {
    let ann = elections("Ann", "advance 1s");
    let copy = ann.replace("Ann", "Bob").replace("crash leader", "crash   leader # mine");
    let forged = elections("Dan", "advance 3s").replace("crash leader", "status");
    let (status, report, table) =
        verify("class", &[ann, copy, elections("Cy", "advance 2s"), forged]);
    assert_eq!(status, Some(1));
    assert!(report.ends_with("4 files: 1 failed, 2 with identical work\n"), "{report}");
    assert!(report.contains("FAILED: elections/crash: its lines don't reach the goal"), "{report}");
    let rows = table.lines().skip(1).map(|row| row.split(',').collect::<Vec<_>>());
    let rows: Vec<_> =
        rows.map(|row| [row[0], row[2], row[5].split(' ').next().unwrap()]).collect();
    let expected = [
        ["Ann", "review", "Bob"],
        ["Bob", "review", "Ann"],
        ["Cy", "verified", ""],
        ["Dan", "failed", ""],
    ];
    assert_eq!(rows, expected);
    assert!(!report.contains("chance"), "{report}");
}

#[test]
fn flags_one_identical_line_as_possible_coincidence() {
    let mut runs = solve(course().iter().find(|it| it.id == "break-raft").unwrap(), "");
    runs.retain(|run| run["goal"] == "step-down");
    let (_, report, _) = verify("chance", &[work("Ann", &runs), work("Eve", &runs)]);
    assert!(report.contains("Ann (1 of 1 run; one line, so it may be chance)"), "{report}");
}

#[test]
fn reads_files_as_editors_save_them() {
    let text = format!("\u{feff}{}", elections("Zoë", "").replace('\n', "\r\n"));
    let wide = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let (status, report, _) = verify("encodings", &[text.into_bytes(), wide]);
    assert_eq!((status, report.matches("IDENTICAL to Zoë").count()), (Some(0), 2), "{report}");
}

#[test]
fn escapes_formulas_and_control_characters_in_names() {
    let (_, report, table) = verify("names", &[work("=1+1,\n\u{1b}[2J", &[])]);
    assert!(report.starts_with("=1+1,  [2J ("), "{report}");
    assert!(table.contains("\n\"'=1+1,  [2J\","), "{table}");
}

#[test]
fn says_what_is_wrong_with_a_file() {
    let good = elections("Ann", "");
    for (text, expected) in [
        ("# raft-lab session 1\n".to_owned(), "this is a saved session"),
        (r#"{"format":"Raft Lab progress"}"#.to_owned(), "this isn't a file of work"),
        (good[..good.len() / 2].to_owned(), "the file is damaged"),
        (good.replace("\"version\": 1", "\"version\": 2"), "a newer version"),
        (good.replace("# at event ", "# at event 99999999"), "more than 20 million events"),
        (good.replacen("\"elections\"", "\"votes\"", 1), "the course has no such lesson"),
        (" ".repeat(16_000_001), "larger than 16 MB"),
    ] {
        let (status, report, _) = verify("wrong", &[text]);
        assert!(status == Some(1) && report.contains(expected), "{expected}: {report}");
    }
}

#[test]
fn rejects_work_for_another_course() {
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("other-course.json");
    fs::write(&file, elections("Ann", "").replace("\"elections\"", "\"votes\"")).unwrap();
    let mut lab = Command::new(env!("CARGO_BIN_EXE_lab"));
    lab.args(["lessons", "verify", "--folder"]).arg(course_folder()).arg(file);
    let output = lab.output().unwrap();
    assert!(!output.status.success() && output.stdout.is_empty());
    assert!(String::from_utf8_lossy(&output.stderr).contains("name that one with --folder"));
}

/// Each file `SEED.json` holds the mutation generated by that seed.
#[test]
fn gives_a_result_for_every_mutated_file() {
    let good = elections("Ann", "");
    let strange =
        ["\"@0 nodes 7\",", "\"@9 seed 2\",", "\"advance 9s\",", "\"@5 set etcd 3.5\",", ""];
    let change = |seed| {
        let (mut random, mut lines) = (Random::new(seed), good.lines().collect::<Vec<_>>());
        let place = random.index(lines.len());
        lines[place] = if random.one_in(2) { random.pick(&lines) } else { random.pick(&strange) };
        lines.join("\n")
    };
    let (status, _, table) = verify("changed", &(0..200).map(change).collect::<Vec<_>>());
    assert_eq!((status, table.lines().count()), (Some(1), 201));
}
