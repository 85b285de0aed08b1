//! Sharing by links and files: the actions, and their menu in the page's header.

use catalogue::t;
use lab_core::link::TITLE_CHARS_MAX;
use picture::icon::{self, icon};
use yew::prelude::*;

use crate::platform::dom;
use crate::platform::host::Outcome;

/// A way to pass on the current moment as a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Export {
    /// Copy the link.
    Link,
    /// Copy the HTML of a frame that shows the link.
    Frame,
    /// Open an embedded session in Raft Lab itself.
    OpenInLab,
}

/// An action on the session as a link or file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Share {
    /// Make a link to it.
    Export(Export),
    /// Set the title of the next link.
    SetTitle(String),
    /// Show how the opened moment came about.
    Watch,
    /// Continue from the opened moment.
    Continue,
    /// An export has finished.
    Exported(Export, Outcome),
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

/// The menu in the page's header. `static/book/book.js` closes it.
pub(crate) fn menu(on_share: &Callback<Share>) -> Html {
    let item = |name: String, path: &'static str, action: Share| {
        let onclick = on_share.reform(move |_: MouseEvent| action.clone());
        html! { <button type="button" {onclick}>{ icon(path) }{ name }</button> }
    };
    let oninput = on_share.reform(|event: InputEvent| Share::SetTitle(dom::value(&event)));
    html! {
        <details class="menu">
            <summary class="button" aria-label={t!("share-menu")}>
                { icon(icon::LINK) }
                <span>{ t!("share-menu") }</span>
            </summary>
            <div class="menu-items">
                <label>
                    { t!("share-title") }
                    <input
                        class="field"
                        autocomplete="off"
                        maxlength={TITLE_CHARS_MAX.to_string()}
                        placeholder={t!("share-title-example")}
                        {oninput}
                    />
                </label>
                { item(t!("share-copy-link"), icon::LINK, Share::Export(Export::Link)) }
                { item(t!("share-copy-frame"), icon::FRAME, Share::Export(Export::Frame)) }
                { item(t!("share-save-file"), icon::SAVE, Share::Save) }
                { item(t!("share-open-file"), icon::OPEN, Share::Choose) }
            </div>
        </details>
    }
}
