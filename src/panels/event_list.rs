//! Filter and paging of the Events panel. It needs no browser.

use std::sync::Arc;

use catalogue::t;
use lab_core::explain::view::{FeedItem, Mark};

use crate::session_controller::feed::Feed;

/// Past events listed at first, and added by each click on "Earlier".
const PAGE: usize = 150;
/// Maximum number of future events listed.
const FUTURE_MAX: usize = 40;

/// A filter for events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    All,
    Elections,
    Faults,
    Clients,
    Commits,
    Members,
    Violations,
}

impl Kind {
    /// All filters, with their names.
    pub(crate) fn choices() -> [(Kind, String); 7] {
        [
            (Kind::All, t!("events-filter-all")),
            (Kind::Elections, t!("events-filter-elections")),
            (Kind::Faults, t!("events-filter-faults")),
            (Kind::Clients, t!("events-filter-clients")),
            (Kind::Commits, t!("events-filter-commits")),
            (Kind::Members, t!("events-filter-members")),
            (Kind::Violations, t!("events-filter-violations")),
        ]
    }

    fn includes(self, mark: Mark) -> bool {
        let of = match mark {
            Mark::Election | Mark::Leader | Mark::StepDown => Kind::Elections,
            Mark::Fault => Kind::Faults,
            Mark::Client => Kind::Clients,
            Mark::Commit => Kind::Commits,
            Mark::Members => Kind::Members,
            Mark::Violation => Kind::Violations,
        };
        self == Kind::All || self == of
    }
}

/// An event with its position in the feed.
pub(crate) type Listed = (usize, Arc<FeedItem>);

/// The events listed, nearest to the current one first, and the number of others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Window {
    pub(crate) past: Vec<Listed>,
    pub(crate) future: Vec<Listed>,
    pub(crate) earlier: usize,
    pub(crate) later: usize,
}

/// The events of a kind around event `seq`, with `pages` pages of earlier ones.
pub(crate) fn window(feed: &Feed, kind: Kind, seq: u64, pages: usize) -> Window {
    let now = feed.until(seq);
    let mut before = (0..now).rev().zip(feed.iter().rev().skip(feed.len() - now));
    let (past, earlier) = nearest(&mut before, kind, PAGE * pages);
    let (future, later) = nearest(&mut (now..feed.len()).zip(feed.since(now)), kind, FUTURE_MAX);
    Window { past, future, earlier, later }
}

/// The first `max` events of a kind, and the number of further ones.
fn nearest<'a>(
    items: &mut impl ExactSizeIterator<Item = (usize, &'a Arc<FeedItem>)>,
    kind: Kind,
    max: usize,
) -> (Vec<Listed>, usize) {
    let mut listed = Vec::new();
    while listed.len() < max
        && let Some((place, item)) = items.find(|(_, item)| kind.includes(item.mark))
    {
        listed.push((place, item.clone()));
    }
    // A long list is not read to its end only to be counted.
    let others = match kind {
        Kind::All => items.len(),
        _ => items.filter(|(_, item)| kind.includes(item.mark)).count(),
    };
    (listed, others)
}

#[cfg(test)]
mod tests {
    use lab_core::explain::facts::Fact;
    use lab_core::explain::view::Level;

    use super::*;

    fn feed(events: u64) -> Feed {
        let item = |seq: u64| FeedItem {
            seq,
            at_micros: seq,
            level: Level::Neutral,
            mark: if seq.is_multiple_of(2) { Mark::Leader } else { Mark::Commit },
            node: None,
            term: 1,
            fact: Fact::LineRan { line: "heal".into() },
            cause: None,
            leader: None,
        };
        (0..events).map(|seq| Arc::new(item(seq))).collect::<Vec<_>>().into()
    }

    #[test]
    fn lists_events_around_the_current_one() {
        let feed = feed(1_000);
        let shown = window(&feed, Kind::All, 499, 1);
        assert_eq!((shown.past.len(), shown.future.len()), (PAGE, FUTURE_MAX));
        assert_eq!((shown.earlier, shown.later), (500 - PAGE, 500 - FUTURE_MAX));
        assert_eq!(shown.past.first().map(|(place, item)| (*place, item.seq)), Some((499, 499)));
        assert_eq!(shown.future.first().map(|(place, item)| (*place, item.seq)), Some((500, 500)));
        let all = window(&feed, Kind::All, 999, 7);
        assert_eq!((all.past.len(), all.earlier, all.later), (1_000, 0, 0));
        assert_eq!(window(&feed, Kind::Commits, 999, 9).past.len(), 500);
        assert_eq!(window(&feed, Kind::Faults, 999, 9).past.len(), 0);
    }
}
