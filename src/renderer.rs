//! Renders a lesson that came as a link or file: a program of its own, which only
//! `static/book/open-lesson.js` loads.

use js_sys::Uint8Array;
use lessons::Parcel;
use wasm_bindgen::prelude::{JsError, wasm_bindgen};

fn main() {}

/// Renders the lesson in these files, as [`Parcel::render`] does.
///
/// # Errors
/// What is wrong with the files, a line for each mistake.
#[wasm_bindgen]
pub fn render(names: Vec<String>, contents: Vec<Uint8Array>) -> Result<String, JsError> {
    let files = names.into_iter().zip(contents.iter().map(Uint8Array::to_vec)).collect();
    let page = Parcel::from_files(files).and_then(|parcel| parcel.render());
    page.map_err(|message| JsError::new(&message))
}
