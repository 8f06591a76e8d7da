//! Reads and writes files in a directory that another service can write too. Symbolic links are
//! never followed, because one service may have more privileges than the other.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _};
use std::path::Path;

use crate::atomic_file;

/// The maximum size of a file that is read.
const MAX_BYTES: u64 = 8 << 20;

/// Read and write permission for the owner and the group.
const MODE: u32 = 0o660;

/// Opens a regular file for reading.
pub(super) fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    {
        use rustix::fs::OFlags;
        let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
        std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, flags);
    }
    let file = options.read(true).open(path)?;
    if file.metadata()?.is_file() {
        Ok(file)
    } else {
        Err(io::Error::other("it is not a regular file"))
    }
}

pub(super) fn create(path: &Path) -> io::Result<File> {
    atomic_file::create(path, MODE)
}

/// Reads a file in a shared directory; `None` if it does not exist.
///
/// # Errors
/// If the file cannot be read, is a symbolic link, is not a regular file, or is larger than 8 MiB.
pub fn read_shared(path: &Path) -> io::Result<Option<Vec<u8>>> {
    let file = match open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        opened => opened?,
    };
    let mut bytes = Vec::new();
    if file.take(MAX_BYTES + 1).read_to_end(&mut bytes)? as u64 > MAX_BYTES {
        return Err(io::Error::other(format!("it has more than {MAX_BYTES} bytes")));
    }
    Ok(Some(bytes))
}

/// Replaces a file in a shared directory atomically, and syncs it to disk.
///
/// # Errors
/// If the directory cannot be written. The file is then unchanged.
pub fn write_shared(path: &Path, bytes: &[u8]) -> io::Result<()> {
    atomic_file::write(path, bytes, MODE)
}

/// Like [`write_shared`], for a file that need not survive a power cut.
pub(super) fn write_volatile(path: &Path, bytes: &[u8]) -> io::Result<()> {
    atomic_file::write_volatile(path, bytes, MODE)
}
