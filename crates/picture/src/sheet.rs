//! A sheet of boxes, lines and texts. Views draw on one, and [`Shapes`] turns it into SVG.
//!
//! SVG doesn't wrap text, so the sheet does, from estimated widths of letters.

use std::rc::Rc;

use yew::prelude::*;

use crate::geometry::{Point, Rect};
use crate::words::{self, px};

/// Distance between two lines of text, in font sizes.
const LINE_HEIGHT: f64 = 1.28;

/// The meaning of a colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    Plain,
    Muted,
    Accent,
    Good,
    Warning,
    Bad,
    /// Text on a solid box.
    Inverse,
    /// The colour of this term.
    Term(u64),
}

/// How a box or path is painted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Paint {
    /// Paper with an outline.
    Card,
    /// A light fill.
    Tint,
    /// A full fill.
    Solid,
    /// An outline alone.
    Line,
    /// Paper with a dashed outline, for something that is missing or uncertain.
    Dashed,
}

/// The look of a text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Font {
    pub(crate) size: f64,
    face: Face,
    is_centred: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Face {
    Sans,
    Bold,
    Mono,
}

/// Ordinary text.
pub(crate) const SANS: Font = Font { size: 12.0, face: Face::Sans, is_centred: true };
/// Headings and outcomes.
pub(crate) const BOLD: Font = Font { face: Face::Bold, ..SANS };
/// Commands, keys and values.
pub(crate) const MONO: Font = Font { size: 11.0, face: Face::Mono, ..SANS };

impl Font {
    /// The same font, starting at the left of its box.
    pub(crate) fn left(self) -> Font {
        Font { is_centred: false, ..self }
    }

    pub(crate) fn sized(self, size: f64) -> Font {
        Font { size, ..self }
    }

    pub(crate) fn line_height(self) -> f64 {
        self.size * LINE_HEIGHT
    }

    /// Estimated width of a text on one line.
    pub(crate) fn width(self, text: &str) -> f64 {
        text.chars().map(|letter| self.letter_width(letter)).sum()
    }

    fn letter_width(self, letter: char) -> f64 {
        let sans = match letter {
            ' ' | '\u{a0}' | 'i' | 'j' | 'l' | '.' | ',' | ':' | '’' | '·' => 0.28,
            'f' | 'r' | 't' | '/' | '-' => 0.39,
            'm' | 'w' | 'M' | 'W' | '…' => 0.88,
            'A'..='Z' => 0.69,
            _ => 0.6,
        };
        let share = match self.face {
            // East Asian scripts and emoji.
            _ if letter >= '\u{2e80}' => 1.15,
            Face::Mono => 0.6,
            Face::Sans => sans,
            Face::Bold => sans * 1.04,
        };
        share * self.size
    }

    /// Breaks a text into lines of a width, if possible after a space, comma or slash. If it needs
    /// more than `lines_max`, the last one ends with an ellipsis.
    pub(crate) fn wrap(self, text: &str, width: f64, lines_max: usize) -> Vec<String> {
        let lines = self.break_after(&[' ', ',', '/'], text, width, lines_max);
        // A value is better broken anywhere than cut.
        match self.face == Face::Mono && lines.last().is_some_and(|last| last.ends_with('…')) {
            true => self.break_after(&[], text, width, lines_max),
            false => lines,
        }
    }

    fn break_after(self, signs: &[char], text: &str, width: f64, lines_max: usize) -> Vec<String> {
        let (mut lines, mut rest) = (Vec::new(), text);
        while !rest.is_empty() && lines.len() < lines_max {
            let mut end = self.fitting(rest, width);
            let is_cut = end < rest.len();
            let is_last = lines.len() + 1 == lines_max;
            if is_cut && is_last {
                end = self.fitting(rest, width - self.letter_width('…'));
            } else if is_cut && !rest.get(end..).is_some_and(|after| after.starts_with(' ')) {
                let gap = rest.get(..end).and_then(|line| line.rfind(signs));
                end = gap.filter(|gap| *gap > 0).map_or(end, |gap| gap + 1);
            }
            let Some((line, after)) = rest.split_at_checked(end) else { break };
            if line.is_empty() && !is_last {
                // Not even one letter fits.
                break;
            }
            lines.push([line.trim_end(), if is_cut && is_last { "…" } else { "" }].concat());
            rest = after.trim_start();
        }
        lines
    }

    /// Length in bytes of the start of a text that fits into a width.
    fn fitting(self, text: &str, width: f64) -> usize {
        let mut used = 0.0;
        let mut letters = text.char_indices();
        let beyond = letters.find(|(_, letter)| {
            used += self.letter_width(*letter);
            used > width + 0.01
        });
        beyond.map_or(text.len(), |(place, _)| place)
    }
}

/// One element of a sheet.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Shape {
    pub(crate) form: Form,
    pub(crate) tone: Tone,
    /// The key that it shows. Pointing at that key in a lesson highlights it.
    pub(crate) name: Option<String>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Form {
    Box(Paint, Rect),
    Path(Paint, String),
    /// One line, with the area that it covers.
    Text(Font, Rect, String),
}

/// Shapes in the order in which they are painted, and their texts for screen readers.
#[derive(Debug, Default)]
pub(crate) struct Sheet {
    pub(crate) shapes: Vec<Shape>,
    /// All texts, uncut.
    pub(crate) spoken: Vec<String>,
}

impl Sheet {
    fn add(&mut self, form: Form, tone: Tone) {
        self.shapes.push(Shape { form, tone, name: None });
    }

    pub(crate) fn rect(&mut self, paint: Paint, tone: Tone, area: Rect) {
        if area.width > 0.0 && area.height > 0.0 {
            self.add(Form::Box(paint, area), tone);
        }
    }

    /// A box that stands for a key.
    pub(crate) fn key_rect(&mut self, paint: Paint, tone: Tone, area: Rect, key: &str) {
        let name = Some(key.to_owned()).filter(|key| !key.is_empty());
        self.shapes.push(Shape { form: Form::Box(paint, area), tone, name });
    }

    /// An SVG path.
    pub(crate) fn path(&mut self, paint: Paint, tone: Tone, path: String) {
        if !path.is_empty() {
            self.add(Form::Path(paint, path), tone);
        }
    }

    pub(crate) fn line(&mut self, paint: Paint, tone: Tone, from: Point, to: Point) {
        self.path(paint, tone, format!("M{from}L{to}"));
    }

    /// A bar that is filled to a share (0 to 1) from the left.
    pub(crate) fn bar(&mut self, tone: Tone, area: Rect, share: f64) {
        self.rect(Paint::Card, Tone::Muted, area);
        self.rect(Paint::Solid, tone, Rect { width: area.width * share.clamp(0.0, 1.0), ..area });
    }

    /// Text in the middle of an area, on as many lines as fit. Screen readers get all of it.
    pub(crate) fn text(&mut self, font: Font, tone: Tone, area: Rect, text: &str) {
        self.say(text);
        self.silent_text(font, tone, area, text);
    }

    /// Like [`Sheet::text`], with a `short` text in place of a `long` one that doesn't fit.
    pub(crate) fn either(&mut self, font: Font, tone: Tone, area: Rect, long: &str, short: &str) {
        self.say(long);
        let lines = font.wrap(long, area.width, usize::from(u8::MAX)).len();
        let fits = font.line_height() * lines as f64 <= area.height + 1.5;
        self.silent_text(font, tone, area, if fits { long } else { short });
    }

    /// Text that screen readers don't need.
    pub(crate) fn silent_text(&mut self, font: Font, tone: Tone, area: Rect, text: &str) {
        if area.width < font.size {
            return;
        }
        let height = font.line_height();
        let lines = font.wrap(text, area.width, ((area.height + 1.5) / height) as usize);
        let mut y = area.centre().y - height * lines.len() as f64 / 2.0;
        for line in lines {
            let width = font.width(&line);
            let x = if font.is_centred { area.centre().x - width / 2.0 } else { area.x };
            self.add(Form::Text(font, Rect { x, y, width, height }, line), tone);
            y += height;
        }
    }

    /// Adds a text for screen readers alone.
    pub(crate) fn say(&mut self, text: &str) {
        if !text.is_empty() {
            self.spoken.push(text.to_owned());
        }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct ShapesProps {
    pub(crate) shapes: Rc<Vec<Shape>>,
    pub(crate) zoom: f64,
}

/// Shapes as SVG. As a component, they are rendered only when they have changed.
#[component]
pub(crate) fn Shapes(props: &ShapesProps) -> Html {
    let transform = format!("scale({})", words::Decimal::hundredths(props.zoom));
    html! { <g class="sheet" aria-hidden="true" {transform}>{ for props.shapes.iter().map(svg) }</g> }
}

fn svg(shape: &Shape) -> Html {
    let (tone, hue) = match shape.tone {
        Tone::Plain => ("plain", None),
        Tone::Muted => ("muted", None),
        Tone::Accent => ("accent", None),
        Tone::Good => ("good", None),
        Tone::Warning => ("warning", None),
        Tone::Bad => ("bad", None),
        Tone::Inverse => ("inverse", None),
        Tone::Term(term) => ("term", Some(words::hue(term))),
    };
    let class = |paint: &Paint| match paint {
        Paint::Card => "paint-card",
        Paint::Tint => "paint-tint",
        Paint::Solid => "paint-solid",
        Paint::Line => "paint-line",
        Paint::Dashed => "paint-dashed",
    };
    match &shape.form {
        Form::Box(paint, area) => html! {
            <rect
                class={class(paint)}
                data-tone={tone}
                data-hue={hue}
                data-name={shape.name.clone()}
                x={px(area.x)}
                y={px(area.y)}
                width={px(area.width)}
                height={px(area.height)}
                rx={px((area.height.min(area.width) / 4.0).min(6.0))}
            />
        },
        Form::Path(paint, path) => html! {
            <path class={class(paint)} data-tone={tone} d={path.clone()} />
        },
        Form::Text(font, area, text) => {
            let class = match font.face {
                Face::Sans => "face-sans",
                Face::Bold => "face-bold",
                Face::Mono => "face-mono",
            };
            html! {
                <text
                    {class}
                    data-tone={tone}
                    data-hue={hue}
                    data-left={(!font.is_centred).then_some("")}
                    x={px(if font.is_centred { area.centre().x } else { area.x })}
                    y={px(area.centre().y + font.size * 0.36)}
                    font-size={px(font.size)}
                >
                    { text }
                </text>
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Wraps at a width of `letters` of the fixed-width font.
    fn wrap(text: &str, letters: usize, lines_max: usize) -> Vec<String> {
        MONO.wrap(text, MONO.width(&"x".repeat(letters)), lines_max)
    }

    #[test]
    fn breaks_lines_between_words_and_fields() {
        assert_eq!(wrap("one two three", 7, 9), ["one two", "three"]);
        assert_eq!(wrap(r#"{"a":1,"bb":22}"#, 10, 9), [r#"{"a":1,"#, r#""bb":22}"#]);
        assert_eq!(wrap("abcdefgh", 3, 9), ["abc", "def", "gh"]);
    }

    #[test]
    fn ends_the_last_line_with_an_ellipsis() {
        assert_eq!(wrap("abcdefgh", 3, 2), ["abc", "de…"]);
        assert_eq!(wrap("abc", 3, 1), ["abc"]);
        assert_eq!(wrap("abc", 3, 0), [""; 0]);
    }

    #[test]
    fn gives_wide_letters_their_room() {
        assert_eq!(wrap("日本語の値", 4, 9), ["日本", "語の", "値"]);
    }
}
