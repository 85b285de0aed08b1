//! A chart: a canvas drawn by plotters, with the same data in a table below it.
//!
//! Plotters ignores the screen's pixel density, so the canvas is sized in device pixels and all
//! lengths are scaled. This module draws the axis labels itself: plotters would measure them with
//! an inline style, which the page's content security policy forbids.

mod axis;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use catalogue::t;
use plotters::coord::types::RangedCoordf64;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters_canvas::CanvasBackend;
use wasm_bindgen::JsCast;
use web_sys::HtmlCanvasElement;

pub(crate) use axis::{Tick, count_ticks, time_ticks};

use crate::dom::{El, el, table, window};

/// The area between the axes, in data coordinates.
type PlotArea<'a> = ChartContext<'a, CanvasBackend, Cartesian2d<RangedCoordf64, RangedCoordf64>>;

/// A theme colour, named by its CSS custom property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ink(pub(crate) &'static str);

pub(crate) const ACCENT: Ink = Ink("--accent");
pub(crate) const QUIET: Ink = Ink("--line-strong");
pub(crate) const GOOD: Ink = Ink("--good");
pub(crate) const BAD: Ink = Ink("--bad");
pub(crate) const WARN: Ink = Ink("--warn");
/// Colours of terms. They repeat after six terms.
pub(crate) const TERMS: [Ink; 6] = [
    Ink("--term-0"),
    Ink("--term-1"),
    Ink("--term-2"),
    Ink("--term-3"),
    Ink("--term-4"),
    Ink("--term-5"),
];

/// A shape or label, in data coordinates.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Mark {
    /// A filled bar between two opposite corners.
    Bar { from: (f64, f64), to: (f64, f64), ink: Ink },
    /// An outlined bar, so that colour is not the only difference between bars.
    Framed { from: (f64, f64), to: (f64, f64), ink: Ink },
    /// A striped bar.
    Striped { from: (f64, f64), to: (f64, f64), ink: Ink },
    /// A filled circle.
    Disc((f64, f64), Ink),
    /// A ring.
    Ring((f64, f64), Ink),
    /// A cross.
    Cross((f64, f64), Ink),
    /// A label inside a term's bar. The first one that fits is drawn.
    OnTerm { from: (f64, f64), to: (f64, f64), labels: [String; 2] },
    /// A label above a point.
    Above((f64, f64), String),
}

/// The axes and marks of a chart.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Drawing {
    /// Start and end of the x-axis.
    pub(crate) x_range: (f64, f64),
    pub(crate) y_range: (f64, f64),
    pub(crate) x_ticks: Vec<Tick>,
    pub(crate) y_ticks: Vec<Tick>,
    pub(crate) marks: Vec<Mark>,
    /// Placeholder text, shown while there are no marks.
    pub(crate) empty: String,
}

impl Drawing {
    /// An empty chart with grid lines and a placeholder text.
    pub(crate) fn empty(placeholder: String) -> Drawing {
        Drawing {
            x_range: (0.0, 1.0),
            y_range: (0.0, 4.0),
            y_ticks: [1.0, 3.0, 4.0].map(|at| Tick::new(at, "")).into(),
            empty: placeholder,
            ..Drawing::default()
        }
    }
}

/// The chart's data as a table.
#[derive(Default)]
struct Numbers {
    columns: Vec<String>,
    rows: Vec<Vec<String>>,
    /// Whether the table in the page is up to date. It is only built while it is open.
    is_shown: Cell<bool>,
}

/// A chart in the page.
#[derive(Clone)]
pub(crate) struct Chart {
    /// The outer element, with the canvas, the legend and the table.
    pub(crate) root: El,
    canvas: El,
    /// Holds the placeholder text.
    empty: El,
    legend: El,
    details: El,
    table: El,
    drawing: Rc<RefCell<Drawing>>,
    numbers: Rc<RefCell<Numbers>>,
}

impl Chart {
    /// Creates an empty chart with these axis titles.
    pub(crate) fn new(y_title: &str, x_title: &str) -> Chart {
        let canvas = el("canvas|class=chart-canvas|role=img");
        // Screen readers get the same text from the canvas's label.
        let empty = el("p|class=chart-empty|aria-hidden=true");
        let legend = el("p|class=chart-key");
        let table = el("div|class=table|tabindex=0|role=group");
        let details = el("details|class=chart-numbers")
            .child(&el("summary").text(&t!("chart-numbers")))
            .child(&table);
        let root = el("div|class=chart").children([
            &el("p|class=chart-up").text(y_title),
            &el("div|class=chart-picture").child(&canvas).child(&empty),
            &el("p|class=chart-across").text(x_title),
            &legend,
            &details,
        ]);
        let (drawing, numbers) = Default::default();
        let chart = Chart { root, canvas, empty, legend, details, table, drawing, numbers };
        chart.watch();
        chart
    }

    /// Redraws the chart when its size, the pixel density or the theme changes. Fills the table
    /// when it is opened.
    fn watch(&self) -> Option<()> {
        let redraw = || {
            let this = self.clone();
            move || {
                let _ = this.draw();
            }
        };
        let mounted = self.canvas.mounted(redraw())?;
        let dark = window()?.match_media("(prefers-color-scheme: dark)").ok()??;
        mounted.listen(&dark, "change", redraw());
        mounted.listen(&crate::boot::theme(), "change", redraw());
        mounted.listen(&window()?.into(), "resize", redraw());
        let this = self.clone();
        mounted.listen(self.details.raw()?, "toggle", move || this.fill_table());
        Some(())
    }

    /// Adds the legend. Each entry has a symbol's name in the style sheet, and a label.
    pub(crate) fn set_legend(&self, entries: &[(&str, String)]) {
        for (symbol, label) in entries {
            self.legend.push(&el("span|class=chart-sign").set("data-sign", symbol).text(label));
        }
    }

    /// Shows a drawing and its table. `summary` describes it for screen readers.
    pub(crate) fn show<const COLUMNS: usize>(
        &self,
        drawing: Drawing,
        summary: &str,
        columns: [String; COLUMNS],
        rows: &[[String; COLUMNS]],
    ) {
        let is_empty = drawing.marks.is_empty();
        self.canvas.set_attribute("aria-label", if is_empty { &drawing.empty } else { summary });
        self.empty.set_text(if is_empty { &drawing.empty } else { "" });
        *self.drawing.borrow_mut() = drawing;
        self.draw();
        let (columns, rows) = (columns.into(), rows.iter().map(|row| row.to_vec()).collect());
        let numbers = Numbers { columns, rows, is_shown: Cell::new(false) };
        let before = self.numbers.replace(numbers);
        let now = self.numbers.borrow();
        // An unchanged table is not rebuilt, so that the reader keeps their place.
        now.is_shown.set(before.is_shown.get() && now.rows == before.rows);
        drop(now);
        self.fill_table();
    }

    /// Fills the table if it is open and out of date.
    fn fill_table(&self) {
        let numbers = self.numbers.borrow();
        let is_open = self.details.raw().is_some_and(|details| details.has_attribute("open"));
        if !is_open || numbers.is_shown.replace(true) {
            return;
        }
        let Numbers { columns, rows, .. } = &*numbers;
        self.table.set_attribute(
            "aria-label",
            &t!("chart-numbers-label", columns = catalogue::list(columns)),
        );
        self.table.set_children([match rows.is_empty() {
            true => el("p").text(&self.drawing.borrow().empty),
            false => table(columns, rows),
        }]);
    }

    /// Draws the chart. Does nothing if the canvas is hidden or unavailable.
    fn draw(&self) -> Option<()> {
        let canvas: &HtmlCanvasElement = self.canvas.raw()?.dyn_ref()?;
        let ratio = window()?.device_pixel_ratio();
        let (width, height) = (canvas.client_width(), canvas.client_height());
        if width == 0 || height == 0 {
            return None;
        }
        // Setting the size also clears the canvas.
        canvas.set_width((f64::from(width) * ratio).round() as u32);
        canvas.set_height((f64::from(height) * ratio).round() as u32);
        let backend = CanvasBackend::with_canvas_object(canvas.clone())?;
        let painter = Painter::new(canvas, ratio)?;
        painter.draw(&backend.into_drawing_area(), &self.drawing.borrow())
    }
}

/// Draws with the page's colours, font and pixel density.
struct Painter {
    style: web_sys::CssStyleDeclaration,
    font_family: String,
    ratio: f64,
}

type Area = DrawingArea<CanvasBackend, plotters::coord::Shift>;

impl Painter {
    fn new(canvas: &HtmlCanvasElement, ratio: f64) -> Option<Painter> {
        let style = window()?.get_computed_style(canvas).ok()??;
        let font_family = style.get_property_value("font-family").ok()?;
        Some(Painter { style, font_family, ratio })
    }

    /// Converts CSS pixels to device pixels.
    fn scaled(&self, pixels: f64) -> i32 {
        (pixels * self.ratio).round() as i32
    }

    fn colour(&self, Ink(name): Ink) -> RGBColor {
        let text = self.style.get_property_value(name).unwrap_or_default();
        parse_colour(&text).unwrap_or(RGBColor(128, 128, 128))
    }

    fn text_style(&self, ink: Ink, h_pos: HPos, v_pos: VPos) -> TextStyle<'_> {
        let font = FontDesc::from((self.font_family.as_str(), 11.5 * self.ratio));
        let color = self.colour(ink).to_backend_color();
        TextStyle { font, color, pos: Pos::new(h_pos, v_pos) }
    }

    fn draw(&self, area: &Area, drawing: &Drawing) -> Option<()> {
        let (left, bottom) = (self.scaled(left_margin(&drawing.y_ticks)), self.scaled(20.0));
        let (x_range, y_range) = (drawing.x_range, drawing.y_range);
        let mut plot: PlotArea<'_> = ChartBuilder::on(area)
            .margin_left(left)
            .margin_bottom(bottom)
            .margin_top(self.scaled(16.0))
            .margin_right(self.scaled(right_margin(&drawing.x_ticks)))
            .build_cartesian_2d(x_range.0..x_range.1, y_range.0..y_range.1)
            .ok()?;
        self.axes(area, &plot, drawing)?;
        for mark in &drawing.marks {
            self.mark(area, &mut plot, mark)?;
        }
        Some(())
    }

    /// Draws the grid lines, the baseline and the labels of both axes.
    fn axes(&self, area: &Area, plot: &PlotArea<'_>, drawing: &Drawing) -> Option<()> {
        let (x_range, y_range) = (drawing.x_range, drawing.y_range);
        let line = self.colour(Ink("--line")).stroke_width(self.scaled(1.0) as u32);
        for Tick { at, label, has_line } in &drawing.y_ticks {
            let from = plot.backend_coord(&(x_range.0, *at));
            let to = plot.backend_coord(&(x_range.1, *at));
            if *has_line {
                area.draw(&PathElement::new(vec![from, to], line)).ok()?;
            }
            let style = self.text_style(Ink("--ink-2"), HPos::Right, VPos::Center);
            let beside = (from.0 - self.scaled(8.0), from.1);
            area.draw(&Text::new(label.as_str(), beside, style)).ok()?;
        }
        let edge = self.colour(Ink("--edge")).stroke_width(self.scaled(1.0) as u32);
        let base = [x_range.0, x_range.1].map(|at| plot.backend_coord(&(at, y_range.0)));
        area.draw(&PathElement::new(base.to_vec(), edge)).ok()?;
        for Tick { at, label, .. } in &drawing.x_ticks {
            let (x, y) = plot.backend_coord(&(*at, y_range.0));
            let style = self.text_style(Ink("--ink-2"), HPos::Center, VPos::Top);
            area.draw(&Text::new(label.as_str(), (x, y + self.scaled(6.0)), style)).ok()?;
        }
        Some(())
    }

    fn mark(&self, area: &Area, plot: &mut PlotArea<'_>, mark: &Mark) -> Option<()> {
        let (width, size) = (self.scaled(2.0) as u32, self.scaled(4.0));
        match mark {
            Mark::Bar { from, to, ink } => {
                let bar = Rectangle::new([*from, *to], self.colour(*ink).filled());
                plot.draw_series([bar]).ok()?;
            }
            Mark::Framed { from, to, ink } => {
                let frame = self.colour(*ink).stroke_width(width);
                plot.draw_series([Rectangle::new([*from, *to], frame)]).ok()?;
            }
            Mark::Striped { from, to, ink } => self.striped(area, plot, (*from, *to), *ink)?,
            Mark::Disc(at, ink) => {
                plot.draw_series([Circle::new(*at, size, self.colour(*ink).filled())]).ok()?;
            }
            Mark::Ring(at, ink) => {
                let style = self.colour(*ink).stroke_width(width);
                plot.draw_series([Circle::new(*at, size, style)]).ok()?;
            }
            Mark::Cross(at, ink) => {
                let style = self.colour(*ink).stroke_width(width);
                plot.draw_series([plotters::element::Cross::new(*at, size, style)]).ok()?;
            }
            Mark::OnTerm { from, to, labels } => self.on_term(area, plot, (*from, *to), labels)?,
            Mark::Above(at, label) => {
                let (x, y) = plot.backend_coord(at);
                let style = self.text_style(Ink("--ink"), HPos::Center, VPos::Bottom);
                area.draw(&Text::new(label.as_str(), (x, y - self.scaled(3.0)), style)).ok()?;
            }
        }
        Some(())
    }

    /// Draws the first label that fits into the bar, if any does.
    fn on_term(
        &self,
        area: &Area,
        plot: &PlotArea<'_>,
        (from, to): ((f64, f64), (f64, f64)),
        labels: &[String],
    ) -> Option<()> {
        let (left, bottom) = plot.backend_coord(&from);
        let (right, top) = plot.backend_coord(&to);
        let fits = |label: &&String| right - left > self.scaled(12.0 + width(label));
        let Some(label) = labels.iter().find(fits) else { return Some(()) };
        if bottom - top < self.scaled(10.0) {
            return Some(());
        }
        let style = self.text_style(Ink("--on-term"), HPos::Left, VPos::Center);
        let at = (left + self.scaled(6.0), (bottom + top) / 2);
        area.draw(&Text::new(label.as_str(), at, style)).ok()
    }

    /// Draws an outlined bar with diagonal stripes.
    fn striped(
        &self,
        area: &Area,
        plot: &PlotArea<'_>,
        (from, to): ((f64, f64), (f64, f64)),
        ink: Ink,
    ) -> Option<()> {
        let style = self.colour(ink).stroke_width(self.scaled(1.5) as u32);
        let (left, bottom) = plot.backend_coord(&from);
        let (right, top) = plot.backend_coord(&to);
        area.draw(&Rectangle::new([(left, top), (right, bottom)], style)).ok()?;
        let mut sum = left + top;
        while sum < right + bottom {
            // The stripe is the line x + y = sum. These are the x values where it meets the
            // outline.
            let x = [left.max(sum - bottom), right.min(sum - top)];
            area.draw(&PathElement::new(x.map(|x| (x, sum - x)).to_vec(), style)).ok()?;
            sum += self.scaled(5.0).max(1);
        }
        Some(())
    }
}

/// Left margin in pixels, wide enough for the longest label of the y-axis.
fn left_margin(ticks: &[Tick]) -> f64 {
    14.0 + ticks.iter().map(|tick| width(&tick.label)).fold(0.0, f64::max)
}

/// Right margin in pixels, wide enough for half of the last label of the x-axis.
fn right_margin(ticks: &[Tick]) -> f64 {
    ticks.last().map_or(0.0, |tick| width(&tick.label) / 2.0).max(14.0)
}

/// Estimated width of a label, in pixels.
fn width(label: &str) -> f64 {
    6.6 * label.chars().count() as f64
}

/// Parses a CSS colour such as `#fff` or `#2f5bd0`.
fn parse_colour(text: &str) -> Option<RGBColor> {
    let digits = text.trim().strip_prefix('#')?;
    let part = |at: usize| match digits.len() {
        3 => u8::from_str_radix(digits.get(at..=at)?, 16).ok().map(|digit| digit * 17),
        _ => u8::from_str_radix(digits.get(2 * at..2 * at + 2)?, 16).ok(),
    };
    Some(RGBColor(part(0)?, part(1)?, part(2)?))
}
