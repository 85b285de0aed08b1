//! Tools for the whole cluster: its size, partitions, healing; undo, redo, reset.

mod partition;

use lab_core::explain::roster::Roster;
use yew::prelude::*;

use self::partition::Partition;
use crate::app::action::Action;
use picture::icon::{self, icon};
use picture::words;

/// Maximum number of nodes.
const NODES_MAX: u8 = 7;

/// The state that the tools show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ToolsState {
    /// Whether to leave out what changes the cluster's size or cuts it in two.
    pub(crate) simple: bool,
    /// Number of nodes, including those that were removed.
    pub(crate) nodes: u8,
    /// The members of the cluster.
    pub(crate) roster: Roster,
    /// Whether any link is cut or clogged.
    pub(crate) any_cut: bool,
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
    let size_name =
        |count: u8| if count == 1 { "1 node".to_owned() } else { format!("{count} nodes") };
    let is_size = |count: u8| usize::from(count) == state.roster.ids.len();
    html! {
        <div class="tools" role="group" aria-label="Tools">
            if !state.simple {
                <div class="segments" role="group" aria-label="Start a new cluster with this many \
                    nodes">
                    <span class="segments-name" aria-hidden="true">{ "Nodes" }</span>
                    for count in 1..=NODES_MAX {
                        <button
                            type="button"
                            aria-pressed={is_size(count).to_string()}
                            aria-label={size_name(count)}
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
            }
            if !state.simple || state.any_cut {
                <button
                    type="button"
                    class="button"
                    aria-disabled={(!state.any_cut).then_some("true")}
                    onclick={state.any_cut.then(|| run("heal".to_owned()))}
                >
                    { icon(icon::HEAL) }
                    <span class="tool-name">{ "Heal all" }</span>
                </button>
            }
            <div class="tools-end">
                { history_button("Undo", icon::UNDO, &state.undo_line, Action::Undo, on_action) }
                { history_button("Redo", icon::REDO, &state.redo_line, Action::Redo, on_action) }
                <button
                    type="button"
                    class="button"
                    title="Back to the beginning"
                    onclick={on_action.reform(|_| Action::Reset)}
                >
                    { icon(icon::RESET) }
                    <span class="tool-name">{ "Reset" }</span>
                </button>
            </div>
        </div>
    }
}

/// Adds a member to the cluster and starts it.
fn add_node_button(node: String, on_action: &Callback<Action>) -> Html {
    let label = format!("Add {node}");
    let title = format!("Add {node} as a member, and start it");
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

/// Undo or redo, named after the line that it applies to.
fn history_button(
    name: &'static str,
    path: &'static str,
    line: &Option<String>,
    action: Action,
    on_action: &Callback<Action>,
) -> Html {
    let title = match line {
        Some(line) => format!("{name}: {}", words::cut(line, 48)),
        None => name.to_owned(),
    };
    html! {
        <button
            type="button"
            class="button"
            data-kind="icon"
            // Not `disabled`, which would take the focus from it.
            aria-disabled={line.is_none().then_some("true")}
            aria-label={title.clone()}
            {title}
            onclick={line.is_some().then(|| on_action.reform(move |_: MouseEvent| action.clone()))}
        >
            { icon(path) }
        </button>
    }
}
