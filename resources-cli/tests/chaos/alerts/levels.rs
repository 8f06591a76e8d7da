//! Calculates when each host's CPU usage was above its threshold, from the stream of analyses and
//! without the observer's code.

use std::collections::BTreeMap;

use crate::ledger::Reading;

/// As in [`RULES`](super::RULES).
const RAISE: f64 = 90.0;
const CLEAR: f64 = 80.0;
const HOLD_MS: u64 = 2_000;

/// A longer time between two samples counts as one interval towards a hold.
const MAX_PAUSE_MS: u64 = 10_000;

#[derive(Debug, Default)]
pub(crate) struct Levels(BTreeMap<String, HostLevel>);

#[derive(Debug, Default)]
struct HostLevel {
    /// The sequence number and the time of the host's newest sample.
    newest: Option<(u64, u64)>,
    is_above: bool,
    since_ms: u64,
    /// For how much of the hold time the usage was between the two thresholds.
    dips_ms: u64,
    /// Each must have an alert. Only the last may still be open.
    busy_times: Vec<BusyTime>,
}

/// A period above the threshold, by the host's clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct BusyTime {
    pub(super) since_ms: u64,
    /// When the CPU usage had been above the threshold for the hold time.
    pub(super) raised_ms: u64,
    /// When the CPU usage had been below the threshold for the hold time.
    pub(super) ended_ms: Option<u64>,
}

impl HostLevel {
    fn current(&mut self) -> Option<&mut BusyTime> {
        self.busy_times.last_mut().filter(|busy| busy.ended_ms.is_none())
    }
}

impl Levels {
    /// Adds the next sample of the stream.
    pub(crate) fn add(&mut self, host: &str, sequence: u64, reading: &Reading) {
        let Reading { timestamp_ms: at_ms, cpu_percentage: cpu, .. } = *reading;
        let interval_ms = reading.sample_interval_ms.unwrap_or(reading.interval_ms);
        if host.starts_with("tracker-") {
            return;
        }
        let level = self.0.entry(host.to_owned()).or_default();
        let passed_ms = match level.newest {
            // Late samples change no alert.
            Some((newest, _)) if sequence <= newest => return,
            Some((_, before_ms)) if at_ms > before_ms + MAX_PAUSE_MS => {
                level.since_ms += at_ms - before_ms - interval_ms;
                interval_ms
            }
            newest => newest.map_or(0, |(_, before_ms)| at_ms.saturating_sub(before_ms)),
        };
        level.newest = Some((sequence, at_ms));
        let is_raised = level.current().is_some();
        level.dips_ms += if cpu < RAISE { passed_ms } else { 0 };
        let may_dip = is_raised || (level.is_above && level.dips_ms < HOLD_MS / 2);
        let is_above = cpu >= if may_dip { CLEAR } else { RAISE };
        if level.is_above != is_above {
            (level.is_above, level.since_ms, level.dips_ms) = (is_above, at_ms, 0);
        }
        let held = at_ms.saturating_sub(level.since_ms) >= HOLD_MS;
        let since_ms = level.since_ms;
        match (level.current(), is_above) {
            (None, true) if held && cpu >= RAISE => {
                level.busy_times.push(BusyTime { since_ms, raised_ms: at_ms, ended_ms: None });
            }
            (Some(busy), false) if held => busy.ended_ms = Some(at_ms),
            _ => {}
        }
    }

    pub(super) fn hosts(&self) -> impl Iterator<Item = &String> {
        self.0.keys()
    }

    pub(super) fn busy_times(&self, host: &str) -> &[BusyTime] {
        self.0.get(host).map_or(&[], |level| &level.busy_times)
    }
}
