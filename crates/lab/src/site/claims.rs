//! Checks a course's lessons in the background, to show the author which claims fail.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use lessons::Lesson;

/// For each lesson ID, the lesson's text and, once checked, its errors.
type Checked = BTreeMap<String, (String, Option<Vec<String>>)>;

/// Latest check results of all lessons.
#[derive(Default)]
pub(super) struct Claims {
    checked: Arc<Mutex<Checked>>,
}

impl Claims {
    /// Starts checking the lessons that changed since the previous call.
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

/// Ignores lock poisoning, since a panicking check never leaves the map half updated.
fn lock(checked: &Mutex<Checked>) -> MutexGuard<'_, Checked> {
    checked.lock().unwrap_or_else(PoisonError::into_inner)
}
