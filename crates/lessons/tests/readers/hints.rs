//! Readers who follow the hints or the solution of a goal with its own cluster to the letter.

use std::path::Path;

use lab_core::lesson::{GoalData, Inline, LessonData, inline};
use lab_core::session::Session;

fn game() -> LessonData {
    let course = lessons::load_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons"));
    course.unwrap().into_iter().map(|lesson| lesson.data).find(|data| data.scored).unwrap()
}

/// Number of lines after which the goal is reached.
fn needed(game: &LessonData, goal: &GoalData, lines: &[&str]) -> Option<usize> {
    let mut session = Session::new(game.opening_for(goal)).unwrap();
    let last = lines.iter().position(|line| {
        session.typed(line).unwrap_or_else(|error| panic!("{line}: {error}"));
        session.advance_while_busy(1_000_000);
        session.goals().iter().all(|goal| goal.reached)
    });
    last.map(|last| last + 1)
}

#[test]
fn the_lines_in_the_hints_win_each_round() {
    let game = game();
    let is_lost = |goal: &&GoalData| {
        let code =
            goal.hints.iter().flat_map(|hint| inline(hint)).filter_map(|piece| match piece {
                Inline::Code(line) => Some(line),
                Inline::Text(_) => None,
            });
        !goal.hints.concat().contains("look at the solution")
            && needed(&game, goal, &code.collect::<Vec<_>>()).is_none()
    };
    let lost: Vec<&str> = game.goals.iter().filter(is_lost).map(|goal| &*goal.id).collect();
    assert_eq!(lost, [""; 0]);
}

#[test]
fn each_solution_wins_with_its_last_line() {
    let game = game();
    let lines: Vec<&str> = game.solution.iter().map(String::as_str).collect();
    let parts = game.goals.iter().zip(lines.split(|line| line.starts_with('#')).skip(1));
    let spare: Vec<_> = parts
        .map(|(goal, lines)| (&goal.id, &lines[needed(&game, goal, lines).unwrap()..]))
        .filter(|(_, spare)| !spare.is_empty())
        .collect();
    assert!(spare.is_empty(), "{spare:?}");
}
