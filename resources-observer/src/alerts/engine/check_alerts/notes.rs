//! Writes the *note* of an alert about a check: the text that says why it fails, and where. Each
//! note leaves space to append the hosts and checks that depend on this check.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use resources_model::checks::Vote;
use resources_model::text::{number, plain_line};
use resources_rules::Rules;

use crate::alerts::engine::checks::{Certificate, Reading, Tally, is_failure};
use crate::alerts::engine::name_list::{join_names, shortened};
use crate::defaults::CLOCK_MARGIN_MS;

/// The most characters for all causes together.
const MAX_CAUSES_CHARS: usize = 240;
/// The most characters for the locations of one cause.
const MAX_LOCATIONS_CHARS: usize = 70;
const MAX_ADDRESS_CHARS: usize = 70;

/// For example, `status 503 (checked from hub, paris); still up from tokyo; address: https://shop`.
/// The address has no path, as only admins may see that.
pub(super) fn describe_votes(tally: &Tally<'_>, rules: &Rules) -> String {
    let failures = tally.votes.iter().filter(|(.., vote)| is_failure(*vote));
    let causes = by_cause(failures.map(|(location, reading, _)| (*reading, rules.title(location))));
    let causes = causes.iter().map(|(cause, locations)| {
        format!("{cause} (checked from {})", join_names(locations, ", ", MAX_LOCATIONS_CHARS))
    });
    let causes = join_names(&causes.collect::<Vec<_>>(), "; ", MAX_CAUSES_CHARS);
    // Locations that have not run the check since the outage began are listed separately. Saying
    // that the check passes there would suggest a network problem, although the target may be down
    // for everybody.
    let failed_ms = tally.failed_ms().unwrap_or(0) + CLOCK_MARGIN_MS;
    let passing = |is_current: bool| -> Vec<&str> {
        let passing = tally.votes.iter().filter(|(.., vote)| *vote == Vote::Up);
        let chosen = passing.filter(|(_, reading, _)| (reading.read_ms > failed_ms) == is_current);
        chosen.map(|(location, ..)| rules.title(location)).collect()
    };
    let (current, stale, mut note) = (passing(true), passing(false), causes);
    let max_chars = if current.is_empty() || stale.is_empty() {
        MAX_LOCATIONS_CHARS
    } else {
        MAX_LOCATIONS_CHARS / 3
    };
    for (prefix, locations) in [("still up from", current), ("not yet rechecked from", stale)] {
        if !locations.is_empty() {
            note += &format!("; {prefix} {}", join_names(&locations, ", ", max_chars));
        }
    }
    let mut targets = tally.votes.iter().filter_map(|(_, reading, _)| reading.target.as_deref());
    if let Some(target) = targets.next().filter(|first| targets.all(|it| it == *first)) {
        note += &format!("; address: {}", shortened(&plain_line(target), MAX_ADDRESS_CHARS));
    }
    note
}

/// For example, `all 12 checks are failing (timed out: 10, name not found: 2)`.
pub(super) fn describe_failures(failures: &[&Reading]) -> String {
    let causes = by_cause(failures.iter().map(|reading| (*reading, ())));
    let causes: Vec<String> = match &*causes {
        [(only, _)] => vec![only.clone()],
        _ => causes.iter().map(|(cause, all)| format!("{cause}: {}", all.len())).collect(),
    };
    format!(
        "all {} checks are failing ({})",
        failures.len(),
        join_names(&causes, ", ", MAX_CAUSES_CHARS)
    )
}

/// For example, `6 days left, 7% of its lifetime, as seen from hub`.
pub(super) fn describe_certificate(certificate: &Certificate, location: &str) -> String {
    let share = number(certificate.left.percent_left.floor(), 0);
    let state = match certificate.left.days_left {
        Some(days) if days < 0.0 => describe_days_left(days),
        Some(days) => format!("{}, {share}% of its lifetime", describe_days_left(days)),
        None => format!("{share}% of its lifetime left"),
    };
    format!("{state}, as seen from {location}")
}

/// For example, `6 days left` or `expired 3 hours ago`.
pub(super) fn describe_days_left(days: f64) -> String {
    let time = match days.abs() * 24.0 {
        48.0.. => format!("{} days", days.abs().floor()),
        hours @ 2.0.. => format!("{} hours", hours.floor()),
        hours => format!("{} min", (hours * 60.0).floor()),
    };
    if days < 0.0 { format!("expired {time} ago") } else { format!("{time} left") }
}

/// Groups `failures` by their cause, the most frequent cause first.
fn by_cause<'a, T>(failures: impl Iterator<Item = (&'a Reading, T)>) -> Vec<(String, Vec<T>)> {
    let mut causes: BTreeMap<&str, Vec<T>> = BTreeMap::new();
    for (reading, about) in failures {
        let cause = reading.cause.as_deref().map(str::trim).filter(|cause| !cause.is_empty());
        causes.entry(cause.unwrap_or("failed")).or_default().push(about);
    }
    let short = |cause| shortened(&plain_line(cause), MAX_CAUSES_CHARS - MAX_LOCATIONS_CHARS - 20);
    let mut causes: Vec<_> = causes.into_iter().map(|(cause, all)| (short(cause), all)).collect();
    causes.sort_by_key(|(_, all)| Reverse(all.len()));
    causes
}
