//! Describes the state of the cluster in one sentence: who leads, or why no node can.

use sim::member::raft_core::{NodeId, RoleKind};
use sim::member::{Member, Micros};
use sim::{Cluster, Condition, duration_text};

use crate::explain::elections;
use crate::explain::reach::{largest_group, reaches, running_voters};
use crate::explain::view::{Diagnosis, Level};
use crate::explain::words::join;

/// Number of elections without a winner after which elections "keep failing".
const CANDIDACIES_MANY: u32 = 3;

/// Number of leaders within ten election timeouts that is too many, if there is a cause for it.
const LEADERS_MANY: usize = 3;

/// Default timeout of `etcdctl`.
const CLIENT_PATIENCE_MICROS: u64 = 5_000_000;

/// Recent elections.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Lately {
    /// Candidacies since the last election was won.
    pub(crate) candidacies: u32,
    /// Times of the latest elections of a leader, newest first.
    pub(crate) elected: [Option<u64>; 6],
}

/// Describes the state of the cluster.
pub(crate) fn diagnose(cluster: &Cluster, lately: Lately) -> Diagnosis {
    let voters = cluster.configuration().voters.len() as u8;
    let quorum = voters / 2 + 1;
    if cluster.violation().is_some() {
        // `StageView::violation` has the details.
        return say(Level::Bad, "a Raft guarantee was broken, so the run stopped".to_owned());
    }
    if !cluster.nodes().any(|node| node.condition() == Condition::Running) {
        let is_down = cluster.nodes().all(sim::Node::is_crashed);
        let text = if is_down {
            "all nodes are down; their data is on disk"
        } else {
            "no nodes are running"
        };
        return say(Level::Bad, text.to_owned());
    }
    if cluster.now().0 == 0 {
        return say(Level::Neutral, "no leader yet: the simulation hasn’t started".to_owned());
    }
    let commits = |leader: &NodeId| reaches(cluster, *leader).len() >= usize::from(quorum);
    if let Some(leader) = cluster.leader().filter(commits) {
        return unsteady(cluster, leader, lately)
            .unwrap_or_else(|| led(cluster, leader, voters, quorum));
    }
    if let Some(believer) = believes_to_lead(cluster).last() {
        return contested(cluster, *believer, voters, quorum);
    }
    leaderless(cluster, voters, quorum, lately)
}

/// A node thinks it leads, but too few nodes hear it, or others are in a higher term.
fn contested(cluster: &Cluster, believer: NodeId, voters: u8, quorum: u8) -> Diagnosis {
    let reached = reaches(cluster, believer).len();
    let term = term_of(cluster, believer);
    let commits = reached >= usize::from(quorum);
    let mut text = if commits {
        format!("{believer} leads term {term} and reaches {reached} of {voters} voters")
    } else {
        format!(
            "{believer} leads term {term} but reaches only {reached} of {voters} voters, including \
             itself: it can’t commit"
        )
    };
    // If another node could win without those that still hear the leader, say why it cannot.
    let rival = elections::standing(cluster)
        .filter(|rival| reaches(cluster, *rival).len() >= usize::from(quorum));
    let why = rival.and_then(|rival| elections::obstacle(cluster, rival));
    if let (Some(rival), Some(why)) = (rival, why) {
        text.push_str(&format!("; {rival} can’t win: {why}"));
    } else if commits {
        text.push_str(", but a higher term has begun");
    }
    say(Level::Warning, text)
}

/// Leaders change too fast to make progress.
fn unsteady(cluster: &Cluster, leader: NodeId, lately: Lately) -> Option<Diagnosis> {
    let window = 10 * cluster.settings().election_timeout.0;
    let since = cluster.now().0.saturating_sub(window);
    let count = lately.elected.iter().flatten().filter(|at| **at >= since).count();
    let why = (count >= LEADERS_MANY)
        .then(|| elections::leader_instability(cluster, leader))
        .flatten()?;
    let text = format!(
        "{leader} leads term {}, but the leader keeps changing ({count} elected in {}): {why}",
        term_of(cluster, leader),
        duration_text(Micros(window))
    );
    Some(say(Level::Warning, text))
}

fn say(level: Level, text: String) -> Diagnosis {
    Diagnosis { level, text }
}

/// Reason why writes fail although a leader reaches a quorum.
fn refuses_writes(cluster: &Cluster, leader: NodeId) -> Option<String> {
    let alarms = cluster.node(leader).member().map(Member::alarms);
    if alarms.is_some_and(|alarms| !alarms.is_empty()) {
        return Some("the store is full (NOSPACE alarm)".to_owned());
    }
    let trip = elections::round_trip(cluster, leader).unwrap_or(0);
    let takes = trip + cluster.settings().sync_latency.0;
    (takes >= CLIENT_PATIENCE_MICROS).then(|| {
        let span = |micros| duration_text(Micros(micros));
        format!(
            "a write takes {}, but clients wait only {}",
            span(takes),
            span(CLIENT_PATIENCE_MICROS)
        )
    })
}

/// The cluster has a leader that can commit.
fn led(cluster: &Cluster, leader: NodeId, voters: u8, quorum: u8) -> Diagnosis {
    let term = term_of(cluster, leader);
    if let Some(why) = refuses_writes(cluster, leader) {
        return say(Level::Bad, format!("{leader} leads term {term}, but writes fail: {why}"));
    }
    if let Some(stale) = believes_to_lead(cluster).iter().find(|node| **node != leader) {
        let old = term_of(cluster, *stale);
        let text = format!("{leader} leads term {term}; {stale} still thinks it leads term {old}");
        return say(Level::Warning, text);
    }
    let reached = reaches(cluster, leader).len();
    let spare = spare(cluster, usize::from(quorum));
    let has_more = running_voters(cluster).len() > usize::from(quorum);
    let margin = match spare {
        0 if has_more => "the cluster can lose none while links are cut".to_owned(),
        0 => "the cluster can lose none".to_owned(),
        1 => "the cluster can lose one more".to_owned(),
        spare => format!("the cluster can lose {spare} more"),
    };
    // "Voter" is only needed where some members do not vote.
    let every_member_votes = cluster.configuration().learners.is_empty();
    let noun = if every_member_votes { "node" } else { "voter" };
    let text = if reached == usize::from(voters) {
        format!("{leader} leads term {term} and reaches every {noun}: {margin}")
    } else {
        format!("{leader} leads term {term} and reaches {reached} of {voters} {noun}s: {margin}")
    };
    say(if spare == 0 && voters > 1 { Level::Warning } else { Level::Good }, text)
}

/// Number of running voters that can be lost, whichever they are, so that one of the others still
/// reaches a quorum.
fn spare(cluster: &Cluster, quorum: usize) -> usize {
    let running = running_voters(cluster);
    let hears: Vec<u32> = running
        .iter()
        .map(|node| reaches(cluster, *node).iter().fold(0, |all, other| all | 1 << other.0))
        .collect();
    let all = running.iter().fold(0u32, |all, node| all | 1 << node.0);
    let survives = |lost: u32| {
        let is_left = |(node, _): &(&NodeId, &u32)| lost & 1 << node.0 == 0;
        let mut left = running.iter().zip(&hears).filter(is_left);
        left.any(|(_, heard)| (heard & !lost).count_ones() as usize >= quorum)
    };
    // There are at most seven nodes, so at most 128 ways to lose some of them.
    let fatal = (1..=all).filter(|lost| lost & !all == 0 && !survives(*lost));
    fatal.map(|lost| lost.count_ones() as usize).min().map_or(0, |fewest| fewest - 1)
}

/// The cluster has no leader.
fn leaderless(cluster: &Cluster, voters: u8, quorum: u8, lately: Lately) -> Diagnosis {
    let group = largest_group(cluster);
    if group.len() < usize::from(quorum) {
        let names = join(&group);
        let reach = if group.len() == 1 { "reaches" } else { "reach" };
        let text = format!(
            "no leader: {names} {reach} {} of {voters} voters, {quorum} needed",
            group.len()
        );
        return say(Level::Bad, text);
    }
    let standing = elections::standing(cluster);
    let obstacle = standing.and_then(|node| elections::obstacle(cluster, node));
    let is_common = lately.candidacies < 2 * CANDIDACIES_MANY;
    let failure = || {
        let unknown = || "no candidate got enough answers in time".to_owned();
        obstacle
            .clone()
            .or_else(|| elections::transient_failure(cluster))
            .or_else(|| (!is_common).then(unknown))
    };
    if lately.candidacies >= CANDIDACIES_MANY
        && let Some(why) = failure()
    {
        let text = format!("elections keep failing: {why}");
        return say(Level::Warning, text);
    }
    let term = standing.map_or(0, |node| term_of(cluster, node));
    match (standing, obstacle) {
        (Some(node), Some(why)) => {
            say(Level::Warning, format!("no leader: {node} asks for votes, but {why}"))
        }
        (Some(node), None) => {
            let text = format!("no leader yet: {node} asks for votes (it is in term {term})");
            say(Level::Neutral, text)
        }
        (None, _) => {
            let text = "no leader yet: the node whose election timer runs out first starts an \
                election";
            say(Level::Neutral, text.to_owned())
        }
    }
}

fn term_of(cluster: &Cluster, node: NodeId) -> u64 {
    cluster.node(node).member().map_or(0, |member| member.raft().term().0)
}

/// Running nodes that think they lead, in the order of their terms.
fn believes_to_lead(cluster: &Cluster) -> Vec<NodeId> {
    let leads = |node: &&sim::Node| {
        node.condition() == Condition::Running
            && node.member().is_some_and(|member| member.raft().role_kind() == RoleKind::Leader)
    };
    let mut leaders: Vec<NodeId> = cluster.nodes().filter(leads).map(sim::Node::id).collect();
    leaders.sort_by_key(|node| term_of(cluster, *node));
    leaders
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explain::view::Condition;
    use crate::session::{Opening, Session};

    /// Checks the diagnosis after a script.
    #[track_caller]
    fn check(nodes: u8, script: &str, level: Level, text: &str) {
        let setup = script.to_owned();
        let session = Session::new(Opening { nodes, seed: 1, setup, ..Opening::default() })
            .expect("a good script");
        let diagnosis = session.stage().diagnosis;
        assert_eq!((diagnosis.level, diagnosis.text.as_str()), (level, text), "{script}");
    }

    const LED_BY_N1: &str = "until leader\ntransfer n1\nuntil leader is n1\nadvance 1s\n";

    #[test]
    fn has_a_sentence_for_every_state() {
        let led = |more: &str| format!("{LED_BY_N1}{more}");
        check(
            5,
            &led(""),
            Level::Good,
            "n1 leads term 2 and reaches every node: the cluster can lose 2 more",
        );
        check(
            5,
            &led("crash n5\ncrash n4"),
            Level::Warning,
            "n1 leads term 2 and reaches 3 of 5 nodes: the cluster can lose none",
        );
        check(
            5,
            &led("partition n1 n2 | n3 n4 n5"),
            Level::Warning,
            "n1 leads term 2 but reaches only 2 of 5 voters, including itself: it can’t commit",
        );
        check(
            5,
            &led("crash n3\ncrash n4\ncrash n5\nadvance 4s"),
            Level::Bad,
            "no leader: n1 and n2 reach 2 of 5 voters, 3 needed",
        );
        check(
            3,
            &led("crash n1\ncrash n2\ncrash n3"),
            Level::Bad,
            "all nodes are down; their data is on disk",
        );
        check(3, "pause n1\npause n2\ncrash n3", Level::Bad, "no nodes are running");
        check(
            1,
            "until leader",
            Level::Good,
            "n1 leads term 1 and reaches every node: the cluster can lose none",
        );
        check(3, "", Level::Neutral, "no leader yet: the simulation hasn’t started");
        check(
            3,
            "advance 10ms",
            Level::Neutral,
            "no leader yet: the node whose election timer runs out first starts an election",
        );
    }

    #[test]
    fn says_why_writes_fail_although_a_node_leads() {
        let large = format!("etcdctl put a {}\n", "x".repeat(9_000)).repeat(6);
        let full = format!("set quota-backend-bytes 30000\n{LED_BY_N1}{large}");
        let text = "n1 leads term 2, but writes fail: the store is full (NOSPACE alarm)";
        check(5, &full, Level::Bad, text);
        check(
            3,
            &format!("{LED_BY_N1}set sync-latency 6s"),
            Level::Bad,
            "n1 leads term 2, but writes fail: a write takes 6.02s, but clients wait only 5s",
        );
        check(
            3,
            &format!("set check-quorum off\n{LED_BY_N1}loss n1 n2 100%\nloss n1 n3 100%"),
            Level::Warning,
            "n1 leads term 2 but reaches only 1 of 3 voters, including itself: it can’t commit",
        );
    }

    #[test]
    fn shows_a_node_as_removed_if_it_was_removed_while_down() {
        let script =
            format!("{LED_BY_N1}advance 5s\ncrash n3\netcdctl member remove $n3\nadvance 1s");
        let session = Session::new(Opening { setup: script, ..Opening::default() }).expect("good");
        let stage = session.stage();
        assert_eq!(stage.nodes[2].condition, Condition::Removed);
        assert_eq!((stage.quorum.voters, stage.quorum.running), (2, 2));
        assert_eq!(
            stage.diagnosis.text,
            "n1 leads term 2 and reaches every node: the cluster can lose none"
        );
        assert!(!stage.is_down());
        let script = "crash n1\ncrash n2\ncrash n3".to_owned();
        let session = Session::new(Opening { setup: script, ..Opening::default() }).expect("good");
        assert!(session.stage().is_down());
    }

    #[test]
    fn counts_current_voters_and_no_learners() {
        // A leader rejects changes until it has committed an entry of its own term.
        let led = |more: &str| {
            format!("until leader\ntransfer n1\nuntil leader is n1\nadvance 1s\n{more}")
        };
        let add = "etcdctl member add n4 --peer-urls=http://n4:2380";
        check(
            3,
            &led(&format!("{add}\nadvance 1s")),
            Level::Warning,
            "n1 leads term 2 and reaches 3 of 4 nodes: the cluster can lose none",
        );
        check(
            3,
            &led(&format!("{add} --learner\nstart n4\nadvance 1s")),
            Level::Good,
            "n1 leads term 2 and reaches every voter: the cluster can lose one more",
        );
        check(
            3,
            &led("etcdctl member remove $n3\nadvance 1s"),
            Level::Warning,
            "n1 leads term 2 and reaches every node: the cluster can lose none",
        );
    }

    #[test]
    fn names_the_cause_of_failing_elections() {
        let led = |more: &str| format!("{LED_BY_N1}{more}");
        check(
            3,
            &led(
                "isolate n3\netcdctl put a 1\nadvance 1s\ncrash n1\nheal\nuntil role n3 = pre-candidate",
            ),
            Level::Warning,
            "no leader: n3 asks for votes, but n2 has a newer log and refuses to vote for it",
        );
        check(
            3,
            "set latency 600ms\nadvance 30s",
            Level::Warning,
            "no leader: n1 asks for votes, but a vote takes 1.2s there and back, and without a \
             leader, another node starts an election after 1s to 2s",
        );
        check(
            4,
            "disable random-timeouts\nset pre-vote off\nset latency 400ms\nadvance 9s",
            Level::Warning,
            "elections keep failing: the vote in term 5 is split: n1 has 1, n2 has 1, n3 has 1, n4 \
             has 1, 3 are needed",
        );
        check(
            5,
            "set loss 60%\nset pre-vote off\nset latency 300ms\nadvance 30s",
            Level::Warning,
            "elections keep failing: 60% of the messages get lost",
        );
        check(
            5,
            &format!("set pre-vote off\n{}", led("cut n1 -> n5\nadvance 8s")),
            Level::Warning,
            "n1 leads term 2 and reaches 4 of 5 voters; n5 can’t win: n2, n3 and n4 still hear \
             from n1 and refuse to vote for it",
        );
    }

    /// Proves: an orderly election and a transfer of leadership do not count as instability.
    #[test]
    fn names_the_cause_of_frequent_leader_changes() {
        check(
            3,
            "set latency 600ms\nset pre-vote off\nadvance 30s",
            Level::Warning,
            "n2 leads term 16, but the leader keeps changing (3 elected in 10s): a round trip \
             takes 1.2s, at least as long as the election timeout (1s)",
        );
        let unheard = "cut n1 -> n3\ncut n2 -> n3\nadvance 12s";
        check(
            3,
            &format!("set check-quorum off\nset pre-vote off\n{LED_BY_N1}{unheard}"),
            Level::Warning,
            "n2 leads term 10, but the leader keeps changing (3 elected in 10s): n3 can’t hear the \
             leader and keeps starting elections",
        );
        check(
            3,
            &format!("{LED_BY_N1}transfer n2\nuntil leader is n2\ntransfer n1\nuntil leader is n1"),
            Level::Good,
            "n1 leads term 4 and reaches every node: the cluster can lose one more",
        );
    }

    #[test]
    fn names_an_old_leader_beside_the_new_one() {
        let script = "set check-quorum off\nuntil leader\ntransfer n1\nuntil leader is n1\n\
                      partition n1 n2 | n3 n4 n5\nuntil leader is n3 or leader is n4 or leader is n5";
        let setup = script.to_owned();
        let session = Session::new(Opening { nodes: 5, seed: 1, setup, ..Opening::default() })
            .expect("a good script");
        let text = session.stage().diagnosis.text;
        assert!(text.ends_with("n1 still thinks it leads term 2"), "{text}");
        assert_eq!(session.stage().groups, [vec![1, 2], vec![3, 4, 5]]);
    }
}
