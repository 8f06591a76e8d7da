//! Describes states, names, times and durations in a page's language and time zone. The results are
//! not escaped yet.

use jiff::Timestamp;
use resources_model::uptime::Times;

use crate::model::{StatusIncident, StatusPage, StatusState};

/// The maximum number of names in a heading.
const NAMES_IN_HEADING: usize = 3;

/// The key of a state's phrase, which is also its CSS class.
pub(super) const fn state(state: StatusState) -> &'static str {
    match state {
        StatusState::Up => "up",
        StatusState::Degraded => "degraded",
        StatusState::Maintenance => "maintenance",
        StatusState::Unknown => "unknown",
        StatusState::Down => "down",
    }
}

/// Converts to a timestamp, which displays as RFC 3339 in UTC.
pub(super) fn timestamp(time_ms: u64) -> Timestamp {
    let seconds = i64::try_from(time_ms / 1_000).unwrap_or(i64::MAX);
    Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX)
}

impl StatusPage {
    /// Describes a period, or the time since a first result, in one unit: `24 hours`, `12 minutes`.
    pub(super) fn length(&self, ms: u64) -> String {
        self.length_with(ms, "days")
    }

    /// The same after a preposition, where German has another plural.
    pub(super) fn length_in_sentence(&self, ms: u64) -> String {
        self.length_with(ms, "days_in_sentence")
    }

    fn length_with(&self, ms: u64, days: &'static str) -> String {
        let (count, unit) = match ms / 60_000 {
            0 if ms < 2_000 => (1, "second"),
            0 => (ms / 1_000, "seconds"),
            1 => (1, "minute"),
            minutes @ ..120 => (minutes, "minutes"),
            minutes @ ..2_880 => (minutes / 60, "hours"),
            minutes => (minutes / 1_440, days),
        };
        format!("{count} {}", self.language.phrase(unit))
    }

    /// Describes the state of the whole page.
    pub(super) fn headline(&self) -> String {
        let worst = self.monitored().filter(|entry| entry.state == self.state);
        let worst: Vec<&str> = worst.map(|entry| entry.name.as_str()).collect();
        let by_count = |one, several| if worst.len() == 1 { one } else { several };
        let key = match self.state {
            _ if !self.has_results => "no_information",
            _ if worst.is_empty() => "all_paused",
            StatusState::Up if worst.len() < self.entries.len() => "all_monitored_up",
            StatusState::Up => "all_up",
            StatusState::Degraded => by_count("is_degraded", "are_degraded"),
            StatusState::Maintenance => by_count("is_in_maintenance", "are_in_maintenance"),
            StatusState::Unknown => "state_unknown",
            StatusState::Down => by_count("is_down", "are_down"),
        };
        self.heading(key, &worst)
    }

    /// The phrase `key` with a short list of names: `Outage of Shop, Mail and 4 more`.
    pub(super) fn heading(&self, key: &'static str, names: &[impl AsRef<str>]) -> String {
        let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
        let list = match &*names {
            [] | [_] => names.concat(),
            [first @ .., last] if names.len() <= NAMES_IN_HEADING => {
                self.language.fill("and", &[("names", &first.join(", ")), ("last", last)])
            }
            _ => {
                let (first, others) = names.split_at(NAMES_IN_HEADING - 1);
                let count = others.len().to_string();
                self.language.fill("and_more", &[("names", &first.join(", ")), ("count", &count)])
            }
        };
        self.language.fill(key, &[("names", &list)])
    }

    /// Lists all names if the heading leaves some out.
    pub(super) fn all_names(&self, names: &[String]) -> Option<String> {
        (names.len() > NAMES_IN_HEADING)
            .then(|| self.language.fill("affects", &[("names", &names.join(", "))]))
    }

    /// Describes the time of an incident. The text avoids words such as "resolved", because an
    /// outage also ends when the state becomes unknown.
    pub(super) fn incident_time(&self, incident: &StatusIncident) -> String {
        match incident.until_ms {
            None => self.language.fill("since", &[("time", &self.time(incident.from_ms))]),
            Some(until_ms) => self.span(incident.from_ms, until_ms),
        }
    }

    pub(super) fn announcement_title(&self, about: &[String]) -> String {
        self.heading(if about.is_empty() { "announcement" } else { "announcement_about" }, about)
    }

    /// Formats a percentage, or says that it is unknown.
    pub(super) fn percent(&self, percent: Option<f64>) -> String {
        let Some(percent) = percent else { return self.language.phrase("unknown").to_lowercase() };
        let number = percent.to_string().replace('.', self.language.phrase("decimal_mark"));
        self.language.fill("percent", &[("number", &number)])
    }

    /// Lists the states that have any time: `up 5 h, down 3 min`.
    pub(super) fn parts(&self, times: &Times) -> String {
        let all = [
            ("time_up", times.up_ms),
            ("time_down", times.down_ms),
            ("time_maintenance", times.maintenance_ms),
            ("time_unknown", times.unknown_ms),
        ];
        let part = |(key, ms)| self.language.fill(key, &[("length", &self.duration(ms))]);
        all.into_iter().filter(|(_, ms)| *ms > 0).map(part).collect::<Vec<_>>().join(", ")
    }

    /// Describes a duration in its two largest units, rounded down, and as at least one second.
    pub(super) fn duration(&self, ms: u64) -> String {
        let seconds = (ms / 1_000).max(1);
        let (days, hours, minutes) = (seconds / 86_400, seconds / 3_600 % 24, seconds / 60 % 60);
        let part = |count, unit| format!("{count}\u{a0}{}", self.language.phrase(unit));
        match (days, hours, minutes) {
            (0, 0, 0) => part(seconds, "short_seconds"),
            (0, 0, _) => part(minutes, "short_minutes"),
            (0, _, 0) => part(hours, "short_hours"),
            (0, ..) => [part(hours, "short_hours"), part(minutes, "short_minutes")].join(" "),
            (_, 0, _) => part(days, "short_days"),
            _ => [part(days, "short_days"), part(hours, "short_hours")].join(" "),
        }
    }

    /// Fills the phrase `key` with a date, whose month comes from the phrase `months`.
    fn date(&self, time_ms: u64, key: &'static str, months: &'static str) -> String {
        let date = self.zone.at(time_ms).date();
        let month = self
            .language
            .phrase(months)
            .split(',')
            .nth(usize::from(date.month().unsigned_abs()) - 1);
        let (day, year) = (date.day().to_string(), date.year().to_string());
        self.language.fill(
            key,
            &[("day", &day), ("month", month.unwrap_or_default().trim()), ("year", &year)],
        )
    }

    /// Names the month of a time: `January 2026`.
    pub(super) fn month(&self, time_ms: u64) -> String {
        self.date(time_ms, "month_of_year", "month_names")
    }

    /// Formats a date with the phrase `key`, and its time of day with the `strftime` format `clock`.
    pub(super) fn formatted(&self, time_ms: u64, key: &'static str, clock: &str) -> String {
        let date = self.date(time_ms, key, "short_month_names");
        format!("{date}, {}", self.zone.at(time_ms).strftime(clock))
    }

    /// Formats a time: `31 Jan 2026, 18:00 CET`.
    pub(super) fn time(&self, time_ms: u64) -> String {
        self.formatted(time_ms, "date", "%H:%M %Z")
    }

    /// Formats a span of time: `31 Jan 2026, 18:00 to 18:30 CET (30 min)`.
    pub(super) fn span(&self, from_ms: u64, until_ms: u64) -> String {
        let local = |time_ms, format: &str| self.zone.at(time_ms).strftime(format).to_string();
        let (from, until) = if local(from_ms, "%F %Z") == local(until_ms, "%F %Z") {
            (self.formatted(from_ms, "date", "%H:%M"), local(until_ms, "%H:%M %Z"))
        } else {
            (self.time(from_ms), self.time(until_ms))
        };
        let length = self.duration(until_ms.saturating_sub(from_ms));
        self.language.fill("span", &[("from", &from), ("until", &until), ("length", &length)])
    }
}
