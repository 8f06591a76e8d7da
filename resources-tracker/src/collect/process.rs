//! The processes that use most CPU and most memory.
//!
//! Reading one takes about 10 µs, as much as the memory of the whole host. So all of them are read
//! every few seconds only while the host is busy, or suddenly busier than usual. Otherwise they are
//! read every few minutes, and those on the list in between.

#[cfg(target_os = "linux")]
mod children;
#[cfg(target_os = "linux")]
mod table;

use std::time::{Duration, Instant};

use resources_core::contract::{MAX_INTEGER, Process};

use super::reader::ProcessTable;
use super::{CpuUse, ProcessUse, due, round, usable};

#[cfg(target_os = "linux")]
pub(super) use self::table::Table;

/// Time between two readings of all processes while the host is busy.
const BUSY_PERIOD: Duration = Duration::from_secs(5);

/// Time between two readings of the processes on the list.
const LIST_PERIOD: Duration = Duration::from_secs(10);

/// Time between two readings of all processes while the host is calm, for each of them. So they
/// cost at most 50 µs a second, but for hosts with more than 3,000.
const CALM_PERIOD_OF_EACH: Duration = Duration::from_millis(200);

/// The least and the most of that time for all of them.
const CALM_PERIODS: [Duration; 2] = [Duration::from_secs(60), Duration::from_secs(600)];

/// When to read all processes, and how many to list.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ProcessSettings {
    /// Read all of them every five seconds while the CPU of all cores is at or above this
    /// percentage, 0–100.
    pub above_percentage: f64,
    /// Most processes to list by their CPU, and as many by their memory.
    pub count: usize,
}

/// Reads the busiest processes.
#[derive(Debug)]
pub(super) struct Processes {
    settings: Option<ProcessSettings>,
    /// `None` when they are never read.
    table: Option<Box<dyn ProcessTable>>,
    usual: Usual,
    /// When all processes were read.
    all_read: Option<Instant>,
    /// When those on the list were read.
    list_read: Option<Instant>,
    last: Vec<Process>,
}

impl Processes {
    /// Takes the first reading with `prime`, so that the next one has figures.
    pub(super) fn new(
        settings: Option<ProcessSettings>,
        prime: impl FnOnce() -> Option<Box<dyn ProcessTable>>,
    ) -> Self {
        Self {
            settings,
            table: settings.and_then(|_| prime()),
            usual: Usual::default(),
            all_read: None,
            list_read: None,
            last: Vec::new(),
        }
    }

    /// The processes that use most CPU, then others that use most memory. Empty when nothing new was
    /// read, as the list would double each message; only while the CPU is busy it is repeated.
    pub(super) fn read(
        &mut self,
        cpu: &CpuUse,
        memory_percentage: f64,
        now: Instant,
    ) -> &[Process] {
        let (Some(settings), Some(table)) = (self.settings, &mut self.table) else { return &[] };
        // An unknown use of the CPU counts as none.
        let percentages = [cpu.percentage.max(0.0), memory_percentage];
        let is_rising = self.usual.is_exceeded(percentages, now);
        let is_busy = cpu.percentage >= settings.above_percentage;
        let period = if is_busy || is_rising { BUSY_PERIOD } else { calm_period(table.count()) };
        let processes = if due(self.all_read, now, period) {
            self.all_read = Some(now);
            table.read(cpu)
        } else if due(self.list_read, now, LIST_PERIOD) {
            table.read_listed(&self.last, cpu)
        } else {
            return if is_busy { &self.last } else { &[] };
        };
        self.list_read = Some(now);
        self.last = busiest(processes, settings.count);
        &self.last
    }
}

fn calm_period(count: usize) -> Duration {
    let [least, most] = CALM_PERIODS;
    let all = CALM_PERIOD_OF_EACH.saturating_mul(u32::try_from(count).unwrap_or(u32::MAX));
    all.clamp(least, most)
}

/// The `count` processes that use most CPU, highest first, without idle ones. The others among the
/// `count` with most memory follow, largest first.
fn busiest(processes: Vec<ProcessUse>, count: usize) -> Vec<Process> {
    let process = |used: ProcessUse| {
        Some(Process {
            cpu_percentage: usable(&used.name, round(used.percentage), 0.0..=100.0)?,
            pid: used.pid,
            name: used.name,
            memory_bytes: if used.memory_bytes <= MAX_INTEGER { used.memory_bytes } else { 0 },
        })
    };
    let mut busiest: Vec<Process> = processes.into_iter().filter_map(process).collect();
    busiest.sort_by(|a, b| b.cpu_percentage.total_cmp(&a.cpu_percentage).then(a.pid.cmp(&b.pid)));
    let busy = busiest.iter().take(count).take_while(|one| one.cpu_percentage > 0.0).count();
    let mut others = busiest.split_off(busy);
    others.sort_by(|a, b| b.memory_bytes.cmp(&a.memory_bytes).then(a.pid.cmp(&b.pid)));
    // Those with more memory that are listed already take their places.
    let listed_above =
        |bytes: u64| busiest.iter().filter(|listed| listed.memory_bytes > bytes).count();
    let largest = others
        .iter()
        .enumerate()
        .take_while(|(rank, other)| rank + listed_above(other.memory_bytes) < count)
        .count();
    others.truncate(largest);
    busiest.append(&mut others);
    busiest
}

/// How much CPU and memory a host used lately, in percent.
#[derive(Debug, Default)]
struct Usual {
    percentages: [f64; 2],
    noted: Option<Instant>,
    was_exceeded: bool,
}

impl Usual {
    /// How far above the usual CPU and memory use is unusual, in percentage points. Memory changes
    /// less.
    const RISES: [f64; 2] = [20.0, 5.0];

    /// The time after which a new level is usual.
    const PERIOD: Duration = Duration::from_secs(60);

    /// Notes the use of CPU and memory. Returns whether one is far above what was usual, now and at
    /// the last call: a single peak is over before anything is read.
    fn is_exceeded(&mut self, percentages: [f64; 2], now: Instant) -> bool {
        let Some(noted) = self.noted.replace(now) else {
            self.percentages = percentages;
            return false;
        };
        let passed = now.saturating_duration_since(noted).as_secs_f64();
        let part = (passed / Self::PERIOD.as_secs_f64()).min(1.0);
        let mut is_exceeded = false;
        for ((usual, current), rise) in
            self.percentages.iter_mut().zip(percentages).zip(Self::RISES)
        {
            is_exceeded |= current - *usual >= rise;
            *usual += (current - *usual) * part;
        }
        std::mem::replace(&mut self.was_exceeded, is_exceeded) && is_exceeded
    }
}

#[cfg(test)]
mod tests;
