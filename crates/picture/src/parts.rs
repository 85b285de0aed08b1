//! The parts of a node's picture, explained to readers who point at them.

use catalogue::t;
use lab_core::explain::view::{Condition, NodeView, StageView};

use crate::geometry::Point;
use crate::layout::{Detail, Layout};
use crate::node::term_area;
use crate::words;

/// A part of a node's picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The election timer around the disc.
    Ring,
    /// The tag with the term.
    Term,
    /// The end of the log.
    Log,
}

/// The part at a point, and its node.
pub fn part_at(layout: &Layout, view: &StageView, at: Point) -> Option<(u8, Part)> {
    let r = layout.radius;
    let nodes = view.nodes.iter().filter(|node| node.condition != Condition::Removed);
    nodes.rev().find_map(|node| {
        let centre = layout.find(node.id)?;
        let from_centre = Point { x: at.x - centre.x, y: at.y - centre.y };
        let part = if layout.detail == Detail::Terms
            && term_area(node.term, r).contains(from_centre)
        {
            Part::Term
        } else if !node.log.is_empty() && layout.log.is_some_and(|log| log.contains(from_centre)) {
            Part::Log
        } else if node.timer.is_some() && (r * 0.9..r * 1.2).contains(&centre.distance(at)) {
            Part::Ring
        } else {
            return None;
        };
        Some((node.id, part))
    })
}

/// The explanation of one part of this node.
pub fn explain(view: &NodeView, part: Part) -> String {
    let node = words::node(view.id);
    match part {
        Part::Ring => t!("picture-part-ring", node),
        Part::Term => t!("picture-part-term", node, term = view.term),
        Part::Log => t!("picture-part-log", node),
    }
}

#[cfg(test)]
mod tests {
    use lab_core::explain::subjects::Subject;
    use lab_core::session::{Opening, Session};

    use super::*;
    use crate::geometry::Size;

    #[test]
    fn finds_the_part_under_the_pointer() {
        let setup = "until leader\nadvance 1s".to_owned();
        let view = Session::new(Opening { setup, ..Opening::default() }).unwrap().stage();
        let layout =
            crate::draw(&view, &Subject::Cluster, Size { width: 900.0, height: 480.0 }).layout;
        let id = view.nodes.iter().find(|node| node.timer.is_some()).unwrap().id;
        let (r, centre) = (layout.radius, layout.node(id));
        let part = |x: f64, y: f64| {
            part_at(&layout, &view, Point { x: centre.x + x * r, y: centre.y + y * r })
        };
        assert_eq!(part(0.0, 0.0), None, "the disc opens a menu");
        assert_eq!(part(1.0, 0.0), Some((id, Part::Ring)));
        assert_eq!(part(-1.2, -0.72), Some((id, Part::Term)));
        assert_eq!(part(0.0, 1.4), Some((id, Part::Log)));
    }
}
