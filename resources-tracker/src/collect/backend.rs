//! Defines the interface of the two backends that read the built-in metrics: `native` and
//! `portable`.

use std::fmt;
use std::time::Instant;

use resources_model::contract::{BlockDevice, Disk, Network, Process, Temperature, Unreadable};

use super::{CpuUse, MemoryUse, ProcessUse};

/// Selects the backend that reads CPU, memory, disks, network, temperatures, load and processes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum BackendKind {
    /// The tracker's own code, which reads `/proc` and `/sys`.
    #[cfg(target_os = "linux")]
    #[default]
    Native,
    /// The sysinfo library.
    #[cfg_attr(not(target_os = "linux"), default)]
    Sysinfo,
}

impl BackendKind {
    /// Reads the value of `--collector`.
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        match text.to_ascii_lowercase().as_str() {
            "sysinfo" => Ok(Self::Sysinfo),
            #[cfg(target_os = "linux")]
            "native" => Ok(Self::Native),
            _ => Err("use sysinfo, or on Linux native; to select lists, use --collectors-include"
                .to_owned()),
        }
    }
}

/// The names of the operating system, the kernel and the CPU, as far as they are known.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct SystemNames {
    pub(super) os: Option<String>,
    pub(super) kernel: Option<String>,
    pub(super) cpu_model: Option<String>,
}

/// Reads the built-in metrics, which have their own fields in a measure.
pub(super) trait Backend: Send {
    /// The CPU usage since the last call; `None` on the first call, and while there is no new
    /// value.
    fn cpu(&mut self, now: Instant) -> Option<CpuUse>;

    /// Whether the system measures CPU usage at all.
    fn is_cpu_counted(&self) -> bool;

    /// Returns the placeholder for a sample whose CPU usage is unknown. It still has the number of
    /// cores.
    fn unknown_cpu(&self) -> CpuUse;

    fn memory(&mut self, now: Instant) -> MemoryUse;

    /// The disks, sorted by mount point.
    fn disks(&mut self, now: Instant) -> &[Disk];

    /// The I/O rates of each device since the last call.
    fn block_devices(&mut self, now: Instant) -> Vec<BlockDevice>;

    /// The traffic of each interface since the last call.
    fn networks(&mut self, now: Instant) -> Vec<Network>;

    fn temperatures(&mut self, now: Instant) -> Vec<Temperature>;

    /// The load average over 1, 5 and 15 minutes.
    fn load_average(&mut self) -> Option<[f64; 3]>;

    fn uptime_seconds(&mut self) -> Option<u64>;

    /// Scans all processes once, as the baseline for their CPU usage, and returns the table.
    fn processes(&self) -> Option<Box<dyn ProcessTable>>;

    fn names(&self) -> SystemNames;

    /// The sensors and disks that are missing from the last readings, and why.
    fn unreadable(&self) -> Vec<Unreadable>;
}

/// Reads processes, and remembers the CPU time of each at its last reading.
pub(super) trait ProcessTable: Send {
    /// How many processes there are.
    fn count(&self) -> usize;

    /// Scans all processes, and returns the usage of each since its last reading.
    fn read(&mut self, cpu: &CpuUse) -> Vec<ProcessUse>;

    /// Reads only the `listed` processes.
    fn read_listed(&mut self, listed: &[Process], cpu: &CpuUse) -> Vec<ProcessUse>;
}

// These traits do not require `Debug`, because that would link the formatting code of every
// implementation into the tracker.
impl fmt::Debug for dyn Backend {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Backend")
    }
}

impl fmt::Debug for dyn ProcessTable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("ProcessTable")
    }
}
