//! Goals with clusters of their own: each opens in place of the session, by a link `#case=ID`.

use catalogue::t;
use lab_core::session::Session;
use yew::prelude::*;

use super::App;
use crate::page::notice::Notice;
use crate::page::{Lesson, Scene};
use crate::panels::Tab;
use crate::session_controller::SessionController;

/// What to do if the goal's cluster is already open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IfOpen {
    Continue,
    Restart,
}

impl App {
    /// Opens the cluster of a goal. `name` is the goal's ID, with its seed if it is an incident.
    pub(super) fn open_own_cluster(&mut self, scene: &Scene, name: &str, if_open: IfOpen) {
        let Ok(old) = &self.controller else { return };
        let Some(lesson) = scene.lesson() else { return };
        let Some((goal, draw)) = lesson.case(name) else { return };
        if lesson.covered {
            self.layout.show(Some(Tab::Terminal));
        }
        let continues = |it: &SessionController| {
            if_open == IfOpen::Continue && it.case.as_deref() == Some(name)
        };
        if continues(old) {
            return;
        }
        let controller = match self.parked.take_if(|it| continues(it)) {
            Some(controller) => controller,
            None => {
                // `lab lessons check` has run the same lines.
                let Ok(session) = Session::new(draw.opening(lesson, goal)) else { return };
                let mut controller = SessionController::new(session, !lesson.scored);
                controller.case = Some(name.to_owned());
                controller.hide_setup();
                controller
            }
        };
        self.switch_to(scene, controller);
        self.notice = lesson.scored.then(Notice::time_paused);
    }

    /// Returns to the lesson's cluster, if the lesson has goals there.
    pub(super) fn leave_own_cluster(&mut self, scene: &Scene) {
        let is_away = self.controller.as_ref().is_ok_and(|it| it.case.is_some());
        let Some(lesson) = scene.lesson().filter(|it| is_away && it.has_whole_solution()) else {
            return;
        };
        let parked = self.parked.take_if(|it| it.case.is_none());
        let controller = parked.or_else(|| {
            let mut controller = SessionController::new(Session::new(lesson.opening()).ok()?, true);
            controller.hide_setup();
            Some(controller)
        });
        if let Some(controller) = controller {
            self.switch_to(scene, controller);
        }
    }

    /// Shows another cluster. The reader can return to the one before, and always to the lesson's.
    fn switch_to(&mut self, scene: &Scene, mut controller: SessionController) {
        let Ok(current) = &mut self.controller else { return };
        controller.clock.speed = current.clock.speed;
        controller.current_goal.clone_from(&current.current_goal);
        self.views.follow_goal(scene, &controller);
        let old = std::mem::replace(current, controller);
        if self.parked.as_ref().is_none_or(|it| it.case.is_some()) {
            self.parked = Some(old);
        }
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
