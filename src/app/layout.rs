//! Which parts of the lab are open or folded.

use crate::page::Scene;
use crate::panels::Tab;
use crate::platform::dom;

/// From this width on, the lab is beside the text.
pub(super) const WIDE: &str = "(min-width: 1100px)";
/// On a screen of this size, the sandbox starts with a panel open below the stage.
const ROOM_BELOW: &str = "(min-width: 700px) and (min-height: 800px)";

/// The arrangement of the lab on the page.
pub(super) struct PageLayout {
    /// Whether the window matches [`WIDE`].
    pub(super) wide: bool,
    /// The panel that the reader chose. On a wide screen another one may be open instead.
    pub(super) open: Option<Tab>,
    /// Whether the reader has hidden the stage.
    pub(super) folded: bool,
    /// Whether panels and tools are shown that the lesson does not need.
    pub(super) shows_all: bool,
    /// Whether the reader has used the lab since the page was opened.
    pub(super) was_used: bool,
}

impl PageLayout {
    /// The layout that a page starts with.
    pub(super) fn new(scene: &Scene) -> PageLayout {
        let wide = dom::matches(WIDE);
        let open = match scene {
            Scene::Lesson(lesson) if wide => {
                let mut tabs = lesson.panels.iter().filter_map(|id| Tab::from_id(id));
                tabs.rfind(|tab| !matches!(tab, Tab::Terminal | Tab::Tools))
            }
            Scene::Sandbox if !wide && dom::matches(ROOM_BELOW) => Some(Tab::Terminal),
            Scene::Home | Scene::Sandbox | Scene::Lesson(_) | Scene::Embed(_) => None,
        };
        PageLayout { wide, open, folded: false, shows_all: false, was_used: false }
    }

    /// The panel that is shown.
    pub(super) fn shown_tab(&self) -> Option<Tab> {
        Tab::open(self.open, self.wide)
    }
}
