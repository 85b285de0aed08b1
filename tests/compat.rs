//! What released versions wrote still opens, whole.
//!
//! `compat/COMMIT.json` has the samples of one release: the text of each file, by its name. Never
//! change them. `browser/tests/compat.test.mjs` opens those that need a browser.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lab::homework::{VerifyOptions, verify};
use lab::link::unpack;
use lab::output::Overwrite;
use lab_core::link::{Shared, check_replay};
use lab_core::session::{Opening, Progress, Session};
use lessons::Parcel;
use sim::member::Edition;

fn samples(release: &str) -> BTreeMap<String, String> {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/compat/{release}.json"));
    serde_json::from_str(&fs::read_to_string(file).unwrap()).unwrap()
}

/// Replays all samples with this extension, and checks that each has the trace that it was saved with.
fn replay(extension: &str, read: fn(&str) -> Shared) {
    for (release, count) in [("14a7d0e", 82), ("3f7e9f6", 42)] {
        let mut samples = samples(release);
        samples.retain(|name, _| name.ends_with(extension));
        assert_eq!(samples.len(), count);
        for (name, text) in samples {
            let shared = read(&text);
            assert!(shared.text.contains("\n# trace hash "), "{release}/{name}");
            let mut session = shared.open(Opening::default()).unwrap();
            while session.arrive(10_000) == Progress::Pending {}
            assert_eq!(check_replay(&shared.text, &session), Ok(()), "{release}/{name}");
        }
    }
}

#[test]
fn sessions_replay_as_they_were_saved() {
    replay(".session", |text| Shared::parse_file(text.to_owned()).unwrap());
}

#[test]
fn links_replay_as_they_were_made() {
    replay(".link", |text| unpack(text.trim()).unwrap());
}

/// Writes the samples of authors and teachers into a folder for one test.
fn authors(test: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("compat").join(test);
    for (name, text) in samples("3f7e9f6") {
        if let Some(name) = name.strip_prefix("authors/") {
            fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
            fs::write(folder.join(name), text).unwrap();
        }
    }
    folder
}

#[test]
fn homework_gets_the_same_marks_and_replaces_its_old_table() {
    let folder = authors("homework");
    let read = |name: &str| fs::read_to_string(folder.join(name)).unwrap();
    let expected = [read("verify.txt"), read("verify.csv")];
    let course = lessons::load_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("lessons")).unwrap();
    let course: Vec<_> = course.into_iter().map(|lesson| lesson.data).collect();
    let options = VerifyOptions {
        files: vec![folder.join("work")],
        only: Vec::new(),
        csv: Some(folder.join("verify.csv")),
        overwrite: Overwrite::default(),
    };
    let mut report = Vec::new();
    assert!(verify(&course, &options, &mut report).unwrap());
    let written = [String::from_utf8(report).unwrap(), read("verify.csv")];
    let here = folder.join("").display().to_string();
    assert_eq!(written.map(|text| text.replace(&here, "").replace('\\', "/")), expected);
}

/// Proves: a solution that ran without today's corrections still reaches the goals of its lesson.
#[test]
fn work_of_format_1_counts_for_todays_lessons() {
    let course = lessons::load_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("lessons")).unwrap();
    // The others have goals that need the shell or the machines, which format 1 didn't have.
    for lesson in course.iter().map(|it| &it.data).filter(|it| it.number <= 9) {
        let opening = Opening { edition: Edition::First, commands: Vec::new(), ..lesson.opening() };
        let mut old = Session::new(opening).unwrap();
        old.apply(&lesson.guided_solution(&lesson.solution).join("\n")).unwrap();
        while old.advance_while_busy(10_000) == Progress::Pending {}
        assert_eq!(old.proofs().count(), lesson.opening().goals.len(), "{}", lesson.id);
        let today = Session::new(lesson.opening()).unwrap();
        for (goal, proof) in old.proofs() {
            let proven = today.prove(goal, &proof.saved()).map(|it| (it.trace_hash, it.lines));
            assert_eq!(proven, Ok((proof.trace_hash, proof.lines)), "{}/{goal}", lesson.id);
        }
    }
}

#[test]
fn a_course_and_its_packed_lesson_still_work() {
    let folder = authors("course");
    let course = lessons::load_all(&folder.join("my-course")).unwrap();
    assert_eq!((course.len(), lessons::check_all(&course)), (2, vec![]));
    lessons::load_course(&folder.join("my-course")).unwrap();
    let packed = fs::read(folder.join("senkyo.lesson.json")).unwrap();
    let page =
        Parcel::from_files(vec![("senkyo.lesson.json".to_owned(), packed)]).unwrap().render();
    assert!(page.unwrap().contains("クラスタは投票でリーダーを選びます"));
}
