//! The legend: how to read a node, and what the messages are.

use catalogue::t;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(super) struct LegendProps {
    /// Whether the legend starts open.
    pub(super) open: bool,
}

#[component]
pub(super) fn Legend(props: &LegendProps) -> Html {
    let sign = |name: String, shapes: Html| {
        html! {
            <li>
                <svg viewBox="0 0 20 14" width="20" height="14" aria-hidden="true">{ shapes }</svg>
                { name }
            </li>
        }
    };
    html! {
        <details class="legend" open={props.open}>
            <summary>{ t!("legend-title") }</summary>
            <div class="legend-card">
            { node_with_labels() }
            <ul>
                { sign(t!("legend-heartbeat"), html! {
                    <circle class="full" cx="10" cy="7" r="4" />
                }) }
                { sign(t!("legend-entries"), html! {
                    <rect class="full" x="1" y="1.5" width="18" height="11" rx="3" />
                }) }
                { sign(t!("legend-reply"), html! {
                    <circle class="outline" cx="10" cy="7" r="4" />
                }) }
                { sign(t!("legend-vote-request"), html! {
                    <path class="outline" d="M10 1.5 15.5 7 10 12.5 4.5 7Z" />
                }) }
                { sign(t!("legend-vote"), html! {
                    <path class="full" d="M10 1 16 7 10 13 4 7Z" />
                }) }
                { sign(t!("legend-vote-refused"), html! {
                    <>
                        <path class="outline" d="M10 1.5 15.5 7 10 12.5 4.5 7Z" />
                        <path class="outline" d="M7 10 13 4" />
                    </>
                }) }
                { sign(t!("legend-snapshot"), html! {
                    <>
                        <rect class="outline" x="8" y="1" width="9" height="9" />
                        <rect class="full" x="5" y="4" width="9" height="9" />
                    </>
                }) }
                { sign(t!("legend-lost"), html! {
                    <path class="lost" d="M6 3 14 11M14 3 6 11" />
                }) }
            </ul>
            </div>
        </details>
    }
}

/// A node with a label at each of its parts.
fn node_with_labels() -> Html {
    let label = |y: &'static str, from: &'static str, text: String| {
        html! {
            <>
                <path class="legend-line" d={from} />
                <text class="legend-label" x="92" {y}>
                    // Every second piece is between backticks.
                    for (place, piece) in text.split('`').enumerate() {
                        <tspan class={(place % 2 == 1).then_some("legend-word")}>{ piece }</tspan>
                    }
                </text>
            </>
        }
    };
    html! {
        <svg class="legend-node" viewBox="0 0 300 116" role="img" aria-label={t!("legend-node")}>
            <g data-hue="1" aria-hidden="true">
                <circle class="legend-track" cx="38" cy="46" r="31" />
                <path class="legend-timer" d="M38 15A31 31 0 1 1 7 46" />
                <circle class="legend-disc" cx="38" cy="46" r="25" />
                <text class="legend-name" x="38" y="51">{ "n1" }</text>
                <rect class="legend-tag" x="50" y="13" width="25" height="16" rx="8" />
                <text class="legend-term" x="62.500" y="24.500">{ "t2" }</text>
                <rect class="legend-cell" x="18" y="86" width="18" height="18" rx="4" />
                <rect class="legend-cell" data-open="" x="40" y="86" width="18" height="18" rx="4" />
                { label("25", "M77 21H88", t!("legend-term")) }
                { label("50", "M70 46H88", t!("legend-ring")) }
                { label("75", "M56 64 74 71H88", t!("legend-disc")) }
                { label("100", "M60 96H88", t!("legend-log")) }
            </g>
        </svg>
    }
}
