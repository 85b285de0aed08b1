//! Saves the session in the browser, for a reload or the next visit.
//!
//! Only a session that the reader has changed is saved, and only if it differs from what was read
//! or last written. So an idle tab never overwrites the work done in another.

use lab_core::clock;

use crate::platform::share;
use crate::platform::storage::{self, SaveReason};
use crate::session_controller::SessionController;

/// Start of the last line of a saved session, which says how it was played. Links have it too.
const SHOWS: &str = "# shows ";

/// The state of the saved session, as far as this page knows.
#[derive(Debug, Default)]
pub(super) struct Autosave {
    /// The text that was read or last written. `None` until the reader changes a session that is
    /// new or came from a link.
    last: Option<String>,
    /// Whether the reader has changed the session since.
    changed: bool,
    /// Whether the address still contains the link to the session: until the reader changes
    /// something, a reload opens it again.
    linked: bool,
}

impl Autosave {
    /// For a session that was read from the browser's storage.
    pub(super) fn restored(controller: &SessionController) -> Autosave {
        Autosave { last: text(controller), ..Autosave::default() }
    }

    /// For a session that came from the link in the address.
    pub(super) fn linked() -> Autosave {
        Autosave { linked: true, ..Autosave::default() }
    }

    /// Notes that the reader changes the session.
    pub(super) fn note_change(&mut self) {
        self.changed = true;
        if std::mem::take(&mut self.linked) {
            share::unlink();
        }
    }

    /// Saves the session under the name `id`, if it is worth saving.
    pub(super) fn save(&mut self, id: &str, controller: &SessionController) {
        let Some(text) = text(controller) else {
            storage::tell_no_room();
            return;
        };
        if self.last.is_none() && !self.changed {
            storage::note_session(id, &text);
            return;
        }
        let reason = if self.changed { SaveReason::ReaderActed } else { SaveReason::TimePassed };
        self.changed = false;
        if self.last.as_ref() != Some(&text) {
            storage::save_session(id, &text, reason);
            self.last = Some(text);
        }
    }
}

/// What is saved, if there is room for it.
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
