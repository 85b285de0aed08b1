//! Remarks about a command in the terminal. They are in English, like the command's output.

use sim::member::raft_core::NodeId;
use sim::{Certificates, Cluster};

use crate::explain::words::join;

/// Explains what a command without a timeout waits for: none of these servers is up.
pub(crate) fn waits_for(cluster: &Cluster, nodes: &[NodeId]) -> String {
    let config = cluster.configuration();
    let were_removed = !nodes.iter().any(|node| config.contains(*node));
    let state = match (nodes, were_removed) {
        ([_], true) => "was removed",
        ([_], false) => "is down",
        (_, true) => "were removed",
        (_, false) => "are down",
    };
    let who = join(nodes);
    format!("{who} {state}: this command has no timeout and waits until you press Ctrl-C")
}

/// The warning that a real client prints before it gives up.
pub(crate) const EXPIRED: &str = "a server's handshake failed: x509: certificate has expired";

/// Explains why no server talks to a client.
pub(crate) fn not_admitted(certificates: Certificates) -> &'static str {
    match certificates {
        Certificates::Expired => {
            "the certificates have expired; set certificates on makes new ones"
        }
        Certificates::On | Certificates::Off => {
            "the servers ask for a certificate: add --cacert=ca.crt --cert=client.crt \
             --key=client.key"
        }
    }
}

/// Says when members can change again, after etcd has refused a change because of an unhealthy
/// member (`--strict-reconfig-check`).
pub(crate) fn when_healthy(cluster: &Cluster) -> String {
    let left = |node: &sim::Node| {
        node.member().and_then(|it| it.healthy_in(node.local_time(cluster.now())))
    };
    let are_connected =
        cluster.nodes().filter(|node| node.is_running()).all(|node| left(node).is_some());
    let advice = if are_connected {
        "wait a few seconds, and try again"
    } else {
        "first repair the cluster"
    };
    format!("{advice}: members can change when all of them have been connected for 5s")
}
