//! Sizes of resizable parts of the page: saved in storage and set as custom properties.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, PointerEvent};
use yew::NodeRef;

use super::{dom, host};
use crate::panels::splitter::Split;

/// The saved size of a part, in per cent.
pub(crate) fn saved(split: Split) -> Option<i32> {
    host::saved_value(split.name())?.parse().ok()
}

/// Sets and saves the size of a part in per cent; `None` resets it.
pub(crate) fn set(split: Split, share: Option<i32>) {
    let root = dom::document().and_then(|document| document.document_element());
    let Some(root) = root.and_then(|root| root.dyn_into::<HtmlElement>().ok()) else { return };
    let value = share.map(|share| share.to_string()).unwrap_or_default();
    let size = if share.is_some() { format!("{value}%") } else { String::new() };
    // An empty value removes the property.
    let _ = root.style().set_property(&format!("--{}", split.name()), &size);
    host::save_value(split.name(), &value);
}

/// The measured size of the part next to a bar, in per cent.
pub(crate) fn measure(bar: &NodeRef, split: Split) -> Option<i32> {
    let bar = bar.cast::<Element>()?;
    let whole = bar.parent_element()?.get_bounding_client_rect();
    let share = match split {
        Split::Terminal => {
            bar.previous_element_sibling()?.get_bounding_client_rect().width() / whole.width()
        }
        Split::Panels => {
            bar.next_element_sibling()?.get_bounding_client_rect().height() / whole.height()
        }
    };
    Some((share * 100.0).round() as i32)
}

/// Captures the pointer for a bar until it is released.
pub(crate) fn hold(event: &PointerEvent) {
    if let Some(bar) = bar_of(event) {
        // A pointer that has left already cannot be captured.
        let _ = bar.set_pointer_capture(event.pointer_id());
    }
}

/// The size in per cent at the position of a captured pointer.
pub(crate) fn dragged(event: &PointerEvent, split: Split) -> Option<i32> {
    let bar = bar_of(event)?;
    if !bar.has_pointer_capture(event.pointer_id()) {
        return None;
    }
    let whole = bar.parent_element()?.get_bounding_client_rect();
    let share = match split {
        Split::Terminal => (f64::from(event.client_x()) - whole.left()) / whole.width(),
        Split::Panels => (whole.bottom() - f64::from(event.client_y())) / whole.height(),
    };
    Some((share * 100.0).round() as i32)
}

fn bar_of(event: &PointerEvent) -> Option<Element> {
    event.target()?.dyn_into().ok()
}
