//! The quorum widget: a table of cluster sizes, with the state of the lab's cluster in its row.

use std::rc::Rc;

use catalogue::{spelled, t};

use crate::dom::{El, button, closest_attribute, el};
use crate::live;

/// What is told of the live cluster: `src/app/bridge.rs` writes it.
struct Cluster {
    voters: usize,
    quorum: usize,
    leader: Option<u8>,
    /// Every node: its number, and whether it runs.
    nodes: Vec<(u8, bool)>,
    /// How many of the voters hear each other, in the largest group.
    reachable: usize,
}

impl Cluster {
    /// Reads `voters quorum reachable leader` and for each node `number:up` or `number:down`.
    fn parse(text: &str) -> Option<Cluster> {
        let mut words = text.split(' ');
        let mut number = || words.next()?.parse::<usize>().ok();
        let (voters, quorum, reachable, leader) = (number()?, number()?, number()?, number()?);
        let node = |word: &str| {
            let (id, state) = word.split_once(':')?;
            Some((id.parse().ok()?, state == "up"))
        };
        let leader = u8::try_from(leader).ok().filter(|leader| *leader > 0);
        Some(Cluster { voters, quorum, leader, nodes: words.filter_map(node).collect(), reachable })
    }
}

/// The widget's elements.
struct Panel {
    rows: Vec<El>,
    nodes: El,
    status: El,
}

/// Creates the widget.
pub(crate) fn make() -> Option<El> {
    let head = el("tr");
    for name in [
        t!("quorum-table-nodes"),
        t!("quorum-table-quorum"),
        t!("quorum-table-tolerance"),
        t!("quorum-table-running"),
    ] {
        head.push(&el("th|scope=col").text(&name));
    }
    let (body, mut rows) = (el("tbody"), Vec::new());
    for nodes in 1..=7_u8 {
        let quorum = nodes / 2 + 1;
        let start = el("button|type=button|class=button")
            .set("data-line", &format!("nodes {nodes}"))
            .aria_label(&t!("quorum-table-start", nodes))
            .text(&nodes.to_string());
        let row = el("tr").children([
            &el("th|scope=row").child(&start),
            &el("td").text(&quorum.to_string()),
            &el("td").text(&(nodes - quorum).to_string()),
            &el("td|class=widget-reach").text(""),
        ]);
        body.push(&row);
        rows.push(row);
    }
    let table = el("table|class=widget-quorum").child(&el("thead").child(&head)).child(&body);
    let panel = Rc::new(Panel {
        rows,
        nodes: el("div|class=widget-nodes|role=group").aria_label(&t!("quorum-table-buttons")),
        status: el("p|class=widget-status|role=status").text(&t!("quorum-table-starting")),
    });
    let hint = el("p|class=hint").text(&t!("quorum-table-hint"));
    let root = el("div").children([
        &hint,
        &el("div|class=table|tabindex=0|role=region")
            .aria_label(&t!("quorum-table-label"))
            .child(&table),
        &panel.nodes,
        &panel.status,
    ]);
    let root = root.on("click", |event| {
        if let Some(line) = closest_attribute(event, "data-line") {
            live::act(&line);
            if line.starts_with("nodes ") {
                live::act("until leader");
            }
        }
    });
    live::follow(&root, "cluster", move |text| {
        if let Some(cluster) = Cluster::parse(text) {
            panel.show(&cluster);
        }
    });
    Some(root)
}

impl Panel {
    fn show(&self, cluster: &Cluster) {
        let reached = cluster.reachable;
        let has_quorum = reached >= cluster.quorum;
        for (at, row) in self.rows.iter().enumerate() {
            let is_here = at + 1 == cluster.voters;
            row.toggle_attribute("data-here", is_here);
            let cell = row.raw().and_then(|row| row.last_element_child());
            if let Some(cell) = cell {
                let text = if is_here {
                    t!("quorum-table-share", reached, voters = cluster.voters)
                } else {
                    String::new()
                };
                cell.set_text_content(Some(&text));
            }
        }
        self.show_nodes(cluster);
        self.status.set_text(&status(cluster));
        self.status.set_attribute("data-level", if has_quorum { "good" } else { "bad" });
    }

    /// Shows one button per node. Rebuilds them only when their number changes, to preserve focus.
    fn show_nodes(&self, cluster: &Cluster) {
        let Some(host) = self.nodes.raw() else { return };
        let count = host.child_element_count() as usize;
        if count != cluster.nodes.len() {
            self.nodes.set_children(cluster.nodes.iter().map(|_| button("")));
        }
        let mut next = host.first_element_child();
        for (id, up) in &cluster.nodes {
            let Some(element) = next else { return };
            let node = format!("n{id}");
            let verb = if *up { "crash" } else { "restart" };
            let text =
                if *up { t!("quorum-table-crash", node) } else { t!("quorum-table-restart", node) };
            let _ = element.set_attribute("data-line", &format!("{verb} {node}"));
            let _ = element.toggle_attribute_with_force("data-down", !up);
            if element.text_content().as_deref() != Some(&text) {
                element.set_text_content(Some(&text));
            }
            next = element.next_element_sibling();
        }
    }
}

/// Says whether the cluster has a quorum, and which node is the leader.
fn status(cluster: &Cluster) -> String {
    let (voters, quorum, count) = (cluster.voters, cluster.quorum, cluster.reachable);
    let (needed, available) = (spelled(quorum), spelled(count));
    if count < quorum {
        return t!("quorum-table-too-few-running", quorum, needed, count, available);
    }
    let nodes = t!("quorum-table-enough-running", count, voters, quorum);
    let leader = match cluster.leader {
        Some(id) => t!("quorum-table-leader", node = format!("n{id}")),
        None => t!("quorum-table-no-leader"),
    };
    format!("{nodes} {leader}")
}
