//! Links, files and the options of an embedded lab.

use catalogue::t;
use lab_core::clock;
use lab_core::explain::subjects::View;
use lab_core::link::{LinkError, Shared, Source};
use lab_core::session::Session;
use yew::prelude::*;

use super::App;
use super::own_cluster::IfOpen;
use crate::page::embed::EmbedOptions;
use crate::page::notice::Notice;
use crate::page::share::{Export, Share};
use crate::page::{NoSession, Scene};
use crate::panels::Tab;
use crate::platform;
use crate::platform::host::{self, OnFileChosen, OnShared};

impl App {
    #[inline(never)]
    pub(super) fn share(&mut self, ctx: &Context<App>, share: Share) {
        let Ok(controller) = &mut self.controller else { return };
        let page = ctx.props().scene.id();
        let view = || {
            let panel = self.layout.open.map_or("none", Tab::id);
            let case =
                controller.case.as_ref().map_or_else(String::new, |id| format!(" case={id}"));
            let view = match self.views.shown {
                view if view == View::Cluster && view == self.views.suggested => String::new(),
                view => format!(" view={}", view.id()),
            };
            format!("panel={panel} speed={}{case}{view}", controller.clock.speed_name())
        };
        self.notice = match share {
            Share::Export(export) => {
                let done = self.callbacks.share.reform(move |it| Share::Exported(export, it));
                let done = OnShared::new(done);
                let text = controller.share(page, &view()).with_title(&self.link_title).text;
                return match export {
                    Export::Link => host::copy_link(&text, page, done),
                    Export::Frame => host::copy_frame(&text, done),
                    Export::OpenInLab => host::open_in_lab(&text, done),
                };
            }
            Share::SetTitle(title) => return self.link_title = title,
            Share::Watch => {
                controller.watch_last_fault();
                self.stage.painter.forget();
                None
            }
            Share::Continue => {
                controller.play(true);
                None
            }
            Share::Exported(export, outcome) => {
                Some(Notice::exported(export, outcome, controller.stage.seq))
            }
            Share::Save => {
                let name = format!("raft-lab-{page}-{}.lab", controller.stage.seq);
                let shared = controller.share(page, &view()).with_title(&self.link_title);
                host::save_file(&name, &shared.text);
                Some(Notice::info(t!("notice-saved-as", name)))
            }
            Share::Choose => {
                let on_share = &self.callbacks.share;
                let chosen = on_share.reform(|(name, text)| Share::Chosen(name, text));
                return host::choose_file(OnFileChosen::new(chosen));
            }
            Share::Chosen(name, text) => {
                return self.open_file(
                    &ctx.props().scene,
                    &name,
                    text.ok_or(LinkError::FileTooLarge),
                );
            }
            Share::SaveDamaged => {
                let text = host::damaged_session(page).unwrap_or_default();
                host::save_file(&format!("raft-lab-{page}-damaged.lab"), &text);
                None
            }
            Share::StartAgain => {
                controller.reset();
                self.stage.painter.forget();
                None
            }
            Share::StartAfresh => {
                host::forget_session(page);
                // Nothing is saved when the page is left.
                self.controller = Err(NoSession::Closed);
                return platform::share::reload();
            }
            Share::Reload => return platform::share::reload(),
            Share::Dismiss => None,
        };
    }

    /// Opens a saved session from a file, or runs the lines of any other script.
    fn open_file(&mut self, scene: &Scene, name: &str, text: Result<String, LinkError>) {
        let Ok(controller) = &mut self.controller else { return };
        match text {
            Ok(text) if !Session::is_saved(&text) => {
                self.notice = Some(Notice::info(t!("notice-running-file", name)));
                controller.run(&text);
            }
            text => {
                self.open_shared(scene, Source::File, text.and_then(Shared::parse_file));
            }
        }
    }

    /// Replaces the session with a shared one from `source`. Returns whether that worked.
    pub(super) fn open_shared(
        &mut self,
        scene: &Scene,
        source: Source,
        shared: Result<Shared, LinkError>,
    ) -> bool {
        match shared.as_ref().map(|shared| shared.shows("case")) {
            Ok(Some(case)) => self.open_own_cluster(scene, case, IfOpen::Continue),
            Ok(None) => self.leave_own_cluster(scene),
            Err(_) => {}
        }
        let Ok(controller) = &mut self.controller else { return false };
        let opened = shared.and_then(|shared| {
            let panel = shared.shows("panel").map(Tab::from_id);
            let speed = shared.shows("speed").and_then(clock::speed_named);
            let view = shared.shows("view").and_then(View::named);
            controller.load(source, shared).map(|()| (panel, speed, view))
        });
        let is_opened = opened.is_ok();
        match opened {
            Ok((panel, speed, view)) => {
                self.views.shown = view.unwrap_or(self.views.suggested);
                self.layout.open = panel.unwrap_or(self.layout.open);
                controller.clock.speed = speed.unwrap_or(controller.clock.speed);
            }
            Err(error) => self.notice = Some(Notice::rejected(source, &error)),
        }
        self.stage.painter.forget();
        is_opened
    }

    /// Applies the options of an embedded lab.
    pub(super) fn apply_options(&mut self, options: &EmbedOptions) {
        if let Some(panel) = &options.panel {
            self.layout.open = Tab::from_id(panel);
        }
        if let Some(view) = options.view {
            self.views.shown = view;
        }
        if let (Ok(controller), Some(speed)) = (&mut self.controller, &options.speed) {
            controller.clock.speed = clock::speed_named(speed).unwrap_or(controller.clock.speed);
        }
    }
}
