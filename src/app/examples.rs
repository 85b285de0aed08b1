//! Plays lines for the reader: examples, hints, solutions and the story of an embedded lab.

use super::App;
use super::own_cluster::IfOpen;
use crate::page::Scene;
use crate::panels::Tab;
use crate::platform::dom;
use crate::platform::host::Example;

impl App {
    /// Handles a button or link in the text.
    pub(super) fn play_example(&mut self, scene: &Scene, example: Example) {
        if matches!(example, Example::Run(_) | Example::Type(_) | Example::LeaveCase) {
            self.leave_own_cluster(scene);
        }
        let Ok(controller) = &mut self.controller else { return };
        self.stage.painter.forget();
        match example {
            Example::Run(lines) => controller.play_example(&lines),
            Example::PlayFromHere(lines) => controller.play_from_here(&lines),
            Example::SetUp(lines) => controller.set_up(&lines),
            Example::RestartGoal(goal) => controller.restart_goal(&goal),
            Example::ShowStart => controller.seek(controller.session().setup_end()),
            Example::LeaveCase => {}
            Example::Undo => controller.undo_played(),
            Example::OpenCase(goal) => self.open_own_cluster(scene, &goal, IfOpen::Continue),
            Example::RestartCase(goal) => self.open_own_cluster(scene, &goal, IfOpen::Restart),
            Example::Type(lines) => {
                controller.start_example(&lines);
                self.layout.show(Some(Tab::Terminal));
                // The terminal must be rendered first.
                dom::soon(|| dom::focus("terminal-line"));
            }
        }
    }

    /// Shows the next sentence of an embedded story, or starts the story again after its last one.
    pub(super) fn next_beat(&mut self, scene: &Scene) {
        let Ok(controller) = &mut self.controller else { return };
        match scene.embed_options().and_then(|options| options.story.get(self.beat + 1)) {
            Some(next) => {
                self.beat += 1;
                controller.run(&next.lines);
            }
            None => {
                self.beat = 0;
                self.stage.painter.forget();
                controller.reset();
                controller.play(true);
            }
        }
    }
}
