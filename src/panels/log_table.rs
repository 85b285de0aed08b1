//! Places in the table of the logs (node × index). It needs no browser.

use std::fmt;

/// Width of a column, and of the row headings, in pixels.
const COLUMN_PX: u32 = 76;
const HEAD_PX: u32 = 84;

/// One place of one log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Place {
    pub(crate) node: u8,
    pub(crate) index: u64,
}

/// For an attribute: `3:17`.
impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.node, self.index)
    }
}

impl Place {
    /// Parses what `Display` writes.
    pub(crate) fn parse(text: &str) -> Option<Place> {
        let (node, index) = text.split_once(':')?;
        Some(Place { node: node.parse().ok()?, index: index.parse().ok()? })
    }

    /// The `id` of its element.
    pub(crate) fn id(self) -> String {
        format!("log-{}-{}", self.node, self.index)
    }
}

/// Number of columns that fit into a width.
pub(crate) fn columns_in(width_px: u32) -> u64 {
    u64::from((width_px.saturating_sub(HEAD_PX) / COLUMN_PX).clamp(3, 40))
}

/// The place that an arrow key moves to.
pub(crate) fn step(at: Place, key: &str, nodes: &[u8]) -> Option<Place> {
    let row = nodes.iter().position(|node| *node == at.node)?;
    let other = |row: usize| Some(Place { node: *nodes.get(row)?, ..at });
    match key {
        "ArrowLeft" => Some(Place { index: at.index.checked_sub(1)?, ..at }),
        "ArrowRight" => Some(Place { index: at.index + 1, ..at }),
        "ArrowUp" => other(row.checked_sub(1)?),
        "ArrowDown" => other(row + 1),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_its_own_text_and_follows_arrow_keys() {
        let at = Place { node: 3, index: 17 };
        assert_eq!(Place::parse(&at.to_string()), Some(at));
        assert_eq!(Place::parse("3:"), None);
        assert_eq!(step(at, "ArrowUp", &[1, 3, 4]), Some(Place { node: 1, ..at }));
        assert_eq!(step(at, "ArrowDown", &[1, 3]), None);
        assert_eq!(step(at, "ArrowLeft", &[3]), Some(Place { index: 16, ..at }));
        assert_eq!(step(at, "a", &[3]), None);
    }

    #[test]
    fn shows_as_many_columns_as_fit() {
        assert_eq!([0, 300, 400, 9_000].map(columns_in), [3, 3, 4, 40]);
    }
}
