//! Commands replace their own earlier output, and nothing else without `--force`.
//!
//! `lab site build` needs the built page: see `tests/browser/tests/overwrite.test.mjs`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const NOTES: &str = "name,mark\nAnn,A\n";
const WORK: &str = r#"{"format":"Raft Lab work","version":1,"name":"Ann","runs":[]}"#;

/// Each command that writes one file, and that file.
const WRITERS: &[(&str, &str)] = &[
    ("run script.lab --trace out", "out"),
    ("run script.lab --history out", "out"),
    ("run script.lab --log out", "out"),
    ("lessons verify class --csv out", "out"),
    ("lessons print --out out", "out"),
    ("lessons pack one", "one.lesson.json"),
    #[cfg(feature = "site")]
    ("site picture out", "out"),
];

/// A folder with a script, a course, and a class that has handed in two files.
struct Desk(PathBuf);

impl Desk {
    fn new(test: &str) -> Desk {
        let desk = Desk(Path::new(env!("CARGO_TARGET_TMPDIR")).join("overwrite").join(test));
        let _ = fs::remove_dir_all(&desk.0);
        fs::create_dir_all(desk.0.join("class")).unwrap();
        desk.write("script.lab", "until leader\netcdctl put name john\n");
        desk.write("class/a.json", WORK);
        desk.write("class/b.json", WORK);
        desk.passes("lessons new one --short");
        desk
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.join(name), text).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap()
    }

    fn run(&self, line: &str) -> (Option<i32>, String) {
        let mut lab = Command::new(env!("CARGO_BIN_EXE_lab"));
        let output = lab.args(line.split(' ')).current_dir(&self.0).output().unwrap();
        (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }

    fn passes(&self, line: &str) -> String {
        let (status, said) = self.run(line);
        assert_eq!(status, Some(0), "{line}: {said}");
        said
    }

    /// Checks that a command fails for this reason, and leaves the file as it was.
    fn keeps(&self, file: &str, line: &str, reason: &str) {
        let before = self.read(file);
        let (status, said) = self.run(line);
        assert!(status == Some(2) && said.contains(reason), "{line}: {status:?}, {said}");
        assert_eq!(self.read(file), before, "{line}");
    }
}

#[test]
fn replaces_a_foreign_file_only_with_force() {
    let desk = Desk::new("foreign");
    for (line, file) in WRITERS {
        // Longer than any output, so that leftover content would be noticed.
        desk.write(file, &NOTES.repeat(100_000));
        desk.keeps(file, line, "add --force");
        desk.passes(&format!("{line} --force"));
        assert!(!desk.read(file).contains(NOTES), "{line}");
    }
}

#[test]
fn replaces_empty_files_and_its_own_output() {
    let desk = Desk::new("own");
    for (line, file) in WRITERS {
        desk.write(file, "");
        desk.passes(line);
        let first = desk.read(file);
        assert!(!first.is_empty(), "{line}");
        for earlier in [first.clone(), first.replace('\n', "\r\n")] {
            desk.write(file, &earlier);
            desk.passes(line);
            assert_eq!(desk.read(file), first, "{line}");
        }
    }
}

#[test]
fn keeps_inputs_under_any_name() {
    let desk = Desk::new("inputs");
    fs::hard_link(desk.0.join("script.lab"), desk.0.join("linked")).unwrap();
    desk.keeps("script.lab", "run script.lab --trace ./script.lab", "is an input");
    desk.keeps("script.lab", "run script.lab --log linked", "is an input");
    desk.keeps("class/a.json", "lessons verify class --csv class/a.json", "is an input");
    desk.keeps("lessons/01-one/en.md", "lessons print --out lessons/01-one/en.md", "add --force");
    // The shell expands `--csv class/*.json` to this.
    desk.keeps("class/a.json", "lessons verify --csv class/a.json class/b.json", "add --force");
}

#[test]
fn keeps_a_table_to_which_a_teacher_added_a_column() {
    let desk = Desk::new("column");
    desk.passes("lessons verify class --csv out");
    desk.write("out", &desk.read("out").replace('\n', ",mark\n"));
    desk.keeps("out", "lessons verify class --csv out", "add --force");
}

#[test]
fn keeps_old_output_if_the_input_cannot_be_read() {
    let desk = Desk::new("unread");
    desk.passes("lessons verify class --csv table");
    desk.keeps("table", "lessons verify clas --csv table", "clas: ");
    desk.keeps("table", "lessons verify class missing.json --csv table --force", "missing.json: ");
    desk.keeps("table", "lessons verify script.lab --csv table", "no file has any work");
    desk.passes("run script.lab --trace trace");
    desk.write("bad.lab", "crush n1\n");
    desk.keeps("trace", "run bad.lab --trace trace", "crush");
    desk.keeps("trace", "run missing.lab --trace trace", "missing.lab: ");
    desk.passes("lessons print --out page");
    desk.write("lessons/01-one/lesson.toml", "title =");
    desk.keeps("page", "lessons print --out page", "errors");
}

#[test]
fn empties_no_file_unless_all_can_be_written() {
    let desk = Desk::new("several");
    desk.passes("run script.lab --trace trace");
    desk.write("notes", NOTES);
    desk.keeps("trace", "run script.lab --trace trace --history notes", "add --force");
    desk.keeps("trace", "run script.lab --trace trace --log no/folder", "no/folder: ");
    desk.keeps("trace", "run script.lab --trace trace --log class", "is a folder");
    desk.keeps("trace", "run script.lab --trace trace --history ./trace", "named twice");
}

#[test]
#[cfg(unix)]
fn writes_to_devices_and_pipes() {
    let desk = Desk::new("devices");
    desk.passes("run script.lab --trace /dev/null --history /dev/null");
    assert!(desk.passes("run script.lab --history /dev/stdout").contains(r#"{"call":"#));
    assert!(desk.passes("lessons verify class --csv /dev/stderr").contains("name,file,result"));
}

#[test]
#[cfg(unix)]
fn the_guard_of_a_real_cluster_removes_no_other_folder() {
    Desk::new("guard").keeps("class/a.json", "stand-guard class", "isn't the folder of a run");
}
