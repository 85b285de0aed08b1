//! Views of a session's current moment, for the picture and the panels.

use super::live::Live;
use crate::explain::dials::{self, SettingsView};
use crate::explain::inspect::{self, NodeDetail};
use crate::explain::journal::LogLine;
use crate::explain::stage::{self, Stores};
use crate::explain::view::{LogsView, RequestView, StageView, StoreView};
use crate::explain::{logs, requests};

/// Reads a session at its current event. [`super::Session::views`] creates it.
#[derive(Clone, Copy, Debug)]
pub struct Views<'a> {
    pub(super) live: &'a Live,
}

impl<'a> Views<'a> {
    /// View of the cluster without the keys of its stores, for the diagram.
    pub fn picture(self) -> StageView {
        self.view(Stores::LeftOut)
    }

    pub(super) fn view(self, stores: Stores) -> StageView {
        let asked = self.live.asked.iter().map(|(name, asked)| (name.as_str(), asked));
        let live = self.live;
        let mut view = stage::stage(&live.cluster, &live.narrator, asked, stores);
        for client in &mut view.clients {
            client.paused = live.paused.iter().any(|paused| paused.as_str() == client.name);
        }
        view
    }

    /// Details of a node; `None` if it does not exist.
    pub fn inspect(self, node: u8) -> Option<NodeDetail> {
        let detail = inspect::inspect(&self.live.cluster, node)?;
        let log = self.log(node).map(ToString::to_string).collect();
        Some(NodeDetail { log, ..detail })
    }

    /// The last lines of a node's own log, as etcd writes them, the oldest first.
    pub fn log(self, node: u8) -> impl Iterator<Item = &'a LogLine> {
        self.live.journal.of(node)
    }

    /// All settings, with warnings.
    pub fn settings(self) -> SettingsView {
        dials::settings(&self.live.cluster)
    }

    /// A window of the logs that starts at `from`, or their end.
    pub fn logs(self, from: Option<u64>, columns: u64) -> LogsView {
        logs::logs(&self.live.cluster, from, columns)
    }

    /// The store of a node, or the newest store of any running node.
    pub fn store(self, node: Option<u8>) -> Option<StoreView> {
        stage::store(&self.live.cluster, node)
    }

    /// Requests of clients, newest first, up to `most`. With `only_unknown`, only those with an
    /// unknown outcome.
    pub fn requests(self, most: usize, only_unknown: bool) -> Vec<RequestView> {
        requests::requests(&self.live.cluster, &self.live.calls, most, only_unknown)
    }
}
