//! Messages for everything that the reader can do with the session and the panels.

use std::sync::Arc;

use lab_core::explain::subjects::View;
use lab_core::explain::view::FeedItem;
use yew::prelude::*;

use crate::panels::{PanelOptions, Tab};

/// An action of the reader. Components emit it, and [`crate::app::App`] carries it out.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Action {
    /// Run lines of the script language now, as a click does. A first line `reset` resets the
    /// session.
    Run(String),
    /// Submit text typed in the terminal. It waits for the command that is running.
    Submit(String),
    /// The reader is typing a line, or the prompt is empty again.
    Typing(bool),
    /// Interrupt the running command (Ctrl-C).
    Interrupt,
    /// Complete a line; the callback gets the possible continuations.
    Complete(String, Callback<Vec<String>>),
    /// Start or pause time.
    Play(bool),
    /// Set the speed: an index into [`lab_core::clock::SPEEDS`].
    SetSpeed(usize),
    /// Go one event forward.
    StepForward,
    /// Go one event back.
    StepBack,
    /// Go forward to the next event of the feed.
    SkipForward,
    /// Go back to the previous event of the feed.
    SkipBack,
    /// Go to an event.
    Seek(u64),
    /// Switch to the other timeline.
    SwitchTimeline,
    /// Undo the last line.
    Undo,
    /// Redo the line that was undone.
    Redo,
    /// Start the session again.
    Reset,
    /// Reset the session and play the lesson's solution.
    PlaySolution,
    /// Go back to the start of the line that is played, or to the one before.
    PlayLineAgain,
    /// Show all panels, also those that the lesson does not need.
    ShowAll,
    /// Draw the cluster in another view.
    ShowView(View),
    /// Open the panel behind a tab, or close the open one.
    OpenTab(Option<Tab>),
    /// Open the Node panel for a node.
    InspectNode(u8),
    /// Change what the open panel shows.
    SetPanelOptions(PanelOptions),
    /// Show the causes of an event, or hide them.
    ExplainEvent(Option<Arc<FeedItem>>),
}

impl Action {
    /// Whether it starts the lesson again, which the cluster of a goal is no place for.
    pub(crate) fn needs_lesson_cluster(&self) -> bool {
        match self {
            Action::Run(lines) => lines.starts_with("reset\n"),
            action => *action == Action::PlaySolution,
        }
    }

    /// Whether it jumps in time, to another moment or timeline.
    pub(crate) fn jumps_in_time(&self) -> bool {
        matches!(
            self,
            Action::StepBack
                | Action::SkipForward
                | Action::SkipBack
                | Action::Seek(_)
                | Action::SwitchTimeline
                | Action::Undo
                | Action::Redo
                | Action::Reset
                | Action::PlaySolution
                | Action::PlayLineAgain
        )
    }

    /// Whether it counts as work on the session, which is then saved for the next visit.
    pub(crate) fn changes_session(&self) -> bool {
        match self {
            Action::Run(_)
            | Action::Submit(_)
            | Action::Interrupt
            | Action::Play(_)
            | Action::SetSpeed(_)
            | Action::StepForward
            | Action::StepBack
            | Action::SkipForward
            | Action::SkipBack
            | Action::Seek(_)
            | Action::SwitchTimeline
            | Action::Undo
            | Action::Redo
            | Action::Reset
            | Action::PlaySolution
            | Action::PlayLineAgain => true,
            Action::Complete(..)
            | Action::Typing(_)
            | Action::ShowAll
            | Action::ShowView(_)
            | Action::OpenTab(_)
            | Action::InspectNode(_)
            | Action::SetPanelOptions(_)
            | Action::ExplainEvent(_) => false,
        }
    }
}
