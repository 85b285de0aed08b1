//! A course's own wording of the page's messages.

use std::fs;
use std::path::Path;

use catalogue::Catalogue;

use super::lesson::LessonError;

/// The folder of a course with Fluent files, whose messages replace the built-in ones.
const FOLDER: &str = "locales/en";

/// Reads the catalogue of the course in a folder. Lessons are rendered in its wording while it is
/// current ([`Catalogue::with`]).
///
/// # Errors
/// The first mistake in its files.
pub fn load_catalogue(course: &Path) -> Result<Catalogue, Vec<LessonError>> {
    let entries = fs::read_dir(course.join(FOLDER)).into_iter().flatten().flatten();
    let mut files: Vec<_> = entries.map(|entry| entry.path()).collect();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "ftl"));
    files.sort();
    files.iter().try_fold(Catalogue::english(), |catalogue, path| {
        let name = path.display().to_string();
        let wrong = |line, message: &str| vec![LessonError::new(&name, line, message)];
        let bytes = fs::read(path).map_err(|error| wrong(1, &error.to_string()))?;
        let text = String::from_utf8(bytes)
            .map_err(|_| wrong(1, "this file isn't UTF-8: save it as UTF-8"))?;
        catalogue.reworded(&name, &text).map_err(|error| wrong(error.line, &error.message))
    })
}
