//! The session's side of the bridge to widgets and charts, which are a program of their own
//! (`src/widgets/`). They are notified of changes, and then ask for data.
//!
//! There are two questions. `cluster` returns the number of voters, the quorum, the number of
//! voters in the largest group that can reach each other, and the leader's number or 0; then each
//! node's number with `:up` or `:down`. For `series` see `Series::told`.

use std::fmt::Write as _;
use std::rc::Rc;

use js_sys::Function;
use lab_core::explain::view::{Condition, Seat, StageView};
use lab_core::series::Series;
use yew::Callback;

use crate::platform::bridge;
use crate::session_controller::SessionController;

/// The data read so far, so that only new events are read.
pub(crate) struct Bridge {
    series: Series,
    /// The state that was announced last.
    announced: Option<Rc<StageView>>,
}

impl Bridge {
    /// Opens the bridge: `ask` gets questions with a function for the answer, `act` gets lines to
    /// run.
    pub(crate) fn open(ask: &Callback<(String, Function)>, act: &Callback<String>) -> Bridge {
        bridge::offer(ask.clone(), act.clone());
        Bridge { series: Series::new(), announced: None }
    }

    /// Notifies the widgets if the panels have new data.
    pub(crate) fn announce(&mut self, controller: &SessionController) {
        let stage = &controller.panels.stage;
        if !self.announced.as_ref().is_some_and(|announced| Rc::ptr_eq(announced, stage)) {
            self.announced = Some(stage.clone());
            bridge::news();
        }
    }

    /// Answers a question.
    pub(crate) fn answer(
        &mut self,
        controller: &SessionController,
        question: &str,
        reply: &Function,
    ) {
        let answer = if question == "series" {
            self.series.take(controller.session());
            self.series.told()
        } else {
            cluster(&controller.stage)
        };
        bridge::reply(reply, &answer);
    }
}

fn cluster(stage: &StageView) -> String {
    let votes = |id: u8| {
        let mut nodes = stage.nodes.iter();
        nodes.any(|node| {
            node.id == id && node.seat == Seat::Voter && node.condition == Condition::Running
        })
    };
    // If all nodes can reach each other, there are no groups.
    let mut reachable = if stage.groups.is_empty() { stage.quorum.running as usize } else { 0 };
    for group in &stage.groups {
        reachable = reachable.max(group.iter().filter(|id| votes(**id)).count());
    }
    let quorum = stage.quorum;
    let leader = stage.leader.unwrap_or(0);
    let mut text = format!("{} {} {reachable} {leader}", quorum.voters, quorum.quorum);
    for node in &stage.nodes {
        let up = if node.condition == Condition::Running { "up" } else { "down" };
        let _ = write!(text, " {}:{up}", node.id);
    }
    text
}
