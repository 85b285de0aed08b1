//! Reports the session to `static/start/sessions.js`, which saves it for a reload or the next visit.

use lab_core::clock;

use crate::platform::{host, share};
use crate::session_controller::SessionController;

/// Start of the last line of a saved session, which says how it was played. Links have it too.
const SHOWS: &str = "# shows ";

/// What the reader has done to the session.
#[derive(Debug, Default)]
pub(super) struct Autosave {
    /// Whether the reader has changed the session since the last report.
    changed: bool,
    /// Whether the address still contains the link to the session: until the reader changes
    /// something, a reload opens it again.
    linked: bool,
}

impl Autosave {
    /// Notes that the session came from the link in the address.
    pub(super) fn note_link(&mut self, id: &str) {
        *self = Autosave { changed: false, linked: true };
        host::session_linked(id);
    }

    /// Notes that the reader changes the session.
    pub(super) fn note_change(&mut self) {
        self.changed = true;
        if std::mem::take(&mut self.linked) {
            share::unlink();
        }
    }

    /// Reports the session's text, and whether the reader has changed it.
    pub(super) fn report(&mut self, id: &str, controller: &SessionController) {
        match text(controller) {
            Some(text) => host::report_session(id, &text, std::mem::take(&mut self.changed)),
            None => host::session_too_long(),
        }
    }
}

/// Reports a session that was just restored from the browser's storage.
pub(super) fn report_restored(id: &str, controller: &SessionController) {
    if let Some(text) = text(controller) {
        host::session_restored(id, &text);
    }
}

/// The text to save, unless the session has too many lines.
fn text(controller: &SessionController) -> Option<String> {
    let script = controller.script()?;
    let running = match (controller.clock.playing, controller.is_running()) {
        (true, _) => "yes",
        (false, true) => "command",
        (false, false) => "no",
    };
    let speed = controller.clock.speed_name();
    let case = controller.case.as_ref().map_or_else(String::new, |id| format!(" case={id}"));
    Some(format!("{script}{SHOWS}running={running} speed={speed}{case}\n"))
}

/// How a saved session was played.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Playback {
    /// Whether time was running.
    pub(crate) running: bool,
    /// Whether time was running only as long as a command needed it.
    pub(crate) works: bool,
    /// The speed, as an index into [`clock::SPEEDS`], if it is known.
    pub(crate) speed: Option<usize>,
    /// The goal whose own cluster it is.
    pub(crate) case: Option<String>,
}

impl Playback {
    /// Parses it from the text of a saved session.
    pub(crate) fn parse(saved: &str) -> Playback {
        let line = saved.lines().next_back().and_then(|line| line.strip_prefix(SHOWS));
        let value = |name: &str| {
            let mut words = line?.split(' ').filter_map(|word| word.split_once('='));
            words.find_map(|(found, value)| (found == name).then_some(value))
        };
        Playback {
            running: value("running") == Some("yes"),
            works: value("running") == Some("command"),
            speed: value("speed").and_then(clock::speed_named),
            case: value("case").map(str::to_owned),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_how_a_session_was_played() {
        let playback = Playback::parse("nodes 5\n# at event 3\n# shows running=yes speed=1/5\n");
        assert!(playback.running);
        assert_eq!(playback.speed, clock::speed_named("1/5"));
        let case = Playback::parse("nodes 5\n# shows running=no speed=1/5 case=full\n").case;
        assert_eq!(case.as_deref(), Some("full"));
        assert_eq!(Playback::parse("nodes 5\n# at event 3\n"), Playback::default());
        assert_eq!(Playback::parse(""), Playback::default());
    }
}
