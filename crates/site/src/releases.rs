//! The page about the differences between releases of etcd, and between etcd and the lab: the readers' part
//! of `docs/etcd.md`.

use anyhow::{Context, Result};
use pulldown_cmark::{Options, Parser, html};

const SOURCE: &str = include_str!("../../../docs/etcd.md");
/// Heading that starts the developers' part of the file.
const FOR_DEVELOPERS: &str = "\n## What was compared\n";

/// Renders the page's text.
///
/// # Errors
/// The file has no part for readers.
pub(crate) fn article() -> Result<String> {
    // Git on Windows may have changed the line ends.
    readers_part(&SOURCE.replace("\r\n", "\n"))
}

fn readers_part(text: &str) -> Result<String> {
    let (text, _) = text.split_once(FOR_DEVELOPERS).with_context(|| {
        format!(
            "docs/etcd.md has no heading `{}`, where the readers' part ends",
            FOR_DEVELOPERS.trim()
        )
    })?;
    let mut body = String::new();
    html::push_html(&mut body, Parser::new_ext(text, Options::ENABLE_TABLES));
    // Wide tables must scroll with the keyboard, too. An empty corner cell isn't a heading.
    let body = body
        .replace("<table>", "<table tabindex=\"0\">")
        .replace("<th></th>", "<td></td>")
        .replace("<th>", "<th scope=\"col\">");
    Ok(format!("<article class=\"lesson\">\n{body}</article>\n"))
}

#[cfg(test)]
mod tests {
    use super::readers_part;

    #[test]
    fn renders_only_the_readers_part() {
        let text = "# A\n\n| | b |\n|---|---|\n| c | d |\n\n## What was compared\n\nMore.\n";
        let html = readers_part(text).expect("a part for readers");
        assert!(html.contains("<h1>A</h1>") && html.contains("<th scope=\"col\">b</th>"), "{html}");
        assert!(html.contains("<tr><td></td>") && !html.contains("More"), "{html}");
        assert!(readers_part("# A\n").is_err());
    }
}
