//! Sharing by links and files: the buttons in the page's header, and notices about the outcome.

use lab_core::link::{LinkError, TITLE_CHARS_MAX};
use yew::prelude::*;

use crate::platform::dom;
use crate::session_controller::Loaded;
use picture::icon::{self, icon};
use picture::words;

/// An action on the session as a link or file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Share {
    /// Copy a link to it.
    Copy,
    /// Copy the HTML of a frame that shows this moment.
    CopyFrame,
    /// Set the title of the next link.
    SetTitle(String),
    /// Show how the opened moment came about.
    Watch,
    /// Continue from the opened moment.
    Continue,
    /// Copying has ended, with an outcome of `static/shared/share.js` and its detail.
    Copied(String, Option<String>),
    /// Open an embedded session in Raft Lab itself.
    OpenInLab,
    /// Save it as a file.
    Save,
    /// Choose a file to open.
    Choose,
    /// A file was chosen: its name, and its text unless it is too large.
    Chosen(String, Option<String>),
    /// Save the stored session that could not be opened as a file.
    SaveDamaged,
    /// Start the lesson again.
    StartAgain,
    /// Forget the session and load the page again.
    StartAfresh,
    /// Reload the page, with the session that another tab has saved.
    Reload,
    /// Close the notice.
    Dismiss,
}

/// A message about a link or file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Notice {
    pub(crate) text: String,
    /// A link to copy by hand.
    pub(crate) link: Option<String>,
    /// What the author of the session says about it.
    pub(crate) title: String,
    /// Buttons: their labels and actions.
    pub(crate) offers: Vec<(&'static str, Share)>,
    /// Whether it reports a problem.
    pub(crate) is_bad: bool,
}

impl Notice {
    /// A message about a success.
    pub(crate) fn good(text: String) -> Notice {
        Notice { text, link: None, title: String::new(), offers: Vec::new(), is_bad: false }
    }

    /// A message about a problem.
    pub(crate) fn bad(text: String) -> Notice {
        Notice { is_bad: true, ..Notice::good(text) }
    }

    /// The saved session could not be opened.
    pub(crate) fn damaged(reason: &str) -> Notice {
        let text = format!("Your saved lab could not be opened: {reason}. This is a new lab.");
        let offers = vec![("Save the old lab as a file", Share::SaveDamaged)];
        Notice { offers, ..Notice::bad(text) }
    }

    /// Lines of the saved session could not be read, and were left out.
    pub(crate) fn left_out(lines: &[String]) -> Notice {
        let first = lines.first().map(String::as_str).unwrap_or_default();
        let text = match lines.len() {
            1 => format!("One line of your saved lab can’t be read, and was left out: {first}"),
            count => format!(
                "{count} lines of your saved lab can’t be read, and were left out. The first is: \
                 {first}"
            ),
        };
        let offers = vec![("Save the old lab as a file", Share::SaveDamaged)];
        Notice { offers, ..Notice::bad(text) }
    }

    /// A lesson is as the reader left it, and not as its text begins.
    pub(crate) fn as_left() -> Notice {
        let offers = vec![("Start again", Share::StartAgain)];
        Notice { offers, ..Notice::good("This is your lab as you left it.".to_owned()) }
    }

    /// There is no next event to go to.
    pub(crate) fn idle() -> Notice {
        Notice::good("Nothing new happens until you do something.".to_owned())
    }

    /// There is no memory left.
    pub(crate) fn full() -> Notice {
        let text = "This lab is full: it has used all the memory that the browser gives it. Time \
            has stopped.";
        let offers =
            vec![("Save as a file", Share::Save), ("Start with an empty lab", Share::StartAfresh)];
        Notice { offers, ..Notice::bad(text.to_owned()) }
    }

    /// Whether it only matters until the reader does something.
    pub(crate) fn is_passing(&self) -> bool {
        self.text == Notice::idle().text
            || self.offers.iter().any(|(_, share)| *share == Share::StartAgain)
    }

    /// The session was changed in another tab.
    pub(crate) fn changed_elsewhere() -> Notice {
        let text = "You changed this lab in another tab. If you continue here, you’ll overwrite \
            those changes.";
        let offers = vec![("Load those changes here", Share::Reload)];
        Notice { offers, ..Notice::good(text.to_owned()) }
    }

    /// A session was opened. `state` describes the cluster in it.
    pub(crate) fn opened(loaded: &Loaded, state: &str) -> Notice {
        let source = loaded.source;
        if loaded.is_same {
            return Notice {
                title: loaded.shared.title.clone(),
                offers: vec![
                    ("Watch how it happened", Share::Watch),
                    ("Try it yourself", Share::Continue),
                ],
                ..Notice::good(format!("Opened from {source}: {state}."))
            };
        }
        Notice::bad(format!(
            "Opened from {source}, but this version replays it differently: what you see differs \
             from what its author saw."
        ))
    }

    /// A session could not be opened.
    pub(crate) fn rejected(source: &str, error: &LinkError) -> Notice {
        Notice::bad(format!("Couldn’t open {source}: {error}."))
    }

    /// Copying a link to `event` has ended.
    pub(crate) fn copied(outcome: &str, detail: Option<String>, event: u64) -> Notice {
        let detail = detail.unwrap_or_default();
        let number = || detail.parse().unwrap_or(0);
        match outcome {
            "copied" => {
                Notice::good(format!("Link copied: it opens event {}.", words::count(event)))
            }
            "frame" => Notice::good(
                "Copied: HTML that shows this moment on your page. Paste it there.".to_owned(),
            ),
            "refused" => Notice {
                text: "This page can’t use the clipboard. Copy the link from here:".to_owned(),
                link: Some(detail),
                ..Notice::good(String::new())
            },
            "saved" => Notice::good(
                "This session is too long for a link, so it was saved as a file. You can open it \
                 in the sandbox."
                    .to_owned(),
            ),
            "long" => {
                let error = LinkError::TooLong(number() as usize).to_string();
                Notice::bad(format!("The link wasn’t copied: {error}."))
            }
            _ => Notice::bad(format!("Couldn’t make a link: {detail}.")),
        }
    }
}

/// The notice above the stage. Its region is always there: screen readers announce only what is
/// added to an existing one.
pub(crate) fn notice_region(notice: Option<&Notice>, on_share: &Callback<Share>) -> Html {
    let share = |action: Share| on_share.reform(move |_: MouseEvent| action.clone());
    html! {
        <div role="status">
            if let Some(Notice { text, title, link, offers, is_bad }) = notice {
                <div class="banner" data-kind="notice" data-bad={is_bad.then_some("")}>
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
                            aria-label="Link"
                            value={link.clone()}
                            onfocus={|event: FocusEvent| dom::select_all(event.target())}
                        />
                    }
                    for (name, action) in offers {
                        <button type="button" class="link" onclick={share(action.clone())}>
                            { *name }
                        </button>
                    }
                    <button type="button" class="link" onclick={share(Share::Dismiss)}>
                        { "Close" }
                    </button>
                </div>
            }
        </div>
    }
}

/// The menu in the page's header. `static/book/book.js` closes it.
pub(crate) fn menu(on_share: &Callback<Share>) -> Html {
    let item = |name: &'static str, path: &'static str, action: Share| {
        let onclick = on_share.reform(move |_: MouseEvent| action.clone());
        html! { <button type="button" {onclick}>{ icon(path) }{ name }</button> }
    };
    let oninput = on_share.reform(|event: InputEvent| Share::SetTitle(dom::value(&event)));
    html! {
        <details class="menu">
            <summary class="button" aria-label="Share">
                { icon(icon::LINK) }
                <span>{ "Share" }</span>
            </summary>
            <div class="menu-items">
                <label>
                    { "Link title (optional)" }
                    <input
                        class="field"
                        autocomplete="off"
                        maxlength={TITLE_CHARS_MAX.to_string()}
                        placeholder="Look at n2!"
                        {oninput}
                    />
                </label>
                { item("Copy link", icon::LINK, Share::Copy) }
                { item("Copy embed code", icon::FRAME, Share::CopyFrame) }
                { item("Save as a file", icon::SAVE, Share::Save) }
                { item("Open a file", icon::OPEN, Share::Choose) }
            </div>
        </details>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn describes_every_outcome_of_copying() {
        let copied = Notice::copied("copied", Some("1234".to_owned()), 12_345);
        assert_eq!(copied.text, "Link copied: it opens event 12,345.");
        let refused = Notice::copied("refused", Some("https://x/#v1.a".to_owned()), 1);
        assert_eq!(refused.link.as_deref(), Some("https://x/#v1.a"));
        let long = Notice::copied("long", Some("40000".to_owned()), 1);
        assert!(long.is_bad && long.text.contains("save it as a file"), "{long:?}");
        assert!(Notice::copied("unable", None, 1).is_bad);
    }
}
