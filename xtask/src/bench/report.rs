//! Floors, targets, and the tables.

use std::fmt::Write as _;

use super::figures::{Better, Figures, Place};

/// What was found.
pub(super) struct Report {
    /// Tables in Markdown, each with the name of what was measured.
    pub(super) tables: Vec<(&'static str, String)>,
    /// Floors that were missed, in words.
    pub(super) missed: Vec<String>,
}

/// How a number is to be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unit {
    /// So many a second.
    ASecond,
    /// Times as fast as somebody else.
    Times,
    /// Times as much as at the beginning.
    Growth,
    /// Of a number in seconds.
    Minutes,
    /// Of a number in seconds.
    Milliseconds,
    /// Of a number in seconds.
    Microseconds,
    /// Of a number in bytes: millions.
    Megabytes,
    /// Of a number in bytes: thousands.
    Kilobytes,
    /// A number.
    Count,
}

impl Unit {
    fn text(self, value: f64) -> String {
        match self {
            Unit::ASecond => format!("{}/s", thousands(value)),
            Unit::Times | Unit::Growth => format!("{value:.2}×"),
            Unit::Minutes => format!("{:.1} min", value / 60.0),
            Unit::Milliseconds => format!("{:.1} ms", value * 1e3),
            Unit::Microseconds => format!("{:.1} µs", value * 1e6),
            Unit::Megabytes => format!("{:.1} MB", value / 1e6),
            Unit::Kilobytes => format!("{:.1} kB", value / 1e3),
            Unit::Count => thousands(value),
        }
    }

    fn better(self) -> Better {
        match self {
            Unit::ASecond | Unit::Times => Better::Higher,
            Unit::Growth
            | Unit::Minutes
            | Unit::Milliseconds
            | Unit::Microseconds
            | Unit::Megabytes
            | Unit::Kilobytes
            | Unit::Count => Better::Lower,
        }
    }
}

/// What the design (§11) asks of a figure.
#[derive(Clone, Copy, Debug)]
struct Budget {
    /// Where it is held.
    place: Place,
    /// What must be kept.
    floor: f64,
    /// What is aimed at.
    target: f64,
}

/// How a figure stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Target,
    Floor,
    Missed,
}

impl Budget {
    /// The target by the median of the rounds, the floor by the second best of them.
    fn judge(self, name: &str, unit: Unit, figures: &Figures) -> Option<Verdict> {
        let better = unit.better();
        let keeps = |value: f64, limit: f64| match better {
            Better::Higher => value >= limit,
            Better::Lower => value <= limit,
        };
        let median = figures.median(name, self.place)?;
        let second_best = figures.second_best(name, self.place, better)?;
        Some(if keeps(median, self.target) {
            Verdict::Target
        } else if keeps(second_best, self.floor) {
            Verdict::Floor
        } else {
            Verdict::Missed
        })
    }
}

/// A row of the second table.
struct Row {
    /// The figure's name.
    name: String,
    /// What it is, in words.
    what: String,
    unit: Unit,
    budget: Option<Budget>,
}

/// What the design asks of the simulator in WebAssembly with 5 nodes; of a session, too, as that is
/// what the page runs.
const EVENTS: Budget = Budget { place: Place::Page, floor: 400_000.0, target: 1_340_000.0 };
/// A session of 3 nodes with 10 lines a second, natively: there the bench is quickest to run.
const LINES: Budget = Budget { place: Place::Native, floor: 400_000.0, target: 900_000.0 };
/// What a line costs at the end of a long session, held against one at its beginning.
const LEVEL: Budget = Budget { place: Place::Native, floor: 1.5, target: 1.1 };
/// … of a seek within 100,000 events.
const SEEK: Budget = Budget { place: Place::Page, floor: 0.050, target: 0.016 };
/// … of one simulated hour with 7 nodes.
const HOUR: Budget = Budget { place: Place::Page, floor: 128e6, target: 64e6 };
/// … of a frame's scripting, 95 of 100, with 7 nodes and 100 messages under way.
const FRAME: Budget = Budget { place: Place::Browser, floor: 0.006, target: 0.004 };
/// What a reader may wait for over slow 4G, on a phone with a quarter of this machine's speed: the text…
const TEXT_SLOW: Budget = Budget { place: Place::Browser, floor: 1.5, target: 1.1 };
/// … and a cluster that moves.
const MOVES_SLOW: Budget = Budget { place: Place::Browser, floor: 5.0, target: 3.7 };
/// … and the same over a cable.
const MOVES: Budget = Budget { place: Place::Browser, floor: 1.2, target: 1.0 };
/// What building the simulating crates for speed must bring.
const FASTER: Budget = Budget { place: Place::Page, floor: 1.7, target: 2.0 };
/// The figure that [`GAIN`] compares, and what it is called itself.
pub(super) const BUSY: &str = "simulator/5/cluster/busy";
pub(super) const GAIN: &str = "simulator/5/cluster/gain";
/// … and issue 5 of a range of 100 keys out of 100,000 at an old revision.
const OLD_RANGE: Budget = Budget { place: Place::Native, floor: 50e-6, target: 50e-6 };
/// … of raft-core against the `raft` crate.
const RATIO: Budget = Budget { place: Place::Native, floor: 1.0, target: 2.0 };

fn row(name: &str, what: &str, unit: Unit, budget: Option<Budget>) -> Row {
    Row { name: name.to_owned(), what: what.to_owned(), unit, budget }
}

/// What is measured in Chromium.
fn browser_rows() -> Vec<Row> {
    let held = |budget: Budget| Some(Budget { place: Place::Browser, ..budget });
    let ms = Unit::Milliseconds;
    let stall = |floor: f64| Some(Budget { place: Place::Browser, floor, target: floor });
    vec![
        row("frame/messages", "messages under way, 7 nodes", Unit::Count, None),
        row("frame/median", "a frame's scripting, median", ms, None),
        row("frame/p95", "a frame's scripting, 95 of 100", ms, Some(FRAME)),
        row("frame/drawing-p95", "style, layout, paint, 95 of 100", ms, None),
        row("frame/per-second", "frames", Unit::ASecond, None),
        row("frame-throttled/p95", "scripting at a quarter of the speed, 95 of 100", ms, None),
        row("frame-throttled/drawing-p95", "style, layout, paint at a quarter", ms, None),
        row("frame-throttled/per-second", "frames at a quarter of the speed", Unit::ASecond, None),
        row("jump/median", "seek within 100,000 events until painted, median", ms, None),
        row("jump/p95", "seek until painted, 95 of 100", ms, None),
        row("jump/worst", "seek until painted, worst of 200", ms, held(SEEK)),
        row("load/bytes", "first load of a lesson, over the wire", Unit::Kilobytes, None),
        row("load/text-slow", "slow 4G, a quarter of the speed: text", ms, Some(TEXT_SLOW)),
        row("load/moves-slow", "… the cluster moves", ms, Some(MOVES_SLOW)),
        row("load/moves", "cable: the cluster moves", ms, Some(MOVES)),
        row("stall/paste", "longest stall over 50 ms: 300,000 pasted lines", ms, stall(0.1)),
        row("stall/writes", "… 20,000 writes to 7 nodes at top speed", ms, stall(0.5)),
        row("stall/link", "… a link to event 900,000", ms, stall(1.0)),
        row("stall/elections", "… the widget that runs 10,000 elections", ms, stall(0.5)),
        row(
            "long/ten-minutes-bytes",
            "memory of 10 minutes, 7 nodes, nobody writes",
            Unit::Megabytes,
            None,
        ),
        row("long/ten-minutes-seconds", "those 10 minutes at top speed", ms, None),
        row(
            "long/hour-bytes",
            "memory of an hour, 7 nodes, nobody writes",
            Unit::Megabytes,
            held(HOUR),
        ),
        row("long/hour-events", "events of that hour", Unit::Count, None),
    ]
}

/// The project's own commands, with their limits on two cores.
fn command_rows() -> Vec<Row> {
    let within = |floor: f64| Some(Budget { place: Place::Clone, floor, target: floor });
    let (min, ms) = (Unit::Minutes, Unit::Milliseconds);
    vec![
        row("commands/test-clean", "`cargo xtask test`, first run", min, within(1_500.0)),
        row("commands/test", "`cargo xtask test`, nothing to compile", min, within(600.0)),
        row("commands/check", "`cargo xtask check`, nothing to compile", min, within(120.0)),
        row("commands/serve", "`cargo xtask serve`, until the page answers", min, within(240.0)),
        row("commands/save", "a saved lesson, until the browser shows it", ms, within(3.0)),
    ]
}

/// What is measured of the store alone, natively, with 100,000 keys.
fn store_rows() -> Vec<Row> {
    let (speed, time) = (Unit::ASecond, Unit::Microseconds);
    vec![
        row("store/put", "store: put, new key", speed, None),
        row("store/txn", "store: transaction, compare a key and put it", speed, None),
        row("store/range", "store: range of 100 keys", speed, None),
        row("store/range-old", "store: … at an old revision, one takes", time, Some(OLD_RANGE)),
        row("store/key-bytes", "store: memory a key, beside key and value", Unit::Count, None),
        row("store/version-bytes", "store: memory a further version", Unit::Count, None),
        row("store/snapshot", "store: a snapshot's bytes are made", Unit::Milliseconds, None),
        row("store/clone", "store: a clone takes", time, None),
    ]
}

/// What is measured of programs, natively and in WebAssembly.
fn program_rows() -> Vec<Row> {
    let mut rows = store_rows();
    for nodes in [3, 5, 7] {
        let budget = (nodes == 5).then_some(EVENTS);
        for (name, what, budget) in [
            ("cluster/idle", "simulator, idle", budget),
            ("cluster/busy", "simulator, 100 writes/s", budget),
            ("session/idle", "session, idle", budget),
            // A third of this is lines being read and told, which is no event; the floor holds even so.
            ("session/busy", "session, 10 lines/s", budget.or((nodes == 3).then_some(LINES))),
        ] {
            let name = format!("simulator/{nodes}/{name}");
            rows.push(row(&name, &format!("{what}, {nodes} nodes"), Unit::ASecond, budget));
        }
    }
    rows.extend([
        row(
            GAIN,
            "… times as fast as built for size, 100 writes/s, 5 nodes",
            Unit::Times,
            Some(FASTER),
        ),
        row("seek/median", "seek, median", Unit::Milliseconds, None),
        row("seek/p95", "seek, 95 of 100", Unit::Milliseconds, None),
        row("seek/worst", "seek, worst of 400", Unit::Milliseconds, Some(SEEK)),
        row("puts/early/seconds", "a plain put, the first 5,000", Unit::Microseconds, None),
        row("puts/late/seconds", "… the last 5,000 of 40,000", Unit::Microseconds, None),
        row("puts/growth/seconds", "… times as long as at first", Unit::Growth, Some(LEVEL)),
        row("puts/early/bytes", "memory a plain put, the first 5,000", Unit::Kilobytes, None),
        row("puts/late/bytes", "… the last 5,000 of 40,000", Unit::Kilobytes, None),
        row("puts/growth/bytes", "… times as much as at first", Unit::Growth, Some(LEVEL)),
        row("hour/bytes", "memory of an hour, 7 nodes", Unit::Megabytes, Some(HOUR)),
        row("hour/events", "events of that hour", Unit::Count, None),
        row("checkpoint/seconds", "a checkpoint takes", Unit::Microseconds, None),
        row("checkpoint/bytes", "a checkpoint keeps", Unit::Kilobytes, None),
    ]);
    rows
}

/// The benchmarks with the beginnings of their figures' names.
const BENCHMARKS: [(&str, &[&str]); 5] = [
    ("store", &["store/"]),
    ("simulator", &["simulator/"]),
    ("seek", &["seek/"]),
    ("puts", &["puts/"]),
    ("memory", &["hour/", "checkpoint/"]),
];

/// Judges all that was measured.
pub(super) fn report(figures: &Figures) -> Report {
    let mut report = Report { tables: Vec::new(), missed: Vec::new() };
    let raft = raft_table(figures, &mut report.missed);
    report.tables.push(("raft", raft));
    for (name, starts) in BENCHMARKS {
        let is_its = |row: &Row| starts.iter().any(|start| row.name.starts_with(start));
        let rows = program_rows().into_iter().filter(is_its).collect();
        let table = table(&Place::PROGRAMS, rows, figures, &mut report.missed);
        report.tables.push((name, table));
    }
    let page = table(&Place::BROWSER, browser_rows(), figures, &mut report.missed);
    report.tables.push(("page", page));
    let commands = table(&[Place::Clone], command_rows(), figures, &mut report.missed);
    report.tables.push(("commands", commands));
    report.tables.retain(|(_, table)| !table.is_empty());
    report
}

fn raft_table(figures: &Figures, missed: &mut Vec<String>) -> String {
    let mut rows = String::new();
    for nodes in [3, 5, 7] {
        let number = |name: &str, unit: Unit| {
            let median = figures.median(&format!("raft/{nodes}/{name}"), Place::Native);
            median.map_or("–".to_owned(), |value| unit.text(value))
        };
        let name = format!("raft/{nodes}/ratio");
        let Some(verdict) = RATIO.judge(&name, Unit::Times, figures) else { continue };
        let _ = writeln!(
            rows,
            "| {nodes} nodes | {} | {} | {} | {} | {} | {} |",
            number("ours/proposals", Unit::ASecond),
            number("theirs/proposals", Unit::ASecond),
            number("ratio", Unit::Times),
            number("ours/messages", Unit::ASecond),
            number("theirs/messages", Unit::ASecond),
            judged(&format!("raft-core, {nodes} nodes"), Unit::Times, RATIO, verdict, missed),
        );
    }
    if rows.is_empty() {
        return rows;
    }
    "| committed proposals | raft-core | `raft` 0.7.0 | ratio | messages, raft-core \
     | messages, `raft` | floor, target |\n|---|---:|---:|---:|---:|---:|---|\n"
        .to_owned()
        + &rows
}

/// A table with a column for each place, of what was measured in one of them.
fn table(places: &[Place], rows: Vec<Row>, figures: &Figures, missed: &mut Vec<String>) -> String {
    let mut lines = String::new();
    for Row { name, what, unit, budget } in rows {
        let values = places.iter().map(|place| figures.median(&name, *place));
        let values: Vec<Option<f64>> = values.collect();
        if values.iter().all(Option::is_none) {
            continue;
        }
        let verdict = budget.and_then(|budget| Some((budget, budget.judge(&name, unit, figures)?)));
        let verdict = verdict
            .map(|(budget, verdict)| judged(&what, unit, budget, verdict, missed))
            .unwrap_or_default();
        let _ = write!(lines, "| {what} |");
        for value in values {
            let _ = write!(lines, " {} |", value.map_or("–".to_owned(), |value| unit.text(value)));
        }
        let _ = writeln!(lines, " {verdict} |");
    }
    if lines.is_empty() {
        return lines;
    }
    let headings: String = places.iter().map(|place| format!(" {} |", place.heading())).collect();
    let line = "---:|".repeat(places.len());
    format!("| |{headings} floor, target |\n|---|{line}---|\n{lines}")
}

/// The last cell of a row; a missed floor is noted.
fn judged(
    what: &str,
    unit: Unit,
    budget: Budget,
    verdict: Verdict,
    missed: &mut Vec<String>,
) -> String {
    let (floor, target) = (unit.text(budget.floor), unit.text(budget.target));
    let verdict = match verdict {
        Verdict::Target => "target met",
        Verdict::Floor => "floor met",
        Verdict::Missed => {
            missed.push(format!("{what}: {floor}"));
            "FLOOR MISSED"
        }
    };
    format!("{verdict} ({floor}, {target})")
}

/// `1340000` as `1,340,000`.
fn thousands(value: f64) -> String {
    let digits = format!("{value:.0}");
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn figures(lines: &[(&str, &[f64])]) -> Figures {
        let mut figures = Figures::default();
        for (name, values) in lines {
            for value in *values {
                for place in [Place::Native, Place::Page, Place::Browser] {
                    assert!(figures.add(place, &format!("{name}\t{value}")));
                }
            }
        }
        figures
    }

    /// A floor is missed when all rounds but one miss it, whichever way is better; a target is met
    /// by the median.
    #[test]
    fn floors_and_targets_are_judged() {
        let check = |name: &str, values: &[f64], missed: &[&str], says: &str| {
            let report = report(&figures(&[(name, values)]));
            assert_eq!(report.missed, missed, "{name} {values:?}");
            let [(_, table)] = report.tables.as_slice() else { panic!("one table") };
            assert!(table.contains(says), "{table}");
        };
        let speed = "simulator/5/cluster/busy";
        check(speed, &[1.4e6, 1.4e6, 1.0], &[], "target met (400,000/s, 1,340,000/s)");
        check(speed, &[3e5, 3e5, 3e5, 4.1e5, 4.1e5], &[], "floor met");
        let missed = "simulator, 100 writes/s, 5 nodes: 400,000/s";
        check(speed, &[3e5, 3e5, 3e5, 3e5, 2e6], &[missed], "FLOOR MISSED");
        check("simulator/7/session/busy", &[1.0], &[], "| 1/s | 1/s | – |  |");
        check("seek/worst", &[0.010, 0.015, 0.2], &[], "target met (50.0 ms, 16.0 ms)");
        check("seek/worst", &[0.049, 0.049, 0.3], &[], "floor met");
        check("seek/worst", &[0.049, 0.051, 0.3], &["seek, worst of 400: 50.0 ms"], "FLOOR MISSED");
        check("hour/bytes", &[128.1e6], &["memory of an hour, 7 nodes: 128.0 MB"], "128.1 MB");
        check("frame/p95", &[0.0039, 0.0039, 0.1], &[], "target met (6.0 ms, 4.0 ms)");
        let missed = "a frame's scripting, 95 of 100: 6.0 ms";
        check("frame/p95", &[0.0061, 0.0061, 0.001], &[missed], "FLOOR MISSED");
        check("load/moves-slow", &[4.9], &[], "floor met (5000.0 ms, 3700.0 ms)");
        let missed = "seek until painted, worst of 200: 50.0 ms";
        check("jump/worst", &[0.051], &[missed], "| 51.0 ms | FLOOR MISSED");
        check("raft/7/ratio", &[0.9, 1.1, 1.2], &[], "floor met (1.00×, 2.00×)");
        check("raft/7/ratio", &[0.9, 0.9, 1.2], &["raft-core, 7 nodes: 1.00×"], "FLOOR MISSED");
    }

    #[test]
    fn leaves_out_what_was_not_measured() {
        assert_eq!(report(&Figures::default()).tables, []);
        let tables = report(&figures(&[("raft/3/ratio", &[2.5])])).tables;
        let [("raft", table)] = tables.as_slice() else { panic!("{tables:?}") };
        assert_eq!(table.lines().count(), 3, "{table}");
        assert!(table.contains("| 3 nodes | – | – | 2.50× | – | – | target met"), "{table}");
    }

    /// A figure without a benchmark would be measured and never told.
    #[test]
    fn every_row_belongs_to_a_benchmark() {
        for Row { name, .. } in program_rows() {
            let known = BENCHMARKS.iter().flat_map(|(_, starts)| *starts);
            assert_eq!(known.filter(|start| name.starts_with(**start)).count(), 1, "{name}");
        }
    }

    #[test]
    fn numbers_are_readable() {
        assert_eq!(Unit::ASecond.text(1_340_000.4), "1,340,000/s");
        assert_eq!(Unit::Count.text(999.0), "999");
        assert_eq!(Unit::Kilobytes.text(1_234.0), "1.2 kB");
        assert_eq!(Unit::Microseconds.text(0.000_008_56), "8.6 µs");
    }
}
