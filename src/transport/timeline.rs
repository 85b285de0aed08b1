//! The timeline: bands for leaders, marks for events, and a slider over them that goes to any event.

use catalogue::{Arg, t};
use lab_core::explain::view::Mark;
use yew::prelude::*;

use super::TimelineData;
use super::chart::{Chart, MarkIndex, Tick, chart, near};
use crate::app::action::Action;
use crate::platform::dom;
use crate::platform::observe::SizeWatch;
use picture::geometry::Size;
use picture::layout::Detail;
use picture::words::{self, Decimal};

/// Width of the slider's thumb in pixels. The slider is wider than the picture by this.
const THUMB: f64 = 24.0;

#[derive(Properties, PartialEq)]
pub(super) struct TimelineProps {
    pub(super) seq: u64,
    pub(super) end: u64,
    /// The time of event `seq` as text.
    pub(super) moment: String,
    pub(super) data: TimelineData,
    pub(super) detail: Detail,
    pub(super) is_paused: bool,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Timeline(props: &TimelineProps) -> Html {
    let TimelineProps { seq, end, moment, data, detail, is_paused, on_action } = props;
    let (node, width_px) = (use_node_ref(), use_state_eq(|| 0));
    {
        let width_px = width_px.setter();
        use_effect_with(node.clone(), move |node| {
            let on_resize = move |size: Size| width_px.set(size.width as u32);
            let watch = node.cast().and_then(|element| SizeWatch::new(&element, on_resize));
            move || drop(watch)
        });
    }
    // Position of the pointer, from 0 to 1.
    let pointer = use_state(|| None::<f64>);
    let oninput = {
        let on_action = on_action.clone();
        move |event: InputEvent| {
            if let Ok(seq) = dom::value(&event).parse() {
                on_action.emit(Action::Seek(seq));
            }
        }
    };
    let onkeydown = {
        let on_action = on_action.clone();
        move |event: KeyboardEvent| {
            let action = match event.key().as_str() {
                "PageUp" => Action::SkipForward,
                "PageDown" => Action::SkipBack,
                _ => return,
            };
            event.prevent_default();
            on_action.emit(action);
        }
    };
    let onpointermove = {
        let pointer = pointer.clone();
        move |event: PointerEvent| pointer.set(dom::share_across(&event, THUMB / 2.0))
    };
    let onpointerleave = {
        let pointer = pointer.clone();
        move |_| pointer.set(None)
    };
    let at = 100.0 * *seq as f64 / (*end).max(1) as f64;
    html! {
        <div ref={node} class="timeline" {onpointermove} {onpointerleave}>
            <svg class="timeline-picture" aria-hidden="true">
                <Picture data={data.clone()} width_px={*width_px} detail={*detail} />
                <rect
                    class="future"
                    x={per_cent(at)}
                    y="11"
                    width={per_cent(100.0 - at)}
                    height="22"
                />
                <svg class="head" x={per_cent(at)} y="0">
                    <path d="M0 8V38" />
                    <circle cy="8" r="4" />
                </svg>
                if let Some(share) = *pointer {
                    { tooltip(share, data, *end) }
                }
            </svg>
            if *is_paused {
                <span class="paused">{ t!("transport-paused") }</span>
            }
            <input
                type="range"
                min="0"
                max={end.to_string()}
                step="1"
                value={seq.to_string()}
                aria-label={t!("timeline-label")}
                aria-valuetext={t!("timeline-position", event = Arg::Count(*seq), time = moment)}
                {oninput}
                {onkeydown}
            />
        </div>
    }
}

/// The event under the pointer: its number, its time and what happened.
fn tooltip(share: f64, data: &TimelineData, end: u64) -> Html {
    let seq = (share * end as f64).round_ties_even() as u64;
    let (micros, event) = near(&data.feed, seq, end);
    let mut text = t!("timeline-event", event = Arg::Count(seq));
    if let Some(micros) = micros {
        text.push_str(&format!(" · {}", words::span(micros / 10_000 * 10_000)));
    }
    let before = data.feed.until(seq).checked_sub(1).and_then(|place| data.feed.get(place));
    if before.is_none_or(|item| item.leader.is_none()) {
        text.push_str(&format!(" · {}", t!("timeline-gap")));
    }
    if let Some(event) = event {
        text.push_str(&format!(" · {}", words::cut(&event.fact.to_string(), 60)));
    }
    let x = 100.0 * share;
    let (anchor, dx) = match x {
        right if right > 66.0 => ("end", "-8"),
        left if left < 33.0 => ("start", "8"),
        _ => ("middle", "0"),
    };
    html! {
        <svg class="tip" x={per_cent(x)} y="0">
            <path d="M0 8V40" />
            <text x={dx} y="-4" text-anchor={anchor}>{ text }</text>
        </svg>
    }
}

#[derive(Properties, PartialEq)]
struct PictureProps {
    data: TimelineData,
    width_px: u32,
    detail: Detail,
}

/// Bands and marks. As a component, they are drawn when something happened and not at every frame.
#[component]
fn Picture(props: &PictureProps) -> Html {
    let TimelineData { feed, end, other } = &props.data;
    let index = use_mut_ref(MarkIndex::default);
    index.borrow_mut().update(feed);
    let Chart { bands, ticks } = chart(&index.borrow(), *end);
    let position = |seq: u64| per_cent((100.0 * seq as f64 / (*end).max(1) as f64).min(100.0));
    html! {
        <>
            <rect class="band-none" x="0" y="12" width="100%" height="20" rx="4" />
            // Below the bands, whose labels must stay readable.
            for tick in ticks {
                <svg class="tick" data-kind={tick.kind} x={per_cent(tick.at)} y="0">
                    <path d={tick_path(&tick)} />
                </svg>
            }
            // Without keys: with a rule switched off, a term can have two bands.
            for band in bands {
                <svg
                    class="band"
                    data-hue={band.leader.map(|(_, term)| words::hue(term))}
                    data-gap={band.leader.is_none().then_some("")}
                    x={per_cent(band.start)}
                    y="12"
                    width={per_cent(band.width)}
                    height="20"
                >
                    <rect width="100%" height="100%" />
                    <rect class="band-edge" width="2" height="100%" />
                    <text x="50%" dx={words::px(band.covered_px(props.width_px) / 2.0)} y="14">
                        { band.label(props.width_px, props.detail) }
                    </text>
                </svg>
            }
            if let Some(other) = other {
                <svg class="branch" x={position(other.at)} y="0"><path d="M0 10V4" /></svg>
                <line
                    class="branch"
                    x1={position(other.at)}
                    y1="4"
                    x2={position(other.end)}
                    y2="4"
                />
            }
        </>
    }
}

fn tick_path(tick: &Tick) -> &'static str {
    match tick.mark {
        Mark::Fault => "M0 4V36",
        Mark::Election => "M0 35.500l4 7h-8Z",
        Mark::Members => "M0 4V36M-3 8l3-4 3 4Z",
        Mark::Violation => "M-4 3l8 8M4 3l-8 8M0 11V36",
        Mark::Client => "M0 36.500a2.500 2.500 0 1 0 .01 0Z",
        Mark::Commit | Mark::Leader | Mark::StepDown => "M0 36v5",
    }
}

fn per_cent(number: f64) -> String {
    format!("{}%", Decimal::hundredths(number.max(0.0)))
}
