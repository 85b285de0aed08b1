//! The view of the seats: voters against the quorum mark, and learners beside them.

use catalogue::{Arg, t};
use lab_core::explain::subjects::seats::{SeatView, Seats};
use lab_core::explain::view::Seat;

use super::{Page, cards};
use crate::geometry::{Point, Rect};
use crate::layout::Detail;
use crate::sheet::{BOLD, MONO, Paint, SANS, Sheet, Tone};
use crate::words;

pub(super) fn draw(page: &mut Page<'_>, seats: &Seats) {
    let stage = page.stage;
    let clients = page.area.take_top(cards::HEIGHT);
    let former = stage.nodes.iter().filter(|node| node.seat == Seat::None);
    let former: Vec<u8> = former.map(|node| node.id).collect();
    let outside = seats.learners.len() + former.len();
    let gap = if outside > 0 { 0.25 } else { 0.0 };
    let columns = (seats.voters.len() + outside) as f64 + gap;
    let width = (page.area.width / columns.max(1.0)).min(168.0);
    let radius = page.by_height(16.0, 23.0, 34.0).min(width / 2.0 - 5.0);
    (page.layout.radius, page.layout.detail) = (radius, Detail::Messages);
    let (label, height) = (page.by_height(20.0, 26.0, 42.0), page.by_height(46.0, 104.0, 176.0));
    let height = (height + 2.0 * label).min(page.area.height);
    let mut rest = page.area.middle(page.area.width, height);
    let (above, below) = (rest.take_top(label), rest.take_bottom(label));
    let mut rest = rest.middle(width * columns, rest.height);
    let start = rest;
    for seat in &seats.voters {
        voter(page, rest.take_left(width), seat);
    }
    rest.take_left(width * gap);
    for seat in &seats.learners {
        let area = rest.take_left(width);
        page.back.rect(Paint::Tint, Tone::Muted, area.inset(2.0, 0.0));
        occupant(page, area, seat, (Tone::Muted, t!("seats-learner")));
    }
    for machine in former {
        let mut area = rest.take_left(width);
        page.layout.place(machine, disc_area(page, &mut area).centre());
        page.back.say(&words::node(machine));
        page.back.text(SANS.sized(11.0), Tone::Muted, area.take_top(30.0), &t!("seats-none"));
    }
    let (quorum, voters) = (usize::from(stage.quorum.quorum), seats.voters.len());
    let present = seats.voters.iter().filter(|seat| seat.is_present).count();
    let end = |seats: usize| start.x + width * seats as f64;
    let font = BOLD.sized(page.by_height(11.0, 12.0, 15.0));
    let text = t!("seats-quorum", quorum, voters);
    span(&mut page.back, above, (start.x, end(quorum), 1.0), (font, Tone::Plain), &text);
    let mark = Rect::new(end(quorum) - 1.5, above.bottom() - 7.0, 3.0, start.height + 9.0);
    page.back.rect(Paint::Solid, Tone::Plain, mark);
    let (tone, text) = match present.checked_sub(quorum) {
        Some(spare) => (Tone::Good, t!("seats-enough", present, spare)),
        None => (Tone::Bad, t!("seats-too-few", present)),
    };
    span(&mut page.back, below, (start.x, end(present), -1.0), (font, tone), &text);
    cards::client_row(page, clients, cards::Lines::LeftOut);
}

fn voter(page: &mut Page<'_>, area: Rect, seat: &SeatView) {
    let (paint, tone, text) = match seat.is_present {
        true => (Paint::Tint, Tone::Good, t!("seats-taken")),
        false => (Paint::Dashed, Tone::Bad, t!("seats-empty")),
    };
    page.back.rect(paint, tone, area.inset(3.0, 0.0));
    occupant(page, area, seat, (tone, text));
}

/// Takes the room for a node from the top of its seat.
fn disc_area(page: &Page<'_>, area: &mut Rect) -> Rect {
    area.take_top(page.layout.radius * 2.0 + page.by_height(14.0, 14.0, 34.0))
}

/// The member in a seat: its machine, its state, and its progress or else its ID.
fn occupant(page: &mut Page<'_>, mut area: Rect, seat: &SeatView, (tone, text): (Tone, String)) {
    page.layout.place(seat.member.machine, disc_area(page, &mut area).centre());
    let is_large = area.width >= 100.0 && area.height >= 60.0;
    let mut rest = area.inset(if is_large { 10.0 } else { 4.0 }, 0.0);
    let sheet = &mut page.back;
    sheet.say(&words::node(seat.member.machine));
    let font = BOLD.sized(if is_large { 13.0 } else { 10.5 });
    let lines = if font.width(&text) > rest.width { 2.0 } else { 1.0 };
    sheet.text(font, tone, rest.take_top(font.line_height() * lines + 1.0), &text);
    match seat.progress {
        Some((applied, committed)) if rest.height >= 8.0 => {
            let tone = if applied < committed { Tone::Warning } else { Tone::Good };
            let share = applied as f64 / committed.max(1) as f64;
            sheet.bar(
                tone,
                rest.take_top(if is_large { 16.0 } else { 8.0 }).middle(rest.width, 6.0),
                share,
            );
            let (applied, committed) = (Arg::Count(applied), Arg::Count(committed));
            let text = t!("seats-progress", applied, committed);
            sheet.text(
                SANS.sized(if is_large { 12.0 } else { 10.0 }),
                tone,
                rest.take_top(32.0),
                &text,
            );
        }
        _ if is_large => {
            let id = format!("{:x}", seat.member.id);
            let text = t!("seats-member", id = words::cut(&id, 7));
            sheet.text(MONO, Tone::Muted, rest.take_top(30.0), &text);
        }
        _ => {}
    }
}

/// A bracket from `from` to `to` with a text. It opens downwards if `direction` is 1.
fn span(
    sheet: &mut Sheet,
    mut band: Rect,
    (from, to, direction): (f64, f64, f64),
    (font, tone): (crate::sheet::Font, Tone),
    text: &str,
) {
    let height = (band.height * 0.25).min(10.0);
    let line = if direction > 0.0 { band.take_bottom(height) } else { band.take_top(height) };
    let y = line.centre().y - direction * height * 0.2;
    let (left, right) = (Point { x: from + 3.0, y }, Point { x: to - 1.0, y });
    let tip = words::px(direction * height * 0.5);
    if to > from {
        sheet.path(Paint::Line, tone, format!("M{left}v{tip}M{left}L{right}v{tip}"));
    }
    let width = (font.width(text) + 2.0).min(band.width);
    let x = ((from + to - width) / 2.0).min(band.right() - width).max(band.x);
    sheet.text(font, tone, Rect { x, width, ..band }, text);
}
