//! Tests of jumps in the observer's clock and in the clocks of hosts.

use super::*;

const HOUR_MS: u64 = 60 * MINUTE_MS;

/// Two hosts send each second from `from_s` until before `to_s`, with clocks that are `ahead_ms`
/// ahead of the observer's. `web` skips the seconds for which `is_off` is true.
fn play(stage: &mut Stage, from_s: u64, to_s: u64, ahead_ms: i64, is_off: impl Fn(u64) -> bool) {
    for second in from_s..to_s {
        let at_ms = second * SECOND_MS;
        let sampled_ms = at_ms.saturating_add_signed(ahead_ms);
        stage.observe(&sample("witness", sampled_ms, sampled_ms, 1.0), at_ms);
        if !is_off(second) {
            stage.observe(&sample("web", sampled_ms, sampled_ms, 1.0), at_ms);
        }
        stage.tick(at_ms);
    }
}

fn offline(stage: &mut Stage) -> Vec<(String, AlertKind, bool)> {
    let mut alerts = stage.take();
    alerts.retain(|(_, kind, _)| *kind == AlertKind::Silent);
    alerts
}

#[test]
fn setting_our_clock_forward_hides_no_return() {
    let mut stage = Stage::new("default.clock.enabled = false");
    let hour_s = HOUR_MS / SECOND_MS;
    let ahead_ms = HOUR_MS.cast_signed();
    play(&mut stage, 0, 100, ahead_ms, |_| false);
    // From here on the observer's clock is right.
    let off = |second: u64| (hour_s + 200..hour_s + 230).contains(&second);
    play(&mut stage, hour_s + 100, hour_s + 230, 0, off);
    assert_eq!(offline(&mut stage), one(AlertKind::Silent, true));
    play(&mut stage, hour_s + 230, hour_s + 232, 0, off);
    assert_eq!(offline(&mut stage), one(AlertKind::Silent, false));
    // The next outage is noticed, too.
    play(&mut stage, hour_s + 232, hour_s + 250, 0, |_| true);
    assert_eq!(offline(&mut stage), one(AlertKind::Silent, true));
}

#[test]
fn setting_our_clock_forward_while_a_host_is_offline_hides_no_return() {
    let mut stage = Stage::new("default.clock.enabled = false");
    let hour_s = HOUR_MS / SECOND_MS;
    play(&mut stage, 0, 130, HOUR_MS.cast_signed(), |second| second >= 100);
    assert_eq!(offline(&mut stage), one(AlertKind::Silent, true));
    play(&mut stage, hour_s + 130, hour_s + 160, 0, |_| true);
    assert_eq!(offline(&mut stage), []);
    play(&mut stage, hour_s + 160, hour_s + 162, 0, |_| false);
    assert_eq!(offline(&mut stage), one(AlertKind::Silent, false));
}

#[test]
fn setting_our_clock_back_delays_no_end() {
    let mut stage = Stage::new("default.silent.clear_hold = \"10s\"");
    let hour_s = HOUR_MS / SECOND_MS;
    let run = |second: u64| if second < hour_s + 60 { "r" } else { "s" };
    let sampled = |second: u64| Analysis {
        run: Some(run(second).into()),
        ..sample("web", second, second * SECOND_MS, 1.0)
    };
    let mut alerts = Vec::new();
    for second in hour_s..hour_s + 500 {
        // The clock goes back an hour during a restart alert that follows an outage.
        let back_s = if second < hour_s + 65 { 0 } else { hour_s };
        let at_ms = (second - back_s) * SECOND_MS;
        let witness = sample("witness", second, second * SECOND_MS, 1.0);
        stage.observe(&witness, at_ms);
        if !(hour_s + 10..hour_s + 60).contains(&second) {
            stage.observe(&sampled(second), at_ms);
        }
        stage.tick(at_ms);
        alerts.extend(stage.take().into_iter().map(|(_, kind, raised)| (kind, raised)));
    }
    for kind in [AlertKind::Silent, AlertKind::Restarted] {
        let of_kind: Vec<_> = alerts.iter().filter(|(of, _)| *of == kind).collect();
        assert_eq!(of_kind, [&(kind, true), &(kind, false)]);
    }
}

#[test]
fn setting_our_clock_back_delays_no_repeat() {
    let mut stage =
        Stage::new("default = { repeat = \"1m\", cpu = { raise = 90, hold = \"0s\" } }");
    for second in 0..100 {
        let at_ms = second * SECOND_MS + if second < 10 { HOUR_MS } else { 0 };
        stage.observe(&sample("web", second, HOUR_MS + second * SECOND_MS, 99.0), at_ms);
        stage.tick(at_ms);
    }
    let repeats: Vec<_> = stage.alerts.iter().filter_map(|alert| alert.repeat).collect();
    assert_eq!(repeats, [1]);
}

#[test]
fn flapping_ends_although_the_clock_of_the_host_is_set_back() {
    let mut stage = Stage::new("default.cpu = { raise = 90, hold = \"30s\" }");
    for second in 0..2_000 {
        let at_ms = HOUR_MS + second * SECOND_MS;
        let flaps = second < 100 && second % 2 == 0;
        // The clock is set back to before all of the changes.
        let sampled_ms = if second < 100 { at_ms } else { at_ms - HOUR_MS / 2 };
        stage.observe(&sample("web", second, sampled_ms, if flaps { 99.0 } else { 1.0 }), at_ms);
        stage.tick(at_ms);
    }
    let mut alerts = stage.take();
    alerts.retain(|(_, kind, _)| *kind == AlertKind::Flapping);
    let [raised, cleared] = [true, false].map(|raised| one(AlertKind::Flapping, raised));
    assert_eq!(alerts, [raised, cleared].concat());
}

#[test]
fn times_in_the_future_are_stored_again_once_our_clock_is_set_back() {
    let mut stage = Stage::new("");
    stage.tick(HOUR_MS);
    stage.observe(&sample("web", 0, HOUR_MS, 1.0), HOUR_MS);
    stage.engine.stored();
    stage.tick(0);
    assert_eq!(stage.engine.stored_hosts().count(), 1);
}

#[test]
fn delayed_samples_say_nothing_about_a_clock() {
    let mut stage = Stage::new("");
    for second in 0..200 {
        let at_ms = HOUR_MS + second * SECOND_MS;
        stage.observe(&sample("other", second, at_ms, 1.0), at_ms);
        // The host is gone for good, and its last samples trickle in.
        let taken = match second {
            0..60 => Some(second),
            100 => Some(61),
            170 => Some(62),
            _ => None,
        };
        if let Some(taken) = taken {
            let sampled_ms = HOUR_MS + taken * SECOND_MS;
            stage.observe(&sample("web", taken, sampled_ms, 1.0), at_ms);
        }
        stage.tick(at_ms);
    }
    assert!(
        stage.take().iter().all(|(_, kind, _)| *kind != AlertKind::Clock),
        "{:?}",
        stage.take()
    );
}

#[test]
fn a_clock_set_right_while_the_tracker_was_stopped_is_right_at_once() {
    let mut stage = Stage::new("default.clock = { hold = \"5s\", clear_hold = \"5s\" }");
    for second in 0..300 {
        let at_ms = HOUR_MS + second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        let (run, ahead_ms) = if second < 100 { ("r", MINUTE_MS) } else { ("s", 0) };
        let web = Analysis {
            run: Some(run.into()),
            stopping: second == 99,
            ..sample("web", second, at_ms + ahead_ms, 1.0)
        };
        if !(100..200).contains(&second) {
            stage.observe(&web, at_ms);
        }
        stage.tick(at_ms);
        let alerts = stage.take().into_iter().filter(|(_, kind, _)| *kind == AlertKind::Clock);
        let expected = match second {
            5 => one(AlertKind::Clock, true),
            205 => one(AlertKind::Clock, false),
            _ => Vec::new(),
        };
        assert_eq!(alerts.collect::<Vec<_>>(), expected, "after {second} s");
    }
}

#[test]
fn time_without_samples_does_not_count_towards_the_hold_of_a_wrong_clock() {
    let mut stage = Stage::new("default.silent.enabled = false");
    let mut raised_s = Vec::new();
    for second in 0..400 {
        let at_ms = HOUR_MS + second * SECOND_MS;
        stage.observe(&sample("witness", second, at_ms, 1.0), at_ms);
        if second == 0 || second >= 200 {
            stage.observe(&sample("web", second, at_ms - 40 * SECOND_MS, 1.0), at_ms);
        }
        stage.tick(at_ms);
        if stage.take().iter().any(|(_, kind, _)| *kind == AlertKind::Clock) {
            raised_s.push(second);
        }
    }
    // The gap counts as two intervals.
    assert_eq!(raised_s, [258]);
}
