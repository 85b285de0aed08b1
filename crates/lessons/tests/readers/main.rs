//! Plays the lessons as readers do: they type what the text says, key by key, while the clock runs.
//!
//! `lab lessons check` runs each line as soon as the one before it has ended, which no reader does.
//! Here the page's own clock runs, at the speed with which lessons start.
//!
//! For every lesson:
//! - The first solution has a part for each goal, below a comment of its own. Each part reaches its
//!   own goal and no later one, in any order. After its set-up, it also works with a node down.
//! - A guided goal's part runs the commands of its checklist.
//! - No wrong way reaches its goal, and each gets a sentence (`misses.rs`).

use std::path::Path;

use lab_core::clock::{Clock, Driver, STORY};
use lab_core::lesson::GoalData;
use lab_core::session::{Opening, Progress, Session};
use lessons::{Lesson, load_all};

mod harm;
mod hints;
mod incidents;
mod misses;

/// Goals whose checklist goes on from another one: the lesson's number, the goal, and the one before.
const AFTER: &[(u32, &str, &str)] =
    &[(6, "stopped", "two-down"), (11, "restore", "accident"), (16, "missed", "told")];

/// Number of orders of a lesson's goals to try, unless `RAFT_LAB_ALL_ORDERS` is set.
const ORDERS: usize = 24;

/// Real milliseconds between two keys, for most people.
const KEY_MS: u64 = 150;
/// The same for pasted text, and for a beginner on a phone.
const OTHER_KEYS_MS: [u64; 2] = [10, 350];
/// Real milliseconds until a reader has seen a result and continues.
const LOOK_MS: u64 = 1_000;
/// Real milliseconds between two frames of the page.
const FRAME_MS: u64 = 50;
/// Maximum real milliseconds that a reader waits for one line: three minutes.
const WAIT_MS_MAX: u64 = 180_000;

/// A lesson and its reader.
#[derive(Clone)]
struct Reader {
    session: Session,
    /// Real milliseconds between two keys.
    key_ms: u64,
    clock: Clock,
}

impl Reader {
    /// Opens a lesson after its set-up, with the clock running.
    fn open(lesson: &Lesson) -> Reader {
        Reader::begin(lesson, lesson.data.opening())
    }

    /// Opens the cluster of a goal's own.
    fn open_own_cluster(lesson: &Lesson, goal: &GoalData) -> Reader {
        Reader::begin(lesson, lesson.data.opening_for(goal))
    }

    fn begin(lesson: &Lesson, opening: Opening) -> Reader {
        let session = Session::new(opening).expect("a good set-up");
        let mut clock = Clock::new(session.now_micros(), !lesson.data.scored);
        clock.speed = STORY;
        Reader { session, key_ms: KEY_MS, clock }
    }

    /// Lets real time pass.
    fn pass(&mut self, real_ms: u64) {
        for _ in 0..real_ms.div_ceil(FRAME_MS) {
            self.clock.frame(&mut self.session, FRAME_MS as f64, Driver::Reader, &|| true);
        }
    }

    /// Types a line, and waits for its answer. The reader does not type lines that only wait, but
    /// waits instead.
    fn line(&mut self, line: &str) {
        if is_waiting(line) && self.clock.playing {
            return self.wait_for(line);
        }
        self.clock.is_typing = true;
        self.pass(self.key_ms * line.chars().count() as u64);
        self.clock.is_typing = false;
        self.session.apply(line).unwrap_or_else(|error| panic!("`{line}`: {error}"));
        for _ in 0..WAIT_MS_MAX / FRAME_MS {
            // A broken promise ends the run.
            if !self.session.needs_time() || self.session.cluster().violation().is_some() {
                return self.pass(LOOK_MS);
            }
            self.pass(FRAME_MS);
        }
        panic!("`{line}` has no answer after three minutes\n{}", self.terminal());
    }

    /// Runs `until …` or `advance …` on a copy to find out when it ends, and lets time pass until
    /// then.
    fn wait_for(&mut self, line: &str) {
        let mut ahead = self.session.clone();
        let failed = ahead.failed_checks();
        ahead.apply(line).unwrap_or_else(|error| panic!("`{line}`: {error}"));
        while ahead.advance_while_busy(10_000) == Progress::Pending {}
        let comes_about = ahead.failed_checks() == failed;
        assert!(comes_about, "`{line}` does not come about\n{}", self.terminal());
        while self.clock.playing && self.clock.now < ahead.now_micros() as f64 {
            self.pass(FRAME_MS);
        }
        self.pass(LOOK_MS);
    }

    /// Indexes of the reached goals.
    fn reached(&self) -> Vec<usize> {
        let goals = self.session.goals();
        (0..goals.len()).filter(|place| goals[*place].reached).collect()
    }

    /// Content of the terminal, for a failed test.
    fn terminal(&self) -> String {
        let entries = self.session.terminal().iter();
        let shown =
            entries.map(|it| format!("$ {}\n{}{}{}", it.source, it.stdout, it.stderr, it.jobs));
        shown.collect()
    }
}

/// Whether the reader waits for this line instead of typing it.
fn is_waiting(line: &str) -> bool {
    ["until ", "advance ", "assert "].iter().any(|word| line.starts_with(word))
}

fn lessons() -> Vec<Lesson> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    load_all(&folder).expect("lessons that can be read")
}

/// The first solution in parts, one per goal. Each part starts with a comment.
fn parts(lesson: &Lesson) -> Vec<Vec<&str>> {
    let mut parts: Vec<Vec<&str>> = Vec::new();
    for line in &lesson.data.solution {
        if line.starts_with('#') {
            parts.push(Vec::new());
        } else {
            let part = parts.last_mut();
            part.unwrap_or_else(|| panic!("{}: `{line}` is below no comment", lesson.folder))
                .push(line);
        }
    }
    let goals = lesson.data.goals.len();
    assert_eq!(parts.len(), goals, "{}: one comment in the solution for each goal", lesson.folder);
    parts
}

/// Plays all goals: the guided ones in their order, the others each in its own cluster.
fn do_all_goals(lesson: &Lesson, key_ms: u64) {
    do_goals(lesson, &(0..guided(lesson)).collect::<Vec<_>>(), key_ms);
    for (goal, part) in lesson.data.goals.iter().zip(parts(lesson)).skip(guided(lesson)) {
        let mut reader = Reader { key_ms, ..Reader::open_own_cluster(lesson, goal) };
        part.iter().for_each(|line| reader.line(line));
        let is_reached = !reader.reached().is_empty();
        assert!(is_reached, "{}: {} is not reached\n{}", lesson.folder, goal.id, reader.terminal());
    }
}

/// Number of goals in the lesson's own cluster. They come first.
fn guided(lesson: &Lesson) -> usize {
    lesson.data.goals.iter().take_while(|goal| goal.start.is_empty()).count()
}

/// Plays the guided goals in this order. Each part must reach its own goal, and none that comes later in
/// the lesson.
fn do_goals(lesson: &Lesson, order: &[usize], key_ms: u64) {
    let parts = parts(lesson);
    let mut reader = Reader { key_ms, ..Reader::open(lesson) };
    let mut done = Vec::new();
    for part in order {
        if !reader.reached().contains(part) {
            parts[*part].iter().for_each(|line| reader.line(line));
        }
        done.push(*part);
        let id = |place: &usize| lesson.data.goals[*place].id.as_str();
        let is_done = |other: &usize| done.iter().any(|goal| other <= goal);
        let reached = reader.reached();
        assert!(
            reached.contains(part) && reached.iter().all(is_done),
            "{}, in the order {:?}: the part of `{}` leaves these goals reached: {:?}\n{}",
            lesson.folder,
            order.iter().map(id).collect::<Vec<_>>(),
            id(part),
            reached.iter().map(id).collect::<Vec<_>>(),
            reader.terminal()
        );
    }
}

fn has_set_up(lesson: &Lesson, goal: usize) -> bool {
    lesson.data.goals[goal].actions.first().is_some_and(|action| !action.run.is_empty())
}

/// All orders of this many things, the natural one first.
fn orders(count: usize) -> Vec<Vec<usize>> {
    if count == 0 {
        return vec![Vec::new()];
    }
    let mut orders = Vec::new();
    for first in 0..count {
        for rest in orders_of_others(count, first) {
            orders.push([vec![first], rest].concat());
        }
    }
    orders
}

fn orders_of_others(count: usize, first: usize) -> Vec<Vec<usize>> {
    let others: Vec<usize> = (0..count).filter(|place| *place != first).collect();
    orders(count - 1).iter().map(|order| order.iter().map(|at| others[*at]).collect()).collect()
}

#[test]
fn reaches_each_goal_by_typing_its_part_of_the_solution() {
    for lesson in lessons() {
        do_all_goals(&lesson, KEY_MS);
    }
}

#[test]
fn reaches_goals_at_any_typing_speed() {
    for lesson in lessons() {
        for key_ms in OTHER_KEYS_MS {
            do_all_goals(&lesson, key_ms);
        }
    }
}

#[test]
fn reaches_goals_in_any_order() {
    let all = std::env::var_os("RAFT_LAB_ALL_ORDERS").is_some();
    for lesson in &lessons() {
        let orders = orders(guided(lesson));
        let every = if all { 1 } else { orders.len().div_ceil(ORDERS) };
        let is_possible = |order: &&Vec<usize>| {
            let at = |id: &str| order.iter().position(|goal| lesson.data.goals[*goal].id == id);
            let its = AFTER.iter().filter(|after| after.0 == lesson.data.number);
            // A goal without a set-up starts from what the earlier ones leave.
            let is_in_place = |(place, goal): (usize, &usize)| {
                has_set_up(lesson, *goal) || order[..place].iter().all(|before| before < goal)
            };
            its.into_iter().all(|(_, goal, before)| at(before) < at(goal))
                && order.iter().enumerate().all(is_in_place)
        };
        for order in orders.iter().skip(1).step_by(every).filter(is_possible) {
            do_goals(lesson, order, KEY_MS);
        }
    }
}

/// Changes before the start: another leader, a written key, and a node that is down.
const CHANGED: [&str; 5] =
    ["etcdctl put other thing", "transfer follower", "advance 1s", "crash follower", "advance 1s"];

#[test]
fn a_set_up_works_after_a_crash_and_under_another_leader() {
    for lesson in lessons().iter().filter(|lesson| lesson.data.nodes >= 3) {
        for (place, part) in
            parts(lesson).iter().enumerate().filter(|(at, _)| has_set_up(lesson, *at))
        {
            let mut reader = Reader::open(lesson);
            let id = &lesson.data.goals[place].id;
            CHANGED.iter().for_each(|line| reader.line(line));
            assert!(reader.reached().is_empty(), "{}: before anything was done", lesson.folder);
            for (_, _, before) in AFTER.iter().filter(|it| it.0 == lesson.data.number && it.1 == id)
            {
                let before = lesson.data.goals.iter().position(|goal| goal.id == *before);
                let part = &parts(lesson)[before.expect("a goal")];
                part.iter().for_each(|line| reader.line(line));
            }
            part.iter().for_each(|line| reader.line(line));
            let reached = reader.reached().contains(&place);
            assert!(reached, "{}: {id} is not reached\n{}", lesson.folder, reader.terminal());
        }
    }
}

#[test]
fn the_solution_runs_the_commands_of_each_checklist_in_their_order() {
    for lesson in lessons() {
        for (goal, part) in lesson.data.goals.iter().zip(parts(&lesson)) {
            let mut lines = part.iter();
            for action in goal.actions.iter().filter(|action| !action.line.is_empty()) {
                // What follows is a gap for the reader, or a transaction's text.
                let start = action.line.split(['{', '<']).next().unwrap();
                assert!(lines.any(|it| it.starts_with(start)), "{}: {start}", lesson.folder);
            }
        }
    }
}

#[test]
fn each_guided_lesson_has_checklists_and_ends_with_the_readers_turn() {
    for lesson in lessons().iter().filter(|lesson| guided(lesson) > 0) {
        let (turn, checklists) = lesson.data.goals.split_last().unwrap();
        assert!(checklists.iter().all(|goal| !goal.actions.is_empty()), "{}", lesson.folder);
        assert!(!turn.start.is_empty() && turn.actions.is_empty(), "{}", lesson.folder);
        assert!(lesson.sources[checklists.len()].wrong.len() >= 2, "{}", lesson.folder);
    }
}

/// Without its rule switched off, the same lines break nothing: the reader has won against that rule.
#[test]
fn breaks_nothing_while_raft_keeps_its_rules() {
    for lesson in lessons().iter().filter(|lesson| lesson.data.scored) {
        for (goal, part) in lesson.data.goals.iter().zip(parts(lesson)) {
            let start = goal.start.lines().filter(|line| !line.starts_with("disable "));
            let start = start.collect::<Vec<_>>().join("\n");
            let mut reader = Reader::open_own_cluster(lesson, &GoalData { start, ..goal.clone() });
            part.iter()
                .filter(|line| !line.starts_with("until "))
                .for_each(|line| reader.line(line));
            assert!(reader.reached().is_empty(), "{} is reached with its rule", goal.id);
        }
    }
}
