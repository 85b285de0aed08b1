//! Timers and messages as SVG, for pictures that do not move. The live stage draws them on its
//! canvas.

use std::f64::consts::TAU;

use lab_core::explain::view::{FlightKind, FlightView, StageView};
use yew::prelude::*;

use crate::flight::{self, message_unit};
use crate::geometry::{Point, share};
use crate::layout::Layout;
use crate::words::px;

/// The timers and messages at the view's current time.
pub(crate) fn still(view: &StageView, layout: &Layout) -> Html {
    let now = view.now_micros as f64;
    let timers = view.nodes.iter().filter_map(|node| {
        let timer = node.timer?;
        let left = 1.0 - share(timer.start_micros, timer.end_micros, now);
        Some(self::timer(layout.find(node.id)?, layout, left, &layout.hue(node.term)))
    });
    let messages = view.flights.iter().filter_map(|message| {
        Some(self::message(message, flight::at(layout, message, now)?, layout))
    });
    html! {
        <svg class="stage-picture stage-still" viewBox={format!("0 0 {}", layout.size())} aria-hidden="true">
            { for timers }
            { for messages }
        </svg>
    }
}

fn timer(at: Point, layout: &Layout, left: f64, hue: &str) -> Html {
    let (reach, width) = (layout.radius, px(layout.ring_width()));
    // SVG can’t draw a full circle as one arc.
    let angle = TAU * left.clamp(0.001, 0.999);
    let end = Point { x: at.x + reach * angle.sin(), y: at.y - reach * angle.cos() };
    let start = Point { x: at.x, y: at.y - reach };
    let large = u8::from(left > 0.5);
    let arc = format!("M{start}A{0} {0} 0 {large} 1 {end}", px(reach));
    html! {
        <g data-hue={hue.to_owned()}>
            <circle
                class="still-track"
                cx={px(at.x)}
                cy={px(at.y)}
                r={px(reach)}
                stroke-width={width}
            />
            <path class="still-timer" d={arc} stroke-width={width} />
        </g>
    }
}

fn message(message: &FlightView, at: Point, layout: &Layout) -> Html {
    let unit = message_unit(layout);
    let diamond = |scale: f64| {
        let reach = unit * scale;
        let (x, y) = (at.x, at.y);
        let corners = [(x, y - reach), (x + reach, y), (x, y + reach), (x - reach, y)];
        let corners = corners.map(|(x, y)| Point { x, y }.to_string());
        format!("M{}Z", corners.join("L"))
    };
    let shape = match message.kind {
        FlightKind::Heartbeat => disc(at, unit * 0.85, "full"),
        FlightKind::Append | FlightKind::Snapshot => block(at, unit, &message.caption()),
        FlightKind::Reply | FlightKind::Other => disc(at, unit * 0.8, "open"),
        FlightKind::VoteRequest => html! { <path class="still-open" d={diamond(1.4)} /> },
        FlightKind::Vote | FlightKind::VoteRefused => {
            html! { <path class="still-full" d={diamond(1.3)} /> }
        }
    };
    html! { <g data-hue={layout.hue(message.term)}>{ shape }</g> }
}

fn disc(at: Point, radius: f64, kind: &str) -> Html {
    html! { <circle class={format!("still-{kind}")} cx={px(at.x)} cy={px(at.y)} r={px(radius)} /> }
}

fn block(at: Point, unit: f64, label: &str) -> Html {
    let (width, height) = (unit * if label.is_empty() { 2.6 } else { 4.8 }, unit * 2.7);
    html! {
        <>
            <rect
                class="still-full"
                x={px(at.x - width / 2.0)}
                y={px(at.y - height / 2.0)}
                width={px(width)}
                height={px(height)}
                rx={px(unit * 0.6)}
            />
            <text
                class="still-label"
                x={px(at.x)}
                y={px(at.y + unit * 0.7)}
                font-size={px(unit * 1.75)}
            >
                { label }
            </text>
        </>
    }
}
