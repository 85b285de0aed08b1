//! Renders the pages' templates with MiniJinja, and adapts their scripts to each kind of page.
//!
//! In a template, `t("id", name=value)` formats a message, and the filter `rich` renders its code and
//! links. Values are escaped unless they are [`markup`], and are never read as templates.

use anyhow::{Context, Error, Result, bail};
use catalogue::Arg;
use minijinja::syntax::SyntaxConfig;
use minijinja::value::{Kwargs, Rest};
use minijinja::{Environment, UndefinedBehavior, Value};

use super::escape;

/// Renders a template.
///
/// # Errors
/// The template is invalid, or needs a value that is missing.
pub(crate) fn render(template: &str, values: Value) -> Result<String> {
    let mut engine = Environment::empty();
    let mut syntax = SyntaxConfig::builder();
    syntax.trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true);
    engine.set_syntax(syntax.build()?);
    engine.set_undefined_behavior(UndefinedBehavior::Strict);
    // MiniJinja's own escaping would also replace every slash of an address.
    engine.set_formatter(|out, _, value| {
        let text = value.to_string();
        Ok(out.write_str(&if value.is_safe() { text } else { escape(&text) })?)
    });
    engine.add_function("t", message);
    engine.add_filter("rich", rich);
    Ok(engine.render_str(template, values)?)
}

/// Wraps HTML so that a template doesn't escape it.
pub(crate) fn markup(html: impl Into<String>) -> Value {
    Value::from_safe_string(html.into())
}

fn message(id: &str, arguments: Kwargs) -> Result<String, minijinja::Error> {
    let mut args = Vec::new();
    for name in arguments.args() {
        let value: Value = arguments.get(name)?;
        args.push((name, value.as_i64().map_or_else(|| Arg::Text(value.to_string()), Arg::Number)));
    }
    Ok(catalogue::text(id, &args))
}

/// Renders text between backticks as code, and each `[text]` as a link to the next address.
fn rich(text: &str, addresses: Rest<String>) -> Value {
    let piece = |(at, piece): (usize, &str)| match at % 2 {
        0 => escape(piece),
        _ => format!("<code>{}</code>", escape(piece)),
    };
    let text: String = text.split('`').enumerate().map(piece).collect();
    let (mut html, mut rest) = (String::new(), text.as_str());
    for address in addresses.iter() {
        let Some((start, after)) = rest.split_once(']') else { break };
        let Some((before, label)) = start.rsplit_once('[') else { break };
        html += &format!("{before}<a href=\"{}\">{label}</a>", escape(address));
        rest = after;
    }
    markup(html + rest)
}

/// Replaces `mark` with `text`.
///
/// # Errors
/// The mark is missing, or occurs more than once.
pub(crate) fn fill(html: &str, mark: &str, text: &str) -> Result<String> {
    match html.matches(mark).count() {
        1 => Ok(html.replacen(mark, text, 1)),
        0 => bail!("the mark {mark} is missing"),
        many => bail!("the mark {mark} occurs {many} times"),
    }
}

/// Removes the first piece from `start` to `end`.
fn cut(html: &str, start: &str, end: &str) -> Result<String> {
    let missing = || format!("there is no {start}");
    let (before, rest) = html.split_once(start).with_context(missing)?;
    let (_, after) = rest.split_once(end).with_context(missing)?;
    Ok(format!("{before}{after}"))
}

/// Removes the lab's program from a page that has only text.
pub(crate) fn without_program(html: &str) -> Result<String> {
    let html = cut(html, "<link rel=\"modulepreload\" href=\"./", ">")?;
    let html = cut(&html, "<script src=\"./boot-", "</script>")?;
    cut(&html, "<link rel=\"program\"", ">")
}

/// Replaces the scripts of the book with those of an embedded lab.
pub(crate) fn embedded(html: &str) -> Result<String> {
    let robots = "<meta name=\"robots\" content=\"noindex\">";
    let script = "<script src=\"embed.js\"></script>";
    let html = fill(html, "<script src=\"theme.js\"></script>", &format!("{robots}\n  {script}"))?;
    let html = fill(&html, "src=\"book.js\"", "src=\"release.js\"")?;
    let of_the_book = ["examples", "goals", "actions", "goal-bar", "progress", "release"];
    of_the_book.iter().try_fold(html, |html, name| {
        cut(&html, &format!("<link rel=\"modulepreload\" href=\"{name}.js\""), ">")
    })
}

/// Delays the lab's program until `static/book/open-lesson.js` has a lesson for it.
pub(crate) fn awaiting_lesson(html: &str) -> Result<String> {
    let html = postpone_scripts(html)?.replace(" data-module>", " data-with-lesson>");
    let html = fill(&html, "<link rel=\"program\"", "<link rel=\"program-with-lesson\"")?;
    fill(&html, "</head>", "<link rel=\"later\" href=\"open-lesson.js\" data-module>\n</head>")
}

/// Leaves the module scripts and their imports to `static/start/theme.js`, which loads them once
/// the text is on the screen.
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

/// All tags that begin with `start`, each up to its `>`.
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
    use catalogue::Catalogue;
    use minijinja::context;

    use super::*;

    #[test]
    fn escapes_values_and_never_reads_them_as_templates() {
        let values = context! { text => "<a/> {{ b }}", html => markup("<i>{% c %}</i>") };
        let html = render("{{ text }} {{ html }}", values).unwrap();
        assert_eq!(html, "&lt;a/&gt; {{ b }} <i>{% c %}</i>");
        assert!(render("{{ missing }}", context! {}).is_err());
    }

    #[test]
    fn renders_code_and_links_in_a_reworded_message() {
        let own = "site-source = <b> [Edit] `{ $path }` [here]";
        let own = Catalogue::english().reworded("own.ftl", own).unwrap();
        let template = "{{ t('site-source', path='a&b')|rich('c.html') }}";
        assert_eq!(
            own.with(|| render(template, context! {})).unwrap(),
            "&lt;b&gt; <a href=\"c.html\">Edit</a> <code>a&amp;b</code> [here]"
        );
    }

    #[test]
    fn an_embedded_lab_gets_its_own_scripts() {
        let html = "<script src=\"theme.js\"></script><script type=\"module\" src=\"book.js\"></script>\
                    <link rel=\"modulepreload\" href=\"examples.js\">\
                    <link rel=\"modulepreload\" href=\"goals.js\">\
                    <link rel=\"modulepreload\" href=\"actions.js\">\
                    <link rel=\"modulepreload\" href=\"goal-bar.js\">\
                    <link rel=\"modulepreload\" href=\"progress.js\">\
                    <link rel=\"modulepreload\" href=\"release.js\">";
        let expected = "<meta name=\"robots\" content=\"noindex\">\n  \
                        <script src=\"embed.js\"></script>\
                        <script type=\"module\" src=\"release.js\"></script>";
        assert_eq!(embedded(html).unwrap(), expected);
        assert!(embedded("<body></body>").is_err());
    }

    /// Blocking scripts stay, because they decide the first paint.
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
