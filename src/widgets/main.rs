//! The widgets and charts of the lessons, built as a separate WebAssembly program.
//!
//! The boot script loads it when the first widget is about to scroll into view, and calls
//! [`widget`] for each one. Until then, or if loading fails, the page shows the author's fallback
//! text. The crates `widgets` and `lab-core` do the calculations, and [`live`] connects to the
//! session.
//!
//! Each widget is built once and then updated in place, which preserves keyboard focus.

#![cfg_attr(
    not(test),
    deny(
        clippy::unwrap_used,
        clippy::expect_used,
        clippy::panic,
        clippy::indexing_slicing,
        clippy::unreachable
    )
)]

mod availability;
mod boot;
mod chances;
mod chart;
mod dom;
mod live;
mod majorities;
mod people;
mod quorum;
mod session;
mod split_votes;
mod unit_files;

use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::HtmlElement;

fn main() {}

/// Replaces the content of `place` with the named widget. Returns false and changes nothing if the
/// name is unknown or the browser lacks a required feature.
#[wasm_bindgen]
pub fn widget(name: &str, place: HtmlElement) -> bool {
    let make: fn() -> Option<dom::El> = match name {
        "table-and-documents" => people::make,
        "monte-carlo" => chances::make,
        "split-votes" => split_votes::make,
        "two-majorities" => majorities::make,
        "quorum-table" => quorum::make,
        "availability" => availability::make,
        "service-generator" => unit_files::make,
        "chart-latency" => session::latency,
        "chart-terms" => session::terms,
        "chart-writes" => session::writes,
        "charts" => session::all,
        _ => return false,
    };
    match make() {
        Some(widget) => {
            dom::El::from(place).set_children([widget]);
            true
        }
        None => false,
    }
}
