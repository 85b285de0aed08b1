//! The Clients panel: every request, with what its client knows about the outcome and what really
//! happened.

use std::rc::Rc;

use catalogue::{Arg, t};
use lab_core::explain::facts::Answer;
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
            <span>{ t!("clients-writer") }</span>
        </label>
    };
    if !any_client {
        return html! {
            <>
                { writer }
                <p class="empty">{ t!("clients-empty") }</p>
            </>
        };
    }
    let caption =
        if options.only_unknown { t!("clients-caption-unknown") } else { t!("clients-caption") };
    let filter = on_action.reform(move |only_unknown| {
        Action::SetPanelOptions(PanelOptions { only_unknown, ..options })
    });
    let show_older = on_action.reform(move |_| {
        let requests_max = options.requests_max + REQUESTS_PER_PAGE;
        Action::SetPanelOptions(PanelOptions { requests_max, ..options })
    });
    let filters = [(false, t!("clients-filter-all")), (true, t!("clients-filter-unknown"))];
    let rows = requests.iter().take(options.requests_max);
    html! {
        <div class="scroll" tabindex="0" role="region" aria-label={t!("clients-label")}>
            <div class="clients-head">
                { choices(t!("clients-filters"), &filters, options.only_unknown, &filter) }
                { writer }
            </div>
            { table(caption, &columns(), rows.map(|it| row(it, on_action)).collect()) }
            if requests.is_empty() {
                <p class="empty">{ t!("clients-none") }</p>
            }
            if requests.len() > options.requests_max {
                <button type="button" class="button" onclick={show_older}>
                    { t!("clients-older") }
                </button>
            }
        </div>
    }
}

fn columns() -> [String; 5] {
    [
        t!("clients-column-client"),
        t!("clients-column-request"),
        t!("clients-column-time"),
        t!("clients-column-duration"),
        t!("clients-column-state"),
    ]
}

fn row(request: &RequestView, on_action: &Callback<Action>) -> Html {
    let jump = |event: u64, time: String, name: String| {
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
    let start = {
        let (time, event) = (words::seconds(request.at_micros), Arg::Count(request.seq));
        let name = t!("clients-go-to-start", time, request = request.request, event);
        jump(request.seq, time, name)
    };
    let end = request.ended.map(|(seq, at_micros)| {
        let time = words::span(at_micros.saturating_sub(request.at_micros));
        let name =
            t!("clients-go-to-end", time, request = request.request, event = Arg::Count(seq));
        jump(seq, time, name)
    });
    let mut answer = words::cut(&request.answer.to_string(), 120);
    if let Some(revision) = request.revision {
        answer = t!("clients-answer-and-revision", answer, revision);
    }
    let (class, state) = match request.answer {
        Answer::Refused => ("refused", t!("request-state-refused")),
        _ => (words::knows_class(request.knows), words::knows(request.knows)),
    };
    html! {
        <tr key={request.call}>
            <th scope="row">
                { &request.client }
                if let Some(node) = request.node {
                    <small>{ " " }{ t!("clients-via", node = words::node(node)) }</small>
                }
            </th>
            <td><code><bdi>{ words::cut(&request.request, 80) }</bdi></code></td>
            <td>{ start }</td>
            <td>{ end }</td>
            <td data-knows={class}>
                { state }
                <small><bdi>{ format!(" {answer}") }</bdi></small>
                if let Some(explanation) = words::knows_explanation(request.knows) {
                    <p class="remark">{ explanation }</p>
                }
                if let Some(fate) = request.fate {
                    <p class="remark">{ t!("clients-fate", fate = fate.to_string()) }</p>
                }
            </td>
        </tr>
    }
}
