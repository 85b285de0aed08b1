//! Renders the parts of a lesson's page that are not plain text: questions, listings,
//! navigation, and the list of lessons.

pub(crate) mod goals;

use std::fmt::Write as _;

use catalogue::t;
use lab_core::lesson::{Inline, PredictionData, inline};
use pulldown_cmark::{Event, Options, Parser, Tag};

use super::html::escape_dollars;
use super::lesson::Lesson;

/// Markdown extensions that lessons can use.
pub(super) fn markdown() -> Options {
    Options::ENABLE_TABLES
        | Options::ENABLE_SMART_PUNCTUATION
        | Options::ENABLE_HEADING_ATTRIBUTES
        | Options::ENABLE_FOOTNOTES
        | Options::ENABLE_STRIKETHROUGH
        | Options::ENABLE_DEFINITION_LIST
        | Options::ENABLE_MATH
}

/// First mark-up in a text that can only have code between backticks.
pub(super) fn first_markup(text: &str) -> Option<String> {
    let text = escape_dollars(text);
    let is_markup = |event: &Event<'_>| match event {
        Event::Start(tag) => matches!(
            tag,
            Tag::Emphasis | Tag::Strong | Tag::Strikethrough | Tag::Link { .. } | Tag::Image { .. }
        ),
        Event::InlineMath(_) | Event::DisplayMath(_) => true,
        _ => false,
    };
    let mut events = Parser::new_ext(&text, markdown()).into_offset_iter();
    let (_, range) = events.find(|(event, _)| is_markup(event))?;
    text.get(range).map(str::to_owned)
}

/// Escapes text for HTML, also inside quoted attributes.
pub(super) fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            other => out.push(other),
        }
    }
    out
}

/// Renders a text of the manifest, with code between backticks.
pub(super) fn text_html(text: &str) -> String {
    inline(text)
        .map(|piece| match piece {
            Inline::Text(words) => escape(words),
            Inline::Code(code) => inline_code(code),
        })
        .collect()
}

/// Renders code in a line of text.
pub(super) fn inline_code(code: &str) -> String {
    format!("<code>{}</code>", flags_html(code))
}

/// Escapes a line of code. It never breaks within a flag such as `--endpoints`.
fn flags_html(line: &str) -> String {
    let word = |word: &str| match word.starts_with('-') && word.len() > 2 {
        true => format!("<span class=\"flag\">{}</span>", escape(word)),
        false => escape(word),
    };
    line.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

/// Starts what appears once the prediction with this ID is answered or skipped.
pub(super) fn spoiler_start_html(id: &str) -> String {
    let (id, label) = (escape(id), escape(&t!("prose-skip-question")));
    format!(
        "<p class=\"skip-question\"><button type=\"button\" class=\"link\" data-skip=\"{id}\">\
         {label}</button></p>\n<div data-after=\"{id}\">\n"
    )
}

/// Whether a listing also contains output.
pub(super) fn is_transcript(text: &str) -> bool {
    text.lines().any(|line| line.starts_with("$ "))
}

/// Renders a listing that the reader can run, below its buttons.
pub(super) fn example_html(text: &str, continued: bool) -> String {
    let mut listing = listing_html(text);
    if continued {
        listing = listing.replacen("<pre class=\"lab\"", "<pre class=\"lab\" data-continued", 1);
    }
    // The printed output is only the same if the lab is prepared first. A continued listing is
    // typed together with the one before it.
    let by_hand = is_transcript(text) && !continued;
    buttons_html(&[
        Some(("data-run", t!("prose-run"))),
        by_hand.then(|| ("data-type", t!("prose-type"))),
        copy_button(),
    ]) + &listing
}

/// Escapes lines of code.
pub(super) fn plain_code(text: &str) -> String {
    text.split('\n').map(flags_html).collect::<Vec<_>>().join("\n")
}

/// Renders code that is shown but not run, with the name of its language if it has one.
pub(super) fn code_html(code: &str, language: &str) -> String {
    let name = match language {
        "" => String::new(),
        name => format!(" data-language=\"{}\"", escape(name)),
    };
    buttons_html(&[copy_button()]) + &format!("<pre{name}><code>{code}</code></pre>\n")
}

/// A button's attribute and label, or `None` to leave it out.
type Button = Option<(&'static str, String)>;

fn copy_button() -> Button {
    Some(("data-copy", t!("prose-copy")))
}

/// Renders the buttons above a listing.
fn buttons_html(buttons: &[Button]) -> String {
    let mut out = String::from("<p class=\"example\">");
    for (attribute, label) in buttons.iter().flatten() {
        let _ = write!(out, "<button type=\"button\" {attribute}>{}</button> ", escape(label));
    }
    out + "<span role=\"status\"></span></p>\n"
}

/// Renders a listing: commands and, if it has any `$ `, their output.
pub(super) fn listing_html(text: &str) -> String {
    let mut out = String::from("<pre class=\"lab\"><code>");
    let typed_alone = !is_transcript(text);
    for line in text.lines() {
        let (prompt, typed) = match line.strip_prefix("$ ") {
            Some(typed) => ("<span class=\"prompt\">$ </span>", Some(typed)),
            None => ("", typed_alone.then_some(line)),
        };
        let _ = match typed {
            Some(typed) if typed.starts_with('#') => {
                writeln!(out, "{prompt}<span class=\"comment\">{}</span>", escape(typed))
            }
            Some(typed) => writeln!(out, "{prompt}<kbd>{}</kbd>", flags_html(typed)),
            None => writeln!(out, "<samp>{}</samp>", escape(line)),
        };
    }
    out.push_str("</code></pre>\n");
    out
}

/// Renders a question with its answers. The explanation is hidden until an answer is chosen.
/// Predictions and final questions differ only in their class and label.
pub(super) fn choice_html(class: &str, label: &str, prediction: &PredictionData) -> String {
    let (id, label) = (escape(&prediction.id), escape(label));
    let mut out = format!(
        "<fieldset class=\"{class}\" data-predict=\"{id}\"><legend data-label=\"{label}\">{}</legend>\n",
        text_html(&prediction.question)
    );
    for (at, option) in prediction.options.iter().enumerate() {
        let option = text_html(option);
        let _ = writeln!(
            out,
            "<label><input type=\"radio\" name=\"predict-{id}\" value=\"{at}\"> \
             <span>{option}</span></label>"
        );
    }
    let because = text_html(&prediction.because);
    if !prediction.settled_by.is_empty() {
        let _ = writeln!(out, "<p class=\"pending\" hidden>{}</p>", escape(&t!("prose-pending")));
    }
    let (right, wrong) = (escape(&t!("prose-answer-right")), escape(&t!("prose-answer-wrong")));
    let _ = writeln!(
        out,
        "<p class=\"because\" data-right=\"{right}\" data-wrong=\"{wrong}\" hidden>{because}</p></fieldset>"
    );
    out
}

impl Lesson {
    /// The text column of the lesson's page: the article and the navigation.
    pub fn html(&self) -> String {
        self.article_html() + &self.foot_html()
    }

    /// Number of questions and goals.
    pub fn steps(&self) -> usize {
        self.data.predictions.len() + self.data.goals.len()
    }

    /// The article.
    pub fn article_html(&self) -> String {
        let data = &self.data;
        let eyebrow =
            t!("prose-eyebrow", number = data.number, minutes = data.minutes, steps = self.steps());
        format!(
            "<article class=\"lesson\">\n<p class=\"eyebrow\">{}</p>\n<h1>{}</h1>\n{}</article>\n",
            escape(&eyebrow),
            escape(&data.title),
            self.body,
        )
    }

    /// Navigation and progress.
    pub fn foot_html(&self) -> String {
        // On small screens only screen readers get the title, so the links keep their places.
        let way = |class: &str, rel: &str, word: String, id: &str, title: &str| {
            let (word, title) = (escape(&word), escape(title));
            format!(
                "<a class=\"{class}\"{rel} href=\"{id}.html\" title=\"{title}\">\
                 <span class=\"way\">{word}</span> <span class=\"to\">{title}</span></a>\n"
            )
        };
        let back = match &self.data.previous {
            Some(lesson) => {
                way("back", " rel=\"prev\"", t!("prose-back"), &lesson.id, &lesson.title)
            }
            None => way("back", "", t!("prose-back"), "index", &t!("prose-all-lessons")),
        };
        let next = match &self.data.next {
            Some(lesson) => {
                way("next", " rel=\"next\"", t!("prose-next"), &lesson.id, &lesson.title)
            }
            None => way("next", "", t!("prose-finish"), "record", &t!("prose-record")),
        };
        let steps = self.steps();
        let steps_text = escape(&t!("prose-step-count", count = steps));
        let label = escape(&t!("prose-lessons"));
        format!(
            "<nav class=\"lesson-foot\" aria-label=\"{label}\" data-lesson=\"{}\">\n\
             <div id=\"current-goal\"></div>{back}<span class=\"place\" data-steps=\"{steps}\">{steps_text}</span>\n{next}</nav>\n",
            escape(&self.data.id)
        )
    }

    /// The lesson's data for a `<script type="application/json">`. No `<` can end that element.
    ///
    /// # Panics
    /// Never: a lesson's data are strings and numbers.
    pub fn data_json(&self) -> String {
        let json = serde_json::to_string(&self.data).expect("strings and numbers become JSON");
        json.replace('<', "\\u003c")
    }
}

/// List of lessons for the home page, in the parts of the course.
pub fn home_list_html(lessons: &[Lesson]) -> String {
    let mut out = String::new();
    for part in lessons.chunk_by(|_, next| next.part.is_none()) {
        if let Some(title) = part.first().and_then(|first| first.part.as_ref()) {
            let (title, count) = (escape(title), part.len());
            let _ = writeln!(
                out,
                "<h3 class=\"part\">{title} <span data-part=\"{count}\">{}</span></h3>",
                escape(&t!("prose-lesson-count", count))
            );
        }
        out.push_str("<ol class=\"lessons\">\n");
        part.iter().for_each(|lesson| out.push_str(&home_item_html(lesson)));
        out.push_str("</ol>\n");
    }
    out
}

fn home_item_html(lesson: &Lesson) -> String {
    let (data, steps) = (&lesson.data, lesson.steps());
    let steps_text = escape(&t!("prose-step-count", count = steps));
    let minutes = escape(&t!("prose-minutes", minutes = data.minutes));
    let id = escape(&data.id);
    format!(
        "<li data-lesson=\"{id}\"><a href=\"{id}.html\">{}</a> \
         <span class=\"minutes\">{minutes} · <span data-steps=\"{steps}\">{steps_text}</span></span>\
         <p>{}</p></li>\n",
        escape(&data.title),
        text_html(&data.summary)
    )
}
