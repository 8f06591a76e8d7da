//! The portable backend reads every built-in metric through sysinfo. It is used on macOS and
//! Windows, and on Linux with `--collector sysinfo`.
//!
//! The linker script `scripts/tracker.ld` places this module apart from the code that runs by
//! default, so that it takes no memory unless it is used. None of its functions may therefore be
//! inlined into a caller.

mod cpu;
mod os;

use std::time::{Duration, Instant};

use resources_model::contract::{
    BlockDevice, Disk, Network, Process, Temperature, Unreadable, Usage,
};
use sysinfo::{
    Component, Components, CpuRefreshKind, DiskRefreshKind, Disks, Networks, Pid,
    ProcessRefreshKind, ProcessesToUpdate, System,
};

use self::cpu::Cpu;
use self::os::{Os, Ram};
use super::backend::{Backend, ProcessTable, SystemNames};
use super::network::{Counters, Rates};
use super::{
    CollectSettings, CpuUse, MemoryUse, PLAUSIBLE_CELSIUS, ProcessUse, is_due, round, usable, usage,
};
use crate::filter::NameFilter;

/// How often disks are read, and so the maximum age of their values in a sample. On macOS, each
/// reading makes a system service compute the purgeable space.
const DISK_PERIOD: Duration = Duration::from_secs(if cfg!(target_os = "macos") { 30 } else { 1 });

/// How often sensors are read, and so the maximum age of a temperature in a sample.
const SENSOR_PERIOD: Duration = Duration::from_secs(5);

/// The sysinfo backend. A handle of sysinfo is `None` if it could not be created.
struct Portable {
    system: Option<System>,
    cpu: Cpu,
    volumes: Option<Disks>,
    disk_filter: NameFilter,
    disks_read: Option<Instant>,
    disks: Vec<Disk>,
    interfaces: Option<Networks>,
    rates: Rates,
    sensors: Option<Components>,
    sensors_read: Option<Instant>,
    temperatures: Vec<Temperature>,
}

/// Creates the sysinfo backend.
#[inline(never)]
pub(super) fn open(settings: &CollectSettings) -> Box<dyn Backend> {
    let unreadable = |error: &sysinfo::Error| tracing::warn!(%error, "cannot read CPU and memory");
    Box::new(Portable {
        system: System::new().inspect_err(unreadable).ok(),
        cpu: Cpu::new(Os::THIS),
        volumes: Disks::new().ok(),
        disk_filter: settings.disks.clone(),
        disks_read: None,
        disks: Vec::new(),
        interfaces: Networks::new().ok(),
        rates: Rates::new(settings.networks.clone()),
        sensors: Components::new().ok(),
        sensors_read: None,
        temperatures: Vec::new(),
    })
}

/// The name and the version of the operating system.
#[inline(never)]
pub(super) fn os_name() -> Option<String> {
    let name = System::name().ok()?;
    Some(System::os_version().map_or_else(|_| name.clone(), |version| format!("{name} {version}")))
}

#[inline(never)]
pub(super) fn cpu_model() -> Option<String> {
    let mut system = System::new().ok()?;
    system.refresh_cpu_list(CpuRefreshKind::nothing());
    system.cpus().first().map(|cpu| cpu.brand().to_owned())
}

impl Backend for Portable {
    fn cpu(&mut self, now: Instant) -> Option<CpuUse> {
        self.cpu.read(self.system.as_mut()?, now)
    }

    fn is_cpu_counted(&self) -> bool {
        self.cpu.is_counted()
    }

    fn unknown_cpu(&self) -> CpuUse {
        self.cpu.unknown()
    }

    fn memory(&mut self, _: Instant) -> MemoryUse {
        let Some(system) = &mut self.system else { return MemoryUse::default() };
        system.refresh_memory();
        let ram = Ram {
            total: system.total_memory(),
            used: system.used_memory(),
            available: system.available_memory(),
            free: system.free_memory(),
        };
        Os::THIS.memory(ram, || [system.total_swap(), system.free_swap()])
    }

    fn disks(&mut self, now: Instant) -> &[Disk] {
        if let Some(volumes) = &mut self.volumes
            && is_due(self.disks_read, now, DISK_PERIOD)
        {
            self.disks_read = Some(now);
            volumes.refresh_specifics(true, DiskRefreshKind::nothing().with_storage());
            self.disks = volumes.iter().filter_map(|it| disk(it, &self.disk_filter)).collect();
            self.disks.sort_by(|a, b| a.mount_point.cmp(&b.mount_point));
            // sysinfo also lists mounts that are hidden by another mount.
            self.disks.dedup_by(|a, b| a.mount_point == b.mount_point);
        }
        &self.disks
    }

    /// Returns nothing, because sysinfo counts neither I/O operations nor busy time.
    fn block_devices(&mut self, _: Instant) -> Vec<BlockDevice> {
        Vec::new()
    }

    fn networks(&mut self, now: Instant) -> Vec<Network> {
        let Some(interfaces) = &mut self.interfaces else { return Vec::new() };
        interfaces.refresh(true);
        let counters = interfaces.iter().filter_map(|(name, data)| {
            let received_bytes = data.total_received();
            let transmitted_bytes = data.total_transmitted();
            Some((name.to_str()?, Counters { received_bytes, transmitted_bytes }))
        });
        self.rates.update(counters, now)
    }

    fn temperatures(&mut self, now: Instant) -> Vec<Temperature> {
        if let Some(sensors) = &mut self.sensors
            && is_due(self.sensors_read, now, SENSOR_PERIOD)
        {
            self.sensors_read = Some(now);
            sensors.refresh(true);
            self.temperatures = hottest(sensors.iter().filter_map(temperature));
        }
        self.temperatures.clone()
    }

    fn load_average(&mut self) -> Option<[f64; 3]> {
        let load = System::load_average().ok()?;
        Os::THIS.load([load.one, load.five, load.fifteen])
    }

    fn uptime_seconds(&mut self) -> Option<u64> {
        System::uptime().ok()
    }

    fn processes(&self) -> Option<Box<dyn ProcessTable>> {
        let unreadable = |error: &sysinfo::Error| tracing::debug!(%error, "cannot read processes");
        let mut table = Table(System::new().inspect_err(unreadable).ok()?);
        table.refresh(ProcessesToUpdate::All);
        Some(Box::new(table))
    }

    fn names(&self) -> SystemNames {
        SystemNames { os: os_name(), kernel: System::kernel_version().ok(), cpu_model: cpu_model() }
    }

    /// Names no disk or sensor, because sysinfo silently omits what it cannot read.
    fn unreadable(&self) -> Vec<Unreadable> {
        self.rates.omitted()
    }
}

fn disk(volume: &sysinfo::Disk, filter: &NameFilter) -> Option<Disk> {
    let name = volume.mount_point().to_string_lossy();
    let file_system = volume.file_system().to_string_lossy();
    if !Os::THIS.is_disk(&name, &file_system, volume.is_read_only()) || !filter.admits(&name) {
        return None;
    }
    let Usage { total_bytes, used_bytes } = usage(volume.total_space(), volume.available_space())?;
    Some(Disk { mount_point: name.into(), total_bytes, used_bytes, inodes: None })
}

fn temperature(sensor: &Component) -> Option<Temperature> {
    let label = sensor.label();
    let celsius = usable(label, round(f64::from(sensor.temperature()?)), PLAUSIBLE_CELSIUS)?;
    Some(Temperature { label: label.into(), celsius })
}

/// The highest temperature for each label, sorted by label. Several sensors may share a label.
fn hottest(sensors: impl Iterator<Item = Temperature>) -> Vec<Temperature> {
    let mut hottest: Vec<Temperature> = Vec::new();
    for sensor in sensors {
        match hottest.binary_search_by(|known| known.label.cmp(&sensor.label)) {
            Ok(at) => hottest[at].celsius = hottest[at].celsius.max(sensor.celsius),
            Err(at) => hottest.insert(at, sensor),
        }
    }
    hottest
}

struct Table(System);

impl Table {
    fn refresh(&mut self, processes: ProcessesToUpdate<'_>) {
        let kind = ProcessRefreshKind::nothing().with_cpu().with_memory().without_tasks();
        self.0.refresh_processes_specifics(processes, true, kind);
    }
}

impl ProcessTable for Table {
    fn count(&self) -> usize {
        self.0.processes().len()
    }

    fn read(&mut self, cpu: &CpuUse) -> Vec<ProcessUse> {
        self.refresh(ProcessesToUpdate::All);
        self.0.processes().values().map(|process| process_use(process, cpu)).collect()
    }

    fn read_listed(&mut self, listed: &[Process], cpu: &CpuUse) -> Vec<ProcessUse> {
        let pids = listed.iter().filter_map(|process| u32::try_from(process.pid).ok());
        let pids: Vec<Pid> = pids.map(Pid::from_u32).collect();
        self.refresh(ProcessesToUpdate::Some(&pids));
        let listed = pids.iter().filter_map(|pid| self.0.process(*pid));
        listed.map(|process| process_use(process, cpu)).collect()
    }
}

fn process_use(process: &sysinfo::Process, cpu: &CpuUse) -> ProcessUse {
    #[expect(clippy::cast_precision_loss, reason = "no machine has 2^53 cores")]
    let cores = cpu.cores.max(1) as f64;
    ProcessUse {
        pid: u64::from(process.pid().as_u32()),
        name: process.name().to_string_lossy().into(),
        // sysinfo counts 100 % per core.
        percentage: (f64::from(process.cpu_usage()) / cores).clamp(0.0, 100.0),
        memory_bytes: process.memory(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sensors_with_one_label_give_their_highest_temperature() {
        let sensor = |(label, celsius): (&str, f64)| Temperature { label: label.into(), celsius };
        let sensors = [("die", 40.0), ("battery", 30.0), ("die", 55.0), ("die", 50.0)].map(sensor);
        assert_eq!(hottest(sensors.into_iter()), [("battery", 30.0), ("die", 55.0)].map(sensor));
    }
}
