//! The time zones of repeating silences.

use jiff::Timestamp;
use resources_core::calendar::TimeZone;

/// A zone of the database that is built into the program.
#[derive(Debug)]
pub(crate) struct Zone(jiff::tz::TimeZone);

impl TimeZone for Zone {
    fn named(name: &str) -> Option<Self> {
        jiff::tz::TimeZone::get(name).ok().filter(|zone| !zone.is_unknown()).map(Self)
    }

    fn offset_s(&self, time_ms: u64) -> i32 {
        let time = i64::try_from(time_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
        self.0.to_offset(time.unwrap_or(Timestamp::MAX)).seconds()
    }
}

#[cfg(test)]
pub(crate) mod tests;
