//! Tests of what happens in an ordinary home: power cuts, desktops, nightly updates and
//! maintenance.

use resources_model::contract::{Item, ItemState};
use resources_model::jobs::PingMessage;

use super::lists::list;
use super::world::World;
use super::*;

const HOUR_S: u64 = 3_600;
const COMPARES_CLOCKS: &str = "[[group]]\nhosts = ['*']\nrules.clock.enabled = true";

/// A sample of the tracker process `run`, on a host that booted `uptime_s` before.
fn after_boot(run: &str, uptime_s: u64, at_s: u64) -> Analysis {
    let analysis = sample("web", at_s, at_s * SECOND_MS, 1.0);
    Analysis { run: Some(run.into()), uptime_seconds: Some(uptime_s), ..analysis }
}

#[test]
fn a_host_was_last_seen_when_its_waiting_samples_were_taken() {
    for (is_stopping, kind) in [(false, AlertKind::Silent), (true, AlertKind::Stopped)] {
        let mut stage = Stage::new("");
        stage.send(0..100, &[]);
        stage.tick(3 * HOUR_S * SECOND_MS);
        for second in 100..=110 {
            let stopping = is_stopping && second == 110;
            let waiting = Analysis { stopping, ..sample("web", second, second * SECOND_MS, 1.0) };
            stage.observe(&waiting, 3 * HOUR_S * SECOND_MS);
        }
        stage.wait(3 * HOUR_S, 3 * HOUR_S + 70);
        let alerts: Vec<_> = stage.alerts.iter().map(|it| (it.kind, it.since_ms)).collect();
        assert_eq!(alerts, [(kind, START_MS + 110 * SECOND_MS)]);
    }
}

#[test]
fn a_host_that_is_only_in_the_backlog_was_last_seen_in_that_time() {
    // The second clock is wrong, as the sample of second 99 came before this one.
    for (taken_s, seen_s) in [(500, 500), (5, 99)] {
        let mut stage = Stage::new("");
        stage.send(0..100, &[]);
        stage.tick(100 * SECOND_MS);
        stage.tick(HOUR_S * SECOND_MS);
        stage.observe(&sample("new", 0, taken_s * SECOND_MS, 1.0), HOUR_S * SECOND_MS);
        for second in HOUR_S..HOUR_S + 100 {
            stage.send(second..second + 1, &[]);
            stage.tick(second * SECOND_MS);
        }
        let alerts: Vec<_> =
            stage.alerts.iter().map(|it| (it.host.as_str(), it.since_ms)).collect();
        assert_eq!(alerts, [("new", START_MS + seen_s * SECOND_MS)]);
    }
}

#[test]
fn a_return_keeps_its_time_although_a_reminder_was_sent_while_it_waited() {
    // The second clock is wrong, as another host's sample of second 500 came before this one.
    for (taken_s, ended_s) in [(500, 500), (300, HOUR_S)] {
        let mut stage = Stage::new("default.silent.repeat = '10m'");
        let of = |host, second| sample(host, second, second * SECOND_MS, 1.0);
        for second in 0..200 {
            for host in ["a", "b", "web"].into_iter().take(if second < 50 { 3 } else { 2 }) {
                stage.observe(&of(host, second), second * SECOND_MS);
            }
            stage.tick(second * SECOND_MS);
        }
        stage.wait(200, HOUR_S);
        (200..=500).for_each(|second| stage.observe(&of("a", second), HOUR_S * SECOND_MS));
        stage.observe(&of("web", taken_s), HOUR_S * SECOND_MS);
        let of_web: Vec<_> = stage.alerts.iter().filter(|it| it.host.as_str() == "web").collect();
        assert!(of_web.iter().any(|it| it.repeat.is_some()));
        assert_eq!(of_web.last().unwrap().end_ms(), START_MS + ended_s * SECOND_MS);
    }
}

#[test]
fn adopting_an_alert_does_not_move_the_time_at_which_its_host_was_last_seen() {
    let mut later = Stage::new("");
    later.send(0..100, &[list("raid", [Item::new("md0").with_state(ItemState::Failed)])]);
    let mut restored = Stage::new("");
    restored.send(0..5, &[]);
    restored.tick(5 * SECOND_MS);
    restored.adopt(&[later.alerts.remove(0).alert], HOUR_S * SECOND_MS);
    restored.wait(HOUR_S, HOUR_S + 70);
    let offline = restored.alerts.iter().find(|it| it.kind == AlertKind::Silent).unwrap();
    assert_eq!(offline.since_ms, START_MS + 4 * SECOND_MS);
}

#[test]
fn one_long_wait_does_not_make_the_delay_of_a_backlog_the_usual_one() {
    let mut stage = Stage::new("");
    let of = |minute| Analysis {
        interval_ms: Some(MINUTE_MS),
        ..sample("web", minute, minute * MINUTE_MS, 1.0)
    };
    stage.observe(&of(0), 0);
    stage.tick(SECOND_MS);
    // The observer is down for an hour, and the analyzer for two.
    stage.tick(HOUR_S * SECOND_MS);
    stage.observe(&of(1), HOUR_S * SECOND_MS);
    (2..=5).for_each(|minute| stage.observe(&of(minute), 2 * HOUR_S * SECOND_MS));
    stage.wait(2 * HOUR_S, 3 * HOUR_S);
    let offline = stage.alerts.iter().find(|it| it.kind == AlertKind::Silent).unwrap();
    assert_eq!(offline.since_ms, START_MS + 5 * MINUTE_MS);
}

#[test]
fn a_backlog_that_takes_a_minute_to_read_keeps_its_times() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    stage.tick(SECOND_MS);
    for second in 1..=600 {
        let now_ms = (HOUR_S + second / 10) * SECOND_MS;
        stage.tick(now_ms);
        stage.observe(&sample("web", second, second * SECOND_MS, 1.0), now_ms);
    }
    stage.wait(HOUR_S + 60, HOUR_S + 100);
    let alerts: Vec<_> = stage.alerts.iter().map(|it| (it.kind, it.since_ms)).collect();
    assert_eq!(alerts, [(AlertKind::Silent, START_MS + 10 * MINUTE_MS)]);
}

#[test]
fn a_new_host_outside_a_backlog_was_last_seen_when_its_sample_arrived() {
    let mut stage = Stage::new("");
    for second in 0..200 {
        stage.send(second..second + 1, &[]);
        stage.tick(second * SECOND_MS);
        if second == 100 {
            stage.observe(&sample("new", 0, 0, 1.0), 100_900);
        }
    }
    let alerts: Vec<_> = stage.alerts.iter().map(|it| (it.host.as_str(), it.since_ms)).collect();
    assert_eq!(alerts, [("new", START_MS + 100_900)]);
}

#[test]
fn the_clock_that_differs_from_most_hosts_is_the_wrong_one() {
    let hour_ms = (HOUR_S * SECOND_MS).cast_signed();
    for (wrong, by_ms, blamed) in
        [("a b", hour_ms, "hub"), ("a b", -hour_ms, "hub"), ("a", hour_ms, "a")]
    {
        let mut world = World::at_start(COMPARES_CLOCKS, &["hub", "a", "b"]);
        wrong.split(' ').for_each(|host| world.at(host).clock_ms = by_ms);
        world.run(200);
        let alerts: Vec<_> = world.published.iter().map(|it| (it.host.as_str(), it.kind)).collect();
        assert_eq!(alerts, [(blamed, AlertKind::Clock)], "{wrong} {by_ms}");
    }
}

#[test]
fn a_host_that_is_often_off_is_remembered_and_boots_without_an_alert() {
    let mut stage = Stage::new("host.web.expected_offline = true");
    (0..3).for_each(|second| {
        stage.observe(&after_boot("a", 900 + second, second), second * SECOND_MS);
    });
    let later_s = 2 * WEEK_MS / SECOND_MS;
    stage.wait(later_s, later_s + 60);
    assert_eq!(stage.engine.host_count(), 1);
    stage.observe(&after_boot("b", 20, later_s + 61), (later_s + 61) * SECOND_MS);
    assert_eq!(stage.take(), []);

    // A tracker that crashes while the host runs is still reported.
    stage.observe(&after_boot("c", 22, later_s + 63), (later_s + 63) * SECOND_MS);
    (64..72).for_each(|it| {
        stage.observe(&after_boot("c", it - 41, later_s + it), (later_s + it) * SECOND_MS);
    });
    assert_eq!(stage.take(), one(AlertKind::Restarted, true));
}

#[test]
fn marking_an_offline_host_as_often_off_says_so() {
    let mut stage = Stage::new("");
    stage.send(0..10, &[]);
    stage.wait(10, 60);
    stage.engine.set_rules(Rules::parse("r.toml", "host.web.expected_offline = true").unwrap());
    stage.wait(60, 62);
    let mut end = stage.alerts.pop().unwrap();
    stage.engine.annotate(&mut end);
    assert_eq!(
        resources_model::alert_text::one_line(&end, |_| "08:01".into()),
        "web is marked as often switched off. The alert \"Offline\" ended at 08:01, after 52 s."
    );
}

#[test]
fn after_lost_samples_only_a_later_boot_is_a_restart() {
    for (uptime_s, expected) in
        [(100, Vec::new()), (5_000, Vec::new()), (5, one(AlertKind::Restarted, true))]
    {
        let mut stage = Stage::new("");
        (0..3).for_each(|second| {
            stage.observe(&after_boot("a", 900 + second, second), second * SECOND_MS);
        });
        stage.engine.record_lost_samples(100, START_MS + HOUR_S * SECOND_MS);
        stage.observe(&after_boot("b", uptime_s, HOUR_S + 10), (HOUR_S + 10) * SECOND_MS);
        assert_eq!(stage.take(), expected, "{uptime_s}");
    }
}

#[test]
fn a_stream_was_kept_if_it_still_has_half_of_what_was_read() {
    // Resent samples of any age may begin a new stream, and a kept one may be young.
    for (age_s, offset, is_kept) in
        [(140, 3, false), (900, 3, false), (40, 49, false), (40, 50, true), (900, 90, true)]
    {
        let mut stage = Stage::new("");
        stage.observe(&after_boot("a", 5_000, 1_000), 1_000 * SECOND_MS);
        let now_ms = START_MS + 1_040 * SECOND_MS;
        stage.engine.record_lost_samples(100, now_ms);
        let old = after_boot("a", 5_000 - age_s, 1_000 - age_s);
        assert!(stage.engine.skips_as_reread(&old, Some(offset), now_ms));
        stage.observe(&after_boot("b", 20, 1_040), 1_040 * SECOND_MS);
        let expected = if is_kept { one(AlertKind::Restarted, true) } else { Vec::new() };
        assert_eq!(stage.take(), expected, "{age_s} {offset}");
    }
}

#[test]
fn samples_that_seem_old_postpone_the_pipeline_alert_briefly_and_never_end_it() {
    for (booted_s, is_early) in [(10, false), (50, true)] {
        let mut stage = Stage::new("[host.web]\nsilent.at_least = '1h'");
        for second in 0..10 {
            stage.observe(&after_boot("a", 900 + second, 2 * HOUR_S + second), second * SECOND_MS);
            stage.observe(&sample("db", second, second * SECOND_MS, 1.0), second * SECOND_MS);
        }
        for (seconds, is_raised) in [(10..100, is_early), (100..200, !is_early)] {
            for second in seconds {
                if second >= booted_s {
                    stage.observe(&after_boot("b", second, second), second * SECOND_MS);
                }
                stage.tick(second * SECOND_MS);
            }
            assert_eq!(
                stage.take(),
                Vec::from_iter(is_raised.then(|| pipeline(true))),
                "{booted_s}"
            );
        }
    }
}

#[test]
fn a_host_that_boots_with_an_earlier_clock_is_absent_only_if_it_stops_sending() {
    use AlertKind::{Restarted, Silent, Stopped};
    let cases = [
        (false, 700, Restarted),
        (false, 570, Silent),
        (true, 700, Restarted),
        (true, 90, Stopped),
    ];
    for ((stopping, last_s, expected), restarts) in
        cases.into_iter().flat_map(|it| [(it, false), (it, true)])
    {
        let mut stage = Stage::new("");
        let slow = |analysis| Analysis { interval_ms: Some(MINUTE_MS), ..analysis };
        stage.observe(&Analysis { stopping, ..slow(after_boot("a", 900, 2 * HOUR_S)) }, 0);
        for second in 0..700 {
            stage.observe(&sample("db", second, second * SECOND_MS, 1.0), second * SECOND_MS);
            if second % 60 == 30 && second <= last_s {
                stage.observe(&slow(after_boot("b", second, second)), second * SECOND_MS);
            }
            stage.tick(second * SECOND_MS);
            if restarts {
                stage.engine = properties::restored(&stage.engine, "");
            }
        }
        assert_eq!(stage.take(), one(expected, true), "{stopping} {last_s} {restarts}");
    }
}

#[test]
fn a_stream_that_is_read_again_is_skipped_by_the_clock_of_each_host() {
    // The host's clock is ten minutes ahead, right, or ten minutes behind.
    for now_s in [400, 1_000, 1_600] {
        let mut stage = Stage::new("");
        stage.observe(&after_boot("b", 900, 1_000), now_s * SECOND_MS);
        let now_ms = START_MS + (now_s + 30) * SECOND_MS;
        stage.engine.record_lost_samples(100, now_ms);
        let skipped = [("a", 900), ("b", 1_000), ("b", 1_030), ("b", 990)].map(|(run, second)| {
            stage.engine.skips_as_reread(&after_boot(run, 900, second), None, now_ms)
        });
        assert_eq!(skipped, [true, true, false, false], "{now_s}");

        stage.engine.record_lost_samples(100, now_ms);
        assert!(!stage.engine.skips_as_reread(
            &after_boot("c", 5, 5),
            None,
            now_ms + 121 * SECOND_MS
        ));
    }
}

#[test]
fn the_last_samples_of_a_host_whose_clock_was_ahead_do_not_end_an_adopted_alert() {
    let mut predecessor = Stage::new("");
    predecessor.observe(&after_boot("a", 900, 40), 0);
    let mut alerts = Vec::new();
    (1..60).for_each(|s| predecessor.engine.evaluate_time(START_MS + s * SECOND_MS, &mut alerts));
    let offline = alerts.iter().find(|it| it.kind == AlertKind::Silent).unwrap();

    let (mut stage, now_ms) = (Stage::new(""), START_MS + 60 * SECOND_MS);
    stage.engine.evaluate_time(now_ms, &mut Vec::new());
    stage.engine.adopt(offline, now_ms);
    stage.engine.take_over(now_ms, offline.timestamp_ms);
    let may_precede = [40, 60]
        .map(|s| stage.engine.may_precede_adopted_absence(&after_boot("a", 900, s), now_ms));
    assert_eq!(may_precede, [true, false]);
}

#[test]
fn a_collector_that_only_an_earlier_tracker_had_is_a_warning() {
    let mut stage = Stage::new("default.restarted.enabled = false");
    stage.send(0..10, &[list("raid", [Item::new("md0").with_state(ItemState::Ok)])]);
    (30..900)
        .for_each(|second| stage.observe(&after_boot("new", second, second), second * SECOND_MS));
    let alerts: Vec<_> = stage.alerts.iter().map(|it| (it.resource.as_deref(), it.level)).collect();
    assert_eq!(alerts, [(Some("list:raid"), Some(Level::Medium))]);
}

#[test]
fn an_outage_of_a_check_that_fails_briefly_each_night_notifies_early() {
    let mut world = World::new("", &["a:shop"]);
    let mut fail_for = |seconds| {
        world.fail("a", "shop", "status 502");
        let notified = world.run(seconds).len();
        world.fail("a", "shop", "");
        world.run(3 * HOUR_S);
        notified
    };
    let notified = [40, 40, 40, 40, 100].map(&mut fail_for);
    assert_eq!(notified, [1, 1, 1, 0, 1]);
}

#[test]
fn only_a_failure_after_maintenance_raises_an_alert() {
    for is_back in [true, false] {
        let mut world = World::new("", &["a:shop"]);
        let at_ms = world.now_ms();
        let maintenance = [("check:shop".into(), at_ms + 105 * SECOND_MS)].into();
        let heartbeat = PingMessage {
            at_ms,
            receiving_since_ms: at_ms,
            ping: None,
            maintenance,
            uptime: None,
            forecasts: None,
        };
        world.stage.engine.receive_ping(heartbeat, false, at_ms, &mut Vec::new());
        world.fail("a", "shop", "status 502");
        assert_eq!(world.run(104), [""; 0]);
        world.fail("a", "shop", if is_back { "" } else { "status 502" });
        assert_eq!(world.run(20).len(), usize::from(!is_back));
    }
}

#[test]
fn hosts_that_were_first_with_a_wrong_clock_lose_to_a_later_majority() {
    let mut world = World::at_start(COMPARES_CLOCKS, &["a", "b", "c", "d", "e"]);
    ["a", "b"].into_iter().for_each(|host| world.at(host).clock_ms = 3_600_000);
    world.set_away("c d e", true);
    world.run(30);
    world.set_away("c d e", false);
    world.run(200);
    let mut blamed: Vec<_> = world
        .published
        .iter()
        .filter(|it| it.kind == AlertKind::Clock)
        .map(|it| it.host.as_str())
        .collect();
    blamed.sort_unstable();
    assert_eq!(blamed, ["a", "b"]);
}
