//! Fenced blocks of a lesson's text: goals, questions, listings, claims, widgets and code.

use std::ops::Range;

use catalogue::t;
use lab_core::lesson::{GoalData, PredictionData};
use pulldown_cmark::{Event, HeadingLevel, Parser, Tag, html};

use super::code::{Language, names};
use super::{Renderer, Spoiler, escape_dollars};
use crate::interactive;
use crate::lesson::{Block, Lesson, Script};
use crate::manifest::line_at;
use crate::pace::{Reading, words};
use crate::parts::{
    choice_html, code_html, escape, example_html, goals::goals_html, markdown, plain_code,
};

impl Renderer<'_> {
    pub(super) fn fence(&mut self, info: &str, text: &str, range: Range<usize>) {
        let (word, rest) = info.split_once(' ').unwrap_or((info, ""));
        let (rest, byte) = (rest.trim(), range.start);
        let script = || Script {
            text: text.to_owned(),
            file: self.file.to_owned(),
            first_line: self.first_line + line_at(self.prose, byte),
        };
        match word {
            "goals" => self.goals(rest, text, byte),
            "predict" => self.predict(rest, text, byte),
            "check" => self.check(rest, text, byte),
            "remember" => self.remember(text, byte),
            "widget" => self.widget(rest, text, byte),
            "assert" => {
                let script = script();
                self.rendered.blocks.push(Block::Claim(script));
                let claim = rest.trim_matches('"');
                if !claim.is_empty() {
                    self.takes_words(claim);
                    let line = self.first_line + line_at(self.prose, byte) - 1;
                    let claim = self.inner_line(claim, line);
                    self.html(format!("<p class=\"claim\">{claim}</p>\n"));
                }
            }
            "lab" => {
                let (transcript, continued) = (script(), rest == "continued");
                if !(rest.is_empty() || continued) {
                    self.error(byte, "after `lab` there may only stand `continued`");
                }
                if continued && !self.placed.listings {
                    self.error(byte, "there is no `lab` block before it to continue");
                }
                self.placed.listings = true;
                self.takes(Reading { listed: words(text), ..Reading::default() });
                self.html(example_html(text, continued));
                self.rendered.blocks.push(Block::Listing { transcript, continued });
            }
            _ => self.code(info, text, byte),
        }
    }

    /// Renders code that is shown but not run.
    fn code(&mut self, info: &str, text: &str, byte: usize) {
        let Some(language) = Language::find(info) else {
            if info.is_empty() {
                return self.error(byte, "say what this block is, such as ```text for plain text");
            }
            let message = format!(
                "no such block: {info}; there are goals, predict ID, check ID, remember, assert, lab, widget NAME \
                 and for code {}",
                names()
            );
            return self.error(byte, message);
        };
        self.takes(Reading { listed: words(text), ..Reading::default() });
        let code = language.highlight(text).unwrap_or_else(|| plain_code(text));
        self.html(code_html(&code, language.name));
    }

    /// Reports text in a block that has none. Often the fence below the block is missing, and the
    /// block ends with the next one.
    fn must_be_empty(&mut self, word: &str, text: &str, byte: usize) {
        if !text.trim().is_empty() {
            let message = format!(
                "a `{word}` block must be empty, because its text is in lesson.toml: put the closing \
                 ``` on the next line"
            );
            self.error(byte, message);
        }
    }

    /// Renders a box with the goals whose IDs are given, or with all that have no place yet.
    fn goals(&mut self, ids: &str, text: &str, byte: usize) {
        self.in_sight(byte);
        self.must_be_empty("goals", text, byte);
        let data = &self.lesson.data;
        let ids: Vec<&str> = ids.split_whitespace().collect();
        for id in &ids {
            if !data.goals.iter().any(|goal| goal.id == *id) {
                self.error(byte, format!("lesson.toml has no goal `{id}`"));
            } else if self.placed.goals.contains(*id) {
                self.error(byte, format!("the goal {id} is placed once"));
            }
        }
        let placed = &mut self.placed.goals;
        let is_wanted = |goal: &&GoalData| match ids.as_slice() {
            [] => !placed.contains(&goal.id),
            ids => ids.contains(&goal.id.as_str()),
        };
        let goals: Vec<&GoalData> = data.goals.iter().filter(is_wanted).collect();
        placed.extend(goals.iter().map(|goal| goal.id.clone()));
        if goals.is_empty() && ids.is_empty() {
            self.error(byte, "the goals are placed once");
        }
        if let Some(byte) = self.placed.early_question.take() {
            self.error(byte, "a check of what was understood comes after the goals");
        }
        let is_last = self.placed.goals.len() == data.goals.len();
        self.heading = HeadingLevel::H2;
        self.html(goals_html(self.lesson, &goals, is_last));
    }

    fn predict(&mut self, id: &str, text: &str, byte: usize) {
        self.in_sight(byte);
        self.must_be_empty("predict", text, byte);
        let (predictions, _) = choices(self.lesson);
        let Some(prediction) = predictions.iter().find(|one| one.id == id) else {
            return self.error(byte, format!("lesson.toml has no prediction `{id}`"));
        };
        if !self.placed.predictions.insert(id.to_owned()) {
            self.error(byte, "a prediction is placed once");
        }
        self.html(choice_html("predict", &t!("prose-predict"), prediction));
        self.spoiler = Spoiler::Due(id.to_owned());
    }

    fn check(&mut self, id: &str, text: &str, byte: usize) {
        self.in_sight(byte);
        self.must_be_empty("check", text, byte);
        if self.placed.goals.len() < self.lesson.data.goals.len() {
            self.placed.early_question.get_or_insert(byte);
        }
        let (_, questions) = choices(self.lesson);
        let Some(question) = questions.iter().find(|one| one.id == id) else {
            return self.error(byte, format!("lesson.toml has no question `{id}`"));
        };
        if !self.placed.questions.insert(id.to_owned()) {
            self.error(byte, "a question is placed once");
        }
        self.html(choice_html("predict check", &t!("prose-check"), question));
    }

    /// Renders a widget. Its block contains the text to show without it.
    fn widget(&mut self, name: &str, text: &str, byte: usize) {
        let Some(title) = interactive::title(name) else {
            let names = interactive::names();
            return self.error(byte, format!("no such widget: {name}; there are {names}"));
        };
        if !self.placed.widgets.insert(name.to_owned()) {
            self.error(byte, "a widget is placed once");
        }
        if text.trim().is_empty() {
            self.error(
                byte,
                "a `widget` block holds what is read without it: a sentence or a table",
            );
        }
        let first_line = self.first_line + line_at(self.prose, byte);
        let plain = self.inner(text, first_line);
        self.takes(Reading { widgets: 1, ..Reading::default() });
        self.html(interactive::widget_html(name, &title, &plain));
    }

    /// Renders Markdown inside a block.
    fn inner(&mut self, text: &str, first_line: usize) -> String {
        let text = escape_dollars(text);
        let mut inner = Renderer::new(&text, self.file, first_line, self.lesson, self.names);
        inner.anchors.clone_from(&self.anchors);
        inner.walk();
        if !inner.notes.is_empty() {
            inner.slip(0, "fenced blocks can't have footnotes");
        }
        let mut out = String::new();
        html::push_html(&mut out, inner.out.into_iter());
        self.rendered.errors.append(&mut inner.rendered.errors);
        self.rendered.slips.append(&mut inner.rendered.slips);
        self.rendered.files.append(&mut inner.rendered.files);
        out
    }

    /// Renders one line of Markdown without a paragraph around it.
    pub(super) fn inner_line(&mut self, text: &str, line: usize) -> String {
        let html = self.inner(text, line);
        let html = html.trim_end();
        let line = html.strip_prefix("<p>").and_then(|html| html.strip_suffix("</p>"));
        line.unwrap_or(html).to_owned()
    }

    fn remember(&mut self, text: &str, byte: usize) {
        self.in_sight(byte);
        if std::mem::replace(&mut self.placed.remember, true) {
            self.error(byte, "what to remember is said once");
        }
        let items = Parser::new_ext(text, markdown())
            .filter(|event| matches!(event, Event::Start(Tag::Item)))
            .count();
        if items != 3 {
            self.advise(byte, format!("readers remember three lines best; this list has {items}"));
        }
        let first_line = self.first_line + line_at(self.prose, byte);
        let list = self.inner(text, first_line);
        self.takes_words(text);
        self.heading = HeadingLevel::H2;
        let heading = escape(&t!("prose-remember"));
        self.html(format!("<aside class=\"remember\"><h2>{heading}</h2>\n{list}</aside>\n"));
    }

    /// Checks that the text has all required parts, and everything that the manifest mentions.
    pub(super) fn check_placed(&mut self) {
        if self.placed.goals.is_empty() {
            self.error(0, "the goals are placed nowhere: a fenced block `goals` says where");
        } else if let Some(goal) =
            self.lesson.data.goals.iter().find(|goal| !self.placed.goals.contains(&goal.id))
        {
            let id = &goal.id;
            self.error(0, format!("the goal {id} is placed nowhere: write a block `goals {id}`"));
        }
        if !self.placed.remember {
            self.advise(0, "a summary helps readers: end with three lines in a block `remember`");
        }
        let (predictions, questions) = choices(self.lesson);
        for prediction in predictions {
            if !self.placed.predictions.contains(&prediction.id) {
                let id = &prediction.id;
                let message =
                    format!("the prediction {id} is placed nowhere: write a block `predict {id}`");
                self.error(0, message);
            }
        }
        for question in questions {
            if !self.placed.questions.contains(&question.id) {
                let id = &question.id;
                let message =
                    format!("the question {id} is placed nowhere: write a block `check {id}`");
                self.error(0, message);
            }
        }
    }
}

/// A lesson's predictions, and the questions of its final check.
fn choices(lesson: &Lesson) -> (&[PredictionData], &[PredictionData]) {
    lesson.data.predictions.split_at(lesson.predicted)
}
