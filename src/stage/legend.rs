//! The legend: how to read a node, and what the messages are.

use catalogue::t;
use yew::prelude::*;

/// A circle with radius 4 in the middle of a sign.
const DOT: &str = "M6 7a4 4 0 1 0 8 0a4 4 0 1 0-8 0Z";
/// A circle that fills a sign.
const DISC: &str = "M4 7a6 6 0 1 0 12 0a6 6 0 1 0-12 0Z";
const BLOCK: &str = "M2 2h16v10H2Z";
const DIAMOND: &str = "M10 1.5 15.5 7 10 12.5 4.5 7Z";

/// The legend, folded behind a question mark.
pub(super) fn legend() -> Html {
    let nodes = [
        ("full", DISC, t!("legend-leader")),
        ("ring", "M10 1a6 6 0 1 1-6 6", t!("legend-ring")),
        ("full", BLOCK, t!("legend-committed")),
        ("dashed", BLOCK, t!("legend-pending")),
    ];
    let messages = [
        ("full", DOT, t!("legend-heartbeat")),
        ("full", "M4 3h12v8H4Z", t!("legend-entries")),
        ("outline", DOT, t!("legend-reply")),
        ("outline", DIAMOND, t!("legend-vote-request")),
        ("full", DIAMOND, t!("legend-vote")),
        ("outline", "M10 1.5 15.5 7 10 12.5 4.5 7ZM7 10 13 4", t!("legend-vote-refused")),
        ("full", "M5 4h9v9H5ZM8 1h9v9h-1.500V2.500H8Z", t!("legend-snapshot")),
        ("lost", "M6 3 14 11M14 3 6 11", t!("legend-lost")),
    ];
    html! {
        <details class="legend">
            <summary title={t!("legend-title")}>
                <span class="hidden-text">{ t!("legend-title") }</span>
            </summary>
            <div class="legend-card">
                { signs(t!("legend-nodes"), &nodes) }
                { signs(t!("legend-messages"), &messages) }
            </div>
        </details>
    }
}

/// A list of signs, each with its class, its path and its meaning.
fn signs(title: String, signs: &[(&'static str, &'static str, String)]) -> Html {
    html! {
        <>
            <p>{ title }</p>
            <ul>
                for (class, path, meaning) in signs {
                    <li>
                        <svg viewBox="0 0 20 14" width="20" height="14" aria-hidden="true">
                            <path class={*class} d={*path} />
                        </svg>
                        { meaning }
                    </li>
                }
            </ul>
        </>
    }
}
