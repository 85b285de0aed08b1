//! Estimates how long a lesson takes, and compares that with its manifest.

use lab_core::lesson::LessonData;

use super::course::Course;

/// Readers skim listings.
const LISTED_SPEED: u64 = 2;
const SECONDS_A_GOAL: u64 = 60;
const SECONDS_A_WIDGET: u64 = 30;
/// Allowed difference in minutes.
const TOLERANCE: u64 = 1;

/// Visible text and widgets. Folded sections do not count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Reading {
    /// Words of prose.
    pub(super) words: u64,
    /// Words of listings and code.
    pub(super) listed: u64,
    /// Charts, tables and forms to work with.
    pub(super) widgets: u64,
}

impl Reading {
    /// The sum of both.
    pub(super) fn and(self, other: Reading) -> Reading {
        Reading {
            words: self.words + other.words,
            listed: self.listed + other.listed,
            widgets: self.widgets + other.widgets,
        }
    }
}

/// Number of words in a text.
pub(super) fn words(text: &str) -> u64 {
    text.split_whitespace().count() as u64
}

/// Advice if the estimate differs too much from the manifest.
pub(super) fn wrong_minutes(data: &LessonData, prose: Reading, course: &Course) -> Option<String> {
    let choices = data.predictions.iter().map(|choice| {
        let options: u64 = choice.options.iter().map(|option| words(option)).sum();
        words(&choice.question) + options + words(&choice.because)
    });
    let told = data.goals.iter().map(|goal| {
        let actions =
            goal.actions.iter().map(|action| words(&action.text) + words(&action.caption));
        words(&goal.text) + words(&goal.because) + actions.sum::<u64>()
    });
    let read = prose.words + choices.sum::<u64>() + told.sum::<u64>();
    let words_a_minute = course.words_a_minute.max(1);
    let seconds = read * 60 / words_a_minute
        + prose.listed * 60 / (LISTED_SPEED * words_a_minute)
        + data.goals.len() as u64 * SECONDS_A_GOAL
        + prose.widgets * SECONDS_A_WIDGET;
    let about = (seconds + 30) / 60;
    (about.abs_diff(data.minutes.into()) > TOLERANCE).then(|| {
        format!(
            "write `minutes = {about}`, not {} (words to read: {read}, in listings: {}, goals: {}); \
             a section with `{{.more}}` after its heading isn't counted",
            data.minutes,
            prose.listed,
            data.goals.len()
        )
    })
}
