//! What a line costs at the beginning and at the end of a long session of plain puts: neither time
//! nor memory may grow with the length of the session.

use lab_core::session::{Progress, Session};

use crate::Host;
use crate::load;

/// Lines of the whole session.
const LINES: u32 = 40_000;
/// Lines that are measured at its beginning, and again at its end.
const PART: u32 = 5_000;
/// Lines given at a time.
const PASTE: u32 = 100;
/// Few, so that each gets a long history.
const KEYS: u32 = 10;

/// Seconds and bytes a line early and late, and how many times as much it is late.
pub(crate) fn measure(host: &dyn Host) {
    let mut session = load::session(3);
    let early = put(host, &mut session, 0..PART);
    put(host, &mut session, PART..LINES - PART);
    let late = put(host, &mut session, LINES - PART..LINES);
    assert!(session.cluster().violation().is_none(), "it was a good run");
    host.say("puts/early/seconds", early.seconds);
    host.say("puts/late/seconds", late.seconds);
    if let (Some(early), Some(late)) = (early.bytes, late.bytes) {
        host.say("puts/early/bytes", early);
        host.say("puts/late/bytes", late);
    }
}

/// What a line costs.
struct Cost {
    seconds: f64,
    bytes: Option<f64>,
}

/// Issues a line for each number, each when the one before it has ended.
fn put(host: &dyn Host, session: &mut Session, numbers: std::ops::Range<u32>) -> Cost {
    let lines = f64::from(numbers.end - numbers.start);
    let (start, before) = (host.seconds(), host.bytes());
    for first in numbers.clone().step_by(PASTE as usize) {
        let line = |number| format!("etcdctl put key-{} {number}\n", number % KEYS);
        let paste: String = (first..numbers.end.min(first + PASTE)).map(line).collect();
        session.apply(&paste).expect("good lines");
        while session.advance_while_busy(10_000) == Progress::Pending {}
    }
    let bytes = host.bytes().zip(before).map(|(after, before)| (after - before) / lines);
    Cost { seconds: (host.seconds() - start) / lines, bytes }
}
