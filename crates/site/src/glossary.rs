//! The glossary's page: each term with its meaning, an example, and the lessons that use it.

use anyhow::Result;
use minijinja::{Value, context};

use super::Content;
use super::pages::lesson_link;
use super::template::{markup, render};

/// Renders the article. It is complete without scripts.
pub(crate) fn article(content: &Content) -> Result<String> {
    let term = |(id, meaning): &(String, String)| {
        let link = format!("href=\"glossary.html#{id}\"");
        let lessons = content.lessons.iter().filter(|it| it.article_html().contains(&link));
        context! {
            id => id.as_str(),
            word => id.replace('-', " "),
            meaning => meaning.as_str(),
            lessons => lessons.map(lesson_link).collect::<Value>(),
            example => markup(content.examples.word_html(id).unwrap_or_default()),
        }
    };
    let terms: Value = content.terms.iter().map(term).collect();
    render(include_str!("../text/glossary.html"), context! { terms, count => content.terms.len() })
}
