//! Tests when the channels allow calls of the heartbeat URL.

use serde_json::json;

use super::resend::{MINUTE_MS, NONE, Stage, channel, hook};
use super::*;

const HEARTBEAT: &str = "heartbeat.url = 'http://127.0.0.1:1/'\n";

/// A hub whose channel `phone` has refused an alert, which has ended since.
fn after_failure(rules: &str) -> Stage {
    let mut stage = Stage::new(rules);
    assert!(stage.notifier.can_notify(), "nothing has failed yet");
    stage.refused = vec!["phone"];
    stage.raise("a");
    stage.calls();
    stage.receive("a", json!({"state": "cleared"}));
    stage.calls();
    stage
}

#[test]
fn one_working_channel_that_reaches_people_is_enough() {
    let log = "[reaction.other]\ntype = 'log'\n[[route]]\nto = ['other']\n";
    let unrouted = "[reaction.other]\ntype = 'webhook'\nurl = 'http://127.0.0.1:1/'\n";
    for (other, is_enough) in [
        (String::new(), false),
        (log.to_owned(), false),
        (unrouted.to_owned(), false),
        (format!("{unrouted}summary = 'daily'\n"), false),
        (channel("other", "exec", "kind=silent"), false),
        (channel("other", "exec", ""), true),
        (channel("other", "webhook", "kind=silent"), true),
    ] {
        let stage = after_failure(&(hook("phone") + &other));
        assert_eq!(stage.notifier.can_notify(), is_enough, "{other}");
        assert!(after_failure(&other).notifier.can_notify(), "without the phone: {other}");
    }
}

#[test]
fn a_failure_that_is_not_yet_lasting_does_not_stop_the_heartbeat() {
    let mut stage = Stage::new(&hook("phone"));
    for is_lasting in [false, true] {
        stage.notifier.record_failure(0, &FailedAttempt { cause: "503".into(), is_lasting }, 1);
        assert_eq!(stage.notifier.can_notify(), !is_lasting);
    }
}

#[test]
fn a_repaired_channel_is_noticed_without_a_new_alert() {
    let rules = HEARTBEAT.to_owned() + &hook("phone");
    let mut stage = after_failure(&rules);
    stage.restart(&rules);
    assert!(!stage.notifier.can_notify());
    let refused = ["phone notification:phone Recovered refused"];
    assert_eq!(stage.calls(), refused);
    assert_eq!(stage.calls_after(29_000), NONE);
    for _ in 0..9 {
        assert_eq!(stage.calls_after(15 * MINUTE_MS), refused);
    }
    stage.refused.clear();
    assert_eq!(stage.calls_after(15 * MINUTE_MS), ["phone notification:phone Recovered"]);
    assert!(stage.notifier.can_notify() && stage.notifier.hub.alerts.raised().is_empty());
    assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
}

#[test]
fn a_channel_is_probed_only_while_it_stops_a_heartbeat() {
    for rules in [hook("phone"), HEARTBEAT.to_owned() + &hook("phone") + &hook("other")] {
        assert_eq!(after_failure(&rules).calls_after(60 * MINUTE_MS), NONE, "{rules}");
    }
}

#[test]
fn a_probe_that_was_retried_says_how_long_the_channel_has_failed() {
    let rules = HEARTBEAT.to_owned() + &hook("phone");
    let mut stage = after_failure(&rules);
    stage.notifier.tick(MINUTE_MS);
    let (_, probe) = stage.notifier.take_notifications().remove(0);
    let sent = config(&rules).for_attempt(&probe.notification, 50 * MINUTE_MS + 1);
    assert!(sent.text().contains("delivered again. The problem lasted 50 min"), "{}", sent.text());
}
