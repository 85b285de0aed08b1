//! The session's side of the connection to widgets and charts, which are a separate program
//! (`src/widgets/`). They are notified of changes, and then ask for data. The questions and answers
//! are defined in [`lab_core::series::wire`].

use std::rc::Rc;

use lab_core::explain::view::StageView;
use lab_core::series::Series;
use lab_core::series::wire::{Answer, ClusterStatus, Question};

use crate::session_controller::SessionController;

/// Answers the widgets' questions about a session.
#[derive(Default)]
pub(crate) struct Bridge {
    /// The chart data so far, kept so that only new events are read.
    series: Series,
    /// The state that was announced last.
    announced: Option<Rc<StageView>>,
}

impl Bridge {
    /// Whether the panels have new data since the last call, so that the widgets must be notified.
    pub(crate) fn has_news(&mut self, controller: &SessionController) -> bool {
        let stage = &controller.panels.stage;
        let previous = self.announced.replace(stage.clone());
        !previous.is_some_and(|previous| Rc::ptr_eq(&previous, stage))
    }

    /// Answers an encoded question. The answer is empty if the question is invalid.
    pub(crate) fn answer(&mut self, controller: &SessionController, question: &[u8]) -> Vec<u8> {
        match Question::decode(question) {
            Some(Question::Cluster) => ClusterStatus::of(&controller.stage).encode(),
            Some(Question::Series) => {
                self.series.take(controller.session());
                self.series.encode()
            }
            None => Vec::new(),
        }
    }
}
