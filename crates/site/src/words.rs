//! The catalogue of a site: the files that its pages load.

use std::collections::BTreeMap;

use catalogue::{Catalogue, Part};

use super::fingerprint;

/// Adds the catalogue's files to a site, and returns the HTML that each page needs for them.
pub(crate) fn publish(catalogue: &Catalogue, files: &mut BTreeMap<String, Vec<u8>>) -> String {
    // An empty placeable keeps a message from ending the element.
    let book = catalogue.source(Part::Book).replace("</", "<{\"\"}/").replace("<!", "<{\"\"}!");
    let mut html = format!("<script type=\"text/plain\" id=\"words\">{book}</script>");
    for part in [Part::Lab, Part::Widgets, Part::Frame] {
        let (part, text) = (part.name(), catalogue.source(part).into_bytes());
        // Hosts compress `.txt`, but not a type that they don't know.
        let name = format!("words-{part}-{:016x}.txt", fingerprint(&text));
        html += &format!("\n  <link rel=\"words\" href=\"./{name}\" data-words=\"{part}\">");
        files.insert(name, text);
    }
    html
}
