//! Positions of menus, and scrolling inside panels.

use web_sys::{Element, HtmlElement};
use yew::NodeRef;

use super::dom;
use picture::geometry::Point;
use picture::words::px;

/// Distance between a menu and the edge of its area, in pixels.
const GAP: f64 = 8.0;

fn window_height() -> f64 {
    let height = dom::window().and_then(|window| window.inner_height().ok());
    height.and_then(|height| height.as_f64()).unwrap_or(f64::MAX)
}

/// Places a menu `reach` pixels beside a point of its parent. If it is taller than the parent, it
/// extends above and below, down to the end of the window.
///
/// The content security policy forbids style attributes, but not style properties.
pub(crate) fn beside(menu: &NodeRef, at: Point, reach: f64) {
    let Some(menu) = menu.cast::<HtmlElement>() else { return };
    let Some(parent) = menu.offset_parent() else { return };
    let style = menu.style();
    let top = parent.get_bounding_client_rect().top();
    // The card around the stage starts below the page's header.
    let card = parent.closest(".lab-card").ok().flatten();
    let ceiling = card.map_or(top, |card| card.get_bounding_client_rect().top()) - top + GAP;
    let floor = window_height() - top - GAP;
    let _ = style.set_property("max-height", &format!("{}px", px(floor - ceiling)));
    let (width, height) = (f64::from(menu.offset_width()), f64::from(menu.offset_height()));
    let room = f64::from(parent.client_width()) - width - GAP;
    let (right, left) = (at.x + reach, at.x - reach - width);
    // On the outer side if there is room, so that the neighbours stay visible.
    let is_right = at.x >= f64::from(parent.client_width()) / 2.0;
    let sides = if is_right { [right, left] } else { [left, right] };
    let side = sides.into_iter().find(|x| (GAP..=room).contains(x));
    let x = side.unwrap_or(at.x - width / 2.0).min(room).max(GAP);
    let y = match side {
        Some(_) => at.y - reach,
        None if at.y + reach + height <= floor => at.y + reach,
        None => at.y - reach - height,
    };
    let y = y.min(floor - height).max(ceiling);
    let _ = style.set_property("left", &format!("{}px", px(x)));
    let _ = style.set_property("top", &format!("{}px", px(y)));
}

/// Scrolls the panel around the element with this `id` until the element is visible, or at least
/// its start. The page itself does not scroll.
pub(crate) fn into_view(id: &str) {
    let Some(element) = dom::by_id(id) else { return };
    let mut around = element.parent_element();
    while let Some(panel) = around {
        if panel.scroll_height() > panel.client_height() {
            scroll(&panel, &element);
        }
        if panel.get_attribute("role").as_deref() == Some("tabpanel") {
            return;
        }
        around = panel.parent_element();
    }
}

fn scroll(panel: &Element, element: &Element) {
    let (sight, place) = (panel.get_bounding_client_rect(), element.get_bounding_client_rect());
    let below = (place.bottom() + GAP - sight.bottom()).min(place.top() - GAP - sight.top());
    let above = place.top() - GAP - sight.top();
    let by = if above < 0.0 { above } else { below.max(0.0) };
    panel.set_scroll_top(panel.scroll_top() + by as i32);
}
