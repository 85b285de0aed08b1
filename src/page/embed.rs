//! The lab embedded in another page: the options in its address, and the link to Raft Lab.
//!
//! `static/embed/embed.js` parses the address; `docs/embedding.md` describes the options.

use catalogue::t;
use lab_core::explain::subjects::View;
use lab_core::lesson::{GoalData, GoalKind};
use lab_core::link::{LinkError, Shared};
use lab_core::session::{Opening, Session};
use yew::prelude::*;

use crate::page::frame_text::{Beat, read_story};
use crate::page::share::{Export, Share};
use crate::platform::host;
use crate::platform::json::Json;
use picture::icon::{self, icon};

/// The options in the address.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct EmbedOptions {
    nodes: Option<u64>,
    seed: Option<u64>,
    script: Option<String>,
    /// The open panel, or `none`.
    pub(crate) panel: Option<String>,
    /// The view of the picture.
    pub(crate) view: Option<View>,
    /// The speed, by its name in links.
    pub(crate) speed: Option<String>,
    /// Whether the clock starts paused.
    pub(crate) paused: bool,
    /// What the reader is to do, and the predicate that says whether it is done.
    task: Option<(String, String)>,
    /// Sentences to go through.
    pub(crate) story: Vec<Beat>,
    /// The page that the session belongs to, from the link.
    pub(crate) page: String,
}

impl EmbedOptions {
    /// Reads them from the address.
    pub(crate) fn read() -> EmbedOptions {
        let page = host::link_text().and_then(|text| Shared::parse(text).ok()).map(|it| it.place);
        let page = page.filter(|page| !page.is_empty()).unwrap_or("sandbox".to_owned());
        let json = Json::embed_options();
        EmbedOptions {
            nodes: json.number("nodes"),
            seed: json.number("seed"),
            script: json.text("script"),
            panel: json.text("panel"),
            view: json.text("view").and_then(|id| View::named(&id)),
            speed: json.text("speed"),
            paused: json.text("paused").is_some(),
            task: json.text("task").zip(json.text("goal")),
            story: json.text("story").map_or_else(Vec::new, |story| read_story(&story)),
            page,
        }
    }

    /// The start of the session: that of the sandbox, followed by the script.
    pub(crate) fn opening(&self, sandbox: Opening) -> Opening {
        let mut setup = match &self.script {
            Some(script) if !Session::is_saved(script) => format!("{}\n{script}", sandbox.setup),
            Some(_) | None => sandbox.setup,
        };
        if let Some(first) = self.story.first().filter(|first| !first.lines.is_empty()) {
            setup = format!("{setup}\n{}", first.lines);
        }
        let goal = |(text, predicate): &(String, String)| GoalData {
            id: "task".to_owned(),
            text: text.clone(),
            kind: GoalKind::Reach,
            predicate: predicate.clone(),
            ..GoalData::default()
        };
        Opening {
            // An invalid size is passed on, so that the session reports it.
            nodes: self.nodes.map_or(sandbox.nodes, |nodes| u8::try_from(nodes).unwrap_or(u8::MAX)),
            seed: self.seed.unwrap_or(sandbox.seed),
            setup,
            goals: self.task.iter().map(goal).collect(),
            ..sandbox
        }
    }

    /// What the reader is to do.
    pub(crate) fn task(&self) -> Option<&str> {
        self.task.as_ref().map(|(text, _)| text.as_str())
    }

    /// The saved session, if the script is one.
    pub(crate) fn saved_session(&self) -> Option<Result<Shared, LinkError>> {
        let script = self.script.clone().filter(|script| Session::is_saved(script))?;
        Some(Shared::parse(script))
    }
}

/// The link that opens the same event in Raft Lab itself.
pub(crate) fn open_in_lab(on_share: &Callback<Share>) -> Html {
    let onclick = on_share.reform(|event: MouseEvent| {
        event.prevent_default();
        Share::Export(Export::OpenInLab)
    });
    html! {
        <a
            class="button way-out"
            href="sandbox.html"
            target="_blank"
            title={t!("embed-open-in-lab-title")}
            {onclick}
        >
            { icon(icon::AWAY) }
            <span>{ t!("embed-open-in-lab") }</span>
        </a>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sandbox() -> Opening {
        let setup = "until leader".to_owned();
        Opening { nodes: 5, seed: 1, setup, ..Opening::default() }
    }

    fn scripted(script: &str) -> EmbedOptions {
        EmbedOptions { script: Some(script.to_owned()), ..EmbedOptions::default() }
    }

    #[test]
    fn runs_the_script_after_the_start_of_the_sandbox() {
        let options = EmbedOptions { nodes: Some(3), seed: Some(7), ..scripted("crash leader") };
        let opening = options.opening(sandbox());
        assert_eq!((opening.nodes, opening.seed), (3, 7));
        assert_eq!(opening.setup, "until leader\ncrash leader");
        assert_eq!(options.saved_session(), None);
    }

    #[test]
    fn judges_a_task_and_begins_a_story() {
        let task = Some(("Crash the leader.".to_owned(), "crashed n1".to_owned()));
        let story = read_story("$ crash n2\nA node is down.\n\n$ restart\nIt is back.");
        let options = EmbedOptions { task, story, ..EmbedOptions::default() };
        let mut session = Session::new(options.opening(sandbox())).expect("a good start");
        assert!(session.cluster().nodes().any(|node| node.is_crashed()));
        assert!(!session.goals()[0].reached);
        session.act("crash n1").expect("a line");
        assert!(session.goals()[0].reached);
    }

    #[test]
    fn rejects_an_invalid_cluster_size() {
        let options = EmbedOptions { nodes: Some(257), ..EmbedOptions::default() };
        assert!(Session::new(options.opening(sandbox())).is_err());
    }

    #[test]
    fn opens_a_saved_session() {
        let options = scripted("# raft-lab session 1\nnodes 3\nseed 1\n# at event 0\n");
        assert_eq!(options.opening(sandbox()).setup, "until leader");
        assert!(matches!(options.saved_session(), Some(Ok(_))));
    }
}
