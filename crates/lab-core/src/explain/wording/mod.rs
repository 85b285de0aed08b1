//! Sentences for the [facts](super::facts): each implements `Display` with the catalogue.
//!
//! Only code that shows a fact formats it. The simulation runs without a catalogue.

mod causes;
mod feed;
mod requests;
mod status;
mod violation;

use std::fmt;

use catalogue::{Arg, Message};
use sim::member::raft_core::NodeId;

use crate::explain::facts::Entries;

/// A node's name as an argument.
fn name(node: NodeId) -> Arg {
    Arg::Text(node.to_string())
}

/// A list of node names as an argument.
fn names(nodes: &[NodeId]) -> Arg {
    catalogue::list(nodes.iter().copied().map(name))
}

/// First index, last index and number of entries.
fn bounds(Entries { first, last }: Entries) -> (u64, u64, u64) {
    (first, last, last.saturating_sub(first) + 1)
}

/// Writes sentences with a space between them.
fn write_sentences(
    f: &mut fmt::Formatter<'_>,
    first: &Message,
    others: impl IntoIterator<Item = Message>,
) -> fmt::Result {
    write!(f, "{first}")?;
    others.into_iter().try_for_each(|sentence| write!(f, " {sentence}"))
}
