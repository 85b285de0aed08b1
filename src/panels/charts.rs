//! The Charts panel. The charts are drawn by a program of their own (`src/widgets/`), which is
//! loaded when this panel opens for the first time.

use catalogue::t;
use yew::prelude::*;

use crate::platform::bridge;

#[component]
pub(super) fn Charts() -> Html {
    let place = use_node_ref();
    {
        let place = place.clone();
        use_effect_with((), move |()| bridge::fill(&place));
    }
    // `static/start/boot.js` marks the element with its state, which decides which of the texts is
    // visible.
    html! {
        <div ref={place} class="charts" data-widget="charts">
            <div class="widget-body">
                <div role="status">
                    <p class="empty charts-wait">{ t!("charts-panel-loading") }</p>
                    <p class="empty charts-missing">{ t!("charts-panel-missing") }</p>
                </div>
            </div>
        </div>
    }
}
