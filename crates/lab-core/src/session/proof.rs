//! Runs that prove a goal: a reader's session notes them, and a teacher's replays them.
//!
//! A replay believes only the lines. What a text says about its goals is ignored.

use script::{Command, ScriptError, parse_script};
use sim::Settings;
use thiserror::Error;

use super::commands::starts_cluster;
use super::timeline::{Moment, Recorded, TRACE_HASH, Timeline, bare, write_saved};
use super::{Opening, Progress, Session, says_nothing};
use crate::lesson::GoalKind;

/// A run up to the moment at which it reached a goal.
#[derive(Clone, Debug)]
pub struct Proof {
    /// The event that reached the goal.
    pub event: u64,
    /// Number of the reader's lines on this cluster. Each command in a line of the shell counts;
    /// those that only wait or print don't.
    pub lines: usize,
    /// Virtual time since the end of the set-up.
    pub micros: u64,
    /// Equal for runs with the same events.
    pub trace_hash: u64,
    /// IDs of the `keep` goals that still held.
    pub kept: Vec<String>,
    timeline: Timeline,
    at: Moment,
}

impl Proof {
    /// The run as a saved session, for [`Session::prove`].
    pub fn saved(&self) -> String {
        let mut timeline = self.timeline.clone();
        timeline.recorded.truncate(self.at.issued);
        let text = write_saved(&timeline, true, self.at, std::iter::empty());
        format!("{text}{TRACE_HASH}{:016x}\n", self.trace_hash)
    }

    /// Number of lines that [`Proof::saved`] writes for what was done.
    pub fn recorded_lines(&self) -> usize {
        self.at.issued
    }

    /// Whether the run continues one from a link or file.
    pub fn is_borrowed(&self) -> bool {
        self.timeline.borrowed_until.is_some()
    }

    /// Whether it ran on the cluster of this new session, after its whole set-up.
    pub fn continues(&self, start: &Session) -> bool {
        continues(&self.timeline, &start.timeline)
    }
}

/// Why a run doesn't prove its goal.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum ProofError {
    /// It is not a valid saved session.
    #[error("its lines can't be read: {0}")]
    Unreadable(#[from] ScriptError),
    /// The lesson allows no other cluster than its own.
    #[error("it doesn't start with the lesson's cluster")]
    OtherCluster,
    /// The lesson doesn't allow this line.
    #[error("the lesson doesn't allow `{0}`")]
    Forbidden(String),
    /// The replay ended without the goal.
    #[error("its lines don't reach the goal")]
    NotReached,
}

impl Session {
    /// For each goal that the reader reached since the last reset, its ID and the latest such run.
    pub fn proofs(&self) -> impl Iterator<Item = (&str, &Proof)> {
        self.reached.proofs.iter().map(|(id, proof)| (id.as_str(), proof))
    }

    /// Replays a saved run under the rules of this session, which must be at the end of its set-up.
    /// The caller limits the work, by [`Session::saved_event`].
    ///
    /// # Errors
    /// The run doesn't prove the goal.
    pub fn prove(&self, goal: &str, saved: &str) -> Result<Proof, ProofError> {
        let mut replay = Session::reopen(self.opening.clone(), saved)?;
        // Only recorded lines are checked, so no others may run.
        replay.queue.clear();
        let (theirs, ours) = (&replay.timeline, &self.timeline);
        let is_rewound = !self.opening.is_own_cluster() && is_same_cluster(theirs, ours);
        if !(continues(theirs, ours) || is_rewound || self.opening.allows_new_cluster()) {
            return Err(ProofError::OtherCluster);
        }
        let mut own = theirs.recorded.iter().skip(common_lines(theirs, ours));
        if let Some(recorded) = own.find(|recorded| !could_be_typed(&self.opening, recorded)) {
            return Err(ProofError::Forbidden(bare(&recorded.line)));
        }
        while !replay.reached.proofs.contains_key(goal) && replay.arrive(1) == Progress::Pending {}
        replay.reached.proofs.remove(goal).ok_or(ProofError::NotReached)
    }

    /// The run so far, for a goal that was reached at `event`.
    pub(super) fn proof(&self, event: u64) -> Proof {
        let given = self.timeline.recorded.iter().take(self.live.cursor);
        let own = given.skip(self.recorded_setup_lines());
        // Of a line of the shell, each inner command counts instead.
        let counts = |command: &Command| command.is_act() && !matches!(command, Command::Shell(_));
        let acts = self.live.inner_acts.iter().skip(self.live.setup_acts);
        let inner = acts.filter(|seq| **seq < event).count();
        let goals = self.opening.goals.iter().zip(self.goals());
        let kept = goals.filter(|(goal, view)| goal.kind == GoalKind::Keep && view.reached);
        Proof {
            event,
            lines: own.filter(|it| it.seq < event && counts(&it.line.command)).count() + inner,
            micros: self.now_micros().saturating_sub(self.live.goals_from_micros),
            trace_hash: self.cluster().trace_hash(),
            kept: kept.map(|(_, view)| view.id).collect(),
            timeline: self.timeline.clone(),
            at: Moment { seq: self.seq(), issued: self.live.cursor },
        }
    }

    /// Number of recorded lines that came from the set-up.
    pub(super) fn recorded_setup_lines(&self) -> usize {
        let lines = parse_script(&self.opening.setup).unwrap_or_default();
        let edition = self.timeline.settings.edition;
        let last =
            lines.rsplit(|line| starts_cluster(&line.command, edition)).next().unwrap_or_default();
        let setup = last.iter().filter(|line| !says_nothing(&line.command));
        let both = setup.zip(self.timeline.recorded.iter());
        both.take_while(|(line, it)| it.seq <= self.setup_end() && bare(line) == bare(&it.line))
            .count()
    }
}

fn is_same_cluster(one: &Timeline, other: &Timeline) -> bool {
    // Work of an earlier edition counts for today's lesson.
    let settings = Settings { edition: other.settings.edition, ..one.settings.clone() };
    (&settings, one.setup_end) == (&other.settings, other.setup_end)
}

fn continues(run: &Timeline, start: &Timeline) -> bool {
    let count = start.recorded.len();
    let comes_later = run.recorded.iter().skip(count).all(|it| Some(it.seq) >= start.setup_end);
    is_same_cluster(run, start) && common_lines(run, start) == count && comes_later
}

fn common_lines(one: &Timeline, other: &Timeline) -> usize {
    let both = one.recorded.iter().zip(other.recorded.iter());
    both.take_while(|(a, b)| a.seq == b.seq && bare(&a.line) == bare(&b.line)).count()
}

/// Whether the lesson allows a recorded line, to which the session may have added a client.
fn could_be_typed(opening: &Opening, Recorded { line, .. }: &Recorded) -> bool {
    let text = bare(line);
    let word = |place| text.split_whitespace().nth(place).unwrap_or_default();
    opening.allows(&line.command, word(0))
        || (line.client.is_some() && opening.allows(&line.command, word(2)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::GoalData;

    /// A cluster in which n2 is down, and has to come back.
    fn lesson(commands: &[&str]) -> Session {
        let goal = GoalData {
            id: "up".to_owned(),
            text: String::new(),
            kind: GoalKind::Reach,
            predicate: "down = 0".to_owned(),
            ..GoalData::default()
        };
        Session::new(Opening {
            setup: "until leader\ncrash n2".to_owned(),
            goals: vec![goal],
            commands: commands.iter().map(|&word| word.to_owned()).collect(),
            ..Opening::default()
        })
        .unwrap()
    }

    fn proof_of(start: &Session, lines: &str) -> Proof {
        let mut session = start.clone();
        session.apply(lines).unwrap();
        session.advance_while_busy(u32::MAX);
        session.reached.proofs.remove("up").unwrap()
    }

    #[test]
    fn replays_with_the_same_lines_and_time() {
        let start = lesson(&[]);
        let noted = proof_of(&start, "crash n3\nadvance 2s\nstatus\nrestart\ncrash n1");
        let replayed = start.prove("up", &noted.saved()).unwrap();
        for proof in [&noted, &replayed] {
            assert_eq!((proof.lines, proof.micros), (2, 2_000_000));
            assert!(proof.continues(&start));
        }
        assert_eq!(noted.trace_hash, replayed.trace_hash);
    }

    #[test]
    fn ignores_claims_and_lines_that_were_not_recorded() {
        let start = lesson(&[]);
        let saved = proof_of(&start, "advance 1s\nrestart n2").saved();
        let forged = saved.replace("restart n2", "status");
        for more in ["", "# goal reached: up 7\n", "# waits: restart n2\n", "restart n2\n"] {
            let error = start.prove("up", &format!("{forged}{more}")).err();
            assert_eq!(error, Some(ProofError::NotReached), "{more}");
        }
    }

    #[test]
    fn applies_the_rules_of_the_lesson() {
        let saved = proof_of(&lesson(&[]), "isolate n1\nrestart n2").saved();
        let strict = lesson(&["restart"]);
        let forbidden = ProofError::Forbidden("isolate n1".to_owned());
        assert_eq!(strict.prove("up", &saved).err(), Some(forbidden));
        let other = saved.replace("nodes 3", "nodes 5");
        assert_eq!(strict.prove("up", &other).err(), Some(ProofError::OtherCluster));
    }

    #[test]
    fn a_goal_with_its_own_cluster_accepts_no_other() {
        let mut start = lesson(&[]);
        start.opening.goals[0].start = "crash n2".to_owned();
        assert!(start.clone().apply("set etcd 3.6").is_err());
        let never_broken = proof_of(&start, "restart n2").saved().replace("crash n2", "heal");
        assert_eq!(start.prove("up", &never_broken).err(), Some(ProofError::OtherCluster));
    }
}
