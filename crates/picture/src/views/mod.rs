//! The views. Each one places the nodes, and draws its subject around them.
//!
//! A view is a function of the session's data and of the size of its box. Its unit is a CSS pixel
//! on a laptop; larger boxes get the same picture, zoomed.

mod availability;
mod cards;
mod clients;
mod cluster;
mod copies;
mod disks;
mod footer;
mod history;
mod seats;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use catalogue::t;
use lab_core::explain::subjects::{Subject, View};
use lab_core::explain::view::{Condition, Level, NodeView, StageView};

use crate::geometry::{Rect, Size};
use crate::layout::{Detail, Layout};
use crate::sheet::{Shape, Sheet};

/// The largest box that isn't zoomed.
const LAPTOP: Size = Size { width: 900.0, height: 350.0 };

/// One sentence or two about what is happening.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// Severity.
    pub level: Level,
    /// The sentences.
    pub text: String,
}

/// A view of one moment, ready to be shown.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// The nodes, in CSS pixels.
    pub layout: Layout,
    /// What is happening.
    pub caption: Caption,
    /// The picture in words, for screen readers. Nodes and links describe themselves.
    pub description: String,
    /// Shapes below the links.
    pub(crate) back: Rc<Vec<Shape>>,
    /// Shapes above links and messages.
    pub(crate) front: Rc<Vec<Shape>>,
    pub(crate) zoom: f64,
}

/// A drawing that is being made.
struct Page<'a> {
    stage: &'a StageView,
    /// The part of the box that is still free.
    area: Rect,
    layout: Layout,
    back: Sheet,
    front: Sheet,
    /// What the view has to say. A more serious diagnosis of the cluster replaces it.
    caption: Option<Caption>,
}

impl<'a> Page<'a> {
    fn new(stage: &'a StageView, size: Size) -> Page<'a> {
        Page {
            stage,
            area: Rect::new(0.0, 0.0, size.width, size.height).inset(8.0, 4.0),
            layout: Layout::new(size, 22.0, Detail::Nodes),
            back: Sheet::default(),
            front: Sheet::default(),
            caption: None,
        }
    }

    /// Whether the box is as narrow as a phone.
    fn is_narrow(&self) -> bool {
        !self.layout.is_roomy()
    }

    /// Chooses by the height of the box: above a phone's keyboard, on a phone, or on a laptop.
    fn by_height(&self, lowest: f64, low: f64, usual: f64) -> f64 {
        match self.layout.size().height {
            height if height < 170.0 => lowest,
            height if height < 255.0 => low,
            _ => usual,
        }
    }

    /// The machines that weren't removed from the cluster.
    fn machines(&self) -> Vec<&'a NodeView> {
        self.stage.nodes.iter().filter(|node| node.condition != Condition::Removed).collect()
    }

    /// Sets the caption, unless there is one already.
    fn tell(&mut self, level: Level, text: String) {
        self.caption.get_or_insert(Caption { level, text });
    }
}

/// Draws a subject in a box of `size` CSS pixels.
pub fn draw(stage: &StageView, subject: &Subject, size: Size) -> Drawing {
    let size = Size { width: size.width.max(240.0), height: size.height.max(120.0) };
    let zoom = (size.width / LAPTOP.width).min(size.height / LAPTOP.height).max(1.0);
    // Shapes are scaled by a number with two decimals.
    let zoom = (zoom * 20.0).floor() / 20.0;
    let mut page = Page::new(stage, Size { width: size.width / zoom, height: size.height / zoom });
    match subject {
        Subject::Cluster => cluster::draw(&mut page),
        Subject::Copies(copies) => copies::draw(&mut page, copies),
        Subject::History(history) => history::draw(&mut page, history),
        Subject::Seats(seats) => seats::draw(&mut page, seats),
        Subject::Disks(disks) => disks::draw(&mut page, disks),
        Subject::Availability(past) => availability::draw(&mut page, past),
        Subject::Clients(clients) => clients::draw(&mut page, clients),
    }
    let Page { layout, back, front, caption, .. } = page;
    let level = stage.diagnosis.level;
    // The diagnosis speaks of terms, which the view of the copies leaves out.
    let may_replace = !matches!(subject, Subject::Copies(_)) || stage.violation.is_some();
    let caption = caption.filter(|caption| !may_replace || caption.level >= level);
    Drawing {
        layout: layout.zoomed(zoom),
        caption: caption.unwrap_or_else(|| Caption { level, text: stage.diagnosis.to_string() }),
        description: [back.spoken, front.spoken].concat().join("; "),
        back: Rc::new(back.shapes),
        front: Rc::new(front.shapes),
        zoom,
    }
}

/// The name of a view.
pub fn view_name(view: View) -> String {
    match view {
        View::Cluster => t!("view-cluster"),
        View::Copies => t!("view-copies"),
        View::History => t!("view-history"),
        View::Seats => t!("view-seats"),
        View::Disks => t!("view-disks"),
        View::Availability => t!("view-availability"),
        View::Clients => t!("view-clients"),
    }
}
