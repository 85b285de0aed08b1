//! Tracks whether the lab is on the screen, and draws frames only while they are needed.

use yew::prelude::*;

use crate::platform::frame::FrameLoop;
use crate::platform::observe::SightWatch;
use crate::session_controller::SessionController;

/// A part of the lab that can be on the screen without the other.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    /// The picture, with its bars.
    Card,
    /// The terminal and the other panels.
    Dock,
}

/// The element of a part, and whether it is on the screen.
#[derive(Default)]
struct Watched {
    node: NodeRef,
    watch: Option<SightWatch>,
    is_in_sight: bool,
}

/// The visibility of the lab, and the frame loop that depends on it.
pub(super) struct Sight {
    card: Watched,
    dock: Watched,
    /// Whether the browser tab is in front.
    pub(super) is_tab_shown: bool,
    frames: FrameLoop,
    on_change: Callback<(Part, bool)>,
}

impl Sight {
    /// `on_frame` gets the milliseconds since the last frame. `on_change` gets a part that was
    /// scrolled into or out of view.
    pub(super) fn new(on_frame: Callback<f64>, on_change: Callback<(Part, bool)>) -> Sight {
        Sight {
            card: Watched { is_in_sight: true, ..Watched::default() },
            dock: Watched::default(),
            is_tab_shown: true,
            frames: FrameLoop::new(move |elapsed_ms| on_frame.emit(elapsed_ms)),
            on_change,
        }
    }

    /// The reference to attach to a part's element.
    pub(super) fn node(&self, part: Part) -> &NodeRef {
        match part {
            Part::Card => &self.card.node,
            Part::Dock => &self.dock.node,
        }
    }

    /// Records whether a part is on the screen.
    pub(super) fn set(&mut self, part: Part, is_in_sight: bool) {
        match part {
            Part::Card => self.card.is_in_sight = is_in_sight,
            Part::Dock => self.dock.is_in_sight = is_in_sight,
        }
    }

    /// Watches the elements that the last render created.
    pub(super) fn watch_new_elements(&mut self) {
        for (part, watched) in [(Part::Card, &mut self.card), (Part::Dock, &mut self.dock)] {
            if let Some(element) = watched.node.cast()
                && watched.watch.as_ref().is_none_or(|watch| watch.element != element)
            {
                let on_change = self.on_change.clone();
                watched.watch = SightWatch::new(&element, move |is| on_change.emit((part, is)));
            }
        }
    }

    /// Runs the frame loop while time runs, and the reader sees a part of the lab or waits for it.
    pub(super) fn run_frames(&self, controller: Option<&SessionController>) {
        let in_sight = self.card.is_in_sight || self.dock.is_in_sight;
        let is_needed = |it: &SessionController| it.is_running() && (in_sight || it.is_awaited());
        self.frames.run(self.is_tab_shown && controller.is_some_and(is_needed));
    }
}
