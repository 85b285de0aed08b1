//! A lesson in one file, to be handed on: its two texts, its pictures and its terms.
//!
//! It has the sources and no HTML, so the page that opens it applies all the rules for mark-up.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine};
use catalogue::t;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::input::decode;
use super::lesson::{Lesson, LessonError};
use super::load::{load_parcel, parse_table};
use super::manifest::Glossary;

const FORMAT: &str = "Raft Lab lesson";
const VERSION: u64 = 1;
/// Maximum size of the file. A browser's tab must have room for it.
const BYTES_MAX: usize = 2_000_000;
/// Maximum size of each text: about ten times that of a long lesson.
const TEXT_BYTES_MAX: usize = 100_000;
/// Maximum numbers of dollar signs and pictures in a text. Both are slow to render.
const DOLLARS_MAX: usize = 1_000;
const PICTURES_MAX: usize = 100;

/// The sources of one lesson. All errors are texts for people, a line for each mistake.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parcel {
    #[serde(rename = "lesson.toml")]
    pub(super) manifest: String,
    #[serde(rename = "en.md")]
    pub(super) text: String,
    #[serde(default)]
    pub(super) terms: BTreeMap<String, String>,
    /// Base64, by their names in the text.
    #[serde(default)]
    pictures: BTreeMap<String, String>,
}

impl Parcel {
    /// Packs a lesson that was read from its folder, with the terms of `glossary` that it uses.
    ///
    /// # Errors
    /// A file cannot be read, or the lesson is too large.
    pub fn of(lesson: &Lesson, glossary: Vec<(String, String)>) -> Result<Parcel, String> {
        let folder = Path::new(&lesson.manifest_file).parent().unwrap_or(Path::new(""));
        let pictures = lesson.files.iter().filter_map(|file| file.address.splitn(3, '/').nth(2));
        let read = |name: &str| match fs::read(folder.join(name)) {
            Ok(data) => Ok((name.to_owned(), data)),
            Err(error) => Err(format!("{name}: {error}")),
        };
        let files = ["lesson.toml", "en.md"].into_iter().chain(pictures).map(read);
        let mut parcel = Parcel::from_files(files.collect::<Result<_, _>>()?)?;
        let is_used = |(term, _): &(String, String)| parcel.text.contains(&format!("#term:{term}"));
        parcel.terms = glossary.into_iter().filter(is_used).collect();
        parcel.within_limits()
    }

    /// Reads files by name and content: one from [`Parcel::json`], or those of a lesson's folder.
    ///
    /// # Errors
    /// They are something else, or too large.
    pub fn from_files(files: Vec<(String, Vec<u8>)>) -> Result<Parcel, String> {
        let (mut parcel, is_alone) = (Parcel::default(), files.len() == 1);
        for (name, data) in files {
            let text = |data| match decode(data) {
                Ok(text) => Ok(text.replace("\r\n", "\n")),
                Err(error) => Err(format!("{name}: {error}")),
            };
            match name.as_str() {
                "lesson.toml" => parcel.manifest = text(data)?,
                "en.md" => parcel.text = text(data)?,
                "glossary.toml" => {
                    let glossary: Glossary = parse_table(&name, &text(data)?).map_err(lines)?;
                    parcel.terms = glossary.terms;
                }
                _ if is_alone => return Parcel::parse(&text(data)?),
                _ => drop(parcel.pictures.insert(name, BASE64_STANDARD.encode(data))),
            }
        }
        if parcel.manifest.is_empty() || parcel.text.is_empty() {
            return Err(t!("parcel-incomplete"));
        }
        parcel.within_limits()
    }

    fn parse(text: &str) -> Result<Parcel, String> {
        if !text.contains(FORMAT) {
            return Err(t!("parcel-unknown"));
        }
        let damaged = |error: serde_json::Error| t!("parcel-damaged", error = error.to_string());
        let value: Value = serde_json::from_str(text).map_err(damaged)?;
        if value.get("version").and_then(Value::as_u64) > Some(VERSION) {
            return Err(t!("parcel-newer"));
        }
        Parcel::deserialize(value).map_err(damaged)?.within_limits()
    }

    fn within_limits(self) -> Result<Parcel, String> {
        for (file, text) in [("lesson.toml", &self.manifest), ("en.md", &self.text)] {
            if text.len() > TEXT_BYTES_MAX {
                return Err(t!("parcel-text-too-large", file, size = TEXT_BYTES_MAX / 1000));
            }
            if text.matches('$').count() > DOLLARS_MAX {
                return Err(t!("parcel-too-many-dollars", file, max = DOLLARS_MAX));
            }
            if text.matches("![").count() > PICTURES_MAX {
                return Err(t!("parcel-too-many-pictures", file, max = PICTURES_MAX));
            }
        }
        if self.json().len() > BYTES_MAX {
            return Err(t!("parcel-too-large", size = BYTES_MAX / 1_000_000));
        }
        Ok(self)
    }

    /// The text of the file.
    pub fn json(&self) -> String {
        let mut value = json!(self);
        (value["format"], value["version"]) = (json!(FORMAT), json!(VERSION));
        format!("{value:#}\n")
    }

    /// Renders the lesson, as JSON for `static/book/open-lesson.js`.
    ///
    /// # Errors
    /// The mistakes in the lesson, with file and line.
    pub fn render(&self) -> Result<String, String> {
        let lesson = load_parcel(self).map_err(lines)?;
        let pictures = lesson.files.iter().filter_map(|file| {
            Some((&file.address, file.data_address(&self.picture(file.source.to_str()?)?)))
        });
        let pictures: BTreeMap<_, _> = pictures.collect();
        let (article, foot) = (lesson.article_html(), lesson.foot_html());
        let page = json!({
            "file": self.json(),
            "article": article,
            "foot": foot,
            "data": lesson.data,
            "pictures": pictures,
        });
        Ok(page.to_string())
    }

    /// The content of a picture. Files that a reader has chosen have no folder in their names.
    pub(super) fn picture(&self, name: &str) -> Option<Vec<u8>> {
        let found = self.pictures.get(name).or_else(|| self.pictures.get(name.rsplit('/').next()?));
        BASE64_STANDARD.decode(found?).ok()
    }
}

fn lines(errors: Vec<LessonError>) -> String {
    errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use testkit::Random;

    use super::*;
    use crate::{load_all, load_glossary};

    fn with_text(text: &str) -> Result<Parcel, String> {
        let manifest = include_str!("template/lesson.toml").replace("SLUG", "mine");
        let text = format!("{text}\n\n{}", include_str!("template/en.md"));
        Parcel::from_files(vec![
            ("lesson.toml".into(), manifest.into()),
            ("en.md".into(), text.into()),
        ])
    }

    #[test]
    fn hands_on_every_lesson_of_the_course() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
        for lesson in load_all(&folder).unwrap() {
            let file = Parcel::of(&lesson, load_glossary(&folder).unwrap()).unwrap().json();
            let parcel = Parcel::from_files(vec![("any.json".into(), file.into())]).unwrap();
            let (mut handed_on, own) =
                (load_parcel(&parcel).unwrap().data.opening(), lesson.data.opening());
            // A parcel has no earlier versions.
            handed_on.versions.first.clone_from(&own.versions.first);
            assert_eq!(handed_on, own);
        }
    }

    #[test]
    fn refuses_what_is_too_large_or_too_new() {
        assert_eq!(with_text(&"a".repeat(100_001)).unwrap_err(), "en.md is larger than 100 kB.");
        assert!(with_text(&"$a".repeat(1_001)).unwrap_err().contains("dollar signs"));
        let newer = with_text("").unwrap().json().replace("\"version\": 1", "\"version\": 2");
        assert!(Parcel::parse(&newer).unwrap_err().starts_with("A newer version"));
    }

    #[test]
    fn no_text_becomes_an_element_or_attribute() {
        let pieces = [
            "<x-y>",
            "\" x-y=\"",
            "$",
            "$$",
            "`",
            "\n```go\n",
            "\n```\n",
            "\n\n",
            "## ",
            "{",
            "}",
            "[a](https://a",
            ")",
            "[^a]",
            "[^a]: ",
            "$\\text{",
            "$\\operatorname{",
            "}$",
            "\\",
            "|",
            "é",
            "<!--",
            "-->",
        ];
        let mut rendered = 0;
        for seed in 0..2_000 {
            let mut random = Random::new(seed);
            let text: String = (0..=random.below(6)).map(|_| random.pick(&pieces)).collect();
            let Ok(lesson) = load_parcel(&with_text(&text).unwrap()) else { continue };
            let html = lesson.html();
            let mut tags = html.split('<').filter_map(|rest| rest.split('>').next());
            assert!(
                !tags.any(|tag| tag.starts_with("x-y") || tag.contains("x-y=\"")),
                "seed {seed}: {text}"
            );
            rendered += 1;
        }
        assert!(rendered > 100, "{rendered}");
    }
}
