//! The notice above the stage: what happened to a link, a file or the saved session.

use catalogue::{Arg, t};
use lab_core::link::{LinkError, Source};
use yew::prelude::*;

use crate::page::share::{Export, Share};
use crate::platform::dom;
use crate::platform::host::Outcome;
use crate::session_controller::Loaded;

/// How a notice looks, and when it closes by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoticeKind {
    /// Information that stays until the reader closes it.
    Info,
    /// A problem. It stays until the reader closes it.
    Problem,
    /// Information that closes when the reader changes the session.
    UntilReaderActs,
    /// A caption of the paused picture. It closes like the one before.
    Caption,
    /// Information that closes when the run of a scored goal ends.
    UntilRunEnds,
}

/// A notice above the stage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Notice {
    pub(crate) kind: NoticeKind,
    text: String,
    /// A link to copy by hand.
    link: Option<String>,
    /// The title that the author gave the session.
    title: String,
    /// Buttons: their labels and actions.
    offers: Vec<(String, Share)>,
}

impl Notice {
    fn new(kind: NoticeKind, text: String) -> Notice {
        Notice { kind, text, link: None, title: String::new(), offers: Vec::new() }
    }

    /// A notice that only informs.
    pub(crate) fn info(text: String) -> Notice {
        Notice::new(NoticeKind::Info, text)
    }

    fn problem(text: String) -> Notice {
        Notice::new(NoticeKind::Problem, text)
    }

    fn offering(mut self, label: String, action: Share) -> Notice {
        self.offers.push((label, action));
        self
    }

    /// Whether it reports a problem.
    pub(crate) fn is_problem(&self) -> bool {
        self.kind == NoticeKind::Problem
    }

    /// The saved session could not be opened, because of this script error.
    pub(crate) fn damaged(error: &str) -> Notice {
        Notice::problem(t!("notice-damaged", error))
            .offering(t!("notice-save-old-lab"), Share::SaveDamaged)
    }

    /// Lines of the saved session could not be read, and were left out.
    pub(crate) fn left_out(lines: &[String]) -> Notice {
        let first = lines.first().map(String::as_str).unwrap_or_default();
        Notice::problem(t!("notice-lines-left-out", count = lines.len(), first))
            .offering(t!("notice-save-old-lab"), Share::SaveDamaged)
    }

    /// A lesson's lab is as the reader left it, and not as the text expects it.
    pub(crate) fn as_left() -> Notice {
        Notice::new(NoticeKind::UntilReaderActs, t!("notice-as-left"))
            .offering(t!("notice-start-again"), Share::StartAgain)
    }

    /// A lesson's lab began in an earlier version of the lesson.
    pub(crate) fn outdated() -> Notice {
        Notice::info(t!("notice-outdated")).offering(t!("notice-start-again"), Share::StartAgain)
    }

    /// The clock has paused at the deciding moment of a goal.
    pub(crate) fn caption(text: String) -> Notice {
        Notice::new(NoticeKind::Caption, text.replace('`', ""))
            .offering(t!("notice-caption-continue"), Share::Continue)
    }

    /// There is no next event to go to.
    pub(crate) fn idle() -> Notice {
        Notice::new(NoticeKind::UntilReaderActs, t!("notice-idle"))
    }

    /// The cluster of a scored goal starts with time paused.
    pub(crate) fn time_paused() -> Notice {
        Notice::new(NoticeKind::UntilRunEnds, t!("notice-time-paused"))
    }

    /// There is no memory left.
    pub(crate) fn full() -> Notice {
        Notice::problem(t!("notice-memory-full"))
            .offering(t!("share-save-file"), Share::Save)
            .offering(t!("notice-start-empty"), Share::StartAfresh)
    }

    /// The session was changed in another tab.
    pub(crate) fn changed_elsewhere() -> Notice {
        Notice::info(t!("notice-changed-elsewhere"))
            .offering(t!("notice-load-changes"), Share::Reload)
    }

    /// A session was opened. `state` describes the cluster in it.
    #[inline(never)]
    pub(crate) fn opened(loaded: &Loaded, state: &str) -> Notice {
        let text = match (loaded.source, loaded.is_same) {
            (Source::Link, true) => t!("notice-opened-link", state),
            (Source::File, true) => t!("notice-opened-file", state),
            (Source::Link, false) => return Notice::problem(t!("notice-link-differs")),
            (Source::File, false) => return Notice::problem(t!("notice-file-differs")),
        };
        Notice { title: loaded.shared.title.clone(), ..Notice::info(text) }
            .offering(t!("notice-watch"), Share::Watch)
            .offering(t!("notice-continue"), Share::Continue)
    }

    /// A session could not be opened.
    pub(crate) fn rejected(source: Source, error: &LinkError) -> Notice {
        let reason = error.message();
        Notice::problem(match source {
            Source::Link => t!("notice-link-rejected", reason),
            Source::File => t!("notice-file-rejected", reason),
        })
    }

    /// The outcome of exporting the session at `event`.
    pub(crate) fn exported(export: Export, outcome: Outcome, event: u64) -> Notice {
        match outcome {
            Outcome::Copied if export == Export::Frame => Notice::info(t!("notice-frame-copied")),
            Outcome::Copied => Notice::info(t!("notice-link-copied", event = Arg::Count(event))),
            Outcome::Refused(link) => {
                Notice { link: Some(link), ..Notice::info(t!("notice-clipboard-refused")) }
            }
            Outcome::SavedAsFile => Notice::info(t!("notice-saved-instead")),
            Outcome::TooLong(bytes) => {
                let reason = LinkError::TooLong(bytes).message();
                Notice::problem(t!("notice-link-not-copied", reason))
            }
            Outcome::Failed(error) => Notice::problem(t!("notice-link-failed", error)),
        }
    }
}

/// The notice above the stage. Its region is always there: screen readers announce only what is
/// added to an existing one.
pub(crate) fn region(notice: Option<&Notice>, on_share: &Callback<Share>) -> Html {
    let share = |action: Share| on_share.reform(move |_: MouseEvent| action.clone());
    html! {
            <div role="status">
                if let Some(notice @ Notice { kind, text, title, link, offers }) = notice {
                    <div class="banner" data-kind={if *kind == NoticeKind::Caption { "caption" } else { "notice" }} data-bad={notice.is_problem().then_some("")}>
                        <span>
                            if !title.is_empty() {
                                <strong class="notice-title">{ title }</strong>
                            }
                            { text }
                        </span>
                        if let Some(link) = link {
                            <input
                                class="field"
                                readonly=true
                                aria-label={t!("notice-link-field")}
                                value={link.clone()}
                                onfocus={|event: FocusEvent| dom::select_all(event.target())}
                            />
                        }
                        for (name, action) in offers {
                            <button type="button" class="link" onclick={share(action.clone())}>
                                { name }
                            </button>
                        }
                        if *kind != NoticeKind::Caption {
    <button type="button" class="link" onclick={share(Share::Dismiss)}>
                            { t!("notice-close") }
                        </button>
    }
                    </div>
                }
            </div>
        }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn describes_every_outcome_of_copying() {
        let link = |outcome| Notice::exported(Export::Link, outcome, 12_345);
        assert_eq!(link(Outcome::Copied).text, "Link copied. It opens event 12,345.");
        let frame = Notice::exported(Export::Frame, Outcome::Copied, 1);
        assert!(frame.text.starts_with("Embed code copied."), "{frame:?}");
        let refused = link(Outcome::Refused("https://x/#v1.a".to_owned()));
        assert_eq!(refused.link.as_deref(), Some("https://x/#v1.a"));
        let long = link(Outcome::TooLong(40_000));
        assert!(long.is_problem() && long.text.contains("40,000 bytes"), "{long:?}");
        assert!(link(Outcome::Failed(String::new())).is_problem());
    }
}
