//! The folder `inspector` in the tracker's folder, which the inspector only writes.
//!
//! Scripts of other users may write the folder above. So this one is opened without following a link, must
//! belong to the inspector's user, and every file is reached through that handle.

use std::fs::File;
use std::io::{self, Write as _};
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};

use resources_model::contract::List;
use resources_service::Failure;
use rustix::fs::{self, AtFlags, Mode, OFlags, Timespec, Timestamps};
use rustix::io::Errno;

const NAME: &str = "inspector";

#[derive(Debug)]
pub(crate) struct Folder {
    handle: OwnedFd,
    path: PathBuf,
}

impl Folder {
    /// Opens the folder in the tracker's folder `above`, and creates both if necessary.
    pub(crate) fn open(above: &Path) -> Result<Self, Failure> {
        let path = above.join(NAME);
        let unusable = |error: io::Error| {
            let remedy =
                "run the inspector as root, or name the tracker's folder with --textfile-dir";
            Failure::caused_by(&error, format!("cannot use {}: {error}; {remedy}", path.display()))
        };
        let handle = create(above, &path).map_err(unusable)?;
        let owner = fs::fstat(&handle).map_err(|error| unusable(error.into()))?.st_uid;
        if owner != rustix::process::geteuid().as_raw() {
            let path = path.display();
            return Err(Failure::settings(format!("{path} belongs to user {owner}; remove it")));
        }
        fs::fchmod(&handle, Mode::from(0o755)).map_err(|error| unusable(error.into()))?;
        Ok(Self { handle, path })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Whether somebody has removed it.
    pub(crate) fn is_gone(&self) -> bool {
        fs::fstat(&self.handle).is_ok_and(|folder| folder.st_nlink == 0)
    }

    /// Replaces the file of `list` in one step.
    pub(crate) fn write(&self, list: &List) -> io::Result<()> {
        let new = format!(".{}.new", list.kind);
        self.unlink(&new)?;
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::CLOEXEC;
        let mut file = File::from(fs::openat(&self.handle, &new, flags, Mode::from(0o600))?);
        fs::fchmod(&file, Mode::from(0o644))?;
        file.write_all(&serde_json::to_vec(list)?)?;
        Ok(fs::renameat(&self.handle, new, &self.handle, file_of(&list.kind))?)
    }

    /// Says that the file of `kind` still holds, without a write of its data.
    pub(crate) fn touch(&self, kind: &str) -> io::Result<()> {
        let now = Timespec { tv_sec: 0, tv_nsec: fs::UTIME_NOW };
        let times = Timestamps { last_access: now, last_modification: now };
        Ok(fs::utimensat(&self.handle, file_of(kind), &times, AtFlags::SYMLINK_NOFOLLOW)?)
    }

    /// Ends the list of `kind`.
    pub(crate) fn remove(&self, kind: &str) -> io::Result<()> {
        self.unlink(&file_of(kind))
    }

    fn unlink(&self, name: &str) -> io::Result<()> {
        match fs::unlinkat(&self.handle, name, AtFlags::empty()) {
            Ok(()) | Err(Errno::NOENT) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

fn create(above: &Path, path: &Path) -> io::Result<OwnedFd> {
    if !above.exists() {
        std::fs::create_dir_all(above)?;
        fs::chmod(above, Mode::from(0o755))?;
    }
    match fs::mkdir(path, Mode::from(0o755)) {
        Ok(()) | Err(Errno::EXIST) => {}
        Err(error) => return Err(error.into()),
    }
    let flags = OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    Ok(fs::open(path, flags, Mode::empty())?)
}

fn file_of(kind: &str) -> String {
    format!("{kind}.json")
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::*;

    #[test]
    fn no_link_in_the_folder_is_followed() {
        let root = tempfile::tempdir().unwrap();
        let (above, victim) = (root.path().join("textfile"), root.path().join("victim"));
        std::fs::write(&victim, "untouched").unwrap();
        let folder = Folder::open(&above).unwrap();
        for name in ["smart.json", ".smart.new"] {
            symlink(&victim, folder.path().join(name)).unwrap();
        }
        folder.write(&List::new("smart", 1000)).unwrap();
        assert_eq!(std::fs::read_to_string(&victim).unwrap(), "untouched");
        let written = folder.path().join("smart.json").symlink_metadata().unwrap();
        assert_eq!(written.permissions().mode(), 0o100_644);

        std::fs::remove_dir_all(folder.path()).unwrap();
        symlink(root.path(), folder.path()).unwrap();
        assert!(Folder::open(&above).is_err());
    }
}
