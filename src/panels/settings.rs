//! The Settings panel: dials, switches, the rules of Raft, and warnings about settings that cannot
//! work.

use std::rc::Rc;

use lab_core::explain::advice::Advice;
use lab_core::explain::dials::{ChoiceView, DialView, SettingsView, SwitchView};
use lab_core::explain::view::Level;
use yew::prelude::*;

use super::dial::Dial;
use crate::app::action::Action;
use crate::platform::dom;
use picture::icon::{self, icon};
use picture::words;

#[derive(Properties, PartialEq)]
pub(super) struct SettingsProps {
    pub(super) settings: Rc<SettingsView>,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn Settings(props: &SettingsProps) -> Html {
    let SettingsProps { settings, on_action } = props;
    let reset = {
        let lines = settings.reset.clone();
        on_action.reform(move |_| Action::Run(lines.clone()))
    };
    let dial = |dial: &DialView, error_id: String, explained: bool| {
        let (key, dial) = (error_id.clone(), dial.clone());
        html! { <Dial {key} {settings} {dial} {error_id} {explained} {on_action} /> }
    };
    let dials = settings.dials.iter().enumerate();
    let clocks = settings.clocks.iter().enumerate();
    html! {
        <div
            class="scroll settings"
            tabindex="0"
            role="region"
            aria-label="Cluster settings"
        >
            <div class="advice" role="status" aria-label="What cannot work">
                { for settings.advice.iter().map(advice) }
                if !settings.outlook.is_empty() {
                    <p>{ &settings.outlook }</p>
                }
            </div>
            { group(
                "Network, disks and timing",
                dials.map(|(place, it)| dial(it, format!("dial-0-{place}"), true)).collect(),
            ) }
            { group(
                "Clocks",
                clocks.map(|(place, it)| dial(it, format!("dial-1-{place}"), false)).collect(),
            ) }
            { group("Release of etcd", html! {
                <>
                    { choices("Release of etcd", &settings.releases, on_action) }
                    <p class="why">
                        { "Another release starts a new cluster. " }
                        <a href="etcd-releases.html">{ "What differs" }</a>
                    </p>
                </>
            }) }
            { group("Certificates of clients", html! {
                <>
                    { choices("Certificates of clients", &settings.certificates, on_action) }
                    <p class="why">
                        { "If they are needed, give " }
                        <code>{ "etcdctl" }</code>
                        { " the flags " }
                        <code>{ "--cacert" }</code>
                        { ", " }
                        <code>{ "--cert" }</code>
                        { " and " }
                        <code>{ "--key" }</code>
                        { ", each with any path." }
                    </p>
                </>
            }) }
            { group("Settings of etcd", switches(&settings.switches, on_action)) }
            { group("Rules of Raft", switches(&settings.rules, on_action)) }
            <button
                type="button"
                class="button"
                disabled={settings.reset.is_empty()}
                onclick={reset}
            >
                { icon(icon::RESET) }
                { "Reset to defaults" }
            </button>
        </div>
    }
}

fn group(name: &'static str, content: Html) -> Html {
    html! {
        <div class="setting-group" role="group" aria-label={name}>
            <strong aria-hidden="true">{ name }</strong>
            { content }
        </div>
    }
}

fn advice(advice: &Advice) -> Html {
    let sign = match advice.level {
        Level::Bad => icon::BAD,
        Level::Warning => icon::WARN,
        Level::Neutral | Level::Good => icon::DOT,
    };
    html! {
        <p data-level={words::level(advice.level)}>
            { icon(sign) }
            <span>{ &advice.text }</span>
        </p>
    }
}

fn choices(label: &'static str, choices: &[ChoiceView], on_action: &Callback<Action>) -> Html {
    let onchange = on_action.reform(|event: Event| Action::Run(dom::value(&event)));
    html! {
        <select class="field" aria-label={label} {onchange}>
            for ChoiceView { name, is_chosen, line } in choices {
                <option key={*name} value={line.clone()} selected={*is_chosen}>{ *name }</option>
            }
        </select>
    }
}

fn switches(switches: &[SwitchView], on_action: &Callback<Action>) -> Html {
    let run = |line: &str| {
        let line = line.to_owned();
        on_action.reform(move |_: Event| Action::Run(line.clone()))
    };
    html! {
        for SwitchView { name, title, what, source, on, line } in switches {
            <div key={*name} class="switch" data-off={(!on).then_some("")}>
                <label class="check">
                    <input type="checkbox" role="switch" checked={*on} onchange={run(line)} />
                    <span>{ *title }</span>
                </label>
                <p class="why">
                    { *what }
                    { " " }
                    <cite>{ *source }</cite>
                    { " · " }
                    <code>{ *name }</code>
                </p>
            </div>
        }
    }
}
