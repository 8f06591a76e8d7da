//! Tests edits of channels and routes, and the alerts that notify nobody or do so quietly.

use serde_json::json;

use super::refused_ends::listing_one;
use super::resend::{MINUTE_MS, NONE, Stage, channel, hook};
use super::*;
use crate::notifications::delivery::ResendPolicy;

impl Stage {
    fn edit(&mut self, rules: &str) -> Vec<String> {
        self.notifier.reconfigure(config(rules), self.now_ms);
        let mut calls = self.calls();
        calls.sort();
        calls
    }
}

/// A stage whose channels have been sent the open alert `a`, and the acknowledged alert `b`.
fn told(rules: &str) -> Stage {
    let mut stage = Stage::new(rules);
    ["a", "b"].into_iter().for_each(|id| stage.raise(id));
    stage.calls();
    stage.acknowledge("b");
    stage
}

fn ntfy(topic: &str, keys: &str) -> String {
    format!(
        "[reaction.one]\ntype = 'ntfy'\nurl = 'http://127.0.0.1:1/{topic}'\n{keys}\n[[route]]\nto = ['one']\ngroup = '0s'"
    )
}

#[test]
fn a_channel_with_a_new_destination_gets_the_open_alerts_and_no_other_edit_repeats_them() {
    let mut stage = told(&ntfy("first", ""));
    for keys in [
        "token = 'tk_new'",
        "priority = 2",
        "rate = '9/min'",
        "log_lines = true",
        "summary = 'daily'",
        "per_alert = true",
    ] {
        assert_eq!(stage.edit(&ntfy("first", keys)), NONE, "{keys}");
    }
    assert_eq!(stage.edit(&ntfy("second", "")), ["one a", "one b"]);
    stage.restart(&ntfy("third", ""));
    assert_eq!(stage.calls(), ["one a", "one b"], "also if the edit was made during a stop");
}

#[test]
fn a_waiting_reminder_introduces_its_alert_to_a_new_destination() {
    let reminded = || {
        let mut stage = told(&ntfy("first", ""));
        stage.receive("a", json!({"repeat": 1}));
        stage
    };
    let mut stage = reminded();
    assert_eq!(stage.edit(&ntfy("second", "")), ["one a", "one b"]);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered"]);

    for is_over in [false, true] {
        let mut stage = reminded();
        stage.refused = vec!["one"];
        assert_eq!(stage.edit(&ntfy("second", "")), ["one a refused", "one b refused"]);
        stage.acknowledge("a");
        if is_over {
            stage.receive("a", json!({"state": "cleared"}));
        }
        stage.refused.clear();
        let calls = stage.edit(&ntfy("second", "token = 'tk_right'"));
        assert_eq!(calls, ["one a", "one b"][usize::from(is_over)..]);
    }

    let unrouted = ntfy("second", "") + "\nwhere = 'host=other'";
    assert_eq!(reminded().edit(&unrouted), NONE);
}

#[test]
fn a_new_route_or_filter_sends_open_alerts_once_and_a_removed_one_still_gets_their_ends() {
    let narrow = hook("one") + &channel("two", "webhook", "host=other");
    let mut stage = told(&narrow);
    assert_eq!(stage.edit(&(hook("one") + &hook("two"))), ["two a", "two b"]);
    assert_eq!(stage.edit(&narrow), NONE);
    assert_eq!(stage.edit(&(hook("one") + &hook("two"))), NONE);
    assert_eq!(stage.edit(&narrow), NONE);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered", "two a Recovered"]);
}

#[test]
fn an_alert_that_waits_or_was_refused_is_withdrawn_with_its_route_until_the_undo() {
    let (wide, narrow) = (hook("one"), channel("one", "webhook", "host=other"));
    for is_refused in [false, true] {
        let mut stage =
            Stage::new(&if is_refused { wide.clone() } else { wide.replace("0s", "30s") });
        stage.refused = vec!["one"];
        ["a", "b"].into_iter().for_each(|id| stage.raise(id));
        stage.calls();
        stage.refused.clear();
        assert_eq!(stage.edit(&narrow), NONE);
        stage.receive("b", json!({"state": "cleared"}));
        assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
        assert_eq!(stage.edit(&wide)[0], "one a");
    }
}

#[test]
fn a_message_in_flight_at_the_removal_of_its_route_is_not_sent_again() {
    let (wide, narrow) = (listing_one(), channel("one", "webhook", "host=other"));
    for policy in [ResendPolicy::Soon, ResendPolicy::AfterPause, ResendPolicy::Seldom] {
        for is_restart in [false, true] {
            let mut stage = told(&wide);
            stage.receive("a", json!({"repeat": 1}));
            ["c", "d"].into_iter().for_each(|id| stage.raise(id));
            let in_flight = stage.take_one();
            assert_eq!((in_flight.alerts.len(), in_flight.group.count), (1, 3));
            if is_restart {
                stage.restart(&narrow);
                stage.take_one();
            } else {
                assert_eq!(stage.edit(&narrow), NONE);
            }
            stage.reject(&in_flight, policy);
            assert_eq!(stage.calls_after(120 * MINUTE_MS), NONE, "{policy:?} {is_restart}");
            ["a", "c"].into_iter().for_each(|id| stage.receive(id, json!({"state": "cleared"})));
            assert_eq!(stage.calls(), ["one a Recovered"]);
            assert_eq!(stage.edit(&wide), ["one d"]);
        }
    }
}

#[test]
fn a_restart_withdraws_nothing_from_a_route_for_reminders() {
    let rules = channel("one", "webhook", "repeat>=1");
    for state in ["waiting", "in flight", "refused"] {
        let mut stage = told(&rules);
        stage.receive("a", json!({"repeat": 1}));
        let sent = (state != "waiting").then(|| stage.take_one());
        sent.iter().filter(|_| state == "refused").for_each(|sent| stage.refuse(sent));
        stage.restart(&rules);
        if state == "in flight" {
            let again = stage.take_one();
            stage.refuse(&again);
        }
        assert_eq!(stage.calls_after(MINUTE_MS), ["one a"], "{state}");
    }
}

#[test]
fn an_edit_of_the_wait_for_an_escalation_applies_to_open_alerts_and_repeats_none() {
    let rules = |after: &str| hook("chat") + &hook("on-call") + &format!("after = '{after}'");
    let mut stage = told(&rules("1h"));
    assert_eq!(stage.calls_after(20 * MINUTE_MS), NONE);
    assert_eq!(stage.edit(&rules("10m")), ["on-call a"]);
    assert_eq!(stage.edit(&rules("30m")), NONE);
    assert_eq!(stage.calls_after(120 * MINUTE_MS), NONE);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["chat a Recovered", "on-call a Recovered"]);
}

#[test]
fn an_alert_follows_the_new_labels_of_its_host() {
    let mut stage = told(&(hook("one") + &channel("dba", "webhook", "labels.role=db")));
    stage.receive(
        "a",
        json!({"is_update": true, "labels": {"role": "db"}, "progress": {"revision": 1}}),
    );
    assert_eq!(stage.calls(), ["dba a"]);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["dba a Recovered", "one a Recovered"]);
}

#[test]
fn a_refused_end_survives_a_restart_and_waits_while_its_problem_is_back() {
    let mut stage = told(&hook("one"));
    stage.refused = vec!["one"];
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered refused"]);
    assert_eq!(stage.calls_after(30_000), ["one a Recovered refused"]);
    stage.refused.clear();
    stage.receive("again", json!({"resource": "a"}));
    stage.restart(&hook("one"));
    assert_eq!(stage.calls_after(60 * MINUTE_MS), ["one again"]);
    stage.receive("again", json!({"resource": "a", "state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered", "one again Recovered"]);
}

#[test]
fn an_end_that_is_refused_while_the_channel_works_is_given_up() {
    let mut stage = told(&hook("one"));
    stage.refused = vec!["a"];
    stage.receive("a", json!({"state": "cleared"}));
    stage.calls();
    stage.raise("c");
    assert_eq!(stage.calls(), ["one c", "one a Recovered refused"]);
    assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
}

#[test]
fn an_unannounced_alert_reaches_no_channel_until_it_notifies_and_escalates_from_then() {
    let rules = hook("chat") + &hook("on-call") + "after = '15m'";
    let (mut stage, progress) = (Stage::new(""), json!({"revision": 0, "unannounced": true}));
    ["a", "b"].into_iter().for_each(|id| stage.receive(id, json!({"progress": progress})));
    assert_eq!(stage.edit(&rules), NONE);
    ["b", "unknown"]
        .into_iter()
        .for_each(|id| stage.receive(id, json!({"state": "cleared", "progress": progress})));
    assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
    stage.receive("a", json!({"repeat": 1, "progress": {"revision": 5, "worse_revision": 5}}));
    assert_eq!(stage.calls_after(14 * MINUTE_MS), ["chat a"]);
    assert_eq!(stage.calls_after(MINUTE_MS), ["on-call a"]);
}

/// Raises and clears the alert `id` about the CPU of `host`, and returns the calls for it.
fn cpu_episode(stage: &mut Stage, host: &str, id: &str, is_known: bool) -> Vec<String> {
    let progress = json!({"revision": 0, "unannounced": is_known});
    let calls = ["raised", "cleared"].map(|state| {
        let fields = json!({"host": host, "resource": "cpu", "state": state, "progress": progress});
        stage.receive(id, fields.clone());
        stage.receive(id, fields);
        stage.calls_after(MINUTE_MS)
    });
    calls.concat()
}

#[test]
fn a_known_problem_that_no_channel_was_sent_notifies_once() {
    for before in ["", &hook("refusing"), &channel("one", "webhook", "host=other")] {
        let mut stage = Stage::new(before);
        stage.refused = vec!["refusing"];
        cpu_episode(&mut stage, "db", "a", false);
        cpu_episode(&mut stage, "db", "b", true);
        stage.restart(&hook("one"));
        stage.calls();
        assert_eq!(cpu_episode(&mut stage, "web", "c", true), NONE);
        assert_eq!(cpu_episode(&mut stage, "db", "d", true), ["one d", "one d Recovered"]);
        assert_eq!(cpu_episode(&mut stage, "db", "e", true), NONE);
        assert_eq!(cpu_episode(&mut stage, "db", "f", true), NONE);
    }
}

#[test]
fn a_missed_problem_follows_a_rename_and_a_removal() {
    let mut stage = Stage::new("");
    for (host, successor) in [("old", Some("new")), ("gone", None)] {
        cpu_episode(&mut stage, host, host, false);
        let removal = json!({"host": host, "successor": successor, "timestamp_ms": 1});
        stage.notifier.apply_removal(&serde_json::from_value(removal).unwrap());
    }
    stage.restart(&hook("one"));
    for (host, calls) in [("old", 0), ("gone", 0), ("new", 2)] {
        assert_eq!(cpu_episode(&mut stage, host, &format!("{host}2"), true).len(), calls, "{host}");
    }
}

#[test]
fn a_forecast_is_no_alarm_and_does_not_escalate() {
    let mut stage = Stage::new(&(hook("chat") + &hook("on-call") + "after = '15m'"));
    stage.receive("disk:/", json!({"kind": "filling", "level": "MEDIUM"}));
    stage.notifier.tick(60 * MINUTE_MS);
    let sent = stage.notifier.take_notifications();
    assert!(matches!(&*sent, [(0, only)] if !only.notification.is_alarm()), "{sent:?}");
}

#[test]
fn a_heartbeat_that_keeps_failing_is_an_alert_until_it_works_or_is_removed() {
    let rules = format!("heartbeat.url = 'http://127.0.0.1:1/'\n{}", hook("one"));
    let (mut stage, failing) = (Stage::new(&rules), Calls::KeepFailing("404".into()));
    let mut after = |calls: &Calls, rules: &str| {
        stage.edit(rules);
        stage.notifier.evaluate_heartbeat(calls, stage.now_ms);
        stage.calls()
    };
    assert_eq!(after(&failing, &rules), ["one hub-heartbeat (404)"]);
    assert_eq!(after(&Calls::Undecided, &rules), NONE);
    assert_eq!(after(&Calls::Work, &rules), ["one hub-heartbeat Recovered"]);
    assert_eq!(after(&failing, &rules).len(), 1);
    assert_eq!(after(&failing, &hook("one")), ["one hub-heartbeat RuleRemoved"]);
}

#[test]
fn a_channel_with_several_routes_gets_one_message_for_each_whatever_their_waits_become() {
    let rules = |waits: [&str; 2]| {
        let routes = waits.map(|after| format!("[[route]]\nto = ['one']\nafter = '{after}'\n"));
        hook("one") + &routes.concat()
    };
    let mut stage = told(&rules(["10m", "60m"]));
    assert_eq!(stage.calls_after(15 * MINUTE_MS), ["one a"]);
    assert_eq!(stage.edit(&rules(["20m", "60m"])), NONE);
    assert_eq!(stage.calls_after(30 * MINUTE_MS), NONE);
    assert_eq!(stage.calls_after(30 * MINUTE_MS), ["one a"]);
}

#[test]
fn a_later_outage_escalates_after_a_longer_wait_although_an_earlier_one_has() {
    let rules = |after: &str| hook("on-call") + &format!("after = '{after}'");
    let mut stage = Stage::new(&rules("10m"));
    let outage = |stage: &mut Stage, revision: u64, ended_ms: Option<u64>| {
        let recurrence =
            json!({"episodes": 3, "first_ms": 1, "latest_ms": revision, "ended_ms": ended_ms});
        let progress = json!({"revision": revision, "recurrence": recurrence});
        stage.receive(
            "a",
            json!({"kind": "failed", "is_update": revision > 1, "progress": progress}),
        );
    };
    outage(&mut stage, 1, None);
    assert_eq!(stage.calls_after(15 * MINUTE_MS), ["on-call a"]);
    outage(&mut stage, 2, Some(9));
    assert_eq!(stage.edit(&rules("60m")), ["on-call a Recovered"]);
    outage(&mut stage, 3, None);
    assert_eq!(stage.calls_after(60 * MINUTE_MS), ["on-call a"]);
}

#[test]
fn the_destination_of_a_channel_is_the_value_of_a_secret_and_not_its_file() {
    let (file, url) = (tempfile::NamedTempFile::new().unwrap(), "'http://127.0.0.1:1/'");
    let rules = hook("one").replace(url, &format!("{{ file = '{}' }}", file.path().display()));
    let mut stage = told(&hook("one"));
    for (url, expected) in [("http://127.0.0.1:1/", 0), ("http://127.0.0.1:1/new", 2)] {
        std::fs::write(&file, url).unwrap();
        assert_eq!(stage.edit(&rules).len(), expected);
    }
}
