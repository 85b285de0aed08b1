//! Which parts of the lab are open or folded.

use crate::page::Scene;
use crate::panels::{Room, Tab};
use crate::platform::dom;

/// From this width on, the lab is beside the text.
pub(super) const WIDE: &str = "(min-width: 1000px)";
/// From this height on, a wide lab has the terminal beside the other panels.
pub(super) const TALL: &str = "(min-height: 760px)";
/// On a screen of this size, the sandbox starts with a panel open below the stage.
const ROOM_BELOW: &str = "(min-width: 700px) and (min-height: 800px)";

/// The arrangement of the lab on the page.
pub(super) struct PageLayout {
    /// How much room the window has.
    pub(super) room: Room,
    /// Whether the tools have a bar above the picture, instead of a tab.
    pub(super) has_tool_bar: bool,
    /// The panel that the reader chose. On a wide screen another one may be open instead.
    pub(super) open: Option<Tab>,
    /// The panel that a lesson shows beside the terminal.
    preferred: Option<Tab>,
    /// Whether the reader has hidden the stage.
    pub(super) folded: bool,
    /// Whether panels are shown that the lesson does not need.
    pub(super) shows_all: bool,
}

impl PageLayout {
    /// The layout that a page starts with.
    pub(super) fn new(scene: &Scene) -> PageLayout {
        let named = scene.lesson().map(|lesson| lesson.panels.as_slice()).unwrap_or_default();
        let mut layout = PageLayout {
            room: Room::Narrow,
            has_tool_bar: false,
            open: None,
            preferred: named
                .iter()
                .filter_map(|id| Tab::from_id(id))
                .rfind(|tab| *tab != Tab::Terminal),
            folded: false,
            shows_all: false,
        };
        layout.measure(scene);
        if matches!(scene, Scene::Sandbox) && !layout.is_wide() && dom::matches(ROOM_BELOW) {
            layout.open = Some(Tab::Terminal);
        }
        layout
    }

    /// Follows the size of the window.
    pub(super) fn measure(&mut self, scene: &Scene) {
        // The author of a frame can hide its tabs, so its tools and terminal must not need them.
        let is_tall = dom::matches(TALL) || scene.embed_options().is_some();
        self.room = match (dom::matches(WIDE), is_tall) {
            (false, _) => Room::Narrow,
            (true, false) => Room::Low,
            (true, true) => Room::Tall,
        };
        self.has_tool_bar = self.room == Room::Tall && scene.lesson().is_none();
    }

    /// Whether the lab is beside the text.
    pub(super) fn is_wide(&self) -> bool {
        self.room != Room::Narrow
    }

    /// The panels that have a tab.
    pub(super) fn tabs(&self) -> Vec<Tab> {
        let mut tabs = Tab::of(self.room);
        tabs.retain(|tab| *tab != Tab::Tools || !self.has_tool_bar);
        tabs
    }

    /// The panel that is shown. A wide screen always has one.
    pub(super) fn shown_tab(&self) -> Option<Tab> {
        let fallback = match self.room {
            Room::Narrow => return self.open,
            Room::Low => Tab::Terminal,
            Room::Tall => self.preferred.unwrap_or(Tab::Keys),
        };
        Some(self.open.filter(|tab| self.tabs().contains(tab)).unwrap_or(fallback))
    }

    /// Brings a panel into sight. Without one, it closes the panel that covers the text.
    pub(super) fn show(&mut self, tab: Option<Tab>) {
        match (tab, self.room) {
            (Some(Tab::Terminal), Room::Tall) | (None, Room::Low | Room::Tall) => {}
            _ => self.open = tab,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(room: Room, open: Option<Tab>) -> Option<Tab> {
        let (preferred, has_tool_bar) = (Some(Tab::Logs), room == Room::Tall);
        PageLayout { room, has_tool_bar, open, preferred, folded: false, shows_all: false }
            .shown_tab()
    }

    #[test]
    fn a_wide_screen_always_has_an_open_panel() {
        assert_eq!(shown(Room::Narrow, None), None);
        assert_eq!(shown(Room::Low, None), Some(Tab::Terminal));
        assert_eq!(shown(Room::Low, Some(Tab::Tools)), Some(Tab::Tools));
        assert_eq!(shown(Room::Tall, Some(Tab::Events)), Some(Tab::Events));
        for has_own_place in [None, Some(Tab::Terminal), Some(Tab::Tools)] {
            assert_eq!(shown(Room::Tall, has_own_place), Some(Tab::Logs));
        }
    }
}
