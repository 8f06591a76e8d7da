//! Adds up the kernel's counters to the traffic of a month. No files, no clock; times are in seconds.
//!
//! The counters are stored with the count. So a restart of the tracker loses nothing, however long it takes,
//! and after a reboot the counters are the traffic since then.

use serde::{Deserialize, Serialize};

use super::calendar::month_start;
use crate::collect::counter;

/// A gap in the count, or a step of the clock, of up to this length is ignored.
const TOLERANCE: u64 = 3600;

/// A clock that shows an earlier month is believed after this time. A machine without a battery for its
/// clock starts in 1970, and is corrected long before.
const DISTRUST: u64 = 86_400;

/// The machine at one moment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Reading {
    /// Differs after each reboot.
    pub(super) boot: String,
    pub(super) time: u64,
    pub(super) uptime: u64,
    pub(super) counters: Vec<Counters>,
}

/// One interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Counters {
    /// An interface keeps it when it gets another name.
    pub(super) index: u64,
    /// Received and transmitted.
    pub(super) bytes: [u64; 2],
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Month {
    pub(super) start: u64,
    /// When the count began.
    pub(super) since: u64,
    /// For how long after that nothing was counted.
    pub(super) gap: u64,
    /// Received and transmitted.
    pub(super) bytes: [u64; 2],
}

/// What is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Count {
    pub(super) month: Month,
    /// The month that a jump of the clock has ended. It goes on if the clock comes back.
    interrupted: Option<Month>,
    last: Reading,
    /// Whether this run of the tracker has taken the last reading.
    #[serde(skip)]
    is_running: bool,
    /// The uptime since which the clock shows an earlier month.
    #[serde(skip)]
    behind_since: Option<u64>,
}

impl Count {
    /// Begins with the traffic since the boot, if that was in this month.
    pub(super) fn new(reading: Reading, day: u8) -> Self {
        let month = Month::after_boot(month_start(reading.time, day), &reading);
        Self { month, interrupted: None, last: reading, is_running: true, behind_since: None }
    }

    /// The count after `reading`, for months that begin on `day`.
    pub(super) fn advanced(mut self, mut reading: Reading, day: u8) -> Self {
        let start = month_start(reading.time, day);
        if let Some(mut month) = self.interrupted.take_if(|month| month.start == start) {
            month.add(self.month.bytes);
            self.month = month;
        } else if (start..=reading.time).contains(&self.month.since) {
            // If the day was changed, all that was counted still belongs to this month.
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

    /// Whether the count began with the month.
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

    /// The time between `last`, or `start` if that is later, and a reboot.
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
            // It may have existed for months without being selected.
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
