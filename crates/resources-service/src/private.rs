//! Keeps a service's files from other accounts: creates them private whatever the umask, and corrects
//! those that an earlier version or a copy has left readable.
//!
//! The process's umask is left alone, as the programs that a service starts would inherit it.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io;
use std::path::Path;

use crate::atomic_file;

/// Read and write permission for the owner alone.
pub const MODE: u32 = 0o600;

/// Options with which a new file is private.
#[must_use]
pub fn options() -> OpenOptions {
    #[cfg_attr(not(unix), expect(unused_mut, reason = "only Unix has modes"))]
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, MODE);
    options
}

/// Creates a private directory and its missing parents. An existing one keeps its permissions.
///
/// # Errors
/// If the directory cannot be created.
pub fn create_dir(path: &Path) -> io::Result<()> {
    let mut builder = DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(path)
}

/// Replaces `path` atomically with a private file, and syncs it to disk.
///
/// # Errors
/// If the directory cannot be written. The file is then unchanged.
pub fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    atomic_file::write(path, bytes, MODE)
}

/// Like [`write()`], but first [creates](create_dir) the directory.
///
/// # Errors
/// If either step fails.
pub fn write_with_dir(path: &Path, bytes: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), create_dir).and_then(|()| write(path, bytes))
}

/// Reads a file that [`write()`] has stored, and [restricts](restrict) it.
///
/// # Errors
/// If the file cannot be read.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    restrict(path);
    fs::read(path)
}

/// Takes all permissions from other accounts, if `path` belongs to this one and is no symbolic
/// link. A directory keeps a group that may write, as two services share it through that group.
///
/// It opens no file, because closing a database would release SQLite's locks. A failure is only
/// logged, as a service must also start on a disk that is read-only or has no modes.
#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix has modes"))]
pub fn restrict(path: &Path) {
    #[cfg(unix)]
    if let Ok(found) = path.symlink_metadata() {
        use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};

        let mode = found.mode() & 0o7777;
        let excess = mode & if found.is_dir() && mode & 0o020 != 0 { 0o007 } else { 0o077 };
        if excess != 0
            && (found.is_file() || found.is_dir())
            && found.uid() == rustix::process::geteuid().as_raw()
            && let Err(error) = fs::set_permissions(path, fs::Permissions::from_mode(mode ^ excess))
        {
            tracing::warn!(
                "cannot make {} private: {error}; keep it in a directory that other accounts \
                 cannot enter",
                path.display()
            );
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};

    use super::*;

    #[test]
    fn only_the_owner_and_the_group_that_shares_a_directory_keep_permissions() {
        let root = tempfile::tempdir().unwrap();
        let [file, dir, link] = ["file", "dir", "link"].map(|name| root.path().join(name));
        fs::write(&file, "").unwrap();
        fs::create_dir(&dir).unwrap();
        symlink(&file, &link).unwrap();
        for (path, before, after) in [
            (&file, 0o666, 0o600),
            (&file, 0o440, 0o400),
            (&dir, 0o755, 0o700),
            (&dir, 0o2775, 0o2770),
            (&link, 0o644, 0o644),
        ] {
            fs::set_permissions(path, fs::Permissions::from_mode(before)).unwrap();
            restrict(path);
            assert_eq!(path.metadata().unwrap().mode() & 0o7777, after, "{before:o}");
        }
    }
}
