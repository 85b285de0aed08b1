//! Lessons: one folder each, with data and prose and no code. This crate reads them, renders them as
//! HTML and proves that what they claim happens.
//!
//! It refuses to know the browser. The page gets [`lab_core::lesson::LessonData`]; everything else is
//! written to the lesson's HTML file when the page is built.
//!
//! Start reading at [`load_all`], then [`check_command`]. `docs/authoring.md` explains lessons to
//! authors.

mod check;
mod course;
mod examples;
mod html;
pub mod input;
mod interactive;
mod lesson;
mod load;
mod manifest;
mod pace;
mod parcel;
mod parts;
mod print;
mod scaffold;
#[cfg(test)]
mod schema;
#[cfg(test)]
mod tests;
mod versions;
#[cfg(not(target_arch = "wasm32"))]
mod wording;

pub use check::{check, check_all, check_command, check_incident, warnings};
pub use course::{Course, colour, load_course, logo_type};
pub use examples::{Examples, load_examples};
pub use lesson::{Block, GoalSource, Lesson, LessonError, LessonFile, Script};
pub use load::{load_all, load_glossary};
pub use parcel::Parcel;
pub use parts::home_list_html;
pub use print::{is_teachers_print, teachers_print};
pub use scaffold::{new_lesson, new_short_lesson};
pub use versions::fingerprint;
#[cfg(not(target_arch = "wasm32"))]
pub use wording::load_catalogue;
