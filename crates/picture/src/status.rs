//! The caption above the stage.

use catalogue::t;
use lab_core::explain::view::Level;
use yew::prelude::*;

use crate::icon::{self, icon};
use crate::{Caption, words};

/// The caption of a picture.
///
/// The visible text may change many times a second; screen readers get the `announcement`, which
/// changes less often.
pub fn diagnosis(caption: &Caption, announcement: &str) -> Html {
    let sign = match caption.level {
        Level::Good => icon::GOOD,
        Level::Neutral => icon::DOT,
        Level::Warning => icon::WARN,
        Level::Bad => icon::BAD,
    };
    html! {
        <div class="diagnosis" data-level={words::level(caption.level)}>
            { icon(sign) }
            <p aria-hidden="true">{ &caption.text }</p>
            <p class="hidden-text" role="status">{ announcement }</p>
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
