//! The marks of the page's template, and what becomes of it on pages without a part of the lab.

use anyhow::{Context, Error, Result, bail};

/// Puts `text` in the place of `mark`.
///
/// # Errors
/// The mark is missing, or stands there several times.
pub(crate) fn fill(html: &str, mark: &str, text: &str) -> Result<String> {
    match html.matches(mark).count() {
        1 => Ok(html.replacen(mark, text, 1)),
        0 => bail!("the mark {mark} is missing"),
        many => bail!("the mark {mark} stands there {many} times"),
    }
}

/// Takes out the first piece from `start` to `end`.
fn cut(html: &str, start: &str, end: &str) -> Result<String> {
    let missing = || format!("there is no {start}");
    let (before, rest) = html.split_once(start).with_context(missing)?;
    let (_, after) = rest.split_once(end).with_context(missing)?;
    Ok(format!("{before}{after}"))
}

/// A page without the lab: text alone, and no program to load for it.
pub(crate) fn without_lab(html: &str) -> Result<String> {
    let html = cut(html, "<section class=\"lab\"", "</section>")?;
    let html = cut(&html, "<a class=\"skip\" href=\"#lab\"", "</a>")?;
    let html = cut(&html, "<script type=\"application/json\"", "</script>")?;
    let html = cut(&html, "<div id=\"share-host\"", "</div>")?;
    let html = cut(&html, "<link rel=\"modulepreload\" href=\"./", ">")?;
    let html = cut(&html, "<script src=\"./boot-", "</script>")?;
    cut(&html, "<link rel=\"program\"", ">")
}

/// The page without what surrounds the lab, for a frame of another page; it asks its address how to begin.
pub(crate) fn alone(html: &str) -> Result<String> {
    let (before, rest) = html.split_once("<a class=\"skip\"").context("there is no skip link")?;
    let (_, after) = rest.split_once("</header>").context("there is no header")?;
    let robots = "<meta name=\"robots\" content=\"noindex\">";
    let script = "<script src=\"embed.js\"></script>";
    let before =
        fill(before, "<script src=\"theme.js\"></script>", &format!("{robots}\n  {script}"))?;
    let before = fill(&before, "src=\"book.js\"", "src=\"release.js\"")?;
    let before = cut(&before, "<link rel=\"modulepreload\" href=\"examples.js\"", ">")?;
    let before = cut(&before, "<link rel=\"modulepreload\" href=\"progress.js\"", ">")?;
    let before = cut(&before, "<link rel=\"modulepreload\" href=\"release.js\"", ">")?;
    Ok(before + after.trim_start())
}

/// A page whose lab stays hidden and unloaded until `static/book/open-lesson.js` has a lesson for it.
pub(crate) fn awaiting_lesson(html: &str) -> Result<String> {
    let html = postpone_scripts(html)?.replace(" data-module>", " data-with-lesson>");
    let html = fill(&html, "<link rel=\"program\"", "<link rel=\"program-with-lesson\"")?;
    let html = fill(&html, "<section class=\"lab\"", "<section hidden class=\"lab\"")?;
    let html = fill(&html, "href=\"#lab\"", "href=\"#lab\" hidden")?;
    fill(&html, "</head>", "<link rel=\"later\" href=\"open-lesson.js\" data-module>\n</head>")
}

/// Leaves the module scripts and what they import to `static/start/theme.js`, which loads them once the text is on the screen.
///
/// # Errors
/// The page has no module script.
pub(crate) fn postpone_scripts(html: &str) -> Result<String> {
    let scripts: Vec<&str> =
        tags(html, "<script").filter(|tag| attribute(tag, "type") == Some("module")).collect();
    scripts.first().context("the page has no module script")?;
    let postponed = scripts.iter().try_fold(html.to_owned(), |html, tag| {
        let source = attribute(tag, "src").context("a module script has no src")?;
        let link = format!("<link rel=\"later\" href=\"{source}\" data-module>");
        Ok::<_, Error>(html.replacen(&format!("{tag}</script>"), &link, 1))
    })?;
    Ok(postponed.replace("<link rel=\"modulepreload\"", "<link rel=\"later\""))
}

/// Every tag that begins so, with its end.
pub fn tags<'a>(html: &'a str, start: &'a str) -> impl Iterator<Item = &'a str> {
    html.match_indices(start).filter_map(|(at, _)| {
        let tag = html.get(at..)?;
        tag.get(..=tag.find('>')?)
    })
}

/// The value of a tag's attribute.
pub fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = tag.split_once(&format!(" {name}=\""))?;
    Some(rest.split_once('"')?.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_embedded_lab_stands_alone() {
        let html = "<head><script src=\"theme.js\"></script><script type=\"module\" src=\"book.js\"></script>\
                    <link rel=\"modulepreload\" href=\"examples.js\">\
                    <link rel=\"modulepreload\" href=\"progress.js\">\
                    <link rel=\"modulepreload\" href=\"release.js\"></head>\
                    <body>\n  <a class=\"skip\">Skip</a>\n\
                    <header>x</header>\n<main></main>";
        let embedded = alone(html).unwrap();
        let expected = "<head><meta name=\"robots\" content=\"noindex\">\n  \
                        <script src=\"embed.js\"></script>\
                        <script type=\"module\" src=\"release.js\"></script></head><body>\n  <main></main>";
        assert_eq!(embedded, expected);
        assert!(alone("<body></body>").is_err());
    }

    /// Scripts that decide what is painted first stay; those of the page and what they import wait.
    #[test]
    fn module_scripts_are_postponed() {
        let html = "<script src=\"theme.js\"></script><script src=\"./b.js\" type=\"module\"></script>\
                    <link rel=\"modulepreload\" href=\"a.js\">";
        let expected = "<script src=\"theme.js\"></script><link rel=\"later\" href=\"./b.js\" data-module>\
                        <link rel=\"later\" href=\"a.js\">";
        assert_eq!(postpone_scripts(html).unwrap(), expected);
        assert!(postpone_scripts("<script src=\"theme.js\"></script>").is_err());
    }
}
