//! The tabs of the panels, for pointers and arrow keys.

use catalogue::t;
use yew::prelude::*;

use crate::app::action::Action;
use crate::platform::dom;
use picture::words;

/// How much room the window has for the panels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Room {
    /// A panel covers the text, and can be closed.
    Narrow,
    /// One panel at a time has the lab's full width, below the picture.
    Low,
    /// The terminal stands beside the other panels.
    Tall,
}

/// A panel, by its tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Tab {
    /// The tools, unless they have a bar above the stage.
    Tools,
    Terminal,
    Keys,
    Logs,
    Events,
    Messages,
    Clients,
    /// The session over time.
    Charts,
    /// The internal state of one node.
    Node,
    Settings,
}

impl Tab {
    /// The name in links, lessons and the page's HTML.
    pub(crate) fn id(self) -> &'static str {
        match self {
            Tab::Tools => "tools",
            Tab::Terminal => "terminal",
            Tab::Keys => "keys",
            Tab::Logs => "logs",
            Tab::Events => "events",
            Tab::Messages => "messages",
            Tab::Clients => "clients",
            Tab::Charts => "charts",
            Tab::Node => "node",
            Tab::Settings => "settings",
        }
    }

    /// The tab with this [`Tab::id`].
    pub(crate) fn from_id(id: &str) -> Option<Tab> {
        Tab::of(Room::Narrow).into_iter().find(|tab| tab.id() == id)
    }

    /// Text on the tab.
    fn label(self) -> String {
        match self {
            Tab::Tools => t!("tab-tools"),
            Tab::Terminal => t!("tab-terminal"),
            Tab::Keys => t!("tab-keys"),
            Tab::Logs => t!("tab-logs"),
            Tab::Events => t!("tab-events"),
            Tab::Messages => t!("tab-messages"),
            Tab::Clients => t!("tab-clients"),
            Tab::Charts => t!("tab-charts"),
            Tab::Node => t!("tab-node"),
            Tab::Settings => t!("tab-settings"),
        }
    }

    /// The `id` of the tab's button.
    pub(crate) fn button_id(self) -> String {
        format!("tab-{}", self.id())
    }

    /// The `id` of the panel.
    pub(crate) fn panel_id(self) -> String {
        format!("panel-{}", self.id())
    }

    /// The tabs of a window, in order.
    pub(crate) fn of(room: Room) -> Vec<Tab> {
        let mut tabs = vec![
            Tab::Terminal,
            Tab::Keys,
            Tab::Logs,
            Tab::Events,
            Tab::Messages,
            Tab::Clients,
            Tab::Charts,
            Tab::Node,
            Tab::Settings,
        ];
        // A narrow row scrolls, and the tools must be in sight.
        tabs.insert(if room == Room::Narrow { 0 } else { tabs.len() }, Tab::Tools);
        tabs.retain(|tab| *tab != Tab::Terminal || room != Room::Tall);
        tabs
    }

    /// The tabs that a lesson needs, the tools and the terminal; `None` if it names no panel.
    pub(crate) fn needed(panels: &[String]) -> Option<Vec<Tab>> {
        let named = panels.iter().filter_map(|id| Tab::from_id(id));
        (!panels.is_empty()).then(|| [Tab::Tools, Tab::Terminal].into_iter().chain(named).collect())
    }

    /// The tabs in the row: all, or only those that are `needed` or open.
    fn shown(all: &[Tab], needed: Option<&[Tab]>, open: Option<Tab>) -> Vec<Tab> {
        let is_shown = |tab: &Tab| match needed {
            Some(needed) => needed.contains(tab) || open == Some(*tab),
            None => true,
        };
        all.iter().copied().filter(is_shown).collect()
    }
}

#[derive(Properties, PartialEq)]
pub(super) struct TabListProps {
    /// Whether a panel stays open.
    pub(super) wide: bool,
    /// All tabs of this window.
    pub(super) tabs: Vec<Tab>,
    /// The tabs that the lesson needs, if the others are hidden.
    pub(super) needed: Option<Vec<Tab>>,
    pub(super) open: Option<Tab>,
    /// Number of events in the feed.
    pub(super) events: usize,
    /// Number of clients.
    pub(super) clients: usize,
    pub(super) on_action: Callback<Action>,
}

/// The row of tabs.
#[component]
pub(super) fn TabList(props: &TabListProps) -> Html {
    let TabListProps { wide, tabs, needed, open, events, clients, on_action } = props;
    let (wide, open) = (*wide, *open);
    let tabs = &Tab::shown(tabs, needed.as_deref(), open);
    let focusable = open.or(tabs.first().copied());
    // On a narrow screen a panel covers the text, and its tab closes it again.
    let onclick = |tab: Tab| {
        let (on_action, closes) = (on_action.clone(), open == Some(tab) && !wide);
        move |event: MouseEvent| {
            // A click count of 0 means the keyboard. Enter moves the focus into the open panel.
            if closes && event.detail() == 0 {
                dom::focus_in(&tab.panel_id());
            } else {
                on_action.emit(Action::OpenTab((!closes).then_some(tab)));
            }
        }
    };
    // Arrow keys open the neighbouring tab, and Escape closes a panel that covers the text.
    let onkeydown = |place: usize| {
        let (on_action, tabs) = (on_action.clone(), tabs.clone());
        move |event: KeyboardEvent| {
            if event.key() == "Escape" && !wide {
                on_action.emit(Action::OpenTab(None));
            } else if let Some(next) = neighbour(&tabs, place, &event.key()) {
                event.prevent_default();
                on_action.emit(Action::OpenTab(Some(next)));
                dom::focus(&next.button_id());
            }
        }
    };
    let count = |tab: Tab| match tab {
        Tab::Events => Some(*events),
        Tab::Clients => Some(*clients).filter(|clients| *clients > 0),
        _ => None,
    };
    html! {
        <div class="tab-row">
            // Firefox puts elements that scroll into the tab order unless they have a tabindex.
            <div class="tabs" role="tablist" aria-label={t!("tab-list")} tabindex="-1">
                for (place, tab) in tabs.iter().copied().enumerate() {
                    <button
                        key={tab.id()}
                        type="button"
                        role="tab"
                        class="tab"
                        id={tab.button_id()}
                        aria-selected={(open == Some(tab)).to_string()}
                        aria-controls={(open == Some(tab)).then(|| tab.panel_id())}
                        tabindex={if focusable == Some(tab) { "0" } else { "-1" }}
                        onclick={onclick(tab)}
                        onkeydown={onkeydown(place)}
                    >
                        { tab.label() }
                        if let Some(count) = count(tab) {
                            <span class="tab-count">{ words::count(count as u64) }</span>
                        }
                    </button>
                }
            </div>
            if needed.is_some() {
                <button
                    type="button"
                    class="tab"
                    title={t!("tab-more-explained")}
                    onclick={on_action.reform(|_| Action::ShowAll)}
                >
                    { t!("tab-more") }
                </button>
            }
        </div>
    }
}

/// The tab that a key moves to.
fn neighbour(tabs: &[Tab], place: usize, key: &str) -> Option<Tab> {
    let next = match key {
        "ArrowRight" => (place + 1) % tabs.len(),
        "ArrowLeft" => (place + tabs.len() - 1) % tabs.len(),
        "Home" => 0,
        "End" => tabs.len() - 1,
        _ => return None,
    };
    tabs.get(next).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lesson_shows_its_own_panels_and_the_open_one() {
        let needed = Tab::needed(&["logs".to_owned()]);
        let shown = |room, open| Tab::shown(&Tab::of(room), needed.as_deref(), open);
        assert_eq!(shown(Room::Tall, Some(Tab::Node)), [Tab::Logs, Tab::Node, Tab::Tools]);
        assert_eq!(shown(Room::Low, None), [Tab::Terminal, Tab::Logs, Tab::Tools]);
        assert_eq!(shown(Room::Narrow, None), [Tab::Tools, Tab::Terminal, Tab::Logs]);
        assert_eq!(Tab::needed(&[]), None);
    }

    #[test]
    fn arrow_keys_move_through_the_tabs_in_a_circle() {
        let tabs = &Tab::of(Room::Tall);
        assert_eq!(neighbour(tabs, 0, "ArrowLeft"), Some(Tab::Tools));
        assert_eq!(neighbour(tabs, 0, "ArrowRight"), Some(Tab::Logs));
        assert_eq!(neighbour(tabs, 3, "Home"), Some(Tab::Keys));
        assert_eq!(neighbour(tabs, 3, "a"), None);
    }
}
