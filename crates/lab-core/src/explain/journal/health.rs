//! Lines about disks, alarms, and peers that don't answer.

use sim::member::Micros;
use sim::member::raft_core::{MessageKind, NodeId, NodeSet, RoleKind};
use sim::{EventKind, NodeState, SnapshotKind};

use super::{Told, hex, text, time};

/// Time after which etcd complains about its disk.
const SLOW_SYNC: Micros = Micros(1_000_000);

impl Told<'_> {
    /// Names the members that don't answer, or belong to another cluster.
    pub(super) fn probe(&mut self, expired: NodeSet) {
        let cluster = self.cluster;
        let own = cluster.node(self.node).member().filter(|_| self.is_exact);
        let config = own.map_or_else(|| cluster.configuration(), |it| it.raft().configuration());
        for peer in config.voters.iter().chain(config.learners) {
            if peer.0 > cluster.node_count() || peer == self.node {
                continue;
            }
            if !self.reaches(peer) {
                self.unhealthy(peer, expired);
            } else if self.is_foreign(peer) {
                self.mismatch(peer);
            }
        }
    }

    fn unhealthy(&mut self, peer: NodeId, expired: NodeSet) {
        let mut fields = vec![
            ("round-tripper-name", text("ROUND_TRIPPER_RAFT_MESSAGE")),
            self.member("remote-peer-id", peer),
        ];
        // A paused server accepts connections, and etcd then names no error.
        if expired.contains(peer) {
            let why = "tls: failed to verify certificate: x509: certificate has expired or is not \
                       yet valid";
            fields.push(("error", text(why)));
        } else if expired.contains(self.node) {
            fields.push(("error", text("remote error: tls: expired certificate")));
        } else if self.is_cut(peer) || self.cluster.node(peer).member().is_none() {
            let why = if self.is_cut(peer) { "i/o timeout" } else { "connect: connection refused" };
            fields.push(("error", text(format!("dial tcp {peer}:2380: {why}"))));
        }
        self.server("warn", "prober detected unhealthy status", fields);
    }

    /// What both servers say when this one connects to a member of another cluster.
    fn mismatch(&mut self, peer: NodeId) {
        let (version, oldest) = (text(self.cluster.settings().etcd.ways().version), text("3.0.0"));
        let fields = vec![
            ("local-member-id", text(hex(self.cluster.member_id(peer).0))),
            self.cluster_of("local-member-cluster-id", peer),
            ("local-member-server-version", version.clone()),
            ("local-member-server-minimum-cluster-version", oldest.clone()),
            self.member("remote-peer-server-name", self.node),
            ("remote-peer-server-version", version),
            ("remote-peer-server-minimum-cluster-version", oldest),
            self.cluster_of("remote-peer-cluster-id", self.node),
        ];
        self.at(peer, "warn", "request cluster ID mismatch", fields);
        let fields = vec![
            self.member("remote-peer-id", peer),
            self.cluster_of("remote-peer-cluster-id", peer),
            self.local(),
            self.cluster_of("local-member-cluster-id", self.node),
            ("error", text("cluster ID mismatch")),
        ];
        self.server(
            "warn",
            "request sent was ignored by remote peer due to cluster ID mismatch",
            fields,
        );
    }

    /// The members whose alarms the server knows.
    pub(super) fn raised(&self) -> NodeSet {
        let member = self.cluster.node(self.node).member();
        member.into_iter().flat_map(|member| member.alarms()).copied().collect()
    }

    /// Says which alarms have changed, if this release does. Returns [`Told::raised`].
    pub(super) fn alarms(&mut self, before: NodeSet) -> NodeSet {
        let (raised, settings) = (self.raised(), self.cluster.settings());
        if !self.is_exact && raised.contains(self.node) && !before.contains(self.node) {
            let quota = settings.quota_bytes.to_string();
            let fields = vec![("quota-size-bytes", quota), ("error", text("etcdserver: no space"))];
            self.server("warn", "message exceeded backend quota; raising alarm", fields);
        }
        if self.is_exact && settings.etcd.ways().has_old_log_lines {
            for (message, these, without) in
                [("alarm raised", raised, before), ("alarm disarmed", before, raised)]
            {
                for node in these.iter().filter(|node| !without.contains(*node)) {
                    self.server(
                        "warn",
                        message,
                        vec![("alarm", text("NOSPACE")), self.member("from", node)],
                    );
                }
            }
        }
        raised
    }

    pub(super) fn disk(&mut self, before: &NodeState) {
        let Told { cluster, event, state, .. } = *self;
        let took = cluster.sync_latency(self.node);
        let has_saved = event.kind == EventKind::Persist && state.durable > before.durable;
        if has_saved && took > SLOW_SYNC {
            let fields = vec![("took", time(took)), ("expected-duration", time(SLOW_SYNC))];
            self.server("warn", "slow fdatasync", fields);
        }
        if let Some(snapshot) = event.snapshot.filter(|it| it.kind == SnapshotKind::Taken) {
            let fields = vec![("snapshot-index", snapshot.index.to_string())];
            let is_short = self.is_exact && cluster.settings().etcd.ways().has_old_log_lines;
            self.server(
                "info",
                if is_short { "saved snapshot" } else { "saved snapshot to disk" },
                fields,
            );
        }
    }

    /// Complains about heartbeats that are late. Returns when the last ones were sent.
    pub(super) fn heartbeats(&mut self, last: Option<Micros>) -> Option<Micros> {
        let Told { cluster, event, state, .. } = *self;
        if state.role != Some(RoleKind::Leader) {
            return None;
        }
        let mut beats = event.sent.iter().filter(|sent| sent.kind == MessageKind::Heartbeat);
        let Some(first) = beats.next() else { return last };
        let interval = cluster.settings().heartbeat;
        let expected = Micros(2 * interval.0);
        let late = last.map_or(0, |last| (event.at.0 - last.0).saturating_sub(expected.0));
        if late > 0 {
            for to in std::iter::once(first).chain(beats).map(|sent| sent.to) {
                let fields = vec![
                    self.member("to", to),
                    ("heartbeat-interval", time(interval)),
                    ("expected-duration", time(expected)),
                    ("exceeded-duration", time(Micros(late))),
                ];
                let message = "leader failed to send out heartbeat on time; took too long, leader is \
                               overloaded likely from slow disk";
                self.server("warn", message, fields);
            }
        }
        Some(event.at)
    }
}
