//! Formats messages with the page's `static/shared/words.js`.

use js_sys::{Object, Reflect};
use wasm_bindgen::prelude::{JsValue, wasm_bindgen};

use crate::Arg;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = raftLabWords, js_name = format)]
    fn format_in_page(id: &str, args: &JsValue) -> String;
}

pub(crate) fn format(id: &str, args: &[(&str, Arg)]) -> String {
    if args.is_empty() {
        return format_in_page(id, &JsValue::UNDEFINED);
    }
    let object = Object::new();
    for (name, arg) in args {
        let value = match arg {
            Arg::Number(number) => JsValue::from_f64(*number as f64),
            // The page writes a BigInt with separators.
            Arg::Count(count) => JsValue::from(*count),
            Arg::Text(text) => JsValue::from_str(text),
            Arg::Message(message) => JsValue::from_str(&format(message.id, &message.args)),
        };
        // A plain object accepts every field.
        let _ = Reflect::set(&object, &JsValue::from_str(name), &value);
    }
    format_in_page(id, &object)
}
