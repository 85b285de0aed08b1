//! The terminal: every line given to the session, by keyboard or click, with its output.

use std::rc::Rc;
use std::sync::Arc;

use catalogue::{Arg, t};
use lab_core::explain::view::{Piece, PieceKind, TerminalEntry};
use yew::prelude::*;

use super::prompt::{Prompt, sign};
use super::sideways;
use super::table::text_cells;
use super::typing::history;
use crate::app::action::Action;
use crate::platform::observe::SizeWatch;
use crate::platform::{dom, prose, share};

/// Maximum number of entries shown. Older ones are in the saved script.
const ENTRIES_MAX: usize = 200;
/// With more waiting lines than this, all entries are new in each frame, so fewer are shown.
const FLOOD: usize = 1_000;
const FLOOD_ENTRIES_MAX: usize = 40;
/// Maximum number of waiting lines shown, so that the running command stays in sight above them.
const WAITING_MAX: usize = 3;

#[derive(Properties, PartialEq)]
pub(super) struct TerminalProps {
    pub(super) entries: Rc<Vec<Arc<TerminalEntry>>>,
    /// Number of entries before these.
    pub(super) earlier: usize,
    /// The first lines that wait for the running command.
    pub(super) waiting: Rc<Vec<String>>,
    pub(super) waiting_count: usize,
    /// The machine that the prompt is on.
    pub(super) machine: Option<u8>,
    /// Whether a broken property has stopped the run.
    pub(super) stopped: bool,
    /// Whether a command is running.
    pub(super) busy: bool,
    /// Whether that command reads what is typed.
    pub(super) reads_input: bool,
    /// The next line of the example that the reader is typing.
    pub(super) to_type: Option<String>,
    /// A command to suggest.
    pub(super) example: Option<&'static str>,
    /// Whether the terminal fills the lab.
    pub(super) is_large: bool,
    pub(super) on_enlarge: Callback<bool>,
    pub(super) on_action: Callback<Action>,
}

/// Number of old entries to leave out. `first` keeps the ID of the oldest one that a flood has left:
/// those before it don't come back, or screen readers would read them out.
fn hidden_count(entries: &[&TerminalEntry], waiting: usize, first: &mut u64) -> usize {
    let oldest = entries.get(entries.len().saturating_sub(FLOOD_ENTRIES_MAX)).map_or(0, |it| it.id);
    *first = if waiting > FLOOD { oldest } else { oldest.min(*first) };
    entries.partition_point(|it| it.id < *first).max(entries.len().saturating_sub(ENTRIES_MAX))
}

/// Keeps the end of the screen in sight when its content or size changes, until the reader scrolls
/// up. Returns the screen's listener for scrolling.
#[hook]
fn use_following<T: PartialEq + 'static>(screen: NodeRef, content: T) -> Callback<Event> {
    let follows = use_mut_ref(|| true);
    let last_top = use_mut_ref(|| 0);
    let follow = {
        let (screen, follows) = (screen.clone(), follows.clone());
        move || {
            // Text that is being selected must not move.
            if *follows.borrow() && !dom::has_selection() {
                dom::scroll_to_end(&screen);
            }
        }
    };
    let on_resize = follow.clone();
    use_effect_with(content, move |_| follow());
    use_effect_with(screen.clone(), move |screen| {
        let watch = screen.cast().and_then(|screen| SizeWatch::new(&screen, move |_| on_resize()));
        move || drop(watch)
    });
    Callback::from(move |_| {
        let top = dom::scroll_top(&screen);
        let went_up = top < last_top.replace(top);
        follows.replace_with(|follows| dom::at_end(&screen) || (*follows && !went_up));
    })
}

#[component]
pub(super) fn Terminal(props: &TerminalProps) -> Html {
    let TerminalProps { entries, waiting, busy, reads_input, to_type, on_action, .. } = props;
    // The last entry that was cleared from the screen.
    let cleared = use_state(|| None::<u64>);
    let first_shown = use_mut_ref(|| 0);
    let screen = use_node_ref();
    // Whether wide tables are turned sideways.
    let is_turned = use_state(|| false);
    let on_turn = {
        let (is_turned, on_enlarge) = (is_turned.clone(), props.on_enlarge.clone());
        Callback::from(move |_: MouseEvent| {
            // A turned table is high.
            on_enlarge.emit(!*is_turned);
            is_turned.set(!*is_turned);
        })
    };
    let onscroll = use_following(screen.clone(), (entries.clone(), waiting.clone(), *is_turned));
    let on_clear = {
        let (cleared, last) = (cleared.clone(), entries.last().map(|entry| entry.id));
        move |()| cleared.set(last)
    };
    let on_copy = {
        let (entries, cleared) = (entries.clone(), *cleared);
        move |on_copied: Callback<bool>| {
            let text: String = entries_after(&entries, cleared).map(transcript).collect();
            share::copy(&text, on_copied);
        }
    };
    let shown: Vec<&TerminalEntry> = entries_after(entries, *cleared).collect();
    let hidden = hidden_count(&shown, props.waiting_count, &mut first_shown.borrow_mut());
    let earlier = Arg::Count((props.earlier + hidden) as u64);
    html! {
        <div class="terminal">
            <div
                ref={screen}
                class="terminal-screen"
                role="group"
                aria-label={t!("terminal-screen-label")}
                tabindex="0"
                {onscroll}
            >
                if hidden > 0 {
                    <p class="remark">{ t!("terminal-earlier-lines", count = earlier) }</p>
                }
                if shown.is_empty() {
                    <p class="remark">
                        { match props.example {
                            Some(command) => t!("terminal-empty", command),
                            None => t!("terminal-empty-lesson"),
                        } }
                    </p>
                }
                // Nothing but keyed entries: then a new one is added, and the others are not read out
                // again.
                <div role="log" aria-label={t!("terminal-output-label")}>
                for entry in shown.iter().copied().skip(hidden) {
                    <div key={entry.id} class="entry">
                        <div class="typed">
                            <span class="prompt">{ sign(client(entry), entry.machine) }</span>
                            { line(entry) }
                        </div>
                        { for entry.pieces(entries.iter()).map(|piece| output(piece, *is_turned, &on_turn)) }
                        // The prompt shows this for the default client's command.
                        if entry.exit.is_none() && !client(entry).is_empty() && !*reads_input {
                            <p class="remark">{ t!("terminal-waiting-for-answer") }</p>
                        }
                    </div>
                }
                </div>
                for text in waiting.iter().take(WAITING_MAX) {
                    <div class="typed waiting">
                        <span class="prompt">{ "… " }</span>
                        { text }
                        <small>
                            { " " }
                            if props.stopped {
                                { t!("terminal-line-stopped") }
                            } else {
                                { t!("terminal-line-waits") }
                            }
                        </small>
                    </div>
                }
                if let Some(more @ 1..) = props.waiting_count.checked_sub(WAITING_MAX) {
                    <p class="remark">
                        { t!("terminal-more-lines", count = Arg::Count(more as u64)) }
                    </p>
                }
            </div>
            if dom::by_id("current-goal").is_some() {
                <button type="button" class="hop" onclick={|_| prose::focus_goal()}>
                    { t!("terminal-back-to-goal") }
                </button>
            }
            if let Some(line) = to_type {
                <p class="to-type">{ t!("terminal-type-label") }{ " " }<code>{ line }</code></p>
            }
            <Prompt
                history={Rc::new(history(entries))}
                machine={props.machine}
                busy={*busy}
                reads_input={*reads_input}
                to_type={to_type.clone().or_else(|| props.example.map(str::to_owned))}
                {on_action}
                is_large={props.is_large}
                on_enlarge={&props.on_enlarge}
                {on_clear}
                {on_copy}
            />
        </div>
    }
}

/// The entries that were not cleared from the screen.
fn entries_after(
    entries: &[Arc<TerminalEntry>],
    cleared: Option<u64>,
) -> impl Iterator<Item = &TerminalEntry> {
    let entries = entries.iter().map(|entry| &**entry);
    entries.filter(move |entry| cleared.is_none_or(|last| entry.id > last))
}

/// A command and its output as plain text.
fn transcript(entry: &TerminalEntry) -> String {
    let mut text = format!("{}{}\n", sign(client(entry), entry.machine), line(entry));
    for output in [&entry.stdout, &entry.stderr, &entry.jobs] {
        text.push_str(output.trim_end_matches('\n'));
        text.push_str(if output.is_empty() { "" } else { "\n" });
    }
    text
}

/// The client's name before its prompt. The default client has none.
fn client(entry: &TerminalEntry) -> &str {
    if entry.client == "a" { "" } else { entry.client.as_str() }
}

/// The line without the event number that it has in a saved session.
fn line(entry: &TerminalEntry) -> &str {
    let stamp = format!("@{} ", entry.seq);
    entry.source.strip_prefix(&stamp).unwrap_or(&entry.source)
}

fn output(piece: Piece<'_>, is_turned: bool, on_turn: &Callback<MouseEvent>) -> Html {
    if !sideways::is_wide(&piece.text) {
        return printed(piece);
    }
    html! {
        <>
            { if is_turned { turned(&piece.text) } else { printed(piece) } }
            <button type="button" class="terminal-turn" onclick={on_turn}>
                { if is_turned { t!("terminal-as-printed") } else { t!("terminal-sideways") } }
            </button>
        </>
    }
}

/// A table with a row for each of its columns.
fn turned(text: &str) -> Html {
    let (columns, rest) = sideways::columns(text);
    html! {
        <div class="out">
            <table class="sideways">
                for (heading, cells) in columns.iter().filter_map(|column| column.split_first()) {
                    <tr><th scope="row">{ heading }</th>{ text_cells(cells.iter().cloned()) }</tr>
                }
            </table>
            { rest.trim_end() }
        </div>
    }
}

fn printed(piece: Piece<'_>) -> Html {
    let class = match piece.kind {
        // The lines of a table are not wrapped.
        _ if sideways::is_table(&piece.text) => "out table",
        PieceKind::Output | PieceKind::Job => "out",
        PieceKind::Error => "err",
        PieceKind::Exit => "exit",
        PieceKind::Remark => "remark",
    };
    if piece.text.is_empty() {
        return Html::default();
    }
    let client = piece.client.map(str::to_owned);
    let label = piece.client.map(|client| t!("terminal-client", client));
    html! { <div class={class} data-client={client} data-label={label}>{ piece.text.trim_end_matches('\n') }</div> }
}
