//! Every figure through sysinfo, for systems other than Linux.
//!
//! Tests on Linux build it too, so that it keeps working.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use resources_core::contract::{BlockDevice, Disk, Memory, Network, Process, Temperature, Usage};
use sysinfo::{
    Component, Components, DiskRefreshKind, Pid, ProcessRefreshKind, ProcessesToUpdate, System,
};

use super::network::{Counters, Rates};
use super::{
    CREDIBLE_CELSIUS, CpuUse, MOST_LISTED, MemoryUse, ProcessUse, due, round, usable, usage,
};
use crate::filter::NameFilter;

/// How often disks are read: a disk in a sample is at most this old.
const DISK_PERIOD: Duration = Duration::from_secs(1);

/// Reads the CPU in use between one reading and the next.
#[derive(Debug)]
pub(super) struct Cpu {
    system: Option<System>,
    first: bool,
}

impl Cpu {
    pub(super) fn new() -> Self {
        let unreadable = |error: &sysinfo::Error| tracing::warn!(%error, "cannot read the CPU");
        Self { system: System::new().inspect_err(unreadable).ok(), first: true }
    }

    /// CPU in use since the last call; `None` at the first call.
    pub(super) fn read(&mut self) -> Option<CpuUse> {
        let system = self.system.as_mut()?;
        system.refresh_cpu_usage();
        if std::mem::take(&mut self.first) {
            return None;
        }
        let share = |value: f32| usable("cpu_percentage", round(f64::from(value)), 0.0..=100.0);
        let cores: Option<Vec<f64>> =
            system.cpus().iter().map(|core| share(core.usage())).collect();
        Some(CpuUse {
            percentage: share(system.global_cpu_usage())?,
            modes: None,
            cores: system.cpus().len(),
            total_ticks: 0,
            cores_percentage: cores.unwrap_or_default(),
        })
    }

    /// Whether the system counts the CPU in use.
    pub(super) const fn is_counted(&self) -> bool {
        self.system.is_some()
    }

    /// What is known without the use of the CPU.
    pub(super) fn unknown(&self) -> CpuUse {
        let cores = self.system.as_ref().map_or(0, |system| system.cpus().len());
        CpuUse { percentage: f64::NAN, cores, ..CpuUse::default() }
    }
}

/// Reads main memory and swap.
#[derive(Debug)]
pub(super) struct MemoryReader(Option<System>);

impl MemoryReader {
    pub(super) fn new() -> Self {
        let unreadable = |error: &sysinfo::Error| tracing::warn!(%error, "cannot read memory");
        Self(System::new().inspect_err(unreadable).ok())
    }

    pub(super) fn read(&mut self, _now: Instant) -> MemoryUse {
        let Some(system) = &mut self.0 else { return MemoryUse::default() };
        system.refresh_memory();
        let main = usage(system.total_memory(), system.available_memory());
        let main = main.map(|Usage { total_bytes, used_bytes }| Memory {
            total_bytes,
            used_bytes,
            cached_bytes: None,
            free_bytes: Some(system.free_memory().min(total_bytes)),
        });
        MemoryUse { main, swap: usage(system.total_swap(), system.free_swap()) }
    }
}

/// What disks do, which sysinfo does not read.
#[derive(Debug)]
pub(super) struct BlockDevices;

impl BlockDevices {
    pub(super) const fn new() -> Self {
        Self
    }

    pub(super) const fn read(&mut self, _now: Instant) -> Vec<BlockDevice> {
        Vec::new()
    }
}

/// Reads the disks of this machine.
#[derive(Debug)]
pub(super) struct Disks {
    filter: NameFilter,
    disks: Option<sysinfo::Disks>,
    read: Option<Instant>,
    last: Vec<Disk>,
}

impl Disks {
    /// Only Linux has a host root.
    pub(super) fn new(filter: NameFilter, _host_root: Option<PathBuf>) -> Self {
        Self { filter, disks: sysinfo::Disks::new().ok(), read: None, last: Vec::new() }
    }

    pub(super) fn read(&mut self, now: Instant) -> &[Disk] {
        if let Some(disks) = self.disks.as_mut().filter(|_| due(self.read, now, DISK_PERIOD)) {
            self.read = Some(now);
            disks.refresh_specifics(true, DiskRefreshKind::nothing().with_storage());
            let filter = &self.filter;
            self.last = disks.iter().filter_map(|disk| checked(disk, filter)).collect();
            self.last.sort_by(|a, b| a.mount_point.cmp(&b.mount_point));
            self.last.truncate(MOST_LISTED);
        }
        &self.last
    }
}

fn checked(disk: &sysinfo::Disk, filter: &NameFilter) -> Option<Disk> {
    let name = disk.mount_point().to_string_lossy();
    let Usage { total_bytes, used_bytes } = usage(disk.total_space(), disk.available_space())?;
    let mount_point = filter.admits(&name).then(|| name.into())?;
    Some(Disk { mount_point, total_bytes, used_bytes, inodes: None })
}

/// Reads the traffic of this machine's interfaces.
#[derive(Debug)]
pub(super) struct Networks {
    networks: Option<sysinfo::Networks>,
    rates: Rates,
}

impl Networks {
    pub(super) fn new(filter: NameFilter) -> Self {
        Self { networks: sysinfo::Networks::new().ok(), rates: Rates::new(filter) }
    }

    pub(super) fn read(&mut self, now: Instant) -> Vec<Network> {
        let Some(networks) = &mut self.networks else { return Vec::new() };
        networks.refresh(true);
        let counters = networks.iter().map(|(name, data)| {
            let received_bytes = data.total_received();
            let transmitted_bytes = data.total_transmitted();
            (name.to_str().unwrap_or_default(), Counters { received_bytes, transmitted_bytes })
        });
        self.rates.update(counters, now)
    }
}

/// How often sensors are read: a temperature in a sample is at most this old.
const SENSOR_PERIOD: Duration = Duration::from_secs(5);

/// Reads the temperature sensors of this machine.
#[derive(Debug)]
pub(super) struct Temperatures {
    components: Option<Components>,
    read: Option<Instant>,
    last: Vec<Temperature>,
}

impl Temperatures {
    pub(super) fn new() -> Self {
        Self { components: Components::new().ok(), read: None, last: Vec::new() }
    }

    pub(super) fn read(&mut self, now: Instant) -> Vec<Temperature> {
        if let Some(components) =
            self.components.as_mut().filter(|_| due(self.read, now, SENSOR_PERIOD))
        {
            self.read = Some(now);
            components.refresh(true);
            self.last = components.iter().filter_map(temperature).take(MOST_LISTED).collect();
            self.last.sort_by(|a, b| a.label.cmp(&b.label));
        }
        self.last.clone()
    }
}

fn temperature(sensor: &Component) -> Option<Temperature> {
    let label = sensor.label();
    let celsius = usable(label, round(f64::from(sensor.temperature()?)), CREDIBLE_CELSIUS)?;
    Some(Temperature { label: label.into(), celsius })
}

/// The CPU each process had used at the last reading.
#[derive(Debug)]
pub(super) struct Table(System);

impl Table {
    /// Takes the first reading of all processes, so that the next one gives figures.
    pub(super) fn prime(_total_ticks: u64) -> Option<Self> {
        let unreadable = |error: &sysinfo::Error| tracing::debug!(%error, "cannot read processes");
        let mut table = Self(System::new().inspect_err(unreadable).ok()?);
        table.refresh(ProcessesToUpdate::All);
        Some(table)
    }

    /// How many processes there are.
    pub(super) fn count(&self) -> usize {
        self.0.processes().len()
    }

    /// Reads all processes: what each used since the last reading.
    pub(super) fn read(&mut self, cpu: &CpuUse) -> Vec<ProcessUse> {
        self.refresh(ProcessesToUpdate::All);
        self.0.processes().values().map(|process| process_use(process, cpu)).collect()
    }

    /// Reads only these processes.
    pub(super) fn read_listed(&mut self, listed: &[Process], cpu: &CpuUse) -> Vec<ProcessUse> {
        let pids = listed.iter().filter_map(|process| u32::try_from(process.pid).ok());
        let pids: Vec<Pid> = pids.map(Pid::from_u32).collect();
        self.refresh(ProcessesToUpdate::Some(&pids));
        let listed = pids.iter().filter_map(|pid| self.0.process(*pid));
        listed.map(|process| process_use(process, cpu)).collect()
    }

    fn refresh(&mut self, processes: ProcessesToUpdate<'_>) {
        let kind = ProcessRefreshKind::nothing().with_cpu().with_memory().without_tasks();
        self.0.refresh_processes_specifics(processes, true, kind);
    }
}

fn process_use(process: &sysinfo::Process, cpu: &CpuUse) -> ProcessUse {
    #[expect(clippy::cast_precision_loss, reason = "no machine has 2^53 cores")]
    let cores = cpu.cores.max(1) as f64;
    ProcessUse {
        pid: u64::from(process.pid().as_u32()),
        name: process.name().to_string_lossy().into(),
        // sysinfo counts 100 % per core.
        percentage: f64::from(process.cpu_usage()) / cores,
        memory_bytes: process.memory(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_this_machine_in_the_units_of_the_contract() {
        let mut cpu = Cpu::new();
        assert!(cpu.read().is_none(), "the first reading gives no figures");
        assert!(cpu.is_counted());
        assert!((0.0..=100.0).contains(&cpu.read().unwrap().percentage));

        let memory = MemoryReader::new().read(Instant::now()).main.unwrap();
        assert!(memory.used_bytes > 0 && memory.used_bytes < memory.total_bytes, "{memory:?}");
        assert!(memory.free_bytes.is_some(), "{memory:?}");

        for sensor in Temperatures::new().read(Instant::now()) {
            assert!(CREDIBLE_CELSIUS.contains(&sensor.celsius), "{sensor:?}");
        }

        let mut disks = Disks::new(NameFilter::default(), None);
        for disk in disks.read(Instant::now()) {
            assert!(disk.used_bytes <= disk.total_bytes, "{disk:?}");
        }

        assert_eq!(BlockDevices::new().read(Instant::now()), []);

        let one_core = CpuUse { cores: 1, ..CpuUse::default() };
        let mut table = Table::prime(cpu.unknown().total_ticks).unwrap();
        let processes = table.read(&one_core);
        let me = processes.iter().find(|p| p.pid == u64::from(std::process::id())).unwrap();
        assert!(me.memory_bytes > 0 && processes.len() == table.count());
        let listed = Process {
            pid: me.pid,
            name: me.name.clone(),
            cpu_percentage: 0.0,
            memory_bytes: me.memory_bytes,
        };
        assert_eq!(table.read_listed(&[listed], &one_core).len(), 1);

        let mut networks = Networks::new(NameFilter::default());
        let now = Instant::now();
        assert!(networks.read(now).is_empty());
        let rates = networks.read(now + Duration::from_secs(1));
        assert!(rates.iter().all(|network| network.received_bytes_per_second >= 0.0));
    }
}
