//! The cluster that a page begins with, rendered to HTML when the site is built.
//!
//! It is there at the first paint, and without scripts. The lab replaces it when it starts.

use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::sync::mpsc;

use catalogue::{Catalogue, t};
use lab_core::explain::subjects::{Subject, View};
use lab_core::explain::view::StageView;
use lab_core::lesson::LessonData;
use lab_core::session::{Opening, Session};
use yew::platform::Runtime;
use yew::prelude::*;

use crate::geometry::Size;
use crate::still::still;
use crate::story::{self, Story};
use crate::{ClusterPicture, Drawing, draw, status};

/// Window classes of `static/css/first-picture.css`, each with its usual stage size.
const WINDOWS: [(&str, Size); 3] = [
    ("phone", Size { width: 390.0, height: 208.0 }),
    ("tablet", Size { width: 820.0, height: 370.0 }),
    ("desktop", Size { width: 888.0, height: 350.0 }),
];

/// Attributes that only the live picture needs, for keyboards, screen readers and scripts.
const LIVE_ATTRIBUTES: [&str; 6] =
    ["id", "role", "tabindex", "aria-label", "aria-haspopup", "aria-expanded"];

#[derive(Properties)]
struct PictureProps {
    view: Rc<StageView>,
    subject: Rc<Subject>,
}

/// Two of them are never compared: each is rendered once.
impl PartialEq for PictureProps {
    fn eq(&self, _: &PictureProps) -> bool {
        false
    }
}

impl PictureProps {
    fn drawing(&self, size: Size) -> Drawing {
        draw(&self.view, &self.subject, size)
    }

    fn picture(&self, size: Size) -> Html {
        let (view, drawing) = (&self.view, Rc::new(self.drawing(size)));
        let still = still(view, &drawing.layout);
        html! { <ClusterPicture {view} {drawing}>{ still }</ClusterPicture> }
    }
}

#[component]
fn Picture(props: &PictureProps) -> Html {
    html! {
        for (window, size) in WINDOWS {
            <div data-window={window}>{ props.picture(size) }</div>
        }
    }
}

#[component]
fn Diagnosis(props: &PictureProps) -> Html {
    status::diagnosis(&props.drawing(SHARED).caption, "")
}

/// The page that a first picture is for.
#[derive(Debug)]
pub enum PictureOf {
    /// The home page, with the beginning of its story.
    Home,
    /// A page with the usual cluster.
    Sandbox,
    /// A lesson.
    Lesson(Box<LessonData>),
}

impl PictureOf {
    fn opening(&self) -> Opening {
        match self {
            PictureOf::Home => story::opening(),
            PictureOf::Sandbox => Opening::sandbox(),
            PictureOf::Lesson(lesson) => lesson.opening(),
        }
    }

    /// The view that the page begins with.
    fn view(&self) -> View {
        match self {
            PictureOf::Home | PictureOf::Sandbox => View::Cluster,
            PictureOf::Lesson(lesson) => {
                lesson.view_for(lesson.goals.iter().find(|goal| goal.start.is_empty()))
            }
        }
    }
}

/// Size of [`share_picture`].
const SHARED: Size = Size { width: 800.0, height: 630.0 };

#[component]
fn Shared(props: &PictureProps) -> Html {
    props.picture(SHARED)
}

/// Renders the cluster of a page after some more lines, as SVG elements for a picture to share. It
/// needs a style sheet.
///
/// # Errors
/// The lines cannot be run; the text says why.
pub fn share_picture(of: PictureOf, lines: &str) -> Result<String, String> {
    let mut opening = of.opening();
    opening.setup = format!("{}\n{lines}", opening.setup);
    let session = Session::new(opening).map_err(|error| error.to_string())?;
    Ok(without_live_attributes(&render::<Shared>(&session, of.view())))
}

/// Like [`share_picture`], for an embedded lab with these options. Also returns its caption.
///
/// # Errors
/// The script cannot be run; the text says why.
pub fn embedded_picture(
    nodes: u8,
    seed: u64,
    script: &str,
    view: View,
) -> Result<(String, String), String> {
    // Parse the script by itself first, so that an error has the right line number.
    Session::parse(script).map_err(|error| error.to_string())?;
    let setup = format!("{}\n{script}", Opening::sandbox().setup);
    let session = Session::new(Opening { nodes, seed, setup, ..Opening::sandbox() });
    let session = session.map_err(|error| error.message)?;
    let caption = draw(&session.stage(), &session.views().subject(view), SHARED).caption;
    Ok((without_live_attributes(&render::<Shared>(&session, view)), caption.text))
}

#[component]
fn Beginning(props: &PictureProps) -> Html {
    html! { <Story beat={story::beat(&props.view, None)} playing=true /> }
}

/// Renders the cluster that a page begins with.
///
/// # Errors
/// The lesson's set-up cannot be run; the text says why.
pub fn first_picture(of: PictureOf) -> Result<String, String> {
    let session = Session::new(of.opening()).map_err(|error| error.to_string())?;
    let view = of.view();
    let Drawing { caption, description, .. } =
        draw(&session.stage(), &session.views().subject(view), SHARED);
    let label = escape(format!("{} {description}", caption.text).trim_end());
    let loading = escape(&t!("picture-loading"));
    let blocked = escape(&t!("first-picture-blocked"));
    let diagnosis = without_live_attributes(&render::<Diagnosis>(&session, view));
    let picture = without_live_attributes(&render::<Picture>(&session, view));
    let story = match of {
        PictureOf::Home => without_live_attributes(&render::<Beginning>(&session, view)),
        PictureOf::Sandbox | PictureOf::Lesson(_) => String::new(),
    };
    Ok(format!(
        "<div class=\"lab-card first-picture\">\
         <div class=\"lab-head\">{diagnosis}</div>\
         <div class=\"stage-wrap\"><div class=\"stage\" role=\"img\" aria-label=\"{label}\">{picture}</div></div>{story}\
         <p class=\"first-picture-time\" data-blocked=\"{blocked}\">{loading}</p></div><div class=\"lab-dock\"></div>"
    ))
}

#[allow(clippy::expect_used, reason = "runs when the site is built, not in the page")]
fn render<Component>(session: &Session, view: View) -> String
where
    Component: BaseComponent<Properties = PictureProps>,
{
    let (stage, subject) = (session.stage(), session.views().subject(view));
    let (sender, receiver) = mpsc::channel();
    let catalogue = Catalogue::current();
    Runtime::default().spawn_pinned(move || async move {
        let props = PictureProps { view: Rc::new(stage), subject: Rc::new(subject) };
        let renderer = yew::LocalServerRenderer::<Component>::with_props(props);
        let mut rendering = pin!(renderer.hydratable(false).render());
        let html = poll_fn(|context| catalogue.with(|| rendering.as_mut().poll(context))).await;
        // The receiver waits below.
        let _ = sender.send(html);
    });
    receiver.recv().expect("rendering does not panic")
}

/// Removes [`LIVE_ATTRIBUTES`] from the tags of rendered HTML. The text between them may have
/// anything that a reader has stored.
fn without_live_attributes(html: &str) -> String {
    let clean = |piece: &str| {
        let (tag, text) = piece.split_once('>').unwrap_or((piece, ""));
        let mut tag = tag.to_owned();
        for name in LIVE_ATTRIBUTES {
            let start = format!(" {name}=\"");
            if let Some((before, after)) = tag.split_once(&start) {
                tag = [before, after.split_once('"').map_or("", |(_value, rest)| rest)].concat();
            }
        }
        [tag.as_str(), if piece.contains('>') { ">" } else { "" }, text].concat()
    };
    html.split('<').map(clean).collect::<Vec<_>>().join("<")
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renders_the_cluster_of_a_new_session() {
        let html = first_picture(PictureOf::Sandbox).unwrap();
        for name in ["n1", "n2", "n3", "n4", "n5"] {
            assert_eq!(html.matches(&format!(">{name}</text>")).count(), WINDOWS.len(), "{html}");
        }
        assert!(html.contains("aria-label=\"n"), "the diagnosis names the leader: {html}");
        for absent in ["tabindex", " id=\"", "role=\"button\""] {
            assert!(!html.contains(absent), "{absent}: {html}");
        }
    }

    #[test]
    fn the_home_page_begins_before_the_first_election() {
        let html = first_picture(PictureOf::Home).unwrap();
        assert!(html.contains("No leader yet"), "{html}");
    }
}
