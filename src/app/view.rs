//! Rendering of the root component.

use catalogue::t;
use lab_core::explain::roster::Roster;
use yew::prelude::*;

use super::own_cluster::{cover, is_covered};
use super::sight::Part;
use super::stage_state::OpenMenu;
use super::warnings::warnings;
use super::{App, Built, Callbacks, Msg};
use crate::app::action::Action;
use crate::page::frame_text::{FrameStory, FrameTask};
use crate::page::lesson::{CurrentGoal, portal};
use crate::page::{Lesson, Scene};
use crate::page::{embed, notice, share};
use crate::panels::splitter::{Split, Splitter};
use crate::panels::{Panels, Tab};
use crate::platform::{dom, host};
use crate::session_controller::SessionController;
use crate::stage::Stage;
use crate::stage::popup::Popup;
use crate::tools::{Tools, ToolsState};
use crate::transport::{TimeState, Transport};
use picture::icon::{self, filled_icon, icon};
use picture::menu::menu;
use picture::story::{Story, StoryAction};
use picture::{status, story};

impl App {
    pub(super) fn lab(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        if matches!(ctx.props().scene, Scene::Home) {
            return self.poster(ctx, controller);
        }
        let lesson = ctx.props().scene.lesson().filter(|_| !self.layout.shows_all);
        let simple = lesson.is_some_and(|lesson| lesson.simple);
        let tools = tools_state(controller, simple);
        let covered = is_covered(ctx.props().scene.lesson(), controller);
        html! {
            <>
                if covered {
                    { self.covered_card(controller) }
                } else {
                    { self.card(ctx, controller, &tools, simple) }
                }
                if self.layout.wide {
                    <Splitter split={Split::Panels} />
                }
                <div ref={self.sight.node(Part::Dock)} class="lab-dock">
                    // Together with the panels: it would move when they come.
                    if let Some(lesson) = ctx.props().scene.lesson()
                        && self.built == Built::All
                        && !self.layout.wide
                    {
                        { self.current_goal(lesson, controller) }
                    }
                    if self.built == Built::All {
                        <Panels
                            data={controller.panels.clone()}
                            wide={self.layout.wide}
                            needed={lesson.and_then(|lesson| Tab::needed(&lesson.panels))}
                            busy={controller.is_busy()}
                            reads_input={controller.reads_input()}
                            {tools}
                            {covered}
                            to_type={controller.line_to_type().map(str::to_owned)}
                            on_action={&self.callbacks.action}
                        />
                    }
                </div>
                { self.outside(ctx, controller) }
            </>
        }
    }

    fn current_goal(&self, lesson: &Lesson, controller: &SessionController) -> Html {
        html! {
            <CurrentGoal
                lesson={lesson.clone()}
                goals={controller.goals.clone()}
                case={controller.case.clone()}
                covered={!self.layout.wide && self.layout.open.is_some()}
            />
        }
    }

    /// The home page: the stage, its story, and no tools.
    fn poster(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        let (stage, callbacks) = (&controller.stage, &self.callbacks);
        html! {
            <>
                <div ref={self.sight.node(Part::Card)} class="lab-card">
                    <div class="lab-head">
                        { diagnosis(controller) }
                    </div>
                    { notice::region(self.notice.as_ref(), &callbacks.share) }
                    { warnings(stage, &callbacks.action) }
                    { self.stage(controller) }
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
                    { self.transport(controller, true) }
                </div>
                { self.outside(ctx, controller) }
            </>
        }
    }

    /// The stage, with everything above and below it.
    fn card(
        &self,
        ctx: &Context<App>,
        controller: &SessionController,
        tools: &ToolsState,
        simple: bool,
    ) -> Html {
        let (stage, callbacks) = (&controller.stage, &self.callbacks);
        // On a phone the card is small unless the reader uses it: the large one covers the title.
        let is_used = self.stage.menu.is_some()
            || self.layout.open.is_some()
            || (self.layout.was_used && !controller.is_running())
            || controller.caption().is_some();
        let is_game = ctx.props().scene.lesson().is_some_and(|lesson| lesson.scored);
        let fold_name =
            if self.layout.folded { t!("card-show-diagram") } else { t!("card-hide-diagram") };
        html! {
            <div
                ref={self.sight.node(Part::Card)}
                class="lab-card"
                data-game={is_game.then_some("")}
                data-folded={self.layout.folded.then_some("")}
                data-full={is_used.then_some("")}
            >
                if self.layout.wide {
                    <Tools state={tools.clone()} on_action={&callbacks.action} />
                }
                <div class="lab-head">
                    { diagnosis(controller) }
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
                { notice::region(self.notice.as_ref(), &callbacks.share) }
                { warnings(stage, &callbacks.action) }
                { self.frame_text(ctx, controller) }
                { self.stage(controller) }
                { self.transport(controller, simple) }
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
            <div ref={self.sight.node(Part::Card)} class="lab-card" data-full="">
                { notice::region(self.notice.as_ref(), &self.callbacks.share) }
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
                if self.built >= Built::Stage {
                    <Stage
                        view={&controller.stage}
                        size={self.stage.size}
                        selected={self.stage.selected_flight}
                        host={&self.stage.host}
                        canvas={&self.stage.canvas}
                        on_action={&self.callbacks.stage}
                    />
                }
                { self.popup(controller) }
                if self.stage.can_undo_cut(controller) {
                    <button
                        type="button"
                        class="button undo-cut"
                        onclick={self.callbacks.action.reform(|_| Action::Undo)}
                    >
                        { icon(icon::UNDO) }
                        { t!("card-undo-cut") }
                    </button>
                }
            </div>
        }
    }

    fn transport(&self, controller: &SessionController, simple: bool) -> Html {
        html! {
            <Transport
                time={time_state(controller)}
                timeline={controller.timeline.clone()}
                {simple}
                caption={controller.caption().cloned()}
                on_action={&self.callbacks.action}
            />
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

    /// Elements outside the lab: the buttons for sharing, and the lesson's current goal.
    fn outside(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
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
                if let Some(lesson) = lesson.filter(|_| self.layout.wide) {
                    { portal(dom::by_id("current-goal"), self.current_goal(lesson, controller)) }
                }
            </>
        }
    }
}

/// The line above the stage.
fn diagnosis(controller: &SessionController) -> Html {
    match controller.arrival_percent() {
        Some(percent) => status::coming_back(percent),
        None => status::diagnosis(&controller.stage, &controller.announcement),
    }
}

fn tools_state(controller: &SessionController, simple: bool) -> ToolsState {
    let stage = &controller.stage;
    ToolsState {
        simple,
        nodes: u8::try_from(stage.nodes.len()).unwrap_or(u8::MAX),
        roster: Roster::of(stage),
        any_cut: stage.links.iter().any(|link| link.cut || link.clogged),
        undoes_playback: controller.played_last(),
        undo_line: controller.undo_line().map(str::to_owned),
        redo_line: controller.redo_line().map(str::to_owned),
    }
}

fn time_state(controller: &SessionController) -> TimeState {
    let (stage, clock) = (&controller.stage, &controller.clock);
    TimeState {
        playing: controller.is_running(),
        hurries: controller.is_running() && clock.hurries(),
        stopped: stage.violation.is_some(),
        speed: clock.speed,
        measured_speed: clock.measured_speed(),
        now_micros: clock.now as u64,
        seq: stage.seq,
        end: controller.end(),
        other: controller.timeline.other,
    }
}
