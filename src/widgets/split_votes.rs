//! The split-votes widget: a slider for the timers' randomness, and a mark for each election.

use std::cell::Cell;
use std::rc::Rc;

use catalogue::t;
use gloo_timers::callback::Timeout;
use widgets::chances::{Chances, Wanted};

use crate::chances::timers_text;
use crate::dom::{El, Slider, el};

/// Number of elections for each position of the slider.
const ELECTIONS: u32 = 40;
/// Number of timeouts that etcd picks from, one heartbeat apart.
const TIMEOUTS_MAX: usize = 10;
/// Events that are simulated before the browser gets a turn.
const BUDGET: u32 = 4_000;

struct Panel {
    slider: Slider,
    marks: El,
    status: El,
    /// Counts moves of the slider, so that the elections of an earlier position stop.
    moves: Cell<u32>,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let panel = Rc::new(Panel {
        slider: Slider::new(&t!("chances-timers"), TIMEOUTS_MAX - 1, TIMEOUTS_MAX - 1),
        marks: el("div|class=election-marks|aria-hidden=true"),
        status: el("p|class=widget-status|role=status"),
        moves: Cell::new(0),
    });
    let this = panel.clone();
    panel.slider.on_input(move || this.start());
    panel.start();
    let about = el("p|class=hint").text(&t!("split-votes-about"));
    Some(el("div").children([&panel.slider.root, &panel.marks, &panel.status, &about]))
}

impl Panel {
    fn start(self: &Rc<Panel>) {
        let timeouts = u32::try_from(self.slider.value() + 1).ok();
        let mut wanted = Wanted { nodes: 5, timeouts, runs: ELECTIONS, ..Wanted::default() };
        wanted.latency.0 = 100_000;
        self.slider.set_text(&timers_text(&wanted));
        self.moves.set(self.moves.get() + 1);
        self.simulate(Chances::new(wanted), self.moves.get());
    }

    fn simulate(self: &Rc<Panel>, mut chances: Chances, moves: u32) {
        if moves != self.moves.get() {
            return;
        }
        let progress = chances.run(BUDGET);
        let split = chances.tally().with_split() + chances.tally().given_up;
        self.marks.set_children((0..ELECTIONS).map(|at| match at {
            _ if at < split => el("span|data-split=").text("✗"),
            _ if at < progress.done => el("span").text("✓"),
            _ => el("span|data-open="),
        }));
        if progress.is_done() {
            return self.status.set_text(&t!("split-votes-result", split, count = ELECTIONS));
        }
        let this = self.clone();
        Timeout::new(0, move || this.simulate(chances, moves)).forget();
    }
}
