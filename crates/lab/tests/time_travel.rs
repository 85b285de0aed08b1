//! Seeks, clones, saves and restores sessions at random points of runs with faults.

use std::collections::BTreeMap;

use lab_core::session::{Opening, Session};

/// Number of points to test. `cargo xtask prove` raises it.
fn points() -> u64 {
    let asked = std::env::var("RAFT_LAB_POINTS").ok();
    asked.and_then(|points| points.parse().ok()).unwrap_or(1_000)
}

/// A non-interactive session, which interrupts hanging transactions itself. In etcdctl they have no
/// timeout.
fn not_interactive() -> Opening {
    Opening { interactive: false, ..Opening::default() }
}

/// Runs a session forward to an event.
fn run_to_event(session: &mut Session, event: u64) {
    while session.seq() < event && session.step() {}
}

/// A session's observable state: trace hash, stage and terminal.
fn observable_state(session: &Session) -> String {
    let terminal: Vec<String> = session.terminal().iter().map(|e| format!("{e:?}")).collect();
    let cluster = session.cluster();
    format!("{:016x} {:?}\n{}", cluster.trace_hash(), session.stage(), terminal.join("\n"))
}

/// Design §4: a seek, a clone and a restored copy all match the original run at an event, and
/// continue identically.
#[test]
fn every_way_back_continues_identically() {
    const POINTS_PER_SEED: u64 = 20;
    let mut compared = 0;
    for seed in 1..=points().div_ceil(POINTS_PER_SEED) {
        let mut session = Session::new(not_interactive()).expect("an empty set-up");
        session.apply(&lab::fuzz::script(seed, 800)).expect("a script");
        // Trace hash at each event, taken after all lines due at that event were issued.
        let mut hashes = BTreeMap::new();
        while session.busy() && session.step() {
            hashes.insert(session.seq(), session.cluster().trace_hash());
        }
        assert_eq!(session.cluster().violation(), None, "seed {seed}");
        let events: Vec<u64> = hashes.keys().copied().collect();
        let mut random = testkit::Random::new(seed);
        for _ in 0..POINTS_PER_SEED {
            let place = random.below(events.len() as u64 - 1) as usize;
            let (here, there) = (events[place], events[(place + 60).min(events.len() - 1)]);
            let at = format!("seed {seed}, event {here}");
            session.seek(here);
            assert_eq!(session.cluster().trace_hash(), hashes[&here], "{at}: seek");
            let mut clone = session.clone();
            let mut restored =
                Session::restore(not_interactive(), &session.saved()).expect("what was saved");
            assert_eq!(restored.seq(), here, "{at}");
            assert_eq!(restored.cluster().trace_hash(), hashes[&here], "{at}: restored");
            for session in [&mut session, &mut clone, &mut restored] {
                run_to_event(session, there);
                assert_eq!(session.cluster().trace_hash(), hashes[&there], "{at}: onwards");
            }
            assert_eq!(observable_state(&clone), observable_state(&session), "{at}: the clone");
            assert_eq!(restored.stage(), session.stage(), "{at}: the restored");
            compared += 1;
        }
    }
    println!("{compared} points of sessions: every way back led on identically");
}

/// Proves: a command interrupted in a non-interactive run is also interrupted in an interactive
/// replay, but newly typed commands aren't.
#[test]
fn replay_preserves_automatic_interrupts() {
    let mut session = Session::new(not_interactive()).expect("an empty set-up");
    let hangs = "etcdctl --endpoints=n2 txn <<'E'\n\nput a 1\n\n\nE\n";
    session.apply(&format!("until leader\npause n2\n{hangs}advance 1s\n")).expect("a script");
    while session.busy() && session.step() {}
    let exits = |session: &Session| -> Vec<Option<i32>> {
        session.terminal().iter().map(|entry| entry.exit).collect()
    };
    assert_eq!(exits(&session)[2], Some(130), "the command is interrupted");
    let saved = session.saved();
    let mut opened = Session::restore(Opening::default(), &saved).expect("what was saved");
    assert_eq!(exits(&opened), exits(&session));
    assert_eq!(opened.cluster().trace_hash(), session.cluster().trace_hash());
    let again = Session::restore(not_interactive(), &opened.saved()).expect("what was saved again");
    assert_eq!(again.cluster().trace_hash(), session.cluster().trace_hash());
    opened.apply(hangs).expect("a line");
    let end = opened.now_micros() + 30_000_000;
    while opened.now_micros() < end && opened.step() {}
    assert_eq!(exits(&opened).last(), Some(&None), "an interactive session keeps waiting");
}

/// Proves: when `lab run` replays a saved session, it waits as long as the user did, even beyond
/// its own limit.
#[test]
fn replay_preserves_interactive_waits() {
    let mut session = Session::new(Opening::default()).expect("an empty set-up");
    session.apply("until leader\netcdctl watch a\n").expect("a script");
    while session.now_micros() < 20_000_000 && session.step() {}
    session.interrupt();
    let saved = session.saved();
    let mut run = Session::new(not_interactive()).expect("an empty set-up");
    run.apply(&saved).expect("what was saved is a script");
    while run.busy() && run.step() {}
    assert_eq!(run.seq(), session.seq());
    assert_eq!(run.cluster().trace_hash(), session.cluster().trace_hash());
    // The wait also survives a non-interactive restore and another save.
    let again = Session::restore(not_interactive(), &saved).expect("what was saved");
    let again = Session::restore(Opening::default(), &again.saved()).expect("what was saved again");
    assert_eq!(again.cluster().trace_hash(), session.cluster().trace_hash());
}
