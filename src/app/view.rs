//! Rendering of the root component.

use catalogue::t;
use lab_core::explain::roster::Roster;
use lab_core::explain::subjects::View;
use yew::prelude::*;

use super::own_cluster::{cover, is_covered};
use super::sight::Part;
use super::stage_state::OpenMenu;
use super::warnings::warnings;
use super::{App, Built, Callbacks, Msg, win};
use crate::app::action::Action;
use crate::page::frame_text::{FrameStory, FrameTask};

use crate::page::{Lesson, Scene};
use crate::page::{embed, notice, share};
use crate::panels::splitter::{Split, Splitter};
use crate::panels::{Panels, Tab};
use crate::platform::{dom, host};
use crate::session_controller::SessionController;
use crate::stage::Stage;
use crate::stage::head::StageControls;
use crate::stage::popup::Popup;
use crate::tools::{self, Tools, ToolsState};
use crate::transport::{self, TimeControls, TimeState, Transport};
use picture::icon::{self, filled_icon, icon};
use picture::layout::Detail;
use picture::menu::menu;
use picture::story::{Story, StoryAction};
use picture::{status, story};

impl App {
    pub(super) fn lab(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        if matches!(ctx.props().scene, Scene::Home) {
            return self.poster(ctx, controller);
        }
        let lesson = ctx.props().scene.lesson().filter(|_| !self.layout.shows_all);
        let in_bar = time_controls(ctx.props().scene.lesson());
        let tools = ToolsState {
            has_history: self.layout.has_tool_bar || !self.layout.is_wide(),
            time: TimeControls { steps: !in_bar.steps, speed: !in_bar.speed },
            ..tools_state(controller)
        };
        let is_game = ctx.props().scene.lesson().is_some_and(|lesson| lesson.scored);
        let covered = is_covered(ctx.props().scene.lesson(), controller);
        html! {
            <>
                if covered {
                    { self.covered_card(controller) }
                } else {
                    { self.card(ctx, controller, &tools, in_bar) }
                }
                if self.layout.is_wide() {
                    <Splitter split={Split::Panels} />
                }
                <div ref={self.sight.node(Part::Dock)} class="lab-dock" data-game={is_game.then_some("")}>
                    // Here they take their room from the panels, and not from the picture.
                    if ctx.props().scene.embed_options().is_none() {
                        { self.banners(ctx, controller, covered) }
                    }
                    // Together with the panels: it would move when they come.
                    if ctx.props().scene.lesson().is_some() && self.built == Built::All {
                        // `static/book/goal-bar.js` fills it.
                        <div id="goal-dock"></div>
                    }
                    if self.built == Built::All {
                        <Panels
                            data={controller.panels.clone()}
                            room={self.layout.room}
                            tabs={self.layout.tabs()}
                            needed={lesson.and_then(|lesson| Tab::needed(&lesson.panels))}
                            has_key_form={lesson.is_none_or(|it| it.panels.is_empty() || it.uses_form())}
                            busy={controller.is_busy()}
                            reads_input={controller.reads_input()}
                            {tools}
                            {covered}
                            example={ctx.props().scene.lesson().is_none().then_some("etcdctl put name john")}
                            to_type={controller.line_to_type().map(str::to_owned)}
                            on_action={&self.callbacks.action}
                        />
                    }
                </div>
                { self.outside(ctx) }
            </>
        }
    }

    /// The home page: the stage, its story, and no tools.
    fn poster(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        let (stage, callbacks) = (&controller.stage, &self.callbacks);
        html! {
            <>
                <div ref={self.sight.node(Part::Card)} class="lab-card">
                    <div class="lab-head">
                        { self.caption(controller) }
                        <StageControls view={None::<View>} on_action={&callbacks.action} />
                    </div>
                    { self.stage(controller) }
                    { self.banners(ctx, controller, false) }
                    <Story
                        beat={story::beat(stage, controller.undo_line())}
                        playing={controller.is_running()}
                        lessons={(host::resume_address(), host::resume_label())}
                        on_action={callbacks.action.reform(|action| match action {
                            StoryAction::Play => Action::Play(true),
                            StoryAction::Run(line) => Action::Run(line),
                            StoryAction::Reset => Action::Reset,
                        })}
                    />
                    { self.transport(controller, TimeControls::default(), Html::default()) }
                </div>
                { self.outside(ctx) }
            </>
        }
    }

    /// The stage, with everything above and below it.
    fn card(
        &self,
        ctx: &Context<App>,
        controller: &SessionController,
        tools: &ToolsState,
        in_bar: TimeControls,
    ) -> Html {
        let callbacks = &self.callbacks;
        let history = if tools.has_history {
            Html::default()
        } else {
            tools::history(tools, &callbacks.action)
        };
        let fold_name =
            if self.layout.folded { t!("card-show-diagram") } else { t!("card-hide-diagram") };
        html! {
            <div
                ref={self.sight.node(Part::Card)}
                class="lab-card"
                data-folded={self.layout.folded.then_some("")}
            >
                if self.layout.has_tool_bar {
                    <Tools state={tools.clone()} on_action={&callbacks.action} />
                }
                <div class="lab-head">
                    { self.caption(controller) }
                    <StageControls view={self.views.shown} on_action={&callbacks.action} />
                    <button
                        type="button"
                        class="button fold"
                        data-kind="icon"
                        aria-expanded={(!self.layout.folded).to_string()}
                        aria-label={fold_name}
                        onclick={&callbacks.toggle_stage}
                    >
                        { icon(icon::FOLD) }
                    </button>
                </div>
                { self.frame_text(ctx, controller) }
                { self.stage(controller) }
                { self.transport(controller, in_bar, history) }
                // A frame may have no panels.
                if ctx.props().scene.embed_options().is_some() {
                    { self.banners(ctx, controller, false) }
                }
            </div>
        }
    }

    /// The line above the stage.
    fn caption(&self, controller: &SessionController) -> Html {
        match (controller.arrival_percent(), &self.stage.drawing) {
            (Some(percent), _) => status::coming_back(percent),
            (None, Some(drawing)) => status::diagnosis(&drawing.caption, &controller.announcement),
            (None, None) => Html::default(),
        }
    }

    /// Notices, warnings, and the line that is played. A `covered` picture gives nothing away.
    fn banners(&self, ctx: &Context<App>, controller: &SessionController, covered: bool) -> Html {
        let game =
            ctx.props().scene.lesson().filter(|lesson| lesson.scored && controller.case.is_some());
        let win = game.and_then(|game| win::banner(game, controller, &self.callbacks.action));
        let Callbacks { action, share, .. } = &self.callbacks;
        html! {
            <div class="banners">
                { notice::region(self.notice.as_ref(), share) }
                if !covered {
                    { win.unwrap_or_else(|| warnings(&controller.stage, action)) }
                    { controller.caption().map(|caption| transport::replay(caption, action)) }
                    { controller.timeline.other.map(|other| transport::other_timeline(other, action)) }
                }
                if self.stage.can_undo_cut(controller) {
                    <button
                        type="button"
                        class="button undo-cut"
                        onclick={action.reform(|_| Action::Undo)}
                    >
                        { icon(icon::UNDO) }
                        { t!("card-undo-cut") }
                    </button>
                }
            </div>
        }
    }

    /// The story or task of an embedded lab.
    fn frame_text(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        let Some(options) = ctx.props().scene.embed_options() else { return Html::default() };
        let task = options.task().zip(controller.goals.first());
        html! {
            <>
                if let Some(beat) = options.story.get(self.beat).filter(|beat| !beat.text.is_empty()) {
                    <FrameStory
                        text={beat.text.clone()}
                        place={(self.beat + 1, options.story.len())}
                        on_next={ctx.link().callback(|()| Msg::NextBeat)}
                    />
                }
                if let Some((text, goal)) = task {
                    <FrameTask text={text.to_owned()} goal={goal.clone()} />
                }
            </>
        }
    }

    /// The card without the stage, while the picture is covered.
    fn covered_card(&self, controller: &SessionController) -> Html {
        let running = controller.is_running();
        let play = if running { t!("cover-pause") } else { t!("cover-play") };
        html! {
            <div ref={self.sight.node(Part::Card)} class="lab-card">
                { cover() }
                <div class="transport" role="group" aria-label={t!("cover-time")}>
                    <button
                        type="button"
                        class="play"
                        aria-label={play.clone()}
                        title={play}
                        onclick={self.callbacks.action.reform(move |_| Action::Play(!running))}
                    >
                        { filled_icon(if running { icon::PAUSE } else { icon::PLAY }) }
                    </button>
                </div>
            </div>
        }
    }

    fn stage(&self, controller: &SessionController) -> Html {
        html! {
            <div class="stage-wrap">
                if let Some(drawing) = self.stage.drawing.as_ref().filter(|_| self.built >= Built::Stage) {
                    <Stage
                        view={&controller.stage}
                        {drawing}
                        selected={self.stage.selected_flight}
                        host={&self.stage.host}
                        canvas={&self.stage.canvas}
                        on_action={&self.callbacks.stage}
                    />
                }
                { self.popup(controller) }
            </div>
        }
    }

    /// The bar below the stage, with more buttons at its `end`.
    fn transport(&self, controller: &SessionController, controls: TimeControls, end: Html) -> Html {
        html! {
            <Transport
                time={time_state(controller)}
                timeline={controller.timeline.clone()}
                {controls}
                detail={self.stage.drawing.as_ref().map_or(Detail::Terms, |it| it.layout.detail)}
                on_action={&self.callbacks.action}
            >
                { end }
            </Transport>
        }
    }

    fn popup(&self, controller: &SessionController) -> Html {
        let menu = self.stage.menu.and_then(|OpenMenu { target, anchor }| {
            Some((menu(target, &controller.stage)?, anchor))
        });
        html! {
            if let Some((menu, anchor)) = menu {
                <Popup
                    {menu}
                    {anchor}
                    on_action={&self.callbacks.action}
                    on_close={&self.callbacks.close_menu}
                />
            }
        }
    }

    /// Elements outside the lab: the buttons for sharing, and for the lesson's solution.
    fn outside(&self, ctx: &Context<App>) -> Html {
        let Callbacks { action, share: on_share, .. } = &self.callbacks;
        if self.built < Built::All {
            return Html::default();
        }
        let lesson = ctx.props().scene.lesson();
        let solution = html! {
            if lesson.is_some_and(|lesson| lesson.has_whole_solution()) {
                <button
                    type="button"
                    class="link"
                    onclick={action.reform(|_| Action::PlaySolution)}
                >
                    { t!("lesson-play-all-solutions") }
                </button>
            }
        };
        html! {
            <>
                { portal(dom::by_id("share-host"), share::menu(on_share)) }
                { portal(dom::by_id("way-out"), embed::open_in_lab(on_share)) }
                { portal(dom::by_id("solution-host"), solution) }

            </>
        }
    }
}

/// Draws into an element outside the lab, if the page has it.
fn portal(host: Option<web_sys::Element>, html: Html) -> Html {
    host.map(|host| create_portal(html, host)).unwrap_or_default()
}

/// The controls for time that stand beside Play. The others are among the tools.
fn time_controls(lesson: Option<&Lesson>) -> TimeControls {
    // Single events can be seen only in the view of the cluster.
    let steps = lesson.is_none_or(|lesson| !lesson.simple && lesson.view == View::Cluster);
    TimeControls { steps, speed: lesson.is_none() }
}

fn tools_state(controller: &SessionController) -> ToolsState {
    let stage = &controller.stage;
    ToolsState {
        has_history: false,
        time: TimeControls::default(),
        stepping: stepping(controller),
        nodes: u8::try_from(stage.nodes.len()).unwrap_or(u8::MAX),
        roster: Roster::of(stage),
        any_cut: stage.links.iter().any(|link| link.cut || link.clogged),
        undoes_playback: controller.played_last(),
        undo_line: controller.undo_line().map(str::to_owned),
        redo_line: controller.redo_line().map(str::to_owned),
    }
}

fn stepping(controller: &SessionController) -> transport::Stepping {
    transport::Stepping {
        at_start: controller.stage.seq == 0,
        stopped: controller.stage.violation.is_some(),
        speed: controller.clock.speed,
        measured_speed: controller.clock.measured_speed(),
    }
}

fn time_state(controller: &SessionController) -> TimeState {
    let (stage, clock) = (&controller.stage, &controller.clock);
    TimeState {
        playing: controller.is_running(),
        hurries: controller.is_running() && clock.hurries(),
        stepping: stepping(controller),
        now_micros: clock.now as u64,
        seq: stage.seq,
        end: controller.end(),
    }
}
