//! Measured figures: one value per name, place and round.

use std::collections::BTreeMap;

/// Environment in which a figure was measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Place {
    /// A native program, built for speed.
    Native,
    /// WebAssembly, built exactly as the page is.
    Page,
    /// WebAssembly, with everything built for size.
    Small,
    /// The page itself, in Chromium.
    Browser,
    /// A clean clone, with the tools and the browser installed.
    Clone,
}

impl Place {
    /// Column heading in the tables.
    pub(super) fn heading(self) -> &'static str {
        match self {
            Place::Native => "native",
            Place::Page => "wasm, as the page",
            Place::Small => "wasm, built for size",
            Place::Browser => "the page in Chromium",
            Place::Clone => "in a clone, with tools and browser installed",
        }
    }
}

/// All figures of a run.
#[derive(Clone, Debug, Default)]
pub(super) struct Figures(BTreeMap<(String, Place), Vec<f64>>);

impl Figures {
    /// Records a line `name TAB value`. Returns false for any other line.
    pub(super) fn add(&mut self, place: Place, line: &str) -> bool {
        let Some((name, value)) = line.split_once('\t') else { return false };
        let Ok(value) = value.trim().parse::<f64>() else { return false };
        if !value.is_finite() {
            return false;
        }
        self.0.entry((name.to_owned(), place)).or_default().push(value);
        true
    }

    /// Median of the rounds, if the figure was measured in this place.
    pub(super) fn median(&self, name: &str, place: Place) -> Option<f64> {
        let mut sorted = self.0.get(&(name.to_owned(), place))?.clone();
        sorted.sort_by(f64::total_cmp);
        Some((sorted[(sorted.len() - 1) / 2] + sorted[sorted.len() / 2]) / 2.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_only_lines_with_a_name_and_a_number() {
        let mut figures = Figures::default();
        for other in ["", "x", "x y", "x\tfast", "x\tNaN"] {
            assert!(!figures.add(Place::Native, other), "{other:?}");
        }
        assert!(figures.add(Place::Native, "seek/worst\t0.0031"));
        assert_eq!(figures.median("seek/worst", Place::Native), Some(0.0031));
        assert_eq!(figures.median("seek/worst", Place::Page), None);
    }

    #[test]
    fn takes_the_median_of_odd_and_even_numbers_of_rounds() {
        for (rounds, median) in [(&[5.0, 1.0, 4.0, 2.0, 3.0][..], 3.0), (&[1.0, 4.0], 2.5)] {
            let mut figures = Figures::default();
            for value in rounds {
                assert!(figures.add(Place::Page, &format!("x\t{value}")));
            }
            assert_eq!(figures.median("x", Place::Page), Some(median));
        }
    }
}
