//! Reserves disk space by keeping a placeholder file, which is deleted when the disk is full.
//! History needs that space to recover, because even deleting rows requires free space.

use std::fs;
use std::path::{Path, PathBuf};

use resources_store::{Disk, private};

/// The size of the reserve. On a small disk it is at most a twentieth of the disk.
const RESERVE_BYTES: u64 = 16 << 20;

#[derive(Debug)]
pub(super) struct Reserve(PathBuf);

impl Reserve {
    pub(super) fn of(history: &Path) -> Self {
        Self(history.with_added_extension("reserve"))
    }

    /// Frees the reserved space. Returns whether there was any.
    pub(super) fn release(&self) -> bool {
        fs::remove_file(&self.0).is_ok()
    }

    /// Reserves the space, if `disk` can spare it.
    pub(super) fn keep(&self, disk: Disk) {
        let bytes = RESERVE_BYTES.min(disk.total_bytes / 20);
        if disk.free_bytes > disk.eviction_bytes() + bytes
            && let Ok(file) = private::options().write(true).create_new(true).open(&self.0)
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
