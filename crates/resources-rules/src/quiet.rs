//! Quiet hours are times of the week in which no alert is raised.
//!
//! `AlertSlot::fail` in `alert_slot.rs` suppresses alerts during quiet hours.

use std::fmt;

use jiff::civil::{Time, Weekday};
use resources_model::zone::Zone;
use serde::Deserialize;

use super::week::{Days, TimeOfDay};

/// A span of hours on each day, or on some days of the week.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "QuietHoursText")]
pub struct QuietHours {
    from: Time,
    to: Time,
    /// The days on which the span begins, Monday first.
    days: [bool; 7],
    zone: Zone,
    /// Whether `zone` was written in this table, rather than taken from the file's `time_zone`.
    has_own_zone: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct QuietHoursText {
    from: TimeOfDay,
    to: TimeOfDay,
    days: Option<Days>,
    zone: Option<Zone>,
}

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

impl From<QuietHoursText> for QuietHours {
    fn from(text: QuietHoursText) -> Self {
        let mut days = text.days.map_or([true; 7], |days| days.0);
        // A span from 24:00 begins on the next day.
        days.rotate_right(usize::from(text.from.is_end_of_day));
        Self {
            from: text.from.time,
            to: text.to.time,
            days,
            has_own_zone: text.zone.is_some(),
            zone: text.zone.unwrap_or_default(),
        }
    }
}

impl QuietHours {
    /// Uses the file's time zone, unless the table names its own.
    pub(super) fn set_default_zone(&mut self, zone: &Zone) {
        if !self.has_own_zone {
            self.zone = zone.clone();
        }
    }

    /// A warning if these quiet hours probably do not do what their author meant.
    pub(super) fn warning(&self) -> Option<String> {
        // Whether the zone differs from UTC. The two times are one day in January and one in July
        // 2026, as some zones equal UTC only in winter.
        let differs = [1_768_000_000_000, 1_784_000_000_000]
            .into_iter()
            .any(|time_ms| !self.zone.at(time_ms).offset().is_zero());
        if self.days == [false; 7] {
            Some("quiet hours with days = [] never apply; name days, or leave the key out".into())
        } else if self.from == self.to && self.days == [true; 7] {
            Some(format!(
                "the quiet hours {self} never end, so no alert is raised; write another `to`, or days"
            ))
        } else if differs && !self.has_own_zone {
            Some(format!(
                "the quiet hours {self} follow time_zone, while earlier versions read them as UTC; \
                 add zone = \"{}\" to confirm that, or zone = \"UTC\" to keep the old hours",
                self.zone.name
            ))
        } else {
            None
        }
    }

    /// Whether `now_ms` is within the quiet hours.
    pub fn contains(&self, now_ms: u64) -> bool {
        let local = self.zone.at(now_ms);
        let begins =
            |day: Weekday| self.days[usize::from(day.to_monday_zero_offset().unsigned_abs())];
        let (time, today) = (local.time(), local.date().weekday());
        if self.from < self.to {
            return begins(today) && self.from <= time && time < self.to;
        }
        // The span crosses midnight: either today's has begun, or yesterday's is not over.
        (begins(today) && self.from <= time) || (begins(today.previous()) && time < self.to)
    }
}

impl fmt::Display for QuietHours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [from, to] = [self.from, self.to].map(|time| time.strftime("%H:%M").to_string());
        let to = if to == "00:00" { "24:00" } else { &to };
        write!(f, "{from}–{to} ({}", self.zone.name)?;
        if self.days != [true; 7] {
            for (day, _) in DAYS.iter().zip(self.days).filter(|(_, is_named)| *is_named) {
                write!(f, " {day}")?;
            }
        }
        f.write_str(")")
    }
}
