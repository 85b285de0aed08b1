//! Pointing at the stage: explains parts of nodes, and draws lines that cut links.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use lab_core::explain::view::StageView;
use picture::StageAction;
use picture::geometry::Point;
use picture::layout::Layout;
use picture::parts::{Part, explain, part_at};
use picture::words::px;
use yew::prelude::*;

use crate::platform::{dom, place};

/// Minimum drag distance in pixels that starts a line.
const DRAG_MIN: f64 = 14.0;
/// Milliseconds after which a touch counts as long.
const LONG_PRESS_MS: u32 = 450;

/// The current pointer gesture.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Pointing {
    #[default]
    Nothing,
    /// The pointer is over a part of a node.
    At(u8, Part, Point),
    /// The pointer is drawing a line.
    Drawing(Point, Point),
}

/// A pressed pointer.
#[derive(Default)]
struct Press {
    start: Cell<Option<Point>>,
    /// Shows an explanation after a long press.
    timer: RefCell<Option<dom::Timer>>,
    /// Whether the press became a drag or a long press. The click that follows is then ignored.
    is_used: Cell<bool>,
}

/// Handlers for the stage's box, and what is shown above the picture.
pub(super) struct Pointer {
    pub(super) onpointerdown: Callback<PointerEvent>,
    pub(super) onpointermove: Callback<PointerEvent>,
    pub(super) onpointerup: Callback<PointerEvent>,
    pub(super) onpointerleave: Callback<PointerEvent>,
    pub(super) oncontextmenu: Callback<MouseEvent>,
    /// Actions of the picture, without clicks that ended a gesture.
    pub(super) on_action: Callback<StageAction>,
    pub(super) overlay: Html,
}

#[hook]
pub(super) fn use_pointer(
    view: &Rc<StageView>,
    layout: Layout,
    host: &NodeRef,
    on_action: &Callback<StageAction>,
) -> Pointer {
    let pointing = use_state_eq(Pointing::default);
    let press = use_memo((), |()| Press::default());
    let picture_action = use_callback(on_action.clone(), {
        let press = press.clone();
        move |action, on_action| {
            if !press.is_used.take() {
                on_action.emit(action);
            }
        }
    });
    let part_under = {
        let view = view.clone();
        move |at: Point| {
            part_at(&layout, &view, at)
                .map_or(Pointing::Nothing, |(node, part)| Pointing::At(node, part, at))
        }
    };
    let position = {
        let host = host.clone();
        move |event: &MouseEvent| dom::position_in(&host, event)
    };
    let onpointerdown = {
        let (press, pointing, position) = (press.clone(), pointing.clone(), position.clone());
        let part_under = part_under.clone();
        move |event: PointerEvent| {
            press.is_used.set(false);
            // An explanation stays after a long press, until the next one.
            pointing.set(Pointing::Nothing);
            // Buttons keep their clicks; a right click opens the browser's menu.
            if event.button() != 0 || dom::is_on(&event, "button, summary, a, .popup") {
                return;
            }
            let Some(at) = position(&event) else { return };
            press.start.set(Some(at));
            if event.pointer_type() != "mouse" {
                let (press_of_timer, pointing) = (press.clone(), pointing.clone());
                let found = part_under(at);
                let timer = dom::after(LONG_PRESS_MS, move || {
                    if found != Pointing::Nothing {
                        press_of_timer.is_used.set(true);
                        press_of_timer.start.set(None);
                        pointing.set(found);
                    }
                });
                press.timer.replace(Some(timer));
            }
        }
    };
    let onpointermove = {
        let (press, pointing, host) = (press.clone(), pointing.clone(), host.clone());
        move |event: PointerEvent| {
            let Some(at) = position(&event) else { return };
            match press.start.get() {
                Some(start) if start.distance(at) >= DRAG_MIN => {
                    press.timer.take();
                    if !press.is_used.replace(true) {
                        dom::capture_pointer(&host, &event);
                    }
                    pointing.set(Pointing::Drawing(start, at));
                }
                Some(_) => {}
                None if event.pointer_type() == "mouse" => pointing.set(part_under(at)),
                None => {}
            }
        }
    };
    let onpointerup = {
        let (press, pointing, on_action) = (press.clone(), pointing.clone(), on_action.clone());
        move |_: PointerEvent| {
            press.timer.take();
            press.start.set(None);
            if let Pointing::Drawing(from, to) = *pointing {
                pointing.set(Pointing::Nothing);
                on_action.emit(StageAction::Cut(from, to));
            }
        }
    };
    let onpointerleave = {
        let (press, pointing) = (press.clone(), pointing.clone());
        move |event: PointerEvent| {
            press.timer.take();
            press.start.set(None);
            // The browser also sends this event for a touch when scrolling starts.
            if event.pointer_type() == "mouse" || matches!(*pointing, Pointing::Drawing(..)) {
                pointing.set(Pointing::Nothing);
            }
        }
    };
    // A long press would open the browser's menu on some phones.
    let oncontextmenu = move |event: MouseEvent| {
        if dom::is_touch_device() {
            event.prevent_default();
        }
    };
    let overlay = match *pointing {
        Pointing::Nothing => Html::default(),
        Pointing::At(node, part, at) => {
            let found = view.nodes.iter().find(|other| other.id == node);
            let text = found.map(|node| explain(node, part)).unwrap_or_default();
            html! { <Tip {text} {at} /> }
        }
        Pointing::Drawing(from, to) => html! {
            <svg class="cut-line" viewBox={format!("0 0 {}", layout.size())} aria-hidden="true">
                <line x1={px(from.x)} y1={px(from.y)} x2={px(to.x)} y2={px(to.y)} />
            </svg>
        },
    };
    Pointer {
        onpointerdown: onpointerdown.into(),
        onpointermove: onpointermove.into(),
        onpointerup: onpointerup.into(),
        onpointerleave: onpointerleave.into(),
        oncontextmenu: oncontextmenu.into(),
        on_action: picture_action,
        overlay,
    }
}

#[derive(Properties, PartialEq)]
struct TipProps {
    text: String,
    at: Point,
}

/// An explanation beside the pointer.
#[component]
fn Tip(props: &TipProps) -> Html {
    let node = use_node_ref();
    {
        let (node, at) = (node.clone(), props.at);
        use_effect_with(props.text.clone(), move |_| place::beside(&node, at, 18.0));
    }
    // Screen readers get this information from the node's own label.
    html! { <p ref={node} class="tip-of-part" aria-hidden="true">{ &props.text }</p> }
}
