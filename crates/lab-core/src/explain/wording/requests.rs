//! Texts for the answer to a request, and for its fate.

use std::fmt;

use catalogue::msg;

use super::name;
use crate::explain::facts::{Answer, Fate};

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Pending => Ok(()),
            // As etcdctl prints it.
            Answer::Done => f.write_str("OK"),
            Answer::Refused => f.write_str("FAILURE"),
            Answer::Value(text) | Answer::Error(text) => f.write_str(text),
            Answer::Keys(count) => msg!("answer-keys", count).fmt(f),
            Answer::Compacted => msg!("answer-compacted").fmt(f),
            Answer::Canceled => msg!("answer-canceled").fmt(f),
        }
    }
}

impl fmt::Display for Fate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = match *self {
            Fate::Committed { index } => msg!("fate-committed", index),
            Fate::AllCommitted => msg!("fate-all-committed"),
            Fate::SomeCommitted => msg!("fate-some-committed"),
            Fate::Uncommitted { index, node } => msg!("fate-uncommitted", index, node = name(node)),
            Fate::InNoLog => msg!("fate-in-no-log"),
        };
        message.fmt(f)
    }
}
