//! Implements the time zones of settings files and repeating silences, with jiff's database.

use jiff::tz::{Offset, TimeZone};
use jiff::{Timestamp, ZonedDateTime};
use serde::Deserialize;

use crate::calendar;

/// A zone by its name, or an offset such as `+02:00`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct Zone {
    /// The name or the offset as it was written.
    pub name: Box<str>,
    zone: TimeZone,
}

impl Default for Zone {
    fn default() -> Self {
        Self { name: "UTC".into(), zone: TimeZone::UTC }
    }
}

impl TryFrom<String> for Zone {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        let zone = offset(&name).or_else(|| TimeZone::get(&name).ok()).ok_or_else(|| {
            format!(
                "{name:?} is not a time zone; write UTC, +02:00 or a name such as Europe/Berlin"
            )
        })?;
        Ok(Self { name: name.into(), zone })
    }
}

/// Parses `+02:00`, `+0200` or `+02`, optionally after `UTC` or `GMT`.
fn offset(name: &str) -> Option<TimeZone> {
    let name = name.to_ascii_uppercase();
    let name = ["UTC", "GMT"].iter().find_map(|base| name.strip_prefix(base)).unwrap_or(&name);
    let (sign, rest) = match name.trim_start().split_at_checked(1)? {
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        ("Z", "") => return Some(TimeZone::UTC),
        _ => return None,
    };
    let without_colon = || rest.split_at_checked(2).filter(|_| rest.len() == 4);
    let (hours, minutes) = rest.split_once(':').or_else(without_colon).unwrap_or((rest, "0"));
    let hours = hours.parse::<i32>().ok().filter(|hours| (0..=14).contains(hours))?;
    let minutes = minutes.parse::<i32>().ok().filter(|minutes| (0..60).contains(minutes))?;
    Offset::from_seconds(sign * (hours * 3600 + minutes * 60)).ok().map(TimeZone::fixed)
}

impl calendar::TimeZone for Zone {
    fn named(name: &str) -> Option<Self> {
        let zone = TimeZone::get(name).ok().filter(|zone| !zone.is_unknown())?;
        Some(Self { name: name.into(), zone })
    }

    fn offset_s(&self, time_ms: u64) -> i32 {
        self.zone.to_offset(timestamp(time_ms)).seconds()
    }
}

impl Zone {
    /// Converts a local date and time in this zone to a timestamp.
    pub fn moment(&self, local: jiff::civil::DateTime) -> Option<Timestamp> {
        self.zone.to_timestamp(local).ok()
    }

    /// The local date and time at `time_ms`.
    pub fn at(&self, time_ms: u64) -> ZonedDateTime {
        timestamp(time_ms).to_zoned_datetime(self.zone.clone())
    }
}

/// Converts `time_ms` to a timestamp, which displays as RFC 3339 in UTC. Times on the last day of
/// the year 9999 are clamped to jiff's maximum.
pub fn timestamp(time_ms: u64) -> Timestamp {
    let exact = i64::try_from(time_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    exact.unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_offset_has_its_usual_spellings() {
        let seconds =
            |name: &str| Zone::try_from(name.to_owned()).map(|it| it.at(0).offset().seconds());
        for name in ["+02:00", "+0200", "+02", "UTC+2", "gmt +02:00"] {
            assert_eq!(seconds(name), Ok(7_200), "{name}");
        }
        assert_eq!((seconds("-0330"), seconds("Z")), (Ok(-12_600), Ok(0)));
        assert!(["+", "+15", "+200", "+02:60"].iter().all(|name| seconds(name).is_err()));
    }
}
