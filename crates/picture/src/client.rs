//! The card of a client at the edge of the stage: its last request and what it knows about it.

use catalogue::t;
use lab_core::explain::facts::Answer;
use lab_core::explain::view::ClientView;
use yew::prelude::*;

use super::geometry::{Layout, Point, Size};
use crate::words::{self, px};

/// The font size in a card.
fn em(layout: &Layout) -> f64 {
    (layout.radius * 0.27).clamp(11.0, 26.0)
}

/// The size of a card.
pub(crate) fn size(layout: &Layout) -> Size {
    let em = em(layout);
    Size { width: em * 11.6, height: em * 4.9 }
}

/// The card of a client, with its upper left corner at `at` and a line to the node that it asked.
pub(crate) fn card(client: &ClientView, node: u8, layout: &Layout, at: Point) -> Html {
    let em = em(layout);
    let Size { width, height } = size(layout);
    let node = layout.node(node);
    let is_left = at.x < node.x;
    let rim = layout.radius * if is_left { -1.3 } else { 1.3 };
    let start = Point { x: if is_left { at.x + width } else { at.x }, y: at.y + height / 2.0 };
    let end = Point { x: node.x + rim, y: node.y };
    let knows = words::knows(client.knows);
    let answer = match &client.answer {
        Answer::Pending | Answer::Done => knows,
        answer => format!("{knows} · {answer}"),
    };
    let name = if client.paused {
        t!("client-card-name-paused", client = client.name)
    } else {
        t!("client-card-name", client = client.name)
    };
    let text = |class: &'static str, line: f64, text: String| {
        html! {
            <text {class} x={px(at.x + em * 0.9)} y={px(at.y + em * line)} font-size={px(em)}>
                { text }
            </text>
        }
    };
    html! {
        <g key={&*client.name} class="client" data-knows={words::knows_class(client.knows)}>
            <path class="client-line" d={format!("M{start}L{end}")} />
            <rect rx="7" x={px(at.x)} y={px(at.y)} width={px(width)} height={px(height)} />
            { text("client-name", 1.45, name) }
            { text("client-asked", 2.8, words::cut(&client.request, 16)) }
            { text("client-knows", 4.1, words::cut(&answer, 20)) }
        </g>
    }
}
