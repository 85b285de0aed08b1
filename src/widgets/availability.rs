//! The availability widget: yearly downtime for each cluster size, given how often a node is down.

use catalogue::t;
use widgets::availability::{Chance, Downtime, Row, rows, table};

use crate::chart::{ACCENT, Chart, Drawing, Mark, QUIET, Tick};
use crate::dom::{El, Slider, el};

/// The slider's values in hundred-thousandths, from 0.01 % to 50 %.
const CHANCES: [u32; 14] =
    [10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 30_000, 40_000, 50_000];
/// Initial slider position: 1 %.
const INITIAL: usize = 6;
/// Top of the y-axis: a year, as the base-10 logarithm of its milliseconds.
const TOP: f64 = 10.5;

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let slider =
        std::rc::Rc::new(Slider::new(&t!("availability-slider"), CHANCES.len() - 1, INITIAL));
    let chart = Chart::new(&t!("availability-y"), &t!("availability-nodes"));
    chart.set_legend(&[
        ("accent", t!("availability-legend-odd")),
        ("quiet", t!("availability-legend-even")),
    ]);
    let root = el("div").children([&slider.root, &chart.root]);
    let input = slider.clone();
    let draw = move || {
        let chance = Chance(CHANCES.get(input.value()).copied().unwrap_or(1_000));
        input.set_text(&t!("availability-slider-value", share = per_cent(chance)));
        let table = table(chance);
        let describe = |row: &Row| {
            t!("availability-summary", nodes = row.nodes, downtime = row.downtime.long())
        };
        let sentences: Vec<String> = table.iter().map(describe).collect();
        let columns = [
            t!("availability-nodes"),
            t!("availability-quorum"),
            t!("availability-tolerance"),
            t!("availability-available"),
            t!("availability-downtime"),
        ];
        chart.show(drawing(&table), &sentences.join(" "), columns, &rows(chance));
    };
    draw();
    slider.on_input(draw);
    Some(root)
}

/// Formats a probability as a percentage without trailing zeros: `0.05 %`.
fn per_cent(Chance(chance): Chance) -> String {
    let decimals = format!("{:03}", chance % 1_000);
    let decimals = decimals.trim_end_matches('0');
    let point = if decimals.is_empty() { "" } else { "." };
    format!("{}{point}{decimals} %", chance / 1_000)
}

/// One bar per cluster size, on a logarithmic axis.
fn drawing(table: &[Row]) -> Drawing {
    let height = |ms: f64| ms.max(1.0).log10();
    let mut marks = Vec::new();
    for row in table {
        let at = f64::from(row.nodes);
        let top = height(row.down_ms_a_year as f64).max(0.05);
        let ink = if row.nodes % 2 == 1 { ACCENT } else { QUIET };
        marks.push(Mark::Bar { from: (at - 0.36, 0.0), to: (at + 0.36, top), ink });
        marks.push(Mark::Above((at, top), row.downtime.short().to_string()));
    }
    Drawing {
        x_range: (0.5, 7.5),
        y_range: (0.0, TOP),
        x_ticks: table
            .iter()
            .map(|row| Tick::new(f64::from(row.nodes), row.nodes.to_string()))
            .collect(),
        y_ticks: y_labels().map(|(ms, label)| Tick::new(height(ms as f64), label)).into(),
        marks,
        empty: String::new(),
    }
}

/// Labels of the y-axis, each with its duration in milliseconds.
fn y_labels() -> [(u64, String); 6] {
    let short = |ms| (ms, Downtime::from_ms(ms).short().to_string());
    let long = |ms| (ms, Downtime::from_ms(ms).long().to_string());
    let minute = (60_000, t!("availability-axis-minute"));
    [short(1), short(1_000), minute, short(3_600_000), long(86_400_000), long(30 * 86_400_000)]
}
