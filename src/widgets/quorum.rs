//! The quorum widget: a table of cluster sizes, with the state of the lab's cluster in its row.

use catalogue::{spelled, t};
use lab_core::series::wire::{ClusterStatus, NodeStatus};

use crate::dom::{El, button, closest_attribute, el};
use crate::{boot, live};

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
    let panel = Panel {
        rows,
        nodes: el("div|class=widget-nodes|role=group").aria_label(&t!("quorum-table-buttons")),
        status: el("p|class=widget-status|role=status").text(&t!("quorum-table-starting")),
    };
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
            boot::act(&line);
            if line.starts_with("nodes ") {
                boot::act("until leader");
            }
        }
    });
    live::follow(&root, move |cluster| panel.show(cluster));
    Some(root)
}

impl Panel {
    fn show(&self, cluster: &ClusterStatus) {
        let reached = cluster.reachable;
        let has_quorum = reached >= cluster.quorum;
        for (size, row) in (1..).zip(&self.rows) {
            let is_here = size == cluster.voters;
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
    fn show_nodes(&self, cluster: &ClusterStatus) {
        let Some(host) = self.nodes.raw() else { return };
        let count = host.child_element_count() as usize;
        if count != cluster.nodes.len() {
            self.nodes.set_children(cluster.nodes.iter().map(|_| button("")));
        }
        let mut next = host.first_element_child();
        for NodeStatus { id, is_running } in &cluster.nodes {
            let Some(element) = next else { return };
            let node = format!("n{id}");
            let verb = if *is_running { "crash" } else { "restart" };
            let text = if *is_running {
                t!("quorum-table-crash", node)
            } else {
                t!("quorum-table-restart", node)
            };
            let _ = element.set_attribute("data-line", &format!("{verb} {node}"));
            let _ = element.toggle_attribute_with_force("data-down", !is_running);
            if element.text_content().as_deref() != Some(&text) {
                element.set_text_content(Some(&text));
            }
            next = element.next_element_sibling();
        }
    }
}

/// Says whether the cluster has a quorum, and which node is the leader.
fn status(cluster: &ClusterStatus) -> String {
    let (voters, quorum, count) = (cluster.voters, cluster.quorum, cluster.reachable);
    let (needed, available) = (spelled(quorum), spelled(count));
    let is_split = count < cluster.running;
    let nodes = match (count >= quorum, is_split) {
        (false, false) => return t!("quorum-table-too-few-running", needed, count, available),
        (false, true) => return t!("quorum-table-too-few-connected", needed, count, available),
        (true, false) => t!("quorum-table-enough-running", count, voters, quorum),
        (true, true) => t!("quorum-table-enough-connected", count, voters, quorum),
    };
    let leader = match cluster.leader {
        Some(id) => t!("quorum-table-leader", node = format!("n{id}")),
        None => t!("quorum-table-no-leader"),
    };
    format!("{nodes} {leader}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn says_whether_enough_nodes_are_running_and_connected() {
        let status = |voters, running, reachable, leader| {
            let (quorum, nodes) = (voters / 2 + 1, Vec::new());
            status(&ClusterStatus { voters, quorum, running, reachable, leader, nodes })
        };
        for (found, expected) in [
            (status(4, 2, 2, None), "Writes need three nodes, and only two are running."),
            (status(3, 1, 1, None), "Writes need two nodes, and only one is running."),
            (status(1, 0, 0, None), "No nodes are running, so writes fail."),
            (status(4, 4, 2, None), "Writes need three nodes, and only two can reach each other."),
            (status(3, 3, 1, None), "Writes need two nodes, and none can reach another."),
            (status(1, 1, 1, None), "The only node is running. There is no leader yet."),
            (
                status(4, 3, 3, Some(1)),
                "3 of 4 nodes are running, and writes need 3. n1 is the leader.",
            ),
            (
                status(5, 5, 3, Some(2)),
                "3 of 5 nodes can reach each other, and writes need 3. n2 is the leader.",
            ),
        ] {
            assert_eq!(found, expected);
        }
    }
}
