//! The view of availability: a lane for each member above the writes, and the gaps without a leader.

use catalogue::{Arg, t};
use lab_core::explain::subjects::Member;
use lab_core::explain::subjects::availability::{Availability, Outage, Period, Presence};
use lab_core::explain::view::{Knows, Level};

use super::Page;
use super::cards::{self, Card};
use crate::geometry::{Point, Rect};
use crate::sheet::{BOLD, Paint, SANS, Sheet, Tone};
use crate::words;

/// Periods of up to this many seconds are drawn to scale. Longer ones are shortened.
const TO_SCALE_SECONDS: f64 = 5.0;
/// Minimum length of the axis, in seconds.
const AXIS_SECONDS_MIN: f64 = 0.01;
/// Minimum distance between the marks of two writes.
const WRITE_DISTANCE: f64 = 3.5;

/// One period on the axis.
struct Stretch<'a> {
    period: &'a Period,
    micros: u64,
    left: f64,
    right: f64,
}

/// A time without a leader.
struct Gap {
    cause: Outage,
    micros: u64,
    left: f64,
    right: f64,
    is_over: bool,
}

pub(super) fn draw(page: &mut Page<'_>, past: &Availability) {
    let mut members: Vec<Member> = Vec::new();
    for (member, _) in past.periods.iter().flat_map(|period| &period.members) {
        if !members.contains(member) {
            members.push(*member);
        }
    }
    sim::sort_by_key(&mut members, |member| member.machine);
    let mut rest = page.area;
    let band = rest.take_bottom(cards::HEIGHT);
    rest.take_bottom(page.by_height(2.0, 4.0, 12.0));
    let mut axis = rest.take_top(page.by_height(0.0, 14.0, 20.0));
    let mut writes = rest.take_bottom(page.by_height(18.0, 24.0, 46.0));
    let lane_height = (rest.height / members.len().max(1) as f64).min(72.0);
    let mut lanes = rest.take_bottom(lane_height * members.len() as f64);
    page.layout.radius = (lane_height / 2.0 - 1.5).clamp(4.0, 27.0);
    let margin = (page.layout.radius * 2.0 + 12.0).max(46.0);
    page.back.silent_text(SANS, Tone::Muted, writes.take_left(margin), &t!("uptime-writes"));
    let stretches = stretches(&past.periods, page.stage.now_micros, writes);
    let gaps = gaps(&stretches);
    for gap in &gaps {
        let area = Rect::new(gap.left, lanes.y, gap.right - gap.left, writes.bottom() - lanes.y);
        page.back.rect(Paint::Tint, Tone::Bad, area);
    }
    for (place, member) in members.iter().enumerate() {
        let mut area = lanes.take_top(lane_height);
        let (head, node) = (area.take_left(margin), words::node(member.machine));
        if members.iter().skip(place + 1).any(|later| later.machine == member.machine) {
            page.back.text(SANS.sized(10.0), Tone::Muted, head, &t!("uptime-former", node));
        } else {
            page.layout.place(member.machine, head.centre());
            page.back.say(&node);
        }
        lane(
            &mut page.back,
            area.middle(area.width, (lane_height - 3.0).min(34.0)),
            *member,
            &stretches,
        );
    }
    write_marks(&mut page.back, writes, past, &stretches);
    axis.take_left(margin);
    let count =
        |wanted: &[Knows]| past.writes.iter().filter(|(_, it)| wanted.contains(it)).count() as u64;
    let (good, bad) = (count(&[Knows::Acknowledged]), count(&[Knows::Failed, Knows::Unknown]));
    let (font, now) = (SANS.sized(11.0), t!("uptime-now"));
    page.back.silent_text(font, Tone::Muted, axis.take_right(font.width(&now) + 2.0), &now);
    let totals = t!("uptime-totals", good = Arg::Count(good), bad = Arg::Count(bad));
    page.front.text(font.left(), Tone::Muted, axis, &totals);
    let cards = gaps.iter().rev().map(|gap| gap_card(gap, writes.bottom())).collect();
    cards::row(page, band, cards, (80.0, 176.0));
    if let Some(gap) = gaps.last().filter(|gap| !gap.is_over) {
        let level = page.stage.diagnosis.level.max(Level::Warning);
        if gap.cause != Outage::NoQuorum && page.stage.violation.is_none() {
            page.tell(level, t!("uptime-caption-gap"));
        }
    }
}

/// Shares the width of an area among the periods.
fn stretches(periods: &[Period], now_micros: u64, area: Rect) -> Vec<Stretch<'_>> {
    let ends = periods.iter().skip(1).map(|next| next.from_micros).chain([now_micros]);
    let (mut stretches, mut total) = (Vec::new(), 0.0);
    for (period, end) in periods.iter().zip(ends) {
        let micros = end.saturating_sub(period.from_micros);
        let seconds = micros as f64 / 1e6;
        let shortened = (seconds * TO_SCALE_SECONDS).sqrt().min(2.5 * TO_SCALE_SECONDS);
        // Even a handover of a few milliseconds must be visible.
        let length = seconds.min(shortened).max(if period.outage.is_some() { 0.12 } else { 0.02 });
        stretches.push(Stretch { period, micros, left: total, right: total + length });
        total += length;
    }
    let scale = area.width / f64::max(total, AXIS_SECONDS_MIN);
    let start = area.right() - total * scale;
    for stretch in &mut stretches {
        (stretch.left, stretch.right) =
            (start + stretch.left * scale, start + stretch.right * scale);
    }
    stretches
}

fn gaps(stretches: &[Stretch<'_>]) -> Vec<Gap> {
    let mut gaps: Vec<Gap> = Vec::new();
    for &Stretch { period, micros, left, right } in stretches {
        match (period.outage, gaps.last_mut().filter(|gap| !gap.is_over)) {
            (Some(cause), Some(gap)) => {
                (gap.micros, gap.right) = (gap.micros + micros, right);
                if cause == Outage::NoQuorum {
                    gap.cause = cause;
                }
            }
            (Some(cause), None) => gaps.push(Gap { cause, micros, left, right, is_over: false }),
            (None, Some(gap)) => gap.is_over = true,
            (None, None) => {}
        }
    }
    gaps
}

fn gap_card(gap: &Gap, y: f64) -> Card {
    let head = match gap.cause {
        Outage::Crash => t!("uptime-crash"),
        Outage::Handover => t!("uptime-handover"),
        Outage::Partition => t!("uptime-partition"),
        Outage::NoQuorum => t!("uptime-no-quorum"),
        Outage::Election => t!("uptime-election"),
    };
    let tone = if gap.cause == Outage::Handover { Tone::Warning } else { Tone::Bad };
    let anchor = Some(Point { x: f64::midpoint(gap.left, gap.right), y });
    Card { anchor, tone, head, body: t!("uptime-gap", time = sim::span(gap.micros)), note: None }
}

/// One box for each time in which a member stayed the same.
fn lane(sheet: &mut Sheet, area: Rect, member: Member, stretches: &[Stretch<'_>]) {
    let presence = |stretch: &Stretch<'_>| {
        stretch.period.members.iter().find(|(other, _)| *other == member).map(|(_, it)| *it)
    };
    for run in stretches.chunk_by(|one, next| presence(one) == presence(next)) {
        let (Some(first), Some(last)) = (run.first(), run.last()) else { continue };
        let Some(presence) = presence(first) else { continue };
        let (paint, tone, state) = match presence {
            Presence::Leading => (Paint::Solid, Tone::Accent, t!("role-leader")),
            Presence::Up => (Paint::Tint, Tone::Accent, t!("uptime-up")),
            Presence::CatchingUp => (Paint::Solid, Tone::Warning, t!("uptime-catching-up")),
            Presence::CutOff => (Paint::Dashed, Tone::Warning, t!("picture-cut-off")),
            Presence::Paused => (Paint::Dashed, Tone::Warning, t!("condition-paused")),
            Presence::Down => (Paint::Dashed, Tone::Bad, t!("condition-down")),
        };
        let area = Rect { x: first.left, width: (last.right - first.left - 1.0).max(1.5), ..area };
        sheet.rect(paint, tone, area);
        let time = sim::span(run.iter().map(|stretch| stretch.micros).sum());
        let long = t!("uptime-lane", state, time);
        sheet.say(&long);
        let font = BOLD.sized(if area.height >= 30.0 { 12.0 } else { 10.0 });
        let ink = if paint == Paint::Solid { Tone::Inverse } else { tone };
        let is_away = paint == Paint::Dashed;
        let texts = [long, state].into_iter().skip(usize::from(!is_away));
        if let Some(text) = texts.into_iter().find(|text| font.width(text) + 2.0 < area.width) {
            sheet.silent_text(font, ink, area, &text);
        }
    }
}

/// A green stroke for each write that succeeded, and a red cross for each that didn't.
fn write_marks(sheet: &mut Sheet, area: Rect, past: &Availability, stretches: &[Stretch<'_>]) {
    let y = area.centre().y;
    let reach = (area.height * 0.28).min(9.0);
    let (arm, length) = (words::px(reach * 0.6), words::px(reach * 1.2));
    let stroke = format!("m0-{}v{}", words::px(reach), words::px(reach * 2.0));
    let cross = format!("m-{arm}-{arm}l{length} {length}m0-{length}l-{length} {length}");
    for (tone, outcomes, shape) in [
        (Tone::Good, &[Knows::Acknowledged][..], &stroke),
        (Tone::Warning, &[Knows::Waiting], &stroke),
        (Tone::Bad, &[Knows::Failed, Knows::Unknown], &cross),
    ] {
        let (mut path, mut last_x) = (String::new(), f64::MAX);
        for (at, _) in past.writes.iter().filter(|(_, knows)| outcomes.contains(knows)) {
            let Some(stretch) = stretches.iter().rfind(|it| it.period.from_micros <= *at) else {
                break;
            };
            let share = (at - stretch.period.from_micros) as f64 / stretch.micros.max(1) as f64;
            let x = stretch.left + (stretch.right - stretch.left) * share.min(1.0);
            if last_x - x >= WRITE_DISTANCE {
                path += &format!("M{}{shape}", Point { x, y });
                last_x = x;
            }
        }
        sheet.path(Paint::Line, tone, path);
    }
}
