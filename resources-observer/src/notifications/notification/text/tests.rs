use resources_model::contract::{Alert, EndReason};
use serde_json::{Value, json};
use url::Url;

use super::*;
use crate::notifications::notification::Notification;

/// 2026-01-01, 02:12 UTC.
const SINCE_MS: u64 = 1_767_225_600_000 + 132 * MINUTE_MS;

/// An alert that is published five minutes after it began, and sent `late_ms` later.
fn notification(fields: &Value, late_ms: u64) -> Notification {
    let timestamp_ms = SINCE_MS + 5 * MINUTE_MS;
    let state = if fields["reason"].is_null() { "raised" } else { "cleared" };
    let mut alert = json!({
        "id": "a", "host": "db-1", "state": state, "kind": "level", "since_ms": SINCE_MS,
        "timestamp_ms": timestamp_ms,
    });
    alert.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let mut notification = Notification::example("chat", 0, None, false);
    notification.alerts[0].alert = serde_json::from_value(alert).unwrap();
    let zone = Some("Europe/Berlin".to_owned().try_into().unwrap());
    notification.for_attempt(Clock { zone, now_ms: timestamp_ms + late_ms })
}

fn line(fields: Value, late_ms: u64) -> String {
    notification(&fields, late_ms).subject()
}

/// Each paragraph of the file has the fields of an alert, then its title and its body.
#[test]
fn the_generated_text_of_every_kind_of_alert_is_that_of_the_golden_file() {
    let path =
        concat!(env!("CARGO_MANIFEST_DIR"), "/src/notifications/notification/text/golden.txt");
    let golden = std::fs::read_to_string(path).unwrap();
    let paragraphs = golden.lines().filter(|line| line.starts_with('{')).map(|fields| {
        let sent = notification(&serde_json::from_str(fields).unwrap(), 0);
        format!("{fields}\n# {}\n{}\n", sent.title(), sent.text())
    });
    let text = paragraphs.collect::<Vec<_>>().join("\n");
    if std::env::var_os("REWRITE_GENERATED").is_some() {
        std::fs::write(path, text).unwrap();
    } else {
        assert!(text == golden, "the wording has changed; run `make reference` and read the diff");
    }
}

#[test]
fn a_late_notification_says_so_once_and_has_the_date_on_another_day() {
    let mut late = notification(&json!({"kind": "silent"}), 40 * MINUTE_MS);
    let offline = "db-1 is offline. Last seen at 03:12.";
    assert_eq!(late.subject(), format!("{offline} Sent 40 min late."));
    late.alerts.push(late.alerts[0].clone());
    assert_eq!(late.lines(true), ["Sent 40 min late.", offline, offline]);
    late.alerts[1].alert.timestamp_ms += 39 * MINUTE_MS;
    assert_eq!(late.lines(true)[0], "Sent up to 40 min late.");
    assert_eq!(
        line(json!({"kind": "silent"}), 24 * 60 * MINUTE_MS),
        "db-1 is offline. Last seen at 03:12 on 1 Jan. Sent 24 h late."
    );
}

#[test]
fn the_title_says_that_a_warning_has_become_a_failure() {
    let mut fields = json!({"id": "b", "kind": "failed", "resource": "pump:a"});
    let mut failure = notification(&fields, 0);
    (fields["id"], fields["level"], fields["reason"]) =
        (json!("a"), json!("MEDIUM"), json!("replaced"));
    failure.alerts.extend(notification(&fields, 0).alerts);
    assert_eq!(failure.title(), "Getting worse: Pump a failed on db-1 (+1 more)");
}

#[test]
fn one_alert_is_a_line_and_several_are_counted() {
    let dashboard_url: Url = "https://monitor.example.com/page/".parse().unwrap();
    let one = Notification::example("chat", 5, Some(&dashboard_url), false);
    assert_eq!(one.subject(), "CPU on example-host is at 97%. The problem began at 00:00 UTC.");
    let url = "https://monitor.example.com/page/#/alerts/test-5";
    assert_eq!(one.dashboard_url.as_deref(), Some(url));
    let three = Notification::example("chat", 5, Some(&dashboard_url), true);
    assert_eq!(three.subject(), "CPU on example-host is at 97% (+2 more)");
    assert_eq!(
        three.text(),
        "CPU on example-host is at 97%. The problem began at 00:00 UTC.\n\
         other-host is back online. It was offline for 0 s.\n… and 1 more\n\
         https://monitor.example.com/page/#/alerts/test-5"
    );
    assert_eq!(three.truncated, Some(1));
    let test = one.into_test(None);
    assert!(test.subject().starts_with("Test ") && test.text().starts_with("This is a test"));
}

#[test]
fn an_end_without_a_recovery_says_why_and_claims_no_recovery() {
    let end = |kind: &str, reason: &str| {
        let fields =
            json!({"resource": "disk:/var", "kind": kind, "state": "cleared", "reason": reason});
        line(fields, 0)
    };
    for (reason, why) in [
        ("replaced", "still has a problem, now under another alert"),
        ("host_removed", "is no longer monitored because the host was removed"),
        ("rule_removed", "is no longer monitored because its rule was removed or turned off"),
        ("forgotten", "is no longer monitored, so its state is unknown"),
        ("gone", "is no longer reported, so its state is unknown"),
        ("of_a_newer_version", "is unknown"),
    ] {
        let rest = "The alert \"Disk /var is filling up\" ended at 03:17, after 5 min.";
        assert!(end("filling", reason).ends_with(&format!("/var on db-1 {why}. {rest}")));
        for kind in
            "level flapping unusual missing failed silent stopped restarted clock".split(' ')
        {
            let line = end(kind, reason);
            assert!(
                line.contains(why) && !line.contains("again") && !line.contains("normal"),
                "{line}"
            );
        }
    }
}

#[test]
fn only_recoveries_have_the_outcome_recovered() {
    use EndReason::{Forgotten, Gone, HostRemoved, Recovered, Replaced};

    use crate::notifications::notification::Outcome;

    let mixed = Notification::of_ends(&[Recovered, Gone, Forgotten, HostRemoved, Replaced]);
    assert_eq!([mixed.outcome(), mixed.truncated_to(1).outcome()], [Outcome::Ended; 2]);
    assert_eq!(Notification::of_ends(&[Recovered; 2]).outcome(), Outcome::Recovered);
    assert_eq!(
        Notification::of_ends(&[Forgotten]).title(),
        "CPU on example-host is no longer monitored"
    );
    assert_ne!(Notification::of_ends(&[Replaced]).id, Notification::of_ends(&[Recovered]).id);
}

#[test]
fn small_values_keep_three_significant_digits() {
    let swap = line(json!({"resource": "swap", "percentage": 0.04321}), 0);
    assert_eq!(swap, "Swap on db-1 is at 0.0432%. The problem began at 03:12.");
    let errors = line(json!({"resource": "figure:errors", "details": {"value": 0.004}}), 0);
    assert_eq!(errors, "errors on db-1 is at 0.004. The problem began at 03:12.");
}

#[test]
fn a_pipeline_alert_with_a_cause_does_not_claim_that_no_samples_arrive() {
    let fields =
        json!({"host": Alert::PIPELINE, "kind": "pipeline", "note": "the broker is unreachable"});
    assert_eq!(
        line(fields, 0),
        "Monitoring is down: the broker is unreachable. The problem began at 03:12."
    );
    let fields = json!({"kind": "pipeline", "state": "cleared", "note": "the broker is back"});
    assert_eq!(line(fields, 0), "The broker is back. The problem lasted 5 min.");
}
