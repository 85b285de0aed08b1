//! Elements: finding, focusing, placing and measuring them.

use gloo_timers::callback::Timeout;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{
    Document, Element, Event, HtmlElement, HtmlInputElement, HtmlTextAreaElement, Window,
};
use yew::{BaseComponent, Html, NodeRef};

use super::frame::real_ms;
use picture::geometry::Point;
use picture::geometry::Size;

/// The window.
pub(crate) fn window() -> Option<Window> {
    web_sys::window()
}

/// The document.
pub(crate) fn document() -> Option<Document> {
    window()?.document()
}

/// The element with this `id`.
pub(crate) fn by_id(id: &str) -> Option<Element> {
    document()?.get_element_by_id(id)
}

/// Calls `then` in a task of its own, after those that are waiting.
pub(crate) fn soon(then: impl FnOnce() + 'static) {
    Timeout::new(0, then).forget();
}

/// Milliseconds of a task after which the next one begins. A slow phone takes several times as long.
const TASK_MS: f64 = 3.0;

/// Calls `step` until it returns false, and then `then`, in tasks of their own that are short, so
/// that the page can scroll in between.
pub(crate) fn in_short_tasks<S: 'static>(
    mut state: S,
    step: impl Fn(&mut S) -> bool + 'static,
    then: impl FnOnce(S) + 'static,
) {
    soon(move || {
        let start_ms = real_ms();
        while step(&mut state) {
            if real_ms() - start_ms > TASK_MS {
                return in_short_tasks(state, step, then);
            }
        }
        then(state);
    });
}

/// A call in the future, which is cancelled when this is dropped.
pub(crate) struct Timer(#[allow(dead_code, reason = "cancels when dropped")] Timeout);

/// Calls `then` after some milliseconds.
pub(crate) fn after(millis: u32, then: impl FnOnce() + 'static) -> Timer {
    Timer(Timeout::new(millis, then))
}

/// The size of the first element that matches `selector`, if it is shown.
pub(crate) fn size(selector: &str) -> Option<Size> {
    let rect = document()?.query_selector(selector).ok()??.get_bounding_client_rect();
    let size = Size { width: rect.width(), height: rect.height() };
    (size.width > 0.0 && size.height > 0.0).then_some(size)
}

/// What the element with this `id` contains, as a part of a component.
pub(crate) fn content(id: &str) -> Html {
    let nodes = by_id(id).map(|host| host.child_nodes());
    let nodes = nodes.iter().flat_map(|nodes| (0..nodes.length()).filter_map(|at| nodes.get(at)));
    nodes.map(Html::VRef).collect()
}

/// Mounts a component in the element with this `id` and replaces its content.
pub(crate) fn mount<C: BaseComponent>(id: &str, props: C::Properties) {
    if let Some(host) = by_id(id) {
        yew::Renderer::<C>::with_root_and_props(host, props).render();
    }
}

/// Moves the focus to the element with this `id` without scrolling.
pub(crate) fn focus(id: &str) {
    if let Some(element) = by_id(id) {
        focus_in_place(&element);
    }
}

/// Moves the focus to the first element inside the one with this `id` that can have it.
pub(crate) fn focus_in(id: &str) {
    const ABLE: &str = "textarea, input, select, button:not([disabled]), [tabindex='0']";
    let found = by_id(id).and_then(|element| element.query_selector(ABLE).ok().flatten());
    if let Some(element) = found {
        focus_in_place(&element);
    }
}

/// Moves the focus from the element with this `id` by `step` places among those that match a
/// selector, in a circle. The Tab key then returns to the new one.
pub(crate) fn focus_along(selector: &str, id: &str, step: i32) {
    let found = document().and_then(|document| document.query_selector_all(selector).ok());
    let (Some(found), Some(element)) = (found, by_id(id)) else { return };
    let count = i32::try_from(found.length()).unwrap_or(0);
    let here = (0..count).find(|at| item(&found, *at).as_ref() == Some(&element));
    let Some(here) = here else { return };
    if let Some(next) = item(&found, (here + step).rem_euclid(count.max(1))) {
        let _ = element.set_attribute("tabindex", "-1");
        let _ = next.set_attribute("tabindex", "0");
        focus_element(&next);
    }
}

/// Moves the focus to an HTML or SVG element without scrolling.
fn focus_in_place(element: &Element) {
    let options = web_sys::FocusOptions::new();
    options.set_prevent_scroll(true);
    // If the browser refuses, the focus stays where it is.
    if let Some(html) = element.dyn_ref::<HtmlElement>() {
        let _ = html.focus_with_options(&options);
    } else if let Some(svg) = element.dyn_ref::<web_sys::SvgElement>() {
        let _ = svg.focus_with_options(&options);
    }
}

/// Moves the focus to an HTML or SVG element and scrolls it into view.
pub(crate) fn focus_element(element: &Element) {
    if let Some(html) = element.dyn_ref::<HtmlElement>() {
        // If the browser refuses, the focus stays where it is.
        let _ = html.focus();
    } else if let Some(svg) = element.dyn_ref::<web_sys::SvgElement>() {
        let _ = svg.focus();
    }
}

/// Moves the focus to the first element inside that can have it.
pub(crate) fn focus_first(inside: &NodeRef) {
    let Some(element) = inside.cast::<Element>() else { return };
    let found = element
        .query_selector("button:not([disabled]), input:not([disabled]), select, textarea, a[href]");
    if let Ok(Some(first)) = found {
        focus_in_place(&first);
    }
}

/// Moves the focus by `step` places among the buttons inside, in a circle.
pub(crate) fn focus_step(inside: &NodeRef, step: i32) {
    let Some(element) = inside.cast::<Element>() else { return };
    let Ok(buttons) = element.query_selector_all("button:not([disabled])") else { return };
    let active = document().and_then(|document| document.active_element());
    let count = i32::try_from(buttons.length()).unwrap_or(0);
    if count == 0 {
        return;
    }
    let here = (0..count).find(|at| item(&buttons, *at).is_some() && item(&buttons, *at) == active);
    let next = here.map_or(0, |at| (at + step).rem_euclid(count));
    if let Some(button) = item(&buttons, next) {
        focus_element(&button);
    }
}

fn item(list: &web_sys::NodeList, at: i32) -> Option<Element> {
    list.get(u32::try_from(at).ok()?)?.dyn_into().ok()
}

/// The value of the field that an event came from.
pub(crate) fn value(event: &Event) -> String {
    let Some(target) = event.target() else { return String::new() };
    if let Some(input) = target.dyn_ref::<HtmlInputElement>() {
        input.value()
    } else if let Some(area) = target.dyn_ref::<HtmlTextAreaElement>() {
        area.value()
    } else if let Some(select) = target.dyn_ref::<web_sys::HtmlSelectElement>() {
        select.value()
    } else {
        String::new()
    }
}

/// The horizontal position of a pointer in its element, from 0 to 1 between two margins.
pub(crate) fn share_across(event: &web_sys::PointerEvent, margin: f64) -> Option<f64> {
    let element = event.target()?.dyn_into::<HtmlElement>().ok()?;
    let width = f64::from(element.client_width()) - 2.0 * margin;
    let x = f64::from(event.offset_x()) - margin;
    Some((x / width.max(1.0)).clamp(0.0, 1.0))
}

/// The position of a pointer in the box of an element, in CSS pixels.
pub(crate) fn position_in(node: &NodeRef, event: &web_sys::MouseEvent) -> Option<Point> {
    let place = node.cast::<Element>()?.get_bounding_client_rect();
    let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
    Some(Point { x: x - place.left(), y: y - place.top() })
}

/// Whether an event came from an element that matches a selector, or from inside one.
pub(crate) fn is_on(event: &Event, selector: &str) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    target.is_some_and(|target| target.closest(selector).ok().flatten().is_some())
}

/// Sends all further events of a pointer to an element, until it is released.
pub(crate) fn capture_pointer(node: &NodeRef, event: &web_sys::PointerEvent) {
    if let Some(element) = node.cast::<Element>() {
        // Only a pointer that was released already is refused.
        let _ = element.set_pointer_capture(event.pointer_id());
    }
}

/// An attribute of the element under a pointer, or of the nearest ancestor that has it.
pub(crate) fn data_under(event: &web_sys::PointerEvent, name: &str) -> Option<String> {
    let (x, y) = (event.client_x() as f32, event.client_y() as f32);
    let found = document()?.element_from_point(x, y)?;
    found.closest(&format!("[{name}]")).ok().flatten()?.get_attribute(name)
}

/// An attribute of the element that an event came from, or of the nearest ancestor that has it.
pub(crate) fn data(event: &Event, name: &str) -> Option<String> {
    let target: Element = event.target()?.dyn_into().ok()?;
    target.closest(&format!("[{name}]")).ok().flatten()?.get_attribute(name)
}

/// The inner width of an element in pixels.
pub(crate) fn width(node: &NodeRef) -> u32 {
    let width = node.cast::<Element>().map_or(0, |element| element.client_width());
    u32::try_from(width).unwrap_or(0)
}

/// Stops keyboard events at the element with this `id`: a page around the lab may have shortcuts.
pub(crate) fn stop_key_events_at(id: &str) {
    let Some(element) = by_id(id) else { return };
    let stop = Closure::<dyn Fn(Event)>::new(|event: Event| event.stop_propagation());
    for kind in ["keydown", "keypress", "keyup"] {
        // If the browser refuses, the events go on as before.
        let _ = element.add_event_listener_with_callback(kind, stop.as_ref().unchecked_ref());
    }
    stop.forget();
}

/// Scrolls an element to its end.
pub(crate) fn scroll_to_end(node: &NodeRef) {
    if let Some(element) = node.cast::<Element>() {
        element.set_scroll_top(element.scroll_height());
    }
}

/// Chooses the option with this value in a `select`.
pub(crate) fn choose(select: &NodeRef, value: &str) {
    if let Some(select) = select.cast::<web_sys::HtmlSelectElement>() {
        select.set_value(value);
    }
}

/// Scrolls a row sideways until the element with this `id` is visible, with a part of its
/// neighbour.
pub(crate) fn reveal(id: &str) {
    const PEEK: f64 = 40.0;
    let Some(element) = by_id(id) else { return };
    let Some(row) = element.parent_element() else { return };
    let (place, sight) = (element.get_bounding_client_rect(), row.get_bounding_client_rect());
    let before = (place.left() - PEEK - sight.left()).min(0.0);
    let after = (place.right() + PEEK - sight.right()).max(0.0);
    row.set_scroll_left(row.scroll_left() + (before + after) as i32);
}

/// Pixels by which an element is scrolled down.
pub(crate) fn scroll_top(node: &NodeRef) -> i32 {
    node.cast::<Element>().map_or(0, |element| element.scroll_top())
}

/// Whether an element is scrolled (almost) to its end.
pub(crate) fn at_end(node: &NodeRef) -> bool {
    node.cast::<Element>().is_none_or(|element| {
        element.scroll_height() - element.scroll_top() - element.client_height() < 24
    })
}

/// Whether a media query matches.
pub(crate) fn matches(query: &str) -> bool {
    window()
        .and_then(|window| window.match_media(query).ok().flatten())
        .is_some_and(|list| list.matches())
}

/// Whether the reader prefers reduced motion.
pub(crate) fn prefers_reduced_motion() -> bool {
    matches("(prefers-reduced-motion: reduce)")
}

/// Whether this is a touch device. Its keyboard may insert curly quotes.
pub(crate) fn is_touch_device() -> bool {
    matches("(pointer: coarse)")
}

/// Selects the text of a field.
pub(crate) fn select_all(target: Option<web_sys::EventTarget>) {
    if let Some(field) = target.and_then(|target| target.dyn_into::<HtmlInputElement>().ok()) {
        field.select();
    }
}

/// Whether text is selected, so that Ctrl-C copies it.
pub(crate) fn has_selection() -> bool {
    window()
        .and_then(|window| window.get_selection().ok().flatten())
        .is_some_and(|selection| !selection.is_collapsed())
}

/// Whether the focus stays inside an element when it moves to `next`.
pub(crate) fn holds_focus(node: &NodeRef, next: Option<web_sys::EventTarget>) -> bool {
    let next = next.and_then(|target| target.dyn_into::<web_sys::Node>().ok());
    match (node.cast::<web_sys::Node>(), next) {
        (Some(node), next @ Some(_)) => node.contains(next.as_ref()),
        (Some(_) | None, None) | (None, Some(_)) => false,
    }
}
