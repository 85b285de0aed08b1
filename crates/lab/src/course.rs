//! `lab lessons`: what authors and teachers do with the folder of a course.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Subcommand;
use lessons::{LessonError, Parcel, load_all, load_course, load_glossary, teachers_print};

use crate::homework::{VerifyOptions, verify};
use crate::link;
use crate::output::{self, Kind, Overwrite};

const PARCEL: Kind = Kind {
    name: "a lesson from `lab lessons pack`",
    matches: |file| {
        let parcel = serde_json::from_str::<serde_json::Value>(&output::start(file, 4_000_000));
        parcel.is_ok_and(|parcel| parcel["format"] == "Raft Lab lesson")
    },
};

const PRINT: Kind = Kind {
    name: "a page from `lab lessons print`",
    matches: |file| lessons::is_teachers_print(&output::start(file, 100_000)),
};

/// The commands.
#[derive(Subcommand)]
pub enum Command {
    /// Proves lessons: goals, solutions, claims, links.
    Check {
        /// Slugs; none is every lesson.
        lessons: Vec<String>,
        /// Where lessons are.
        #[arg(long, default_value = "lessons")]
        folder: PathBuf,
    },
    /// Creates a lesson from a template that passes all checks.
    New {
        /// Its name in addresses: `odd-or-even`.
        slug: String,
        /// Starts with one goal and no questions.
        #[arg(long)]
        short: bool,
        /// Where lessons are.
        #[arg(long, default_value = "lessons")]
        folder: PathBuf,
    },
    /// Packs a lesson into one file or a link, which any Raft Lab site opens.
    Pack {
        /// The lesson.
        slug: String,
        /// Where lessons are.
        #[arg(long, default_value = "lessons")]
        folder: PathBuf,
        /// Prints a link to the site at this address, instead of writing a file.
        #[arg(long, value_name = "ADDRESS")]
        link: Option<String>,
        /// Whether it may replace any file.
        #[command(flatten)]
        overwrite: Overwrite,
    },
    /// Writes the course as one page for teachers, with solutions and answers.
    Print {
        /// Where lessons are.
        #[arg(long, default_value = "lessons")]
        folder: PathBuf,
        /// The page.
        #[arg(long, default_value = "teacher.html")]
        out: PathBuf,
        /// Whether it may replace any file.
        #[command(flatten)]
        overwrite: Overwrite,
    },
    /// Replays the work that readers have handed in, and says who reached which goal.
    ///
    /// Exit status: 0; 1 if a file doesn't prove what it claims.
    Verify {
        /// Files, or folders with files.
        #[arg(required = true)]
        files: Vec<PathBuf>,
        /// Where lessons are.
        #[arg(long, default_value = "lessons")]
        folder: PathBuf,
        /// Counts only this lesson. May be given several times.
        #[arg(long, value_name = "SLUG")]
        lesson: Vec<String>,
        /// Writes a table of the whole class to this file.
        #[arg(long, value_name = "FILE")]
        csv: Option<PathBuf>,
        /// Whether it may replace any file.
        #[command(flatten)]
        overwrite: Overwrite,
    },
}

impl Command {
    /// Runs the command. Returns false if what it checked has mistakes.
    ///
    /// # Errors
    /// It could not do its work.
    pub fn run(self, said: &mut impl Write) -> io::Result<bool> {
        match self {
            Command::Check { lessons, folder } => {
                return lessons::check_command(&folder, &lessons, said);
            }
            Command::New { slug, short, folder } => {
                let create = if short { lessons::new_short_lesson } else { lessons::new_lesson };
                let made = create(&folder, &slug)?;
                writeln!(
                    said,
                    "{}: edit lesson.toml and en.md, then run `lab lessons check {slug} --folder {}`",
                    made.display(),
                    folder.display()
                )?;
            }
            Command::Pack { slug, folder, link, overwrite } => {
                pack(&find(folder)?, &slug, link.as_deref(), overwrite, said)?;
            }
            Command::Print { folder, out, overwrite } => {
                let folder = find(folder)?;
                let title = load_course(&folder).map_err(invalid)?.title;
                let page = teachers_print(&title, &load_all(&folder).map_err(invalid)?)?;
                overwrite.write(&out, PRINT, page)?;
                writeln!(said, "{}: open it in a browser, and print it", out.display())?;
            }
            Command::Verify { files, folder, lesson, csv, overwrite } => {
                let course = load_all(&find(folder)?).map_err(invalid)?;
                let course: Vec<_> = course.into_iter().map(|lesson| lesson.data).collect();
                return verify(
                    &course,
                    &VerifyOptions { files, only: lesson, csv, overwrite },
                    said,
                );
            }
        }
        Ok(true)
    }
}

fn pack(
    folder: &Path,
    slug: &str,
    site: Option<&str>,
    overwrite: Overwrite,
    said: &mut impl Write,
) -> io::Result<()> {
    let all = load_all(folder).map_err(invalid)?;
    let lesson = all.iter().find(|lesson| lesson.data.id == slug || lesson.folder == slug);
    let missing = || io::Error::other(format!("{} has no lesson {slug}", folder.display()));
    let lesson = lesson.ok_or_else(missing)?;
    let errors = lessons::check(lesson);
    if !errors.is_empty() {
        return Err(invalid(errors));
    }
    let parcel = Parcel::of(lesson, load_glossary(folder).map_err(invalid)?);
    let text = parcel.map_err(io::Error::other)?.json();
    let Some(site) = site else {
        let file = format!("{}.lesson.json", lesson.data.id);
        overwrite.write(Path::new(&file), PARCEL, text)?;
        return writeln!(said, "{file}: the page open-lesson.html of any Raft Lab site opens it");
    };
    let fragment = link::fragment("#lesson=", &text).map_err(|_| {
        io::Error::other("the lesson is too large for a link: leave out --link to get a file")
    })?;
    let site = site.trim_end_matches("index.html").trim_end_matches('/');
    writeln!(said, "{site}/open-lesson.html{fragment}")
}

/// The folder of a course: here, or beside this program, where archives have Raft Lab's lessons.
fn find(folder: PathBuf) -> io::Result<PathBuf> {
    let beside = std::env::current_exe()?.canonicalize()?.with_file_name(&folder);
    let missing = format!("there is no folder {}: name the course with --folder", folder.display());
    [folder, beside].into_iter().find(|it| it.is_dir()).ok_or_else(|| io::Error::other(missing))
}

fn invalid(errors: Vec<LessonError>) -> io::Error {
    let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
    io::Error::other(format!("the lessons have errors:\n{}", errors.join("\n")))
}
