//! Points, boxes and curves.
//!
//! The unit is a CSS pixel of the stage's box, for the SVG as well as for the canvas.

use std::fmt;

use crate::words::px;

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

/// An area of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Rect {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Rect {
    pub(crate) fn new(x: f64, y: f64, width: f64, height: f64) -> Rect {
        Rect { x, y, width, height }
    }

    pub(crate) fn right(self) -> f64 {
        self.x + self.width
    }

    pub(crate) fn bottom(self) -> f64 {
        self.y + self.height
    }

    pub(crate) fn centre(self) -> Point {
        Point { x: self.x + self.width / 2.0, y: self.y + self.height / 2.0 }
    }

    /// An area of another size with the same centre.
    pub(crate) fn middle(self, width: f64, height: f64) -> Rect {
        let (Point { x, y }, width, height) = (self.centre(), width.max(0.0), height.max(0.0));
        Rect::new(x - width / 2.0, y - height / 2.0, width, height)
    }

    /// The area without a margin on each side. A negative margin makes it larger.
    pub(crate) fn inset(self, across: f64, down: f64) -> Rect {
        self.middle(self.width - 2.0 * across, self.height - 2.0 * down)
    }

    /// Cuts a part off the top, as far as there is room, and returns it.
    pub(crate) fn take_top(&mut self, height: f64) -> Rect {
        let part = Rect { height: within(height, 0.0, self.height), ..*self };
        (self.y, self.height) = (part.bottom(), self.height - part.height);
        part
    }

    /// Like [`Rect::take_top`], at the bottom.
    pub(crate) fn take_bottom(&mut self, height: f64) -> Rect {
        let top = self.take_top(self.height - height);
        std::mem::replace(self, top)
    }

    /// Like [`Rect::take_top`], at the left.
    pub(crate) fn take_left(&mut self, width: f64) -> Rect {
        let part = Rect { width: within(width, 0.0, self.width), ..*self };
        (self.x, self.width) = (part.right(), self.width - part.width);
        part
    }

    /// Like [`Rect::take_top`], at the right.
    pub(crate) fn take_right(&mut self, width: f64) -> Rect {
        let left = self.take_left(self.width - width);
        std::mem::replace(self, left)
    }

    /// The point nearest to another one that is at least `margin` inside the area.
    pub(crate) fn nearest(self, to: Point, margin: f64) -> Point {
        let inner = self.inset(margin, margin);
        Point { x: within(to.x, inner.x, inner.right()), y: within(to.y, inner.y, inner.bottom()) }
    }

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
pub(crate) fn within(value: f64, min: f64, max: f64) -> f64 {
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

    #[test]
    fn cuts_parts_off_an_area_until_nothing_is_left() {
        let mut rest = Rect::new(0.0, 0.0, 100.0, 50.0);
        assert_eq!(rest.take_bottom(10.0), Rect::new(0.0, 40.0, 100.0, 10.0));
        assert_eq!(rest.take_right(30.0), Rect::new(70.0, 0.0, 30.0, 40.0));
        assert_eq!(rest.take_top(99.0), Rect::new(0.0, 0.0, 70.0, 40.0));
        assert_eq!(rest.take_bottom(5.0).height, 0.0);
    }

    #[test]
    fn limits_a_share_to_0_and_1() {
        assert_eq!(share(10, 20, 5.0), 0.0);
        assert_eq!(share(10, 20, 15.0), 0.5);
        assert_eq!(share(10, 20, 25.0), 1.0);
        assert_eq!(share(10, 10, 3.0), 1.0);
    }
}
