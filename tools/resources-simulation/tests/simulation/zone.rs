//! Knows the local time of the simulated home. The offsets are written out here, so that the oracle
//! shares no calendar code with the product. Day 0 is 1 October 2026.

use crate::story::{DAY, HOUR};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Zone {
    Utc,
    /// Day 24 has 25 hours.
    Berlin,
    /// Day 3 has 23 hours.
    Sydney,
}

impl Zone {
    pub(crate) const ALL: [Self; 3] = [Self::Utc, Self::Berlin, Self::Sydney];

    pub(crate) const fn name(self) -> &'static str {
        ["UTC", "Europe/Berlin", "Australia/Sydney"][self as usize]
    }

    /// When the clocks are changed, and the hours ahead of UTC before and after that.
    const fn change(self) -> (u64, [u64; 2]) {
        match self {
            Self::Utc => (0, [0, 0]),
            Self::Berlin => (24 * DAY + HOUR, [2, 1]),
            Self::Sydney => (2 * DAY + 16 * HOUR, [10, 11]),
        }
    }

    pub(crate) const fn changes_at(self) -> u64 {
        self.change().0
    }

    /// The local time of day at `time`.
    pub(crate) fn time_of_day(self, time: u64) -> u64 {
        let (at, hours) = self.change();
        (time + hours[usize::from(time >= at)] * HOUR) % DAY
    }

    /// The first time from `time` on at which the local clocks show `time_of_day`.
    pub(crate) fn next(self, time_of_day: u64, time: u64) -> u64 {
        let first = time + (time_of_day + HOUR - time % HOUR) % HOUR;
        let mut hourly = (first..).step_by(HOUR as usize);
        hourly.find(|it| self.time_of_day(*it) == time_of_day).expect("it has no end")
    }
}
