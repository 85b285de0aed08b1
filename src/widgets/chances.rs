//! The election widget: simulates 10,000 elections in short time slices, and charts the results.

use std::cell::RefCell;
use std::rc::Rc;

use catalogue::{Arg, t};
use gloo_timers::callback::Timeout;
use sim::member::Micros;
use widgets::chances::{Chances, Progress, Wanted};

use crate::boot;
use crate::chart::{ACCENT, Chart, Drawing, Mark, Tick, count_ticks};
use crate::dom::{El, Slider, button, el};

/// Maximum length of a time slice. The rest of the frame is left for drawing and input.
const SLICE_MS: f64 = 12.0;
/// Number of events to simulate between two checks of the clock.
const BUDGET: u32 = 400;
/// Interval between redraws while the simulation runs.
const DRAW_MS: f64 = 200.0;
/// Maximum number of bars.
const BARS: u32 = 40;

/// Slider values: the number of election timeouts that a node picks from, one heartbeat apart.
const SPREADS: [u32; 7] = [1, 2, 3, 5, 10, 15, 20];
/// Slider values: the one-way latency in milliseconds.
const LATENCIES: [u64; 7] = [1, 5, 10, 20, 50, 100, 200];
const RUNS: u32 = 10_000;
/// Placeholder for a result that is not known yet.
const NO_VALUE: &str = "–";

/// The widget's elements and state.
struct Panel {
    nodes: Slider,
    spread: Slider,
    latency: Slider,
    start: El,
    bar: El,
    status: El,
    facts: El,
    replay: El,
    chart: Chart,
    state: RefCell<State>,
}

/// The current simulation.
#[derive(Default)]
struct State {
    simulation: Option<Chances>,
    is_running: bool,
    began_ms: f64,
    drawn_ms: f64,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let panel = Rc::new(Panel {
        nodes: Slider::new(&t!("chances-nodes"), 6, 4),
        spread: Slider::new(&t!("chances-timers"), SPREADS.len() - 1, 4),
        latency: Slider::new(&t!("chances-latency"), LATENCIES.len() - 1, 2),
        start: button(&t!("chances-start", count = Arg::Count(RUNS.into())))
            .set("data-kind", "first"),
        bar: el("progress|max=10000|value=0").aria_label(&t!("chances-progress")),
        status: el("p|class=widget-status|role=status"),
        facts: el("dl|class=widget-facts"),
        replay: button(&t!("chances-replay")),
        chart: Chart::new(&t!("chances-elections"), &t!("chances-x")),
        state: RefCell::default(),
    });
    panel.show_settings();
    panel.report();
    for slider in [&panel.nodes, &panel.spread, &panel.latency] {
        let this = panel.clone();
        slider.on_input(move || {
            this.state.borrow_mut().is_running = false;
            this.show_settings();
            this.show_start_button();
        });
    }
    let this = panel.clone();
    drop(panel.start.clone().on_click(move || this.toggle()));
    let this = panel.clone();
    drop(panel.replay.clone().on_click(move || {
        let _ = this.replay_slowest();
    }));
    let settings = el("div|class=widget-controls").children([
        &panel.nodes.root,
        &panel.spread.root,
        &panel.latency.root,
    ]);
    let run = el("div|class=widget-actions").children([&panel.start, &panel.replay]);
    let parts = [&settings, &run, &panel.bar, &panel.status, &panel.facts, &panel.chart.root];
    Some(el("div").children(parts))
}

impl Panel {
    fn wanted(&self) -> Wanted {
        let timeouts = SPREADS.get(self.spread.value()).copied().unwrap_or(10);
        let latency = LATENCIES.get(self.latency.value()).copied().unwrap_or(10);
        let defaults = Wanted::default();
        Wanted {
            nodes: u8::try_from(self.nodes.value()).unwrap_or(4) + 1,
            // Ten timeouts is etcd's own behaviour, and only those runs can be replayed in the lab.
            timeouts: Some(timeouts).filter(|timeouts| *timeouts != 10),
            latency: Micros(latency * 1_000),
            jitter: Micros(defaults.jitter.0.min(latency * 1_000 / 5)),
            runs: RUNS,
            ..defaults
        }
    }

    fn show_settings(&self) {
        let wanted = self.wanted();
        self.nodes.set_text(&t!("chances-nodes-value", count = wanted.nodes));
        self.spread.set_text(&timers_text(&wanted));
        self.latency.set_text(&format!("{} ms", wanted.latency.0 / 1_000));
    }

    fn show_start_button(&self) {
        let state = self.state.borrow();
        let done =
            state.simulation.as_ref().is_some_and(|simulation| simulation.progress().is_done());
        let count = Arg::Count(RUNS.into());
        self.start.set_text(&match state.is_running {
            true => t!("chances-stop"),
            false if done => t!("chances-start-again", count),
            false => t!("chances-start", count),
        });
    }

    fn toggle(self: &Rc<Panel>) {
        {
            let mut state = self.state.borrow_mut();
            state.is_running = !state.is_running;
            if state.is_running {
                let seed =
                    state.simulation.as_ref().map_or(1, |simulation| simulation.wanted().seed + 1);
                let wanted = Wanted { seed, ..self.wanted() };
                state.simulation = Some(Chances::new(wanted));
                state.began_ms = now_ms();
            }
        }
        self.show_start_button();
        self.slice();
    }

    /// Simulates for one time slice, and schedules the next.
    fn slice(self: &Rc<Panel>) {
        let mut state = self.state.borrow_mut();
        if !state.is_running {
            drop(state);
            return self.report();
        }
        let began = now_ms();
        let Some(simulation) = &mut state.simulation else { return };
        while !simulation.run(BUDGET).is_done() && now_ms() - began < SLICE_MS {}
        let Progress { done, .. } = simulation.progress();
        if simulation.progress().is_done() {
            state.is_running = false;
        }
        let (is_running, should_draw) = (state.is_running, now_ms() - state.drawn_ms > DRAW_MS);
        if should_draw {
            state.drawn_ms = now_ms();
        }
        drop(state);
        self.bar.set_attribute("value", &done.to_string());
        if is_running {
            if should_draw {
                self.report();
            }
            let this = self.clone();
            Timeout::new(0, move || this.slice()).forget();
        } else {
            self.report();
            self.show_start_button();
        }
    }

    /// Shows the results so far.
    fn report(&self) {
        let state = self.state.borrow();
        let empty = Drawing::empty(t!("chances-empty"));
        let columns =
            [t!("chances-column-time"), t!("chances-elections"), t!("chances-column-share")];
        let Some(simulation) = &state.simulation else {
            self.replay.toggle_attribute("disabled", true);
            self.status.set_text(&t!("chances-intro"));
            self.facts.set_children(main_facts([NO_VALUE; 3]));
            return self.chart.show(empty, "", columns, &[]);
        };
        let (tally, progress) = (simulation.tally(), simulation.progress());
        let (count, events) = (Arg::Count(progress.done.into()), Arg::Count(progress.events));
        let seconds = tenths((now_ms() - state.began_ms) / 1_000.0);
        self.status.set_text(&match (state.is_running, progress.is_done()) {
            (true, _) => String::new(),
            (false, true) => t!("chances-finished", count, seconds, events),
            (false, false) => t!("chances-stopped", count),
        });
        let per_mille = u64::from(tally.with_split()) * 1_000 / u64::from(tally.led.max(1));
        let split = format!("{}.{} %", per_mille / 10, per_mille % 10);
        let [half, most] = [50, 95].map(|percent| {
            tally
                .within_ms(percent)
                .map_or_else(|| NO_VALUE.to_owned(), |ms| duration_text(ms.into()))
        });
        self.facts.set_children(main_facts([&split, &half, &most]));
        if tally.given_up > 0 {
            let count = t!("chances-given-up-value", count = Arg::Count(tally.given_up.into()));
            self.facts.push(&fact(&t!("chances-given-up"), &count));
        }
        self.replay.toggle_attribute(
            "disabled",
            state.is_running || self.slowest_script(simulation).is_none(),
        );
        let bars = tally.histogram(BARS);
        if bars.is_empty() {
            return self.chart.show(empty, "", columns, &[]);
        }
        let summary = t!("chances-summary", half, most);
        self.chart.show(histogram(&bars), &summary, columns, &tally.histogram_rows(BARS));
    }

    fn slowest_script(&self, simulation: &Chances) -> Option<String> {
        simulation.wanted().lines(simulation.tally().slowest?.seed)
    }

    /// Resets the lab and replays the slowest election there.
    fn replay_slowest(&self) -> Option<()> {
        let state = self.state.borrow();
        let lines = self.slowest_script(state.simulation.as_ref()?)?;
        boot::act(&format!("reset\n{lines}"));
        Some(())
    }
}

/// The range from which the nodes pick their election timeouts.
pub(crate) fn timers_text(wanted: &Wanted) -> String {
    let timeout = wanted.election_timeout.0 / 1_000;
    match u64::from(wanted.timeouts.unwrap_or(10) - 1) * wanted.heartbeat.0 / 1_000 {
        0 => t!("chances-timers-equal", timeout),
        spread => t!("chances-timers-range", from = timeout, to = timeout + spread),
    }
}

/// The share of split votes, the median time and the 95th percentile, with their labels.
fn main_facts([split, half, most]: [&str; 3]) -> [El; 3] {
    [
        fact(&t!("chances-split"), split),
        fact(&t!("chances-half"), half),
        fact(&t!("chances-most"), most),
    ]
}

/// A labelled value in the list of results.
fn fact(name: &str, value: &str) -> El {
    el("div").child(&el("dt").text(name)).child(&el("dd").text(value))
}

fn histogram(bars: &[widgets::chances::Bar]) -> Drawing {
    let most = bars.iter().map(|bar| bar.runs).max().unwrap_or(0);
    let (top, y_ticks) = count_ticks(most.into());
    let from = bars.first().map_or(0, |bar| bar.from_ms);
    let to = bars.last().map_or(1, |bar| bar.to_ms);
    let width = bars.first().map_or(1, |bar| bar.to_ms - bar.from_ms);
    let gap = f64::from(width) * 0.08;
    let mark = |bar: &widgets::chances::Bar| Mark::Bar {
        from: (f64::from(bar.from_ms) + gap, 0.0),
        to: (f64::from(bar.to_ms) - gap, f64::from(bar.runs)),
        ink: ACCENT,
    };
    Drawing {
        x_range: (f64::from(from), f64::from(to)),
        y_range: (0.0, top),
        x_ticks: millis_between(from, to),
        y_ticks,
        marks: bars.iter().filter(|bar| bar.runs > 0).map(mark).collect(),
        empty: String::new(),
    }
}

/// Ticks at round times between two values in milliseconds.
fn millis_between(from: u32, to: u32) -> Vec<Tick> {
    let mut steps =
        [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000].into_iter();
    let step: u32 = steps.find(|step| (to - from) / step <= 4).unwrap_or(50_000);
    let ticks = (from.div_ceil(step)..=to / step).map(|n| n * step);
    ticks.map(|ms| Tick::new(f64::from(ms), duration_text(ms.into()))).collect()
}

/// Formats a duration: `850 ms`, `1.4 s`.
fn duration_text(ms: u64) -> String {
    if ms < 1_000 { format!("{ms} ms") } else { format!("{}.{} s", ms / 1_000, ms % 1_000 / 100) }
}

fn tenths(number: f64) -> String {
    let tenths = (number * 10.0).round() as u64;
    format!("{}.{}", tenths / 10, tenths % 10)
}

fn now_ms() -> f64 {
    js_sys::Date::now()
}
