//! Extra calls for half of the seeds: transactions, leases, compaction, watches and maintenance.

use sim::Cluster;
use sim::member::raft_core::NodeId;

use super::mix::Dice;

/// Selects a separate random stream, so that changes here don't affect other random choices.
const STREAM: u64 = 0x7769_6465;

/// Generates client calls other than plain puts, gets and deletes.
pub(super) struct Wide {
    dice: Dice,
    leases: u32,
}

impl Wide {
    /// Returns a generator for about half of the seeds.
    pub(super) fn of(seed: u64) -> Option<Wide> {
        let mut dice = Dice::new(seed ^ STREAM);
        dice.one_in(2).then_some(Wide { dice, leases: 0 })
    }

    /// Generates a line about half of the time. `puts` is the counter that keeps written values
    /// unique.
    pub(super) fn line(
        &mut self,
        node: NodeId,
        puts: &mut u64,
        cluster: &Cluster,
    ) -> Option<String> {
        if self.dice.one_in(2) {
            return None;
        }
        let key = self.dice.pick(&["x", "x", "y", "z"]);
        let members = cluster.nodes().filter_map(sim::Node::member);
        let newest = members.map(|member| member.store().revision().0).max().unwrap_or(1);
        let back = i64::try_from(self.dice.up_to(20)).unwrap_or(0);
        let old = (newest - back).max(1);
        let what = match self.dice.below(24) {
            0..=5 => self.txn(key, old, puts),
            6..=7 => {
                self.leases += 1;
                format!("lease grant {}", self.dice.pick(&[1, 3, 5, 20]))
            }
            8..=9 => {
                *puts += 1;
                format!("put {key} {puts} --lease={}", self.lease())
            }
            10 => format!("lease revoke {}", self.lease()),
            // As in etcd, these commands have no timeout, so they run in the background.
            11..=12 => return Some(self.background_lease_command("keep-alive --once", node)),
            13 => return Some(self.background_lease_command("timetolive --keys", node)),
            14 if self.dice.one_in(3) => {
                return Some(format!("client k etcdctl --endpoints={node} lease list &"));
            }
            14 => self.dice.pick(&["endpoint hashkv", "alarm list", "defrag"]).to_owned(),
            15 => format!("compaction {old}"),
            16 => "del x zz --prev-kv".to_owned(),
            17 => format!("get \"\" --prefix --rev={old}"),
            18 => {
                return Some(match self.dice.below(6) {
                    0 => "pause client w".to_owned(),
                    1 => "resume client w".to_owned(),
                    job => format!("client w kill %{job}"),
                });
            }
            _ => return Some(self.watch(key, old, node)),
        };
        let client = self.dice.pick(&["e", "f"]);
        let timeout = self.dice.pick(&["", "--command-timeout=2s "]);
        Some(format!("client {client} etcdctl --endpoints={node} {timeout}{what}"))
    }

    fn lease(&mut self) -> String {
        let back = self.dice.below(self.leases.clamp(1, 3));
        format!("$lease{}", self.leases.max(1) - back)
    }

    fn background_lease_command(&mut self, what: &str, node: NodeId) -> String {
        format!("client k etcdctl --endpoints={node} lease {what} {} &", self.lease())
    }

    fn watch(&mut self, key: &str, old: i64, node: NodeId) -> String {
        let keys = if self.dice.one_in(2) { "\"\" --prefix" } else { key };
        let start = match self.dice.below(3) {
            0 => String::new(),
            1 => " --rev=1".to_owned(),
            _ => format!(" --rev={old}"),
        };
        let before = self.dice.pick(&["", " --prev-kv"]);
        // Extra endpoints let the watch switch servers.
        let more = if self.dice.one_in(2) { ",n1,n2,n3" } else { "" };
        format!("client w etcdctl --endpoints={node}{more} watch {keys}{start}{before} &")
    }

    fn txn(&mut self, key: &str, old: i64, puts: &mut u64) -> String {
        let other = self.dice.pick(&["x", "y", "z"]);
        let compare = match self.dice.below(4) {
            0 => format!("ver(\"{key}\") = \"0\""),
            1 => format!("ver(\"{key}\") > \"0\""),
            2 => format!("mod(\"{key}\") < \"{old}\""),
            _ => format!("val(\"{key}\") = \"{}\"", *puts),
        };
        *puts += 2;
        let (one, two) = (*puts - 1, *puts);
        let second = match other == key {
            true => "get \"\" --prefix".to_owned(),
            false => format!("put {other} {two}"),
        };
        let failure = self.dice.pick(&["get \"\" --prefix", "del x zz", "del y --prev-kv"]);
        format!(
            "txn <<'EOF'\n{compare}\n\nget {key}\nput {key} {one}\n{second}\n\n{failure}\nget x\n\nEOF"
        )
    }
}
