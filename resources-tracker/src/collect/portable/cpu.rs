//! Derives the CPU usage from the percentages that sysinfo reports.

use std::time::Instant;

use sysinfo::{MINIMUM_CPU_UPDATE_INTERVAL, System};

use super::os::Os;
use crate::collect::{CpuUse, round};

/// Decides when the CPU is read, and whether a reading is trustworthy.
#[derive(Debug)]
pub(super) struct Cpu {
    os: Os,
    read: Option<Instant>,
    last: Option<CpuUse>,
    cores: usize,
    /// Whether any reading has shown that the system really measures CPU usage.
    has_counted: bool,
}

impl Cpu {
    pub(super) const fn new(os: Os) -> Self {
        Self { os, read: None, last: None, cores: 0, has_counted: false }
    }

    /// Returns the CPU usage since the last reading. sysinfo needs 200 ms between two readings, so
    /// an earlier call repeats the last result.
    pub(super) fn read(&mut self, system: &mut System, now: Instant) -> Option<CpuUse> {
        if self.is_due(now) {
            system.refresh_cpu_usage();
            let cores: Vec<f32> = system.cpus().iter().map(sysinfo::Cpu::usage).collect();
            // sysinfo ignores a refresh that comes too soon after the previous one, by its own
            // clock. So record the time after the refresh, and not the earlier `now`. Our next
            // refresh is then never too early for sysinfo.
            self.record(system.global_cpu_usage(), &cores, Instant::now());
        }
        self.last.clone()
    }

    fn is_due(&self, now: Instant) -> bool {
        self.read.is_none_or(|read| now >= read + MINIMUM_CPU_UPDATE_INTERVAL)
    }

    fn record(&mut self, all: f32, cores: &[f32], now: Instant) {
        self.cores = cores.len();
        // The first reading has nothing to compare with.
        if self.read.replace(now).is_none() {
            return;
        }
        self.has_counted |= self.os.counts_cpu(all);
        // Windows derives the usage from an idle time that may be a little above 100 %, so the
        // value can be negative.
        let share = |value: f32| round(f64::from(value.clamp(0.0, 100.0)));
        let is_known = self.has_counted && self.is_counted() && !all.is_nan();
        let mut cpu = self.unknown();
        if is_known {
            cpu.percentage = share(all);
            if !cores.iter().any(|core| core.is_nan()) {
                cpu.cores_percentage = cores.iter().copied().map(share).collect();
            }
        }
        self.last = Some(cpu);
    }

    pub(super) const fn is_counted(&self) -> bool {
        self.cores > 0
    }

    pub(super) fn unknown(&self) -> CpuUse {
        CpuUse { percentage: f64::NAN, cores: self.cores, ..CpuUse::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The percentage after each of these readings of one core, which follow a first one.
    fn percentages(os: Os, readings: &[f32]) -> Vec<Option<f64>> {
        let mut cpu = Cpu::new(os);
        cpu.record(55.0, &[55.0], Instant::now());
        assert_eq!(cpu.last, None);
        let percentage = |all: &f32| {
            cpu.record(*all, &[*all], Instant::now());
            Some(cpu.last.as_ref().unwrap().percentage).filter(|value| !value.is_nan())
        };
        readings.iter().map(percentage).collect()
    }

    #[test]
    fn windows_without_its_counter_is_unknown_and_not_idle() {
        assert_eq!(percentages(Os::Windows, &[0.0, 2.5, 0.0]), [None, Some(2.5), Some(0.0)]);
        assert_eq!(percentages(Os::Mac, &[0.0]), [Some(0.0)]);
    }

    #[test]
    fn a_percentage_stays_in_its_range() {
        let read = percentages(Os::Windows, &[-0.4, 100.1, f32::NAN]);
        assert_eq!(read, [Some(0.0), Some(100.0), None]);
    }

    #[test]
    fn a_call_within_200_ms_repeats_the_last_reading() {
        let (mut cpu, begun) = (Cpu::new(Os::Other), Instant::now());
        cpu.record(0.0, &[0.0], begun);
        cpu.record(12.5, &[12.5], begun);
        let early = begun + MINIMUM_CPU_UPDATE_INTERVAL / 2;
        assert_eq!(cpu.read(&mut System::new().unwrap(), early).unwrap().cores_percentage, [12.5]);
        assert!(cpu.is_due(begun + MINIMUM_CPU_UPDATE_INTERVAL));
    }
}
