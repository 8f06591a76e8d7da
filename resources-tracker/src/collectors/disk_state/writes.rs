//! Decides whether the kernel has stopped a local filesystem after an error, without writing to it.
//!
//! | filesystem | sign |
//! |---|---|
//! | ext4 on new kernels | the option `emergency_ro` or `shutdown` |
//! | ext4 on others, such as Debian 12's | none in the mount table, but its last error is in sysfs |
//! | XFS | `stat` fails with `EIO` |
//! | Btrfs, FAT, and ext4 on old kernels | the filesystem is read-only, but its mount is not |
//!
//! `mount -o remount,ro` makes both the filesystem and its mount read-only. A sandbox has its own
//! copies of the mounts, whose options say nothing about that, so those of process 1 are used.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState};
use rustix::io::Errno;

use crate::collect::mounts::{self, DiskMount, Mount, MountKind};
use crate::filter::NameFilter;
use crate::lists::{Host, ReadError};

const TABLE: &str = "/proc/self/mountinfo";

/// The codes of an I/O error and of a refused write in ext4's superblock. They differ from the
/// numbers of `EIO` and `EROFS`.
const EXT4_ERR_EIO: &str = "2";
const EXT4_ERR_EROFS: &str = "8";

#[derive(Debug, Default)]
pub(super) struct Writes {
    pub(super) filter: NameFilter,
    /// The checksum of the last mount table, which saves parsing it again.
    checksum: u32,
    disks: Vec<(DiskMount, Mount)>,
}

impl Writes {
    /// Returns an item for each local disk. ZFS is left to the collector of its pools.
    pub(super) fn read(&mut self, host: &Host) -> Result<Vec<Item>, ReadError> {
        let table = fs::read(TABLE).map_err(|error| ReadError::from_io(TABLE.as_ref(), &error))?;
        Ok(self.items(host, &table, now_ms()))
    }

    fn items(&mut self, host: &Host, table: &[u8], now_ms: u64) -> Vec<Item> {
        let checksum = crc32fast::hash(table);
        if std::mem::replace(&mut self.checksum, checksum) != checksum {
            self.select(host, table);
        }
        let item = |(disk, mount): &(DiskMount, Mount)| {
            let item = Item::new(&disk.name);
            match problem(host, disk, mount, table, now_ms) {
                Some(problem) => {
                    let text = "check the drive, then unmount and repair the file system";
                    item.with_state(ItemState::Failed).with_problem(problem, 0).with_text(text)
                }
                None if mount.is_read_only => {
                    item.with_state(ItemState::Ok).with_text("mounted read-only")
                }
                None => item.with_state(ItemState::Ok),
            }
        };
        self.disks.iter().map(item).collect()
    }

    fn select(&mut self, host: &Host, table: &[u8]) {
        let (root, mut table) = (host.path("/"), mounts::parse(table));
        mounts::mark_images(&mut table, &host.path("/sys"));
        let root = Some(&*root).filter(|root| *root != Path::new("/"));
        let with_mount = |disk: DiskMount| {
            let mount =
                table.iter().find(|it| it.device == disk.device && it.mount_point == disk.path)?;
            let is_local = mount.kind(false) == Some(MountKind::Local) && disk.dataset.is_none();
            is_local.then(|| (disk, mount.clone()))
        };
        let disks = mounts::select(&table, root, &self.filter);
        self.disks = disks.into_iter().filter_map(with_mount).collect();
    }
}

/// What is wrong with the disk, as the words that follow its name in an alert.
fn problem(
    host: &Host,
    disk: &DiskMount,
    mount: &Mount,
    table: &[u8],
    now_ms: u64,
) -> Option<&'static str> {
    let ext4 = mount.fs_type.starts_with("ext").then(|| ext4_errors(host, mount, now_ms)).flatten();
    let has_stopped = if &*mount.fs_type == "xfs" {
        // A path through an automount or a remote mount could hang.
        let mut paths = [&disk.path].into_iter().chain(&disk.fallback_path);
        disk.kind == MountKind::Local
            && paths.any(|path| rustix::fs::stat(path).err() == Some(Errno::IO))
    } else if mount.is_read_only {
        ext4 != Some(Errors::None) && !is_on_purpose(host, mount, table)
    } else {
        ext4 == Some(Errors::Fatal)
    };
    if has_stopped || mount.is_stopped {
        return Some("has stopped taking writes");
    }
    (ext4 == Some(Errors::Io) && !mount.is_read_only).then_some("has I/O errors")
}

/// The errors of an ext4 filesystem since it was mounted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Errors {
    None,
    Tolerated,
    /// The last error came from the drive. Its record may have replaced that of a fatal one.
    Io,
    Fatal,
}

fn ext4_errors(host: &Host, mount: &Mount, now_ms: u64) -> Option<Errors> {
    let link = host.path(&format!("/sys/dev/block/{}", mount.device)).read_link().ok()?;
    let name = link.file_name()?.to_str()?;
    let text = |file: &str| host.text(&format!("/sys/fs/ext4/{name}/{file}")).ok();
    let error_s: u64 = text("last_error_time")?.parse().ok()?;
    // The time of the last error stays on the disk until a repair. The journal's thread is as old
    // as the mount. If that thread is not visible, the error must at least be from this boot.
    let journal = || host.process_age(text("journal_task")?.parse().ok()?);
    let mounted = || journal().or_else(|| host.process_age(1));
    if error_s == 0 || (now_ms / 1000).saturating_sub(error_s) > mounted()?.as_secs() {
        return Some(Errors::None);
    }
    // A write that meets an aborted journal is fatal even with `errors=continue`.
    let options = host.text(&format!("/proc/fs/ext4/{name}/options")).unwrap_or_default();
    let is_fatal = options.lines().any(|option| option == "errors=remount-ro")
        || text("last_error_func").as_deref() == Some("ext4_journal_check_start");
    Some(match text("last_error_errcode").as_deref() {
        _ if is_fatal => Errors::Fatal,
        Some(EXT4_ERR_EROFS) => Errors::Fatal,
        Some(EXT4_ERR_EIO) => Errors::Io,
        _ => Errors::Tolerated,
    })
}

/// Whether somebody has mounted the filesystem of `mount` read-only. A read-only bind mount of one
/// of its directories, such as `/nix/store`, does not count.
fn is_on_purpose(host: &Host, mount: &Mount, own_table: &[u8]) -> bool {
    let of_device = |table: &[u8]| {
        let mut mounts = mounts::parse(table);
        mounts.retain(|other| other.device == mount.device);
        Some(mounts).filter(|mounts| !mounts.is_empty())
    };
    let of_init = fs::read(host.path("/proc/1/mountinfo")).ok().and_then(|it| of_device(&it));
    let mounts = of_init.or_else(|| of_device(own_table)).unwrap_or_default();
    let root = Path::new(OsStr::from_bytes(&mount.root));
    let is_below = |other: &Path| other != root && other.starts_with(root);
    mounts
        .iter()
        .any(|it| it.is_mounted_read_only && !is_below(OsStr::from_bytes(&it.root).as_ref()))
}

#[cfg(test)]
mod tests;
