//! Judges whether the observer runs, and whether its notifications are delivered.

use std::time::Duration;

use resources_core::bus::{Bus, Delivery};
use resources_core::contract::{FileMistake, Report, ReportMessage, SignOfLife, TargetStatus};
use resources_web::protocol::{Alerting, AlertingState};

use super::finding::Findings;
use super::recent::{self, Recent};
use super::settings_files;
use crate::output::time;

/// The name of the check that reports whether the observer is running.
pub(super) const CHECK: &str = "alerting";

/// The longest time for which a heartbeat can be valid.
const LONGEST_VALID: Duration = Duration::from_millis(3 * SignOfLife::EVERY_MS);

const START_OBSERVER: &str = "start resources-observer; if it runs, see its log and its \
                              --health-check, and update it if it is older than this program";

/// The observer's newest heartbeat among `messages`.
pub(super) fn last_sign(messages: &[Delivery]) -> Option<SignOfLife> {
    let mut reports = messages.iter().rev().filter(|delivery| &*delivery.topic == Report::KEY);
    reports.find_map(|delivery| ReportMessage::decode(&delivery.body).ok()?.sign_of_life)
}

/// Finds a heartbeat that is still valid. Returns `Err` if the stream could not be read in time.
///
/// The broker selects the messages by its own clock, because the clocks of the observer and of this
/// host may differ.
pub(super) async fn valid_sign(bus: &Bus, end: Option<u64>) -> Result<Option<SignOfLife>, ()> {
    let within = async |age| {
        let is_report = |delivery: &Delivery| &*delivery.topic == Report::KEY;
        let Recent { messages, is_whole } = recent::read(bus, age, end, is_report).await;
        Some(last_sign(&messages)).filter(|sign| sign.is_some() || is_whole).ok_or(())
    };
    match within(LONGEST_VALID).await? {
        Some(sign) if sign.every_ms < SignOfLife::EVERY_MS => {
            within(Duration::from_millis(sign.valid_for_ms())).await
        }
        sign => Ok(sign),
    }
}

/// Reports the observer's state from the heartbeat found at the broker. `has_run` is whether the
/// stream contains any heartbeat, even an expired one.
pub(super) fn judge_sign(
    valid: Result<Option<SignOfLife>, ()>,
    has_run: bool,
    findings: &mut Findings,
) {
    match valid {
        Ok(Some(sign)) => judge_on(&sign.targets, &sign.mistakes, findings),
        Ok(None) => judge_off(has_run, findings),
        Err(()) => findings.warning(
            CHECK,
            "is unknown: the stream of alerts was not read in time",
            "run this again",
        ),
    }
}

/// Reports the observer's state as the web server sees it.
pub(super) fn judge_answer(alerting: &Alerting, findings: &mut Findings) {
    match alerting.state {
        AlertingState::On => {
            judge_on(&alerting.targets, alerting.mistakes.as_deref().unwrap_or_default(), findings);
        }
        AlertingState::Off => judge_off(alerting.last_sign_ms.is_some(), findings),
        AlertingState::Unknown => findings.warning(
            CHECK,
            "is unknown: the web server is not connected to the broker, or has just started",
            "see the other checks, or run this again in a minute",
        ),
    }
}

/// An installation may deliberately have no observer, which is only a warning. An observer that has
/// stopped is an error.
fn judge_off(has_run: bool, findings: &mut Findings) {
    if has_run {
        let text = "is off: the observer's heartbeats have stopped, so no alert is raised";
        findings.wrong(CHECK, text, START_OBSERVER);
    } else {
        let text = "is off: no observer is sending heartbeats, so no alert is raised";
        findings.warning(CHECK, text, START_OBSERVER);
    }
}

fn judge_on(targets: &[TargetStatus], mistakes: &[FileMistake], findings: &mut Findings) {
    findings.ok(CHECK, "is on: the observer is sending heartbeats");
    settings_files::report(mistakes, findings);
    if targets.is_empty() && mistakes.is_empty() {
        findings.ok(
            "notification",
            "no notification channel is set up: alerts appear only in the \
                                     dashboard",
        );
    }
    for target in targets {
        let name = format!("{} ({})", target.name, target.kind);
        let cause = target.last_failure.as_deref().unwrap_or("the cause is unknown");
        let has_just_failed = target.last_failure_ms > target.last_success_ms;
        let advice = "check that notification channel, and test it in the dashboard or with \
                      `resources observer test-reaction`";
        if let Some(since_ms) = target.failing_since_ms {
            let text = format!("{name} keeps failing since {}: {cause}", time(Some(since_ms)));
            findings.wrong("notification", text, advice);
        } else if has_just_failed {
            let text = format!("{name} failed at {}: {cause}", time(target.last_failure_ms));
            findings.warning("notification", text, advice);
        } else if let Some(at_ms) = target.last_success_ms {
            findings.ok("notification", format!("{name} last delivered at {}", time(Some(at_ms))));
        } else {
            findings.ok("notification", format!("{name} has had nothing to send"));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::super::finding::Status;
    use super::*;

    fn judged(answer: Value) -> Vec<(Status, String)> {
        let mut findings = Findings::default();
        judge_answer(&serde_json::from_value(answer).unwrap(), &mut findings);
        findings.all().iter().map(|found| (found.status, found.text.clone())).collect()
    }

    #[test]
    fn alerting_is_ok_only_while_it_is_on() {
        let status = |state, last_sign_ms: Option<u64>| {
            judged(json!({"state": state, "last_sign_ms": last_sign_ms, "targets": []}))[0].0
        };
        assert_eq!(status("on", None), Status::Ok);
        assert_eq!(status("unknown", None), Status::Warning);
        assert_eq!(status("off", None), Status::Warning);
        assert_eq!(status("off", Some(1)), Status::Wrong);
    }

    #[test]
    fn a_target_that_keeps_failing_is_wrong_and_one_that_delivers_again_is_ok() {
        let target = |last_success_ms: u64, failing_since_ms: Option<u64>| {
            json!({
                "name": "phone", "kind": "ntfy", "last_failure_ms": 2_000, "last_failure": "401",
                "last_success_ms": last_success_ms, "failing_since_ms": failing_since_ms,
            })
        };
        let targets = [target(1, Some(1_000)), target(1, None), target(3_000, None)];
        let expected = [
            (Status::Wrong, "phone (ntfy) keeps failing since 1970-01-01T00:00:01Z: 401".into()),
            (Status::Warning, "phone (ntfy) failed at 1970-01-01T00:00:02Z: 401".into()),
            (Status::Ok, "phone (ntfy) last delivered at 1970-01-01T00:00:03Z".into()),
        ];
        assert_eq!(judged(json!({"state": "on", "targets": targets}))[1..], expected);
    }
}
