//! Compares two groups of a cluster's nodes: are both majorities, and which nodes do they share?

use catalogue::{Message, list, msg};

/// What two groups show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// A group has fewer nodes than this quorum.
    TooSmall(usize),
    /// Both are majorities, and these nodes are in both.
    Shared(Vec<u8>),
}

/// Compares two groups of a cluster with this many nodes. Each lists a node at most once.
pub fn compare(nodes: u8, one: &[u8], other: &[u8]) -> Finding {
    let quorum = usize::from(nodes) / 2 + 1;
    if one.len() < quorum || other.len() < quorum {
        return Finding::TooSmall(quorum);
    }
    Finding::Shared((1..=nodes).filter(|node| one.contains(node) && other.contains(node)).collect())
}

impl Finding {
    /// The sentence for the reader.
    pub fn message(&self) -> Message {
        match self {
            Finding::TooSmall(quorum) => msg!("majorities-too-small", quorum),
            Finding::Shared(nodes) => {
                let names = list(nodes.iter().map(|node| format!("n{node}")));
                msg!("majorities-shared", count = nodes.len(), nodes = names)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_two_majorities_share_a_node() {
        for nodes in 1..=7u8 {
            let group = |bits: u8| (1..=nodes).filter(|n| bits >> (n - 1) & 1 == 1).collect();
            let groups: Vec<Vec<u8>> = (0..1 << nodes).map(group).collect();
            for (one, other) in groups.iter().flat_map(|a| groups.iter().map(move |b| (a, b))) {
                let are_majorities = 2 * one.len().min(other.len()) > usize::from(nodes);
                let finding = compare(nodes, one, other);
                assert_eq!(
                    matches!(&finding, Finding::Shared(it) if !it.is_empty()),
                    are_majorities
                );
            }
        }
    }
}
