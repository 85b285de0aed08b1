//! The catalogue of a site: a course's own wording, and the files that its pages load.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use catalogue::{Catalogue, Part};
use lessons::LessonError;

use super::fingerprint;

/// The folder of a course with Fluent files, whose messages replace the built-in ones.
const FOLDER: &str = "locales/en";

/// Reads the catalogue of the course in a folder.
pub(crate) fn read(course: &Path) -> Result<Catalogue, Vec<LessonError>> {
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

/// Adds the catalogue's files to a site, and returns the HTML that each page needs for them.
pub(crate) fn publish(catalogue: &Catalogue, files: &mut BTreeMap<String, Vec<u8>>) -> String {
    // An empty placeable keeps a message from ending the element.
    let book = catalogue.source(Part::Book).replace("</", "<{\"\"}/").replace("<!", "<{\"\"}!");
    let mut html = format!("<script type=\"text/plain\" id=\"words\">{book}</script>");
    for part in [Part::Lab, Part::Widgets, Part::Frame] {
        let (part, text) = (part.name(), catalogue.source(part).into_bytes());
        // Hosts compress `.txt`, but not a type that they don't know.
        let name = format!("words-{part}-{:016x}.txt", fingerprint(&text));
        html += &format!("\n  <link rel=\"words\" href=\"./{name}\" data-part=\"{part}\">");
        files.insert(name, text);
    }
    html
}
