//! The Clients panel: every request, with what its client knows about the outcome and what really
//! happened.

use std::rc::Rc;

use lab_core::explain::view::{RequestView, WriterView};
use yew::prelude::*;

use super::PanelOptions;
use super::data::REQUESTS_PER_PAGE;
use super::table::{choices, table};
use crate::app::action::Action;
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct ClientsProps {
    /// The requests, newest first: one more than are listed, if there are more.
    pub(super) requests: Rc<Vec<RequestView>>,
    pub(super) writer: Rc<WriterView>,
    pub(super) options: PanelOptions,
    /// Whether there is any client yet.
    pub(super) any_client: bool,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Clients(props: &ClientsProps) -> Html {
    let ClientsProps { requests, writer, options, any_client, on_action } = props;
    let options = *options;
    let line = writer.line.clone();
    let toggle = on_action.reform(move |_: Event| Action::Run(line.clone()));
    let writer = html! {
        <label class="check">
            <input type="checkbox" role="switch" checked={writer.is_on} onchange={toggle} />
            <span>{ "A client writes twice a second" }</span>
        </label>
    };
    if !any_client {
        return html! {
            <>
                { writer }
                <p class="empty">{ "No client requests yet. Write or read a key." }</p>
            </>
        };
    }
    let caption = if options.only_unknown {
        "Unanswered requests: the client can’t tell whether they succeeded"
    } else {
        "Requests, newest first"
    };
    let filter = on_action.reform(move |only_unknown| {
        Action::SetPanelOptions(PanelOptions { only_unknown, ..options })
    });
    let show_older = on_action.reform(move |_| {
        let requests_max = options.requests_max + REQUESTS_PER_PAGE;
        Action::SetPanelOptions(PanelOptions { requests_max, ..options })
    });
    let rows = requests.iter().take(options.requests_max);
    html! {
        <div class="scroll" tabindex="0" role="region" aria-label="Clients">
            <div class="clients-head">
                { choices("Which requests", &FILTERS, options.only_unknown, &filter) }
                { writer }
            </div>
            { table(caption.to_owned(), &COLUMNS, rows.map(|it| row(it, on_action)).collect()) }
            if requests.is_empty() {
                <p class="empty">{ "None." }</p>
            }
            if requests.len() > options.requests_max {
                <button type="button" class="button" onclick={show_older}>
                    { "Older requests" }
                </button>
            }
        </div>
    }
}

const FILTERS: [(bool, &str); 2] = [(false, "All"), (true, "Unknown")];
const COLUMNS: [&str; 5] = ["client", "asked", "at", "took", "the client knows"];

fn row(request: &RequestView, on_action: &Callback<Action>) -> Html {
    // The accessible name starts with the visible text.
    let jump = |event: u64, time: String, what: &str| {
        let name = format!("{time}, {what} {}: to event {}", request.request, words::count(event));
        html! {
            <button
                type="button"
                class="jump"
                aria-label={name}
                onclick={on_action.reform(move |_| Action::Seek(event))}
            >
                { time }
            </button>
        }
    };
    let took = |end_micros: u64| words::span(end_micros.saturating_sub(request.at_micros));
    let mut answer = words::cut(&request.answer, 120);
    if let Some(revision) = request.revision {
        answer.push_str(&format!(", revision {revision}"));
    }
    html! {
        <tr key={request.call}>
            <th scope="row">
                { &request.client }
                if let Some(node) = request.node {
                    <small>{ format!(" via {}", words::node(node)) }</small>
                }
            </th>
            <td><code><bdi>{ words::cut(&request.request, 80) }</bdi></code></td>
            <td>{ jump(request.seq, words::seconds(request.at_micros), "the client asks") }</td>
            <td>
                if let Some((event, at_micros)) = request.ended {
                    { jump(event, took(at_micros), "the end of") }
                }
            </td>
            <td data-knows={words::knows_class(request.knows)}>
                { words::knows(request.knows) }
                <small><bdi>{ format!(" {answer}") }</bdi></small>
                if let Some(explanation) = words::knows_explanation(request.knows) {
                    <p class="remark">{ explanation }</p>
                }
                if !request.seen.is_empty() {
                    <p class="remark">{ format!("What really happened: {}.", request.seen) }</p>
                }
            </td>
        </tr>
    }
}
