//! Generates a random cluster, faults and client calls from a seed, as script lines.

use rand::rngs::ChaCha8Rng;
use rand::{Rng as _, SeedableRng as _};
use script::MessageName;
use sim::member::raft_core::{MessageKind, NodeId, Rule};
use sim::{Cluster, Condition, NODES_MAX};

use super::disasters::{Disasters, has_lost_machines};
use super::wide::Wide;

/// A kind of fault. Each seed uses a subset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Crash,
    /// A crash of a node that has unsynced writes.
    CrashUnsynced,
    Tear,
    Pause,
    Clock,
    SlowDisk,
    CutOneWay,
    CutBoth,
    Isolate,
    Split,
    /// Cuts all links from one group to another, in one direction only.
    Asymmetric,
    /// Two groups connected through a single node.
    Bridge,
    ManyWays,
    Clog,
    Loss,
    Duplicate,
    Latency,
    Jitter,
    Transfer,
    DropMessage,
    DelayMessage,
    CopyMessage,
    Members,
}

impl Kind {
    const ALL: [Kind; 23] = [
        Kind::Crash,
        Kind::CrashUnsynced,
        Kind::Tear,
        Kind::Pause,
        Kind::Clock,
        Kind::SlowDisk,
        Kind::CutOneWay,
        Kind::CutBoth,
        Kind::Isolate,
        Kind::Split,
        Kind::Asymmetric,
        Kind::Bridge,
        Kind::ManyWays,
        Kind::Clog,
        Kind::Loss,
        Kind::Duplicate,
        Kind::Latency,
        Kind::Jitter,
        Kind::Transfer,
        Kind::DropMessage,
        Kind::DelayMessage,
        Kind::CopyMessage,
        Kind::Members,
    ];
}

/// One seed's mix of faults and calls, and the generator's state.
pub(super) struct Mix {
    dice: Dice,
    pub(super) nodes: u8,
    /// Lines that set up the cluster.
    pub(super) opening: Vec<String>,
    faults: Vec<(Kind, u32)>,
    /// On average, one in this many fault lines is a repair.
    repair_one_in: u32,
    fault_gap_micros: u32,
    call_gap_micros: u32,
    next_fault: u64,
    next_call: u64,
    puts: u64,
    wide: Option<Wide>,
    disasters: Disasters,
    /// Current members of the cluster.
    members: Vec<NodeId>,
    /// Nodes whose removal was requested, whether or not it succeeded.
    removed: Vec<NodeId>,
}

impl Mix {
    /// Generates a mix from the seed, with the `disabled` rules switched off.
    pub(super) fn new(seed: u64, nodes: Option<u8>, disabled: &[Rule]) -> Mix {
        let mut dice = Dice::new(seed);
        let drawn = dice.pick(&[3, 3, 3, 3, 3, 5, 5, 5, 5, 7, 7, 4, 6, 2, 1, 3, 5]);
        let nodes = nodes.unwrap_or(drawn);
        let opening = opening(seed, nodes, disabled, &mut dice);
        // Some kinds rotate with the seed, so that a few seeds cover them all. The rest are random.
        let turn = (seed % Kind::ALL.len() as u64) as usize;
        let mut faults = Vec::new();
        for (place, kind) in Kind::ALL.into_iter().enumerate() {
            let is_due = (place + Kind::ALL.len() - turn).is_multiple_of(7);
            if is_due || dice.one_in(3) {
                faults.push((kind, dice.pick(&[1, 2, 4])));
            }
        }
        let fault_gap_micros = dice.pick(&[40_000, 200_000, 600_000, 1_500_000, 4_000_000]);
        let call_gap_micros = dice.pick(&[8_000, 30_000, 80_000, 200_000]);
        Mix {
            nodes,
            opening,
            faults,
            repair_one_in: dice.pick(&[2, 3, 4]),
            fault_gap_micros,
            call_gap_micros,
            next_fault: 500_000 + dice.up_to(2_000_000),
            next_call: dice.up_to(1_000_000),
            puts: 0,
            wide: Wide::of(seed),
            disasters: Disasters::of(seed, nodes),
            members: (1..=nodes).map(NodeId).collect(),
            removed: Vec::new(),
            dice,
        }
    }

    /// Generates one or more lines to run now. Call it at or after [`Mix::next_at`].
    pub(super) fn next(&mut self, cluster: &Cluster) -> Vec<String> {
        let now = cluster.now().0;
        self.nodes = self.nodes.max(cluster.node_count());
        self.members = cluster.members().map(sim::Node::id).collect();
        self.disasters.observe(cluster);
        let mut lines = Vec::new();
        if self.next_fault <= self.next_call {
            self.next_fault = now + 1 + self.dice.up_to(2 * self.fault_gap_micros);
            lines = match self.disaster(cluster) {
                Some(line) => vec![line],
                None => self.fault(cluster),
            };
        } else {
            self.next_call = now + 1 + self.dice.up_to(2 * self.call_gap_micros);
        }
        if lines.is_empty() {
            let node = self.members[self.puts as usize % self.members.len()];
            let call = self.disasters.call(node).or_else(|| {
                let wide = self.wide.as_mut()?;
                wide.line(node, &mut self.puts, cluster)
            });
            lines.push(call.unwrap_or_else(|| self.call()));
        }
        lines.into_iter().map(|line| self.disasters.add_certificate(line)).collect()
    }

    fn disaster(&mut self, cluster: &Cluster) -> Option<String> {
        let target = self.members[self.puts as usize % self.members.len()];
        self.disasters.fault(target, &mut self.removed, cluster)
    }

    /// Time at which the next line is due, in microseconds.
    pub(super) fn next_at(&self) -> u64 {
        self.next_fault.min(self.next_call)
    }

    fn node(&mut self) -> NodeId {
        self.members[self.dice.below(self.members.len() as u32) as usize]
    }

    /// Picks a node for a fault, favouring the leader.
    fn target(&mut self, cluster: &Cluster) -> NodeId {
        let leader = cluster.leader().filter(|_| self.dice.one_in(3));
        leader.unwrap_or_else(|| self.node())
    }

    fn two_nodes(&mut self) -> Option<(NodeId, NodeId)> {
        let shuffled = self.shuffled();
        Some((*shuffled.first()?, *shuffled.get(1)?))
    }

    fn shuffled(&mut self) -> Vec<NodeId> {
        let mut nodes = self.members.clone();
        for place in (1..nodes.len()).rev() {
            nodes.swap(place, self.dice.below(place as u32 + 1) as usize);
        }
        nodes
    }

    /// Generates a fault or a repair. Empty if the chosen fault doesn't apply now.
    fn fault(&mut self, cluster: &Cluster) -> Vec<String> {
        if self.faults.is_empty() || self.dice.one_in(self.repair_one_in) {
            return self.repair(cluster);
        }
        let sum: u32 = self.faults.iter().map(|(_, weight)| weight).sum();
        let mut ticket = self.dice.below(sum);
        for (kind, weight) in self.faults.clone() {
            if ticket < weight {
                return self.lines(kind, cluster).unwrap_or_default();
            }
            ticket -= weight;
        }
        Vec::new()
    }

    /// Generates a repair for a current fault.
    fn repair(&mut self, cluster: &Cluster) -> Vec<String> {
        let in_condition = |condition| {
            let mut nodes = cluster.nodes().filter(|node| node.condition() == condition);
            nodes
                .find(|node| !node.has_parted() && !node.is_destroyed() && node.starts() > 0)
                .map(sim::Node::id)
        };
        let clogged = cluster.links().find(|link| link.clogged);
        let mut repairs = vec!["heal".to_owned()];
        if let Some(node) = in_condition(Condition::Crashed) {
            repairs.extend([format!("restart {node}"), "restart".to_owned()]);
        }
        if let Some(node) = in_condition(Condition::Paused) {
            repairs.extend([format!("resume {node}"), "resume".to_owned()]);
        }
        if let Some(link) = clogged {
            repairs.push(format!("unclog {} -> {}", link.from, link.to));
        }
        if let Some(link) = cluster.links().find(|link| link.cut) {
            repairs.push(format!("heal {} {}", link.from, link.to));
        }
        let place = self.dice.below(repairs.len() as u32) as usize;
        vec![repairs.swap_remove(place)]
    }

    fn lines(&mut self, kind: Kind, cluster: &Cluster) -> Option<Vec<String>> {
        let line = match kind {
            Kind::Crash => format!("crash {}", self.live_node(cluster)?),
            Kind::CrashUnsynced => format!("crash {}", self.busiest_node(cluster)?),
            Kind::Tear => format!("tear {}", self.busiest_node(cluster)?),
            Kind::Pause => {
                let node = self.target(cluster);
                let runs = cluster.node(node).condition() == Condition::Running;
                runs.then(|| format!("pause {node}"))?
            }
            Kind::Clock => {
                let rate = self.dice.pick(&["1x", "0.5x", "0.9x", "1.1x", "1.5x", "3x"]);
                format!("clock {} {rate}", self.target(cluster))
            }
            Kind::SlowDisk => {
                let latency = self.dice.pick(&["2ms", "50ms", "300ms", "900ms"]);
                format!("set sync-latency {} {latency}", self.target(cluster))
            }
            Kind::Isolate => format!("isolate {}", self.target(cluster)),
            Kind::Split => self.partition(2)?,
            Kind::ManyWays => {
                let groups = 3 + self.dice.up_to(1) as usize;
                self.partition(groups)?
            }
            Kind::Asymmetric => return self.asymmetric(),
            Kind::Bridge => return self.bridge(),
            Kind::Transfer => {
                let leader = cluster.leader()?;
                let to = self.node();
                (to != leader).then(|| format!("transfer {to}"))?
            }
            Kind::DropMessage | Kind::DelayMessage | Kind::CopyMessage => {
                return self.one_message(kind, cluster).map(|line| vec![line]);
            }
            Kind::Members => self.membership_change(cluster)?,
            Kind::CutOneWay
            | Kind::CutBoth
            | Kind::Clog
            | Kind::Loss
            | Kind::Duplicate
            | Kind::Latency
            | Kind::Jitter => self.link(kind)?,
        };
        Some(vec![line])
    }

    /// Picks one of the membership changes that are possible now.
    fn membership_change(&mut self, cluster: &Cluster) -> Option<String> {
        let config = cluster.configuration();
        let mut lines = Vec::new();
        let next = NodeId(cluster.node_count() + 1);
        if next.0 <= NODES_MAX {
            let learner = if self.dice.one_in(2) { " --learner" } else { "" };
            lines.push(member(&format!("add {next} --peer-urls=http://{next}:2380{learner}")));
        }
        let unstarted = cluster.members().find(|node| node.starts() == 0);
        lines.extend(unstarted.map(|node| format!("start {}", node.id())));
        let learner = config.learners.first();
        lines.extend(learner.map(|node| member(&format!("promote ${node}"))));
        // Keep at least two voters. If one of two removes the other and dies before the other
        // learns of it, the cluster is stuck. etcd's raft documents the same risk.
        let node = self.target(cluster);
        let asked = self.removed.iter().filter(|node| config.voters.contains(**node));
        let sure = config.voters.len() - asked.count();
        let again = self.removed.contains(&node);
        let can_remove = match has_lost_machines(cluster) {
            true => self.disasters.quorum_survives_without(node, &self.removed, cluster),
            false => sure > 2,
        };
        if again || config.is_learner(node) || can_remove {
            lines.push(member(&format!("remove ${node}")));
        }
        if lines.is_empty() {
            return None;
        }
        let line = lines.swap_remove(self.dice.below(lines.len() as u32) as usize);
        if line.contains(" remove ") && !again {
            self.removed.push(node);
        }
        Some(line)
    }

    /// Generates a fault on the link between two nodes, in one or both directions.
    fn link(&mut self, kind: Kind) -> Option<String> {
        let (from, to) = self.two_nodes()?;
        let ways = if self.dice.one_in(2) { "-> " } else { "" };
        let line = match kind {
            Kind::CutOneWay => format!("cut {from} -> {to}"),
            Kind::CutBoth => format!("cut {from} {to}"),
            Kind::Clog => format!("clog {from} {ways}{to}"),
            Kind::Loss => {
                let chance = self.dice.pick(&["0%", "5%", "30%", "80%"]);
                format!("loss {from} {ways}{to} {chance}")
            }
            Kind::Duplicate => {
                let chance = self.dice.pick(&["0%", "10%", "50%"]);
                format!("duplicate {from} {ways}{to} {chance}")
            }
            Kind::Latency => {
                let latency = self.dice.pick(&["1ms", "10ms", "100ms", "700ms"]);
                format!("latency {from} {ways}{to} {latency}")
            }
            Kind::Jitter => {
                let jitter = self.dice.pick(&["1ms", "20ms", "150ms", "900ms"]);
                format!("jitter {from} {ways}{to} {jitter}")
            }
            _ => return None,
        };
        Some(line)
    }

    /// Picks a node, unless it has crashed.
    fn live_node(&mut self, cluster: &Cluster) -> Option<NodeId> {
        let node = self.target(cluster);
        (!cluster.node(node).is_crashed()).then_some(node)
    }

    /// Picks the node with the most unsynced writes, or any live node if there are none.
    fn busiest_node(&mut self, cluster: &Cluster) -> Option<NodeId> {
        let unsynced = |node: &sim::Node| node.disk().writes_under_way();
        let live_node = cluster.nodes().filter(|node| !node.is_crashed() && unsynced(node) > 0);
        let busiest = live_node.max_by_key(|node| unsynced(node)).map(sim::Node::id);
        busiest.or_else(|| self.live_node(cluster))
    }

    /// Splits the members into this many non-empty groups.
    fn partition(&mut self, groups: usize) -> Option<String> {
        let nodes = self.shuffled();
        if nodes.len() < groups {
            return None;
        }
        let mut named: Vec<String> = nodes[..groups].iter().map(ToString::to_string).collect();
        for node in &nodes[groups..] {
            let group = self.dice.below(groups as u32) as usize;
            named[group].push_str(&format!(" {node}"));
        }
        Some(format!("partition {}", named.join(" | ")))
    }

    fn asymmetric(&mut self) -> Option<Vec<String>> {
        let nodes = self.shuffled();
        if nodes.len() < 3 {
            return None;
        }
        let (one, other) = nodes.split_at(1 + self.dice.below(nodes.len() as u32 - 1) as usize);
        let mut lines = vec!["heal".to_owned()];
        for from in one {
            lines.extend(other.iter().map(|to| format!("cut {from} -> {to}")));
        }
        Some(lines)
    }

    fn bridge(&mut self) -> Option<Vec<String>> {
        let nodes = self.shuffled();
        let (_, rest) = nodes.split_first()?;
        if rest.len() < 2 {
            return None;
        }
        let (one, other) = rest.split_at(rest.len() / 2);
        let mut lines = vec!["heal".to_owned()];
        for from in one {
            lines.extend(other.iter().map(|to| format!("cut {from} {to}")));
        }
        Some(lines)
    }

    /// Generates a fault for one in-flight message. The line names the message by kind and link, so
    /// it still works after shrinking.
    fn one_message(&mut self, kind: Kind, cluster: &Cluster) -> Option<String> {
        // Usually skip heartbeats, which would otherwise get nearly all the faults.
        let rare = |kind: MessageKind| {
            !matches!(kind, MessageKind::Heartbeat | MessageKind::HeartbeatReply)
        };
        let any = self.dice.one_in(4);
        let mut flights: Vec<(u64, String)> = cluster
            .flights()
            .filter(|flight| any || rare(flight.message.kind()))
            .map(|flight| {
                let name = MessageName::of(flight.message.kind());
                (flight.id.0, format!("{name} {} -> {}", flight.from, flight.to))
            })
            .collect();
        if flights.is_empty() {
            return None;
        }
        flights.sort();
        let place = self.dice.below(flights.len() as u32) as usize;
        let (_, flight) = flights.swap_remove(place);
        Some(match kind {
            Kind::DropMessage => format!("drop {flight}"),
            Kind::CopyMessage => format!("duplicate {flight}"),
            _ => {
                let delay = self.dice.pick(&["20ms", "300ms", "3s"]);
                format!("delay {flight} {delay}")
            }
        })
    }

    /// Generates a call with a random client, key and endpoints.
    fn call(&mut self) -> String {
        let client = self.dice.pick(&["a", "b", "c", "d"]);
        let key = self.dice.pick(&["x", "x", "y", "z"]);
        let endpoints = match self.dice.below(8) {
            0 => String::new(),
            1 => {
                let names: Vec<String> = self.shuffled().iter().map(ToString::to_string).collect();
                format!("--endpoints={} ", names.join(","))
            }
            _ => format!("--endpoints={} ", self.node()),
        };
        let timeout =
            self.dice.pick(&["", "", "--command-timeout=300ms ", "--command-timeout=2s "]);
        let what = match self.dice.below(20) {
            0..=7 => {
                self.puts += 1;
                // Values are unique, so each read identifies the write that it saw.
                format!("put {key} {}", self.puts)
            }
            8 => {
                self.puts += 1;
                format!("put {key} {} --prev-kv", self.puts)
            }
            9..=14 => format!("get {key}"),
            15..=16 => format!("get {key} --consistency=s"),
            17 => "get x zz".to_owned(),
            18 => format!("del {key} --prev-kv"),
            _ => format!("del {key}"),
        };
        format!("client {client} etcdctl {endpoints}{timeout}{what}")
    }
}

/// Builds a membership command. It uses a separate client, because it may block until it times out.
pub(super) fn member(what: &str) -> String {
    format!("client m etcdctl --command-timeout=2s member {what}")
}

/// Generates the lines that set up a seed's cluster.
fn opening(seed: u64, nodes: u8, disabled: &[Rule], dice: &mut Dice) -> Vec<String> {
    let mut lines = Vec::new();
    let (heartbeat, election) =
        dice.pick(&[(100, 1_000), (100, 1_000), (50, 500), (100, 700), (20, 300), (30, 300)]);
    if (heartbeat, election) != (100, 1_000) {
        // Set the heartbeat first: the election timeout must never be below two heartbeats.
        lines.push(format!("set heartbeat {heartbeat}ms"));
        lines.push(format!("set election-timeout {election}ms"));
    }
    let latency = dice.pick(&[10, 1, 5, 20]);
    if latency != 10 {
        lines.push(format!("set latency {latency}ms"));
    }
    let jitter = dice.pick(&[2, 0, 10, 20]);
    if jitter != 2 {
        lines.push(format!("set jitter {jitter}ms"));
    }
    let sync = dice.pick(&[2, 2, 0, 10, 40, 80]);
    if sync != 2 {
        lines.push(format!("set sync-latency {sync}ms"));
    }
    let snapshot_count = dice.pick(&[10_000, 3, 10, 30, 100]);
    if snapshot_count != 10_000 {
        lines.push(format!("set snapshot-count {snapshot_count}"));
    }
    if dice.one_in(5) {
        lines.push("set pre-vote off".to_owned());
    }
    if dice.one_in(5) {
        lines.push("set check-quorum off".to_owned());
    }
    if dice.one_in(2) {
        lines.push("set strict-reconfig-check off".to_owned());
    }
    lines.extend(disabled.iter().map(|rule| format!("disable {}", rule.name())));
    lines.push(format!("nodes {nodes}"));
    lines.push(format!("seed {seed}"));
    if dice.one_in(4) {
        lines.push(format!("set loss {}%", dice.pick(&[1, 5, 15])));
    }
    lines
}

/// The fuzzer's random generator, separate from the cluster's.
pub(super) struct Dice(ChaCha8Rng);

impl Dice {
    pub(super) fn new(seed: u64) -> Dice {
        Dice(ChaCha8Rng::seed_from_u64(seed))
    }

    /// A random number below `bound`. The bias is negligible for small bounds.
    pub(super) fn below(&mut self, bound: u32) -> u32 {
        ((u64::from(self.0.next_u32()) * u64::from(bound)) >> 32) as u32
    }

    pub(super) fn up_to(&mut self, most: u32) -> u64 {
        u64::from(self.below(most.saturating_add(1)))
    }

    pub(super) fn one_in(&mut self, chances: u32) -> bool {
        self.below(chances) == 0
    }

    pub(super) fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u32) as usize]
    }
}
