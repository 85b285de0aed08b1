//! The picture that chats and social sites show for a link: the page's title beside the real stage.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use anyhow::{Result, anyhow};
use picture::View;

use super::escape;
use super::raster::Raster;

/// The colours of the page.
const TOKENS: &str = include_str!("../../../static/css/tokens.css");
/// Number of letters that fit into a line of the title, and of the text below it.
const TITLE_LETTERS: usize = 15;
const TEXT_LETTERS: usize = 32;

/// Draws the pictures of all pages.
pub(crate) struct Painter {
    raster: Raster,
    style: String,
}

impl Painter {
    /// Prepares fonts and colours.
    ///
    /// # Errors
    /// A font is damaged.
    pub(crate) fn new() -> Result<Painter> {
        Ok(Painter { raster: Raster::new()?, style: style(&colours(TOKENS)) })
    }

    /// Draws one picture as PNG. `stage` has the SVG elements of the cluster.
    ///
    /// # Errors
    /// The SVG is invalid.
    pub(crate) fn draw(
        &self,
        label: &str,
        title: &str,
        text: &str,
        stage: &str,
    ) -> Result<Vec<u8>> {
        let svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"1200\" height=\"630\"><style>{}</style>\
             <rect class=\"ground\" width=\"1200\" height=\"630\"/>{}\
             <svg x=\"400\" width=\"800\" height=\"630\">{stage}</svg></svg>",
            self.style,
            words(label, title, text)
        );
        self.raster.png(&svg)
    }
}

/// The first picture of an embedded lab and its sentence, as an SVG file in the light theme.
/// Its words come from the current catalogue.
///
/// # Errors
/// The script cannot be run.
pub fn figure(nodes: u8, seed: u64, script: &str, view: View) -> Result<String> {
    let picture = picture::embedded_picture(nodes, seed, script, view);
    let (stage, sentence) = picture.map_err(|error| anyhow!(error))?;
    let (mut top, mut text) = (16, String::new());
    for line in lines(&sentence, 68) {
        top += 26;
        let _ =
            write!(text, "<text x=\"400\" y=\"{top}\" font-size=\"20\">{}</text>", escape(&line));
    }
    let light = TOKENS.split("@media").next().unwrap_or_default();
    // A picture can't load the page's fonts.
    let style = style(&colours(light))
        .replace("'Inter Variable'", "sans-serif")
        .replace("JetBrains Mono", "monospace");
    let height = top + 630;
    Ok(format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 800 {height}\" width=\"520\">\
         <style>{style}</style><rect class=\"ground\" width=\"800\" height=\"{height}\"/>{text}\
         <svg y=\"{top}\" width=\"800\" height=\"630\">{stage}</svg></svg>\n"
    ))
}

/// Whether this is the start of a file from [`figure`].
pub fn is_figure(start: &str) -> bool {
    start.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 800 ")
        && start.contains(".node-disc")
}

/// Renders the picture's left side: a label, the title, and a text below it.
fn words(label: &str, title: &str, text: &str) -> String {
    let title = lines(title, TITLE_LETTERS);
    let text = lines(text, TEXT_LETTERS);
    let mut y = 330.0 - 27.0 * title.len() as f64 - 15.0 * text.len() as f64;
    let mut out = format!("<text class=\"label\" x=\"56\" y=\"{y}\">{}</text>", escape(label));
    y += 14.0;
    for (class, height, lines) in [("title", 53.0, title), ("text", 30.0, text)] {
        for line in lines {
            y += height;
            let _ =
                write!(out, "<text class=\"{class}\" x=\"56\" y=\"{y}\">{}</text>", escape(&line));
        }
        y += 14.0;
    }
    out
}

/// Breaks a text into lines of at most `letters`, where its words allow it.
fn lines(text: &str, letters: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < letters => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// The colours of the last theme in the text. In the whole file, that is the dark one.
fn colours(tokens: &str) -> BTreeMap<&str, &str> {
    let declarations =
        tokens.split([';', '{', '}', '\n']).filter_map(|line| line.trim().split_once(':'));
    let colours = declarations.filter_map(|(name, value)| Some((name.strip_prefix("--")?, value)));
    colours.map(|(name, value)| (name, value.trim())).filter(|it| it.1.starts_with('#')).collect()
}

/// The rules of `static/css/stage.css` and `sheet.css` that still pictures need, without variables.
fn style(colours: &BTreeMap<&str, &str>) -> String {
    let mut css = STYLE.to_owned();
    for (tone, colour, soft) in TONES {
        css += &TONE.replace("TONE", tone).replace("COLOUR", colour).replace("SOFT", soft);
    }
    for hue in ["0", "1", "2", "3", "4", "5", "none", "plain"] {
        let colour = if hue == "plain" { "var(accent)" } else { &format!("var(term-{hue})") };
        css += &HUE.replace("HUE", hue).replace("COLOUR", colour);
    }
    for (name, value) in colours {
        css = css.replace(&format!("var({name})"), value);
    }
    css
}

const STYLE: &str = "
.ground { fill: var(bg) }
text { font-family: 'Inter Variable'; fill: var(ink); text-anchor: middle }
.label { fill: var(accent); font-size: 18px; font-weight: 600; text-anchor: start }
.title { font-family: RaftLabSerif; font-size: 46px; font-weight: 600; text-anchor: start }
.text { font-family: RaftLabSerif; fill: var(ink-2); font-size: 21px; text-anchor: start }
.node-focus, .link-hit { fill: none; stroke: none }
.node-disc { fill: var(paper); stroke-width: 2 }
.still-track, .still-timer, .arc, .arc-stop, .arc-open, .paint-line { fill: none }
.node-name, .tally, .node-term text, .face-bold { font-weight: 600 }
.node-role { fill: var(ink-2) }
.node-term rect, .paint-card, rect.paint-dashed { fill: var(paper); stroke-width: 1.25 }
.still-label, .face-mono { font-family: JetBrains Mono }
.still-label { fill: var(on-term) }
.still-track { stroke: var(line-strong) }
.still-open { fill: var(paper); stroke-width: 2 }
.arc { stroke: var(line-strong) }
.arc[data-state=cut] { stroke: var(bad); stroke-dasharray: 1 6; opacity: 0.4 }
.arc[data-state=slow] { stroke: var(ink-2); stroke-dasharray: 16 5 }
.arc-stop { stroke: var(bad) }
.arc-open { stroke: var(ink-2) }
[data-quiet] { opacity: 0 }
text[data-left] { text-anchor: start }
.paint-dashed { stroke-dasharray: 4 3 }
.paint-line { stroke-width: 1.5 }
.node-mark { fill: none; stroke: var(bad); stroke-width: 2; opacity: 0.6 }
.node-drum { fill: var(paper); stroke: var(ink-2) }
";

/// Each tone of a view's shapes, with its colour and its light fill.
const TONES: [(&str, &str, &str); 7] = [
    ("plain", "var(ink)", "var(sunk)"),
    ("muted", "var(ink-2)", "var(sunk)"),
    ("accent", "var(accent)", "var(accent-soft)"),
    ("good", "var(good)", "var(good-soft)"),
    ("warning", "var(warn)", "var(warn-soft)"),
    ("bad", "var(bad)", "var(bad-soft)"),
    ("inverse", "var(paper)", "var(paper)"),
];

/// Rules for each of [`TONES`].
const TONE: &str = "
text[data-tone=TONE], .paint-solid[data-tone=TONE] { fill: COLOUR }
.paint-tint[data-tone=TONE] { fill: SOFT }
.paint-card[data-tone=TONE], .paint-line[data-tone=TONE], .paint-dashed[data-tone=TONE] { stroke: COLOUR }
";

/// Rules for each colour of a term.
const HUE: &str = "
.node[data-hue='HUE'] .node-term rect, [data-hue='HUE'] > .still-timer, [data-hue='HUE'] > .still-open,
.paint-dashed[data-hue='HUE'] { stroke: COLOUR }
.node[data-hue='HUE'] .node-term text, .node[data-hue='HUE'] .tally, [data-hue='HUE'] > .still-full,
.paint-solid[data-hue='HUE'], text[data-hue='HUE'] { fill: COLOUR }
.node[data-hue='HUE'][data-state=leader] .node-disc { fill: COLOUR }
.node[data-state=leader] .node-name, .node[data-state=leader] .node-role { fill: var(on-term) }
.node[data-state=crashed] .node-disc, .node[data-state=crashed] .node-term rect { stroke: var(line-strong) }
";

#[cfg(all(test, feature = "publish"))]
mod tests {
    use resvg::tiny_skia::Pixmap;

    use super::*;

    #[test]
    fn breaks_a_title_between_words() {
        assert_eq!(
            lines("Two leaders. One of them is wrong.", 15),
            ["Two leaders.", "One of them is", "wrong."]
        );
    }

    #[test]
    fn draws_a_picture_with_the_colours_of_the_dark_theme() {
        let painter = Painter::new().unwrap();
        assert!(!painter.style.contains("var("), "{}", painter.style);
        let stage = picture::share_picture(picture::PictureOf::Sandbox, "").unwrap();
        let png = painter.draw("Raft Lab", "Elections", "A text", &stage).unwrap();
        let picture = Pixmap::decode_png(&png).unwrap();
        let colours: std::collections::BTreeSet<_> = picture
            .pixels()
            .iter()
            .map(|pixel| (pixel.red(), pixel.green(), pixel.blue()))
            .collect();
        assert!(colours.len() > 100, "only {} colours", colours.len());
    }
}
