//! Warnings above the stage.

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
                    <span>{ format!("Stopped: {violation}.") }</span>
                    <button
                        type="button"
                        class="link"
                        onclick={on_action.reform(|_| Action::Undo)}
                    >
                        { "Undo" }
                    </button>
                    <button
                        type="button"
                        class="link"
                        onclick={on_action.reform(|_| Action::Reset)}
                    >
                        { "Reset" }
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
    let titles: Vec<&str> = rules_off.iter().map(|name| rules::title(name)).collect();
    let lines: Vec<String> = rules_off.iter().map(|name| format!("enable {name}")).collect();
    let lines = lines.join("\n");
    html! {
        <div class="banner" data-kind="modified" role="status">
            { icon(icon::WARN) }
            <span>
                <strong>{ "Modified Raft" }</strong>
                { format!(", without: {}", titles.join("; ")) }
            </span>
            <button
                type="button"
                class="link"
                onclick={on_action.reform(move |_| Action::Run(lines.clone()))}
            >
                { if rules_off.len() == 1 { "Switch it on again" } else { "Switch them on again" } }
            </button>
        </div>
    }
}
