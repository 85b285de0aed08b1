//! Contents of the timeline, in per cent of its length: bands for leaders, marks for events.

use catalogue::t;
use lab_core::explain::view::{FeedItem, Mark};

use crate::session_controller::feed::Feed;
use picture::layout::Detail;
use picture::words;

/// Minimum distance between two marks of one kind. Closer ones are left out.
const MARK_DISTANCE_MIN: f64 = 0.6;
/// Minimum width of a band that is drawn.
const BAND_WIDTH_MIN: f64 = 0.08;
/// Width of a letter in a band's label, with a little to spare.
const LETTER_PX: f64 = 5.9;
/// Width of the start of the timeline, where the word "Paused" stands.
const PAUSED_PX: f64 = 46.0;
/// Maximum distance between the pointer and an event, as a part of the timeline.
const POINTER_DISTANCE_MAX: f64 = 0.008;

/// The events under one leader, or without any.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Band {
    pub(crate) start: f64,
    pub(crate) width: f64,
    /// The leader and its term; `None` if no leader can commit.
    pub(crate) leader: Option<(u8, u64)>,
    /// Its duration, once it has ended.
    pub(crate) micros: Option<u64>,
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
    /// Places at which the working leader changes.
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
            }
            if item.leader != self.leaders.last().and_then(|last| feed.get(*last)?.leader) {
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
    let mut changes = index.leaders.iter().filter_map(|place| feed.get(*place));
    // A run starts without a leader.
    let mut current = Some((0, 0, None));
    while let Some((seq, at_micros, leader)) = current {
        let next = changes.next();
        current = next.map(|item| (item.seq, item.at_micros, item.leader));
        let width = per_cent(next.map_or(end, |next| next.seq)) - per_cent(seq);
        // Bands too narrow to see would only make the picture large.
        if width >= BAND_WIDTH_MIN || (next.is_none() && width > 0.0) {
            let micros = next.map(|next| next.at_micros - at_micros);
            chart.bands.push(Band { start: per_cent(seq), width, leader, micros });
        }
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

impl Band {
    /// The width at its start, in pixels, that the word "Paused" may cover.
    pub(crate) fn covered_px(&self, timeline_px: u32) -> f64 {
        (PAUSED_PX - self.start / 100.0 * f64::from(timeline_px)).max(0.0)
    }

    /// The longest label that fits, on a timeline of `timeline_px`. `detail` says whether to name terms.
    pub(crate) fn label(&self, timeline_px: u32, detail: Detail) -> String {
        let room = self.width / 100.0 * f64::from(timeline_px) - self.covered_px(timeline_px);
        let letters = (room / LETTER_PX) as usize;
        if letters < 2 {
            return String::new();
        }
        let labels = match (self.leader, self.micros.map(sim::span)) {
            (Some((node, term)), _) => {
                let leader = words::node(node);
                let long = (detail == Detail::Terms).then(|| t!("timeline-band", term, leader));
                [long, Some(t!("timeline-band-short", leader)), Some(leader)]
            }
            (None, time) => [
                time.as_ref().map(|time| t!("timeline-gap-for", time)),
                Some(t!("timeline-gap")),
                time,
            ],
        };
        labels
            .into_iter()
            .flatten()
            .find(|label| label.chars().count() <= letters)
            .unwrap_or_default()
    }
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
            leader: Some((4, term)).filter(|_| term > 0),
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
        assert_eq!(drawn(&items), (3, vec![("commit", 20.0), ("fault", 30.0)]));
        items.truncate(2);
        items.push(item(50, Mark::Commit, 1));
        assert_eq!(drawn(&items), (2, vec![("commit", 20.0), ("commit", 50.0)]));
        assert_eq!(drawn(&[]), (1, vec![]));
    }

    #[test]
    fn shows_the_time_without_a_leader_between_two_leaders() {
        let feed =
            vec![item(5, Mark::Leader, 1), item(40, Mark::Fault, 0), item(70, Mark::Leader, 3)];
        let bands = chart(&index(&feed.into()), 100).bands;
        assert_eq!(bands.iter().map(|band| band.start).collect::<Vec<_>>(), [0.0, 5.0, 40.0, 70.0]);
        let labels =
            |width, detail| bands.iter().map(|it| it.label(width, detail)).collect::<Vec<_>>();
        let long = ["", "n4 leads term 1", "no leader for 30 µs", "n4 leads term 3"];
        assert_eq!(labels(400, Detail::Terms), long);
        assert_eq!(labels(400, Detail::Nodes)[1], "n4 leads");
        // The word "Paused" would cover the label of the second band.
        assert_eq!(labels(120, Detail::Terms), ["", "", "30 µs", "n4"]);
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
