//! The banner of a won round, in a lesson whose goals are to break Raft.

use catalogue::t;
use lab_core::explain::facts::ViolationView;
use yew::prelude::*;

use super::action::Action;
use crate::page::Lesson;
use crate::session_controller::SessionController;

/// The banner, if this run has won the round that is open.
#[inline(never)]
pub(super) fn banner(
    lesson: &Lesson,
    controller: &SessionController,
    on_action: &Callback<Action>,
) -> Option<Html> {
    let (goal, _) = lesson.case(controller.case.as_ref()?)?;
    controller.session().coaching(&goal.id).filter(|coaching| coaching.is_reached)?;
    let violation = controller.stage.violation.as_ref();
    let can_harm = !goal.harm.is_empty();
    let title = match violation {
        Some(violation) if violation.harms_client() => t!("win-title-harm"),
        Some(_) => t!("win-title"),
        None if can_harm => t!("win-harm-task"),
        None => t!("win-title-stalled"),
    };
    let proceed = on_action.reform(|_| Action::Run("proceed".to_owned()));
    Some(html! {
        <div class="banner" data-kind="win" role="alert">
            <strong>{ title }</strong>
            if let Some([one, other]) = violation.and_then(ViolationView::contradiction) {
                <span class="clash">
                    <span>{ one.to_string() }</span>
                    <em>{ t!("win-but") }</em>
                    <span>{ other.to_string() }</span>
                </span>
            } else if let Some(violation) = violation {
                <span>{ violation.to_string() }</span>
            }
            if can_harm && violation.is_some_and(|it| !it.harms_client()) {
                <button type="button" class="link" onclick={proceed}>{ t!("win-proceed") }</button>
            }
        </div>
    })
}
