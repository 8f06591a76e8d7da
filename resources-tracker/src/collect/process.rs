//! Finds the processes that use the most CPU and the most memory.
//!
//! Reading one process takes about 10 µs, which is as expensive as reading the memory usage of the
//! whole host. Frequent scans of all processes, every few seconds, therefore happen only while the
//! host is busy or suddenly busier than usual. Otherwise all processes are scanned every few
//! minutes, and only the top processes are read in between.

#[cfg(target_os = "linux")]
mod children;
#[cfg(target_os = "linux")]
mod table;

use std::time::{Duration, Instant};

use resources_model::contract::{MAX_INTEGER, Process};

use super::backend::ProcessTable;
use super::{CpuUse, ProcessUse, is_due, round, usable};

#[cfg(target_os = "linux")]
pub(super) use self::table::Table;

/// The time between two full scans while the host is busy.
const BUSY_PERIOD: Duration = Duration::from_secs(5);

/// The time between two readings of the top processes.
const LIST_PERIOD: Duration = Duration::from_secs(10);

/// While the host is calm, each process adds this much to the time between two full scans. Scans
/// then cost at most 50 µs per second, unless the host has more than 3,000 processes.
const CALM_PERIOD_PER_PROCESS: Duration = Duration::from_millis(200);

/// The minimum and the maximum time between two full scans while the host is calm.
const CALM_PERIODS: [Duration; 2] = [Duration::from_secs(60), Duration::from_secs(600)];

/// When to read all processes, and how many to list.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct ProcessSettings {
    /// All processes are scanned every five seconds while the total CPU usage is at or above this
    /// percentage, 0–100.
    pub above_percentage: f64,
    /// How many top processes to list by CPU, and how many by memory.
    pub count: usize,
}

/// Reads the busiest processes.
#[derive(Debug)]
pub(super) struct Processes {
    settings: Option<ProcessSettings>,
    /// `None` if processes are never read.
    table: Option<Box<dyn ProcessTable>>,
    usual: Baseline,
    /// When all processes were last scanned.
    all_read: Option<Instant>,
    /// When the top processes were last read.
    list_read: Option<Instant>,
    last: Vec<Process>,
}

impl Processes {
    /// Calls `prime` to take a first reading, which is the baseline for the next one.
    pub(super) fn new(
        settings: Option<ProcessSettings>,
        prime: impl FnOnce() -> Option<Box<dyn ProcessTable>>,
    ) -> Self {
        Self {
            settings,
            table: settings.and_then(|_| prime()),
            usual: Baseline::default(),
            all_read: None,
            list_read: None,
            last: Vec::new(),
        }
    }

    /// Returns the top processes by CPU, followed by the top processes by memory. Between two
    /// readings the result is empty, because repeating the list would double the size of each
    /// message. The exception is a busy CPU, for which the last list is repeated.
    pub(super) fn read(
        &mut self,
        cpu: &CpuUse,
        memory_percentage: f64,
        now: Instant,
    ) -> &[Process] {
        let (Some(settings), Some(table)) = (self.settings, &mut self.table) else { return &[] };
        // An unknown CPU usage is NaN, which `max` turns into 0.
        let percentages = [cpu.percentage.max(0.0), memory_percentage];
        let is_rising = self.usual.is_exceeded(percentages, now);
        let is_busy = cpu.percentage >= settings.above_percentage;
        let period = if is_busy || is_rising { BUSY_PERIOD } else { calm_period(table.count()) };
        let processes = if is_due(self.all_read, now, period) {
            self.all_read = Some(now);
            table.read(cpu)
        } else if is_due(self.list_read, now, LIST_PERIOD) {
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
    let [min, max] = CALM_PERIODS;
    let all = CALM_PERIOD_PER_PROCESS.saturating_mul(u32::try_from(count).unwrap_or(u32::MAX));
    all.clamp(min, max)
}

/// Selects the `count` processes with the highest CPU usage, in descending order and without idle
/// ones. They are followed by the `count` processes with the most memory, largest first, except
/// those that are already listed.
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
    // Processes that are already listed for their CPU also count towards the top `count` by memory.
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

/// A moving average of the host's CPU and memory usage, in percent.
#[derive(Debug, Default)]
struct Baseline {
    percentages: [f64; 2],
    updated: Option<Instant>,
    was_exceeded: bool,
}

impl Baseline {
    /// How many percentage points above the baseline are unusual, for CPU and for memory. Memory
    /// usage varies less.
    const RISES: [f64; 2] = [20.0, 5.0];

    /// How long the baseline takes to adapt to a new level.
    const PERIOD: Duration = Duration::from_secs(60);

    /// Updates the baseline. Returns whether CPU or memory usage is far above it, both now and at
    /// the previous call, since a single peak is over before a scan could see it.
    fn is_exceeded(&mut self, percentages: [f64; 2], now: Instant) -> bool {
        let Some(updated) = self.updated.replace(now) else {
            self.percentages = percentages;
            return false;
        };
        let passed = now.saturating_duration_since(updated).as_secs_f64();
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
