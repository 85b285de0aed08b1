//! The view of the history: a tape of revisions, with backups above it and watchers below.

use catalogue::{Arg, t};
use lab_core::explain::subjects::history::{Backup, Bookmark, Following, History, RevisionView};
use lab_core::explain::view::Level;

use super::cards::{self, Card};
use super::{Page, footer};
use crate::geometry::{Point, Rect};
use crate::sheet::{BOLD, MONO, Paint, SANS, Sheet, Tone};

/// The first revision that a change creates.
const FIRST: i64 = 2;

/// One cell of the tape.
#[derive(Clone, Copy)]
enum Cell<'a> {
    /// All revisions before this one were compacted.
    Compacted(i64),
    /// The revisions from one to another, for which there is no room.
    Folded(i64, i64),
    Revision(&'a RevisionView),
}

impl Cell<'_> {
    /// The last revision that it stands for.
    fn last(self) -> i64 {
        match self {
            Cell::Compacted(oldest) => oldest - 1,
            Cell::Folded(_, last) => last,
            Cell::Revision(revision) => revision.number,
        }
    }
}

/// The cells with their areas.
struct Tape<'a> {
    area: Rect,
    cells: Vec<(Cell<'a>, Rect)>,
}

impl Tape<'_> {
    /// The area of the cell that has a revision. Before the first change, it is the tape's start.
    fn cell(&self, revision: i64) -> Rect {
        let found =
            self.cells.iter().find(|(cell, _)| cell.last() >= revision).or(self.cells.last());
        let found =
            found.filter(|(cell, _)| revision >= FIRST || matches!(cell, Cell::Compacted(_)));
        found.map_or(Rect { width: 0.0, ..self.area }, |(_, area)| *area)
    }
}

pub(super) fn draw(page: &mut Page<'_>, history: &History) {
    footer::draw(page, &history.content);
    let (has_backups, has_marks) = (!history.backups.is_empty(), !history.bookmarks.is_empty());
    let (card, pin) = (page.by_height(33.0, cards::HEIGHT, 52.0), page.by_height(3.0, 8.0, 22.0));
    let mut rest = page.area;
    let height = page.by_height(44.0, 64.0, 96.0).min(rest.height);
    let fits_both = rest.height >= height + 2.0 * (card + pin) - 10.0;
    let above = if has_backups && (fits_both || !has_marks) { card + pin } else { 0.0 };
    let below = if has_marks { card + pin } else { 0.0 };
    // On a large picture the tape stays in the middle, whatever comes and goes around it.
    let spare = if fits_both {
        (rest.height - height) / 2.0 - above
    } else {
        (rest.height - height - above - below) / 2.0
    };
    rest.take_top(spare.max(0.0));
    let mut top = rest.take_top(above);
    let height = height.min(rest.height - below);
    let tape = tape(history, rest.take_top(height), page.is_narrow());
    if history.revision < FIRST {
        page.back.text(SANS.sized(14.0), Tone::Muted, tape.area, &t!("history-empty"));
    }
    let kept = history.backups.first().map_or(i64::MAX, |backup| backup.keeps);
    for (cell, area) in &tape.cells {
        draw_cell(&mut page.back, *cell, area.inset(2.0, 0.0), cell.last() > kept);
    }
    let backups =
        history.backups.iter().map(|it| backup(page, &tape, it, history.revision)).collect();
    if above > 0.0 {
        cards::row(page, top.take_top(card), backups, cards::WIDTHS);
    }
    let trails = rest.take_top(pin);
    let mut marks = Vec::new();
    for (place, mark) in history.bookmarks.iter().enumerate() {
        let y =
            trails.y + trails.height * (place + 1) as f64 / (history.bookmarks.len() + 1) as f64;
        if pin > 20.0 {
            trail(&mut page.back, &tape, mark, y);
        }
        marks.push(bookmark(&tape, mark));
    }
    cards::row(page, rest.take_top(card), marks, cards::WIDTHS);
    caption(page, history);
}

/// Chooses the revisions that fit: the latest, those with a mark, and then the newest of the others.
fn tape(history: &History, area: Rect, is_narrow: bool) -> Tape<'_> {
    let room = (area.width / if is_narrow { 52.0 } else { 92.0 }) as usize;
    let marked = history.bookmarks.iter().map(|mark| mark.revision);
    let marked = marked.chain(history.backups.iter().map(|backup| backup.keeps));
    let others = history.revisions.iter().rev().map(|revision| revision.number);
    let mut chosen: Vec<i64> = Vec::new();
    for number in [history.revision].into_iter().chain(marked).chain(others) {
        chosen.push(number);
        if cells(history, &chosen).len() > room {
            chosen.pop();
        }
    }
    let cells = cells(history, &chosen);
    let count = cells.len().max(1) as f64;
    let width = (area.width / count).min(if count < 4.0 { 200.0 } else { 150.0 });
    let mut rest = area.middle(width * count, area.height);
    Tape {
        area: rest,
        cells: cells.into_iter().map(|cell| (cell, rest.take_left(width))).collect(),
    }
}

/// The whole history as cells, with a cell of its own for each chosen revision.
fn cells<'a>(history: &'a History, chosen: &[i64]) -> Vec<Cell<'a>> {
    let mut cells: Vec<Cell<'a>> = history.compacted.map(Cell::Compacted).into_iter().collect();
    let mut next = history.compacted.unwrap_or(FIRST);
    for revision in history.revisions.iter().filter(|it| chosen.contains(&it.number)) {
        if revision.number > next {
            cells.push(Cell::Folded(next, revision.number - 1));
        }
        cells.push(Cell::Revision(revision));
        next = revision.number + 1;
    }
    if history.revision >= next {
        cells.push(Cell::Folded(next, history.revision));
    }
    cells
}

fn draw_cell(sheet: &mut Sheet, cell: Cell<'_>, area: Rect, is_lost: bool) {
    let is_large = area.width >= 88.0 && area.height >= 80.0;
    let (small, mono) =
        if is_large { (SANS, MONO.sized(12.0)) } else { (SANS.sized(10.0), MONO.sized(10.0)) };
    let mut inner = area.inset(2.0, 2.0);
    let tone = if is_lost { Tone::Bad } else { Tone::Muted };
    let revision = match cell {
        Cell::Compacted(oldest) => {
            sheet.path(Paint::Tint, Tone::Muted, torn(area));
            let text = match is_large {
                true => t!("history-compacted", oldest),
                false => t!("history-compacted-short"),
            };
            return sheet.text(
                small.sized(small.size.min(area.width / 5.6)),
                Tone::Muted,
                area,
                &text,
            );
        }
        Cell::Folded(first, last) => {
            sheet.rect(Paint::Dashed, tone, area);
            let count = last - first + 1;
            return sheet.text(small, tone, inner, &t!("history-folded", count, first, last));
        }
        Cell::Revision(revision) => revision,
    };
    sheet.key_rect(if is_lost { Paint::Tint } else { Paint::Card }, tone, area, &revision.key);
    let number = revision.number;
    let title = t!("history-revision", number);
    sheet.say(&title);
    let title = if small.width(&title) <= inner.width { title } else { number.to_string() };
    sheet.silent_text(
        small,
        tone,
        inner.take_top(small.line_height() + if is_large { 5.0 } else { 0.0 }),
        &title,
    );
    let key = match revision.changes {
        1 => revision.key.clone(),
        count => t!("history-keys", count, more = count - 1, key = revision.key),
    };
    let lines = if inner.height >= mono.line_height() * 3.0 { 2.0 } else { 1.0 };
    let key_area = inner.take_top(mono.line_height() * lines);
    sheet.say(&key);
    // The end of a key tells it from its neighbours.
    let is_cut = mono.wrap(&key, inner.width, 3).len() > lines as usize;
    let short = if revision.changes > 1 {
        &t!("history-keys-short", count = revision.changes)
    } else {
        key.rsplit('/').next().unwrap_or(&key)
    };
    sheet.silent_text(mono, Tone::Accent, key_area, if is_cut { short } else { &key });
    let font = BOLD.sized(if is_large { 14.0 } else { 10.5 });
    match &revision.value {
        Some(value) => sheet.text(font, Tone::Plain, inner, value),
        None => sheet.text(font, Tone::Bad, inner, &t!("history-deleted")),
    }
}

/// A box whose right edge is torn.
fn torn(area: Rect) -> String {
    let mut path = format!("M{}", Point { x: area.x, y: area.y });
    for step in 0..=8 {
        let x = area.right() - f64::from(step % 2) * 7.0;
        path += &format!("L{}", Point { x, y: area.y + area.height * f64::from(step) / 8.0 });
    }
    format!("{path}L{}Z", Point { x: area.x, y: area.bottom() })
}

/// The card of a backup, and a line through the tape where it ends.
fn backup(page: &mut Page<'_>, tape: &Tape<'_>, backup: &Backup, current: i64) -> Card {
    let cell = tape.cell(backup.keeps);
    let anchor = Point { x: cell.right(), y: cell.y };
    let lost = (current - backup.keeps).max(0).unsigned_abs();
    let tone = if lost > 0 { Tone::Bad } else { Tone::Good };
    page.back.rect(
        Paint::Solid,
        tone,
        Rect::new(anchor.x - 1.5, cell.y - 2.0, 3.0, cell.height + 4.0),
    );
    let revision = backup.revision;
    Card {
        anchor: Some(anchor),
        tone,
        head: t!("history-backup", name = backup.name, revision),
        body: match lost {
            0 if backup.is_inherited => t!("history-backup-inherited"),
            0 => t!("history-backup-current"),
            _ => t!("history-backup-loses", count = Arg::Count(lost)),
        },
        note: None,
    }
}

/// Marks below the tape: a dot for each change that a watcher heard, and a cross for each it missed.
fn trail(sheet: &mut Sheet, tape: &Tape<'_>, mark: &Bookmark, y: f64) {
    for (cell, area) in &tape.cells {
        let Cell::Revision(revision) = cell else { continue };
        let at = Point { x: area.centre().x, y };
        if mark.heard.contains(&revision.number) {
            sheet.path(Paint::Line, Tone::Good, format!("M{at}m-5 0l3.5 3.5l6.5-7"));
        } else if mark.missed.contains(&revision.number) {
            sheet.path(Paint::Line, Tone::Bad, format!("M{at}m-4-4l8 8m0-8l-8 8"));
        }
    }
}

fn bookmark(tape: &Tape<'_>, mark: &Bookmark) -> Card {
    let (cell, revision) = (tape.cell(mark.revision), mark.revision);
    let (client, key, count) = (&mark.client, &mark.key, mark.missed.len());
    let watches = || t!("history-watcher", client, key);
    let (tone, head, body) = match mark.state {
        Following::Watching if count == 0 => (Tone::Good, watches(), t!("history-watcher-current")),
        Following::Watching => (Tone::Warning, watches(), t!("history-watcher-behind", count)),
        Following::Stopped => {
            let tone = if count > 0 { Tone::Warning } else { Tone::Muted };
            (tone, watches(), t!("history-watcher-stopped", count, revision))
        }
        Following::TooLate => {
            (Tone::Bad, t!("history-wants", client, revision), t!("history-too-late"))
        }
        Following::Read => {
            (Tone::Accent, t!("history-reader", client, key), t!("history-read", revision))
        }
    };
    // A watcher stands between two revisions.
    let is_between = matches!(mark.state, Following::Watching | Following::Stopped);
    let x = if is_between { cell.right() } else { cell.centre().x };
    Card { anchor: Some(Point { x, y: cell.bottom() }), tone, head, body, note: None }
}

fn caption(page: &mut Page<'_>, history: &History) {
    for Bookmark { client, revision, state, missed, .. } in &history.bookmarks {
        if *state == Following::TooLate {
            page.tell(Level::Warning, t!("history-caption-too-late", client, revision));
        } else if *state == Following::Stopped && !missed.is_empty() {
            page.tell(Level::Warning, t!("history-caption-missed", client, count = missed.len()));
        }
    }
    let revision = history.revision;
    if let Some(backup) = history.backups.first().filter(|backup| backup.keeps < revision) {
        let (name, keeps) = (&backup.name, backup.keeps);
        page.tell(Level::Neutral, t!("history-caption-backup", name, keeps));
    }
    match history.compacted {
        Some(oldest) => {
            page.tell(Level::Neutral, t!("history-caption-compacted", revision, oldest))
        }
        None => page.tell(Level::Neutral, t!("history-caption", revision)),
    }
}
