//! Draws an incident's details from a seed.
//!
//! An author writes one concrete incident. A draw swaps the names of the nodes in it, and the words
//! that the author has listed.

use super::{GoalData, LessonData};
use crate::session::Opening;

/// What a seed makes of an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draw {
    seed: u64,
    /// Each written word, and the word that replaces it.
    pub swaps: Vec<(String, String)>,
}

impl Draw {
    /// Draws for a goal. Other goals than incidents, and the lesson's own seed, leave all as written.
    #[inline(never)]
    pub fn new(lesson: &LessonData, goal: &GoalData, seed: u64) -> Draw {
        let Some(diagnosis) = goal.diagnosis.as_ref().filter(|_| seed != lesson.seed) else {
            return Draw { seed: lesson.seed, swaps: Vec::new() };
        };
        // Links and homework depend on these numbers, so no library's generator may make them.
        let mut state = seed;
        let mut below = |count: usize| {
            state = (state ^ (state >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9).wrapping_add(1);
            usize::try_from(state >> 40).unwrap_or(0) % count.max(1)
        };
        let mut left: Vec<u8> = (1..=lesson.nodes).collect();
        let mut swaps = Vec::new();
        for node in 1..=lesson.nodes {
            swaps.push((format!("n{node}"), format!("n{}", left.remove(below(left.len())))));
        }
        for words in &diagnosis.draw {
            swaps.extend(words.first().cloned().zip(words.get(below(words.len())).cloned()));
        }
        Draw { seed, swaps }
    }

    /// Swaps the whole words in a text.
    pub fn apply(&self, text: &str) -> String {
        let is_border = |c: char| !c.is_ascii_alphanumeric();
        let mut out = String::new();
        for piece in text.split_inclusive(is_border) {
            let (word, rest) = piece.split_at(piece.trim_end_matches(is_border).len());
            let swap = self.swaps.iter().find(|(written, _)| written == word);
            out.push_str(swap.map_or(word, |(_, drawn)| drawn));
            out.push_str(rest);
        }
        out
    }

    /// The start of a session for the drawn goal.
    #[inline(never)]
    pub fn opening(&self, lesson: &LessonData, goal: &GoalData) -> Opening {
        let mut opening = Opening { seed: self.seed, ..lesson.opening_for(goal) };
        let swap = |text: &mut String| *text = self.apply(text);
        swap(&mut opening.setup);
        for goal in &mut opening.goals {
            swap(&mut goal.predicate);
            for miss in &mut goal.misses {
                swap(&mut miss.when);
                swap(&mut miss.text);
            }
            goal.diagnosis.iter_mut().for_each(|diagnosis| swap(&mut diagnosis.member));
        }
        opening
    }
}
