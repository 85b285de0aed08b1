//! Imports from the object `raftLab`, which the boot script provides.

use js_sys::Function;
use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen]
extern "C" {
    /// Sends the lab an encoded question. `reply` gets the encoded answer as a `Uint8Array`. Does
    /// nothing while the lab isn't running.
    #[wasm_bindgen(js_namespace = raftLab)]
    pub(crate) fn ask(question: &[u8], reply: &Function);

    /// Runs lines in the lab, as if the reader had typed them.
    #[wasm_bindgen(js_namespace = raftLab)]
    pub(crate) fn act(lines: &str);

    /// Calls `listener` whenever the answers may have changed. It can't be removed.
    #[wasm_bindgen(js_namespace = raftLab, js_name = onNews)]
    pub(crate) fn on_news(listener: &Function);

    /// Fires `change` when the reader chooses a theme.
    #[wasm_bindgen(js_namespace = raftLab)]
    pub(crate) fn theme() -> web_sys::EventTarget;

    /// Copies a text to the clipboard. `on_done` gets `"copied"` or `"refused"`.
    #[wasm_bindgen(js_namespace = raftLab, js_name = copyText)]
    pub(crate) fn copy_text(text: &str, on_done: &Function);

    /// Downloads a text as a file.
    #[wasm_bindgen(js_namespace = raftLab, js_name = saveFile)]
    pub(crate) fn save_file(name: &str, text: &str);
}
