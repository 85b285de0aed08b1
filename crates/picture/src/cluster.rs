//! The cluster as SVG: links, nodes and clients.

use std::rc::Rc;

use catalogue::t;
use lab_core::explain::view::{ClientView, Condition, LinkView, StageView};
use yew::prelude::*;

use crate::StageAction;
use crate::client;
use crate::geometry::{Layout, Point, Rect, Size};
use crate::link::LinkPair;
use crate::node::{Node, NodePicture};
use crate::words::px;

/// Properties of [`ClusterPicture`].
#[derive(Properties, PartialEq)]
pub struct ClusterPictureProps {
    /// The cluster.
    pub view: Rc<StageView>,
    /// The size of the picture in CSS pixels.
    pub size: Size,
    /// Called when the reader clicks on something. Without it, nothing in the picture takes the
    /// focus.
    #[prop_or_default]
    pub on_action: Option<Callback<StageAction>>,
    /// Drawn above the links and below the nodes.
    #[prop_or_default]
    pub children: Html,
}

/// The links of a cluster, and above them its nodes and clients.
///
/// It calls no browser API while it renders, so it can be rendered on a server.
#[component]
pub fn ClusterPicture(props: &ClusterPictureProps) -> Html {
    let ClusterPictureProps { view, size, on_action, children } = props;
    let layout = Layout::of(view, *size);
    let view_box = format!("0 0 {size}");
    let onclick = on_action.as_ref().map(|on_action| {
        on_action.reform(|event: MouseEvent| {
            let (x, y) = (f64::from(event.offset_x()), f64::from(event.offset_y()));
            StageAction::Click(Point { x, y })
        })
    });
    let last_index = view.nodes.iter().map(|node| node.last_index).max().unwrap_or(0);
    let cards = client_cards(view, &layout);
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
                <g class="walls">
                    for wall in layout.walls(&view.groups) {
                        <path class="wall" d={wall.path} />
                    }
                </g>
                <g>
                    for (place, (there, back)) in link_pairs(view).into_iter().enumerate() {
                        <LinkPair
                            key={u32::from(there.from) * 8 + u32::from(there.to)}
                            {there}
                            {back}
                            {layout}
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
                if layout.is_roomy() {
                    <g>
                        { for cards.iter().map(|(client, node, at)| {
                            client::card(client, *node, &layout, *at)
                        }) }
                    </g>
                }
                if let Some((at, em)) = partition_label(view, &layout, &cards) {
                    <text class="wall-name" x={px(at.x)} y={px(at.y)} font-size={px(em)}>
                        { t!("picture-partition") }
                    </text>
                }
                <g>
                    for (place, node) in view.nodes.iter().enumerate() {
                        <Node
                            key={node.id}
                            node={NodePicture::new(node, last_index)}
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
fn link_pairs(view: &StageView) -> Vec<(LinkView, LinkView)> {
    let is_removed = |id: u8| {
        view.nodes.iter().any(|node| node.id == id && node.condition == Condition::Removed)
    };
    let pairs = view
        .links
        .iter()
        .filter(|link| link.from < link.to && !is_removed(link.from) && !is_removed(link.to));
    pairs
        .filter_map(|there| {
            let mut links = view.links.iter();
            let back = links.find(|link| link.from == there.to && link.to == there.from)?;
            Some((*there, *back))
        })
        .collect()
}

/// Clients that have asked a node, with that node and the position of their card.
fn client_cards<'a>(view: &'a StageView, layout: &Layout) -> Vec<(&'a ClientView, u8, Point)> {
    let clients = view.clients.iter().filter_map(|client| Some((client, client.node?)));
    let nodes: Vec<u8> = clients.clone().map(|(_, node)| node).collect();
    let places = layout.cards(&nodes, client::size(layout));
    clients.zip(places).map(|((client, node), at)| (client, node, at)).collect()
}

/// The label of a partition: the centre of its baseline and its font size. It is placed at an end
/// of a wall, where it covers nothing.
fn partition_label(
    view: &StageView,
    layout: &Layout,
    cards: &[(&ClientView, u8, Point)],
) -> Option<(Point, f64)> {
    if !layout.is_roomy() {
        return None;
    }
    let card = client::size(layout);
    let card_at = |at: Point| Rect { x: at.x, y: at.y, width: card.width, height: card.height };
    let nodes = view.nodes.iter().map(|node| layout.ground(node.id));
    let taken: Vec<Rect> = nodes.chain(cards.iter().map(|(_, _, at)| card_at(*at))).collect();
    let em = (layout.radius * 0.28).clamp(11.0, 26.0);
    let size = Size { width: em * 5.4, height: em * 1.5 };
    let centre = layout.centre();
    let place = |(end, up): (Point, f64)| {
        let x = if end.x < centre.x { end.x - size.width } else { end.x };
        let y = (end.y - size.height * up).max(30.0);
        layout.inside(Rect { x, y, width: size.width, height: size.height })
    };
    let ends: Vec<Point> = layout.walls(&view.groups).iter().flat_map(|wall| wall.ends).collect();
    let mut places = ends.iter().flat_map(|end| [0.5, 1.3, -0.3].map(|up| (*end, up))).map(place);
    let first = places.clone().next();
    let at = places.find(|place| !taken.iter().any(|other| other.meets(*place))).or(first)?;
    Some((Point { x: at.x + size.width / 2.0, y: at.y + em }, em))
}
