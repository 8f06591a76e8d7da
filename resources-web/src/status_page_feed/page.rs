//! Builds the models of one status page, and keeps what must last from one model to the next.

use std::collections::BTreeMap;
use std::path::PathBuf;

use resources_core::service::now_ms;
use resources_service::private;
use resources_status::defaults::MAIN_PAGE;
use resources_status::{Observed, Published, Rendered, ReportMonth};
use tokio::task::{JoinError, spawn_blocking};

use super::current::CurrentStates;
use super::record::{beside_history, write_json};
use crate::state::AppState;

#[derive(Default)]
pub(super) struct PageState {
    pub(super) shown: Option<CurrentStates>,
    /// Whether the last two models had the same states.
    pub(super) is_settled: bool,
    /// The outages and whole months that were last read, by the entry's name. They are
    /// used while history cannot be read, so that no incident leaves the page and returns as new.
    last_read: BTreeMap<String, Observed>,
    /// The incidents and feed entries that the page has shown. They are kept across restarts, so
    /// that their ids stay the same.
    pub(super) published: Published,
    pub(super) file_stem: String,
    /// The file in which `published` is stored; `None` without a history file.
    published_file: Option<PathBuf>,
    /// The revision of `published` in that file.
    stored: Option<u64>,
}

impl PageState {
    /// Loads what the page with this [`file_stem`](resources_status::PastPage::file_stem) has published.
    pub(super) fn load(state: &AppState, stem: &str) -> Self {
        let extension =
            if stem == MAIN_PAGE { "status.json" } else { &format!("status.{stem}.json") };
        let published_file = beside_history(state, extension);
        let json = published_file.as_ref().and_then(|file| private::read(file).ok());
        let published: Published =
            json.and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default();
        let (stored, file_stem) = (published.revision(), stem.to_owned());
        Self { published, file_stem, published_file, stored, ..Self::default() }
    }

    /// Builds a model from the current states, and from each entry's `past` if that could be read.
    pub(super) async fn build(
        &mut self,
        current: CurrentStates,
        past: Option<Vec<Observed>>,
        months: Vec<ReportMonth>,
    ) -> Result<Rendered, JoinError> {
        let CurrentStates { file, flow, mut observed } = current;
        let is_unread = past.is_none();
        let (known, mut past) = (std::mem::take(&mut self.last_read), past.into_iter().flatten());
        for (name, entry) in file.names().zip(&mut observed) {
            let past =
                past.next().or_else(|| known.get(name).cloned()).unwrap_or(Observed::UNKNOWN);
            let months = past.months.iter().filter(|it| !it.is_running).cloned().collect();
            self.last_read.insert(
                name.to_owned(),
                Observed { months, outages: past.outages.clone(), ..Observed::UNKNOWN },
            );
            (entry.periods, entry.since_first) = (past.periods, past.since_first);
            (entry.months, entry.outages, entry.is_unread) = (past.months, past.outages, is_unread);
        }
        let mut published = self.published.clone();
        let build =
            move || (Rendered::new(&mut published, &file, &observed, flow, now_ms()), published);
        let (rendered, published) = spawn_blocking(build).await?;
        self.published = published;
        Ok(rendered.with_months(months))
    }

    /// Stores `published` if it has changed. A failure is retried with the next model.
    pub(super) async fn store(&mut self) -> std::io::Result<()> {
        let revision = self.published.revision();
        if let Some(file) = self.published_file.clone().filter(|_| revision != self.stored) {
            write_json(file, &self.published).await?;
            self.stored = revision;
        }
        Ok(())
    }
}
