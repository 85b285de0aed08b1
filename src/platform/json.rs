//! JSON in the page, read with the browser's own parser.
//!
//! The build writes this data itself, so missing fields are simply empty and need no error
//! messages.

use js_sys::{Array, Reflect};
use wasm_bindgen::JsValue;

/// A JSON value.
pub(crate) struct Json(JsValue);

impl Json {
    /// Parses a text; `None` if it is not valid JSON.
    pub(crate) fn parse(text: &str) -> Option<Json> {
        js_sys::JSON::parse(text).ok().map(Json)
    }

    /// The options in the address of an embedded lab.
    pub(crate) fn embed_options() -> Json {
        Json(super::host::embed_options())
    }

    /// The field `name` of an object; `None` if it is missing or null.
    pub(crate) fn field(&self, name: &str) -> Option<Json> {
        let value = Reflect::get(&self.0, &JsValue::from_str(name)).ok()?;
        let is_there = !value.is_undefined() && !value.is_null();
        is_there.then_some(Json(value))
    }

    /// The text in field `name`.
    pub(crate) fn text(&self, name: &str) -> Option<String> {
        self.field(name)?.0.as_string()
    }

    /// The whole number in field `name`, with 53 bits as in JavaScript.
    pub(crate) fn number(&self, name: &str) -> Option<u64> {
        self.field(name)?.0.as_f64().map(|number| number as u64)
    }

    /// Whether field `name` is `true`.
    pub(crate) fn flag(&self, name: &str) -> bool {
        self.field(name).is_some_and(|value| value.0.is_truthy())
    }

    /// The elements of the list in field `name`; empty if it is missing.
    pub(crate) fn list(&self, name: &str) -> Vec<Json> {
        let list = self.field(name).map(|list| Array::from(&list.0));
        list.map_or_else(Vec::new, |list| list.iter().map(Json).collect())
    }

    /// The texts in the list in field `name`.
    pub(crate) fn texts(&self, name: &str) -> Vec<String> {
        self.field(name).map(|list| list.as_texts()).unwrap_or_default()
    }

    /// The texts in this list.
    pub(crate) fn as_texts(&self) -> Vec<String> {
        Array::from(&self.0).iter().filter_map(|element| element.as_string()).collect()
    }
}
