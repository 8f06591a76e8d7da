//! Tests of hosts with `paused = true`.

use super::ends::problems;
use super::*;

const QUICK: &str = "[default]\n\
    metrics.'*' = { hold = '0s' }\nmetrics.'*:*' = { hold = '0s' }\nnetwork.raise = '1kB/s'\n";

impl Stage {
    fn pause(&mut self, rules: &str, is_paused: bool) {
        let rules = format!("{rules}\n[host.web]\npaused = {is_paused}");
        self.engine.set_rules(Rules::parse("r.toml", &rules).unwrap());
    }
}

#[test]
fn a_pause_ends_the_alert_about_a_metric_and_it_is_raised_again_afterwards() {
    for problem in problems() {
        let mut stage = Stage::new(QUICK);
        stage.observe_all(0..5, &problem);
        stage.pause(QUICK, true);
        stage.tick(5 * SECOND_MS);
        assert_eq!(
            stage.take_ends(),
            episode(AlertKind::Level, EndReason::RuleRemoved),
            "{problem}"
        );
        stage.observe_all(5..20, &problem);
        assert_eq!(stage.take_ends(), [], "{problem}");
        stage.pause(QUICK, false);
        stage.observe_all(20..25, &problem);
        assert_eq!(stage.take_ends(), [(AlertKind::Level, None)], "{problem}");
    }
}

#[test]
fn a_paused_host_is_neither_offline_nor_restarted_and_misses_no_event() {
    let rules = "default.events.done.every = '20s'";
    let mut stage = Stage::new(rules);
    stage.engine.set_events_link(true, START_MS);
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.wait(0, 100);
    let mut raised = stage.take();
    raised.sort_by_key(|(_, kind, _)| *kind == AlertKind::Missing);
    assert_eq!(raised, [one(AlertKind::Silent, true), one(AlertKind::Missing, true)].concat());
    stage.pause(rules, true);
    stage.wait(100, 200);
    let reasons: Vec<_> = stage.take_ends().into_iter().map(|(_, reason)| reason).collect();
    assert_eq!(reasons, [Some(EndReason::RuleRemoved); 2]);
    let restarted = Analysis { run: Some("s".into()), ..sample("web", 0, 201_000, 1.0) };
    stage.observe(&restarted, 201_000);
    stage.wait(201, 300);
    assert_eq!(stage.take(), []);
    stage.pause("", false);
    stage.wait(300, 301);
    assert_eq!(stage.take(), one(AlertKind::Silent, true));
}

#[test]
fn the_rules_of_a_paused_host_say_only_that() {
    let rules = Rules::parse("r.toml", "host.web.paused = true").unwrap();
    let web = HostName::new("web").unwrap();
    let text = rules.explain_host(&web, &Labels::default());
    assert!(
        text.ends_with(":\n  paused     no alert is raised until the host is resumed\n"),
        "{text}"
    );
    assert!(rules.explain().contains("Host web, where it differs:\n  paused "));
}
