//! The view of the clients: locks and leases, and below them each client's steps in order.

use catalogue::{list, t};
use lab_core::explain::subjects::clients::{Act, Clients, Condition, Step};
use lab_core::explain::subjects::locks::{LeaseView, Leases, Lock};
use lab_core::explain::view::Level;

use super::{Page, cards, footer};
use crate::geometry::{Point, Rect};
use crate::sheet::{BOLD, Font, Paint, SANS, Tone};

/// Minimum and maximum width of a client's column.
const COLUMN: (f64, f64) = (118.0, 400.0);

/// A box in the row of a lock, or of the other leases.
struct Holder<'a> {
    paint: Paint,
    tone: Tone,
    text: String,
    lease: Option<&'a LeaseView>,
}

/// A step in words.
struct Told {
    tone: Tone,
    text: String,
    /// The outcome, if it needs a line of its own.
    outcome: String,
}

pub(super) fn draw(page: &mut Page<'_>, clients: &Clients) {
    footer::draw(page, &clients.content);
    leases(page, &clients.leases);
    if clients.steps.is_empty() {
        page.back.text(SANS.sized(14.0), Tone::Muted, page.area, &t!("steps-none"));
    }
    steps(page, clients);
    caption(page, clients);
}

/// One row for each lock, and one for the other leases, as far as there is room.
fn leases(page: &mut Page<'_>, leases: &Leases) {
    let mut rows: Vec<(String, &str, Vec<Holder<'_>>)> = Vec::new();
    for lock in &leases.locks {
        rows.push((t!("lock-name", name = lock.name), &lock.name, holders(lock)));
    }
    if !leases.others.is_empty() {
        let holder = |lease| Holder {
            paint: Paint::Card,
            tone: Tone::Accent,
            text: lease_text(lease),
            lease: Some(lease),
        };
        rows.push((t!("lease-title"), "", leases.others.iter().map(holder).collect()));
    }
    let room = page.by_height(1.0, 1.0, 2.0) as usize;
    let mut hidden = leases.more + rows.iter().skip(room).map(|row| row.2.len()).sum::<usize>();
    rows.truncate(room);
    let (is_narrow, last) = (page.is_narrow(), rows.len().saturating_sub(1));
    for (place, (title, name, holders)) in rows.into_iter().enumerate() {
        let height = if is_narrow { 44.0 } else { page.by_height(44.0, 44.0, 56.0) };
        let mut band = page.area.take_top(height + 3.0).take_top(height);
        let sheet = &mut page.back;
        sheet.key_rect(Paint::Tint, Tone::Muted, band, name);
        let font = BOLD.sized(if is_narrow || height < 50.0 { 10.5 } else { 13.0 });
        sheet.text(font, Tone::Plain, band.take_left(if is_narrow { 44.0 } else { 104.0 }), &title);
        let shown = holders.len().min(((band.width - 40.0) / 92.0).max(1.0) as usize);
        let more =
            holders.len() - shown + if place == last { std::mem::take(&mut hidden) } else { 0 };
        if more > 0 {
            sheet.text(
                SANS.sized(11.0),
                Tone::Muted,
                band.take_right(44.0),
                &t!("content-more", count = more),
            );
        }
        let width = (band.width / shown.max(1) as f64).min(260.0);
        for holder in holders.iter().take(shown) {
            let area = band.take_left(width).inset(3.0, 3.0);
            sheet.key_rect(
                holder.paint,
                holder.tone,
                area,
                holder.lease.and_then(|it| it.key.as_deref()).unwrap_or_default(),
            );
            let mut inner = area.inset(5.0, 2.0);
            let Some(lease) = holder.lease else {
                sheet.text(font, holder.tone, inner, &holder.text);
                continue;
            };
            let bar = inner.take_bottom(6.0).take_top(5.0);
            sheet.text(font, holder.tone, inner.take_top(inner.height / 2.0), &holder.text);
            let (ttl, left) = (lease.ttl_seconds, lease.left_seconds);
            let text = left.map_or_else(|| t!("lease-stopped"), |left| t!("lease-left", left, ttl));
            sheet.text(SANS.sized(font.size - 1.0), Tone::Muted, inner, &text);
            sheet.bar(holder.tone, bar, left.unwrap_or(ttl) as f64 / ttl.max(1) as f64);
        }
    }
}

/// The owner of a lock, the clients that wrongly think they own it, and its queue.
fn holders(lock: &Lock) -> Vec<Holder<'_>> {
    let mut holders = Vec::new();
    for (place, lease) in lock.queue.iter().enumerate() {
        let client = lease.client.as_deref().unwrap_or("?");
        let (tone, text) = match place {
            0 => (Tone::Good, t!("lock-owner", client)),
            _ => (Tone::Warning, t!("lock-waiter", client, place)),
        };
        holders.push(Holder { paint: Paint::Card, tone, text, lease: Some(lease) });
    }
    for client in &lock.mistaken {
        let text = t!("lock-mistaken", client);
        holders.insert(
            holders.len().min(1),
            Holder { paint: Paint::Dashed, tone: Tone::Bad, text, lease: None },
        );
    }
    holders
}

fn lease_text(lease: &LeaseView) -> String {
    let client = lease.client.as_deref().unwrap_or("?");
    match &lease.key {
        Some(key) => t!("lease-with-key", client, key),
        None => t!("lease-without-key", client),
    }
}

/// A column for each recent client, with as many of the last steps as fit.
fn steps(page: &mut Page<'_>, clients: &Clients) {
    let mut names: Vec<&str> = Vec::new();
    let room = (page.area.width / COLUMN.0) as usize;
    for step in clients.steps.iter().rev() {
        if names.len() < room && !names.contains(&step.client.as_str()) {
            names.push(&step.client);
        }
    }
    sim::sort(&mut names);
    let count = names.len().max(1) as f64;
    let width = (page.area.width / count).min(COLUMN.1);
    let mut rest = page.area.middle(width * count, page.area.height);
    let font = SANS.sized(if width < 240.0 { 11.0 } else { page.by_height(11.0, 12.0, 13.5) });
    let (heads, padding) =
        (rest.take_top(font.line_height() + 3.0), page.by_height(5.0, 6.0, 12.0));
    let column = |place: usize, row: Rect| Rect { x: row.x + width * place as f64, width, ..row };
    for (place, client) in names.iter().enumerate() {
        let head = column(place, heads);
        let text = match clients.paused.iter().any(|paused| paused == client) {
            true => t!("steps-client-paused", client),
            false => t!("steps-client", client),
        };
        page.back.silent_text(BOLD.sized(font.size), Tone::Plain, head, &text);
        let at = |y: f64| Point { x: head.centre().x, y };
        page.back.line(Paint::Dashed, Tone::Muted, at(rest.y), at(rest.bottom()));
    }
    let lines =
        |font: Font, text: &str| font.line_height() * font.wrap(text, width - 16.0, 2).len() as f64;
    let (mut shown, mut free) = (Vec::new(), rest.height);
    for step in clients.steps.iter().rev() {
        let Some(place) = names.iter().position(|name| *name == step.client) else { continue };
        let told = tell(step);
        let heights = (lines(font, &told.text), lines(BOLD.sized(font.size), &told.outcome));
        free -= heights.0 + heights.1 + padding;
        if free < 0.0 && !shown.is_empty() {
            break;
        }
        shown.push((place, step, told, heights));
    }
    for (place, step, told, heights) in shown.into_iter().rev() {
        let area =
            column(place, rest.take_top(heights.0 + heights.1 + padding)).inset(4.0, padding / 5.0);
        page.back.key_rect(Paint::Card, told.tone, area, &step.key);
        page.back.say(&t!("steps-client", client = step.client));
        let mut inner = area.middle(width - 16.0, (heights.0 + heights.1).min(area.height));
        let ink = if told.outcome.is_empty() && told.tone != Tone::Muted {
            told.tone
        } else {
            Tone::Plain
        };
        page.back.text(font, ink, inner.take_top(heights.0), &told.text);
        page.back.text(BOLD.sized(font.size), told.tone, inner, &told.outcome);
    }
}

fn tell(step: &Step) -> Told {
    let key = &step.key;
    let plain = |tone: Tone, text: String| Told { tone, text, outcome: String::new() };
    match &step.act {
        Act::Read(Some(value)) => plain(Tone::Accent, t!("steps-read", key, value)),
        Act::Read(None) => plain(Tone::Accent, t!("steps-read-nothing", key)),
        Act::Wrote { value, unseen } => {
            let text = t!("steps-wrote", key, value);
            match unseen {
                Some(other) => Told { tone: Tone::Bad, text, outcome: t!("steps-unseen", other) },
                None => plain(Tone::Muted, text),
            }
        }
        Act::Compared { conditions, more, then, succeeded } => {
            let mut asked: Vec<String> =
                conditions.iter().map(|it| format!("{} {}", it.left, it.right)).collect();
            asked.extend((*more > 0).then(|| t!("content-more", count = *more)));
            let found = |Condition { left, found, .. }: &Condition| match found {
                Some(found) => t!("steps-found", left, found),
                None => t!("steps-found-nothing", left),
            };
            let found = list(conditions.iter().map(found));
            let (tone, outcome) = match succeeded {
                true => (Tone::Good, t!("steps-succeeded", found)),
                false => (Tone::Warning, t!("steps-refused", found)),
            };
            Told { tone, text: t!("steps-compared", conditions = list(asked), then), outcome }
        }
        Act::Queued => plain(Tone::Muted, t!("steps-queued", key)),
        Act::Locked => plain(Tone::Good, t!("steps-locked", key)),
        Act::Unlocked => plain(Tone::Muted, t!("steps-unlocked", key)),
        Act::LostLock => plain(Tone::Bad, t!("steps-lost-lock", key)),
        Act::Other { request, verdict } => {
            let (tone, outcome) = cards::verdict(verdict);
            Told { tone, text: request.clone(), outcome }
        }
    }
}

fn caption(page: &mut Page<'_>, clients: &Clients) {
    for lock in &clients.leases.locks {
        if let Some(client) = lock.mistaken.first() {
            page.tell(Level::Warning, t!("clients-caption-mistaken", client, name = lock.name));
        }
    }
    if let Some(Step { client, act, .. }) = clients.steps.last() {
        match act {
            Act::Wrote { unseen: Some(other), .. } => {
                page.tell(Level::Warning, t!("clients-caption-unseen", client, other));
            }
            Act::Compared { succeeded: false, .. } => {
                page.tell(Level::Warning, t!("clients-caption-refused", client))
            }
            Act::Compared { .. } => page.tell(Level::Good, t!("clients-caption-succeeded", client)),
            _ => {}
        }
    }
    for Lock { name, queue, .. } in &clients.leases.locks {
        if let Some(client) = queue.first().and_then(|owner| owner.client.as_ref()) {
            page.tell(
                Level::Neutral,
                t!("clients-caption-lock", client, name, count = queue.len() - 1),
            );
        }
    }
    page.tell(Level::Neutral, t!("clients-caption-steps"));
}
