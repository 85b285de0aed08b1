//! The panels. One at a time is open behind the tabs; in a large window the terminal stands
//! beside them.

mod charts;
mod clients;
mod data;
mod dial;
mod event_list;
mod events;
mod key_form;
mod keys;
mod log_table;
mod logs;
mod messages;
mod node;
mod prompt;
pub(crate) mod quote;
mod settings;
mod sideways;
pub(crate) mod splitter;
mod table;
mod tabs;
mod terminal;
mod typing;

use catalogue::t;
use yew::prelude::*;

use self::charts::Charts;
use self::clients::Clients;
pub(crate) use self::data::{Explanation, PanelContent, PanelData, PanelOptions};
use self::events::Events;
use self::key_form::KeyFormState;
use self::keys::Keys;
use self::logs::Logs;
use self::messages::Messages;
use self::node::NodePanel;
use self::settings::Settings;
use self::splitter::{Split, Splitter};
use self::tabs::TabList;
pub(crate) use self::tabs::{Room, Tab};
use self::terminal::Terminal;
use crate::app::action::Action;
use crate::platform::dom;
use crate::tools::{Tools, ToolsState};

#[derive(Properties, PartialEq)]
pub(crate) struct PanelsProps {
    pub(crate) data: PanelData,
    pub(crate) room: Room,
    /// All tabs of this window.
    pub(crate) tabs: Vec<Tab>,
    /// The tabs that the lesson needs, if the others are hidden.
    pub(crate) needed: Option<Vec<Tab>>,
    /// Whether a command of the terminal is running.
    pub(crate) busy: bool,
    /// Whether the Keys panel has its form. Lessons that use the terminal hide it.
    pub(crate) has_key_form: bool,
    /// Whether the running command reads what is typed.
    pub(crate) reads_input: bool,
    pub(crate) tools: ToolsState,
    /// Whether the terminal is all that the reader may see.
    pub(crate) covered: bool,
    /// The next line of the example that the reader is typing.
    pub(crate) to_type: Option<String>,
    /// A command that the empty terminal suggests. A lesson has its own.
    pub(crate) example: Option<&'static str>,
    pub(crate) on_action: Callback<Action>,
}

/// The terminal, the tabs and the open panel.
#[component]
pub(crate) fn Panels(props: &PanelsProps) -> Html {
    let PanelsProps {
        data,
        room,
        tabs,
        needed,
        has_key_form,
        busy,
        reads_input,
        tools,
        covered,
        to_type,
        on_action,
        ..
    } = props;
    // Kept here, so that the form is still filled in when the reader comes back to the Keys panel.
    let key_form = use_reducer(KeyFormState::default);
    // Whether the terminal fills the lab.
    let large = use_state_eq(|| false);
    let on_enlarge = use_callback(large.setter(), |is_large, large| large.set(is_large));
    let open = data.open.as_ref().map(PanelContent::tab);
    // A tab that was opened from elsewhere may be out of sight.
    use_effect_with(open, |open| {
        if let Some(tab) = open {
            dom::reveal(&tab.button_id());
        }
    });
    let terminal = || {
        html! {
            <Terminal
                entries={&data.terminal}
                earlier={data.terminal_earlier}
                waiting={&data.waiting}
                waiting_count={data.waiting_count}
                machine={data.machine}
                stopped={data.stage.violation.is_some()}
                busy={*busy}
                reads_input={*reads_input}
                to_type={to_type.clone()}
                example={props.example}
                is_large={*large}
                on_enlarge={&on_enlarge}
                {on_action}
            />
        }
    };
    let panel = |content: &PanelContent| match content {
        PanelContent::Tools => html! { <Tools state={tools.clone()} {on_action} /> },
        PanelContent::Terminal => terminal(),
        PanelContent::Keys(store) => html! {
            <Keys
                stage={&data.stage}
                store={store}
                options={data.options}
                terminal={&data.terminal}
                waiting={&data.waiting}
                form={&key_form}
                simple={!has_key_form}
                {on_action}
            />
        },
        PanelContent::Logs(logs) => html! { <Logs {logs} options={data.options} {on_action} /> },
        PanelContent::Events => html! {
            <Events
                feed={data.feed.clone()}
                seq={data.stage.seq}
                now_micros={data.stage.now_micros}
                explanation={data.explanation.clone()}
                {on_action}
            />
        },
        PanelContent::Messages => html! { <Messages stage={&data.stage} {on_action} /> },
        PanelContent::Clients(requests, writer) => html! {
            <Clients
                {requests}
                {writer}
                options={data.options}
                any_client={!data.stage.clients.is_empty()}
                {on_action}
            />
        },
        PanelContent::Charts => html! { <Charts /> },
        PanelContent::Node(Some(node)) => {
            html! { <NodePanel {node} options={data.options} {on_action} /> }
        }
        PanelContent::Node(None) => Html::default(),
        PanelContent::Settings(settings) => html! { <Settings {settings} {on_action} /> },
    };
    // Covered or not, the terminal has the same place in the tree: the reader may be typing in it.
    let is_wide = *room != Room::Narrow;
    let content = match covered {
        // On a phone it keeps its tab, so that the reader can close it and see the text.
        true => Some(&PanelContent::Terminal).filter(|_| is_wide || open.is_some()),
        false => data.open.as_ref(),
    };
    let has_tabs = !(*covered && is_wide);
    let is_terminal = content == Some(&PanelContent::Terminal);
    let has_terminal = is_terminal || *room == Room::Tall;
    let tab_list = |here: bool| {
        html! {
            if here && has_tabs {
                <TabList
                    wide={is_wide}
                    tabs={if *covered { vec![Tab::Terminal] } else { tabs.clone() }}
                    needed={needed.clone().filter(|_| !covered)}
                    {open}
                    events={data.feed.len()}
                    clients={data.stage.clients.len()}
                    {on_action}
                />
            }
        }
    };
    let is_tabbed = *room == Room::Low && has_tabs;
    html! {
        <div
            class="panels"
            data-open={content.map(|_| "")}
            data-alone={covered.then_some("")}
            data-low={(*room == Room::Low).then_some("")}
            data-large={(*large && has_terminal).then_some("")}
        >
            { tab_list(*room == Room::Low) }
            if is_wide {
                // Behind another tab it keeps what the reader has typed.
                <section
                    class="panel-side"
                    id={Tab::Terminal.panel_id()}
                    role={is_tabbed.then_some("tabpanel")}
                    aria-label={t!("tab-terminal")}
                    hidden={!has_terminal}
                >
                    { terminal() }
                </section>
            }
            if *room == Room::Tall && has_tabs {
                <Splitter split={Split::Terminal} />
            }
            if !(is_wide && is_terminal) {
                <div class="panel-tabbed">
                    { tab_list(*room != Room::Low) }
                    if let Some(content) = content {
                        <div
                            key={content.tab().id()}
                            class="panel"
                            role={has_tabs.then_some("tabpanel")}
                            id={content.tab().panel_id()}
                            data-panel={content.tab().id()}
                            aria-labelledby={has_tabs.then(|| content.tab().button_id())}
                        >
                            { panel(content) }
                        </div>
                    }
                </div>
            }
        </div>
    }
}
