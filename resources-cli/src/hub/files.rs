//! Reads, replaces and locks the hub's files, with errors that include the path.

use std::borrow::Cow;
use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, lchown};
use std::path::{Path, PathBuf};

use resources_core::service::Failure;
use resources_service::{atomic_file, private};

/// Locks the file at `path`, and blocks while another process holds the lock.
pub(crate) fn lock(path: &Path) -> Result<File, Failure> {
    // The file is private, because anybody who can read a file can also lock it.
    let file = private::options().write(true).create(true).truncate(true).open(path);
    let locked = file.and_then(|file| file.lock().map(|()| file));
    locked.map_err(|error| cannot_write(path, &error))
}

/// Reads a text file. Returns `None` if it does not exist.
pub(crate) fn read(path: &Path) -> Result<Option<String>, Failure> {
    unless_missing(path, fs::read_to_string(path))
}

/// Like [`read`], for a file that is replaced if it is damaged. Invalid UTF-8 is no error.
pub(crate) fn read_lossy(path: &Path) -> Result<Option<String>, Failure> {
    unless_missing(path, fs::read(path).map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
}

fn unless_missing(path: &Path, text: io::Result<String>) -> Result<Option<String>, Failure> {
    match text {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(cannot_read(path, &error)),
    }
}

/// Replaces a file atomically. The new file gets the group of its directory.
pub(crate) fn write(path: &Path, text: &str, mode: u32) -> Result<(), Failure> {
    atomic_file::write(path, text.as_bytes(), mode).map_err(|error| cannot_write(path, &error))
}

pub(crate) fn cannot_read(path: &Path, error: &io::Error) -> Failure {
    failure!("cannot read {}: {error}", path.display())
}

pub(crate) fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    failure!("cannot write {}: {error}", path.display())
}

/// Like [`write()`], but skips a file that already has this text, so that a hub with a full disk
/// still starts. Returns whether it wrote the file.
pub(crate) fn update(path: &Path, text: &str, mode: u32) -> Result<bool, Failure> {
    if read_lossy(path)?.as_deref() == Some(text) {
        return Ok(false);
    }
    write(path, text, mode).map(|()| true)
}

/// Like [`update`], for a file that the operator edits. The file keeps its owner and mode, as it
/// may contain secrets.
pub(crate) fn update_operator_file(path: &Path, text: &str) -> Result<(), Failure> {
    let Ok(before) = path.metadata() else { return update(path, text, 0o644).map(drop) };
    if update(path, text, before.mode() & 0o777)? {
        lchown(path, Some(before.uid()), Some(before.gid()))
            .map_err(|error| cannot_write(path, &error))?;
    }
    Ok(())
}

pub(crate) fn create_dir(path: &Path) -> Result<(), Failure> {
    if path.is_dir() {
        return Ok(());
    }
    path.parent().map_or(Ok(()), create_dir)?;
    // Set the mode regardless of the umask, because the services must reach their files.
    let made = fs::create_dir_all(path);
    let made = made.and_then(|()| fs::set_permissions(path, Permissions::from_mode(0o755)));
    made.map_err(|error| cannot_write(path, &error))
}

/// Creates a directory that only its owner and `group` can enter, and gives its present and future
/// files to that group.
pub(crate) fn create_shared_dir(path: &Path, group: u32) -> Result<(), Failure> {
    create_dir(path)?;
    let shared = || -> io::Result<()> {
        lchown(path, None, Some(group))?;
        fs::set_permissions(path, Permissions::from_mode(0o2750))?;
        fs::read_dir(path)?.try_for_each(|entry| lchown(entry?.path(), None, Some(group)))
    };
    shared().map_err(|error| cannot_write(path, &error))
}

/// Gives the directory `path` to the owner of its parent, and closes it to all others. Creates it if
/// it is missing.
pub(crate) fn create_private_dir(path: &Path) -> Result<(), Failure> {
    let create = || -> io::Result<()> {
        private::create_dir(path)?;
        let parent = path.with_file_name(".").metadata()?;
        lchown(path, Some(parent.uid()), Some(parent.gid()))?;
        fs::set_permissions(path, Permissions::from_mode(0o700))
    };
    create().map_err(|error| cannot_write(path, &error))
}

/// Deletes a file, a link or a whole directory, if it exists.
pub(crate) fn delete(path: &Path) -> Result<(), Failure> {
    let deleted = path.symlink_metadata().and_then(|found| match found.is_dir() {
        true => fs::remove_dir_all(path),
        false => fs::remove_file(path),
    });
    match deleted {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(cannot_write(path, &error)),
        _ => Ok(()),
    }
}

/// Deletes everything in a directory.
pub(crate) fn empty(directory: &Path) -> Result<(), Failure> {
    list(directory)?.iter().try_for_each(|path| delete(path))
}

/// The sorted paths in a directory. A missing directory counts as empty.
pub(crate) fn list(dir: &Path) -> Result<Vec<PathBuf>, Failure> {
    let paths = fs::read_dir(dir).and_then(|all| all.map(|one| Ok(one?.path())).collect());
    let mut paths: Vec<PathBuf> = match paths {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        paths => paths.map_err(|error| cannot_read(dir, &error))?,
    };
    paths.sort_unstable();
    Ok(paths)
}

/// The last component of `path`, as text.
pub(crate) fn name(path: &Path) -> Cow<'_, str> {
    path.file_name().unwrap_or_default().to_string_lossy()
}
