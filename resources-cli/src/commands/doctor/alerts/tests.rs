use resources_model::contract::{Alert, EndReason};
use serde_json::{Value, json};

use super::super::findings::Status;
use super::*;

const NOW_MS: u64 = 1_800_000_000_000;

fn alert(host: &str, kind: &str, state: &str, age_ms: u64) -> AlertMessage {
    let body = json!({
        "id": "1", "host": host, "kind": kind, "state": state, "since_ms": 1,
        "timestamp_ms": NOW_MS - age_ms,
    });
    serde_json::from_value(body).unwrap()
}

fn newest_finding(alerts: &[AlertMessage]) -> (Status, String) {
    let mut findings = Findings::default();
    report_newest(alerts, None, NOW_MS, &mut findings);
    let finding = &findings.all()[0];
    (finding.status, finding.text.clone())
}

#[test]
fn the_newest_alert_is_shown_with_its_age() {
    let (status, text) = newest_finding(&[
        alert("web", "silent", "raised", 100_000_000),
        alert("web", "silent", "cleared", 93_784_000),
    ]);
    assert_eq!(status, Status::Ok);
    assert!(text.starts_with("the latest was 26 h 3 min ago: web is back online"), "{text}");
    assert_eq!(newest_finding(&[]).0, Status::Ok);
}

#[test]
fn an_alert_that_ends_without_a_recovery_shows_the_reason() {
    let mut ended = alert("nas", "silent", "cleared", 1_000);
    (ended.reason, ended.note) = (Some(EndReason::HostRemoved), Some("by Ada".into()));
    let text = describe(&ended);
    assert!(text.contains("the host was removed") && text.ends_with("by Ada."), "{text}");
}

#[test]
fn a_silence_does_not_mean_that_there_was_no_alert() {
    let mut findings = Findings::default();
    report_newest(&[], Some("silence of web"), NOW_MS, &mut findings);
    let text = &findings.all()[0].text;
    assert!(text.contains("silence of web") && !text.contains("none so far"), "{text}");
}

#[test]
fn a_pipeline_alert_is_a_warning_until_it_is_cleared() {
    let pipeline = |state| alert(Alert::PIPELINE, "pipeline", state, 5_000);
    assert_eq!(
        newest_finding(&[pipeline("raised"), alert("a", "clock", "raised", 1)]).0,
        Status::Warning
    );
    assert_eq!(newest_finding(&[pipeline("raised"), pipeline("cleared")]).0, Status::Ok);
}

fn alerting_findings(response: Value) -> Vec<(Status, String)> {
    let mut findings = Findings::default();
    check_alerting_state(&serde_json::from_value(response).unwrap(), &mut findings);
    findings.all().iter().map(|found| (found.status, found.text.clone())).collect()
}

#[test]
fn alerting_is_ok_only_while_it_is_on() {
    let status = |state, last_sign_ms: Option<u64>| {
        alerting_findings(json!({"state": state, "last_sign_ms": last_sign_ms, "targets": []}))[0].0
    };
    assert_eq!(status("on", None), Status::Ok);
    assert_eq!(status("unknown", None), Status::Warning);
    assert_eq!(status("off", None), Status::Warning);
    assert_eq!(status("off", Some(1)), Status::Wrong);
}

#[test]
fn a_channel_that_keeps_failing_is_wrong_and_one_that_delivers_again_is_ok() {
    let target = |last_success_ms: u64, failing_since_ms: Option<u64>| {
        json!({
            "name": "phone", "kind": "ntfy", "last_failure_ms": 2_000, "last_failure": "401",
            "last_success_ms": last_success_ms, "failing_since_ms": failing_since_ms,
        })
    };
    let targets = [target(1, Some(1_000)), target(1, None), target(3_000, None)];
    let expected = [
        (Status::Wrong, "phone (ntfy) has been failing since 1970-01-01T00:00:01Z: 401".into()),
        (Status::Warning, "phone (ntfy) failed at 1970-01-01T00:00:02Z: 401".into()),
        (Status::Ok, "phone (ntfy) last delivered at 1970-01-01T00:00:03Z".into()),
    ];
    assert_eq!(alerting_findings(json!({"state": "on", "targets": targets}))[1..], expected);
}
