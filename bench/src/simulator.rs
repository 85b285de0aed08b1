//! Measures events per second of the simulator, with the trace and all checkers, and of a session.
//! The page calls `Session::advance` in each frame.

use lab_core::session::Progress;
use sim::member::Micros;

use crate::Host;
use crate::load::{self, Writer};

/// Number of events per measurement.
const EVENTS: u64 = 200_000;

/// Records the speeds for 3, 5 and 7 nodes, both idle and with clients.
pub(crate) fn measure(host: &dyn Host) {
    for nodes in [3, 5, 7] {
        let cluster = format!("simulator/{nodes}");
        host.record(&format!("{cluster}/cluster/idle"), cluster_speed(host, nodes, None));
        let writer = Writer::new(Micros::from_millis(10));
        host.record(&format!("{cluster}/cluster/busy"), cluster_speed(host, nodes, Some(writer)));
        host.record(&format!("{cluster}/session/idle"), session_speed(host, nodes, None));
        host.record(&format!("{cluster}/session/busy"), session_speed(host, nodes, Some(100_000)));
    }
}

/// Events per second of `Cluster::step`.
fn cluster_speed(host: &dyn Host, nodes: u8, mut writer: Option<Writer>) -> f64 {
    let mut cluster = load::cluster(nodes);
    let mut sent = 0;
    let start = host.seconds();
    for _ in 0..EVENTS {
        if let Some(writer) = &mut writer {
            writer.act(&mut cluster);
        }
        // Use the event, so that the compiler can't optimise parts of it away.
        sent += cluster.step().map_or(0, |event| event.sent.len());
    }
    let seconds = host.seconds() - start;
    assert!(sent > 0 && cluster.violation().is_none(), "the run sent nothing, or was unsafe");
    EVENTS as f64 / seconds
}

/// Events per second of `Session::advance`, with a line every `line_every` virtual microseconds.
fn session_speed(host: &dyn Host, nodes: u8, line_every: Option<u64>) -> f64 {
    let mut session = load::session(nodes);
    let first = session.seq();
    let mut lines = 0;
    let start = host.seconds();
    while session.seq() < first + EVENTS {
        let until = line_every.map_or(u64::MAX, |every| session.now_micros() + every);
        while session.seq() < first + EVENTS {
            match session.advance(until, 2_000) {
                Progress::Pending => {}
                Progress::Reached => break,
                Progress::Stopped => panic!("a violation: {:?}", session.cluster().violation()),
            }
        }
        if line_every.is_some() {
            lines += 1;
            let line = format!("etcdctl put key-{} {lines} &", lines % 100);
            session.act(&line).expect("the line is valid");
        }
    }
    let events = session.seq() - first;
    events as f64 / (host.seconds() - start)
}
