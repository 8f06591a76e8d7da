//! Tests of locations that return, are renamed, restored or forgotten, and of the times of checks.

use resources_model::checks::DISCONNECTED;
use resources_model::jobs::PingMessage;

use super::checks::{ALL, NONE, THREE};
use super::world::World;
use super::*;

/// Makes a problem of `paris` begin or end. Each comes with the resource of its alert.
type Switch = fn(&mut World, bool);
const PROBLEMS: [(&str, Switch); 3] = [
    ("check:shop", |world, is_on| {
        world.fail("paris", "shop", if is_on { "status 500" } else { "" });
    }),
    ("certificate:shop", |world, is_on| {
        world.at("paris").certificate = Some(if is_on { 5.0 } else { 90.0 });
    }),
    ("cut-off", |world, is_on| world.fail("paris", "*", if is_on { DISCONNECTED } else { "" })),
];

/// A world with one location, whose alerts have these `keys`.
fn paris(keys: &str) -> World {
    let rules = format!(
        "check.shop = {{ certificate_clear_hold = '0s', {keys} }}\ndefault.cut_off = {{ {keys} }}"
    );
    World::new(&rules.replace(",  }", " }"), &["paris: shop", "hub"])
}

fn seconds_until_alert(world: &mut World) -> u64 {
    (1..400).find(|_| !world.run(1).is_empty()).expect("an alert")
}

#[test]
fn an_alert_follows_its_holds_and_is_repeated() {
    for ((resource, switch), expected) in
        PROBLEMS.into_iter().zip([[31, 120, 50], [1, 120, 10], [41, 120, 50]])
    {
        let mut world = paris("hold = '30s', clear_hold = '40s', repeat = '2m'");
        switch(&mut world, true);
        let [raised_s, repeated_s] = [(); 2].map(|()| seconds_until_alert(&mut world));
        switch(&mut world, false);
        assert_eq!([raised_s, repeated_s, seconds_until_alert(&mut world)], expected, "{resource}");
        assert_eq!(world.published[0].resource.as_deref(), Some(resource));
    }
}

#[test]
fn checks_are_stored_when_an_alert_or_a_hold_begins_or_ends_and_not_otherwise() {
    for (resource, switch) in PROBLEMS {
        let mut world = paris("hold = '30s'");
        let writes = |world: &mut World| {
            let is_written = |_: &u64| {
                world.stage.engine.stored();
                world.run(1);
                world.stage.engine.stored_checks().is_some()
            };
            (0..100).filter(is_written).count()
        };
        assert_eq!(writes(&mut world), 0);
        switch(&mut world, true);
        assert_eq!(
            writes(&mut world),
            if resource == "certificate:shop" { 1 } else { 2 },
            "{resource}"
        );
        switch(&mut world, false);
        assert_eq!(writes(&mut world), 1, "{resource}");
        world.at("paris").clock_ms = -20_000;
        assert_eq!(writes(&mut world), 1, "the clock offset is stored");
    }
}

#[test]
fn an_alert_continues_when_its_location_is_renamed() {
    for (resource, switch) in PROBLEMS {
        let mut world = paris("");
        switch(&mut world, true);
        assert_eq!(world.run(60).len(), 1);
        let host = world.hosts.remove("paris").unwrap();
        let (now_ms, Stage { engine, alerts, .. }) = (world.now_ms(), &mut world.stage);
        let removal = Removal {
            host: "paris".parse().unwrap(),
            successor: "lyon".parse().ok(),
            timestamp_ms: now_ms,
        };
        engine.evaluate_removal(&removal, now_ms, alerts);
        world.hosts.insert("lyon", host);
        assert_eq!(world.run(100), NONE, "{resource}");
        assert!(world.stage.engine.checks.locations.keys().map(HostName::as_str).eq(["lyon"]));
    }
}

#[test]
fn a_restored_backup_does_not_end_an_alert_a_second_time() {
    for (resource, switch) in PROBLEMS {
        let mut world = paris("");
        switch(&mut world, true);
        world.run(60);
        switch(&mut world, false);
        let later = LaterMessages {
            ids: [world.published[0].id.clone()].into(),
            ..LaterMessages::default()
        };
        later.apply_to(&mut world.stage.engine, &[], START_MS, &mut Vec::new());
        assert_eq!(world.run(60), NONE, "{resource}");
    }
}

#[test]
fn neither_a_downtime_nor_a_clock_that_is_set_back_counts_towards_a_hold() {
    for jump_s in [-50_i64, 3_600] {
        let mut world = paris("hold = '100s'");
        world.fail("paris", "shop", "status 500");
        world.run(40);
        world
            .stage
            .engine
            .evaluate_time(world.now_ms().saturating_add_signed(jump_s * 1_000), &mut Vec::new());
        let since_ms = |world: &World| world.stage.engine.checks.get("shop").unwrap().down.since_ms;
        if jump_s > 0 {
            world.now_s += jump_s.unsigned_abs();
            assert_eq!(seconds_until_alert(&mut world), 62);
        } else {
            assert_eq!(since_ms(&world), START_MS + 11 * SECOND_MS);
        }
    }
}

#[test]
fn a_check_is_up_since_the_last_of_its_locations_passed() {
    let mut world = World::new("check.shop.clear_hold = '1m'", THREE);
    world.fail(ALL, "shop", "status 500");
    world.run(60);
    world.fail(ALL, "shop", "");
    let passed_ms = world.now_ms() + 7 * SECOND_MS;
    assert_eq!(world.run(100), ["-check:shop"]);
    assert_eq!(world.published.last().unwrap().ended_ms, Some(passed_ms));
}

#[test]
fn a_location_that_no_longer_lists_a_check_loses_its_vote() {
    let mut world = World::new("check.shop.places = 1", &["hub: shop", "paris: shop mail"]);
    world.fail("paris", "shop", "status 500");
    assert_eq!(world.run(20), ["+check:shop"]);
    let checks = &mut world.at("paris").checks;
    checks.remove("shop");
    checks.insert("blog".into(), None);
    assert_eq!(world.run(20), ["-check:shop"]);
    let check = world.stage.engine.checks.get("shop").unwrap();
    assert_eq!(["hub", "paris"].map(|it| check.runs_at(&it.parse().unwrap())), [true, false]);
}

#[test]
fn a_location_that_sends_samples_but_no_list_is_forgotten_after_a_week() {
    let mut world = World::new("default.lists.check.enabled = false", &["paris: shop"]);
    world.fail("paris", "shop", "status 500");
    world.run(20);
    world.at("paris").checks.clear();
    world.run(100);
    world.stage.engine.fleet.ticked_ms += WEEK_MS;
    world.now_s += WEEK_MS / SECOND_MS;
    assert_eq!(world.run(20), ["-check:shop Gone"]);
}

#[test]
fn a_new_hub_waits_for_all_locations_before_it_calls_a_check_down() {
    let mut world = World::at_start("", &["paris: shop"]);
    world.fail("paris", "shop", "status 500");
    assert_eq!(seconds_until_alert(&mut world), 31);
}

#[test]
fn a_failure_during_maintenance_counts_an_hour_later_if_the_check_has_not_run_again() {
    let mut world = paris("");
    let at_ms = world.now_ms();
    let maintenance = [("check:shop".into(), at_ms + MINUTE_MS)].into();
    let heartbeat = PingMessage {
        at_ms,
        receiving_since_ms: at_ms,
        ping: None,
        maintenance,
        uptime: None,
        forecasts: None,
    };
    world.stage.engine.receive_ping(heartbeat, false, at_ms, &mut Vec::new());
    world.fail("paris", "shop", "status 500");
    world.run(20);
    world.at("paris").is_stuck = true;
    assert_eq!(world.run(3_639), NONE);
    assert_eq!(world.run(1), ["+check:shop"]);
}

#[test]
fn the_alert_of_a_certificate_stays_while_the_check_fails_without_one() {
    let mut world = paris("");
    world.at("paris").certificate = Some(5.0);
    assert_eq!(world.run(20), ["+certificate:shop"]);
    world.at("paris").certificate = None;
    world.fail("paris", "shop", "refused");
    assert_eq!(world.run(60), ["+check:shop"]);
    world.fail("paris", "shop", "");
    assert_eq!(world.run(60), ["-check:shop", "-certificate:shop Gone"]);
}

#[test]
fn the_alert_of_a_cut_off_location_ends_when_it_has_only_one_check_left() {
    for (removed, expected) in
        [(&["mail"][..], &NONE[..]), (&["mail", "blog"], &["-paris cut-off Gone"])]
    {
        let mut world = World::new("", &["hub: shop mail blog", "paris: shop mail blog"]);
        world.fail("paris", "*", "timed out");
        assert_eq!(world.run(60), ["+paris cut-off"]);
        world.fail("paris", "blog", "cannot check");
        removed.iter().for_each(|name| _ = world.at("paris").checks.remove(*name));
        assert_eq!(world.run(30), expected);
    }
}

#[test]
fn the_period_of_a_check_is_the_time_between_its_last_two_results() {
    let mut world = paris("");
    let period_ms = |world: &World| {
        let check = world.stage.engine.checks.get("shop").unwrap();
        check.readings.values().next().unwrap().period_ms
    };
    for is_stuck in [true, false] {
        assert_eq!(period_ms(&world), 10 * SECOND_MS);
        world.at("paris").is_stuck = is_stuck;
        world.run(if is_stuck { 50 } else { 10 });
    }
    assert_eq!(period_ms(&world), MINUTE_MS);
    world.fail("paris", "shop", "status 500");
    world.run(10);
    world.restart();
    world.run(10);
    assert_eq!(period_ms(&world), 0, "results are not stored");
}

#[test]
fn a_check_that_runs_rarely_notifies_sooner_of_a_recurring_outage() {
    let mut world = paris("");
    for _ in 0..3 {
        for cause in ["status 500", ""] {
            world.fail("paris", "shop", cause);
            world.run(30);
        }
    }
    world.at("paris").is_stuck = true;
    world.run(290);
    world.fail("paris", "shop", "status 500");
    world.at("paris").is_stuck = false;
    assert_eq!(world.run(1), NONE);
    world.at("paris").is_stuck = true;
    // Of the 300 s between the two results, all but 75 s count towards the nine minutes.
    assert_eq!(seconds_until_alert(&mut world), 315);
}

#[test]
fn a_location_keeps_its_vote_while_the_observer_has_no_connection() {
    let mut world = World::new("check.shop.places = 1", &["hub: shop", "paris: shop"]);
    world.fail("paris", "shop", "status 500");
    assert_eq!(world.run(20), ["+check:shop"]);
    world.stage.engine.link(false, world.now_ms());
    world.set_away("paris", true);
    world.run(100);
    let statuses =
        world.stage.engine.checks.locations.values().map(|it| format!("{:?}", it.status));
    assert_eq!(Vec::from_iter(statuses), ["Awaited"; 2]);
}

#[test]
fn the_alert_of_a_certificate_stays_while_its_check_fails_for_days() {
    let mut world = paris("");
    world.at("paris").certificate = Some(5.0);
    world.run(20);
    world.at("paris").certificate = None;
    world.fail("paris", "shop", "refused");
    world.run(20);
    world.restart();
    assert_eq!(world.run(100), NONE);
}

#[test]
fn a_note_is_shortened_and_names_a_single_cause_once() {
    let long = "x".repeat(200).leak();
    let mut world = World::new("", &["hub: shop mail", "paris: shop mail"]);
    world.fail("paris", "*", long);
    assert_eq!(world.run(60), ["+paris cut-off"]);
    assert_eq!(world.note(), format!("all 2 checks are failing ({}…)", &long[..149]));
}

#[test]
fn the_locations_that_pass_get_less_room_if_others_have_not_checked_again() {
    let hosts = ["a: shop", "passes-in-the-north: shop", "passes-in-the-south: shop", "z: shop"];
    for (is_stuck, expected) in [
        (false, "still up from passes-in-the-north, passes-in-the-south, z"),
        (true, "still up from passes-in-t… and 1 more; not yet rechecked from z"),
    ] {
        let mut world = World::new("check.shop = { places = 1, hold = '20s' }", &hosts);
        world.at("z").is_stuck = is_stuck;
        world.fail("a", "shop", "refused");
        assert_eq!(world.run(30), ["+check:shop"]);
        assert_eq!(
            world.note(),
            format!("refused (checked from a); {expected}; address: https://shop.test")
        );
    }
}

#[test]
fn a_check_that_has_no_result_does_not_hold_back_the_others_for_over_five_minutes() {
    let mut world = World::new("", &["hub: shop", "paris: mail"]);
    world.at("paris").is_stuck = true;
    world.at("paris").checks.insert("shop".into(), None);
    world.run(10);
    world.fail("hub", "shop", "refused");
    assert_eq!(seconds_until_alert(&mut world), 294);
}

#[test]
fn the_vote_of_a_location_that_has_no_room_for_a_passing_check_is_not_awaited() {
    let mut world = World::new("", &["hub: shop", "paris: shop"]);
    world.fail("hub", "shop", "refused");
    for _ in 0..20 {
        let mut sent = world.step();
        let of_paris = sent.iter_mut().filter(|(analysis, _)| analysis.host.as_str() == "paris");
        of_paris.flat_map(|(_, lists)| lists).for_each(|list| list.keep_items(0));
        world.receive(sent);
    }
    assert_eq!(world.take(), ["+check:shop"]);
}

#[test]
fn a_clock_that_is_set_back_stores_the_locations_and_makes_their_results_unknown() {
    let mut world = paris("");
    world.stage.engine.stored();
    world.stage.engine.evaluate_time(START_MS, &mut Vec::new());
    let checks = world.stage.engine.stored_checks().unwrap();
    assert!(checks.get("shop").unwrap().readings.values().all(|it| it.vote.is_none()));
}

#[test]
fn a_check_that_depends_on_itself_has_its_alert() {
    let mut world =
        World::new("check.'*'.depends_on = { check = 'uplink' }", &["hub: uplink shop"]);
    world.fail("hub", "*", "timed out");
    assert_eq!(world.run(10), ["+check:uplink"]);
    assert!(world.note().ends_with("1 check depends on it: check shop"), "{}", world.note());
}

#[test]
fn a_parent_lists_only_its_own_dependents_which_get_two_minutes_to_return() {
    let rules = "host.db.depends_on = { host = 'gw' }\nhost.web.depends_on = { host = 'nas' }";
    let mut world = World::new(rules, &["hub", "gw", "db", "nas", "web"]);
    world.set_away("gw db", true);
    assert_eq!(world.run(100), ["+gw silent"]);
    assert_eq!(world.note(), "1 host depends on it: db");
    world.set_away("gw", false);
    assert_eq!(world.run(1), ["-gw silent"]);
    assert_eq!(seconds_until_alert(&mut world), 120);
}

#[test]
fn the_age_of_a_sample_in_a_batch_is_not_taken_for_a_wrong_clock() {
    let mut sample = AnalysisMessage::decode(
        "web.analysis",
        serde_json::json!(sample("web", 0, 0, 1.0)).to_string().as_bytes(),
    )
    .unwrap()
    .newest;
    assert_eq!(ReceivedSample::from_message(&mut sample, true, START_MS + 7_000).age_ms, 7_000);
}
