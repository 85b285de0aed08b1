//! The stage. Nodes, links and clients are SVG ([`ClusterPicture`]); messages and timers are drawn
//! on a canvas between them ([`canvas`]).

pub(crate) mod canvas;
pub(crate) mod head;
mod legend;
mod pointing;
pub(crate) mod popup;

use std::rc::Rc;

use catalogue::t;
use lab_core::explain::view::StageView;
use picture::layout::Detail;
use picture::menu::{self, Target};
use picture::{ClusterPicture, Drawing, StageAction, words};
use yew::prelude::*;

use self::pointing::use_pointer;

#[derive(Properties, PartialEq)]
pub(crate) struct StageProps {
    pub(crate) view: Rc<StageView>,
    pub(crate) drawing: Rc<Drawing>,
    /// The message selected by keyboard.
    pub(crate) selected: Option<u64>,
    /// The element whose size is measured.
    pub(crate) host: NodeRef,
    pub(crate) canvas: NodeRef,
    pub(crate) on_action: Callback<StageAction>,
}

#[component]
pub(crate) fn Stage(props: &StageProps) -> Html {
    let StageProps { view, drawing, selected, host, canvas, on_action } = props;
    let layout = drawing.layout;
    let pointer = use_pointer(view, layout, host, on_action);
    html! {
        <div
            ref={host}
            class="stage"
            onpointerdown={pointer.onpointerdown}
            onpointermove={pointer.onpointermove}
            onpointerup={pointer.onpointerup}
            onpointerleave={pointer.onpointerleave}
            oncontextmenu={pointer.oncontextmenu}
        >
            <ClusterPicture {view} {drawing} on_action={pointer.on_action}>
                <canvas ref={canvas} class="stage-canvas" aria-hidden="true" />
            </ClusterPicture>
            { pointer.overlay }
            if !drawing.description.is_empty() {
                <p class="hidden-text stage-description">{ &drawing.description }</p>
            }
            if layout.detail >= Detail::Messages {
                { flights_button(view, *selected, on_action) }
            }
            if layout.detail == Detail::Terms
                && layout.is_roomy()
                && view.nodes.len() > 1
                && view.sides.is_empty()
            {
                <p class="usual-link">{ usual_link(view) }</p>
            }
        </div>
    }
}

/// The messages for keyboards and screen readers: arrow keys select one, Enter opens its menu.
fn flights_button(
    view: &StageView,
    selected: Option<u64>,
    on_action: &Callback<StageAction>,
) -> Html {
    let selected = view.flights.iter().find(|flight| Some(flight.id) == selected);
    let label = match selected {
        Some(flight) => t!(
            "picture-flight-selected",
            flight = menu::flight_name(flight),
            content = flight.content(),
        ),
        None => t!("picture-flights", count = view.flights.len()),
    };
    let action = match selected {
        Some(flight) => StageAction::OpenMenu(Target::Flight(flight.id)),
        None => StageAction::SelectFlight(0),
    };
    let onclick = on_action.reform(move |event: MouseEvent| {
        event.stop_propagation();
        action
    });
    let onkeydown = {
        let on_action = on_action.clone();
        move |event: KeyboardEvent| {
            let step = match event.key().as_str() {
                "ArrowRight" | "ArrowDown" => 1,
                "ArrowLeft" | "ArrowUp" => -1,
                _ => return,
            };
            event.prevent_default();
            event.stop_propagation();
            on_action.emit(StageAction::SelectFlight(step));
        }
    };
    html! {
        <button
            type="button"
            id="stage-flights"
            class="flights"
            aria-haspopup="menu"
            {onclick}
            {onkeydown}
        >
            { label }
        </button>
    }
}

/// Latency and loss of the links that have no note of their own.
fn usual_link(view: &StageView) -> String {
    let (latency_micros, loss_ppm) = view.usual_link;
    let latency = words::span(latency_micros);
    if loss_ppm > 0 {
        t!("picture-usual-link-with-loss", latency, share = words::per_cent(loss_ppm))
    } else {
        t!("picture-usual-link", latency)
    }
}
