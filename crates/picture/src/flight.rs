//! Positions of messages in flight.

use lab_core::explain::view::FlightView;

use crate::geometry::{Point, share};
use crate::layout::Layout;

/// Half the width of a small message.
pub fn message_unit(layout: &Layout) -> f64 {
    (layout.radius * 0.17).clamp(4.5, 12.0)
}

/// The position of a message.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Place {
    /// In flight.
    Flying(Point),
    /// Lost at this point.
    Died(Point),
    /// Not sent yet, or already received.
    Away,
}

/// The position of a message at `now` (virtual microseconds).
pub fn place(layout: &Layout, flight: &FlightView, now: f64) -> Place {
    if now < flight.sent_micros as f64 || !layout.has_link(flight.from, flight.to) {
        return Place::Away;
    }
    let arc = layout.arc(flight.from, flight.to);
    let at = |moment: f64| arc.at(share(flight.sent_micros, flight.arrives_micros, moment));
    match flight.dies_micros {
        Some(dies) if now >= dies as f64 => Place::Died(at(dies as f64)),
        Some(_) => Place::Flying(at(now)),
        None if now >= flight.arrives_micros as f64 => Place::Away,
        None => Place::Flying(at(now)),
    }
}

/// The point where a message is at `now`, if it is in flight.
pub fn at(layout: &Layout, flight: &FlightView, now: f64) -> Option<Point> {
    match place(layout, flight, now) {
        Place::Flying(point) => Some(point),
        Place::Died(_) | Place::Away => None,
    }
}

/// The message `step` places after the selected one, wrapping around. If the selected message has
/// arrived, the search starts at the next one. `flights` must be sorted by id.
pub fn select(flights: &[FlightView], selected: Option<u64>, step: i32) -> Option<u64> {
    let count = i32::try_from(flights.len()).ok().filter(|count| *count > 0)?;
    let after = flights.partition_point(|flight| Some(flight.id) < selected) as i32;
    let exists = selected.is_some_and(|id| flights.iter().any(|flight| flight.id == id));
    let next = if exists || step < 0 { after + step } else { after };
    flights.get(next.rem_euclid(count) as usize).map(|flight| flight.id)
}

/// The message nearest to a point, if it is close enough for a finger.
pub fn under(layout: &Layout, flights: &[FlightView], now: f64, pointer: Point) -> Option<u64> {
    let distance_max = 18.0;
    let near = flights
        .iter()
        .filter_map(|flight| Some((flight.id, at(layout, flight, now)?.distance(pointer))));
    near.filter(|(_, distance)| *distance <= distance_max)
        .min_by(|a, b| a.1.total_cmp(&b.1))
        .map(|(id, _)| id)
}

#[cfg(test)]
mod tests {
    use lab_core::session::{Opening, Session};

    use super::*;
    use crate::layout::tests::row;

    fn flight(dies_micros: Option<u64>) -> FlightView {
        let opening = Opening { setup: "until leader".to_owned(), ..Opening::default() };
        let any = Session::new(opening).unwrap().stage().flights.remove(0);
        let (sent_micros, arrives_micros) = (1_000, 3_000);
        FlightView { id: 17, from: 1, to: 2, sent_micros, arrives_micros, dies_micros, ..any }
    }

    #[test]
    fn a_lost_message_stays_at_its_last_point() {
        let layout = row();
        let lost = flight(Some(2_000));
        let Place::Died(early) = place(&layout, &lost, 2_000.0) else { panic!("it died") };
        assert_eq!(place(&layout, &lost, 9_000.0), Place::Died(early));
        assert_eq!(place(&layout, &lost, 500.0), Place::Away);
        assert_eq!(place(&layout, &flight(None), 3_000.0), Place::Away);
    }

    #[test]
    fn arrow_keys_select_one_message_after_another() {
        let flights = [3, 5, 9].map(|id| FlightView { id, ..flight(None) });
        let go = |selected, step| select(&flights, selected, step);
        assert_eq!(go(None, 0), Some(3));
        assert_eq!(go(Some(3), 1), Some(5));
        assert_eq!(go(Some(9), 1), Some(3));
        assert_eq!(go(Some(3), -1), Some(9));
        assert_eq!(go(Some(5), 0), Some(5));
        // A message that has arrived is replaced by the next one.
        assert_eq!((go(Some(4), 0), go(Some(4), 1), go(Some(4), -1)), (Some(5), Some(5), Some(3)));
        assert_eq!(go(Some(10), 1), Some(3));
        assert_eq!(select(&[], Some(3), 1), None);
    }

    #[test]
    fn finds_the_message_under_the_pointer() {
        let layout = row();
        let flights = [flight(None)];
        let Place::Flying(point) = place(&layout, &flights[0], 2_000.0) else { panic!("it flies") };
        assert_eq!(under(&layout, &flights, 2_000.0, point), Some(17));
        assert_eq!(under(&layout, &flights, 2_000.0, layout.node(3)), None);
    }
}
