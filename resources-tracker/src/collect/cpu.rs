//! Reads CPU usage, in total, by mode and by core, from the counters in `/proc/stat`.
//!
//! sysinfo is not used here, because it caches a reading for 200 ms, which is longer than the
//! shortest sampling interval, and because it does not notice an added core.

mod guest;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use resources_model::contract::CpuModes;

use self::guest::GuestCpu;
use super::counter::UNREADABLE;
use super::proc_file::ProcFile;
use super::sandbox::View;
use super::{CpuUse, round, usable};

/// The number of counters that are read from each line: user, nice, system, idle, iowait, irq,
/// softirq and steal. The next two, guest and guest_nice, are already included in user and nice.
const COUNTERS: usize = 8;

/// The ticks of one core, or of all cores together, since the host booted.
type Ticks = [u64; COUNTERS];

const IDLE: usize = 3;
const IO_WAIT: usize = 4;

/// The indexes of user, system and idle, without which the CPU usage is unknown. Any other counter
/// is treated as unchanged if it is implausible, as steal is after some migrations of a virtual
/// machine.
const ESSENTIAL: [usize; 3] = [0, 2, IDLE];

/// How late the kernel may add ticks to a counter, as it does with the steal time of a paused
/// virtual machine. A counter may therefore advance by this much more than the elapsed time.
const LATE: Duration = Duration::from_secs(10);

/// An upper bound on the ticks of all cores between two readings. Some kernels let a counter
/// underflow, which then reads as a huge number.
const TOO_MANY_TICKS: u64 = 1 << 40;

/// The counters at one moment.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Snapshot {
    all: Ticks,
    /// The number and the ticks of each core. Numbers can have gaps, as offline cores are not
    /// listed.
    cores: Vec<(u32, Ticks)>,
}

/// Computes CPU usage from consecutive readings.
#[derive(Debug)]
pub(super) struct Cpu {
    file: ProcFile,
    guest: Option<GuestCpu>,
    before: Option<Snapshot>,
    read: Option<Instant>,
    /// The time since the first reading, multiplied by the number of cores. The CPU usage of
    /// processes is relative to this, so implausible counters do not affect it.
    cores_time: Duration,
    /// The number of cores available to this process, which is the fallback if there are no
    /// counters.
    available_cores: usize,
    odd_logged: bool,
}

impl Cpu {
    pub(super) fn new(view: &View) -> Self {
        let guest = view.has_lxcfs().then(|| GuestCpu::open(&view.root.join("sys/fs/cgroup")));
        Self { guest: guest.flatten(), ..Self::from_file(view.proc().join("stat")) }
    }

    /// Reads counters from another file.
    pub(super) fn from_file(path: impl Into<PathBuf>) -> Self {
        Self {
            file: ProcFile::with_short_lines(path),
            guest: None,
            before: None,
            read: None,
            cores_time: Duration::ZERO,
            available_cores: std::thread::available_parallelism().map_or(1, usize::from),
            odd_logged: false,
        }
    }

    /// Returns the CPU usage since the last call. Returns `None` on the first call, and if the
    /// counters did not advance or cannot be read. After a reset the result is
    /// [`unknown`](Self::unknown).
    pub(super) fn read(&mut self) -> Option<CpuUse> {
        let now = self.file.parse_or_warn("CPU usage", parse);
        let before = std::mem::replace(&mut self.before, now);
        let read = Instant::now();
        let elapsed = self.read.replace(read).map_or(Duration::ZERO, |before| read - before);
        let cores = u32::try_from(self.cores()).unwrap_or(u32::MAX);
        self.cores_time = self.cores_time.saturating_add(elapsed.saturating_mul(cores));
        let own = self.guest.as_mut().map(|guest| guest.read(elapsed, cores as usize));
        let (before, now) =
            before.zip(self.before.as_ref()).filter(|(before, now)| before != *now)?;
        if let Some(own) = own {
            // The modes and the single cores are those of the outer host, so they are left out.
            return Some(CpuUse { percentage: own.unwrap_or(f64::NAN), ..self.unknown() });
        }
        let Some(used) = between(&before, now, ticks(elapsed * 2 + LATE)) else {
            if !std::mem::replace(&mut self.odd_logged, true) {
                tracing::warn!(
                    "the CPU counters decreased or jumped; such samples have no CPU usage"
                );
            }
            return Some(self.unknown());
        };
        Some(CpuUse { cores: self.cores(), total_ticks: ticks(self.cores_time), ..used })
    }

    /// Whether the last reading had counters.
    pub(super) const fn is_counted(&self) -> bool {
        self.before.is_some()
    }

    /// A result that has the cores and the elapsed ticks of the last reading, but no usage.
    pub(super) fn unknown(&self) -> CpuUse {
        let (cores, total_ticks) = (self.cores(), ticks(self.cores_time));
        CpuUse { percentage: f64::NAN, cores, total_ticks, ..CpuUse::default() }
    }

    fn cores(&self) -> usize {
        let listed = self.before.as_ref().map(|snapshot| snapshot.cores.len());
        listed.filter(|cores| *cores > 0).unwrap_or(self.available_cores)
    }
}

fn ticks(time: Duration) -> u64 {
    let ticks = time.as_millis() * u128::from(rustix::param::clock_ticks_per_second()) / 1_000;
    u64::try_from(ticks).unwrap_or(u64::MAX)
}

/// Returns `None` if no line has usable counters. In some sandboxes all of them are 0.
fn parse(text: &str) -> Option<Snapshot> {
    let mut snapshot = Snapshot { all: [UNREADABLE; COUNTERS], cores: Vec::new() };
    for line in text.lines().map_while(|line| line.strip_prefix("cpu")) {
        let (number, counters) = line.split_once(' ').unwrap_or((line, ""));
        if number.is_empty() {
            snapshot.all = parse_ticks(counters);
        } else if let Ok(number) = number.parse() {
            snapshot.cores.push((number, parse_ticks(counters)));
        }
    }
    let is_counted = |ticks: &Ticks| is_readable(ticks) && ticks.iter().any(|ticks| *ticks > 0);
    let mut cores = snapshot.cores.iter();
    (is_counted(&snapshot.all) || cores.any(|core| is_counted(&core.1))).then_some(snapshot)
}

/// Parses the counters of one line. Counters that an old kernel lacks are 0.
fn parse_ticks(counters: &str) -> Ticks {
    let mut fields = counters.split_ascii_whitespace();
    std::array::from_fn(|at| match fields.next() {
        Some(field) => field.parse().unwrap_or(UNREADABLE),
        None if at > IDLE => 0,
        None => UNREADABLE,
    })
}

fn is_readable(ticks: &Ticks) -> bool {
    ESSENTIAL.iter().all(|at| ticks[*at] != UNREADABLE)
}

/// Computes the percentages between two readings. `max_ticks` is the most ticks by which a counter
/// of one core can plausibly have advanced in that time.
fn between(before: &Snapshot, now: &Snapshot, max_ticks: u64) -> Option<CpuUse> {
    let number = |core: &(u32, Ticks)| core.0;
    let has_same_cores = before.cores.iter().map(number).eq(now.cores.iter().map(number));
    let cores = || {
        now.cores.iter().map(|(core, now)| {
            let at = before.cores.binary_search_by_key(core, number).ok()?;
            moved(&before.cores[at].1, now, max_ticks)
        })
    };
    // The line for all cores jumps when a core goes online or offline, and it may contain
    // implausible counters. In either case, add up the cores that both readings have instead.
    let max_total_ticks = max_ticks.saturating_mul(now.cores.len().max(1) as u64);
    let all =
        moved(&before.all, &now.all, max_total_ticks).filter(|_| has_same_cores).or_else(|| {
            let add = |sum: Ticks, core: Ticks| std::array::from_fn(|at| sum[at] + core[at]);
            cores().flatten().reduce(add)
        })?;
    // A sample identifies each core by its position in `cores_percentage`. So if the usage of one
    // core is unknown, the usage of all cores is left out.
    let each = has_same_cores.then(|| cores().map(|core| share(&core?)).collect()).flatten();
    Some(CpuUse {
        percentage: share(&all)?,
        modes: modes(&all),
        cores_percentage: each.unwrap_or_default(),
        ..CpuUse::default()
    })
}

/// The share of ticks that were neither idle nor waiting for a disk, 0–100.
fn share(moved: &Ticks) -> Option<f64> {
    let total: u64 = moved.iter().sum();
    percentage(total - moved[IDLE] - moved[IO_WAIT], total)
}

/// The share of ticks that were spent in each mode.
fn modes(moved: &Ticks) -> Option<CpuModes> {
    let ([user, nice, system, _, iowait, irq, softirq, steal], total) = (moved, moved.iter().sum());
    Some(CpuModes {
        user: percentage(user + nice, total)?,
        system: percentage(system + irq + softirq, total)?,
        iowait: percentage(*iowait, total)?,
        steal: percentage(*steal, total)?,
    })
}

/// Returns how far each counter advanced, or `None` if none did or an essential one is implausible.
fn moved(before: &Ticks, now: &Ticks, max_ticks: u64) -> Option<Ticks> {
    let moved: Ticks = std::array::from_fn(|at| {
        let ticks = now[at].saturating_sub(before[at]);
        if ticks <= max_ticks || ESSENTIAL.contains(&at) { ticks } else { 0 }
    });
    let total = moved.iter().copied().fold(0, u64::saturating_add);
    // A counter may decrease by a tick without a reset. So assume a reset only if the decrease is
    // large compared with the ticks that have passed.
    let fallen = ESSENTIAL.map(|at| before[at].saturating_sub(now[at]));
    let is_reset = fallen.into_iter().fold(0, u64::saturating_add) > total / 10;
    ((1..TOO_MANY_TICKS).contains(&total) && is_readable(now) && !is_reset).then_some(moved)
}

fn percentage(ticks: u64, total: u64) -> Option<f64> {
    #[expect(clippy::cast_precision_loss, reason = "ticks of one interval are far below 2^53")]
    let percentage = ticks as f64 / total as f64 * 100.0;
    usable("cpu_percentage", round(percentage), 0.0..=100.0)
}

#[cfg(test)]
mod tests;
