//! Tracks the data that the spool has written to its segment files but not yet synced to disk, and
//! performs the sync.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use tokio::time::Instant;

use super::directory;

/// The minimum time between two syncs.
pub(super) const SYNC_PERIOD: Duration = Duration::from_secs(5);

/// The maximum number of full segments that are kept open for the next sync. Further segments are
/// not synced, but the kernel writes them back by itself within half a minute.
const MAX_FULL_SEGMENTS: usize = 16;

/// The files that the next sync must cover, and the time of the last sync.
#[derive(Debug, Default)]
pub(super) struct Unsynced {
    /// The full segments with unsynced records.
    full: Vec<File>,
    /// Whether the open segment has unsynced records.
    pub(super) open: bool,
    /// Whether a file was created in the directory.
    pub(super) dir: bool,
    last: Option<Instant>,
}

impl Unsynced {
    /// Takes over `file`, the formerly open segment, which is now full.
    pub(super) fn close(&mut self, file: File) {
        if std::mem::take(&mut self.open) && self.full.len() < MAX_FULL_SEGMENTS {
            self.full.push(file);
        }
    }

    /// When the next sync is due; `None` if everything is synced.
    pub(super) fn due_at(&self, now: Instant) -> Option<Instant> {
        let any = self.open || !self.full.is_empty();
        any.then(|| self.last.map_or(now, |last| last + SYNC_PERIOD))
    }

    /// Prepares a sync of everything written so far, including the open segment.
    pub(super) fn begin(
        &mut self,
        dir: &Path,
        open: Option<&File>,
        now: Instant,
    ) -> io::Result<SyncTask> {
        self.last = Some(now);
        let open = open.filter(|_| self.open).map(File::try_clone).transpose()?;
        self.open = false;
        let files = std::mem::take(&mut self.full).into_iter().chain(open).collect();
        let dir = std::mem::take(&mut self.dir).then(|| dir.to_owned());
        Ok(SyncTask { files, dir })
    }
}

/// Syncs files to disk, which can block for a long time.
#[derive(Debug, Default)]
pub(crate) struct SyncTask {
    pub(super) files: Vec<File>,
    pub(super) dir: Option<PathBuf>,
}

impl SyncTask {
    /// Blocks until all data is on disk.
    pub(crate) fn run(self) -> io::Result<()> {
        self.files.iter().try_for_each(File::sync_data)?;
        self.dir.as_deref().map_or(Ok(()), directory::sync)
    }
}
