//! The root component. It owns the session and is the only one that changes it.

pub(crate) mod action;
pub(crate) mod autosave;
pub(crate) mod bridge;
mod own_cluster;
mod sharing;
mod view;
mod warnings;
mod work;

use js_sys::Function;
use lab_core::clock::STORY;
use yew::prelude::*;

use self::autosave::Autosave;
use self::work::Work;
use crate::app::action::Action;
use crate::app::bridge::Bridge;
use crate::page::share::{Notice, Share};
use crate::page::{Handover, Scene};
use crate::panels::{PanelOptions, Tab};
use crate::platform;
use crate::platform::frame::{FrameLoop, real_ms};
use crate::platform::observe::{Listener, SightWatch, SizeWatch};
use crate::platform::{dom, share::unlink};
use crate::session_controller::{Redraw, SessionController};
use crate::stage::canvas::Painter;
use crate::stage::popup::{Anchor, MenuFocus};
use picture::geometry::{Layout, Size};
use picture::menu::Target;
use picture::{StageAction, cut, flight};

/// From this width on, the lab stands beside the text.
const WIDE: &str = "(min-width: 1100px)";
/// On such a screen a panel is open below the stage at first.
const ROOM_BELOW: &str = "(min-width: 700px) and (min-height: 800px)";
/// The size of the stage until it is measured, if the page has no first picture.
const INITIAL_SIZE: Size = Size { width: 840.0, height: 420.0 };

#[derive(Properties, Clone)]
pub(crate) struct AppProps {
    pub(crate) scene: Scene,
    pub(crate) opened: Handover,
    /// The first picture, which stays until the lab is there.
    pub(crate) picture: Html,
    pub(crate) stage_size: Option<Size>,
}

impl PartialEq for AppProps {
    /// The app is mounted once, with one session.
    fn eq(&self, other: &AppProps) -> bool {
        self.opened == other.opened
    }
}

pub(crate) enum Msg {
    /// Draw a frame, so many milliseconds after the last one.
    Frame(f64),
    Action(Action),
    Stage(StageAction),
    CloseMenu(MenuFocus),
    Share(Share),
    /// Show or hide the stage.
    ToggleStage,
    /// Render the next part of the lab.
    Build,
    /// The stage has a new size.
    Resized(Size),
    /// The window crossed the [`WIDE`] limit.
    WidthChanged,
    /// A part of the lab was scrolled into or out of view.
    InSight(Part, bool),
    /// The browser tab was shown or hidden.
    TabShown(bool),
    ThemeChanged,
    /// The page is about to be closed.
    Leaving,
    /// Another browser tab has saved this session.
    ChangedElsewhere,
    /// The reader pressed a button above an example: what to do, and the lines below it.
    Example(String),
    /// Show the next sentence of an embedded story.
    NextBeat,
    /// A widget or chart asks for data; the function gets the answer.
    Question(String, Function),
}

impl Msg {
    fn changes_session(&self) -> bool {
        match self {
            Msg::Action(action) => action.changes_session(),
            Msg::Share(Share::Chosen(..)) | Msg::Example(_) | Msg::NextBeat => true,
            _ => false,
        }
    }
}

/// How much of the lab is rendered. Each part comes in a task of its own, so that a phone can scroll
/// in between.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Built {
    /// Nothing: the first picture is still there.
    Picture,
    /// What stands around the stage.
    Frame,
    /// The stage, too.
    Stage,
    /// The panels and what stands outside the lab, too.
    All,
}

/// A part of the lab that can be on the screen without the other.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    /// The picture, with its bars.
    Card,
    /// The terminal and the other panels.
    Dock,
}

/// An open menu.
#[derive(Clone, Copy)]
struct OpenMenu {
    target: Target,
    anchor: Anchor,
}

pub(crate) struct App {
    /// The session, or the reason why there is none.
    controller: Result<SessionController, String>,
    painter: Painter,
    size: Size,
    built: Built,
    menu: Option<OpenMenu>,
    /// The line that the reader ran last by drawing across the stage.
    drawn_cut: Option<String>,
    /// The message selected by keyboard.
    selected_flight: Option<u64>,
    wide: bool,
    /// The panel that the reader chose. On a wide screen another one may be open instead.
    open: Option<Tab>,
    folded: bool,
    /// Whether panels and tools are shown that the lesson does not need.
    shows_all: bool,
    /// Whether the reader has used the lab since the page was opened.
    was_used: bool,
    notice: Option<Notice>,
    /// The sentence of an embedded story that is shown.
    beat: usize,
    /// The title of the next link.
    link_title: String,
    autosave: Autosave,
    work: Work,
    card_in_sight: bool,
    dock_in_sight: bool,
    tab_shown: bool,
    frames: FrameLoop,
    card: NodeRef,
    dock: NodeRef,
    stage_host: NodeRef,
    canvas: NodeRef,
    callbacks: Callbacks,
    watches: Watches,
    bridge: Bridge,
}

/// Callbacks for the components. They are created once, since a new one would render its component
/// again.
struct Callbacks {
    action: Callback<Action>,
    stage: Callback<StageAction>,
    close_menu: Callback<MenuFocus>,
    share: Callback<Share>,
    toggle_stage: Callback<MouseEvent>,
}

impl Callbacks {
    fn new(ctx: &Context<App>) -> Callbacks {
        let link = ctx.link();
        Callbacks {
            action: link.callback(Msg::Action),
            stage: link.callback(Msg::Stage),
            close_menu: link.callback(Msg::CloseMenu),
            share: link.callback(Msg::Share),
            toggle_stage: link.callback(|_| Msg::ToggleStage),
        }
    }
}

/// Listeners, which stop when they are dropped.
#[derive(Default)]
struct Watches {
    size: Option<SizeWatch>,
    card: Option<SightWatch>,
    dock: Option<SightWatch>,
    _listeners: Vec<Listener>,
}

impl Watches {
    fn new(ctx: &Context<App>) -> Watches {
        let link = ctx.link();
        let (shown, leaving) = (link.callback(Msg::TabShown), link.callback(|()| Msg::Leaving));
        let width_changed = link.callback(|()| Msg::WidthChanged);
        let theme_chosen = link.callback(|()| Msg::ThemeChanged);
        let system_theme_changed = theme_chosen.clone();
        let save = link.callback(|()| Msg::Share(Share::Save));
        let changed_elsewhere = link.callback(|()| Msg::ChangedElsewhere);
        let example = link.callback(Msg::Example);
        let listeners = [
            Listener::example(move |lines| example.emit(lines)),
            Listener::page("raft-lab:theme", move || theme_chosen.emit(())),
            Listener::page("raft-lab:save", move || save.emit(())),
            Listener::page("raft-lab:elsewhere", move || changed_elsewhere.emit(())),
            Listener::tab_shown(move |is_shown| shown.emit(is_shown)),
            Listener::leaving(move || leaving.emit(())),
            Listener::media(WIDE, move || width_changed.emit(())),
            Listener::media("(prefers-color-scheme: dark)", move || system_theme_changed.emit(())),
        ];
        let _listeners = listeners.into_iter().flatten().collect();
        Watches { _listeners, ..Watches::default() }
    }
}

impl Component for App {
    type Message = Msg;
    type Properties = AppProps;

    fn create(ctx: &Context<App>) -> App {
        let AppProps { scene, opened, stage_size, .. } = ctx.props();
        let (mut shared, mut notice, mut autosave) = (None, None, Autosave::default());
        let controller = opened.take().map(|opened| {
            shared = opened.link;
            notice = opened.notice;
            let playing = !opened.paused && !dom::prefers_reduced_motion();
            let mut controller = SessionController::new(opened.session, playing);
            controller.case = opened.case;
            if matches!(scene, Scene::Home | Scene::Lesson(_)) {
                controller.clock.speed = STORY;
                controller.hide_setup();
            }
            if let Some(playback) = opened.saved {
                if playback.works {
                    controller.release();
                }
                controller.clock.speed = playback.speed.unwrap_or(controller.clock.speed);
                // With a notice, the session was set aside, because a part of it cannot be read.
                match notice {
                    Some(_) => {
                        autosave.note_change();
                        autosave.save(scene.id(), &controller);
                    }
                    None => autosave = Autosave::restored(&controller),
                }
                if matches!(scene, Scene::Lesson(_)) && controller.has_lines() {
                    notice = notice.take().or_else(|| Some(Notice::as_left()));
                }
            }
            controller
        });
        let link = ctx.link().clone();
        let wide = dom::matches(WIDE);
        let mut app = App {
            controller,
            painter: Painter::default(),
            size: stage_size.unwrap_or(INITIAL_SIZE),
            built: Built::Picture,
            menu: None,
            drawn_cut: None,
            selected_flight: None,
            wide,
            open: initial_tab(scene, wide),
            folded: false,
            shows_all: false,
            was_used: false,
            notice,
            beat: 0,
            link_title: String::new(),
            autosave,
            work: Work::default(),
            card_in_sight: true,
            dock_in_sight: false,
            tab_shown: true,
            frames: FrameLoop::new(move |elapsed| link.send_message(Msg::Frame(elapsed))),
            card: NodeRef::default(),
            dock: NodeRef::default(),
            stage_host: NodeRef::default(),
            canvas: NodeRef::default(),
            callbacks: Callbacks::new(ctx),
            watches: Watches::new(ctx),
            bridge: Bridge::open(
                &ctx.link().callback(|(question, reply)| Msg::Question(question, reply)),
                &ctx.link().callback(|lines| Msg::Action(Action::Run(lines))),
            ),
        };
        if let Some(shared) = shared {
            if app.open_shared(scene, "a link", shared) {
                app.autosave = Autosave::linked();
            } else if scene.embed_options().is_none() {
                unlink();
            }
        }
        if let Some(options) = scene.embed_options() {
            app.apply_options(options);
            match &app.controller {
                Ok(_) => platform::boot::tell_host("ready", ""),
                Err(reason) => platform::boot::tell_host("error", reason),
            }
        }
        app.follow_tab();
        app
    }

    fn update(&mut self, ctx: &Context<App>, msg: Msg) -> bool {
        if msg.changes_session() {
            self.notice = self.notice.take().filter(|notice| !notice.is_passing());
            self.autosave.note_change();
        }
        let mut renders = self.handle(ctx, msg);
        self.follow_tab();
        if let Ok(controller) = &mut self.controller {
            if let Some(loaded) = controller.take_loaded() {
                // An embedded lab has no room for a notice that everything is fine.
                let is_embedded = ctx.props().scene.embed_options().is_some();
                let notice = Notice::opened(&loaded, &controller.stage.diagnosis.to_string());
                self.notice = Some(notice).filter(|notice| notice.is_bad || !is_embedded);
                renders = true;
            }
            self.work.save(controller);
            if controller.stage.violation.is_some() || controller.lines_needed().is_some() {
                self.notice.take_if(|notice| notice.text == own_cluster::PAUSED);
            }
            if controller.wants_saving() {
                self.autosave.save(ctx.props().scene.id(), controller);
            }
        }
        self.run_frames();
        renders
    }

    fn view(&self, ctx: &Context<App>) -> Html {
        match &self.controller {
            Ok(_) if self.built == Built::Picture => ctx.props().picture.clone(),
            Ok(controller) => self.lab(ctx, controller),
            Err(reason) => html! {
                <p class="lab-wait" role="alert">
                    { format!("The cluster could not be set up: {reason}") }
                </p>
            },
        }
    }

    fn rendered(&mut self, ctx: &Context<App>, first: bool) {
        let link = ctx.link();
        if first {
            for _ in [Built::Frame, Built::Stage, Built::All] {
                let link = link.clone();
                dom::soon(move || link.send_message(Msg::Build));
            }
        }
        // A picture that was covered comes back as new elements.
        if let Some(host) = self.stage_host.cast()
            && self.watches.size.as_ref().is_none_or(|watch| watch.element != host)
        {
            let resized = link.callback(Msg::Resized);
            self.watches.size = SizeWatch::new(&host, move |size| resized.emit(size));
        }
        for (part, node, watch) in [
            (Part::Card, &self.card, &mut self.watches.card),
            (Part::Dock, &self.dock, &mut self.watches.dock),
        ] {
            if let Some(element) = node.cast()
                && watch.as_ref().is_none_or(|watch| watch.element != element)
            {
                let link = link.clone();
                let tell = move |is_in_sight| link.send_message(Msg::InSight(part, is_in_sight));
                *watch = SightWatch::new(&element, tell);
            }
        }
        self.paint();
        if let Ok(controller) = &self.controller {
            self.bridge.announce(controller);
        }
        self.run_frames();
    }
}

/// The panel that is open at first.
fn initial_tab(scene: &Scene, wide: bool) -> Option<Tab> {
    match scene {
        Scene::Lesson(lesson) if wide => {
            let mut tabs = lesson.panels.iter().filter_map(|id| Tab::from_id(id));
            tabs.rfind(|tab| !matches!(tab, Tab::Terminal | Tab::Tools))
        }
        Scene::Sandbox if !wide && dom::matches(ROOM_BELOW) => Some(Tab::Terminal),
        Scene::Home | Scene::Sandbox | Scene::Lesson(_) | Scene::Embed(_) => None,
    }
}

impl App {
    /// Handles a message. Returns whether components must be rendered.
    fn handle(&mut self, ctx: &Context<App>, msg: Msg) -> bool {
        let Ok(controller) = &mut self.controller else { return false };
        self.was_used |=
            matches!(msg, Msg::Action(_) | Msg::Stage(_) | Msg::Example(_) | Msg::Share(_));
        match msg {
            Msg::Frame(elapsed_ms) => {
                if controller.mind_memory(platform::memory_bytes()) {
                    self.notice = Some(Notice::full());
                    return true;
                }
                let redraw = controller.frame(elapsed_ms, real_ms);
                if redraw == Redraw::Canvas {
                    self.paint();
                }
                return redraw == Redraw::Components;
            }
            Msg::Action(action) => self.perform(ctx, action),
            Msg::Stage(action) => self.act_on_stage(action),
            Msg::CloseMenu(MenuFocus::Return) => {
                if let Some(menu) = self.menu.take() {
                    dom::focus(&menu.target.element_id());
                }
            }
            Msg::CloseMenu(MenuFocus::Keep) => {
                self.menu = None;
                self.selected_flight = None;
            }
            Msg::Share(share) => self.share(ctx, share),
            Msg::ToggleStage => self.folded = !self.folded,
            Msg::Build => {
                self.built = match self.built {
                    Built::Picture => Built::Frame,
                    Built::Frame => Built::Stage,
                    Built::Stage | Built::All => Built::All,
                }
            }
            Msg::Resized(size) => return self.resize(size),
            Msg::WidthChanged => self.wide = dom::matches(WIDE),
            Msg::InSight(Part::Card, is_in_sight) => self.card_in_sight = is_in_sight,
            Msg::InSight(Part::Dock, is_in_sight) => self.dock_in_sight = is_in_sight,
            Msg::TabShown(is_shown) => {
                self.tab_shown = is_shown;
                if !is_shown {
                    self.autosave.save(ctx.props().scene.id(), controller);
                }
            }
            Msg::ThemeChanged => self.painter.change_theme(),
            Msg::Leaving => {
                self.autosave.save(ctx.props().scene.id(), controller);
            }
            Msg::ChangedElsewhere => self.notice = Some(Notice::changed_elsewhere()),
            Msg::Example(example) => {
                self.painter.forget();
                match example.split_once('\n') {
                    Some(("run", lines)) => controller.play_example(lines),
                    Some(("solve", lines)) => controller.play_from_here(lines),
                    Some(("undo", _)) => controller.undo_played(),
                    Some(("case", id)) => self.open_own_cluster(&ctx.props().scene, id, true),
                    Some(("begin", id)) => self.open_own_cluster(&ctx.props().scene, id, false),
                    Some((_, lines)) => {
                        controller.start_example(lines);
                        if !self.wide {
                            self.open = Some(Tab::Terminal);
                        }
                        // Once the terminal is there.
                        dom::soon(|| dom::focus("terminal-line"));
                    }
                    None => {}
                }
            }
            Msg::NextBeat => {
                let beats = ctx.props().scene.embed_options().map_or(&[][..], |it| &it.story);
                match beats.get(self.beat + 1) {
                    Some(next) => {
                        self.beat += 1;
                        controller.run(&next.lines);
                    }
                    None => {
                        self.beat = 0;
                        self.painter.forget();
                        controller.reset();
                        controller.play(true);
                    }
                }
            }
            Msg::Question(question, reply) => {
                self.bridge.answer(controller, &question, &reply);
                return false;
            }
        }
        true
    }

    fn perform(&mut self, ctx: &Context<App>, action: Action) {
        let Ok(controller) = &mut self.controller else { return };
        if action.jumps_in_time() {
            self.painter.forget();
        }
        match action {
            Action::Run(lines) => self.run(&lines),
            Action::Submit(text) => controller.submit(text),
            Action::Typing(is_typing) => controller.clock.is_typing = is_typing,
            Action::Interrupt => controller.interrupt(),
            Action::Complete(line, reply) => reply.emit(controller.complete(&line)),
            Action::Play(playing) => controller.play(playing),
            Action::SetSpeed(speed) => controller.clock.speed = speed,
            Action::StepForward => controller.step_forward(),
            Action::StepBack => controller.step_back(),
            Action::SkipForward => {
                if !controller.skip_forward() {
                    self.notice = Some(Notice::idle());
                }
            }
            Action::SkipBack => controller.skip_back(),
            Action::Seek(event) => controller.seek(event),
            Action::SwitchTimeline => controller.switch_timeline(),
            Action::Undo => controller.undo(),
            Action::Redo => controller.redo(),
            Action::Reset => controller.reset(),
            Action::PlaySolution => {
                if let Some(lesson) = ctx.props().scene.lesson() {
                    controller.play_solution(&lesson.solution);
                }
            }
            Action::PlayLineAgain => controller.play_line_again(),
            Action::ShowAll => {
                self.shows_all = true;
                // The button that had the focus is gone.
                let tab = Tab::open(self.open, self.wide).unwrap_or(Tab::Tools);
                dom::soon(move || dom::focus(&tab.button_id()));
            }
            Action::OpenTab(tab) => self.open = tab,
            Action::InspectNode(node) => {
                let options = PanelOptions { node, ..controller.panels.options };
                controller.set_panel_options(options);
                self.menu = None;
                self.open = Some(Tab::Node);
                dom::focus(&Tab::Node.button_id());
            }
            Action::SetPanelOptions(options) => controller.set_panel_options(options),
            Action::ExplainEvent(event) => controller.explain(event),
        }
    }

    /// Runs lines. Widgets put a line `reset` in front to start again.
    fn run(&mut self, lines: &str) {
        let Ok(controller) = &mut self.controller else { return };
        match lines.strip_prefix("reset\n") {
            Some(lines) => {
                controller.reset();
                self.painter.forget();
                controller.run(lines);
            }
            None => controller.run(lines),
        }
    }

    fn act_on_stage(&mut self, action: StageAction) {
        let Ok(controller) = &self.controller else { return };
        let (stage, now) = (&controller.stage, controller.clock.now);
        let layout = Layout::of(stage, self.size);
        let (target, at) = match action {
            StageAction::Cut(from, to) => {
                let Some(lines) = cut::lines(&layout, stage, from, to) else { return };
                self.run(&lines);
                let line = self.controller.as_ref().ok().and_then(SessionController::undo_line);
                self.drawn_cut = line.map(str::to_owned);
                return;
            }
            StageAction::OpenMenu(target @ Target::Node(id)) => (target, layout.node(id)),
            StageAction::OpenMenu(target @ Target::Link(a, b)) => {
                (target, layout.arc(a, b).at(0.5))
            }
            StageAction::OpenMenu(target @ Target::Flight(id)) => {
                let flight = stage.flights.iter().find(|flight| flight.id == id);
                let at = flight.and_then(|flight| flight::at(&layout, flight, now));
                (target, at.unwrap_or(layout.centre()))
            }
            StageAction::Click(at) => {
                self.selected_flight = flight::under(&layout, &stage.flights, now, at);
                match self.selected_flight {
                    Some(id) => (Target::Flight(id), at),
                    None => return self.menu = None,
                }
            }
            StageAction::MoveFocus(from, step) => {
                let kind =
                    if matches!(from, Target::Node(_)) { ".node-button" } else { ".link-button" };
                return dom::focus_along(kind, &from.element_id(), step);
            }
            StageAction::SelectFlight(step) => {
                self.selected_flight = flight::select(&stage.flights, self.selected_flight, step);
                return;
            }
        };
        let reach = if matches!(target, Target::Node(_)) { layout.radius * 1.4 } else { 12.0 };
        self.menu = Some(OpenMenu { target, anchor: Anchor { at, reach } });
    }

    fn resize(&mut self, size: Size) -> bool {
        let changed = self.size != size && size.width > 0.0 && size.height > 0.0;
        if changed {
            self.painter.forget();
            self.size = size;
        }
        changed
    }

    /// Tells the controller which panel is open, so that it reads the panel's data.
    fn follow_tab(&mut self) {
        if let Ok(controller) = &mut self.controller {
            controller.open_panel(Tab::open(self.open, self.wide));
        }
    }

    /// Runs the frame loop while time runs, and the reader sees a part of the lab or waits for it.
    fn run_frames(&self) {
        let in_sight = self.card_in_sight || self.dock_in_sight;
        let is_needed = |it: &SessionController| it.is_running() && (in_sight || it.is_awaited());
        let is_ready = self.built == Built::All && self.tab_shown;
        self.frames.run(is_ready && self.controller.as_ref().is_ok_and(is_needed));
    }

    fn paint(&mut self) {
        if let Ok(SessionController { stage, clock, .. }) = &self.controller {
            let layout = Layout::of(stage, self.size);
            self.painter.draw(&self.canvas, &layout, stage, clock.now, self.selected_flight);
        }
    }
}
