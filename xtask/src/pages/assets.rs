//! Optimises how the staged page loads: joins its style sheets, and postpones its program.

use std::fs;
use std::path::Path;

use anyhow::{Context, Error, Result};
use site::{attribute, fingerprint, tags};

/// Joins the style sheets of the staged page into one, and returns the page that links to it.
///
/// A browser paints nothing until it has every style sheet. On a phone's network and a plain host,
/// one request instead of twenty saves seconds.
///
/// # Errors
/// The page links to no style sheet, or to a missing one.
pub(crate) fn join_styles(staged: &Path, html: &str) -> Result<String> {
    let links: Vec<&str> = tags(html, "<link rel=\"stylesheet\"").collect();
    let mut joined = String::new();
    for link in &links {
        let name = attribute(link, "href").context("a style sheet's link has no href")?;
        let file = staged.join(name.trim_start_matches("./"));
        let css = fs::read_to_string(&file).with_context(|| format!("cannot read {name}"))?;
        joined += &without_comments(&css);
        fs::remove_file(file)?;
    }
    let first = links.first().context("the page links to no style sheet")?;
    let name = format!("style-{:016x}.css", fingerprint(joined.as_bytes()));
    fs::write(staged.join(&name), joined)?;
    let link = format!("<link rel=\"stylesheet\" href=\"./{name}\">");
    let mut html = html.replacen(first, &link, 1);
    for rest in links.iter().skip(1) {
        html = html.replacen(rest, "", 1);
    }
    Ok(html.lines().filter(|line| !line.trim().is_empty()).collect::<Vec<_>>().join("\n") + "\n")
}

/// Replaces the program's preload link with one that only our scripts read. Otherwise, the browser
/// loads the program before the fonts, and a phone shows the text a second later.
///
/// # Errors
/// The page has no link to its program.
pub(crate) fn postpone_program(html: &str) -> Result<String> {
    let link = |start: &'static str, with: &str| {
        let tag = tags(html, start).find(|tag| tag.contains(with));
        let tag = tag.context("the page does not announce its program")?;
        Ok::<_, Error>((tag, attribute(tag, "href").context("the program's link has no href")?))
    };
    let (preload, program) = link("<link rel=\"preload\"", "as=\"fetch\"")?;
    let (_, script) = link("<link rel=\"modulepreload\"", "integrity=")?;
    let program = format!("<link rel=\"program\" href=\"{program}\" data-script=\"{script}\">");
    Ok(html.replacen(preload, &program, 1))
}

/// Removes comments from CSS, and leaves strings unchanged.
fn without_comments(css: &str) -> String {
    let mut out = String::with_capacity(css.len());
    let mut chars = css.chars().peekable();
    let mut quote = None;
    while let Some(c) = chars.next() {
        match (quote, c) {
            (None, '/') if chars.peek() == Some(&'*') => {
                let mut last = ' ';
                // Skip the opening star, so that `/*/` doesn't end the comment.
                chars.next();
                for c in chars.by_ref() {
                    if (last, c) == ('*', '/') {
                        break;
                    }
                    last = c;
                }
                continue;
            }
            (None, '"' | '\'') => quote = Some(c),
            (Some(open), _) if c == open => quote = None,
            (Some(_), '\\') => {
                out.push(c);
                out.extend(chars.next());
                continue;
            }
            _ => {}
        }
        out.push(c);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_comments_and_keeps_strings() {
        let check = |css, expected| assert_eq!(without_comments(css), expected, "{css}");
        check("a { color: red } /* it's \" */ b {}", "a { color: red }  b {}");
        check("/**/a/*/ b */c", "ac");
        check(r#"a::before { content: "/* \" */" }"#, r#"a::before { content: "/* \" */" }"#);
    }

    #[test]
    fn joins_style_sheets_in_order() {
        let staged = std::env::temp_dir().join(format!("raft-lab-pages-{}", std::process::id()));
        fs::create_dir_all(&staged).unwrap();
        fs::write(staged.join("a-1.css"), "a{}").unwrap();
        fs::write(staged.join("b-2.css"), "b{}").unwrap();
        let html = "<head>\n<link rel=\"stylesheet\" href=\"./b-2.css\" integrity=\"x\"/>\n\
                    <link rel=\"stylesheet\" href=\"./a-1.css\"/>\n</head>";
        let joined = join_styles(&staged, html).unwrap();
        let name = attribute(tags(&joined, "<link").next().unwrap(), "href").unwrap().to_owned();
        let css = fs::read_to_string(staged.join(&name)).unwrap();
        let left = fs::read_dir(&staged).unwrap().count();
        fs::remove_dir_all(&staged).unwrap();
        assert_eq!((css.as_str(), left), ("b{}a{}", 1));
        assert_eq!(tags(&joined, "<link").count(), 1);
        assert!(join_styles(&staged, "<head></head>").is_err());
    }

    #[test]
    fn postpones_only_the_program() {
        let html = "<link rel=\"modulepreload\" href=\"./p.js\" integrity=\"a\">\
                    <link rel=\"preload\" href=\"./p.wasm\" integrity=\"b\" as=\"fetch\">";
        let postponed = postpone_program(html).unwrap();
        let expected = "<link rel=\"modulepreload\" href=\"./p.js\" integrity=\"a\">\
                        <link rel=\"program\" href=\"./p.wasm\" data-script=\"./p.js\">";
        assert_eq!(postponed, expected);
        assert!(postpone_program("<head></head>").is_err());
    }
}
