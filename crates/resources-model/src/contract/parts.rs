//! Defines the parts of a sample: CPU, memory, disks, networks, sensors, processes, failed services
//! and the system.

use std::fmt::Display;

use serde::{Deserialize, Serialize};

use super::Rejection;
use super::decode::{is_false, or_false};
use super::range::{at_most, celsius, integer, not_negative, percentage, text, time_of_host};

/// How the CPU spent its time, all cores together, each 0–100. For the remaining time, the CPU was
/// idle.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct CpuModes {
    /// Time spent running programs.
    pub user: f64,
    /// Time spent in the kernel, including interrupts.
    pub system: f64,
    /// Idle time while a program waited for a disk. It does not count as CPU usage.
    pub iowait: f64,
    /// Time that the hypervisor gave to other virtual machines.
    pub steal: f64,
}

impl CpuModes {
    /// Each mode with its name.
    #[must_use]
    pub const fn by_name(&self) -> [(&'static str, f64); 4] {
        let Self { user, system, iowait, steal } = *self;
        [("user", user), ("system", system), ("iowait", iowait), ("steal", steal)]
    }

    pub(super) const fn percentages_mut(&mut self) -> [&mut f64; 4] {
        [&mut self.user, &mut self.system, &mut self.iowait, &mut self.steal]
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        self.by_name()
            .into_iter()
            .try_for_each(|(name, value)| percentage(value, format_args!("{field}.{name}")))
    }
}

/// `used` as a percentage of `total`, 0–100; 0 if the total is 0.
fn share(used: u64, total: u64) -> f64 {
    if total == 0 {
        return 0.0;
    }
    #[expect(clippy::cast_precision_loss, reason = "both are checked to be below 2^53")]
    let ratio = used as f64 / total as f64;
    (ratio * 100.0).min(100.0)
}

/// The size of a resource such as swap, and how much of it is in use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Usage {
    /// The total size, in bytes.
    pub total_bytes: u64,
    /// The used size, in bytes; at most the total.
    pub used_bytes: u64,
}

impl Usage {
    /// The used bytes as a percentage of the total, 0–100; 0 if the total is 0.
    #[must_use]
    pub fn percentage(&self) -> f64 {
        share(self.used_bytes, self.total_bytes)
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        integer(self.total_bytes, format_args!("{field}.total_bytes"))?;
        at_most(self.used_bytes, self.total_bytes, format_args!("{field}.used_bytes"))
    }
}

/// Main memory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Memory {
    /// The total size, in bytes.
    pub total_bytes: u64,
    /// The total minus the memory that is available to programs, in bytes.
    pub used_bytes: u64,
    /// The file cache, in bytes; at most the total. The kernel frees it when programs need memory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cached_bytes: Option<u64>,
    /// Completely unused memory, in bytes; at most the total.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
}

impl Memory {
    /// The used bytes as a percentage of the total, 0–100; 0 if the total is 0.
    #[must_use]
    pub fn percentage(&self) -> f64 {
        self.usage().percentage()
    }

    /// The file cache as a percentage of the total, 0–100.
    #[must_use]
    pub fn cached_percentage(&self) -> Option<f64> {
        self.cached_bytes.map(|bytes| share(bytes, self.total_bytes))
    }

    /// The unused memory as a percentage of the total, 0–100.
    #[must_use]
    pub fn free_percentage(&self) -> Option<f64> {
        self.free_bytes.map(|bytes| share(bytes, self.total_bytes))
    }

    const fn usage(&self) -> Usage {
        Usage { total_bytes: self.total_bytes, used_bytes: self.used_bytes }
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        self.usage().validate(&field)?;
        let (cached, free) = (self.cached_bytes, self.free_bytes);
        at_most(cached.unwrap_or(0), self.total_bytes, format_args!("{field}.cached_bytes"))?;
        at_most(free.unwrap_or(0), self.total_bytes, format_args!("{field}.free_bytes"))
    }
}

/// The inodes of a file system, which limit its number of files and directories.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Inodes {
    /// The total number of inodes.
    pub total: u64,
    /// The number of inodes in use; at most the total.
    pub used: u64,
}

impl Inodes {
    /// The used inodes as a percentage of the total, 0–100; 0 if the total is 0.
    #[must_use]
    pub fn percentage(&self) -> f64 {
        share(self.used, self.total)
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        integer(self.total, format_args!("{field}.total"))?;
        at_most(self.used, self.total, format_args!("{field}.used"))
    }
}

/// One mounted file system.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Disk {
    /// Where the file system is mounted.
    pub mount_point: Box<str>,
    /// The total size, in bytes.
    pub total_bytes: u64,
    /// The used space, in bytes; at most the total.
    pub used_bytes: u64,
    /// The file system's inodes; absent when their number has no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inodes: Option<Inodes>,
}

impl Disk {
    /// How full the file system is, 0–100: by size or by inodes, whichever is higher. Without a
    /// free inode no file can be created.
    #[must_use]
    pub fn percentage(&self) -> f64 {
        let inodes = self.inodes.map_or(0.0, |inodes| inodes.percentage());
        self.usage().percentage().max(inodes)
    }

    const fn usage(&self) -> Usage {
        Usage { total_bytes: self.total_bytes, used_bytes: self.used_bytes }
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        let mount_point = format_args!("{field}.mount_point");
        text(&self.mount_point, 4096, "at most 4096 bytes", mount_point)?;
        self.usage().validate(&field)?;
        let inodes = format_args!("{field}.inodes");
        self.inodes.map_or(Ok(()), |counts| counts.validate(inodes))
    }
}

/// The I/O activity of one physical or virtual disk, including all its partitions.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct BlockDevice {
    /// Name of the device, such as `sda`.
    pub name: Box<str>,
    /// Reads since the last sample, per second.
    pub reads_per_second: f64,
    /// Writes since the last sample, per second.
    pub writes_per_second: f64,
    /// Bytes read per second, since the last sample.
    pub read_bytes_per_second: f64,
    /// Bytes written per second, since the last sample.
    pub written_bytes_per_second: f64,
    /// The share of time in which the device was reading or writing, 0–100.
    pub busy_percentage: f64,
}

impl BlockDevice {
    pub(super) const fn rates_mut(&mut self) -> [&mut f64; 4] {
        [
            &mut self.reads_per_second,
            &mut self.writes_per_second,
            &mut self.read_bytes_per_second,
            &mut self.written_bytes_per_second,
        ]
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        for (name, rate) in [
            ("reads_per_second", self.reads_per_second),
            ("writes_per_second", self.writes_per_second),
            ("read_bytes_per_second", self.read_bytes_per_second),
            ("written_bytes_per_second", self.written_bytes_per_second),
        ] {
            not_negative(rate, format_args!("{field}.{name}"))?;
        }
        percentage(self.busy_percentage, format_args!("{field}.busy_percentage"))
    }
}

/// Traffic of one network interface.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Network {
    /// Name of the interface.
    pub interface: Box<str>,
    /// Bytes received per second, since the last sample.
    pub received_bytes_per_second: f64,
    /// Bytes transmitted per second, since the last sample.
    pub transmitted_bytes_per_second: f64,
    /// Whether this interface's traffic is also counted by another interface of the host. That is
    /// the case for a bridge, bond, VLAN or tunnel, whose traffic also passes a physical interface.
    /// Totals exclude this interface.
    #[serde(default, deserialize_with = "or_false", skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
    pub duplicate: bool,
}

impl Network {
    pub(super) const fn rates_mut(&mut self) -> [&mut f64; 2] {
        [&mut self.received_bytes_per_second, &mut self.transmitted_bytes_per_second]
    }

    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        let received = format_args!("{field}.received_bytes_per_second");
        not_negative(self.received_bytes_per_second, received)?;
        let transmitted = format_args!("{field}.transmitted_bytes_per_second");
        not_negative(self.transmitted_bytes_per_second, transmitted)
    }
}

/// One temperature sensor.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Temperature {
    /// The sensor's label.
    pub label: Box<str>,
    /// The temperature, in degrees Celsius.
    pub celsius: f64,
}

impl Temperature {
    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        celsius(self.celsius, format_args!("{field}.celsius"))
    }
}

/// One process.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct Process {
    /// Process id.
    pub pid: u64,
    /// Name of the program.
    pub name: Box<str>,
    /// CPU usage as a percentage of all cores, 0–100.
    #[cfg_attr(feature = "json-schema", schemars(range(min = 0, max = 100)))]
    pub cpu_percentage: f64,
    /// Resident memory, in bytes.
    pub memory_bytes: u64,
}

impl Process {
    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        percentage(self.cpu_percentage, format_args!("{field}.cpu_percentage"))?;
        integer(self.memory_bytes, format_args!("{field}.memory_bytes"))?;
        integer(self.pid, format_args!("{field}.pid"))
    }
}

/// A systemd unit in the state `failed`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct FailedService {
    /// The unit's name, such as `nginx.service`; at most 256 bytes.
    pub name: Box<str>,
    /// When the unit failed, by the host's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub since_ms: Option<u64>,
}

impl FailedService {
    /// The maximum number of failed services that a tracker lists. No more than this raise alerts
    /// for one host.
    pub const MAX_COUNT: usize = 32;
    /// The former name of [`MAX_COUNT`](Self::MAX_COUNT).
    pub const MOST: usize = Self::MAX_COUNT;

    /// The key by which a tracker sorts failed services before it truncates the list. Instances of
    /// a template unit come last, because they fail by the dozen and must not crowd out other
    /// services.
    #[must_use]
    pub fn order(name: &str) -> (bool, &str) {
        (name.contains('@'), name)
    }

    /// Whether `name` may be missing from `list` only because the list is full.
    #[must_use]
    pub fn is_beyond(list: &[Self], name: &str) -> bool {
        list.get(Self::MAX_COUNT - 1)
            .is_some_and(|last| Self::order(&last.name) < Self::order(name))
    }

    pub(super) fn validate(
        &self,
        uptime_seconds: Option<u64>,
        field: impl Display,
    ) -> Result<(), Rejection> {
        text(&self.name, 256, "at most 256 bytes", format_args!("{field}.name"))?;
        let since_boot = uptime_seconds.map(|now| 0..=now);
        time_of_host(
            self.since_ms.unwrap_or_default(),
            since_boot,
            format_args!("{field}.since_ms"),
        )
    }
}

/// Facts about a host that rarely change.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
pub struct System {
    /// Operating system and its version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub os: Option<Box<str>>,
    /// Version of the kernel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kernel: Option<Box<str>>,
    /// Model of the first CPU.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cpu_model: Option<Box<str>>,
    /// Number of logical cores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cores: Option<u64>,
    /// Version of the tracker that sent this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tracker_version: Option<Box<str>>,
}

impl System {
    pub(super) fn validate(&self, field: impl Display) -> Result<(), Rejection> {
        integer(self.cores.unwrap_or_default(), format_args!("{field}.cores"))
    }
}
