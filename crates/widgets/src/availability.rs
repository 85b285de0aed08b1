//! Computes how often a cluster has a quorum, for one to seven nodes.
//!
//! It assumes that each node is down for a given share of the time, *independently of the others*.
//! Reality is worse: a power cut, a bad update or a full disk affects several nodes at once. The
//! calculation is exact: probabilities are whole hundred-thousandths, so a product of seven is
//! below 10³⁵ and fits into a `u128`.

use catalogue::{Arg, Message, ToArg, msg};
use sim::NODES_MAX;

/// A probability in hundred-thousandths: `Chance(1_000)` is 1 %.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Chance(pub u32);

impl Chance {
    /// 100 %.
    pub const CERTAIN: Chance = Chance(100_000);
}

/// Unit of [`Row::down`]: this much means always.
pub const WHOLE: u64 = 1_000_000_000_000_000;
/// Seconds of a year of 365 days.
const YEAR_SECONDS: u64 = 31_536_000;

/// Availability for one cluster size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// Number of nodes.
    pub nodes: u8,
    /// Size of a quorum.
    pub quorum: u8,
    /// Number of nodes that can be down without losing the quorum.
    pub tolerance: u8,
    /// Share of the time without a quorum, in parts of [`WHOLE`], rounded.
    pub down: u64,
    /// The same time per year of 365 days, in milliseconds, rounded.
    pub down_ms_a_year: u64,
    /// Availability as text: `99.97 %`. Never rounded up.
    pub up_text: String,
    /// The same downtime per year, in a suitable unit.
    pub downtime: Downtime,
}

/// Availability of clusters with one to seven nodes. Each node is down with this probability.
///
/// A chance above [`Chance::CERTAIN`] is taken for that.
pub fn table(node_down: Chance) -> Vec<Row> {
    (1..=NODES_MAX).map(|nodes| row(nodes, node_down)).collect()
}

/// The same as texts: instances, quorum, fault tolerance, availability, downtime per year.
pub fn rows(node_down: Chance) -> Vec<[String; 5]> {
    let texts = |row: Row| {
        let Row { nodes, quorum, tolerance, up_text, downtime, .. } = row;
        [
            nodes.to_string(),
            quorum.to_string(),
            tolerance.to_string(),
            up_text,
            downtime.long().to_string(),
        ]
    };
    table(node_down).into_iter().map(texts).collect()
}

fn row(nodes: u8, node_down: Chance) -> Row {
    let quorum = nodes / 2 + 1;
    let tolerance = nodes - quorum;
    let down = without_quorum(nodes, tolerance, node_down);
    let down_ms_a_year = rounded(u128::from(down) * u128::from(YEAR_SECONDS) * 1_000, WHOLE.into());
    Row {
        nodes,
        quorum,
        tolerance,
        down,
        down_ms_a_year,
        up_text: up_text(WHOLE - down),
        downtime: Downtime::from_ms(down_ms_a_year),
    }
}

/// Probability that more than `tolerance` nodes are down (binomial distribution).
fn without_quorum(nodes: u8, tolerance: u8, Chance(down): Chance) -> u64 {
    let whole = u128::from(Chance::CERTAIN.0);
    let down = u128::from(down).min(whole);
    let ways = |failed: u8| {
        (0..failed).fold(1_u128, |ways, k| ways * u128::from(nodes - k) / u128::from(k + 1))
    };
    let chance = |failed: u8| {
        ways(failed) * down.pow(failed.into()) * (whole - down).pow((nodes - failed).into())
    };
    let sum: u128 = (tolerance + 1..=nodes).map(chance).sum();
    let all = whole.pow(nodes.into());
    let part = u128::from(WHOLE);
    if all >= part { rounded(sum, all / part) } else { rounded(sum * part, all) }
}

fn rounded(sum: u128, by: u128) -> u64 {
    u64::try_from((sum + by / 2) / by).unwrap_or(u64::MAX)
}

/// All leading nines and two more digits, rounded down.
fn up_text(up: u64) -> String {
    if up == WHOLE {
        return "100 %".to_owned();
    }
    // Two digits before the point, and thirteen after it.
    let digits = format!("{up:015}");
    let nines = digits.bytes().take_while(|digit| *digit == b'9').count();
    let kept = digits.get(..(nines + 2).clamp(4, 15)).unwrap_or(&digits);
    let (before, after) = kept.split_at(2);
    let before = before.strip_prefix('0').unwrap_or(before);
    match after.trim_end_matches('0') {
        "" => format!("{before} %"),
        after => format!("{before}.{after} %"),
    }
}

/// A rounded duration, with one decimal below ten units.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Downtime {
    unit: TimeUnit,
    tenths: u64,
}

/// A unit of time. Its value is its length in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TimeUnit {
    Day = 86_400_000,
    Hour = 3_600_000,
    Minute = 60_000,
    Second = 1_000,
    Millisecond = 1,
}

impl Downtime {
    /// Rounds a number of milliseconds to the largest unit that fits.
    pub fn from_ms(ms: u64) -> Downtime {
        // Almost 60 minutes are written as an hour.
        let fits = |unit: &TimeUnit| 20 * ms >= 19 * *unit as u64 + *unit as u64 / 2;
        let units = [TimeUnit::Day, TimeUnit::Hour, TimeUnit::Minute, TimeUnit::Second];
        let unit = units.into_iter().find(fits).unwrap_or(TimeUnit::Millisecond);
        let length = unit as u64;
        let tenths = match (10 * ms + length / 2) / length {
            100.. => (ms + length / 2) / length * 10,
            tenths => tenths,
        };
        Downtime { unit, tenths }
    }

    /// The duration with its unit spelled out: "2.6 hours".
    pub fn long(self) -> Message {
        let amount = self.amount();
        match self.unit {
            TimeUnit::Day => msg!("downtime-days", amount),
            TimeUnit::Hour => msg!("downtime-hours", amount),
            TimeUnit::Minute => msg!("downtime-minutes", amount),
            TimeUnit::Second => msg!("downtime-seconds", amount),
            TimeUnit::Millisecond if self.tenths == 0 => msg!("downtime-none"),
            TimeUnit::Millisecond => msg!("downtime-milliseconds", amount),
        }
    }

    /// The duration with its unit abbreviated: "2.6 h".
    pub fn short(self) -> Message {
        let amount = self.amount();
        match self.unit {
            TimeUnit::Day => msg!("downtime-short-days", amount),
            TimeUnit::Hour => msg!("downtime-short-hours", amount),
            TimeUnit::Minute => msg!("downtime-short-minutes", amount),
            TimeUnit::Second => msg!("downtime-short-seconds", amount),
            TimeUnit::Millisecond if self.tenths == 0 => msg!("downtime-short-none"),
            TimeUnit::Millisecond => msg!("downtime-short-milliseconds", amount),
        }
    }

    /// A whole amount is a number, so that it selects a plural form. A fraction is text.
    fn amount(self) -> Arg {
        match (self.tenths / 10, self.tenths % 10) {
            (units, 0) => units.to_arg(),
            (units, tenths) => Arg::Text(format!("{units}.{tenths}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Calculated by hand. One in a hundred, p = 0.01, q = 0.99: 1 node: p; 2: 1 − q²; 3: 3p²q +
    /// p³; 4: 6p²q² + 4p³q + p⁴; 5: 10p³q² + 5p⁴q + p⁵; 6: 20p³q³ + 15p⁴q² + 6p⁵q + p⁶; 7: 35p⁴q³ +
    /// 21p⁵q² + 7p⁶q + p⁷.
    #[test]
    fn matches_the_binomial_distribution() {
        let table = table(Chance(1_000));
        let down: Vec<u64> = table.iter().map(|row| row.down).collect();
        assert_eq!(
            down,
            [
                10_000_000_000_000, // 0.01
                19_900_000_000_000, // 0.0199
                298_000_000_000,    // 0.000297 + 0.000001
                592_030_000_000,    // 0.00058806 + 0.00000396 + 0.00000001
                9_850_600_000,      // 0.000009801 + 0.0000000495 + 0.0000000001
                19_553_590_000,     // 0.00001940598 + 0.000000147015 + 0.000000000594 + 10⁻¹²
                341_669_800,        // 339 604 650 + 2 058 210 + 6 930 + 10
            ]
        );
        let words: Vec<String> = table.iter().map(|row| row.downtime.long().to_string()).collect();
        assert_eq!(
            words,
            [
                "3.7 days",
                "7.3 days",
                "2.6 hours",
                "5.2 hours",
                "5.2 minutes",
                "10 minutes",
                "11 seconds"
            ]
        );
        let up: Vec<&str> = table.iter().map(|row| row.up_text.as_str()).collect();
        assert_eq!(
            up,
            ["99 %", "98.01 %", "99.97 %", "99.94 %", "99.99901 %", "99.998 %", "99.999965 %"]
        );
    }

    /// Instances, quorum and fault tolerance from etcd's own table.
    #[test]
    fn matches_etcds_fault_tolerance_table() {
        let rows = rows(Chance(10));
        let texts: Vec<String> = rows.iter().map(|row| row[..3].join(" ")).collect();
        assert_eq!(texts, ["1 1 0", "2 2 0", "3 2 1", "4 3 1", "5 3 2", "6 4 2", "7 4 3"]);
        // One in ten thousand of a year of 525,600 minutes is 52.56 of them.
        assert_eq!(rows[0][3..], ["99.99 %".to_owned(), "53 minutes".to_owned()]);
    }

    #[test]
    fn prefers_odd_numbers_of_nodes() {
        for chance in [1, 10, 100, 1_000, 5_000, 20_000, 49_999] {
            let down: Vec<u64> = table(Chance(chance)).iter().map(|row| row.down).collect();
            for odd in [0, 2, 4] {
                assert!(
                    down[odd + 1] > down[odd] && down[odd + 2] < down[odd],
                    "{chance}: {down:?}"
                );
            }
        }
    }

    #[test]
    fn handles_nodes_that_are_always_up_or_always_down() {
        for row in table(Chance(0)) {
            assert_eq!(
                (row.up_text.as_str(), row.downtime.long().to_string().as_str()),
                ("100 %", "less than a millisecond")
            );
        }
        for row in table(Chance(100_001)) {
            assert_eq!(
                (row.up_text.as_str(), row.downtime.long().to_string().as_str()),
                ("0 %", "365 days")
            );
        }
        // With a coin per node, an odd number of nodes has a quorum in half of the cases.
        let halves = table(Chance(50_000));
        assert_eq!([halves[2].down, halves[4].down, halves[6].down], [WHOLE / 2; 3]);
    }

    #[test]
    fn writes_times_in_suitable_units() {
        let words = [0, 1, 40, 999, 1_000, 59_999, 61_000, 3_599_000, 36_000_000, 86_400_000]
            .map(|ms| Downtime::from_ms(ms).long().to_string());
        let expected = [
            "less than a millisecond",
            "1 millisecond",
            "40 milliseconds",
            "1 second",
            "1 second",
            "1 minute",
            "1 minute",
            "1 hour",
            "10 hours",
            "1 day",
        ];
        assert_eq!(words, expected);
        let short = [0, 40, 9_360_000].map(|ms| Downtime::from_ms(ms).short().to_string());
        assert_eq!(short, ["< 1 ms", "40 ms", "2.6 h"]);
    }
}
