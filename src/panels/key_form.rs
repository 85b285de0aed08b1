//! The form of the Keys panel: it writes, reads or deletes a key and shows the result.

use std::rc::Rc;
use std::sync::Arc;

use lab_core::explain::roster::Roster;
use lab_core::explain::view::{Condition, Seat, StageView, TerminalEntry};
use yew::prelude::*;

use crate::app::action::Action;
use crate::panels::quote::{etcdctl, word};
use crate::platform::dom;
use picture::words;

/// The fields of the form, and the last request made with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KeyFormState {
    /// The node to ask; `None` for any that can answer.
    node: Option<u8>,
    key: String,
    value: String,
    last_request: Option<Request>,
}

impl Default for KeyFormState {
    fn default() -> KeyFormState {
        KeyFormState {
            node: None,
            key: "name".to_owned(),
            value: String::new(),
            last_request: None,
        }
    }
}

/// A new value for a part of the form.
pub(super) enum KeyFormChange {
    Node(Option<u8>),
    Key(String),
    Value(String),
    Request(Request),
}

impl Reducible for KeyFormState {
    type Action = KeyFormChange;

    fn reduce(self: Rc<Self>, action: KeyFormChange) -> Rc<Self> {
        let mut state = Rc::unwrap_or_clone(self);
        match action {
            KeyFormChange::Node(node) => state.node = node,
            KeyFormChange::Key(key) => state.key = key,
            KeyFormChange::Value(value) => state.value = value,
            KeyFormChange::Request(request) => state.last_request = Some(request),
        }
        Rc::new(state)
    }
}

impl KeyFormState {
    /// The node that the reader chose, if the cluster still has it.
    pub(super) fn node_in(&self, stage: &StageView) -> Option<u8> {
        self.node.filter(|id| stage.nodes.iter().any(|node| node.id == *id))
    }
}

/// A request made with the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Request {
    verb: &'static str,
    /// The request in words: `put name hello · through n1`.
    title: String,
    /// Its line in the terminal.
    line: String,
    /// The last entry of the terminal before it.
    after_entry: Option<u64>,
}

#[derive(Properties, PartialEq)]
pub(super) struct KeyFormProps {
    pub(super) stage: Rc<StageView>,
    pub(super) form: UseReducerHandle<KeyFormState>,
    /// The last entry of the terminal.
    pub(super) last_entry: Option<u64>,
    /// Called when the reader chooses a node.
    pub(super) on_node: Callback<Option<u8>>,
    pub(super) on_action: Callback<Action>,
}

#[component]
pub(super) fn KeyForm(props: &KeyFormProps) -> Html {
    let KeyFormProps { stage, form, on_node, .. } = props;
    let choose_node = {
        let (form, on_node) = (form.clone(), on_node.clone());
        move |event: Event| {
            let node = dom::value(&event).parse().ok();
            form.dispatch(KeyFormChange::Node(node));
            on_node.emit(node);
        }
    };
    let set_key = {
        let form = form.clone();
        move |event: InputEvent| form.dispatch(KeyFormChange::Key(dom::value(&event)))
    };
    let set_value = {
        let form = form.clone();
        move |event: InputEvent| form.dispatch(KeyFormChange::Value(dom::value(&event)))
    };
    let put = request(props, "put");
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        put.emit(());
    };
    let has_no_key = form.key.is_empty();
    html! {
        <form class="key-form" {onsubmit}>
            <label>
                { "Through" }
                <select class="field" onchange={choose_node}>{ node_options(stage, form) }</select>
            </label>
            <label>{ "Key" }{ text_field(&form.key, Callback::from(set_key)) }</label>
            <label>{ "Value" }{ text_field(&form.value, Callback::from(set_value)) }</label>
            <div class="key-actions">
                <button type="submit" class="button" data-kind="first" disabled={has_no_key}>
                    { "Write" }
                </button>
                <button
                    type="button"
                    class="button"
                    disabled={has_no_key}
                    onclick={request(props, "get").reform(|_| ())}
                >
                    { "Read" }
                </button>
                <button
                    type="button"
                    class="button"
                    disabled={has_no_key}
                    onclick={request(props, "del").reform(|_| ())}
                >
                    { "Delete" }
                </button>
            </div>
        </form>
    }
}

fn text_field(value: &str, oninput: Callback<InputEvent>) -> Html {
    html! {
        <input
            class="field"
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            value={value.to_owned()}
            {oninput}
        />
    }
}

fn node_options(stage: &StageView, form: &KeyFormState) -> Html {
    let chosen = form.node_in(stage);
    let name = |id: u8, condition, seat, role| match condition {
        Condition::Running => words::node(id),
        _ => format!("{} ({})", words::node(id), words::standing(condition, seat, role)),
    };
    let any = available_node(stage)
        .map_or("any node".to_owned(), |id| format!("any node ({})", words::node(id)));
    html! {
        <>
            <option value="" selected={chosen.is_none()}>{ any }</option>
            for node in stage.nodes.iter().filter(|node| node.seat != Seat::None) {
                <option value={node.id.to_string()} selected={chosen == Some(node.id)}>
                    { name(node.id, node.condition, node.seat, node.role) }
                </option>
            }
        </>
    }
}

/// The first node that can answer: it is running and reaches a quorum.
fn available_node(stage: &StageView) -> Option<u8> {
    let roster = Roster::of(stage);
    let majority = stage.groups.iter().find(|group| roster.outlook(group).quorum);
    let reaches_quorum =
        |id| stage.groups.is_empty() || majority.is_some_and(|group| group.contains(&id));
    let mut members = stage.nodes.iter().filter(|node| node.seat != Seat::None);
    members
        .find(|node| node.condition == Condition::Running && reaches_quorum(node.id))
        .map(|node| node.id)
}

/// Runs an `etcdctl` command with the fields of the form, and remembers it for its result.
fn request(props: &KeyFormProps, verb: &'static str) -> Callback<()> {
    let KeyFormProps { stage, form, last_entry, on_action, .. } = props;
    let chosen = form.node_in(stage);
    let node = chosen.or_else(|| available_node(stage));
    // Without an endpoint, etcdctl asks the first node.
    let first = stage.nodes.iter().find(|node| node.seat != Seat::None).map(|node| node.id);
    let endpoint = node.filter(|_| node != first || chosen.is_some());
    let (form, after_entry, on_action) = (form.clone(), *last_entry, on_action.clone());
    Callback::from(move |()| {
        let KeyFormState { key, value, .. } = &*form;
        let arguments: &[&str] = if verb == "put" { &[key, value] } else { &[key] };
        let line = etcdctl(endpoint, verb, arguments);
        let mut title = verb.to_owned();
        for argument in arguments {
            title.push(' ');
            title.push_str(&words::cut(&word(argument), 40));
        }
        if let Some(node) = node {
            title.push_str(&format!(" · through {}", words::node(node)));
        }
        let request = Request { verb, title, line: line.clone(), after_entry };
        form.dispatch(KeyFormChange::Request(request));
        on_action.emit(Action::Run(line));
    })
}

/// The last request and its result.
pub(super) fn last_result(
    form: &KeyFormState,
    terminal: &[Arc<TerminalEntry>],
    waiting: &[String],
) -> Html {
    let result = form.last_request.as_ref().and_then(|request| {
        let entry = terminal.iter().find(|entry| {
            request.after_entry.is_none_or(|last| entry.id > last)
                && entry.source.ends_with(&request.line)
        });
        let (level, text) = match entry {
            Some(entry) => outcome(request.verb, entry),
            None if waiting.contains(&request.line) => {
                ("neutral", "waiting for the previous command".to_owned())
            }
            // The request was undone, or it belongs to an earlier cluster.
            None => return None,
        };
        Some((level, format!("{} · {text}", request.title)))
    });
    let (level, text) = result.unzip();
    html! { <p class="key-answer" role="status" data-level={level}>{ text }</p> }
}

/// The outcome of a command: its level in style sheets, and a few words.
fn outcome(verb: &str, entry: &TerminalEntry) -> (&'static str, String) {
    let out = entry.stdout.trim_end_matches('\n');
    match entry.exit {
        None => ("neutral", "waiting…".to_owned()),
        Some(0) => {
            let text = match (verb, out.split_once('\n')) {
                ("get", _) if out.is_empty() => "no such key".to_owned(),
                ("get", Some((_, value))) => words::cut(value, 80),
                ("get", None) => "\"\"".to_owned(),
                ("del", _) if out == "0" => "no such key".to_owned(),
                ("del", _) => "deleted".to_owned(),
                _ => words::cut(out, 80),
            };
            ("good", text)
        }
        Some(_) => {
            let last = entry.stderr.lines().rev().find(|line| !line.trim().is_empty());
            let mut text = words::cut(last.unwrap_or("it failed"), 120);
            if verb != "get" && text.contains("deadline exceeded") {
                text.push_str(" (it may still have succeeded)");
            }
            ("bad", text)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(stdout: &str, stderr: &str, exit: Option<i32>) -> TerminalEntry {
        let (stdout, stderr) = (stdout.to_owned(), stderr.to_owned());
        TerminalEntry { stdout, stderr, exit, ..TerminalEntry::default() }
    }

    #[test]
    fn describes_the_outcome_of_a_command() {
        let came = |verb, stdout, stderr, exit| outcome(verb, &entry(stdout, stderr, exit)).1;
        assert_eq!(came("put", "", "", None), "waiting…");
        assert_eq!(came("put", "OK\n", "", Some(0)), "OK");
        assert_eq!(came("get", "name\njohn\n", "", Some(0)), "john");
        assert_eq!(came("get", "name\n\n", "", Some(0)), "\"\"");
        assert_eq!(came("get", "", "", Some(0)), "no such key");
        assert_eq!(came("del", "1\n", "", Some(0)), "deleted");
        let timeout = "{\"level\":\"warn\"}\nError: context deadline exceeded\n";
        let told = "Error: context deadline exceeded (it may still have succeeded)";
        assert_eq!(came("put", "", timeout, Some(1)), told);
    }
}
