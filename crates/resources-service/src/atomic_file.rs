//! Replaces files atomically, so that no reader sees a partly written file. Each file must have
//! only one writer at a time.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

/// The name prefix of the temporary file that is being written.
pub(crate) const NEXT: &str = ".next-";

/// Replaces `path`, and syncs it to disk. The file gets exactly `mode`, whatever the umask.
///
/// # Errors
/// If the directory cannot be written. The file is then unchanged.
pub fn write(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    stage(path, bytes, mode, |file, next| file.sync_all().and_then(|()| rename(next, path)))
}

/// Like [`write()`], for a file that need not survive a power cut.
///
/// # Errors
/// As [`write()`].
pub fn write_volatile(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    stage(path, bytes, mode, |_, next| fs::rename(next, path))
}

/// Renames a file and syncs its new directory, because a power cut could otherwise undo the rename.
///
/// # Errors
/// If the file cannot be renamed.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    // Ignore errors, because not every system can sync a directory.
    File::open(to.with_file_name(".")).and_then(|directory| directory.sync_all()).ok();
    Ok(())
}

/// Creates a file. Fails if the name exists, even as a symbolic link.
#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix has modes"))]
pub(crate) fn create(path: &Path, mode: u32) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, mode);
    let file = options.write(true).create_new(true).open(path)?;
    #[cfg(unix)]
    file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(mode))?;
    Ok(file)
}

fn stage(
    path: &Path,
    bytes: &[u8],
    mode: u32,
    commit: impl FnOnce(File, &Path) -> io::Result<()>,
) -> io::Result<()> {
    let next = path
        .with_file_name(format!("{NEXT}{}.tmp", path.file_name().unwrap_or_default().display()));
    // A crash may have left the temporary file behind.
    fs::remove_file(&next).ok();
    let mut file = create(&next, mode)?;
    file.write_all(bytes).and_then(|()| commit(file, &next)).inspect_err(|_| {
        fs::remove_file(&next).ok();
    })
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{MetadataExt as _, symlink};

    use super::*;

    #[test]
    fn a_leftover_link_is_not_followed() {
        let directory = tempfile::tempdir().unwrap();
        let [path, next, other] =
            ["a", ".next-a.tmp", "other"].map(|name| directory.path().join(name));
        symlink(other, next).unwrap();
        write(&path, b"new", 0o660).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert_eq!(path.metadata().unwrap().mode() & 0o777, 0o660);
        assert_eq!(directory.path().read_dir().unwrap().count(), 1);
    }
}
