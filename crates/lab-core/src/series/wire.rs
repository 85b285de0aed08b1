//! The questions that widgets and charts ask the lab, and its answers.
//!
//! They are separate WebAssembly programs, so values cross as bytes, encoded with postcard. Both
//! programs come from the same build and nothing is stored, so the format needs no version.

use serde::{Deserialize, Serialize};

use super::{Ended, Reign, Series, Write};
use crate::explain::view::{Condition, Seat, StageView};

/// A request for data about the session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// Asks for the [`ClusterStatus`].
    Cluster,
    /// Asks for the [`Series`].
    Series,
}

impl Question {
    /// Encodes the question.
    pub fn encode(self) -> Vec<u8> {
        encode(&self)
    }

    /// Decodes a question; `None` if the bytes are invalid.
    pub fn decode(bytes: &[u8]) -> Option<Question> {
        postcard::from_bytes(bytes).ok()
    }
}

/// The answer to a [`Question`].
pub trait Answer: Sized {
    /// The question that this type answers.
    const QUESTION: Question;

    /// Encodes the answer.
    fn encode(&self) -> Vec<u8>;

    /// Decodes an answer; `None` if the bytes are invalid.
    fn decode(bytes: &[u8]) -> Option<Self>;
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    // Encoding fails only for sequences of unknown length, and these types have none.
    postcard::to_allocvec(value).unwrap_or_default()
}

/// The cluster's quorum and the state of its nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterStatus {
    /// Number of configured voters.
    pub voters: u8,
    /// Number of voters that a write needs.
    pub quorum: u8,
    /// Number of running voters.
    pub running: u8,
    /// Size of the largest group of running voters that can reach each other.
    pub reachable: u8,
    /// The leader's ID.
    pub leader: Option<u8>,
    /// All nodes, including those that don't vote.
    pub nodes: Vec<NodeStatus>,
}

/// The state of one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// The node's ID.
    pub id: u8,
    /// Whether the node is running.
    pub is_running: bool,
}

impl ClusterStatus {
    /// Summarises a view of the cluster.
    pub fn of(stage: &StageView) -> ClusterStatus {
        let running_voters = |group: &[u8]| {
            let members = stage.nodes.iter().filter(|node| group.contains(&node.id));
            let voters = members.filter(|node| node.seat == Seat::Voter);
            voters.map(|node| u8::from(node.condition == Condition::Running)).sum()
        };
        let largest_group = stage.groups.iter().map(|group| running_voters(group)).max();
        let nodes = stage.nodes.iter().map(|node| NodeStatus {
            id: node.id,
            is_running: node.condition == Condition::Running,
        });
        ClusterStatus {
            voters: stage.quorum.voters,
            quorum: stage.quorum.quorum,
            running: stage.quorum.running,
            // If all nodes can reach each other, there are no groups.
            reachable: largest_group.unwrap_or(stage.quorum.running),
            leader: stage.leader,
            nodes: nodes.collect(),
        }
    }
}

impl Answer for ClusterStatus {
    const QUESTION: Question = Question::Cluster;

    fn encode(&self) -> Vec<u8> {
        encode(self)
    }

    fn decode(bytes: &[u8]) -> Option<ClusterStatus> {
        postcard::from_bytes(bytes).ok()
    }
}

/// The parts of a [`Series`] that charts draw.
#[derive(Serialize, Deserialize)]
struct SentSeries {
    now: u64,
    nodes: u8,
    writes: Vec<SentWrite>,
    reigns: Vec<SentReign>,
}

#[derive(Serialize, Deserialize)]
struct SentWrite(#[serde(with = "WriteFields")] Write);

#[derive(Serialize, Deserialize)]
struct SentReign(#[serde(with = "ReignFields")] Reign);

#[derive(Serialize, Deserialize)]
#[serde(remote = "Write")]
struct WriteFields {
    asked_at: u64,
    took: u64,
    #[serde(with = "EndedVariants")]
    ended: Ended,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Ended")]
enum EndedVariants {
    Acknowledged,
    Failed,
    Unknown,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Reign")]
struct ReignFields {
    node: u8,
    term: u64,
    from: u64,
    to: Option<u64>,
}

impl Answer for Series {
    const QUESTION: Question = Question::Series;

    fn encode(&self) -> Vec<u8> {
        let writes = self.writes.iter().copied().map(SentWrite).collect();
        let reigns = self.reigns.iter().copied().map(SentReign).collect();
        encode(&SentSeries { now: self.now, nodes: self.nodes, writes, reigns })
    }

    fn decode(bytes: &[u8]) -> Option<Series> {
        let SentSeries { now, nodes, writes, reigns } = postcard::from_bytes(bytes).ok()?;
        let writes = writes.into_iter().map(|SentWrite(write)| write).collect();
        let reigns = reigns.into_iter().map(|SentReign(reign)| reign).collect();
        Some(Series { now, nodes, writes, reigns, ..Series::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::{Opening, Session};

    #[test]
    fn a_question_survives_a_round_trip() {
        for question in [Question::Cluster, Question::Series] {
            assert_eq!(Question::decode(&question.encode()), Some(question));
        }
        assert_eq!([Question::decode(&[]), Question::decode(&[9])], [None, None]);
    }

    #[test]
    fn a_series_survives_a_round_trip() {
        let write = |asked_at, ended| Write { asked_at, took: 24_000, ended };
        let series = Series {
            writes: vec![
                write(1, Ended::Acknowledged),
                write(2, Ended::Failed),
                write(3, Ended::Unknown),
            ],
            reigns: vec![
                Reign { node: 1, term: 1, from: 5, to: Some(9) },
                Reign { node: 7, term: u64::from(u32::MAX), from: 12, to: None },
            ],
            now: 1_234_567,
            nodes: 7,
            ..Series::default()
        };
        let bytes = series.encode();
        let decoded = Series::decode(&bytes).unwrap();
        assert_eq!((decoded.writes(), decoded.reigns()), (series.writes(), series.reigns()));
        assert_eq!((decoded.now(), decoded.nodes()), (series.now(), 7));
        for length in 0..bytes.len() {
            assert!(Series::decode(&bytes[..length]).is_none(), "{length} bytes");
        }
    }

    #[test]
    fn counts_running_and_reachable_voters() {
        let counts = |lines: &str| {
            let setup = format!("nodes 5\nuntil leader\n{lines}");
            let session = Session::new(Opening { setup, ..Opening::default() }).unwrap();
            let status = ClusterStatus::of(&session.stage());
            assert_eq!(ClusterStatus::decode(&status.encode()).as_ref(), Some(&status));
            (status.voters, status.quorum, status.running, status.reachable)
        };
        assert_eq!(counts(""), (5, 3, 5, 5));
        assert_eq!(counts("crash n1"), (5, 3, 4, 4));
        assert_eq!(counts("partition n1 n2 n3 | n4 n5\ncrash n1"), (5, 3, 4, 2));
    }
}
