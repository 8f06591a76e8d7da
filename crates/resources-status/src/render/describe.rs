//! Describes states, names, times and durations for the page, the feed and the badges. The results
//! are not escaped yet.

use jiff::Timestamp;
use resources_model::uptime::Times;
use resources_model::zone::Zone;

use crate::model::{StatusIncident, StatusPage, StatusState};

/// The maximum number of names in a heading.
const NAMES_IN_HEADING: usize = 3;

pub(super) const fn state(state: StatusState) -> &'static str {
    match state {
        StatusState::Up => "Up",
        StatusState::Maintenance => "Maintenance",
        StatusState::Unknown => "Unknown",
        StatusState::Down => "Down",
    }
}

/// Describes a period, or the time since a first result, in one unit: `24 hours`, `12 minutes`.
pub(super) fn length(ms: u64) -> String {
    let (count, unit) = match ms / 60_000 {
        0 => ((ms / 1_000).max(1), "second"),
        minutes @ ..120 => (minutes, "minute"),
        minutes @ ..2_880 => (minutes / 60, "hour"),
        minutes => (minutes / 1_440, "day"),
    };
    resources_model::quantity::counted(count, unit)
}

/// Describes the state of the whole page.
pub(super) fn headline(page: &StatusPage) -> String {
    let worst = page.monitored().filter(|entry| entry.state == page.state);
    let worst: Vec<&str> = worst.map(|entry| entry.name.as_str()).collect();
    let is = if worst.len() == 1 { "is" } else { "are" };
    match page.state {
        _ if !page.has_results => "No current information".to_owned(),
        _ if worst.is_empty() => "Monitoring is paused".to_owned(),
        StatusState::Up if worst.len() < page.entries.len() => {
            "All monitored services are up".to_owned()
        }
        StatusState::Up => "All services are up".to_owned(),
        StatusState::Maintenance => format!("{} {is} in maintenance", names(&worst)),
        StatusState::Unknown => format!("The state of {} is unknown", names(&worst)),
        StatusState::Down => format!("{} {is} down", names(&worst)),
    }
}

/// Lists names for a heading: `Shop, Mail and 4 more`.
pub(super) fn names(names: &[impl AsRef<str>]) -> String {
    let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
    match &*names {
        [] => String::new(),
        [only] => (*only).to_owned(),
        [first @ .., last] if names.len() <= NAMES_IN_HEADING => {
            format!("{} and {last}", first.join(", "))
        }
        _ => {
            let (first, others) = names.split_at(NAMES_IN_HEADING - 1);
            format!("{} and {} more", first.join(", "), others.len())
        }
    }
}

/// Lists all names if the heading leaves some out.
pub(super) fn all_names(names: &[String]) -> Option<String> {
    (names.len() > NAMES_IN_HEADING).then(|| format!("Affects {}.", names.join(", ")))
}

/// Describes the time of an incident. The text avoids words such as "resolved", because an outage
/// also ends when the state becomes unknown.
pub(super) fn incident_time(incident: &StatusIncident, zone: &Zone) -> String {
    match incident.until_ms {
        None => format!("Since {}", time(incident.from_ms, zone)),
        Some(until_ms) => span(incident.from_ms, until_ms, zone),
    }
}

pub(super) fn announcement_title(about: &[String]) -> String {
    match about {
        [] => "Announcement".to_owned(),
        about => format!("Announcement about {}", names(about)),
    }
}

/// Formats the uptime percentage, rounded down. It gains a decimal with 1, 10 and 100 hours of data,
/// so that its last digit stands for at most 36 seconds of a short period.
pub(super) fn percent(times: &Times) -> Option<String> {
    let hours = (times.up_ms + times.down_ms) / 3_600_000;
    let step = match hours {
        0 => 1_000.0,
        1..10 => 100.0,
        10..100 => 10.0,
        _ => 1.0,
    };
    let thousandths = (times.percent? * 1_000.0).round();
    Some(format!("{}%", (thousandths - thousandths % step) / 1_000.0))
}

/// Lists the states that have any time: `up 5 h, down 3 min`.
pub(super) fn parts(times: &Times) -> String {
    let Times { up_ms, down_ms, unknown_ms, maintenance_ms, .. } = *times;
    let all = [
        ("up", up_ms),
        ("down", down_ms),
        ("maintenance", maintenance_ms),
        ("unknown", unknown_ms),
    ];
    let some = all.into_iter().filter(|(_, ms)| *ms > 0);
    some.map(|(word, ms)| format!("{word} {}", duration(ms))).collect::<Vec<_>>().join(", ")
}

/// Describes a duration in its two largest units, rounded down, and as at least one second.
pub(super) fn duration(ms: u64) -> String {
    let seconds = (ms / 1_000).max(1);
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3_600 % 24, seconds / 60 % 60);
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{seconds}\u{a0}s"),
        (0, 0, _) => format!("{minutes}\u{a0}min"),
        (0, _, 0) => format!("{hours}\u{a0}h"),
        (0, ..) => format!("{hours}\u{a0}h {minutes}\u{a0}min"),
        (_, 0, _) => format!("{days}\u{a0}d"),
        _ => format!("{days}\u{a0}d {hours}\u{a0}h"),
    }
}

/// Converts to a timestamp, which displays as RFC 3339 in UTC.
pub(super) fn timestamp(time_ms: u64) -> Timestamp {
    let seconds = i64::try_from(time_ms / 1_000).unwrap_or(i64::MAX);
    Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX)
}

pub(super) fn formatted(time_ms: u64, zone: &Zone, format: &str) -> String {
    zone.at(time_ms).strftime(format).to_string()
}

/// Formats a time: `31 Jan 2026, 18:00 CET`.
pub(super) fn time(time_ms: u64, zone: &Zone) -> String {
    formatted(time_ms, zone, "%-d %b %Y, %H:%M %Z")
}

/// Formats a span of time: `31 Jan 2026, 18:00 to 18:30 CET (30 min)`.
pub(super) fn span(from_ms: u64, until_ms: u64, zone: &Zone) -> String {
    let day = |time_ms| formatted(time_ms, zone, "%F %Z");
    let length = duration(until_ms.saturating_sub(from_ms));
    if day(from_ms) != day(until_ms) {
        return format!("{} to {} ({length})", time(from_ms, zone), time(until_ms, zone));
    }
    let from = formatted(from_ms, zone, "%-d %b %Y, %H:%M");
    format!("{from} to {} ({length})", formatted(until_ms, zone, "%H:%M %Z"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uptime_has_the_same_decimals_as_in_the_dashboard() {
        let cases = include_str!("../../../../static/src/lib/cases/uptimes.json");
        for (up_ms, value, text) in serde_json::from_str::<Vec<_>>(cases).unwrap() {
            assert_eq!(percent(&Times { up_ms, percent: value, ..Times::default() }), text);
        }
    }
}
