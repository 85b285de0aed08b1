//! Links and files, through the object `raftLab` of the boot file and `static/shared/share.js`.

use js_sys::Reflect;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::Closure;
use yew::Callback;

use super::{boot, dom};

/// The link in the address: its fragment, and the text in it if that could be decompressed.
pub(crate) fn linked() -> Option<(String, Option<String>)> {
    let linked = Reflect::get(&boot::raft_lab()?, &JsValue::from_str("linked")).ok()?;
    let field = |name: &str| Reflect::get(&linked, &JsValue::from_str(name)).ok()?.as_string();
    Some((field("fragment")?, field("text")))
}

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

/// Gets the outcome of an operation and a detail.
pub(crate) type OnDone = Callback<(String, Option<String>)>;

/// Copies a link that opens `text` on the page `place`.
pub(crate) fn copy_link(text: &str, place: &str, on_done: OnDone) {
    call("copyLink", &[text.into(), place.into(), js_function(on_done)]);
}

/// Copies the HTML of a frame that shows `text`.
pub(crate) fn copy_frame(text: &str, on_done: OnDone) {
    call("copyFrame", &[text.into(), js_function(on_done)]);
}

/// Copies a text to the clipboard. The outcome is `copied` or `refused`.
pub(crate) fn copy(text: &str, on_done: OnDone) {
    call("copy", &[text.into(), js_function(on_done)]);
}

/// Opens `text` in the sandbox in a new window. `on_done` is called only if that fails.
pub(crate) fn leave(text: &str, on_done: OnDone) {
    call("leave", &[text.into(), js_function(on_done)]);
}

/// Saves a text as a file.
pub(crate) fn save(name: &str, text: &str) {
    call("save", &[name.into(), text.into()]);
}

/// Opens a file dialog. `on_done` gets the name of the file, and its text unless it is too large.
pub(crate) fn open(on_done: OnDone) {
    call("open", &[js_function(on_done)]);
}

/// A JavaScript function that can be called once.
fn js_function(on_done: OnDone) -> JsValue {
    Closure::once_into_js(move |outcome: JsValue, detail: JsValue| {
        on_done.emit((outcome.as_string().unwrap_or_default(), detail.as_string()));
    })
}

/// Calls `raftLab.share`, which loads `static/shared/share.js` and calls the function `name` there.
fn call(name: &str, arguments: &[JsValue]) {
    let arguments: Vec<JsValue> =
        [name.into()].into_iter().chain(arguments.iter().cloned()).collect();
    boot::call("share", &arguments);
}
