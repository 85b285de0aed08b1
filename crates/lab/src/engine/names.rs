//! Node names and the loopback addresses behind them.
//!
//! Scripts and transcripts use `n1:2379` as the client address and `n1:2380` as the peer address.
//! The real addresses are ports on 127.0.0.1.

use std::net::TcpListener;

use sim::NODES_MAX;
use sim::member::raft_core::NodeId;

/// Ports for the maximum number of nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Addresses {
    /// Client port and peer port of each node.
    ports: Vec<(u16, u16)>,
}

/// Whether a port serves clients or peers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PortKind {
    Client,
    Peer,
}

/// Start of the port range. The range is below the ephemeral ports, so no outgoing connection takes
/// a crashed node's port. All ports have five digits, so none is a prefix of another.
const FIRST_PORT: u16 = 10_100;
const LAST_PORT: u16 = 32_000;
/// Ports per run: one to reserve the block, and two for each possible node.
const PORTS: u16 = 1 + 2 * NODES_MAX as u16;

impl Addresses {
    /// Finds a block of free ports and reserves it. While the returned listener is open, no other
    /// run uses the block. `salt` varies where the search starts, for parallel runs.
    pub(super) fn free(salt: u32) -> Option<(Addresses, TcpListener)> {
        let listen = |port| TcpListener::bind(("127.0.0.1", port)).ok();
        let blocks = (LAST_PORT - FIRST_PORT) / PORTS;
        let start = u16::try_from(salt % u32::from(blocks)).ok()?;
        (start..blocks).chain(0..start).find_map(|block| {
            let first = FIRST_PORT + block * PORTS;
            let reservation = listen(first)?;
            let ports: Vec<u16> = (first + 1..first + PORTS).collect();
            let held: Option<Vec<TcpListener>> = ports.iter().copied().map(listen).collect();
            held?;
            let pairs = ports.chunks_exact(2);
            let ports = pairs.filter_map(|pair| Some((*pair.first()?, *pair.get(1)?))).collect();
            Some((Addresses { ports }, reservation))
        })
    }

    fn port(&self, node: NodeId, kind: PortKind) -> u16 {
        let pair = self.ports.get(usize::from(node.0).wrapping_sub(1)).copied().unwrap_or_default();
        if kind == PortKind::Client { pair.0 } else { pair.1 }
    }

    /// A node's client port.
    pub(super) fn client_port(&self, node: NodeId) -> u16 {
        self.port(node, PortKind::Client)
    }

    /// A node's address for `--endpoints`.
    pub(super) fn endpoint(&self, node: NodeId) -> String {
        format!("127.0.0.1:{}", self.port(node, PortKind::Client))
    }

    /// A node's client URL.
    pub(super) fn client_url(&self, node: NodeId) -> String {
        format!("http://{}", self.endpoint(node))
    }

    /// A node's peer URL.
    pub(super) fn peer_url(&self, node: NodeId) -> String {
        format!("http://127.0.0.1:{}", self.port(node, PortKind::Peer))
    }

    /// Replaces loopback addresses with node names in a program's output.
    pub(super) fn to_lab(&self, text: &str) -> String {
        let mut named = text.to_owned();
        for (number, (client, peer)) in (1..).zip(&self.ports) {
            for (port, kind) in [(client, 2379), (peer, 2380)] {
                named = named.replace(&format!("127.0.0.1:{port}"), &format!("n{number}:{kind}"));
            }
        }
        named
    }
}

/// Removes log lines from standard error: etcdctl's JSON lines and etcdutl's tab-separated ones.
pub(super) fn without_log_lines(text: &str) -> String {
    // Keep fatal messages, because they explain why the program exited.
    let is_log = |line: &str| {
        ["debug", "info", "warn"].iter().any(|level| {
            line.starts_with(&format!("{{\"level\":\"{level}\"")) && line.trim_end().ends_with('}')
                || line.starts_with("20") && line.split('\t').nth(1) == Some(level)
        })
    };
    text.split_inclusive('\n').filter(|line| !is_log(line)).collect()
}

#[cfg(test)]
impl Addresses {
    /// n1 has the ports 20000 and 20001, n2 the next two, and so on.
    pub(super) fn example() -> Addresses {
        Addresses { ports: (0..7).map(|node| (20_000 + 2 * node, 20_001 + 2 * node)).collect() }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Proves: addresses in etcdctl's output are replaced with node names.
    #[test]
    fn addresses_become_names() {
        let lab = |text: &str| Addresses::example().to_lab(text);
        assert_eq!(lab("127.0.0.1:20002 is healthy"), "n2:2379 is healthy");
        assert_eq!(lab("n1=http://127.0.0.1:20001,"), "n1=http://n1:2380,");
        assert_eq!(lab("127.0.0.1:9 20002"), "127.0.0.1:9 20002");
    }

    /// Proves: a run's ports are distinct and free, and a concurrent run gets different ones.
    #[test]
    fn runs_do_not_share_ports() {
        let salt = std::process::id();
        let (one, reservation) = Addresses::free(salt).expect("there are some");
        let (other, _reservation) = Addresses::free(salt).expect("there are more");
        let all = |addresses: &Addresses| -> Vec<u16> {
            addresses.ports.iter().flat_map(|(client, peer)| [*client, *peer]).collect()
        };
        let ports: BTreeSet<u16> = all(&one).into_iter().chain(all(&other)).collect();
        assert_eq!(ports.len(), 28);
        assert!(all(&one).iter().all(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()));
        drop(reservation);
    }

    /// Proves: the client library's warnings are removed, and etcdctl's own errors are kept.
    #[test]
    fn log_lines_are_left_out() {
        let text =
            "{\"level\":\"warn\",\"ts\":\"2021\",\"msg\":\"retrying\"}\nError: {\"level\":1}\n";
        assert_eq!(without_log_lines(text), "Error: {\"level\":1}\n");
        let text = "2026-12-23T21:58:40Z\tinfo\trestored snapshot\t{}\nError: open b.db\n";
        assert_eq!(without_log_lines(text), "Error: open b.db\n");
        let fatal = "{\"level\":\"fatal\",\"msg\":\"conflicting\"}\n";
        assert_eq!(without_log_lines(fatal), fatal);
    }
}
