//! Node names and the loopback addresses behind them.
//!
//! In a script and in its transcript nodes are `n1:2379` for clients and `n1:2380` for each other;
//! really they are ports of 127.0.0.1.

use std::net::TcpListener;

use sim::NODES_MAX;
use sim::member::raft_core::NodeId;

/// Ports of all nodes that there could be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Addresses {
    /// For each node, the port for clients and the one for the other nodes.
    ports: Vec<(u16, u16)>,
}

/// What a port is for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Door {
    Client,
    Peer,
}

/// Below what systems give to outgoing connections, so that nobody takes a port while its node is
/// down; five digits, so that none is another's beginning.
const FIRST_PORT: u16 = 10_100;
const LAST_PORT: u16 = 32_000;
/// Ports of a run: one for its claim, two for each node that there could be.
const PORTS: u16 = 1 + 2 * NODES_MAX as u16;

impl Addresses {
    /// Finds free ports and claims them. While the claim lives, no other run takes the port of a node
    /// that is down. `salt` is where the search starts, for runs side by side.
    pub(super) fn free(salt: u32) -> Option<(Addresses, TcpListener)> {
        let listen = |port| TcpListener::bind(("127.0.0.1", port)).ok();
        let blocks = (LAST_PORT - FIRST_PORT) / PORTS;
        let start = u16::try_from(salt % u32::from(blocks)).ok()?;
        (start..blocks).chain(0..start).find_map(|block| {
            let first = FIRST_PORT + block * PORTS;
            let claim = listen(first)?;
            let ports: Vec<u16> = (first + 1..first + PORTS).collect();
            let held: Option<Vec<TcpListener>> = ports.iter().copied().map(listen).collect();
            held?;
            let pairs = ports.chunks_exact(2);
            let ports = pairs.filter_map(|pair| Some((*pair.first()?, *pair.get(1)?))).collect();
            Some((Addresses { ports }, claim))
        })
    }

    fn port(&self, node: NodeId, door: Door) -> u16 {
        let pair = self.ports.get(usize::from(node.0).wrapping_sub(1)).copied().unwrap_or_default();
        if door == Door::Client { pair.0 } else { pair.1 }
    }

    /// The port for clients.
    pub(super) fn client_port(&self, node: NodeId) -> u16 {
        self.port(node, Door::Client)
    }

    /// How an endpoint is named to etcdctl.
    pub(super) fn endpoint(&self, node: NodeId) -> String {
        format!("127.0.0.1:{}", self.port(node, Door::Client))
    }

    /// Where clients find a node.
    pub(super) fn client_url(&self, node: NodeId) -> String {
        format!("http://{}", self.endpoint(node))
    }

    /// Where other nodes find a node.
    pub(super) fn peer_url(&self, node: NodeId) -> String {
        format!("http://127.0.0.1:{}", self.port(node, Door::Peer))
    }

    /// What a program wrote, with the nodes' names for their addresses.
    pub(super) fn to_lab(&self, text: &str) -> String {
        let mut named = text.to_owned();
        for (number, (client, peer)) in (1..).zip(&self.ports) {
            for (port, door) in [(client, 2379), (peer, 2380)] {
                named = named.replace(&format!("127.0.0.1:{port}"), &format!("n{number}:{door}"));
            }
        }
        named
    }
}

/// Standard error of etcdctl without the log lines that its client library writes into it, and that
/// of etcdutl without its own, which have a time and tabs.
pub(super) fn without_log_lines(text: &str) -> String {
    // One that ends the program says why, and stays.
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

    /// Proves: addresses in what etcdctl writes come back as names.
    #[test]
    fn addresses_become_names() {
        let lab = |text: &str| Addresses::example().to_lab(text);
        assert_eq!(lab("127.0.0.1:20002 is healthy"), "n2:2379 is healthy");
        assert_eq!(lab("n1=http://127.0.0.1:20001,"), "n1=http://n1:2380,");
        assert_eq!(lab("127.0.0.1:9 20002"), "127.0.0.1:9 20002");
    }

    /// Proves: a run has different, free ports, and another run gets others while its claim lives.
    #[test]
    fn runs_do_not_share_ports() {
        let salt = std::process::id();
        let (one, claim) = Addresses::free(salt).expect("there are some");
        let (other, _claim) = Addresses::free(salt).expect("there are more");
        let all = |addresses: &Addresses| -> Vec<u16> {
            addresses.ports.iter().flat_map(|(client, peer)| [*client, *peer]).collect()
        };
        let ports: BTreeSet<u16> = all(&one).into_iter().chain(all(&other)).collect();
        assert_eq!(ports.len(), 28);
        assert!(all(&one).iter().all(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()));
        drop(claim);
    }

    /// Proves: the client library's warnings go, and what etcdctl itself writes stays.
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
