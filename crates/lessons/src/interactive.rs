//! Widgets that a fenced block `widget NAME` can place. Their program is `src/widgets/`, which a
//! page loads when one of them comes into view.

use catalogue::t;

use super::parts::escape;

/// Formats a widget's title.
type Title = fn() -> String;

/// Names and titles of all widgets.
const WIDGETS: [(&str, Title); 10] = [
    ("table-and-documents", || t!("prose-widget-table-and-documents")),
    ("monte-carlo", || t!("prose-widget-monte-carlo")),
    ("split-votes", || t!("prose-widget-split-votes")),
    ("two-majorities", || t!("prose-widget-two-majorities")),
    ("quorum-table", || t!("prose-widget-quorum-table")),
    ("availability", || t!("prose-widget-availability")),
    ("service-generator", || t!("prose-widget-service-generator")),
    ("chart-latency", || t!("prose-widget-chart-latency")),
    ("chart-terms", || t!("prose-widget-chart-terms")),
    ("chart-writes", || t!("prose-widget-chart-writes")),
];

/// All names, for an error message.
pub(super) fn names() -> String {
    WIDGETS.map(|(name, _)| name).join(", ")
}

/// Title of a widget; `None` if the name is unknown.
pub(super) fn title(name: &str) -> Option<String> {
    WIDGETS.iter().find(|(known, _)| *known == name).map(|(_, title)| title())
}

/// HTML for a widget. `plain` is the content to show until its program has loaded.
pub(super) fn widget_html(name: &str, title: &str, plain: &str) -> String {
    let (name, title) = (escape(name), escape(title));
    format!(
        "<section class=\"widget\" data-widget=\"{name}\" aria-label=\"{title}\">\
         <p class=\"widget-title\">{title}</p>\n\
         <div class=\"widget-body\">{plain}</div></section>\n"
    )
}
