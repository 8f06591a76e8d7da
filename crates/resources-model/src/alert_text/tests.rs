use serde_json::json;

use super::*;

#[test]
fn titles_and_sentences_use_the_display_name() {
    for (host, kind, resource, expected) in [
        ("nas", "silent", None, "iMac Büro is offline"),
        ("nas", "level", Some("cpu"), "CPU on iMac Büro has crossed its threshold"),
        (Alert::CHECKS, "failed", Some("check:nas"), "iMac Büro is down"),
        (Alert::CHECKS, "failed", Some("check:job:nas"), "iMac Büro is down"),
        (
            Alert::CHECKS,
            "failed",
            Some("certificate:nas"),
            "The certificate for iMac Büro needs renewal",
        ),
        ("nas", "failed", Some("host-name"), "Two hosts use the name nas"),
    ] {
        let alert = AlertMessage::deserialize(json!({
            "id": "1", "host": host, "kind": kind, "resource": resource, "state": "raised",
            "since_ms": 1, "timestamp_ms": 1, "display_name": "iMac Büro",
        }))
        .unwrap();
        assert_eq!(title(&alert), expected);
        assert_eq!(AlertText::of(&alert).predicate.as_deref(), expected.strip_prefix("iMac Büro "));
        let line = one_line(&alert, |_| String::new());
        assert_eq!(line.contains("nas"), expected.contains("nas"), "{line}");
    }
}

#[test]
fn a_summary_names_the_subject_without_its_host() {
    for (host, kind, resource, summary) in [
        ("db", "level", "q:size:value", "Q size at 10.0 GiB"),
        ("db", "level", "figure:queue", "queue at 10.0 GiB"),
        ("db", "level", "gpu:0:memory", "Memory of GPU 0 at 10.0 GiB"),
        ("db", "level", "pressure:memory:some", "Memory pressure (some) at 10.0 GiB"),
        ("db", "level", "network:eth0:received", "Incoming traffic of eth0 at 10.0 GiB"),
        ("db", "level", "smart:A1:pending", "Pending sector count of drive A1 at 10.0 GiB"),
        ("db", "level", "iowait", "I/O wait at 10.0 GiB"),
        ("db", "unusual", "disk_free:/", "Free space of / at 10.0 GiB is unusual"),
        ("db", "flapping", "cpu_steal", "CPU steal keeps crossing its threshold"),
        ("db", "missing", "event:backup", "backup is overdue"),
        ("db", "failed", "service:nginx.service", "nginx.service failed"),
        ("db", "failed", "check:a:5432", "Check a:5432 failed"),
        ("db", "failed", "list:ups", "UPS monitoring has stopped reporting"),
        ("db", "failed", "host-name", "Two hosts use this name"),
        ("db", "failed", "cut-off", "Cut off"),
        (Alert::CHECKS, "failed", "check:my-check", "Check is down"),
        (Alert::PIPELINE, "failed", "hub-observers", "More than one observer is running"),
        (Alert::PIPELINE, "failed", "hub-pings", "The hub's web server is down"),
        (Alert::PIPELINE, "failed", "notification:a", "Notifications to a keep failing"),
        (Alert::PIPELINE, "failed", "hub-disk", "The hub's disk is nearly full"),
        (Alert::PIPELINE, "failed", "hub-certificate", "The hub's certificate needs renewal"),
    ] {
        let alert = AlertMessage::deserialize(json!({
            "id": "1", "host": host, "kind": kind, "resource": resource, "state": "raised",
            "since_ms": 1, "timestamp_ms": 1, "note": "why",
            "details": {"value": 10_u64 << 30, "unit": "B", "full_in_ms": 60_000},
        }))
        .unwrap();
        let text = AlertText::of(&alert);
        assert_eq!((&*text.summary, &*text.cause), (summary, "why; full in 1 min"));
        let line = one_line(&alert, |_| String::new());
        assert!(!line.contains("resources."), "{line}");
    }
}

#[test]
fn the_cause_does_not_repeat_the_problem() {
    let looping = "in a restart loop: last exited with 5";
    for (kind, problem, note, cause) in [
        ("failed", Some("is in a restart loop"), looping, "last exited with 5"),
        ("failed", Some("is unhealthy"), "unhealthy", ""),
        ("failed", Some("is unhealthy"), "healthy: an hour ago", "healthy: an hour ago"),
        ("failed", Some("wobbles badly"), "wobbles badly; fix it: now", "fix it: now"),
        ("failed", None, "failed: exit 1", "exit 1"),
        ("failed", None, looping, looping),
        ("level", Some("is unhealthy"), "unhealthy", "unhealthy"),
    ] {
        let alert = AlertMessage::deserialize(json!({
            "id": "1", "host": "db", "kind": kind, "resource": "container:a", "state": "raised",
            "since_ms": 1, "timestamp_ms": 1, "note": note, "item": {"problem": problem},
        }))
        .unwrap();
        assert_eq!(&*AlertText::of(&alert).cause, cause, "{problem:?}, {note}");
        let line = one_line(&alert, |_| String::new());
        assert_eq!(line.contains(&format!(": {note}")), cause == note, "{line}");
    }
}

#[test]
fn a_single_episode_is_not_counted() {
    let line = |episodes: u32| {
        let recurrence = json!({"episodes": episodes, "first_ms": 1, "latest_ms": 1});
        let alert = AlertMessage::deserialize(json!({
            "id": "1", "host": "db", "kind": "silent", "state": "raised", "since_ms": 1,
            "timestamp_ms": 1, "progress": {"revision": 1, "recurrence": recurrence},
        }))
        .unwrap();
        one_line(&alert, |_| "03:12".to_owned())
    };
    assert_eq!(line(2), format!("{} This has happened 2 times since 03:12.", line(1)));
}

#[test]
fn a_problem_that_is_over_is_in_the_past_tense_and_keeps_its_names() {
    let past = |host: &str, resource: &str, title: Option<&str>| {
        let problem = title.map(|_| "is down");
        let alert = json!({
            "id": "a", "host": host, "resource": resource, "kind": "failed", "state": "raised",
            "since_ms": 1, "timestamp_ms": 1, "item": {"title": title, "problem": problem},
        });
        AlertText::worded(&serde_json::from_value(alert).unwrap(), true)
    };
    assert_eq!(past("resources.checks", "check:is", None).predicate.as_deref(), Some("was down"));
    assert_eq!(
        &*past("nas", "smart:sda", Some("This is it")).summary,
        "Resolved: This is it is down"
    );
    assert_eq!(
        &*past("resources.pipeline", "hub-disk", None).summary,
        "The hub's disk was nearly full"
    );
}
