//! The cluster that a page begins with, rendered to HTML when the site is built.
//!
//! It is there at the first paint, and without scripts. The lab replaces it when it starts.

use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::sync::mpsc;

use catalogue::{Catalogue, t};
use lab_core::explain::view::StageView;
use lab_core::lesson::LessonData;
use lab_core::session::{Opening, Session};
use yew::platform::Runtime;
use yew::prelude::*;

use crate::ClusterPicture;
use crate::geometry::Size;
use crate::status;
use crate::still::still;
use crate::story::{self, Story};

/// Window classes of `static/css/first-picture.css`, each with its usual stage size.
const WINDOWS: [(&str, Size); 3] = [
    ("phone", Size { width: 375.0, height: 236.0 }),
    ("tablet", Size { width: 820.0, height: 355.0 }),
    ("desktop", Size { width: 880.0, height: 433.0 }),
];

/// Attributes that only the live picture needs, for keyboards, screen readers and scripts.
const LIVE_ATTRIBUTES: [&str; 6] =
    ["id", "role", "tabindex", "aria-label", "aria-haspopup", "aria-expanded"];

#[derive(Properties, PartialEq)]
struct PictureProps {
    view: Rc<StageView>,
}

#[component]
fn Picture(props: &PictureProps) -> Html {
    html! {
        for (window, size) in WINDOWS {
            <div data-window={window}>
                <ClusterPicture view={&props.view} {size}>
                    { still(&props.view, size) }
                </ClusterPicture>
            </div>
        }
    }
}

#[component]
fn Diagnosis(props: &PictureProps) -> Html {
    status::diagnosis(&props.view, "")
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
}

/// Size of [`share_picture`].
const SHARED: Size = Size { width: 800.0, height: 630.0 };

#[component]
fn Shared(props: &PictureProps) -> Html {
    let view = &props.view;
    html! { <ClusterPicture {view} size={SHARED}>{ still(view, SHARED) }</ClusterPicture> }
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
    Ok(without_live_attributes(&render::<Shared>(session.stage())))
}

/// Like [`share_picture`], for an embedded lab with these options. Also returns the diagnosis.
///
/// # Errors
/// The script cannot be run; the text says why.
pub fn embedded_picture(nodes: u8, seed: u64, script: &str) -> Result<(String, String), String> {
    // Parse the script by itself first, so that an error has the right line number.
    Session::parse(script).map_err(|error| error.to_string())?;
    let setup = format!("{}\n{script}", Opening::sandbox().setup);
    let session = Session::new(Opening { nodes, seed, setup, ..Opening::sandbox() });
    let view = session.map_err(|error| error.message)?.stage();
    let sentence = view.diagnosis.to_string();
    Ok((without_live_attributes(&render::<Shared>(view)), sentence))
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
    let view = session.stage();
    let label = escape(&view.diagnosis.to_string());
    let loading = escape(&t!("picture-loading"));
    let blocked = escape(&t!("first-picture-blocked"));
    let diagnosis = without_live_attributes(&render::<Diagnosis>(view.clone()));
    let picture = without_live_attributes(&render::<Picture>(view.clone()));
    let story = match of {
        PictureOf::Home => without_live_attributes(&render::<Beginning>(view)),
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
fn render<Component>(view: StageView) -> String
where
    Component: BaseComponent<Properties = PictureProps>,
{
    let (sender, receiver) = mpsc::channel();
    let catalogue = Catalogue::current();
    Runtime::default().spawn_pinned(move || async move {
        let props = PictureProps { view: Rc::new(view) };
        let renderer = yew::LocalServerRenderer::<Component>::with_props(props);
        let mut rendering = pin!(renderer.hydratable(false).render());
        let html = poll_fn(|context| catalogue.with(|| rendering.as_mut().poll(context))).await;
        // The receiver waits below.
        let _ = sender.send(html);
    });
    receiver.recv().expect("rendering does not panic")
}

/// Removes [`LIVE_ATTRIBUTES`] from HTML that has quotation marks only around attribute values.
fn without_live_attributes(html: &str) -> String {
    let mut html = html.to_owned();
    for name in LIVE_ATTRIBUTES {
        let start = format!(" {name}=\"");
        let mut pieces = html.split(&start);
        let mut kept = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            kept += piece.split_once('"').map_or("", |(_value, rest)| rest);
        }
        html = kept;
    }
    html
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
