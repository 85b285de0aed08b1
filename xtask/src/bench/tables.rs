//! The rows of each table in `docs/results.md`, with their floors and targets.

use super::figures::Place;
use super::unit::Unit::{self, *};

/// Limits for a figure. `bench` fails if the floor is missed; the target is only an aim.
#[derive(Clone, Copy, Debug)]
pub(super) struct Budget {
    pub(super) floor: f64,
    pub(super) target: f64,
}

/// Events per second of the simulator and of a session, with 5 nodes.
const EVENTS: Budget = Budget { floor: 400_000.0, target: 1_340_000.0 };
/// Events per second of a session with 3 nodes and 10 lines per second.
const LINES: Budget = Budget { floor: 400_000.0, target: 900_000.0 };
/// Speedup from compiling the simulation crates for speed instead of size.
const SPEEDUP: Budget = Budget { floor: 1.7, target: 2.0 };
/// Cost of a line at the end of a long session, divided by its cost at the start.
const GROWTH: Budget = Budget { floor: 1.5, target: 1.1 };
/// Seconds for a seek within 100,000 events.
const SEEK: Budget = Budget { floor: 0.050, target: 0.016 };
/// Bytes of memory for one simulated hour with 7 nodes.
const HOUR: Budget = Budget { floor: 128e6, target: 64e6 };
/// Seconds of scripting per frame, with 7 nodes and 100 messages in flight.
const FRAME: Budget = Budget { floor: 0.006, target: 0.004 };
/// Seconds until a slow phone on 4G shows the text.
const TEXT_SLOW: Budget = Budget { floor: 1.5, target: 1.1 };
/// Seconds until the cluster runs on a slow phone on 4G.
const RUNS_SLOW: Budget = Budget { floor: 5.0, target: 3.7 };
/// Seconds until the cluster runs over a cable connection.
const RUNS_CABLE: Budget = Budget { floor: 1.2, target: 1.0 };
/// Speed of raft-core, divided by that of the `raft` crate.
const RAFT_RATIO: Budget = Budget { floor: 1.0, target: 2.0 };

/// Origin of a row's values.
pub(super) enum Source {
    /// The measured figure of this name.
    Measured(String),
    /// One measured row divided by another, in each column. Both have this unit.
    Rows { dividend: String, divisor: String, unit: Unit },
    /// A measured row's value for the page, divided by its value when built for size.
    Builds { name: String, unit: Unit },
}

/// A row of a table.
pub(super) struct Row {
    pub(super) label: String,
    pub(super) source: Source,
    pub(super) unit: Unit,
    pub(super) budget: Option<Budget>,
}

impl Row {
    fn budget(self, budget: Budget) -> Row {
        Row { budget: Some(budget), ..self }
    }

    /// Sets a single limit as both floor and target.
    fn limit(self, limit: f64) -> Row {
        self.budget(Budget { floor: limit, target: limit })
    }
}

/// The table of one benchmark.
pub(super) struct Table {
    /// The benchmark's name in `cargo xtask bench NAME`.
    pub(super) name: &'static str,
    pub(super) columns: &'static [Place],
    pub(super) rows: Vec<Row>,
}

impl Table {
    /// The column that budgets apply to: the build that readers run, if the table has it.
    pub(super) fn judged(&self) -> Place {
        if let [only] = self.columns { *only } else { Place::Page }
    }
}

/// All tables.
pub(super) fn all() -> Vec<Table> {
    const BUILDS: &[Place] = &[Place::Native, Place::Page, Place::Small];
    vec![
        Table { name: "raft", columns: &[Place::Native], rows: raft() },
        Table { name: "store", columns: &[Place::Native], rows: store() },
        Table { name: "simulator", columns: BUILDS, rows: simulator() },
        Table { name: "seek", columns: BUILDS, rows: seek() },
        Table { name: "puts", columns: BUILDS, rows: puts() },
        Table { name: "memory", columns: BUILDS, rows: memory() },
        Table { name: "page", columns: &[Place::Browser], rows: page() },
        Table { name: "commands", columns: &[Place::Clone], rows: commands() },
    ]
}

fn row(name: &str, label: &str, unit: Unit) -> Row {
    Row { label: label.to_owned(), source: Source::Measured(name.to_owned()), unit, budget: None }
}

fn ratio(source: Source, label: &str, unit: Unit, budget: Budget) -> Row {
    Row { label: label.to_owned(), source, unit, budget: Some(budget) }
}

fn raft() -> Vec<Row> {
    let rows = |nodes: u8| {
        let name = |side: &str, what: &str| format!("raft/{nodes}/{side}/{what}");
        let speed = |side: &str, title: &str, what: &str| {
            row(&name(side, what), &format!("{nodes} nodes: {what}, {title}"), PerSecond)
        };
        let (dividend, divisor) = (name("ours", "proposals"), name("theirs", "proposals"));
        let label = format!("{nodes} nodes: proposals, raft-core ÷ `raft`");
        [
            speed("ours", "raft-core", "proposals"),
            speed("theirs", "`raft` 0.7.0", "proposals"),
            ratio(Source::Rows { dividend, divisor, unit: PerSecond }, &label, Speedup, RAFT_RATIO),
            speed("ours", "raft-core", "messages"),
            speed("theirs", "`raft` 0.7.0", "messages"),
        ]
    };
    [3, 5, 7].into_iter().flat_map(rows).collect()
}

fn store() -> Vec<Row> {
    vec![
        row("store/put", "put of a new key", PerSecond),
        row("store/txn", "transaction that compares and puts a key", PerSecond),
        row("store/range", "range of 100 keys", PerSecond),
        row("store/range-old", "range of 100 keys at an old revision", Microseconds).limit(50e-6),
        row("store/key-bytes", "memory per key, without key and value", Bytes),
        row("store/version-bytes", "memory per extra version", Bytes),
        row("store/snapshot", "time to encode a snapshot", Milliseconds),
        row("store/clone", "time to clone the store", Microseconds),
    ]
}

fn simulator() -> Vec<Row> {
    let mut rows = Vec::new();
    for nodes in [3, 5, 7] {
        let budget = (nodes == 5).then_some(EVENTS);
        for (name, label, budget) in [
            ("cluster/idle", "simulator, idle", budget),
            ("cluster/busy", "simulator, 100 writes/s", budget),
            ("session/idle", "session, idle", budget),
            ("session/busy", "session, 10 lines/s", budget.or((nodes == 3).then_some(LINES))),
        ] {
            let (name, label) =
                (format!("simulator/{nodes}/{name}"), format!("{label}, {nodes} nodes"));
            rows.push(Row { budget, ..row(&name, &label, PerSecond) });
        }
    }
    let busy = Source::Builds { name: "simulator/5/cluster/busy".to_owned(), unit: PerSecond };
    let label = "simulator, 100 writes/s, 5 nodes: as the page ÷ built for size";
    rows.push(ratio(busy, label, Speedup, SPEEDUP));
    rows
}

fn seek() -> Vec<Row> {
    vec![
        row("seek/median", "seek, median", Milliseconds),
        row("seek/p95", "seek, 95th percentile", Milliseconds),
        row("seek/worst", "seek, worst of 400", Milliseconds).budget(SEEK),
    ]
}

fn puts() -> Vec<Row> {
    let rows = |(name, cost, unit): (&str, &str, Unit)| {
        let (divisor, dividend) = (format!("puts/early/{name}"), format!("puts/late/{name}"));
        let label = format!("{cost} per put, last ÷ first");
        [
            row(&divisor, &format!("{cost} per put, first 5,000"), unit),
            row(&dividend, &format!("{cost} per put, last 5,000 of 40,000"), unit),
            ratio(Source::Rows { dividend, divisor, unit }, &label, Growth, GROWTH),
        ]
    };
    let costs = [("seconds", "time", Microseconds), ("bytes", "memory", Kilobytes)];
    costs.into_iter().flat_map(rows).collect()
}

fn memory() -> Vec<Row> {
    vec![
        row("hour/bytes", "memory after an hour, 7 nodes", Megabytes).budget(HOUR),
        row("hour/events", "events in that hour", Count),
        row("checkpoint/seconds", "time per checkpoint", Microseconds),
        row("checkpoint/bytes", "memory per checkpoint", Kilobytes),
    ]
}

fn page() -> Vec<Row> {
    let time = |name, label| row(name, label, Milliseconds);
    vec![
        row("frame/messages", "messages in flight, 7 nodes", Count),
        time("frame/median", "scripting per frame, median"),
        time("frame/p95", "scripting per frame, 95th percentile").budget(FRAME),
        time("frame/views-p95", "the same in the slowest view, with a writer").budget(FRAME),
        time("frame/drawing-p95", "style, layout and paint, 95th percentile"),
        row("frame/per-second", "frames", PerSecond),
        time("frame-throttled/p95", "slow CPU: scripting per frame, 95th percentile"),
        time("frame-throttled/drawing-p95", "slow CPU: style, layout and paint, 95th percentile"),
        row("frame-throttled/per-second", "slow CPU: frames", PerSecond),
        time("jump/median", "seek and paint within 100,000 events, median"),
        time("jump/p95", "seek and paint, 95th percentile"),
        time("jump/worst", "seek and paint, worst of 200").budget(SEEK),
        row("load/bytes", "first load of the largest lesson", Kilobytes),
        time("load/text-slow", "slow CPU and 4G: until the text appears").budget(TEXT_SLOW),
        time("load/moves-slow", "slow CPU and 4G: until the cluster runs").budget(RUNS_SLOW),
        time("load/moves", "cable: until the cluster runs").budget(RUNS_CABLE),
        time("stall/paste", "longest stall: 300,000 pasted lines").limit(0.1),
        time("stall/writes", "longest stall: 20,000 writes to 7 nodes at top speed").limit(0.5),
        time("stall/link", "longest stall: a link to event 900,000").limit(1.0),
        time("stall/elections", "longest stall: the widget with 10,000 elections").limit(0.5),
        row("long/ten-minutes-bytes", "memory after 10 idle minutes, 7 nodes", Megabytes),
        time("long/ten-minutes-seconds", "time for those 10 minutes at top speed"),
        row("long/hour-bytes", "memory after an idle hour, 7 nodes", Megabytes).budget(HOUR),
        row("long/hour-events", "events in that hour", Count),
    ]
}

/// The project's own commands, with their limits in seconds on two cores.
fn commands() -> Vec<Row> {
    vec![
        row("commands/test-clean", "`cargo xtask test`, first run", Minutes).limit(1_500.0),
        row("commands/test", "`cargo xtask test`, nothing to compile", Minutes).limit(600.0),
        row("commands/check", "`cargo xtask check`, nothing to compile", Minutes).limit(120.0),
        row("commands/serve", "`cargo xtask serve`, until the page answers", Minutes).limit(240.0),
        row("commands/save", "a saved lesson, until the browser shows it", Milliseconds).limit(3.0),
    ]
}
