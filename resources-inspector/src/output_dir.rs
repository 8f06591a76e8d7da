//! Writes the inspector's lists into the subdirectory `inspector` of the tracker's directory. The
//! inspector never reads from there. A *list* is one job's result, such as all containers, in the
//! file `KIND.json`.
//!
//! Other users' scripts may write to the parent directory. So the subdirectory is opened without
//! following a symbolic link, must belong to the inspector's user, and all its files are accessed
//! through that one handle.
//!
//! Any user may read a list. Its log lines are in a separate file, which only the tracker's group
//! may read.

use std::collections::BTreeMap;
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
pub(crate) struct OutputDir {
    handle: OwnedFd,
    path: PathBuf,
    log_group: Option<u32>,
}

impl OutputDir {
    /// Opens the output directory within the tracker's directory `parent`, and creates both if
    /// necessary.
    pub(crate) fn open(parent: &Path) -> Result<Self, Failure> {
        let path = parent.join(NAME);
        let unusable = |error: io::Error| {
            let remedy =
                "run the inspector as root, or name the tracker's directory with --textfile-dir";
            Failure::caused_by(&error, format!("cannot use {}: {error}; {remedy}", path.display()))
        };
        let handle = create(parent, &path).map_err(unusable)?;
        let owner = fs::fstat(&handle).map_err(|error| unusable(error.into()))?.st_uid;
        if owner != rustix::process::geteuid().as_raw() {
            let path = path.display();
            return Err(Failure::settings(format!("{path} belongs to user {owner}; remove it")));
        }
        fs::fchmod(&handle, Mode::from(0o755)).map_err(|error| unusable(error.into()))?;
        Ok(Self { handle, path, log_group: None })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Whether the directory has been deleted.
    pub(crate) fn is_gone(&self) -> bool {
        fs::fstat(&self.handle).is_ok_and(|dir| dir.st_nlink == 0)
    }

    /// Lets `group` read the log lines. The permission is tested now, so that a later failure
    /// cannot prevent a list from being written.
    pub(crate) fn share_logs_with(&mut self, group: Option<u32>) -> io::Result<()> {
        let group = group.ok_or_else(|| io::Error::other("it is not in /etc/group"))?;
        self.replace(".probe", b"", 0o640, Some(group))?;
        self.log_group = Some(group);
        self.unlink(".probe")
    }

    /// Replaces the files of `list`. The log lines are written first, so that the tracker never
    /// reads a failure without them.
    pub(crate) fn write(&self, list: &List) -> io::Result<()> {
        let mut list = list.clone();
        let logged = list.items.iter_mut().filter(|item| !item.log_lines.is_empty());
        let logs: BTreeMap<_, _> =
            logged.map(|it| (&it.name, std::mem::take(&mut it.log_lines))).collect();
        if logs.is_empty() {
            self.unlink(&logs_file(&list.kind))?;
        } else {
            let mode = if self.log_group.is_some() { 0o640 } else { 0o600 };
            self.replace(
                &logs_file(&list.kind),
                &serde_json::to_vec(&logs)?,
                mode,
                self.log_group,
            )?;
        }
        self.replace(&list_file(&list.kind), &serde_json::to_vec(&list)?, 0o644, None)
    }

    /// Replaces a file atomically.
    fn replace(
        &self,
        name: &str,
        bytes: &[u8],
        mode: fs::RawMode,
        group: Option<u32>,
    ) -> io::Result<()> {
        let new = format!(".{}.new", name.trim_end_matches(".json"));
        self.unlink(&new)?;
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::CLOEXEC;
        let mut file = File::from(fs::openat(&self.handle, &new, flags, Mode::from(0o600))?);
        if group.is_some() {
            std::os::unix::fs::fchown(&file, None, group)?;
        }
        fs::fchmod(&file, Mode::from(mode))?;
        file.write_all(bytes)?;
        Ok(fs::renameat(&self.handle, new, &self.handle, name)?)
    }

    /// Marks the file of `kind` as still current, without rewriting its data.
    pub(crate) fn touch(&self, kind: &str) -> io::Result<()> {
        let now = Timespec { tv_sec: 0, tv_nsec: fs::UTIME_NOW };
        let times = Timestamps { last_access: now, last_modification: now };
        Ok(fs::utimensat(&self.handle, list_file(kind), &times, AtFlags::SYMLINK_NOFOLLOW)?)
    }

    /// Removes the files of `kind`, after which the tracker stops reporting the inspector's data of
    /// that kind.
    pub(crate) fn remove(&self, kind: &str) -> io::Result<()> {
        self.unlink(&logs_file(kind))?;
        self.unlink(&list_file(kind))
    }

    fn unlink(&self, name: &str) -> io::Result<()> {
        match fs::unlinkat(&self.handle, name, AtFlags::empty()) {
            Ok(()) | Err(Errno::NOENT) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

fn create(parent: &Path, path: &Path) -> io::Result<OwnedFd> {
    if !parent.exists() {
        std::fs::create_dir_all(parent)?;
        fs::chmod(parent, Mode::from(0o755))?;
    }
    match fs::mkdir(path, Mode::from(0o755)) {
        Ok(()) | Err(Errno::EXIST) => {}
        Err(error) => return Err(error.into()),
    }
    let flags = OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    Ok(fs::open(path, flags, Mode::empty())?)
}

fn list_file(kind: &str) -> String {
    format!("{kind}.json")
}

fn logs_file(kind: &str) -> String {
    format!("{kind}.logs")
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{PermissionsExt as _, symlink};

    use super::*;

    #[test]
    fn no_link_in_the_directory_is_followed() {
        let root = tempfile::tempdir().unwrap();
        let (parent, victim) = (root.path().join("textfile"), root.path().join("victim"));
        std::fs::write(&victim, "untouched").unwrap();
        let dir = OutputDir::open(&parent).unwrap();
        for name in ["smart.json", ".smart.new"] {
            symlink(&victim, dir.path().join(name)).unwrap();
        }
        dir.write(&List::new("smart", 1000)).unwrap();
        assert_eq!(std::fs::read_to_string(&victim).unwrap(), "untouched");
        let written = dir.path().join("smart.json").symlink_metadata().unwrap();
        assert_eq!(written.permissions().mode(), 0o100_644);

        std::fs::remove_dir_all(dir.path()).unwrap();
        symlink(root.path(), dir.path()).unwrap();
        assert!(OutputDir::open(&parent).is_err());
    }

    #[test]
    fn log_lines_are_only_in_a_file_that_other_users_cannot_read() {
        let root = tempfile::tempdir().unwrap();
        let (mut dir, mut list) = (OutputDir::open(root.path()).unwrap(), List::new("a", 1000));
        list.items.push(serde_json::from_str(r#"{"name": "b", "log_lines": ["secret"]}"#).unwrap());
        let logs = dir.path().join("a.logs");
        for mode in [0o100_600, 0o100_640] {
            dir.write(&list).unwrap();
            assert_eq!(logs.metadata().unwrap().permissions().mode(), mode);
            dir.share_logs_with(Some(rustix::process::getegid().as_raw())).unwrap();
        }
        assert!(!std::fs::read_to_string(logs.with_extension("json")).unwrap().contains("secret"));
        dir.write(&List::new("a", 1000)).unwrap();
        assert!(!logs.exists());
    }
}
