//! Keeps the record of the pages' earlier settings current, and stores it beside the history file.

use std::io::{self, ErrorKind};
use std::path::PathBuf;

use resources_history::read::{follow_host, host_id, named_ms, removed_ms};
use resources_model::contract::HostName;
use resources_service::private;
use resources_status::{HostMove, HostMoves, Pages, PastSettings};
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
        let (settings, file) =
            (PastSettings::default(), beside_history(state, resources_status::PAST_SETTINGS));
        let mut record = Self { settings, file, problem: None, is_unstored: false };
        let Some(file) = &record.file else { return record };
        match private::read(file).and_then(|json| Ok(serde_json::from_slice(&json)?)) {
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

    /// Applies and stores any change. A failure is retried with the next call.
    pub(super) async fn store(&mut self, state: &AppState) -> io::Result<()> {
        if self.is_unstored {
            state.status_page.set_former_domains(self.settings.domains());
        }
        if let Some(file) = self.file.clone().filter(|_| self.is_unstored) {
            write_json(file, &self.settings).await?;
        }
        self.is_unstored = false;
        Ok(())
    }

    /// Gives the hosts of entries the names under which history has their uptime now. Returns whether
    /// one has moved.
    pub(super) async fn follow_hosts(&mut self, state: &AppState) -> bool {
        let hosts = self.settings.hosts();
        let Some(reader) = state.history.reader().filter(|_| !hosts.is_empty()) else {
            return false;
        };
        let moves = reader.read(move |connection| {
            let (connection, mut moves) = (&connection.unchecked_transaction()?, HostMoves::new());
            for host in hosts {
                let name = host.name.as_str();
                let mut at_ms = host.at_ms;
                if host.is_interim && host_id(connection, name)?.is_none() {
                    at_ms = at_ms.min(removed_ms(connection, name)?.unwrap_or(at_ms));
                }
                let moved = follow_host(connection, name, at_ms)?;
                let until_ms =
                    moved.as_ref().map_or(i64::MAX.cast_unsigned(), |it| *it.times_ms.start());
                let named_ms = match host.is_first {
                    true => None,
                    false => named_ms(connection, name, at_ms..=until_ms)?.filter(|ms| *ms > at_ms),
                };
                let to = moved.and_then(|it| Some((HostName::new(&it.name).ok()?, it.times_ms)));
                let to = to.filter(|(name, _)| *name != host.name);
                if named_ms.is_some() || to.is_some() {
                    moves.insert(host, HostMove { named_ms, to });
                }
            }
            Ok(moves)
        });
        let Some(moves) = moves.await.ok().filter(|it| !it.is_empty()) else { return false };
        self.settings.move_hosts(&moves);
        self.is_unstored = true;
        true
    }
}

/// The history file with another `extension`; `None` without a history file.
pub(super) fn beside_history(state: &AppState, extension: &str) -> Option<PathBuf> {
    Some(state.settings.args.history.file().ok()??.with_extension(extension))
}

pub(super) async fn write_json(file: PathBuf, value: &(impl Serialize + Sync)) -> io::Result<()> {
    let json = serde_json::to_vec(value)?;
    spawn_blocking(move || private::write(&file, &json)).await?
}
