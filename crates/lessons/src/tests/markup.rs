//! What the text's mark-up becomes. Refused mark-up is in `tests/broken-lessons/raw-markup`.

use std::fs;

use super::{Folder, MANIFEST, PROSE};
use crate::{LessonFile, load_all};

/// The smallest files that can be shown.
const SVG: &str =
    r#"<!DOCTYPE svg><svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 300 99.7"/>"#;
const GIF: &[u8] = b"GIF89a\x02\x00\x01\x00\x00\x00\x00;";

/// Loads a lesson that begins with this text, beside two pictures.
fn load(text: &str) -> Result<crate::Lesson, Vec<String>> {
    let folder = Folder::with(MANIFEST, &format!("{text}\n\n{PROSE}"));
    let lesson = folder.0.join("01-first");
    fs::create_dir(lesson.join("small")).unwrap();
    fs::write(lesson.join("rings.svg"), SVG).unwrap();
    fs::write(lesson.join("small/dot.gif"), GIF).unwrap();
    fs::write(lesson.join("huge.png"), vec![0; 500_001]).unwrap();
    match load_all(&folder.0) {
        Ok(mut lessons) => Ok(lessons.remove(0)),
        Err(errors) => Err(errors.into_iter().map(|error| error.message).collect()),
    }
}

/// Checks that the page has this HTML, whose elements are all closed.
#[track_caller]
fn check(text: &str, expected: &str) {
    let html = load(text).unwrap().html();
    assert!(html.contains(expected), "{expected}\nis not in\n{html}");
    assert!(!html.contains("style="), "the content policy forbids inline styles: {html}");
}

#[track_caller]
fn check_error(text: &str, expected: &str) {
    let errors = load(text).map(|lesson| lesson.html()).unwrap_err();
    assert!(errors.iter().any(|error| error.starts_with(expected)), "{expected}\n{errors:#?}");
}

#[test]
fn shows_pictures_with_their_size() {
    check(
        "![Three \"rings\"](rings.svg \"All of `n1`, n2 & [first](lesson:first)\")",
        "<figure><img src=\"lesson-files/first/rings.svg\" alt=\"Three “rings”\" width=\"300\" \
         height=\"100\" loading=\"lazy\"><figcaption>All of <code>n1</code>, n2 &amp; \
         <a href=\"first.html\">first</a></figcaption></figure>\n",
    );
    check(
        "A ![dot](./small/dot.gif) here.",
        "<p>A <img src=\"lesson-files/first/small/dot.gif\" alt=\"dot\" width=\"2\" height=\"1\" \
         loading=\"lazy\"> here.</p>",
    );
    check_error("![Huge](huge.png)", "huge.png is 501 kB: the limit for a picture is 500 kB");
    check_error(
        "A ![dot](rings.svg \"A caption\") here.",
        "a picture with a caption needs an empty",
    );
}

#[test]
fn lists_each_picture_once_for_the_site() {
    let text = "![Dot](small/dot.gif)\n\n![Rings](rings.svg)\n\n```widget availability\n\
                ![Rings](rings.svg)\n```";
    let lesson = load(text).unwrap();
    let names = ["rings.svg", "small/dot.gif"];
    let folder = std::path::Path::new(&lesson.manifest_file).parent().unwrap();
    let expected = names.map(|name| LessonFile {
        source: folder.join(name),
        address: format!("lesson-files/first/{name}"),
    });
    assert_eq!(lesson.files(), expected);
}

#[test]
fn links_footnotes_there_and_back() {
    let text = "One[^b] and two[^a] and one[^b].\n\n[^a]: Second.\n[^b]: *First*.";
    check(
        text,
        "<p>One<sup><a id=\"note_1_link\" href=\"#note_1\" role=\"doc-noteref\" \
         aria-label=\"Note 1\">1</a></sup> and two<sup><a id=\"note_2_link\"",
    );
    check(text, "<a id=\"note_1_link_2\" href=\"#note_1\"");
    check(
        text,
        "<li id=\"note_2\"><p>Second. <a class=\"note-back\" href=\"#note_2_link\" \
         role=\"doc-backlink\" aria-label=\"Back to the text from note 2\">↩\u{fe0e}</a></p>\n</li>",
    );
    check(
        text,
        "href=\"#note_1_link_2\" role=\"doc-backlink\" aria-label=\"Back to the text from note 1, place 2\"",
    );
    // The heading of the list can't clash with one of the lesson.
    check(&format!("{text}\n\n## Notes"), "<h2 id=\"notes_\">Notes</h2>");
    check_error("A[^a].\n\n[^a]: One.\n\n[^a]: Two.", "there are two footnotes [^a]");
}

#[test]
fn shows_formulas_as_mathml() {
    check(
        "All $n < 1$.",
        "<p>All <math display=\"inline\"><mi>n</mi><mo>&lt;</mo><mn>1</mn></math>.</p>",
    );
    check(
        "$$\\frac{1}{2}$$",
        "<span class=\"formula\" tabindex=\"0\"><math display=\"block\"><mfrac>",
    );
    check("$\\text{for }n$", "<mtext>for\u{a0}</mtext>");
    // Both would become inline styles.
    check("$a\\!b$", "<math display=\"inline\"><mi>a</mi><mi>b</mi></math>");
    check("$$\\begin{matrix} a \\\\[1em] b \\end{matrix}$$", "<mtable");
    check_error("$\\frac{1}$", "the formula `\\frac{1}` can't be read: ");
    check_error("$\\frac{1$", "this formula isn't complete");
    check_error("$ x_{1} $", "this formula isn't complete");
}

#[test]
fn leaves_dollar_signs_alone() {
    for text in ["It costs $5 or $10.", "It costs $5-$10.", "From $5 to ($6)."] {
        check(text, &format!("<p>{text}</p>"));
    }
    check("It costs $5: `$ etcdctl get`.", "<p>It costs $5: <code>$ etcdctl get</code>.</p>");
    check("A \\$n\\$ and $HOME.", "<p>A $n$ and $HOME.</p>");
}

#[test]
fn names_the_language_of_code() {
    check("```go\na := 1\n```", "<pre data-language=\"Go\"><code>a := 1\n</code></pre>");
    check("```C++\nint a;\n```", "<pre data-language=\"C++\"><code>int a;\n</code></pre>");
    check("```bash\nls\n```", "<pre><code>ls\n</code></pre>");
}

#[test]
fn shows_other_markup_that_authors_expect() {
    check(
        "~~Two~~ <https://etcd.io>",
        "<del>Two</del> <a href=\"https://etcd.io\">https://etcd.io</a>",
    );
    check("Term\n: It grows.", "<dl>\n<dt>Term</dt>\n<dd>It grows.</dd>\n</dl>");
    check("| A |\n|---|\n| 1<br>2 |", "<td>1<br>2</td>");
    check("One.\n\n<!-- Not\n\nyet. -->\n\nTwo.<!-- No. -->", "<p>One.</p>\n<p>Two.</p>");
    check(
        "An escaped \\**star*, 2 * 3 and \\[^x].",
        "<p>An escaped *<em>star</em>, 2 * 3 and [^x].</p>",
    );
}

#[test]
fn counts_the_words_of_captions_and_footnotes() {
    let long = "word ".repeat(900);
    for text in [format!("![Rings](rings.svg \"{long}\")"), format!("A[^a].\n\n[^a]: {long}")] {
        let warnings = crate::warnings(&load(&text).unwrap());
        assert!(warnings[0].message.contains("`minutes = 7`"), "{warnings:?}");
    }
}

#[test]
fn opens_lessons_of_format_1_in_spite_of_slips() {
    let manifest = MANIFEST.replace("format = 2", "format = 1").replace("Click it.", "**Click**.");
    let slips = "See https://example.org, $\\nosuch$.\n\n- [ ] Later\n\n## Stage\n\n";
    let folder = Folder::with(&manifest, &format!("{slips}{PROSE}\n```text\nopen end"));
    let lesson = load_all(&folder.0).unwrap().remove(0);
    for text in ["See https://example.org, $\\nosuch$.", "[ ] Later", "<h2>Stage</h2>", "open end"]
    {
        assert!(lesson.html().contains(text), "{text}");
    }
    assert_eq!(crate::warnings(&lesson).len(), 6, "{:#?}", crate::warnings(&lesson));
}

#[test]
fn text_in_formulas_stays_text() {
    check("$a < b$", "&lt;</mo>");
    check("$\\text{a <b>}$", "a &lt;b&gt;</mtext>");
    check_error("$\\operatorname{<i>}$", "the formula");
    check_error("$\\def\\a{\\a\\a}\\a$", "the formula");
}
