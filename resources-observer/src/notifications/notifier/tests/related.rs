//! Tests of alerts that belong together: a reboot and its checks, checks that fail in a row, the
//! episodes of a recurring problem, and an alert that replaces another.

use serde_json::{Value, from_value, json};

use super::resend::{MINUTE_MS, NONE, Stage, channel, hook};
use super::*;

/// A channel whose route sets no wait.
const PHONE: &str = "reaction.phone = { type = 'webhook', url = 'http://127.0.0.1:1/' }\n\
                     [[route]]\nto = ['phone']\n";

const START_MS: u64 = 60 * MINUTE_MS;

fn check(since_ms: u64) -> Value {
    json!({"host": Alert::CHECKS, "kind": "failed", "since_ms": since_ms})
}

fn restarted() -> Value {
    json!({"kind": "restarted", "resource": null})
}

/// A stage whose phone knows since a minute that the check `id` is down.
fn with_failed_check(id: &str, since_ms: u64) -> Stage {
    let mut stage = Stage::new(PHONE);
    stage.now_ms = START_MS - 2 * MINUTE_MS;
    stage.receive(id, check(since_ms));
    assert_eq!(stage.calls_after(2 * MINUTE_MS).len(), 1);
    stage
}

fn seconds_until_sent(stage: &mut Stage) -> usize {
    (0..600)
        .position(|second| !stage.calls_after(if second == 0 { 0 } else { 1_000 }).is_empty())
        .unwrap()
}

#[test]
fn a_restart_waits_for_the_checks_that_failed_with_it() {
    for (id, since_ms, expected_s) in [
        ("check:shop", START_MS - 10 * MINUTE_MS, 180),
        ("check:shop", START_MS - 10 * MINUTE_MS - 1, 30),
        ("check:job:backup", START_MS - 2 * MINUTE_MS, 30),
        ("certificate:shop", START_MS - 2 * MINUTE_MS, 30),
    ] {
        let mut stage = with_failed_check(id, since_ms);
        stage.receive("boot", restarted());
        assert_eq!(seconds_until_sent(&mut stage), expected_s, "{id} {since_ms}");
    }
}

#[test]
fn only_what_belongs_to_the_reboot_waits_with_it() {
    let other_host = json!({"host": "web", "kind": "restarted", "resource": null});
    for (id, fields, waits) in [
        ("second boot", other_host, true),
        ("check:mail", check(START_MS + 29_999), true),
        ("check:mail", check(START_MS + 30_000), false),
        ("cpu", json!({}), false),
    ] {
        let mut stage = with_failed_check("check:shop", START_MS - 2 * MINUTE_MS);
        stage.receive("boot", restarted());
        assert_eq!(stage.calls_after(MINUTE_MS), NONE);
        stage.receive(id, fields);
        assert_eq!(seconds_until_sent(&mut stage), if waits { 120 } else { 0 }, "{id}");
    }
}

#[test]
fn the_wait_after_a_reboot_ends_when_its_checks_pass() {
    let mut stage = with_failed_check("check:shop", START_MS - 2 * MINUTE_MS);
    stage.receive("boot", restarted());
    stage.raise("cpu");
    stage.receive("cpu", json!({"state": "cleared"}));
    assert_eq!(stage.calls_after(MINUTE_MS), NONE);
    stage.receive(
        "check:shop",
        json!({"host": Alert::CHECKS, "kind": "failed", "state": "cleared"}),
    );
    assert_eq!(stage.calls().len(), 4);
}

#[test]
fn a_check_waits_only_if_another_one_has_just_failed() {
    for (after_ms, expected_s) in [(MINUTE_MS - 1, 30), (MINUTE_MS, 0)] {
        let mut stage = Stage::new(PHONE);
        stage.receive("check:shop", check(1));
        assert_eq!(stage.notifier.due_ms(), Some(1));
        assert_eq!(seconds_until_sent(&mut stage), 0);
        stage.now_ms += after_ms;
        stage.receive("check:mail", check(stage.now_ms));
        assert_eq!(seconds_until_sent(&mut stage), expected_s);
    }
}

#[test]
fn people_are_not_told_that_a_host_stayed_up_after_one_restart() {
    let people = "[reaction.phone]\ntype = 'ntfy'\nurl = 'http://127.0.0.1:1/topic'\n[[route]]\nto = ['phone']\ngroup = '0s'\n";
    let recurring =
        json!({"revision": 1, "recurrence": {"episodes": 3, "first_ms": 1, "latest_ms": 1}});
    for (kind, progress, count) in
        [("restarted", Value::Null, 1), ("restarted", recurring, 2), ("clock", Value::Null, 2)]
    {
        let mut stage = Stage::new(&(hook("hook") + people));
        stage.receive("a", json!({"kind": kind}));
        stage.calls();
        stage.receive("a", json!({"kind": kind, "state": "cleared", "progress": progress}));
        assert_eq!(stage.calls(), ["hook a Recovered", "phone a Recovered"][..count]);
    }
}

/// An update that begins or ends the episode `number` of a recurring alert.
pub(super) fn episode(kind: &str, number: u64, is_over: bool) -> Value {
    let recurrence = json!({"episodes": number, "first_ms": 1, "latest_ms": number, "ended_ms": is_over.then_some(number)});
    let revision = 2 * number + u64::from(is_over);
    json!({"kind": kind, "is_update": true, "progress": {"revision": revision, "recurrence": recurrence}})
}

#[test]
fn those_who_were_told_of_a_recurring_outage_are_told_of_its_end_once() {
    for (kind, expected) in [("failed", &["chat a Recovered"][..]), ("level", &[])] {
        let rules = hook("chat") + &channel("duty", "pagerduty", "");
        let mut stage = Stage::new(&rules);
        stage.receive("a", json!({"kind": kind}));
        stage.calls();
        stage.restart(&(rules + &channel("late", "webhook", "state=cleared")));
        stage.receive("a", episode(kind, 3, true));
        assert_eq!(stage.calls(), expected);
        assert!(stage.notifier.triage.episodes.is_over("a"));
        for is_over in [false, true] {
            stage.receive("a", episode(kind, 4, is_over));
            assert_eq!(stage.calls(), NONE);
        }
    }
}

#[test]
fn each_episode_waits_again_for_its_escalation_but_a_new_text_does_not() {
    let text = json!({"is_update": true, "note": "new", "progress": {"revision": 99}});
    for (updates, expected_s) in [
        (vec![text], 60),
        (vec![episode("level", 3, false)], 120),
        (
            vec![
                episode("level", 1, true),
                json!({"is_update": true, "progress": {"revision": 99}}),
            ],
            120,
        ),
    ] {
        let mut stage = Stage::new(&(hook("on-call") + "after = '2m'"));
        stage.raise("a");
        stage.calls_after(MINUTE_MS);
        for mut update in updates {
            update["since_ms"] = 1.into();
            stage.receive("a", update);
        }
        assert_eq!(seconds_until_sent(&mut stage), expected_s);
    }
}

#[test]
fn an_alert_continues_the_wait_of_the_unacknowledged_one_that_it_replaces() {
    for (reason, is_acknowledged, kind, host, expected_s) in [
        ("replaced", false, "stopped", "db", 60),
        ("recovered", false, "stopped", "db", 120),
        ("replaced", true, "stopped", "db", 120),
        ("replaced", false, "silent", "db", 120),
        ("replaced", false, "stopped", "web", 120),
    ] {
        let mut stage = Stage::new(&(hook("on-call") + "after = '2m'"));
        stage.now_ms = START_MS;
        stage.receive("a", json!({"kind": "silent", "resource": null}));
        if is_acknowledged {
            stage.acknowledge("a");
        }
        stage.calls_after(MINUTE_MS);
        stage.receive(
            "a",
            json!({"kind": "silent", "resource": null, "state": "cleared", "reason": reason}),
        );
        stage.receive("b", json!({"kind": kind, "resource": null, "host": host}));
        assert_eq!(seconds_until_sent(&mut stage), expected_s, "{reason} {kind} {host}");
    }
}

#[test]
fn an_escalated_alert_sends_its_reminders_there_and_its_wait_survives_a_step_of_the_clock() {
    let rules = hook("on-call") + "after = '2m'";
    let mut stage = Stage::new(&rules);
    stage.raise("a");
    stage.calls_after(MINUTE_MS);
    stage.notifier.store().unwrap();
    let step = ClockStep { by_ms: START_MS.cast_signed(), before: 0..=stage.now_ms };
    stage.now_ms += START_MS;
    stage.notifier.shift_clock(&step, stage.now_ms);
    stage.restart(&rules);
    assert_eq!(seconds_until_sent(&mut stage), 60);
    stage.receive("a", json!({"repeat": 1}));
    assert_eq!(stage.calls(), ["on-call a"]);
}

#[test]
fn an_incident_is_resolved_only_by_the_end_of_its_own_problem() {
    let of = |resource: &str, kind: &str, reason: Option<&str>| {
        let state = if reason.is_some() { "cleared" } else { "raised" };
        json!({"resource": resource, "kind": kind, "state": state, "reason": reason})
    };
    let episode = |id, resource, kind, reason| {
        vec![(id, of(resource, kind, None)), (id, of(resource, kind, Some(reason)))]
    };
    let unusual = episode("u", "disk:/", "unusual", "recovered");
    for (later, resolves) in [
        (unusual.clone(), true),
        ([vec![("open", of("disk:/", "level", None))], unusual.clone()].concat(), false),
        ([vec![("open", of("cpu", "level", None))], unusual.clone()].concat(), true),
        ([episode("l", "disk:/", "level", "gone"), unusual.clone()].concat(), false),
        ([episode("l", "cpu", "level", "gone"), unusual].concat(), true),
        (
            [
                episode("l", "disk:/", "level", "gone"),
                episode("f", "disk:/", "filling", "recovered"),
            ]
            .concat(),
            true,
        ),
        (episode("c", "cpu", "level", "recovered"), false),
        (episode("c", "cpu", "level", "host_removed"), true),
    ] {
        let mut stage = Stage::new(&channel("duty", "pagerduty", ""));
        for (id, fields) in episode("first", "disk:/", "filling", "replaced") {
            stage.receive(id, fields);
        }
        stage.calls();
        later.iter().for_each(|(id, fields)| stage.receive(id, fields.clone()));
        assert_eq!(
            stage.calls().iter().any(|it| it.starts_with("duty first")),
            resolves,
            "{later:?}"
        );
    }
}

#[test]
fn open_alerts_held_back_ends_and_incidents_follow_a_rename() {
    let mut stage = Stage::new(&(hook("chat") + &channel("duty", "pagerduty", "")));
    ["open", "held", "incident"].into_iter().for_each(|id| stage.raise(id));
    stage.receive("incident", json!({"state": "cleared", "reason": "replaced"}));
    let silence = json!({"id": "s", "host": "db", "by": "operator", "from_ms": 0, "until_ms": MINUTE_MS, "timestamp_ms": 0});
    stage.notifier.triage.silences.receive(from_value::<SilenceMessage>(silence).unwrap(), 1);
    stage.receive("held", json!({"state": "cleared"}));
    let removal = json!({"host": "db", "successor": "sql", "timestamp_ms": 1});
    stage.notifier.apply_removal(&from_value(removal).unwrap());
    let triage = &stage.notifier.triage;
    let hosts = ["open", "held"].map(|id| triage.episodes.get(id).unwrap().current().host.as_str());
    assert_eq!(hosts, ["sql"; 2]);
    assert!(triage.incidents.open.keys().map(HostName::as_str).eq(["sql"]));
}
