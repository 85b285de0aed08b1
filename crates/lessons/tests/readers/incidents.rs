//! The incidents of "What is wrong here?", over many seeds.

use std::collections::BTreeSet;

use lab_core::lesson::Draw;
use lab_core::session::{Note, Session};
use lessons::{Lesson, check_incident};

const SEEDS: std::ops::Range<u64> = 100_000..100_020;
/// Lines that name no member, or repair without looking.
const BLIND: [&str; 7] = [
    "heal",
    "restart",
    "resume",
    "set sync-latency 2ms",
    "set quota-backend-bytes 9999999",
    "etcdctl alarm disarm",
    "nodes 3",
];

fn lesson() -> Lesson {
    super::lessons().into_iter().find(|lesson| lesson.data.id == "what-is-wrong").unwrap()
}

fn run(session: &mut Session, line: &str) {
    if session.apply(line).is_ok() {
        session.advance_while_busy(1_000_000);
    }
}

#[test]
fn each_can_be_solved_and_its_wrong_repairs_fail() {
    let lesson = lesson();
    assert_eq!(lesson.data.goals.len(), 10);
    for seed in SEEDS {
        for index in 0..lesson.data.goals.len() {
            assert_eq!(check_incident(&lesson, index, seed), Ok(()));
        }
    }
}

#[test]
fn blind_repairs_fail_even_after_the_right_diagnosis() {
    let lesson = lesson().data;
    for (seed, goal) in SEEDS.flat_map(|seed| lesson.goals.iter().map(move |goal| (seed, goal))) {
        let opening = Draw::new(&lesson, goal, seed).opening(&lesson, goal);
        let right = opening.goals[0].diagnosis.clone().unwrap();
        let mut session = Session::new(opening).unwrap();
        run(&mut session, &format!("diagnose {} {}", right.member, right.cause));
        BLIND.iter().for_each(|line| run(&mut session, line));
        run(&mut session, "advance 10s");
        let coaching = session.coaching(&goal.id).unwrap();
        assert!(!coaching.is_reached && !coaching.needs_diagnosis, "{}, seed {seed}", goal.id);
        assert!(coaching.note.is_some(), "{}, seed {seed}", goal.id);
    }
}

#[test]
fn a_repair_counts_only_with_the_first_diagnosis() {
    let lesson = lesson().data;
    let (goal, draw) = lesson.case("old-values").unwrap();
    let mut session = Session::new(draw.opening(&lesson, goal)).unwrap();
    run(&mut session, "replace cable n3\nadvance 5s\ndiagnose n3 no-such-cause");
    let coaching = session.coaching(&goal.id).unwrap();
    assert!(coaching.needs_diagnosis && coaching.note.is_none());
    for (first, is_right) in [("n3 network", true), ("n2 network", false), ("n3 hung", false)] {
        let mut session = session.clone();
        run(&mut session, &format!("diagnose {first}\ndiagnose n3 network\nadvance 1s"));
        let coaching = session.coaching(&goal.id).unwrap();
        assert_eq!(coaching.is_reached, is_right);
        assert_eq!(coaching.note, (!is_right).then_some(Note::WrongDiagnosis));
    }
}

#[test]
fn a_seed_always_draws_the_same_and_any_member_can_be_drawn() {
    let lesson = lesson().data;
    let drawn = |seed| {
        lesson.case(&format!("new-leaders~{seed}")).unwrap().1.apply("n1 n2 n3 $n1 n10 2500ms")
    };
    assert_eq!(drawn(lesson.seed), "n1 n2 n3 $n1 n10 2500ms");
    // Links and homework depend on this.
    assert_eq!(drawn(100_004), "n2 n3 n1 $n2 n10 2900ms");
    assert_eq!(SEEDS.map(|seed| drawn(seed)[..2].to_owned()).collect::<BTreeSet<_>>().len(), 3);
}
