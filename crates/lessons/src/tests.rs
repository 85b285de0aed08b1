//! Lessons with one error each, and the resulting messages.

mod goals;
mod markup;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

use super::{check_all, check_command, home_list_html, load_all};

pub(super) const MANIFEST: &str = r#"format = 2
id = "first"
title = "First <things>"
summary = "One sentence."
minutes = 3
time_limit_seconds = 30
panels = ["terminal"]
setup = """
until leader
etcdctl put name john
"""

[cluster]
nodes = 3
seed = 1

[[goals]]
id = "write"
text = "Write `joe`."
predicate = "key name = joe on 2 nodes"
hints = ["`etcdctl put`"]
because = "It is there."

[[goals]]
id = "crash"
text = "Crash a node."
predicate = "down = 1"
hints = ["Click it.", "`crash n1`"]
because = "It is gone."

[[goals]]
id = "safe"
text = "Break nothing."
kind = "keep"
predicate = "not violated"
hints = ["Do not."]
because = "Raft is safe."

[[predictions]]
id = "how"
question = "How many of three may fail?"
options = ["None", "One"]
answer = 2
because = "Two are a quorum."

[[solutions]]
script = """
etcdctl put name joe
crash n2
"""

[[questions]]
id = "five"
question = "How many of five may fail?"
options = ["One", "Two"]
answer = 2
because = "Three are a quorum."

[[questions]]
id = "two"
question = "And how many of two?"
options = ["One", "None"]
answer = 2
because = "Both of two are a quorum."
"#;

const PROSE: &str = r#"One node leads. See [below](#what-then).

```lab
$ etcdctl get name
name
john
```

```assert "The store is at revision 2."
assert revision n1 = 2
```

```predict how
```

```goals
```

## What then?

A [quorum](#term:quorum) of two goes on, as in [first](lesson:first).

| Nodes | Quorum |
|------:|--------|
|     3 |      2 |

```check five
```

```check two
```

```remember
- One
- Two
- Three
```
"#;

const GLOSSARY: &str = "[terms]\nquorum = \"A \\\"majority\\\".\"\n";

/// A folder that is deleted at the end of the test.
struct Folder(PathBuf);

impl Folder {
    fn new() -> Folder {
        static NUMBER: AtomicU32 = AtomicU32::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let name = format!("raft-lab-lessons-{}-{number}", std::process::id());
        let path = std::env::temp_dir().join(name);
        fs::create_dir_all(path.join("01-first")).unwrap();
        Folder(path)
    }

    fn with(manifest: &str, prose: &str) -> Folder {
        let folder = Folder::new();
        fs::write(folder.0.join("glossary.toml"), GLOSSARY).unwrap();
        fs::write(folder.0.join("01-first/lesson.toml"), manifest).unwrap();
        fs::write(folder.0.join("01-first/en.md"), prose).unwrap();
        folder
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Errors of the lesson after one replacement, as `FILE:LINE: message`.
fn errors(from: &str, to: &str) -> Vec<String> {
    assert_eq!(MANIFEST.matches(from).count() + PROSE.matches(from).count(), 1, "{from}");
    let folder = Folder::with(&MANIFEST.replace(from, to), &PROSE.replace(from, to));
    let errors = match load_all(&folder.0) {
        Ok(lessons) => check_all(&lessons),
        Err(errors) => errors,
    };
    let name = |error: &super::LessonError| {
        let file = Path::new(&error.file).file_name().unwrap_or_default().to_string_lossy();
        format!("{file}:{}: {}", error.line, error.message)
    };
    errors.iter().map(name).collect()
}

/// Checks that replacing `from` by `to` gives this error. There can be others, such as goals that
/// are missing from the text.
#[track_caller]
fn check_error(from: &str, to: &str, expected: &str) {
    let errors = errors(from, to);
    assert!(
        errors.len() <= 3 && errors.iter().any(|error| error.starts_with(expected)),
        "expected {expected}\nfound {errors:#?}"
    );
}

#[test]
fn accepts_a_valid_lesson() {
    let folder = Folder::with(MANIFEST, PROSE);
    let mut out = Vec::new();
    let proven = check_command(&folder.0, &["first".to_owned()], &mut out).unwrap();
    let out = String::from_utf8(out).unwrap();
    assert!(proven, "{out}");
    assert_eq!(out, "01-first: 3 goals, 2 questions, 1 solution, 1 claim, 1 listing\n");
}

#[test]
fn rejects_unknown_names() {
    let folder = Folder::with(MANIFEST, PROSE);
    let mut out = Vec::new();
    assert!(!check_command(&folder.0, &["second".to_owned()], &mut out).unwrap());
    assert!(String::from_utf8(out).unwrap().contains("there is no lesson second"));
}

#[test]
fn finds_claims_that_are_not_true() {
    // A wrong number in a claim.
    check_error("revision n1 = 2", "revision n1 = 3", "en.md:10: `assert revision n1 = 3`");
    // A wrong line in a listing.
    check_error("name\njohn\n", "name\njoan\n", "en.md:4: `etcdctl get name` prints:\nname\njohn");
    // A goal that no solution reaches.
    let expected = "lesson.toml:48: the goal write is not reached";
    check_error("name = joe on 2", "name = jim on 2", expected);
    // A goal that is already reached at the start.
    let expected = "lesson.toml:27: the goal crash is reached before";
    check_error("\"down = 1\"", "\"down = 0\"", expected);
    // A `keep` goal that never held.
    let expected = "lesson.toml:35: the goal safe is broken before";
    check_error("\"not violated\"", "\"violated\"", expected);
    // Steps that fail or take too long.
    check_error("crash n2\n", "crash n2\ncrash n2\n", "lesson.toml:50: `crash n2`");
    let expected = "lesson.toml:49: `advance 31s` is beyond the time limit";
    check_error("crash n2\n", "advance 31s\ncrash n2\n", expected);
    check_error("until leader\n", "until down = 3\n", "lesson.toml:9: `until down = 3`");
}

#[test]
fn reports_errors_in_the_manifest_with_their_lines() {
    check_error("minutes = 3", "minuets = 3", "lesson.toml:5: unknown field `minuets`");
    check_error("seed = 1", "seed = 1\nsize = 3", "lesson.toml:16: unknown field `size`");
    check_error(
        "format = 2",
        "format = 4",
        "lesson.toml:1: the format is 3; older lessons have 1 or 2",
    );
    check_error("id = \"first\"", "id = \"last\"", "lesson.toml:2: the id is the folder's name");
    let commands = "minutes = 3\ncommands = [\"etcdctl\", \"crash\", \"restrat\"]";
    check_error("minutes = 3", commands, "lesson.toml:6: `commands`: unknown command `restrat`");
    check_error("nodes = 3", "nodes = 8", "lesson.toml:14: a cluster has 1 to 7 nodes");
    check_error("[\"terminal\"]", "[\"sound\"]", "lesson.toml:7: no such panel");
    check_error("\"down = 1\"", "\"down == \"", "lesson.toml:27: the goal crash:");
    check_error("crash n2", "crush n2", "lesson.toml:49: column ");
    check_error("assert revision", "assert revolution", "en.md:10: column ");
    check_error(
        "[\"Click it.\", \"`crash n1`\"]",
        "[]",
        "lesson.toml:24: the goal crash has no hint",
    );
    check_error(
        "options = [\"None\", \"One\"]\nanswer = 2",
        "options = [\"None\", \"One\"]\nanswer = 3",
        "lesson.toml:43: the answer is the number of an option",
    );
    check_error("`etcdctl put`", "`etcdctl put", "lesson.toml:17: a backtick is not closed");
}

#[test]
fn reports_errors_in_the_text_with_their_lines() {
    check_error("lesson:first", "lesson:second", "en.md:21: dead link: there is no lesson second");
    check_error("#what-then", "#what-now", "en.md:1: dead link: there is no heading #what-now");
    check_error(
        "(#term:quorum)",
        "(#term:quart)",
        "en.md:21: the glossary has no term quart: add it to glossary.toml",
    );
    check_error("(lesson:first)", "(../etcd.md)", "en.md:21: dead link: ../etcd.md");
    check_error(
        "One node",
        "<b>One</b> node",
        "en.md:1: HTML isn't allowed: write **text** instead of <b>",
    );
    check_error("## What then?", "# What then?", "en.md:19: the title is the only heading");
    check_error("## What then?", "## Lab", "en.md:19: something else on the page");
    check_error("## What then?", "## What then? {.less}", "en.md:19: behind a heading there may");
    check_error(
        "## What then?",
        "## What then? {.more}",
        "en.md:27: this stands in a section with",
    );
    check_error("## What then?", "#### What then?", "en.md:19: a heading skips a level");
    check_error("```goals\n", "```goal\n", "en.md:16: no such block: goal");
    check_error("```goals\n", "```goals right\n", "en.md:16: lesson.toml has no goal `right`");
    check_error("```goals\n", "```goals write\n", "en.md:1: the goal crash is placed nowhere");
    let twice = "```goals write crash safe\n```\n\n```goals crash\n";
    check_error("```goals\n", twice, "en.md:19: the goal crash is placed once");
    check_error("```goals\n", "```goals\n```\n\n```goals\n", "en.md:19: the goals are placed once");
    check_error("predict how", "predict why", "en.md:13: lesson.toml has no prediction `why`");
    let quorum = |inside: &str| format!("```widget quorum-table\n{inside}```\n\n```goals\n");
    check_error(
        "```goals\n",
        "```widget quart\n```\n\n```goals\n",
        "en.md:16: no such widget: quart",
    );
    check_error("```goals\n", &quorum(""), "en.md:16: a `widget` block holds what is read without");
    check_error(
        "```goals\n",
        &quorum("[a](lesson:no)\n"),
        "en.md:17: dead link: there is no lesson no",
    );
    let twice = quorum("A.\n") + "```\n\n```widget quorum-table\nB.\n";
    check_error("```goals\n", &twice, "en.md:23: a widget is placed once");
    check_error("```goals\n```\n", "```goals\n", "en.md:16: this block isn't closed");
    check_error("```goals\n", "```goals\nHere.\n", "en.md:16: a `goals` block must be empty");
    check_error("- Three\n```", "- Three", "en.md:33: this block isn't closed");
}

#[test]
fn reports_errors_in_the_final_check_with_their_lines() {
    check_error("check five", "check six", "en.md:27: lesson.toml has no question `six`");
    check_error("check five", "check how", "en.md:27: lesson.toml has no question `how`");
    check_error("predict how", "predict two", "en.md:13: lesson.toml has no prediction `two`");
    check_error(
        "check five",
        "check two",
        "en.md:1: the question five is placed nowhere: write a block `check five`",
    );
    check_error("check five", "check two", "en.md:30: a question is placed once");
    check_error("check five\n", "check five\nWhat?\n", "en.md:27: a `check` block must be empty");
    check_error(
        "```goals\n```\n",
        "```check five\n```\n\n```goals\n```\n",
        "en.md:16: a check of what was understood comes after the goals",
    );
    check_error(
        "\"two\"",
        "\"how\"",
        "lesson.toml:60: another prediction or question has the id of this question",
    );
    check_error(
        "[\"One\", \"Two\"]",
        "[\"Two\"]",
        "lesson.toml:52: a question has at least two options",
    );
}

#[test]
fn warns_about_a_missing_final_check() {
    let at = MANIFEST.find("\n[[questions]]\nid = \"two\"").unwrap();
    let manifest = &MANIFEST[..at];
    let folder = Folder::with(manifest, &PROSE.replace("```check two\n```\n", ""));
    let mut out = Vec::new();
    assert!(check_command(&folder.0, &[], &mut out).unwrap());
    let out = String::from_utf8(out).unwrap();
    let warning = "01-first/lesson.toml:1: warning: a good lesson has 2 `[[questions]]` after its \
                   goals, placed by `check ID`; this one has 1\n";
    assert!(out.contains(warning), "{out}");
}

#[test]
fn only_warns_about_style() {
    let summary = &PROSE[PROSE.find("```remember").unwrap()..];
    let later_goals = MANIFEST.find("[[goals]]\nid = \"crash\"").unwrap()
        ..MANIFEST.find("[[predictions]]").unwrap();
    for (from, to, expected) in [
        ("minutes = 3", "minutes = 9", "lesson.toml:5: warning: write `minutes = 3`, not 9"),
        ("- Three\n", "", "en.md:33: warning: readers remember three lines best"),
        (summary, "", "en.md:1: warning: a summary helps"),
        (&MANIFEST[later_goals], "", "01-first: 1 goal,"),
    ] {
        let folder = Folder::with(&MANIFEST.replace(from, to), &PROSE.replace(from, to));
        let mut out = Vec::new();
        let passes = check_command(&folder.0, &[], &mut out).unwrap();
        let out = String::from_utf8(out).unwrap();
        assert!(passes && out.contains(expected), "{out}");
    }
}

#[test]
fn our_own_lessons_follow_all_advice() {
    for lesson in load_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons")).unwrap() {
        assert_eq!(crate::warnings(&lesson), []);
        assert!(lesson.data.goals.len() >= 2, "{}", lesson.folder);
    }
}

#[test]
fn warns_about_texts_that_no_page_shows() {
    let folder = Folder::with(MANIFEST, PROSE);
    fs::write(folder.0.join("01-first/de.md"), "Ein Knoten führt.").unwrap();
    let mut out = Vec::new();
    assert!(check_command(&folder.0, &[], &mut out).unwrap());
    let out = String::from_utf8(out).unwrap();
    assert!(out.contains("01-first/de.md:1: warning: the page does not show this file"), "{out}");
}

#[test]
fn rejects_names_of_other_pages() {
    let folder = Folder::with(&MANIFEST.replace("\"first\"", "\"glossary\""), PROSE);
    fs::rename(folder.0.join("01-first"), folder.0.join("01-glossary")).unwrap();
    let errors = load_all(&folder.0).unwrap_err();
    let expected = "the site already has a page glossary.html: rename the lesson";
    assert!(errors.iter().any(|error| error.message == expected), "{errors:?}");
}

#[test]
fn rejects_headings_whose_names_the_page_uses() {
    for heading in ["Stage", "Node 1", "Terminal line"] {
        let expected = "en.md:19: something else on the page has the same name";
        check_error("## What then?", &format!("## {heading}"), expected);
    }
}

#[test]
fn renders_complete_html_and_escapes_text() {
    let prose = PROSE.replace("## What", "```widget availability\nA <b> *c*.\n```\n\n## What");
    let prose = prose.replace("<b>", "`<b>`");
    let folder = Folder::with(MANIFEST, &prose);
    let lessons = load_all(&folder.0).unwrap();
    let html = lessons.first().unwrap().html();
    for piece in [
        "<p class=\"eyebrow\">Lesson 1 · about 3 minutes · 6 steps</p>\n<h1>First &lt;things&gt;</h1>",
        "<p class=\"claim\">The store is at revision 2.</p>",
        "<fieldset class=\"predict\" data-predict=\"how\"><legend data-label=\"Predict first\">How many of three may fail?",
        "<input type=\"radio\" name=\"predict-how\" value=\"1\"> <span>One</span>",
        "<fieldset class=\"predict check\" data-predict=\"two\"><legend data-label=\"Check yourself\">And how many of two?",
        "<section class=\"goals\" data-goals><h2>Try it</h2>",
        "<li data-goal=\"write\"><p class=\"goal-text\">Write <code>joe</code>.</p>",
        "<summary>Another hint</summary><p><code>crash n1</code><span class=\"flag\">&nbsp;<button type=\"button\" class=\"run-line\" data-line=\"crash n1\"",
        "<a class=\"term\" href=\"glossary.html#quorum\" data-meaning=\"A &quot;majority&quot;.\">quorum</a>",
        "<h2 id=\"what-then\">What then?</h2>",
        "<a href=\"first.html\">first</a>",
        "<th scope=\"col\" class=\"right\">Nodes</th>",
        "<span class=\"prompt\">$ </span><kbd>etcdctl get name</kbd>\n<samp>name</samp>",
        "<section class=\"widget\" data-widget=\"availability\" aria-label=\"How long a cluster has no quorum\">",
        "<div class=\"widget-body\"><p>A <code>&lt;b&gt;</code> <em>c</em>.</p>\n</div></section>",
        "<aside class=\"remember\"><h2>Remember</h2>\n<ul>\n<li>One</li>",
        "<div id=\"current-goal\"></div><a class=\"back\" href=\"index.html\" title=\"All lessons\">",
    ] {
        assert!(html.contains(piece), "{piece}\nis not in\n{html}");
    }
    let corner = Folder::with(MANIFEST, &PROSE.replace("| Nodes |", "|       |"));
    let html_of_corner = load_all(&corner.0).unwrap().first().unwrap().html();
    assert!(!html_of_corner.contains("scope=\"col\"></th>"), "{html_of_corner}");
    assert!(!html.contains("style="), "{html}");
    let json = lessons.first().unwrap().data_json();
    assert!(json.contains("First \\u003cthings>") && !json.contains('<'), "{json}");
    assert!(home_list_html(&lessons).contains("<a href=\"first.html\">First &lt;things&gt;</a>"));
}

#[test]
fn folds_reference_sections_and_skips_their_reading_time() {
    let long = "word ".repeat(900);
    let more = |class: &str| {
        let section =
            format!("## Every flag {class}\n\n{long}\n\n### One\n\nLast.\n\n## What then?");
        Folder::with(MANIFEST, &PROSE.replace("## What then?", &section))
    };
    let warnings = crate::warnings(&load_all(&more("").0).unwrap()[0]);
    assert!(warnings[0].message.contains("`minutes = 8`"), "{warnings:?}");
    let lessons = load_all(&more("{.more}").0).unwrap();
    assert_eq!(crate::warnings(&lessons[0]), []);
    let html = lessons.first().unwrap().html();
    let opened =
        "<details class=\"more\"><summary>\n<h2 id=\"every-flag\">Every flag</h2>\n</summary><div>";
    assert!(html.contains(opened), "{html}");
    let closed = "<h3 id=\"one\">One</h3>\n<p>Last.</p>\n</div></details>\n<h2 id=\"what-then\">";
    assert!(html.contains(closed), "{html}");
}

#[test]
fn accepts_the_whole_course() {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    let mut out = Vec::new();
    let proven = check_command(&lessons, &[], &mut out).unwrap();
    assert!(proven, "{}", String::from_utf8_lossy(&out));
}

#[test]
fn has_goals_a_prediction_and_a_final_check_in_every_lesson() {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    let lessons = super::load_all(&folder).expect("the lessons can be read");
    assert!(lessons.len() >= 9, "only {} lessons", lessons.len());
    for lesson in &lessons {
        let goals = lesson.data.goals.len();
        assert!(goals >= 3, "{}: only {goals} goals", lesson.folder);
        assert!(lesson.predicted >= 1, "{}: nothing is predicted", lesson.folder);
        let minutes = lesson.data.minutes;
        let is_short = (5..=15).contains(&minutes) || lesson.data.scored;
        assert!(is_short, "{}: {minutes} minutes", lesson.folder);
        assert_eq!(super::warnings(lesson), [], "{}", lesson.folder);
    }
}
