//! The controls for time: play, pause, steps, speed and the timeline.

mod chart;
mod replay;
mod timeline;

use catalogue::{Arg, t};
use lab_core::clock::{self, SPEEDS, STORY};
use lab_core::session::OtherFuture;
use picture::icon::{self, filled_icon, icon};
use picture::words;
use yew::prelude::*;

use self::replay::Replay;
use self::timeline::Timeline;
use crate::app::action::Action;
use crate::platform::dom;
use crate::session_controller::feed::Feed;
use crate::session_controller::solution::Caption;

/// The current time and how it passes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimeState {
    pub(crate) playing: bool,
    /// Whether time runs faster than chosen, for a command that waits.
    pub(crate) hurries: bool,
    /// Whether a broken safety property has stopped the run.
    pub(crate) stopped: bool,
    /// The chosen speed, as an index into [`SPEEDS`].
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
    let play = if playing { t!("transport-pause") } else { t!("transport-play") };
    html! {
        <>
            <div class="transport" role="group" aria-label={t!("transport-name")}>
                <button
                    type="button"
                    class="play"
                    aria-label={play.clone()}
                    title={play}
                    disabled={time.stopped}
                    onclick={on_action.reform(move |_| Action::Play(!playing))}
                >
                    { filled_icon(if playing { icon::PAUSE } else { icon::PLAY }) }
                </button>
                if !playing && !time.stopped {
                    <span class="paused">{ t!("transport-paused") }</span>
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
                                t!("transport-hurrying")
                            } else {
                                t!("transport-event", number = Arg::Count(time.seq))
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
    let button = |name: String, path: &'static str, disabled: bool, action: Action| {
        html! {
            <button
                type="button"
                class="button"
                data-kind="icon"
                aria-label={name.clone()}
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
            { button(t!("transport-skip-back"), icon::SKIP_BACK, *at_start, Action::SkipBack) }
            { button(t!("transport-step-back"), icon::BACK, *at_start, Action::StepBack) }
            { button(t!("transport-step"), icon::STEP, *stopped, Action::StepForward) }
            { button(t!("transport-skip"), icon::SKIP, *stopped, Action::SkipForward) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct SpeedProps {
    /// The chosen speed, as an index into [`SPEEDS`].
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
        // Each option's value is the `id` of its speed.
        Action::SetSpeed(clock::speed_named(&dom::value(&event)).unwrap_or(STORY))
    });
    html! {
        <label class="speed">
            <span class="hidden-text">{ t!("transport-speed") }</span>
            <select class="field" title={t!("transport-speed-explained")} {onchange}>
                for (index, choice) in SPEEDS.iter().enumerate() {
                    <option key={index} value={choice.id} selected={index == *speed}>
                        { choice.label(*measured).to_string() }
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
                { t!(
                    "transport-other-timeline",
                    event = Arg::Count(other.at),
                    count = Arg::Count(other.end.saturating_sub(other.at)),
                ) }
            </p>
            <button
                type="button"
                class="link"
                onclick={on_action.reform(|_| Action::SwitchTimeline)}
            >
                { t!("transport-switch-timeline") }
            </button>
        </div>
    }
}
