//! The record of changes. It has the former values, secrets too, so that a change can be undone.

use std::io;
use std::path::Path;

use serde_json::Value;

use super::files::{read_shared, write_shared};
use super::messages::{Change, Changed, Edit, Refusal, RefusalKind};
use super::tree::{get, overlap};

/// Its name in the folder of a part.
pub const LOG_FILE: &str = "changes.json";

/// Beyond either limit the oldest changes are dropped.
const MAX_CHANGES: usize = 500;
const MAX_BYTES: usize = 2 << 20;

/// Oldest first.
#[derive(Clone, Default)]
pub(super) struct Log(pub(super) Vec<Change>);

impl Log {
    pub(super) fn read(folder: &Path) -> Result<Self, String> {
        let file = folder.join(LOG_FILE);
        let name = file.display();
        match read_shared(&file).map_err(|error| format!("{name}: {error}"))? {
            None => Ok(Self::default()),
            Some(bytes) => serde_json::from_slice(&bytes).map(Self).map_err(|_| {
                format!("{name} is damaged; restore it, or delete it to begin a new log of changes")
            }),
        }
    }

    pub(super) fn write(&self, folder: &Path) -> io::Result<()> {
        let mut kept = &self.0[self.0.len().saturating_sub(MAX_CHANGES)..];
        loop {
            let bytes = serde_json::to_vec(kept)?;
            if bytes.len() <= MAX_BYTES || kept.len() == 1 {
                return write_shared(&folder.join(LOG_FILE), &bytes);
            }
            kept = &kept[kept.len().div_ceil(8)..];
        }
    }

    pub(super) fn revision(&self) -> u64 {
        self.0.last().map_or(0, |change| change.id)
    }

    /// Refuses `edits` that would overwrite a change after the revision `seen`.
    pub(super) fn check_unseen(&self, seen: u64, edits: &[Edit]) -> Result<(), Refusal> {
        let has_gap = self.0.first().is_some_and(|oldest| oldest.id.saturating_sub(1) > seen);
        if has_gap || seen > self.revision() {
            let reason = "the settings were changed or restored meanwhile; look at them again";
            return Err(Refusal::of(RefusalKind::Conflict, reason));
        }
        let conflict = edits.iter().find_map(|edit| {
            let later = self.last_of(&edit.path).filter(|change| change.id > seen)?;
            Some(conflict(
                &edit.path,
                format!("{} changed this meanwhile; look at it again", later.by),
            ))
        });
        conflict.map_or(Ok(()), Err)
    }

    /// The edits that take the change `id` back in `page`.
    pub(super) fn undoing(&self, id: u64, page: &Value) -> Result<Vec<Edit>, Refusal> {
        let change = self.0.iter().find(|change| change.id == id).ok_or_else(|| {
            Refusal::of(RefusalKind::Wrong, format_args!("the log has no change {id}"))
        })?;
        let undo = |Changed { path, before, after }: &Changed| {
            if get(page, path) == after {
                return Ok(Edit { path: path.clone(), value: before.clone() });
            }
            let reason = match self.last_of(path).filter(|later| later.id > id) {
                Some(later) => format!("{} changed this again; undo that first", later.by),
                None => "this was changed in the file since; change it back by hand".to_owned(),
            };
            Err(conflict(path, reason))
        };
        change.edits.iter().map(undo).collect()
    }

    fn last_of(&self, path: &[String]) -> Option<&Change> {
        self.0.iter().rfind(|change| change.edits.iter().any(|edit| overlap(&edit.path, path)))
    }
}

fn conflict(path: &[String], reason: String) -> Refusal {
    Refusal { kind: RefusalKind::Conflict, ..Refusal::at(path, reason) }
}
