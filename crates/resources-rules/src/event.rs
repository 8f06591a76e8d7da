//! Decides when an event or a job is overdue.
//!
//! An *event* is a user's own message, such as "the backup is done". A rule can *expect* it, either
//! within a period after the previous event (`every`) or by a schedule (`at` or `cron`). An alert
//! is raised if the event is late by more than a *grace time*. The pings of jobs use the same kind
//! of rule.

mod cron;

use std::fmt;

use resources_model::calendar;
use resources_model::contract::MAX_TIME_MS;
use resources_model::zone::Zone;
use serde::{Deserialize, Serialize};

pub use self::cron::Cron;
use super::kinds::set;
use super::time_text::{duration_text, repeat_text};
use super::values::{Repeat, Time};
use super::week::{Days, TimeOfDay};
use crate::bounded::{DurationWithin, NumberWithin};
use crate::defaults::{self, DAY_MS, MAX_DURATION_MS, SECOND_MS};

/// The rule that decides when an event is missing.
#[derive(Debug, Clone)]
pub struct EventRule {
    pub enabled: bool,
    when: When,
    grace: Option<Time>,
    /// The `timeout` of a job.
    pub(super) timeout_ms: Option<u64>,
    pub repeat_ms: Option<u64>,
}

#[derive(Debug, Clone)]
enum When {
    Every(u64),
    At(Schedule),
    /// The zone is UTC if neither the rule nor the file names one.
    Cron(Cron, Option<Zone>),
}

/// The time window in which the next event is expected. The observer uses it to tell a missed run
/// of a job from one whose ping it may have failed to receive.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Window {
    /// The earliest time at which the event may be sent.
    pub opens_ms: u64,
    /// When the event is expected. Its grace time begins then.
    pub expected_ms: u64,
}

pub(super) type Period = DurationWithin<SECOND_MS, MAX_DURATION_MS>;

/// One validated `events.NAME` table. If it sets `every`, `cron` or `at`, that replaces the whole
/// period or schedule of an earlier table.
#[derive(Debug, Deserialize)]
#[serde(try_from = "EventText")]
pub(super) struct EventTable {
    enabled: Option<bool>,
    when: Option<When>,
    grace: Option<Time>,
    repeat: Option<Repeat>,
}

/// An `events.NAME` table as it is written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "settings such as { every = \"24h\" }")]
pub(super) struct EventText {
    pub(super) enabled: Option<bool>,
    pub(super) every: Option<Period>,
    pub(super) cron: Option<Cron>,
    pub(super) at: Option<OneOrMore<TimeOfDay>>,
    pub(super) days: Option<Days>,
    pub(super) day_of_month: Option<OneOrMore<NumberWithin<1, 31>>>,
    pub(super) zone: Option<Zone>,
    pub(super) grace: Option<Time>,
    pub(super) repeat: Option<Repeat>,
}

/// A single value, or a non-empty list of values.
pub(super) struct OneOrMore<T>(Vec<T>);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for OneOrMore<T> {
    fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        use serde::de::Error as _;
        let values = match toml::Value::deserialize(from)? {
            toml::Value::Array(values) => values,
            value => vec![value],
        };
        if !(1..=defaults::MAX_SCHEDULE_TIMES).contains(&values.len()) {
            let most = defaults::MAX_SCHEDULE_TIMES;
            return Err(D::Error::custom(format!("write 1 to {most} values in this list")));
        }
        let read = |value| match value {
            // A TOML time, such as `03:00:00` without quotes, is parsed as text.
            toml::Value::Datetime(time) => T::deserialize(toml::Value::String(time.to_string())),
            value => T::deserialize(value),
        };
        let values = values.into_iter().map(read).collect::<Result<_, _>>();
        values.map(Self).map_err(|error| D::Error::custom(error.message()))
    }
}

impl TryFrom<EventText> for EventTable {
    type Error = &'static str;

    fn try_from(text: EventText) -> Result<Self, Self::Error> {
        let EventText { enabled, every, cron, at, days, day_of_month, zone, grace, repeat } = text;
        if let Some(cron) = cron {
            if every.is_some() || at.is_some() || days.is_some() || day_of_month.is_some() {
                return Err("`cron` is a whole schedule; remove `every` and any other time or day");
            }
            return Ok(Self { enabled, when: Some(When::Cron(cron, zone)), grace, repeat });
        }
        let Some(OneOrMore(at)) = at else {
            if days.is_some() || day_of_month.is_some() || zone.is_some() {
                return Err("days, day_of_month and zone need a time in the same table; \
                            write at = \"03:00\", and no `every`");
            }
            let when = every.map(|every| When::Every(every.0));
            return Ok(Self { enabled, when, grace, repeat });
        };
        if every.is_some() {
            return Err("this event has both `at` and `every`; keep `at` for times of day, or \
                        `every` for a period since the last event");
        }
        let days = match (days, day_of_month) {
            (Some(_), Some(_)) => {
                return Err("this event has both `days` and `day_of_month`; keep one of them");
            }
            (Some(Days(days)), None) if days == [false; 7] => {
                return Err(
                    "with days = [] the event is never due; name days, or leave the key out",
                );
            }
            (days, None) => vec![calendar::Days::OfWeek(days.map_or([true; 7], |days| days.0))],
            (None, Some(OneOrMore(days))) => {
                let days = days.iter().filter_map(|day| day.0.try_into().ok());
                days.map(calendar::Days::OfMonth).collect()
            }
        };
        let mut times_ms: Vec<u64> = at.iter().map(TimeOfDay::after_midnight_ms).collect();
        times_ms.sort_unstable();
        times_ms.dedup();
        Ok(Self { enabled, when: Some(When::At(Schedule { times_ms, days, zone })), grace, repeat })
    }
}

impl EventTable {
    /// Uses the file's time zone, unless the schedule names its own.
    pub(super) fn set_default_zone(&mut self, zone: &Zone) {
        if let Some(When::At(Schedule { zone: named, .. }) | When::Cron(_, named)) = &mut self.when
        {
            named.get_or_insert_with(|| zone.clone());
        }
    }
}

impl EventRule {
    pub(super) const fn new(repeat_ms: Option<u64>) -> Self {
        Self {
            enabled: true,
            when: When::Every(defaults::EVENT_EVERY_MS),
            grace: None,
            timeout_ms: None,
            repeat_ms,
        }
    }

    pub(super) fn apply(&mut self, table: &EventTable) {
        set(&mut self.enabled, table.enabled);
        set(&mut self.when, table.when.clone());
        self.grace = table.grace.or(self.grace);
        set(&mut self.repeat_ms, table.repeat.map(|repeat| repeat.0));
    }

    /// How late the event may be. There is a grace time even by default, as a job that starts every
    /// 24 hours does not always take equally long.
    pub fn grace_ms(&self) -> u64 {
        self.grace_or_share_ms(10, defaults::MAX_PERIOD_GRACE_MS)
    }

    /// How long a job may run after it has reported its start: its timeout or else its grace time,
    /// if one is set.
    pub fn longest_run_ms(&self) -> u64 {
        self.timeout_ms.unwrap_or_else(|| self.grace_or_share_ms(1, defaults::DEFAULT_GRACE_MS))
    }

    /// The configured grace time, or else the period divided by `parts`, up to `max_ms`.
    fn grace_or_share_ms(&self, parts: u64, max_ms: u64) -> u64 {
        let usual_ms = match self.when {
            When::Every(every_ms) => (every_ms / parts).min(max_ms),
            When::At(_) | When::Cron(..) => defaults::DEFAULT_GRACE_MS,
        };
        self.grace.map_or(usual_ms, |grace| grace.0)
    }

    /// When the event becomes overdue, including its grace time. `last_ms` is when it last arrived.
    /// `since_ms` matters only for a schedule: it is when that schedule took effect, and the event
    /// is not expected at earlier scheduled times. If the two are equal, the event has never
    /// arrived.
    pub fn due_ms(&self, last_ms: u64, since_ms: u64) -> u64 {
        let expected_ms = match &self.when {
            When::Every(_) => self.next_after(last_ms),
            _ if last_ms == since_ms => self.next_after(since_ms),
            _ => self.window_after(last_ms).expected_ms.max(self.next_after(since_ms)),
        };
        expected_ms.saturating_add(self.grace_ms())
    }

    /// The window of the first event after `from_ms`. With a period, that event may arrive at any
    /// time.
    pub fn first_window(&self, from_ms: u64) -> Window {
        let expected_ms = self.next_after(from_ms);
        let opens_ms = match self.when {
            // The window opens a little after `from_ms`, as the web server, which receives the
            // pings, may start a moment after the observer.
            When::Every(every_ms) => from_ms + (every_ms / 2).min(5 * SECOND_MS),
            _ => expected_ms,
        };
        Window { opens_ms, expected_ms }
    }

    /// The window of the next event, if the last event arrived at `last_ms`.
    pub fn window_after(&self, last_ms: u64) -> Window {
        let next_ms = self.next_after(last_ms);
        let (expected_ms, early_ms) = match &self.when {
            When::Every(every_ms) => (next_ms, self.grace_ms().min(every_ms / 2)),
            When::At(schedule) => (self.next_after(last_ms.saturating_add(schedule.early_ms())), 0),
            When::Cron(..) => {
                // As with `at`, an event that arrives in the last quarter of the gap between two
                // scheduled times counts as early for the later time.
                let early_ms = next_ms - last_ms;
                let was_early = early_ms <= defaults::EVENT_MAX_EARLY_MS
                    && self.next_after(next_ms.saturating_sub(4 * early_ms)) == next_ms;
                (if was_early { self.next_after(next_ms) } else { next_ms }, 0)
            }
        };
        Window { opens_ms: expected_ms - early_ms, expected_ms }
    }

    /// The first expected time after `after_ms`, or [`MAX_TIME_MS`] if there is none.
    fn next_after(&self, after_ms: u64) -> u64 {
        let next_ms = match &self.when {
            When::Every(every_ms) => after_ms.checked_add(*every_ms),
            When::At(schedule) => schedule.next_after(after_ms),
            When::Cron(cron, zone) => cron.next_after(after_ms, &zone.clone().unwrap_or_default()),
        };
        next_ms.unwrap_or(MAX_TIME_MS).max(after_ms)
    }

    /// Whether the event is expected at fixed times, rather than a period after the last one.
    pub const fn has_schedule(&self) -> bool {
        !matches!(self.when, When::Every(_))
    }

    /// Identifies the period or the schedule. The observer stores this key to notice a changed
    /// rule, so its format must stay as it is.
    pub fn timing_key(&self) -> String {
        let zone = self.zone().map_or("UTC", |zone| &zone.name);
        match &self.when {
            When::Every(every_ms) => format!("every={every_ms}"),
            When::At(schedule) => format!("{};zone={zone}", schedule.key()),
            When::Cron(cron, _) => format!("cron={};zone={zone}", cron.text),
        }
    }

    /// Upgrades a `stored` key from an earlier version, which used the description of the times as
    /// the key. If `stored` begins with this rule's description, that part is replaced with the
    /// [`timing_key`](Self::timing_key).
    pub fn upgrade_timing_key(&self, stored: &mut String) {
        if let Some(rest) = stored.strip_prefix(&self.times()) {
            *stored = self.timing_key() + rest;
        }
    }

    /// Describes the period or the schedule.
    fn times(&self) -> String {
        match &self.when {
            When::Every(every_ms) => format!("every {}", duration_text(*every_ms)),
            When::At(schedule) => schedule.to_string(),
            When::Cron(cron, zone) => {
                format!("at {} ({})", cron.text, zone.as_ref().map_or("UTC", |zone| &zone.name))
            }
        }
    }

    /// The time zone of its schedule, if it names one.
    pub(crate) fn zone(&self) -> Option<&Zone> {
        match &self.when {
            When::Every(_) => None,
            When::At(Schedule { zone, .. }) | When::Cron(_, zone) => zone.as_ref(),
        }
    }

    /// Describes the period or the schedule, and the grace time.
    pub fn times_and_grace(&self) -> String {
        let times = match &self.when {
            When::Cron(cron, zone) => cron.describe(zone.as_ref().map_or("UTC", |zone| &zone.name)),
            _ => self.times(),
        };
        format!("{times}, grace time {}", duration_text(self.grace_ms()))
    }

    /// Describes when the rule raises its alert.
    pub(super) fn explain(&self) -> String {
        let (grace, repeat_text) = (duration_text(self.grace_ms()), repeat_text(self.repeat_ms));
        let when = match &self.when {
            When::Every(every_ms) => {
                format!("within {} and {grace} more", duration_text(*every_ms))
            }
            When::At(schedule) => {
                format!(
                    "{schedule}, at most {} early and {grace} late",
                    duration_text(schedule.early_ms())
                )
            }
            When::Cron(..) => format!("{}, at most {grace} late", self.times()),
        };
        format!("raised when it does not arrive {when}{repeat_text}")
    }
}

/// A schedule of times of day on some days of the week or month.
#[derive(Debug, Clone)]
struct Schedule {
    /// The times after midnight, in ascending order.
    times_ms: Vec<u64>,
    days: Vec<calendar::Days>,
    /// `None` stands for UTC.
    zone: Option<Zone>,
}

impl Schedule {
    /// The times and days for [`EventRule::timing_key`], such as `at=10800000;days=w1111100`.
    fn key(&self) -> String {
        let days_key = |days: &calendar::Days| match *days {
            calendar::Days::OfWeek(days) => {
                format!("w{}", days.map(|is_named| if is_named { "1" } else { "0" }).concat())
            }
            calendar::Days::OfMonth(day) => format!("m{day}"),
            _ => String::new(),
        };
        let times: Vec<String> = self.times_ms.iter().map(u64::to_string).collect();
        let days: Vec<String> = self.days.iter().map(days_key).collect();
        format!("at={};days={}", times.join(","), days.join(","))
    }

    fn next_after(&self, after_ms: u64) -> Option<u64> {
        let zone = self.zone.clone().unwrap_or_default();
        let next = |days: &calendar::Days, time_ms: &u64| {
            calendar::times(zone.clone(), *days, *time_ms, after_ms.saturating_add(1)).next()
        };
        let all = self.days.iter().flat_map(|days| self.times_ms.iter().map(|at| next(days, at)));
        all.flatten().min()
    }

    /// How early an event may be and still count for a scheduled time. This is at most a quarter of
    /// the gap between two scheduled times, so that a late event is not mistaken for an early one.
    fn early_ms(&self) -> u64 {
        let next_day = self.times_ms.first().map(|first_ms| first_ms + DAY_MS);
        let later = self.times_ms.iter().copied().skip(1).chain(next_day);
        let gaps = self.times_ms.iter().zip(later).map(|(time_ms, next_ms)| next_ms - time_ms);
        gaps.map(|gap_ms| gap_ms / 4).fold(defaults::EVENT_MAX_EARLY_MS, u64::min)
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clock = |time_ms: &u64| {
            let seconds = time_ms / SECOND_MS;
            let text =
                format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60);
            text.strip_suffix(":00").unwrap_or(&text).to_owned()
        };
        let times: Vec<String> = self.times_ms.iter().map(clock).collect();
        let days = |days: &calendar::Days| match *days {
            calendar::Days::OfWeek(days) => Days(days).to_string(),
            calendar::Days::OfMonth(31) => "on the last day of each month".to_owned(),
            calendar::Days::OfMonth(day @ ..=28) => format!("on day {day} of each month"),
            calendar::Days::OfMonth(day) => format!("on day {day} or the last day of each month"),
            _ => String::new(),
        };
        let days: Vec<String> = self.days.iter().map(days).collect();
        let zone = self.zone.as_ref().map_or("UTC", |zone| &zone.name);
        write!(f, "{} at {} ({zone})", days.join(" and "), times.join(" and "))
    }
}

#[cfg(test)]
mod tests;
