//! The prompt: the text field below the terminal, with the keys of a shell.

use std::cell::RefCell;
use std::rc::Rc;

use catalogue::t;
use yew::prelude::*;

use super::typing::Typing;
use crate::app::action::Action;
use crate::platform::{dom, field};

/// Maximum number of completions shown.
const COMPLETIONS_MAX: usize = 24;
/// A paste with more lines runs at once, as in a real terminal.
const LINES_MAX: usize = 500;
/// Maximum length of a text that is checked for completeness on every key, for the prompt sign.
const SIGNED_MAX: usize = 5_000;

#[derive(Properties, PartialEq)]
pub(super) struct PromptProps {
    /// The lines given so far, oldest first.
    pub(super) history: Rc<Vec<String>>,
    /// The machine that it is on.
    pub(super) machine: Option<u8>,
    /// Whether a command is running.
    pub(super) busy: bool,
    /// Whether that command reads what is typed.
    pub(super) reads_input: bool,
    /// The line that the empty field suggests.
    pub(super) to_type: Option<String>,
    pub(super) on_action: Callback<Action>,
    /// Whether the terminal fills the lab.
    pub(super) is_large: bool,
    pub(super) on_enlarge: Callback<bool>,
    pub(super) on_clear: Callback<()>,
    /// Copies the terminal's text. The callback gets whether that worked.
    pub(super) on_copy: Callback<Callback<bool>>,
}

/// What stands before a line: `$ `, `n2$ ` on a machine, and `b@n2$ ` for another client.
pub(super) fn sign(client: &str, machine: Option<u8>) -> String {
    match machine {
        None => format!("{client}$ "),
        Some(node) => format!("{client}{}n{node}$ ", if client.is_empty() { "" } else { "@" }),
    }
}

#[component]
pub(super) fn Prompt(props: &PromptProps) -> Html {
    let PromptProps { busy, reads_input, on_action, on_clear, on_copy, .. } = props;
    let is_large = props.is_large;
    let typing = use_state(Typing::default);
    // The newest state: a key may be pressed before the one before it is drawn.
    let newest = use_mut_ref(Typing::default);
    let copied = use_state(|| None::<bool>);
    let area = use_node_ref();
    let update = {
        let (typing, newest) = (typing.clone(), newest.clone());
        let on_action = on_action.clone();
        Callback::from(move |next: Typing| {
            let (typed, types) = (newest.borrow().text.is_empty(), next.text.is_empty());
            if typed != types {
                on_action.emit(Action::Typing(!types));
            }
            newest.replace(next.clone());
            typing.set(next);
        })
    };
    let oninput = {
        let (update, copied) = (update.clone(), copied.clone());
        move |event: InputEvent| {
            if dom::is_touch_device() {
                field::replace_curly_quotes(&event);
            }
            update.emit(Typing::of(dom::value(&event)));
            copied.set(None);
        }
    };
    let onpaste = {
        let on_action = on_action.clone();
        move |event: Event| {
            if let Some(text) = field::take_long_paste(&event, LINES_MAX) {
                on_action.emit(Action::Submit(text));
            }
        }
    };
    let copy = {
        let (copied, on_copy) = (copied.clone(), on_copy.clone());
        move |_| {
            let copied = copied.clone();
            on_copy.emit(Callback::from(move |is_copied| copied.set(Some(is_copied))));
        }
    };
    let usual = sign("", props.machine);
    let (sign, placeholder) = match (*reads_input, *busy) {
        (true, _) => ("> ", t!("prompt-input")),
        (_, true) => ("… ", t!("prompt-running")),
        _ if typing.text.len() <= SIGNED_MAX && typing.wants_more() => ("> ", String::new()),
        _ => (usual.as_str(), props.to_type.as_deref().unwrap_or("etcdctl …").to_owned()),
    };
    {
        // An empty field is as high as its placeholder.
        let area = area.clone();
        use_effect_with((typing.text.clone(), placeholder.clone()), move |_| {
            field::fit_height(&area);
        });
    }
    html! {
        <div class="terminal-prompt">
            if !typing.completions.is_empty() {
                <div class="choices" role="status">
                    for completion in typing.completions.iter().take(COMPLETIONS_MAX) {
                        <span>{ completion }</span>
                    }
                </div>
            }
            <span class="prompt" aria-hidden="true">{ sign }</span>
            <textarea
                ref={area}
                id="terminal-line"
                aria-label={match props.machine {
                    None => t!("prompt-label"),
                    Some(id) => t!("prompt-label-on", node = format!("n{id}")),
                }}
                aria-describedby="terminal-help"
                rows="1"
                spellcheck="false"
                autocapitalize="off"
                autocomplete="off"
                autocorrect="off"
                {placeholder}
                value={typing.text.clone()}
                {oninput}
                {onpaste}
                onkeydown={onkeydown(props, newest, update)}
            />
            <span id="terminal-help" class="hidden-text">{ t!("prompt-help") }</span>
            if *busy {
                <button
                    type="button"
                    class="terminal-clear"
                    data-stop=""
                    onclick={on_action.reform(|_| Action::Interrupt)}
                >
                    { t!("prompt-stop") }
                </button>
            } else {
                <button type="button" class="terminal-clear" onclick={copy}>
                    { match *copied {
                        None => t!("prompt-copy"),
                        Some(true) => t!("prompt-copied"),
                        Some(false) => t!("prompt-copy-failed"),
                    } }
                </button>
            }
            <button type="button" class="terminal-clear" onclick={on_clear.reform(|_| ())}>
                { t!("prompt-clear") }
            </button>
            <button
                type="button"
                class="terminal-clear"
                data-enlarge=""
                onclick={props.on_enlarge.reform(move |_| !is_large)}
            >
                { if is_large { t!("prompt-shrink") } else { t!("prompt-enlarge") } }
            </button>
        </div>
    }
}

/// The keys of a shell. They act on the current text of the field.
fn onkeydown(
    props: &PromptProps,
    newest: Rc<RefCell<Typing>>,
    update: Callback<Typing>,
) -> Callback<KeyboardEvent> {
    let PromptProps { history, reads_input, on_action, on_clear, .. } = props;
    let (history, reads_input) = (history.clone(), *reads_input);
    let (on_action, on_clear) = (on_action.clone(), on_clear.clone());
    Callback::from(move |event: KeyboardEvent| {
        let typing = newest.borrow().with_text(dom::value(&event));
        let next = match (control_letter(&event), event.key().as_str()) {
            (Some('c'), _) if !dom::has_selection() => {
                on_action.emit(Action::Interrupt);
                Some(Typing::default())
            }
            (Some('d'), _) if reads_input => {
                on_action.emit(Action::Run("type ^D".to_owned()));
                Some(Typing::default())
            }
            (Some('r'), _) => Some(typing.search(&history)),
            (Some('u'), _) => Some(Typing::default()),
            (Some('l'), _) => {
                on_clear.emit(());
                Some(typing)
            }
            (_, "Enter") if !event.shift_key() && !event.is_composing() => {
                Some(enter(&typing, reads_input, &on_action, &on_clear))
            }
            (_, "Tab") if !event.shift_key() && typing.takes_tab() => {
                event.prevent_default();
                let (line, update) = (typing.text.clone(), update.clone());
                let reply = Callback::from(move |completions: Vec<String>| {
                    update.emit(typing.complete(&completions));
                });
                on_action.emit(Action::Complete(line, reply));
                None
            }
            (_, "Escape") => Some(typing.escape()),
            (_, "ArrowUp") => typing.older(&history),
            (_, "ArrowDown") => typing.newer(&history),
            _ => None,
        };
        if let Some(next) = next {
            event.prevent_default();
            // Set at once, since the next key may be pressed before this state is drawn.
            field::set_text(&event, &next.text);
            update.emit(next);
        }
    })
}

/// Submits the text, or starts a new line if it is not complete. Returns the state afterwards.
fn enter(
    typing: &Typing,
    reads_input: bool,
    on_action: &Callback<Action>,
    on_clear: &Callback<()>,
) -> Typing {
    if !reads_input && typing.wants_more() {
        return Typing::of(format!("{}\n", typing.text));
    }
    match typing.text.trim() {
        "clear" if !reads_input => on_clear.emit(()),
        "reset" if !reads_input => on_action.emit(Action::Reset),
        "" if !reads_input => {}
        _ => on_action.emit(Action::Submit(typing.text.clone())),
    }
    Typing::default()
}

/// The letter of a key pressed with Ctrl, independent of Caps Lock and the keyboard layout.
fn control_letter(event: &KeyboardEvent) -> Option<char> {
    if !event.ctrl_key() || event.alt_key() || event.meta_key() {
        return None;
    }
    letter(&event.key(), &event.code())
}

/// A Latin letter counts as it is; for other scripts, the position of the key counts.
fn letter(key: &str, code: &str) -> Option<char> {
    let mut letters = key.chars();
    match (letters.next(), letters.next()) {
        (Some(letter), None) if letter.is_ascii() => Some(letter.to_ascii_lowercase()),
        (Some(_), None) => {
            code.strip_prefix("Key")?.chars().next().map(|it| it.to_ascii_lowercase())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::letter;

    #[test]
    fn reads_control_keys_with_caps_lock_and_on_any_layout() {
        assert_eq!(letter("c", "KeyC"), Some('c'));
        assert_eq!(letter("C", "KeyC"), Some('c'), "Caps Lock");
        assert_eq!(letter("с", "KeyC"), Some('c'), "a Cyrillic letter");
        assert_eq!(letter("c", "KeyI"), Some('c'), "Dvorak");
        assert_eq!(letter("Control", "ControlLeft"), None);
        assert_eq!(letter("ArrowUp", "ArrowUp"), None);
    }
}
