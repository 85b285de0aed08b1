//! The controls for time: play, pause, steps, speed and the timeline.

mod chart;
mod replay;
mod timeline;

use lab_core::clock::{self, SPEEDS, STORY, Speed};
use lab_core::session::OtherFuture;
use yew::prelude::*;

use self::replay::Replay;
use self::timeline::Timeline;
use crate::app::action::Action;
use crate::platform::dom;
use crate::session_controller::feed::Feed;
use crate::session_controller::solution::Caption;
use picture::icon::{self, filled_icon, icon};
use picture::words;

/// The current time and how it passes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimeState {
    pub(crate) playing: bool,
    /// Whether time runs faster than chosen, for a command that waits.
    pub(crate) hurries: bool,
    /// Whether a broken safety property has stopped the run.
    pub(crate) stopped: bool,
    /// An index into [`SPEEDS`].
    pub(crate) speed: usize,
    /// Virtual over real time, measured at the fastest speed.
    pub(crate) measured_speed: Option<u64>,
    pub(crate) now_micros: u64,
    /// The current event.
    pub(crate) seq: u64,
    /// The last event of the timeline.
    pub(crate) end: u64,
    pub(crate) other: Option<OtherFuture>,
}

/// The events on the timeline. They are updated less often than the current time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimelineData {
    pub(crate) feed: Feed,
    pub(crate) end: u64,
    pub(crate) other: Option<OtherFuture>,
}

#[derive(Properties, PartialEq)]
pub(crate) struct TransportProps {
    pub(crate) time: TimeState,
    pub(crate) timeline: TimelineData,
    /// Whether to leave out single steps and the speed.
    pub(crate) simple: bool,
    /// The line that is played, if any.
    pub(crate) caption: Option<Caption>,
    pub(crate) on_action: Callback<Action>,
}

#[component]
pub(crate) fn Transport(props: &TransportProps) -> Html {
    let TransportProps { time, timeline, simple, caption, on_action } = props;
    let playing = time.playing;
    let moment = words::seconds(time.now_micros);
    let play = if playing { "Pause" } else { "Play" };
    html! {
        <>
            <div class="transport" role="group" aria-label="Time">
                <button
                    type="button"
                    class="play"
                    aria-label={play}
                    title={play}
                    disabled={time.stopped}
                    onclick={on_action.reform(move |_| Action::Play(!playing))}
                >
                    { filled_icon(if playing { icon::PAUSE } else { icon::PLAY }) }
                </button>
                if !playing && !time.stopped {
                    <span class="paused">{ "Paused" }</span>
                }
                if let Some(caption) = caption {
                    <Replay caption={caption.clone()} {on_action} />
                } else {
                    if !simple {
                        <Steps at_start={time.seq == 0} stopped={time.stopped} {on_action} />
                        <SpeedChoice
                            speed={time.speed}
                            measured={time.measured_speed}
                            {on_action}
                        />
                    }
                    <Timeline
                        seq={time.seq}
                        end={time.end}
                        moment={moment.clone()}
                        data={timeline.clone()}
                        {on_action}
                    />
                    <div class="moment">
                        <span class="moment-time">{ moment }</span>
                        <span class="moment-event">
                            { if time.hurries {
                                "hurrying…".to_owned()
                            } else {
                                format!("event {}", words::count(time.seq))
                            } }
                        </span>
                    </div>
                }
            </div>
            if let Some(other) = time.other {
                { other_timeline(other, on_action) }
            }
        </>
    }
}

#[derive(Properties, PartialEq)]
struct StepsProps {
    at_start: bool,
    stopped: bool,
    on_action: Callback<Action>,
}

/// Buttons for single steps, back and forward.
#[component]
fn Steps(props: &StepsProps) -> Html {
    let StepsProps { at_start, stopped, on_action } = props;
    let button = |name: &'static str, path: &'static str, disabled: bool, action: Action| {
        html! {
            <button
                type="button"
                class="button"
                data-kind="icon"
                aria-label={name}
                title={name}
                {disabled}
                onclick={on_action.reform(move |_| action.clone())}
            >
                { filled_icon(path) }
            </button>
        }
    };
    html! {
        <div class="steps">
            { button("Previous interesting event", icon::SKIP_BACK, *at_start, Action::SkipBack) }
            { button("One event back", icon::BACK, *at_start, Action::StepBack) }
            { button("One event", icon::STEP, *stopped, Action::StepForward) }
            { button("Next interesting event", icon::SKIP, *stopped, Action::SkipForward) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct SpeedProps {
    /// An index into [`SPEEDS`].
    speed: usize,
    /// Virtual over real time, measured at the fastest speed.
    measured: Option<u64>,
    on_action: Callback<Action>,
}

/// The choice of a speed.
#[component]
fn SpeedChoice(props: &SpeedProps) -> Html {
    let SpeedProps { speed, measured, on_action } = props;
    let onchange = on_action.reform(|event: Event| {
        // The value is an `id`, written below.
        Action::SetSpeed(clock::speed_named(&dom::value(&event)).unwrap_or(STORY))
    });
    let name = |index: usize, name: &str| match measured {
        Some(measured) if index + 1 == SPEEDS.len() => {
            format!("{name} · {} ×", words::count(*measured))
        }
        _ => name.to_owned(),
    };
    html! {
        <label class="speed">
            <span class="hidden-text">{ "Speed: simulated time compared with real time" }</span>
            <select class="field" title="Simulated time compared with real time" {onchange}>
                for (index, Speed { id, label, .. }) in SPEEDS.iter().enumerate() {
                    <option key={index} value={*id} selected={index == *speed}>
                        { name(index, label) }
                    </option>
                }
            </select>
        </label>
    }
}

/// Says that there is a second timeline, with a button that switches to it.
fn other_timeline(other: OtherFuture, on_action: &Callback<Action>) -> Html {
    html! {
        <div class="parted">
            { icon(icon::FORK) }
            <p role="status">
                { format!(
                    "Two timelines start at event {}: this one, and another with {} more.",
                    words::count(other.at),
                    words::events(other.end.saturating_sub(other.at))
                ) }
            </p>
            <button
                type="button"
                class="link"
                onclick={on_action.reform(|_| Action::SwitchTimeline)}
            >
                { "Switch timeline" }
            </button>
        </div>
    }
}
