//! Runs the lessons of a course in the background, to tell its author which of their claims fail.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lessons::Lesson;

/// The text of a lesson, and what is wrong with it, once it has run.
type Checked = BTreeMap<String, (String, Option<Vec<String>>)>;

/// What the lessons claim, and whether it holds.
#[derive(Default)]
pub(super) struct Claims {
    checked: Arc<Mutex<Checked>>,
}

impl Claims {
    /// Runs those of these lessons that have changed since.
    pub(super) fn check(&mut self, lessons: &[Lesson]) {
        let mut due = Vec::new();
        let mut checked = lock(&self.checked);
        checked.retain(|id, _| lessons.iter().any(|lesson| lesson.data.id == *id));
        for lesson in lessons {
            let text = format!("{lesson:?}");
            let known = checked.get(&lesson.data.id);
            if known.is_none_or(|(before, _)| *before != text) {
                checked.insert(lesson.data.id.clone(), (text.clone(), None));
                due.push((text, lesson.clone()));
            }
        }
        drop(checked);
        let checked = Arc::clone(&self.checked);
        std::thread::spawn(move || {
            for (text, lesson) in due {
                let is_current = || {
                    let known = lock(&checked).get(&lesson.data.id).map(|known| known.0 == text);
                    known.unwrap_or_default()
                };
                if !is_current() {
                    continue;
                }
                let errors = lessons::check(&lesson).iter().map(ToString::to_string).collect();
                if is_current() {
                    lock(&checked).insert(lesson.data.id.clone(), (text, Some(errors)));
                }
            }
        });
    }

    /// Claims that do not hold, with file and line.
    pub(super) fn failed(&self) -> Vec<String> {
        let checked = lock(&self.checked);
        checked.values().filter_map(|(_, errors)| errors.clone()).flatten().collect()
    }
}

/// A check that panicked leaves nothing half done here.
fn lock(checked: &Mutex<Checked>) -> MutexGuard<'_, Checked> {
    checked.lock().unwrap_or_else(PoisonError::into_inner)
}
