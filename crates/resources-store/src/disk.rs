//! Measures the free space on a database's disk, and defines when it is low and when it is full.

use std::fmt;
use std::path::Path;

use resources_core::bus::{Bus, Protocol};
use resources_model::quantity;
use rusqlite::ErrorCode;

const MB: u64 = 1_000_000;
const GB: u64 = 1_000 * MB;

/// The free bytes below which the broker of `bus` stops accepting messages, as our installations
/// configure it.
pub fn broker_limit(bus: &Bus) -> u64 {
    let protocol = bus.inspectable().and_then(|config| config.url.protocol());
    if protocol == Some(Protocol::Amqp) { GB } else { 0 }
}

/// Whether `error` occurred because the disk of `path` is full. When SQLite cannot create or map a
/// file, it reports a general error instead of `DiskFull`. For such an error the disk's free space
/// decides.
pub fn is_out_of_space(error: &rusqlite::Error, path: &Path) -> bool {
    match error.sqlite_error_code() {
        Some(ErrorCode::DiskFull) => true,
        Some(ErrorCode::SystemIoFailure | ErrorCode::CannotOpen) => {
            Disk::of(path, 0).is_some_and(|disk| disk.is_full())
        }
        _ => false,
    }
}

/// The free space of a file system, which a broker may share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Disk {
    /// The size of the file system.
    pub total_bytes: u64,
    /// The bytes that a user other than root may still write; 0 when no inode is left.
    pub free_bytes: u64,
    /// The free space below which the broker stops accepting messages, or 0; see [`broker_limit`].
    pub broker_limit: u64,
}

impl Disk {
    /// The disk on which `path` is, or would be created; `None` when the system reports no size.
    #[cfg(unix)]
    pub fn of(path: &Path, broker_limit: u64) -> Option<Self> {
        let path = std::path::absolute(path).ok()?;
        let found = path.ancestors().find_map(|path| rustix::fs::statvfs(path).ok())?;
        let total_bytes = found.f_blocks.saturating_mul(found.f_frsize);
        let lacks_inodes = found.f_files > 0 && found.f_favail == 0;
        let free_bytes =
            if lacks_inodes { 0 } else { found.f_bavail.saturating_mul(found.f_frsize) };
        // Ignore the broker's limit on a disk that is smaller than that limit, as no broker can be
        // running there.
        let broker_limit = if total_bytes > broker_limit { broker_limit } else { 0 };
        (total_bytes > 0).then_some(Self { total_bytes, free_bytes, broker_limit })
    }

    /// Always `None`: free space is measured only on Unix.
    #[cfg(not(unix))]
    pub fn of(_path: &Path, _broker_limit: u64) -> Option<Self> {
        None
    }

    /// The free space below which the operator is warned.
    pub fn low_bytes(&self) -> u64 {
        self.broker_limit + GB.min(self.total_bytes / 5)
    }

    /// The free space below which old history is deleted. It is lower than `low_bytes`, so the
    /// warning comes first. On a disk of a usual size it is higher than the broker's limit, so
    /// space is freed before the broker blocks publishers.
    pub fn eviction_bytes(&self) -> u64 {
        (self.broker_limit + 250 * MB).min(self.total_bytes / 8)
    }

    /// Whether the operator should be warned.
    pub fn is_low(&self) -> bool {
        self.free_bytes < self.low_bytes()
    }

    /// Whether writes fail, or are about to.
    pub fn is_full(&self) -> bool {
        self.free_bytes < (20 * MB).min(self.total_bytes / 16)
    }
}

/// Formats the free and the total space, such as `1.74 GiB of 37.3 GiB are free`, followed by the
/// broker's limit if there is one.
impl fmt::Display for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} are free", size(self.free_bytes), size(self.total_bytes))?;
        if self.broker_limit > 0 {
            let limit = size(self.broker_limit);
            write!(f, ", and a RabbitMQ on this disk accepts no samples below {limit}")?;
        }
        Ok(())
    }
}

/// Formats a size, rounded down to whole MiB so that a message with it seldom changes.
pub(crate) fn size(bytes: u64) -> String {
    quantity::size(bytes >> 20 << 20)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_warning_precedes_eviction_which_precedes_the_broker_limit() {
        for (total_bytes, broker_limit) in
            [(20 * MB, 0), (40 * GB, 0), (16 * GB, GB), (4_000 * GB, GB)]
        {
            let disk = Disk { total_bytes, free_bytes: total_bytes / 4, broker_limit };
            assert!(
                disk.low_bytes() > disk.eviction_bytes() && disk.eviction_bytes() > broker_limit
            );
            assert!(!disk.is_low(), "{disk}");
            assert!(!Disk { free_bytes: disk.eviction_bytes(), ..disk }.is_full(), "{disk}");
        }
    }

    #[test]
    fn the_message_names_the_limit_of_the_broker() {
        let disk = Disk { total_bytes: 40 * GB, free_bytes: 1_870 * MB, broker_limit: GB };
        let message = disk.to_string();
        assert!(
            message.starts_with("1.74 GiB of 37.3 GiB are free") && message.ends_with("953 MiB"),
            "{message}"
        );
    }
}
