//! Packs a session into a URL fragment, and unpacks it.
//!
//! [`lab_core::link`] formats and validates the text. This module compresses it; the page uses the
//! browser for that.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use lab_core::link::{
    FRAGMENT_BYTES_MAX, LinkError, PREFIX, Shared, TEXT_BYTES_MAX, check, check_replay,
};
use lab_core::session::{Opening, Session};
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};

/// Builds a link's contents by running a script to its end, or a saved session to its saved event.
///
/// # Errors
/// The script is invalid or never ends, or a saved session replays differently.
pub fn make(opening: Opening, script: &str, place: &str, view: &str) -> Result<Shared, LinkError> {
    let session = if Session::is_saved(script) {
        let session = Session::restore(opening, script)?;
        check_replay(script, &session)?;
        session
    } else {
        Session::new(Opening { setup: script.to_owned(), ..opening })?
    };
    Ok(Shared::of(&session, place, view))
}

/// Packs a session into a URL fragment.
///
/// # Errors
/// The fragment is too long.
pub fn pack(shared: &Shared) -> Result<String, LinkError> {
    fragment(PREFIX, &shared.text)
}

/// Packs any text into a fragment that starts with `prefix`.
pub(crate) fn fragment(prefix: &str, text: &str) -> Result<String, LinkError> {
    let deflated = compress_to_vec(text.as_bytes(), 9);
    let fragment = format!("{prefix}{}", BASE64_URL_SAFE_NO_PAD.encode(deflated));
    if fragment.len() > FRAGMENT_BYTES_MAX {
        return Err(LinkError::TooLong(fragment.len()));
    }
    Ok(fragment)
}

/// Unpacks a session from a URL fragment.
///
/// # Errors
/// The fragment does not come from this lab, or it is damaged or too large.
pub fn unpack(fragment: &str) -> Result<Shared, LinkError> {
    check(fragment)?;
    let packed = fragment.strip_prefix(PREFIX).unwrap_or_default();
    let deflated = BASE64_URL_SAFE_NO_PAD.decode(packed).map_err(|_| LinkError::Damaged)?;
    let bytes =
        decompress_to_vec_with_limit(&deflated, TEXT_BYTES_MAX).map_err(|error| {
            match error.status {
                TINFLStatus::HasMoreOutput => LinkError::TooLarge,
                _ => LinkError::Damaged,
            }
        })?;
    Shared::parse(String::from_utf8(bytes).map_err(|_| LinkError::Damaged)?)
}
