//! Rendering of the root component.

use lab_core::explain::roster::Roster;
use yew::prelude::*;

use super::own_cluster::{cover, is_covered};
use super::warnings::warnings;
use super::{App, Built, Callbacks, Msg, OpenMenu};
use crate::app::action::Action;
use crate::page::frame_text::{FrameStory, FrameTask};
use crate::page::lesson::{CurrentGoal, Goals, portal};
use crate::page::{Lesson, Scene};
use crate::page::{embed, share};
use crate::panels::splitter::{Split, Splitter};
use crate::panels::{Panels, Tab};
use crate::platform::{dom, prose};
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
        let lesson = ctx.props().scene.lesson().filter(|_| !self.shows_all);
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
                if self.wide {
                    <Splitter split={Split::Panels} />
                }
                <div ref={&self.dock} class="lab-dock">
                    // Together with the panels: it would move when they come.
                    if let Some(lesson) = ctx.props().scene.lesson()
                        && self.built == Built::All
                        && !self.wide
                    {
                        { self.current_goal(lesson, controller) }
                    }
                    if self.built == Built::All {
                        <Panels
                            data={controller.panels.clone()}
                            wide={self.wide}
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
                covered={!self.wide && self.open.is_some()}
            />
        }
    }

    /// The home page: the stage, its story, and no tools.
    fn poster(&self, ctx: &Context<App>, controller: &SessionController) -> Html {
        let (stage, callbacks) = (&controller.stage, &self.callbacks);
        html! {
            <>
                <div ref={&self.card} class="lab-card">
                    <div class="lab-head">
                        { diagnosis(controller) }
                    </div>
                    { share::notice_region(self.notice.as_ref(), &callbacks.share) }
                    { warnings(stage, &callbacks.action) }
                    { self.stage(controller) }
                    <Story
                        beat={story::beat(stage, controller.undo_line())}
                        playing={controller.is_running()}
                        lessons={prose::link(".resume").unwrap_or_default()}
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
        let is_used = self.menu.is_some()
            || self.open.is_some()
            || (self.was_used && !controller.is_running())
            || controller.caption().is_some();
        let is_game = ctx.props().scene.lesson().is_some_and(|lesson| lesson.scored);
        let fold_name = if self.folded { "Show the diagram" } else { "Hide the diagram" };
        html! {
            <div
                ref={&self.card}
                class="lab-card"
                data-game={is_game.then_some("")}
                data-folded={self.folded.then_some("")}
                data-full={is_used.then_some("")}
            >
                if self.wide {
                    <Tools state={tools.clone()} on_action={&callbacks.action} />
                }
                <div class="lab-head">
                    { diagnosis(controller) }
                    <button
                        type="button"
                        class="button fold"
                        data-kind="icon"
                        aria-expanded={(!self.folded).to_string()}
                        aria-label={fold_name}
                        onclick={&callbacks.toggle_stage}
                    >
                        { icon(icon::FOLD) }
                    </button>
                </div>
                { share::notice_region(self.notice.as_ref(), &callbacks.share) }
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

    /// The place of the stage while the reader has to do without it.
    fn covered_card(&self, controller: &SessionController) -> Html {
        let running = controller.is_running();
        let play = if running { "Pause" } else { "Play" };
        html! {
            <div ref={&self.card} class="lab-card" data-full="">
                { share::notice_region(self.notice.as_ref(), &self.callbacks.share) }
                { cover() }
                <div class="transport" role="group" aria-label="Time">
                    <button
                        type="button"
                        class="play"
                        aria-label={play}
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
                        size={self.size}
                        selected={self.selected_flight}
                        host={&self.stage_host}
                        canvas={&self.canvas}
                        on_action={&self.callbacks.stage}
                    />
                }
                { self.popup(controller) }
                if self.drawn_cut.is_some() && self.drawn_cut.as_deref() == controller.undo_line() {
                    <button
                        type="button"
                        class="button undo-cut"
                        onclick={self.callbacks.action.reform(|_| Action::Undo)}
                    >
                        { icon(icon::UNDO) }
                        { "Undo the cut" }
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
        let menu = self.menu.and_then(|OpenMenu { target, anchor }| {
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

    /// Elements outside the lab: the buttons for sharing, and the state of the lesson's goals.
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
                    { "Play all solutions" }
                </button>
            }
        };
        html! {
            <>
                { portal(dom::by_id("share-host"), share::menu(on_share)) }
                { portal(dom::by_id("way-out"), embed::open_in_lab(on_share)) }
                { portal(dom::by_id("solution-host"), solution) }
                if let Some(lesson) = lesson.filter(|_| self.wide) {
                    { portal(dom::by_id("current-goal"), self.current_goal(lesson, controller)) }
                }
                if lesson.is_some() {
                    <Goals goals={controller.goals.clone()} lines={controller.lines_needed()} />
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
