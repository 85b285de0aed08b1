//! The controls for time: play, pause, steps, speed and the timeline.

mod chart;
mod replay;
mod timeline;

use catalogue::{Arg, t};
use lab_core::clock::{self, SPEEDS, STORY};
use lab_core::session::OtherFuture;
use picture::icon::{self, filled_icon, icon};
use picture::layout::Detail;
use picture::words;
use yew::prelude::*;

pub(crate) use self::replay::replay;
use self::timeline::Timeline;
use crate::app::action::Action;
use crate::platform::dom;
use crate::session_controller::feed::Feed;

/// The current time and how it passes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimeState {
    pub(crate) playing: bool,
    /// Whether time runs faster than chosen, for a command that waits.
    pub(crate) hurries: bool,
    pub(crate) stepping: Stepping,
    pub(crate) now_micros: u64,
    /// The current event.
    pub(crate) seq: u64,
    /// The last event of the timeline.
    pub(crate) end: u64,
}

/// The state of the controls for steps and speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Stepping {
    /// Whether there is no earlier event.
    pub(crate) at_start: bool,
    /// Whether a broken safety property has stopped the run.
    pub(crate) stopped: bool,
    /// The chosen speed, as an index into [`SPEEDS`].
    pub(crate) speed: usize,
    /// Virtual over real time, measured at the fastest speed.
    pub(crate) measured_speed: Option<u64>,
}

/// Which controls for time a place has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TimeControls {
    /// The buttons for single steps.
    pub(crate) steps: bool,
    /// The choice of a speed.
    pub(crate) speed: bool,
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
    pub(crate) controls: TimeControls,
    /// How much of Raft the picture shows.
    pub(crate) detail: Detail,
    pub(crate) on_action: Callback<Action>,
    /// Buttons at the end of the bar.
    pub(crate) children: Html,
}

#[component]
pub(crate) fn Transport(props: &TransportProps) -> Html {
    let TransportProps { time, timeline, controls, detail, on_action, children } = props;
    let (playing, stepping) = (time.playing, time.stepping);
    let moment = words::seconds(time.now_micros);
    let play = if playing { t!("transport-pause") } else { t!("transport-play") };
    html! {
        <div class="transport" role="group" aria-label={t!("transport-name")}>
            <button
                type="button"
                class="play"
                aria-label={play.clone()}
                title={play}
                disabled={stepping.stopped}
                onclick={on_action.reform(move |_| Action::Play(!playing))}
            >
                { filled_icon(if playing { icon::PAUSE } else { icon::PLAY }) }
            </button>
            <TimeTools controls={*controls} {stepping} {on_action} />
            <Timeline
                seq={time.seq}
                end={time.end}
                moment={moment.clone()}
                data={timeline.clone()}
                detail={*detail}
                is_paused={!playing && !stepping.stopped}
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
            { children.clone() }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct TimeToolsProps {
    pub(crate) controls: TimeControls,
    pub(crate) stepping: Stepping,
    pub(crate) on_action: Callback<Action>,
}

/// The controls for steps and speed, as far as they are wanted.
#[component]
pub(crate) fn TimeTools(props: &TimeToolsProps) -> Html {
    let TimeToolsProps { controls, stepping, on_action } = props;
    html! {
        <>
            { controls.steps.then(|| steps(stepping, on_action)) }
            { controls.speed.then(|| speed_choice(stepping, on_action)) }
        </>
    }
}

/// Buttons for single steps, back and forward.
fn steps(stepping: &Stepping, on_action: &Callback<Action>) -> Html {
    let Stepping { at_start, stopped, .. } = stepping;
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

/// The choice of a speed.
fn speed_choice(stepping: &Stepping, on_action: &Callback<Action>) -> Html {
    let Stepping { speed, measured_speed: measured, .. } = stepping;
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
#[inline(never)]
pub(crate) fn other_timeline(other: OtherFuture, on_action: &Callback<Action>) -> Html {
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
