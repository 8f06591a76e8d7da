//! Records the changes to the dashboard's table (the settings that were changed in the dashboard),
//! to detect conflicts and to undo changes. For undoing, the log contains the former values,
//! including secrets. The id of the latest change is the table's *revision*.

use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::files::{read_shared, write_shared};
use super::lists;
use super::messages::{Change, Changed, Edit, EditError, EditErrorKind, SettingsOperation};
use super::tree::{Depth, diff, get, overlap, set};
use crate::now_ms;

/// The name of the log's file. Each part of the settings has one, in its own directory.
pub const LOG_FILE: &str = "changes.json";

/// The limits on the number and the total size of changes. Beyond either, the oldest changes are
/// dropped.
const MAX_CHANGES: usize = 500;
const MAX_BYTES: usize = 2 << 20;

/// The author that is recorded for manual edits of the dashboard's file.
const MANUAL_AUTHOR: &str = "an edit of the file";

/// The author by which manual edits are recognised in the logs of older versions, which lack
/// `last_requested_id`. Unlike `MANUAL_AUTHOR`, it must never be reworded.
const STORED_MANUAL_AUTHOR: &str = "an edit of the file";

/// The recent changes of one part, as they are stored in [`LOG_FILE`].
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Log {
    /// Oldest first.
    pub(super) changes: Vec<Change>,
    /// The dashboard's table after the last change.
    table: Map<String, Value>,
    /// The id of the last change that was requested in the dashboard. All later changes are manual
    /// edits. Absent in the logs of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    last_requested_id: Option<u64>,
}

/// The dashboard's table after the last change that is logged in `dir`. It is empty without a log.
#[doc(hidden)]
#[must_use]
pub fn logged_table(dir: &Path) -> Value {
    Log::read(dir).unwrap_or_default().table.into()
}

impl Log {
    pub(super) fn read(dir: &Path) -> Result<Self, String> {
        let file = dir.join(LOG_FILE);
        let name = file.display();
        match read_shared(&file).map_err(|error| format!("{name}: {error}"))? {
            None => Ok(Self::default()),
            Some(bytes) => serde_json::from_slice(&bytes).map_err(|_| {
                format!("{name} is damaged; restore it, or delete it to begin a new log of changes")
            }),
        }
    }

    pub(super) fn write(&self, dir: &Path) -> io::Result<()> {
        write_shared(&dir.join(LOG_FILE), &serde_json::to_vec(self)?)
    }

    pub(super) fn revision(&self) -> u64 {
        self.changes.last().map_or(0, |change| change.id)
    }

    /// The id of the last change that was requested in the dashboard, or 0.
    fn last_requested_id(&self) -> u64 {
        self.last_requested_id.unwrap_or_else(|| {
            let requested = self.changes.iter().rfind(|change| change.by != STORED_MANUAL_AUTHOR);
            requested.map_or(0, |change| change.id)
        })
    }

    /// Records a change that was requested in the dashboard. Its edits at `paths` produced the
    /// table `after`.
    pub(super) fn add(
        &mut self,
        by: String,
        undoes: Option<u64>,
        part_of: Option<SettingsOperation>,
        paths: Vec<Vec<String>>,
        after: &Value,
    ) -> Change {
        let change = self.append(by, undoes, part_of, paths, after);
        self.last_requested_id = Some(change.id);
        change
    }

    fn append(
        &mut self,
        by: String,
        undoes: Option<u64>,
        part_of: Option<SettingsOperation>,
        mut paths: Vec<Vec<String>>,
        after: &Value,
    ) -> Change {
        // Record only the outermost paths, once each. The log stores the whole value at each path,
        // so a small request with repeated or nested paths could otherwise store a large value many
        // times.
        paths.sort();
        paths.dedup_by(|inner, outer| inner.starts_with(outer));
        let table = after.as_object().cloned().unwrap_or_default();
        let before = Value::Object(std::mem::replace(&mut self.table, table));
        let changed = paths.into_iter().map(|path| Changed {
            before: get(&before, &path).clone(),
            after: get(after, &path).clone(),
            path,
        });
        let (id, edits) = (self.revision().saturating_add(1), changed.collect());
        let change =
            Change { id, at_ms: now_ms(), by, edits, undoes, part_of, warnings: Vec::new() };
        let mut bytes = 0;
        let fitting = self.changes.iter().rev().take(MAX_CHANGES - 1).take_while(|older| {
            bytes += serde_json::to_vec(older).map_or(0, |json| json.len());
            bytes <= MAX_BYTES
        });
        let dropped = self.changes.len() - fitting.count();
        self.changes.drain(..dropped);
        self.changes.push(change.clone());
        change
    }

    /// Records manual edits of the file, whose table is now `dashboard`, as a change. A form that
    /// was opened before those edits then gets a conflict instead of overwriting them. Returns
    /// whether there were any.
    pub(super) fn catch_up(&mut self, dashboard: &Value) -> bool {
        let changed = diff(&Value::Object(self.table.clone()), dashboard, Depth::Entries);
        let paths: Vec<_> = changed.into_iter().map(|changed| changed.path).collect();
        let has_changed = !paths.is_empty();
        if has_changed {
            self.last_requested_id = Some(self.last_requested_id());
            self.append(MANUAL_AUTHOR.to_owned(), None, None, paths, dashboard);
        }
        has_changed
    }

    /// The latest table, followed by the table before each of the latest manual edits, newest
    /// first.
    pub(super) fn recent_tables(&self) -> impl Iterator<Item = Value> {
        let requested_id = self.last_requested_id();
        let manual = self.changes.iter().rev().take_while(move |change| change.id > requested_id);
        [u64::MAX].into_iter().chain(manual.map(|change| change.id)).map(|id| self.table_before(id))
    }

    /// The dashboard's table before the change `id`.
    pub(super) fn table_before(&self, id: u64) -> Value {
        let mut table = Value::Object(self.table.clone());
        let since = self.changes.iter().rev().take_while(|change| change.id >= id);
        for Changed { path, before, .. } in since.flat_map(|change| &change.edits) {
            set(&mut table, path, before.clone());
        }
        table
    }

    /// Fails if `edits` would overwrite a change that was made after the revision `seen`.
    pub(super) fn check_unseen(&self, seen: u64, edits: &[Edit]) -> Result<(), EditError> {
        let has_gap = self.changes.first().is_some_and(|oldest| oldest.id.saturating_sub(1) > seen);
        if has_gap || seen > self.revision() {
            let reason = "the settings were changed or restored meanwhile; look at them again";
            return Err(EditError::of(EditErrorKind::Conflict, reason));
        }
        let conflict = edits.iter().find_map(|edit| {
            let later = self.changes.iter().rfind(|change| {
                change.id > seen && change.edits.iter().any(|it| touches(it, edit))
            })?;
            Some(conflict(
                &edit.path,
                format!(
                    "{} changed this in the meantime; review their change, then save again",
                    later.by
                ),
            ))
        });
        conflict.map_or(Ok(()), Err)
    }

    /// The edits that undo the change `id` in `dashboard`.
    pub(super) fn undoing(&self, id: u64, dashboard: &Value) -> Result<Vec<Edit>, EditError> {
        let change = self.changes.iter().find(|change| change.id == id).ok_or_else(|| {
            EditError::of(EditErrorKind::Invalid, format_args!("the log has no change {id}"))
        })?;
        let undo = |Changed { path, before, after }: &Changed| {
            let now = get(dashboard, path);
            let former =
                if now == after { Some(before.clone()) } else { lists::undone(now, before, after) };
            if let Some(value) = former {
                return Ok(Edit { path: path.clone(), value, entry: None });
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
        self.changes
            .iter()
            .rfind(|change| change.edits.iter().any(|edit| overlap(&edit.path, path)))
    }
}

/// Whether `edit` would overwrite the earlier edit `changed`.
fn touches(changed: &Changed, edit: &Edit) -> bool {
    let is_new = |entry| lists::has(&changed.after, entry) && !lists::has(&changed.before, entry);
    overlap(&changed.path, &edit.path) && edit.entry.as_ref().is_none_or(is_new)
}

fn conflict(path: &[String], reason: String) -> EditError {
    EditError { kind: EditErrorKind::Conflict, ..EditError::at(path, reason) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn cpu(value: u8) -> Value {
        json!({ "cpu": value })
    }

    /// A log with one requested change, followed by two manual edits.
    fn log() -> Log {
        let mut log = Log::default();
        log.add("ada".to_owned(), None, None, vec![vec!["cpu".to_owned()]], &cpu(1));
        assert!(log.catch_up(&cpu(2)) && log.catch_up(&cpu(3)));
        log
    }

    #[test]
    fn manual_edits_are_recognised_whatever_their_author_is_called() {
        let mut log = log();
        log.changes.iter_mut().for_each(|change| change.by = "reworded".to_owned());
        assert_eq!(log.recent_tables().collect::<Vec<_>>(), [cpu(3), cpu(2), cpu(1)]);
    }

    #[test]
    fn manual_edits_in_an_older_log_are_recognised_by_their_author() {
        let mut stored = serde_json::to_value(log()).unwrap();
        stored.as_object_mut().unwrap().remove("last_requested_id").unwrap();
        for manual in [1, 2] {
            stored["changes"][manual]["by"] = "an edit of the file".into();
        }
        let log: Log = serde_json::from_value(stored).unwrap();
        assert_eq!(log.recent_tables().collect::<Vec<_>>(), [cpu(3), cpu(2), cpu(1)]);
    }
}
