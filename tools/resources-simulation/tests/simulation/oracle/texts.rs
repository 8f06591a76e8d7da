//! Checks that the times and durations that people read are those of the alert, in their own time
//! zone. The module `times` compares those with the world.

use resources_model::alert_subject::AlertSubject;
use resources_model::contract::{AlertKind, EndReason};

use super::{Findings, Oracle};
use crate::story::{Channel, HOUR, MINUTE};
use crate::world::EPOCH_MS;

pub(super) fn check(oracle: &Oracle<'_>, findings: &mut Findings) {
    let clock = |time_ms: u64| {
        let time = oracle.world.setup.zone.time_of_day((time_ms - EPOCH_MS) / 1_000);
        format!("at {:02}:{:02}", time / HOUR, time % HOUR / MINUTE)
    };
    for notification in
        oracle.transcript.notifications.iter().filter(|it| it.channel != Channel::Pager)
    {
        // The text for many alerts may be cut.
        for listed in notification.alerts.iter().take(5) {
            let (alert, (at, body)) = (&listed.alert, (notification.at, &notification.body));
            let lasted = duration(alert.end_ms().saturating_sub(alert.episode_ms()) / 1_000);
            let expected = match alert.end_reason() {
                None | Some(EndReason::Recovered) if alert.progress().is_dormant() => {
                    format!("ended {}", clock(alert.end_ms()))
                }
                None if matches!(AlertSubject::of(alert), AlertSubject::Domain(_)) => {
                    "14 days left".to_owned()
                }
                None => clock(alert.episode_ms()),
                Some(EndReason::Recovered) if alert.kind == AlertKind::Restarted => {
                    clock(alert.episode_ms())
                }
                Some(EndReason::Recovered) => format!(" {lasted}."),
                Some(_) => format!(", after {lasted}"),
            };
            findings.require(
                "3: a text has its alert's time or duration",
                body.contains(&expected),
                at,
                (&expected, body),
            );
        }
    }
}

/// Writes a duration as the manual does.
fn duration(seconds: u64) -> String {
    match (seconds / HOUR, seconds % HOUR / MINUTE) {
        (0, 0) => format!("{seconds} s"),
        (0, minutes) => format!("{minutes} min"),
        (hours @ 48.., _) => format!("{} days", hours / 24),
        (hours, 0) => format!("{hours} h"),
        (hours, minutes) => format!("{hours} h {minutes} min"),
    }
}
