//! Accumulates the kernel's interface counters into a month's traffic. This module does no I/O and
//! reads no clock, and its times are in seconds.
//!
//! The last counters are stored with the count. So a restart of the tracker loses nothing, however
//! long it takes. After a reboot the counters start from zero, so their whole values are added.

use serde::{Deserialize, Serialize};

use super::calendar::month_start;
use crate::collect::counter;

/// A gap in the count, or a step of the clock, of up to this length is ignored.
const TOLERANCE: u64 = 3600;

/// A clock that shows an earlier month is trusted only after this time. A host without a
/// battery-backed clock starts in 1970, and is corrected long before then.
const DISTRUST: u64 = 86_400;

/// The host's clocks and counters at one moment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Reading {
    /// The kernel's boot id, which changes at each reboot.
    pub(super) boot: String,
    /// The wall clock, in seconds since 1970.
    pub(super) time: u64,
    pub(super) uptime: u64,
    pub(super) counters: Vec<Counters>,
}

/// The counters of one interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counters {
    /// The interface index, which survives a rename.
    pub(super) index: u64,
    /// The bytes received and transmitted.
    pub(super) bytes: [u64; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Month {
    /// When the billing month began.
    pub(super) start: u64,
    /// When counting began in this month.
    pub(super) since: u64,
    /// The time since `since` during which nothing was counted.
    pub(super) gap: u64,
    /// The bytes received and transmitted.
    pub(super) bytes: [u64; 2],
}

/// The traffic count, as it is stored in the state file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Count {
    pub(super) month: Month,
    /// The month that was being counted when the clock jumped into another month. It is resumed if
    /// the clock jumps back.
    interrupted: Option<Month>,
    last: Reading,
    /// Whether the last reading was taken by the current run of the tracker.
    #[serde(skip)]
    is_running: bool,
    /// The uptime at which the clock began to show an earlier month.
    #[serde(skip)]
    behind_since: Option<u64>,
}

impl Count {
    /// Starts a count. It includes the traffic since the boot, if the host booted in this month.
    pub(super) fn new(reading: Reading, day: u8) -> Self {
        let month = Month::after_boot(month_start(reading.time, day), &reading);
        Self { month, interrupted: None, last: reading, is_running: true, behind_since: None }
    }

    /// Adds `reading` to the count. Billing months begin on `day`.
    pub(super) fn advanced(mut self, mut reading: Reading, day: u8) -> Self {
        let start = month_start(reading.time, day);
        if let Some(mut month) = self.interrupted.take_if(|month| month.start == start) {
            month.add(self.month.bytes);
            self.month = month;
        } else if (start..=reading.time).contains(&self.month.since) {
            // The operator may have changed the day on which months begin. All counted traffic
            // still falls into the current month, so only its start is updated.
            self.month.start = start;
        }
        if start >= self.month.start {
            self.behind_since = None;
        }
        let is_distrusted = start < self.month.start
            && reading.uptime.abs_diff(*self.behind_since.get_or_insert(reading.uptime)) < DISTRUST;
        if is_distrusted {
            reading.time = self.last.time;
        }
        if start == self.month.start || is_distrusted {
            self.month.add(reading.bytes_since(&self.last));
            self.month.gap = self.month.gap.saturating_add(reading.gap_since(&self.last, 0));
        } else {
            self.begin_month(start, &reading);
        }
        Self { last: reading, is_running: true, ..self }
    }

    /// Switches to the month that begins at `start`. The traffic since the last reading counts
    /// towards the new month only if it is known to fall (almost) entirely into it.
    fn begin_month(&mut self, start: u64, reading: &Reading) {
        let last = &self.last;
        let is_rebooted = reading.is_after_reboot(last);
        let is_steady = !is_rebooted && reading.booted().abs_diff(last.booted()) <= TOLERANCE;
        let is_watched = self.is_running || reading.uptime.abs_diff(last.uptime) <= TOLERANCE;
        let whole = Month { start, since: start, gap: 0, bytes: reading.bytes_since(last) };
        self.interrupted = (!is_steady).then_some(self.month);
        self.month = match (last.time < start, is_rebooted) {
            (true, false) if is_steady && is_watched => whole,
            (true, true) if reading.booted() + TOLERANCE >= start => {
                Month { gap: reading.gap_since(last, start), ..whole }
            }
            (_, true) => Month::after_boot(start, reading),
            (_, false) => Month::empty(start, reading.time),
        };
    }
}

impl Month {
    const fn empty(start: u64, since: u64) -> Self {
        Self { start, since, gap: 0, bytes: [0; 2] }
    }

    fn after_boot(start: u64, reading: &Reading) -> Self {
        if reading.booted() < start {
            return Self::empty(start, reading.time);
        }
        let mut month = Self::empty(start, reading.booted());
        reading.counters.iter().for_each(|counters| month.add(counters.bytes));
        month
    }

    /// Whether the count covers the month from its start.
    pub(super) const fn is_whole(&self) -> bool {
        self.since.saturating_sub(self.start) <= TOLERANCE
    }

    fn add(&mut self, bytes: [u64; 2]) {
        self.bytes = sum(self.bytes, bytes);
    }
}

impl Reading {
    const fn booted(&self) -> u64 {
        self.time.saturating_sub(self.uptime)
    }

    fn is_after_reboot(&self, last: &Self) -> bool {
        self.boot != last.boot || self.uptime < last.uptime
    }

    /// The uncounted time before a reboot, measured from `last`, or from `start` if that is later.
    fn gap_since(&self, last: &Self, start: u64) -> u64 {
        let gap = self.booted().saturating_sub(last.time.max(start));
        if self.is_after_reboot(last) && gap > TOLERANCE { gap } else { 0 }
    }

    fn bytes_since(&self, last: &Self) -> [u64; 2] {
        let moved = |now: &Counters| match last.counters.iter().find(|it| it.index == now.index) {
            _ if self.is_after_reboot(last) => now.bytes,
            Some(before) => match counter::moved(before.bytes, now.bytes) {
                Some(moved) => moved.map(|bytes| bytes as u64),
                None => now.bytes,
            },
            // A newly selected interface may have been counting for months, so start from its
            // current value.
            None => [0; 2],
        };
        self.counters.iter().map(moved).fold([0; 2], sum)
    }
}

const fn sum(a: [u64; 2], b: [u64; 2]) -> [u64; 2] {
    [a[0].saturating_add(b[0]), a[1].saturating_add(b[1])]
}

#[cfg(test)]
mod tests;
