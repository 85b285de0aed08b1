//! Trace hashes for the browser tests: a seed must have the same trace here and natively. The
//! published program doesn't have this module.

use wasm_bindgen::prelude::wasm_bindgen;

/// The hash of the trace for a seed.
#[allow(unreachable_pub, reason = "called from JavaScript")]
#[wasm_bindgen(js_name = traceHash)]
pub fn trace_hash(seed: u64) -> String {
    lab_core::fingerprint::fingerprint(seed)
        .map_or_else(|error| error, |hash| format!("{hash:016x}"))
}
