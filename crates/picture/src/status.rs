//! The state of the cluster in words, above the stage.

use catalogue::t;
use lab_core::explain::view::{Level, StageView};
use yew::prelude::*;

use crate::icon::{self, icon};
use crate::words;

/// The diagnosis and the quorum.
///
/// The visible text may change many times a second; screen readers get the `announcement`, which
/// changes less often.
pub fn diagnosis(stage: &StageView, announcement: &str) -> Html {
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
            <p aria-hidden="true">{ diagnosis.to_string() }</p>
            <p class="hidden-text" role="status">{ announcement }</p>
            <span class="quorum" title={t!("picture-quorum-explained")}>
                { t!("picture-quorum", quorum = quorum.quorum, voters = quorum.voters) }
            </span>
        </div>
    }
}

/// Progress that replaces the diagnosis while a saved session is being replayed.
pub fn coming_back(percent: u64) -> Html {
    html! {
        <div class="diagnosis">
            { icon(icon::DOT) }
            <p
                role="progressbar"
                aria-label={t!("picture-restoring")}
                aria-valuenow={percent.to_string()}
            >
                { t!("picture-restoring-progress", percent) }
            </p>
        </div>
    }
}
