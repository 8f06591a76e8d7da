//! Keeps the log of hosts that were added in the dashboard, and of all hosts that were renamed or
//! removed, whether in the dashboard or in a terminal. A rename or removal is called a *move* here.
//!
//! The file lies next to `hub.json`, the hub's list of hosts, where the web server cannot change
//! it.

use std::path::{Path, PathBuf};

use resources_core::service::{Failure, now_ms};
use resources_model::contract::HostName;
use resources_web::protocol::{EnrollmentChange, EnrollmentChanges, HostMove};
use serde::{Deserialize, Serialize};

use crate::hub::files::{create_dir, lock, read, write};
use crate::hub::record::RECORD_DIR;

const FILE: &str = "changes.json";

/// The log keeps this many changes, and drops older ones.
const MAX_CHANGES: usize = 500;

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Action {
    Added,
    Renamed { from: HostName },
    Removed,
}

#[derive(Debug, Serialize, Deserialize)]
struct Entry {
    id: u64,
    at_ms: u64,
    by: String,
    host: HostName,
    action: Action,
    /// Whether the web server still has to apply this rename or removal to the settings that were
    /// made for the host in the dashboard.
    #[serde(default)]
    is_open: bool,
}

/// The content of `changes.json`.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct ChangeLog {
    /// The address by which the most recently added host reached the hub directly, that is, not
    /// through the web server's relay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) address: Option<String>,
    /// Newest first.
    changes: Vec<Entry>,
}

fn path(tls_dir: &Path) -> PathBuf {
    tls_dir.with_file_name(RECORD_DIR).join(FILE)
}

impl ChangeLog {
    pub(super) fn read(tls_dir: &Path) -> Result<Self, Failure> {
        let path = path(tls_dir);
        let Some(text) = read(&path)? else { return Ok(Self::default()) };
        serde_json::from_str(&text).map_err(|error| {
            let path = path.display();
            failure!("{path} is damaged: {error}; correct it, or delete it")
        })
    }

    /// Logs a completed change, and returns its summary.
    pub(super) fn append(
        tls_dir: &Path,
        by: &str,
        host: &HostName,
        action: Action,
        address: Option<String>,
    ) -> String {
        let (by, is_open) = (by.to_owned(), !matches!(action, Action::Added));
        let mut entry = Entry { id: 1, at_ms: now_ms(), by, host: host.clone(), action, is_open };
        let summary = entry.summary();
        let stored = Self::change(tls_dir, |log| {
            entry.id += log.changes.first().map_or(0, |newest| newest.id);
            log.changes.insert(0, entry);
            log.changes.truncate(MAX_CHANGES);
            log.address = address.or(log.address.take());
        });
        if let Err(failure) = stored {
            tracing::error!(
                "the change of {host} is missing from the dashboard's change log, and the \
                 dashboard's settings for it stay as they are: {failure}"
            );
        }
        summary
    }

    /// Records that the dashboard's settings have been updated for the changes with these `ids`.
    pub(super) fn close_moves(tls_dir: &Path, ids: &[u64]) -> Result<(), Failure> {
        Self::change(tls_dir, |log| {
            for entry in &mut log.changes {
                entry.is_open &= !ids.contains(&entry.id);
            }
        })
    }

    /// Edits the log under a lock, because both terminal commands and `hub serve` write it.
    fn change(tls_dir: &Path, change: impl FnOnce(&mut Self)) -> Result<(), Failure> {
        let dir = tls_dir.with_file_name(RECORD_DIR);
        create_dir(&dir)?;
        let _lock = lock(&dir.join(FILE).with_extension("lock"))?;
        let mut log = Self::read(tls_dir)?;
        change(&mut log);
        write(&path(tls_dir), &serde_json::to_string(&log).map_err(Failure::failed)?, 0o600)
    }

    /// The renames and removals for which the dashboard's settings have not been updated yet,
    /// oldest first.
    pub(super) fn open_moves(&self) -> Vec<HostMove> {
        let as_move = |entry: &Entry| HostMove {
            id: entry.id,
            at_ms: entry.at_ms,
            by: entry.by.clone(),
            from: entry.former().unwrap_or(&entry.host).clone(),
            to: entry.former().map(|_| entry.host.clone()),
        };
        self.changes.iter().rev().filter(|entry| entry.is_open).map(as_move).collect()
    }

    /// The log as the dashboard shows it. A rename can be undone unless a later change involves one
    /// of its names.
    pub(super) fn shown(&self) -> EnrollmentChanges {
        let show = |(index, entry): (usize, &Entry)| {
            let is_overtaken = |name: &HostName| {
                self.changes[..index].iter().flat_map(Entry::names).any(|later| later == name)
            };
            EnrollmentChange {
                id: entry.id,
                at_ms: entry.at_ms,
                by: entry.by.clone(),
                summary: entry.summary(),
                can_undo: entry.former().is_some() && !entry.names().any(is_overtaken),
                host: entry.host.clone(),
                former_host: entry.former().cloned(),
            }
        };
        EnrollmentChanges { changes: self.changes.iter().enumerate().map(show).collect() }
    }
}

impl Entry {
    const fn former(&self) -> Option<&HostName> {
        match &self.action {
            Action::Renamed { from } => Some(from),
            Action::Added | Action::Removed => None,
        }
    }

    fn names(&self) -> impl Iterator<Item = &HostName> {
        [&self.host].into_iter().chain(self.former())
    }

    fn summary(&self) -> String {
        let host = &self.host;
        match &self.action {
            // The dashboard has no undo button for an added host, because such a button would
            // delete the host's history without asking. So the summary explains how to undo it.
            Action::Added => format!("Added {host}; to undo this, remove it"),
            Action::Renamed { from } => format!("Renamed {from} to {host}"),
            Action::Removed => format!("Removed {host} with its history; that cannot be undone"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_knows_which_renames_can_be_undone_and_which_moves_are_open() {
        let dir = tempfile::tempdir().unwrap();
        let tls_dir = dir.path().join("tls");
        let host = |name| HostName::new(name).unwrap();
        for (name, action, address) in [
            ("a", Action::Added, Some("hub".to_owned())),
            ("b", Action::Renamed { from: host("a") }, None),
            ("d", Action::Renamed { from: host("c") }, None),
            ("a", Action::Removed, None),
        ] {
            ChangeLog::append(&tls_dir, "ada", &host(name), action, address);
        }
        let log = ChangeLog::read(&tls_dir).unwrap();
        let shown: Vec<_> = log.shown().changes.iter().map(|it| (it.id, it.can_undo)).collect();
        assert_eq!(shown, [(4, false), (3, true), (2, false), (1, false)]);
        assert_eq!(log.address.as_deref(), Some("hub"));

        ChangeLog::close_moves(&tls_dir, &[3]).unwrap();
        let open = ChangeLog::read(&tls_dir).unwrap().open_moves();
        let open: Vec<_> = open.into_iter().map(|it| (it.id, it.from, it.to)).collect();
        assert_eq!(open, [(2, host("a"), Some(host("b"))), (4, host("a"), None)]);
    }
}
