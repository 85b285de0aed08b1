//! Cards that point at something: a client at its node, a backup at its revision.

use catalogue::t;
use lab_core::explain::facts::Answer;
use lab_core::explain::view::{ClientView, StageView, Verdict};

use super::Page;
use crate::geometry::{Point, Rect};
use crate::sheet::{BOLD, MONO, Paint, SANS, Sheet, Tone};

/// Height of a card with two lines.
pub(super) const HEIGHT: f64 = 35.0;
/// Minimum and usual width of a card in a row. A long head makes it wider.
pub(super) const WIDTHS: (f64, f64) = (150.0, 280.0);
/// Distance between two cards.
const GAP: f64 = 6.0;

/// A card.
pub(super) struct Card {
    /// The point that a line leads to.
    pub(super) anchor: Option<Point>,
    pub(super) tone: Tone,
    /// What it is about, such as a command.
    pub(super) head: String,
    /// The outcome.
    pub(super) body: String,
    /// One more fact. It gets its own line if there is room.
    pub(super) note: Option<String>,
}

impl Card {
    /// Draws the card in front, and its line behind.
    pub(super) fn draw(&self, page: &mut Page<'_>, area: Rect) {
        if let Some(anchor) = self.anchor {
            page.back.line(Paint::Line, self.tone, area.nearest(anchor, 10.0), anchor);
        }
        let sheet = &mut page.front;
        sheet.rect(Paint::Card, self.tone, area);
        let mut inner = area.inset(5.0, 2.5);
        if self.note.is_none() && BOLD.width(&self.body) <= inner.width {
            inner = inner.middle(inner.width, inner.height.min(35.0));
        }
        sheet.text(MONO, Tone::Plain, inner.take_top(14.5), &self.head);
        let (mut body, mut font) = (self.body.clone(), BOLD);
        match &self.note {
            Some(note) if inner.height >= 30.0 => {
                sheet.text(font, self.tone, inner.take_top(inner.height / 2.0), &body);
                return sheet.text(SANS, self.tone, inner, note);
            }
            Some(note) => body = format!("{body} · {note}"),
            None => {}
        }
        if font.width(&body) > inner.width {
            font = font.sized(10.5);
        }
        sheet.text(font, self.tone, inner, &body);
    }

    /// Gives a card without room to screen readers.
    fn say(&self, sheet: &mut Sheet) {
        sheet.say(&self.head);
        sheet.say(&self.body);
    }
}

/// Draws cards side by side in a band, each near its anchor. If not all fit, the first ones win.
pub(super) fn row(page: &mut Page<'_>, band: Rect, mut cards: Vec<Card>, widths: (f64, f64)) {
    let room = ((band.width + GAP) / (widths.0 + GAP)).max(1.0) as usize;
    for card in cards.split_off(room.min(cards.len())) {
        card.say(&mut page.front);
    }
    let wanted = |card: &Card| card.anchor.map_or(band.x, |anchor| anchor.x);
    sim::sort_by_key(&mut cards, |card| wanted(card) as i32);
    let widest = cards.iter().map(|card| MONO.width(&card.head) + 14.0).fold(widths.1, f64::max);
    let step = ((band.width + GAP) / cards.len().max(1) as f64).min(widest + GAP);
    let mut free_from = band.x;
    for (place, card) in cards.iter().enumerate() {
        let last_start = band.right() + GAP - step * (cards.len() - place) as f64;
        let x = (wanted(card) - (step - GAP) / 2.0).max(free_from).min(last_start);
        card.draw(page, Rect { x, width: step - GAP, ..band });
        free_from = x + step;
    }
}

/// The clients of a cluster, the most recent first.
pub(super) fn recent_clients(stage: &StageView) -> Vec<&ClientView> {
    let mut clients: Vec<&ClientView> = stage.clients.iter().chain(&stage.stuck).collect();
    sim::sort_by_key(&mut clients, |client| u64::MAX - client.seq);
    clients
}

/// Whether a client's card has a line to its node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lines {
    Drawn,
    /// A line would cross a text. The card only stands above the node.
    LeftOut,
}

/// Draws the clients in a band.
pub(super) fn client_row(page: &mut Page<'_>, band: Rect, lines: Lines) {
    let anchor =
        |at: Point| if lines == Lines::Drawn { at } else { Point { y: band.centre().y, ..at } };
    let card = |client: &ClientView| {
        let card = client_card(page, client);
        Card { anchor: card.anchor.map(anchor), ..card }
    };
    let cards = recent_clients(page.stage).into_iter().map(card).collect();
    row(page, band, cards, WIDTHS);
}

/// A client's request and what became of it, with a line to the node that it asked.
pub(super) fn client_card(page: &Page<'_>, view: &ClientView) -> Card {
    let (tone, body) = verdict(&view.verdict);
    let copies = view
        .copies
        .filter(|it| it.saved < it.needed)
        .map(|it| t!("client-card-copies", count = it.saved, needed = it.needed));
    Card {
        anchor: view.node.and_then(|node| page.layout.find(node)),
        tone,
        head: t!("client-card", client = view.name, request = view.request),
        body,
        note: if view.paused { Some(t!("condition-paused")) } else { copies },
    }
}

/// The colour and the words for the outcome of a request.
pub(super) fn verdict(verdict: &Verdict) -> (Tone, String) {
    match verdict {
        Verdict::Connecting => (Tone::Warning, t!("verdict-connecting")),
        Verdict::Waiting => (Tone::Warning, t!("verdict-waiting")),
        Verdict::Watching => (Tone::Accent, t!("verdict-watching")),
        Verdict::Queued => (Tone::Warning, t!("verdict-queued")),
        Verdict::Holding => (Tone::Accent, t!("verdict-holding")),
        Verdict::Done => (Tone::Good, Answer::Done.to_string()),
        Verdict::Read(answer) => (Tone::Accent, t!("verdict-read", answer = answer.to_string())),
        Verdict::Refused => (Tone::Warning, t!("verdict-refused")),
        Verdict::Interrupted => (Tone::Muted, t!("verdict-interrupted")),
        Verdict::TimedOut => (Tone::Bad, t!("verdict-timed-out")),
        Verdict::Unreachable => (Tone::Bad, t!("verdict-unreachable")),
        Verdict::HungUp => (Tone::Bad, t!("verdict-hung-up")),
        Verdict::StoreFull => (Tone::Bad, t!("verdict-store-full")),
        Verdict::Compacted => (Tone::Bad, t!("verdict-compacted")),
        Verdict::Error(error) => (Tone::Bad, error.trim_start_matches("etcdserver: ").to_owned()),
    }
}
