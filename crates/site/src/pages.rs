//! The pages of a site, and how each becomes HTML.

use anyhow::{Context, Result, anyhow};
use catalogue::t;
use lessons::{Course, Lesson, home_list_html, logo_type};
use minijinja::{Value, context};
use picture::PictureOf;

use super::preview::Painter;
use super::publisher::Publisher;
use super::template::{
    awaiting_lesson, embedded, markup, postpone_scripts, render, without_program,
};
use super::{Content, fingerprint, glossary, look, releases};

/// Pages that are not lessons.
const HOME: &str = "index";
const SANDBOX: &str = "sandbox";
const EMBED: &str = "embed";
const GLOSSARY: &str = "glossary";
const RELEASES: &str = "etcd-releases";
const RECORD: &str = "record";
const OPEN: &str = "open-lesson";

const HOME_TEXT: &str = include_str!("../text/home.html");
const SANDBOX_TEXT: &str = include_str!("../text/sandbox.html");
const RECORD_TEXT: &str = include_str!("../text/record.html");
const OPEN_TEXT: &str = include_str!("../text/open-lesson.html");
const EMBED_TEXT: &str = include_str!("../text/embed.html");

/// The content of one page.
pub(crate) struct Page {
    /// The file's name without `.html`.
    pub(crate) name: String,
    view: View,
    /// The document's title.
    title: String,
    /// One sentence for search engines and previews.
    description: String,
    /// The text, as HTML.
    main: String,
    /// Path of the text's source file, relative to the course's folder.
    source: Option<String>,
}

/// The kind of lab beside a page's text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum View {
    Home,
    Sandbox,
    Embed,
    Lesson,
    /// No lab: the page has only text.
    Text,
}

impl View {
    fn name(self) -> &'static str {
        match self {
            View::Home => "home",
            View::Sandbox => "sandbox",
            View::Embed => "embed",
            View::Lesson => "lesson",
            View::Text => "glossary",
        }
    }
}

/// Makes the pages of a course.
pub(crate) struct Pages<'a> {
    pub(crate) template: &'a str,
    /// HTML that loads the catalogue.
    pub(crate) words: &'a str,
    pub(crate) content: &'a Content,
    pub(crate) publisher: &'a Publisher,
}

impl Pages<'_> {
    fn course(&self) -> &Course {
        &self.content.course
    }

    /// The content of all pages.
    ///
    /// # Errors
    /// A template is invalid.
    pub(crate) fn all(&self) -> Result<Vec<Page>> {
        let lessons = &self.content.lessons;
        let course = &self.course().title;
        let page = |name: &str, heading: String, description: String, main: String| Page {
            name: name.to_owned(),
            view: View::Text,
            title: t!("site-title", page = heading, course),
            description,
            main,
            source: None,
        };
        let text =
            |template| render(template, context! { lessons => markup(home_list_html(lessons)) });
        let sandbox =
            page(SANDBOX, t!("site-sandbox"), t!("site-sandbox-description"), text(SANDBOX_TEXT)?);
        let embed = page(EMBED, String::new(), t!("site-embed-description"), text(EMBED_TEXT)?);
        let terms = glossary::article(self.content)?;
        let terms = page(GLOSSARY, t!("site-glossary"), t!("site-glossary-description"), terms);
        let mut pages = vec![
            self.home()?,
            Page { view: View::Sandbox, ..sandbox },
            Page { view: View::Embed, title: course.clone(), ..embed },
            Page { source: self.source("glossary.toml"), ..terms },
            page(RECORD, t!("prose-record"), t!("site-record-description"), text(RECORD_TEXT)?),
            page(OPEN, t!("open-lesson-title"), t!("open-lesson-description"), text(OPEN_TEXT)?),
            page(
                RELEASES,
                t!("site-releases"),
                t!("site-releases-description"),
                releases::article()?,
            ),
        ];
        pages.extend(lessons.iter().map(|lesson| self.lesson(lesson)));
        Ok(pages)
    }

    /// The name of an optional file, if the course has that file.
    fn source(&self, name: &str) -> Option<String> {
        self.content.folder.join(name).exists().then(|| name.to_owned())
    }

    fn home(&self) -> Result<Page> {
        let course = self.course();
        let lessons = &self.content.lessons;
        let about = look::about(course);
        let first = &lessons.first().context("there is no lesson")?.data;
        let values = context! {
            headline => course.headline.as_deref().unwrap_or(&course.title),
            about => about.as_str(),
            first_id => first.id.as_str(),
            first_title => first.title.as_str(),
            first_minutes => first.minutes,
            lessons => markup(home_list_html(lessons)),
        };
        Ok(Page {
            name: HOME.to_owned(),
            view: View::Home,
            title: match &course.headline {
                Some(headline) => t!("site-home-title", course = course.title, headline),
                None => course.title.clone(),
            },
            description: about,
            main: render(HOME_TEXT, values)?,
            source: self.source("course.toml"),
        })
    }

    fn lesson(&self, lesson: &Lesson) -> Page {
        Page {
            name: lesson.data.id.clone(),
            view: View::Lesson,
            title: t!("site-title", page = lesson.data.title, course = self.course().title),
            // A summary can have code between backticks, but a description is plain text.
            description: lesson.data.summary.replace('`', ""),
            main: lesson.article_html(),
            source: Some(format!("{}/en.md", lesson.folder)),
        }
    }

    /// Renders the whole page.
    ///
    /// # Errors
    /// Its lesson's set-up cannot be run, or the template is invalid.
    pub(crate) fn html(&self, page: &Page) -> Result<String> {
        let html = self.render(page).with_context(|| format!("{}.html", page.name))?;
        match page.view {
            View::Embed => embedded(&html),
            View::Text if page.name == OPEN => awaiting_lesson(&html),
            View::Text => without_program(&html),
            View::Home | View::Sandbox | View::Lesson => postpone_scripts(&html),
        }
    }

    /// Renders the template from `index.html`.
    fn render(&self, page: &Page) -> Result<String> {
        let (course, publisher, lessons) = (self.course(), self.publisher, &self.content.lessons);
        let lesson = self.lesson_of(page);
        let picture = picture::first_picture(self.picture(page));
        let picture = picture.map_err(|error| anyhow!("its first picture: {error}"))?;
        let logo = look::logo(course);
        // Both name their files after the files' content, so this identifies the build.
        let build = fingerprint([self.template, self.words].concat().as_bytes()) >> 40;
        let values = context! {
            course => course.title.as_str(),
            storage => course.storage.as_ref().map_or("", |name| name.get_ref().as_str()),
            logo_type => logo.as_deref().and_then(logo_type),
            logo,
            lessons => lessons.iter().map(lesson_link).collect::<Value>(),
            count => lessons.len(),
            examples => markup(self.content.examples.menu_html()),
            url => publisher.url.as_deref(),
            edit_url => publisher.edit_url.as_deref(),
            report_url => publisher.report_url.as_deref(),
            release => format!("{}-{build:06x}", env!("CARGO_PKG_VERSION")),
            words => markup(self.words),
            name => page.name.as_str(),
            view => page.view.name(),
            has_lab => page.view != View::Text || page.name == OPEN,
            awaits_lesson => page.name == OPEN,
            title => page.title.as_str(),
            description => page.description.as_str(),
            source => page.source.as_ref().map(|path| format!("{}{path}", publisher.source_folder)),
            main => markup(&page.main),
            picture => markup(picture),
            number => lesson.map(|lesson| lesson.data.number),
            foot => markup(lesson.map(Lesson::foot_html).unwrap_or_default()),
            data => markup(lesson.map_or("null".to_owned(), Lesson::data_json)),
        };
        render(self.template, values)
    }

    fn lesson_of(&self, page: &Page) -> Option<&Lesson> {
        self.content.lessons.iter().find(|lesson| lesson.data.id == page.name)
    }

    fn picture(&self, page: &Page) -> PictureOf {
        match self.lesson_of(page) {
            Some(lesson) => PictureOf::Lesson(Box::new(lesson.data.clone())),
            None if page.view == View::Home => PictureOf::Home,
            None => PictureOf::Sandbox,
        }
    }

    /// The picture of a page for shared links. Pages without one use that of the home page.
    ///
    /// # Errors
    /// Its lines cannot be run.
    pub(crate) fn preview(&self, page: &Page, painter: &Painter) -> Result<Option<Vec<u8>>> {
        let course = &self.course().title;
        let (lines, label, title) = match self.lesson_of(page) {
            Some(lesson) => {
                let data = &lesson.data;
                let count = self.content.lessons.len();
                let label = t!("site-preview-label", course, number = data.number, count);
                (lesson.picture.text.as_str(), label, data.title.clone())
            }
            None if page.view == View::Home => {
                (TWO_LEADERS, course.clone(), t!("site-preview-home"))
            }
            None => return Ok(None),
        };
        let stage = picture::share_picture(self.picture(page), lines);
        let stage = stage.map_err(|error| anyhow!("the picture of {}: {error}", page.name))?;
        painter.draw(&label, &title, &t!("site-preview-text"), &stage).map(Some)
    }
}

/// A lesson's `id` and `title`, for a link in a template.
pub(crate) fn lesson_link(lesson: &Lesson) -> Value {
    context! { id => lesson.data.id.as_str(), title => lesson.data.title.as_str() }
}

/// Script for the home page's preview picture.
const TWO_LEADERS: &str = "until leader
transfer n2
until leader is n2
advance 300ms
partition n1 n2 | n3 n4 n5
until leaders = 2
advance 400ms
etcdctl --endpoints=n2 put name joe &
advance 28ms";

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    /// Renders pages of Raft Lab's own course from `index.html`.
    fn rendered<const N: usize>(publisher: &Publisher, names: [&str; N]) -> [String; N] {
        let content = Content::read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons"));
        let template = include_str!("../../../index.html");
        let pages = Pages { template, words: "", content: &content.unwrap(), publisher };
        let all = pages.all().unwrap();
        names.map(|name| pages.render(all.iter().find(|page| page.name == name).unwrap()).unwrap())
    }

    #[track_caller]
    fn check(html: &str, present: &[&str], absent: &[&str]) {
        for piece in present {
            assert!(html.contains(piece), "{piece}\nis not in\n{html}");
        }
        for piece in absent {
            assert!(!html.contains(piece), "{piece}\nis in\n{html}");
        }
    }

    #[test]
    fn each_kind_of_page_has_only_its_own_parts() {
        let names = ["elections", GLOSSARY, EMBED, OPEN, SANDBOX];
        let [lesson, glossary, embed, open, sandbox] = rendered(&Publisher::default(), names);
        let source = "<span>Source of this page: <code>04-elections/en.md</code></span>";
        check(
            &lesson,
            &["Lesson 4 of ", "elections.html\" aria-current=", "data-kept=\"elections\"", source],
            &["og:image", "og:url", "canonical", "data-report"],
        );
        check(&glossary, &["<span class=\"used\">In <a "], &["id=\"lab\"", "#lab", "share-host"]);
        check(&embed, &["id=\"way-out\""], &["<header", "class=\"skip\"", "<footer"]);
        check(&open, &["\"The lab\" hidden>", "\"#lab\" hidden>", "<code>en.md</code>"], &[]);
        check(&sandbox, &["Try this", "<a href=\"index.html\">lessons</a>"], &["<footer"]);
    }

    #[test]
    fn pages_link_to_the_publishers_addresses() {
        let lookup = |name: &str| match name {
            "RAFT_LAB_URL" => Some("https://example.org/lab".to_owned()),
            "RAFT_LAB_EDIT_URL" => Some("https://example.org/edit/".to_owned()),
            _ => Some("mailto:me@example.org".to_owned()),
        };
        let publisher = Publisher::read(lookup, &Course::default()).unwrap();
        let [home, lesson] =
            rendered(&publisher.with_source_folder("lessons/"), [HOME, "elections"]);
        check(&home, &["rel=\"canonical\" href=\"https://example.org/lab/\""], &[]);
        let links = [
            "rel=\"canonical\" href=\"https://example.org/lab/elections.html\"",
            "og:image\" content=\"https://example.org/lab/icons/elections.png\"",
            "href=\"https://example.org/edit/lessons/04-elections/en.md\"",
            "<a href=\"mailto:me@example.org\" data-report=\"",
        ];
        check(&lesson, &links, &[]);
    }
}
