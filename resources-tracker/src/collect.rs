//! Reads the host's built-in metrics: CPU, memory, disks, network, temperatures, load and
//! processes. Each resource has a module, and [`HostReader`] combines them into a `Measure`, the
//! message that carries one sample. Lists, such as containers and drives, come from
//! [`crate::collectors`] instead.
//!
//! A value that is not finite or is out of range is skipped without affecting other metrics. Where
//! one entry of the message needs several counters, as a network interface does, an implausible
//! counter is treated as unchanged. Percentages and rates are rounded to two decimals, which keeps
//! messages small.

mod backend;
pub(crate) mod background;
#[cfg(target_os = "linux")]
mod block_device;
mod collector_args;
pub(crate) mod counter;
#[cfg(target_os = "linux")]
mod cpu;
pub(crate) mod cut;
#[cfg(target_os = "linux")]
mod disk;
mod load;
#[cfg(target_os = "linux")]
mod memory;
#[cfg(target_os = "linux")]
mod native;
pub(crate) mod network;
mod portable;
#[cfg(target_os = "linux")]
mod proc_file;
mod process;
#[cfg(target_os = "linux")]
mod sandbox;
#[cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "temperatures come from sysinfo"))]
pub(crate) mod sensors;
pub(crate) mod services;
mod system;
#[cfg(target_os = "linux")]
mod temperature;

#[cfg(target_os = "linux")]
use std::borrow::Cow;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use resources_model::contract::{
    Coverage, CpuModes, HostName, MAX_INTEGER, Measure, Memory, System, Unreadable, Usage,
};

use self::backend::Backend;
use self::cut::Cut;
use self::load::Load;
use self::process::Processes;
use self::services::Services;
use crate::filter::NameFilter;

pub use self::backend::BackendKind;
pub use self::collector_args::CollectorArgs;
pub(crate) use self::collector_args::Direction;
#[cfg(target_os = "linux")]
pub(crate) use self::disk::mounts;
pub use self::process::ProcessSettings;

/// The maximum number of disks, of interfaces and of sensors in one measure. It keeps a message far
/// below the size limit.
const MAX_LISTED: usize = 256;

/// Plausible temperatures, in degrees Celsius. An unconnected sensor reads below this range.
const PLAUSIBLE_CELSIUS: RangeInclusive<f64> = -100.0..=1000.0;

/// Selects the metrics and lists that the tracker collects.
#[derive(Debug, Clone, Default)]
pub struct CollectSettings {
    /// The backend that reads the built-in metrics.
    pub backend: BackendKind,
    /// Disks to report, by mount point.
    pub disks: NameFilter,
    /// Network interfaces to report.
    pub networks: NameFilter,
    /// Collectors to run, by name.
    pub collectors: NameFilter,
    /// The full names of the systemd units that must be active.
    pub wanted_services: Vec<String>,
    /// The settings of individual collectors.
    pub collector_args: CollectorArgs,
    /// Where the host's `/` is mounted, when the tracker runs in a container; Linux only.
    pub host_root: Option<PathBuf>,
    /// The directory with the inspector's lists; `None` if it is turned off.
    pub inspector_dir: Option<PathBuf>,
    /// The directory with the checker's list; `None` if it is turned off.
    pub checker_dir: Option<PathBuf>,
    /// When to read processes, and how many to list; `None` disables reading them.
    pub processes: Option<ProcessSettings>,
}

impl CollectSettings {
    /// The path at which the tracker sees the host's `/`.
    pub(crate) fn root(&self) -> &Path {
        self.host_root.as_deref().unwrap_or(Path::new("/"))
    }
}

/// CPU usage between two readings.
#[derive(Debug, Clone, Default, PartialEq)]
struct CpuUse {
    /// All cores together, 0–100; NaN when it is unknown.
    percentage: f64,
    /// The split into user, system, I/O wait and steal; `None` if the system does not report it.
    modes: Option<CpuModes>,
    /// Each core, 0–100; empty if cores were added or removed between the readings.
    cores_percentage: Vec<f64>,
    /// Number of logical cores.
    cores: usize,
    /// The ticks that have elapsed on all cores together since the first reading, derived from the
    /// clock; 0 if the system has no ticks.
    total_ticks: u64,
}

/// Main memory and swap. Each is `None` if it cannot be read or does not exist.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
struct MemoryUse {
    main: Option<Memory>,
    swap: Option<Usage>,
}

/// The CPU and memory usage of one process between two readings.
#[derive(Debug, Clone, PartialEq)]
struct ProcessUse {
    pid: u64,
    name: Box<str>,
    /// CPU, as a percentage of all cores.
    percentage: f64,
    memory_bytes: u64,
}

/// While the CPU counters stand still, samples are skipped. After this long, they are taken without
/// CPU usage instead.
const MAX_CPU_GAP: Duration = Duration::from_secs(3);

/// Reads the built-in metrics of this host, which have their own fields in a measure.
///
/// CPU usage, network traffic and disk I/O are differences between the counters of two readings.
/// Disk space is read at most once a second, and load and temperatures every five seconds; readings
/// in between repeat the last values. A measure lists processes only if they were read for it.
#[derive(Debug)]
pub struct HostReader {
    backend: Box<dyn Backend>,
    /// When the CPU usage was last known.
    cpu_read: Instant,
    cpu_gap_logged: bool,
    load: Load,
    processes: Processes,
    disks: Cut,
    block_devices: Cut,
    temperatures: Cut,
    pub(crate) services: Services,
    #[cfg(target_os = "linux")]
    sandbox: sandbox::Sandbox,
    system: System,
}

impl HostReader {
    /// Reads the counters, so that the first [`read`](Self::read) covers the time since now.
    pub fn new(settings: &CollectSettings) -> Self {
        let mut backend: Box<dyn Backend> = match settings.backend {
            #[cfg(target_os = "linux")]
            BackendKind::Native => Box::new(native::Native::new(settings)),
            BackendKind::Sysinfo => portable::open(settings),
        };
        // The first reading of a counter is only a baseline.
        drop(backend.cpu(Instant::now()));
        let mut host_reader = Self {
            processes: Processes::new(settings.processes, || backend.processes()),
            cpu_read: Instant::now(),
            cpu_gap_logged: false,
            load: Load::default(),
            disks: Cut::default(),
            block_devices: Cut::default(),
            temperatures: Cut::default(),
            services: if settings.collectors.admits(services::KIND) {
                services::start_watching(settings.root(), &settings.wanted_services)
            } else {
                Services::default()
            },
            #[cfg(target_os = "linux")]
            sandbox: sandbox::Sandbox::new(
                // sysinfo reads only the tracker's own `/proc`.
                if settings.backend == BackendKind::Native {
                    settings.root()
                } else {
                    Path::new("/")
                },
                settings.processes.is_some(),
            ),
            system: system::read(backend.names(), settings.host_root.as_deref()),
            backend,
        };
        let now = Instant::now();
        drop(host_reader.backend.block_devices(now));
        drop(host_reader.backend.networks(now));
        host_reader
    }

    /// Reads the metrics into a measure for `host`. Returns `None` if the CPU counters have not
    /// advanced since the last reading. If the system has no CPU counters, or they were reset, the
    /// measure lacks only the CPU usage.
    pub fn read(&mut self, host: &HostName, timestamp_ms: u64) -> Option<Measure> {
        self.read_at(host, timestamp_ms, Instant::now())
    }

    /// Like [`read`](Self::read), with the given time for rates and periods.
    pub fn read_at(&mut self, host: &HostName, timestamp_ms: u64, now: Instant) -> Option<Measure> {
        let cpu = self.read_cpu(now)?;
        // Read the counters first, because reading disks and sensors may block for a moment.
        let networks = self.backend.networks(now);
        let block_devices = self.backend.block_devices(now);
        let memory = self.backend.memory(now);
        let memory_percentage = memory.main.map_or(0.0, |memory| memory.percentage());
        let processes = self.processes.read(&cpu, memory_percentage, now).to_vec();
        self.load.refresh(self.backend.as_mut(), now);
        #[cfg(target_os = "linux")]
        self.sandbox.refresh(now);
        self.system.cores = u64::try_from(cpu.cores).ok().filter(|cores| *cores > 0);
        let (disks, temperatures) =
            (self.backend.disks(now).to_vec(), self.backend.temperatures(now));
        Some(Measure {
            load_average: self.load.average,
            memory: memory.main,
            swap: memory.swap,
            disks: self.disks.apply(disks, |it| (&it.mount_point, cut::urgency(it))),
            block_devices: (self.block_devices)
                .apply(block_devices, |it| (&it.name, it.busy_percentage.ceil() as u64)),
            networks,
            temperatures: self
                .temperatures
                .apply(temperatures, |it| (&it.label, it.celsius as u64)),
            uptime_seconds: self.load.uptime_seconds(now),
            processes,
            failed_services: self.services.failed(),
            cpu_modes_percentage: cpu.modes,
            cores_percentage: cpu.cores_percentage,
            ..Measure::new(host.clone(), timestamp_ms, cpu.percentage)
        })
    }

    /// Reports which sources could not be read for `measure`, the latest reading.
    #[cfg(target_os = "linux")]
    pub(crate) fn coverage(&self, measure: &Measure) -> Coverage {
        use resources_model::contract::UnreadableCode;

        let cpu = (!self.backend.is_cpu_counted()).then_some(UnreadableCode::CpuMissing);
        let memory = measure.memory.is_none().then_some(UnreadableCode::MemoryMissing);
        let codes = [cpu, memory, self.services.lock().problem].into_iter().flatten();
        let unreadable = codes.map(Unreadable::from).chain(self.sandbox.unreadable());
        Coverage::new(self.with_backend(unreadable.collect()), self.sandbox.has_shared_load)
    }

    /// Reports which sources the backend could not read. Sandboxes and systemd, which can also hide
    /// data, exist only on Linux.
    #[cfg(not(target_os = "linux"))]
    pub(crate) fn coverage(&self, _: &Measure) -> Coverage {
        Coverage::new(self.with_backend(Vec::new()), false)
    }

    /// Adds to `sources` what the backend could not read, and what the last measure had no room for.
    fn with_backend(&self, mut sources: Vec<Unreadable>) -> Vec<Unreadable> {
        sources.extend(self.backend.unreadable());
        cut::count_omitted(&mut sources, "disks", self.disks.omitted);
        cut::count_omitted(&mut sources, "block_devices", self.block_devices.omitted);
        cut::count_omitted(&mut sources, "temperatures", self.temperatures.omitted);
        cut::fit(&mut sources);
        sources
    }

    fn read_cpu(&mut self, now: Instant) -> Option<CpuUse> {
        if let Some(cpu) = self.backend.cpu(now) {
            self.cpu_read = now;
            return Some(cpu);
        }
        if self.backend.is_cpu_counted() {
            if now.saturating_duration_since(self.cpu_read) < MAX_CPU_GAP {
                return None;
            }
            if !std::mem::replace(&mut self.cpu_gap_logged, true) {
                tracing::warn!(
                    "the CPU counters are not advancing; samples have no CPU usage until they do"
                );
            }
        }
        Some(self.backend.unknown_cpu())
    }

    /// The description of this host, which rarely changes.
    pub const fn system(&self) -> &System {
        &self.system
    }
}

/// Decodes `bytes` as UTF-8. Invalid bytes are escaped as in `\xe9`, so that different names stay
/// different.
#[cfg(target_os = "linux")]
fn text(bytes: &[u8]) -> Cow<'_, str> {
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Cow::Borrowed(text);
    }
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().escape_ascii().map(char::from));
    }
    Cow::Owned(text)
}

/// Rounds to two decimals.
fn round(value: f64) -> f64 {
    (value * 100.0).round() / 100.0
}

/// Returns `value` if it is in `range`, and otherwise logs it at debug level.
fn usable(name: &str, value: f64, range: RangeInclusive<f64>) -> Option<f64> {
    if range.contains(&value) {
        return Some(value);
    }
    tracing::debug!(value, "figure of {name} skipped: {value} is out of range");
    None
}

/// Derives the usage from total and free bytes. Returns `None` if the total is 0, or if more is
/// free than exists.
fn usage(total_bytes: u64, free_bytes: u64) -> Option<Usage> {
    let used_bytes = total_bytes.checked_sub(free_bytes);
    let usage = used_bytes
        .filter(|_| (1..=MAX_INTEGER).contains(&total_bytes))
        .map(|used_bytes| Usage { total_bytes, used_bytes });
    if usage.is_none() && total_bytes > 0 {
        tracing::debug!(
            total_bytes,
            free_bytes,
            "size skipped: {free_bytes} of {total_bytes} bytes are free"
        );
    }
    usage
}

/// Whether `period` has passed since `last`. Nine tenths of it are enough, because the sampler's
/// ticks sometimes come slightly early.
fn is_due(last: Option<Instant>, now: Instant, period: Duration) -> bool {
    last.is_none_or(|last| now.saturating_duration_since(last) >= period.mul_f64(0.9))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes readings until the kernel's counters have moved.
    fn measure(host_reader: &mut HostReader) -> Measure {
        let host = HostName::new("me").unwrap();
        loop {
            if let Some(measure) = host_reader.read(&host, 1) {
                return measure;
            }
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    #[test]
    fn every_reading_of_this_host_is_a_valid_measure() {
        for backend in [BackendKind::default(), BackendKind::Sysinfo] {
            let mut host_reader = HostReader::new(&CollectSettings {
                backend,
                processes: Some(ProcessSettings { above_percentage: 0.0, count: 5 }),
                ..CollectSettings::default()
            });
            for _ in 0..3 {
                let mut measure = measure(&mut host_reader);
                measure.system = Some(host_reader.system().clone());
                measure.validate().unwrap();
                assert!(measure.memory.is_some() && measure.uptime_seconds.is_some());
                assert_eq!(measure.load_average.is_none(), cfg!(windows));
                // The threshold is 0, so that every sample lists them.
                assert!(!measure.processes.is_empty());
                let system = measure.system.unwrap();
                assert!(system.cores.unwrap() > 0 && system.kernel.is_some());
            }
        }
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn stalled_cpu_counters_omit_only_the_cpu_usage() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), "cpu 1 2 3 4\n").unwrap();
        let path: &'static str = file.path().to_str().unwrap().to_owned().leak();
        let mut host_reader = HostReader::new(&CollectSettings::default());
        host_reader.backend = native::Native::with_cpu_file(path);
        let (host, begun) = (HostName::new("me").unwrap(), Instant::now());
        assert!(host_reader.read_at(&host, 1, begun).is_none(), "it may be a short moment");
        let measure = host_reader.read_at(&host, 1, begun + MAX_CPU_GAP).unwrap();
        assert!(measure.cpu_percentage.is_nan() && measure.has_usage());
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn reset_cpu_counters_omit_only_the_cpu_usage() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), "cpu 900 0 0 900\ncpu0 900 0 0 900\n").unwrap();
        let mut host_reader = HostReader::new(&CollectSettings::default());
        host_reader.backend =
            native::Native::with_cpu_file(file.path().to_str().unwrap().to_owned().leak());
        host_reader.backend.cpu(Instant::now());
        std::fs::write(file.path(), "cpu 1 0 0 1\ncpu0 1 0 0 1\n").unwrap();
        let measure = host_reader.read(&HostName::new("me").unwrap(), 1).unwrap();
        assert!(measure.cpu_percentage.is_nan() && measure.memory.is_some());
        assert_eq!(host_reader.system().cores, Some(1), "the rule for the load needs them");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_cpu_without_counters_is_named_as_unreadable() {
        use resources_model::contract::UnreadableCode;

        let mut host_reader = HostReader::new(&CollectSettings::default());
        let is_named = |host_reader: &mut HostReader| {
            let measure = measure(host_reader);
            host_reader.coverage(&measure).unreadable.contains(&UnreadableCode::CpuMissing.into())
        };
        assert!(!is_named(&mut host_reader));
        host_reader.backend = native::Native::with_cpu_file("/proc/no-such-file");
        assert!(is_named(&mut host_reader));
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn names_that_are_not_utf_8_stay_different() {
        assert_eq!(text("Zürich".as_bytes()), "Zürich");
        assert_eq!(text(b"caf\xe9 \xff"), r"caf\xe9 \xff");
        assert_ne!(text(b"caf\xe9"), text(b"caf\xe8"));
    }

    #[test]
    fn a_tick_that_is_a_moment_short_is_due_too() {
        let now = Instant::now();
        let second = Duration::from_secs(1);
        assert!(is_due(None, now, second));
        assert!(is_due(Some(now), now + Duration::from_millis(995), second));
        assert!(!is_due(Some(now), now + Duration::from_millis(500), second));
    }

    #[test]
    fn missing_and_impossible_sizes_are_skipped() {
        assert_eq!(usage(100, 30), Some(Usage { total_bytes: 100, used_bytes: 70 }));
        assert_eq!(usage(0, 0), None);
        assert_eq!(usage(100, 101), None);
        assert_eq!(usage(u64::MAX, 0), None);
    }

    #[test]
    fn a_value_out_of_range_is_skipped() {
        assert_eq!(usable("x", 100.0, 0.0..=100.0), Some(100.0));
        for value in [100.01, -0.01, f64::NAN, f64::INFINITY] {
            assert_eq!(usable("x", value, 0.0..=100.0), None);
        }
    }
}
