//! The state of the cluster in words, and warnings above the stage.

use lab_core::explain::rules;
use lab_core::explain::view::{Level, StageView};
use yew::prelude::*;

use crate::action::Action;
use crate::icon::{self, icon};
use crate::words;

/// The diagnosis and the quorum.
///
/// The visible text may change many times a second; screen readers get the `announcement`, which
/// changes less often.
pub(crate) fn diagnosis(stage: &StageView, announcement: &str) -> Html {
    let (diagnosis, quorum) = (&stage.diagnosis, &stage.quorum);
    let sign = match diagnosis.level {
        Level::Good => icon::GOOD,
        Level::Neutral => icon::DOT,
        Level::Warning => icon::WARN,
        Level::Bad => icon::BAD,
    };
    html! {
        <div class="diagnosis" data-level={words::level(diagnosis.level)}>
            { icon(sign) }
            <p aria-hidden="true">{ &diagnosis.text }</p>
            <p class="hidden-text" role="status">{ announcement }</p>
            <span
                class="quorum"
                title="The quorum depends on all configured voters, reachable or not"
            >
                { format!("quorum {} of {}", quorum.quorum, quorum.voters) }
            </span>
        </div>
    }
}

/// Stands in the place of the diagnosis while a saved session is being replayed.
pub(crate) fn coming_back(percent: u64) -> Html {
    html! {
        <div class="diagnosis">
            { icon(icon::DOT) }
            <p role="progressbar" aria-label="Coming back" aria-valuenow={percent.to_string()}>
                { format!("Coming back: {percent} %") }
            </p>
        </div>
    }
}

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
