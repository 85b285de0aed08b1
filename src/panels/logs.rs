//! The Logs panel: one row for each node, one column for each index, a window over logs of any
//! length. An entry is described when it is pointed at, tapped or focused.

use std::rc::Rc;

use catalogue::{Arg, t};
use lab_core::explain::view::{LogEntryView, LogRowView, LogsView, ProgressView};
use yew::prelude::*;

use super::PanelOptions;
use super::log_table::{Place, columns_in, step};
use super::table::{table, text_cells};
use crate::app::action::Action;
use crate::platform::dom;
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct LogsProps {
    pub(super) logs: Rc<LogsView>,
    pub(super) options: PanelOptions,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Logs(props: &LogsProps) -> Html {
    let LogsProps { logs, options, on_action } = props;
    let options = *options;
    let chosen = use_state_eq(|| None::<Place>);
    let host = use_node_ref();
    {
        // The session is asked for as many columns as fit.
        let (host, on_action) = (host.clone(), on_action.clone());
        use_effect(move || {
            let log_columns = columns_in(dom::width(&host));
            if log_columns != options.log_columns {
                on_action.emit(Action::SetPanelOptions(PanelOptions { log_columns, ..options }));
            }
        });
    }
    let show_from = on_action
        .reform(move |log_start| Action::SetPanelOptions(PanelOptions { log_start, ..options }));
    let choose = {
        let chosen = chosen.clone();
        Callback::from(move |event: Event| {
            if let Some(place) = dom::data(&event, "data-at").and_then(|at| Place::parse(&at)) {
                chosen.set(Some(place));
            }
        })
    };
    let onkeydown = {
        let (chosen, logs, show_from) = (chosen.clone(), logs.clone(), show_from.clone());
        move |event: KeyboardEvent| {
            let nodes: Vec<u8> = logs.rows.iter().map(|row| row.node).collect();
            let next = chosen.and_then(|place| step(place, &event.key(), &nodes));
            let Some(place) = next else { return };
            event.prevent_default();
            if place.index < logs.first {
                show_from.emit(Some(place.index.max(1)));
            } else if place.index <= logs.last {
                dom::focus(&place.id());
            }
        }
    };
    let first_cell = logs.rows.first().map(|row| Place { node: row.node, index: logs.last });
    let in_sight = |place: &Place| (logs.first..=logs.last).contains(&place.index);
    let focusable = chosen.filter(in_sight).or(first_cell);
    let leader = logs.rows.iter().find(|row| !row.progress.is_empty());
    let has_newest = |row: &&LogRowView| row.cells.last().is_some_and(Option::is_some);
    let newest = logs.rows.iter().find(has_newest);
    let newest = newest.map(|row| Place { node: row.node, index: logs.last });
    html! {
        <div ref={host} class="logs">
            if logs.first > 1 || logs.last < logs.newest {
                { pager(logs, options, &show_from) }
            }
            <div class="scroll" tabindex="0" role="region" aria-label={t!("logs-region")}>
                <table
                    class="log-grid"
                    role="grid"
                    aria-label={t!("logs-grid")}
                    {onkeydown}
                    onclick={choose.reform(|event: MouseEvent| event.into())}
                    onmouseover={choose.reform(|event: MouseEvent| event.into())}
                    onfocusin={choose.reform(|event: FocusEvent| event.into())}
                >
                    // With keys, a cell and its focus move along with the window.
                    <thead>
                        <tr>
                            <th scope="col">
                                <span class="hidden-text">{ t!("logs-column-node") }</span>
                            </th>
                            for index in logs.first..=logs.last {
                                <th key={index} scope="col">{ index }</th>
                            }
                        </tr>
                    </thead>
                    <tbody>
                        for row in &logs.rows {
                            <tr key={row.node} data-hue={words::hue(row.term)}>
                                <th scope="row">
                                    { words::node(row.node) }
                                    <small>{ row_state(row) }</small>
                                </th>
                                { cells(row, logs.first, focusable) }
                            </tr>
                        }
                    </tbody>
                </table>
            </div>
            // Screen readers announce only an entry that the reader chose.
            <p class="log-detail" role={chosen.map(|_| "status")}>
                { chosen.or(newest).map(|place| description(logs, place)) }
            </p>
            <p class="hint">{ t!("logs-hint") }{ " " }{ t!("logs-legend") }</p>
            if let Some(leader) = leader {
                { progress(leader) }
            }
        </div>
    }
}

/// Buttons and a field that move the window.
fn pager(logs: &LogsView, options: PanelOptions, show_from: &Callback<Option<u64>>) -> Html {
    let button = |name: String, start: Option<u64>, disabled: bool| {
        let onclick = show_from.reform(move |_| start);
        html! { <button type="button" class="button" {disabled} {onclick}>{ name }</button> }
    };
    let at_start = logs.first == 1;
    let at_end = logs.last == logs.newest;
    let earlier = logs.first.saturating_sub(logs.columns).max(1);
    html! {
        <div class="log-pager">
            { button(t!("logs-first"), Some(1), at_start) }
            { button(t!("logs-earlier"), Some(earlier), at_start) }
            { button(t!("logs-later"), Some(logs.first + logs.columns), at_end) }
            { button(t!("logs-newest"), None, at_end && options.log_start.is_none()) }
            <label>
                { t!("logs-from") }
                <input
                    class="field"
                    inputmode="numeric"
                    value={logs.first.to_string()}
                    onchange={show_from.reform(|event: Event| dom::value(&event).parse().ok())}
                />
            </label>
            <span>{ t!("logs-total", count = Arg::Count(logs.newest)) }</span>
        </div>
    }
}

/// The note beside a node's name, with a space in front.
fn row_state(row: &LogRowView) -> String {
    match row {
        LogRowView { leads: true, .. } => format!(" {}", t!("logs-row-leads")),
        LogRowView { runs: true, .. } => String::new(),
        LogRowView { .. } => format!(" {}", t!("condition-down")),
    }
}

/// State of one index in one log.
#[derive(Clone, Copy)]
enum CellState {
    Committed,
    Pending,
    Compacted,
    Missing,
}

impl CellState {
    /// Name in style sheets.
    fn class(self) -> &'static str {
        match self {
            CellState::Committed => "committed",
            CellState::Pending => "pending",
            CellState::Compacted => "compacted",
            CellState::Missing => "missing",
        }
    }

    /// Word for screen readers.
    fn label(self) -> String {
        match self {
            CellState::Committed => t!("logs-cell-committed"),
            CellState::Pending => t!("logs-cell-pending"),
            CellState::Compacted => t!("logs-cell-compacted"),
            CellState::Missing => t!("logs-cell-missing"),
        }
    }
}

fn cells(row: &LogRowView, first: u64, focusable: Option<Place>) -> Html {
    let cell = |(index, entry): (u64, &Option<LogEntryView>)| {
        let place = Place { node: row.node, index };
        let state = match entry {
            Some(entry) if entry.committed => CellState::Committed,
            Some(_) => CellState::Pending,
            None if index <= row.compacted => CellState::Compacted,
            None => CellState::Missing,
        };
        html! {
            <td
                key={index}
                id={place.id()}
                data-at={place.to_string()}
                tabindex={if focusable == Some(place) { "0" } else { "-1" }}
                data-state={state.class()}
                data-hue={words::hue(entry.as_ref().map_or(0, |entry| entry.term))}
                data-commit={(row.commit == index).then_some("")}
            >
                <span>
                    { entry.as_ref().map(entry_text) }
                    <span class="hidden-text">{ format!(" {}", state.label()) }</span>
                </span>
            </td>
        }
    };
    (first..).zip(&row.cells).map(cell).collect()
}

/// The entry in one word and its term, with a marker if the entry conflicts or is not on disk.
fn entry_text(entry: &LogEntryView) -> Html {
    let sign = match (entry.conflicts, entry.durable) {
        (true, _) => "≠",
        (false, false) => "*",
        (false, true) => "",
    };
    html! { <><bdi>{ &entry.word }</bdi><small>{ format!(" t{}{sign}", entry.term) }</small></> }
}

/// Description of one place in one log.
fn description(logs: &LogsView, place: Place) -> String {
    let (node, index) = (words::node(place.node), Arg::Count(place.index));
    let Some(row) = logs.rows.iter().find(|row| row.node == place.node) else {
        return String::new();
    };
    let column = place.index.checked_sub(logs.first);
    match column.and_then(|column| row.cells.get(column as usize)) {
        None => String::new(),
        Some(None) if place.index <= row.compacted => {
            t!("logs-detail-compacted", node, index, snapshot = Arg::Count(row.compacted))
        }
        Some(None) => t!("logs-detail-missing", node, index),
        Some(Some(entry)) => {
            let mut sentences = vec![
                t!("logs-detail-entry", node, index, term = entry.term, content = entry.text),
                match (entry.applied, entry.committed) {
                    (true, _) => t!("logs-detail-applied"),
                    (false, true) => t!("logs-detail-committed"),
                    (false, false) => t!("logs-detail-pending"),
                },
                if entry.durable { t!("logs-detail-durable") } else { t!("logs-detail-unsynced") },
            ];
            if entry.conflicts {
                sentences.push(t!("logs-detail-conflict"));
            }
            sentences.join(" ")
        }
    }
}

/// Replication progress of the followers, as the leader knows it.
fn progress(leader: &LogRowView) -> Html {
    let row = |progress: &ProgressView| {
        let cells = [
            progress.match_index.to_string(),
            progress.next_index.to_string(),
            progress.state.message().to_string(),
            progress.in_flight.to_string(),
        ];
        html! {
            <tr key={progress.node}>
                <th scope="row">{ words::node(progress.node) }</th>
                { text_cells(cells) }
            </tr>
        }
    };
    let caption = t!("logs-progress", node = words::node(leader.node));
    let columns = [
        t!("inspect-progress-node"),
        "matchIndex".to_owned(),
        "nextIndex".to_owned(),
        t!("inspect-progress-state"),
        t!("inspect-progress-flight"),
    ];
    table(caption, &columns, leader.progress.iter().map(row).collect())
}
