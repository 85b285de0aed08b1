//! Writes lists of nodes and stored bytes as text.

use std::fmt::Write as _;

use sim::member::kv_core::Bytes;
use sim::member::raft_core::NodeId;

/// A list of nodes: "n1", "n1 and n2", "n1, n2 and n3".
pub(crate) fn join(nodes: &[NodeId]) -> String {
    match nodes {
        [] => "nobody".to_owned(),
        [one] => one.to_string(),
        [rest @ .., last] => {
            let rest: Vec<String> = rest.iter().map(ToString::to_string).collect();
            format!("{} and {last}", rest.join(", "))
        }
    }
}

/// Bytes as text of at most `chars` characters. Bytes that are not UTF-8, and control characters,
/// are written as `\xff`.
pub(crate) fn readable(bytes: &Bytes, chars: usize) -> String {
    let mut text = String::new();
    // A character takes at most four bytes, so the rest can't be shown.
    let shown = chars.saturating_add(1).saturating_mul(4);
    for chunk in bytes.as_slice().get(..shown).unwrap_or(bytes.as_slice()).utf8_chunks() {
        for letter in chunk.valid().chars() {
            if letter.is_ascii_control() && !matches!(letter, '\n' | '\t') {
                escape(letter as u8, &mut text);
            } else {
                text.push(letter);
            }
        }
        for byte in chunk.invalid() {
            escape(*byte, &mut text);
        }
    }
    if let Some((end, _)) = text.char_indices().nth(chars) {
        text.truncate(end);
        text.push('…');
    }
    text
}

fn escape(byte: u8, text: &mut String) {
    // Writing into a string does not fail.
    let _ = write!(text, "\\x{byte:02x}");
}
