//! Tests of hosts that batch several samples into one message.

use serde_json::{Value, json};

use super::*;

/// A tracker that samples each second.
#[derive(Clone, Copy)]
struct Tracker {
    host: &'static str,
    run: &'static str,
    period_s: u64,
    /// The second of its first sample. It sends then, and after each period.
    from_s: u64,
    until_s: u64,
}

const WEB: Tracker = Tracker { host: "web", run: "a", period_s: 10, from_s: 0, until_s: u64::MAX };

impl Tracker {
    fn message(self, second: u64) -> Option<AnalysisMessage> {
        let sequence = second.checked_sub(self.from_s).filter(|_| second <= self.until_s)?;
        if !sequence.is_multiple_of(self.period_s) {
            return None;
        }
        let sample = |sequence: u64| {
            json!({
                "host": self.host, "run": self.run, "sequence": sequence, "cpu_percentage": 1,
                "timestamp_ms": START_MS + (self.from_s + sequence) * SECOND_MS,
                "interval_ms": self.period_s * SECOND_MS, "sample_interval_ms": SECOND_MS,
            })
        };
        let mut body = sample(sequence);
        let earlier = (sequence + 1).saturating_sub(self.period_s)..sequence;
        body["earlier"] = earlier.map(sample).collect::<Value>();
        (body["cpu_result"], body["level"]) = ("LOW".into(), "LOW".into());
        let key = format!("{}.analysis", self.host);
        Some(AnalysisMessage::decode(&key, body.to_string().as_bytes()).unwrap())
    }
}

/// The raised alerts of the first `seconds`: the second, and the kind.
fn raised(rules: &str, trackers: &[Tracker], seconds: u64) -> Vec<(u64, AlertKind)> {
    let mut stage = Stage::new(rules);
    for second in 0..seconds {
        for message in trackers.iter().filter_map(|tracker| tracker.message(second)) {
            stage.engine.evaluate_message(
                message,
                START_MS + second * SECOND_MS,
                &mut stage.alerts,
            );
        }
        stage.tick(second * SECOND_MS);
    }
    let raised = stage.alerts.iter().filter(|alert| alert.state == AlertState::Raised);
    raised.map(|alert| ((alert.timestamp_ms - START_MS) / SECOND_MS, alert.kind)).collect()
}

#[test]
fn hosts_that_send_each_minute_are_not_offline_and_have_no_wrong_clock() {
    let web = Tracker { period_s: 60, ..WEB };
    let rules = "default.clock = { tolerance = '5s', hold = '0s' }";
    assert_eq!(raised(rules, &[web, Tracker { host: "db", ..web }], 400), []);
    assert_eq!(raised(rules, &[web, Tracker { host: "db", period_s: 1, ..web }], 400), []);
}

#[test]
fn the_time_until_offline_counts_from_when_the_next_message_is_due() {
    for (period_s, after_s) in [(1, 15), (10, 24), (60, 74)] {
        let web = Tracker { period_s, until_s: 120, ..WEB };
        let db = Tracker { host: "db", period_s: 1, ..WEB };
        assert_eq!(raised("", &[web, db], 220), [(120 + after_s, AlertKind::Silent)]);
    }
}

#[test]
fn two_hosts_with_one_name_are_twins_and_no_restart() {
    for (period_s, other_s) in [(10, 10), (60, 60), (10, 1), (1, 60)] {
        let one = Tracker { period_s, ..WEB };
        let other = Tracker { run: "b", period_s: other_s, from_s: 123, ..WEB };
        let kinds: Vec<_> = raised("", &[one, other], 500).into_iter().map(|it| it.1).collect();
        assert_eq!(kinds, [AlertKind::Failed], "{period_s} s and {other_s} s");
    }
}

#[test]
fn a_tracker_that_was_killed_and_started_again_is_a_restart() {
    let (old, new) = (Tracker { until_s: 60, ..WEB }, Tracker { run: "b", from_s: 63, ..WEB });
    assert_eq!(raised("", &[old, new], 200), [(83, AlertKind::Restarted)]);
}

#[test]
fn only_the_last_result_of_a_check_in_a_batch_raises_an_alert() {
    for (states, expected) in [(["failed", "ok"], &[][..]), (["ok", "failed"], &["+check:shop"])] {
        let mut world = world::World::new("", &["web: shop"]);
        let mut message = Tracker { run: "r", period_s: 2, ..WEB }.message(62).unwrap();
        for (sample, state) in message.earlier.iter_mut().chain([&mut message.newest]).zip(states) {
            let read_ms = sample.analysis.timestamp_ms;
            let item = json!({"name": "shop", "state": state, "read_ms": read_ms});
            sample.lists.push(lists::list("check", [serde_json::from_value(item).unwrap()]));
        }
        let Stage { engine, alerts, .. } = &mut world.stage;
        engine.evaluate_message(message, START_MS + 62 * SECOND_MS, alerts);
        assert_eq!(world.take(), expected);
    }
}
