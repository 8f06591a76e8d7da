//! The log of the machines that were added, renamed and removed on the page. It lies beside the hub's
//! record, where the web server cannot change it.

use std::path::{Path, PathBuf};

use resources_core::contract::HostName;
use resources_core::service::{Failure, now_ms};
use resources_web::protocol::{MachineChange, MachineChanges};
use serde::{Deserialize, Serialize};

use crate::hub::files::{make_folder, read, write};
use crate::hub::record::FOLDER;

const FILE: &str = "changes.json";

/// Older changes are dropped.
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
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Log {
    /// The address by which the last machine reached the hub without the relay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) address: Option<String>,
    /// The newest first.
    changes: Vec<Entry>,
}

fn path(certificates: &Path) -> PathBuf {
    certificates.with_file_name(FOLDER).join(FILE)
}

impl Log {
    pub(super) fn read(certificates: &Path) -> Result<Self, Failure> {
        let path = path(certificates);
        let Some(text) = read(&path)? else { return Ok(Self::default()) };
        serde_json::from_str(&text).map_err(|error| {
            let path = path.display();
            Failure::failed(format_args!("{path} is damaged: {error}; correct it, or delete it"))
        })
    }

    /// Logs a change that was made. If the file cannot be written, the log of the service still has it.
    pub(super) fn append(
        certificates: &Path,
        by: &str,
        host: &HostName,
        action: Action,
        address: Option<String>,
    ) {
        let mut entry =
            Entry { id: 1, at_ms: now_ms(), by: by.to_owned(), host: host.clone(), action };
        tracing::info!("{by}: {}", entry.summary());
        let stored = Self::read(certificates).and_then(|mut log| {
            entry.id += log.changes.first().map_or(0, |newest| newest.id);
            log.changes.insert(0, entry);
            log.changes.truncate(MAX_CHANGES);
            log.address = address.or(log.address);
            make_folder(&certificates.with_file_name(FOLDER))?;
            let text = serde_json::to_string(&log).map_err(Failure::failed)?;
            write(&path(certificates), &text, 0o600)
        });
        if let Err(failure) = stored {
            tracing::error!("the change of {host} is missing in the page's list: {failure}");
        }
    }

    pub(super) fn shown(&self) -> MachineChanges {
        let show = |(index, entry): (usize, &Entry)| {
            let is_overtaken = |name: &HostName| {
                self.changes[..index].iter().flat_map(Entry::names).any(|later| later == name)
            };
            MachineChange {
                id: entry.id,
                at_ms: entry.at_ms,
                by: entry.by.clone(),
                summary: entry.summary(),
                can_undo: entry.former().is_some() && !entry.names().any(is_overtaken),
                host: entry.host.clone(),
                former_host: entry.former().cloned(),
            }
        };
        MachineChanges { changes: self.changes.iter().enumerate().map(show).collect() }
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
            // An undo would delete history without asking.
            Action::Added => format!("Added {host}; to take that back, remove it"),
            Action::Renamed { from } => format!("Renamed {from} to {host}"),
            Action::Removed => format!("Removed {host} with its history; that cannot be undone"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_rename_whose_names_did_not_change_since_can_be_undone() {
        let folder = tempfile::tempdir().unwrap();
        let certificates = folder.path().join("tls");
        let host = |name| HostName::new(name).unwrap();
        for (name, action, address) in [
            ("a", Action::Added, Some("hub".to_owned())),
            ("b", Action::Renamed { from: host("a") }, None),
            ("d", Action::Renamed { from: host("c") }, None),
            ("a", Action::Removed, None),
        ] {
            Log::append(&certificates, "ada", &host(name), action, address);
        }
        let log = Log::read(&certificates).unwrap();
        let shown: Vec<_> = log.shown().changes.iter().map(|it| (it.id, it.can_undo)).collect();
        assert_eq!(shown, [(4, false), (3, true), (2, false), (1, false)]);
        assert_eq!(log.address.as_deref(), Some("hub"));
    }
}
