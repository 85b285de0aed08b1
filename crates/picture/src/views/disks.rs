//! The view of the disks: each database file as a tank below the quota, and each disk's sync.

use catalogue::{Arg, t};
use lab_core::explain::subjects::disks::{DiskView, Disks};
use lab_core::explain::view::{Level, NodeView, Role};

use super::{Page, cards};
use crate::geometry::{Point, Rect};
use crate::layout::Detail;
use crate::sheet::{BOLD, MONO, Paint, SANS, Sheet, Tone};
use crate::words;

/// The quota is drawn to scale if it is at most this many times the largest file.
const QUOTA_IN_SIGHT: u64 = 6;
/// Height of the line above a tank.
const LABEL: f64 = 17.0;

pub(super) fn draw(page: &mut Page<'_>, disks: &Disks) {
    let machines = page.machines();
    let clients = page.area.take_top(cards::HEIGHT);
    let largest = disks.disks.iter().map(DiskView::file_bytes).max().unwrap_or(1);
    let has_quota = disks.quota_bytes / QUOTA_IN_SIGHT <= largest;
    let mut rest = page.area;
    rest.take_top(page.by_height(1.0, 3.0, 6.0));
    let margin = rest.take_left(if page.is_narrow() { 42.0 } else { 76.0 });
    let count = machines.len().max(1) as f64;
    let width = (rest.width / count).min(260.0);
    let radius = page.by_height(14.0, 21.0, 27.0).min(width / 2.0 - 3.0);
    (page.layout.radius, page.layout.detail) = (radius, Detail::Messages);
    let sync_height = match (disks.disks.iter().any(|disk| disk.is_slow), has_quota) {
        (true, false) => page.by_height(38.0, 82.0, 106.0),
        (true, true) => page.by_height(15.0, 30.0, 70.0),
        (false, _) => page.by_height(0.0, 15.0, 24.0),
    };
    let mut syncs = rest.take_bottom(sync_height).middle(width * count, sync_height);
    let mut nodes = rest.take_bottom(radius * 2.0 + 10.0).middle(width * count, radius * 2.0);
    let mut tanks = rest.middle(width * count, rest.height);
    let full_bytes = if has_quota { largest.max(disks.quota_bytes) } else { largest };
    let scale =
        (rest.height - LABEL).max(0.0) / full_bytes as f64 * if has_quota { 1.0 } else { 0.85 };
    let quota = words::bytes(disks.quota_bytes);
    if has_quota {
        let y = rest.bottom() - disks.quota_bytes as f64 * scale;
        page.back.line(
            Paint::Dashed,
            Tone::Bad,
            Point { x: rest.x, y },
            Point { x: rest.right(), y },
        );
        let area = Rect { y: y - 15.0, height: 30.0, ..margin };
        page.back.text(SANS.sized(11.5), Tone::Bad, area, &t!("disks-quota", quota));
    } else {
        let area = Rect { height: rest.height.max(30.0), ..margin };
        let (long, short) = (t!("disks-quota-far", quota), t!("disks-quota", quota));
        page.back.either(SANS.sized(11.0), Tone::Muted, area, &long, &short);
    }
    for node in machines {
        page.layout.place(node.id, nodes.take_left(width).centre());
        let (tank_area, sync_area) = (tanks.take_left(width), syncs.take_left(width));
        let Some(disk) = disks.disks.iter().find(|disk| disk.machine == node.id) else { continue };
        page.back.say(&words::node(node.id));
        tank(&mut page.back, tank_area, disk, disks.quota_bytes, scale);
        sync(&mut page.back, sync_area.inset(3.0, 0.0), disk, node);
    }
    cards::client_row(page, clients, cards::Lines::LeftOut);
    caption(page, disks);
}

/// Whether a file is at its quota, or so near it that a write may not fit.
fn is_full(disk: &DiskView, quota_bytes: u64) -> bool {
    disk.file_bytes() >= quota_bytes / 10 * 9
}

/// A file from the bottom up: live data, old revisions, free space. `scale` is in pixels per byte.
fn tank(sheet: &mut Sheet, column: Rect, disk: &DiskView, quota_bytes: u64, scale: f64) {
    let size = words::bytes(disk.file_bytes());
    let height = disk.file_bytes() as f64 * scale;
    let label = Rect { y: column.bottom() - height - LABEL, height: LABEL - 1.0, ..column };
    let font = BOLD.sized(if column.width > 150.0 { 13.0 } else { 10.5 });
    let (tone, text) = match disk.has_alarm {
        true if is_full(disk, quota_bytes) => (Tone::Bad, t!("disks-size-full", size)),
        true => (Tone::Bad, t!("disks-size-alarm", size)),
        false => (Tone::Plain, t!("disks-size", size)),
    };
    let alarm = t!("disks-size-nospace", size);
    let short = if disk.has_alarm && font.width(&alarm) <= label.width { &alarm } else { &size };
    sheet.either(font, tone, label, &text, short);
    let mut rest =
        column.middle((column.width - 8.0).min(168.0), column.height).take_bottom(height);
    sheet.rect(Paint::Card, if disk.has_alarm { Tone::Bad } else { Tone::Muted }, rest);
    let mut part = |bytes: u64,
                    fill: Option<(Paint, Tone)>,
                    ink: Tone,
                    texts: &dyn Fn(String) -> [String; 2]| {
        let area = rest.take_bottom(bytes as f64 * scale);
        if let Some((paint, tone)) = fill {
            sheet.rect(paint, tone, area.inset(1.0, 0.5));
        }
        if bytes > 0 {
            let [long, short] = texts(words::bytes(bytes));
            sheet.either(SANS.sized(font.size.min(12.0)), ink, area.inset(2.0, 0.0), &long, &short);
        }
    };
    let (live, old) = (Some((Paint::Solid, Tone::Accent)), Some((Paint::Tint, Tone::Warning)));
    part(disk.live_bytes, live, Tone::Inverse, &|size| [t!("disks-live", size), size]);
    part(disk.old_bytes, old, Tone::Warning, &|size| [t!("disks-old", size), size]);
    part(disk.free_bytes, None, Tone::Muted, &|size| {
        [t!("disks-free", size), t!("disks-free-short", size)]
    });
}

/// The time of a sync. A slow disk also shows the one under way, and what waits for it.
fn sync(sheet: &mut Sheet, area: Rect, disk: &DiskView, node: &NodeView) {
    let is_large = area.width > 150.0 && area.height > 90.0;
    let font = BOLD.sized(if is_large { 14.0 } else { 10.5 });
    let time = sim::span(disk.sync_micros);
    let text = t!("disks-sync", time);
    sheet.say(&text);
    let text = if font.width(&text) <= area.width - 6.0 { text } else { time };
    let mut rest = area.inset(3.0, 0.0);
    let title = rest.take_top(font.line_height() + if area.height > 20.0 { 7.0 } else { 1.0 });
    if !disk.is_slow {
        return sheet.silent_text(SANS.sized(font.size.max(11.0)), Tone::Muted, title, &text);
    }
    sheet.rect(Paint::Tint, Tone::Bad, area);
    sheet.silent_text(font, Tone::Bad, title, &text);
    let Some(sync) = &disk.sync else {
        return sheet.text(SANS.sized(11.0), Tone::Muted, rest, &t!("disks-idle"));
    };
    if rest.height >= 7.0 {
        let done = 1.0 - sync.left_micros as f64 / disk.sync_micros as f64;
        sheet.bar(Tone::Bad, rest.take_top(7.0).inset(4.0, 0.0), done);
    }
    let small = SANS.sized(if is_large { 12.0 } else { 10.0 });
    let messages =
        if node.role == Role::Leader { t!("disks-heartbeats") } else { t!("disks-replies") };
    let mut waiting = vec![(small, messages)];
    match (&sync.entry, sync.entries) {
        (Some(entry), 1) => waiting.insert(0, (MONO.sized(small.size), entry.clone())),
        (_, 0) => {}
        (_, count) => waiting.insert(0, (small, t!("disks-entries", count = Arg::Count(count)))),
    }
    let line = (rest.height / (waiting.len() + 1) as f64).max(small.line_height());
    sheet.text(small, Tone::Muted, rest.take_top(line), &t!("disks-waiting"));
    for (font, item) in waiting {
        sheet.text(font, Tone::Plain, rest.take_top(line), &item);
    }
}

fn caption(page: &mut Page<'_>, disks: &Disks) {
    let machines = |is_wanted: &dyn Fn(&DiskView) -> bool| -> Vec<u8> {
        disks.disks.iter().filter(|disk| is_wanted(disk)).map(|disk| disk.machine).collect()
    };
    let full = machines(&|disk| is_full(disk, disks.quota_bytes));
    let level = page.stage.diagnosis.level.max(Level::Warning);
    if disks.disks.iter().any(|disk| disk.has_alarm) && page.stage.leader.is_some() {
        let (count, nodes) = (full.len(), words::list(&full));
        page.tell(level, t!("disks-caption-alarm", count, nodes));
    }
    for disk in disks.disks.iter().filter(|disk| disk.is_slow) {
        let (node, time) = (words::node(disk.machine), sim::span(disk.sync_micros));
        match disk.sync {
            Some(_) => page.tell(Level::Warning, t!("disks-caption-waiting", node, time)),
            None => page.tell(Level::Neutral, t!("disks-caption-slow", node, time)),
        }
    }
    if let Some(disk) = disks.disks.iter().max_by_key(|disk| disk.file_bytes()) {
        let (size, quota) = (words::bytes(disk.file_bytes()), words::bytes(disks.quota_bytes));
        page.tell(Level::Neutral, t!("disks-caption", size, quota));
    }
}
