//! Load average, and time since the host started.

use std::time::{Duration, Instant};

#[cfg(target_os = "linux")]
use super::proc_file::ProcFile;
use super::{due, round, usable};

/// How often they are read. The kernel, too, computes the load only every five seconds.
const PERIOD: Duration = Duration::from_secs(5);

/// Reads load and uptime.
#[derive(Debug, Default)]
pub(super) struct Load {
    source: Source,
    read: Option<Instant>,
    /// Over 1, 5 and 15 minutes.
    pub(super) average: Option<[f64; 3]>,
    /// At the last reading, in seconds.
    uptime_seconds: Option<u64>,
}

impl Load {
    /// Reads both, unless that was less than [`PERIOD`] ago.
    pub(super) fn refresh(&mut self, now: Instant) {
        if due(self.read, now, PERIOD) {
            self.read = Some(now);
            self.average = self.source.average().and_then(checked);
            self.uptime_seconds = self.source.uptime_seconds();
        }
    }

    /// Time since the host started, in seconds.
    pub(super) fn uptime_seconds(&self, now: Instant) -> Option<u64> {
        let since_read = now.saturating_duration_since(self.read?);
        Some(self.uptime_seconds? + since_read.as_secs())
    }
}

/// The files stay open: sysinfo opens them for each reading, which costs more than the reading.
#[cfg(target_os = "linux")]
#[derive(Debug)]
struct Source {
    load: ProcFile,
    uptime: ProcFile,
}

#[cfg(target_os = "linux")]
impl Default for Source {
    fn default() -> Self {
        let [load, uptime] = ["/proc/loadavg", "/proc/uptime"].map(ProcFile::of_short_lines);
        Self { load, uptime }
    }
}

#[cfg(target_os = "linux")]
impl Source {
    fn average(&mut self) -> Option<[f64; 3]> {
        let text = self.load.text().ok()?;
        let mut numbers = text.split_ascii_whitespace();
        let mut next = || numbers.next()?.parse().ok();
        Some([next()?, next()?, next()?])
    }

    fn uptime_seconds(&mut self) -> Option<u64> {
        self.uptime.text().ok()?.split(['.', ' ']).next()?.parse().ok()
    }
}

#[cfg(not(target_os = "linux"))]
#[derive(Debug, Default)]
struct Source;

#[cfg(not(target_os = "linux"))]
impl Source {
    fn average(&self) -> Option<[f64; 3]> {
        // Windows has none; sysinfo returns zeros.
        let load = sysinfo::System::load_average().ok().filter(|_| !cfg!(windows))?;
        Some([load.one, load.five, load.fifteen])
    }

    fn uptime_seconds(&self) -> Option<u64> {
        sysinfo::System::uptime().ok()
    }
}

fn checked([one, five, fifteen]: [f64; 3]) -> Option<[f64; 3]> {
    let check = |value| usable("load_average", round(value), 0.0..=f64::MAX);
    Some([check(one)?, check(five)?, check(fifteen)?])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_three_averages_or_none() {
        let load = |fifteen| [0.5, 1.234_567, fifteen];
        assert_eq!(checked(load(2.0)), Some([0.5, 1.23, 2.0]));
        for wrong in [f64::NAN, f64::INFINITY, -1.0] {
            assert_eq!(checked(load(wrong)), None);
        }
    }

    #[test]
    fn this_machine_has_a_load_and_an_uptime_that_goes_on_between_readings() {
        let mut load = Load::default();
        let begun = Instant::now();
        assert_eq!(load.uptime_seconds(begun), None);
        load.refresh(begun);
        assert!(load.average.is_some());
        let up = load.uptime_seconds(begun).unwrap();
        assert!(up > 0);
        let later = begun + Duration::from_secs(3);
        load.refresh(later);
        assert_eq!(load.read, Some(begun));
        assert_eq!(load.uptime_seconds(later), Some(up + 3));
    }
}
