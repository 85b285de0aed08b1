//! Tools for the whole cluster: its size, partitions, healing; undo, redo, reset.

mod partition;

use catalogue::t;
use lab_core::explain::roster::Roster;
use lab_core::session::Session;
use picture::icon::{self, icon};
use picture::words;
use yew::prelude::*;

use self::partition::Partition;
use crate::app::action::Action;
use crate::transport::{Stepping, TimeControls, TimeTools};

/// Maximum number of nodes.
const NODES_MAX: u8 = 7;
/// Maximum number of characters of a command line in the title of Undo and Redo.
const TITLE_LINE_MAX: usize = 48;

/// The state that the tools show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ToolsState {
    /// Whether Undo, Redo and Reset are among the tools, and not beside the timeline.
    pub(crate) has_history: bool,
    /// The controls for time that are among the tools.
    pub(crate) time: TimeControls,
    pub(crate) stepping: Stepping,
    /// Number of nodes, including those that were removed.
    pub(crate) nodes: u8,
    /// The members of the cluster.
    pub(crate) roster: Roster,
    /// Whether any link is cut or clogged.
    pub(crate) any_cut: bool,
    /// Whether undo takes back everything that the page has just played.
    pub(crate) undoes_playback: bool,
    /// The line that undo takes back.
    pub(crate) undo_line: Option<String>,
    /// The line that redo runs again.
    pub(crate) redo_line: Option<String>,
}

#[derive(Properties, PartialEq)]
pub(crate) struct ToolsProps {
    pub(crate) state: ToolsState,
    pub(crate) on_action: Callback<Action>,
}

#[component]
pub(crate) fn Tools(props: &ToolsProps) -> Html {
    let ToolsProps { state, on_action } = props;
    let run = |line: String| on_action.reform(move |_: MouseEvent| Action::Run(line.clone()));
    let is_size = |count: u8| usize::from(count) == state.roster.ids.len();
    html! {
        <div class="tools" role="group" aria-label={t!("tools-name")}>
            <div class="segments" role="group" aria-label={t!("tools-nodes-explained")}>
                <span class="segments-name" aria-hidden="true">{ t!("tools-nodes") }</span>
                for count in 1..=NODES_MAX {
                    <button
                        type="button"
                        aria-pressed={is_size(count).to_string()}
                        aria-label={t!("tools-node-count", count)}
                        onclick={run(format!("nodes {count}"))}
                    >
                        { count }
                    </button>
                }
            </div>
            if state.nodes < NODES_MAX {
                { add_node_button(words::node(state.nodes + 1), on_action) }
            }
            <Partition roster={state.roster.clone()} {on_action} />
            <button
                type="button"
                class="button"
                aria-disabled={(!state.any_cut).then_some("true")}
                onclick={state.any_cut.then(|| run("heal".to_owned()))}
            >
                { icon(icon::HEAL) }
                <span class="tool-name">{ t!("tools-heal") }</span>
            </button>
            <TimeTools controls={state.time} stepping={state.stepping} {on_action} />
            if state.has_history {
                { history(state, on_action) }
            }
        </div>
    }
}

/// Undo, Redo and Reset.
pub(crate) fn history(state: &ToolsState, on_action: &Callback<Action>) -> Html {
    let undo = match &state.undo_line {
        _ if state.undoes_playback => t!("tools-undo-playback"),
        Some(line) if line == Session::OPENED => t!("tools-undo-opening"),
        Some(line) => t!("tools-undo-line", line = words::cut(line, TITLE_LINE_MAX)),
        None => t!("tools-undo"),
    };
    let redo = match &state.redo_line {
        Some(line) if line == Session::OPENED => t!("tools-redo-opening"),
        Some(line) => t!("tools-redo-line", line = words::cut(line, TITLE_LINE_MAX)),
        None => t!("tools-redo"),
    };
    let undo_action = (state.undoes_playback || state.undo_line.is_some()).then_some(Action::Undo);
    let redo_action = state.redo_line.is_some().then_some(Action::Redo);
    html! {
        <div class="tools-end">
            { history_button(undo, icon::UNDO, undo_action, on_action) }
            { history_button(redo, icon::REDO, redo_action, on_action) }
            <button
                type="button"
                class="button"
                title={t!("tools-reset-explained")}
                onclick={on_action.reform(|_| Action::Reset)}
            >
                { icon(icon::RESET) }
                <span class="tool-name">{ t!("tools-reset") }</span>
            </button>
        </div>
    }
}

/// Adds a member to the cluster and starts it.
fn add_node_button(node: String, on_action: &Callback<Action>) -> Html {
    let label = t!("tools-add", node);
    let title = t!("tools-add-explained", node);
    let lines = format!("etcdctl member add {node} --peer-urls=http://{node}:2380\nstart {node}");
    html! {
        <button
            type="button"
            class="button"
            {title}
            onclick={on_action.reform(move |_| Action::Run(lines.clone()))}
        >
            { label }
        </button>
    }
}

/// The Undo or Redo button. It does nothing without an `action`.
fn history_button(
    title: String,
    path: &'static str,
    action: Option<Action>,
    on_action: &Callback<Action>,
) -> Html {
    html! {
        <button
            type="button"
            class="button"
            data-kind="icon"
            // Not `disabled`, which would take the focus from it.
            aria-disabled={action.is_none().then_some("true")}
            aria-label={title.clone()}
            {title}
            onclick={action.map(|action| on_action.reform(move |_: MouseEvent| action.clone()))}
        >
            { icon(path) }
        </button>
    }
}
