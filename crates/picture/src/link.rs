//! The two directions between a pair of nodes.

use lab_core::explain::view::LinkView;
use yew::prelude::*;

use crate::StageAction;
use crate::geometry::{Arc, Layout, Point};
use crate::menu::{Target, link_state};
use crate::menu_button::menu_button;
use crate::words::{self, px};

#[derive(Properties, PartialEq)]
pub(crate) struct LinkPairProps {
    /// From the lower node to the higher one.
    pub(crate) there: LinkView,
    /// In the other direction.
    pub(crate) back: LinkView,
    pub(crate) layout: Layout,
    /// Whether the Tab key stops here. Arrow keys go to the other links.
    pub(crate) focusable: bool,
    pub(crate) on_action: Option<Callback<StageAction>>,
}

#[component]
pub(crate) fn LinkPair(props: &LinkPairProps) -> Html {
    let LinkPairProps { there, back, layout, focusable, on_action } = props;
    let (a, b) = (there.from, there.to);
    let target = Target::Link(a, b);
    let label = format!(
        "Link n{a} – n{b}. n{a} to n{b}: {}. n{b} to n{a}: {}",
        link_state(there),
        link_state(back)
    );
    let (there_arc, back_arc) = (layout.arc(a, b), layout.arc(b, a));
    let straight = Arc {
        start: there_arc.start.toward(back_arc.end, 0.5),
        bend: there_arc.at(0.5).toward(back_arc.at(0.5), 0.5),
        end: there_arc.end.toward(back_arc.start, 0.5),
    };
    // All three lines: a horizontal one alone has no height, and screen readers would not find it.
    let hit = straight.path() + &there_arc.path() + &back_arc.path();
    let hit_area = html! {
        <path class="link-hit" d={hit} stroke-width={px((layout.radius * 0.9).max(24.0))} />
    };
    let only_one_cut = there.cut != back.cut;
    html! {
        <g class="link-pair">
            { menu_button("link-button", target, label, *focusable, on_action, hit_area) }
            <g aria-hidden="true">
                if there.cut && back.cut {
                    // Less prominent than working links.
                    { cut_line(straight, 0.06) }
                } else if state(there) == state(back) {
                    <path class="arc" data-state={state(there)} d={straight.path()} />
                } else {
                    { direction(there, there_arc, only_one_cut, layout) }
                    { direction(back, back_arc, only_one_cut, layout) }
                }
                { notes(there, back, straight, layout) }
            </g>
        </g>
    }
}

/// A dotted line with a gap in the middle.
fn cut_line(arc: Arc, gap: f64) -> Html {
    let path = arc.part(0.0, 0.5 - gap).path() + &arc.part(0.5 + gap, 1.0).path();
    html! { <path class="arc" data-state="cut" d={path} /> }
}

/// One direction. If only one of the two is cut, arrows show which.
fn direction(link: &LinkView, arc: Arc, only_one_cut: bool, layout: &Layout) -> Html {
    let reach = (layout.radius * 0.19).clamp(4.5, 18.0);
    if link.cut {
        let stop = arc.arrow(0.46, reach) + &arc.bar(0.5, reach * 1.2);
        return html! {
            <>
                { cut_line(arc, 0.05) }
                <path class="arc-stop" d={stop} />
            </>
        };
    }
    html! {
        <>
            <path class="arc" data-state={state(link)} d={arc.path()} />
            if only_one_cut {
                <path class="arc-open" d={arc.arrow(0.52, reach)} />
            }
        </>
    }
}

/// The state in style sheets.
fn state(link: &LinkView) -> &'static str {
    if link.cut {
        "cut"
    } else if link.clogged {
        "clogged"
    } else if link.odd_loss {
        "lossy"
    } else if link.odd_latency {
        "slow"
    } else {
        "open"
    }
}

/// How the links differ from the usual one: a note beside each direction, or one if both are alike.
fn notes(there: &LinkView, back: &LinkView, straight: Arc, layout: &Layout) -> Html {
    if !layout.is_roomy() || (there.cut && back.cut) {
        return Html::default();
    }
    let text = |at: Point, note: String| {
        html! {
            if !note.is_empty() {
                <text class="arc-note" x={px(at.x)} y={px(at.y + 4.0)}>{ note }</text>
            }
        }
    };
    if note(there) == note(back) {
        return text(straight.at(0.4), note(there));
    }
    html! {
        <>
            { text(layout.arc(there.from, there.to).at(0.3), note(there)) }
            { text(layout.arc(back.from, back.to).at(0.3), note(back)) }
        </>
    }
}

/// How one direction differs from the usual link; empty if it doesn't.
fn note(link: &LinkView) -> String {
    if link.cut {
        return String::new();
    }
    let mut parts = Vec::new();
    if link.clogged {
        parts.push("clogged".to_owned());
    }
    if link.odd_latency {
        parts.push(words::span(link.latency_micros));
    }
    if link.odd_loss {
        parts.push(format!("−{}", words::per_cent(link.loss_ppm)));
    }
    if link.duplicate_ppm > 0 {
        parts.push(format!("{} twice", words::per_cent(link.duplicate_ppm)));
    }
    parts.join(" · ")
}
