//! Tests a notifier whose state is older than the stream, as after a restore.

use resources_model::contract::AlertDelivery;
use serde_json::{Value, json};

use super::resend::{MINUTE_MS, NONE, Stage, alert, delivery, hook};
use super::*;
use crate::heartbeat;
use crate::notifications::WorkerStatus;

const STARTED_MS: u64 = 60 * MINUTE_MS;
pub(super) const MAIL: &str = "[reaction.mail]\ntype = 'email'\nserver = 'a.example'\nfrom = 'a@b.c'\n\
                    to = ['b@b.c', 'c@b.c']\n[[route]]\nto = ['mail']\ngroup = '0s'\n";

/// A notifier that starts with a state from an hour ago, whose last delivery was at the time 1.
fn restored(rules: &str) -> Stage {
    let mut stage = Stage::new(rules);
    stage.raise("old");
    stage.receive("old", json!({"state": "cleared"}));
    stage.calls();
    stage.now_ms = STARTED_MS;
    stage.restart(rules);
    stage
}

/// Reads a message that the later process made in its first minute.
fn replay(stage: &mut Stage, id: &str, fields: Value) {
    stage.notifier.replay(&delivery("db.alert", &alert(id, MINUTE_MS, fields)), MINUTE_MS);
}

fn delivered(channel: &str, id: &str, fields: Value) -> AlertDelivery {
    AlertDelivery::new(&alert(id, MINUTE_MS, fields), channel, 2 * MINUTE_MS, false)
}

fn report(stage: &mut Stage, deliveries: impl IntoIterator<Item = AlertDelivery>) {
    let mut heartbeat = Heartbeat::new(Heartbeat::EVERY_MS, Vec::new());
    heartbeat.deliveries.extend(deliveries);
    stage.notifier.adopt_heartbeat(&heartbeat);
}

fn cleared() -> Value {
    json!({"state": "cleared"})
}

#[test]
fn what_a_later_process_has_delivered_is_not_sent_again() {
    for (at_ms, has_failed, is_adopted) in [
        (2, false, true),
        (STARTED_MS - 1, false, true),
        (2, true, false),
        (1, false, false),
        (STARTED_MS, false, false),
    ] {
        let mut stage = restored(&(hook("one") + &hook("two")));
        ["a", "b"].into_iter().for_each(|id| replay(&mut stage, id, json!({})));
        report(
            &mut stage,
            [AlertDelivery::new(&alert("b", 1, json!({})), "two", at_ms, has_failed)],
        );
        let all = ["one a", "one b", "two a", "two b"];
        assert_eq!(stage.calls(), all[..if is_adopted { 3 } else { 4 }], "{at_ms} {has_failed}");
        stage.receive("b", cleared());
        assert_eq!(stage.calls(), ["one b Recovered", "two b Recovered"]);
    }
}

#[test]
fn a_delivery_also_stands_for_the_earlier_messages_of_its_alert() {
    let reminder = json!({"repeat": 1});
    for (reported, left) in [(json!({}), 2), (reminder.clone(), 1), (cleared(), 0)] {
        let mut stage = restored(&hook("one"));
        [json!({}), reminder.clone(), cleared()]
            .into_iter()
            .for_each(|it| replay(&mut stage, "a", it));
        report(&mut stage, [delivered("one", "a", reported)]);
        assert_eq!(stage.calls().len(), left);
    }
}

#[test]
fn the_delivery_of_one_episode_does_not_stand_for_a_later_one() {
    let latest_ms = MINUTE_MS + 1;
    let recurrence = json!({"episodes": 2, "first_ms": MINUTE_MS, "latest_ms": latest_ms});
    for (episode_ms, left) in [(None, 1), (Some(MINUTE_MS), 1), (Some(latest_ms), 0)] {
        let mut stage = restored(&hook("one"));
        replay(&mut stage, "a", json!({"progress": {"revision": 2, "recurrence": recurrence}}));
        let mut delivery = delivered("one", "a", json!({}));
        delivery.episode_ms = episode_ms;
        report(&mut stage, [delivery]);
        assert_eq!(stage.calls().len(), left, "{episode_ms:?}");
    }
}

#[test]
fn a_delivery_that_is_reported_before_its_alert_is_in_the_stream_counts() {
    for has_end in [false, true] {
        let mut stage = restored(&hook("one"));
        let end = has_end.then(|| delivered("one", "a", cleared()));
        report(&mut stage, [delivered("one", "a", json!({}))].into_iter().chain(end));
        for (id, fields) in [("b", json!({})), ("a", json!({})), ("a", cleared())] {
            replay(&mut stage, id, fields);
        }
        assert_eq!(stage.calls(), ["one b", "one a Recovered"][..if has_end { 1 } else { 2 }]);
    }
}

#[test]
fn a_notification_that_was_in_flight_is_dropped_only_where_it_was_delivered() {
    let rules = hook("one") + &hook("two");
    let mut stage = Stage::new(&rules);
    for id in ["a", "b"] {
        stage.raise(id);
        stage.notifier.tick(1);
    }
    stage.now_ms = STARTED_MS;
    stage.restart(&rules);
    report(&mut stage, [delivered("one", "a", json!({}))]);
    let mut calls = stage.calls();
    calls.sort();
    assert_eq!(calls, ["one b", "two a", "two b"]);
}

#[test]
fn a_failing_channel_stays_failing_and_its_addresses_get_the_alert_again() {
    for (failing, is_repeated) in [("mail", true), ("one", false)] {
        let rules = MAIL.to_owned() + &hook("one");
        let mut later = Stage::new(&rules);
        later.refused = vec![failing];
        later.raise("x");
        later.calls_after(MINUTE_MS);
        let index = later.notifier.receivers.indexes_of(failing)[0];
        let attempt = FailedAttempt { cause: "400".into(), is_lasting: true };
        later.notifier.record_failure(index, &attempt, 2 * MINUTE_MS);
        let mut heartbeat = later.notifier.take_heartbeat();
        heartbeat.deliveries = ["mail", "one"].map(|it| delivered(it, "a", json!({}))).into();

        let mut stage = restored(&rules);
        replay(&mut stage, "a", json!({}));
        stage.notifier.adopt_heartbeat(&heartbeat);
        assert_eq!(stage.notifier.receivers.statuses(), heartbeat.targets);
        let calls = stage.calls().into_iter().filter(|call| call.ends_with(" a"));
        assert_eq!(Vec::from_iter(calls), ["mail a"; 2][..if is_repeated { 2 } else { 0 }]);
    }
}

#[test]
fn an_escalation_is_not_repeated_and_its_channel_gets_the_end() {
    for is_over in [false, true] {
        let mut stage = restored(&(hook("on-call") + "after = '15m'"));
        replay(&mut stage, "a", json!({}));
        if is_over {
            replay(&mut stage, "a", cleared());
        }
        let mut escalation = delivered("on-call", "a", json!({}));
        escalation.unacknowledged_ms = Some(15 * MINUTE_MS);
        report(&mut stage, [escalation.clone(), escalation]);
        if !is_over {
            assert_eq!(stage.calls_after(STARTED_MS), NONE);
            stage.receive("a", cleared());
        }
        assert_eq!(stage.calls(), ["on-call a Recovered"]);
    }
}

#[test]
fn its_own_escalation_gets_one_end_although_the_clock_was_set() {
    let rules = hook("on-call") + "after = '10s'";
    for (by_ms, restarts) in [(90 * 60_000, false), (-30_000, true)] {
        let mut stage = restored(&rules);
        stage.raise("a");
        assert_eq!(stage.calls_after(20_000), ["on-call a"]);
        let status = WorkerStatus { known_since_ms: 0, heartbeat: stage.notifier.take_heartbeat() };
        let heartbeat = heartbeat::message(status, stage.now_ms).unwrap();
        let step = ClockStep { by_ms, before: STARTED_MS..=stage.now_ms };
        stage.now_ms = stage.now_ms.strict_add_signed(by_ms);
        stage.notifier.shift_clock(&step, stage.now_ms);
        let end = alert("a", stage.now_ms, cleared());
        stage.receive("a", cleared());
        assert_eq!(stage.calls(), ["on-call a Recovered"]);

        // The broker is back, and takes the end before the heartbeat.
        let mut stream = [delivery("db.alert", &end), (&heartbeat).into()];
        for (offset, message) in (0..).zip(&mut stream) {
            message.offset = Some(offset);
            stage.notifier.receive(message, stage.now_ms);
            assert_eq!(stage.calls(), NONE, "{by_ms}");
            stage.notifier.store().unwrap();
        }
        if restarts {
            stage.now_ms += MINUTE_MS;
            stage.restart(&rules);
            assert_eq!(stage.notifier.position, stream[1].position(), "it would be read again");
        }
    }
}

#[test]
fn an_escalation_waits_for_the_engine_after_a_start() {
    let mut stage = restored(&(hook("on-call") + "after = '10s'"));
    replay(&mut stage, "a", json!({}));
    stage.raise("b");
    assert_eq!(stage.calls_after(10_000), ["on-call b"]);
    assert_eq!(stage.calls_after(19_999), NONE);
    assert_eq!(stage.calls_after(1), ["on-call a"]);
}

#[test]
fn an_alert_about_the_hub_that_a_later_process_raised_is_continued() {
    let disk =
        json!({"host": Alert::PIPELINE, "resource": AlertMessage::HUB_DISK, "kind": "failed"});
    for (id, at_ms, is_adopted) in [
        ("reactions-1", MINUTE_MS, true),
        ("reactions-1", STARTED_MS, false),
        ("1", MINUTE_MS, false),
    ] {
        let mut stage = restored(&hook("one"));
        let mut message = alert(id, at_ms, disk.clone());
        for (state, count) in [
            (AlertState::Raised, 1),
            (AlertState::Raised, 1),
            (AlertState::Cleared, 0),
            (AlertState::Raised, 0),
        ] {
            message.state = state;
            stage.notifier.replay(&delivery("resources.pipeline.alert", &message), at_ms);
            assert_eq!(
                stage.notifier.hub.alerts.raised().len(),
                if is_adopted { count } else { 0 }
            );
        }
    }
}

#[test]
fn a_silence_that_was_over_holds_back_no_alert_that_is_read_after_it() {
    let mut stage = restored(&hook("one"));
    let silence = |host: &str, from_ms: u64| {
        let until_ms = from_ms + 5 * MINUTE_MS;
        let body = json!({"id": host, "host": host, "by": "operator", "timestamp_ms": from_ms, "from_ms": from_ms, "until_ms": until_ms});
        delivery(&format!("{host}.silence"), &body)
    };
    stage.notifier.replay(&silence("db", 1), 1);
    replay(&mut stage, "muted", json!({}));
    replay(&mut stage, "muted", cleared());
    stage.notifier.replay(&silence("web", 10 * MINUTE_MS), 10 * MINUTE_MS);
    replay(&mut stage, "a", json!({}));
    replay(&mut stage, "a", cleared());
    assert_eq!(stage.calls(), ["one a", "one a Recovered"]);
}

#[test]
fn a_first_start_sends_none_of_the_older_alerts_in_the_stream() {
    let mut stage = Stage::new("");
    stage.now_ms = STARTED_MS;
    stage.notifier = Notifier::open(config(RULES), &Location::Memory, STARTED_MS).unwrap();
    replay(&mut stage, "a", json!({}));
    replay(&mut stage, "a", cleared());
    assert_eq!(stage.calls(), NONE);
}

#[test]
fn a_new_state_sends_the_end_of_an_open_alert_that_its_predecessor_has_delivered() {
    let rules = hook("one");
    let mut stage = Stage::new(&rules);
    stage.now_ms = STARTED_MS;
    stage.notifier = Notifier::open(config(&rules), &Location::Memory, STARTED_MS).unwrap();
    ["open", "over", "unsent"].into_iter().for_each(|id| replay(&mut stage, id, json!({})));
    report(&mut stage, ["open", "over"].map(|id| delivered("one", id, json!({}))));
    replay(&mut stage, "over", cleared());
    assert_eq!(stage.calls(), NONE);
    ["open", "unsent"].into_iter().for_each(|id| stage.receive(id, cleared()));
    assert_eq!(stage.calls(), ["one open Recovered"]);
}

#[test]
fn an_end_follows_an_adopted_beginning_although_its_former_group_is_refused() {
    // The end comes before the report, after it, or after the refusal.
    for end_at in 0..3 {
        let mut stage = restored(&hook("one"));
        for (id, fields) in [("a", json!({})), ("a", json!({"repeat": 1})), ("b", json!({}))] {
            replay(&mut stage, id, fields);
        }
        for step in 0..3 {
            if step == end_at {
                stage.receive("a", cleared());
            }
            if step == 0 {
                report(&mut stage, [delivered("one", "a", json!({}))]);
            } else if step == 1 {
                stage.refused = vec!["one"];
                assert!(stage.calls().contains(&"one a refused".to_owned()));
                stage.refused.clear();
            }
        }
        assert!(stage.calls_after(MINUTE_MS).contains(&"one a Recovered".to_owned()), "{end_at}");
    }
}
