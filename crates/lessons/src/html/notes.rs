//! Footnotes: numbers in the text, and a list at its end, with links there and back.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use catalogue::t;
use pulldown_cmark::{CowStr, Event, TagEnd, html};

use crate::parts::escape;

/// The footnotes of a text. Their IDs contain `_`, which no heading's ID can.
#[derive(Default)]
pub(super) struct Notes<'a> {
    /// Label of each footnote and the number of links to it, in the order of the first links.
    references: Vec<(String, usize)>,
    texts: BTreeMap<String, Text<'a>>,
}

/// The text of a footnote, and its position in the source.
struct Text<'a> {
    byte: usize,
    events: Vec<Event<'a>>,
}

impl<'a> Notes<'a> {
    /// Renders a link to a footnote.
    pub(super) fn reference(&mut self, label: &str) -> String {
        let known = self.references.iter().position(|(known, _)| known == label);
        let at = known.unwrap_or_else(|| {
            self.references.push((label.to_owned(), 0));
            self.references.len() - 1
        });
        let count = self.references.get_mut(at).map_or(1, |(_, count)| {
            *count += 1;
            *count
        });
        let (number, id) = (at + 1, reference_id(at + 1, count));
        let name = escape(&t!("prose-note", number));
        format!(
            "<sup><a id=\"{id}\" href=\"#note_{number}\" role=\"doc-noteref\" \
             aria-label=\"{name}\">{number}</a></sup>"
        )
    }

    /// Adds the text of a footnote. Returns whether it is the first with this label.
    pub(super) fn define(&mut self, label: &str, byte: usize, events: Vec<Event<'a>>) -> bool {
        self.texts.insert(label.to_owned(), Text { byte, events }).is_none()
    }

    /// Position and label of each footnote without a link to it.
    pub(super) fn unused(&self) -> Vec<(usize, String)> {
        let is_used = |label: &String| self.references.iter().any(|(known, _)| known == label);
        let unused = self.texts.iter().filter(|(label, _)| !is_used(label));
        unused.map(|(label, text)| (text.byte, label.clone())).collect()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.references.is_empty() && self.texts.is_empty()
    }

    /// Renders the list; nothing without footnotes.
    pub(super) fn html(mut self) -> String {
        if self.references.is_empty() {
            return String::new();
        }
        let mut out = format!(
            "<section class=\"notes\" role=\"doc-endnotes\" aria-labelledby=\"notes_\">\
             <h2 id=\"notes_\">{}</h2>\n<ol>\n",
            escape(&t!("prose-notes"))
        );
        for (number, (label, count)) in (1..).zip(&self.references) {
            let mut text = self.texts.remove(label).map_or_else(Vec::new, |text| text.events);
            let back = Event::InlineHtml(CowStr::from(back_html(number, *count)));
            // Within the last line of the text, if that is a paragraph.
            let ends_with_paragraph = matches!(text.last(), Some(Event::End(TagEnd::Paragraph)));
            text.insert(text.len() - usize::from(ends_with_paragraph), back);
            let _ = write!(out, "<li id=\"note_{number}\">");
            html::push_html(&mut out, text.into_iter());
            out.push_str("</li>\n");
        }
        out + "</ol></section>\n"
    }
}

/// ID of the link from the text to a footnote. `count` is 1 for the first.
fn reference_id(number: usize, count: usize) -> String {
    match count {
        1 => format!("note_{number}_link"),
        _ => format!("note_{number}_link_{count}"),
    }
}

/// Renders the links from a footnote back to the text.
fn back_html(number: usize, count: usize) -> String {
    let link = |nth: usize| {
        let id = reference_id(number, nth);
        let label = escape(&match count {
            1 => t!("prose-note-back", number),
            _ => t!("prose-note-back-to-place", number, place = nth),
        });
        // U+FE0E: a character, not an emoji.
        format!(
            " <a class=\"note-back\" href=\"#{id}\" role=\"doc-backlink\" \
             aria-label=\"{label}\">↩\u{fe0e}</a>"
        )
    };
    (1..=count).map(link).collect()
}
