//! Declares [`Measure`] and [`Analysis`], the two messages that carry a sample. A sample is one
//! reading of one host.

use std::iter::once;

use serde::{Deserialize, Serialize};

use super::decode::{is_false, or_false};
use super::range::{
    NOT_NEGATIVE, PERCENTAGE, integer, not_negative, percentage, snap_to_bounds, text, time_of_host,
};
use super::{
    BlockDevice, CpuModes, CustomMetric, Disk, FailedService, HostName, Labels, Level, Memory,
    Network, NoLevels, Process, Rejection, ResourceLevel, ResourceThresholds, System, Temperature,
    Usage,
};

/// Declares a message that carries a sample. The struct gets the given fields, followed by the
/// fields that every sample has.
///
/// To add a field to samples, declare it here, set it in `Measure::new` and `Analysis::of`, and
/// check its range in `validate`.
macro_rules! sample {
    ($(#[$attribute:meta])* pub struct $name:ident { $($extra_fields:tt)* }) => {
        $(#[$attribute])*
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
        #[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
        #[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
        pub struct $name {
            $($extra_fields)*
            /// The host that was sampled.
            pub host: HostName,
            /// Identifies one run of the tracker, and changes at each start. At most 64 bytes.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub run: Option<Box<str>>,
            /// The number of the sample within its run, counted from 0.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub sequence: Option<u64>,
            /// When the host was read, by its own clock: milliseconds since the Unix epoch, UTC.
            pub timestamp_ms: u64,
            /// The tracker promises to send its next message within this time, in milliseconds. It
            /// is also the time between samples, unless `sample_interval_ms` is shorter.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub interval_ms: Option<u64>,
            /// How many samples the tracker dropped because its buffer was full, since it last sent
            /// this field. The sum over all samples of a host is the total loss.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub dropped: Option<u64>,
            /// Whether this is the last sample of its run, because the tracker was asked to stop.
            #[serde(default, deserialize_with = "or_false", skip_serializing_if = "is_false")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub stopping: bool,
            /// CPU usage over the last interval, all cores together, 0–100. If it is unknown, the
            /// message omits it, and it is NaN in Rust.
            #[serde(default = "unknown", skip_serializing_if = "is_unknown")]
            pub cpu_percentage: f64,
            /// CPU usage of each core, 0–100.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub cores_percentage: Vec<f64>,
            /// How the CPU spent the last interval, all cores together, in percent.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub cpu_modes_percentage: Option<CpuModes>,
            /// Load average over 1, 5 and 15 minutes.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub load_average: Option<[f64; 3]>,
            /// Main memory.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub memory: Option<Memory>,
            /// Swap; absent when the host has none.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub swap: Option<Usage>,
            /// Mounted file systems, each device once.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub disks: Vec<Disk>,
            /// Physical and virtual disks, mounted or not.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub block_devices: Vec<BlockDevice>,
            /// Network interfaces.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub networks: Vec<Network>,
            /// Temperature sensors.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub temperatures: Vec<Temperature>,
            /// Time since the host started, in seconds.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub uptime_seconds: Option<u64>,
            /// The top processes by CPU usage, busiest first, followed by the top processes by
            /// memory.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub processes: Vec<Process>,
            /// Services that are failed now.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub failed_services: Vec<FailedService>,
            /// Custom metrics from the user's scripts.
            #[serde(default, skip_serializing_if = "Vec::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub figures: Vec<CustomMetric>,
            /// Information about the host that rarely changes. It is sent after each new connection
            /// to the broker, and once a minute.
            #[serde(skip_serializing_if = "Option::is_none")]
            pub system: Option<System>,
            /// All labels of the host. They are sent in each sample that has `system`. If such a
            /// sample has no labels, the host has none.
            #[serde(default, skip_serializing_if = "Labels::is_empty")]
            #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
            pub labels: Labels,
        }

        impl $name {
            /// Whether the sample has custom metrics, but no CPU, memory or disk usage. A script
            /// sends such a sample in addition to the tracker's samples, so readers must not let it
            /// replace them.
            #[must_use]
            pub const fn has_only_custom_metrics(&self) -> bool {
                !self.figures.is_empty()
                    && self.cpu_percentage.is_nan()
                    && self.memory.is_none()
                    && self.disks.is_empty()
            }

            /// The former name of [`has_only_custom_metrics`](Self::has_only_custom_metrics).
            pub const fn has_only_figures(&self) -> bool {
                self.has_only_custom_metrics()
            }

            /// Clamps each value that exceeds its bounds only by a rounding error. Returns whether
            /// any value changed.
            pub(super) fn snap_to_bounds(&mut self) -> bool {
                let cores = once(&mut self.cpu_percentage).chain(&mut self.cores_percentage);
                let modes = self.cpu_modes_percentage.iter_mut();
                let modes = modes.flat_map(CpuModes::percentages_mut);
                let processes = self.processes.iter_mut().map(|one| &mut one.cpu_percentage);
                let devices = self.block_devices.iter_mut().map(|one| &mut one.busy_percentage);
                let percentages = cores.chain(modes).chain(processes).chain(devices);
                let has_snapped = snap_to_bounds(percentages, PERCENTAGE);
                let rates = self.networks.iter_mut().flat_map(Network::rates_mut);
                let devices = self.block_devices.iter_mut().flat_map(BlockDevice::rates_mut);
                let loads = self.load_average.iter_mut().flatten();
                has_snapped | snap_to_bounds(loads.chain(rates).chain(devices), NOT_NEGATIVE)
            }

            /// Checks every field against its range.
            ///
            /// # Errors
            /// Names the first field that is out of its range.
            pub fn validate(&self) -> Result<(), Rejection> {
                if let Some(run) = &self.run {
                    text(run, 64, "at most 64 bytes", "run")?;
                }
                for (name, value) in [
                    ("sequence", self.sequence),
                    ("interval_ms", self.interval_ms),
                    ("dropped", self.dropped),
                    ("uptime_seconds", self.uptime_seconds),
                ] {
                    integer(value.unwrap_or_default(), name)?;
                }
                let uptime = self.uptime_seconds;
                time_of_host(self.timestamp_ms, uptime.map(|now| now..=now), "timestamp_ms")?;
                if !is_unknown(&self.cpu_percentage) {
                    percentage(self.cpu_percentage, "cpu_percentage")?;
                }
                for (i, core) in self.cores_percentage.iter().enumerate() {
                    percentage(*core, format_args!("cores_percentage[{i}]"))?;
                }
                if let Some(modes) = &self.cpu_modes_percentage {
                    modes.validate("cpu_modes_percentage")?;
                }
                for (i, load) in self.load_average.iter().flatten().enumerate() {
                    not_negative(*load, format_args!("load_average[{i}]"))?;
                }
                self.memory.map_or(Ok(()), |memory| memory.validate("memory"))?;
                self.swap.map_or(Ok(()), |swap| swap.validate("swap"))?;
                for (i, disk) in self.disks.iter().enumerate() {
                    disk.validate(format_args!("disks[{i}]"))?;
                }
                for (i, device) in self.block_devices.iter().enumerate() {
                    device.validate(format_args!("block_devices[{i}]"))?;
                }
                for (i, network) in self.networks.iter().enumerate() {
                    network.validate(format_args!("networks[{i}]"))?;
                }
                for (i, temperature) in self.temperatures.iter().enumerate() {
                    temperature.validate(format_args!("temperatures[{i}]"))?;
                }
                for (i, process) in self.processes.iter().enumerate() {
                    process.validate(format_args!("processes[{i}]"))?;
                }
                for (i, service) in self.failed_services.iter().enumerate() {
                    service.validate(uptime, format_args!("failed_services[{i}]"))?;
                }
                CustomMetric::validate_all(&self.figures)?;
                self.system.as_ref().map_or(Ok(()), |system| system.validate("system"))
            }
        }
    };
}

sample! {
    /// A sample as a tracker publishes it to `<host>.measure`.
    ///
    /// A received body needs only `cpu_percentage`. Even that may be missing in two cases: if the
    /// body has custom metrics (`figures`), or if it has a host, a time, and memory or disk usage.
    /// A missing host is taken from the routing key, and a missing time from the moment of receipt.
    /// Other absent fields are `None` or empty.
    pub struct Measure {
        /// A measure has no levels. This field makes deserializing fail if the body has any of the
        /// fields that only an analyzer may add.
        #[serde(rename = "cpu_result", alias = "level", alias = "resources", alias = "thresholds")]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "typescript", ts(skip))]
        #[cfg_attr(feature = "json-schema", schemars(skip))]
        pub levels: NoLevels,
    }
}

sample! {
    /// A sample with its levels, as an analyzer publishes it to `<host>.analysis`.
    ///
    /// It has every field of the measure, so a reader only needs to subscribe to `#.analysis`.
    pub struct Analysis {
        /// Level of the CPU.
        pub cpu_result: Level,
        /// The highest level of all resources.
        pub level: Level,
        /// Each resource with its level: `cpu`, `memory`, `swap`, `disk:<mount point>`.
        #[serde(default)]
        #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
        pub resources: Vec<ResourceLevel>,
        /// The thresholds that produced these levels. They are sent only if the message has the
        /// field `system` or `earlier`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        #[cfg_attr(feature = "typescript", ts(as = "Option<_>", optional))]
        pub thresholds: Vec<ResourceThresholds>,
    }
}

/// The value of a missing percentage.
const fn unknown() -> f64 {
    f64::NAN
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks with a reference")]
const fn is_unknown(percentage: &f64) -> bool {
    percentage.is_nan()
}
