//! Tests of the events that hosts must send regularly.

use super::fields::about;
use super::*;

const RULES: &str = "[host.web.events.\"backup.done\"]\nevery = \"100s\"";

impl Stage {
    fn event(&mut self, name: &str, sent_s: u64, at_s: u64) -> bool {
        let (sent_ms, now_ms) = (START_MS + sent_s * SECOND_MS, START_MS + at_s * SECOND_MS);
        self.engine.receive_event(&"web".parse().unwrap(), name, sent_ms, now_ms, &mut self.alerts)
    }
}

#[test]
fn an_event_is_missing_after_its_time_and_grace_also_without_a_tracker() {
    let mut stage = Stage::new(RULES);
    stage.engine.set_events_link(true, START_MS);
    stage.wait(0, 50);
    assert!(stage.event("backup.done", 50, 50) && !stage.event("other", 50, 50));
    stage.wait(50, 159);
    assert_eq!(stage.take(), []);
    stage.wait(159, 300);
    assert_eq!(
        (stage.alerts[0].kind, stage.alerts[0].since_ms),
        (AlertKind::Missing, START_MS + 50_000)
    );
    assert_eq!(stage.take_resources(), about("event:backup.done", true));
    stage.event("backup.done", 60, 300);
    assert_eq!(stage.take(), [], "an old one that is delivered late changes nothing");
    stage.event("backup.done", 300, 300);
    assert_eq!(stage.take_resources(), about("event:backup.done", false));
}

#[test]
fn an_event_is_not_missing_while_it_may_wait_in_its_queue() {
    let mut stage = Stage::new(RULES);
    stage.wait(0, 500);
    stage.engine.set_events_link(true, START_MS + 500_000);
    stage.wait(500, 502);
    stage.event("backup.done", 450, 502);
    stage.wait(502, 559);
    assert_eq!(stage.take(), []);
    stage.wait(559, 560);
    assert_eq!(stage.take(), one(AlertKind::Missing, true));
}

#[test]
fn an_event_stays_missing_when_the_tracker_is_long_dead() {
    let mut stage = Stage::new(&format!("default.expected_offline = true\n{RULES}"));
    stage.engine.set_events_link(true, START_MS);
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 200);
    stage.take();
    let week_s = 7 * 24 * 3_600;
    stage.wait(week_s, week_s + 20);
    assert_eq!(stage.take(), []);
    stage.event("backup.done", week_s + 20, week_s + 20);
    assert_eq!(stage.take_ends(), [(AlertKind::Missing, Some(EndReason::Recovered))]);
}

#[test]
fn an_event_stays_missing_when_our_clock_is_set_back_and_not_with_a_more_patient_rule() {
    let missing = || {
        let mut stage = Stage::new(RULES);
        stage.engine.set_events_link(true, START_MS);
        stage.wait(0, 200);
        stage.event("backup.done", 50, 200);
        assert_eq!(stage.take_ends(), [(AlertKind::Missing, None)]);
        stage
    };
    for back_to_ms in [START_MS + 150_000, START_MS + 50_000, START_MS - WEEK_MS, 5_000] {
        let mut stage = missing();
        for now_ms in (back_to_ms..back_to_ms + 20_000).step_by(1_000) {
            stage.engine.evaluate_time(now_ms, &mut stage.alerts);
            stage.engine = properties::restored(&stage.engine, RULES);
        }
        assert_eq!(stage.take_ends(), [], "{back_to_ms}");
        let (web, now_ms) = ("web".parse().unwrap(), back_to_ms + 20_000);
        stage.engine.receive_event(&web, "backup.done", now_ms, now_ms, &mut stage.alerts);
        assert_eq!(stage.take_ends(), [(AlertKind::Missing, Some(EndReason::Recovered))]);
    }
    let mut stage = missing();
    stage.engine = properties::restored(&stage.engine, &RULES.replace("100s", "1h"));
    stage.wait(200, 202);
    assert_eq!(stage.take_ends(), [(AlertKind::Missing, Some(EndReason::RuleRemoved))]);
}

#[test]
fn a_renamed_host_misses_its_event_on_time_whenever_its_rule_follows() {
    let renamed = RULES.replace("web", "shop");
    let both = format!("{RULES}\n{renamed}");
    // Each case has the rules at the time of the rename, and when the event arrives under the new
    // name.
    for (before, came_s) in [(RULES, None), (&both, None), (RULES, Some(85)), (&both, Some(70))] {
        let come = |stage: &mut Stage, at_s: u64| {
            if came_s == Some(at_s) {
                let (host, ms) = ("shop".parse().unwrap(), START_MS + at_s * SECOND_MS);
                assert!(stage.engine.receive_event(
                    &host,
                    "backup.done",
                    ms,
                    ms,
                    &mut stage.alerts
                ));
            }
        };
        let mut stage = Stage::new(&format!("default.expected_offline = true\n{before}"));
        stage.engine.set_events_link(true, START_MS);
        stage.wait(0, 50);
        stage.event("backup.done", 50, 50);
        come(&mut stage, 70);
        stage.observe(&sample("shop", 0, 80_000, 1.0), 80_000);
        let (host, successor) = ("web".parse().unwrap(), "shop".parse().ok());
        let removal = Removal { host, successor, timestamp_ms: START_MS + 80_000 };
        stage.engine.evaluate_removal(&removal, removal.timestamp_ms, &mut stage.alerts);
        stage.wait(80, 85);
        come(&mut stage, 85);
        let after = format!("default.expected_offline = true\n{renamed}");
        stage.engine.set_rules(Rules::parse("r", &after).unwrap());
        let due_s = came_s.unwrap_or(50) + 110;
        stage.wait(85, due_s - 1);
        assert_eq!(stage.take(), []);
        stage.wait(due_s - 1, due_s + 1);
        assert_eq!(stage.take(), [("shop".into(), AlertKind::Missing, true)]);
    }
}
