//! The events of the whole timeline, shared with the session.

use std::ops::Deref;
use std::sync::Arc;

use lab_core::explain::view::FeedItem;
use sim::Chunks;

/// All events of the feed, oldest first. Clones and comparisons are quick, however long it is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Feed(Chunks<Arc<FeedItem>>);

impl Feed {
    /// Number of events up to event `seq`.
    pub(crate) fn until(&self, seq: u64) -> usize {
        self.count_while(|_, item| item.seq <= seq)
    }

    /// Number of events at the start that both feeds share.
    pub(crate) fn in_common(&self, other: &Feed) -> usize {
        self.count_while(|place, item| other.get(place).is_some_and(|twin| Arc::ptr_eq(item, twin)))
    }

    /// Binary search for the first event that fails a test. All later ones must fail it, too.
    fn count_while(&self, passes: impl Fn(usize, &Arc<FeedItem>) -> bool) -> usize {
        let (mut low, mut high) = (0, self.len());
        while low < high {
            let middle = usize::midpoint(low, high);
            match self.get(middle) {
                Some(item) if passes(middle, item) => low = middle + 1,
                _ => high = middle,
            }
        }
        low
    }
}

impl Deref for Feed {
    type Target = Chunks<Arc<FeedItem>>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl From<Chunks<Arc<FeedItem>>> for Feed {
    fn from(items: Chunks<Arc<FeedItem>>) -> Feed {
        Feed(items)
    }
}

impl From<Vec<Arc<FeedItem>>> for Feed {
    fn from(items: Vec<Arc<FeedItem>>) -> Feed {
        Feed(items.into())
    }
}

impl PartialEq for Feed {
    /// Feeds only grow, and no two have an item in common unless they have all items before it.
    fn eq(&self, other: &Feed) -> bool {
        let is_same_end = match (self.last(), other.last()) {
            (Some(last), Some(others)) => Arc::ptr_eq(last, others),
            (last, others) => last.is_none() && others.is_none(),
        };
        self.len() == other.len() && is_same_end
    }
}
