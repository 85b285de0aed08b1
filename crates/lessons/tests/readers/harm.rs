//! Runs that go on after a broken promise of Raft, with random faults.

use lab_core::lesson::{GoalData, LessonData};
use lab_core::session::Session;
use testkit::Random;

fn game() -> LessonData {
    super::lessons().into_iter().map(|lesson| lesson.data).find(|data| data.scored).unwrap()
}

fn run(session: &mut Session, lines: &str) {
    session.apply(lines).unwrap();
    session.advance_while_busy(1_000_000);
}

/// The session after the round was won.
fn won(game: &LessonData, goal: &GoalData) -> Session {
    let mut session = Session::new(game.opening_for(goal)).unwrap();
    run(&mut session, &game.solution_of(&game.solution, &|it| it == goal).unwrap().join("\n"));
    session
}

fn random_line(random: &mut Random, nodes: u8) -> String {
    let mut node = || 1 + random.below(u64::from(nodes));
    let (one, other) = (node(), node());
    match random.below(12) {
        0 => format!("crash n{one}"),
        1 => "restart".to_owned(),
        2 => format!("isolate n{one}"),
        3 => "heal".to_owned(),
        4 if one != other => format!("cut n{one} n{other}"),
        4..=6 => "advance 3s".to_owned(),
        7..=9 => format!("etcdctl --endpoints=n{one} put name {other}"),
        _ => format!("etcdctl --endpoints=n{one} get name"),
    }
}

/// Proves: the page offers to go on only where the simulator can.
#[test]
fn a_run_that_goes_on_never_panics() {
    let game = game();
    for goal in game.goals.iter().filter(|goal| !goal.harm.is_empty()) {
        let mut start = won(&game, goal);
        run(&mut start, "proceed");
        for seed in 0..100 {
            println!("{}, seed {seed}", goal.id);
            let (mut session, mut random) = (start.clone(), Random::new(seed));
            for _ in 0..12 {
                let line = random_line(&mut random, session.cluster().node_count());
                run(&mut session, &line);
            }
            assert!(session.stage().violation.is_none_or(|it| it.harms_client()));
        }
    }
}

#[test]
fn a_run_that_went_on_is_saved_and_rewound_like_any_other() {
    let game = game();
    let goal = game.goals.iter().find(|goal| goal.id == "majority").unwrap();
    let mut session = won(&game, goal);
    run(&mut session, &format!("proceed\n{}", goal.harm));
    let (end, hash) = (session.seq(), session.cluster().trace_hash());
    let restored = Session::restore(game.opening_for(goal), &session.saved()).unwrap();
    session.seek(1);
    session.seek(end);
    for session in [&mut restored.clone(), &mut session] {
        assert_eq!(session.cluster().trace_hash(), hash);
        run(session, "proceed");
        assert!(session.stage().violation.is_some_and(|it| it.harms_client()));
    }
}
