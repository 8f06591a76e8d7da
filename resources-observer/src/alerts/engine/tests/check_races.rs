//! Tests that locations which report late, or return one by one, raise no false alerts.

use resources_model::checks::DISCONNECTED;

use super::checks::{ALL, NONE, THREE};
use super::world::World;

/// The path from the hub to the shop is broken.
fn with_a_broken_path() -> World {
    let mut world = World::new("", THREE);
    world.fail("hub", "shop", "timed out");
    assert_eq!(world.run(20), NONE);
    world
}

fn without_absences(mut alerts: Vec<String>) -> Vec<String> {
    alerts.retain(|alert| !alert.ends_with("silent") && !alert.ends_with("pipeline"));
    alerts
}

#[test]
fn the_first_location_after_an_outage_is_no_majority() {
    for outage in ["observer", "state", "broker", "network"] {
        let mut world = with_a_broken_path();
        world.hosts.insert("other", Default::default());
        world.set_away(ALL, true);
        world.at("other").is_away = outage != "network";
        world.stage.engine.link(outage != "broker", world.now_ms());
        world.stream = ["observer", "state"].contains(&outage).then(Vec::new);
        assert_eq!(without_absences(world.run(600)), NONE, "{outage}");
        match outage {
            "observer" => world.restart(),
            "state" => world.lose_state(),
            _ => world.stage.engine.link(true, world.now_ms()),
        }
        world.stream = None;
        world.set_away("hub other", false);
        assert_eq!(without_absences(world.run(22)), NONE, "{outage}");
        world.set_away(ALL, false);
        assert_eq!(without_absences(world.run(100)), NONE, "{outage}");
        world.fail(ALL, "shop", "timed out");
        assert_eq!(world.run(10), ["+check:shop"], "{outage}");
    }
}

#[test]
fn locations_that_do_not_return_are_not_awaited_without_end() {
    let mut world = with_a_broken_path();
    world.set_away("paris tokyo", true);
    world.restart();
    assert_eq!(world.run(55), ["+paris silent", "+tokyo silent"]);
    assert_eq!(world.run(10), ["+check:shop"]);
}

#[test]
fn the_location_that_is_lost_last_is_no_majority() {
    let mut world = with_a_broken_path();
    world.hosts.insert("other", Default::default());
    world.set_away("paris tokyo", true);
    world.run(3);
    world.set_away("hub", true);
    assert_eq!(without_absences(world.run(100)), NONE);
}

#[test]
fn a_new_check_waits_for_the_other_locations() {
    for is_everywhere in [true, false] {
        let mut world = World::new("", THREE);
        world.fail("hub", "new", "refused");
        world.at("hub").checks.insert("new".into(), None);
        assert_eq!(world.run(20), NONE);
        if is_everywhere {
            // Its first attempt may come a whole interval later.
            world.at("paris").checks.insert("new".into(), None);
            world.at("paris").is_stuck = true;
            assert_eq!(world.run(100), NONE);
            world.at("paris").is_stuck = false;
        }
        assert_eq!(world.run(20), ["+check:new"][usize::from(is_everywhere)..]);
    }
}

#[test]
fn an_outage_that_ended_while_the_observer_was_down_raises_nothing() {
    for (per_second, clock_ms) in [(9, 0), (10_000, 0), (30, 200_000), (30, -200_000)] {
        let mut world = World::at_start("", THREE);
        world.hosts.values_mut().for_each(|host| host.clock_ms = clock_ms);
        world.run(60);
        world.stream = Some(Vec::new());
        world.fail(ALL, "shop", "refused");
        world.run(300);
        world.fail("paris", "*", "timed out");
        world.run(290);
        world.hosts.values_mut().for_each(|host| host.failing.clear());
        world.restart();
        assert_eq!(without_absences(world.catch_up(per_second)), NONE, "{per_second}");
        assert_eq!(without_absences(world.run(60)), NONE);
        world.fail(ALL, "shop", "refused");
        assert_eq!(world.run(10), ["+check:shop"]);
    }
}

#[test]
fn an_outage_that_goes_on_is_raised_after_the_backlog_with_its_true_beginning() {
    let mut world = World::new("", THREE);
    let began_ms = world.now_ms();
    world.stream = Some(Vec::new());
    world.fail(ALL, "shop", "refused");
    world.run(600);
    world.restart();
    assert_eq!([world.catch_up(500), world.run(20)].concat(), ["+check:shop"]);
    assert!(world.published[0].since_ms.abs_diff(began_ms) <= 10_000);
}

#[test]
fn a_location_that_was_offline_is_cut_off_only_by_results_after_its_return() {
    for (stays_cut_off, cause) in [(false, "timed out"), (true, "timed out"), (false, DISCONNECTED)]
    {
        let mut world = World::new("", THREE);
        world.set_away("paris", true);
        world.fail("paris", "*", cause);
        assert_eq!(world.run(100), ["+paris silent"]);
        world.at("paris").is_stuck = true;
        world.set_away("paris", false);
        assert_eq!(world.run(40), ["-paris silent"], "its backlog and its old results");
        world.at("paris").is_stuck = false;
        world.at("paris").failing.retain(|_, _| stays_cut_off);
        assert_eq!(world.run(20), ["+paris cut-off"][usize::from(!stays_cut_off)..]);
    }
}

#[test]
fn a_location_whose_clock_jumps_votes_again() {
    for clock_ms in [-3_600_000, 3_600_000] {
        let mut world = World::new("", &["hub: shop"]);
        world.at("hub").clock_ms = clock_ms;
        world.fail("hub", "shop", "refused");
        assert_eq!(world.run(40), ["+check:shop"]);
    }
}

#[test]
fn raised_alerts_survive_a_restart_and_a_lost_state() {
    for has_state in [true, false] {
        let mut world = World::new("", &[THREE, &["rome: a b"]].concat());
        world.fail("paris tokyo", "shop", "refused");
        world.fail("rome", "*", DISCONNECTED);
        world.at("hub").certificate = Some(5.0);
        assert_eq!(world.run(30).len(), 4);
        if has_state {
            world.restart();
        } else {
            world.lose_state();
        }
        assert_eq!(world.run(400), NONE, "the hub, where the shop passes, is heard first");
        world.hosts.values_mut().for_each(|host| host.failing.clear());
        world.at("hub").certificate = None;
        assert_eq!(world.run(20).len(), 4);
        let ids: std::collections::HashSet<_> = world.published.iter().map(|it| &it.id).collect();
        assert_eq!(ids.len(), 4);
    }
}

#[test]
fn an_adopted_alert_of_a_check_that_was_removed_ends() {
    let mut world = World::new("", &["hub: shop mail"]);
    world.fail("hub", "shop", "refused");
    world.run(10);
    world.lose_state();
    world.at("hub").checks.remove("shop");
    assert_eq!((world.run(290), world.run(20)), (vec![], vec!["-check:shop Gone".into()]));
}

#[test]
fn a_restart_does_not_clear_the_alert_of_a_rare_check() {
    let mut world = World::new("", THREE);
    world.fail("hub paris", "shop", "refused");
    assert_eq!(world.run(20), ["+check:shop"]);
    world.hosts.values_mut().for_each(|host| host.is_stuck = true);
    world.run(20);
    world.restart();
    assert_eq!(world.run(900), NONE);
}

#[test]
fn a_certificate_alert_stays_when_the_only_location_that_sees_it_goes_offline() {
    let mut world = World::new("check.shop.certificate_clear_hold = '1m'", THREE);
    world.at("hub").certificate = Some(80.0);
    world.at("paris").certificate = Some(5.0);
    assert_eq!(world.run(20), ["+certificate:mail", "+certificate:shop"]);
    world.set_away("paris", true);
    assert_eq!(world.run(400), ["+paris silent"]);
}
