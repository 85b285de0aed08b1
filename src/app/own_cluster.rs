//! Goals with clusters of their own: each opens in place of the session, by a link `#case=ID`.

use lab_core::session::Session;
use yew::prelude::*;

use super::App;
use crate::page::share::Notice;
use crate::page::{Lesson, Scene};
use crate::panels::Tab;
use crate::session_controller::SessionController;

/// The notice of a scored goal, until the run ends.
pub(super) const PAUSED: &str =
    "A new cluster. Time stands still: to let it pass, type advance 2s.";

impl App {
    /// Opens the cluster of a goal. One that is open already is only opened again if the reader asks
    /// for it.
    pub(super) fn open_own_cluster(&mut self, scene: &Scene, id: &str, asked_for: bool) {
        let Ok(old) = &self.controller else { return };
        let Some(lesson) = scene.lesson() else { return };
        let Some(goal) = lesson.goals.iter().find(|goal| goal.id == id) else { return };
        if !self.wide && lesson.covered {
            self.open = Some(Tab::Terminal);
        }
        if !asked_for && old.case.as_deref() == Some(id) {
            return;
        }
        // `lab lessons check` has run the same lines.
        let Ok(session) = Session::new(lesson.opening_for(goal)) else { return };
        let mut controller = SessionController::new(session, !lesson.scored);
        controller.clock.speed = old.clock.speed;
        controller.case = Some(id.to_owned());
        controller.hide_setup();
        self.controller = Ok(controller);
        self.notice = lesson.scored.then(|| Notice::good(PAUSED.to_owned()));
        self.menu = None;
        self.painter.forget();
    }
}

/// Whether the picture is covered: the reader is to find out what is wrong without it.
pub(super) fn is_covered(lesson: Option<&Lesson>, controller: &SessionController) -> bool {
    lesson.is_some_and(|lesson| lesson.covered)
        && controller.case.is_some()
        && !controller.goals.iter().all(|goal| goal.reached)
}

/// Stands in the place of the picture.
pub(super) fn cover() -> Html {
    html! {
        <div class="cover">
            <p>{ "The picture is covered until you fix the cause." }</p>
            <p>{ "Ask with etcdctl, and read the logs: journal n1" }</p>
        </div>
    }
}
