//! Extra scenarios for some seeds: destroyed and replaced machines, missing or expired
//! certificates, and backups.

use sim::member::raft_core::{NodeId, NodeSet};
use sim::{Cluster, NODES_MAX};

use super::mix::{Dice, member};

/// Selects a separate random stream, so that changes here don't affect other random choices.
const STREAM: u64 = 0x646f_6f6d;

/// An etcdctl command prefix with client certificate flags.
const WITH_CERTIFICATE: &str = "etcdctl --cacert=ca.crt --cert=client.crt --key=client.key ";

/// File name used for every backup in a run.
pub(super) const BACKUP: &str = "backup.db";

/// A seed's disasters.
pub(super) struct Disasters {
    dice: Dice,
    destroys: bool,
    has_certificates: bool,
    saves: bool,
    /// Initial cluster size, which replacements restore.
    size: usize,
    /// Every voter set that the cluster has had.
    voters: Vec<NodeSet>,
}

impl Disasters {
    /// Chooses which disasters a seed has, if any.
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

    /// Records the current voter set.
    pub(super) fn observe(&mut self, cluster: &Cluster) {
        let voters = cluster.configuration().voters;
        if !self.voters.contains(&voters) {
            self.voters.push(voters);
        }
    }

    /// Occasionally returns a disaster to use in place of an ordinary fault. `removed` lists the
    /// nodes whose removal was requested, whether or not it succeeded.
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
        self.next_replacement_step(removed, cluster).or_else(|| {
            let node = cluster.node(target);
            let is_there = node.starts() > 0 && !node.has_parted() && !node.is_destroyed();
            let can_remove = is_there && self.quorum_survives_without(target, removed, cluster);
            can_remove.then(|| format!("destroy {target}"))
        })
    }

    /// The next step in replacing a destroyed machine.
    fn next_replacement_step(
        &mut self,
        removed: &mut Vec<NodeId>,
        cluster: &Cluster,
    ) -> Option<String> {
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
        let needs_member = cluster.members().count() < self.size && next.0 <= NODES_MAX;
        needs_member.then(|| member(&format!("add {next} --peer-urls=http://{next}:2380")))
    }

    /// Whether every past voter set keeps a majority without this node. A restarted server may use
    /// an old set until it learns the latest one.
    pub(super) fn quorum_survives_without(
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

    /// Occasionally returns a backup command to use in place of an ordinary call.
    pub(super) fn call(&mut self, node: NodeId) -> Option<String> {
        let saves = self.saves && self.dice.one_in(40);
        saves.then(|| format!("client s etcdctl --endpoints={node} snapshot save {BACKUP}"))
    }

    /// Adds certificate flags to most etcdctl lines, if this seed uses certificates.
    pub(super) fn add_certificate(&mut self, line: String) -> String {
        if self.has_certificates && line.contains("etcdctl ") && !self.dice.one_in(4) {
            return line.replacen("etcdctl ", WITH_CERTIFICATE, 1);
        }
        line
    }
}

/// Whether a machine was destroyed.
pub(super) fn has_lost_machines(cluster: &Cluster) -> bool {
    cluster.nodes().any(sim::Node::is_destroyed)
}
