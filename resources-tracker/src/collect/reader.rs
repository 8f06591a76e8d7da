//! The interface between a machine and the code that reads its built-in metrics.

use std::fmt;
use std::time::Instant;

use resources_core::contract::{BlockDevice, Disk, Network, Process, Temperature, Unreadable};

use super::{CpuUse, MemoryUse, ProcessUse};

/// Which code reads CPU, memory, disks, network, temperatures, load and processes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ReaderKind {
    /// The tracker's own readers of `/proc` and `/sys`.
    #[cfg(target_os = "linux")]
    #[default]
    Native,
    /// The library sysinfo.
    #[cfg_attr(not(target_os = "linux"), default)]
    Sysinfo,
}

impl ReaderKind {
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

/// The names of a system, as far as they are known.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Names {
    pub(super) os: Option<String>,
    pub(super) kernel: Option<String>,
    pub(super) cpu_model: Option<String>,
}

/// Reads the metrics that have fields of their own in a measure.
pub(super) trait Reader: Send {
    /// CPU in use since the last call; `None` at the first call, and while nothing new is known.
    fn cpu(&mut self, now: Instant) -> Option<CpuUse>;

    /// Whether the system counts the CPU in use.
    fn is_cpu_counted(&self) -> bool;

    /// What is known without the use of the CPU.
    fn unknown_cpu(&self) -> CpuUse;

    fn memory(&mut self, now: Instant) -> MemoryUse;

    /// The disks, by mount point.
    fn disks(&mut self, now: Instant) -> &[Disk];

    /// The work of each device since the last call.
    fn block_devices(&mut self, now: Instant) -> Vec<BlockDevice>;

    /// The traffic of each interface since the last call.
    fn networks(&mut self, now: Instant) -> Vec<Network>;

    fn temperatures(&mut self, now: Instant) -> Vec<Temperature>;

    /// Over 1, 5 and 15 minutes.
    fn load_average(&mut self) -> Option<[f64; 3]>;

    fn uptime_seconds(&mut self) -> Option<u64>;

    /// Takes the first reading of all processes, so that the next one gives their CPU.
    fn processes(&self) -> Option<Box<dyn ProcessTable>>;

    fn names(&self) -> Names;

    /// The sensors and disks that the last readings lack.
    fn unreadable(&self) -> Vec<Unreadable>;
}

/// The CPU that each process had used at its last reading.
pub(super) trait ProcessTable: Send {
    /// How many processes there are.
    fn count(&self) -> usize;

    /// Reads all processes: what each used since its last reading.
    fn read(&mut self, cpu: &CpuUse) -> Vec<ProcessUse>;

    /// Reads only these processes.
    fn read_listed(&mut self, listed: &[Process], cpu: &CpuUse) -> Vec<ProcessUse>;
}

// As a supertrait, `Debug` would link the formatting code of every part into the tracker.
impl fmt::Debug for dyn Reader {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Reader")
    }
}

impl fmt::Debug for dyn ProcessTable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("ProcessTable")
    }
}
