//! The root component. It owns the session and is the only one that changes it.

pub(crate) mod action;
pub(crate) mod autosave;
pub(crate) mod bridge;
mod examples;
mod goals;
mod layout;
mod own_cluster;
mod sharing;
mod sight;
mod stage_state;
mod view;
mod view_choice;
mod warnings;
mod win;

use catalogue::t;
use lab_core::clock::STORY;
use lab_core::link::Source;
use picture::StageAction;
use picture::geometry::Size;
use yew::prelude::*;

use self::action::Action;
use self::autosave::Autosave;
use self::bridge::Bridge;
use self::goals::Goals;
use self::layout::{PageLayout, TALL, WIDE};
use self::sight::{Part, Sight};
use self::stage_state::StageState;
use self::view_choice::ViewChoice;
use crate::page::notice::{Notice, NoticeKind};
use crate::page::share::Share;
use crate::page::{Handover, NoSession, Scene};
use crate::panels::{PanelOptions, Tab};
use crate::platform;
use crate::platform::frame::real_ms;
use crate::platform::host::{self, Example, Reply, Request};
use crate::platform::observe::Listener;
use crate::platform::{dom, share::unlink};
use crate::session_controller::{Redraw, SessionController};
use crate::stage::popup::MenuFocus;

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
    /// The window crossed the [`WIDE`] or [`TALL`] limit.
    RoomChanged,
    /// A part of the lab was scrolled into or out of view.
    InSight(Part, bool),
    /// The browser tab was shown or hidden.
    TabShown(bool),
    ThemeChanged,
    /// The page is about to be closed.
    Leaving,
    /// Another browser tab has saved this session.
    ChangedElsewhere,
    /// Bring a panel into sight, or else the text.
    ShowPanel(Option<Tab>),
    /// The reader pressed a button or link in the text.
    Example(Example),
    /// The reader works on this goal now.
    ChooseGoal(String),
    /// Show the next sentence of an embedded story.
    NextBeat,
    /// A widget or chart asks for data.
    Question(Vec<u8>, Reply),
}

impl From<Request> for Msg {
    fn from(request: Request) -> Msg {
        match request {
            Request::Example(example) => Msg::Example(example),
            Request::ChooseGoal(goal) => Msg::ChooseGoal(goal),
            Request::ShowPanel(name) => Msg::ShowPanel(Tab::from_id(&name)),
            Request::ThemeChanged => Msg::ThemeChanged,
            Request::SaveAsFile => Msg::Share(Share::Save),
            Request::ChangedElsewhere => Msg::ChangedElsewhere,
            Request::Ask(question, reply) => Msg::Question(question, reply),
            Request::Act(lines) => Msg::Action(Action::Run(lines)),
        }
    }
}

impl Msg {
    fn changes_session(&self) -> bool {
        match self {
            Msg::Action(action) => action.changes_session(),
            Msg::Share(Share::Chosen(..)) | Msg::Example(_) | Msg::NextBeat => true,
            _ => false,
        }
    }

    /// Whether the reader begins the next thing to try.
    fn starts_something(&self) -> bool {
        use Action::{PlaySolution, Reset, Run, Submit, Typing};
        matches!(
            self,
            Msg::Action(Run(_) | Submit(_) | Typing(true) | Reset | PlaySolution) | Msg::Example(_)
        )
    }
}

/// How much of the lab is rendered. Each part comes in a task of its own, so that a phone can scroll
/// in between.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Built {
    /// Nothing: the first picture is still there.
    Picture,
    /// The bars around the stage.
    Frame,
    /// The stage, too.
    Stage,
    /// The panels and the buttons outside the lab, too.
    All,
}

pub(crate) struct App {
    controller: Result<SessionController, NoSession>,
    /// The cluster that the reader left last: the lesson's, or that of a goal.
    parked: Option<SessionController>,
    built: Built,
    layout: PageLayout,
    stage: StageState,
    views: ViewChoice,
    sight: Sight,
    goals: Goals,
    autosave: Autosave,
    bridge: Bridge,
    notice: Option<Notice>,
    /// The sentence of an embedded story that is shown.
    beat: usize,
    /// The title of the next link.
    link_title: String,
    callbacks: Callbacks,
    _listeners: Vec<Listener>,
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

/// Subscribes to the events of the browser, and to the requests of the page's scripts.
fn listen(ctx: &Context<App>) -> Vec<Listener> {
    let link = ctx.link();
    host::listen(link.callback(|request: Request| Msg::from(request)));
    let (shown, leaving) = (link.callback(Msg::TabShown), link.callback(|()| Msg::Leaving));
    let room_changed = |query| {
        let changed = link.callback(|()| Msg::RoomChanged);
        Listener::media(query, move || changed.emit(()))
    };
    let theme_changed = link.callback(|()| Msg::ThemeChanged);
    let listeners = [
        Listener::tab_shown(move |is_shown| shown.emit(is_shown)),
        Listener::leaving(move || leaving.emit(())),
        room_changed(WIDE),
        room_changed(TALL),
        Listener::media("(prefers-color-scheme: dark)", move || theme_changed.emit(())),
    ];
    listeners.into_iter().flatten().collect()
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
                        autosave.report(scene.id(), &controller);
                    }
                    None => autosave::report_restored(scene.id(), &controller),
                }
                if controller.session().is_outdated() {
                    notice = notice.take().or_else(|| Some(Notice::outdated()));
                } else if matches!(scene, Scene::Lesson(_)) && controller.has_lines() {
                    notice = notice.take().or_else(|| Some(Notice::as_left()));
                }
            }
            controller
        });
        let link = ctx.link();
        let in_sight = link.callback(|(part, is_in_sight)| Msg::InSight(part, is_in_sight));
        let mut app = App {
            views: ViewChoice::new(scene, controller.as_ref().ok()),
            controller,
            parked: None,
            built: Built::Picture,
            layout: PageLayout::new(scene),
            stage: StageState::new(*stage_size, link.callback(Msg::Resized)),
            sight: Sight::new(link.callback(Msg::Frame), in_sight),
            goals: Goals::default(),
            autosave,
            bridge: Bridge::default(),
            notice,
            beat: 0,
            link_title: String::new(),
            callbacks: Callbacks::new(ctx),
            _listeners: listen(ctx),
        };
        if let Some(shared) = shared {
            if app.open_shared(scene, Source::Link, shared) {
                app.autosave.note_link(scene.id());
            } else if scene.embed_options().is_none() {
                unlink();
            }
        }
        if let Some(options) = scene.embed_options() {
            app.apply_options(options);
            match &app.controller {
                Ok(_) => host::frame_ready(),
                Err(NoSession::Invalid(error)) => host::frame_failed(error),
                Err(NoSession::Closed) => {}
            }
        }
        app.follow_choices();
        app
    }

    fn update(&mut self, ctx: &Context<App>, msg: Msg) -> bool {
        if msg.changes_session() {
            let closes = [NoticeKind::UntilReaderActs, NoticeKind::Caption];
            self.notice.take_if(|notice| closes.contains(&notice.kind));
            self.autosave.note_change();
        }
        if let Ok(controller) = &self.controller
            && (msg.starts_something() || controller.caption().is_some())
        {
            self.views.follow_goal(&ctx.props().scene, controller);
        }
        let mut renders = self.handle(ctx, msg);
        renders |= self.follow_choices();
        if let Ok(controller) = &mut self.controller {
            if let Some(loaded) = controller.take_loaded() {
                // An embedded lab has no room for a notice that everything is fine.
                let is_embedded = ctx.props().scene.embed_options().is_some();
                let notice = Notice::opened(&loaded, &controller.stage.diagnosis.to_string());
                self.notice = Some(notice).filter(|notice| notice.is_problem() || !is_embedded);
                renders = true;
            }
            self.goals.report_runs(controller);
            if controller.stage.violation.is_some() || controller.lines_needed().is_some() {
                self.notice.take_if(|notice| notice.kind == NoticeKind::UntilRunEnds);
            }
            if controller.wants_saving() {
                self.autosave.report(ctx.props().scene.id(), controller);
            }
        }
        self.run_frames();
        renders
    }

    fn view(&self, ctx: &Context<App>) -> Html {
        match &self.controller {
            Ok(_) if self.built == Built::Picture => ctx.props().picture.clone(),
            Ok(controller) => self.lab(ctx, controller),
            Err(reason) => {
                let text = match reason {
                    NoSession::Invalid(error) => t!("lab-setup-failed", error),
                    NoSession::Closed => t!("lab-reloading"),
                };
                html! { <p class="lab-wait" role="alert">{ text }</p> }
            }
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
        self.stage.watch_new_element();
        self.sight.watch_new_elements();
        if let Ok(controller) = &self.controller {
            self.stage.paint(controller);
            if let Some(lesson) = ctx.props().scene.lesson().filter(|_| self.built == Built::All) {
                self.goals.report_state(lesson, controller);
                self.goals.report_coaching(controller);
            }
            if self.bridge.has_news(controller) {
                host::announce_news();
            }
        }
        self.run_frames();
    }
}

impl App {
    /// Handles a message. Returns whether components must be rendered.
    fn handle(&mut self, ctx: &Context<App>, msg: Msg) -> bool {
        let Ok(controller) = &mut self.controller else { return false };
        match msg {
            Msg::Frame(elapsed_ms) => {
                if controller.mind_memory(platform::memory_bytes()) {
                    self.notice = Some(Notice::full());
                    return true;
                }
                let redraw = controller.frame(elapsed_ms, real_ms);
                if let Some(caption) = controller.take_caption() {
                    self.notice = Some(Notice::caption(caption));
                    return true;
                }
                if redraw == Redraw::Canvas {
                    self.stage.paint(controller);
                }
                return redraw == Redraw::Components;
            }
            Msg::Action(action) => self.perform(ctx, action),
            Msg::Stage(action) => self.stage.act(controller, action),
            Msg::CloseMenu(focus) => self.stage.close_menu(focus),
            Msg::Share(share) => self.share(ctx, share),
            Msg::ToggleStage => self.layout.folded = !self.layout.folded,
            Msg::Build => {
                self.built = match self.built {
                    Built::Picture => Built::Frame,
                    Built::Frame => Built::Stage,
                    Built::Stage | Built::All => Built::All,
                }
            }
            Msg::Resized(size) => return self.stage.resize(size),
            Msg::RoomChanged => self.layout.measure(&ctx.props().scene),
            Msg::InSight(part, is_in_sight) => self.sight.set(part, is_in_sight),
            Msg::TabShown(is_shown) => {
                self.sight.is_tab_shown = is_shown;
                if !is_shown {
                    self.autosave.report(ctx.props().scene.id(), controller);
                }
            }
            Msg::ThemeChanged => self.stage.painter.change_theme(),
            Msg::Leaving => {
                self.autosave.report(ctx.props().scene.id(), controller);
            }
            Msg::ChangedElsewhere => self.notice = Some(Notice::changed_elsewhere()),
            Msg::Example(example) => self.play_example(&ctx.props().scene, example),
            Msg::ChooseGoal(goal) => controller.current_goal = goal,
            Msg::ShowPanel(tab) => self.layout.show(tab),
            Msg::NextBeat => self.next_beat(&ctx.props().scene),
            Msg::Question(question, reply) => {
                reply.send(&self.bridge.answer(controller, &question));
                return false;
            }
        }
        true
    }

    fn perform(&mut self, ctx: &Context<App>, action: Action) {
        if action.needs_lesson_cluster() {
            self.leave_own_cluster(&ctx.props().scene);
        }
        let Ok(controller) = &mut self.controller else { return };
        if action.jumps_in_time() {
            self.stage.painter.forget();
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
                    controller.play_solution(&lesson.guided_solution(&lesson.solution));
                }
            }
            Action::PlayLineAgain => controller.play_line_again(),
            Action::ShowAll => {
                self.layout.shows_all = true;
                // The button that had the focus is gone.
                let tab = self.layout.shown_tab().unwrap_or(Tab::Tools);
                dom::soon(move || dom::focus(&tab.button_id()));
            }
            Action::ShowView(view) => self.views.choose(&ctx.props().scene, view),
            Action::OpenTab(tab) => self.layout.open = tab,
            Action::InspectNode(node) => {
                let options = PanelOptions { node, ..controller.panels.options };
                controller.set_panel_options(options);
                self.stage.menu = None;
                self.layout.open = Some(Tab::Node);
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
                self.stage.painter.forget();
                controller.run(lines);
            }
            None => controller.run(lines),
        }
    }

    /// Has the controller read the data of the open panel and of the view, and draws the view.
    /// Returns whether the picture has changed.
    fn follow_choices(&mut self) -> bool {
        let Ok(controller) = &mut self.controller else { return false };
        controller.open_panel(self.layout.shown_tab());
        controller.show_view(self.views.shown);
        self.stage.redraw(controller)
    }

    /// Starts or stops the frame loop. It waits until the whole lab is rendered.
    fn run_frames(&self) {
        self.sight.run_frames(self.controller.as_ref().ok().filter(|_| self.built == Built::All));
    }
}
