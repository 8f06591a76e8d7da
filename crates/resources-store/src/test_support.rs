//! Simulates a failing disk, so that tests need no root.

use std::cell::Cell;
use std::path::Path;

use rusqlite::{Connection, ffi};

/// Why a disk accepts no writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiskFault {
    /// The disk has no free space.
    Full,
    /// The kernel has remounted the disk read-only after an error.
    ReadOnly,
}

thread_local! {
    static FAULT: Cell<Option<DiskFault>> = const { Cell::new(None) };
}

/// From now on, each transaction of this thread that writes to a file fails with `fault`.
pub fn set_disk_fault(fault: Option<DiskFault>) {
    FAULT.set(fault);
}

pub(crate) fn check_disk(connection: &Connection) -> rusqlite::Result<()> {
    let is_file = || connection.path().is_some_and(|path| Path::new(path).is_file());
    let code = match FAULT.get().filter(|_| is_file()) {
        None => return Ok(()),
        Some(DiskFault::Full) => ffi::SQLITE_FULL,
        Some(DiskFault::ReadOnly) => ffi::SQLITE_IOERR_WRITE,
    };
    Err(rusqlite::Error::SqliteFailure(ffi::Error::new(code), None))
}
