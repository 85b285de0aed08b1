//! Where the nodes of a picture are, and the curves between them.

use sim::NODES_MAX;

use crate::geometry::{Arc, Point, Rect, Size, within};

/// How much of Raft a picture shows besides the nodes' roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    /// Only the election timers.
    Nodes,
    /// Links and messages, too.
    Messages,
    /// Terms and votes, too.
    Terms,
}

/// The nodes in a box.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Layout {
    size: Size,
    /// The centre of each machine that is drawn, n1 first.
    places: [Option<Point>; NODES_MAX as usize],
    /// The radius of a node's disc.
    pub radius: f64,
    /// What is drawn of Raft.
    pub detail: Detail,
    /// The area of a node's log, relative to its centre.
    pub(crate) log: Option<Rect>,
}

impl Layout {
    /// A layout without nodes.
    pub(crate) fn new(size: Size, radius: f64, detail: Detail) -> Layout {
        Layout { size, places: [None; NODES_MAX as usize], radius, detail, log: None }
    }

    /// Puts a machine at a point.
    pub(crate) fn place(&mut self, machine: u8, at: Point) {
        if let Some(place) = self.places.get_mut(usize::from(machine).wrapping_sub(1)) {
            *place = Some(at);
        }
    }

    /// The same layout, larger by a factor.
    pub(crate) fn zoomed(mut self, zoom: f64) -> Layout {
        for place in self.places.iter_mut().flatten() {
            *place = Point { x: place.x * zoom, y: place.y * zoom };
        }
        self.size = Size { width: self.size.width * zoom, height: self.size.height * zoom };
        self.radius *= zoom;
        self.log = self.log.map(|Rect { x, y, width, height }| {
            Rect::new(x * zoom, y * zoom, width * zoom, height * zoom)
        });
        self
    }

    /// The size of the box.
    pub fn size(&self) -> Size {
        self.size
    }

    /// Whether there is room for notes on the links.
    pub fn is_roomy(&self) -> bool {
        self.size.width >= 560.0
    }

    /// The middle of the box.
    pub fn centre(&self) -> Point {
        Point { x: self.size.width / 2.0, y: self.size.height / 2.0 }
    }

    /// The centre of a machine, if it is drawn.
    pub fn find(&self, machine: u8) -> Option<Point> {
        *self.places.get(usize::from(machine).wrapping_sub(1))?
    }

    /// The centre of a machine, or the middle of the box.
    pub fn node(&self, machine: u8) -> Point {
        self.find(machine).unwrap_or(self.centre())
    }

    /// The centres of all machines that are drawn.
    pub(crate) fn centres(&self) -> impl Iterator<Item = Point> + Clone {
        self.places.iter().flatten().copied()
    }

    /// Whether the link between two machines is drawn, with its messages.
    pub fn has_link(&self, from: u8, to: u8) -> bool {
        self.detail >= Detail::Messages && self.find(from).and(self.find(to)).is_some()
    }

    /// Whether a third node stands in a row between two others.
    pub(crate) fn is_blocked(&self, from: u8, to: u8) -> bool {
        let (a, b) = (self.node(from), self.node(to));
        let is_level = |other: Point| (other.y - a.y).abs() < 1.0;
        is_level(b) && self.centres().any(|it| is_level(it) && (it.x - a.x) * (it.x - b.x) < 0.0)
    }

    /// The curve for messages between two nodes. The two directions bend apart, and both pass above
    /// a node that is in the way.
    pub fn arc(&self, from: u8, to: u8) -> Arc {
        let (a, b) = (self.node(from), self.node(to));
        let length = a.distance(b).max(1.0);
        let (dx, dy) = ((b.x - a.x) / length, (b.y - a.y) / length);
        let bow = within(length * 0.09, self.radius * 0.4, self.radius * 0.7);
        let lift = if self.is_blocked(from, to) { self.radius * 2.4 } else { 0.0 };
        let middle = a.toward(b, 0.5);
        let bend = Point { x: middle.x - dy * bow, y: middle.y + dx * bow - lift };
        let from_rim = |centre: Point| {
            let far = centre.distance(bend).max(1.0);
            centre.toward(bend, (self.radius * 1.12 / far).min(0.5))
        };
        Arc { start: from_rim(a), bend, end: from_rim(b) }
    }

    /// The colour of a term in style sheets. A picture without terms has one colour for all.
    pub(crate) fn hue(&self, term: u64) -> String {
        if self.detail == Detail::Terms { crate::words::hue(term) } else { "plain".to_owned() }
    }

    /// Width of the ring that shows an election timer. Its middle is at the disc's edge.
    pub fn ring_width(&self) -> f64 {
        (self.radius * 0.12).max(2.0)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// Three nodes in a row.
    pub(crate) fn row() -> Layout {
        let mut layout = Layout::new(Size { width: 900.0, height: 300.0 }, 30.0, Detail::Messages);
        for machine in 1..=3 {
            layout.place(machine, Point { x: 200.0 * f64::from(machine), y: 150.0 });
        }
        layout
    }

    #[test]
    fn the_directions_of_a_link_bend_apart() {
        let layout = row();
        assert!(layout.arc(1, 2).at(0.5).distance(layout.arc(2, 1).at(0.5)) > layout.radius * 0.4);
    }

    #[test]
    fn a_curve_connects_sender_and_receiver() {
        let layout = row();
        assert!(layout.arc(2, 3).at(0.0).distance(layout.node(2)) < layout.radius * 1.2);
        assert!(layout.arc(2, 3).at(1.0).distance(layout.node(3)) < layout.radius * 1.2);
    }

    #[test]
    fn a_curve_passes_above_a_node_in_its_way() {
        let layout = row();
        for arc in [layout.arc(1, 3), layout.arc(3, 1)] {
            assert!(arc.at(0.5).y < layout.node(2).y - layout.radius * 0.9, "{arc:?}");
        }
    }

    #[test]
    fn a_part_of_a_curve_lies_on_it() {
        let arc = row().arc(1, 3);
        let part = arc.part(0.25, 0.75);
        assert!(part.at(0.5).distance(arc.at(0.5)) < 0.01);
        assert!(part.at(1.0).distance(arc.at(0.75)) < 0.01);
    }
}
