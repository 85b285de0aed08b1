//! Describes events in plain words: the feed, the marks on the timeline, remarks in the terminal.
//!
//! It uses the trace and the cluster after each event, and remembers only the previous state of
//! each node.

use sim::member::raft_core::{MessageKind, NodeId, RoleKind, Term};
use sim::{Certificates, Cluster, ConfigMark, Event, EventKind, NodeState, Outcome};

use crate::explain::diagnose::Lately;
use crate::explain::view::{FeedItem, Level, LostView, Mark};
use crate::explain::words::join;

/// How long a message that was lost at once is remembered: as long as it is drawn.
const LOST_MICROS: u64 = 150_000;

/// State of the narration, so that only changes are reported.
#[derive(Clone, Debug, Default)]
pub(crate) struct Narrator {
    /// Last state of each node, n1 first; `None` before its first event and while it is down.
    before: [Option<NodeState>; sim::NODES_MAX as usize],
    /// Recent elections.
    lately: Lately,
    /// The last reported list of members.
    members: Option<String>,
    /// Recent messages that were lost as they were sent.
    lost: Vec<LostView>,
}

impl Narrator {
    /// Recent elections.
    pub(crate) fn lately(&self) -> Lately {
        self.lately
    }

    /// Recent messages that were lost as they were sent.
    pub(crate) fn lost(&self) -> &[LostView] {
        &self.lost
    }

    /// Feed items for an event; none if it is not interesting.
    pub(crate) fn tell(&mut self, cluster: &Cluster, event: &Event) -> Vec<FeedItem> {
        let mut told = Vec::new();
        if !event.dropped.is_empty() {
            self.note_lost(event);
        }
        match event.kind {
            // The caller reports these, because it knows the line.
            EventKind::Crash | EventKind::Tear => self.forget(event.node),
            EventKind::Stop => {
                self.forget(event.node);
                if let Some(node) = event.node {
                    let text = format!("{node} was removed from the cluster: its process ends");
                    told.push(item(event, Level::Warning, Mark::Fault, text));
                }
            }
            EventKind::Start
            | EventKind::Tick
            | EventKind::Expire
            | EventKind::Deliver
            | EventKind::Lose
            | EventKind::Persist
            | EventKind::Report
            | EventKind::Request
            | EventKind::Cancel
            | EventKind::Call
            | EventKind::Retry
            | EventKind::Return
            | EventKind::Command
            | EventKind::Restart
            | EventKind::Pause
            | EventKind::Resume
            | EventKind::Wake
            | EventKind::Notify => {
                if let (Some(node), Some(state)) = (event.node, event.state) {
                    self.node_changed(cluster, event, node, state, &mut told);
                }
            }
        }
        if let Some(violation) = cluster.violation().filter(|broken| broken.seq == event.seq) {
            told.push(item(event, Level::Bad, Mark::Violation, violation.to_string()));
        }
        told
    }

    fn note_lost(&mut self, event: &Event) {
        let Some(from) = event.node else { return };
        let now = event.at.0;
        self.lost.retain(|lost| lost.at_micros + LOST_MICROS > now);
        let at_once = event.sent.iter().filter(|sent| event.dropped.contains(&sent.id));
        self.lost.extend(at_once.map(|sent| LostView {
            from: from.0,
            to: sent.to.0,
            at_micros: now,
        }));
    }

    fn forget(&mut self, node: Option<NodeId>) {
        if let Some(before) = node.and_then(|node| self.before_of(node)) {
            *before = None;
        }
    }

    fn before_of(&mut self, node: NodeId) -> Option<&mut Option<NodeState>> {
        self.before.get_mut(usize::from(node.0).checked_sub(1)?)
    }

    fn node_changed(
        &mut self,
        cluster: &Cluster,
        event: &Event,
        node: NodeId,
        state: NodeState,
        told: &mut Vec<FeedItem>,
    ) {
        let Some(slot) = self.before_of(node) else { return };
        let Some(before) = slot.replace(state) else { return };
        if before.role != state.role || before.term != state.term {
            self.role_changed(cluster, event, node, before, state, told);
        }
        if let Some(from) = event.truncated_from {
            let (lost, were) = if from.0 == before.last_index.0 {
                (format!("entry {from}"), "it was")
            } else {
                (format!("entries {from}–{}", before.last_index), "they were")
            };
            let text = format!(
                "{node} drops {lost} from its log: {were} never committed, and the leader’s log \
                 differs"
            );
            told.push(item(event, Level::Warning, Mark::Fault, text));
        }
        let leads = state.role == Some(RoleKind::Leader);
        if let Some(config) = event.config.as_deref().filter(|_| leads) {
            self.members_changed(cluster, event, config, told);
        }
        if leads && state.commit > before.commit {
            told.push(item(event, Level::Neutral, Mark::Commit, committed(cluster, before, state)));
        }
        votes(event, node, told);
    }

    /// Reports a change of members that a leader has applied, unless it changed nothing.
    fn members_changed(
        &mut self,
        cluster: &Cluster,
        event: &Event,
        config: &ConfigMark,
        told: &mut Vec<FeedItem>,
    ) {
        let first = || {
            let voters = cluster.settings().node_ids().collect();
            members(&ConfigMark { voters, ..ConfigMark::default() })
        };
        let before = self.members.get_or_insert_with(first);
        let text = members(config);
        if *before != text {
            before.clone_from(&text);
            told.push(item(event, Level::Neutral, Mark::Members, text));
        }
    }

    fn role_changed(
        &mut self,
        cluster: &Cluster,
        event: &Event,
        node: NodeId,
        before: NodeState,
        state: NodeState,
        told: &mut Vec<FeedItem>,
    ) {
        let term = state.term;
        let (level, mark, text) = match (before.role, state.role) {
            (_, Some(RoleKind::Leader)) => {
                self.lately.candidacies = 0;
                self.lately.elected.rotate_right(1);
                if let Some(newest) = self.lately.elected.first_mut() {
                    *newest = Some(event.at.0);
                }
                let votes = votes_for(cluster, node, term);
                let of = cluster.configuration().voters.len();
                (
                    Level::Good,
                    Mark::Leader,
                    format!("{node} leads term {term}, with {votes} of {of} votes"),
                )
            }
            (_, Some(RoleKind::Candidate)) => {
                self.lately.candidacies += 1;
                (
                    Level::Neutral,
                    Mark::Election,
                    format!("{node} starts an election in term {term} and votes for itself"),
                )
            }
            (Some(RoleKind::PreCandidate), Some(RoleKind::PreCandidate)) => return,
            (_, Some(RoleKind::PreCandidate)) => {
                let text = format!(
                    "{node} hasn’t heard from a leader for too long: it asks which nodes would \
                     vote for it (PreVote)"
                );
                (Level::Neutral, Mark::Election, text)
            }
            (Some(RoleKind::Leader), Some(RoleKind::Follower)) => {
                let why = if state.term > before.term {
                    format!("it hears of term {term}")
                } else {
                    "it no longer hears from a quorum (CheckQuorum)".to_owned()
                };
                (
                    Level::Warning,
                    Mark::StepDown,
                    format!("{node} steps down as leader of term {}: {why}", before.term),
                )
            }
            (Some(RoleKind::Candidate | RoleKind::PreCandidate), Some(RoleKind::Follower)) => (
                Level::Neutral,
                Mark::StepDown,
                format!("{node} gives up its election and follows in term {term}"),
            ),
            (_, Some(RoleKind::Follower)) | (_, None) => return,
        };
        told.push(item(event, level, mark, text));
    }
}

/// Creates a feed item for an event.
fn item(event: &Event, level: Level, mark: Mark, text: String) -> FeedItem {
    FeedItem {
        seq: event.seq.0,
        at_micros: event.at.0,
        level,
        mark,
        node: event.node.map(|node| node.0),
        term: event.state.map_or(0, |state| state.term.0),
        text,
        cause: event.cause.map(|cause| cause.0),
    }
}

/// Reports what a line did.
pub(crate) fn done(event: &Event, line: &str) -> FeedItem {
    item(event, Level::Warning, Mark::Fault, line.to_owned())
}

/// Reports a client's request.
pub(crate) fn asked(event: &Event, client: &str, request: &str) -> FeedItem {
    item(event, Level::Neutral, Mark::Client, format!("client {client} asks: {request}"))
}

/// Number of running nodes that voted for `node` in `term`.
fn votes_for(cluster: &Cluster, node: NodeId, term: Term) -> usize {
    cluster
        .nodes()
        .filter_map(|other| other.member())
        .filter(|member| member.raft().term() == term && member.raft().vote() == Some(node))
        .count()
}

fn committed(cluster: &Cluster, before: NodeState, state: NodeState) -> String {
    let first = before.commit.0 + 1;
    let last = state.commit.0;
    let what = if first == last {
        format!("entry {last} is")
    } else {
        format!("entries {first}–{last} are")
    };
    let holds = |node: &&sim::Node| node.disk().durable_index() >= state.commit;
    let copies = cluster.members().filter(holds).count();
    format!("{what} committed: on {copies} of {} disks", cluster.members().count())
}

/// Lists the current members.
fn members(config: &ConfigMark) -> String {
    let names =
        |nodes: &[NodeId]| nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
    let voters = config.voters.len();
    let mut text = format!(
        "members are now: {} ({} of {voters} are a quorum)",
        names(&config.voters),
        voters / 2 + 1
    );
    if !config.learners.is_empty() {
        text.push_str(&format!("; without a vote: {}", names(&config.learners)));
    }
    text
}

/// Reports votes that a node granted or refused.
fn votes(event: &Event, node: NodeId, told: &mut Vec<FeedItem>) {
    for sent in &event.sent {
        let refused = match (sent.kind, sent.reject) {
            (MessageKind::RequestVoteReply, Some(refused)) => refused,
            _ => continue,
        };
        let text = if refused {
            format!("{node} refuses to vote for {} in term {}", sent.to, sent.term)
        } else {
            format!("{node} votes for {} in term {}", sent.to, sent.term)
        };
        told.push(item(event, Level::Neutral, Mark::Election, text));
    }
}

/// Reports the end of a client's call.
pub(crate) fn returned(event: &Event, client: &str, outcome: &Outcome) -> FeedItem {
    let (level, text) = match outcome {
        Outcome::Ok { node, .. } => (Level::Good, format!("{node} answers client {client}")),
        Outcome::Failed(error) => {
            (Level::Warning, format!("client {client}: failed, with no effect ({error})"))
        }
        Outcome::Unknown(error) => {
            (Level::Bad, format!("client {client}: outcome unknown ({error})"))
        }
    };
    item(event, level, Mark::Client, text)
}

/// Explains what a command without a timeout waits for: none of these servers is up.
pub(crate) fn waits_for(cluster: &Cluster, nodes: &[NodeId]) -> String {
    let config = cluster.configuration();
    let were_removed = !nodes.iter().any(|node| config.contains(*node));
    let state = match (nodes, were_removed) {
        ([_], true) => "was removed",
        ([_], false) => "is down",
        (_, true) => "were removed",
        (_, false) => "are down",
    };
    let who = join(nodes);
    format!("{who} {state}: this command has no timeout and waits until you press Ctrl-C")
}

/// Explains why no server talks to a client.
pub(crate) fn not_admitted(certificates: Certificates) -> &'static str {
    match certificates {
        Certificates::Expired => {
            "the certificates have expired; set certificates on makes new ones"
        }
        Certificates::On | Certificates::Off => {
            "the servers ask for a certificate: add --cacert=ca.crt --cert=client.crt \
             --key=client.key"
        }
    }
}

/// Says when members can change again, after etcd has refused a change because of an unhealthy
/// member (`--strict-reconfig-check`).
pub(crate) fn when_healthy(cluster: &Cluster) -> String {
    let left = |node: &sim::Node| {
        node.member().and_then(|it| it.healthy_in(node.local_time(cluster.now())))
    };
    let are_connected =
        cluster.nodes().filter(|node| node.is_running()).all(|node| left(node).is_some());
    let advice = if are_connected {
        "wait a few seconds, and try again"
    } else {
        "first repair the cluster"
    };
    format!("{advice}: members can change when all of them have been connected for 5s")
}

#[cfg(test)]
mod tests {
    use crate::explain::view::Mark;
    use crate::session::{Opening, Session};

    fn told(nodes: u8, script: &str) -> Vec<(Mark, String)> {
        let setup = script.to_owned();
        let session = Session::new(Opening { nodes, seed: 1, setup, ..Opening::default() })
            .expect("a good script");
        session.feed().iter().map(|item| (item.mark, item.text.clone())).collect()
    }

    /// Checks that the feed after a script contains these texts, in this order.
    #[track_caller]
    fn check(nodes: u8, script: &str, expected: &[&str]) {
        let told = told(nodes, script);
        let mut rest = told.iter();
        for text in expected {
            assert!(
                rest.any(|(_, told)| told == text),
                "{text:?} is not (or not there) in {told:#?}"
            );
        }
    }

    #[test]
    fn reports_an_election_from_its_timer_to_its_first_commit() {
        check(
            3,
            "until leader\nadvance 1s",
            &[
                "n2 hasn’t heard from a leader for too long: it asks which nodes would vote for it (PreVote)",
                "n2 starts an election in term 1 and votes for itself",
                "n1 votes for n2 in term 1",
                "n2 leads term 1, with 3 of 3 votes",
                "entry 1 is committed: on 3 of 3 disks",
            ],
        );
    }

    #[test]
    fn remembers_messages_lost_on_a_cut_link_for_a_while() {
        let setup = "until leader\ntransfer n1\nuntil leader is n1\ncut n1 -> n3\nadvance 1s";
        let opening = Opening { nodes: 3, seed: 1, setup: setup.to_owned(), ..Opening::default() };
        let mut session = Session::new(opening).expect("a good script");
        let stage = session.stage();
        assert!(!stage.lost.is_empty());
        for lost in &stage.lost {
            assert_eq!((lost.from, lost.to), (1, 3));
            assert!(lost.at_micros <= stage.now_micros);
        }
        session.act("heal").expect("a line");
        let before = stage.lost.len();
        session.advance(stage.now_micros + 1_000_000, 100_000);
        assert!(session.stage().lost.len() <= before, "nothing is added any more");
    }

    #[test]
    fn gives_the_reason_why_a_leader_steps_down() {
        let cut_off = "until leader\ntransfer n1\nuntil leader is n1\nisolate n1\nadvance 3s";
        let reason =
            "n1 steps down as leader of term 2: it no longer hears from a quorum (CheckQuorum)";
        check(3, cut_off, &["isolate n1", reason]);
        let deposed = "set check-quorum off\nuntil leader\ntransfer n1\nuntil leader is n1\n\
                       partition n1 | n2 n3\netcdctl --endpoints=n1 --command-timeout=1s put a 1\n\
                       advance 4s\nheal\nadvance 2s";
        check(
            3,
            deposed,
            &[
                "client a asks: --endpoints=n1 --command-timeout=1s put a 1",
                "client a: outcome unknown (context deadline exceeded)",
                "heal",
                "n1 steps down as leader of term 2: it hears of term 3",
            ],
        );
        let drops = told(3, deposed).into_iter().any(|(mark, text)| {
            mark == Mark::Fault
                && text.starts_with("n1 drops entr")
                && text.contains("never committed")
        });
        assert!(drops, "the entry of the deposed leader is told to be dropped");
    }

    #[test]
    fn reports_member_changes() {
        check(
            3,
            "until leader\netcdctl member add n4 --peer-urls=http://n4:2380 --learner\nstart n4\n\
             advance 1s\netcdctl member promote $n4\netcdctl member remove $n4\nadvance 2s",
            &[
                "members are now: n1, n2, n3 (2 of 3 are a quorum); without a vote: n4",
                "members are now: n1, n2, n3, n4 (3 of 4 are a quorum)",
                "members are now: n1, n2, n3 (2 of 3 are a quorum)",
                "n4 was removed from the cluster: its process ends",
            ],
        );
    }

    #[test]
    fn ignores_refused_member_changes() {
        let told = told(3, "until leader\netcdctl member remove 99\nadvance 1s");
        assert!(!told.iter().any(|(_, told)| told.starts_with("members")), "{told:#?}");
    }

    #[test]
    fn reports_outcomes_as_the_client_sees_them() {
        check(
            3,
            "until leader\netcdctl put a 1\nclient b etcdctl --endpoints=n3 get a --rev=99",
            &[
                "client a asks: put a 1",
                "n1 answers client a",
                "client b: failed, with no effect (etcdserver: mvcc: required revision is a future revision)",
            ],
        );
    }
}
