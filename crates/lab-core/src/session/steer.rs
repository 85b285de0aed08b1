//! Converts commands into actions of the simulator.
//!
//! It checks everything first, so a command that fails has changed nothing.

use script::{Command, Flight, Link, MessageName, NodeRef, Ways};
use sim::member::raft_core::NodeId;
use sim::{Action, Cluster, Condition, LinkChange, MessageId, Switch};

/// Actions of a command; `None` if it does not steer the cluster.
///
/// # Errors
/// The node does not exist, or the command is not possible now.
pub(super) fn actions(command: &Command, cluster: &Cluster) -> Result<Option<Vec<Action>>, String> {
    let on = |node: &NodeRef| resolve(*node, cluster);
    let links = |link: &Link, change: LinkChange| set_links(link, change, cluster);
    let actions = match command {
        Command::Crash(node) => vec![Action::Crash(on(node)?)],
        Command::Stop(node) => vec![Action::Shutdown(on(node)?)],
        Command::Tear(node) => vec![Action::Tear(on(node)?)],
        Command::Destroy(node) => vec![Action::Destroy(on(node)?)],
        Command::Restart(Some(node)) => vec![Action::Restart(on(node)?)],
        Command::Restart(None) => {
            let down =
                cluster.nodes().filter(|node| node.can_restart() && !cluster.is_removed(node.id()));
            down.map(|node| Action::Restart(node.id())).collect()
        }
        Command::Pause(node) => vec![Action::Pause(on(node)?)],
        Command::Resume(Some(node)) => vec![Action::Resume(on(node)?)],
        Command::Resume(None) => {
            each(cluster, |node| node.condition() == Condition::Paused, Action::Resume)
        }
        Command::Start(NodeRef::Node(node)) => vec![Action::Start(*node)],
        Command::Start(node) => vec![Action::Start(on(node)?)],
        Command::Clock { node, rate } => {
            vec![Action::SetClock { node: on(node)?, rate_ppm: rate.0 }]
        }
        Command::Disk { node, sync_latency } => {
            vec![Action::SetDisk { node: on(node)?, sync_latency: *sync_latency }]
        }
        Command::Cut(link) => links(link, LinkChange::Cut)?,
        Command::Heal(None) => vec![Action::HealAll],
        Command::Heal(Some(link)) => links(link, LinkChange::Heal)?,
        Command::Isolate(node) => vec![Action::Isolate(on(node)?)],
        Command::Partition(groups) => vec![Action::Partition(resolve_groups(groups, cluster)?)],
        Command::Clog(link) => links(link, LinkChange::Clog)?,
        Command::Unclog(link) => links(link, LinkChange::Unclog)?,
        Command::Loss { link, chance } => links(link, LinkChange::Loss(chance.0))?,
        Command::Latency { link, latency } => links(link, LinkChange::Latency(*latency))?,
        Command::Jitter { link, jitter } => links(link, LinkChange::Jitter(*jitter))?,
        Command::DuplicateLink { link, chance } => links(link, LinkChange::Duplicate(chance.0))?,
        Command::Drop(flight) => vec![Action::DropMessage(message(flight, cluster)?)],
        Command::Delay { flight, by } => {
            vec![Action::DelayMessage(message(flight, cluster)?, *by)]
        }
        Command::DuplicateMessage(flight) => {
            vec![Action::DuplicateMessage(message(flight, cluster)?)]
        }
        Command::Transfer(node) => vec![Action::Transfer(on(node)?)],
        Command::Disable(rule) => vec![Action::SetRule(*rule, Switch::Off)],
        Command::Enable(rule) => vec![Action::SetRule(*rule, Switch::On)],
        Command::Set(setting) => vec![Action::Set(*setting)],
        Command::Blank
        | Command::Comment(_)
        | Command::Etcdctl(_)
        | Command::Shell(_)
        | Command::Jobs
        | Command::Kill(_)
        | Command::Interrupt
        | Command::Type(_)
        | Command::Assign(_)
        | Command::Export(_)
        | Command::Unset(_)
        | Command::PauseClient(_)
        | Command::ResumeClient(_)
        | Command::Nodes(_)
        | Command::NodesFrom { .. }
        | Command::Seed(_)
        | Command::Advance(_)
        | Command::Step(_)
        | Command::Until { .. }
        | Command::Assert(_)
        | Command::Expire(_)
        | Command::Replace { .. }
        | Command::Diagnose { .. }
        | Command::Proceed
        | Command::Status
        | Command::Journal(_)
        | Command::Help(_) => return Ok(None),
    };
    Ok(Some(actions))
}

/// Finds the node of a reference.
///
/// # Errors
/// There is no such node.
pub(super) fn resolve(node: NodeRef, cluster: &Cluster) -> Result<NodeId, String> {
    match node {
        NodeRef::Node(node) if node.0 <= cluster.node_count() => Ok(node),
        NodeRef::Node(node) => {
            Err(format!("there is no {node}: this cluster has n1 to n{}", cluster.node_count()))
        }
        NodeRef::Leader => cluster.leader().ok_or_else(|| "there is no leader now".to_owned()),
        NodeRef::Follower => {
            cluster.follower().ok_or_else(|| "there is no running follower now".to_owned())
        }
    }
}

fn resolve_groups(groups: &[Vec<NodeRef>], cluster: &Cluster) -> Result<Vec<Vec<NodeId>>, String> {
    groups.iter().map(|group| group.iter().map(|node| resolve(*node, cluster)).collect()).collect()
}

/// One action for every node that matches.
fn each(
    cluster: &Cluster,
    is_for: fn(&sim::Node) -> bool,
    action: fn(NodeId) -> Action,
) -> Vec<Action> {
    cluster.nodes().filter(|node| is_for(node)).map(|node| action(node.id())).collect()
}

fn set_links(link: &Link, change: LinkChange, cluster: &Cluster) -> Result<Vec<Action>, String> {
    let (from, to) = (resolve(link.from, cluster)?, resolve(link.to, cluster)?);
    if from == to {
        return Err(format!("{from} has no link to itself"));
    }
    let there = Action::SetLink { from, to, change };
    Ok(match link.ways {
        Ways::OneWay => vec![there],
        Ways::Both => vec![there, Action::SetLink { from: to, to: from, change }],
    })
}

/// Finds a message in flight.
fn message(flight: &Flight, cluster: &Cluster) -> Result<MessageId, String> {
    match flight {
        Flight::Id(id) => {
            let known = cluster.flights().any(|flight| flight.id == MessageId(*id));
            known.then_some(MessageId(*id)).ok_or_else(|| format!("m{id} is not in flight"))
        }
        Flight::Oldest { kind, from, to } => {
            let (sender, receiver) = (resolve(*from, cluster)?, resolve(*to, cluster)?);
            cluster
                .flights()
                .filter(|flight| flight.from == sender && flight.to == receiver)
                .filter(|flight| MessageName::of(flight.message.kind()) == *kind)
                .map(|flight| flight.id)
                .min()
                .ok_or_else(|| format!("no {kind} is in flight from {sender} to {receiver}"))
        }
    }
}
