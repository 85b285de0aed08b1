//! Reads the data of the view, the panels and the timeline from the session.

use std::rc::Rc;
use std::sync::Arc;

use lab_core::explain::subjects::{Subject, View};
use lab_core::explain::view::{FeedItem, StageView};

use super::{PANEL_MS, SessionController};
use crate::panels::{Explanation, PanelContent, PanelOptions, Tab};

/// Width of the timeline on a usual screen.
const PIXELS: u64 = 500;
/// Milliseconds between announcements to screen readers while time runs.
const ANNOUNCE_MS: f64 = 2_000.0;
/// Maximum number of lines that the terminal knows: for its screen, its history and for copying.
const TERMINAL_MAX: usize = 2_000;
/// Maximum number of waiting lines that are read. A paste can have many thousands.
const WAITING_MAX: usize = 100;

impl SessionController {
    /// Leaves the lines of the set-up out of the terminal: the reader did not type them.
    pub(crate) fn hide_setup(&mut self) {
        if self.session.setup_end() == 0 {
            // A new cluster has replaced the one of the set-up.
            return;
        }
        let lines = self.session.terminal().iter().zip(self.session.setup_lines());
        // In a saved session, lines have their event in front.
        let set_up = lines.take_while(|(entry, line)| entry.source.ends_with(line.as_str()));
        // A saved session lacks the lines before the last new cluster of its set-up.
        let end = self.session.setup_end();
        let restored = self.session.terminal().iter().take_while(|entry| entry.seq < end).last();
        self.hidden_until = set_up.map(|(entry, _)| entry).chain(restored).map(|it| it.id).max();
        self.refresh_panels();
    }

    /// Whether the reader has given any line, as the terminal tells.
    pub(crate) fn has_lines(&self) -> bool {
        !self.panels.terminal.is_empty()
    }

    /// Opens a panel and reads its content, which is updated from then on.
    pub(crate) fn open_panel(&mut self, tab: Option<Tab>) {
        if self.panels.open.as_ref().map(PanelContent::tab) == tab {
            return;
        }
        self.panels.explanation = None;
        self.panels.options = self.panels.options.for_new_panel();
        self.panels.open = tab.map(|tab| self.read_panel(tab));
    }

    /// Reads the data of a view, which is updated from then on.
    pub(crate) fn show_view(&mut self, view: View) {
        if self.view != view {
            self.view = view;
            self.stage = Rc::new(self.session.stage());
            self.refresh_panels();
        }
    }

    /// The cluster and the subject to draw. Views with much text follow the pace of the panels.
    pub(crate) fn to_draw(&self) -> (&Rc<StageView>, &Subject) {
        (if self.view == View::Cluster { &self.stage } else { &self.panels.stage }, &self.subject)
    }

    /// Gives screen readers a caption, unless they have just had one. Returns whether it is new.
    pub(crate) fn announce(&mut self, caption: &str) -> bool {
        let is_due = self.announce_due_ms <= 0.0 || !self.is_running();
        let is_new = is_due && self.announcement != caption;
        if is_new {
            caption.clone_into(&mut self.announcement);
            self.announce_due_ms = ANNOUNCE_MS;
        }
        is_new
    }

    /// Changes what the open panel shows.
    pub(crate) fn set_panel_options(&mut self, options: PanelOptions) {
        self.panels.options = options;
        self.refresh_open_panel();
    }

    /// Finds the causes of an event for the Events panel. That replays a part of the run, so it is
    /// done once and not at every update.
    pub(crate) fn explain(&mut self, event: Option<Arc<FeedItem>>) {
        self.panels.explanation = event.map(|event| {
            let causes = Rc::new(self.session.why(event.seq));
            Explanation { event, causes }
        });
    }

    fn read_panel(&self, tab: Tab) -> PanelContent {
        PanelContent::read(tab, &self.panels.options, &self.session)
    }

    /// Updates the open panel, and keeps the old data if nothing changed in it.
    fn refresh_open_panel(&mut self) {
        if let Some(open) = &self.panels.open {
            let content = self.read_panel(open.tab());
            if content != *open {
                self.panels.open = Some(content);
            }
        }
    }

    pub(super) fn refresh_panels(&mut self) {
        self.panels_due_ms = PANEL_MS;
        self.panels_are_behind = false;
        self.panels.stage = self.stage.clone();
        self.subject = self.session.views().subject(self.view);
        self.panels.end = self.session.end();
        if !self.session.needs_time() {
            self.clock.rest();
        }
        self.panels.feed = self.session.told_in_all().into();
        let (drawn, end) = (self.timeline.end, self.panels.end);
        // While time runs, a longer timeline is drawn again only if the difference can be seen.
        if !self.is_running() || end < drawn || end - drawn > drawn / PIXELS {
            self.timeline.feed = self.panels.feed.clone();
            self.timeline.end = end;
        }
        self.timeline.other = self.session.other_future();
        let (hidden, terminal) = (self.hidden_until, self.session.terminal());
        self.panels.terminal_earlier = terminal.len().saturating_sub(TERMINAL_MAX);
        let lines = terminal.since(self.panels.terminal_earlier);
        let lines = lines.filter(|it| Some(it.id) > hidden);
        replace_if_changed(&mut self.panels.terminal, lines);
        let waiting = self.session.waiting().chain(self.playback.typed.iter().cloned());
        let waiting: Vec<String> = waiting.take(WAITING_MAX).collect();
        replace_if_changed(&mut self.panels.waiting, waiting.iter());
        self.panels.waiting_count = self.session.waiting_count() + self.playback.typed.len();
        self.panels.machine = self.session.machine();
        self.refresh_open_panel();
        self.goals = self.session.goals();
    }
}

/// Keeps the old pointer if nothing changed, so that components compare quickly.
fn replace_if_changed<'a, T: Clone + PartialEq + 'a>(
    old: &mut Rc<Vec<T>>,
    new: impl Iterator<Item = &'a T> + Clone,
) {
    if !old.iter().eq(new.clone()) {
        *old = Rc::new(new.cloned().collect());
    }
}
