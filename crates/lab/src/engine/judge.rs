//! Evaluates predicates by querying the servers.
//!
//! `fit` rejects unsupported predicates before the run. Here they evaluate to false.

use script::NodeRef;
use script::predicate::{Atom, Equality, KeyState, Place, Predicate, Quantity, RoleName};
use sim::Condition;
use sim::member::raft_core::NodeId;

use super::ask;
use super::cluster::{Cluster, Poll};

/// Whether the predicate holds now.
pub(super) fn holds(predicate: &Predicate, cluster: &mut Cluster) -> bool {
    let poll = cluster.poll();
    Evaluator { cluster, poll: &poll }.holds(predicate)
}

/// The cluster, and the result of one poll.
struct Evaluator<'a> {
    cluster: &'a mut Cluster,
    poll: &'a Poll,
}

impl Evaluator<'_> {
    fn holds(&mut self, predicate: &Predicate) -> bool {
        match predicate {
            Predicate::Atom(atom) => self.atom_holds(atom),
            Predicate::Not(inner) => !self.holds(inner),
            Predicate::And(left, right) => self.holds(left) && self.holds(right),
            Predicate::Or(left, right) => self.holds(left) || self.holds(right),
            Predicate::SinceStart(_)
            | Predicate::For(..)
            | Predicate::While(..)
            | Predicate::Then(..) => false,
        }
    }

    fn atom_holds(&mut self, atom: &Atom) -> bool {
        match atom {
            Atom::Leader => self.leader().is_some(),
            Atom::LeaderIs(node) => {
                let leader = self.leader();
                leader.is_some() && leader == self.resolve(*node)
            }
            Atom::NoLeader => self.leader().is_none(),
            Atom::Role { node, is, role } => self.role_holds(*node, *is, *role),
            Atom::Number { quantity, comparison, number } => {
                let measured = self.measure(*quantity);
                measured.is_some_and(|found| comparison.holds(&found, number))
            }
            Atom::Time { comparison, time } => {
                let micros = self.cluster.started_at.elapsed().as_micros();
                comparison.holds(&micros, &u128::from(time.0))
            }
            Atom::Key { key, value, place } => self.key_holds(key, value, *place),
            Atom::Running(node) => self.is(*node, Condition::Running),
            Atom::Crashed(node) => self.is(*node, Condition::Crashed),
            Atom::Paused(node) => self.is(*node, Condition::Paused),
            Atom::Voter(node) => self.is_member(*node, false),
            Atom::Learner(node) => self.is_member(*node, true),
            Atom::Agreed => self.agreed(),
            Atom::QuorumLost => !self.poll.has_quorum(self.cluster),
            Atom::Call { .. }
            | Atom::Cut(_)
            | Atom::Clogged(_)
            | Atom::Isolated(_)
            | Atom::Behind(_)
            | Atom::Slow(_)
            | Atom::Partitioned
            | Atom::Violated(_)
            | Atom::Modified
            | Atom::SnapshotSent(_)
            | Atom::Lock { .. }
            | Atom::SnapshotSaved
            | Atom::WatchFired
            | Atom::WatchRefused
            | Atom::WatchCaughtUp
            | Atom::TxnSucceeded
            | Atom::TxnOn { .. }
            | Atom::TxnRefused => false,
        }
    }

    fn leader(&mut self) -> Option<NodeId> {
        self.poll.leader(self.cluster)
    }

    /// Resolves a reference such as `leader` to a node ID, if there is such a node now.
    fn resolve(&mut self, node: NodeRef) -> Option<NodeId> {
        match node {
            NodeRef::Node(id) => (1..=self.cluster.count()).contains(&id.0).then_some(id),
            NodeRef::Leader => self.leader(),
            NodeRef::Follower => self.poll.follower(self.cluster),
        }
    }

    fn is(&mut self, node: NodeRef, condition: Condition) -> bool {
        self.resolve(node).is_some_and(|id| self.cluster.condition(id) == condition)
    }

    fn is_member(&mut self, node: NodeRef, learner: bool) -> bool {
        let Some(id) = self.resolve(node) else { return false };
        self.poll.members.iter().any(|(member, row)| *member == id && row.learner == learner)
    }

    fn role_holds(&mut self, node: NodeRef, is: Equality, role: RoleName) -> bool {
        let Some(id) = self.resolve(node) else { return false };
        let Some(status) = self.poll.status(id) else { return false };
        let found = match status.leader {
            leader if leader == status.id => Some(RoleName::Leader),
            // A node without a leader may be a follower or a candidate: its status doesn't say.
            0 => None,
            _ => Some(RoleName::Follower),
        };
        match is {
            Equality::Equal => found == Some(role),
            Equality::NotEqual => found != Some(role),
        }
    }

    fn measure(&mut self, quantity: Quantity) -> Option<u64> {
        let count = |number: usize| u64::try_from(number).ok();
        match quantity {
            Quantity::HighestTerm => Some(self.cluster.highest_term()),
            Quantity::Term(node) => {
                let id = self.resolve(node)?;
                self.cluster.term(id)
            }
            Quantity::Commit(node) => {
                let id = self.resolve(node)?;
                self.poll.status(id).map(|status| status.commit)
            }
            Quantity::Applied(node) => {
                let id = self.resolve(node)?;
                self.poll.status(id).map(|status| status.applied)
            }
            Quantity::Revision(node) => {
                let id = self.resolve(node)?;
                self.poll.status(id).map(|status| status.revision)
            }
            Quantity::Leaders => {
                let statuses = self.poll.statuses.iter();
                count(statuses.filter(|(_, status)| status.leader == status.id).count())
            }
            Quantity::Down => {
                let nodes: Vec<NodeId> = self.members();
                let down = |id: &&NodeId| self.cluster.condition(**id) == Condition::Crashed;
                count(nodes.iter().filter(down).count())
            }
            Quantity::Nodes => count(self.members().len()),
            Quantity::Voters => {
                count(self.poll.members.iter().filter(|(_, row)| !row.learner).count())
            }
            Quantity::Log(_)
            | Quantity::Durable(_)
            | Quantity::Candidates
            | Quantity::Leases
            | Quantity::Alarms
            | Quantity::Size(_)
            | Quantity::Event => None,
        }
    }

    /// The current members, or all nodes if none answered.
    fn members(&self) -> Vec<NodeId> {
        if self.poll.members.is_empty() {
            return self.cluster.all().collect();
        }
        self.poll.members.iter().map(|(node, _)| *node).collect()
    }

    fn key_holds(&mut self, key: &str, state: &KeyState, place: Place) -> bool {
        match place {
            Place::Node(node) => {
                self.resolve(node).is_some_and(|id| self.key_holds_on(key, state, id))
            }
            Place::AllNodes => {
                self.members().into_iter().all(|id| self.key_holds_on(key, state, id))
            }
            Place::AtLeast(least) => {
                let nodes = self.members().into_iter();
                nodes.filter(|id| self.key_holds_on(key, state, *id)).count() >= usize::from(least)
            }
        }
    }

    /// Checks a key on one node. Always false if the node doesn't answer.
    fn key_holds_on(&mut self, key: &str, state: &KeyState, id: NodeId) -> bool {
        if self.cluster.condition(id) != Condition::Running {
            return false;
        }
        let port = self.cluster.addresses.client_port(id);
        ask::value(port, key).is_some_and(|found| state.holds(found.as_deref()))
    }

    /// Whether all members are up, have applied every committed entry, and have equal stores.
    fn agreed(&mut self) -> bool {
        let (mut ends, mut hashes) = (Vec::new(), Vec::new());
        for id in self.members() {
            let Some(status) = self.poll.status(id) else { return false };
            if status.applied != status.commit {
                return false;
            }
            ends.push((status.commit, status.revision));
            // Learners don't serve hash requests.
            if !status.learner {
                hashes.push(ask::hash(self.cluster.addresses.client_port(id)));
            }
        }
        ends.iter().all(|end| Some(end) == ends.first())
            && hashes.iter().all(|hash| hash.is_some() && Some(hash) == hashes.first())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Proves: a missing key differs from every value, and an empty value isn't a missing key.
    #[test]
    fn values_are_compared() {
        let (is, is_not) = (KeyState::Is("a".to_owned()), KeyState::IsNot("a".to_owned()));
        let judged = |found| [&is, &is_not, &KeyState::Missing].map(|state| state.holds(found));
        assert_eq!(judged(Some(b"a")), [true, false, false]);
        assert_eq!(judged(Some(b"")), [false, true, false]);
        assert_eq!(judged(None), [false, true, true]);
    }
}
