//! Builds, repairs and decodes a [`Measure`], which is a sample as a tracker publishes it, and
//! defines the complete message around it.

use serde::Serialize;

use super::range::{integer, not_negative, percentage};
use super::{Coverage, HostName, Labels, List, Measure, NoLevels, ReceivedMeasure, Rejection};

/// A message on `<host>.measure` with one sample; [`Earlier`](super::Earlier) joins several.
/// [`Measure`] decodes the same JSON, but without the fields `coverage` and `lists`.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct MeasureMessage {
    /// The sample.
    #[serde(flatten)]
    pub measure: Measure,
    /// The time between samples, in milliseconds. It is set if the tracker sends several samples in
    /// one message, because `interval_ms` is then the time between messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sample_interval_ms: Option<u64>,
    /// The sources that the tracker could not read.
    #[serde(skip_serializing_if = "Coverage::is_complete")]
    pub coverage: Coverage,
    /// The lists of containers, services, drives and the like that are sent with this sample.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub lists: Vec<List>,
}

impl MeasureMessage {
    /// A message with `measure` and its `coverage`, and no lists.
    #[must_use]
    pub const fn new(measure: Measure, coverage: Coverage) -> Self {
        Self { measure, sample_interval_ms: None, coverage, lists: Vec::new() }
    }
}

impl Measure {
    /// The smallest measure: a host, a time and the CPU usage.
    #[must_use]
    pub fn new(host: HostName, timestamp_ms: u64, cpu_percentage: f64) -> Self {
        Self {
            levels: NoLevels,
            host,
            run: None,
            sequence: None,
            timestamp_ms,
            interval_ms: None,
            dropped: None,
            stopping: false,
            cpu_percentage,
            cores_percentage: Vec::new(),
            cpu_modes_percentage: None,
            load_average: None,
            memory: None,
            swap: None,
            disks: Vec::new(),
            block_devices: Vec::new(),
            networks: Vec::new(),
            temperatures: Vec::new(),
            uptime_seconds: None,
            processes: Vec::new(),
            failed_services: Vec::new(),
            figures: Vec::new(),
            system: None,
            labels: Labels::default(),
        }
    }

    /// Whether the measure has the usage of the CPU, of memory or of a disk. A measure without any
    /// usage is rejected, unless it has custom metrics.
    #[must_use]
    pub fn has_usage(&self) -> bool {
        !self.cpu_percentage.is_nan() || self.memory.is_some() || !self.disks.is_empty()
    }

    /// Removes each value and each entry that is out of range, because one of them would cause the
    /// whole measure to be rejected. Returns the reason for each removal.
    pub fn remove_invalid(&mut self) -> Vec<Rejection> {
        // The pattern has no `..`, so that a new field cannot be forgotten here.
        let Self {
            levels: NoLevels,
            host: _,
            run: _,
            sequence: _,
            timestamp_ms: _,
            interval_ms: _,
            dropped: _,
            stopping: _,
            cpu_percentage,
            cores_percentage,
            cpu_modes_percentage,
            load_average,
            memory,
            swap,
            disks,
            block_devices,
            networks,
            temperatures,
            uptime_seconds,
            processes,
            failed_services,
            figures,
            system,
            labels: _,
        } = self;
        let mut reasons = Vec::new();
        let mut is_valid =
            |checked: Result<(), Rejection>| checked.map_err(|reason| reasons.push(reason)).is_ok();
        if !cpu_percentage.is_nan() && !is_valid(percentage(*cpu_percentage, "cpu_percentage")) {
            *cpu_percentage = f64::NAN;
        }
        let mut cores = cores_percentage.iter();
        if !is_valid(cores.try_for_each(|core| percentage(*core, "cores_percentage"))) {
            cores_percentage.clear();
        }
        cpu_modes_percentage.take_if(|modes| !is_valid(modes.validate("cpu_modes_percentage")));
        load_average.take_if(|load| {
            !is_valid(load.iter().try_for_each(|load| not_negative(*load, "load_average")))
        });
        memory.take_if(|memory| !is_valid(memory.validate("memory")));
        swap.take_if(|swap| !is_valid(swap.validate("swap")));
        disks.retain(|disk| is_valid(disk.validate("disks")));
        block_devices.retain(|device| is_valid(device.validate("block_devices")));
        networks.retain(|network| is_valid(network.validate("networks")));
        temperatures.retain(|temperature| is_valid(temperature.validate("temperatures")));
        uptime_seconds.take_if(|uptime| !is_valid(integer(*uptime, "uptime_seconds")));
        processes.retain(|process| is_valid(process.validate("processes")));
        failed_services.retain(|unit| is_valid(unit.validate(*uptime_seconds, "failed_services")));
        figures.retain(|metric| is_valid(metric.validate("figures")));
        system.take_if(|system| !is_valid(system.validate("system")));
        reasons
    }

    /// Reads and checks a message received on routing key `key` at `received_ms`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode(key: &str, body: &[u8], received_ms: u64) -> Result<Self, Rejection> {
        ReceivedMeasure::decode(key, body, received_ms).map(ReceivedMeasure::into_measure)
    }
}
