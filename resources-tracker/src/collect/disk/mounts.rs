//! Parses the kernel's mount table, and selects the mounts that are reported as disks. Each device
//! is reported once.

use std::collections::HashMap;
use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::collect::text;
use crate::filter::NameFilter;

/// If the tracker has no permission for a disk's mount point, the operator can bind-mount the disk
/// below this directory. Such a mount is only used to read the disk's usage, which is still
/// reported under the original mount point.
pub(crate) const FALLBACK_DIR: &str = "/run/resources-disks";

/// The maximum length of a disk's name, in bytes. It keeps the messages of a host with many disks
/// small.
const MAX_NAME_BYTES: usize = 1024;

/// The idle timeout of an automount is capped at this value.
const MAX_IDLE_SECONDS: u64 = 24 * 60 * 60;

/// Files that container engines mount into every container.
const CONTAINER_FILES: &[&str] =
    &["/dev/termination-log", "/etc/hostname", "/etc/hosts", "/etc/resolv.conf"];

/// One line of `/proc/self/mountinfo`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Mount {
    id: u64,
    /// The id of the mount that contains this mount point.
    parent: u64,
    /// The filesystem's `major:minor`, which all its mounts share, including subvolumes.
    pub(crate) device: Box<str>,
    /// The directory within the filesystem that is mounted.
    pub(crate) root: Box<[u8]>,
    pub(crate) mount_point: PathBuf,
    pub(crate) fs_type: Box<str>,
    /// A device, a network share, or an arbitrary word.
    source: Box<str>,
    /// Whether the filesystem itself is read-only, regardless of the options of this mount.
    pub(crate) is_read_only: bool,
    /// Whether this mount is read-only, regardless of the filesystem.
    pub(crate) is_mounted_read_only: bool,
    /// Whether the filesystem's options say that the kernel has stopped it after an error.
    pub(crate) is_stopped: bool,
    /// Whether the filesystem is a read-only image; see [`mark_images`].
    is_image: bool,
    /// For an automount point: the idle time after which its filesystem is unmounted.
    idle_timeout: Duration,
}

impl Mount {
    /// Classifies the mount; `None` if it is not a disk.
    pub(crate) fn kind(&self, is_root: bool) -> Option<MountKind> {
        // ZFS mounts a snapshot whenever somebody looks into it, and a snapshot has no free space.
        if self.is_image || self.dataset().is_some_and(|name| name.contains('@')) {
            return None;
        }
        if let Some(fuse_type) = self.fs_type.strip_prefix("fuse.") {
            return match fuse_type {
                "fuse-overlayfs" if is_root => Some(MountKind::Remote),
                // An application that mounts itself.
                _ if fuse_type.to_ascii_lowercase().ends_with(".appimage") => None,
                // Views of data stored elsewhere, and images.
                "archivemount" | "dwarfs" | "erofsfuse" | "fuse-overlayfs" | "fuseiso"
                | "gvfsd-fuse" | "lxcfs" | "portal" | "ratarmount" | "snapfuse" | "squashfuse"
                | "squashfuse_ll" => None,
                _ => Some(MountKind::Remote),
            };
        }
        match &*self.fs_type {
            "9p" | "acfs" | "afs" | "beegfs" | "ceph" | "cifs" | "coda" | "davfs" | "drvfs"
            | "fuse" | "fuseblk" | "gfs2" | "glusterfs" | "gpfs" | "lustre" | "ncpfs" | "nfs"
            | "nfs4" | "ocfs2" | "orangefs" | "panfs" | "prl_fs" | "pvfs2" | "smb3" | "smbfs"
            | "vboxsf" | "virtiofs" | "vmhgfs" => Some(MountKind::Remote),
            // These are on local storage, although their source is not named `/dev/…`.
            "jffs2" | "ubifs" | "yaffs2" | "zfs" => Some(MountKind::Local),
            // A writable root filesystem can fill up, so it counts regardless of its type.
            "aufs" | "overlay" | "tmpfs" | "unionfs" if is_root && !self.is_read_only => {
                Some(MountKind::Local)
            }
            // Memory, views of other file systems, and images, which are always full.
            "autofs" | "cramfs" | "devfs" | "devpts" | "devtmpfs" | "erofs" | "iso9660"
            | "overlay" | "proc" | "ramfs" | "romfs" | "rootfs" | "squashfs" | "swap" | "sysfs"
            | "tmpfs" | "udf" => None,
            _ => self.source.starts_with("/dev/").then_some(MountKind::Local),
        }
    }

    pub(crate) fn dataset(&self) -> Option<&str> {
        matches!(&*self.fs_type, "zfs" | "fuse.zfs").then_some(&self.source)
    }

    /// The mount point as the host sees it, which becomes the name of the disk. Returns `None` for
    /// a mount outside `host_root`, a mount below `FALLBACK_DIR`, and one of the `CONTAINER_FILES`.
    fn name(&self, host_root: Option<&Path>) -> Option<String> {
        let mount_point = match host_root {
            Some(root) => Path::new("/").join(self.mount_point.strip_prefix(root).ok()?),
            None => self.mount_point.clone(),
        };
        let is_container_file = host_root.is_none()
            && CONTAINER_FILES.iter().any(|file| mount_point == Path::new(file));
        let has_name = !is_container_file && !mount_point.starts_with(FALLBACK_DIR);
        has_name.then(|| text(mount_point.as_os_str().as_bytes()).into_owned())
    }

    /// Whether `df` would name the device after this mount rather than after `other`, an earlier
    /// mount of the same device. `df` prefers the shorter mount point, unless a deeper subdirectory
    /// of the filesystem is mounted there.
    fn names_before(&self, other: &Self) -> bool {
        let length = |mount: &Self| mount.mount_point.as_os_str().len();
        length(self) < length(other) && self.root.len() <= other.root.len()
    }
}

/// Whether reading a filesystem can block.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MountKind {
    /// The kernel responds immediately.
    Local,
    /// A server or another process has to respond, and may never do so.
    Remote,
}

/// A disk to read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DiskMount {
    /// The mount point as this process sees it.
    pub(crate) path: PathBuf,
    /// Identifies the filesystem, as another one may later be mounted at the same path.
    pub(crate) device: Box<str>,
    /// A second mount point of a local disk, which is read if this user may not enter `path`.
    pub(crate) fallback_path: Option<PathBuf>,
    /// The mount point under which the disk is reported.
    pub(crate) name: Box<str>,
    pub(crate) kind: MountKind,
    /// The minimum time between two readings. It is zero except below an automount, where each
    /// reading resets the idle timer and frequent readings would keep the disk mounted forever.
    pub(crate) min_interval: Duration,
    /// Whether this is a read-only FUSE mount. If such a mount is also completely full, it is an
    /// image and is not reported.
    pub(crate) is_read_only_fuse: bool,
    /// The name of its ZFS dataset, which begins with the name of the pool.
    pub(crate) dataset: Option<Box<str>>,
}

/// Parses the table and skips invalid lines.
pub(crate) fn parse(table: &[u8]) -> Vec<Mount> {
    table.split(|byte| *byte == b'\n').filter_map(parse_line).collect()
}

/// Parses one line, which has this format:
///
/// `<id> <parent> <major:minor> <root> <mount point> <options> <tags>… - <type> <source> <options>`
///
/// The first options belong to this mount, and the last to the filesystem.
fn parse_line(line: &[u8]) -> Option<Mount> {
    let mut fields = line.split(|byte| *byte == b' ');
    let id = number(fields.next()?)?;
    let parent = number(fields.next()?)?;
    let device = word(fields.next()?);
    let root = unescape(fields.next()?).into();
    let mount_point = PathBuf::from(OsString::from_vec(unescape(fields.next()?)));
    let is_mounted_read_only = fields.next()?.split(|byte| *byte == b',').any(|it| it == b"ro");
    fields.find(|field| *field == b"-")?;
    let fs_type = word(fields.next()?);
    let source = word(fields.next()?);
    let options = || fields.clone().next().unwrap_or_default().split(|byte| *byte == b',');
    let is_read_only = options().any(|option| option == b"ro");
    let idle_seconds = options().find_map(|option| number(option.strip_prefix(b"timeout=")?));
    let idle_seconds = idle_seconds.filter(|_| &*fs_type == "autofs").unwrap_or(0);
    Some(Mount {
        id,
        parent,
        device,
        root,
        mount_point,
        fs_type,
        source,
        is_read_only,
        is_mounted_read_only,
        is_stopped: options().any(|option| matches!(option, b"emergency_ro" | b"shutdown")),
        is_image: false,
        idle_timeout: Duration::from_secs(idle_seconds.min(MAX_IDLE_SECONDS)),
    })
}

fn number(field: &[u8]) -> Option<u64> {
    std::str::from_utf8(field).ok()?.parse().ok()
}

fn word(field: &[u8]) -> Box<str> {
    text(&unescape(field)).into()
}

/// Decodes the kernel's octal escapes for space, tab, newline and backslash.
fn unescape(field: &[u8]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(field.len());
    let mut rest = field;
    loop {
        let (byte, tail) = match rest {
            [b'\\', a @ b'0'..=b'3', b @ b'0'..=b'7', c @ b'0'..=b'7', tail @ ..] => {
                ((a - b'0') * 64 + (b - b'0') * 8 + (c - b'0'), tail)
            }
            [byte, tail @ ..] => (*byte, tail),
            [] => return bytes,
        };
        bytes.push(byte);
        rest = tail;
    }
}

/// Marks filesystems on read-only devices as images, which are full by design. A disk that was
/// merely mounted read-only, or became read-only after an error, is not an image.
pub(crate) fn mark_images(mounts: &mut [Mount], sys: &Path) {
    let is_device_read_only =
        |path: PathBuf| std::fs::read(path.join("ro")).ok().map(|flag| flag.trim_ascii() == b"1");
    let may_be_image = |mount: &&mut Mount| mount.is_read_only && mount.kind(false).is_some();
    for mount in mounts.iter_mut().filter(may_be_image) {
        let name = mount.source.rsplit('/').next().unwrap_or_default();
        // Some filesystems have their own device number, so also look the device up by its name.
        mount.is_image = is_device_read_only(sys.join("dev/block").join(&*mount.device))
            .or_else(|| is_device_read_only(sys.join("class/block").join(name)))
            .unwrap_or(false);
    }
}

/// An index of the parent and child relations between mounts.
struct Tree<'a> {
    by_id: HashMap<u64, &'a Mount>,
    /// The mounts by the id of their parent and their mount point.
    by_mount_point: HashMap<(u64, &'a Path), &'a Mount>,
}

impl<'a> Tree<'a> {
    fn new(mounts: &'a [Mount]) -> Self {
        let mount_point = |mount: &'a Mount| (mount.parent, mount.mount_point.as_path());
        Self {
            by_id: mounts.iter().map(|mount| (mount.id, mount)).collect(),
            by_mount_point: mounts.iter().map(|mount| (mount_point(mount), mount)).collect(),
        }
    }

    /// Yields `mount`, its parent, and so on down the stack of mounts to the root mount.
    fn down_from(&self, mount: &'a Mount) -> impl Iterator<Item = &'a Mount> {
        let below = move |mount: &&'a Mount| {
            self.by_id.get(&mount.parent).copied().filter(|below| below.id != mount.id)
        };
        std::iter::successors(Some(mount), below).take(self.by_id.len())
    }

    /// Whether the mount point still leads to `mount`, because nothing is mounted over it or over
    /// one of its parent directories.
    fn is_visible(&self, mount: &'a Mount) -> bool {
        let on_top = self.by_mount_point.get(&(mount.id, mount.mount_point.as_path()));
        let is_covered = |mount: &'a Mount| {
            let mut above = mount.mount_point.ancestors().skip(1);
            above.any(|dir| self.by_mount_point.contains_key(&(mount.parent, dir)))
        };
        on_top.is_none_or(|top| top.id == mount.id) && !self.down_from(mount).any(is_covered)
    }
}

/// Selects the disks that `filter` admits, sorted by name. Each device appears once, under the name
/// that `df` gives it. With `host_root`, only the mounts below it count, and they get the host's
/// names. For disks in closed directories, also finds their mounts below `/run/resources-disks`.
pub(crate) fn select(
    mounts: &[Mount],
    host_root: Option<&Path>,
    filter: &NameFilter,
) -> Vec<DiskMount> {
    let tree = Tree::new(mounts);
    let mut devices: HashMap<&str, (&Mount, DiskMount)> = HashMap::new();
    let mut fallback_paths: HashMap<&str, &Path> = HashMap::new();
    for mount in mounts {
        let is_root = mount.mount_point == host_root.unwrap_or(Path::new("/"));
        let Some(mut kind) = mount.kind(is_root) else { continue };
        if !tree.is_visible(mount) {
            continue;
        }
        // A path through a remote mount hangs when that mount hangs. A path through an automount
        // may have to wait until the disk is mounted. So a disk below either kind of mount is read
        // like a remote one.
        let may_wait = |mount: &Mount| {
            &*mount.fs_type == "autofs" || mount.kind(false) == Some(MountKind::Remote)
        };
        if tree.down_from(mount).skip(1).any(may_wait) {
            kind = MountKind::Remote;
        }
        let Some(name) = mount.name(host_root) else {
            if kind == MountKind::Local {
                fallback_paths.insert(&mount.device, &mount.mount_point);
            }
            continue;
        };
        // A bind-mounted file or socket is not a disk. Remote mounts are not examined, as that may
        // hang.
        if kind == MountKind::Local
            && *mount.root != *b"/"
            && mount.mount_point.metadata().is_ok_and(|it| !it.is_dir())
        {
            continue;
        }
        let other = devices.get(&*mount.device);
        if !filter.admits(&name) || other.is_some_and(|(other, _)| !mount.names_before(other)) {
            continue;
        }
        let idle_timeout = tree.down_from(mount).map(|mount| mount.idle_timeout).max();
        let disk = DiskMount {
            path: mount.mount_point.clone(),
            device: mount.device.clone(),
            fallback_path: None,
            name: shortened(name).into(),
            kind,
            // Give the automounter time to unmount an idle disk before the next reading.
            min_interval: idle_timeout.unwrap_or_default() * 2,
            is_read_only_fuse: mount.is_read_only
                && mount.fs_type.split('.').next() == Some("fuse"),
            dataset: mount.dataset().map(Into::into),
        };
        devices.insert(&mount.device, (mount, disk));
    }
    let with_fallback_path = |(device, (_, disk)): (&str, (&Mount, DiskMount))| {
        let fallback_path = fallback_paths.get(device).filter(|_| disk.kind == MountKind::Local);
        DiskMount { fallback_path: fallback_path.map(PathBuf::from), ..disk }
    };
    let mut disks: Vec<DiskMount> = devices.into_iter().map(with_fallback_path).collect();
    disks.sort_by(|a, b| a.name.cmp(&b.name));
    disks
}

/// Replaces the middle of an overlong name with a checksum, so that two such names stay distinct.
fn shortened(name: String) -> String {
    if name.len() <= MAX_NAME_BYTES {
        return name;
    }
    let kept = MAX_NAME_BYTES / 2 - 8;
    let begin = &name[..name.floor_char_boundary(kept)];
    let end = &name[name.ceil_char_boundary(name.len() - kept)..];
    format!("{begin}…{:08x}…{end}", crc32fast::hash(name.as_bytes()))
}

#[cfg(test)]
mod tests;
