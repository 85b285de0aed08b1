//! Units of the measured figures, and how they are printed.

/// Unit in which a figure is printed. Times are measured in seconds, and sizes in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    PerSecond,
    /// Ratio of two speeds.
    Speedup,
    /// Ratio of a late cost to an early cost.
    Growth,
    Minutes,
    Milliseconds,
    Microseconds,
    Megabytes,
    Kilobytes,
    Bytes,
    Count,
}

impl Unit {
    /// Measured value of one printed unit, number of decimals, and suffix.
    fn format(self) -> (f64, usize, &'static str) {
        match self {
            Unit::PerSecond => (1.0, 0, "/s"),
            Unit::Speedup | Unit::Growth => (1.0, 2, "×"),
            Unit::Minutes => (60.0, 1, " min"),
            Unit::Milliseconds => (1e-3, 1, " ms"),
            Unit::Microseconds => (1e-6, 1, " µs"),
            Unit::Megabytes => (1e6, 1, " MB"),
            Unit::Kilobytes => (1e3, 1, " kB"),
            Unit::Bytes => (1.0, 0, " B"),
            Unit::Count => (1.0, 0, ""),
        }
    }

    /// Prints a value with its unit, such as `1,340,000/s`.
    pub(super) fn text(self, value: f64) -> String {
        let (scale, decimals, suffix) = self.format();
        let number = format!("{:.decimals$}", self.rounded(value) / scale);
        let first_digit = usize::from(number.starts_with('-'));
        let mut end = number.find('.').unwrap_or(number.len());
        let mut text = number + suffix;
        while end > first_digit + 3 {
            end -= 3;
            text.insert(end, ',');
        }
        text
    }

    /// Rounds a value to the precision in which it is printed.
    pub(super) fn rounded(self, value: f64) -> f64 {
        let (scale, decimals, _) = self.format();
        let step = (0..decimals).fold(scale, |step, _| step / 10.0);
        (value / step).round() * step
    }

    /// Whether the printed value is at least as good as the limit.
    pub(super) fn meets(self, value: f64, limit: f64) -> bool {
        let (value, limit) = (self.rounded(value), self.rounded(limit));
        let is_speed = matches!(self, Unit::PerSecond | Unit::Speedup);
        if is_speed { value >= limit } else { value <= limit }
    }

    /// Reads a value that [`Unit::text`] printed.
    #[cfg(test)]
    pub(super) fn parse(self, text: &str) -> Option<f64> {
        let (scale, _, suffix) = self.format();
        Some(text.strip_suffix(suffix)?.replace(',', "").parse::<f64>().ok()? * scale)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prints_rounded_numbers_with_separators() {
        assert_eq!(Unit::PerSecond.text(1_340_000.4), "1,340,000/s");
        assert_eq!(Unit::Count.text(999.0), "999");
        assert_eq!(Unit::Count.text(-999.0), "-999");
        assert_eq!(Unit::Kilobytes.text(1_783_347.0), "1,783.3 kB");
        assert_eq!(Unit::Microseconds.text(0.000_008_56), "8.6 µs");
    }

    #[test]
    fn meets_a_limit_that_prints_the_same() {
        assert!(Unit::Milliseconds.meets(0.050_04, 0.050));
        assert!(!Unit::Milliseconds.meets(0.050_06, 0.050));
        assert!(Unit::Speedup.meets(1.996, 2.0));
        assert!(!Unit::Speedup.meets(1.994, 2.0));
    }
}
