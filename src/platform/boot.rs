//! The object `raftLab` of the boot file (`static/start/boot.js`).

use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// The object itself.
pub(super) fn raft_lab() -> Option<JsValue> {
    Reflect::get(&js_sys::global(), &JsValue::from_str("raftLab")).ok()
}

/// Calls one of its functions.
pub(super) fn call(name: &str, arguments: &[JsValue]) -> Option<JsValue> {
    let raft_lab = raft_lab()?;
    let function = Reflect::get(&raft_lab, &JsValue::from_str(name)).ok()?;
    let function: Function = function.dyn_into().ok()?;
    function.apply(&raft_lab, &arguments.iter().collect::<Array>()).ok()
}

/// Passes every panic to the boot file, which shows the message and offers the session's script.
pub(crate) fn report_panics() {
    // Set through Yew, which replaces any other hook when it mounts the page.
    yew::set_custom_panic_hook(Box::new(|info| {
        call("panic", &[info.to_string().into()]);
    }));
}

/// Tells the page around an embedded lab: `ready`, `goal`, or `error` with a message.
pub(crate) fn tell_host(what: &str, message: &str) {
    call("tellHost", &[what.into(), message.into()]);
}
