//! Stores the state that collectors need across restarts, in one JSON file for each collector.

use std::io::{self};
use std::path::PathBuf;

use resources_service::private;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The directory of the state files. Errors are logged, and never stop a collector from working.
#[derive(Debug, Clone, Default)]
pub(crate) struct Store {
    dir: Option<PathBuf>,
    is_read_only: bool,
    has_failed: bool,
}

impl Store {
    /// Without a directory, nothing is stored.
    pub(crate) fn new(dir: Option<PathBuf>) -> Self {
        Self { dir, ..Self::default() }
    }

    /// Disables saving. `--once` needs that, because it must not overwrite the state of a tracker
    /// that is running at the same time.
    pub(crate) fn read_only(self) -> Self {
        Self { is_read_only: true, ..self }
    }

    /// Whether saved state survives a restart.
    pub(crate) const fn is_persistent(&self) -> bool {
        self.dir.is_some()
    }

    /// Loads the state that the collector `kind` has saved.
    pub(crate) fn load<T: DeserializeOwned>(&self, kind: &str) -> Option<T> {
        let path = self.path(kind)?;
        let state = private::read(&path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
        if let Some(error) = state.as_ref().err().filter(|it| it.kind() != io::ErrorKind::NotFound)
        {
            tracing::warn!("cannot read {}: {error}; beginning without it", path.display());
        }
        state.ok()
    }

    /// Replaces the state file of `kind` atomically, and syncs it to disk.
    pub(crate) fn save(&mut self, kind: &str, state: &impl Serialize) {
        let Some(path) = self.path(kind).filter(|_| !self.is_read_only) else { return };
        let saved =
            serde_json::to_vec(state).map_err(Into::into).and_then(|it| private::write(&path, &it));
        let had_failed = std::mem::replace(&mut self.has_failed, saved.is_err());
        if let (Err(error), false) = (saved, had_failed) {
            tracing::warn!(
                "cannot write {}: {error}; recent changes will be lost at a restart",
                path.display()
            );
        }
    }

    fn path(&self, kind: &str) -> Option<PathBuf> {
        Some(self.dir.as_ref()?.join(format!("{kind}.json")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_only_store_loads_and_never_saves_and_a_damaged_file_counts_as_none() {
        let dir = tempfile::tempdir().unwrap();
        let mut store = Store::new(Some(dir.path().to_owned()));
        store.save("a", &1);
        let mut reader = store.clone().read_only();
        reader.save("a", &2);
        assert_eq!(reader.load("a"), Some(1));
        std::fs::write(dir.path().join("a.json"), "\0\0").unwrap();
        assert_eq!(store.load::<u8>("a"), None);
    }
}
