//! Provides one view of a measure or an analysis, from which its metrics are read.

use crate::contract::{
    Analysis, BlockDevice, CpuModes, CustomMetric, Disk, FailedService, List, Measure, Memory,
    Network, Process, ResourceLevel, Temperature, Usage,
};

/// The numbers of a [`Measure`] or an [`Analysis`], and the lists that came with it.
#[derive(Debug, Clone, Copy)]
pub struct Sample<'a> {
    /// The resources with their levels; empty for a measure, which has no levels.
    pub(super) resources: &'a [ResourceLevel],
    pub(super) cpu_percentage: f64,
    pub(super) cores_percentage: &'a [f64],
    /// The number of cores; 0 when unknown.
    pub(super) cores: u16,
    pub(super) modes: Option<&'a CpuModes>,
    pub(super) load: Option<&'a [f64; 3]>,
    pub(super) memory: Option<&'a Memory>,
    pub(super) swap: Option<&'a Usage>,
    pub(super) disks: &'a [Disk],
    pub(super) devices: &'a [BlockDevice],
    pub(super) networks: &'a [Network],
    pub(super) temperatures: &'a [Temperature],
    pub(super) uptime_seconds: Option<u64>,
    pub(super) processes: &'a [Process],
    pub(super) failed_services: &'a [FailedService],
    pub(super) custom_metrics: &'a [CustomMetric],
    pub(super) lists: &'a [List],
}

impl<'a> Sample<'a> {
    /// Adds the lists of the sample's message; see [`List::all_of_body`].
    #[must_use]
    pub const fn with_lists(self, lists: &'a [List]) -> Self {
        Self { lists, ..self }
    }

    /// Gives the usage of CPU, memory, swap and disks as it was measured, and not as an analysis
    /// has rounded it.
    #[doc(hidden)]
    #[must_use]
    pub const fn unrounded(self) -> Self {
        Self { resources: &[], ..self }
    }

    /// Sets the number of cores by which the load is divided. Use 0 if the load is unrelated to the
    /// host's cores, as in a container that sees the load of the outer host. By default the number
    /// comes from the sample.
    #[must_use]
    pub const fn with_cores(self, cores: u16) -> Self {
        Self { cores, ..self }
    }
}

macro_rules! sample_of {
    ($message:ident, $resources:expr) => {{
        let named = $message.system.as_ref().and_then(|system| system.cores);
        let cores = named.unwrap_or($message.cores_percentage.len() as u64);
        Sample {
            resources: $resources,
            cpu_percentage: $message.cpu_percentage,
            cores_percentage: &$message.cores_percentage,
            cores: cores.try_into().unwrap_or(u16::MAX),
            modes: $message.cpu_modes_percentage.as_ref(),
            load: $message.load_average.as_ref(),
            memory: $message.memory.as_ref(),
            swap: $message.swap.as_ref(),
            disks: &$message.disks,
            devices: &$message.block_devices,
            networks: &$message.networks,
            temperatures: &$message.temperatures,
            uptime_seconds: $message.uptime_seconds,
            processes: &$message.processes,
            failed_services: &$message.failed_services,
            custom_metrics: &$message.figures,
            lists: &[],
        }
    }};
}

impl<'a> From<&'a Measure> for Sample<'a> {
    fn from(measure: &'a Measure) -> Self {
        sample_of!(measure, &[])
    }
}

impl<'a> From<&'a Analysis> for Sample<'a> {
    fn from(analysis: &'a Analysis) -> Self {
        sample_of!(analysis, &analysis.resources)
    }
}
