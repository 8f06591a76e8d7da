//! Tests of the alerts that an engine without a state adopts.

use super::*;

/// The alerts of an engine whose state is then lost, and the time after the start at which it
/// ended.
fn lost() -> (Vec<Alert>, u64) {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\" }");
    for second in 0..200 {
        let at_ms = second * SECOND_MS;
        let mut observe = |host: &str, run: &str, skew_ms: u64, cpu: f64, stopping: bool| {
            let analysis = Analysis {
                run: Some(run.into()),
                stopping,
                ..sample(host, second, at_ms + skew_ms, cpu)
            };
            stage.observe(&analysis, at_ms);
        };
        observe("witness", "r", 0, 1.0, false);
        observe("busy", "r", 0, 99.0, false);
        observe("skewed", "r", 60_000, 1.0, false);
        observe("restarted", if second < 150 { "r" } else { "s" }, 0, 1.0, false);
        if second < 10 {
            observe("silent", "r", 0, 1.0, false);
            observe("stopped", "r", 0, 1.0, second == 9);
        }
        stage.tick(at_ms);
    }
    stage.wait(200, 230);
    let kinds: HashSet<_> = stage.alerts.iter().map(|alert| alert.kind).collect();
    assert_eq!(kinds.len(), 6, "{kinds:?}");
    assert!(stage.alerts.iter().all(|alert| alert.state == AlertState::Raised));
    (stage.alerts.into_iter().map(|message| message.alert).collect(), 230 * SECOND_MS)
}

/// The id of each alert.
fn ids<'a>(alerts: impl IntoIterator<Item = &'a Alert>) -> HashSet<Box<str>> {
    alerts.into_iter().map(|alert| alert.id.clone()).collect()
}

#[test]
fn an_adopted_alert_that_is_over_is_cleared_when_its_host_sends() {
    let (raised, mut at_ms) = lost();
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\" }");
    at_ms += 100_000;
    stage.tick(at_ms);
    stage.adopt(&raised, at_ms);
    // An alert that no engine has raised is ignored.
    stage.adopt(&[Alert { id: "somebody-else".into(), ..raised[0].clone() }], at_ms);
    for sequence in 0..400 {
        at_ms += SECOND_MS;
        for host in ["witness", "busy", "skewed", "restarted", "silent", "stopped"] {
            let again = Analysis { run: Some("t".into()), ..sample(host, sequence, at_ms, 1.0) };
            stage.observe(&again, at_ms);
        }
        stage.tick(at_ms);
    }
    assert!(stage.alerts.iter().all(|alert| alert.state == AlertState::Cleared));
    assert_eq!(stage.alerts.len(), raised.len());
    assert_eq!(ids(stage.alerts.iter().map(|message| &message.alert)), ids(&raised));
}

#[test]
fn an_adopted_alert_that_still_holds_is_not_raised_again() {
    let (raised, mut at_ms) = lost();
    let busy: Vec<Alert> =
        raised.into_iter().filter(|alert| alert.kind == AlertKind::Level).collect();
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"0s\" }");
    stage.tick(at_ms);
    stage.adopt(&busy, at_ms);
    for sequence in 0..100 {
        at_ms += SECOND_MS;
        stage.observe(&sample("busy", sequence, at_ms, 95.0), at_ms);
        stage.tick(at_ms);
    }
    assert_eq!(stage.take(), []);
}

#[test]
fn an_adopted_alert_of_a_host_that_never_returns_stays() {
    let (raised, at_ms) = lost();
    let mut stage = Stage::new("");
    stage.adopt(&raised, at_ms);
    let week_s = (at_ms + WEEK_MS) / SECOND_MS;
    stage.wait(week_s, week_s + 60);
    assert_eq!(stage.take(), []);
}

#[test]
fn an_old_adopted_alert_is_not_forgotten_at_the_start() {
    let (raised, at_ms) = lost();
    let raised: Vec<Alert> =
        raised.into_iter().filter(|alert| alert.kind != AlertKind::Pipeline).collect();
    let week_ms = 7 * 24 * 60 * MINUTE_MS;
    let started_ms = at_ms + week_ms + MINUTE_MS;
    let mut stage = Stage::new("");
    stage.tick(started_ms);
    stage.alerts.clear();
    stage.adopt(&raised, started_ms);
    for at_ms in [started_ms, started_ms + SECOND_MS] {
        stage.tick(at_ms);
    }
    assert_eq!(stage.take(), []);
    let offline = sample("silent", 0, started_ms + 2 * SECOND_MS, 1.0);
    stage.observe(&offline, started_ms + 2 * SECOND_MS);
    assert_eq!(stage.take(), [("silent".to_owned(), AlertKind::Silent, false)]);
}

/// Takes over an alert of `web` that is open between two episodes, or within one.
fn adopt_recurring(stage: &mut Stage, kind: &str, resource: Option<&str>, is_dormant: bool) {
    let (first_ms, ended_ms) = (START_MS - WEEK_MS, is_dormant.then_some(START_MS));
    let alert = serde_json::json!({
        "id": "0000000000000001", "host": "web", "kind": kind, "resource": resource,
        "state": "raised", "since_ms": first_ms, "timestamp_ms": START_MS,
        "progress": {"revision": 1, "recurrence": {
            "episodes": 3, "first_ms": first_ms, "latest_ms": first_ms, "ended_ms": ended_ms,
        }},
    });
    stage.engine.adopt(&serde_json::from_value(alert).unwrap(), START_MS);
}

#[test]
fn an_adopted_alert_between_two_episodes_does_not_say_that_its_problem_is_present() {
    for is_dormant in [false, true] {
        let mut stage = Stage::new("host.web.events.done.every = '1h'");
        stage.engine.set_events_link(true, START_MS);
        adopt_recurring(&mut stage, "stopped", None, is_dormant);
        adopt_recurring(&mut stage, "missing", Some("event:done"), is_dormant);
        stage.wait(0, 100);
        let host = stage.engine.hosts.values().next().unwrap();
        assert_eq!(host.absent_since_ms().is_none(), is_dormant);
        assert!(stage.alerts.iter().all(|it| !is_dormant && it.state == AlertState::Raised));
    }
}

#[test]
fn an_adopted_alert_about_a_restart_lasts_for_its_five_minutes() {
    let mut stage = Stage::new("");
    adopt_recurring(&mut stage, "restarted", None, false);
    stage.send(0..300, &[]);
    assert_eq!(stage.alerts, []);
    stage.send(300..301, &[]);
    assert!(stage.alerts[0].progress().is_dormant());
}

#[test]
fn the_adopted_alert_of_a_check_waits_a_week_for_any_list_and_five_minutes_for_its_own() {
    for (hosts, wait_s) in [(["hub"], WEEK_MS / SECOND_MS), (["hub: other"], 301)] {
        let mut lost = world::World::new("", &["hub: shop"]);
        lost.fail("hub", "shop", "refused");
        lost.run(10);
        let mut world = world::World::at_start("", &hosts);
        world.stage.engine.adopt(&lost.published[0], START_MS);
        world.run(10);
        let skipped_s = wait_s.saturating_sub(400);
        world.stage.engine.fleet.ticked_ms += skipped_s * SECOND_MS;
        world.now_s += skipped_s;
        assert_eq!(world.run(wait_s - 1 - world.now_s), [""; 0]);
        assert_eq!(world.run(1), ["-check:shop Gone"]);
    }
}

#[test]
fn an_adopted_alert_ends_by_an_edit_only_if_its_value_shows_one() {
    let edited = Some(EndReason::RuleRemoved);
    // The alert's last value, whether that was marginal, the threshold and the value now.
    for (last, is_marginal, raise, now, end) in [
        (92.0, false, 95.0, 92.0, edited),
        (92.0, false, 95.0, 97.0, None),
        (90.1, false, 90.1, 85.0, None),
        (85.0, true, 90.0, 85.0, None),
        (92.0, false, 90.0, 10.0, Some(EndReason::Recovered)),
    ] {
        let (raised, mut at_ms) = lost();
        let busy = raised.into_iter().find(|alert| alert.kind == AlertKind::Level).unwrap();
        let mut message = AlertMessage::from(Alert { percentage: Some(last), ..busy });
        message.is_marginal = is_marginal;
        let mut stage = Stage::new(&format!("default.cpu = {{ raise = {raise}, clear = 80 }}"));
        stage.tick(at_ms);
        stage.engine.adopt(&message, message.timestamp_ms);
        for sequence in 0..200 {
            at_ms += SECOND_MS;
            stage.observe(&sample("busy", sequence, at_ms, now), at_ms);
            stage.tick(at_ms);
        }
        let found = stage.alerts.iter().find_map(AlertMessage::end_reason);
        assert_eq!(found, end, "{last} and then {now}, with a threshold of {raise}");
    }
}
