//! All browser APIs. Nothing outside this folder calls them.

pub(crate) mod bridge;
pub(crate) mod dom;
pub(crate) mod field;
pub(crate) mod frame;
pub(crate) mod host;
pub(crate) mod json;
pub(crate) mod observe;
pub(crate) mod paint;
pub(crate) mod place;
pub(crate) mod prose;
pub(crate) mod share;
pub(crate) mod split;

/// Bytes of memory that the program has taken from the browser.
pub(crate) fn memory_bytes() -> u64 {
    const PAGE_BYTES: u64 = 64 * 1024;
    #[cfg(target_arch = "wasm32")]
    let pages = core::arch::wasm32::memory_size::<0>() as u64;
    #[cfg(not(target_arch = "wasm32"))]
    let pages = 0;
    pages * PAGE_BYTES
}
