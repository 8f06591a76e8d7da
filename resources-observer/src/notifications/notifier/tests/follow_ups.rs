//! Tests rejected reminders, escalations and new outages of an alert that the channel knows.

use serde_json::json;

use super::refused_ends::listing_one;
use super::related::episode;
use super::resend::{MINUTE_MS, NONE, Stage, channel, delivery, hook};
use super::*;
use crate::notifications::delivery::ResendPolicy;

/// A stage whose channel has refused a reminder of `a`, and works again.
fn after_refused_reminder() -> Stage {
    let mut stage = Stage::refusing(&hook("one"));
    stage.receive("a", json!({"kind": "failed", "repeat": 1}));
    assert_eq!(stage.calls(), ["one a refused"]);
    stage.refused.clear();
    stage
}

#[test]
fn a_later_outage_is_sent_again_while_it_lasts() {
    for policy in [ResendPolicy::Soon, ResendPolicy::AfterPause] {
        for (is_over, expected) in [(false, "one a"), (true, "one a Recovered (4)")] {
            let mut stage = Stage::refusing(&hook("one"));
            stage.refused.clear();
            stage.end_outage(3);
            stage.calls();
            stage.announce_outage(4);
            let outage = stage.take_one();
            stage.reject(&outage, policy);
            if is_over {
                stage.end_outage(4);
            } else {
                stage.restart(&hook("one"));
            }
            assert_eq!(stage.calls_after(MINUTE_MS), [expected], "{policy:?}");
            stage.receive("a", episode("failed", 5, false));
            assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
        }
    }
}

#[test]
fn a_later_outage_that_is_only_counted_is_sent_again_until_it_is_taken() {
    let mut stage = Stage::refusing(&listing_one());
    stage.refused.clear();
    stage.end_outage(3);
    stage.calls();
    stage.receive("b", json!({"kind": "silent"}));
    stage.announce_outage(4);
    let counting = stage.take_one();
    assert_eq!(&*counting.alerts[0].alert.id, "b");
    stage.refuse(&counting);
    stage.receive("b", json!({"kind": "silent", "state": "cleared"}));
    stage.refused = vec!["one"];
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(2 * MINUTE_MS), ["one a"]);
}

#[test]
fn it_is_sent_again_as_the_same_message() {
    let rules = hook("one") + "[[route]]\nto = ['one']\nafter = '10m'\ngroup = '0s'\n";
    for is_reminder in [false, true] {
        let mut stage = Stage::refusing(&rules);
        stage.now_ms += if is_reminder { MINUTE_MS } else { 10 * MINUTE_MS };
        if is_reminder {
            stage.receive("a", json!({"kind": "failed", "since_ms": 1, "repeat": 1}));
        }
        let refused = stage.take_one();
        stage.refuse(&refused);
        stage.now_ms += MINUTE_MS;
        let again = stage.take_one();
        assert_eq!(again.id, refused.id);
        assert_eq!(again.alerts[0].alert, refused.alerts[0].alert);
        assert_eq!(again.alerts[0].unacknowledged_ms.is_none(), is_reminder);
    }
}

#[test]
fn it_still_says_that_the_problem_got_worse_after_an_update() {
    let mut stage = Stage::refusing(&hook("one"));
    let progress = |revision| json!({"revision": revision, "worse_revision": 2});
    stage.receive("a", json!({"kind": "failed", "repeat": 1, "progress": progress(2)}));
    stage.calls();
    stage.receive("a", json!({"kind": "failed", "is_update": true, "progress": progress(3)}));
    stage.now_ms += MINUTE_MS;
    let progress = stage.take_one().alerts[0].alert.progress();
    assert_eq!((progress.revision, progress.is_worse()), (3, true));
}

#[test]
fn it_waits_while_its_alert_is_acknowledged() {
    let mut stage = after_refused_reminder();
    for (withdrawn, expected) in [(false, &NONE[..]), (true, &["one a"])] {
        let body = json!({
            "id": "a", "host": "db", "by": "Ada", "timestamp_ms": 1, "withdrawn": withdrawn,
        });
        stage.notifier.receive(&delivery("db.acknowledgement", &body), stage.now_ms);
        assert_eq!(stage.calls_after(60 * MINUTE_MS), expected);
    }
}

#[test]
fn it_is_dropped_with_its_route() {
    let mut stage = after_refused_reminder();
    stage.restart(&channel("one", "webhook", "host=web"));
    assert_eq!(stage.calls_after(60 * MINUTE_MS), NONE);
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered"]);
}

#[test]
fn it_is_sent_again_although_the_beginning_in_its_notification_was_delivered() {
    let mut stage = Stage::new(&hook("one"));
    stage.receive("a", json!({"kind": "failed"}));
    stage.end_outage(3);
    stage.announce_outage(4);
    let split = stage.take_one();
    let resend_policy = ResendPolicy::Soon;
    let last = Undelivered { listed: [2].into(), resend_policy, ..Default::default() };
    stage.notifier.record_settled(0, &split.id, Some(&last), stage.now_ms);
    assert_eq!(stage.calls_after(MINUTE_MS), ["one a"]);
}

#[test]
fn its_refusals_do_not_count_against_the_end() {
    let mut stage = after_refused_reminder();
    stage.refused = vec!["a"];
    stage.raise("b");
    assert_eq!(stage.calls(), ["one b", "one a refused"]);
    stage.receive("a", json!({"kind": "failed", "state": "cleared"}));
    assert_eq!(stage.calls(), ["one a Recovered refused"]);
    stage.refused.clear();
    assert_eq!(stage.calls_after(15 * MINUTE_MS), ["one a Recovered"]);
}
