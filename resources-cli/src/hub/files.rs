//! Reads, replaces and locks the files of the hub, with errors that name them.

use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

use resources_core::service::Failure;

/// Waits until no other process has locked the file `path`, and locks it.
pub(super) fn lock(path: &Path) -> Result<File, Failure> {
    // Anybody who may read a file may lock it.
    let file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(path);
    let locked = file.and_then(|file| file.lock().map(|()| file));
    locked.map_err(|error| cannot_write(path, &error))
}

/// The text of a file; `None` when it does not exist.
pub(super) fn read(path: &Path) -> Result<Option<String>, Failure> {
    match fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(cannot_read(path, &error)),
    }
}

/// Replaces a file as a whole. It belongs to the group of its folder.
pub(super) fn write(path: &Path, text: &str, mode: u32) -> Result<(), Failure> {
    let next = path.with_extension("new");
    let written = || -> io::Result<()> {
        let mut file =
            OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&next)?;
        file.write_all(text.as_bytes())?;
        // Whatever mask this process has.
        file.set_permissions(Permissions::from_mode(mode))?;
        file.sync_all()?;
        fs::rename(&next, path)
    };
    written().map_err(|error| cannot_write(path, &error))
}

pub(super) fn cannot_read(path: &Path, error: &io::Error) -> Failure {
    Failure::failed(format_args!("cannot read {}: {error}", path.display()))
}

pub(super) fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    Failure::failed(format_args!("cannot write {}: {error}", path.display()))
}
