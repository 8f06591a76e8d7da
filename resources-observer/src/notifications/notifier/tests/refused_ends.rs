//! Tests how a refused end relates to the other messages of its alert, and to a rename.

use serde_json::json;

use super::related::episode;
use super::resend::{MINUTE_MS, NONE, Stage, channel, delivery, hook};
use super::stream::silence;
use super::*;
use crate::notifications::delivery::ResendPolicy;

/// The channel `one`, whose notifications list a single alert.
pub(super) fn listing_one() -> String {
    hook("one").replace("url =", "list = 1\nurl =")
}

impl Stage {
    /// A stage whose channel `one` knows the alert `a` about an outage, and now refuses everything.
    pub(super) fn refusing(rules: &str) -> Self {
        let mut stage = Self::new(rules);
        stage.receive("a", json!({"kind": "failed"}));
        stage.calls();
        stage.refused = vec!["one"];
        stage
    }

    /// Ends the outage `number` of `a`, with that number as its note.
    pub(super) fn end_outage(&mut self, number: u64) {
        let mut end = episode("failed", number, true);
        end["note"] = number.to_string().into();
        self.receive("a", end);
    }

    /// Begins the outage `number` of `a`, which lasts long enough to notify.
    pub(super) fn announce_outage(&mut self, number: u64) {
        let mut reminder = episode("failed", number, false);
        (reminder["is_update"], reminder["repeat"]) = (false.into(), number.into());
        self.receive("a", reminder);
    }

    pub(super) fn reject(&mut self, notification: &Notification, resend_policy: ResendPolicy) {
        let listed = (0..notification.alerts.len()).collect();
        let all = Undelivered { listed, not_listed: true, resend_policy, ..Default::default() };
        self.notifier.record_settled(0, &notification.id, Some(&all), self.now_ms);
    }

    pub(super) fn refuse(&mut self, notification: &Notification) {
        self.reject(notification, ResendPolicy::AfterPause);
    }

    fn rename(&mut self, host: &str, successor: &str) {
        let removal = json!({"host": host, "successor": successor, "timestamp_ms": self.now_ms});
        self.notifier.apply_removal(&serde_json::from_value(removal).unwrap());
    }

    /// The next notification of the channel `one`.
    pub(super) fn take_one(&mut self) -> Notification {
        self.notifier.tick(self.now_ms);
        let mut outgoing = self.notifier.take_notifications().into_iter();
        outgoing.find(|(receiver, _)| *receiver == 0).unwrap().1.notification
    }
}

#[test]
fn it_outlasts_an_outage_that_notifies_nobody() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.end_outage(3);
    assert_eq!(stage.calls(), ["one a Recovered (3) refused"]);
    stage.refused.clear();
    stage.receive("a", episode("failed", 4, false));
    assert_eq!(stage.calls_after(MINUTE_MS), NONE);
    stage.end_outage(4);
    assert_eq!(stage.calls(), ["one a Recovered (3)"]);
}

#[test]
fn an_end_that_a_failure_delays_into_the_next_outage_is_followed_by_that_outage() {
    for missing in ["nothing", "the failure", "the outage", "the route"] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.refused.clear();
        stage.raise("b");
        let earlier = stage.take_one();
        if missing != "the failure" {
            let attempt = FailedAttempt { cause: "429".into(), is_lasting: false };
            stage.notifier.record_failure(0, &attempt, stage.now_ms);
        }
        stage.now_ms += 1;
        stage.end_outage(3);
        stage.now_ms += 1;
        if missing != "the outage" {
            stage.receive("a", episode("failed", 4, false));
        }
        if missing == "the route" {
            stage
                .notifier
                .reconfigure(config(&channel("one", "webhook", "host=other")), stage.now_ms);
        }
        stage.notifier.record_settled(0, &earlier.id, None, stage.now_ms);
        let mut calls = stage.calls();
        stage.end_outage(4);
        calls.extend(stage.calls());
        let expected = ["one a Recovered (3)", "one a", "one a Recovered (4)"];
        assert_eq!(calls, expected[..if missing == "nothing" { 3 } else { 1 }], "{missing}");
    }
}

#[test]
fn an_acknowledgement_does_not_leave_a_late_end_as_the_last_word() {
    for is_announced in [false, true] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.end_outage(3);
        let end = stage.take_one();
        let attempt = FailedAttempt { cause: "429".into(), is_lasting: false };
        stage.notifier.record_failure(0, &attempt, stage.now_ms);
        stage.receive("a", episode("failed", 4, false));
        if is_announced {
            stage.announce_outage(4);
        }
        stage.acknowledge("a");
        stage.notifier.record_settled(0, &end.id, None, stage.now_ms);
        assert_eq!(stage.calls(), ["one a refused"], "{is_announced}");
        stage.refused.clear();
        stage.restart(&hook("one"));
        assert_eq!(stage.calls_after(60 * MINUTE_MS), ["one a"], "{is_announced}");

        let change = |stage: &mut Stage, timestamp_ms: u64, withdrawn: bool| {
            let body = json!({
                "id": "a", "host": "db", "by": "Ada", "timestamp_ms": timestamp_ms,
                "withdrawn": withdrawn,
            });
            stage.notifier.receive(&delivery("db.acknowledgement", &body), stage.now_ms);
        };
        change(&mut stage, 8, true);
        stage.receive("a", json!({"kind": "failed", "repeat": 9}));
        let reminder = stage.take_one();
        stage.refuse(&reminder);
        change(&mut stage, 9, false);
        assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE, "it holds back a later reminder");
        stage.end_outage(4);
        assert_eq!(stage.calls_after(60 * MINUTE_MS), ["one a Recovered (4)"]);
    }
}

#[test]
fn a_success_while_it_waits_does_not_make_its_next_attempt_the_last() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.end_outage(3);
    stage.calls();
    stage.refused.clear();
    stage.receive("a", episode("failed", 4, false));
    stage.raise("b");
    assert_eq!(stage.calls(), ["one b"]);
    stage.refused = vec!["one"];
    stage.end_outage(4);
    assert_eq!(stage.calls(), ["one a Recovered (3) refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a Recovered (3)"]);
}

#[test]
fn the_end_of_a_later_outage_replaces_it() {
    for is_refused in [false, true] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.end_outage(3);
        stage.calls();
        stage.announce_outage(4);
        assert_eq!(stage.calls_after(MINUTE_MS), ["one a refused"]);
        stage.end_outage(4);
        if is_refused {
            assert_eq!(stage.calls(), ["one a Recovered (4) refused"]);
        }
        stage.refused.clear();
        assert_eq!(stage.calls_after(15 * MINUTE_MS), ["one a Recovered (4)"], "{is_refused}");
        assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
    }
}

#[test]
fn a_later_outage_that_notifies_leaves_no_trace_of_it() {
    for is_in_flight in [false, true] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.end_outage(3);
        let end = stage.take_one();
        if !is_in_flight {
            stage.refuse(&end);
        }
        stage.announce_outage(4);
        stage.refuse(&end);
        stage.refused.clear();
        assert_eq!(stage.calls(), ["one a"]);
        stage.refused = vec!["one"];
        stage.end_outage(4);
        assert_eq!(stage.calls(), ["one a Recovered (4) refused"]);
        stage.refused.clear();
        assert_eq!(stage.calls_after(MINUTE_MS), ["one a Recovered (4)"], "{is_in_flight}");
    }
}

#[test]
fn an_end_that_is_only_counted_replaces_it_and_is_sent_again() {
    for is_displaced in [false, true] {
        let mut stage = Stage::refusing(&listing_one());
        stage.end_outage(3);
        stage.calls();
        if !is_displaced {
            stage.raise("b");
        }
        stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
        stage.raise("b");
        let counting = stage.take_one();
        assert_eq!((&*counting.alerts[0].alert.id, counting.truncated), ("b", Some(1)));
        stage.refuse(&counting);
        stage.receive("b", json!({"state": "cleared"}));
        stage.refused.clear();
        assert_eq!(stage.calls_after(MINUTE_MS), ["one a Recovered"], "{is_displaced}");
    }
}

#[test]
fn counted_ends_outlast_an_outage_and_a_restart() {
    let mut stage = Stage::new(&listing_one());
    for id in ["a", "b"] {
        stage.raise(id);
        stage.calls();
    }
    ["a", "b"].into_iter().for_each(|id| stage.receive(id, json!({"state": "cleared"})));
    let counting = stage.take_one();
    stage.restart(&listing_one());
    assert_eq!(stage.take_one().id, counting.id);
    stage.reject(&counting, ResendPolicy::Soon);
    stage.now_ms += MINUTE_MS;
    assert_eq!(stage.take_one().group, counting.group);
}

#[test]
fn a_counted_end_is_left_out_with_its_beginning() {
    for is_beginning_in_flight in [false, true] {
        let mut stage = Stage::new(&listing_one());
        stage.raise("a");
        let beginning = is_beginning_in_flight.then(|| stage.take_one());
        stage.raise("b");
        stage.receive("a", json!({"state": "cleared"}));
        let lost = beginning.unwrap_or_else(|| stage.take_one());
        stage.reject(&lost, ResendPolicy::Soon);
        stage.now_ms += MINUTE_MS;
        let next = stage.take_one();
        assert_eq!((next.group.raised, next.group.cleared), (1, 0), "{is_beginning_in_flight}");
    }
}

#[test]
fn a_counted_end_does_not_follow_the_next_alert_about_its_problem() {
    let mut stage = Stage::refusing(&listing_one());
    stage.raise("b");
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    stage.receive("again", json!({"kind": "failed", "resource": "a"}));
    let counting = stage.take_one();
    assert_eq!(&*counting.alerts[0].alert.id, "again");
    let resend_policy = ResendPolicy::Soon;
    let count = Undelivered { not_listed: true, resend_policy, ..Default::default() };
    stage.notifier.record_settled(0, &counting.id, Some(&count), stage.now_ms);
    stage.now_ms += MINUTE_MS;
    assert_eq!(stage.take_one().group.cleared, 0);
}

#[test]
fn counted_ends_do_not_push_out_listed_ones() {
    let mut stage = Stage::new(&hook("one"));
    let ids = Vec::from_iter((0..400).map(|number| format!("a{number}")));
    ids.iter().for_each(|id| stage.raise(id));
    let beginnings = stage.take_one();
    stage.notifier.record_settled(0, &beginnings.id, None, stage.now_ms);
    ids.iter().for_each(|id| stage.receive(id, json!({"state": "cleared"})));
    let ends = stage.take_one();
    stage.refuse(&ends);
    stage.now_ms += MINUTE_MS;
    let again = stage.take_one();
    assert_eq!((&*again.alerts[0].alert.id, again.group.cleared), ("a0", 256));
}

#[test]
fn after_an_outage_of_the_channel_it_does_not_follow_what_replaces_it() {
    for (is_removed, expected) in [(false, "one a"), (true, "one a HostRemoved")] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.refused.clear();
        stage.end_outage(3);
        let end = stage.take_one();
        if is_removed {
            let removed = json!({"kind": "failed", "state": "cleared", "reason": "host_removed"});
            stage.receive("a", removed);
        } else {
            stage.announce_outage(4);
        }
        stage.reject(&end, ResendPolicy::Soon);
        assert_eq!(stage.calls_after(MINUTE_MS), [expected]);
    }
}

#[test]
fn it_is_left_out_with_a_reminder_that_was_its_beginning() {
    let mut stage = Stage::new(&hook("one"));
    stage.refused = vec!["one"];
    stage.raise("a");
    stage.calls();
    stage.receive("a", json!({"repeat": 1}));
    stage.receive("a", json!({"state": "cleared"}));
    assert_eq!(stage.calls(), ["one a refused", "one a Recovered refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
}

#[test]
fn it_follows_a_refused_reminder_of_a_channel_that_was_added_again() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.restart(&hook("two"));
    stage.calls();
    stage.restart(&hook("one"));
    stage.receive("a", json!({"kind": "failed", "repeat": 1}));
    assert!(stage.calls().contains(&"one a refused".to_owned()));
    stage.refused.clear();
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    assert!(stage.calls().contains(&"one a Recovered".to_owned()));
}

#[test]
fn it_is_kept_if_it_is_refused_with_an_escalation_that_was_no_beginning() {
    let escalation = "[[route]]\nto = ['one']\nafter = '2m'\ngroup = '1m'\n";
    let mut stage = Stage::refusing(&(hook("one") + escalation));
    assert_eq!(stage.calls_after(2 * MINUTE_MS), NONE);
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    assert_eq!(stage.calls(), ["one a refused", "one a Recovered refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a Recovered"]);
}

#[test]
fn it_is_kept_if_it_is_refused_with_a_reminder_in_a_group_whose_number_is_reused() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.restart(&hook("two"));
    stage.calls();
    stage.restart(&hook("one"));
    stage.receive("a", json!({"kind": "failed", "repeat": 1}));
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    assert!(stage.calls().contains(&"one a Recovered refused".to_owned()));
    stage.refused.clear();
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a Recovered"]);
}

#[test]
fn it_waits_for_an_end_that_a_silence_holds_back() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.end_outage(3);
    stage.calls();
    stage.refused.clear();
    stage.receive("a", episode("failed", 4, false));
    stage.notifier.receive(&silence(30 * MINUTE_MS), stage.now_ms);
    stage.receive("a", json!({"kind": "failed", "state": "cleared", "reason": "rule_removed"}));
    assert_eq!(stage.calls_after(MINUTE_MS), NONE);
    assert_eq!(stage.calls_after(60 * MINUTE_MS), ["one a RuleRemoved"]);
}

#[test]
fn it_follows_a_beginning_that_is_delivered_late() {
    let mut stage = Stage::new(&hook("one").replace("url =", "parallel = 2\nurl ="));
    stage.raise("a");
    let beginning = stage.take_one();
    stage.receive("a", json!({"state": "cleared"}));
    let end = stage.take_one();
    stage.refuse(&end);
    stage.notifier.record_settled(0, &beginning.id, None, stage.now_ms);
    assert_eq!(stage.calls(), ["one a Recovered"]);
}

#[test]
fn it_keeps_waiting_when_the_host_is_renamed() {
    for is_in_flight in [false, true] {
        let mut stage = Stage::refusing(&hook("one"));
        stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
        let end = stage.take_one();
        if !is_in_flight {
            stage.refuse(&end);
        }
        stage.rename("db", "pg");
        stage.refuse(&end);
        stage.refused.clear();
        let mut again = json!({"host": "pg", "kind": "failed", "resource": "a"});
        stage.receive("again", again.clone());
        assert_eq!(stage.calls_after(60 * MINUTE_MS), ["one again"], "{is_in_flight}");
        again["state"] = "cleared".into();
        stage.receive("again", again);
        assert_eq!(stage.calls(), ["one a Recovered", "one again Recovered"]);
    }
}

#[test]
fn an_end_that_is_sent_again_after_a_rename_still_precedes_the_next_problem() {
    let mut stage = Stage::refusing(&hook("one"));
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    let end = stage.take_one();
    stage.now_ms += 1_000;
    stage.receive("again", json!({"kind": "failed", "resource": "a"}));
    stage.rename("db", "pg");
    stage.reject(&end, ResendPolicy::Soon);
    stage.refused.clear();
    assert_eq!(stage.calls(), ["one a Recovered", "one again"]);
}

#[test]
fn it_keeps_the_first_name_of_its_host_if_any_channel_is_alertmanager() {
    for (kind, first_host) in [("webhook", None), ("alertmanager", Some("db"))] {
        let rules = hook("one") + &channel("other", kind, "host=web");
        let mut stage = Stage::refusing(&rules);
        stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
        stage.calls();
        stage.notifier.store().unwrap();
        stage.rename("db", "pg");
        stage.rename("pg", "sql");
        stage.restart(&rules);
        let end = stage.take_one().alerts.remove(0);
        assert_eq!(end.alert.host.as_str(), "sql");
        assert_eq!(end.first_host.as_ref().map(HostName::as_str), first_host);
    }
}
