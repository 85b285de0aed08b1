//! The page's address, and the clipboard.

use wasm_bindgen::JsValue;
use yew::Callback;

use super::dom;
use super::host::{self, OnShared, Outcome};

/// Removes the link from the address, so that a reload opens the saved session.
pub(crate) fn unlink() {
    let Some(window) = dom::window() else { return };
    let (Ok(history), location) = (window.history(), window.location()) else { return };
    let (Ok(path), Ok(search)) = (location.pathname(), location.search()) else { return };
    // If the browser refuses, the link stays in the address.
    let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&(path + &search)));
}

/// Reloads the page.
pub(crate) fn reload() {
    if let Some(window) = dom::window() {
        // If the browser refuses, the page stays as it is.
        let _ = window.location().reload();
    }
}

/// Copies a text to the clipboard. `on_done` gets whether that worked.
pub(crate) fn copy(text: &str, on_done: Callback<bool>) {
    host::copy_text(text, OnShared::new(on_done.reform(|outcome| outcome == Outcome::Copied)));
}
