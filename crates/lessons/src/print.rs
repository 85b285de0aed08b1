//! The teacher's print: a whole course on one page, with hints, solutions and answers.
//!
//! It is one file without scripts, and is not part of the site.

use std::fmt::Write as _;
use std::{fs, io};

use catalogue::t;

use super::lesson::Lesson;
use super::parts::{escape, listing_html};

const STYLE: &str = include_str!("print.css");
/// Identifies the page in any wording.
const GENERATOR: &str = "<meta name=\"generator\" content=\"lab lessons print\">";

/// Renders the page.
///
/// # Errors
/// A picture cannot be read.
pub fn teachers_print(title: &str, lessons: &[Lesson]) -> io::Result<String> {
    let (tab, about) = (escape(&t!("teacher-title", course = title)), escape(&t!("teacher-about")));
    let (title, another) = (escape(title), escape(&t!("teacher-another-solution")));
    let mut out = format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">{GENERATOR}\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>{tab}</title><style>\n{STYLE}</style></head>\n\
         <body><main><h1>{title}</h1><p>{about}</p>\n<ol>\n"
    );
    for Lesson { data, .. } in lessons {
        let (id, title) = (&data.id, escape(&data.title));
        let minutes = escape(&t!("prose-minutes", minutes = data.minutes));
        let _ = writeln!(out, "<li><a href=\"#{id}\">{title}</a>, {minutes}</li>");
    }
    out.push_str("</ol>\n");
    for lesson in lessons {
        let _ = writeln!(out, "<section id=\"{}\">", lesson.data.id);
        // In rendered text, `<` starts a tag and nothing else.
        for piece in lesson.article_html().split('<').skip(1) {
            let (tag, text) = piece.split_once('>').unwrap_or((piece, ""));
            let _ = write!(out, "<{}>{text}", for_paper(tag, lesson, lessons)?);
        }
        for solution in lesson.solutions.iter().skip(1) {
            let _ = write!(out, "<h2>{another}</h2>{}", listing_html(solution.text.trim()));
        }
        out.push_str("</section>\n");
    }
    Ok(out + "</main></body></html>\n")
}

/// Whether this is the start of a page from [`teachers_print`].
pub fn is_teachers_print(start: &str) -> bool {
    // Pages from earlier releases don't name their generator.
    let is_old = start.contains(": solutions and answers</title>")
        && start.contains("</h1><p>For teachers: with hints, solutions and answers.</p>");
    start.starts_with("<!doctype html>") && (start.contains(GENERATOR) || is_old)
}

/// Changes the inside of a tag: nothing is hidden, and names are unique in the whole course.
fn for_paper(tag: &str, lesson: &Lesson, lessons: &[Lesson]) -> io::Result<String> {
    let mut tag = tag.strip_suffix(" hidden").unwrap_or(tag).to_owned();
    if tag.starts_with("details") {
        tag.push_str(" open");
    }
    if tag.starts_with("input ") {
        let is_right = lesson.data.predictions.iter().any(|question| {
            tag.ends_with(&format!(
                "\"predict-{}\" value=\"{}\"",
                escape(&question.id),
                question.answer
            ))
        });
        tag.push_str(if is_right { " checked" } else { " disabled" });
    }
    for start in [" id=\"", " name=\"", " href=\"#", " aria-labelledby=\""] {
        tag = tag.replace(start, &format!("{start}{}.", lesson.data.id));
    }
    if tag.starts_with("a ") && !tag.contains(" href=\"#") && !tag.contains(" href=\"https:") {
        let other = lessons.iter().find(|it| tag.contains(&format!("\"{}.html\"", it.data.id)));
        // The site's other pages are not in this file.
        tag = other.map_or("a".to_owned(), |other| format!("a href=\"#{}\"", other.data.id));
    }
    if let Some(file) = lesson.files.iter().find(|it| tag.contains(&format!("\"{}\"", it.address)))
    {
        let address = file.data_address(&fs::read(&file.source)?);
        tag = tag.replace(" loading=\"lazy\"", "").replacen(&file.address, &address, 1);
    }
    Ok(tag)
}
