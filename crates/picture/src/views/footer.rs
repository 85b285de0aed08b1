//! The cluster in one row, for views whose subject is the data: small nodes, and the current keys.

use catalogue::{Arg, t};
use lab_core::explain::subjects::Content;

use super::Page;
use crate::geometry::{Point, Rect};
use crate::sheet::{MONO, Paint, SANS, Tone};

/// Height of a row of keys.
const ROW: f64 = 22.0;

/// Draws the row at the bottom of the free area.
pub(super) fn draw(page: &mut Page<'_>, content: &Content) {
    let machines = page.machines();
    let step = page.by_height(40.0, 50.0, 56.0).min(page.area.width / machines.len().max(1) as f64);
    page.layout.radius = step / 2.0 - 3.5;
    let mut band = page.area.take_bottom(page.by_height(38.0, 48.0, 58.0));
    for node in machines {
        page.layout.place(node.id, band.take_left(step).centre());
    }
    band.take_left(8.0);
    let rule = page.area.take_bottom(4.0);
    let (from, to) =
        (Point { x: rule.x, y: rule.y + 2.0 }, Point { x: rule.right(), y: rule.y + 2.0 });
    page.back.line(Paint::Line, Tone::Muted, from, to);
    let title = if content.count == 0 { t!("content-empty") } else { t!("content-title") };
    let chips =
        content.pairs.iter().map(|pair| MONO.width(&pair.key) + MONO.width(&pair.value) + 36.0);
    let is_short = SANS.width(&title) + 70.0 + chips.sum::<f64>() < band.width;
    let rows = if is_short { 1 } else { ((band.height + 6.0) / ROW) as usize };
    let mut rest = band.middle(band.width, ROW * rows as f64);
    let mut line = rest.take_top(ROW);
    page.back.text(SANS.left(), Tone::Muted, line.take_left(SANS.width(&title) + 8.0), &title);
    let mut shown = 0;
    for pair in &content.pairs {
        let text = format!("{} = {}", pair.key, pair.value);
        let width = (MONO.width(&text) + 12.0).min(band.width.min(300.0) - 4.0);
        // The last row keeps room for the number of the other keys.
        let reserve =
            |rest: Rect| if rest.height < ROW && shown + 1 < content.count { 60.0 } else { 0.0 };
        if width + reserve(rest) > line.width && rest.height >= ROW {
            line = rest.take_top(ROW);
        }
        if width + reserve(rest) > line.width || width < 40.0 {
            break;
        }
        let chip = line.take_left(width + 4.0).inset(2.0, 1.5);
        page.back.key_rect(Paint::Tint, Tone::Accent, chip, &pair.key);
        page.back.text(MONO, Tone::Plain, chip.inset(4.0, 0.0), &text);
        shown += 1;
    }
    if let Some(more @ 1..) = content.count.checked_sub(shown) {
        let text = t!("content-more", count = Arg::Count(more));
        page.back.text(SANS.left(), Tone::Muted, line.inset(2.0, 0.0), &text);
    }
}
