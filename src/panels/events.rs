//! The Events panel: events in plain words, newest first. A click goes to an event or to its cause;
//! "why?" shows the chain of causes, back to a command or a timer.

use std::sync::Arc;

use lab_core::explain::view::{CauseView, FeedItem};
use yew::prelude::*;

use super::Explanation;
use super::event_list::{Kind, window};
use super::table::choices;
use crate::app::action::Action;
use crate::platform::place;
use crate::session_controller::feed::Feed;
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct EventsProps {
    pub(super) feed: Feed,
    /// The current event: later ones lie in the future.
    pub(super) seq: u64,
    pub(super) now_micros: u64,
    /// The event whose causes are shown.
    pub(super) explanation: Option<Explanation>,
    pub(super) on_action: Callback<Action>,
}

/// The `id` of the list of causes.
const CAUSES_ID: &str = "event-why";

#[component]
pub(super) fn Events(props: &EventsProps) -> Html {
    let EventsProps { feed, seq, now_micros, explanation, on_action } = props;
    let kind = use_state(|| Kind::All);
    let pages = use_state(|| 1usize);
    use_effect_with(explanation.as_ref().map(|it| it.event.seq), |explained| {
        if explained.is_some() {
            place::into_view(CAUSES_ID);
        }
    });
    let choose_kind = {
        let kind = kind.clone();
        Callback::from(move |chosen| kind.set(chosen))
    };
    let show_more = {
        let pages = pages.clone();
        move |_| pages.set(*pages + 1)
    };
    let shown = window(feed, *kind, *seq, *pages);
    let event = |event: &Arc<FeedItem>, is_future: bool| {
        let explanation = explanation.as_ref().filter(|it| it.event == *event);
        event_item(event, is_future, explanation, on_action)
    };
    // All items are children of one list, each with a key: an event that passes from the future
    // into the past keeps its element, and with it the focus.
    html! {
        <div
            class="events scroll"
            tabindex="0"
            role="region"
            aria-label="Events, newest first"
        >
            { choices("Which events", &Kind::ALL, *kind, &choose_kind) }
            <ol>
                { for (shown.later > 0).then(|| html! {
                    <li key="later" class="hint">
                        { format!("{} later", words::events(shown.later as u64)) }
                    </li>
                }) }
                { for shown.future.iter().rev().map(|it| event(it, true)) }
                <li key="now" class="now" aria-current="step">
                    { format!(
                        "now: event {}, {}",
                        words::count(*seq),
                        words::seconds(*now_micros)
                    ) }
                </li>
                { for shown.past.iter().map(|it| event(it, false)) }
            </ol>
            if shown.earlier > 0 {
                <button type="button" class="button" onclick={show_more}>
                    { format!("Earlier: {} more", words::count(shown.earlier as u64)) }
                </button>
            }
        </div>
    }
}

fn event_item(
    event: &Arc<FeedItem>,
    is_future: bool,
    explanation: Option<&Explanation>,
    on_action: &Callback<Action>,
) -> Html {
    let FeedItem { seq, at_micros, level, term, ref text, cause, .. } = **event;
    let explained = explanation.is_none().then(|| event.clone());
    let seek = |seq: u64| on_action.reform(move |_: MouseEvent| Action::Seek(seq));
    html! {
        <li
            key={format!("{seq} {text}")}
            data-level={words::level(level)}
            data-hue={words::hue(term)}
            data-future={is_future.then_some("")}
        >
            <button
                type="button"
                class="event"
                title="Go to this event"
                onclick={seek(seq)}
            >
                <span class="event-time">{ words::seconds(at_micros) }</span>
                <span class="event-sign" aria-hidden="true" />
                <span class="event-text">
                    { text }
                    if is_future {
                        <small>{ " (still to come)" }</small>
                    }
                </span>
            </button>
            if let Some(cause) = cause {
                <button
                    type="button"
                    class="event-cause"
                    aria-label={format!("because of event {}: go there", words::count(cause))}
                    onclick={seek(cause)}
                >
                    { format!("← {}", words::count(cause)) }
                </button>
            }
            <button
                type="button"
                class="event-cause"
                aria-expanded={explanation.is_some().to_string()}
                onclick={on_action.reform(move |_| Action::ExplainEvent(explained.clone()))}
            >
                { "why?" }
                <span class="hidden-text">{ format!(" {text}") }</span>
            </button>
            if let Some(explanation) = explanation {
                { causes(&explanation.causes, on_action) }
            }
        </li>
    }
}

/// The causes of an event, the latest first.
fn causes(chain: &[CauseView], on_action: &Callback<Action>) -> Html {
    let end = match chain.last().map(|first| first.cause) {
        Some(Some(earlier)) => format!("… and before that, event {}", words::count(earlier)),
        Some(None) => "This is where it started.".to_owned(),
        None => "No earlier history is kept.".to_owned(),
    };
    let seek = |seq: u64| on_action.reform(move |_: MouseEvent| Action::Seek(seq));
    html! {
        <ol class="why" id={CAUSES_ID} aria-label="Why: back to the first cause">
            for (place, cause) in chain.iter().enumerate() {
                <li data-hue={words::hue(cause.term)}>
                    <button
                        type="button"
                        class="event"
                        title={format!("Go to event {}", words::count(cause.seq))}
                        onclick={seek(cause.seq)}
                    >
                        <span class="event-time">{ words::seconds(cause.at_micros) }</span>
                        <span class="event-number">{ words::count(cause.seq) }</span>
                        <span class="event-text">
                            { if place > 0 { "because " } else { "" } }
                            { &cause.text }
                        </span>
                    </button>
                </li>
            }
            <li class="hint">{ end }</li>
        </ol>
    }
}
