//! Tests alerts that get worse, escalation, log lines, and summaries.

use resources_model::calendar::DAY_MS;
use resources_model::uptime::UptimeDigest;
use serde_json::{Value, from_value, json};

use super::resend::{MINUTE_MS, NONE, Stage, channel, hook};
use super::*;

fn worse() -> Value {
    json!({"repeat": 1, "progress": {"revision": 5, "worse_revision": 5}})
}

impl Stage {
    pub(super) fn acknowledge(&mut self, id: &str) {
        let known = json!({"id": id, "host": "db", "by": "operator", "timestamp_ms": self.now_ms});
        self.notifier.triage.acknowledge(&from_value(known).unwrap());
    }
}

#[test]
fn a_waiting_route_gets_only_unacknowledged_alerts_as_they_are_then_and_their_ends() {
    let rules = hook("chat") + &hook("on-call") + "after = '15m'";
    let mut stage = Stage::new(&rules);
    ["a", "b", "c"].into_iter().for_each(|id| stage.raise(id));
    assert_eq!(stage.calls(), ["chat a", "chat b", "chat c"]);
    assert_eq!(stage.notifier.due_ms(), Some(stage.now_ms + 15 * MINUTE_MS));
    stage.acknowledge("b");
    stage.receive("c", json!({"state": "cleared"}));
    stage.receive("a", json!({"is_update": true, "note": "new", "progress": {"revision": 1}}));
    stage.restart(&rules);
    assert_eq!(stage.calls_after(14 * MINUTE_MS), ["chat c Recovered"]);
    assert_eq!(stage.calls_after(MINUTE_MS), ["on-call a (new)"]);
    stage.restart(&rules);
    assert_eq!(stage.calls_after(DAY_MS), NONE);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["chat a Recovered", "on-call a Recovered"]);

    stage.receive("b", worse());
    assert_eq!(stage.calls(), ["chat b"], "in spite of the acknowledgement");
    assert_eq!(stage.calls_after(15 * MINUTE_MS), ["on-call b"]);
    let last = stage.notifier.take_heartbeat().deliveries.pop().unwrap();
    assert_eq!((&*last.id, &*last.channel, last.failed), ("b", "on-call", false));
}

#[test]
fn an_alert_that_got_worse_during_a_silence_is_sent_after_it() {
    let mut stage = Stage::new(&hook("chat"));
    stage.raise("a");
    stage.calls();
    let silence = json!({"id": "s", "host": "db", "by": "operator", "from_ms": 0, "until_ms": MINUTE_MS, "timestamp_ms": 0});
    stage.notifier.triage.silences.receive(from_value::<SilenceMessage>(silence).unwrap(), 1);
    stage.receive("a", worse());
    assert_eq!(stage.calls(), NONE);
    assert_eq!(stage.calls_after(MINUTE_MS), ["chat a"]);
}

#[test]
fn new_texts_and_refreshes_share_a_routine_write() {
    let rules = channel("manager", "alertmanager", "");
    let mut stage = Stage::new(&rules);
    let writes = |stage: &mut Stage| {
        let before = stage.notifier.store.state.connection().total_changes();
        stage.notifier.store().unwrap();
        stage.notifier.store.state.connection().total_changes() > before
    };
    let update = |note: &str, progress: Value| json!({"is_update": true, "note": note, "progress": progress});
    stage.calls();
    stage.raise("a");
    assert_eq!(stage.calls(), ["manager a"]);
    assert!(writes(&mut stage));

    stage.receive("a", update("new", json!({"revision": 1})));
    assert_eq!(stage.calls_after(MINUTE_MS), ["manager a (new)"]);
    assert!(!writes(&mut stage));
    stage.calls_after(MINUTE_MS / 2);
    assert!(writes(&mut stage));
    stage.restart(&rules);
    assert_eq!(stage.calls(), ["manager a (new)"]);

    stage.receive("a", update("last", json!({"revision": 2})));
    stage.notifier.close();
    stage.restart(&rules);
    assert_eq!(stage.calls(), ["manager a (last)"]);

    let episode = json!({"episodes": 2, "first_ms": 1, "latest_ms": 2});
    stage.receive("a", update("again", json!({"revision": 3, "recurrence": episode})));
    assert!(writes(&mut stage));
}

#[test]
fn the_kind_down_selects_hosts_and_checks() {
    let mut stage = Stage::new(&(hook("chat") + "where = 'kind=down'"));
    stage.receive("offline", json!({"kind": "silent", "resource": null}));
    stage.receive("container:app", json!({"kind": "failed"}));
    for id in ["check:shop", "certificate:shop"] {
        stage.receive(id, json!({"kind": "failed", "host": Alert::CHECKS}));
    }
    assert_eq!(stage.calls(), ["chat offline", "chat check:shop"]);
}

#[test]
fn only_a_channel_that_asks_gets_log_lines() {
    let mut stage = Stage::new(&(hook("a").replace("type", "log_lines = true\ntype") + &hook("b")));
    stage.receive("service:db", json!({"kind": "failed", "log_lines": ["hunter2"]}));
    stage.notifier.tick(1);
    let outgoing = stage.notifier.take_notifications();
    let sent = outgoing
        .iter()
        .map(|(_, outgoing)| stage.notifier.config.for_attempt(&outgoing.notification, 0));
    let found: Vec<_> = sent
        .map(|it| [it.text(), json!(it).to_string()].map(|it| it.contains("hunter2")))
        .collect();
    assert_eq!(found, [[true; 2], [false; 2]]);
    assert!(Channels::parse("r.toml", "reaction.a = { type = 'log', log_lines = true }").is_err());
}

#[test]
fn a_summary_reports_its_period_once_also_after_a_restart() {
    let rules = "reaction.mail = { type = 'log', summary = 'daily', summary_at = '00:00' }";
    let disk = json!({
        "host": "db", "mount_point": "/var", "percentage": 75.2, "full_in_ms": 5 * DAY_MS,
        "full_in": "about 5 days",
    });
    let uptime = digest([0, DAY_MS], &[("laptop", 0), ("db", 0), ("nas", 20)]);
    let summary_input = SummaryInput {
        hosts: 2,
        checks: 1,
        rules: resources_rules::Rules::parse("r.toml", "host.db.display_name = '東京 DB'").unwrap(),
        certificates: vec![("shop".into(), 12.5)],
        unwatched: vec!["laptop".parse().unwrap()],
        uptime: vec![UptimeDigest {
            disks: vec![from_value(disk).unwrap()],
            omitted_disks: 2,
            ..uptime
        }],
    };
    let mut stage = Stage::new(rules);
    stage.notifier.summarize(Some(&summary_input), 0, 0);
    for (id, since_ms) in [("a", 0), ("b", 60 * MINUTE_MS)] {
        stage.now_ms = since_ms + 6 * MINUTE_MS;
        for state in ["raised", "cleared"] {
            stage.receive(
                id,
                json!({"kind": "silent", "resource": null, "state": state, "since_ms": since_ms}),
            );
        }
    }
    stage.receive("memory", json!({"percentage": 93}));
    stage.restart(rules);
    for (absence_ms, now_ms) in [(MINUTE_MS, DAY_MS - 1), (0, DAY_MS), (0, DAY_MS + 1)] {
        stage.notifier.summarize(Some(&summary_input), absence_ms, now_ms);
    }
    let [(_, InFlight { notification, .. })] = &*stage.notifier.take_notifications() else {
        panic!("not one summary")
    };
    assert_eq!(notification.title(), "Daily summary: 1 open problem, 1 recurring");
    let expected = [
        "This covers the last 24 h for 2 hosts and 1 check.",
        "Alerting was down for 1 min.",
        "Open:",
        "• Memory on 東京 DB is at 93% (22 h 54 min)",
        "Recurring:",
        "• 東京 DB keeps going offline (2 episodes)",
        "Uptime:",
        "• db: 99.16%, down for 12 min",
        "• nas: 99.16%, down for 12 min, unknown for 20 min",
        "Disks that are filling up:",
        "• /var on 東京 DB: 75%, full in about 5 days",
        "• and 2 more",
        "Certificates:",
        "• shop: expires in 12 days",
    ];
    assert_eq!(notification.lines(true), expected);
}

/// The uptime of hosts that were down for 12 minutes, and unknown for the given minutes.
fn digest(period_ms: [u64; 2], hosts: &[(&str, u64)]) -> UptimeDigest {
    let row = |(host, minutes): &(&str, u64)| {
        json!({"title": host, "host": host, "total": {
            "up_ms": DAY_MS, "down_ms": 12 * MINUTE_MS, "unknown_ms": minutes * MINUTE_MS,
            "maintenance_ms": 0, "percent": 99.166,
        }})
    };
    UptimeDigest {
        period_ms,
        rows: from_value(hosts.iter().map(row).collect()).unwrap(),
        omitted: 0,
        disks: Vec::new(),
        omitted_disks: 0,
    }
}

/// The title and lines of the summary that is sent when the uptime of `period_ms` arrives.
fn summary_at(stage: &mut Stage, period_ms: [u64; 2], now_ms: u64) -> Option<String> {
    let input = SummaryInput { uptime: vec![digest(period_ms, &[])], ..SummaryInput::default() };
    stage.notifier.summarize(Some(&input), 0, now_ms);
    let summary = stage.notifier.take_notifications().pop()?.1.notification;
    Some(format!("{}\n{}", summary.title(), summary.lines(true).join("\n")))
}

#[test]
fn a_monthly_summary_waits_for_the_uptime_of_its_calendar_month_across_a_restart() {
    let rules = "time_zone = '-01:00'\nreaction.mail = { type = 'log', summary = 'monthly' }";
    let february = [31, 59].map(|day| day * DAY_MS + 60 * MINUTE_MS);
    let due_ms = february[1] + 8 * 60 * MINUTE_MS;
    for (arrived, waited_ms, line) in [(february, 1, "no outages"), ([0, 1], 120_000, "unknown")] {
        let mut stage = Stage::new(rules);
        for now_ms in [40 * DAY_MS, due_ms - 1, due_ms] {
            assert!(stage.notifier.take_heartbeat().uptime_requests.is_empty());
            assert_eq!(summary_at(&mut stage, [0, 1], now_ms), None);
        }
        stage.restart(rules);
        assert_eq!(stage.notifier.take_heartbeat().uptime_requests, [february]);
        let summary = summary_at(&mut stage, arrived, due_ms + waited_ms).unwrap();
        assert!(summary.contains(&format!("Uptime in February 1970:\n• {line}")), "{summary}");
        assert_eq!(summary_at(&mut stage, february, due_ms + DAY_MS), None);
    }
}

/// The recurring problem in the daily summary, after `db` had offline alerts that began and ended
/// in these minutes, and `then` has happened.
fn recurring_after(
    outages: &[[u64; 2]],
    maintenance: &[[u64; 2]],
    then: impl FnOnce(&mut Stage),
) -> Option<String> {
    let mut stage = Stage::new("reaction.mail = { type = 'log', summary = 'daily' }");
    stage.notifier.summarize(Some(&SummaryInput::default()), 0, 0);
    for (id, minutes) in maintenance.iter().enumerate() {
        let [from_ms, until_ms] = minutes.map(|minute| minute * MINUTE_MS);
        let silence = json!({
            "id": id.to_string(), "host": "db", "by": "operator", "timestamp_ms": 0,
            "from_ms": from_ms, "until_ms": until_ms, "maintenance": true,
        });
        stage.notifier.triage.silences.receive(from_value::<SilenceMessage>(silence).unwrap(), 0);
    }
    for [since_ms, until_ms] in outages.iter().map(|it| it.map(|minute| minute * MINUTE_MS)) {
        stage.calls_after(until_ms - stage.now_ms);
        for state in ["raised", "cleared"] {
            stage.receive(
                &until_ms.to_string(),
                json!({"kind": "silent", "resource": null, "state": state, "since_ms": since_ms}),
            );
        }
    }
    then(&mut stage);
    let summary = summary_at(&mut stage, [0, DAY_MS], DAY_MS).unwrap();
    summary.lines().find_map(|line| line.strip_suffix(" (2 episodes)")).map(str::to_owned)
}

const TWO_OUTAGES: [[u64; 2]; 2] = [[10, 20], [60, 90]];

#[test]
fn a_summary_leaves_out_an_episode_within_maintenance() {
    assert!(recurring_after(&TWO_OUTAGES, &[[50, 80], [65, 85]], |_| {}).is_some());
    assert_eq!(recurring_after(&TWO_OUTAGES, &[[50, 70], [65, 120]], |_| {}), None);
}

#[test]
fn a_summary_counts_an_outage_once_although_it_had_two_alerts() {
    assert_eq!(recurring_after(&[[60, 90], [60, 100]], &[], |_| {}), None);
}

#[test]
fn a_summary_counts_an_episode_that_began_just_before_the_previous_one_ended() {
    let mut stage = Stage::new("reaction.mail = { type = 'log', summary = 'daily' }");
    stage.notifier.summarize(Some(&SummaryInput::default()), 0, 0);
    for (id, since_ms) in [("a", 1), ("b", MINUTE_MS)] {
        stage.now_ms += MINUTE_MS;
        for state in ["raised", "cleared"] {
            stage.receive(id, json!({"kind": "missing", "resource": "event:done", "state": state, "since_ms": since_ms}));
        }
    }
    let summary = summary_at(&mut stage, [0, DAY_MS], DAY_MS).unwrap();
    assert!(summary.starts_with("Daily summary: 1 recurring problem"), "{summary}");
}

#[test]
fn a_summary_follows_the_rename_and_the_removal_of_a_host() {
    let recurring = |successor: Option<&str>| {
        let removal = json!({"host": "db", "successor": successor, "timestamp_ms": 0});
        recurring_after(&TWO_OUTAGES, &[], |stage| {
            stage.notifier.apply_removal(&from_value(removal).unwrap());
        })
    };
    assert_eq!(recurring(Some("db-2")).unwrap(), "• db-2 keeps going offline");
    assert_eq!(recurring(None), None);
}

#[test]
fn alertmanager_keeps_the_labels_of_an_alert_whose_host_is_renamed() {
    let mut stage = Stage::new(&channel("am", "alertmanager", ""));
    stage.raise("a");
    stage.calls();
    stage.notifier.apply_removal(
        &from_value(json!({"host": "db", "successor": "sql", "timestamp_ms": 1})).unwrap(),
    );
    stage.receive("a", json!({"host": "sql", "state": "cleared"}));
    stage.notifier.tick(1);
    let end = stage.notifier.take_notifications().remove(0).1.notification.alerts.remove(0);
    assert_eq!((end.alert.host.as_str(), end.first_host), ("sql", "db".parse().ok()));
}

#[test]
fn a_summary_lists_the_worst_open_problem_first() {
    let mut stage =
        Stage::new("[reaction.one]\ntype = 'log'\nsummary = 'daily'\nsummary_at = '00:00'");
    let input = SummaryInput::default();
    stage.notifier.summarize(Some(&input), 0, 0);
    stage.receive("offline", json!({"kind": "silent", "resource": null}));
    stage.now_ms += MINUTE_MS;
    stage.raise("memory");
    stage.now_ms += MINUTE_MS;
    stage.receive("clock", json!({"kind": "clock", "resource": null}));
    for now_ms in [DAY_MS, DAY_MS + 5 * MINUTE_MS] {
        stage.notifier.summarize(Some(&input), 0, now_ms);
    }
    let summary = stage.notifier.take_notifications().remove(0).1.notification.summary.unwrap();
    let open = summary.lines.iter().filter_map(|line| line.strip_prefix("• ")?.split(' ').next());
    assert_eq!(Vec::from_iter(open.take(3)), ["db", "Memory", "The"], "{summary:?}");
}
