//! Comparison of the nodes' stores, key by key. It needs no browser.

use std::collections::BTreeMap;

use lab_core::explain::view::{Condition, KeyRow, NodeView};

/// One key on all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    pub(crate) key: String,
    /// One for each node, in the order of the nodes.
    pub(crate) cells: Vec<Cell>,
}

/// One key on one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cell {
    /// The key on this node, if it exists there.
    pub(crate) row: Option<KeyRow>,
    /// The difference from what most nodes have, if any.
    pub(crate) differs: Option<Difference>,
}

/// How a key on one node differs from the same key on most nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Difference {
    Missing,
    OnlyHere,
    Older,
    Newer,
    /// Another value at the same revision.
    Diverged,
    /// The node is down, so its store can't be compared.
    Down,
}

/// The rows of the table, in the order of the keys. Nodes that are down are not compared.
pub(crate) fn rows(nodes: &[&NodeView]) -> Vec<Row> {
    let mut keys: BTreeMap<&str, Vec<Option<&KeyRow>>> = BTreeMap::new();
    for (place, node) in nodes.iter().enumerate() {
        for row in &node.keys {
            let cells = keys.entry(&row.key).or_insert_with(|| vec![None; nodes.len()]);
            if let Some(cell) = cells.get_mut(place) {
                *cell = Some(row);
            }
        }
    }
    let runs: Vec<bool> = nodes.iter().map(|node| is_up(node)).collect();
    keys.into_iter()
        .map(|(key, cells)| Row { key: key.to_owned(), cells: compare(&cells, &runs) })
        .collect()
}

fn is_up(node: &NodeView) -> bool {
    matches!(node.condition, Condition::Running | Condition::Paused)
}

fn compare(cells: &[Option<&KeyRow>], runs: &[bool]) -> Vec<Cell> {
    let face = |cell: Option<&KeyRow>| cell.map(|row| (row.value.clone(), row.mod_revision));
    let running = || cells.iter().zip(runs).filter(|(_, runs)| **runs).map(|(cell, _)| *cell);
    let count = |of: &Option<&KeyRow>| running().filter(|cell| face(*cell) == face(*of)).count();
    let common = running().max_by_key(count).flatten();
    let difference = |cell: Option<&KeyRow>| match (cell, common) {
        _ if face(cell) == face(common) => None,
        (None, _) => Some(Difference::Missing),
        (Some(_), None) => Some(Difference::OnlyHere),
        (Some(row), Some(common)) if row.mod_revision < common.mod_revision => {
            Some(Difference::Older)
        }
        (Some(row), Some(common)) if row.mod_revision > common.mod_revision => {
            Some(Difference::Newer)
        }
        (Some(_), Some(_)) => Some(Difference::Diverged),
    };
    let cell = |(cell, runs): (&Option<&KeyRow>, &bool)| Cell {
        row: cell.cloned(),
        differs: if *runs { difference(*cell) } else { Some(Difference::Down) },
    };
    cells.iter().zip(runs).map(cell).collect()
}

#[cfg(test)]
mod tests {
    use super::Difference::{Diverged, Down, Missing, Newer, Older, OnlyHere};
    use super::*;

    fn row(value: &str, mod_revision: i64) -> KeyRow {
        KeyRow {
            key: "name".to_owned(),
            value: value.to_owned(),
            create_revision: 2,
            mod_revision,
            version: 1,
        }
    }

    #[test]
    fn marks_values_that_differ_from_most_nodes() {
        let (joe, joan, jane) = (row("joe", 2), row("joan", 3), row("jane", 3));
        let marks = |cells: &[Option<&KeyRow>]| -> Vec<Option<Difference>> {
            let runs = vec![true; cells.len()];
            compare(cells, &runs).iter().map(|cell| cell.differs).collect()
        };
        let (joe, joan, jane) = (Some(&joe), Some(&joan), Some(&jane));
        assert_eq!(marks(&[joe, joan, joan, None]), [Some(Older), None, None, Some(Missing)]);
        assert_eq!(marks(&[joe, joe, joan]), [None, None, Some(Newer)]);
        assert_eq!(marks(&[joan, joan, jane]), [None, None, Some(Diverged)]);
        assert_eq!(marks(&[None, None, jane]), [None, None, Some(OnlyHere)]);
        let with_one_down = compare(&[joan, None, None], &[true, false, false]);
        let marks: Vec<_> = with_one_down.iter().map(|cell| cell.differs).collect();
        assert_eq!(marks, [None, Some(Down), Some(Down)], "nodes that are down don't count");
    }
}
