//! The view of the copies: below each node, its keys and values.

use catalogue::{Arg, spelled, t};
use lab_core::explain::subjects::copies::{Age, Copies, StoreCopy, Value};
use lab_core::explain::view::{Condition, Level, NodeView};

use super::{Page, cards};
use crate::geometry::Rect;
use crate::layout::Detail;
use crate::sheet::{BOLD, Font, MONO, Paint, SANS, Sheet, Tone};
use crate::words;

/// Height of the line above a node's keys.
const HEADING: f64 = 18.0;
/// Minimum width of a card that lists keys. Narrower ones only count them.
const WIDTH_MIN: f64 = 84.0;
/// Minimum number of lines for a key whose value is cut. With less room, the key is only counted.
const LINES_MIN: usize = 4;

/// The keys that are listed, the same for all nodes.
struct Rows {
    font: Font,
    /// Each key's position in [`Copies::keys`], and its number of lines.
    lines: Vec<(usize, usize)>,
    /// Whether all keys are listed in full.
    is_whole: bool,
}

pub(super) fn draw(page: &mut Page<'_>, copies: &Copies) {
    let machines = page.machines();
    let clients = page.area.take_top(cards::HEIGHT);
    let count = machines.len().max(1) as f64;
    let mut rest = page.area.middle(page.area.width.min(420.0 * count), page.area.height);
    let width = rest.width / count;
    let (radius, above, rows) = sizes(page, copies, width, rest.height);
    (page.layout.radius, page.layout.detail) = (radius, Detail::Messages);
    for node in machines {
        let mut column = rest.take_left(width).inset(3.0, 0.0);
        column.take_top(above);
        page.layout.place(node.id, column.take_top(radius * 2.0).centre());
        column.take_top(4.0);
        page.back.say(&words::node(node.id));
        match copies.copies.iter().find(|copy| copy.machine == node.id) {
            Some(copy) => card(&mut page.back, column, node, copy, (copies, &rows)),
            None => {
                page.back.rect(Paint::Dashed, Tone::Muted, column);
                page.back.text(SANS, Tone::Muted, column.inset(3.0, 0.0), &t!("copies-no-data"));
            }
        }
    }
    cards::client_row(page, clients, cards::Lines::Drawn);
    caption(page, copies);
}

/// The radius of the nodes, the room above them, and the rows. All are larger if few keys leave room.
fn sizes(page: &Page<'_>, copies: &Copies, width: f64, height: f64) -> (f64, f64, Rows) {
    let with = |radius: f64, above: f64, font_size: f64| {
        let (radius, above) = (page.by_height(15.0, 21.0, radius), page.by_height(6.0, 7.0, above));
        let radius = radius.min(width / 2.0 - 3.5);
        let area = Rect::new(0.0, 0.0, width - 18.0, height - above - radius * 2.0 - HEADING - 7.0);
        (radius, above, rows(copies, MONO.sized(font_size), area))
    };
    let [large, medium, small] =
        if width < 180.0 { [13.0, 11.5, 10.0] } else { [18.0, 14.0, 11.0] };
    let mut larger = [(34.0, 26.0, large), (28.0, 14.0, medium)].into_iter();
    let whole = larger.find_map(|(radius, above, size)| {
        Some(with(radius, above, size)).filter(|it| it.2.is_whole)
    });
    whole.unwrap_or_else(|| with(25.0, 11.0, small))
}

/// Shares the lines of an area among the keys. The first keys come first, and the very first one is
/// shown in full.
fn rows(copies: &Copies, font: Font, area: Rect) -> Rows {
    let total = copies.copies.iter().map(|copy| copy.key_count).max().unwrap_or(0);
    let needed: Vec<usize> =
        (0..copies.keys.len()).map(|it| lines_needed(copies, it, font, area.width)).collect();
    let mut free = (area.height / font.line_height()) as usize;
    let least =
        |place: usize, needed: usize| if place == 0 { needed } else { needed.min(LINES_MIN) };
    let all: usize = needed.iter().enumerate().map(|(place, needed)| least(place, *needed)).sum();
    let has_more = all > free || total > needed.len() as u64;
    // The last line counts the other keys, unless the first key needs it.
    free -= usize::from(has_more && needed.first().is_some_and(|first| free > *first));
    let mut lines = Vec::new();
    for (place, needed) in needed.iter().enumerate() {
        let given = least(place, *needed).min(free);
        if given < least(place, *needed) && (place > 0 || given == 0) {
            continue;
        }
        free -= given;
        lines.push((place, given));
    }
    let mut is_whole = !has_more;
    for (place, given) in &mut lines {
        let needed = needed.get(*place).unwrap_or(&1);
        let extra = (needed - *given).min(free);
        (*given, free) = (*given + extra, free - extra);
        is_whole &= given == needed;
    }
    sim::sort_by_key(&mut lines, |(place, _)| copies.keys.get(*place));
    Rows { font, lines, is_whole }
}

/// Number of lines that a key and its longest value need. One line has them side by side.
fn lines_needed(copies: &Copies, place: usize, font: Font, width: f64) -> usize {
    let key = copies.keys.get(place).map_or(0.0, |key| font.width(key));
    let needed = |value: &Value| {
        let text = value.text.as_deref().unwrap_or_default();
        let mark = mark(value.age).map_or(0.0, |mark| BOLD.width(&mark) + 6.0);
        match key + font.size + font.width(text) + mark <= width {
            true => 1,
            false => 1 + font.wrap(text, width, 6).len().max(1),
        }
    };
    copies.copies.iter().filter_map(|copy| copy.values.get(place)).map(needed).max().unwrap_or(1)
}

fn mark(age: Age) -> Option<String> {
    match age {
        Age::Latest | Age::Current => None,
        Age::Stale => Some(t!("copies-stale")),
        Age::Missing => Some(t!("copies-missing")),
        Age::Diverged => Some(t!("copies-diverged")),
    }
}

fn card(sheet: &mut Sheet, area: Rect, node: &NodeView, copy: &StoreCopy, all: (&Copies, &Rows)) {
    let (copies, rows) = all;
    let (is_down, count) = (node.condition == Condition::Crashed, Arg::Count(copy.key_count));
    let (tone, heading) = match copy.behind {
        1.. => (Tone::Warning, t!("copies-behind", count = Arg::Count(copy.behind.unsigned_abs()))),
        _ if is_down => (Tone::Muted, t!("copies-on-disk", count)),
        _ => (Tone::Muted, t!("copies-current", count)),
    };
    sheet.rect(if is_down { Paint::Dashed } else { Paint::Card }, tone, area);
    let font = if tone == Tone::Warning { BOLD } else { SANS }.sized(11.0);
    let mut rest = area.inset(2.0, 0.0);
    if area.width < WIDTH_MIN {
        return sheet.text(font.sized(10.0), tone, rest, &heading);
    }
    sheet.text(font, tone, rest.take_top(HEADING), &heading);
    let line = rows.font.line_height();
    let used: usize = rows.lines.iter().map(|(_, lines)| lines).sum();
    let spare = rest.height - 3.0 - line * (used + usize::from(!rows.is_whole)) as f64;
    let padding = (spare / rows.lines.len().max(1) as f64).clamp(0.0, 12.0);
    let mut shown = 0;
    for &(place, lines) in &rows.lines {
        let (Some(key), Some(value)) = (copies.keys.get(place), copy.values.get(place)) else {
            continue;
        };
        let area = rest.take_top(line * lines as f64 + padding);
        row(sheet, area, rows.font, lines, (key, value));
        shown += u64::from(value.text.is_some());
    }
    if let Some(more @ 1..) = copy.key_count.checked_sub(shown) {
        let text = t!("content-more", count = Arg::Count(more));
        sheet.text(SANS.sized(rows.font.size.min(11.0)), Tone::Muted, rest.take_top(line), &text);
    }
}

fn row(sheet: &mut Sheet, area: Rect, font: Font, lines: usize, (key, value): (&str, &Value)) {
    let (paint, tone) = match value.age {
        Age::Latest => (Paint::Tint, Tone::Accent),
        // Paper on paper: it shows only when the reader points at the key.
        Age::Current => (Paint::Solid, Tone::Inverse),
        Age::Stale | Age::Missing => (Paint::Tint, Tone::Warning),
        Age::Diverged => (Paint::Tint, Tone::Bad),
    };
    sheet.key_rect(paint, tone, area.inset(0.0, 0.5), key);
    let font = font.left();
    let mut rest = area.middle(area.width - 8.0, font.line_height() * lines as f64);
    let mut first = rest.take_top(font.line_height());
    let mark = mark(value.age).unwrap_or_default();
    let mark_font = BOLD.sized(font.size.min(12.0));
    let mark_area =
        first.take_right(if mark.is_empty() { 0.0 } else { mark_font.width(&mark) + 2.0 });
    let key_width =
        (font.width(key) + font.size).min(first.width * if lines == 1 { 0.85 } else { 1.0 });
    sheet.text(font, Tone::Accent, first.take_left(key_width), key);
    let text = value.text.as_deref().map_or("", |text| if text.is_empty() { "\"\"" } else { text });
    sheet.text(font, Tone::Plain, if lines == 1 { first } else { rest }, text);
    sheet.text(mark_font, tone, mark_area, &mark);
}

fn caption(page: &mut Page<'_>, copies: &Copies) {
    let stage = page.stage;
    let stale = copies.copies.iter().filter(|copy| copy.behind > 0);
    let stale: Vec<u8> = stale.map(|copy| copy.machine).collect();
    let down = page.machines().into_iter().filter(|node| node.condition != Condition::Running);
    let down: Vec<u8> = down.map(|node| node.id).collect();
    if stage.is_down() {
        page.tell(Level::Bad, t!("copies-caption-all-down"));
    } else if !stale.is_empty() {
        let nodes = words::list(&stale);
        page.tell(Level::Warning, t!("copies-caption-stale", count = stale.len(), nodes));
    } else if stage.leader.is_none() {
        page.tell(Level::Warning, t!("copies-caption-no-leader"));
    } else if !down.is_empty() {
        let nodes = words::list(&down);
        page.tell(Level::Neutral, t!("copies-caption-down", count = down.len(), nodes));
    } else if copies.copies.iter().flat_map(|it| &it.values).any(|it| it.age == Age::Diverged) {
        page.tell(Level::Bad, t!("copies-caption-diverged"));
    } else {
        let count = copies.copies.len();
        page.tell(Level::Good, t!("copies-caption-same", count, number = spelled(count)));
    }
}
