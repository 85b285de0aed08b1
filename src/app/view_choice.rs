//! Decides which view the picture shows: the lesson's, the current goal's, or the reader's.

use lab_core::explain::subjects::View;

use crate::page::{Lesson, Scene};
use crate::platform::host;
use crate::session_controller::SessionController;

/// Name under which the sandbox's view is saved.
const SAVED: &str = "view";

/// The view that is shown.
pub(super) struct ViewChoice {
    pub(super) shown: View,
    /// The view that the page or lesson asked for last. The reader's choice holds until it changes.
    pub(super) suggested: View,
}

impl ViewChoice {
    /// The view that a page starts with.
    pub(super) fn new(scene: &Scene, controller: Option<&SessionController>) -> ViewChoice {
        let (suggested, chosen) = match scene {
            Scene::Home | Scene::Embed(_) => (None, None),
            Scene::Sandbox => (None, host::saved_value(SAVED).and_then(|id| View::named(&id))),
            Scene::Lesson(lesson) => (controller.map(|it| view_of_goal(lesson, it)), None),
        };
        let suggested = suggested.unwrap_or_default();
        ViewChoice { shown: chosen.unwrap_or(suggested), suggested }
    }

    /// Shows a view that the reader chose.
    pub(super) fn choose(&mut self, scene: &Scene, view: View) {
        self.shown = view;
        if matches!(scene, Scene::Sandbox) {
            host::save_value(SAVED, view.id());
        }
    }

    /// Moves on to the view of the current goal. Call it when the reader starts something new, and
    /// not when a goal is reached: its outcome must stay in sight.
    pub(super) fn follow_goal(&mut self, scene: &Scene, controller: &SessionController) {
        let Some(lesson) = scene.lesson() else { return };
        let view = view_of_goal(lesson, controller);
        if view != self.suggested {
            *self = ViewChoice { shown: view, suggested: view };
        }
    }
}

/// The view of the goal that the reader works on, or else of the first open one, or of the last.
fn view_of_goal(lesson: &Lesson, controller: &SessionController) -> View {
    let goals = &controller.goals;
    let chosen = goals.iter().find(|goal| goal.id == controller.current_goal);
    let current = chosen.or_else(|| goals.iter().find(|goal| !goal.reached)).or(goals.last());
    lesson.view_for(current.and_then(|goal| lesson.goals.iter().find(|data| data.id == goal.id)))
}
