//! The current line of a solution or example. It is shown during playback.

use catalogue::t;
use picture::icon::{self, filled_icon};
use yew::prelude::*;

use crate::app::action::Action;
use crate::session_controller::solution::Caption;

/// The line with its comment and answer, and a button that plays it again.
#[inline(never)]
pub(crate) fn replay(caption: &Caption, on_action: &Callback<Action>) -> Html {
    let Caption { comment, line, answer } = caption;
    html! {
        <div class="replay">
            <button
                type="button"
                class="button"
                data-kind="icon"
                aria-label={t!("transport-line-back")}
                title={t!("transport-line-back")}
                onclick={on_action.reform(|_| Action::PlayLineAgain)}
            >
                { filled_icon(icon::SKIP_BACK) }
            </button>
            <div class="caption">
                if !comment.is_empty() {
                    <p role="status">{ comment }</p>
                }
                <p role="status">
                    <code>{ line }</code>
                    if !answer.is_empty() {
                        <code class="answer">{ answer }</code>
                    }
                </p>
            </div>
        </div>
    }
}
