//! Finds out why no candidate wins, or why leaders do not last.

use sim::member::raft_core::{NodeId, Raft, RoleKind};
use sim::{Cluster, Condition};

use crate::explain::facts::Reason;
use crate::explain::reach::{reaches, running_voters};

/// Above this loss rate, elections are reported as failing because of message loss.
const LOSS_MUCH_PPM: u32 = 200_000;

/// The running voter that asks for votes; of several, the one with the highest term.
pub(crate) fn standing(cluster: &Cluster) -> Option<NodeId> {
    let stands = |id: &NodeId| {
        let role = raft(cluster, *id).map(Raft::role_kind);
        matches!(role, Some(RoleKind::Candidate | RoleKind::PreCandidate))
    };
    let term = |id: &NodeId| raft(cluster, *id).map(Raft::term);
    // The first of those in the highest term; `max_by_key` would return the last.
    running_voters(cluster)
        .into_iter()
        .filter(stands)
        .reduce(|best, other| if term(&other) > term(&best) { other } else { best })
}

/// Permanent reason why `candidate` cannot win: its log, voters that still hear a leader, or slow
/// links.
pub(crate) fn obstacle(cluster: &Cluster, candidate: NodeId) -> Option<Reason> {
    behind(cluster, candidate)
        .or_else(|| still_led(cluster, candidate))
        .or_else(|| too_slow(cluster, candidate))
}

/// Temporary reason why no candidate has won: split votes, or message loss.
pub(crate) fn transient_failure(cluster: &Cluster) -> Option<Reason> {
    lossy(cluster).or_else(|| split(cluster))
}

/// Reason why leaders do not last.
pub(crate) fn leader_instability(cluster: &Cluster, leader: NodeId) -> Option<Reason> {
    too_slow_to_lead(cluster, leader)
        .or_else(|| unheard(cluster, leader))
        .or_else(|| lossy(cluster))
}

/// Voters that it reaches have newer logs and refuse it, so too few are left (Raft §5.4.1).
fn behind(cluster: &Cluster, candidate: NodeId) -> Option<Reason> {
    let log = |id: NodeId| raft(cluster, id).map(|raft| (raft.last_term(), raft.last_index()));
    let newer = |id: NodeId| log(id) > log(candidate);
    let refusing = refusing(cluster, candidate, &newer)?;
    Some(Reason::LogBehind { candidate, refusing })
}

/// Voters that it reaches and that refuse it, if too few are left to win.
fn refusing(
    cluster: &Cluster,
    candidate: NodeId,
    refuses: &dyn Fn(NodeId) -> bool,
) -> Option<Vec<NodeId>> {
    let mut refusing = reaches(cluster, candidate);
    let reached = refusing.len();
    refusing.retain(|id| refuses(*id));
    let is_stopped = !refusing.is_empty() && reached - refusing.len() < needed(cluster);
    is_stopped.then_some(refusing)
}

/// Voters that it reaches still hear a leader, and refuse it (thesis §4.2.3).
fn still_led(cluster: &Cluster, candidate: NodeId) -> Option<Reason> {
    let settings = cluster.settings();
    if !settings.check_quorum && !settings.pre_vote {
        return None;
    }
    let led_by = |id: NodeId| raft(cluster, id).and_then(Raft::leader);
    let leads = |id: NodeId| {
        raft(cluster, id).is_some_and(|raft| raft.role_kind() == RoleKind::Leader)
            && cluster.node(id).condition() == Condition::Running
    };
    // A voter that was just cut off from its leader will soon give up on it.
    let is_heard = |leader: NodeId, id: NodeId| leader == id || cluster.link(leader, id).is_open();
    let hears = |id: NodeId| {
        led_by(id).filter(|leader| leads(*leader) && *leader != candidate && is_heard(*leader, id))
    };
    let refusing = refusing(cluster, candidate, &|id| hears(id).is_some())?;
    let leader = hears(*refusing.first()?)?;
    Some(Reason::StillLed { candidate, refusing, leader })
}

/// Answers take longer than an election timeout.
fn too_slow(cluster: &Cluster, candidate: NodeId) -> Option<Reason> {
    let (trip, timeout) = long_trip(cluster, candidate)?;
    Some(Reason::VotesTooSlow { candidate, trip, timeout })
}

/// Round trip to a quorum and election timeout, in microseconds, if the round trip is not shorter.
fn long_trip(cluster: &Cluster, node: NodeId) -> Option<(u64, u64)> {
    let trip = round_trip(cluster, node)?;
    let timeout = cluster.settings().election_timeout.0;
    (trip >= timeout).then_some((trip, timeout))
}

/// Followers answer too late for CheckQuorum.
fn too_slow_to_lead(cluster: &Cluster, leader: NodeId) -> Option<Reason> {
    let (trip, timeout) = long_trip(cluster, leader)?;
    Some(Reason::HeartbeatsTooSlow { trip, timeout })
}

/// A node does not hear the leader, but others hear the node, so it keeps starting elections. With
/// PreVote it would ask first and be refused (thesis §9.6).
fn unheard(cluster: &Cluster, leader: NodeId) -> Option<Reason> {
    if cluster.settings().pre_vote {
        return None;
    }
    let reached = reaches(cluster, leader);
    let mut rebels = running_voters(cluster);
    rebels.retain(|id| {
        *id != leader
            && !cluster.link(leader, *id).is_open()
            && reached.iter().any(|other| other != id && cluster.link(*id, *other).is_open())
    });
    (!rebels.is_empty()).then_some(Reason::LeaderUnheard(rebels))
}

/// The votes of the highest term are split, and no candidate has enough.
fn split(cluster: &Cluster) -> Option<Reason> {
    let voters = running_voters(cluster);
    let rafts: Vec<&Raft> = voters.iter().filter_map(|id| raft(cluster, *id)).collect();
    let term = rafts.iter().map(|raft| raft.term()).max()?;
    let needed = needed(cluster);
    let mut shares = Vec::new();
    for candidate in voters {
        let gave = |raft: &&&Raft| raft.term() == term && raft.vote() == Some(candidate);
        let votes = rafts.iter().filter(gave).count();
        if votes >= needed {
            return None;
        }
        if votes > 0 {
            shares.push((candidate, votes));
        }
    }
    (shares.len() > 1).then_some(Reason::SplitVote { term: term.0, votes: shares, needed })
}

/// Running nodes lose very many messages.
fn lossy(cluster: &Cluster) -> Option<Reason> {
    let running = running_voters(cluster);
    let runs = |id: NodeId| running.contains(&id);
    let (mut sum, mut count) = (0, 0);
    for link in cluster.links() {
        if link.is_open() && runs(link.from) && runs(link.to) {
            sum += link.loss_ppm;
            count += 1;
        }
    }
    let mean = sum.checked_div(count)?;
    (mean >= LOSS_MUCH_PPM).then_some(Reason::MessageLoss(mean / 10_000 * 10_000))
}

/// Minimum time in which a quorum, including `node`, has answered. `None` if no quorum can answer,
/// or if the node is alone.
pub(crate) fn round_trip(cluster: &Cluster, node: NodeId) -> Option<u64> {
    let there_and_back =
        |other: NodeId| cluster.link(node, other).latency.0 + cluster.link(other, node).latency.0;
    let others = reaches(cluster, node).into_iter().filter(|other| *other != node);
    let mut trips: Vec<u64> = others.map(there_and_back).collect();
    sim::sort(&mut trips);
    trips.get(needed(cluster).checked_sub(2)?).copied()
}

/// Number of voters in a quorum.
fn needed(cluster: &Cluster) -> usize {
    cluster.configuration().voters.len() / 2 + 1
}

fn raft(cluster: &Cluster, id: NodeId) -> Option<&Raft> {
    Some(cluster.node(id).member()?.raft())
}
