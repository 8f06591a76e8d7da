//! Reports Btrfs filesystems: their missing devices, their errors, and the space left for metadata.
//!
//! The error counters are stored on the disks, so a count may be years old and is only a warning. A
//! count that grows is a failure for one day, as with a drive's SMART errors.
//!
//! A filesystem's errors are reported as a separate item, `NAME errors`. An item can have only one
//! alert. If the errors were on the filesystem's own item, their alert would hide the later loss of
//! a device.

use std::time::Duration;

use resources_core::service::now_ms;
use resources_model::contract::{Item, ItemState};
use resources_model::millis::DAY_MS;

use crate::lists::{
    Collector, ColumnDescription, Description, Host, ReadError, column, shell_word,
};

const KIND: &str = "btrfs";
const SYSFS_DIR: &str = "/sys/fs/btrfs";

/// At or above this percentage, metadata counts as full unless another chunk can be allocated.
/// Writes can fail at about 90 %.
const FULL: f64 = 80.0;

/// The size of the largest metadata chunk, in bytes.
const CHUNK: f64 = (1 << 30) as f64;

/// The maximum number of filesystems whose error counts are stored. Beyond it, the filesystem that
/// has been unmounted the longest is forgotten.
const MAX_STORED: usize = 64;

/// The stored errors of one filesystem: its UUID, the current count, the count before the recent
/// growth, and the time of that growth. It is a tuple because the state file stores it as a JSON
/// array.
type Errors = (String, u64, u64, u64);

const COLUMNS: &[ColumnDescription] = &[
    column("missing", "", "Missing devices.", 0.0..=0.0),
    column("errors", "", "The sum of all counters of `btrfs device stats`.", 0.0..=0.0),
    column(
        "metadata",
        "%",
        "Metadata usage, relative to the space that metadata can still allocate.",
        2.0..=3.0,
    ),
    column(
        "unallocated",
        "B",
        "Device space that is allocated to neither data nor metadata.",
        2e11..=2e11,
    ),
];

#[derive(Default)]
pub(super) struct Btrfs {
    /// The stored counts, which are loaded when the first filesystem is found.
    errors: Option<Vec<Errors>>,
}

/// The state of one filesystem's devices, from `devinfo`.
#[derive(Default)]
struct Devices {
    /// The ids of the missing devices; `None` before Linux 5.6.
    missing: Option<Vec<String>>,
    /// The sum of all error counters; `None` before Linux 5.14.
    errors: Option<u64>,
    /// The ids of the devices with errors.
    faulty: Vec<String>,
}

impl Collector for Btrfs {
    fn describe(&self) -> Description {
        Description {
            kind: KIND,
            title: "Btrfs filesystems",
            item_title: "Btrfs file system",
            help: "Mounted Btrfs filesystems, by label or UUID, from `/sys/fs/btrfs`. The errors \
                   of each are reported as `NAME errors`.",
            period: Duration::from_secs(30),
            columns: COLUMNS,
            states: &[
                (
                    ItemState::Failed,
                    "a device is missing or metadata is out of space; for `NAME errors`: errors \
                     increased in the last day",
                ),
                (ItemState::Warning, "its errors are older than a day"),
                (ItemState::Unknown, "the kernel is older than 5.6"),
            ],
            examples: &["data"],
        }
    }

    fn investigate(&self, item: &Item) -> Option<String> {
        let uuid = shell_word(item.facts.get("uuid")?);
        let action = if item.values.is_empty() { "device stats" } else { "filesystem usage" };
        Some(format!("sudo btrfs {action} \"$(findmnt -fno TARGET UUID={uuid})\""))
    }

    fn read(&mut self, host: &mut Host) -> Result<Vec<Item>, ReadError> {
        self.read_at(host, now_ms())
    }
}

impl Btrfs {
    fn read_at(&mut self, host: &mut Host, now_ms: u64) -> Result<Vec<Item>, ReadError> {
        let mut uuids = host.names(SYSFS_DIR)?;
        uuids.retain(|name| name.contains('-'));
        // If this host is a system container, such as LXC, these are the outer host's filesystems.
        // They are skipped, because the outer host reports them itself.
        if uuids.is_empty() || host.is_system_container() {
            return Err(ReadError::Absent);
        }
        let label =
            |uuid: &String| host.text(&format!("{SYSFS_DIR}/{uuid}/label")).unwrap_or_default();
        let labels: Vec<String> = uuids.iter().map(label).collect();
        let mut items = Vec::new();
        for (uuid, label) in uuids.iter().zip(&labels) {
            let is_unique =
                !label.is_empty() && labels.iter().filter(|it| *it == label).count() == 1;
            let name = if is_unique { label.clone() } else { format!("{label} {uuid}") };
            let name = name.trim_start();
            let devices = match Devices::read(host, uuid) {
                Ok(devices) => devices,
                Err(error) => {
                    items.extend([name, &format!("{name} errors")].map(|it| error.item(KIND, it)));
                    continue;
                }
            };
            items.push(item(host, name, uuid, &devices));
            if let Some(count) = devices.errors {
                let base = self.base(host, uuid, count, now_ms);
                items.push(errors_item(name, &devices.faulty, base, count).with_fact("uuid", uuid));
            }
        }
        Ok(items)
    }

    /// Records `count` for the filesystem `uuid`. Returns the count before the growth of the last
    /// day, which is `count` itself if there was no growth.
    fn base(&mut self, host: &mut Host, uuid: &str, count: u64, now_ms: u64) -> u64 {
        let all = self.errors.get_or_insert_with(|| host.store.load(KIND).unwrap_or_default());
        let last = all.iter().position(|it| it.0 == uuid).map(|at| all.remove(at));
        let (base, grown_ms) = match last {
            Some((_, last, base, grown_ms)) if count >= last => {
                let is_recent = now_ms.saturating_sub(grown_ms) < DAY_MS;
                (if is_recent { base } else { last }, if count > last { now_ms } else { grown_ms })
            }
            // This is the first reading, or the counters were reset.
            _ => (count, 0),
        };
        all.drain(..all.len().saturating_sub(MAX_STORED - 1));
        all.push((uuid.to_owned(), count, base, grown_ms));
        if all.last() != last.as_ref() {
            host.store.save(KIND, all);
        }
        base
    }
}

impl Devices {
    fn read(host: &Host, uuid: &str) -> Result<Self, ReadError> {
        let dir = format!("{SYSFS_DIR}/{uuid}/devinfo");
        let numbers = match host.names(&dir) {
            Err(ReadError::Absent) => return Ok(Self::default()),
            numbers => numbers?,
        };
        let (mut devices, mut missing) = (Self::default(), Vec::new());
        for number in numbers {
            let text = |file: &str| match host.text(&format!("{dir}/{number}/{file}")) {
                Err(ReadError::Absent) => Ok(String::new()),
                text => text,
            };
            // The file has five lines such as `write_errs 0`, or the word `invalid`.
            let stats = text("error_stats")?;
            let counts = stats.split_whitespace().filter_map(|word| word.parse::<u32>().ok());
            if let Some(count) = counts.map(u64::from).reduce(|sum, count| sum + count) {
                *devices.errors.get_or_insert(0) += count;
                devices.faulty.extend((count > 0).then(|| number.clone()));
            }
            missing.extend((text("missing")? == "1").then_some(number));
        }
        Ok(Self { missing: Some(missing), ..devices })
    }
}

/// Marks a btrfs file system as failed if it has a missing device or is out of metadata space.
fn item(host: &Host, name: &str, uuid: &str, devices: &Devices) -> Item {
    let disks = host.names(&format!("{SYSFS_DIR}/{uuid}/devices")).unwrap_or_default();
    let missing = devices.missing.as_deref().unwrap_or_default();
    // The remaining space cannot be computed while a device is missing, as its size is unknown.
    let space = MetadataSpace::read(host, uuid, &disks).filter(|_| missing.is_empty());
    let mut parts = Vec::new();
    if !missing.is_empty() {
        let (missing, disks) = (missing.join(" and "), disks.join(", "));
        parts.push(format!("device {missing} is missing beside {disks}; run `btrfs replace`"));
    }
    if let Some(MetadataSpace { metadata, .. }) = space.as_ref().filter(|space| space.is_full) {
        parts.push(format!(
            "metadata is {metadata:.0} % full and cannot grow; run `btrfs balance start -dusage=50`"
        ));
    }
    let state = match &devices.missing {
        _ if !parts.is_empty() => ItemState::Failed,
        None => {
            parts.push("this kernel does not report missing devices".to_owned());
            ItemState::Unknown
        }
        Some(_) => ItemState::Ok,
    };
    let item = Item::new(name)
        .with_state(state)
        .with_value(devices.missing.as_ref().map(|missing| missing.len() as f64))
        .with_value(devices.errors.map(|count| count as f64))
        .with_value(space.as_ref().map(|space| space.metadata))
        .with_value(space.map(|space| space.unallocated))
        .with_fact("devices", &disks.join(" "))
        .with_fact("uuid", uuid);
    let item = match missing.len() as u32 {
        _ if state != ItemState::Failed => item,
        0 => item.with_problem("is out of metadata space", 0),
        count => item.with_problem("is degraded", count),
    };
    if parts.is_empty() { item } else { item.with_text(&parts.join(". ")) }
}

/// Builds the item `NAME errors`. `base` is the error count before its recent growth to `count`.
fn errors_item(name: &str, faulty: &[String], base: u64, count: u64) -> Item {
    let item = Item::new(&format!("{name} errors"));
    let (state, change) = match count {
        0 => return item.with_state(ItemState::Ok),
        _ if base < count => (ItemState::Failed, format!("grew from {base} to")),
        _ => (ItemState::Warning, "stay at".to_owned()),
    };
    let faulty = faulty.join(" and ");
    let text = format!("errors of device {faulty} {change} {count}; see `btrfs device stats`");
    let problem = if base < count { "are increasing" } else { "were detected" };
    item.with_state(state).with_text(&text).with_problem(problem, count.ilog10().min(4))
}

/// The space that is left for metadata. Writes fail when metadata is full and no space is left to
/// allocate, regardless of what `df` shows.
struct MetadataSpace {
    /// The usage of metadata, in percent of the space that it can still grow to.
    metadata: f64,
    unallocated: f64,
    is_full: bool,
}

impl MetadataSpace {
    /// Returns `None` if the sizes cannot be read, and for mixed block groups, where `df` is
    /// accurate.
    fn read(host: &Host, uuid: &str, disks: &[String]) -> Option<Self> {
        let number = |file: &str| host.number(&format!("{SYSFS_DIR}/{uuid}/{file}")).ok();
        let allocation = |file: &str| number(&format!("allocation/{file}"));
        let (total, on_disks) =
            (allocation("metadata/total_bytes")?, allocation("metadata/disk_total")?);
        let used = allocation("metadata/bytes_used")? + allocation("global_rsv_size")?;
        let mut unallocated =
            -on_disks - allocation("data/disk_total")? - allocation("system/disk_total")?;
        for disk in disks {
            unallocated += number(&format!("devices/{disk}/size"))? * 512.0;
        }
        let unallocated = unallocated.max(0.0);
        // Metadata is usually stored twice.
        let growth = unallocated * total / on_disks;
        let metadata = (used / (total + growth) * 1000.0).round() / 10.0;
        let is_full = metadata >= FULL && growth < CHUNK;
        metadata.is_finite().then_some(Self { metadata: metadata.min(100.0), unallocated, is_full })
    }
}

#[cfg(test)]
mod tests;
