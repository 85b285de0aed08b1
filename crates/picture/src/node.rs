//! A node: its disc with role, term and votes, and the end of its log.

use catalogue::t;
use lab_core::explain::view::{Condition, Disk, LogCell, NodeView, Role, Seat, VotesView};
use yew::prelude::*;

use crate::StageAction;
use crate::geometry::{Layout, Rect};
use crate::menu::Target;
use crate::menu_button::menu_button;
use crate::words::{self, px};

/// Number of log entries shown below a node.
const LOG_CELLS: u64 = 6;
/// Distance from one log square to the next, in widths of a square.
const CELL_STEP: f64 = 1.12;

/// What the SVG shows of a node. The timer moves and is drawn on the canvas.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct NodePicture {
    id: u8,
    condition: Condition,
    seat: Seat,
    role: Role,
    term: u64,
    votes: Option<VotesView>,
    disk: Disk,
    /// The last log entries; `None` where this node has none.
    log: Vec<Option<LogCell>>,
    /// Whether the log has entries before those in `log`.
    has_earlier: bool,
    last_index: u64,
    commit: u64,
}

impl NodePicture {
    /// `last_index` is the highest index of any node, so that logs of different lengths line up.
    pub(crate) fn new(node: &NodeView, last_index: u64) -> NodePicture {
        let first = last_index.saturating_sub(LOG_CELLS).saturating_add(1).max(1);
        let log = (first..=last_index)
            .map(|index| node.log.iter().find(|cell| cell.index == index).copied())
            .collect();
        NodePicture {
            id: node.id,
            condition: node.condition,
            seat: node.seat,
            role: node.role,
            term: node.term,
            votes: node.votes.clone(),
            disk: node.disk,
            log,
            has_earlier: first > 1,
            last_index: node.last_index,
            commit: node.commit,
        }
    }

    fn leads(&self) -> bool {
        self.role == Role::Leader && self.condition == Condition::Running
    }
}

/// The accessible name, with everything that the picture shows.
fn label(node: &NodePicture) -> String {
    let mut sentences = vec![t!(
        "picture-node",
        node = words::node(node.id),
        standing = words::standing(node.condition, node.seat, node.role),
        term = node.term,
        last = node.last_index,
        commit = node.commit,
    )];
    if let Some(VotesView { granted, needed, .. }) = &node.votes {
        sentences.push(t!("picture-node-votes", count = granted.len(), needed));
    }
    match node.disk {
        Disk::Quick => {}
        Disk::Slow => sentences.push(t!("picture-node-disk-slow")),
        Disk::Saving => sentences.push(t!("picture-node-disk-saving")),
    }
    sentences.join(" ")
}

#[derive(Properties, PartialEq)]
pub(crate) struct NodeProps {
    pub(crate) node: NodePicture,
    pub(crate) layout: Layout,
    /// Whether the Tab key stops here. Arrow keys go to the other nodes.
    pub(crate) focusable: bool,
    pub(crate) on_action: Option<Callback<StageAction>>,
}

#[component]
pub(crate) fn Node(props: &NodeProps) -> Html {
    let NodeProps { node, layout, focusable, on_action } = props;
    let r = layout.radius;
    let state = match node.condition {
        Condition::Running => words::role_class(node.role),
        Condition::Paused => "paused",
        Condition::Crashed | Condition::Destroyed | Condition::Unstarted => "crashed",
        Condition::Removed => "removed",
    };
    // Nodes without a vote are smaller.
    let disc = if node.seat == Seat::Learner { r * 0.8 } else { r };
    let is_running = node.condition == Condition::Running;
    let (target, label) = (Target::Node(node.id), label(node));
    let focus_ring = html! { <circle class="node-focus" r={px(r * 1.42)} /> };
    html! {
        <g
            class="node"
            data-state={state}
            data-hue={words::hue(node.term)}
            transform={format!("translate({})", layout.node(node.id))}
        >
            { menu_button("node-button", target, label, *focusable, on_action, focus_ring) }
            <g class="node-picture" aria-hidden="true">
                if node.leads() {
                    <circle class="node-halo" r={px(r * 1.3)} />
                    <circle
                        class="node-track"
                        r={px(r * 1.17)}
                        stroke-width={px((r * 0.085).max(2.0))}
                    />
                }
                <circle class="node-disc" r={px(disc)} />
                { disc_text(node, r) }
                if let Some(votes) = node.votes.as_ref().filter(|_| is_running) {
                    { tally(votes, node.role, r) }
                }
                { term_tag(node.term, r) }
                if node.disk != Disk::Quick {
                    { disk_sign(node.disk, r) }
                }
                { log_strip(node, r) }
            </g>
        </g>
    }
}

/// The name and the role, or a sign for a node that is down or paused.
fn disc_text(node: &NodePicture, r: f64) -> Html {
    let is_down = matches!(node.condition, Condition::Crashed | Condition::Destroyed);
    // A small disc shows the role by its colours alone.
    let has_role = r >= 27.0;
    html! {
        <>
            if is_down {
                <path class="node-mark" d={cross(r * 0.62)} />
            } else if node.condition == Condition::Paused {
                <path class="node-mark" d={pause_sign(r)} />
            }
            <text
                class="node-name"
                y={px(r * if has_role { 0.06 } else { 0.2 })}
                font-size={px((r * 0.46).max(12.0))}
            >
                { words::node(node.id) }
            </text>
            if has_role {
                <text
                    class="node-role"
                    y={px(r * if is_down { 0.5 } else { 0.44 })}
                    font-size={px((r * 0.26).max(9.5))}
                >
                    { words::standing(node.condition, node.seat, node.role) }
                </text>
            }
        </>
    }
}

fn cross(arm: f64) -> String {
    let arm = px(arm);
    format!("M-{arm} -{arm}L{arm} {arm}M{arm} -{arm}L-{arm} {arm}")
}

fn pause_sign(r: f64) -> String {
    let (left, right, top, height) = (px(-r * 0.14), px(r * 0.14), px(-r * 0.78), px(r * 0.34));
    format!("M{left} {top}v{height}M{right} {top}v{height}")
}

/// The count of votes, above the node.
fn tally(votes: &VotesView, role: Role, r: f64) -> Html {
    let text = if role == Role::Candidate {
        t!("picture-tally", count = votes.granted.len(), needed = votes.needed)
    } else {
        t!("picture-tally-pre-vote")
    };
    html! {
        <text class="tally" y={px(-r * 1.42)} font-size={px((r * 0.26).clamp(11.0, 20.0))}>
            { text }
        </text>
    }
}

/// The area of the term's tag, relative to the centre of the node.
pub(crate) fn term_area(term: u64, r: f64) -> Rect {
    let size = term_size(r);
    let half_width = size * (0.55 + 0.31 * term_text(term).len() as f64);
    let (width, height) = (half_width * 2.0, size * 1.6);
    Rect { x: r * 0.86 - half_width, y: -r * 0.86 - size * 0.8, width, height }
}

fn term_size(r: f64) -> f64 {
    (r * 0.28).max(9.5)
}

fn term_text(term: u64) -> String {
    format!("t{term}")
}

fn term_tag(term: u64, r: f64) -> Html {
    let (area, size) = (term_area(term, r), term_size(r));
    html! {
        <g class="node-term">
            <rect
                x={px(area.x)}
                y={px(area.y)}
                width={px(area.width)}
                height={px(area.height)}
                rx={px(size * 0.8)}
            />
            <text
                x={px(area.x + area.width / 2.0)}
                y={px(area.y + size * 1.15)}
                font-size={px(size)}
            >
                { term_text(term) }
            </text>
        </g>
    }
}

/// A small drum at the lower left, which is full while the node waits for its slow disk.
fn disk_sign(disk: Disk, r: f64) -> Html {
    let (half, height) = ((r * 0.2).max(7.0), (r * 0.3).max(10.0));
    let (x, y) = (-r * 0.86, r * 0.6);
    let (left, top, rim) = (px(x - half), px(y), px(half * 0.4));
    let (width, depth) = (px(half * 2.0), px(height));
    let side = format!(
        "M{left} {top}v{depth}a{half} {rim} 0 0 0 {width} 0v-{depth}a{half} {rim} 0 0 1 -{width} 0Z",
        half = px(half),
    );
    let state = if disk == Disk::Saving { "saving" } else { "idle" };
    html! {
        <g class="node-drum" data-state={state}>
            <path d={side} />
            <ellipse cx={px(x)} cy={top} rx={px(half)} ry={rim} />
        </g>
    }
}

/// The area of a log with `cells` squares, relative to the centre of the node.
pub(crate) fn log_area(cells: usize, r: f64) -> Rect {
    let side = cell_side(r);
    let width = side * CELL_STEP * cells as f64;
    Rect { x: -width / 2.0, y: r * 1.45, width, height: side }
}

fn cell_side(r: f64) -> f64 {
    (r * 0.44).max(7.0)
}

/// The end of the log. Filled cells are committed, dashed ones are not, empty ones are missing.
fn log_strip(node: &NodePicture, r: f64) -> Html {
    let side = cell_side(r);
    let step = side * CELL_STEP;
    let area = log_area(node.log.len(), r);
    let (left, top) = (area.x + (step - side) / 2.0, area.y);
    let x = |place: usize| left + step * place as f64;
    let state = |cell: &Option<LogCell>| match cell {
        None => "missing",
        Some(LogCell { committed: true, .. }) => "committed",
        Some(LogCell { committed: false, .. }) => "pending",
    };
    html! {
        <g class="strip">
            if node.has_earlier {
                <text
                    class="strip-more"
                    x={px(left - side * 0.55)}
                    y={px(top + side * 0.6)}
                    font-size={px(side * 0.8)}
                >
                    { "…" }
                </text>
            }
            for (place, cell) in node.log.iter().enumerate() {
                <g data-hue={cell.map(|cell| words::hue(cell.term))}>
                    <rect
                        class="cell"
                        data-state={state(cell)}
                        x={px(x(place))}
                        y={px(top)}
                        width={px(side)}
                        height={px(side)}
                        rx={px(side * 0.2)}
                    />
                    if let Some(cell) = cell.filter(|_| side >= 11.0) {
                        <text
                            class="cell-term"
                            data-state={state(&Some(cell))}
                            x={px(x(place) + side / 2.0)}
                            y={px(top + side * 0.71)}
                            font-size={px(side * 0.6)}
                        >
                            { cell.term }
                        </text>
                    }
                </g>
            }
        </g>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(log: &[(u64, u64, bool)]) -> NodeView {
        let cell =
            |&(index, term, committed): &(u64, u64, bool)| LogCell { index, term, committed };
        NodeView {
            id: 2,
            condition: Condition::Running,
            seat: Seat::Voter,
            role: Role::Follower,
            term: 3,
            vote: None,
            leader: None,
            commit: 1,
            applied: 1,
            durable: 2,
            last_index: 2,
            log: log.iter().map(cell).collect(),
            timer: None,
            votes: None,
            progress: Vec::new(),
            revision: 1,
            keys: Vec::new(),
            clock_ppm: 1_000_000,
            disk: Disk::Quick,
        }
    }

    #[test]
    fn logs_line_up_with_gaps_for_missing_entries() {
        let picture = NodePicture::new(&node(&[(1, 1, true), (2, 3, false)]), 3);
        let terms: Vec<_> = picture.log.iter().map(|cell| cell.map(|cell| cell.term)).collect();
        assert_eq!(terms, [Some(1), Some(3), None]);
        assert!(!picture.has_earlier);
        assert!(NodePicture::new(&node(&[]), 9).has_earlier);
        assert_eq!(NodePicture::new(&node(&[]), 9).log.len(), 6);
    }

    #[test]
    fn the_label_describes_the_disc() {
        assert_eq!(
            label(&NodePicture::new(&node(&[]), 9)),
            "n2: follower, term 3. Its log ends at index 2. Its commit index is 1."
        );
    }
}
