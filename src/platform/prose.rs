//! The static HTML of the page around the lab.

use super::dom;
pub(crate) use super::host::focus_goal;

/// The text of the element with this `id`.
pub(crate) fn text(id: &str) -> Option<String> {
    dom::by_id(id)?.text_content()
}

/// The kind of page: `sandbox`, `lesson`, `embed`.
pub(crate) fn page_kind() -> Option<String> {
    dom::document()?.body()?.get_attribute("data-view")
}
