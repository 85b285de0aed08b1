//! The boundary between this program and the page's scripts. `static/start/host.js` is the other
//! side, and `static/start/globals.d.ts` declares every function in this file.
//!
//! The program calls the imported functions. Scripts call the listeners of [`Program`].

use js_sys::{Function, Uint8Array};
use wasm_bindgen::prelude::{Closure, JsValue, wasm_bindgen};
use web_sys::Element;
use yew::Callback;

#[wasm_bindgen(js_namespace = raftLab)]
extern "C" {
    #[wasm_bindgen(js_name = connect)]
    fn connect(program: Program);
    #[wasm_bindgen(js_name = panic)]
    fn show_panic(message: &str);
    #[wasm_bindgen(js_name = loadDeferred)]
    fn load_deferred_now();

    /// Reports a session's text, and whether the reader has acted since the last report.
    /// `static/start/sessions.js` decides whether to save it.
    #[wasm_bindgen(js_name = keep)]
    pub(crate) fn report_session(id: &str, text: &str, has_acted: bool);
    /// The saved text of a session.
    #[wasm_bindgen(js_name = kept)]
    pub(crate) fn saved_session(id: &str) -> Option<String>;
    /// Reports the text of a session that was just restored from storage.
    #[wasm_bindgen(js_name = sessionRestored)]
    pub(crate) fn session_restored(id: &str, text: &str);
    /// Reports that the session came from a link.
    #[wasm_bindgen(js_name = sessionLinked)]
    pub(crate) fn session_linked(id: &str);
    /// Reports that the session has too many lines to be saved.
    #[wasm_bindgen(js_name = sessionTooLong)]
    pub(crate) fn session_too_long();
    /// Deletes a saved session.
    #[wasm_bindgen(js_name = forgetSession)]
    pub(crate) fn forget_session(id: &str);
    /// Moves a saved session that can't be opened to another name.
    #[wasm_bindgen(js_name = setSessionAside)]
    pub(crate) fn set_session_aside(id: &str);
    /// The session that was set aside last.
    #[wasm_bindgen(js_name = damagedSession)]
    pub(crate) fn damaged_session(id: &str) -> Option<String>;
    /// Saves a small value, such as the size of a panel.
    #[wasm_bindgen(js_name = saveValue)]
    pub(crate) fn save_value(name: &str, value: &str);
    /// Reads a small value.
    #[wasm_bindgen(js_name = savedValue)]
    pub(crate) fn saved_value(name: &str) -> Option<String>;

    /// Reports the reached goals, those that count as the reader's own, and the lines needed.
    #[wasm_bindgen(js_name = reportGoals)]
    pub(crate) fn report_goals(reached: Vec<String>, own: Vec<String>, lines: Option<usize>);
    /// Reports the goal whose own cluster is open, if any, and pairs of a written and a drawn word.
    #[wasm_bindgen(js_name = reportCase)]
    pub(crate) fn report_case(name: &str, swaps: Vec<String>);
    /// Reports the state of the chosen goal, the number of its ticks, and a near miss.
    #[wasm_bindgen(js_name = reportCoaching)]
    pub(crate) fn report_coaching(goal: &str, state: &str, done: usize, note: &str);
    /// Reports the run that reached a goal, and whether the page played its last line.
    #[wasm_bindgen(js_name = reportRun)]
    pub(crate) fn report_run(goal: &str, session: &str, lines: usize, was_played: bool);
    /// Moves the focus to the first goal in the text that isn't reached yet.
    #[wasm_bindgen(js_name = focusGoal)]
    pub(crate) fn focus_goal();
    /// The address of the home page's link to the reader's next lesson.
    #[wasm_bindgen(js_name = resumeAddress)]
    pub(crate) fn resume_address() -> String;
    /// The text of the home page's link to the reader's next lesson.
    #[wasm_bindgen(js_name = resumeLabel)]
    pub(crate) fn resume_label() -> String;

    /// The fragment of the link that opened the page.
    #[wasm_bindgen(js_name = linkFragment)]
    pub(crate) fn link_fragment() -> Option<String>;
    /// The text in the link that opened the page, if it could be unpacked.
    #[wasm_bindgen(js_name = linkText)]
    pub(crate) fn link_text() -> Option<String>;
    /// Copies a text to the clipboard.
    #[wasm_bindgen(js_name = copyText)]
    pub(crate) fn copy_text(text: &str, done: OnShared);
    /// Copies a link that opens `text` on the page `place`.
    #[wasm_bindgen(js_name = copyLink)]
    pub(crate) fn copy_link(text: &str, place: &str, done: OnShared);
    /// Copies the HTML of a frame that shows `text`.
    #[wasm_bindgen(js_name = copyFrame)]
    pub(crate) fn copy_frame(text: &str, done: OnShared);
    /// Opens `text` in the sandbox in a new window. `done` is called only if that fails.
    #[wasm_bindgen(js_name = openInLab)]
    pub(crate) fn open_in_lab(text: &str, done: OnShared);
    /// Saves a text as a file.
    #[wasm_bindgen(js_name = saveFile)]
    pub(crate) fn save_file(name: &str, text: &str);
    /// Opens a file dialog.
    #[wasm_bindgen(js_name = chooseFile)]
    pub(crate) fn choose_file(done: OnFileChosen);

    /// The options in the address of an embedded lab.
    #[wasm_bindgen(js_name = embedOptions)]
    pub(super) fn embed_options() -> JsValue;
    /// Tells the embedding page that the lab is running.
    #[wasm_bindgen(js_name = frameReady)]
    pub(crate) fn frame_ready();
    /// Tells the embedding page that the reader has finished its task.
    #[wasm_bindgen(js_name = frameGoalReached)]
    pub(crate) fn frame_goal_reached();
    /// Tells the embedding page why the lab can't start.
    #[wasm_bindgen(js_name = frameFailed)]
    pub(crate) fn frame_failed(message: &str);

    /// Loads the widgets' program, and creates the widget that the element names.
    #[wasm_bindgen(js_name = makeWidget)]
    pub(super) fn make_widget(section: &Element);
    /// Notifies the widgets that the answers to their questions have changed.
    #[wasm_bindgen(js_name = announceNews)]
    pub(crate) fn announce_news();
}

#[wasm_bindgen]
extern "C" {
    /// A function that gets an [`Outcome`]. It can be called once.
    pub(crate) type OnShared;
    /// A function that gets a chosen file. It can be called once.
    pub(crate) type OnFileChosen;
}

/// Loads the deferred part of the program before it returns. Only the stubs that the build adds
/// call this (`xtask/src/pages/split/`); the export tells the build where it is.
#[allow(unreachable_pub, reason = "called from the stubs")]
#[wasm_bindgen(js_name = loadDeferred)]
pub fn load_deferred() {
    load_deferred_now();
}

/// The outcome of copying or sharing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The text is in the clipboard.
    Copied,
    /// The page may not use the clipboard. The reader can copy this text by hand.
    Refused(String),
    /// The session is too long for a link, and was saved as a file instead.
    SavedAsFile,
    /// The link would have this many bytes, which is too long.
    TooLong(usize),
    /// The browser couldn't make the link, for this reason.
    Failed(String),
}

impl OnShared {
    /// Wraps a callback.
    pub(crate) fn new(done: Callback<Outcome>) -> OnShared {
        OnShared::from(once(done.reform(|(outcome, detail): (String, Option<String>)| {
            let detail = detail.unwrap_or_default();
            match outcome.as_str() {
                "copied" => Outcome::Copied,
                "refused" => Outcome::Refused(detail),
                "saved" => Outcome::SavedAsFile,
                "long" => Outcome::TooLong(detail.parse().unwrap_or(0)),
                _ => Outcome::Failed(detail),
            }
        })))
    }
}

impl OnFileChosen {
    /// Wraps a callback that gets the file's name, and its text unless it is too large.
    pub(crate) fn new(done: Callback<(String, Option<String>)>) -> OnFileChosen {
        OnFileChosen::from(once(done))
    }
}

fn once(done: Callback<(String, Option<String>)>) -> JsValue {
    Closure::once_into_js(move |first: JsValue, second: JsValue| {
        done.emit((first.as_string().unwrap_or_default(), second.as_string()));
    })
}

/// A request from a script of the page, or from the widgets' program.
pub(crate) enum Request {
    /// Play an example, a hint or a solution.
    Example(Example),
    /// The reader works on this goal now.
    ChooseGoal(String),
    /// Bring the panel with this name into sight, or else the text.
    ShowPanel(String),
    /// The reader has switched between the light and the dark theme.
    ThemeChanged,
    /// Save the session as a file.
    SaveAsFile,
    /// Another browser tab has saved this session.
    ChangedElsewhere,
    /// A widget or chart asks for data.
    Ask(Vec<u8>, Reply),
    /// A widget runs these lines.
    Act(String),
}

/// What a button or link in the text asks for.
pub(crate) enum Example {
    /// Reset the lab and play these lines.
    Run(String),
    /// Reset the lab, so that the reader can type these lines.
    Type(String),
    /// Play these lines from the current moment.
    PlayFromHere(String),
    /// Undo the last example.
    Undo,
    /// Open the cluster of this goal, unless it is already open.
    OpenCase(String),
    /// Start the cluster of this goal again.
    RestartCase(String),
    /// Return from the cluster of a goal to the lesson's.
    LeaveCase,
    /// Run these lines to their end at once.
    SetUp(String),
    /// Return to the moment at which this goal's checklist began.
    RestartGoal(String),
    /// Go back to the end of the set-up.
    ShowStart,
}

/// The function that gets the answer to a widget's question.
pub(crate) struct Reply(Function);

impl Reply {
    /// Sends a copy of the answer.
    pub(crate) fn send(self, answer: &[u8]) {
        // `host.js` handles the widget's errors.
        let _ = self.0.call1(&JsValue::NULL, &Uint8Array::from(answer));
    }
}

/// The listeners that scripts call. Each one sends a [`Request`].
#[allow(unreachable_pub, reason = "called from JavaScript")]
#[wasm_bindgen]
pub struct Program {
    requests: Callback<Request>,
}

#[allow(unreachable_pub, missing_docs, reason = "called from JavaScript; see `Request`")]
#[wasm_bindgen]
impl Program {
    #[wasm_bindgen(js_name = runExample)]
    pub fn run_example(&self, lines: String) {
        self.requests.emit(Request::Example(Example::Run(lines)));
    }

    #[wasm_bindgen(js_name = typeExample)]
    pub fn type_example(&self, lines: String) {
        self.requests.emit(Request::Example(Example::Type(lines)));
    }

    #[wasm_bindgen(js_name = playLines)]
    pub fn play_lines(&self, lines: String) {
        self.requests.emit(Request::Example(Example::PlayFromHere(lines)));
    }

    #[wasm_bindgen(js_name = undoExample)]
    pub fn undo_example(&self) {
        self.requests.emit(Request::Example(Example::Undo));
    }

    #[wasm_bindgen(js_name = openCase)]
    pub fn open_case(&self, goal: String) {
        self.requests.emit(Request::Example(Example::OpenCase(goal)));
    }

    #[wasm_bindgen(js_name = restartCase)]
    pub fn restart_case(&self, goal: String) {
        self.requests.emit(Request::Example(Example::RestartCase(goal)));
    }

    #[wasm_bindgen(js_name = leaveCase)]
    pub fn leave_case(&self) {
        self.requests.emit(Request::Example(Example::LeaveCase));
    }

    #[wasm_bindgen(js_name = setUp)]
    pub fn set_up(&self, lines: String) {
        self.requests.emit(Request::Example(Example::SetUp(lines)));
    }

    #[wasm_bindgen(js_name = restartGoal)]
    pub fn restart_goal(&self, goal: String) {
        self.requests.emit(Request::Example(Example::RestartGoal(goal)));
    }

    #[wasm_bindgen(js_name = showStart)]
    pub fn show_start(&self) {
        self.requests.emit(Request::Example(Example::ShowStart));
    }

    #[wasm_bindgen(js_name = chooseGoal)]
    pub fn choose_goal(&self, goal: String) {
        self.requests.emit(Request::ChooseGoal(goal));
    }

    #[wasm_bindgen(js_name = showPanel)]
    pub fn show_panel(&self, name: String) {
        self.requests.emit(Request::ShowPanel(name));
    }

    #[wasm_bindgen(js_name = themeChanged)]
    pub fn theme_changed(&self) {
        self.requests.emit(Request::ThemeChanged);
    }

    #[wasm_bindgen(js_name = saveAsFile)]
    pub fn save_as_file(&self) {
        self.requests.emit(Request::SaveAsFile);
    }

    #[wasm_bindgen(js_name = changedElsewhere)]
    pub fn changed_elsewhere(&self) {
        self.requests.emit(Request::ChangedElsewhere);
    }

    #[wasm_bindgen(js_name = ask)]
    pub fn ask(&self, question: Vec<u8>, reply: Function) {
        self.requests.emit(Request::Ask(question, Reply(reply)));
    }

    #[wasm_bindgen(js_name = act)]
    pub fn act(&self, lines: String) {
        self.requests.emit(Request::Act(lines));
    }
}

/// Registers the callback that gets all requests from scripts.
pub(crate) fn listen(requests: Callback<Request>) {
    connect(Program { requests });
}

/// Passes every panic to the page, which shows the message and the session's script.
pub(crate) fn report_panics() {
    // Set through Yew, which replaces any other hook when it mounts the page.
    yew::set_custom_panic_hook(Box::new(|info| show_panic(&info.to_string())));
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    /// The text from `start` to the next closing brace in the first column.
    fn block<'a>(text: &'a str, start: &str) -> &'a str {
        text.split_once(start).unwrap().1.split_once("\n}").unwrap().0
    }

    /// The JavaScript name and the number of arguments of each function in a block of this file.
    fn in_rust(start: &str) -> BTreeMap<&'static str, usize> {
        let block = block(include_str!("host.rs"), start);
        let function = |text: &'static str| {
            let (name, rest) = text.split_once(')').unwrap();
            let arguments = rest.split_once("fn ").unwrap().1.split_once(')').unwrap().0;
            (name, arguments.matches(": ").count())
        };
        let functions: BTreeMap<_, _> = block.split("js_name = ").skip(1).map(function).collect();
        assert_eq!(functions.len(), block.matches("fn ").count(), "each needs a js_name");
        functions
    }

    /// The name and the number of arguments of each method of an interface in `globals.d.ts`.
    fn declared(start: &str) -> BTreeMap<&'static str, usize> {
        let block = block(include_str!("../../static/start/globals.d.ts"), start);
        let method = |line: &'static str| {
            let (name, rest) = line.trim().split_once('(')?;
            let arguments = rest.rsplit_once("): ")?.0;
            Some((name, arguments.split(',').filter(|it| !it.is_empty()).count()))
        };
        block.lines().filter_map(method).collect()
    }

    #[test]
    fn every_import_is_declared_for_the_scripts() {
        let declared = declared("interface RaftLab {");
        for (name, arguments) in in_rust("extern \"C\" {") {
            assert_eq!(declared.get(name), Some(&arguments), "{name}");
        }
    }

    #[test]
    fn the_scripts_declare_exactly_the_listeners_of_the_program() {
        assert_eq!(in_rust("impl Program {"), declared("interface Program {"));
    }
}
