//! Checklists, wrong ways and the reader's turn, with one error each.

use super::{Folder, MANIFEST, PROSE};
use crate::parts::goals::{form_fields, pieces};
use crate::{check_all, load_all, warnings};

const ACTION: &str = "[[goals.actions]]\ntext = \"Do it.\"\n";
const TURN: &str = "[[goals]]\nid = \"turn\"\ntext = \"Lose the quorum.\"\nhints = [\"Two.\"]\n\
                    because = \"Yes.\"\nstart = \"advance 1s\"\n";

/// The errors and warnings of the usual lesson, with more tables behind its goal `crash`.
fn findings(more: &str) -> String {
    let solution = "# Write\netcdctl put name joe\n# Crash\ncrash n2\n";
    let turn = if more.contains("start") { "# Turn\ncrash n1\ncrash n3\n" } else { "" };
    let manifest = MANIFEST
        .replace("\"It is gone.\"\n", &format!("\"It is gone.\"\n{more}\n"))
        .replace("etcdctl put name joe\ncrash n2\n", &format!("{solution}{turn}"));
    let found = load_all(&Folder::with(&manifest, PROSE).0).map(|lessons| {
        check_all(&lessons).into_iter().chain(lessons.iter().flat_map(warnings)).collect()
    });
    let found: Vec<_> = found.unwrap_or_else(|errors| errors);
    let found = found.into_iter().filter(|it| !it.message.contains("minutes"));
    found.map(|error| error.message + "\n").collect()
}

#[test]
fn reports_errors_in_a_checklist() {
    assert_eq!(findings(&format!("{ACTION}line = \"crash n{{NODE}}\"\ndone = \"crashed n2\"")), "");
    for (more, expected) in [
        (format!("{ACTION}line = \"status\"\n").repeat(6), "at most 5 actions"),
        (ACTION.to_owned(), "this action needs `done`"),
        (format!("{ACTION}done = \"crashd n2\""), "unknown statement"),
        (format!("{ACTION}line = \"crsh n2\""), "did you mean `crash`"),
        (format!("{ACTION}line = \"crash n2\"\nform = true"), "the form can only"),
        (format!("{ACTION}done = \"crashed n3\""), "not reached by this solution: Not yet: n3 is"),
        ("wrong = [\"crash n3\"]".to_owned(), "this wrong way reaches the goal crash"),
        ("also = [\"isolate n3\"]".to_owned(), "not reached by this way"),
        ("commands = [\"crash\"]".to_owned(), "for a goal with a `start`"),
    ] {
        let found = findings(&more);
        assert!(found.contains(expected), "{more}\n{found}");
    }
}

#[test]
fn reports_a_turn_that_needs_no_thought() {
    let good = format!("{TURN}predicate = \"quorum lost\"\nwrong = [\"crash n1\"]");
    assert_eq!(findings(&good), "");
    for (more, expected) in [
        (good.replace("quorum lost", "down >= 1"), "the guided lines reach the goal turn"),
        (good.replace("Lose the quorum", "Run `crash n1`"), "names a command"),
        (good.replace("wrong = [\"crash n1\"]", ""), "has no `wrong` way"),
        (format!("{good}\ncommands = [\"isolate\"]"), "this goal rules out `crash`"),
    ] {
        let found = findings(&more);
        assert!(found.contains(expected), "{more}\n{found}");
    }
}

#[test]
fn finds_gaps_but_not_json_or_variables() {
    let gaps = |line| pieces(line).filter(|it| it.1).map(|it| it.0).collect::<Vec<_>>();
    assert_eq!(gaps("etcdctl get {KEY} --rev={REVISION}"), ["KEY", "REVISION"]);
    assert_eq!(gaps(r#"etcdctl put é '{"a":{}}' ${HOME} {A {"#), [""; 0]);
    let fields = form_fields("etcdctl --endpoints=n2 put a 'b c'");
    assert_eq!(fields.unwrap(), ["2", "put", "a", "b c"]);
}

#[test]
fn the_pieces_of_any_line_make_up_that_line() {
    for seed in 0..2_000 {
        let mut random = testkit::Random::new(seed);
        let line: String = (0..12).map(|_| random.pick(&["{", "}", "$", "A", "é", " "])).collect();
        let write = |(text, is_gap): (&str, bool)| {
            if is_gap { format!("{{{text}}}") } else { text.to_owned() }
        };
        assert_eq!(pieces(&line).map(write).collect::<String>(), line, "seed {seed}");
    }
}
