//! The line of a solution or example that is played, in the place of the timeline.

use yew::prelude::*;

use crate::app::action::Action;
use crate::session_controller::solution::Caption;
use picture::icon::{self, filled_icon};

#[derive(Properties, PartialEq)]
pub(super) struct ReplayProps {
    pub(super) caption: Caption,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Replay(props: &ReplayProps) -> Html {
    let ReplayProps { caption: Caption { comment, line, answer }, on_action } = props;
    html! {
        <>
            <button
                type="button"
                class="button"
                data-kind="icon"
                aria-label="Back one line"
                title="Back one line"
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
        </>
    }
}
