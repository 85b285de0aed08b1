//! The goals that a session has reached. Time travel, undo and reset don't take them back.

use super::Proof;
use sim::VecMap;

/// Goal IDs, each with the event that first reached it.
type Events = VecMap<String, u64>;

/// Whose lines reached a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ReachedBy {
    /// The reader's.
    Reader,
    /// Those of a link or file. The goal is shown only with that session.
    Link,
}

/// The goals that a session has reached.
#[derive(Clone, Debug, Default)]
pub(super) struct Reached {
    own: Events,
    borrowed: Events,
    /// The reader's latest run that reached each goal.
    pub(super) proofs: VecMap<String, Proof>,
}

impl Reached {
    /// Notes a goal, unless it was reached before.
    pub(super) fn note(&mut self, id: String, event: u64, by: ReachedBy) {
        let goals = match by {
            ReachedBy::Reader => &mut self.own,
            ReachedBy::Link => &mut self.borrowed,
        };
        goals.get_or_insert_with(id, || event);
    }

    /// The reader's goals.
    pub(super) fn own(&self) -> &Events {
        &self.own
    }

    /// The goals that came with a link or file, if the timeline is still that one.
    pub(super) fn borrowed(&self, timeline: ReachedBy) -> Option<&Events> {
        (timeline == ReachedBy::Link).then_some(&self.borrowed)
    }

    /// The goals to save with a timeline, the reader's first.
    pub(super) fn to_save(&self, timeline: ReachedBy) -> impl Iterator<Item = (String, u64)> {
        let borrowed = self.borrowed(timeline).into_iter().flat_map(Events::iter);
        let borrowed = borrowed.filter(|(id, _)| !self.own.contains_key(*id));
        self.own.iter().chain(borrowed).map(|(id, event)| (id.clone(), *event))
    }

    /// Takes the goals of a saved session.
    pub(super) fn restore(&mut self, saved: Vec<(String, u64)>, by: ReachedBy) {
        match by {
            ReachedBy::Reader => self.own.extend(saved),
            ReachedBy::Link => self.borrowed.extend(saved),
        }
    }

    /// Forgets the reader's goals and their runs.
    pub(super) fn forget_own(&mut self) {
        self.own = Events::new();
        self.proofs = VecMap::new();
    }

    /// Marks all goals as those of a link or file.
    pub(super) fn lend(&mut self) {
        for (id, event) in std::mem::take(&mut self.own) {
            self.note(id, event, ReachedBy::Link);
        }
    }

    /// Adds the reader's goals of the session that this one replaces.
    pub(super) fn inherit(&mut self, earlier: Reached) {
        for (id, event) in earlier.own {
            self.note(id, event, ReachedBy::Reader);
        }
    }
}
