//! A line drawn across the stage: it cuts every link that it crosses.

use lab_core::explain::view::{Condition, StageView};

use crate::geometry::Point;
use crate::layout::Layout;
use crate::words;

/// The lines of the script language that cut the links between two points; `None` if there are
/// none.
pub fn lines(layout: &Layout, view: &StageView, from: Point, to: Point) -> Option<String> {
    let members = view.nodes.iter().filter(|node| node.condition != Condition::Removed);
    let members: Vec<u8> = members.map(|node| node.id).collect();
    let is_cut = |a: u8, b: u8| {
        view.links.iter().any(|link| (link.from, link.to) == (a, b) && link.cut)
            && view.links.iter().any(|link| (link.from, link.to) == (b, a) && link.cut)
    };
    let mut crossed = Vec::new();
    let mut open = Vec::new();
    for (place, &a) in members.iter().enumerate() {
        for &b in members.iter().skip(place + 1).filter(|b| !is_cut(a, **b)) {
            let is_crossed =
                layout.has_link(a, b) && cross(layout.node(a), layout.node(b), from, to);
            if is_crossed { &mut crossed } else { &mut open }.push((a, b));
        }
    }
    if crossed.is_empty() {
        return None;
    }
    let groups = groups(&members, &open);
    let group_of = |id: u8| groups.iter().position(|group| group.contains(&id));
    // `partition` repairs links within the groups, so there must be nothing to repair.
    let is_partition = groups.len() > 1
        && members.iter().enumerate().all(|(place, &a)| {
            let mut others = members.iter().skip(place + 1);
            others.all(|&b| (group_of(a) == group_of(b)) == open.contains(&(a, b)))
        });
    if is_partition {
        let names = groups
            .iter()
            .map(|group| group.iter().map(|id| words::node(*id)).collect::<Vec<_>>().join(" "));
        return Some(format!("partition {}", names.collect::<Vec<_>>().join(" | ")));
    }
    let cuts = crossed.iter().map(|(a, b)| format!("cut {} {}", words::node(*a), words::node(*b)));
    Some(cuts.collect::<Vec<_>>().join("\n"))
}

/// The nodes that open links connect, directly or through others.
fn groups(members: &[u8], open: &[(u8, u8)]) -> Vec<Vec<u8>> {
    let mut groups: Vec<Vec<u8>> = members.iter().map(|id| vec![*id]).collect();
    for &(a, b) in open {
        let place = |id: u8| groups.iter().position(|group| group.contains(&id));
        if let (Some(one), Some(other)) = (place(a), place(b))
            && one != other
        {
            let moved = groups.remove(one.max(other));
            if let Some(group) = groups.get_mut(one.min(other)) {
                group.extend(moved);
                sim::sort(group);
            }
        }
    }
    groups
}

/// Whether two straight lines cross.
fn cross(a: Point, b: Point, c: Point, d: Point) -> bool {
    let side = |from: Point, to: Point, at: Point| {
        (to.x - from.x) * (at.y - from.y) - (to.y - from.y) * (at.x - from.x) > 0.0
    };
    side(a, b, c) != side(a, b, d) && side(c, d, a) != side(c, d, b)
}

#[cfg(test)]
mod tests {
    use lab_core::explain::subjects::Subject;
    use lab_core::session::{Opening, Session};

    use super::*;
    use crate::geometry::Size;

    /// Draws a line between two points, given as fractions of the stage's size.
    fn drawn(setup: &str, from: (f64, f64), to: (f64, f64)) -> Option<String> {
        let setup = setup.to_owned();
        let opening = Opening { nodes: 5, setup, ..Opening::default() };
        let view = Session::new(opening).unwrap().stage();
        let layout =
            crate::draw(&view, &Subject::Cluster, Size { width: 800.0, height: 500.0 }).layout;
        let at = |(x, y): (f64, f64)| Point { x: x * 800.0, y: y * 500.0 };
        lines(&layout, &view, at(from), at(to))
    }

    #[test]
    fn a_line_through_the_cluster_divides_it() {
        let line = drawn("", (0.0, 0.32), (1.0, 0.32));
        assert_eq!(line.as_deref(), Some("partition n1 n2 | n3 n4 n5"));
    }

    #[test]
    fn a_short_line_cuts_single_links() {
        // Between the two upper nodes.
        let line = drawn("", (0.5, 0.0), (0.5, 0.25));
        assert_eq!(line.as_deref(), Some("cut n1 n2"));
        assert_eq!(drawn("", (0.0, 0.0), (0.1, 0.0)), None);
    }

    #[test]
    fn does_not_repair_links_that_were_cut_before() {
        let line = drawn("cut n3 n4", (0.0, 0.32), (1.0, 0.32)).unwrap();
        assert_eq!(line.lines().count(), 6, "{line}");
        assert!(line.lines().all(|line| line.starts_with("cut ")), "{line}");
    }
}
