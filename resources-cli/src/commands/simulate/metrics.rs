//! Generates plausible metrics for one simulated host.

mod facts;

use std::f64::consts::TAU;
use std::time::Duration;

use fastrand::Rng;
use resources_model::contract::{
    BlockDevice, CpuModes, Disk, HostName, Inodes, Labels, Measure, Memory, Network, Temperature,
    Usage,
};
use resources_tracker::{SendEvery, SendSchedule, SystemSchedule};

use self::facts::HostFacts;

const GIB: u64 = 1 << 30;

const SWAP_BYTES: u64 = 2 * GIB;

/// One host in this many has no swap.
const NO_SWAP_EVERY: u32 = 10;

/// One host in this many is a virtual machine without sensors.
const NO_SENSORS_EVERY: u32 = 8;

/// A simulated day is this short, so that its wave shows on a chart of minutes.
const DAY_SECONDS: f64 = 600.0;

/// From this CPU usage on, a tracker lists the busiest processes with every sample.
const PROCESSES_ABOVE: f64 = 75.0;

/// Below that usage, a tracker lists them at this interval.
const PROCESSES_PERIOD_MS: u64 = 10_000;

/// A simulated file system has one inode for this many bytes.
const BYTES_PER_INODE: u64 = 16_384;

const MOUNT_POINTS: [&str; 4] = ["/", "/home", "/var/lib/docker", "/srv/data"];
const INTERFACES: [&str; 4] = ["eth0", "eth1", "docker0", "wg0"];

/// How a planned incident (an episode) changes the CPU usage of a host.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CpuLoad {
    /// The usage is unchanged.
    Normal,
    /// The usage is at most 60 %.
    Calm,
    /// The usage is at least 95 %.
    Busy,
}

impl CpuLoad {
    fn apply(self, cpu: f64) -> f64 {
        match self {
            Self::Normal => cpu,
            Self::Calm => cpu.min(60.0),
            Self::Busy => 95.0 + cpu / 20.0,
        }
    }
}

/// A simulated host. The same seed and number give the same metrics.
#[derive(Debug)]
pub(crate) struct SimulatedHost {
    rng: Rng,
    name: HostName,
    run: Box<str>,
    interval_ms: u64,
    sequence: u64,
    booted_seconds_ago: u64,
    facts: HostFacts,
    system_schedule: SystemSchedule,
    pub(super) send_schedule: SendSchedule,
    cpu: DailyWave,
    load: f64,
    memory_total: u64,
    memory: RandomWalk,
    swap: Option<RandomWalk>,
    has_sensors: bool,
    /// Each disk's mount point, size in bytes, and usage in percent.
    disks: Vec<(&'static str, u64, RandomWalk)>,
    /// Each interface's name, and the bytes that it receives per second.
    networks: Vec<(&'static str, RandomWalk)>,
}

impl SimulatedHost {
    /// Creates host `number`, counted from 1.
    pub(crate) fn new(
        name: HostName,
        run: &str,
        interval: Duration,
        seed: u64,
        number: u32,
    ) -> Self {
        // The multiplication scatters the seeds of hosts with consecutive numbers.
        let mut rng = Rng::with_seed(seed ^ u64::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let profile = Profile::of(number);
        let disk_count = rng.usize(2..=MOUNT_POINTS.len());
        let disk = |(index, mount_point): (usize, &&'static str)| {
            let range = if index == 0 { profile.disk } else { (5.0, 76.0) };
            (*mount_point, GIB * rng.u64(20..=2_000), RandomWalk::new(range, 0.02, &mut rng))
        };
        let disks = MOUNT_POINTS[..disk_count].iter().enumerate().map(disk).collect();
        let network_count = rng.usize(2..=INTERFACES.len());
        let network =
            |interface: &&'static str| (*interface, RandomWalk::new((1e3, 4e6), 5e4, &mut rng));
        let networks = INTERFACES[..network_count].iter().map(network).collect();
        let interval_ms = u64::try_from(interval.as_millis()).unwrap_or(u64::MAX);
        Self {
            name,
            run: run.into(),
            interval_ms,
            sequence: 0,
            booted_seconds_ago: rng.u64(3_600..90 * 86_400),
            facts: HostFacts::new(&mut rng),
            system_schedule: SystemSchedule::default(),
            send_schedule: SendSchedule::new(interval_ms, SendEvery::SAMPLE, 0),
            cpu: DailyWave::new(profile.cpu, &mut rng),
            load: 0.0,
            memory_total: GIB << rng.u32(2..=7),
            memory: RandomWalk::new(profile.memory, 0.3, &mut rng),
            swap: (!number.is_multiple_of(NO_SWAP_EVERY))
                .then(|| RandomWalk::new((0.0, 30.0), 0.1, &mut rng)),
            has_sensors: !number.is_multiple_of(NO_SENSORS_EVERY),
            disks,
            networks,
            rng,
        }
    }

    /// Makes the host collect samples without significant changes, and send them together once per
    /// `period`. See [`SendSchedule::new`].
    pub(super) fn sending_every(self, period: SendEvery, phase: u32) -> Self {
        Self { send_schedule: SendSchedule::new(self.interval_ms, period, phase), ..self }
    }

    /// See [`SendSchedule::adapt`].
    pub(super) fn adapt(&mut self, confirm_delay: Option<Duration>) {
        self.send_schedule.adapt(self.sequence, confirm_delay);
    }

    pub(crate) const fn name(&self) -> &HostName {
        &self.name
    }

    /// Takes the sample at `timestamp_ms`. `up_since_ms` is when the connection to the broker came
    /// up, or `None` while it is down.
    pub(crate) fn sample(
        &mut self,
        timestamp_ms: u64,
        up_since_ms: Option<u64>,
        load: CpuLoad,
    ) -> Measure {
        let elapsed_ms = self.sequence.saturating_mul(self.interval_ms);
        let elapsed = Duration::from_millis(elapsed_ms);
        let wait_after = self.send_schedule.wait_after(self.sequence);
        let sends_system = self.system_schedule.is_due(elapsed, up_since_ms, wait_after);
        let rng = &mut self.rng;
        let cpu = load.apply(self.cpu.at(elapsed_ms, rng));
        let sends_processes =
            cpu >= PROCESSES_ABOVE || elapsed_ms % PROCESSES_PERIOD_MS < self.interval_ms;
        #[expect(clippy::cast_precision_loss, reason = "at most 16")]
        let cores = self.facts.cores() as f64;
        self.load += (cpu / 100.0 * cores - self.load) * 0.1;
        let measure = Measure {
            run: Some(self.run.clone()),
            sequence: Some(self.sequence),
            interval_ms: Some(self.interval_ms),
            cores_percentage: (0..self.facts.cores())
                .map(|_| round((cpu + 30.0 * (rng.f64() - 0.5)).clamp(0.0, 100.0)))
                .collect(),
            cpu_modes_percentage: Some(modes(cpu)),
            load_average: Some([self.load, self.load * 0.9, self.load * 0.8].map(round)),
            memory: Some(memory(self.memory_total, self.memory.step(rng))),
            swap: self.swap.as_mut().map(|used| Usage {
                total_bytes: SWAP_BYTES,
                used_bytes: share(SWAP_BYTES, used.step(rng)),
            }),
            disks: self
                .disks
                .iter_mut()
                .map(|(mount_point, total_bytes, used)| {
                    disk(mount_point, *total_bytes, used.step(rng))
                })
                .collect(),
            block_devices: vec![block_device(cpu)],
            networks: self
                .networks
                .iter_mut()
                .map(|(interface, traffic)| {
                    let received = traffic.step(rng);
                    Network {
                        interface: (*interface).into(),
                        received_bytes_per_second: round(received),
                        transmitted_bytes_per_second: round(received * 0.4),
                        duplicate: false,
                    }
                })
                .collect(),
            temperatures: if self.has_sensors { temperatures(cpu) } else { Vec::new() },
            uptime_seconds: Some(self.booted_seconds_ago + elapsed_ms / 1_000),
            processes: if sends_processes { self.facts.processes(cpu, rng) } else { Vec::new() },
            system: sends_system.then(|| self.facts.system()),
            labels: if sends_system { self.facts.labels().clone() } else { Labels::default() },
            ..Measure::new(self.name.clone(), timestamp_ms, round(cpu))
        };
        self.sequence += 1;
        measure
    }
}

/// The lowest and the highest value of a metric.
type Range = (f64, f64);

/// The ranges, in percent, within which a host's metrics stay all day.
#[derive(Debug)]
struct Profile {
    cpu: Range,
    memory: Range,
    /// The first disk's usage. The other disks are never full.
    disk: Range,
}

impl Profile {
    /// A host whose level is LOW with the analyzer's default thresholds.
    const LOW: Self = Self { cpu: (2.0, 24.0), memory: (20.0, 76.0), disk: (5.0, 76.0) };

    /// The profile of host `number`. Of every 50 hosts, 43 are LOW, 5 MEDIUM and 2 HIGH, as in a
    /// well-maintained fleet.
    const fn of(number: u32) -> Self {
        match number % 50 {
            25 => Self { cpu: (76.0, 100.0), ..Self::LOW },
            41 => Self { disk: (91.0, 98.0), ..Self::LOW },
            8 | 32 => Self { cpu: (28.0, 70.0), ..Self::LOW },
            14 | 46 => Self { memory: (81.0, 89.0), ..Self::LOW },
            37 => Self { disk: (81.0, 89.0), ..Self::LOW },
            _ => Self::LOW,
        }
    }
}

/// A CPU usage that rises and falls once a day, with noise.
#[derive(Debug)]
struct DailyWave {
    mean: f64,
    swing: f64,
    /// The fraction of the day at which the wave starts, from 0 to 1.
    phase: f64,
    noise: RandomWalk,
}

impl DailyWave {
    /// Creates a wave that stays within `low` and `high`. Its mean is at least 35 % of the range's
    /// width away from both, and its swing and noise together are at most 35 % of that width.
    fn new((low, high): Range, rng: &mut Rng) -> Self {
        let width = high - low;
        let noise = 0.15 * width;
        Self {
            mean: low + width * (0.35 + 0.3 * rng.f64()),
            swing: width * (0.05 + 0.15 * rng.f64()),
            phase: rng.f64(),
            noise: RandomWalk::new((-noise, noise), 0.3 * noise, rng),
        }
    }

    fn at(&mut self, elapsed_ms: u64, rng: &mut Rng) -> f64 {
        #[expect(clippy::cast_precision_loss, reason = "a time of day")]
        let day = elapsed_ms as f64 / 1_000.0 / DAY_SECONDS + self.phase;
        self.mean + self.swing * (TAU * day).sin() + self.noise.step(rng)
    }
}

/// A value that changes a little with every sample, within a range.
#[derive(Debug)]
struct RandomWalk {
    at: f64,
    range: Range,
    stride: f64,
}

impl RandomWalk {
    fn new(range: Range, stride: f64, rng: &mut Rng) -> Self {
        let (low, high) = range;
        Self { at: low + (high - low) * rng.f64(), range, stride }
    }

    fn step(&mut self, rng: &mut Rng) -> f64 {
        let step = self.stride * (2.0 * rng.f64() - 1.0);
        self.at = (self.at + step).clamp(self.range.0, self.range.1);
        self.at
    }
}

/// Splits a CPU usage into modes, and adds a little I/O wait.
fn modes(cpu: f64) -> CpuModes {
    let [user, system, iowait, steal] =
        [cpu * 0.7, cpu * 0.28, (100.0 - cpu) * 0.02, cpu * 0.02].map(round);
    CpuModes { user, system, iowait, steal }
}

/// The host's memory. Most of the unused memory is reported as cache.
fn memory(total_bytes: u64, used_percentage: f64) -> Memory {
    let used_bytes = share(total_bytes, used_percentage);
    let free_bytes = (total_bytes - used_bytes) / 4;
    let cached_bytes = total_bytes - used_bytes - free_bytes;
    Memory {
        total_bytes,
        used_bytes,
        cached_bytes: Some(cached_bytes),
        free_bytes: Some(free_bytes),
    }
}

/// A file system, whose inodes are far less used than its space.
fn disk(mount_point: &str, total_bytes: u64, used_percentage: f64) -> Disk {
    let total = total_bytes / BYTES_PER_INODE;
    Disk {
        mount_point: mount_point.into(),
        total_bytes,
        used_bytes: share(total_bytes, used_percentage),
        inodes: Some(Inodes { total, used: share(total, used_percentage / 4.0) }),
    }
}

/// A block device whose activity rises with the CPU usage.
fn block_device(cpu: f64) -> BlockDevice {
    let [reads, writes] = [1.5 * cpu, 20.0 + 4.0 * cpu];
    BlockDevice {
        name: "nvme0n1".into(),
        reads_per_second: round(reads),
        writes_per_second: round(writes),
        read_bytes_per_second: round(reads * 16_384.0),
        written_bytes_per_second: round(writes * 12_288.0),
        busy_percentage: round(1.0 + cpu * 0.4),
    }
}

fn temperatures(cpu: f64) -> Vec<Temperature> {
    let sensor =
        |label: &str, celsius| Temperature { label: label.into(), celsius: round(celsius) };
    vec![sensor("Package id 0", 35.0 + cpu * 0.45), sensor("nvme Composite", 30.0 + cpu * 0.15)]
}

/// `percentage` of `total`.
fn share(total: u64, percentage: f64) -> u64 {
    // Calculate in hundredths of a percent, so that byte counts stay integers.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "0–10,000")]
    let parts = (percentage * 100.0) as u64;
    total / 10_000 * parts.min(10_000)
}

fn round(value: f64) -> f64 {
    (value * 100.0).round() / 100.0
}

#[cfg(test)]
mod tests;
