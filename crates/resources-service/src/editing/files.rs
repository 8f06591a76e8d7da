//! Files in a folder that another service can write, too. No link in it is followed, as one side may
//! have more rights than the other.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::path::Path;

/// Largest file that is read.
const MAX_BYTES: u64 = 8 << 20;

/// Opens a plain file for reading.
pub(super) fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    {
        use rustix::fs::OFlags;
        let flags = (OFlags::NOFOLLOW | OFlags::NONBLOCK).bits().cast_signed();
        std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, flags);
    }
    let file = options.read(true).open(path)?;
    if file.metadata()?.is_file() { Ok(file) } else { Err(io::Error::other("it is no plain file")) }
}

/// Creates a file that its owner and its group can use, whatever the umask is.
pub(super) fn create(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let file = options.write(true).create_new(true).open(path)?;
    #[cfg(unix)]
    file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o660))?;
    Ok(file)
}

/// Creates the folder of a part where no installer has, for this user alone.
pub(super) fn create_folder(path: &Path) -> io::Result<()> {
    let mut builder = std::fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(path)
}

/// Reads a file of a shared folder; `None` if it does not exist.
///
/// # Errors
/// Also when it is a link, no plain file, or over 8 MiB.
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

/// Replaces a file of a shared folder in one step, and waits until the disk has it.
///
/// # Errors
/// When the folder cannot be written; the file is then as before.
pub fn write_shared(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace(path, bytes, File::sync_all)?;
    // Not every system can sync a folder.
    path.parent().map(|folder| File::open(folder)?.sync_all());
    Ok(())
}

/// The same for a file that need not outlast the machine.
pub(super) fn write_passing(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace(path, bytes, |_| Ok(()))
}

/// Begins the name of a file that is being written.
pub(super) const NEXT: &str = ".next-";

fn replace(path: &Path, bytes: &[u8], sync: fn(&File) -> io::Result<()>) -> io::Result<()> {
    let next = path.with_file_name(format!("{NEXT}{:016x}", fastrand::u64(..)));
    let written = create(&next).and_then(|mut file| {
        file.write_all(bytes)?;
        sync(&file)
    });
    written.and_then(|()| std::fs::rename(&next, path)).inspect_err(|_| {
        std::fs::remove_file(&next).ok();
    })
}
