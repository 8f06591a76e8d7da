//! Defines the complete silence message, which adds repetition and maintenance to [`Silence`].

use std::ops::{Deref, Range};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::decode::is_false;
use super::range::{check, time, written};
use super::{HostName, Rejection, Silence, parse_object};
use crate::calendar::{self, DAY_MS, Days, TimeZone, Weekday};

const MAX_ID_BYTES: usize = 64;

/// The whole message on `<host>.silence`. A silence may repeat: it is then a *series*, and each of
/// its periods is an *occurrence*. A reader that decodes the message as a [`Silence`] sees only the
/// first occurrence.
///
/// Messages with the same `id` are [merged](Self::merge), so an end takes effect in whatever order
/// they arrive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct SilenceMessage {
    /// The first occurrence. All other occurrences have the same length.
    #[serde(flatten)]
    pub silence: Silence,
    /// When the silence repeats.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<Repeat>,
    /// Whether the silence is maintenance, whose time does not count against uptime.
    #[serde(default, skip_serializing_if = "is_false")]
    pub maintenance: bool,
    /// The text that a public status page shows about the maintenance.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notice: Option<Box<str>>,
    /// The name of the only status page that shows the notice.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status_page: Option<Box<str>>,
    /// Identifies the silences that were created together.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub batch: Option<Box<str>>,
    /// The id of the silence of a group of checks, if this is its copy for one of them.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copy_of: Option<Box<str>>,
    /// When a host is renamed, the web server copies its silences to the new name. In such a copy
    /// this is the former name, which the observer's alerts still have until the observer has
    /// received the rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub former_host: Option<HostName>,
}

/// The days on which a silence occurs again. It has either `days` or `day_of_month`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(ts_rs::TS), ts(optional_fields))]
#[cfg_attr(feature = "json-schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct Repeat {
    /// Days of the week.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days: Option<Vec<Weekday>>,
    /// A day of each month, 1–31. In a shorter month the last day is used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub day_of_month: Option<u8>,
    /// The time zone of the days and of the time of day, such as `Europe/Berlin` or `UTC`.
    pub zone: Box<str>,
    /// The local time at which occurrences begin, in milliseconds after midnight; by default the
    /// time of day of `from_ms`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_of_day_ms: Option<u64>,
    /// When the series ends, even in the middle of an occurrence; absent when it has no end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_ms: Option<u64>,
}

impl Repeat {
    fn on(&self) -> Days {
        self.day_of_month.map_or_else(
            || {
                let mut days = [false; 7];
                self.days.iter().flatten().for_each(|day| days[*day as usize] = true);
                Days::OfWeek(days)
            },
            Days::OfMonth,
        )
    }

    fn validate<Z: TimeZone>(&self, length_ms: u64) -> Result<(), Rejection> {
        let has_one = self.days.is_some() != self.day_of_month.is_some();
        let found = if self.days.is_some() { "a rule with both" } else { "a rule without days" };
        check(has_one, "repeat", found, "a rule with either days or day_of_month")?;
        let period = self.on().shortest_period();
        match self.day_of_month {
            Some(day) => check(period.is_some(), "repeat.day_of_month", day, "a day, 1–31")?,
            None => check(period.is_some(), "repeat.days", "empty", "days such as [\"sat\"]")?,
        }
        let period_ms = period.unwrap_or(0) * DAY_MS;
        let hours = format_args!("{length_ms} ms, and it repeats after {period_ms} ms");
        let allowed = "a length below the time from one occurrence to the next";
        check(length_ms < period_ms, "the length", hours, allowed)?;
        let zone: String = self.zone.chars().take(64).collect();
        let allowed = "the name of a time zone, such as Europe/Berlin or UTC";
        check(Z::named(&self.zone).is_some(), "repeat.zone", format_args!("{zone:?}"), allowed)?;
        let time_ms = self.time_of_day_ms.unwrap_or(0);
        check(time_ms < DAY_MS, "repeat.time_of_day_ms", time_ms, "less than a day")?;
        self.until_ms.map_or(Ok(()), |until_ms| time(until_ms, "repeat.until_ms"))
    }
}

impl SilenceMessage {
    /// The maximum length of [`notice`](Self::notice).
    pub const MAX_NOTICE_CHARACTERS: usize = 500;

    /// Reads and checks a message received on routing key `key`.
    ///
    /// # Errors
    /// Says why the message does not follow the contract.
    pub fn decode<Z: TimeZone>(key: &str, body: &[u8]) -> Result<Self, Rejection> {
        #[derive(Default, Deserialize)]
        #[serde(default)]
        struct OtherFields {
            repeat: Value,
            maintenance: Value,
            notice: Value,
            status_page: Value,
            batch: Value,
            copy_of: Value,
            former_host: Value,
        }
        #[derive(Deserialize)]
        struct Repeating {
            repeat: Repeat,
        }
        let mut message = Self::from(Silence::decode(key, body)?);
        // Other publishers may use these names for their own fields, with other types.
        let OtherFields { repeat, maintenance, notice, status_page, batch, copy_of, former_host } =
            parse_object(body).unwrap_or_default();
        if repeat.is_object() {
            message.repeat = Some(parse_object::<Repeating>(body)?.repeat);
        }
        message.maintenance = maintenance == true;
        message.status_page = status_page.as_str().map(Into::into);
        message.batch = batch.as_str().filter(|it| it.len() <= MAX_ID_BYTES).map(Into::into);
        message.copy_of = copy_of.as_str().filter(|it| it.len() <= MAX_ID_BYTES).map(Into::into);
        message.notice = notice.as_str().filter(|_| message.maintenance).map(Into::into);
        message.former_host = former_host.as_str().and_then(|name| name.parse().ok());
        message.validate::<Z>()?;
        Ok(message)
    }

    /// Checks every field against its range.
    ///
    /// # Errors
    /// Names the first field that is out of its range, and what is allowed.
    pub fn validate<Z: TimeZone>(&self) -> Result<(), Rejection> {
        self.silence.validate()?;
        if let Some(page) = &self.status_page {
            written(page, 64, "at most 64 characters", "status_page")?;
        }
        if let Some(batch) = &self.batch {
            check(batch.len() <= MAX_ID_BYTES, "batch", "too long", "at most 64 bytes")?;
        }
        if let Some(notice) = &self.notice {
            written(notice, Self::MAX_NOTICE_CHARACTERS, "at most 500 characters", "notice")?;
        }
        self.repeat.as_ref().map_or(Ok(()), |repeat| repeat.validate::<Z>(self.length_ms()))
    }

    const fn length_ms(&self) -> u64 {
        self.silence.until_ms.saturating_sub(self.silence.from_ms)
    }

    /// The occurrences that end after `after_ms`, in order. A series without an end yields them up
    /// to the year 9999.
    pub fn occurrences<Z: TimeZone>(&self, after_ms: u64) -> impl Iterator<Item = Range<u64>> {
        let (first_ms, length_ms) = (self.from_ms, self.length_ms());
        let end_ms = if length_ms == 0 { 0 } else { self.end_ms().unwrap_or(u64::MAX) };
        let later = self.repeat.as_ref().and_then(|repeat| {
            let zone = Z::named(&repeat.zone)?;
            let first_time_of_day = || calendar::time_of_day_ms(&zone, first_ms);
            let time_of_day_ms = repeat.time_of_day_ms.unwrap_or_else(first_time_of_day);
            let from_ms = after_ms.saturating_sub(length_ms).max(first_ms.saturating_add(1));
            Some(calendar::times(zone, repeat.on(), time_of_day_ms, from_ms))
        });
        std::iter::once(first_ms)
            .chain(later.into_iter().flatten())
            .take_while(move |from_ms| *from_ms < end_ms)
            .map(move |from_ms| from_ms..from_ms.saturating_add(length_ms).min(end_ms))
            .filter(move |occurrence| occurrence.end > after_ms)
    }

    /// Postpones the first occurrence to the first day that `repeat` selects, such as from a
    /// Thursday to the next Saturday. A reader that knows only [`Silence`] sees just the first
    /// occurrence, and would otherwise suppress notifications on the Thursday.
    pub fn move_to_first_day<Z: TimeZone>(&mut self) {
        let (from_ms, length_ms) = (self.from_ms, self.length_ms());
        let Some(repeat) = &mut self.repeat else { return };
        let Some((zone, other)) = Z::named(&repeat.zone).zip(Z::named(&repeat.zone)) else {
            return;
        };
        let asked_ms = calendar::time_of_day_ms(&zone, from_ms);
        let time_ms = repeat.time_of_day_ms.unwrap_or(asked_ms);
        // When daylight saving time ends, a local time comes twice, and `calendar::times` yields
        // only the first. `from_ms` may be the second, so accept a match on the same day.
        let is_asked = |at_ms| time_ms == asked_ms && calendar::is_same_day(&zone, at_ms, from_ms);
        let mut times =
            calendar::times(other, repeat.on(), time_ms, from_ms.saturating_sub(DAY_MS));
        let Some(first_ms) = times.find(|at_ms| *at_ms >= from_ms || is_asked(*at_ms)) else {
            return;
        };
        let first_ms = first_ms.max(from_ms);
        // If a daylight saving change skips the time on that day, store the intended time.
        repeat.time_of_day_ms =
            (calendar::time_of_day_ms(&zone, first_ms) != time_ms).then_some(time_ms);
        (self.silence.from_ms, self.silence.until_ms) = (first_ms, first_ms + length_ms);
    }

    /// When the last occurrence ends at the latest; `None` for a series without an end.
    #[must_use]
    pub fn end_ms(&self) -> Option<u64> {
        self.repeat.as_ref().map_or(Some(self.until_ms), |repeat| repeat.until_ms)
    }

    /// Ends the silence at `at_ms`, unless it ends earlier. Past occurrences are unchanged, and a
    /// silence that has not begun is cancelled.
    pub fn end_at(&mut self, at_ms: u64) {
        self.silence.until_ms = self.until_ms.min(at_ms.max(self.from_ms));
        if let Some(repeat) = &mut self.repeat {
            repeat.until_ms = Some(repeat.until_ms.map_or(at_ms, |until_ms| until_ms.min(at_ms)));
        }
    }

    /// Merges another message with the same `id`, so that the earlier end wins. Returns whether
    /// anything changed.
    pub fn merge(&mut self, other: &Self) -> bool {
        let before = self.clone();
        if other.until_ms > self.until_ms {
            // `self` ends earlier, so it was published to cut the silence short, and `other` is the
            // original. The publisher of `self` may know only the fields of `Silence`, so take the
            // other fields from the original.
            self.repeat = self.repeat.take().or_else(|| other.repeat.clone());
            self.notice = self.notice.take().or_else(|| other.notice.clone());
            self.status_page = self.status_page.take().or_else(|| other.status_page.clone());
            self.batch = self.batch.take().or_else(|| other.batch.clone());
            self.copy_of = self.copy_of.take().or_else(|| other.copy_of.clone());
            self.maintenance |= other.maintenance;
        }
        if other.until_ms != self.until_ms {
            self.end_at(other.until_ms.min(self.until_ms));
        }
        if let Some(until_ms) = other.repeat.as_ref().and_then(|repeat| repeat.until_ms) {
            self.end_at(until_ms);
        }
        *self != before
    }
}

impl From<Silence> for SilenceMessage {
    fn from(silence: Silence) -> Self {
        Self {
            silence,
            repeat: None,
            maintenance: false,
            notice: None,
            status_page: None,
            batch: None,
            copy_of: None,
            former_host: None,
        }
    }
}

impl Deref for SilenceMessage {
    type Target = Silence;

    fn deref(&self) -> &Silence {
        &self.silence
    }
}

#[cfg(all(test, feature = "zones"))]
mod tests;
