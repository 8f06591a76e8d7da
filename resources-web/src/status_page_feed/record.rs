//! Keeps the record of the pages' earlier settings current, and stores it beside the history file.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::path::PathBuf;

use resources_core::service::now_ms;
use resources_history::read::current_name;
use resources_model::contract::HostName;
use resources_service::atomic_file;
use resources_status::{HostsPast, Pages, PastSettings};
use serde::Serialize;
use tokio::task::spawn_blocking;

use super::current::LiveView;
use crate::state::AppState;

pub(super) struct Record {
    pub(super) settings: PastSettings,
    /// `None` without a history file, and if there is a `problem`, so that the file stays as it is.
    file: Option<PathBuf>,
    /// Why the stored record cannot be read. The pages then have no past, rather than a wrong one.
    pub(super) problem: Option<String>,
    is_unstored: bool,
}

impl Record {
    pub(super) fn load(state: &AppState) -> Self {
        let (settings, file) = (PastSettings::default(), beside_history(state, "pages.json"));
        let mut record = Self { settings, file, problem: None, is_unstored: false };
        let Some(file) = &record.file else { return record };
        match std::fs::read(file).and_then(|json| Ok(serde_json::from_slice(&json)?)) {
            Ok(settings) => record.settings = settings,
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                record.problem = Some(format!(
                    "{} cannot be read: {error}; restore it, or delete it to report the past by today's \
                     settings, and restart the web server",
                    file.display()
                ));
                record.file = None;
            }
        }
        state.status_page.set_former_domains(record.settings.domains());
        record
    }

    /// Records `pages`, if they `may_be_edited`, and the checks in `view`.
    pub(super) fn add(&mut self, pages: &Pages, may_be_edited: bool, view: &LiveView, at_ms: u64) {
        let holds_ms = view.locations.holds_ms();
        let settings_of = |check: &str| view.settings_of(check, holds_ms.get(check).copied());
        self.is_unstored |= self.settings.record(pages, may_be_edited, settings_of, at_ms);
    }

    pub(super) fn keep_hosts_pasts(&mut self, page: &str, pasts: Vec<HostsPast>) {
        self.is_unstored |= self.settings.keep_hosts_pasts(page, pasts);
    }

    /// Applies and stores any change. A failure is retried with the next call.
    pub(super) async fn store(&mut self, state: &AppState) -> io::Result<()> {
        if self.is_unstored {
            state.status_page.set_former_domains(self.settings.domains());
        }
        self.follow_hosts(state).await;
        if let Some(file) = self.file.clone().filter(|_| self.is_unstored) {
            write_json(file, &self.settings).await?;
        }
        self.is_unstored = false;
        Ok(())
    }

    /// Gives the hosts that entries showed earlier the names under which history has them now.
    async fn follow_hosts(&mut self, state: &AppState) {
        let hosts = self.settings.former_hosts();
        let Some(reader) = state.history.reader().filter(|_| !hosts.is_empty()) else { return };
        let moved = reader.read(move |connection| {
            let mut moved = BTreeMap::new();
            for (host, at_ms) in hosts {
                let name = current_name(connection, host.as_str(), at_ms)?;
                if name.as_deref() != Some(host.as_str()) {
                    moved.insert((host, at_ms), name.and_then(|it| HostName::new(&it).ok()));
                }
            }
            Ok(moved)
        });
        if let Some(moved) = moved.await.ok().filter(|moved| !moved.is_empty()) {
            self.settings.move_hosts(&moved, now_ms());
            self.is_unstored = true;
        }
    }
}

/// The history file with another `extension`; `None` without a history file.
pub(super) fn beside_history(state: &AppState, extension: &str) -> Option<PathBuf> {
    Some(state.settings.args.history.file().ok()??.with_extension(extension))
}

pub(super) async fn write_json(file: PathBuf, value: &(impl Serialize + Sync)) -> io::Result<()> {
    let json = serde_json::to_vec(value)?;
    spawn_blocking(move || atomic_file::write(&file, &json, Some(0o600))).await?
}
