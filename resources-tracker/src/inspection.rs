//! Reads the files that the inspector writes for the tracker. Each file has one *list*: a table of
//! things of one kind, such as `container` or `smart`.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use resources_core::service::now_ms;
use resources_model::contract::{Item, List, LogLines};

use crate::regular_file::{self, modified_ms};

/// The size limit of each file.
const MAX_BYTES: u64 = 1 << 20;

const STALE: &str = "the inspector no longer reports; start the service resources-inspector";

/// The list of one kind that the inspector last wrote.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Inspection {
    /// If the list has an `error`, its items are out of date, but their names may still be useful.
    pub(crate) list: List,
    /// Whether the inspector has stopped refreshing the file.
    pub(crate) is_stale: bool,
}

impl Inspection {
    /// Reads the file for `kind`; `None` if it does not exist.
    pub(crate) fn read(dir: &Path, kind: &str) -> Option<Self> {
        if !dir.symlink_metadata().ok()?.is_dir() {
            return None;
        }
        let path = dir.join(format!("{kind}.json"));
        let read = path.symlink_metadata().and_then(|file| {
            let list: List = serde_json::from_slice(&regular_file::read(&path, &file, MAX_BYTES)?)?;
            // Take the absolute difference, because the clock may have been set back.
            Ok((now_ms().abs_diff(modified_ms(&file)) > list.stale_after_ms(), list))
        });
        Some(match read {
            Ok((false, mut list)) => {
                let mut logs = read_logs(&Self::logs_path(dir, kind)).unwrap_or_default();
                for item in &mut list.items {
                    item.log_lines = logs.remove(&item.name).unwrap_or_default();
                }
                Self { list, is_stale: false }
            }
            Ok((true, mut list)) => {
                list.error = Some(STALE.into());
                Self { list, is_stale: true }
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
            Err(error) => {
                let reason = format!("cannot read {}: {error}", path.display());
                Self { list: List::new(kind, 1).with_error(&reason), is_stale: false }
            }
        })
    }

    /// The file with the log lines of `kind`, which other users cannot read.
    pub(crate) fn logs_path(dir: &Path, kind: &str) -> PathBuf {
        dir.join(format!("{kind}.logs"))
    }

    /// The value of `item` in the column `name`.
    pub(crate) fn value(&self, item: &Item, name: &str) -> Option<f64> {
        self.list.value(item, name)
    }
}

/// Reads the log lines, by item name. Errors are discarded, as they could quote a log line.
fn read_logs(path: &Path) -> Option<BTreeMap<Box<str>, LogLines>> {
    let bytes = regular_file::read(path, &path.symlink_metadata().ok()?, MAX_BYTES).ok()?;
    serde_json::from_slice(&bytes).ok()
}
