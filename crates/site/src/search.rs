//! The index that `static/book/search.js` searches: the lessons' text, section by section, and the glossary.
//!
//! It is extracted from the rendered HTML, so results match the page. It leaves out spoilers: hints,
//! solutions and the explanations of answers.

use lessons::Lesson;
use serde_json::{Value, json};

/// A section of a page that a result can link to.
#[derive(Debug, Default, PartialEq, Eq)]
struct Section {
    /// The heading's id; empty for the text before the first heading.
    id: String,
    heading: String,
    text: String,
}

/// The index as JSON: a list of pages, `{ page, title, number, sections: [[id, heading, text]] }`. The
/// last is the glossary, with one section per term.
pub(crate) fn index(lessons: &[Lesson], terms: &[(String, String)]) -> String {
    let mut pages: Vec<Value> = lessons
        .iter()
        .map(|lesson| {
            let data = &lesson.data;
            let mut sections = sections(&lesson.article_html());
            if let Some(first) = sections.first_mut() {
                first.text = format!("{} {}", data.summary.replace('`', ""), first.text);
            }
            let sections = sections.into_iter().map(|it| json!([it.id, it.heading, it.text]));
            json!({
                "page": data.id,
                "title": data.title,
                "number": data.number,
                "sections": sections.collect::<Vec<_>>(),
            })
        })
        .collect();
    let words = terms.iter().map(|(term, meaning)| json!([term, term.replace('-', " "), meaning]));
    pages.push(json!({
        "page": "glossary",
        "title": "Glossary",
        "sections": words.collect::<Vec<_>>(),
    }));
    Value::from(pages).to_string()
}

/// Splits an article at its headings that have an id.
fn sections(html: &str) -> Vec<Section> {
    let mut sections = vec![Section::default()];
    let mut in_heading = false;
    // Stack of the open elements whose text isn't indexed.
    let mut skipped: Vec<&str> = Vec::new();
    for piece in html.split('<').skip(1) {
        let Some((tag, text)) = piece.split_once('>') else { continue };
        let name = tag.split([' ', '\n']).next().unwrap_or_default();
        match name {
            "h2" | "h3" if tag.contains(" id=\"") => {
                let id = tag.split('"').nth(1).unwrap_or_default().to_owned();
                sections.push(Section { id, ..Section::default() });
                in_heading = true;
            }
            "/h2" | "/h3" => in_heading = false,
            "/h1" => {
                // The page's title is indexed separately.
                if let Some(last) = sections.last_mut() {
                    last.text.clear();
                }
            }
            // Folded reference sections are indexed.
            "details" if tag.contains("\"more\"") => {}
            // Skip hints, the options of questions (most are wrong) and footnote numbers.
            "details" | "label" | "sup" => skipped.push(name),
            "p" if tag.contains("hidden") => skipped.push("p"),
            _ => {}
        }
        if let Some(open) = skipped.last() {
            if name.strip_prefix('/') == Some(open) {
                skipped.pop();
            } else {
                continue;
            }
        }
        let Some(last) = sections.last_mut() else { continue };
        let out = if in_heading { &mut last.heading } else { &mut last.text };
        if is_block(name) {
            out.push(' ');
        }
        out.push_str(text);
    }
    for section in &mut sections {
        section.heading = plain(&section.heading);
        section.text = plain(&section.text);
    }
    sections.retain(|section| !(section.text.is_empty() && section.heading.is_empty()));
    sections
}

/// Whether a tag separates the words before and after it.
fn is_block(name: &str) -> bool {
    !["a", "code", "em", "strong", "kbd", "samp", "span", "abbr"]
        .contains(&name.trim_start_matches('/'))
}

/// Decodes entities and collapses white space.
fn plain(text: &str) -> String {
    let text = text
        .replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&quot;", "\"")
        .replace("&amp;", "&");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_at_headings_and_skips_spoilers() {
        let html = "<article class=\"lesson\">\n<p class=\"eyebrow\">Lesson 1</p>\n<h1>Title</h1>\n\
            <p>A <a class=\"term\" href=\"glossary.html#q\">quo<em>rum</em></a> of 2 &lt; 3.</p>\n\
            <section class=\"goals\"><h2>Now do it</h2><ol><li>Crash<details><summary>Hint</summary><p>click</p>\
            </details><p class=\"goal-because\" hidden>It <code>fell</code>.</p></li><li>Heal</li></ol></section>\n\
            <h2 id=\"what-then\">What <code>then</code>?</h2><p>One</p><p>Two</p></article>";
        let section = |id: &str, heading: &str, text: &str| Section {
            id: id.to_owned(),
            heading: heading.to_owned(),
            text: text.to_owned(),
        };
        assert_eq!(
            sections(html),
            [
                section("", "", "A quorum of 2 < 3. Now do it Crash Heal"),
                section("what-then", "What then?", "One Two"),
            ]
        );
    }
}
