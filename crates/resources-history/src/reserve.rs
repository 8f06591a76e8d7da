//! A file that holds room for the day when the disk is full: deleting rows needs some, too.

use std::fs;
use std::path::{Path, PathBuf};

use resources_store::Disk;

/// Size of the reserve, on a disk that is at least 20 times as large.
const RESERVE_BYTES: u64 = 16 << 20;

#[derive(Debug)]
pub(super) struct Reserve(PathBuf);

impl Reserve {
    pub(super) fn of(history: &Path) -> Self {
        Self(history.with_added_extension("reserve"))
    }

    /// Gives its room back. Returns whether it had any.
    pub(super) fn release(&self) -> bool {
        fs::remove_file(&self.0).is_ok()
    }

    /// Takes its room, if `disk` can spare it.
    pub(super) fn keep(&self, disk: Disk) {
        let bytes = RESERVE_BYTES.min(disk.total_bytes / 20);
        if disk.free_bytes > disk.scarce_bytes() + bytes
            && let Ok(file) = fs::File::create_new(&self.0)
        {
            #[cfg(target_os = "linux")]
            if let Err(error) =
                rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, bytes)
            {
                tracing::debug!(%error, "this file system reserves no room");
            }
            drop(file);
        }
    }
}
