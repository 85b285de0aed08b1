//! Says which code of the lesson's program loads later, and moves it to a second file.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use site::{attribute, fingerprint, tags};

use crate::split::{Names, split};

/// Rust paths of the modules, types and functions that no page needs before the reader acts.
///
/// Their code moves, and so does all code that only they call. Data doesn't move. Code that is
/// inlined into a caller elsewhere stays, so mark the large functions that other modules call with
/// `#[inline(never)]`. The build fails if nothing moves for a path.
const DEFERRED: &[&str] = &[
    "etcdctl::args::api_two",
    "etcdctl::args::build::watched",
    "etcdctl::args::peers",
    "etcdctl::args::reading::for_utility",
    "etcdctl::args::unknown_command",
    "etcdctl::args::usage",
    "etcdctl::http",
    "etcdctl::print::describe",
    "etcdctl::print::failure",
    "etcdctl::print::healths",
    "etcdctl::print::table",
    "etcdctl::print::tree",
    "etcdctl::program::account",
    "etcdctl::program::child",
    "etcdctl::program::perf",
    "etcdctl::program::reading",
    "etcdctl::program::rounds",
    "etcdctl::program::users",
    "etcdctl::program::watch",
    "etcdctl::txn",
    "etcdctl::utility::run",
    "etcdctl::utility::run_for_etcdctl",
    "kv_core::store::Store::compact",
    "kv_core::transaction::Branch",
    "kv_core::txn::Touched",
    "lab_core::explain::advice",
    "lab_core::explain::dials",
    "lab_core::explain::inspect",
    "lab_core::explain::wording::causes",
    "lab_core::explain::wording::violation",
    "lab_core::lesson::draw",
    "lab_core::link",
    "lab_core::session::Session::give_up",
    "lab_core::session::coach::note",
    "lab_core::session::goals::diagnose",
    "lab_core::session::judge::unmet",
    "lab_core::session::saved::reopen",
    "lab_core::session::service",
    "lab_core::session::shell::continue_script",
    "lab_core::session::travel::go_to_past",
    "lab_core::session::why",
    "member::backup::restored_disk",
    "member::machine::Machine::load",
    "member::users::Users::apply",
    "raft_lab::app::sharing::open_shared",
    "raft_lab::app::sharing::share",
    "raft_lab::app::stage_state::StageState::act",
    "raft_lab::app::win",
    "raft_lab::page::notice::Notice::opened",
    "raft_lab::panels::dial",
    "raft_lab::panels::messages",
    "raft_lab::panels::node",
    "raft_lab::panels::prompt::onkeydown",
    "raft_lab::panels::settings",
    "raft_lab::platform::field::replace_curly_quotes",
    "raft_lab::session_controller::solution::Solution::new",
    "raft_lab::stage::popup",
    "raft_lab::tools::partition::PartitionForm",
    "raft_lab::transport::other_timeline",
    "raft_lab::transport::replay",
    "regex_lite",
    "script::complete",
    "script::help",
    "script::parse::flight",
    "script::shell::ansi",
    "script::shell::review",
    "script::shell::run",
    "script::shell::streams",
    "script::shell::tools",
    "script::suggest",
    "script::unknown",
];

/// IDs of the lessons whose set-up needs deferred code. Their pages load it before they start.
const NEEDED_BY: &[&str] = &["what-is-wrong"];

/// Splits the staged program, names both files after their content, and links them from the page.
///
/// # Errors
/// The page has no link to its program, or the program can't be split.
pub(crate) fn split_program(staged: &Path, html: &str) -> Result<String> {
    let link = tags(html, "<link rel=\"program\"").next();
    let href = link.and_then(|link| attribute(link, "href"));
    let href = href.context("the page has no link to its program")?;
    let whole = staged.join(href);
    let wasm = fs::read(&whole).with_context(|| format!("cannot read {href}"))?;
    let modules = split(&wasm, DEFERRED, names())
        .context("cannot split the program by DEFERRED in xtask/src/pages/deferred.rs")?;
    fs::remove_file(whole)?;
    let primary = format!("./raft-lab-{:016x}_bg.wasm", fingerprint(&modules.primary));
    let deferred = format!("./deferred-{:016x}.wasm", fingerprint(&modules.deferred));
    fs::write(staged.join(&primary), modules.primary)?;
    fs::write(staged.join(&deferred), modules.deferred)?;
    let pages = NEEDED_BY.join(" ");
    let both = format!("\"{primary}\" data-deferred=\"{deferred}\" data-needed-by=\"{pages}\"");
    Ok(html.replacen(&format!("\"{href}\""), &both, 1))
}

/// A published program has no function names, unless `RAFT_LAB_NAMES` asks for them.
fn names() -> Names {
    let is_release = std::env::var("TRUNK_PROFILE").is_ok_and(|profile| profile == "release");
    if is_release && std::env::var_os("RAFT_LAB_NAMES").is_none() {
        Names::Strip
    } else {
        Names::Keep
    }
}
