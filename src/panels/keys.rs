//! The Keys panel: a form that writes, reads and deletes keys, and the store of one node.

use std::rc::Rc;
use std::sync::Arc;

use catalogue::{Arg, t};
use lab_core::explain::documents::{document, folder_and_name};
use lab_core::explain::view::{KeyRow, StageView, StoreView, TerminalEntry};
use yew::prelude::*;

use super::PanelOptions;
use super::data::KeyLayout;
use super::key_form::{KeyForm, KeyFormState, last_result};
use super::table::{choices, table, text_cells};
use crate::app::action::Action;
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct KeysProps {
    pub(super) stage: Rc<StageView>,
    /// The store of the chosen node, unless it is down.
    pub(super) store: Option<Rc<StoreView>>,
    pub(super) options: PanelOptions,
    pub(super) terminal: Rc<Vec<Arc<TerminalEntry>>>,
    pub(super) waiting: Rc<Vec<String>>,
    pub(super) form: UseReducerHandle<KeyFormState>,
    /// Whether to hide the form, because the lesson uses the terminal.
    pub(super) simple: bool,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Keys(props: &KeysProps) -> Html {
    let KeysProps { stage, store, options, terminal, waiting, form, simple, on_action } = props;
    let options = *options;
    let key_node = form.node_in(stage);
    let choose_layout = on_action.reform(move |key_layout| {
        Action::SetPanelOptions(PanelOptions { key_layout, key_node, ..options })
    });
    let choose_node = on_action
        .reform(move |key_node| Action::SetPanelOptions(PanelOptions { key_node, ..options }));
    let layouts = [
        (KeyLayout::Table, t!("keys-layout-table")),
        (KeyLayout::Documents, t!("keys-layout-documents")),
    ];
    html! {
        <div class="keys">
            if !simple {
                <KeyForm
                    {stage}
                    {form}
                    last_entry={terminal.last().map(|entry| entry.id)}
                    on_node={choose_node}
                    {on_action}
                />
                { last_result(form, terminal, waiting) }
            }
            { choices(t!("keys-layout"), &layouts, options.key_layout, &choose_layout) }
            { match (options.key_layout, store) {
                (_, None) if stage.is_down() => message(t!("keys-all-down")),
                (_, None) => message(t!("keys-node-down")),
                (_, Some(store)) if store.keys.is_empty() => message(t!("keys-none-here")),
                (layout, Some(store)) => one_node(store, layout),
            } }
        </div>
    }
}

fn message(text: String) -> Html {
    html! { <p class="empty">{ text }</p> }
}

fn key_cell(key: &str) -> Html {
    let key = words::cut(key, 60);
    // A long key is broken after its slashes.
    let parts = key.split_inclusive('/').map(|part| html! { <>{ part.to_owned() }<wbr/></> });
    html! { <th scope="row"><bdi>{ for parts }</bdi></th> }
}

/// A value, with quotes if it is empty: an empty cell means that there is no value.
fn value_text(value: &str, max_chars: usize) -> String {
    if value.is_empty() { "\"\"".to_owned() } else { words::cut(value, max_chars) }
}

fn revisions(row: &KeyRow) -> String {
    let (created, changed) = (row.create_revision, row.mod_revision);
    t!("keys-revisions", created, changed, version = row.version)
}

/// The store of one node.
fn one_node(store: &StoreView, layout: KeyLayout) -> Html {
    let title = t!("keys-store", node = words::node(store.node), revision = store.revision);
    let (key, value) = (t!("keys-column-key"), t!("keys-column-value"));
    let columns = [key.as_str(), &value, "create_revision", "mod_revision", "version"];
    html! {
        <div class="scroll" tabindex="0" role="region" aria-label={title.clone()}>
            if layout == KeyLayout::Documents {
                { documents(&store.keys) }
            } else {
                { table(title, &columns, store.keys.iter().map(store_row).collect()) }
            }
            if store.more > 0 {
                <p class="hint">{ t!("keys-more", count = Arg::Count(store.more)) }</p>
            }
        </div>
    }
}

fn store_row(row: &KeyRow) -> Html {
    let numbers = [row.create_revision, row.mod_revision, row.version];
    html! {
        <tr key={&*row.key}>
            { key_cell(&row.key) }
            <td class="value"><bdi>{ value_text(&row.value, 200) }</bdi></td>
            { text_cells(numbers.map(|number| number.to_string())) }
        </tr>
    }
}

/// Formatted values, under a heading for each folder of keys.
fn documents(keys: &[KeyRow]) -> Html {
    let mut last_folder = "";
    let section = |row: &KeyRow, heading: Option<&str>, name: &str| {
        html! {
            <section key={&*row.key} class="document">
                if let Some(folder) = heading {
                    <h3 class="folder">{ folder }</h3>
                }
                <h4><bdi>{ name }</bdi><small>{ format!(" {}", revisions(row)) }</small></h4>
                <pre>{ document(&row.value).unwrap_or_else(|| row.value.clone()) }</pre>
            </section>
        }
    };
    keys.iter()
        .map(|row| {
            let (folder, name) = folder_and_name(&row.key);
            let is_new = std::mem::replace(&mut last_folder, folder) != folder;
            section(row, is_new.then_some(folder), name)
        })
        .collect()
}
