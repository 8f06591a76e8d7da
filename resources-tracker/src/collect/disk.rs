//! Reads the size and usage of mounted filesystems.
//!
//! [`mounts`] selects the disks from the kernel's mount table, [`readers`] measures them, and
//! [`pools`] corrects the values of ZFS. sysinfo is not used here: it measures every mount to build
//! its list, so one hanging network mount would block it.

pub(crate) mod mounts;
mod pools;
mod readers;

use std::io;
use std::os::fd::AsFd as _;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_model::contract::{Disk, Inodes, MAX_INTEGER, Unreadable, UnreadableCode, Usage};
use rustix::event::{PollFd, PollFlags, poll};

use self::mounts::MountKind;
use self::pools::Pools;
use self::readers::DiskReaders;
use super::cut::count_omitted;
use super::proc_file::ProcFile;
use super::{MAX_LISTED, is_due};
use crate::filter::NameFilter;

/// How often disks are read, and so the maximum age of a disk's values in a sample. Disks that an
/// automounter unmounts when they are idle are read less often.
pub(super) const PERIOD: Duration = Duration::from_secs(1);

/// How often the mount table is read even if the kernel reports no change.
const LIST_PERIOD: Duration = Duration::from_secs(60);

/// The maximum number of disks that are measured. It is more than a sample lists, so that a full
/// disk is found among them. At most [`MAX_LISTED`] of them are remote, as each takes a thread.
const MAX_MEASURED: usize = 4 * MAX_LISTED;

/// Reads the disks of this host.
#[derive(Debug)]
pub(super) struct Disks {
    table: ProcFile,
    filter: NameFilter,
    host_root: Option<PathBuf>,
    /// When the mount table was last read.
    listed: Option<Instant>,
    readers: DiskReaders,
    pools: Pools,
    /// When the disks were last measured.
    read: Option<Instant>,
    last: Vec<Disk>,
    /// How many disks are selected, including those that are not measured.
    selected: usize,
    warned: bool,
    /// Whether no disk at all is mounted below the host root.
    is_host_root_empty: bool,
}

impl Disks {
    pub(super) fn new(filter: NameFilter, host_root: Option<PathBuf>) -> Self {
        Self {
            table: ProcFile::new("/proc/self/mountinfo"),
            filter,
            host_root,
            listed: None,
            readers: DiskReaders::new(space),
            pools: Pools::new(None),
            read: None,
            last: Vec::new(),
            selected: 0,
            warned: false,
            is_host_root_empty: false,
        }
    }

    /// Also takes the capacity of ZFS pools from the inspector's lists in `dir`.
    pub(super) fn with_inspector_in(self, dir: Option<PathBuf>) -> Self {
        Self { pools: Pools::new(dir), ..self }
    }

    /// Returns the disks, sorted by mount point. Their values are at most [`PERIOD`] old.
    pub(super) fn read(&mut self, now: Instant) -> &[Disk] {
        if is_due(self.read, now, PERIOD) {
            self.read = Some(now);
            self.list(now);
            self.last = self.readers.read(now);
            self.pools.apply(&mut self.last, &self.filter, now);
            self.last.sort_by(|a, b| a.mount_point.cmp(&b.mount_point));
        }
        &self.last
    }

    /// The disks that are missing from the last reading, and why.
    pub(super) fn unreadable(&self) -> Vec<Unreadable> {
        if self.is_host_root_empty {
            return vec![UnreadableCode::HostRootEmpty.into()];
        }
        let mut sources = self.readers.unreadable();
        count_omitted(&mut sources, "disks", self.selected - self.readers.count());
        sources
    }

    /// Selects the disks again if the mount table has changed.
    fn list(&mut self, now: Instant) {
        if !is_due(self.listed, now, LIST_PERIOD) && !changed(&mut self.table).unwrap_or(true) {
            return;
        }
        let mut table = match self.table.bytes() {
            Ok(table) => mounts::parse(table),
            Err(error) => {
                tracing::debug!(%error, "cannot read the table of mounts");
                self.listed = None;
                return;
            }
        };
        self.listed = Some(now);
        mounts::mark_images(&mut table, Path::new("/sys"));
        let mut disks = mounts::select(&table, self.host_root.as_deref(), &self.filter);
        self.is_host_root_empty = disks.is_empty()
            && self.host_root.is_some()
            && mounts::select(&table, self.host_root.as_deref(), &NameFilter::default()).is_empty();
        if let Some(root) = self.host_root.as_ref().filter(|_| disks.is_empty() && !self.warned) {
            self.warned = true;
            tracing::warn!(
                host_root = %root.display(),
                "no disk is mounted at or below --host-root {}; mount the host's / there",
                root.display()
            );
        }
        self.selected = disks.len();
        if disks.len() > MAX_LISTED {
            // Keep the disks with the shortest names. This drops the mounts of containers first,
            // which can be very many and have long names.
            disks.sort_by_key(|disk| disk.name.len());
            let mut threads = 0..MAX_LISTED;
            disks.retain(|disk| disk.kind == MountKind::Local || threads.next().is_some());
            disks.truncate(MAX_MEASURED);
        }
        self.pools.set_mounts(&disks, &table);
        self.readers.set_mounts(disks);
    }
}

/// Whether the mount table has changed since the last call. The kernel signals a change on the open
/// file, which saves reading and parsing the table.
fn changed(table: &mut ProcFile) -> io::Result<bool> {
    let file = table.open()?;
    let mut polled = [PollFd::from_borrowed_fd(file.as_fd(), PollFlags::PRI)];
    let no_wait = rustix::event::Timespec { tv_sec: 0, tv_nsec: 0 };
    poll(&mut polled, Some(&no_wait))?;
    Ok(polled[0].revents().intersects(PollFlags::PRI | PollFlags::ERR))
}

/// The capacity and usage of a filesystem, in bytes and in inodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Space {
    usage: Usage,
    inodes: Option<Inodes>,
}

fn disk(mount_point: Box<str>, space: Space) -> Disk {
    let Space { usage: Usage { total_bytes, used_bytes }, inodes } = space;
    Disk { mount_point, total_bytes, used_bytes, inodes }
}

/// Reads the size of the filesystem at `path`; `None` if it reports no size.
fn space(path: &Path) -> io::Result<Option<Space>> {
    let stat = rustix::fs::statvfs(path)?;
    let usage = usage(stat.f_frsize, stat.f_blocks, stat.f_bfree, stat.f_bavail);
    Ok(usage.map(|usage| Space { usage, inodes: inodes(stat.f_files, stat.f_ffree) }))
}

/// Returns `None` for a filesystem without an inode limit. It reports a total of 0, or more free
/// inodes than the total.
fn inodes(total: u64, free: u64) -> Option<Inodes> {
    let used = total.checked_sub(free)?;
    (1..=MAX_INTEGER).contains(&total).then_some(Inodes { total, used })
}

/// Counts as `df` does: the total excludes blocks reserved for root, so a disk is 100 % full when
/// ordinary users can write no more.
fn usage(block_bytes: u64, blocks: u64, free: u64, available: u64) -> Option<Usage> {
    let used = blocks.checked_sub(free)?;
    // On some filesystems the available blocks are negative once root has used its reserve. That
    // shows here as a huge unsigned number, which is treated as 0.
    let available = if i64::try_from(available).is_ok() { available } else { 0 };
    let total = used.checked_add(available)?;
    let total_bytes = total.checked_mul(block_bytes).filter(|bytes| *bytes <= MAX_INTEGER)?;
    (total > 0).then(|| Usage { total_bytes, used_bytes: used * block_bytes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_full_when_ordinary_users_can_write_no_more() {
        let usage = |blocks, free, available| usage(4096, blocks, free, available);
        let half = usage(100, 50, 45).unwrap();
        assert_eq!(half, Usage { total_bytes: 95 * 4096, used_bytes: 50 * 4096 });
        assert!((usage(100, 5, 0).unwrap().percentage() - 100.0).abs() < 1e-9);
        assert_eq!(usage(100, 3, u64::MAX - 1), usage(100, 3, 0), "less than nothing is left");
    }

    #[test]
    fn sizes_that_are_zero_or_impossible_are_skipped() {
        assert_eq!(usage(4096, 0, 0, 0), None);
        assert_eq!(usage(4096, 10, 11, 0), None, "more free than there is");
        assert_eq!(usage(4096, 10, 5, 1 << 62), None, "more available than can be");
        assert_eq!(usage(u64::MAX, 10, 5, 5), None);
    }

    #[test]
    fn only_file_systems_with_a_limit_have_inodes() {
        assert_eq!(inodes(100, 0), Some(Inodes { total: 100, used: 100 }));
        assert_eq!(inodes(100, 60), Some(Inodes { total: 100, used: 40 }));
        for (total, free) in [(0, 0), (100, u64::MAX), (999, 1_000_000), (u64::MAX, 5)] {
            assert_eq!(inodes(total, free), None, "{free} of {total}");
        }
    }

    #[test]
    fn an_unchanged_table_of_mounts_is_not_reported_as_changed() {
        let mut table = ProcFile::new("/proc/self/mountinfo");
        table.bytes().unwrap();
        changed(&mut table).unwrap();
        assert!(!changed(&mut table).unwrap(), "no mount came or went in between");
    }

    #[test]
    fn a_host_root_without_disks_is_named_as_unreadable() {
        let mut disks = Disks::new(NameFilter::default(), Some("/no/such/root".into()));
        disks.read(Instant::now());
        assert_eq!(disks.unreadable(), [UnreadableCode::HostRootEmpty.into()]);
    }

    #[test]
    fn a_sample_within_the_period_carries_the_last_reading() {
        let mut disks = Disks::new(NameFilter::default(), None);
        let begun = Instant::now();
        disks.read(begun);
        let usage = Usage { total_bytes: 1, used_bytes: 1 };
        disks.last.push(disk("/marker".into(), Space { usage, inodes: None }));
        let kept = |disks: &[Disk]| disks.iter().any(|disk| &*disk.mount_point == "/marker");
        assert!(kept(disks.read(begun + Duration::from_millis(100))));
        assert!(!kept(disks.read(begun + PERIOD)));
    }
}
