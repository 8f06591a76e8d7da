use resources_core::contract::Alert;
use serde_json::{Value, json};
use url::Url;

use super::*;

/// 2026-01-01, 02:12 UTC.
const SINCE_MS: u64 = 1_767_225_600_000 + 132 * MINUTE_MS;

/// The line of an alert that is published five minutes after it began, and sent `late_ms` later.
fn line(fields: Value, late_ms: u64) -> String {
    let timestamp_ms = SINCE_MS + 5 * MINUTE_MS;
    let mut alert = json!({
        "id": "a", "host": "db-1", "state": "raised", "kind": "level", "since_ms": SINCE_MS,
        "timestamp_ms": timestamp_ms,
    });
    alert.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    let zone = Some("Europe/Berlin".to_owned().try_into().unwrap());
    let clock = Clock { zone, now_ms: timestamp_ms + late_ms };
    line_of(&serde_json::from_value(alert).unwrap(), &clock)
}

fn process(name: &str) -> Value {
    json!([{"pid": 7, "name": name, "cpu_percentage": 81.2, "memory_bytes": 2_100_000_000}])
}

#[test]
fn a_line_has_the_figure_the_time_and_the_cause() {
    for (fields, expected) in [
        (
            json!({"resource": "cpu", "percentage": 97, "details": {"processes": process("ffmpeg")}}),
            "db-1: CPU at 97% since 03:12, ffmpeg 81%",
        ),
        (
            json!({"resource": "memory", "percentage": 93, "details": {"processes": process("a\nb")}}),
            "db-1: memory at 93% since 03:12, a b 1.96 GiB",
        ),
        (
            json!({"resource": "disk:/var", "kind": "filling", "percentage": 82,
                "details": {"growth_bytes_per_hour": 4e9, "full_in_ms": 16_200_000}}),
            "db-1: disk /var at 82% is filling since 03:12, full in 4 h 30 min, grows by 3.73 GiB per hour",
        ),
        (
            json!({"resource": "temperature", "details": {"value": 94, "unit": "°C", "sensor": "Core 1"}}),
            "db-1: temperature of Core 1 at 94 °C since 03:12",
        ),
        (
            json!({"resource": "figure:orders", "kind": "unusual", "details": {"value": 2, "usual": [40, 120]}}),
            "db-1: orders at 2 is unusual since 03:12, usually 40 to 120",
        ),
        (
            json!({"resource": "event:backup.done", "kind": "missing"}),
            "db-1: no backup.done since 03:12",
        ),
        (
            json!({"resource": "service:nginx.service", "kind": "failed"}),
            "db-1: nginx.service failed at 03:12",
        ),
        (
            json!({"resource": "container:a:b", "kind": "failed", "note": "exited with 137"}),
            "db-1: container a:b has a problem since 03:12: exited with 137",
        ),
        (
            json!({"resource": "ups:main", "kind": "failed", "state": "cleared"}),
            "db-1: UPS main is back to normal since 03:17, after 5 min",
        ),
        (
            json!({"resource": "zpool:tank:used", "details": {"value": 95, "unit": "%"}}),
            "db-1: zpool tank at 95% since 03:12",
        ),
        (
            json!({"resource": "container:db:memory_used", "details": {"value": 93, "unit": "%"}}),
            "db-1: memory of container db at 93% since 03:12",
        ),
        (
            json!({"resource": "cpu", "percentage": 97, "note": "container db uses 62% of the CPU",
                "details": {"processes": [{"pid": 1, "name": "pg", "cpu_percentage": 99, "memory_bytes": 1}]}}),
            "db-1: CPU at 97% since 03:12, pg 99%; container db uses 62% of the CPU",
        ),
        (
            json!({"resource": "reboot:required", "kind": "failed", "level": "MEDIUM", "note": "new kernel"}),
            "db-1: reboot required needs attention since 03:12: new kernel",
        ),
        (
            json!({"resource": "list:backup", "kind": "failed", "note": "no file"}),
            "db-1: the list backup is unknown since 03:12: no file",
        ),
        (
            json!({"resource": "container:db:memory", "details": {"value": 3e9, "unit": "B"}}),
            "db-1: memory of container db at 2.79 GiB since 03:12",
        ),
        (
            json!({"resource": "disk_free:/var", "details": {"value": 9e9, "unit": "B"}}),
            "db-1: free space of /var at 8.38 GiB since 03:12",
        ),
        (
            json!({"resource": "cpu", "state": "cleared", "percentage": 12}),
            "db-1: CPU is back to normal at 12% since 03:17, after 5 min",
        ),
        (
            json!({"resource": "swap", "state": "cleared", "percentage": 100, "note": "memory is plenty"}),
            "db-1: swap at 100% is harmless since 03:17, after 5 min: memory is plenty",
        ),
    ] {
        assert_eq!(line(fields, 0), expected);
    }
}

#[test]
fn a_late_line_says_so_and_has_the_date_on_another_day() {
    let silent = || json!({"kind": "silent"});
    assert_eq!(
        line(silent(), 40 * MINUTE_MS),
        "db-1 sends no samples since 03:12 (sent 40 min late)"
    );
    assert_eq!(
        line(silent(), 24 * 60 * MINUTE_MS),
        "db-1 sends no samples since 1 Jan 03:12 (sent 24 h late)"
    );
}

#[test]
fn one_alert_is_a_line_and_several_are_counted() {
    let page: Url = "https://monitor.example.com/page/".parse().unwrap();
    let one = Notification::made_up("chat", 5, Some(&page), false);
    assert_eq!(one.subject(), "example-host: CPU at 97% since 00:00 UTC");
    let url = "https://monitor.example.com/page/#/hosts/example-host?from=0&to=900005";
    assert_eq!(one.page_url.as_deref(), Some(url));
    let three = Notification::made_up("chat", 5, Some(&page), true);
    assert_eq!(three.subject(), "3 alerts: 2 raised, 1 cleared");
    assert_eq!(
        three.text(),
        "example-host: CPU at 97% since 00:00 UTC\n\
         other-host sends samples again since 00:00 UTC, after 0 s\n… and 1 more\n\
         https://monitor.example.com/page/"
    );
    assert_eq!(three.truncated, Some(1));
}

#[test]
fn an_end_without_a_recovery_says_why_and_brings_no_good_news() {
    let end = |kind: &str, reason: &str| {
        let fields =
            json!({"resource": "disk:/var", "kind": kind, "state": "cleared", "reason": reason});
        line(fields, 0)
    };
    for (reason, why) in [
        ("replaced", "the problem goes on, replaced by another alert"),
        ("host_removed", "no longer watched, as the host was removed or renamed"),
        ("rule_removed", "no longer watched, as the rule was removed"),
        ("forgotten", "forgotten and no longer watched, its state is unknown"),
        ("gone", "disk /var is gone, its state is unknown"),
        ("of_a_newer_version", "its state is unknown"),
    ] {
        let rest = "the alert \"disk /var is filling\" ended at 03:17, after 5 min";
        assert_eq!(end("filling", reason), format!("db-1: {why}; {rest}"));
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
fn only_recoveries_are_counted_as_cleared() {
    use EndReason::{Forgotten, Gone, HostRemoved, Recovered, Replaced};

    use crate::reactions::notification::Outcome;

    let mixed = Notification::of_ends(&[Recovered, Gone, Forgotten, HostRemoved, Replaced]);
    let counts = "5 alerts: 0 raised, 1 cleared, 1 replaced, 2 no longer watched, 1 not reported";
    assert_eq!((&*mixed.subject(), mixed.outcome()), (counts, Outcome::Ended));
    let cut = mixed.listing(1);
    let counts = "5 alerts: 0 raised, 1 cleared, 4 ended";
    assert_eq!((&*cut.title(), cut.outcome()), (counts, Outcome::Ended));
    assert_eq!(Notification::of_ends(&[Recovered; 2]).outcome(), Outcome::Recovered);
    assert_eq!(Notification::of_ends(&[Forgotten]).title(), "example-host: no longer watched");
    assert_ne!(Notification::of_ends(&[Replaced]).id, Notification::of_ends(&[Recovered]).id);
}

#[test]
fn a_shared_name_and_a_failing_reaction_have_words_of_their_own() {
    for (host, resource, raised, recovered) in [
        (
            "db-1",
            "host-name",
            "db-1: two machines use this name",
            "db-1: only one machine uses this name",
        ),
        (
            Alert::PIPELINE,
            "notification:chat",
            "notifications to chat keep failing",
            "notifications to chat arrive again",
        ),
    ] {
        let mut fields =
            json!({"host": host, "kind": "failed", "resource": resource, "note": "a\nb"});
        assert_eq!(line(fields.clone(), 0), format!("{raised} since 03:12: a b"));
        fields["state"] = "cleared".into();
        assert_eq!(line(fields, 0), format!("{recovered} since 03:17, after 5 min"));
    }
}

#[test]
fn small_values_keep_three_significant_digits() {
    let swap = line(json!({"resource": "swap", "percentage": 0.04321}), 0);
    assert_eq!(swap, "db-1: swap at 0.0432% since 03:12");
    let errors = line(json!({"resource": "figure:errors", "details": {"value": 0.004}}), 0);
    assert_eq!(errors, "db-1: errors at 0.004 since 03:12");
}

#[test]
fn a_pipeline_alert_with_a_cause_does_not_claim_that_no_samples_arrive() {
    let fields = json!({"host": Alert::PIPELINE, "kind": "pipeline", "note": "the broker is away"});
    assert_eq!(line(fields, 0), "no host can be watched since 03:12: the broker is away");
    let fields = json!({"kind": "pipeline", "state": "cleared", "note": "the broker is back"});
    assert_eq!(line(fields, 0), "the broker is back since 03:17, after 5 min");
}

#[test]
fn checks_certificates_and_places_have_words_of_their_own() {
    for (host, resource, raised, recovered) in [
        (
            Alert::CHECKS,
            "check:shop",
            "shop is down: why (since 03:12)",
            "shop is up again after 5 min",
        ),
        (
            Alert::CHECKS,
            "certificate:shop",
            "the certificate of shop needs renewal: why",
            "the certificate of shop no longer needs renewal since 03:17, after 5 min",
        ),
        (
            "paris",
            "cut-off",
            "paris is cut off since 03:12: why",
            "paris reaches its targets again since 03:17, after 5 min",
        ),
    ] {
        let mut fields =
            json!({"host": host, "kind": "failed", "resource": resource, "note": "why"});
        assert_eq!(line(fields.clone(), 0), raised);
        fields["state"] = "cleared".into();
        assert_eq!(line(fields.clone(), 0), recovered);
        fields["reason"] = "gone".into();
        assert!(!line(fields, 0).contains(Alert::CHECKS));
    }
}
