//! Links, files and the options of an embedded lab.

use lab_core::clock;
use lab_core::link::{LinkError, Shared};
use lab_core::session::Session;
use yew::prelude::*;

use super::App;
use crate::page::Scene;
use crate::page::embed::EmbedOptions;
use crate::page::share::{Notice, Share};
use crate::panels::Tab;
use crate::platform;

impl App {
    pub(super) fn share(&mut self, ctx: &Context<App>, share: Share) {
        let Ok(controller) = &mut self.controller else { return };
        let page = ctx.props().scene.id();
        let view = || {
            let panel = self.open.map_or("none", Tab::id);
            let case =
                controller.case.as_ref().map_or_else(String::new, |id| format!(" case={id}"));
            format!("panel={panel} speed={}{case}", controller.clock.speed_name())
        };
        self.notice = match share {
            Share::Copy | Share::CopyFrame | Share::OpenInLab => {
                let on_share = &self.callbacks.share;
                let done = on_share.reform(|(outcome, detail)| Share::Copied(outcome, detail));
                let text = controller.share(page, &view()).with_title(&self.link_title).text;
                return match share {
                    Share::Copy => platform::share::copy_link(&text, page, done),
                    Share::CopyFrame => platform::share::copy_frame(&text, done),
                    _ => platform::share::leave(&text, done),
                };
            }
            Share::SetTitle(title) => return self.link_title = title,
            Share::Watch => {
                controller.watch_last_fault();
                self.painter.forget();
                None
            }
            Share::Continue => {
                controller.play(true);
                None
            }
            Share::Copied(outcome, detail) => {
                Some(Notice::copied(&outcome, detail, controller.stage.seq))
            }
            Share::Save => {
                let name = format!("raft-lab-{page}-{}.lab", controller.stage.seq);
                let shared = controller.share(page, &view()).with_title(&self.link_title);
                platform::share::save(&name, &shared.text);
                Some(Notice::good(format!("Saved as {name}.")))
            }
            Share::Choose => {
                let on_share = &self.callbacks.share;
                let chosen = on_share.reform(|(name, text)| Share::Chosen(name, text));
                return platform::share::open(chosen);
            }
            Share::Chosen(name, text) => {
                return self.open_file(
                    &ctx.props().scene,
                    &name,
                    text.ok_or(LinkError::FileTooLarge),
                );
            }
            Share::SaveDamaged => {
                let text = platform::storage::damaged_session(page).unwrap_or_default();
                platform::share::save(&format!("raft-lab-{page}-damaged.lab"), &text);
                None
            }
            Share::StartAgain => {
                controller.reset();
                self.painter.forget();
                None
            }
            Share::StartAfresh => {
                platform::storage::forget_session(page);
                // Nothing is saved when the page is left.
                self.controller = Err("it is being loaded again".to_owned());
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
                self.notice = Some(Notice::good(format!("Running the lines of {name}.")));
                controller.run(&text);
            }
            text => {
                self.open_shared(scene, "a file", text.and_then(Shared::parse_file));
            }
        }
    }

    /// Replaces the session with a shared one from `source`. Returns whether that worked.
    pub(super) fn open_shared(
        &mut self,
        scene: &Scene,
        source: &'static str,
        shared: Result<Shared, LinkError>,
    ) -> bool {
        if let Some(case) = shared.as_ref().ok().and_then(|shared| shared.shows("case")) {
            self.open_own_cluster(scene, case, false);
        }
        let Ok(controller) = &mut self.controller else { return false };
        let opened = shared.and_then(|shared| {
            let panel = shared.shows("panel").map(Tab::from_id);
            let speed = shared.shows("speed").and_then(clock::speed_named);
            controller.load(source, shared).map(|()| (panel, speed))
        });
        let is_opened = opened.is_ok();
        match opened {
            Ok((panel, speed)) => {
                self.open = panel.unwrap_or(self.open);
                controller.clock.speed = speed.unwrap_or(controller.clock.speed);
            }
            Err(error) => self.notice = Some(Notice::rejected(source, &error)),
        }
        self.painter.forget();
        is_opened
    }

    /// Applies the options of an embedded lab.
    pub(super) fn apply_options(&mut self, options: &EmbedOptions) {
        if let Some(panel) = &options.panel {
            self.open = Tab::from_id(panel);
        }
        if let (Ok(controller), Some(speed)) = (&mut self.controller, &options.speed) {
            controller.clock.speed = clock::speed_named(speed).unwrap_or(controller.clock.speed);
        }
    }
}
