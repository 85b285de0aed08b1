//! A drawing as SVG: the view's shapes, with links and nodes between them.

use std::rc::Rc;

use catalogue::t;
use lab_core::explain::view::{Condition, LinkView, StageView};
use yew::prelude::*;

use crate::geometry::Point;
use crate::layout::Layout;
use crate::link::LinkPair;
use crate::node::{Node, NodePicture};
use crate::sheet::Shapes;
use crate::{Drawing, StageAction};

/// Properties of [`ClusterPicture`].
#[derive(Properties, PartialEq)]
pub struct ClusterPictureProps {
    /// The cluster.
    pub view: Rc<StageView>,
    /// The places of its nodes, and everything around them.
    pub drawing: Rc<Drawing>,
    /// Called when the reader clicks on something. Without it, nothing in the picture takes the
    /// focus.
    #[prop_or_default]
    pub on_action: Option<Callback<StageAction>>,
    /// Drawn above the links and below the nodes.
    #[prop_or_default]
    pub children: Html,
}

/// The links of a cluster, and above them its nodes.
///
/// It calls no browser API while it renders, so it can be rendered on a server.
#[component]
pub fn ClusterPicture(props: &ClusterPictureProps) -> Html {
    let ClusterPictureProps { view, drawing, on_action, children } = props;
    let Drawing { layout, zoom, .. } = **drawing;
    let view_box = format!("0 0 {}", layout.size());
    let onclick = on_action.as_ref().map(|on_action| {
        on_action.reform(|event: MouseEvent| {
            let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
            StageAction::Click(Point { x, y })
        })
    });
    let nodes = view.nodes.iter().filter(|node| layout.find(node.id).is_some());
    html! {
        <>
            <svg
                id="stage"
                class="stage-picture"
                role="group"
                aria-label={t!("picture-links")}
                tabindex="-1"
                viewBox={view_box.clone()}
                {onclick}
            >
                <Shapes shapes={&drawing.back} {zoom} />
                <g>
                    for (place, (there, back)) in link_pairs(view, &layout).into_iter().enumerate() {
                        <LinkPair
                            key={u32::from(there.from) * 8 + u32::from(there.to)}
                            {there}
                            {back}
                            {layout}
                            is_quiet={is_quiet(view, &layout, &there, &back)}
                            focusable={place == 0}
                            {on_action}
                        />
                    }
                </g>
            </svg>
            { children.clone() }
            <svg
                class="stage-picture stage-top"
                role="group"
                aria-label={t!("picture-nodes")}
                viewBox={view_box}
            >
                <Shapes shapes={&drawing.front} {zoom} />
                <g>
                    for (place, node) in nodes.enumerate() {
                        <Node
                            key={node.id}
                            node={NodePicture::new(node, view)}
                            {layout}
                            focusable={place == 0}
                            {on_action}
                        />
                    }
                </g>
            </svg>
        </>
    }
}

/// Both directions between each pair of nodes that were not removed, the lower node first.
fn link_pairs(view: &StageView, layout: &Layout) -> Vec<(LinkView, LinkView)> {
    let is_removed = |id: u8| {
        view.nodes.iter().any(|node| node.id == id && node.condition == Condition::Removed)
    };
    let pairs = view.links.iter().filter(|link| {
        link.from < link.to
            && layout.has_link(link.from, link.to)
            && !is_removed(link.from)
            && !is_removed(link.to)
    });
    pairs
        .filter_map(|there| {
            let mut links = view.links.iter();
            let back = links.find(|link| link.from == there.to && link.to == there.from)?;
            Some((*there, *back))
        })
        .collect()
}

/// Whether a link shows only while it is pointed at: a wall stands for it, or it would only add an
/// arc above a row of nodes.
fn is_quiet(view: &StageView, layout: &Layout, there: &LinkView, back: &LinkView) -> bool {
    let (a, b) = (there.from, there.to);
    let is_plain =
        |link: &LinkView| !(link.cut || link.clogged || link.odd_latency || link.odd_loss);
    let is_parted =
        view.sides.iter().any(|side| side.nodes.contains(&a) != side.nodes.contains(&b));
    let is_walled = there.cut && back.cut && is_parted;
    match layout.is_blocked(a, b) {
        true => is_walled || (is_plain(there) && is_plain(back)),
        false => is_walled && layout.log.is_some(),
    }
}
