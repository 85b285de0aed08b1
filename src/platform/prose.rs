//! The static HTML of the page around the lab.

use super::dom;
pub(crate) use super::host::focus_goal;

/// The text of the element with this `id`.
pub(crate) fn text(id: &str) -> Option<String> {
    dom::by_id(id)?.text_content()
}

/// Scrolls to the first element that matches a selector.
pub(crate) fn show(selector: &str) {
    let found =
        dom::document().and_then(|document| document.query_selector(selector).ok().flatten());
    if let Some(element) = found {
        element.scroll_into_view();
    }
}

/// The kind of page: `sandbox`, `lesson`, `embed`.
pub(crate) fn page_kind() -> Option<String> {
    dom::document()?.body()?.get_attribute("data-view")
}
