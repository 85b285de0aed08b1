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
struct Fixture(PathBuf);

impl Fixture {
    fn new(test: &str) -> Fixture {
        let fixture = Fixture(Path::new(env!("CARGO_TARGET_TMPDIR")).join("overwrite").join(test));
        let _ = fs::remove_dir_all(&fixture.0);
        fs::create_dir_all(fixture.0.join("class")).unwrap();
        fixture.write("script.lab", "until leader\netcdctl put name john\n");
        fixture.write("class/a.json", WORK);
        fixture.write("class/b.json", WORK);
        fixture.passes("lessons new one --short");
        fixture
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
        let (status, printed) = self.run(line);
        assert_eq!(status, Some(0), "{line}: {printed}");
        printed
    }

    /// Checks that a command fails for this reason, and leaves the file as it was.
    fn keeps(&self, file: &str, line: &str, reason: &str) {
        let before = self.read(file);
        let (status, printed) = self.run(line);
        assert!(status == Some(2) && printed.contains(reason), "{line}: {status:?}, {printed}");
        assert_eq!(self.read(file), before, "{line}");
    }
}

#[test]
fn replaces_a_foreign_file_only_with_force() {
    let fixture = Fixture::new("foreign");
    for (line, file) in WRITERS {
        // Longer than any output, so that leftover content would be noticed.
        fixture.write(file, &NOTES.repeat(100_000));
        fixture.keeps(file, line, "add --force");
        fixture.passes(&format!("{line} --force"));
        assert!(!fixture.read(file).contains(NOTES), "{line}");
    }
}

#[test]
fn replaces_empty_files_and_its_own_output() {
    let fixture = Fixture::new("own");
    for (line, file) in WRITERS {
        fixture.write(file, "");
        fixture.passes(line);
        let first = fixture.read(file);
        assert!(!first.is_empty(), "{line}");
        for earlier in [first.clone(), first.replace('\n', "\r\n")] {
            fixture.write(file, &earlier);
            fixture.passes(line);
            assert_eq!(fixture.read(file), first, "{line}");
        }
    }
}

#[test]
fn keeps_inputs_under_any_name() {
    let fixture = Fixture::new("inputs");
    fs::hard_link(fixture.0.join("script.lab"), fixture.0.join("linked")).unwrap();
    fixture.keeps("script.lab", "run script.lab --trace ./script.lab", "is an input");
    fixture.keeps("script.lab", "run script.lab --log linked", "is an input");
    fixture.keeps("class/a.json", "lessons verify class --csv class/a.json", "is an input");
    fixture.keeps(
        "lessons/01-one/en.md",
        "lessons print --out lessons/01-one/en.md",
        "add --force",
    );
    // The shell expands `--csv class/*.json` to this.
    fixture.keeps("class/a.json", "lessons verify --csv class/a.json class/b.json", "add --force");
}

#[test]
fn keeps_a_table_to_which_a_teacher_added_a_column() {
    let fixture = Fixture::new("column");
    fixture.passes("lessons verify class --csv out");
    fixture.write("out", &fixture.read("out").replace('\n', ",mark\n"));
    fixture.keeps("out", "lessons verify class --csv out", "add --force");
}

#[test]
fn keeps_old_output_if_the_input_cannot_be_read() {
    let fixture = Fixture::new("unread");
    fixture.passes("lessons verify class --csv table");
    fixture.keeps("table", "lessons verify clas --csv table", "clas: ");
    fixture.keeps(
        "table",
        "lessons verify class missing.json --csv table --force",
        "missing.json: ",
    );
    fixture.keeps("table", "lessons verify script.lab --csv table", "no file has any work");
    fixture.passes("run script.lab --trace trace");
    fixture.write("bad.lab", "crush n1\n");
    fixture.keeps("trace", "run bad.lab --trace trace", "crush");
    fixture.keeps("trace", "run missing.lab --trace trace", "missing.lab: ");
    fixture.passes("lessons print --out page");
    fixture.write("lessons/01-one/lesson.toml", "title =");
    fixture.keeps("page", "lessons print --out page", "errors");
}

#[test]
fn empties_no_file_unless_all_can_be_written() {
    let fixture = Fixture::new("several");
    fixture.passes("run script.lab --trace trace");
    fixture.write("notes", NOTES);
    fixture.keeps("trace", "run script.lab --trace trace --history notes", "add --force");
    fixture.keeps("trace", "run script.lab --trace trace --log no/folder", "no/folder: ");
    fixture.keeps("trace", "run script.lab --trace trace --log class", "is a folder");
    fixture.keeps("trace", "run script.lab --trace trace --history ./trace", "named twice");
}

#[test]
#[cfg(unix)]
fn writes_to_devices_and_pipes() {
    let fixture = Fixture::new("devices");
    fixture.passes("run script.lab --trace /dev/null --history /dev/null");
    assert!(fixture.passes("run script.lab --history /dev/stdout").contains(r#"{"call":"#));
    assert!(fixture.passes("lessons verify class --csv /dev/stderr").contains("name,file,result"));
}

#[test]
#[cfg(unix)]
fn watchdog_refuses_to_remove_other_folders() {
    Fixture::new("guard").keeps("class/a.json", "stand-guard class", "isn't the folder of a run");
}
