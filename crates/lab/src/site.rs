//! `lab site`: builds a static site from a course folder and the built page.

mod claims;
mod serve;

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Subcommand;
use lab_core::explain::subjects::View;
use site::{Audience, Content, Publisher, Scorm, Shell, Site};

use crate::output::{self, Kind, Overwrite};

const PACKAGE: Kind = Kind { name: "a package from `lab site build`", matches: Scorm::is_package };

const PICTURE: Kind = Kind {
    name: "a picture from `lab site picture`",
    matches: |file| site::is_figure(&output::start(file, 2_000)),
};

/// Maximum number of files that an error names.
const NAMES_MAX: usize = 8;

/// Subcommands of `lab site`.
#[derive(Subcommand)]
pub enum Command {
    /// Writes the site, ready for any static host.
    Build {
        /// Course folder, with the lessons and a `course.toml` for title, colour and order.
        folder: PathBuf,
        /// Folder to write the site to.
        #[arg(long, default_value = "site")]
        out: PathBuf,
        /// Writes OUT.zip for learning platforms instead: SCORM 1.2 by default, or `--scorm=2004`.
        #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "1.2")]
        #[arg(value_parser = scorm, value_name = "VERSION")]
        scorm: Option<Scorm>,
        /// Folder of the built page, if it isn't next to this program.
        #[arg(long)]
        page: Option<PathBuf>,
        /// The `--force` flag.
        #[command(flatten)]
        overwrite: Overwrite,
    },
    /// Serves the site locally, and reloads it within a second of each change to the course.
    Serve {
        /// Course folder.
        folder: PathBuf,
        /// Port on 127.0.0.1.
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Exits when standard input closes. Used by `cargo xtask serve`.
        #[arg(long, hide = true)]
        attached: bool,
        /// Folder of the built page, if it isn't next to this program.
        #[arg(long)]
        page: Option<PathBuf>,
    },
    /// Draws an embedded lab's initial state as SVG, for print and for browsers without JavaScript.
    Picture {
        /// SVG file to write.
        out: PathBuf,
        /// Number of nodes in the cluster.
        #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u8).range(1..=7))]
        nodes: u8,
        /// Random seed.
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Script line to run before drawing. Can be repeated.
        #[arg(long, value_name = "LINE")]
        script: Vec<String>,
        /// The view, as in the option `view` of an embedded lab.
        #[arg(long, default_value = "cluster", value_parser = parse_view)]
        view: View,
        /// The `--force` flag.
        #[command(flatten)]
        overwrite: Overwrite,
    },
}

fn scorm(name: &str) -> Result<Scorm, &'static str> {
    [Scorm::V1_2, Scorm::V2004]
        .into_iter()
        .find(|it| it.name() == name)
        .ok_or("expected 1.2 or 2004")
}

impl Command {
    /// Runs the command. Returns false if the course has mistakes.
    ///
    /// # Errors
    /// The input is invalid, or a file can't be read or written.
    pub fn run(self, stdout: &mut impl Write) -> io::Result<bool> {
        let with_causes = |error: anyhow::Error| io::Error::other(format!("{error:#}"));
        match self {
            Command::Build { folder, out, scorm, page, overwrite } => {
                let shell = built_page(page.as_deref())?;
                let Some(content) = read_checked(&folder, stdout)? else { return Ok(false) };
                let built = build(&shell, &content, out, scorm, overwrite);
                writeln!(stdout, "{}", built.map_err(with_causes)?)?;
            }
            Command::Serve { folder, port, attached, page } => {
                if attached {
                    std::thread::spawn(|| {
                        let _ = io::copy(&mut io::stdin(), &mut io::sink());
                        std::process::exit(0);
                    });
                }
                serve::serve(&built_page(page.as_deref())?, &folder, port, stdout)?;
            }
            Command::Picture { out, nodes, seed, script, view, overwrite } => {
                let picture = site::figure(nodes, seed, &script.join("\n"), view);
                overwrite.write(&out, PICTURE, picture.map_err(with_causes)?)?;
            }
        }
        Ok(true)
    }
}

/// Locations of the built page relative to the executable: in a release archive, and in a local
/// build.
const PLACES: [&str; 2] = ["page", "../raft-lab/page"];

/// Opens the built page: in `page`, or beside this program.
///
/// # Errors
/// The page is missing. The message says where to get it.
fn built_page(page: Option<&Path>) -> io::Result<Shell> {
    if let Some(page) = page {
        return Shell::open(page).map_err(io::Error::other);
    }
    let program = std::env::current_exe()?.canonicalize()?;
    let folder = program.parent().unwrap_or(Path::new("."));
    let found = PLACES.iter().map(|place| folder.join(place)).find_map(|it| Shell::open(&it).ok());
    found.ok_or_else(|| {
        io::Error::new(
            io::ErrorKind::NotFound,
            "the built page is missing. Archives of releases have it beside `lab`, in the folder \
             `page`. In a clone of Raft Lab, `cargo xtask build` makes it, in target/raft-lab/page. \
             If it is somewhere else, add --page FOLDER",
        )
    })
}

/// Reads a course and runs its lessons. Prints its mistakes, if it has any.
fn read_checked(folder: &Path, stdout: &mut impl Write) -> io::Result<Option<Content>> {
    let (errors, content) = match Content::read(folder) {
        Ok(content) => (lessons::check_all(content.lessons()), Some(content)),
        Err(errors) => (errors, None),
    };
    errors.iter().try_for_each(|error| writeln!(stdout, "{error}"))?;
    if content.iter().flat_map(Content::lessons).any(|it| !lessons::warnings(it).is_empty()) {
        writeln!(stdout, "note: `lab lessons check --folder {}` has advice", folder.display())?;
    }
    Ok(content.filter(|_| errors.is_empty()))
}

/// Writes a site or a package, and returns a sentence about it.
fn build(
    shell: &Shell,
    content: &Content,
    mut out: PathBuf,
    scorm: Option<Scorm>,
    overwrite: Overwrite,
) -> anyhow::Result<String> {
    let lessons = match content.lessons().len() {
        1 => "1 lesson".to_owned(),
        count => format!("{count} lessons"),
    };
    let Some(scorm) = scorm else {
        let site = publish(shell, content, Audience::Readers)?;
        let foreign = site.foreign_files(&out)?;
        if !overwrite.force {
            check_folder(shell, &out, &foreign)?;
        }
        site.write(&out)?;
        return Ok(format!("{}: a site with {lessons}, ready for any static host", out.display()));
    };
    if out.extension().is_none_or(|extension| extension != "zip") {
        out.add_extension("zip");
    }
    let package = scorm.package(publish(shell, content, Audience::Platform)?, content)?;
    overwrite.write(&out, PACKAGE, package)?;
    Ok(format!("{}: a SCORM {} package with {lessons}", out.display(), scorm.name()))
}

/// Refuses to write a site into the built page, or over `foreign` files.
fn check_folder(shell: &Shell, out: &Path, foreign: &[String]) -> anyhow::Result<()> {
    let page = shell.folder().canonicalize()?;
    let existing = std::path::absolute(out)?.ancestors().find_map(|it| it.canonicalize().ok());
    if existing.is_some_and(|folder| folder.starts_with(page)) {
        anyhow::bail!(
            "{} is in the built page, which this command reads. Nothing was written. \
             Name another folder with --out",
            out.display()
        );
    }
    if foreign.is_empty() {
        return Ok(());
    }
    let mut names = foreign[..foreign.len().min(NAMES_MAX)].join(", ");
    if foreign.len() > NAMES_MAX {
        names += &format!(" and {} more", foreign.len() - NAMES_MAX);
    }
    anyhow::bail!(
        "{} has files that `lab site build` didn't write, or that were changed since: {names}. \
         Nothing was written. Name another folder with --out, or add --force to replace them",
        out.display()
    )
}

fn publish<'a>(
    shell: &'a Shell,
    content: &Content,
    audience: Audience,
) -> anyhow::Result<Site<'a>> {
    let publisher = Publisher::read(|name| std::env::var(name).ok(), content.course())?;
    Site::of(shell, content, &publisher, audience)
}

fn parse_view(name: &str) -> Result<View, String> {
    View::named(name).ok_or_else(|| format!("the views are {}", View::ALL.map(View::id).join(", ")))
}
