//! The current line of a solution or example. It replaces the timeline during playback.

use catalogue::t;
use picture::icon::{self, filled_icon};
use yew::prelude::*;

use crate::app::action::Action;
use crate::session_controller::solution::Caption;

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
        </>
    }
}
