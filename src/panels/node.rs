//! The Node panel: the internal state of one node.

use std::rc::Rc;

use lab_core::explain::inspect::{Fact, Group, NodeDetail, Table};
use yew::prelude::*;

use super::PanelOptions;
use crate::app::action::Action;
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct NodePanelProps {
    pub(super) node: Rc<NodeDetail>,
    pub(super) options: PanelOptions,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn NodePanel(props: &NodePanelProps) -> Html {
    let NodePanelProps { node: shown, options, on_action } = props;
    let options = *options;
    let explains = use_state(|| false);
    let toggle = {
        let explains = explains.clone();
        move |_| explains.set(!*explains)
    };
    let choose = |node: u8| {
        on_action.reform(move |_| Action::SetPanelOptions(PanelOptions { node, ..options }))
    };
    html! {
        <div class="inspect">
            <div class="inspect-head">
                <div class="choice" role="radiogroup" aria-label="Node">
                    for node in shown.nodes.iter().copied() {
                        <label key={node}>
                            <input
                                type="radio"
                                name="inspected"
                                checked={node == shown.id}
                                onchange={choose(node)}
                            />
                            <span>{ words::node(node) }</span>
                        </label>
                    }
                </div>
                <strong data-hue={words::hue(shown.term)}>{ &shown.summary }</strong>
                <label class="check">
                    <input type="checkbox" checked={*explains} onchange={toggle} />
                    { "Explain" }
                </label>
            </div>
            <div
                class="scroll"
                tabindex="0"
                role="region"
                aria-label={format!("n{} from inside", shown.id)}
            >
                <div class="fact-groups">
                    { for shown.groups.iter().map(|group| facts(group, *explains)) }
                </div>
                { for shown.tables.iter().map(|table| facts_table(table, *explains)) }
                if !shown.log.is_empty() {
                    <figure class="server-log">
                        <figcaption>{ "Log of the process, as etcd writes it" }</figcaption>
                        <pre>{ shown.log.join("\n") }</pre>
                    </figure>
                }
            </div>
        </div>
    }
}

/// An explanation as a tooltip, if there is one.
fn tooltip(why: &'static str) -> Option<&'static str> {
    Some(why).filter(|why| !why.is_empty())
}

fn facts(group: &Group, explains: bool) -> Html {
    html! {
        <div key={group.name} class="facts" role="group" aria-label={group.name}>
            <strong aria-hidden="true">{ group.name }</strong>
            <dl>
                for Fact { name, value, why } in &group.facts {
                    <div key={*name} title={tooltip(why)}>
                        <dt>{ *name }</dt>
                        <dd>{ value }</dd>
                        if explains && !why.is_empty() {
                            <dd class="why">{ *why }</dd>
                        }
                    </div>
                }
            </dl>
        </div>
    }
}

fn facts_table(table: &Table, explains: bool) -> Html {
    let explained = table.columns.iter().filter(|(_, why)| explains && !why.is_empty());
    html! {
        <>
            <table class="grid">
                <caption>{ &table.name }</caption>
                if !table.rows.is_empty() {
                    <thead>
                        <tr>
                            for (name, why) in table.columns.iter().copied() {
                                <th scope="col" title={tooltip(why)}>{ name }</th>
                            }
                        </tr>
                    </thead>
                    <tbody>
                        for row in &table.rows {
                            <tr data-hue={words::hue(row.term)}>
                                for (place, text) in row.cells.iter().enumerate() {
                                    if place == 0 {
                                        <th scope="row">{ text }</th>
                                    } else {
                                        <td><bdi>{ text }</bdi></td>
                                    }
                                }
                            </tr>
                        }
                    </tbody>
                }
            </table>
            for (name, why) in explained {
                <p class="why"><b>{ *name }</b>{ format!(": {why}") }</p>
            }
        </>
    }
}
