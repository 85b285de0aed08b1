//! The Events panel: events in plain words, newest first. A click goes to an event or to its cause;
//! "why?" shows the chain of causes, back to a command or a timer.

use std::sync::Arc;

use catalogue::{Arg, t};
use lab_core::explain::facts::Trigger;
use lab_core::explain::view::{CauseView, FeedItem};
use lab_core::lesson::{Inline, inline};
use yew::prelude::*;

use super::Explanation;
use super::event_list::{Kind, Listed, window};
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
    let event = |(place, event): &Listed, is_future: bool| {
        let explanation = explanation.as_ref().filter(|it| it.event == *event).cloned();
        html! {
            <EventItem key={*place} event={event.clone()} {is_future} {explanation} {on_action} />
        }
    };
    // All items are children of one list, each with a key: an event that passes from the future
    // into the past keeps its element, and with it the focus.
    html! {
        <div
            class="events scroll"
            tabindex="0"
            role="region"
            aria-label={t!("events-label")}
        >
            { choices(t!("events-filters"), &Kind::choices(), *kind, &choose_kind) }
            <ol>
                { for (shown.later > 0).then(|| html! {
                    <li key="later" class="hint">
                        { t!("events-later", count = Arg::Count(shown.later as u64)) }
                    </li>
                }) }
                { for shown.future.iter().rev().map(|it| event(it, true)) }
                <li key="now" class="now" aria-current="step">
                    { t!("events-now", event = Arg::Count(*seq), time = words::seconds(*now_micros)) }
                </li>
                { for shown.past.iter().map(|it| event(it, false)) }
            </ol>
            if shown.earlier > 0 {
                <button type="button" class="button" onclick={show_more}>
                    { t!("events-earlier", count = Arg::Count(shown.earlier as u64)) }
                </button>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct EventItemProps {
    event: Arc<FeedItem>,
    is_future: bool,
    explanation: Option<Explanation>,
    on_action: Callback<Action>,
}

/// One event. As a component, it formats its texts when it changes and not at every frame.
#[component]
fn EventItem(props: &EventItemProps) -> Html {
    let EventItemProps { event, is_future, explanation, on_action } = props;
    let FeedItem { seq, at_micros, level, term, cause, .. } = **event;
    let text = event.fact.to_string();
    let explained = explanation.is_none().then(|| event.clone());
    let seek = |seq: u64| on_action.reform(move |_: MouseEvent| Action::Seek(seq));
    html! {
        <li
            data-level={words::level(level)}
            data-hue={words::hue(term)}
            data-future={is_future.then_some("")}
        >
            <button
                type="button"
                class="event"
                title={t!("events-go")}
                onclick={seek(seq)}
            >
                <span class="event-time">{ words::seconds(at_micros) }</span>
                <span class="event-sign" aria-hidden="true" />
                <span class="event-text">
                    { &text }
                    if *is_future {
                        <small>{ " " }{ t!("events-future") }</small>
                    }
                </span>
            </button>
            if let Some(cause) = cause {
                <button
                    type="button"
                    class="event-cause"
                    aria-label={t!("events-go-to-cause", event = Arg::Count(cause))}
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
                { t!("events-why") }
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
        Some(Some(earlier)) => t!("events-causes-go-on", event = Arg::Count(earlier)),
        Some(None) => t!("events-causes-start"),
        None => t!("events-causes-none"),
    };
    let seek = |seq: u64| on_action.reform(move |_: MouseEvent| Action::Seek(seq));
    html! {
        <ol class="why" id={CAUSES_ID} aria-label={t!("events-causes")}>
            for (place, cause) in chain.iter().enumerate() {
                <li data-hue={words::hue(cause.term)}>
                    <button
                        type="button"
                        class="event"
                        title={t!("events-go-to", event = Arg::Count(cause.seq))}
                        onclick={seek(cause.seq)}
                    >
                        <span class="event-time">{ words::seconds(cause.at_micros) }</span>
                        <span class="event-number">{ words::count(cause.seq) }</span>
                        <span class="event-text">
                            if place > 0 {
                                { t!("events-cause-label") }{ " " }
                            }
                            { cause_text(cause) }
                        </span>
                    </button>
                </li>
            }
            <li class="hint">{ end }</li>
        </ol>
    }
}

/// The sentences of a cause. A line is shown as code; other backticks belong to a client's request.
fn cause_text(cause: &CauseView) -> Html {
    let text = cause.to_string();
    if !matches!(cause.trigger, Trigger::Line(_)) {
        return text.into();
    }
    let piece = |piece| match piece {
        Inline::Text(text) => html! { { text } },
        Inline::Code(code) => html! { <code>{ code }</code> },
    };
    inline(&text).map(piece).collect()
}
