//! Charts of the running session: write latency, leaders and terms, and write outcomes.

use catalogue::t;
use lab_core::series::{Ended, Interval, Reign, Series};
use sim::span;

use crate::chart::{BAD, Chart, Drawing, GOOD, Mark, TERMS, Tick, WARN, count_ticks, time_ticks};
use crate::dom::{El, el};
use crate::live;

/// Maximum number of rows in the table of writes.
const ROWS: usize = 200;
/// Maximum number of bars.
const BARS: u32 = 24;

/// A chart of the session.
struct Plot {
    title: fn() -> String,
    make: fn() -> Chart,
    show: fn(&Chart, &Series),
}

const LATENCY: Plot =
    Plot { title: || t!("chart-latency-title"), make: make_latency, show: show_latency };
const TERMS_AND_LEADERS: Plot =
    Plot { title: || t!("chart-terms-title"), make: make_terms, show: show_terms };
const WRITES: Plot =
    Plot { title: || t!("chart-outcomes-title"), make: make_writes, show: show_writes };

/// The chart of how long each write took.
pub(crate) fn latency() -> Option<El> {
    live_charts(el("div"), &[LATENCY])
}

/// The chart of leaders and their terms.
pub(crate) fn terms() -> Option<El> {
    live_charts(el("div"), &[TERMS_AND_LEADERS])
}

/// The chart of write outcomes over time.
pub(crate) fn writes() -> Option<El> {
    live_charts(el("div"), &[WRITES])
}

/// All charts with their titles, for the lab's panel. Leaders come first, because that chart is
/// rarely empty.
pub(crate) fn all() -> Option<El> {
    live_charts(el("div|class=charts-all"), &[TERMS_AND_LEADERS, LATENCY, WRITES])
}

/// Adds charts to `root` and keeps them up to date. If there are several, each gets a title.
fn live_charts(root: El, plots: &'static [Plot]) -> Option<El> {
    let mut charts = Vec::new();
    for Plot { title, make, show } in plots {
        let chart = make();
        show(&chart, &Series::new());
        if plots.len() == 1 {
            root.push(&chart.root);
        } else {
            let title = title();
            let group = el("div|role=group").aria_label(&title);
            let title = el("p|class=widget-title").text(&title);
            root.push(&group.child(&title).child(&chart.root));
        }
        charts.push((chart, *show));
    }
    live::follow(&root, move |series: &Series| {
        for (chart, show) in &charts {
            show(chart, series);
        }
    });
    Some(root)
}

/// Pairs the symbols of the three write outcomes with their labels.
fn outcome_legend([acknowledged, failed, unknown]: [&str; 3]) -> [(&str, String); 3] {
    [
        (acknowledged, t!("chart-legend-acknowledged")),
        (failed, t!("chart-legend-failed")),
        (unknown, t!("chart-legend-unknown")),
    ]
}

fn make_latency() -> Chart {
    let chart = Chart::new(&t!("chart-latency-y"), &t!("chart-latency-x"));
    chart.set_legend(&outcome_legend(["disc", "cross", "ring"]));
    chart
}

fn show_latency(chart: &Chart, series: &Series) {
    let rows = series.write_rows(ROWS);
    let summary = t!("chart-latency-summary", count = rows.len());
    let columns = [t!("chart-column-started"), t!("chart-column-outcome"), t!("chart-column-took")];
    chart.show(latencies(series), &summary, columns, &rows);
}

fn latencies(series: &Series) -> Drawing {
    let writes = series.writes();
    let empty = t!("chart-latency-empty");
    let longest = writes.iter().map(|write| write.took).max().unwrap_or(1);
    let (x_end, x_ticks) = time_ticks(series.now(), 4);
    if writes.is_empty() {
        return Drawing { x_range: (0.0, x_end), x_ticks, ..Drawing::empty(empty) };
    }
    let (y_end, y_ticks) = time_ticks(longest, 4);
    let mark = |write: &lab_core::series::Write| {
        let at = (write.asked_at as f64, write.took as f64);
        match write.ended {
            Ended::Acknowledged => Mark::Disc(at, GOOD),
            Ended::Failed => Mark::Cross(at, BAD),
            Ended::Unknown => Mark::Ring(at, WARN),
        }
    };
    Drawing {
        x_range: (0.0, x_end),
        y_range: (0.0, y_end),
        x_ticks,
        y_ticks,
        marks: writes.iter().map(mark).collect(),
        empty,
    }
}

fn make_terms() -> Chart {
    Chart::new(&t!("chart-terms-y"), &t!("chart-time"))
}

fn show_terms(chart: &Chart, series: &Series) {
    let describe = |reign: &Reign| {
        let (node, term, from) = (format!("n{}", reign.node), reign.term, span(reign.from));
        match reign.to {
            Some(to) => t!("chart-terms-past-leader", node, term, from, to = span(to)),
            None => t!("chart-terms-current-leader", node, term, from),
        }
    };
    let sentences: Vec<String> = series.reigns().iter().map(describe).collect();
    let columns = [
        t!("chart-column-term"),
        t!("chart-column-leader"),
        t!("chart-column-from"),
        t!("chart-column-to"),
    ];
    chart.show(reigns(series), &sentences.join(" "), columns, &series.reign_rows());
}

fn reigns(series: &Series) -> Drawing {
    let reigns = series.reigns();
    // Show three nodes until the session's data arrives.
    let lanes = if series.nodes() == 0 { 3 } else { series.nodes() };
    let (x_end, x_ticks) = time_ticks(series.now(), 4);
    // n1 is at the top.
    let lane = |node: u8| f64::from(lanes - node) + 0.5;
    let mut marks = Vec::new();
    for Reign { node, term, from, to } in reigns {
        let (from, to) = (*from as f64, to.unwrap_or(series.now()) as f64);
        // A minimum width keeps a new leader visible.
        let to = to.max(from + x_end * 0.008);
        let ink = TERMS.get((term % 6) as usize).copied().unwrap_or(GOOD);
        let (from, to) = ((from, lane(*node) - 0.42), (to, lane(*node) + 0.42));
        marks.push(Mark::Bar { from, to, ink });
        marks.push(Mark::OnTerm {
            from,
            to,
            labels: [t!("chart-terms-bar", term), term.to_string()],
        });
    }
    Drawing {
        x_range: (0.0, x_end),
        y_range: (0.0, f64::from(lanes)),
        x_ticks,
        y_ticks: (1..=lanes).map(|node| Tick::lane(lane(node), format!("n{node}"))).collect(),
        marks,
        empty: t!("chart-terms-empty"),
    }
}

fn make_writes() -> Chart {
    let chart = Chart::new(&t!("chart-outcomes-y"), &t!("chart-time"));
    chart.set_legend(&outcome_legend(["good", "bad", "warn"]));
    chart
}

fn show_writes(chart: &Chart, series: &Series) {
    let count = |ended| series.writes().iter().filter(|write| write.ended == ended).count();
    let summary = t!(
        "chart-outcomes-summary",
        acknowledged = count(Ended::Acknowledged),
        failed = count(Ended::Failed),
        unknown = count(Ended::Unknown)
    );
    let columns = [
        t!("chart-column-from"),
        t!("chart-column-acknowledged"),
        t!("chart-column-failed"),
        t!("chart-column-unknown"),
    ];
    let rows = if series.writes().is_empty() { Vec::new() } else { series.interval_rows(BARS) };
    chart.show(outcomes(series), &summary, columns, &rows);
}

fn outcomes(series: &Series) -> Drawing {
    let empty = t!("chart-outcomes-empty");
    let intervals = series.intervals(BARS);
    let sum = |it: &Interval| it.acknowledged + it.failed + it.unknown;
    let (y_end, y_ticks) = count_ticks(intervals.iter().map(sum).max().unwrap_or(0).into());
    let length = match intervals.as_slice() {
        [first, second, ..] => second.from - first.from,
        _ => series.now().max(1),
    };
    let (x_end, x_ticks) = time_ticks(length * intervals.len() as u64, 4);
    if series.writes().is_empty() {
        return Drawing { x_range: (0.0, x_end), x_ticks, ..Drawing::empty(empty) };
    }
    let mut marks = Vec::new();
    for it in &intervals {
        let (from, to) = (it.from as f64, (it.from + length) as f64);
        let gap = length as f64 * 0.1;
        let mut base = 0;
        for (count, ended) in [
            (it.acknowledged, Ended::Acknowledged),
            (it.failed, Ended::Failed),
            (it.unknown, Ended::Unknown),
        ] {
            let (from, to) = ((from + gap, f64::from(base)), (to - gap, f64::from(base + count)));
            base += count;
            let mark = match ended {
                Ended::Acknowledged => Mark::Bar { from, to, ink: GOOD },
                Ended::Failed => Mark::Framed { from, to, ink: BAD },
                Ended::Unknown => Mark::Striped { from, to, ink: WARN },
            };
            marks.extend((count > 0).then_some(mark));
        }
    }
    Drawing { x_range: (0.0, x_end), y_range: (0.0, y_end), x_ticks, y_ticks, marks, empty }
}
