//! Messages and election timers, drawn on a canvas at every frame.
//!
//! This is the only drawing that bypasses Yew, for speed. Every position is a function of virtual
//! time, so a paused or rewound run looks exactly as it did.

use std::cell::Cell;
use std::f64::consts::{PI, TAU};

use lab_core::explain::facts::Content;
use lab_core::explain::view::{FlightKind, FlightView, Role, StageView};
use picture::flight::{Place, message_unit, place};
use picture::geometry::{Point, share};
use picture::layout::{Detail, Layout};
use picture::words::px;
use web_sys::CanvasRenderingContext2d;
use yew::NodeRef;

use crate::platform::paint;

/// Virtual microseconds for which a cross marks a lost message.
const CROSS_MICROS: f64 = 150_000.0;

/// Virtual microseconds for which a node's ring pulses when it starts an election. A message takes
/// about as long.
const PULSE_MICROS: f64 = 12_000.0;

/// Length of the tail behind a message, in units of [`Pen::unit`].
const TAIL: f64 = 6.0;

/// Position of a lost message's cross on a cut link, as a fraction of the link's length.
const LOST_AT: f64 = 0.06;

/// The colours of the theme.
#[derive(Clone, Debug, Default)]
struct Palette {
    terms: Vec<String>,
    none: String,
    paper: String,
    on_term: String,
    line: String,
    bad: String,
    accent: String,
}

impl Palette {
    fn read() -> Palette {
        Palette {
            terms: (0..6).map(|hue| paint::property(&format!("--term-{hue}"))).collect(),
            none: paint::property("--term-none"),
            paper: paint::property("--paper"),
            on_term: paint::property("--on-term"),
            line: paint::property("--line-strong"),
            bad: paint::property("--bad"),
            accent: paint::property("--accent"),
        }
    }

    fn term(&self, term: u64) -> &str {
        let hue = usize::try_from(term % 6).unwrap_or(0);
        match term {
            0 => &self.none,
            _ => self.terms.get(hue).unwrap_or(&self.none),
        }
    }
}

/// A cross for a lost message.
struct Cross {
    at: Point,
    since: f64,
}

/// Draws the canvas.
#[derive(Default)]
pub(crate) struct Painter {
    palette: Option<Palette>,
    /// Messages of the previous frame. A message that disappears before it arrives was lost.
    before: Vec<FlightView>,
    crosses: Vec<Cross>,
    /// The last event drawn.
    seq: u64,
}

impl Painter {
    /// Reads the colours again at the next frame.
    pub(crate) fn change_theme(&mut self) {
        self.palette = None;
    }

    /// Forgets lost messages, after a jump in time or a change of size.
    pub(crate) fn forget(&mut self) {
        self.before.clear();
        self.crosses.clear();
    }

    /// Draws one frame at `now` (virtual microseconds), with a ring around the `selected` message.
    pub(crate) fn draw(
        &mut self,
        canvas: &NodeRef,
        layout: &Layout,
        view: &StageView,
        now: f64,
        selected: Option<u64>,
    ) {
        if view.seq < self.seq {
            // Time went back, or a new cluster started.
            self.forget();
        }
        self.seq = view.seq;
        self.mark_lost(layout, &view.flights, now);
        let Some(context) = paint::begin(canvas, layout.size()) else { return };
        let palette = self.palette.get_or_insert_with(Palette::read);
        let pen = Pen::new(&context, palette, layout);
        for node in &view.nodes {
            if let Some((timer, at)) = node.timer.zip(layout.find(node.id)) {
                let left = 1.0 - share(timer.start_micros, timer.end_micros, now);
                pen.timer(at, layout.radius, left, pen.colour(node.term));
                // Starting an election resets the timer, so its start is the election's start.
                let asks = matches!(node.role, Role::PreCandidate | Role::Candidate);
                let age = (now - timer.start_micros as f64) / PULSE_MICROS;
                if asks && (0.0..1.0).contains(&age) {
                    pen.pulse(at, layout.radius, age, pen.colour(node.term));
                }
            }
        }
        // All tails are drawn below all messages.
        pen.tails(&view.flights, now);
        for flight in &view.flights {
            if let Place::Flying(point) = place(layout, flight, now) {
                pen.flight(flight, point);
                if selected == Some(flight.id) {
                    pen.mark(point);
                }
            }
        }
        // In the other views, a cross would seem to lie on the link between two neighbours.
        if layout.detail < Detail::Terms {
            return;
        }
        for cross in &self.crosses {
            pen.cross(cross.at);
        }
        for lost in &view.lost {
            let age = now - lost.at_micros as f64;
            if (0.0..CROSS_MICROS).contains(&age) && layout.has_link(lost.from, lost.to) {
                pen.cross(layout.arc(lost.from, lost.to).at(LOST_AT));
            }
        }
    }

    /// Adds a cross for each message of the previous frame that is missing but has not arrived.
    fn mark_lost(&mut self, layout: &Layout, flights: &[FlightView], now: f64) {
        let flies = |id: u64| flights.iter().any(|flight| flight.id == id);
        for gone in self.before.iter().filter(|gone| !flies(gone.id)) {
            match place(layout, gone, now) {
                Place::Died(at) => {
                    let since = gone.dies_micros.map_or(now, |micros| micros as f64);
                    self.crosses.push(Cross { at, since });
                }
                Place::Flying(at) => self.crosses.push(Cross { at, since: now }),
                Place::Away => {}
            }
        }
        self.crosses.retain(|cross| now >= cross.since && now < cross.since + CROSS_MICROS);
        if !self.before.iter().map(|flight| flight.id).eq(flights.iter().map(|flight| flight.id)) {
            self.before = flights.to_vec();
        }
    }
}

struct Pen<'a> {
    context: &'a CanvasRenderingContext2d,
    palette: &'a Palette,
    layout: &'a Layout,
    /// Half the width of a small message.
    unit: f64,
    /// The context's colours. Passing a string to it is slow, so the pen passes only changes.
    stroke: Cell<&'a str>,
    fill: Cell<&'a str>,
    has_font: Cell<bool>,
}

impl<'a> Pen<'a> {
    fn new(
        context: &'a CanvasRenderingContext2d,
        palette: &'a Palette,
        layout: &'a Layout,
    ) -> Self {
        context.set_line_cap("round");
        let (stroke, fill, has_font) = Default::default();
        Pen { context, palette, layout, unit: message_unit(layout), stroke, fill, has_font }
    }

    fn stroke_with(&self, colour: &'a str) {
        if self.stroke.replace(colour) != colour {
            self.context.set_stroke_style_str(colour);
        }
    }

    fn fill_with(&self, colour: &'a str) {
        if self.fill.replace(colour) != colour {
            self.context.set_fill_style_str(colour);
        }
    }

    /// The colour of a term. A picture without terms has one colour for all.
    fn colour(&self, term: u64) -> &'a str {
        if self.layout.detail == Detail::Terms {
            self.palette.term(term)
        } else {
            &self.palette.accent
        }
    }

    fn timer(&self, at: Point, radius: f64, left: f64, colour: &'a str) {
        self.context.set_line_width(self.layout.ring_width());
        self.context.set_global_alpha(0.55);
        self.ring(at, radius, 1.0, &self.palette.line);
        self.context.set_global_alpha(1.0);
        if left > 0.0 {
            self.ring(at, radius, left, colour);
        }
    }

    /// A ring that grows and fades.
    fn pulse(&self, at: Point, radius: f64, age: f64, colour: &'a str) {
        self.context.set_global_alpha(1.0 - age);
        self.ring(at, radius * (1.0 + 0.45 * age), 1.0, colour);
        self.context.set_global_alpha(1.0);
    }

    fn ring(&self, at: Point, radius: f64, left: f64, colour: &'a str) {
        self.context.begin_path();
        self.stroke_with(colour);
        // `arc` fails only for a negative radius, and radii are clamped.
        let _ = self.context.arc(at.x, at.y, radius, -PI / 2.0, -PI / 2.0 + TAU * left);
        self.context.stroke();
    }

    fn mark(&self, at: Point) {
        self.context.begin_path();
        self.stroke_with(&self.palette.accent);
        self.context.set_line_width(2.0);
        let _ = self.context.arc(at.x, at.y, self.unit * 2.4, 0.0, TAU);
        self.context.stroke();
    }

    /// Fading tails behind the messages. Pieces of one shade share a path, which is much quicker.
    fn tails(&self, flights: &[FlightView], now: f64) {
        let is_flying = |it: &&FlightView| matches!(place(self.layout, it, now), Place::Flying(_));
        let tail = |flight: &FlightView| {
            let way = self.layout.arc(flight.from, flight.to);
            let step = self.unit * TAIL / way.start.distance(way.end).max(1.0) / 3.0;
            let head = share(flight.sent_micros, flight.arrives_micros, now);
            let point = |piece: f64| way.at((head - step * piece).max(0.0));
            (self.colour(flight.term), [0.0, 1.0, 2.0, 3.0].map(point))
        };
        let tails: Vec<(&str, [Point; 4])> = flights.iter().filter(is_flying).map(tail).collect();
        self.context.set_line_width(self.unit * 0.4);
        for alike in tails.chunk_by(|one, next| one.0 == next.0) {
            for (piece, alpha) in [0.6, 0.35, 0.15].into_iter().enumerate() {
                self.context.set_global_alpha(alpha);
                self.context.begin_path();
                for (colour, points) in alike {
                    let Some([from, to, ..]) = points.get(piece..) else { continue };
                    self.stroke_with(colour);
                    self.context.move_to(from.x, from.y);
                    self.context.line_to(to.x, to.y);
                }
                self.context.stroke();
            }
        }
        self.context.set_global_alpha(1.0);
    }

    fn flight(&self, flight: &FlightView, at: Point) {
        let colour = self.colour(flight.term);
        self.stroke_with(colour);
        self.context.set_line_width(2.0);
        match flight.kind {
            FlightKind::Heartbeat => self.disc(at, self.unit * 0.85, true),
            FlightKind::Append => {
                let caption = flight.caption();
                self.block(at, self.unit * if caption.is_empty() { 1.3 } else { 2.4 }, &caption);
            }
            FlightKind::Reply => self.disc(at, self.unit * 0.8, false),
            FlightKind::VoteRequest if matches!(flight.content, Content::PreVote { .. }) => {
                self.diamond(at, 1.0, false)
            }
            FlightKind::VoteRequest => self.diamond(at, 1.4, false),
            FlightKind::Vote => self.diamond(at, 1.3, true),
            FlightKind::VoteRefused => {
                self.diamond(at, 1.3, false);
                self.line(at, self.unit * 0.9, -1.0);
            }
            FlightKind::Snapshot => self.stack(at, &flight.caption()),
            FlightKind::Other => self.triangle(at),
        }
    }

    fn disc(&self, at: Point, radius: f64, full: bool) {
        self.context.begin_path();
        let _ = self.context.arc(at.x, at.y, radius, 0.0, TAU);
        self.finish(full);
    }

    fn diamond(&self, at: Point, scale: f64, full: bool) {
        let reach = self.unit * scale;
        self.context.begin_path();
        self.context.move_to(at.x, at.y - reach);
        self.context.line_to(at.x + reach, at.y);
        self.context.line_to(at.x, at.y + reach);
        self.context.line_to(at.x - reach, at.y);
        self.context.close_path();
        self.finish(full);
    }

    fn triangle(&self, at: Point) {
        let reach = self.unit * 1.1;
        self.context.begin_path();
        self.context.move_to(at.x, at.y - reach);
        self.context.line_to(at.x + reach, at.y + reach * 0.8);
        self.context.line_to(at.x - reach, at.y + reach * 0.8);
        self.context.close_path();
        self.finish(false);
    }

    /// Fills the path, or outlines it on the background colour so that links do not shine through.
    fn finish(&self, full: bool) {
        if full {
            self.fill_with(self.stroke.get());
            self.context.fill();
        } else {
            self.fill_with(&self.palette.paper);
            self.context.fill();
            self.context.stroke();
        }
    }

    fn block(&self, at: Point, half_width: f64, label: &str) {
        let half_height = self.unit * 1.35;
        self.context.begin_path();
        let drawn = self.context.round_rect_with_f64(
            at.x - half_width,
            at.y - half_height,
            half_width * 2.0,
            half_height * 2.0,
            self.unit * 0.6,
        );
        if drawn.is_err() {
            self.context.rect(
                at.x - half_width,
                at.y - half_height,
                half_width * 2.0,
                half_height * 2.0,
            );
        }
        self.finish(true);
        self.label(at, label);
    }

    fn stack(&self, at: Point, label: &str) {
        let (reach, shift) = (self.unit * 1.5, self.unit * 0.55);
        self.context.stroke_rect(
            at.x - reach + shift,
            at.y - reach - shift,
            reach * 2.0,
            reach * 2.0,
        );
        self.fill_with(self.stroke.get());
        self.context.fill_rect(at.x - reach, at.y - reach, reach * 2.0, reach * 2.0);
        self.label(at, label);
    }

    fn label(&self, at: Point, label: &str) {
        if label.is_empty() {
            return;
        }
        self.fill_with(&self.palette.on_term);
        if !self.has_font.replace(true) {
            self.context
                .set_font(&format!("600 {}px \"JetBrains Mono\", monospace", px(self.unit * 1.75)));
            self.context.set_text_align("center");
            self.context.set_text_baseline("middle");
        }
        let _ = self.context.fill_text(label, at.x, at.y + self.unit * 0.1);
    }

    fn cross(&self, at: Point) {
        self.stroke_with(&self.palette.bad);
        self.context.set_line_width(2.0);
        self.line(at, self.unit, 1.0);
        self.line(at, self.unit, -1.0);
    }

    fn line(&self, at: Point, reach: f64, slope: f64) {
        self.context.begin_path();
        self.context.move_to(at.x - reach, at.y - reach * slope);
        self.context.line_to(at.x + reach, at.y + reach * slope);
        self.context.stroke();
    }
}
