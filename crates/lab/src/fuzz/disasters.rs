//! What some seeds draw besides: machines that never come back, and operators who replace them;
//! certificates that clients lack or that have expired; and backups.

use sim::member::raft_core::{NodeId, NodeSet};
use sim::{Cluster, NODES_MAX};

use super::mix::{Dice, member};

/// Which of all random numbers are this part's own: a new draw here shifts nothing elsewhere.
const STREAM: u64 = 0x646f_6f6d;

/// The flags of a client that has a certificate.
const SHOWN: &str = "etcdctl --cacert=ca.crt --cert=client.crt --key=client.key ";

/// The file that all backups of a run go to.
pub(super) const BACKUP: &str = "backup.db";

/// A seed's disasters.
pub(super) struct Disasters {
    dice: Dice,
    destroys: bool,
    has_certificates: bool,
    saves: bool,
    /// Size of the cluster at first: operators see to it that it has as many members again.
    size: usize,
    /// Every list of voters that there ever was.
    voters: Vec<NodeSet>,
}

impl Disasters {
    /// Those of a seed, if it has any.
    pub(super) fn of(seed: u64, nodes: u8) -> Disasters {
        let mut dice = Dice::new(seed ^ STREAM);
        Disasters {
            destroys: dice.one_in(3),
            has_certificates: dice.one_in(5),
            saves: dice.one_in(3),
            size: usize::from(nodes),
            voters: Vec::new(),
            dice,
        }
    }

    /// Takes note of who votes.
    pub(super) fn observe(&mut self, cluster: &Cluster) {
        let voters = cluster.configuration().voters;
        if !self.voters.contains(&voters) {
            self.voters.push(voters);
        }
    }

    /// A line instead of a fault, now and then. `removed` are those that were to be removed, be it
    /// done or not.
    pub(super) fn fault(
        &mut self,
        target: NodeId,
        removed: &mut Vec<NodeId>,
        cluster: &Cluster,
    ) -> Option<String> {
        if self.has_certificates && self.dice.one_in(4) {
            let certificates = self.dice.pick(&["on", "on", "expired", "off"]);
            return Some(format!("set certificates {certificates}"));
        }
        if !self.destroys || !self.dice.one_in(3) {
            return None;
        }
        self.replaces(removed, cluster).or_else(|| {
            let node = cluster.node(target);
            let is_there = node.starts() > 0 && !node.has_parted() && !node.is_destroyed();
            let may_go = is_there && self.survive_without(target, removed, cluster);
            may_go.then(|| format!("destroy {target}"))
        })
    }

    /// What operators do next about a machine that was destroyed.
    fn replaces(&mut self, removed: &mut Vec<NodeId>, cluster: &Cluster) -> Option<String> {
        if !has_lost_machines(cluster) {
            return None;
        }
        if let Some(node) = cluster.members().find(|node| node.is_destroyed()) {
            if !removed.contains(&node.id()) {
                removed.push(node.id());
            }
            return Some(member(&format!("remove ${}", node.id())));
        }
        if let Some(node) = cluster.members().find(|node| node.starts() == 0) {
            return Some(format!("start {}", node.id()));
        }
        let next = NodeId(cluster.node_count() + 1);
        let lacks_one = cluster.members().count() < self.size && next.0 <= NODES_MAX;
        lacks_one.then(|| member(&format!("add {next} --peer-urls=http://{next}:2380")))
    }

    /// Whether a majority of every list of voters that there ever was remains without this node: a
    /// server that starts again may go by an old one until it hears of the newest.
    pub(super) fn survive_without(
        &self,
        node: NodeId,
        removed: &[NodeId],
        cluster: &Cluster,
    ) -> bool {
        let remains = |other: &NodeId| {
            let it = cluster.node(*other);
            *other != node && !removed.contains(other) && !it.is_destroyed() && !it.has_parted()
        };
        self.voters.iter().all(|list| 2 * list.iter().filter(remains).count() > list.len())
    }

    /// A backup instead of a call, now and then.
    pub(super) fn call(&mut self, node: NodeId) -> Option<String> {
        let saves = self.saves && self.dice.one_in(40);
        saves.then(|| format!("client s etcdctl --endpoints={node} snapshot save {BACKUP}"))
    }

    /// Gives most clients a certificate, if there are any.
    pub(super) fn equip(&mut self, line: String) -> String {
        if self.has_certificates && line.contains("etcdctl ") && !self.dice.one_in(4) {
            return line.replacen("etcdctl ", SHOWN, 1);
        }
        line
    }
}

/// Whether a machine was destroyed.
pub(super) fn has_lost_machines(cluster: &Cluster) -> bool {
    cluster.nodes().any(sim::Node::is_destroyed)
}
