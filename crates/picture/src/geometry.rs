//! The layout of the stage: positions of nodes, links, partitions and clients.
//!
//! The unit is a CSS pixel of the stage's box, for the SVG as well as for the canvas.

use std::f64::consts::FRAC_1_SQRT_2;
use std::fmt;

use lab_core::explain::view::StageView;

use crate::words::px;

/// Cosine and sine of half the angle between neighbours, by the number of nodes. A table is fast,
/// and every message needs them at every frame.
const HALF_STEPS: [(f64, f64); 8] = [
    (1.000000000000000, 0.000000000000000),
    (-1.000000000000000, 0.000000000000000),
    (0.000000000000000, 1.000000000000000),
    (0.500000000000000, 0.866025403784439),
    (FRAC_1_SQRT_2, FRAC_1_SQRT_2),
    (0.809016994374947, 0.587785252292473),
    (0.866025403784439, 0.500000000000000),
    (0.900968867902419, 0.433883739117558),
];

/// A point on the stage, in CSS pixels.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// Distance from the left.
    pub x: f64,
    /// Distance from the top.
    pub y: f64,
}

impl Point {
    /// The point on the way to `other`, after `share` (0 to 1) of it.
    pub(crate) fn toward(self, other: Point, share: f64) -> Point {
        Point { x: self.x + (other.x - self.x) * share, y: self.y + (other.y - self.y) * share }
    }

    /// The distance to `other`.
    pub fn distance(self, other: Point) -> f64 {
        let (x, y) = (other.x - self.x, other.y - self.y);
        (x * x + y * y).sqrt()
    }
}

/// For SVG: `12 34.5`.
impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", px(self.x), px(self.y))
    }
}

/// The size of the stage or of something on it, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Size {
    /// Horizontal size.
    pub width: f64,
    /// Vertical size.
    pub height: f64,
}

/// For SVG: `840 420`.
impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", px(self.width), px(self.height))
    }
}

/// The curve that messages from one node to another follow, between the edges of the nodes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Arc {
    /// The point at the sender's edge.
    pub start: Point,
    /// The control point of the quadratic Bézier curve.
    pub(crate) bend: Point,
    /// The point at the receiver's edge.
    pub end: Point,
}

impl Arc {
    /// The point after `share` (0 to 1) of the length.
    pub fn at(self, share: f64) -> Point {
        let share = share.clamp(0.0, 1.0);
        let first = self.start.toward(self.bend, share);
        first.toward(self.bend.toward(self.end, share), share)
    }

    /// The part of the curve between two shares of its length.
    pub fn part(self, from: f64, to: f64) -> Arc {
        let bend = self.start.toward(self.bend, from);
        let bend = bend.toward(self.bend.toward(self.end, from), to);
        Arc { start: self.at(from), bend, end: self.at(to) }
    }

    /// An arrowhead on the curve, `reach` pixels long, as the `d` of an SVG path.
    pub(crate) fn arrow(self, share: f64, reach: f64) -> String {
        let (tip, back) = self.across(share, reach);
        let tail = |side: f64| Point {
            x: tip.x - back.x - back.y * side,
            y: tip.y - back.y + back.x * side,
        };
        format!("M{}L{tip}L{}", tail(0.8), tail(-0.8))
    }

    /// A bar across the curve.
    pub(crate) fn bar(self, share: f64, reach: f64) -> String {
        let (at, along) = self.across(share, reach);
        let end = |side: f64| Point { x: at.x - along.y * side, y: at.y + along.x * side };
        format!("M{}L{}", end(1.0), end(-1.0))
    }

    /// A point of the curve and its direction there, as a vector `reach` pixels long.
    fn across(self, share: f64, reach: f64) -> (Point, Point) {
        let at = self.at(share);
        let next = self.at(share + 0.01);
        let length = at.distance(next).max(0.001);
        let along = |delta: f64| delta / length * reach;
        (at, Point { x: along(next.x - at.x), y: along(next.y - at.y) })
    }

    /// The curve as the `d` of an SVG path.
    pub(crate) fn path(self) -> String {
        format!("M{}Q{} {}", self.start, self.bend, self.end)
    }
}

/// The layout of a number of nodes in a box of some size.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Layout {
    size: Size,
    nodes: u8,
    /// The radius of a node's disc.
    pub radius: f64,
    centre: Point,
    reach: Size,
}

impl Layout {
    /// The layout for a cluster.
    pub fn of(view: &StageView, size: Size) -> Layout {
        Layout::new(size, u8::try_from(view.nodes.len()).unwrap_or(u8::MAX))
    }

    /// Places `nodes` on an ellipse, with room for logs below them and clients at the sides.
    pub(crate) fn new(size: Size, nodes: u8) -> Layout {
        let size = Size { width: size.width.max(200.0), height: size.height.max(140.0) };
        let crowd = if nodes > 5 { 0.085 } else { 0.095 };
        let radius = (size.height * crowd).min(size.width * 0.066).clamp(19.0, 130.0);
        let above = radius * 1.75;
        let below = radius * 2.45;
        let beside = if size.width < 560.0 {
            radius * 2.0
        } else {
            (radius * 2.0 + size.width * 0.1).min(radius * 6.5)
        };
        // Even numbers have a flat top and a flat bottom, which would leave room unused.
        let stretch = match (nodes, HALF_STEPS.get(usize::from(nodes))) {
            (4 | 6, Some((cos, _))) => 1.0 / cos,
            _ => 1.0,
        };
        let reach = Size {
            width: (size.width / 2.0 - beside)
                .min(size.height * if nodes > 3 { 0.92 } else { 0.72 }),
            height: (size.height - above - below) / 2.0 * stretch,
        };
        let centre = Point { x: size.width / 2.0, y: above + (size.height - above - below) / 2.0 };
        Layout { size, nodes, radius, centre, reach }
    }

    /// The size of the box.
    pub fn size(&self) -> Size {
        self.size
    }

    /// Whether there is room for text beside the nodes.
    pub fn is_roomy(&self) -> bool {
        self.size.width >= 560.0
    }

    /// The middle of the ring of nodes.
    pub fn centre(&self) -> Point {
        self.centre
    }

    /// The centre of node `id` (from 1): clockwise, with a flat top.
    pub fn node(&self, id: u8) -> Point {
        if self.nodes <= 1 {
            return self.centre;
        }
        // n1 is half a step left of the top; each further node is one step on.
        let (cos, sin) = HALF_STEPS.get(usize::from(self.nodes)).copied().unwrap_or((1.0, 0.0));
        let (step_x, step_y) = (cos * cos - sin * sin, 2.0 * sin * cos);
        let (mut x, mut y) = (-sin, -cos);
        for _ in 1..id {
            (x, y) = (x * step_x - y * step_y, x * step_y + y * step_x);
        }
        Point { x: self.centre.x + self.reach.width * x, y: self.centre.y + self.reach.height * y }
    }

    /// The curve for messages between two nodes. The two directions bend apart.
    pub fn arc(&self, from: u8, to: u8) -> Arc {
        let (a, b) = (self.node(from), self.node(to));
        let length = a.distance(b).max(1.0);
        let (dx, dy) = ((b.x - a.x) / length, (b.y - a.y) / length);
        let bow = within(length * 0.045, self.radius * 0.24, self.radius * 0.5);
        let middle = a.toward(b, 0.5);
        let bend = Point { x: middle.x - dy * bow * 2.0, y: middle.y + dx * bow * 2.0 };
        let rim = self.radius * 1.28;
        let from_rim = |centre: Point| {
            let far = centre.distance(bend).max(1.0);
            centre.toward(bend, (rim / far).min(0.5))
        };
        Arc { start: from_rim(a), bend, end: from_rim(b) }
    }

    /// The lines between the groups of a partition.
    ///
    /// If the nodes of each group are neighbours, the lines meet in the middle. Otherwise one group
    /// is taken as the main one, and every other stretch of the ring gets a line of its own. Nodes
    /// without a group are ignored.
    pub(crate) fn walls(&self, groups: &[Vec<u8>]) -> Vec<Wall> {
        let group_of = |id: u8| groups.iter().position(|group| group.contains(&id));
        let ring: Vec<(u8, usize)> =
            (1..=self.nodes).filter_map(|id| Some((id, group_of(id)?))).collect();
        let after = ring.iter().cycle().skip(1);
        let edges: Vec<(u8, usize)> = ring
            .iter()
            .zip(after)
            .filter(|(one, next)| one.1 != next.1)
            .map(|(_, next)| *next)
            .collect();
        let gaps: Vec<Gap> = edges.iter().map(|(first, _)| self.gap(*first)).collect();
        let apart = |place: usize| edges.iter().filter(|(_, group)| *group == place).count();
        let together = (0..groups.len()).all(|place| apart(place) <= 1);
        if together && gaps.len() > 2 {
            return gaps.iter().map(|gap| gap.to(self.centre)).collect();
        }
        let main = (0..groups.len()).max_by_key(|place| {
            (apart(*place), groups.get(*place).map_or(0, Vec::len), usize::MAX - place)
        });
        let next = gaps.iter().cycle().skip(1);
        let stretches = edges.iter().zip(gaps.iter().zip(next));
        stretches
            .filter(|((_, group), _)| Some(*group) != main)
            .map(|(_, (start, end))| self.wall(*start, *end))
            .collect()
    }

    /// The gap in the ring before node `first`. A node without a group (it is down) belongs to the
    /// stretch before it.
    fn gap(&self, first: u8) -> Gap {
        let before = if first > 1 { first - 1 } else { self.nodes };
        // With the log below it, the middle of a node is a little lower.
        let mut inner = self.node(before).toward(self.node(first), 0.5);
        inner.y += self.radius * 0.4;
        let far = self.centre.distance(inner).max(1.0);
        let outer = self.clamp(self.centre.toward(inner, 1.0 + self.radius * 2.4 / far));
        Gap { inner, outer }
    }

    /// A line through two gaps, bent towards the middle so that it keeps its distance from the
    /// nodes.
    fn wall(&self, start: Gap, end: Gap) -> Wall {
        let (first, last) =
            (start.inner.toward(self.centre, 0.4), end.inner.toward(self.centre, 0.4));
        let middle = first.toward(last, 0.5);
        let path = format!("M{}Q{first} {middle}Q{last} {}", start.outer, end.outer);
        Wall { path, ends: [start.outer, end.outer] }
    }

    fn clamp(&self, point: Point) -> Point {
        Point {
            x: within(point.x, 4.0, self.size.width - 4.0),
            // Leaves room for the legend at the top.
            y: within(point.y, 30.0, self.size.height - 4.0),
        }
    }

    /// The area that a node covers, with the log below it.
    pub(crate) fn ground(&self, id: u8) -> Rect {
        let Point { x, y } = self.node(id);
        let r = self.radius;
        Rect { x: x - r * 1.45, y: y - r * 1.35, width: r * 2.9, height: r * 3.4 }
    }

    /// The upper left corners of the clients' cards. Each card is placed beside the node that its
    /// client asked, and covers nothing if there is room.
    pub(crate) fn cards(&self, asked: &[u8], card: Size) -> Vec<Point> {
        let mut taken: Vec<Rect> = (1..=self.nodes).map(|id| self.ground(id)).collect();
        asked
            .iter()
            .map(|id| {
                let node = self.node(*id);
                let (aside, step) = (self.radius * 1.75, card.height + 8.0);
                let left = node.x <= self.centre.x + 1.0;
                let rect = |left: bool, out: f64, down: f64| {
                    let away = aside + out * (card.width + 8.0);
                    let x = if left { node.x - away - card.width } else { node.x + away };
                    let y = node.y - card.height / 2.0 + down * step;
                    self.inside(Rect { x, y, width: card.width, height: card.height })
                };
                let tries = [
                    (left, 0.0, 0.0),
                    (left, 0.0, 1.0),
                    (left, 0.0, -1.0),
                    (left, 1.0, 0.0),
                    (!left, 0.0, 0.0),
                    (left, 1.0, 1.0),
                    (left, 0.0, 2.0),
                    (!left, 0.0, 1.0),
                    (left, 0.0, -2.0),
                ];
                let mut places = tries.iter().map(|(left, out, down)| rect(*left, *out, *down));
                let free = places.find(|place| !taken.iter().any(|other| other.meets(*place)));
                let place = free.unwrap_or_else(|| rect(left, 0.0, 0.0));
                taken.push(place);
                Point { x: place.x, y: place.y }
            })
            .collect()
    }

    /// The rectangle, moved into the box.
    pub(crate) fn inside(&self, rect: Rect) -> Rect {
        let Size { width, height } = self.size;
        Rect {
            x: rect.x.min(width - rect.width - 8.0).max(8.0),
            // Leaves room for the legend at the top.
            y: rect.y.min(height - rect.height - 8.0).max(30.0),
            ..rect
        }
    }
}

/// A gap between two neighbours in the ring: a point in the gap and one outside the ring.
#[derive(Clone, Copy, Debug)]
struct Gap {
    inner: Point,
    outer: Point,
}

impl Gap {
    /// A line from outside the ring through the gap to a point.
    fn to(self, point: Point) -> Wall {
        let path = format!("M{}Q{} {point}", self.outer, self.inner);
        Wall { path, ends: [self.outer; 2] }
    }
}

/// A line between the groups of a partition.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Wall {
    /// The `d` of an SVG path.
    pub(crate) path: String,
    /// The two outer ends of the line.
    pub(crate) ends: [Point; 2],
}

/// An area of the stage.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Rect {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Rect {
    /// Whether a point lies in the area.
    pub(crate) fn contains(self, point: Point) -> bool {
        (self.x..self.x + self.width).contains(&point.x)
            && (self.y..self.y + self.height).contains(&point.y)
    }

    /// Whether two areas overlap.
    pub(crate) fn meets(self, other: Rect) -> bool {
        let apart = self.x >= other.x + other.width
            || other.x >= self.x + self.width
            || self.y >= other.y + other.height
            || other.y >= self.y + self.height;
        !apart
    }
}

/// Limits a value to a range that isn't constant. `f64::clamp` would panic on an empty range, and
/// its message would add the code that prints floats to the page's program.
fn within(value: f64, min: f64, max: f64) -> f64 {
    value.min(max).max(min)
}

/// The part of a time span that has passed at `now`: 0 before `start`, 1 after `end`.
pub fn share(start: u64, end: u64, now: f64) -> f64 {
    let length = end.saturating_sub(start);
    if length == 0 {
        return 1.0;
    }
    ((now - start as f64) / length as f64).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const WIDE: Size = Size { width: 900.0, height: 480.0 };
    const PHONE: Size = Size { width: 360.0, height: 210.0 };

    #[test]
    fn nodes_and_their_logs_stay_in_the_box() {
        for size in [WIDE, PHONE, Size { width: 2600.0, height: 1200.0 }] {
            for count in 1..=7 {
                let layout = Layout::new(size, count);
                for id in 1..=count {
                    let place = layout.node(id);
                    assert!(place.x >= layout.radius && place.x <= size.width - layout.radius);
                    assert!(place.y >= layout.radius * 1.5, "{size:?} {count} n{id} {place:?}");
                    assert!(place.y + layout.radius * 2.3 <= size.height);
                }
            }
        }
    }

    #[test]
    fn nodes_never_overlap() {
        for size in [WIDE, PHONE] {
            for count in 2..=7 {
                let layout = Layout::new(size, count);
                for a in 1..=count {
                    for b in 1..a {
                        let apart = layout.node(a).distance(layout.node(b));
                        assert!(apart > layout.radius * 2.2, "{size:?} {count}: n{b} n{a} {apart}");
                    }
                }
            }
        }
    }

    #[test]
    fn the_directions_of_a_link_bend_apart() {
        let layout = Layout::new(WIDE, 5);
        let there = layout.arc(1, 3).at(0.5);
        let back = layout.arc(3, 1).at(0.5);
        assert!(there.distance(back) > layout.radius * 0.45);
    }

    #[test]
    fn a_curve_connects_sender_and_receiver() {
        let layout = Layout::new(WIDE, 5);
        let arc = layout.arc(2, 4);
        assert!(arc.at(0.0).distance(layout.node(2)) < layout.radius * 1.4);
        assert!(arc.at(1.0).distance(layout.node(4)) < layout.radius * 1.4);
    }

    #[test]
    fn draws_lines_between_the_groups() {
        let layout = Layout::new(WIDE, 5);
        let count = |groups: &[Vec<u8>]| layout.walls(groups).len();
        assert_eq!(count(&[vec![1, 5], vec![2, 3, 4]]), 1);
        assert_eq!(count(&[vec![1, 2, 3]]), 0);
        // Three groups of neighbours: their lines meet in the middle.
        assert_eq!(count(&[vec![1], vec![2], vec![3, 4, 5]]), 3);
        // Interleaved groups: one line for each stretch outside the main group.
        assert_eq!(count(&[vec![1, 3], vec![2, 4, 5]]), 2);
        assert_eq!(count(&[vec![1, 3], vec![2], vec![4, 5]]), 2);
    }

    #[test]
    fn lines_keep_their_distance_from_the_nodes() {
        for size in [WIDE, Size { width: 1280.0, height: 440.0 }] {
            for count in 3..=7 {
                let layout = Layout::new(size, count);
                let (alone, rest) = (vec![1], (2..=count).collect());
                for wall in layout.walls(&[alone, rest]) {
                    let ends = wall.ends.iter();
                    let near = ends.filter(|end| {
                        (1..=count).any(|id| layout.node(id).distance(**end) < layout.radius * 1.2)
                    });
                    assert_eq!(near.count(), 0, "{size:?} {count}");
                }
            }
        }
    }

    #[test]
    fn client_cards_cover_nothing_if_there_is_room() {
        let layout = Layout::new(Size { width: 1280.0, height: 440.0 }, 5);
        let card = Size { width: 140.0, height: 60.0 };
        for asked in [[1, 1, 3], [1, 2, 5], [3, 3, 3], [4, 4, 1]] {
            let mut taken: Vec<Rect> = (1..=5).map(|id| layout.ground(id)).collect();
            for Point { x, y } in layout.cards(&asked, card) {
                let rect = Rect { x, y, width: card.width, height: card.height };
                assert!(!taken.iter().any(|other| other.meets(rect)), "{asked:?}: {rect:?}");
                taken.push(rect);
            }
        }
    }

    #[test]
    fn a_part_of_a_curve_lies_on_it() {
        let arc = Layout::new(WIDE, 5).arc(2, 4);
        let part = arc.part(0.25, 0.75);
        assert!(part.at(0.5).distance(arc.at(0.5)) < 0.01);
        assert!(part.at(1.0).distance(arc.at(0.75)) < 0.01);
    }

    #[test]
    fn limits_a_share_to_0_and_1() {
        assert_eq!(share(10, 20, 5.0), 0.0);
        assert_eq!(share(10, 20, 15.0), 0.5);
        assert_eq!(share(10, 20, 25.0), 1.0);
        assert_eq!(share(10, 10, 3.0), 1.0);
    }
}
