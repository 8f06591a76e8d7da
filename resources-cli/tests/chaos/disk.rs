//! Provides a file system that can lose power: an ext4 on a loop device. It needs root.

use std::path::{Path, PathBuf};
use std::process::Command;

/// Calls `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`, which in Rust would be unsafe code.
const SHUT_DOWN: &str = "import fcntl, os, struct\n\
    assert os.path.ismount('disk')\n\
    fcntl.ioctl(os.open('disk', os.O_RDONLY), 0x8004587D, struct.pack('I', 2))";

/// A mounted file system. Dropping it unmounts and deletes it.
#[derive(Debug)]
pub(crate) struct Disk {
    /// The directory with its image and its mount point.
    dir: PathBuf,
}

impl Disk {
    /// `None` if this user or container may not mount one.
    pub(crate) fn create(dir: &Path) -> Option<Self> {
        let this = Self { dir: dir.to_owned() };
        let script = "mkdir disk && truncate -s 12G image && mkfs.ext4 -q image";
        (this.run("sh", &["-c", script]) && this.mount()).then_some(this)
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.dir.join("disk").join(name)
    }

    /// Writes everything back, as Linux does after about 30 s.
    pub(crate) fn sync(&self) {
        assert!(self.run("sync", &["--file-system", "disk"]));
    }

    /// Loses everything that was not synced.
    pub(crate) fn cut_power(&self) {
        assert!(self.run("python3", &["-c", SHUT_DOWN]));
    }

    /// Mounts it again; `false` while a process still uses it.
    pub(crate) fn restore_power(&self) -> bool {
        // A mount namespace that was created meanwhile keeps the old image's file system shut down.
        self.run("sh", &["-c", "umount disk && cp image copy && mv copy image"]) && self.mount()
    }

    fn mount(&self) -> bool {
        self.run("mount", &["-o", "loop", "image", "disk"])
    }

    fn run(&self, program: &str, arguments: &[&str]) -> bool {
        let status = Command::new(program).args(arguments).current_dir(&self.dir).status();
        status.is_ok_and(|status| status.success())
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.run("sh", &["-c", "umount --lazy --quiet disk; rm -f image"]);
    }
}
