//! Goals with clusters of their own: each opens in place of the session, by a link `#case=ID`.

use catalogue::t;
use lab_core::session::Session;
use yew::prelude::*;

use super::App;
use crate::page::notice::Notice;
use crate::page::{Lesson, Scene};
use crate::session_controller::SessionController;

/// What to do if the goal's cluster is already open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfOpen {
    Continue,
    Restart,
}

impl App {
    /// Opens the cluster of a goal.
    pub(super) fn open_own_cluster(&mut self, scene: &Scene, id: &str, if_open: IfOpen) {
        let Ok(old) = &self.controller else { return };
        let Some(lesson) = scene.lesson() else { return };
        let Some(goal) = lesson.goals.iter().find(|goal| goal.id == id) else { return };
        if lesson.covered {
            self.layout.show_terminal();
        }
        if if_open == IfOpen::Continue && old.case.as_deref() == Some(id) {
            return;
        }
        // `lab lessons check` has run the same lines.
        let Ok(session) = Session::new(lesson.opening_for(goal)) else { return };
        let mut controller = SessionController::new(session, !lesson.scored);
        controller.clock.speed = old.clock.speed;
        controller.case = Some(id.to_owned());
        controller.hide_setup();
        self.views.follow_goal(scene, &controller);
        self.controller = Ok(controller);
        self.notice = lesson.scored.then(Notice::time_paused);
        self.stage.menu = None;
        self.stage.painter.forget();
    }
}

/// Whether the picture is covered: the reader is to find out what is wrong without it.
pub(super) fn is_covered(lesson: Option<&Lesson>, controller: &SessionController) -> bool {
    lesson.is_some_and(|lesson| lesson.covered)
        && controller.case.is_some()
        && !controller.goals.iter().all(|goal| goal.reached)
}

/// The text that replaces a covered picture.
pub(super) fn cover() -> Html {
    html! {
        <div class="cover">
            <p>{ t!("cover-explanation") }</p>
            <p>{ t!("cover-advice") }</p>
        </div>
    }
}
