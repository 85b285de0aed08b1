//! The kind of page that is open, and the start of its session.

pub(crate) mod embed;
pub(crate) mod frame_text;

mod lesson;
pub(crate) mod notice;
pub(crate) mod share;

use std::cell::RefCell;
use std::rc::Rc;

use lab_core::lesson::LessonData;
use lab_core::link::{LinkError, Shared};
use lab_core::session::{Opening, Session, Setup};
use script::ScriptError;

use crate::app::autosave::Playback;
use crate::page::embed::EmbedOptions;
use crate::page::notice::Notice;
use crate::platform::json::Json;
use crate::platform::{dom, host, prose};

/// The kind of page, as the HTML file states it.
#[derive(Clone, Debug)]
pub(crate) enum Scene {
    /// The front page.
    Home,
    /// The lab alone.
    Sandbox,
    /// A lesson.
    Lesson(Lesson),
    /// The lab embedded in another page.
    Embed(Rc<EmbedOptions>),
}

/// A lesson, cheap to clone. It is compared by pointer.
#[derive(Clone, Debug)]
pub(crate) struct Lesson(Rc<LessonData>);

impl PartialEq for Lesson {
    fn eq(&self, other: &Lesson) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl std::ops::Deref for Lesson {
    type Target = LessonData;

    fn deref(&self) -> &LessonData {
        &self.0
    }
}

impl Scene {
    /// Reads it from the page.
    pub(crate) fn read() -> Scene {
        let lesson = || lesson::read(&Json::parse(prose::text("lesson")?.trim())?);
        match prose::page_kind().as_deref() {
            Some("sandbox") => Scene::Sandbox,
            Some("embed") => Scene::Embed(Rc::new(EmbedOptions::read())),
            Some("lesson") => lesson().map_or(Scene::Home, Scene::Lesson),
            Some(_) | None => Scene::Home,
        }
    }

    /// The name under which its session is saved.
    pub(crate) fn id(&self) -> &str {
        match self {
            Scene::Home => "home",
            Scene::Sandbox => "sandbox",
            Scene::Lesson(lesson) => &lesson.id,
            Scene::Embed(options) => &options.page,
        }
    }

    /// The lesson, on the page of one.
    pub(crate) fn lesson(&self) -> Option<&Lesson> {
        match self {
            Scene::Lesson(lesson) => Some(lesson),
            Scene::Home | Scene::Sandbox | Scene::Embed(_) => None,
        }
    }

    /// The options of an embedded lab.
    pub(crate) fn embed_options(&self) -> Option<&EmbedOptions> {
        if let Scene::Embed(options) = self { Some(options) } else { None }
    }

    pub(crate) fn opening(&self) -> Opening {
        match self {
            Scene::Lesson(lesson) => lesson.opening(),
            Scene::Embed(options) => options.opening(Scene::Sandbox.opening()),
            Scene::Home => picture::story::opening(),
            Scene::Sandbox => Opening::sandbox(),
        }
    }

    /// The start of the session, or that of a goal with a cluster of its own.
    fn opening_of(&self, case: Option<&str>) -> Opening {
        let own = self.lesson().zip(case).and_then(|(lesson, name)| {
            let (goal, draw) = lesson.case(name)?;
            Some(draw.opening(lesson, goal))
        });
        own.unwrap_or_else(|| self.opening())
    }

    /// Opens the saved session, or a new one, and passes it on. A set-up runs in several tasks.
    pub(crate) fn open(&self, then: impl FnOnce(Result<Opened, NoSession>) + 'static) {
        let options = self.embed_options();
        let link = linked_session().or_else(|| options?.saved_session());
        let mut notice = None;
        if let Some(saved) = host::saved_session(self.id()) {
            let playback = Playback::parse(&saved);
            match Session::reopen_readable(&self.opening_of(playback.case.as_deref()), &saved) {
                Ok((session, left_out)) => {
                    if !left_out.is_empty() {
                        host::set_session_aside(self.id());
                        notice = Some(Notice::left_out(&left_out));
                    }
                    // The clock runs again if it ran when the reader left.
                    let (paused, case) = (!playback.running, playback.case.clone());
                    let saved = Some(playback);
                    return then(Ok(Opened { session, paused, case, saved, notice, link }));
                }
                Err(error) => {
                    host::set_session_aside(self.id());
                    notice = Some(Notice::damaged(&error.to_string()));
                }
            }
        }
        // Errors in the address's script count lines from its own start.
        let before = options.map_or(0, |_| Opening::sandbox().setup.lines().count() as u32);
        let explain = move |mut error: ScriptError| {
            error.line = error.line.saturating_sub(before);
            NoSession::Invalid(error.to_string())
        };
        let paused = options.is_some_and(|options| options.paused)
            || self.lesson().is_some_and(|lesson| lesson.scored);
        match Setup::new(self.opening()) {
            Ok(setup) => {
                let finish = move |setup: Setup| {
                    let session = setup.finish().map_err(explain);
                    let open =
                        |session| Opened { session, paused, case: None, saved: None, notice, link };
                    then(session.map(open));
                };
                dom::in_short_tasks(setup, Setup::step, finish);
            }
            Err(error) => then(Err(explain(error))),
        }
    }
}

/// The session in the address's link, or the reason why it cannot be opened.
fn linked_session() -> Option<Result<Shared, LinkError>> {
    let (fragment, text) = (host::link_fragment()?, host::link_text());
    let text = lab_core::link::check(&fragment).and_then(|()| text.ok_or(LinkError::Damaged));
    Some(text.and_then(Shared::parse))
}

/// The reason why the lab has no session.
pub(crate) enum NoSession {
    /// The set-up failed with this script error.
    Invalid(String),
    /// The session was dropped, because the page is reloading.
    Closed,
}

/// An opened session.
pub(crate) struct Opened {
    pub(crate) session: Session,
    /// Whether the clock starts paused.
    pub(crate) paused: bool,
    /// The goal whose own cluster it is.
    pub(crate) case: Option<String>,
    /// How it was played when it was saved, if it comes from the browser's storage.
    pub(crate) saved: Option<Playback>,
    /// What became of a saved session that could not be opened as it was.
    pub(crate) notice: Option<Notice>,
    /// A session from a link, to be opened instead.
    pub(crate) link: Option<Result<Shared, LinkError>>,
}

/// Passes the opened session, or the reason why there is none, to the one component that owns it.
#[derive(Clone)]
pub(crate) struct Handover(Rc<RefCell<Option<Result<Opened, NoSession>>>>);

impl Handover {
    /// Holds the session until it is taken.
    pub(crate) fn new(opened: Result<Opened, NoSession>) -> Handover {
        Handover(Rc::new(RefCell::new(Some(opened))))
    }

    /// Takes the session. That works once.
    pub(crate) fn take(&self) -> Result<Opened, NoSession> {
        self.0.take().unwrap_or(Err(NoSession::Closed))
    }
}

impl PartialEq for Handover {
    fn eq(&self, other: &Handover) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}
