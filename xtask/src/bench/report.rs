//! Writes the measured figures as Markdown tables, and compares them with their budgets.
//!
//! Ratios and verdicts use the medians as they are printed, so a reader can check each of them.

use super::figures::{Figures, Place};
use super::tables::{self, Budget, Row, Source, Table};
use super::unit::Unit;

/// Outcome of a benchmark run.
#[derive(Default)]
pub(super) struct Report {
    /// Tables in Markdown, each with its benchmark's name.
    pub(super) tables: Vec<(&'static str, String)>,
    /// Descriptions of the missed floors.
    pub(super) missed: Vec<String>,
}

/// Reports every benchmark that has figures.
pub(super) fn report(figures: &Figures) -> Report {
    let mut report = Report::default();
    for table in tables::all() {
        let rows = table.rows.iter();
        let lines: String =
            rows.filter_map(|row| line(&table, row, figures, &mut report.missed)).collect();
        if !lines.is_empty() {
            report.tables.push((table.name, header(&table) + &lines));
        }
    }
    report
}

fn header(table: &Table) -> String {
    let note = match table.columns {
        [Place::Native] => "This benchmark runs only natively.\n\n".to_owned(),
        [_] => String::new(),
        _ => format!("Floors and targets apply to the column *{}*.\n\n", table.judged().heading()),
    };
    let headings: Vec<&str> = table.columns.iter().map(|place| place.heading()).collect();
    let (headings, rule) = (headings.join(" | "), "---:|".repeat(table.columns.len()));
    format!("{note}| | {headings} | floor | target |\n|---|{rule}---|---|\n")
}

/// Formats a row, unless it wasn't measured, and adds a missed floor to `missed`.
fn line(table: &Table, row: &Row, figures: &Figures, missed: &mut Vec<String>) -> Option<String> {
    let Row { label, unit, .. } = row;
    let values: Vec<_> = table.columns.iter().map(|place| value(row, *place, figures)).collect();
    if values.iter().all(Option::is_none) {
        return None;
    }
    let text = |value: &Option<f64>| value.map_or("–".to_owned(), |value| unit.text(value));
    let mut cells: Vec<String> = values.iter().map(text).collect();
    match row.budget.zip(value(row, table.judged(), figures)) {
        Some((Budget { floor, target }, value)) => {
            if !unit.meets(value, floor) {
                missed.push(format!("{label}: {}, floor {}", unit.text(value), unit.text(floor)));
            }
            cells.extend([floor, target].map(|limit| verdict(*unit, value, limit)));
        }
        None => cells.extend([String::new(), String::new()]),
    }
    Some(format!("| {label} | {} |\n", cells.join(" | ")))
}

/// Value of a row in one column.
fn value(row: &Row, place: Place, figures: &Figures) -> Option<f64> {
    let printed = |name: &str, place, unit: Unit| Some(unit.rounded(figures.median(name, place)?));
    let value = match &row.source {
        Source::Measured(name) => printed(name, place, row.unit)?,
        Source::Rows { dividend, divisor, unit } => {
            printed(dividend, place, *unit)? / printed(divisor, place, *unit)?
        }
        Source::Builds { name, unit } if place == Place::Page => {
            printed(name, Place::Page, *unit)? / printed(name, Place::Small, *unit)?
        }
        Source::Builds { .. } => return None,
    };
    value.is_finite().then_some(value)
}

/// Formats a limit with its verdict, such as `50.0 ms: met`.
pub(super) fn verdict(unit: Unit, value: f64, limit: f64) -> String {
    format!("{}: {}", unit.text(limit), if unit.meets(value, limit) { "met" } else { "**missed**" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::root;
    use crate::results;

    fn report_of(measured: &[(&str, Place, &[f64])]) -> Report {
        let mut figures = Figures::default();
        for (name, place, rounds) in measured {
            for value in *rounds {
                assert!(figures.add(*place, &format!("{name}\t{value}")));
            }
        }
        report(&figures)
    }

    #[track_caller]
    fn assert_has(report: &Report, cells: &str) {
        let [(_, table)] = report.tables.as_slice() else { panic!("{:?}", report.tables) };
        assert!(table.contains(cells), "{table}");
    }

    #[test]
    fn judges_the_build_that_readers_run() {
        let name = "simulator/3/session/busy";
        let report = report_of(&[(name, Place::Native, &[1e6]), (name, Place::Page, &[210_306.0])]);
        assert_has(&report, "| 210,306/s | – | 400,000/s: **missed** | 900,000/s: **missed** |");
        assert_eq!(report.missed, ["session, 10 lines/s, 3 nodes: 210,306/s, floor 400,000/s"]);
        let only_native = report_of(&[(name, Place::Native, &[1e6])]);
        assert_has(&only_native, "| 1,000,000/s | – | – |  |  |");
    }

    #[test]
    fn judges_the_printed_median_instead_of_the_best_rounds() {
        let report = report_of(&[("seek/worst", Place::Page, &[0.01, 0.01, 0.06, 0.06, 0.06])]);
        assert_has(&report, "| 60.0 ms | – | 50.0 ms: **missed** |");
    }

    #[test]
    fn reports_a_missed_target_without_failing() {
        let report = report_of(&[("jump/worst", Place::Browser, &[0.024])]);
        assert_has(&report, "| 24.0 ms | 50.0 ms: met | 16.0 ms: **missed** |");
        assert!(report.missed.is_empty());
    }

    #[test]
    fn divides_the_printed_medians() {
        let raft = report_of(&[
            ("raft/3/ours/proposals", Place::Native, &[300.0, 800.0, 100.0]),
            ("raft/3/theirs/proposals", Place::Native, &[100.0, 200.0, 200.0]),
        ]);
        assert_has(&raft, "| 1.50× | 1.00×: met | 2.00×: **missed** |");
        let puts = report_of(&[
            ("puts/early/bytes", Place::Page, &[1_040.0]),
            ("puts/late/bytes", Place::Page, &[1_560.0]),
        ]);
        assert_has(&puts, "| – | 1.60× | – | 1.50×: **missed** |");
        let name = "simulator/5/cluster/busy";
        let builds = report_of(&[(name, Place::Page, &[9e5]), (name, Place::Small, &[4e5])]);
        assert_has(&builds, "| – | 2.25× | – | 1.70×: met | 2.00×: met |");
    }

    #[test]
    fn omits_unmeasured_rows_and_divisions_by_zero() {
        assert_eq!(report_of(&[]).tables, []);
        let report = report_of(&[
            ("puts/early/bytes", Place::Page, &[0.0]),
            ("puts/late/bytes", Place::Page, &[100.0]),
        ]);
        assert!(!report.tables[0].1.contains('÷'));
    }

    /// Reads the measured figures back from `docs/results.md`, and generates its tables again.
    #[test]
    fn committed_ratios_and_verdicts_follow_from_their_figures() {
        let file = std::fs::read_to_string(root().join("docs/results.md")).unwrap();
        let sections = results::sections(&file);
        for table in tables::all() {
            let command = format!("cargo xtask bench {}", table.name);
            let body = &sections.iter().find(|section| section.command == command).unwrap().body;
            let mut figures = Figures::default();
            for Row { label, source, unit, .. } in &table.rows {
                let Source::Measured(name) = source else { continue };
                let start = format!("| {label} | ");
                let cells = body.lines().find_map(|line| line.strip_prefix(&start));
                for (place, cell) in table.columns.iter().zip(cells.unwrap_or("").split(" | ")) {
                    if let Some(value) = unit.parse(cell) {
                        figures.add(*place, &format!("{name}\t{value}"));
                    }
                }
            }
            let (_origin, committed) = body.split_once("\n\n").unwrap();
            let generated = report(&figures).tables;
            assert_eq!(generated, [(table.name, format!("{committed}\n"))]);
        }
    }
}
