//! Warnings about the run.

use catalogue::{list, msg, t};
use lab_core::explain::rules;
use lab_core::explain::view::StageView;
use picture::icon::{self, icon};
use yew::prelude::*;

use super::action::Action;

/// Warnings: a broken safety property, or rules of Raft that are switched off.
pub(crate) fn warnings(stage: &StageView, on_action: &Callback<Action>) -> Html {
    html! {
        <>
            if let Some(violation) = &stage.violation {
                <div class="banner" data-kind="violation" role="alert">
                    <span>{ t!("banner-stopped") }{ " " }{ violation.to_string() }</span>
                    <button
                        type="button"
                        class="link"
                        onclick={on_action.reform(|_| Action::Undo)}
                    >
                        { t!("banner-undo") }
                    </button>
                    <button
                        type="button"
                        class="link"
                        onclick={on_action.reform(|_| Action::Reset)}
                    >
                        { t!("banner-reset") }
                    </button>
                </div>
            }
            if !stage.rules_off.is_empty() {
                { modified_raft(&stage.rules_off, on_action) }
            }
        </>
    }
}

fn modified_raft(rules_off: &[String], on_action: &Callback<Action>) -> Html {
    let titles = rules_off.iter().filter_map(|name| rules::title(name));
    let rules = list(titles.map(|title| msg!("banner-rule-title", title)));
    let count = rules_off.len();
    let lines: Vec<String> = rules_off.iter().map(|name| format!("enable {name}")).collect();
    let lines = lines.join("\n");
    html! {
        <div class="banner" data-kind="modified" role="status">
            { icon(icon::WARN) }
            <span>
                <strong>{ t!("banner-modified") }</strong>
                { " " }
                { t!("banner-rules-off", count, rules) }
            </span>
            <button
                type="button"
                class="link"
                onclick={on_action.reform(move |_| Action::Run(lines.clone()))}
            >
                { t!("banner-enable", count) }
            </button>
        </div>
    }
}
