//! Reads the load average and the host's uptime.

use std::time::{Duration, Instant};

use super::backend::Backend;
use super::{is_due, round, usable};

/// How often load and uptime are read. The kernel updates the load only every five seconds.
const PERIOD: Duration = Duration::from_secs(5);

/// The last reading of load and uptime.
#[derive(Debug, Default)]
pub(super) struct Load {
    read: Option<Instant>,
    /// The load average over 1, 5 and 15 minutes.
    pub(super) average: Option<[f64; 3]>,
    /// The uptime at the last reading.
    uptime_seconds: Option<u64>,
}

impl Load {
    /// Reads load and uptime, unless the last reading is less than [`PERIOD`] old.
    pub(super) fn refresh(&mut self, backend: &mut dyn Backend, now: Instant) {
        if is_due(self.read, now, PERIOD) {
            self.read = Some(now);
            self.average = backend.load_average().and_then(checked);
            self.uptime_seconds = backend.uptime_seconds();
        }
    }

    /// The uptime at `now`, extrapolated from the last reading.
    pub(super) fn uptime_seconds(&self, now: Instant) -> Option<u64> {
        let since_read = now.saturating_duration_since(self.read?);
        Some(self.uptime_seconds? + since_read.as_secs())
    }
}

fn checked([one, five, fifteen]: [f64; 3]) -> Option<[f64; 3]> {
    let check = |value| usable("load_average", round(value), 0.0..=f64::MAX);
    Some([check(one)?, check(five)?, check(fifteen)?])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collect::{CollectSettings, HostReader};

    #[test]
    fn the_load_has_all_three_averages_or_none() {
        let load = |fifteen| [0.5, 1.234_567, fifteen];
        assert_eq!(checked(load(2.0)), Some([0.5, 1.23, 2.0]));
        for wrong in [f64::NAN, f64::INFINITY, -1.0] {
            assert_eq!(checked(load(wrong)), None);
        }
    }

    #[test]
    fn this_host_has_a_load_and_an_uptime_that_goes_on_between_readings() {
        let mut backend = HostReader::new(&CollectSettings::default()).backend;
        let mut load = Load::default();
        let begun = Instant::now();
        assert_eq!(load.uptime_seconds(begun), None);
        load.refresh(backend.as_mut(), begun);
        assert!(load.average.is_some());
        let up = load.uptime_seconds(begun).unwrap();
        assert!(up > 0);
        let later = begun + Duration::from_secs(3);
        load.refresh(backend.as_mut(), later);
        assert_eq!(load.read, Some(begun));
        assert_eq!(load.uptime_seconds(later), Some(up + 3));
    }
}
