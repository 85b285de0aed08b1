//! Parts of a machine: certificates that expire, and the lines that replace a part.
//!
//! Members refuse a peer with an expired certificate, so the simulator sees it as cut links.

use script::{NodeRef, Part};
use sim::member::raft_core::NodeId;
use sim::{Action, LinkChange};

use super::execute::Request;
use super::live::{Live, Trace};
use super::steer::resolve;

impl Live {
    /// Lets a member's certificate expire.
    pub(super) fn expire(
        &mut self,
        node: NodeRef,
        request: &Request,
        traced: &mut Trace,
    ) -> Result<(), String> {
        let node = resolve(node, &self.cluster)?;
        self.expired.insert(node);
        self.act(vec![Action::Isolate(node)], request, traced)
    }

    /// Exchanges a part for a good one. That works for a part without a fault, too.
    #[inline(never)]
    pub(super) fn replace(
        &mut self,
        part: Part,
        node: NodeRef,
        request: &Request,
        traced: &mut Trace,
    ) -> Result<(), String> {
        let node = resolve(node, &self.cluster)?;
        let usual = self.cluster.settings().clone();
        let actions = match part {
            Part::Disk => vec![Action::SetDisk { node, sync_latency: usual.sync_latency }],
            Part::Cable => {
                let (loss, latency) = (LinkChange::Loss(0), LinkChange::Latency(usual.latency));
                self.on_links(node, &[LinkChange::Heal, loss, latency])
            }
            Part::Certificate if self.expired.contains(node) => {
                self.expired.remove(node);
                self.on_links(node, &[LinkChange::Heal])
            }
            Part::Certificate => Vec::new(),
        };
        self.act(self.without_expired_links(actions), request, traced)
    }

    fn on_links(&self, node: NodeId, changes: &[LinkChange]) -> Vec<Action> {
        let mut actions = Vec::new();
        for link in self.cluster.links().filter(|link| link.from == node || link.to == node) {
            let (from, to) = (link.from, link.to);
            actions.extend(changes.iter().map(|&change| Action::SetLink { from, to, change }));
        }
        actions
    }

    /// Changes actions that repair links, so that members with expired certificates stay apart.
    pub(super) fn without_expired_links(&self, actions: Vec<Action>) -> Vec<Action> {
        if self.expired.is_empty() {
            return actions;
        }
        let heal = |from, to| {
            let is_good = !self.expired.contains(from) && !self.expired.contains(to);
            is_good.then_some(Action::SetLink { from, to, change: LinkChange::Heal })
        };
        let mut kept = Vec::new();
        for action in actions {
            match action {
                Action::SetLink { from, to, change: LinkChange::Heal } => {
                    kept.extend(heal(from, to))
                }
                Action::HealAll => {
                    kept.extend(self.cluster.links().filter_map(|it| heal(it.from, it.to)))
                }
                Action::Partition(_) => {
                    kept.push(action);
                    kept.extend(self.expired.iter().map(Action::Isolate));
                }
                other => kept.push(other),
            }
        }
        kept
    }
}

#[cfg(test)]
mod tests {
    use crate::session::{Opening, Session};

    #[test]
    fn only_a_new_certificate_repairs_an_expired_one() {
        let mut session = Session::new(Opening::default()).unwrap();
        let lines = "until leader\nexpire n2\nheal\nheal n1 n2\nreplace cable n2\nreplace cable n1\n\
                     assert isolated n2\n\
                     etcdctl --endpoints=n2 get a --consistency=s\nassert not read answered\n\
                     replace certificate n2\nuntil agreed and leader\n\
                     etcdctl --endpoints=n2 get a\nassert read answered";
        session.apply(lines).unwrap();
        session.advance_while_busy(1_000_000);
        assert_eq!(session.failed_checks(), 0);
        assert!(session.views().log(1).any(|line| line.to_string().contains("x509")));
    }
}
