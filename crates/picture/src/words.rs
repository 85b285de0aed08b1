//! Texts for numbers, times and states.

use std::fmt;

use catalogue::{Arg, t};
use lab_core::explain::view::{Condition, Knows, Level, Role, Seat};
use yew::AttrValue;
use yew::html::IntoPropValue;

/// Colour of a term in style sheets. Six colours repeat, and term 0 has none.
pub fn hue(term: u64) -> String {
    if term == 0 { "none".to_owned() } else { (term % 6).to_string() }
}

/// A node's name.
pub fn node(id: u8) -> String {
    format!("n{id}")
}

/// Name of a role in style sheets.
pub(crate) fn role_class(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::PreCandidate => "pre-vote",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

/// A role in one word.
pub fn role(role: Role) -> String {
    match role {
        Role::Follower => t!("role-follower"),
        Role::PreCandidate => t!("role-pre-candidate"),
        Role::Candidate => t!("role-candidate"),
        Role::Leader => t!("role-leader"),
    }
}

/// Text in a node's disc: its role, or its condition if it has none.
pub fn standing(condition: Condition, seat: Seat, role: Role) -> String {
    match condition {
        Condition::Running if seat == Seat::Learner => t!("role-learner"),
        Condition::Running => self::role(role),
        Condition::Paused => t!("condition-paused"),
        Condition::Crashed => t!("condition-down"),
        Condition::Unstarted => t!("condition-unstarted"),
        Condition::Destroyed => t!("condition-destroyed"),
        Condition::Removed => t!("condition-removed"),
    }
}

/// Name of a level in style sheets.
pub fn level(level: Level) -> &'static str {
    match level {
        Level::Good => "good",
        Level::Neutral => "neutral",
        Level::Warning => "warning",
        Level::Bad => "bad",
    }
}

/// Name of a request's state in style sheets.
pub fn knows_class(knows: Knows) -> &'static str {
    match knows {
        Knows::Waiting => "waiting",
        Knows::Acknowledged => "acknowledged",
        Knows::Failed => "failed",
        Knows::Unknown => "unknown",
    }
}

/// The state of a request as its client knows it, in one word.
pub fn knows(knows: Knows) -> String {
    match knows {
        Knows::Waiting => t!("request-state-waiting"),
        Knows::Acknowledged => t!("request-state-acknowledged"),
        Knows::Failed => t!("request-state-failed"),
        Knows::Unknown => t!("request-state-unknown"),
    }
}

/// Explanation of a request's state, if it needs one.
pub fn knows_explanation(knows: Knows) -> Option<String> {
    (knows == Knows::Unknown).then(|| t!("request-state-unknown-explained"))
}

/// A point in time: `12.480 s`.
pub fn seconds(micros: u64) -> String {
    let millis = micros / 1_000;
    format!("{}.{:03} s", millis / 1_000, millis % 1_000)
}

/// A duration with a suitable unit: `40 ms`, `1.5 s`.
pub fn span(micros: u64) -> String {
    if micros < 1_000 {
        format!("{micros} µs")
    } else if micros < 1_000_000 {
        format!("{} ms", Decimal::hundredths(micros as f64 / 1_000.0))
    } else {
        format!("{} s", Decimal::hundredths(micros as f64 / 1_000_000.0))
    }
}

/// A size as etcdctl rounds it: `66 kB`, `2.1 GB`.
pub(crate) fn bytes(bytes: u64) -> String {
    let (mut tenths, mut unit) = (bytes.saturating_mul(10), "B");
    for larger in ["kB", "MB", "GB", "TB"] {
        if tenths >= 9_995 {
            (tenths, unit) = ((tenths + 500) / 1_000, larger);
        }
    }
    let tenths = if tenths < 100 { tenths } else { (tenths + 5) / 10 * 10 };
    format!("{}\u{a0}{unit}", Decimal { units: tenths as i64, digits: 1 })
}

/// Parts per million as a percentage: `12.5 %`.
pub fn per_cent(parts: u32) -> String {
    format!("{} %", Decimal { units: i64::from(parts), digits: 4 })
}

/// A length or coordinate, rounded to a tenth of a pixel.
pub fn px(number: f64) -> Decimal {
    Decimal { units: (number * 10.0).round_ties_even() as i64, digits: 1 }
}

/// A decimal number without trailing zeros.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decimal {
    units: i64,
    /// Number of digits after the decimal point.
    digits: u32,
}

impl Decimal {
    /// `number`, rounded to hundredths.
    pub fn hundredths(number: f64) -> Decimal {
        Decimal { units: (number * 100.0).round_ties_even() as i64, digits: 2 }
    }
}

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Decimal { mut units, mut digits } = *self;
        while digits > 0 && units % 10 == 0 {
            units /= 10;
            digits -= 1;
        }
        let sign = if units < 0 { "-" } else { "" };
        let (units, one) = (units.unsigned_abs(), 10u64.pow(digits));
        write!(f, "{sign}{}", units / one)?;
        if digits == 0 {
            Ok(())
        } else {
            write!(f, ".{:0width$}", units % one, width = digits as usize)
        }
    }
}

/// Makes `<circle r={px(radius)} />` possible.
impl IntoPropValue<Option<AttrValue>> for Decimal {
    fn into_prop_value(self) -> Option<AttrValue> {
        Some(AttrValue::from(self.to_string()))
    }
}

/// A whole number with separators: `1,204`.
pub fn count(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::with_capacity(digits.len() + digits.len() / 3);
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// A number of events: `1 event`, `1,204 events`.
pub fn events(number: u64) -> String {
    t!("event-count", count = Arg::Count(number))
}

/// `text`, cut to at most `max_chars` characters.
pub fn cut(text: &str, max_chars: usize) -> String {
    if text.chars().count() <= max_chars {
        return text.to_owned();
    }
    let mut short: String = text.chars().take(max_chars.saturating_sub(1)).collect();
    short.push('…');
    short
}

/// A list of node names: `n1, n2 and n5`.
pub fn list(ids: &[u8]) -> String {
    t!("node-list", nodes = catalogue::list(ids.iter().map(|id| node(*id))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_times_with_a_unit() {
        assert_eq!(seconds(12_480_999), "12.480 s");
        assert_eq!(span(40_000), "40 ms");
        assert_eq!(span(1_500_000), "1.5 s");
        assert_eq!(span(250), "250 µs");
        assert_eq!(span(7_384_999), "7.38 s");
    }

    #[test]
    fn formats_decimals_without_trailing_zeros() {
        let shown = [0.0, 7.0, -0.04, -0.25, 12.34, -300.96].map(|number| px(number).to_string());
        assert_eq!(shown, ["0", "7", "0", "-0.2", "12.3", "-301"]);
        assert_eq!(per_cent(200_000), "20 %");
        assert_eq!(per_cent(10_502), "1.0502 %");
        assert_eq!(Decimal::hundredths(33.3333).to_string(), "33.33");
    }

    #[test]
    fn formats_sizes_with_a_unit() {
        let shown = [0, 999, 4_096, 65_536, 999_999, 2 << 30].map(bytes);
        let shown = shown.map(|size| size.replace('\u{a0}', " "));
        assert_eq!(shown, ["0 B", "999 B", "4.1 kB", "66 kB", "1 MB", "2.1 GB"]);
    }

    #[test]
    fn groups_digits() {
        assert_eq!(count(7), "7");
        assert_eq!(count(1_204), "1,204");
        assert_eq!(count(1_000_000), "1,000,000");
    }

    #[test]
    fn cuts_long_text_between_characters() {
        assert_eq!(cut("مرحبا", 3), "مر…");
        assert_eq!(cut("abc", 3), "abc");
    }

    #[test]
    fn lists_node_names() {
        assert_eq!(list(&[1, 2, 5]), "n1, n2 and n5");
        assert_eq!(list(&[4]), "n4");
    }
}
