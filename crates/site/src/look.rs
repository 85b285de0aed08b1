//! How a course looks: its logo, its colour and its web app manifest.

use std::path::Path;

use anyhow::{Context, Result};
use catalogue::t;
use lessons::{Course, colour, logo_type};
use serde_json::{Value, json};

/// Address of the logo in the site, without its extension.
const LOGO: &str = "icons/course-logo";
/// The web app manifest.
pub(crate) const MANIFEST: &str = "icons/raft-lab.webmanifest";

/// Minimum contrast between text and its background.
const CONTRAST: f64 = 4.5;

/// A theme that the course's accent must be readable in.
struct Theme {
    /// Selector and media query, as in `static/css/tokens.css`.
    rule: [&'static str; 2],
    paper: [u8; 3],
    /// Colour that is mixed into the accent until it is readable.
    ink: [u8; 3],
}

const LIGHT: Theme =
    Theme { rule: ["", ":root"], paper: [0xfa, 0xf9, 0xf6], ink: [0x1d, 0x22, 0x30] };
const DARK: Theme = Theme {
    rule: ["screen and (prefers-color-scheme: dark)", ":root:not([data-theme=\"light\"])"],
    paper: [0x18, 0x1c, 0x27],
    ink: [0xff, 0xff, 0xff],
};
/// The dark theme when a reader selects it.
const CHOSEN_DARK: Theme = Theme { rule: ["screen", ":root[data-theme=\"dark\"]"], ..DARK };

/// Address of the course's logo in the site.
pub(crate) fn logo(course: &Course) -> Option<String> {
    let name = course.logo.as_ref()?.get_ref();
    let (_, extension) = name.rsplit_once('.')?;
    Some(format!("{LOGO}.{extension}"))
}

/// The logo's address and content, if the course has one.
///
/// # Errors
/// The file cannot be read.
pub(crate) fn logo_file(course: &Course, folder: &Path) -> Result<Option<(String, Vec<u8>)>> {
    let (Some(address), Some(name)) = (logo(course), &course.logo) else { return Ok(None) };
    let path = folder.join(name.get_ref());
    let content =
        std::fs::read(&path).with_context(|| format!("cannot read {}", path.display()))?;
    Ok(Some((address, content)))
}

/// The course's description, or the default one.
pub(crate) fn about(course: &Course) -> String {
    course.about.clone().unwrap_or_else(|| t!("site-about"))
}

/// Writes the course's name, description and logo into the web app manifest.
///
/// # Errors
/// The manifest isn't a JSON object.
pub(crate) fn manifest(course: &Course, text: &str) -> Result<String> {
    let mut manifest: Value = serde_json::from_str(text).context(MANIFEST)?;
    let fields = manifest.as_object_mut().context("the manifest isn't a JSON object")?;
    fields.insert("name".to_owned(), json!(course.title));
    fields.insert("short_name".to_owned(), json!(course.title));
    fields.insert("description".to_owned(), json!(about(course)));
    if let Some(address) = logo(course) {
        let kind = logo_type(&address).unwrap_or_default();
        let icon = json!([{ "src": format!("../{address}"), "sizes": "any", "type": kind }]);
        fields.insert("icons".to_owned(), icon);
    }
    Ok(serde_json::to_string_pretty(&manifest)? + "\n")
}

/// CSS that gives links and buttons the course's colour, darkened or lightened for enough contrast.
pub(crate) fn style(course: &Course) -> Option<String> {
    let accent = colour(course.accent.as_ref()?.get_ref())?;
    let mut css = String::new();
    for theme in [&LIGHT, &DARK, &CHOSEN_DARK] {
        let readable = readable(accent, theme);
        let on_accent = if contrast(readable, [255; 3]) >= CONTRAST { [255; 3] } else { [0x10; 3] };
        let soft = mix(theme.paper, readable, 0.1);
        let [media, selector] = theme.rule;
        let rule = format!(
            "{selector}{{--accent:{};--on-accent:{};--accent-soft:{}}}",
            hex(readable),
            hex(on_accent),
            hex(soft)
        );
        css += &if media.is_empty() { rule } else { format!("@media {media}{{{rule}}}") };
    }
    Some(css)
}

/// The colour, mixed with the theme's ink until text in it can be read.
fn readable(accent: [u8; 3], theme: &Theme) -> [u8; 3] {
    let shares = (0..=20).map(|twentieth| f64::from(twentieth) / 20.0);
    let mut mixed = shares.map(|share| mix(accent, theme.ink, share));
    mixed.find(|&it| contrast(it, theme.paper) >= CONTRAST).unwrap_or(theme.ink)
}

/// Mixes two colours; `share` is the proportion of the second.
fn mix(one: [u8; 3], other: [u8; 3], share: f64) -> [u8; 3] {
    let part = |one: u8, other: u8| f64::from(one) * (1.0 - share) + f64::from(other) * share;
    let [(r, s), (g, h), (b, c)] = [(one[0], other[0]), (one[1], other[1]), (one[2], other[2])];
    // A mix of two bytes is between 0 and 255.
    [part(r, s).round() as u8, part(g, h).round() as u8, part(b, c).round() as u8]
}

/// Contrast of two colours, 1 to 21 (WCAG 2.2).
fn contrast(one: [u8; 3], other: [u8; 3]) -> f64 {
    let (one, other) = (luminance(one), luminance(other));
    (one.max(other) + 0.05) / (one.min(other) + 0.05)
}

fn luminance(colour: [u8; 3]) -> f64 {
    let linear = |part: u8| {
        let part = f64::from(part) / 255.0;
        if part <= 0.04045 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
    };
    let [red, green, blue] = colour;
    0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
}

fn hex([red, green, blue]: [u8; 3]) -> String {
    format!("#{red:02x}{green:02x}{blue:02x}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_accent_gets_enough_contrast() {
        for accent in [[255, 255, 0], [0, 0, 0], [255; 3], [0x2f, 0x5b, 0xd0], [128, 0, 32]] {
            for theme in [&LIGHT, &DARK] {
                let readable = readable(accent, theme);
                assert!(contrast(readable, theme.paper) >= CONTRAST, "{accent:?}: {readable:?}");
            }
        }
        assert_eq!(
            readable([0x2f, 0x5b, 0xd0], &LIGHT),
            [0x2f, 0x5b, 0xd0],
            "a readable accent is unchanged"
        );
    }

    #[test]
    fn contrast_matches_wcag() {
        assert!((contrast([0; 3], [255; 3]) - 21.0).abs() < 0.01);
        assert!((contrast([0x77; 3], [255; 3]) - 4.48).abs() < 0.01);
    }
}
