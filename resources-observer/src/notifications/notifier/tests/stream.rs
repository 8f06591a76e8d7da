//! Tests what the notifier reads from the stream of alerts, what it stores, and what it publishes.

use resources_model::calendar::DAY_MS;
use serde_json::json;

use super::resend::{MINUTE_MS, NONE, Stage, alert, channel, delivery, hook};
use super::*;
use crate::notifications::delivery::ResendPolicy;

/// Stores the state. Returns whether that wrote anything.
fn writes(stage: &mut Stage) -> bool {
    let before = stage.notifier.store.state.connection().total_changes();
    stage.notifier.store().unwrap();
    stage.notifier.store.state.connection().total_changes() > before
}

fn report() -> serde_json::Value {
    json!({"hosts": [], "rules": [], "notifications": [], "known_since_ms": 0, "timestamp_ms": 1})
}

pub(super) fn silence(until_ms: u64) -> Delivery {
    let body = json!({"id": "s", "host": "db", "by": "operator", "timestamp_ms": 1, "from_ms": 1, "until_ms": until_ms});
    delivery("db.silence", &body)
}

#[test]
fn acknowledgements_and_silences_are_read_and_other_messages_are_counted() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    stage.calls();
    let acknowledgement = json!({"id": "a", "host": "db", "by": "operator", "timestamp_ms": 1});
    stage.notifier.receive(&delivery("db.acknowledgement", &acknowledgement), 1);
    stage.receive("a", json!({"repeat": 1}));
    stage.notifier.receive(&silence(MINUTE_MS), 1);
    stage.raise("b");
    assert_eq!((stage.calls(), stage.calls_after(MINUTE_MS)), (vec![], vec!["one b".into()]));

    for (topic, count) in [(Report::KEY, 0), ("db.other", 1), ("db.alert", 2)] {
        stage.notifier.receive(&delivery(topic, &report()), stage.now_ms);
        assert_eq!(stage.notifier.invalid_messages, count);
    }
    stage.notifier.log_summary();
    assert_eq!(stage.notifier.invalid_messages, 0);
}

#[test]
fn the_position_is_stored_after_each_other_message_and_after_forty_reports() {
    let mut stage = Stage::new(&hook("one"));
    let mut is_stored = |topic| {
        stage.notifier.receive(&delivery(topic, &report()), 1);
        stage.notifier.tick(1);
        assert!(!stage.notifier.has_routine_changes());
        writes(&mut stage)
    };
    assert!(is_stored("db.other"));
    assert_eq!(Vec::from_iter((1..=80).filter(|_| is_stored(Report::KEY))), [40, 80]);
}

#[test]
fn an_alert_that_has_ended_is_not_sent_again_after_a_restart() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    stage.receive("a", json!({"state": "cleared"}));
    stage.calls();
    stage.restart(&hook("one"));
    stage.raise("a");
    assert_eq!(stage.calls(), NONE);
}

#[test]
fn a_reload_keeps_the_outbox_of_a_channel_and_gives_a_new_one_the_open_alerts() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    stage.notifier.reconfigure(config(&(hook("new") + &hook("one"))), 1);
    assert!(stage.notifier.take_status_change());
    assert_eq!(stage.calls(), ["new a", "one a"]);
}

#[test]
fn an_alert_that_a_channel_lacks_waits_for_the_end_of_a_silence() {
    let mut stage = Stage::new("");
    stage.raise("a");
    stage.notifier.receive(&silence(MINUTE_MS), 1);
    stage.restart(&hook("one"));
    assert_eq!(stage.calls(), NONE);
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a"]);
}

#[test]
fn after_an_outage_of_a_channel_its_alerts_and_recent_ends_wait_for_a_minute() {
    for (end_age_ms, count) in [(7 * DAY_MS - 1, 2), (7 * DAY_MS, 1)] {
        let mut stage = Stage::new(&hook("one"));
        stage.raise("over");
        stage.calls();
        (stage.refused, stage.resend_policy) = (vec!["one"], ResendPolicy::Soon);
        stage.receive("over", json!({"state": "cleared"}));
        stage.raise("open");
        stage.calls_after(end_age_ms);
        stage.refused.clear();
        assert_eq!(stage.calls_after(MINUTE_MS - 1), NONE);
        assert_eq!(stage.calls_after(1).len(), count);
    }
}

#[test]
fn the_pause_between_probes_doubles() {
    let mut stage =
        Stage::new(&("heartbeat.url = 'http://127.0.0.1:1/'\n".to_owned() + &hook("one")));
    stage.notifier.record_failure(0, &FailedAttempt { cause: "400".into(), is_lasting: true }, 1);
    stage.refused = vec!["one"];
    let probed =
        (0..=7).filter(|step| !stage.calls_after(if *step == 0 { 0 } else { 30_000 }).is_empty());
    assert_eq!(Vec::from_iter(probed), [0, 1, 3, 7]);
}

#[test]
fn a_heartbeat_has_a_hundred_deliveries_and_no_refreshes() {
    let mut stage = Stage::new(&channel("manager", "alertmanager", ""));
    for number in 0..101 {
        stage.raise(&number.to_string());
        stage.calls();
    }
    let take = |stage: &mut Stage| {
        (stage.notifier.take_status_change(), stage.notifier.take_heartbeat().deliveries.len())
    };
    assert_eq!([(); 3].map(|()| take(&mut stage)), [(true, 100), (true, 1), (false, 0)]);

    let mut stage = Stage::new(&channel("manager", "alertmanager", ""));
    stage.raise("a");
    stage.calls();
    take(&mut stage);
    assert_eq!(stage.calls_after(MINUTE_MS), ["manager a"]);
    assert_eq!(take(&mut stage), (false, 0));
}

#[test]
fn a_notification_is_stored_before_it_is_sent_and_again_when_it_is_delivered() {
    let mut stage = Stage::new(&hook("one"));
    for id in ["a", "b"] {
        stage.raise(id);
        writes(&mut stage);
        stage.notifier.tick(1);
        assert!(writes(&mut stage));
        let (receiver, sent) = stage.notifier.take_notifications().remove(0);
        stage.notifier.record_settled(receiver, &sent.notification.id, None, 1);
        assert!(writes(&mut stage) && !writes(&mut stage));
    }
}

#[test]
fn a_ledger_is_stored_after_a_downtime_and_dropped_when_it_is_of_no_use() {
    let rules = "reaction.mail = { type = 'log', summary = 'daily' }";
    let with_ledger = || {
        let mut stage = Stage::new(rules);
        stage.notifier.summarize(Some(&SummaryInput::default()), 0, 2 * DAY_MS);
        assert!(writes(&mut stage));
        stage
    };
    let has_ledger = |stage: &Stage| json!(stage.notifier.hub).get("ledgers").is_some();
    for (absence_ms, now_ms, is_written, stays) in
        [(0, 2 * DAY_MS, false, true), (1, 2 * DAY_MS, true, true), (0, DAY_MS - 1, false, false)]
    {
        let mut stage = with_ledger();
        stage.notifier.summarize(None, absence_ms, now_ms);
        assert_eq!((writes(&mut stage), has_ledger(&stage)), (is_written, stays));
    }
    let mut stage = with_ledger();
    stage.restart("reaction.mail = { type = 'log' }");
    stage.notifier.summarize(None, 0, 2 * DAY_MS);
    assert_eq!((writes(&mut stage), has_ledger(&stage)), (true, false));
}

fn take_unpublished(stage: &mut Stage) -> Vec<AlertMessage> {
    let next = || stage.notifier.unpublished().cloned().inspect(|it| stage.notifier.confirm(it));
    std::iter::from_fn(next).collect()
}

#[test]
fn the_alerts_about_the_hub_are_published_in_order_with_their_own_times() {
    let mut stage = Stage::new("");
    let disk = |free_bytes| Disk { total_bytes: 1 << 40, free_bytes, broker_limit: 0 };
    let enough_bytes = disk(0).low_bytes() / 10 * 11;
    for (now_ms, free_bytes) in [(1, 0), (2, enough_bytes - 1), (3, enough_bytes)] {
        stage.notifier.evaluate_storage(Some(disk(free_bytes)), &[], now_ms);
    }
    let published = take_unpublished(&mut stage).into_iter().map(|it| (it.state, it.timestamp_ms));
    assert_eq!(Vec::from_iter(published), [(AlertState::Raised, 1), (AlertState::Cleared, 3)]);
}

#[test]
fn a_new_stream_gets_the_last_64_ends_and_an_alert_again_that_changed_before_its_copy_arrived() {
    let mut stage = Stage::new("");
    for number in 0..70 {
        let end = alert(&number.to_string(), 1, json!({"state": "cleared"}));
        stage.notifier.receive(&delivery("db.alert", &end), 1);
    }
    ["same", "changed"].into_iter().for_each(|id| stage.raise(id));
    stage.notifier.hub.publish_queue.republish(&stage.notifier.triage.episodes);
    let copies = take_unpublished(&mut stage);
    assert_eq!((copies.len(), &*copies[0].id), (66, "6"));
    stage.receive("changed", json!({"is_update": true, "progress": {"revision": 1}}));
    copies.iter().for_each(|copy| stage.notifier.receive(&delivery("db.alert", copy), 1));
    let again =
        take_unpublished(&mut stage).into_iter().map(|it| (it.progress().revision, it.alert.id));
    assert_eq!(Vec::from_iter(again), [(1, "changed".into())]);
}

#[test]
fn a_silence_keeps_its_length_when_the_clock_is_set_forward() {
    let mut stage = Stage::new(&hook("one"));
    stage.notifier.receive(&silence(MINUTE_MS + 1), 1);
    stage.raise("a");
    stage.now_ms += DAY_MS;
    stage
        .notifier
        .shift_clock(&ClockStep { by_ms: DAY_MS.cast_signed(), before: 0..=1 }, stage.now_ms);
    assert_eq!(stage.calls_after(MINUTE_MS - 1), NONE);
    assert_eq!(stage.calls_after(1), ["one a"]);
}

#[test]
fn a_silence_ends_although_the_clock_is_set_back_just_then() {
    let mut stage = Stage::new(&hook("one"));
    stage.notifier.receive(&silence(DAY_MS), 1);
    stage.raise("a");
    let step = ClockStep { by_ms: -1_000, before: 0..=DAY_MS };
    stage.now_ms = DAY_MS - 1_000;
    stage.notifier.shift_clock(&step, stage.now_ms);
    assert_eq!(stage.calls(), ["one a"]);
}

#[test]
fn the_alert_about_a_channel_that_loses_its_route_is_no_recovery() {
    let mut stage = Stage::new(&(hook("chat") + &hook("phone")));
    stage.notifier.record_failure(1, &FailedAttempt { cause: "400".into(), is_lasting: true }, 1);
    stage.calls();
    stage.restart(
        &(hook("chat") + "[reaction.phone]\ntype = 'webhook'\nurl = 'http://127.0.0.1:1/'"),
    );
    assert_eq!(stage.calls(), ["chat notification:phone RuleRemoved"]);
}

#[test]
fn only_an_alert_with_an_incident_is_kept_after_it_was_replaced() {
    let mut stage = Stage::new(&hook("chat"));
    stage.raise("a");
    stage.receive("a", json!({"state": "cleared", "reason": "replaced"}));
    assert!(stage.notifier.triage.incidents.open.is_empty());
}

#[test]
fn alertmanager_is_refreshed_under_the_name_that_an_alert_was_raised_with() {
    let mut stage = Stage::new(&channel("manager", "alertmanager", ""));
    stage.raise("a");
    stage.calls();
    let removal = json!({"host": "db", "successor": "sql", "timestamp_ms": 1});
    stage.notifier.apply_removal(&serde_json::from_value(removal).unwrap());
    stage.notifier.tick(2 * MINUTE_MS);
    let refresh = stage.notifier.take_notifications().remove(0).1.notification.alerts.remove(0);
    assert_eq!(refresh.first_host, "db".parse().ok());
}

#[test]
fn a_new_text_alone_is_stored_after_half_a_minute() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    stage.calls();
    writes(&mut stage);
    stage.receive("a", json!({"is_update": true, "note": "new", "progress": {"revision": 1}}));
    let is_written =
        [0, 29_999, 1].map(|wait_ms| stage.calls_after(wait_ms).is_empty() && writes(&mut stage));
    assert_eq!(is_written, [false, false, true]);
}

#[test]
fn a_confirmation_of_the_broker_is_stored() {
    let mut stage = Stage::new("");
    stage.notifier.evaluate_storage(None, &[FallbackReason::Damaged("damaged".into())], 1);
    writes(&mut stage);
    assert_eq!(take_unpublished(&mut stage).len(), 1);
    assert!(writes(&mut stage));
}

#[test]
fn a_failure_that_names_its_address_is_not_prefixed_with_it() {
    let mut stage = Stage::new(catch_up::MAIL);
    let attempt = FailedAttempt { cause: "b@b.c is unknown".into(), is_lasting: true };
    stage.notifier.record_failure(0, &attempt, 1);
    assert_eq!(stage.notifier.receivers.status_of(0).last_failure, Some(attempt.cause.into()));
}

#[test]
fn an_alert_whose_reminder_is_refused_beside_it_counts_as_delivered() {
    let mut stage = Stage::new(&hook("one"));
    stage.raise("a");
    stage.receive("a", json!({"repeat": 1}));
    stage.notifier.tick(1);
    let (receiver, InFlight { notification, .. }) = stage.notifier.take_notifications().remove(0);
    let resend_policy = ResendPolicy::AfterPause;
    let undelivered = Undelivered { listed: [1].into(), resend_policy, ..Undelivered::default() };
    stage.notifier.record_settled(receiver, &notification.id, Some(&undelivered), 1);
    assert!(stage.notifier.receivers.any_works(0), "it has accepted the other message");
    stage.now_ms += DAY_MS;
    let again = stage.take_one();
    assert_eq!(again.alerts[0].alert.repeat, Some(1), "only the reminder is sent again");
    stage.refuse(&again);
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls_after(DAY_MS), ["one a Recovered"]);
}

#[test]
fn the_end_of_a_silence_is_reported_and_stored_once() {
    let mut stage = Stage::new("");
    let mut body = json!({"id": "s", "host": "db", "by": "operator", "timestamp_ms": 1, "from_ms": 1, "until_ms": 100});
    body["maintenance"] = true.into();
    stage.notifier.receive(&delivery("db.silence", &body), 7);
    let triage = &mut stage.notifier.triage;
    assert_eq!(triage.silences.last_change_ms(), 7);
    let is_changed = [99, 100, 101, 9 * DAY_MS].map(|now_ms| {
        triage.mark_stored();
        triage.end_silences(now_ms);
        !triage.silences.changed.is_empty()
    });
    assert_eq!(is_changed, [false, true, false, true]);
}

#[test]
fn the_alert_about_a_failing_channel_reaches_people_although_a_log_gets_it() {
    let log = "[reaction.log]\ntype = 'log'\n[[route]]\nto = ['log']\ngroup = '0s'\n";
    let mut stage = Stage::new(&(channel("chat", "webhook", "host=web") + log + &hook("phone")));
    stage.notifier.record_failure(2, &FailedAttempt { cause: "400".into(), is_lasting: true }, 1);
    assert_eq!(stage.calls(), ["chat notification:phone (400)", "log notification:phone (400)"]);
}

#[test]
fn an_update_and_a_removal_are_read_from_reports() {
    let mut stage = Stage::new("");
    stage.raise("a");
    let update =
        alert("a", 1, json!({"is_update": true, "note": "new", "progress": {"revision": 1}}));
    let removal = json!({"host": "db", "successor": "sql", "timestamp_ms": 1});
    for (field, content) in [("alert_update", json!(update)), ("removal", removal)] {
        let mut body = report();
        body[field] = content;
        stage.notifier.receive(&delivery(Report::KEY, &body), 1);
    }
    let current = stage.notifier.triage.episodes.current("a").unwrap();
    assert_eq!((current.host.as_str(), current.note.as_deref()), ("sql", Some("new")));
}

#[test]
fn a_notifier_whose_file_is_damaged_says_so() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("state");
    assert_eq!(open(&path, RULES).displaced(), None);
    std::fs::write(&path, [7; 4_096]).unwrap();
    assert!(matches!(open(&path, RULES).displaced(), Some(FallbackReason::Damaged(_))));
}

#[test]
fn a_silenced_alert_from_the_engine_is_stored_at_once() {
    let mut stage = Stage::new(RULES);
    stage.notifier.receive(&silence(MINUTE_MS), 1);
    writes(&mut stage);
    stage.raise("a");
    stage.restart(RULES);
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a", "other a"]);
}

#[cfg(feature = "test-support")]
#[test]
fn an_alert_is_in_flight_until_every_channel_has_responded() {
    let mut stage = Stage::new(RULES);
    stage.raise("a");
    assert!(!stage.notifier.has_in_flight());
    stage.notifier.tick(1);
    let outgoing = stage.notifier.take_notifications();
    assert_eq!(outgoing.len(), 2);
    for (receiver, sent) in outgoing {
        assert!(stage.notifier.has_in_flight());
        stage.notifier.record_settled(receiver, &sent.notification.id, None, 1);
    }
    assert!(!stage.notifier.has_in_flight());
}
