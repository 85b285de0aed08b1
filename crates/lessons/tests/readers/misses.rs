//! Readers who make mistakes, and the sentences that they get.

use lab_core::session::Note;
use lessons::Lesson;

use super::{Reader, lessons};

fn lesson(number: u32) -> Lesson {
    lessons().into_iter().find(|lesson| lesson.data.number == number).unwrap()
}

/// A reader at the start of a goal.
fn at(lesson: &Lesson, id: &str) -> Reader {
    let goal = lesson.data.goals.iter().find(|goal| goal.id == id).unwrap();
    if goal.start.is_empty() {
        Reader::open(lesson)
    } else {
        Reader::open_own_cluster(lesson, goal)
    }
}

/// The number of ticks and the sentence after these lines.
fn after(number: u32, id: &str, lines: &[&str]) -> (usize, String) {
    let mut reader = at(&lesson(number), id);
    lines.iter().for_each(|line| reader.line(line));
    let coaching = reader.session.coaching(id).unwrap();
    (coaching.done, coaching.note.map(|note| note.to_string()).unwrap_or_default())
}

#[test]
fn every_wrong_way_gets_a_sentence_in_plain_words() {
    for lesson in lessons() {
        for (goal, source) in lesson.data.goals.iter().zip(&lesson.sources) {
            for way in &source.wrong {
                let mut reader = at(&lesson, &goal.id);
                for line in script::parse_script(&way.text).unwrap().iter().map(script::Line::text)
                {
                    // A line that the goal rules out is a mistake like any other.
                    if reader.session.apply(&line).is_ok() {
                        reader.session.advance_while_busy(1_000_000);
                    }
                }
                let ticked = reader.session.coaching(&goal.id).unwrap();
                reader.pass(10_000);
                let coaching = reader.session.coaching(&goal.id).unwrap();
                let place = format!("{}:{}\n{}", way.file, way.first_line, reader.terminal());
                assert!(!coaching.is_reached, "{place}");
                // If the last line did an action or another goal, the checklist shows what is missing.
                let is_answered =
                    coaching.note.is_some() || ticked.done > 0 || !reader.reached().is_empty();
                assert!(is_answered, "silence at {place}");
                if let Some(Note::NotYet(reason)) = coaching.note {
                    assert_ne!(reason.id(), "miss-statement", "{place}");
                }
            }
        }
    }
}

#[test]
fn says_what_is_the_case_instead() {
    let (_, note) = after(7, "your-turn", &["partition n1 n2 | n3 n4 n5"]);
    assert_eq!(note, "Not yet: n3, n4 and n5 still form a quorum.");
    let (_, note) = after(6, "two-down", &["crash follower"]);
    assert_eq!(note, "Not yet: one node is down, and that is too few.");
    let (_, note) =
        after(10, "works", &["etcdctl endpoint health", "etcdctl --endpoints=n2 put test 1"]);
    assert_eq!(note, "Not yet: that request went to n2, not to n1.");
}

#[test]
fn names_a_misspelt_key() {
    let expected = (2, "Not yet: you typed `ctiy`, but the key is `city`.".to_owned());
    assert_eq!(after(5, "dead", &["crash n3", "etcdctl put ctiy Rome"]), expected);
    assert_eq!(
        after(2, "put", &["etcdctl put nmae john"]).1,
        "Not yet: you typed `nmae`, but the key is `name`."
    );
}

#[test]
fn names_a_word_that_was_to_be_replaced() {
    let (_, note) = after(2, "past", &["etcdctl get fruit/plum --rev=REVISION"]);
    assert_eq!(note, "Not yet: replace the word `REVISION` with what you have found.");
}

#[test]
fn a_line_about_another_key_ticks_nothing() {
    assert_eq!(after(2, "delete", &["etcdctl get fruit/plum --rev=4"]).0, 0);
}

#[test]
fn says_that_a_command_is_ruled_out() {
    let mut reader = at(&lesson(4), "your-turn");
    let mut paste = lab_core::session::Pasting::new(&reader.session, "transfer n1".to_owned());
    assert!(paste.read_on(&mut reader.session, usize::MAX).is_err());
    let note = reader.session.coaching("your-turn").unwrap().note.unwrap();
    assert_eq!(note.to_string(), "Not yet: that failed (this goal rules out `transfer`).");
}

#[test]
fn an_action_that_came_too_early_is_not_ticked() {
    assert_eq!(
        after(8, "stale", &["etcdctl put city Oslo"]).1,
        "Not yet: n3 isn’t cut off from all other nodes."
    );
    let (ticks, note) = after(5, "dead", &["etcdctl put city Rome", "crash n3"]);
    assert!(ticks == 2 && note.starts_with("Not yet: the order matters."), "{note}");
}

#[test]
fn no_goal_is_lost_while_the_reader_follows_the_checklist() {
    for lesson in lessons() {
        let mut reader = Reader::open(&lesson);
        for (goal, part) in
            lesson.data.goals.iter().zip(super::parts(&lesson)).take(super::guided(&lesson))
        {
            for line in part {
                reader.line(line);
                let note = reader.session.coaching(&goal.id).unwrap().note;
                let is_blamed = note.is_some_and(|note| match note {
                    Note::NotYet(reason) => reason.id() == "miss-order",
                    _ => true,
                });
                assert!(!is_blamed, "{}: {line}", lesson.folder);
            }
        }
    }
}

#[test]
fn a_goal_that_is_lost_can_be_started_again() {
    let mut reader = at(&lesson(3), "race");
    let john = "client john etcdctl --endpoints=n2 put seat john &";
    reader.line(john);
    reader.pass(3_000);
    let note = reader.session.coaching("race").unwrap().note.unwrap();
    assert!(
        matches!(note, Note::Lost(_)) && note.to_string().starts_with("You were too late"),
        "{note}"
    );
    reader.session.restart_goal("race");
    assert_eq!(reader.session.coaching("race").unwrap(), Default::default());
    assert!(reader.session.undo() && reader.session.coaching("race").unwrap().note.is_some());
}

#[test]
fn the_clock_stops_at_the_event_of_a_caption() {
    let mut reader = at(&lesson(4), "crash");
    reader.session.apply("crash leader").unwrap();
    reader.clock.speed = lab_core::clock::speed_named("max").unwrap();
    reader.pass(1);
    let cue = reader.session.cue().unwrap();
    assert_eq!(cue.seq, reader.session.seq());
    assert!(reader.session.caption(cue, "crash").unwrap().contains("candidate"));
    assert_eq!(reader.session.caption(cue, "split"), None);
}
