//! Reads the I/O rates of physical and virtual disks from the counters in `/proc/diskstats`.

use std::collections::BTreeMap;
use std::time::Instant;

use resources_model::contract::BlockDevice;

use super::proc_file::ProcFile;
use super::{counter, round, usable};

/// The kernel counts in sectors of this size, regardless of the device's real sector size.
const SECTOR_BYTES: f64 = 512.0;

/// Name prefixes of devices that are not disks themselves. The I/O of stacked devices, such as LVM
/// volumes and RAID arrays, would otherwise be counted twice.
const IGNORED_PREFIXES: [&str; 10] =
    ["bcache", "dm-", "drbd", "fd", "loop", "md", "ram", "sr", "zd", "zram"];

/// The I/O counters of one device since the host booted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Counters {
    reads: u64,
    read_sectors: u64,
    writes: u64,
    written_sectors: u64,
    busy_ms: u64,
}

/// Computes the I/O rates of this host's disks from consecutive readings.
#[derive(Debug)]
pub(super) struct BlockDevices {
    file: ProcFile,
    before: BTreeMap<Box<str>, Counters>,
    read: Option<Instant>,
}

impl BlockDevices {
    pub(super) fn new() -> Self {
        Self {
            file: ProcFile::with_short_lines("/proc/diskstats"),
            before: BTreeMap::new(),
            read: None,
        }
    }

    /// Returns the rates of each device since the last call, sorted by name. Skips devices that are
    /// new or whose counters were reset.
    pub(super) fn read(&mut self, now: Instant) -> Vec<BlockDevice> {
        let devices = match self.file.text() {
            Ok(text) => parse(&text),
            Err(error) => {
                tracing::debug!(%error, "cannot read /proc/diskstats");
                BTreeMap::new()
            }
        };
        let before = std::mem::replace(&mut self.before, devices);
        let Some(read) = self.read.replace(now) else { return Vec::new() };
        let seconds = now.saturating_duration_since(read).as_secs_f64();
        self.before
            .iter()
            .filter_map(|(name, now)| between(name, before.get(name)?, now, seconds))
            .collect()
    }
}

/// Returns the counters of each disk that has been used since the host booted.
fn parse(text: &str) -> BTreeMap<Box<str>, Counters> {
    let mut devices: BTreeMap<Box<str>, Counters> = BTreeMap::new();
    // In this file the partitions of a disk directly follow that disk.
    let mut disk = "";
    for line in text.lines() {
        let mut fields = line.split_ascii_whitespace();
        let Some(name) = fields.nth(2).filter(|name| !is_partition(name, disk)) else { continue };
        disk = name;
        if IGNORED_PREFIXES.iter().any(|other| name.starts_with(other)) {
            continue;
        }
        if let Some(counters) = parse_counters(fields)
            && (counters.reads, counters.writes) != (0, 0)
        {
            devices.insert(name.into(), counters);
        }
    }
    let is_path = |name: &str| disk_of_path(name).is_some_and(|disk| devices.contains_key(&*disk));
    let paths: Vec<Box<str>> = devices.keys().filter(|name| is_path(name)).cloned().collect();
    devices.retain(|name, _| !paths.contains(name));
    devices
}

/// Maps the name of an NVMe multipath path, such as `nvme0c1n1`, to its disk, `nvme0n1`. Older
/// kernels count I/O only on the paths, and newer kernels also on the disk. So `parse` drops the
/// paths of a disk that has counters of its own.
fn disk_of_path(name: &str) -> Option<String> {
    let (disk, path) = name.strip_prefix("nvme")?.split_once('c')?;
    let (_, namespace) = path.split_once('n')?;
    Some(format!("nvme{disk}n{namespace}"))
}

/// Whether `name` is a partition of `disk`, such as `sda1` of `sda` and `nvme0n1p1` of `nvme0n1`.
fn is_partition(name: &str, disk: &str) -> bool {
    let ends_in_digit = |text: &str| text.ends_with(|last: char| last.is_ascii_digit());
    let rest = name.strip_prefix(disk).filter(|_| !disk.is_empty());
    let number =
        if ends_in_digit(disk) { rest.and_then(|rest| rest.strip_prefix('p')) } else { rest };
    number.is_some_and(|number| {
        !number.is_empty() && number.bytes().all(|digit| digit.is_ascii_digit())
    })
}

/// Parses the fields after the device name, in the order of the kernel's `iostats.rst`.
fn parse_counters<'a>(mut fields: impl Iterator<Item = &'a str>) -> Option<Counters> {
    let mut field = |skipped| Some(fields.nth(skipped)?.parse().unwrap_or(counter::UNREADABLE));
    Some(Counters {
        reads: field(0)?,
        read_sectors: field(1)?,
        writes: field(1)?,
        written_sectors: field(1)?,
        busy_ms: field(2)?,
    })
}

fn between(name: &str, before: &Counters, now: &Counters, seconds: f64) -> Option<BlockDevice> {
    let all = |c: &Counters| [c.reads, c.writes, c.read_sectors, c.written_sectors, c.busy_ms];
    let [reads, writes, read, written, busy_ms] = counter::moved(all(before), all(now))?;
    let rate = |moved: f64| usable(name, round(moved / seconds), 0.0..=f64::MAX);
    Some(BlockDevice {
        name: name.into(),
        reads_per_second: rate(reads)?,
        writes_per_second: rate(writes)?,
        read_bytes_per_second: rate(read * SECTOR_BYTES)?,
        written_bytes_per_second: rate(written * SECTOR_BYTES)?,
        // The kernel adds the whole time of a long request when it completes, so the busy time can
        // exceed the elapsed time.
        busy_percentage: rate(busy_ms / 10.0)?.min(100.0),
    })
}

#[cfg(test)]
mod tests;
