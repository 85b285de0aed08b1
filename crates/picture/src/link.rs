//! The two directions between a pair of nodes.

use catalogue::t;
use lab_core::explain::view::LinkView;
use yew::prelude::*;

use crate::StageAction;
use crate::geometry::{Arc, Point};
use crate::layout::Layout;
use crate::menu::Target;
use crate::menu_button::menu_button;
use crate::words::{self, px};

#[derive(Properties, PartialEq)]
pub(crate) struct LinkPairProps {
    /// From the lower node to the higher one.
    pub(crate) there: LinkView,
    /// In the other direction.
    pub(crate) back: LinkView,
    pub(crate) layout: Layout,
    /// Whether it shows only while it is pointed at or has the focus.
    pub(crate) is_quiet: bool,
    /// Whether the Tab key stops here. Arrow keys go to the other links.
    pub(crate) focusable: bool,
    pub(crate) on_action: Option<Callback<StageAction>>,
}

#[component]
pub(crate) fn LinkPair(props: &LinkPairProps) -> Html {
    let LinkPairProps { there, back, layout, is_quiet, focusable, on_action } = props;
    let (a, b) = (there.from, there.to);
    let target = Target::Link(a, b);
    let name = t!("picture-link", first = words::node(a), second = words::node(b));
    let label = [name, direction_label(there), direction_label(back)].join(" ");
    let (there_arc, back_arc) = (layout.arc(a, b), layout.arc(b, a));
    let straight = Arc {
        start: there_arc.start.toward(back_arc.end, 0.5),
        bend: there_arc.bend.toward(back_arc.bend, 0.5),
        end: there_arc.end.toward(back_arc.start, 0.5),
    };
    // The hit area has all three lines, because screen readers skip a shape without height.
    let hit = straight.path() + &there_arc.path() + &back_arc.path();
    let hit_area = html! {
        <path class="link-hit" d={hit} stroke-width={px((layout.radius * 0.9).max(24.0))} />
    };
    let only_one_cut = there.cut != back.cut;
    html! {
        <g class="link-pair" data-quiet={is_quiet.then_some("")}>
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

/// The state of one direction, for screen readers.
fn direction_label(link: &LinkView) -> String {
    let (from, to) = (words::node(link.from), words::node(link.to));
    if link.cut {
        return t!("picture-link-cut", from, to);
    }
    let latency = words::span(link.latency_micros);
    with_faults(t!("picture-link-latency", from, to, latency), link)
}

/// Appends one sentence for each fault of a direction that isn't cut.
pub(crate) fn with_faults(first: String, link: &LinkView) -> String {
    let mut sentences = vec![first];
    if link.clogged {
        sentences.push(t!("picture-link-clogged"));
    }
    if link.loss_ppm > 0 {
        sentences.push(t!("picture-link-loss", share = words::per_cent(link.loss_ppm)));
    }
    if link.duplicate_ppm > 0 {
        sentences.push(t!("picture-link-duplicates", share = words::per_cent(link.duplicate_ppm)));
    }
    sentences.join(" ")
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

/// Name of the link's state in style sheets.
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

/// Notes on unusual settings: one beside each direction, or a single one if both are the same.
fn notes(there: &LinkView, back: &LinkView, straight: Arc, layout: &Layout) -> Html {
    if !layout.is_roomy() || (there.cut && back.cut) {
        return Html::default();
    }
    let text = |at: Point, note: Note| {
        html! {
            if note != Note::default() {
                <text class="arc-note" x={px(at.x)} y={px(at.y + 4.0)}>{ note.text() }</text>
            }
        }
    };
    let (there_note, back_note) = (Note::of(there), Note::of(back));
    if there_note == back_note {
        return text(straight.at(0.4), there_note);
    }
    html! {
        <>
            { text(layout.arc(there.from, there.to).at(0.3), there_note) }
            { text(layout.arc(back.from, back.to).at(0.3), back_note) }
        </>
    }
}

/// The settings of one direction that differ from the cluster's defaults.
#[derive(Clone, Copy, Default, PartialEq)]
struct Note {
    clogged: bool,
    latency_micros: Option<u64>,
    loss_ppm: Option<u32>,
    duplicate_ppm: Option<u32>,
}

impl Note {
    fn of(link: &LinkView) -> Note {
        if link.cut {
            return Note::default();
        }
        Note {
            clogged: link.clogged,
            latency_micros: link.odd_latency.then_some(link.latency_micros),
            loss_ppm: link.odd_loss.then_some(link.loss_ppm),
            duplicate_ppm: (link.duplicate_ppm > 0).then_some(link.duplicate_ppm),
        }
    }

    fn text(self) -> String {
        let mut labels = Vec::new();
        if self.clogged {
            labels.push(t!("picture-note-clogged"));
        }
        if let Some(micros) = self.latency_micros {
            labels.push(words::span(micros));
        }
        if let Some(ppm) = self.loss_ppm {
            labels.push(format!("−{}", words::per_cent(ppm)));
        }
        if let Some(ppm) = self.duplicate_ppm {
            labels.push(t!("picture-note-duplicates", share = words::per_cent(ppm)));
        }
        labels.join(" · ")
    }
}
