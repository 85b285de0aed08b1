//! Renders a lesson's Markdown as HTML. The page is complete without any script.
//!
//! The output is valid HTML, and works under a policy without inline scripts and styles. HTML in
//! the text is an error, and so is mark-up that would be printed as it was typed.

mod blocks;
mod code;
mod maths;
mod notes;
mod pictures;
mod raw;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use pulldown_cmark::{
    Alignment, CodeBlockKind, CowStr, Event, HeadingLevel, Parser, Tag, TagEnd, html,
};
use pulldown_latex::config::DisplayMode;

pub(super) use self::maths::escape_dollars;
use self::notes::Notes;
use super::lesson::{Block, Lesson, LessonError, LessonFile, PAGES};
use super::manifest::line_at;
use super::pace::{Reading, words};
use super::parcel::Parcel;
use super::parts::{escape, inline_code, markdown, spoiler_start_html};

/// Names that a lesson's text can refer to.
pub(super) struct Names<'a> {
    /// Glossary: terms and their meanings.
    pub(super) glossary: &'a BTreeMap<String, String>,
    /// IDs of all lessons.
    pub(super) slugs: &'a BTreeSet<String>,
    /// The files of a lesson that was handed on. It has no folder, and no other lessons around it.
    pub(super) parcel: Option<&'a Parcel>,
}

/// A rendered text.
pub(super) struct Rendered {
    pub(super) html: String,
    pub(super) blocks: Vec<Block>,
    /// Pictures that the text shows.
    pub(super) files: Vec<LessonFile>,
    /// Visible text and widgets, to estimate the duration.
    pub(super) reading: Reading,
    pub(super) errors: Vec<LessonError>,
    /// See [`Lesson::advice`].
    pub(super) advice: Vec<LessonError>,
    /// See [`Lesson::slips`].
    pub(super) slips: Vec<LessonError>,
}

/// IDs that the surrounding page uses. No heading can have one of them.
const PAGE_IDS: [&str; 14] = [
    "current-goal",
    "event-why",
    "lab",
    "lesson",
    "main",
    "meaning",
    "partition-tool",
    "share-host",
    "solution-host",
    "stage",
    "stage-flights",
    "terminal-help",
    "terminal-line",
    "way-out",
];

/// Renders a lesson's text. `file` is its name in errors.
pub(super) fn render(prose: &str, file: &str, lesson: &Lesson, names: &Names<'_>) -> Rendered {
    let prose = escape_dollars(prose);
    let mut renderer = Renderer::new(&prose, file, 1, lesson, names);
    renderer.walk();
    if !renderer.is_cut_off {
        renderer.check_placed();
    }
    html::push_html(&mut renderer.rendered.html, renderer.out.into_iter());
    renderer.rendered.html += &renderer.notes.html();
    // The corner of a table is not a heading.
    let html = &mut renderer.rendered.html;
    for class in ["", " class=\"right\"", " class=\"center\""] {
        *html = html.replace(&format!("<th scope=\"col\"{class}></th>"), "<td></td>");
    }
    renderer.rendered
}

/// Widgets that the text has placed so far.
#[derive(Default)]
struct Placed {
    /// IDs of goals.
    goals: BTreeSet<String>,
    remember: bool,
    predictions: BTreeSet<String>,
    questions: BTreeSet<String>,
    /// Position of a question that comes before the goals.
    early_question: Option<usize>,
    listings: bool,
    widgets: BTreeSet<String>,
}

struct Renderer<'a> {
    prose: &'a str,
    file: &'a str,
    /// Line of the file in which the text starts.
    first_line: usize,
    lesson: &'a Lesson,
    names: &'a Names<'a>,
    out: Vec<Event<'a>>,
    rendered: Rendered,
    placed: Placed,
    anchors: BTreeSet<String>,
    /// Level of the last heading.
    heading: HeadingLevel,
    /// Level of the folded section.
    folded: Option<HeadingLevel>,
    /// End tag of the open link.
    link_end: &'static str,
    table: Option<Table>,
    /// What follows a prediction, up to the next heading or act, would give the answer away.
    spoiler: Spoiler,
    notes: Notes<'a>,
    /// While the text of a footnote is read: its label, and the output before it.
    note: Option<(CowStr<'a>, Vec<Event<'a>>)>,
    /// Whether a fenced block without an end has swallowed the rest of the text.
    is_cut_off: bool,
}

/// The part of the text that appears once a prediction is answered.
#[derive(Default)]
enum Spoiler {
    #[default]
    None,
    /// It begins with the next text, if there is any. With the prediction's ID.
    Due(String),
    Open,
}

/// A table under construction.
struct Table {
    alignments: Vec<Alignment>,
    column: usize,
    in_head: bool,
}

impl<'a> Renderer<'a> {
    fn new(
        prose: &'a str,
        file: &'a str,
        first_line: usize,
        lesson: &'a Lesson,
        names: &'a Names<'a>,
    ) -> Renderer<'a> {
        Renderer {
            prose,
            file,
            first_line,
            lesson,
            names,
            out: Vec::new(),
            rendered: Rendered {
                html: String::new(),
                blocks: Vec::new(),
                files: Vec::new(),
                reading: Reading::default(),
                errors: Vec::new(),
                slips: Vec::new(),
                advice: Vec::new(),
            },
            placed: Placed::default(),
            anchors: BTreeSet::new(),
            heading: HeadingLevel::H1,
            folded: None,
            link_end: "</a>",
            table: None,
            spoiler: Spoiler::None,
            notes: Notes::default(),
            note: None,
            is_cut_off: false,
        }
    }

    fn error(&mut self, byte: usize, message: impl Into<String>) {
        let line = self.first_line + line_at(self.prose, byte) - 1;
        self.rendered.errors.push(LessonError::new(self.file, line, message));
    }

    fn advise(&mut self, byte: usize, message: impl Into<String>) {
        let line = self.first_line + line_at(self.prose, byte) - 1;
        self.rendered.advice.push(LessonError::new(self.file, line, message));
    }

    fn slip(&mut self, byte: usize, message: impl Into<String>) {
        let line = self.first_line + line_at(self.prose, byte) - 1;
        self.rendered.slips.push(LessonError::new(self.file, line, message));
    }

    fn html(&mut self, text: impl Into<String>) {
        self.out.push(Event::InlineHtml(CowStr::from(text.into())));
    }

    fn walk(&mut self) {
        let prose = self.prose;
        for (byte, message) in raw::find(prose) {
            self.slip(byte, message);
        }
        let events: Vec<(Event<'a>, Range<usize>)> =
            Parser::new_ext(prose, markdown()).into_offset_iter().collect();
        self.collect_anchors(&events);
        let mut at = 0;
        while let Some((event, range)) = events.get(at) {
            at += 1;
            match event {
                Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(info))) => {
                    let text = text_until(&events, &mut at, TagEnd::CodeBlock);
                    self.code_block(info, &text, range.clone());
                }
                Event::Start(Tag::Heading { level, classes, .. }) => {
                    let title = text_until(&events, &mut at.clone(), TagEnd::Heading(*level));
                    self.end_spoiler();
                    self.unfold(*level);
                    self.heading(*level, &title, classes, range.start);
                }
                Event::Start(Tag::Image { dest_url, title, .. }) => {
                    let is_alone =
                        matches!(before(&events, at), Some(Event::Start(Tag::Paragraph)));
                    let alt = text_until(&events, &mut at, TagEnd::Image);
                    let ends = matches!(events.get(at), Some((Event::End(TagEnd::Paragraph), _)));
                    self.start_spoiler();
                    if is_alone && ends {
                        at += 1;
                        self.out.pop();
                        self.figure(dest_url, &alt, title, range.start);
                    } else {
                        self.picture_in_line(dest_url, &alt, title, range.start);
                    }
                }
                Event::Start(Tag::HtmlBlock) => {
                    let text = text_until(&events, &mut at, TagEnd::HtmlBlock);
                    self.foreign_html(&text, range.start);
                }
                Event::Start(Tag::FootnoteDefinition(label)) => {
                    self.note = Some((label.clone(), std::mem::take(&mut self.out)));
                }
                Event::End(TagEnd::FootnoteDefinition) => self.end_note(range.start),
                _ => {
                    self.start_spoiler();
                    self.event(event.clone(), range.start);
                }
            }
        }
        self.end_spoiler();
        self.unfold(HeadingLevel::H1);
        for (byte, label) in self.notes.unused() {
            self.slip(byte, format!("nothing in the text links to the footnote [^{label}]"));
        }
    }

    fn code_block(&mut self, info: &str, text: &str, range: Range<usize>) {
        if !is_closed(self.prose.get(range.clone()).unwrap_or_default()) {
            let message = "this block isn't closed: add a line with only ``` below it";
            self.slip(range.start, message);
            if self.lesson.format > 1 {
                self.is_cut_off = true;
                return;
            }
        }
        match info.split(' ').next() {
            Some("goals" | "predict" | "check" | "remember") => self.end_spoiler(),
            // It shows nothing.
            Some("assert") if !info.contains(' ') => {}
            _ => self.start_spoiler(),
        }
        self.fence(info, text, range);
    }

    fn end_note(&mut self, byte: usize) {
        let Some((label, out)) = self.note.take() else { return };
        let text = std::mem::replace(&mut self.out, out);
        if !self.notes.define(&label, byte, text) {
            self.slip(byte, format!("there are two footnotes [^{label}]"));
        }
    }

    fn foreign_html(&mut self, text: &str, byte: usize) {
        match raw::html(text) {
            Ok(allowed) => self.html(allowed),
            Err(message) => self.error(byte, message),
        }
    }

    fn formula(&mut self, latex: &str, display_mode: DisplayMode, byte: usize) {
        self.takes_words(latex);
        match maths::mathml(latex, display_mode) {
            Ok(formula) if display_mode == DisplayMode::Inline => self.html(formula),
            Ok(formula) => {
                self.html(format!("<span class=\"formula\" tabindex=\"0\">{formula}</span>"));
            }
            Err(message) => {
                let latex = latex.split_whitespace().collect::<Vec<_>>().join(" ");
                self.slip(byte, format!("the formula `{latex}` can't be read: {message}"));
                self.html(format!("${}$", escape(&latex)));
            }
        }
    }

    fn start_spoiler(&mut self) {
        if self.note.is_some() {
            return;
        }
        if let Spoiler::Due(id) = &self.spoiler {
            let start = spoiler_start_html(id);
            self.html(start);
            self.spoiler = Spoiler::Open;
        }
    }

    fn end_spoiler(&mut self) {
        if matches!(std::mem::take(&mut self.spoiler), Spoiler::Open) {
            self.html("</div>\n");
        }
    }

    /// Ends the folded section at a heading of this level.
    fn unfold(&mut self, level: HeadingLevel) {
        if self.folded.is_some_and(|folded| level <= folded) {
            self.folded = None;
            self.html("</div></details>\n");
        }
    }

    /// Counts reading time.
    fn takes(&mut self, reading: Reading) {
        if self.folded.is_none() {
            self.rendered.reading = self.rendered.reading.and(reading);
        }
    }

    fn takes_words(&mut self, text: &str) {
        self.takes(Reading { words: words(text), ..Reading::default() });
    }

    /// Reports an error if questions, goals or the summary are inside a folded section.
    fn in_sight(&mut self, byte: usize) {
        if self.folded.is_some() {
            self.error(byte, "this stands in a section with `{.more}`, which not everybody reads");
        }
    }

    /// Collects the anchors of all headings first, because links can come before them.
    fn collect_anchors(&mut self, events: &[(Event<'a>, Range<usize>)]) {
        for (at, (event, range)) in events.iter().enumerate() {
            if let Event::Start(Tag::Heading { level, .. }) = event {
                let title = text_until(events, &mut (at + 1), TagEnd::Heading(*level));
                let anchor = anchor(&title);
                let message = "something else on the page has the same name";
                if !self.anchors.insert(anchor.clone()) {
                    self.error(range.start, message);
                } else if is_page_id(&anchor) {
                    self.slip(range.start, message);
                }
            }
        }
    }

    fn event(&mut self, event: Event<'a>, byte: usize) {
        match event {
            Event::InlineHtml(text) => self.foreign_html(&text, byte),
            Event::InlineMath(latex) => self.formula(&latex, DisplayMode::Inline, byte),
            Event::DisplayMath(latex) => self.formula(&latex, DisplayMode::Block, byte),
            Event::FootnoteReference(label) => {
                let link = self.notes.reference(&label);
                self.html(link);
            }
            Event::Start(Tag::Link { dest_url, .. }) => self.link(&dest_url, byte),
            Event::End(TagEnd::Link) => self.html(self.link_end),
            Event::Start(Tag::Table(alignments)) => {
                self.table = Some(Table { alignments, column: 0, in_head: false });
                self.html("<div class=\"table\" tabindex=\"0\"><table>\n");
            }
            Event::End(TagEnd::Table) => {
                self.table = None;
                self.html("</tbody></table></div>\n");
            }
            Event::Start(Tag::TableHead) => self.table_row(true),
            Event::End(TagEnd::TableHead) => self.html("</tr></thead><tbody>\n"),
            Event::Start(Tag::TableRow) => self.table_row(false),
            Event::End(TagEnd::TableRow) => self.html("</tr>\n"),
            Event::Start(Tag::TableCell) => self.table_cell(),
            Event::End(TagEnd::TableCell) => {
                let head = self.table.as_ref().is_some_and(|table| table.in_head);
                self.html(if head { "</th>" } else { "</td>" });
            }
            Event::End(TagEnd::Heading(level)) => self.heading_end(level),
            Event::Code(code) => {
                self.takes_words(&code);
                self.html(inline_code(&code));
            }
            other => {
                if let Event::Text(text) = &other {
                    self.takes_words(text);
                }
                self.out.push(other);
            }
        }
    }

    fn table_row(&mut self, in_head: bool) {
        if let Some(table) = &mut self.table {
            table.in_head = in_head;
            table.column = 0;
        }
        self.html(if in_head { "<thead><tr>" } else { "<tr>" });
    }

    /// Alignment is a class, because the policy forbids `style` attributes.
    fn table_cell(&mut self) {
        let Some(table) = &mut self.table else { return };
        let class = match table.alignments.get(table.column) {
            Some(Alignment::Right) => " class=\"right\"",
            Some(Alignment::Center) => " class=\"center\"",
            Some(Alignment::Left | Alignment::None) | None => "",
        };
        table.column += 1;
        let cell = match table.in_head {
            true => format!("<th scope=\"col\"{class}>"),
            false => format!("<td{class}>"),
        };
        self.html(cell);
    }

    fn heading(&mut self, level: HeadingLevel, title: &str, classes: &[CowStr<'_>], byte: usize) {
        if self.note.is_some() {
            self.error(byte, "a footnote can't have headings");
        } else if level == HeadingLevel::H1 {
            self.error(byte, "the title is the only heading of the first level: begin with ##");
        } else if level as usize > self.heading as usize + 1 {
            self.error(byte, "a heading skips a level");
        }
        self.heading = level;
        match classes {
            [] => {}
            [class] if &**class == "more" && self.folded.is_none() => {
                self.html("<details class=\"more\"><summary>");
                self.folded = Some(level);
            }
            _ => self.error(byte, "behind a heading there may only stand `{.more}`, and not twice"),
        }
        self.out.push(Event::Start(Tag::Heading {
            level,
            id: Some(anchor(title)).filter(|id| !is_page_id(id)).map(CowStr::from),
            classes: Vec::new(),
            attrs: Vec::new(),
        }));
    }

    fn heading_end(&mut self, level: HeadingLevel) {
        self.out.push(Event::End(TagEnd::Heading(level)));
        if self.folded == Some(level) {
            self.html("</summary><div>\n");
        }
    }

    /// Opens a link or a glossary term.
    fn link(&mut self, target: &str, byte: usize) {
        self.link_end = "</a>";
        let address = if let Some(term) = target.strip_prefix("#term:") {
            return self.term(term, byte);
        } else if let Some(slug) = target.strip_prefix("lesson:") {
            if self.names.parcel.is_some() {
                self.link_end = "";
                return;
            }
            if !self.names.slugs.contains(slug) {
                self.error(byte, format!("dead link: there is no lesson {slug}"));
            }
            format!("{slug}.html")
        } else if let Some(anchor) = target.strip_prefix('#') {
            if !self.anchors.contains(anchor) {
                self.error(byte, format!("dead link: there is no heading #{anchor}"));
            }
            target.to_owned()
        } else {
            let is_page = target.strip_suffix(".html").is_some_and(|name| PAGES.contains(&name));
            if !is_page && !target.starts_with("https://") {
                let message = format!(
                    "dead link: {target}; there are lesson:SLUG, #heading, #term:WORD, \
                     sandbox.html, glossary.html, index.html and https://"
                );
                self.error(byte, message);
            }
            target.to_owned()
        };
        self.html(format!("<a href=\"{}\">", escape(&address)));
    }

    fn term(&mut self, term: &str, byte: usize) {
        let Some(meaning) = self.names.glossary.get(term) else {
            self.link_end = "";
            return self
                .error(byte, format!("the glossary has no term {term}: add it to glossary.toml"));
        };
        let (term, meaning) = (escape(term), escape(meaning));
        self.html(format!(
            "<a class=\"term\" href=\"glossary.html#{term}\" data-meaning=\"{meaning}\">"
        ));
    }
}

/// The event before the one that was read last.
fn before<'a, 'b>(events: &'b [(Event<'a>, Range<usize>)], at: usize) -> Option<&'b Event<'a>> {
    events.get(at.checked_sub(2)?).map(|(event, _)| event)
}

/// Whether a fenced block ends with a fence of its own, and not with that of the next block.
fn is_closed(source: &str) -> bool {
    let mut lines = source.trim_end().lines().map(|line| line.trim_start_matches([' ', '\t', '>']));
    let opening = lines.next().unwrap_or_default();
    let name = opening.trim_start_matches(['`', '~']);
    let fence = opening.strip_suffix(name).unwrap_or_default();
    let first = lines.find(|line| line.starts_with(fence));
    first.is_some_and(|line| line.trim_matches(['`', '~', ' ']).is_empty())
}

/// Whether the surrounding page uses an ID.
fn is_page_id(anchor: &str) -> bool {
    let is_generated = |prefix: &str| {
        let rest = anchor.strip_prefix(prefix);
        rest.is_some_and(|rest| rest.chars().all(|c| c == 'n' || c == '-' || c.is_ascii_digit()))
    };
    PAGE_IDS.contains(&anchor)
        || anchor.starts_with("tab-")
        || anchor.starts_with("panel-")
        || ["node-", "link-", "log-"].into_iter().any(is_generated)
}

/// Text of the events up to `end`, and the position after it.
fn text_until(events: &[(Event<'_>, Range<usize>)], at: &mut usize, end: TagEnd) -> String {
    let mut text = String::new();
    while let Some((event, _)) = events.get(*at) {
        *at += 1;
        match event {
            Event::Text(piece)
            | Event::Code(piece)
            | Event::InlineMath(piece)
            | Event::Html(piece) => text.push_str(piece),
            Event::SoftBreak => text.push(' '),
            Event::End(tag) if *tag == end => break,
            _ => {}
        }
    }
    text
}

/// Anchor of a heading: its words in lower case, joined with hyphens.
fn anchor(title: &str) -> String {
    let words: Vec<String> = title
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect();
    words.join("-")
}
