//! Tests of hosts, checks and containers that keep failing.

use resources_model::contract::{Item, ItemState};

use super::lists::list;
use super::world::World;
use super::*;

/// The notifications about the host `web`, the check `shop` and the container `app`, which all fail
/// in the same minutes.
fn titles(minutes: u64, mut fails: impl FnMut(u64) -> bool) -> [Vec<String>; 3] {
    let (mut world, mut stage) = (World::new("", &["hub: shop", "web"]), Stage::new(""));
    for minute in 0..minutes {
        let is_down = fails(minute);
        world.set_away("web", is_down);
        world.fail("hub", "shop", if is_down { "status 503" } else { "" });
        world.run(60);
        let app =
            Item::new("app").with_state(if is_down { ItemState::Failed } else { ItemState::Ok });
        stage.send(minute * 60..minute * 60 + 60, &[list("container", [app])]);
    }
    let of_container = stage.take_titles();
    stage.alerts = world.published;
    let (of_host, of_check) =
        stage.take_titles().into_iter().partition(|title| title.starts_with("web"));
    [of_host, of_check, of_container]
}

#[test]
fn a_night_of_short_failures_has_five_notifications() {
    let mut random = fastrand::Rng::with_seed(1);
    let nights = [
        titles(480, |minute| minute % 5 == 4),
        titles(480, |minute| minute % 15 == 4),
        titles(480, |_| random.u8(..5) == 0),
    ];
    for titles in nights.iter().flatten() {
        assert!(titles.len() == 5 && titles[4].contains("keeps"), "{titles:?}");
    }
}

#[test]
fn an_outage_among_short_failures_notifies_and_so_does_its_end() {
    let [host, check, container] =
        titles(45, |minute| (minute < 30 && minute % 5 == 2) || (30..40).contains(&minute));
    assert_eq!(host[5..], ["web is offline (9 min so far)", "web is back online"]);
    assert_eq!(check[5..], ["shop is down (9 min so far)", "shop is up again"]);
    assert_eq!(
        container[5..],
        ["Container app failed on web (9 min so far)", "Container app on web is back to normal"]
    );
}

#[test]
fn a_rare_check_notifies_when_its_failures_may_have_been_ten_minutes() {
    for (every_minutes, failures, notifies) in
        [(4, 1, false), (4, 2, true), (5, 1, false), (3, 3, true)]
    {
        let mut world = World::new("", &["hub: shop"]);
        let results = [true, false].repeat(3).into_iter().chain([true].repeat(failures));
        for fails in [false].into_iter().chain(results).chain([false]) {
            world.fail("hub", "shop", if fails { "status 503" } else { "" });
            for (is_stuck, seconds) in [(false, 10), (true, every_minutes * 60 - 10)] {
                world.at("hub").is_stuck = is_stuck;
                world.run(seconds);
            }
        }
        let count = world.published.iter().filter(|alert| !alert.is_update).count();
        assert_eq!(count, if notifies { 7 } else { 5 }, "{failures} at {every_minutes} min");
    }
}

#[test]
fn a_disk_that_was_full_in_an_earlier_episode_notifies_when_a_long_one_ends_full() {
    let mut stage = Stage::new("default.filling.enabled = false");
    trends::fill(&mut stage, 0..6 * 60, |hours| match (hours, hours.fract()) {
        (5.5.., _) | (3.0..3.06, _) => 100.0,
        (5.0.., _) | (_, ..0.06) => 91.0,
        _ => 50.0,
    });
    let titles = stage.take_titles();
    let last =
        ["Disk /var on web is at 91% (9 min so far)", "Getting worse: Disk /var on web is at 100%"];
    assert_eq!(titles[titles.len() - 2..], last);
}

#[test]
fn a_recurring_alert_ends_after_two_calm_hours() {
    for titles in titles(145, |minute| minute < 20 && minute % 5 == 2) {
        assert!(titles.len() == 6 && titles[5].ends_with("is stable again"), "{titles:?}");
    }
}

#[test]
fn a_host_that_keeps_rebooting_has_two_recurring_alerts() {
    for stopping in [false, true] {
        let mut stage = Stage::new("");
        for second in 0..8 * 900 {
            let (at_ms, uptime) = (second * SECOND_MS, second % 900);
            if uptime <= 800 {
                let (run, uptime_seconds) =
                    (Some(format!("run-{}", second / 900).into()), Some(uptime));
                stage.observe(
                    &Analysis {
                        run,
                        uptime_seconds,
                        stopping: stopping && uptime == 800,
                        ..sample("web", uptime, at_ms, 1.0)
                    },
                    at_ms,
                );
            }
            stage.tick(at_ms);
        }
        assert_eq!(stage.take_titles()[8..], ["web keeps going offline", "web keeps restarting"]);
    }
}

/// The notifications about the item `a` after three short failures. Each step is a state and its
/// seconds.
fn after_three_failures(rules: &str, kind: &str, steps: &[(ItemState, u64)]) -> Vec<String> {
    let (mut stage, mut second) = (Stage::new(rules), 0);
    for (state, seconds) in
        [(ItemState::Failed, 20), (ItemState::Ok, 600)].repeat(3).iter().chain(steps)
    {
        stage.send(second..second + seconds, &[list(kind, [Item::new("a").with_state(*state)])]);
        second += seconds;
    }
    stage.take_titles().split_off(5)
}

#[test]
fn a_power_cut_after_short_ones_notifies_within_half_a_minute() {
    assert_eq!(
        after_three_failures("", "ups", &[(ItemState::Failed, 40)]),
        ["UPS a failed on web (30 s so far)"]
    );
}

#[test]
fn a_container_that_is_hardly_ever_healthy_is_down() {
    for cycle in [
        [(ItemState::Failed, 40), (ItemState::Unknown, 240)],
        [(ItemState::Failed, 260), (ItemState::Ok, 20)],
    ] {
        let titles = after_three_failures("", "container", &cycle.repeat(12));
        assert!(titles.len() == 1 && titles[0].ends_with("so far)"), "{titles:?}");
    }
}

#[test]
fn a_long_warning_does_not_hide_the_next_failure() {
    let steps = [(ItemState::Warning, 900), (ItemState::Failed, 600)];
    let titles =
        after_three_failures("default.states.container.raise = 'warning'", "container", &steps);
    assert!(titles.iter().any(|title| title.contains("failed")), "{titles:?}");
}

#[test]
fn a_dormant_alert_still_notifies_of_an_outage_after_the_state_was_lost() {
    let mut world = World::new("", &["hub", "web"]);
    for is_away in [true, false].repeat(3) {
        world.set_away("web", is_away);
        world.run(60);
    }
    world.lose_state();
    assert_eq!(world.run(60), [""; 0]);
    world.set_away("web", true);
    assert_eq!(world.run(600), ["+web silent"]);
}
