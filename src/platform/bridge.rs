//! Places widgets and charts inside the lab's components.

use yew::NodeRef;

use super::host;

/// Creates the widget that an element names.
pub(crate) fn fill(place: &NodeRef) {
    if let Some(place) = place.cast() {
        host::make_widget(&place);
    }
}
