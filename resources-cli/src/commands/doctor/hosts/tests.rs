use serde_json::{Value, json};

use super::super::findings::Status;
use super::*;

const NOW_MS: u64 = 1_800_000_000_000;
const HOUR_MS: u64 = 3_600_000;

/// A host that sent its last sample `ago_ms` ago, with this uptime. After an hour the observer
/// marks it as offline.
fn host(name: &str, ago_ms: u64, up_seconds: u64) -> Value {
    json!({
        "host": name, "timestamp_ms": NOW_MS - ago_ms, "received_ms": NOW_MS - ago_ms,
        "interval_ms": 1_000, "uptime_seconds": up_seconds, "silent": ago_ms >= HOUR_MS,
        "memory": {"total_bytes": 8_000_000, "used_bytes": 1},
    })
}

fn host_findings(hosts: &[Value]) -> Vec<(&'static str, Status, String)> {
    findings_on_a_hub(hosts, &Connections::new())
}

fn findings_on_a_hub(
    hosts: &[Value],
    connections: &Connections,
) -> Vec<(&'static str, Status, String)> {
    let hosts = json!({"server_time_ms": NOW_MS, "hosts": hosts});
    let hosts: Hosts = serde_json::from_value(hosts).unwrap();
    let mut findings = Findings::default();
    check(&hosts, connections, &mut findings);
    let found = findings.all().iter();
    found.map(|one| (one.check, one.status, one.text.clone())).collect()
}

#[test]
fn each_offline_host_is_listed_with_the_reason() {
    let mut stopped = host("stopped", HOUR_MS, 1);
    stopped["stopping"] = true.into();
    // Both have the same boot time.
    let (before, now) = (host("old-name", HOUR_MS, 10_000), host("new-name", 500, 13_600));
    let found = host_findings(&[now, host("lost", HOUR_MS, 50), before, stopped]);
    let expected = [
        "lost is offline, last seen 1 h ago: the reason is unknown here",
        "old-name is offline, last seen 1 h ago: it seems to be reporting as new-name now",
        "stopped is offline, last seen 1 h ago: it was shut down, or its tracker was stopped",
    ];
    assert_eq!(found.iter().map(|(.., text)| &**text).collect::<Vec<_>>(), expected);
    assert!(found.iter().all(|(check, status, _)| (*check, *status) == ("hosts", Status::Warning)));
}

#[test]
fn on_a_hub_the_reason_is_whether_the_tracker_is_connected() {
    let hosts = [host("a", 500, 1), host("off", HOUR_MS, 50), host("refused", HOUR_MS, 90)];
    let connections = Connections::from([
        ("off".to_owned(), None),
        ("refused".to_owned(), Some("192.0.2.7".to_owned())),
    ]);
    let found = findings_on_a_hub(&hosts, &connections);
    let expected = [
        "off is offline, last seen 1 h ago: its tracker is not connected",
        "refused is offline, last seen 1 h ago: its tracker is connected from 192.0.2.7, but no \
         samples are arriving",
    ];
    assert_eq!(found.iter().map(|(.., text)| &**text).collect::<Vec<_>>(), expected);
}

#[test]
fn on_a_hub_a_credential_without_a_host_in_the_dashboard_is_listed() {
    let connections = Connections::from([
        ("a".to_owned(), Some("192.0.2.7".to_owned())),
        ("new".to_owned(), None),
    ]);
    let texts = |hosts: &[Value]| {
        let found = findings_on_a_hub(hosts, &connections);
        found.into_iter().map(|(.., text)| text).collect::<Vec<_>>()
    };
    let new = "new was added, but is not in the dashboard: its tracker is not connected";
    assert_eq!(texts(&[host("a", 500, 1)]), [new, "1 host is online"]);
    assert_eq!(texts(&[])[1..], [new, "no host has reported to the web server"]);
}

#[test]
fn reporting_hosts_are_ok_and_none_at_all_suggests_a_common_cause() {
    let mut by_hand = host("by-hand", HOUR_MS, 1);
    (by_hand["interval_ms"], by_hand["silent"]) = (Value::Null, false.into());
    assert_eq!(host_findings(&[host("a", 900, 1), by_hand])[0].1, Status::Ok);
    let found = host_findings(&[host("a", HOUR_MS, 1), host("b", HOUR_MS, 9)]);
    assert_eq!((found.len(), found[0].1), (1, Status::Warning));
    assert!(found[0].2.contains("no host is reporting"), "{}", found[0].2);
    assert_eq!(host_findings(&[])[0].1, Status::Warning);
}

#[test]
fn a_host_is_offline_by_the_alert_of_the_observer_and_otherwise_only_late() {
    let (mut alerted, mut overdue) = (host("alerted", 2_000, 50), host("overdue", HOUR_MS, 90));
    (alerted["silent"], overdue["silent"]) = (true.into(), false.into());
    let found = host_findings(&[host("a", 100, 1), alerted, overdue]);
    let expected = [
        "alerted is offline, last seen 2 s ago: the reason is unknown here",
        "overdue is late, last seen 1 h ago: the reason is unknown here",
    ];
    assert_eq!(found.iter().map(|(.., text)| &**text).collect::<Vec<_>>(), expected);
}

#[test]
fn a_clock_is_behind_when_only_that_host_seems_late() {
    let late = |name, late_ms| {
        let mut late = host(name, 300, 1);
        late["timestamp_ms"] = Value::from(NOW_MS - late_ms);
        late
    };
    let clocks = |hosts: &[Value]| {
        let mut found = host_findings(hosts);
        found.retain(|found| found.0 == "clock");
        found.into_iter().map(|found| found.2).collect::<Vec<_>>()
    };
    let right = [host("a", 200, 1), host("b", 900, 2)];
    assert_eq!(clocks(&right), Vec::<String>::new());
    let one = [&right[..], &[late("c", 42_300)]].concat();
    assert_eq!(clocks(&one), ["c is 42 s behind the web server's clock"]);
    let all = [late("a", 42_300), late("b", 42_300)];
    assert_eq!(clocks(&all), ["samples from most hosts arrive 42 s late"]);
}

#[test]
fn outdated_trackers_are_a_warning_with_the_command_of_this_hub() {
    let lines = |trackers: &[Value]| {
        let hosts = trackers.iter().zip('a'..).map(|(tracker, name)| {
            let mut host = host(&name.to_string(), 500, 1);
            host["tracker"] = tracker.clone();
            host
        });
        let response = json!({
            "server_time_ms": NOW_MS, "server_version": "0.3.0", "hosts": hosts.collect::<Vec<_>>(),
            "add_host_command": "docker compose exec nats resources host add",
        });
        let mut findings = Findings::default();
        check(&serde_json::from_value(response).unwrap(), &Connections::new(), &mut findings);
        assert_eq!(findings.count_wrong(), 0);
        findings.remove("hosts");
        findings.lines()
    };
    let old = lines(&vec![json!({"version": "0.2.0", "state": "outdated"}); 7]);
    assert!(old.contains("older than the hub (0.3.0) on a (0.2.0), b"), "{old}");
    assert!(old.contains("and 2 more; run `docker compose exec nats resources host upgrade`"));
    let current = json!({"version": "0.3.0", "state": "current"});
    let unknown = lines(&[current.clone(), Value::Null]);
    assert!(unknown.contains("unknown on b;") && unknown.lines().count() == 1, "{unknown}");
    let with_script = lines(&[current, json!({"state": "absent"})]);
    assert_eq!(with_script, "ok       trackers     1 tracker is up to date (0.3.0)\n");
}

#[test]
fn a_host_that_is_often_switched_off_is_off_and_not_late() {
    let mut laptop = host("laptop", HOUR_MS - 1, 1);
    laptop["off"] = true.into();
    let found = host_findings(&[host("nas", 500, 1), laptop]);
    let expected = ["off, and marked as often switched off: laptop", "1 other host is online"];
    assert_eq!(found, expected.map(|text| ("hosts", Status::Ok, text.to_owned())));
}
