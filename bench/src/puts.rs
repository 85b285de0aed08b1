//! Measures the cost of a put at the start and at the end of a long session. Neither time nor
//! memory per put should grow with the session's length.

use lab_core::session::{Progress, Session};

use crate::Host;
use crate::load;

/// Number of lines in the session.
const LINES: u32 = 40_000;
/// Number of lines that are measured at the start, and again at the end.
const PART: u32 = 5_000;
/// Number of lines per paste.
const PASTE: u32 = 100;
/// Number of keys. It is small, so that each key gets a long history.
const KEYS: u32 = 10;

/// Records the seconds and bytes per line, at the start and at the end.
pub(crate) fn measure(host: &dyn Host) {
    let mut session = load::session(3);
    let early = put(host, &mut session, 0..PART);
    put(host, &mut session, PART..LINES - PART);
    let late = put(host, &mut session, LINES - PART..LINES);
    assert!(session.cluster().violation().is_none(), "a safety property was violated");
    host.record("puts/early/seconds", early.seconds);
    host.record("puts/late/seconds", late.seconds);
    if let (Some(early), Some(late)) = (early.bytes, late.bytes) {
        host.record("puts/early/bytes", early);
        host.record("puts/late/bytes", late);
    }
}

/// Average cost of one line.
struct Cost {
    seconds: f64,
    bytes: Option<f64>,
}

/// Runs one put for each number, one after the other.
fn put(host: &dyn Host, session: &mut Session, numbers: std::ops::Range<u32>) -> Cost {
    let lines = f64::from(numbers.end - numbers.start);
    let (start, before) = (host.seconds(), host.bytes());
    for first in numbers.clone().step_by(PASTE as usize) {
        let line = |number| format!("etcdctl put key-{} {number}\n", number % KEYS);
        let paste: String = (first..numbers.end.min(first + PASTE)).map(line).collect();
        session.apply(&paste).expect("the lines are valid");
        while session.advance_while_busy(10_000) == Progress::Pending {}
    }
    let bytes = host.bytes().zip(before).map(|(after, before)| (after - before) / lines);
    Cost { seconds: (host.seconds() - start) / lines, bytes }
}
