//! Contents of the timeline, in per cent of its length: bands for terms, marks for events.

use catalogue::t;
use lab_core::explain::view::{FeedItem, Mark};

use crate::session_controller::feed::Feed;
use picture::words;

/// Minimum distance between two marks of one kind. Closer ones are left out.
const MARK_DISTANCE_MIN: f64 = 0.6;
/// Minimum width of a band that is drawn.
const BAND_WIDTH_MIN: f64 = 0.08;
/// Maximum distance between the pointer and an event, as a part of the timeline.
const POINTER_DISTANCE_MAX: f64 = 0.008;

/// The events of one leader's term.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Band {
    pub(crate) start: f64,
    pub(crate) width: f64,
    pub(crate) term: u64,
    pub(crate) text: String,
}

/// A mark for an event.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Tick {
    pub(crate) at: f64,
    pub(crate) mark: Mark,
    /// Name of the mark in style sheets.
    pub(crate) kind: &'static str,
}

/// The contents of the timeline.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Chart {
    pub(crate) bands: Vec<Band>,
    pub(crate) ticks: Vec<Tick>,
}

/// The marks that are drawn, with their names in style sheets. Later ones cover earlier ones.
const KINDS: [(Mark, &str); 6] = [
    (Mark::Commit, "commit"),
    (Mark::Client, "client"),
    (Mark::Election, "election"),
    (Mark::Members, "members"),
    (Mark::Fault, "fault"),
    (Mark::Violation, "violation"),
];

/// Index of a feed by mark. A long run has millions of items: too many to read for each chart.
#[derive(Debug, Default)]
pub(crate) struct MarkIndex {
    feed: Feed,
    /// Places in the feed, for each of [`KINDS`].
    ticks: [Vec<usize>; KINDS.len()],
    leaders: Vec<usize>,
}

impl MarkIndex {
    /// Switches to another feed, and reads only the items that the old one lacks.
    pub(crate) fn update(&mut self, feed: &Feed) {
        let known = self.feed.in_common(feed);
        for places in self.ticks.iter_mut().chain([&mut self.leaders]) {
            places.truncate(places.partition_point(|place| *place < known));
        }
        for (place, item) in (known..).zip(feed.since(known)) {
            let mut kinds = KINDS.iter().zip(&mut self.ticks);
            if let Some((_, places)) = kinds.find(|((mark, _), _)| *mark == item.mark) {
                places.push(place);
            } else if item.mark == Mark::Leader {
                self.leaders.push(place);
            }
        }
        self.feed = feed.clone();
    }
}

/// The timeline of a run of `end` events.
pub(crate) fn chart(index: &MarkIndex, end: u64) -> Chart {
    let feed = &index.feed;
    let per_cent = |seq: u64| 100.0 * seq as f64 / end.max(1) as f64;
    let mut chart = Chart::default();
    let mut leaders = index.leaders.iter().filter_map(|place| feed.get(*place)).peekable();
    while let Some(item) = leaders.next() {
        let until = leaders.peek().map_or(end, |next| next.seq);
        let width = per_cent(until) - per_cent(item.seq);
        // Bands too narrow to see would only make the picture large.
        if width < BAND_WIDTH_MIN && leaders.peek().is_some() {
            continue;
        }
        let leader = item.node.map(words::node).unwrap_or_default();
        chart.bands.push(Band {
            start: per_cent(item.seq),
            width,
            term: item.term,
            text: match width {
                wide if wide > 22.0 => t!("timeline-band", term = item.term, leader),
                narrow if narrow > 6.0 => t!("timeline-band-short", term = item.term),
                _ => String::new(),
            },
        });
    }
    let position = |place: &usize| feed.get(*place).map_or(0.0, |item| per_cent(item.seq));
    for ((mark, kind), places) in KINDS.into_iter().zip(&index.ticks) {
        let mut next = 0;
        while let Some(at) = places.get(next).map(position) {
            chart.ticks.push(Tick { at, mark, kind });
            next = places.partition_point(|place| position(place) - at < MARK_DISTANCE_MIN);
        }
    }
    chart
}

/// The approximate time of event `seq`, and the event of the feed next to it.
pub(crate) fn near(feed: &Feed, seq: u64, end: u64) -> (Option<u64>, Option<&FeedItem>) {
    let after = seq.checked_sub(1).map_or(0, |before| feed.until(before));
    let next = feed.get(after).map(|item| &**item);
    let last = after.checked_sub(1).and_then(|at| feed.get(at)).map(|item| &**item);
    let (from_seq, from) = last.map_or((0, 0), |item| (item.seq, item.at_micros));
    let time = next.map(|next| {
        let share = (seq - from_seq) as f64 / (next.seq - from_seq).max(1) as f64;
        from + (share * (next.at_micros - from) as f64) as u64
    });
    let apart = |item: &FeedItem| item.seq.abs_diff(seq);
    let nearest = [last, next].into_iter().flatten().min_by_key(|item| apart(item));
    let reach = (end as f64 * POINTER_DISTANCE_MAX).round_ties_even() as u64;
    (time, nearest.filter(|item| apart(item) <= reach))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use lab_core::explain::facts::Fact;
    use lab_core::explain::view::Level;

    use super::*;

    fn item(seq: u64, mark: Mark, term: u64) -> Arc<FeedItem> {
        Arc::new(FeedItem {
            seq,
            at_micros: seq,
            level: Level::Neutral,
            mark,
            node: Some(4),
            term,
            fact: Fact::LineRan { line: "heal".into() },
            cause: None,
        })
    }

    fn index(feed: &Feed) -> MarkIndex {
        let mut index = MarkIndex::default();
        index.update(feed);
        index
    }

    #[test]
    fn follows_a_feed_that_grows_and_branches() {
        let mut items = vec![item(10, Mark::Leader, 1), item(20, Mark::Commit, 1)];
        let mut index = index(&items.clone().into());
        let mut drawn = |items: &[Arc<FeedItem>]| {
            index.update(&items.to_vec().into());
            let Chart { bands, ticks } = chart(&index, 100);
            (bands.len(), ticks.iter().map(|tick| (tick.kind, tick.at)).collect::<Vec<_>>())
        };
        items.extend([item(30, Mark::Fault, 1), item(40, Mark::Leader, 2)]);
        assert_eq!(drawn(&items), (2, vec![("commit", 20.0), ("fault", 30.0)]));
        items.truncate(2);
        items.push(item(50, Mark::Commit, 1));
        assert_eq!(drawn(&items), (1, vec![("commit", 20.0), ("commit", 50.0)]));
        assert_eq!(drawn(&[]), (0, vec![]));
    }

    #[test]
    fn a_band_ends_at_the_next_leader() {
        let feed = vec![item(20, Mark::Leader, 1), item(60, Mark::Leader, 3)].into();
        let bands = chart(&index(&feed), 100).bands;
        let spans: Vec<_> = bands.iter().map(|band| (band.start, band.width, band.term)).collect();
        assert_eq!(spans, [(20.0, 40.0, 1), (60.0, 40.0, 3)]);
        assert_eq!(bands[0].text, "term 1 · n4");
    }

    #[test]
    fn finds_the_time_and_event_under_the_pointer() {
        let feed = vec![item(100, Mark::Leader, 1), item(200, Mark::Commit, 1)].into();
        let seq_of = |event: Option<&FeedItem>| event.map(|item| item.seq);
        let (time, event) = near(&feed, 150, 1_000);
        assert_eq!((time, seq_of(event)), (Some(150), None));
        let (time, event) = near(&feed, 197, 1_000);
        assert_eq!((time, seq_of(event)), (Some(197), Some(200)));
        let (time, event) = near(&feed, 900, 1_000);
        assert_eq!((time, seq_of(event)), (None, None));
        assert_eq!(near(&Feed::default(), 0, 0), (None, None));
    }

    #[test]
    fn leaves_out_marks_that_overlap() {
        let feed: Vec<_> = (0..1_000).map(|seq| item(seq, Mark::Commit, 1)).collect();
        assert!(chart(&index(&feed.into()), 1_000).ticks.len() <= 170);
        assert_eq!(chart(&MarkIndex::default(), 0), Chart::default());
    }
}
