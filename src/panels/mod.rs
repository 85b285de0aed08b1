//! The panels. One at a time is open behind the tabs; on a wide screen the terminal stands beside
//! them.

mod charts;
mod clients;
mod data;
mod dial;
mod event_list;
mod events;
mod key_form;
mod key_table;
mod keys;
mod log_table;
mod logs;
mod messages;
mod node;
mod prompt;
pub(crate) mod quote;
mod settings;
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
pub(crate) use self::tabs::Tab;
use self::tabs::TabList;
use self::terminal::Terminal;
use crate::app::action::Action;
use crate::platform::dom;
use crate::tools::{Tools, ToolsState};

#[derive(Properties, PartialEq)]
pub(crate) struct PanelsProps {
    pub(crate) data: PanelData,
    /// Whether the terminal stands beside the tabs.
    pub(crate) wide: bool,
    /// The tabs that the lesson needs, if the others are hidden.
    pub(crate) needed: Option<Vec<Tab>>,
    /// Whether a command of the terminal is running.
    pub(crate) busy: bool,
    /// Whether the running command reads what is typed.
    pub(crate) reads_input: bool,
    pub(crate) tools: ToolsState,
    /// Whether the terminal is all that the reader may see.
    pub(crate) covered: bool,
    /// The next line of the example that the reader is typing.
    pub(crate) to_type: Option<String>,
    pub(crate) on_action: Callback<Action>,
}

/// The terminal, the tabs and the open panel.
#[component]
pub(crate) fn Panels(props: &PanelsProps) -> Html {
    let PanelsProps { data, wide, needed, busy, reads_input, tools, covered, to_type, on_action } =
        props;
    // Kept here, so that the form is still filled in when the reader comes back to the Keys panel.
    let key_form = use_reducer(KeyFormState::default);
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
                stopped={data.stage.violation.is_some()}
                busy={*busy}
                reads_input={*reads_input}
                to_type={to_type.clone()}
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
                simple={needed.is_some()}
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
    let content = if *covered { Some(&PanelContent::Terminal) } else { data.open.as_ref() };
    let has_tabs = !covered;
    html! {
        <div class="panels" data-open={content.map(|_| "")} data-alone={covered.then_some("")}>
            if *wide {
                <section class="panel-side" aria-label={t!("tab-terminal")}>
                    { terminal() }
                </section>
                if has_tabs {
                    <Splitter split={Split::Terminal} />
                }
            }
            if has_tabs || !wide {
                <div class="panel-tabbed">
                    if has_tabs {
                        <TabList
                            wide={*wide}
                            needed={needed.clone()}
                            {open}
                            events={data.feed.len()}
                            clients={data.stage.clients.len()}
                            {on_action}
                        />
                    }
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
