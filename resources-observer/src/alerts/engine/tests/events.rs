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

#[test]
fn an_event_is_overdue_at_its_due_time_and_ends_its_alert_only_if_the_next_is_not() {
    for (sent_s, count) in [(90, 0), (91, 1)] {
        let mut stage = Stage::new(RULES);
        stage.engine.set_events_link(true, START_MS);
        stage.wait(0, 200);
        assert_eq!(stage.alerts.remove(0).timestamp_ms, START_MS + 110 * SECOND_MS);
        stage.event("backup.done", sent_s, 200);
        assert_eq!(stage.take().len(), count, "{sent_s}");
    }
}

#[test]
fn a_change_of_the_expected_events_is_stored() {
    let mut stage = Stage::new(RULES);
    let scheduled = "[host.web.events.\"backup.done\"]\nat = '03:00'";
    let more = format!("{scheduled}\n[host.web.events.other]\nevery = '1h'");
    let changes = [(RULES, 0), (scheduled, 1), (&more, 1), (&more, 0), (scheduled, 1)];
    for (second, (rules, count)) in (1..).zip(changes) {
        stage.engine.stored();
        stage.engine.set_rules(Rules::parse("r.toml", rules).unwrap());
        stage.tick(second * SECOND_MS);
        assert_eq!(stage.engine.stored_hosts().count(), count, "{second}");
    }
}

#[test]
fn a_renamed_host_may_send_its_events_for_a_day_before_a_rule_names_it() {
    let mut stage = Stage::new(RULES);
    let (web, shop): (HostName, HostName) = ("web".parse().unwrap(), "shop".parse().unwrap());
    let removal = Removal { host: web, successor: Some(shop.clone()), timestamp_ms: START_MS };
    stage.engine.set_rules(Rules::default());
    stage.engine.evaluate_removal(&removal, START_MS, &mut stage.alerts);
    let mut is_expected =
        |name, now_ms| stage.engine.receive_event(&shop, name, now_ms, now_ms, &mut Vec::new());
    assert!(!is_expected("other", START_MS));
    let day_ms = START_MS + WEEK_MS / 7;
    assert_eq!(
        [day_ms - 1, day_ms, day_ms + 1].map(|ms| is_expected("backup.done", ms)),
        [true, true, false]
    );
}

#[test]
fn the_events_that_a_later_process_received_are_not_missing_after_a_restore() {
    for (keys, last_s, missing_s) in [
        ("", 60, 110),
        ("", 350, 410),
        ("", 20_000, 20_110),
        ("\n[[host.web.quiet]]\nfrom = '08:01'\nto = '08:06'", 350, 360),
        ("\n[[host.web.quiet]]\nfrom = '08:01'\nto = '08:02'", 350, 410),
    ] {
        let mut stage = Stage::new(&format!("{RULES}{keys}"));
        let later =
            LaterMessages { last_ms: START_MS + last_s * SECOND_MS, ..LaterMessages::default() };
        later.apply_to(&mut stage.engine, &[], later.last_ms, &mut stage.alerts);
        stage.engine.set_events_link(true, later.last_ms);
        stage.wait(last_s - 1, last_s + 120);
        assert_eq!(
            stage.alerts[0].timestamp_ms,
            START_MS + missing_s * SECOND_MS,
            "{keys} {last_s}"
        );
    }
}

#[test]
fn a_missing_event_stays_missing_when_its_schedule_becomes_a_period_that_has_passed() {
    let mut stage = Stage::new("[host.web.events.\"backup.done\"]\nat = '08:01'\ngrace = '1m'");
    stage.engine.set_events_link(true, START_MS);
    stage.wait(0, 200);
    stage.engine.set_rules(Rules::parse("r.toml", RULES).unwrap());
    stage.wait(200, 210);
    assert_eq!(stage.take_ends(), [(AlertKind::Missing, None)]);
}

#[test]
fn an_adopted_alert_about_an_event_that_is_already_expected_ends_once() {
    let mut lost = Stage::new(RULES);
    lost.engine.set_events_link(true, START_MS);
    lost.wait(0, 200);
    let mut stage = Stage::new(RULES);
    stage.engine.set_events_link(true, START_MS);
    stage.adopt(&[lost.alerts.remove(0).alert], 200 * SECOND_MS);
    stage.event("backup.done", 200, 200);
    stage.wait(199, 300);
    assert_eq!(stage.take(), one(AlertKind::Missing, false));
}

#[test]
fn an_event_that_keeps_being_late_is_not_a_long_outage_at_once() {
    let mut stage = Stage::new(RULES);
    stage.engine.set_events_link(true, START_MS);
    for sent_s in (120..=600).step_by(120) {
        stage.wait(sent_s - 120, sent_s);
        stage.event("backup.done", sent_s, sent_s);
    }
    assert!(stage.alerts.iter().all(|it| it.progress().lasted_ms.is_none()));
    stage.alerts.clear();
    stage.wait(600, 1_200);
    assert_eq!(stage.alerts.last().unwrap().progress().lasted_ms, Some(9 * MINUTE_MS));
}

#[test]
fn an_event_that_is_missing_under_both_names_keeps_the_alert_of_the_new_one() {
    let mut stage = Stage::new(&format!("{RULES}\n{}", RULES.replace("web", "shop")));
    stage.engine.set_events_link(true, START_MS);
    stage.wait(0, 200);
    let former = stage.alerts.drain(..).find(|it| it.host.as_str() == "web").unwrap();
    let (successor, timestamp_ms) = ("shop".parse().ok(), START_MS + 200 * SECOND_MS);
    let removal = Removal { host: former.host.clone(), successor, timestamp_ms };
    stage.engine.evaluate_removal(&removal, timestamp_ms, &mut stage.alerts);
    let ends: Vec<_> = stage.alerts.iter().map(|it| (&it.id, it.reason)).collect();
    assert_eq!(ends, [(&former.id, Some(EndReason::Replaced))]);
}

#[test]
fn the_alert_of_a_missing_event_is_repeated_when_the_rule_asks_for_it() {
    let mut stage = Stage::new(&format!("default.repeat = '1m'\n{RULES}"));
    stage.engine.set_events_link(true, START_MS);
    stage.wait(0, 260);
    let repeats: Vec<_> = stage.alerts.iter().map(|alert| alert.repeat).collect();
    assert_eq!(repeats, [None, Some(1), Some(2)]);
}
