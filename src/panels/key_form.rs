//! The form of the Keys panel: it writes, reads or deletes a key and shows the result.

use std::rc::Rc;
use std::sync::Arc;

use catalogue::t;
use lab_core::explain::roster::Roster;
use lab_core::explain::view::{Condition, Level, Seat, StageView, TerminalEntry};
use yew::prelude::*;

use crate::app::action::Action;
use crate::panels::quote::{etcdctl, word};
use crate::platform::{dom, field};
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

/// The `etcdctl` command behind a button of the form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verb {
    Put,
    Get,
    Delete,
}

impl Verb {
    fn command(self) -> &'static str {
        match self {
            Verb::Put => "put",
            Verb::Get => "get",
            Verb::Delete => "del",
        }
    }
}

/// A request made with the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Request {
    verb: Verb,
    /// The command with shortened arguments: `put name hello`.
    command: String,
    /// The node that was asked, if known.
    node: Option<u8>,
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
        move |event: InputEvent| {
            if dom::is_touch_device() {
                field::replace_curly_quotes(&event);
            }
            form.dispatch(KeyFormChange::Value(dom::value(&event)));
        }
    };
    let put = request(props, Verb::Put);
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        put.emit(());
    };
    let has_no_key = form.key.is_empty();
    html! {
        <form class="key-form" {onsubmit}>
            <label>
                { t!("key-form-through") }
                <select class="field" name="node" onchange={choose_node}>{ node_options(stage, form) }</select>
            </label>
            <label>{ t!("key-form-key") }{ text_field("key", &form.key, Callback::from(set_key)) }</label>
            <label>
                { t!("key-form-value") }
                { text_field("value", &form.value, Callback::from(set_value)) }
            </label>
            <div class="key-actions">
                <button type="submit" class="button" name="put" data-kind="first" disabled={has_no_key}>
                    { t!("key-form-write") }
                </button>
                <button
                    type="button"
                    class="button"
                    disabled={has_no_key}
                    name="get"
                    onclick={request(props, Verb::Get).reform(|_| ())}
                >
                    { t!("key-form-read") }
                </button>
                <button
                    type="button"
                    class="button"
                    disabled={has_no_key}
                    name="del"
                    onclick={request(props, Verb::Delete).reform(|_| ())}
                >
                    { t!("key-form-delete") }
                </button>
            </div>
        </form>
    }
}

fn text_field(name: &'static str, value: &str, oninput: Callback<InputEvent>) -> Html {
    html! {
        <input
            class="field"
            {name}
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
        _ => {
            let condition = words::standing(condition, seat, role);
            t!("key-form-node-unavailable", node = words::node(id), condition)
        }
    };
    let any = match available_node(stage) {
        Some(id) => t!("key-form-any-node-named", node = words::node(id)),
        None => t!("key-form-any-node"),
    };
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
fn request(props: &KeyFormProps, verb: Verb) -> Callback<()> {
    let KeyFormProps { stage, form, last_entry, on_action, .. } = props;
    let chosen = form.node_in(stage);
    let node = chosen.or_else(|| available_node(stage));
    // Without an endpoint, etcdctl asks the first node.
    let first = stage.nodes.iter().find(|node| node.seat != Seat::None).map(|node| node.id);
    let endpoint = node.filter(|_| node != first || chosen.is_some());
    let (form, after_entry, on_action) = (form.clone(), *last_entry, on_action.clone());
    Callback::from(move |()| {
        let KeyFormState { key, value, .. } = &*form;
        let arguments: &[&str] = if verb == Verb::Put { &[key, value] } else { &[key] };
        let line = etcdctl(endpoint, verb.command(), arguments);
        let mut command = verb.command().to_owned();
        for argument in arguments {
            command.push(' ');
            command.push_str(&words::cut(&word(argument), 40));
        }
        let request = Request { verb, command, node, line: line.clone(), after_entry };
        form.dispatch(KeyFormChange::Request(request));
        on_action.emit(Action::Run(line));
    })
}

/// The last request and its result.
pub(super) fn last_result(
    form: &UseReducerHandle<KeyFormState>,
    terminal: &[Arc<TerminalEntry>],
    waiting: &[String],
) -> Html {
    let mut value = None;
    let result = form.last_request.as_ref().and_then(|request| {
        let entry = terminal.iter().find(|entry| {
            request.after_entry.is_none_or(|last| entry.id > last)
                && entry.source.ends_with(&request.line)
        });
        let outcome = match entry {
            Some(entry) => Outcome::of(request.verb, entry),
            None if waiting.contains(&request.line) => Outcome::Queued,
            // The request was undone, or it belongs to an earlier cluster.
            None => return None,
        };
        if let (Verb::Get, Outcome::Output(read)) = (request.verb, outcome) {
            value = Some(read.to_owned()).filter(|read| *read != form.value);
        }
        let (command, result) = (&request.command, outcome.text());
        let text = match request.node {
            Some(id) => t!("key-form-result-through", command, node = words::node(id), result),
            None => t!("key-form-result", command, result),
        };
        Some((words::level(outcome.level()), text))
    });
    let (level, text) = result.unzip();
    let edit = value.map(|value| {
        let form = form.clone();
        move |_| form.dispatch(KeyFormChange::Value(value.clone()))
    });
    html! {
        <div class="key-result">
            <p class="key-answer" role="status" data-level={level}>{ text }</p>
            if let Some(onclick) = edit {
                <button type="button" class="link" {onclick}>{ t!("key-form-edit") }</button>
            }
        </div>
    }
}

/// The state of a request, according to the exit status and output of `etcdctl`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome<'a> {
    /// An earlier command is still running.
    Queued,
    Running,
    /// The value that was read, or `OK` for a write.
    Output(&'a str),
    NoSuchKey,
    Deleted,
    /// A failure, with the last line of standard error if there is one.
    Failed(Option<&'a str>),
    /// A change that timed out and may still take effect, with the error.
    Unknown(&'a str),
}

impl Outcome<'_> {
    fn of(verb: Verb, entry: &TerminalEntry) -> Outcome<'_> {
        let out = entry.stdout.trim_end_matches('\n');
        match (entry.exit, verb) {
            (None, _) => Outcome::Running,
            (Some(0), Verb::Put) => Outcome::Output(out),
            (Some(0), Verb::Get) if out.is_empty() => Outcome::NoSuchKey,
            (Some(0), Verb::Get) => {
                Outcome::Output(out.split_once('\n').map_or("\"\"", |(_, value)| value))
            }
            (Some(0), Verb::Delete) if out == "0" => Outcome::NoSuchKey,
            (Some(0), Verb::Delete) => Outcome::Deleted,
            // etcd's errors are never translated, and a timeout has no exit status of its own.
            (Some(_), _) => match entry.stderr.lines().rfind(|line| !line.trim().is_empty()) {
                Some(error) if verb != Verb::Get && error.contains("deadline exceeded") => {
                    Outcome::Unknown(error)
                }
                error => Outcome::Failed(error),
            },
        }
    }

    fn level(self) -> Level {
        match self {
            Outcome::Queued | Outcome::Running => Level::Neutral,
            Outcome::Output(_) | Outcome::NoSuchKey | Outcome::Deleted => Level::Good,
            Outcome::Failed(_) | Outcome::Unknown(_) => Level::Bad,
        }
    }

    fn text(self) -> String {
        match self {
            Outcome::Queued => t!("key-form-queued"),
            Outcome::Running => t!("key-form-running"),
            Outcome::Output(output) => words::cut(output, 120),
            Outcome::NoSuchKey => t!("key-form-no-such-key"),
            Outcome::Deleted => t!("key-form-deleted"),
            Outcome::Failed(None) => t!("key-form-failed"),
            Outcome::Failed(Some(error)) => words::cut(error, 120),
            Outcome::Unknown(error) => t!("key-form-unknown", error = words::cut(error, 120)),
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
        let came =
            |verb, stdout, stderr, exit| Outcome::of(verb, &entry(stdout, stderr, exit)).text();
        assert_eq!(came(Verb::Put, "", "", None), "waiting…");
        assert_eq!(came(Verb::Put, "OK\n", "", Some(0)), "OK");
        assert_eq!(came(Verb::Get, "name\njohn\n", "", Some(0)), "john");
        assert_eq!(came(Verb::Get, "name\n\n", "", Some(0)), "\"\"");
        assert_eq!(came(Verb::Get, "", "", Some(0)), "no such key");
        assert_eq!(came(Verb::Delete, "1\n", "", Some(0)), "deleted");
        let timeout = "{\"level\":\"warn\"}\nError: context deadline exceeded\n";
        let told = "Error: context deadline exceeded (it may still have succeeded)";
        assert_eq!(came(Verb::Put, "", timeout, Some(1)), told);
        assert_eq!(came(Verb::Get, "", timeout, Some(1)), "Error: context deadline exceeded");
    }
}
