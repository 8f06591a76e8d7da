//! The native backend reads the built-in metrics from `/proc` and `/sys`. It is the default on
//! Linux.

use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::time::Instant;

use resources_model::contract::{BlockDevice, Disk, Network, Temperature, Unreadable};

use super::backend::{Backend, ProcessTable, SystemNames};
use super::block_device::BlockDevices;
use super::cpu::Cpu;
use super::disk::Disks;
use super::memory::MemoryReader;
use super::network::Networks;
use super::proc_file::ProcFile;
use super::process::Table;
use super::sandbox::View;
use super::system::release_value;
use super::temperature::Temperatures;
use super::{CollectSettings, CpuUse, MemoryUse, portable};

/// The native backend. It keeps its files open, as opening a file costs more than reading it.
pub(super) struct Native {
    cpu: Cpu,
    memory: MemoryReader,
    disks: Disks,
    block_devices: BlockDevices,
    networks: Networks,
    temperatures: Temperatures,
    load: ProcFile,
    uptime: ProcFile,
}

impl Native {
    pub(super) fn new(settings: &CollectSettings) -> Self {
        let view = View::choose(settings.root());
        Self {
            cpu: Cpu::new(&view),
            memory: MemoryReader::new(&view.proc()),
            disks: Disks::new(settings.disks.clone(), settings.host_root.clone())
                .with_inspector_in(settings.inspector_dir.clone()),
            block_devices: BlockDevices::new(),
            networks: Networks::new(settings.networks.clone()),
            temperatures: Temperatures::new(),
            load: ProcFile::with_short_lines("/proc/loadavg"),
            uptime: ProcFile::with_short_lines(view.proc().join("uptime")),
        }
    }

    /// A backend that reads the CPU counters from `path`.
    #[cfg(test)]
    pub(super) fn with_cpu_file(path: &'static str) -> Box<dyn Backend> {
        Box::new(Self { cpu: Cpu::from_file(path), ..Self::new(&CollectSettings::default()) })
    }
}

impl Backend for Native {
    fn cpu(&mut self, _: Instant) -> Option<CpuUse> {
        self.cpu.read()
    }

    fn is_cpu_counted(&self) -> bool {
        self.cpu.is_counted()
    }

    fn unknown_cpu(&self) -> CpuUse {
        self.cpu.unknown()
    }

    fn memory(&mut self, now: Instant) -> MemoryUse {
        self.memory.read(now)
    }

    fn disks(&mut self, now: Instant) -> &[Disk] {
        self.disks.read(now)
    }

    fn block_devices(&mut self, now: Instant) -> Vec<BlockDevice> {
        self.block_devices.read(now)
    }

    fn networks(&mut self, now: Instant) -> Vec<Network> {
        self.networks.read(now)
    }

    fn temperatures(&mut self, now: Instant) -> Vec<Temperature> {
        self.temperatures.read(now)
    }

    fn load_average(&mut self) -> Option<[f64; 3]> {
        let text = self.load.text().ok()?;
        let mut numbers = text.split_ascii_whitespace();
        let mut next = || numbers.next()?.parse().ok();
        Some([next()?, next()?, next()?])
    }

    fn uptime_seconds(&mut self) -> Option<u64> {
        self.uptime.text().ok()?.split(['.', ' ']).next()?.parse().ok()
    }

    fn processes(&self) -> Option<Box<dyn ProcessTable>> {
        Some(Box::new(Table::prime(self.cpu.unknown().total_ticks)))
    }

    /// Calls sysinfo only for names that the usual files lack, such as the model of an Arm
    /// processor, because a single call keeps 64 KiB of its code resident.
    fn names(&self) -> SystemNames {
        let release = fs::read_to_string("/etc/os-release").unwrap_or_default();
        let os = release_value(&release, "NAME").zip(release_value(&release, "VERSION_ID"));
        let cpus = File::open("/proc/cpuinfo").ok().filter(|_| cfg!(target_arch = "x86_64"));
        let cpu_model = cpus.and_then(|file| model_name(BufReader::new(file)));
        SystemNames {
            os: os.map(|(name, version)| format!("{name} {version}")).or_else(portable::os_name),
            kernel: rustix::system::uname().release().to_str().ok().map(str::to_owned),
            cpu_model: cpu_model.or_else(portable::cpu_model),
        }
    }

    fn unreadable(&self) -> Vec<Unreadable> {
        let sources = self.networks.rates.omitted().into_iter();
        sources.chain(self.temperatures.unreadable()).chain(self.disks.unreadable()).collect()
    }
}

/// The model of the first core in `/proc/cpuinfo`.
fn model_name(cpus: impl BufRead) -> Option<String> {
    cpus.split(b'\n').map_while(Result::ok).find_map(|line| {
        let line = super::text(&line);
        Some(line.strip_prefix("model name")?.split_once(':')?.1.trim().to_owned())
    })
}

#[cfg(test)]
mod agreement;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_model_is_that_of_the_first_core() {
        let x86 =
            "processor\t: 0\nmodel\t\t: 1\nmodel name\t: AMD EPYC 7763\n\nmodel name\t: other\n";
        assert_eq!(model_name(x86.as_bytes()).as_deref(), Some("AMD EPYC 7763"));
        assert_eq!(model_name("processor\t: 0\nCPU part\t: 0xd0c\n".as_bytes()), None);
    }
}
