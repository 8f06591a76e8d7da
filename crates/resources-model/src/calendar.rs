//! Computes when a local time of day recurs, for repeating silences and for the schedules by which
//! a user's events must arrive. This module does no I/O and reads no clock.
//!
//! The caller supplies the [`TimeZone`], so programs that need no time zones, such as the tracker,
//! do not contain the time zone database.

use serde::{Deserialize, Serialize};

use crate::clock::MAX_TIME_MS;
pub use crate::millis::DAY_MS;

const DAY: i64 = DAY_MS.cast_signed();

/// The rules of a time zone.
pub trait TimeZone: Sized {
    /// Looks up a zone by its IANA name, such as `Europe/Berlin`.
    fn named(name: &str) -> Option<Self>;

    /// How far local time is ahead of UTC at `time_ms`, in seconds.
    fn offset_s(&self, time_ms: u64) -> i32;
}

/// A day of the week.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "the names say it all")]
pub enum Weekday {
    Mon,
    Tue,
    Wed,
    Thu,
    Fri,
    Sat,
    Sun,
}

/// The days on which something recurs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Days {
    /// Days of the week, Monday first.
    OfWeek([bool; 7]),
    /// A day of each month, 1–31. In a shorter month the last day is used.
    OfMonth(u8),
}

impl Days {
    /// The smallest number of days between two occurrences; `None` if no day is selected.
    #[must_use]
    pub fn shortest_period(self) -> Option<u64> {
        match self {
            Self::OfWeek(days) => (1..=7)
                .find(|gap| (0..7).any(|day| days[day] && days[(day + gap) % 7]))
                .map(|gap| gap as u64),
            Self::OfMonth(day) => (1..=31).contains(&day).then_some(28),
        }
    }

    /// Whether `day` is one of these days. `day` counts from 1 January 1970, which was a Thursday.
    fn contains(self, day: i64) -> bool {
        match self {
            Self::OfWeek(days) => usize::try_from((day + 3).rem_euclid(7)).is_ok_and(|at| days[at]),
            Self::OfMonth(wanted) => {
                let (today, wanted) = (day_of_month(day), i64::from(wanted));
                today == wanted || (today < wanted && day_of_month(day + 1) == 1)
            }
        }
    }
}

/// Yields each moment at which the local time in `zone` is `time_of_day_ms` after midnight on one
/// of `days`. The moments are Unix times from `from_ms` on, in order, one for each day.
///
/// A time that a daylight saving change skips is moved by the length of the jump: 02:30 becomes
/// 03:30. A time that occurs twice counts only the first time.
pub fn times(
    zone: impl TimeZone,
    days: Days,
    time_of_day_ms: u64,
    from_ms: u64,
) -> impl Iterator<Item = u64> {
    // Start a day early, because a daylight saving change can move a late time of the previous day
    // past midnight.
    let first_day = local_ms(&zone, from_ms).div_euclid(DAY) - 1;
    let last_day = days.shortest_period().map_or(i64::MIN, |_| signed(MAX_TIME_MS) / DAY);
    (first_day..last_day)
        .filter(move |day| days.contains(*day))
        .filter_map(move |day| moment(&zone, day * DAY + signed(time_of_day_ms)))
        .filter(move |time_ms| *time_ms >= from_ms)
}

/// The time that the clocks of `zone` show at `time_ms`, in milliseconds after midnight.
#[must_use]
pub fn time_of_day_ms(zone: &impl TimeZone, time_ms: u64) -> u64 {
    local_ms(zone, time_ms).rem_euclid(DAY).cast_unsigned()
}

/// Whether two moments have the same date in `zone`.
#[must_use]
pub fn is_same_day(zone: &impl TimeZone, one_ms: u64, other_ms: u64) -> bool {
    local_ms(zone, one_ms).div_euclid(DAY) == local_ms(zone, other_ms).div_euclid(DAY)
}

fn signed(time_ms: u64) -> i64 {
    time_ms.min(MAX_TIME_MS).cast_signed()
}

fn local_ms(zone: &impl TimeZone, time_ms: u64) -> i64 {
    signed(time_ms) + i64::from(zone.offset_s(time_ms)) * 1_000
}

/// Converts a `local` time to UTC; `None` before 1970. Assumes that the zone's offset changes at
/// most once in two days.
fn moment(zone: &impl TimeZone, local: i64) -> Option<u64> {
    let by_offset_at = |time_ms: i64| {
        let offset_s = zone.offset_s(time_ms.max(0).cast_unsigned());
        u64::try_from(local - i64::from(offset_s) * 1_000).ok()
    };
    let (before, after) = (by_offset_at(local - DAY), by_offset_at(local + DAY));
    [before, after].into_iter().flatten().find(|at_ms| local_ms(zone, *at_ms) == local).or(before)
}

/// The day of the month, from 1. Years are counted from 1 March, so that a leap day comes last.
const fn day_of_month(day: i64) -> i64 {
    const DAYS_IN_400_YEARS: i64 = 146_097;
    const DAYS_FROM_YEAR_0_TO_1970: i64 = 719_468;
    let day = (day + DAYS_FROM_YEAR_0_TO_1970).rem_euclid(DAYS_IN_400_YEARS);
    let year = (day - day / 1_460 + day / 36_524 - day / 146_096) / 365;
    let day_of_year = day - (365 * year + year / 4 - year / 100);
    // Any five months from March on have 153 days.
    let month = (5 * day_of_year + 2) / 153;
    day_of_year - (153 * month + 2) / 5 + 1
}
