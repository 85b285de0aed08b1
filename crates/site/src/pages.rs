//! The pages of a site, and how each becomes HTML.

use anyhow::{Context, Result, anyhow};
use lessons::{Course, Lesson, home_list_html};
use picture::PictureOf;

use super::head::Publisher;
use super::preview::Painter;
use super::template::{alone, awaiting_lesson, fill, postpone_scripts, without_lab};
use super::{Content, escape, fingerprint, glossary, look, releases};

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

/// What stands in the place of prose in an embedded lab: a name for those who hear it, and a host for the way out.
const EMBED_MAIN: &str = "<h1 class=\"hidden-text\">Raft Lab</h1><div id=\"way-out\"></div>";
/// The sentence below the heading of a course that does not say what it is about.
const ABOUT: &str = "Lessons with a real Raft cluster beside the text. It runs in your browser.";

/// What differs from page to page.
pub(crate) struct Page {
    /// The file's name without `.html`.
    pub(crate) name: String,
    /// What the program shows beside it.
    view: View,
    /// The document's title.
    title: String,
    /// One sentence for search engines and previews.
    description: String,
    /// The prose.
    main: String,
    /// The file that the prose is written in, from the folder of the course, if there is any.
    source: Option<String>,
    /// The lesson's data, as JSON.
    data: String,
}

/// What the program shows beside a page's text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum View {
    Home,
    Sandbox,
    Embed,
    Lesson,
    /// Nothing: the page is text alone.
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
    pub(crate) content: &'a Content,
    pub(crate) publisher: &'a Publisher,
}

impl Pages<'_> {
    fn course(&self) -> &Course {
        &self.content.course
    }

    /// All pages, without what they share.
    ///
    /// # Errors
    /// A text has lost a mark.
    pub(crate) fn all(&self) -> Result<Vec<Page>> {
        let lessons = &self.content.lessons;
        let title = &self.course().title;
        let terms = glossary::article(&self.content.terms, lessons, &self.content.examples);
        let record = fill(RECORD_TEXT, "<!--record:lessons-->", &home_list_html(lessons))?;
        let text = |name: &str, heading: &str, description: &str, main: String| Page {
            name: name.to_owned(),
            view: View::Text,
            title: format!("{heading} · {title}"),
            description: description.to_owned(),
            main,
            source: None,
            data: "null".to_owned(),
        };
        let mut pages = vec![
            self.home()?,
            Page {
                view: View::Sandbox,
                ..text(
                    SANDBOX,
                    "Sandbox",
                    "One to seven Raft nodes with an etcd-like store, to be played with.",
                    SANDBOX_TEXT.to_owned(),
                )
            },
            Page {
                view: View::Embed,
                title: title.clone(),
                ..text(
                    EMBED,
                    "",
                    "A real Raft cluster, to be embedded in a page of yours.",
                    EMBED_MAIN.to_owned(),
                )
            },
            Page {
                source: self.source("glossary.toml"),
                ..text(
                    GLOSSARY,
                    "Glossary",
                    "The words of Raft and etcd in a sentence or two each: quorum, term, revision and the rest.",
                    terms,
                )
            },
            text(
                RECORD,
                "What you have done",
                "The lessons that you have done, on a page to print, and what to read next.",
                record,
            ),
            text(
                OPEN,
                "Open a lesson",
                "Open a lesson from a link or a file.",
                OPEN_TEXT.to_owned(),
            ),
            text(
                RELEASES,
                "Releases of etcd",
                "What differs between etcd 3.5, 3.6 and 3.7, and between a real etcd and the one in this lab.",
                releases::article()?,
            ),
        ];
        pages.extend(lessons.iter().map(|lesson| self.lesson(lesson)));
        Ok(pages)
    }

    /// The name of a file that a course may have, if it has it.
    fn source(&self, name: &str) -> Option<String> {
        self.content.folder.join(name).exists().then(|| name.to_owned())
    }

    fn home(&self) -> Result<Page> {
        let course = self.course();
        let lessons = &self.content.lessons;
        let headline = course.headline.as_ref().unwrap_or(&course.title);
        let about = course.about.as_deref().unwrap_or(ABOUT);
        let first = lessons.first().context("there is no lesson")?;
        let marks = [
            ("<!--course:headline-->", escape(headline)),
            ("<!--course:about-->", escape(about)),
            ("<!--home:first-->", first_lesson(first)),
            ("<!--home:lessons-->", home_list_html(lessons)),
        ];
        let fill_next = |html: String, (mark, text): &(&str, String)| fill(&html, mark, text);
        Ok(Page {
            name: HOME.to_owned(),
            view: View::Home,
            title: match &course.headline {
                Some(headline) => format!("{}: {headline}", course.title),
                None => course.title.clone(),
            },
            description: about.to_owned(),
            main: marks.iter().try_fold(HOME_TEXT.to_owned(), fill_next)?,
            source: self.source("course.toml"),
            data: "null".to_owned(),
        })
    }

    fn lesson(&self, lesson: &Lesson) -> Page {
        Page {
            name: lesson.data.id.clone(),
            view: View::Lesson,
            title: format!("{} · {}", lesson.data.title, self.course().title),
            // Texts of a lesson may hold code between backticks; a description is plain.
            description: lesson.data.summary.replace('`', ""),
            main: lesson.article_html(),
            source: Some(format!("{}/en.md", lesson.folder)),
            data: lesson.data_json(),
        }
    }

    /// The whole page.
    ///
    /// # Errors
    /// Its lesson's set-up cannot be run, or the template has lost a mark.
    pub(crate) fn html(&self, page: &Page) -> Result<String> {
        let html = self.filled(page).with_context(|| format!("{}.html", page.name))?;
        match page.view {
            View::Embed => alone(&html),
            View::Text if page.name == OPEN => awaiting_lesson(&html),
            View::Text => without_lab(&html),
            View::Home | View::Sandbox | View::Lesson => postpone_scripts(&html),
        }
    }

    /// The template with everything of this page.
    fn filled(&self, page: &Page) -> Result<String> {
        let (course, publisher) = (self.course(), self.publisher);
        let lesson = self.lesson_of(page);
        let picture = picture::first_picture(self.picture(page));
        let picture = picture.map_err(|error| anyhow!("its first picture: {error}"))?;
        let main = page.main.clone() + &self.end(page);
        let main = main + &lesson.map(Lesson::foot_html).unwrap_or_default();
        let has_picture = lesson.is_some() || page.view == View::Home;
        let head =
            publisher.head(&course.title, &page.name, has_picture, &page.title, &page.description);
        let storage = course.storage.as_ref().map(|name| name.get_ref().as_str());
        let marks = [
            ("data-course=\"\"", format!("data-course=\"{}\"", storage.unwrap_or_default())),
            ("data-view=\"home\"", format!("data-view=\"{}\"", page.view.name())),
            ("<!--lesson:title-->", escape(&page.title)),
            ("<!--lesson:description-->", escape(&page.description)),
            ("<!--head-->", head),
            ("<!--icons-->", look::icons(course)),
            ("<!--brand-->", look::brand(course)),
            ("<!--course-->", self.menu(page)),
            ("<!--lesson:data-->", page.data.clone()),
            ("<!--lesson:main-->", main),
            ("<!--first-picture-->", picture),
        ];
        marks
            .iter()
            .try_fold(self.template.to_owned(), |html, (mark, text)| fill(&html, mark, text))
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
                let label = format!("{course} · lesson {} of {count}", data.number);
                (lesson.picture.text.as_str(), label, data.title.as_str())
            }
            None if page.view == View::Home => {
                (TWO_LEADERS, course.clone(), "Two leaders. One of them is wrong.")
            }
            None => return Ok(None),
        };
        let stage = picture::share_picture(self.picture(page), lines);
        let stage = stage.map_err(|error| anyhow!("the picture of {}: {error}", page.name))?;
        let text = "Try it yourself: a real Raft cluster runs in this page.";
        painter.draw(&label, title, text, &stage).map(Some)
    }

    /// What stands below the prose of most pages: where to look things up, what is kept of the
    /// reader, the source and the release.
    fn end(&self, page: &Page) -> String {
        if matches!(page.view, View::Sandbox | View::Embed) {
            return String::new();
        }
        let glossary = match page.view {
            View::Text => "<a href=\"index.html\">All lessons</a>",
            _ => "<a href=\"glossary.html\">Glossary</a>",
        };
        let id = if page.view == View::Lesson { escape(&page.name) } else { String::new() };
        let source = page.source.as_ref().map(|path| self.publisher.source(path));
        // The template's names of files change with their content.
        let build = fingerprint(self.template.as_bytes()) >> 40;
        let release = self.publisher.release(&format!("{}-{build:06x}", env!("CARGO_PKG_VERSION")));
        format!(
            "<footer class=\"page-end\">\n<details class=\"kept\" data-kept=\"{id}\">\
             <summary>Your progress</summary>\
             <p>Kept in this browser and nowhere else.</p></details>\n\
             <p>{glossary} {}</p>\n<p>{release}</p>\n</footer>\n",
            source.unwrap_or_default()
        )
    }

    /// The menu of lessons, and the way to the sandbox. On a lesson's page it says which one is open.
    fn menu(&self, page: &Page) -> String {
        let lessons = &self.content.lessons;
        let name = self.lesson_of(page).map_or("Lessons".to_owned(), |here| {
            format!("Lesson {} of {}", here.data.number, lessons.len())
        });
        let links: String = lessons
            .iter()
            .map(|lesson| {
                let (id, title) = (escape(&lesson.data.id), escape(&lesson.data.title));
                let current =
                    if lesson.data.id == page.name { " aria-current=\"page\"" } else { "" };
                format!("<li data-lesson=\"{id}\"><a href=\"{id}.html\"{current}>{title}</a></li>")
            })
            .collect();
        let sandbox = match page.view {
            View::Sandbox => self.content.examples.menu_html(),
            _ => "<a class=\"button\" href=\"sandbox.html\">Sandbox</a>".to_owned(),
        };
        format!(
            "<details class=\"menu\"><summary class=\"button\">{name}</summary>\
             <ol class=\"menu-items\">{links}</ol></details>\n{sandbox}"
        )
    }
}

/// The way into the course, which leads to where one was once one was anywhere.
fn first_lesson(lesson: &Lesson) -> String {
    let (id, title) = (escape(&lesson.data.id), escape(&lesson.data.title));
    let minutes = lesson.data.minutes;
    format!(
        "<a class=\"resume\" href=\"{id}.html\" title=\"{title}\">Start lesson 1 ({minutes} min)</a>"
    )
}

/// Lines that lead to the picture of the home page.
const TWO_LEADERS: &str = "until leader
transfer n2
until leader is n2
advance 300ms
partition n1 n2 | n3 n4 n5
until leaders = 2
advance 400ms
etcdctl --endpoints=n2 put name joe &
advance 28ms";
