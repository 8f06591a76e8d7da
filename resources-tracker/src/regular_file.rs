//! Safely reads files in directories that other users or programs can write to.

use std::fs::{Metadata, OpenOptions};
use std::io::{self, Read as _};
use std::path::Path;
use std::time::UNIX_EPOCH;

pub(crate) fn modified_ms(file: &Metadata) -> u64 {
    let time = file.modified().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    time.map_or(0, |time| time.as_millis().try_into().unwrap_or(u64::MAX))
}

/// Reads a regular file of at most `max_bytes`. `listed` is its metadata from `symlink_metadata`.
///
/// Symbolic links are never followed. Otherwise, anyone who can write to the directory could make
/// the tracker publish a file that only the tracker may read, such as its password.
pub(crate) fn read(path: &Path, listed: &Metadata, max_bytes: u64) -> io::Result<Vec<u8>> {
    let check = |file: &Metadata| match file.file_type() {
        kind if kind.is_file() => Ok(()),
        kind if kind.is_symlink() => Err(io::Error::other(
            "it is a symbolic link, which is not followed; copy the file here",
        )),
        _ => Err(io::Error::other("it is not a regular file; remove it")),
    };
    check(listed)?;
    let mut options = OpenOptions::new();
    // The file may have been replaced since it was listed. So do not follow a symbolic link, and do
    // not block, as opening a named pipe would. The opened file is checked again below.
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, {
        use rustix::fs::OFlags;
        (OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::NOCTTY).bits().cast_signed()
    });
    let file = options.read(true).open(path)?;
    check(&file.metadata()?)?;
    let mut bytes = Vec::new();
    if file.take(max_bytes + 1).read_to_end(&mut bytes)? as u64 > max_bytes {
        let max_kib = max_bytes / 1024;
        return Err(io::Error::other(format!(
            "it is larger than {max_kib} KiB; write less, or several files"
        )));
    }
    Ok(bytes)
}
