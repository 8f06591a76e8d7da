//! Tests of how locations agree on checks, and of the alerts about checks, certificates and
//! locations.

use resources_model::checks::DISCONNECTED;

use super::world::World;
use super::*;

pub(super) const THREE: &[&str] = &["hub: shop mail", "paris: shop mail", "tokyo: shop mail"];
pub(super) const ALL: &str = "hub paris tokyo";
pub(super) const NONE: [&str; 0] = [];

#[test]
fn a_dead_target_is_one_alert_on_the_sample_that_completes_the_agreement() {
    let mut world = World::new("default.states.'*'.hold = '0s'", THREE);
    world.fail(ALL, "shop", "status 503");
    assert_eq!(world.run(3), NONE, "only the hub has checked");
    let samples = world.step();
    world.receive(samples);
    assert_eq!(world.take(), ["+check:shop"]);
    assert_eq!(
        world.note(),
        "status 503 (checked from hub, paris); not yet rechecked from tokyo; address: https://shop.test"
    );
    assert_eq!((world.published[0].host.as_str(), world.published[0].level), (Alert::CHECKS, None));
    assert_eq!(world.run(200), NONE);
    world.fail(ALL, "shop", "");
    assert_eq!(world.run(10), ["-check:shop"]);
}

#[test]
fn a_note_says_that_a_location_passes_once_it_has_checked_again() {
    let mut world = World::new("", THREE);
    world.fail("hub paris", "shop", "refused");
    assert_eq!(world.run(60), ["+check:shop"]);
    assert_eq!(
        world.note(),
        "refused (checked from hub, paris); still up from tokyo; address: https://shop.test"
    );
}

#[test]
fn one_failing_location_raises_an_alert_only_if_a_rule_asks_for_it() {
    for (rules, expected) in [
        ("", &NONE[..]),
        ("default.states.'*:*'.hold = '0s'", &[]),
        ("default.states.'check:mail'.hold = '0s'", &[]),
        ("default.states.check.hold = '0s'", &["+paris check:shop"]),
        ("check.'sh*'.places = 1", &["+check:shop"]),
        ("check.shop = { places = 1, enabled = false }", &[]),
        ("check.shop = { places = 1, hold = '10m' }", &[]),
    ] {
        let mut world = World::new(rules, THREE);
        world.fail("paris", "shop", "timed out");
        assert_eq!(world.run(200), expected, "{rules}");
    }
}

#[test]
fn a_rule_sets_locations_holds_and_repeats() {
    let rules = "check.shop = { places = 3, hold = '30s', clear_hold = '30s', repeat = '1m' }";
    let mut world = World::new(rules, THREE);
    world.fail("hub paris", "shop", "refused");
    assert_eq!(world.run(100), NONE);
    world.fail("tokyo", "shop", "timed out");
    assert_eq!((world.run(30), world.run(10)), (vec![], vec!["+check:shop".into()]));
    assert_eq!(
        world.note(),
        "refused (checked from hub, paris); timed out (checked from tokyo); address: https://shop.test"
    );
    assert_eq!(world.run(60), ["+check:shop"]);
    world.fail(ALL, "shop", "");
    assert_eq!((world.run(30), world.run(10)), (vec![], vec!["-check:shop".into()]));
}

#[test]
fn a_threshold_on_a_duration_is_evaluated_for_each_location() {
    let mut world = World::at_start("host.paris.metrics.'check:*:duration'.raise = '50ms'", THREE);
    assert_eq!(world.run(90), ["+paris check:mail:duration", "+paris check:shop:duration"]);
}

#[test]
fn an_offline_location_and_a_stale_list_have_no_vote() {
    let mut world = World::new("", THREE);
    world.fail("hub", "shop", "refused");
    world.set_away("paris", true);
    assert_eq!(world.run(100), ["+paris silent"]);
    world.at("tokyo").checks.clear();
    assert_eq!(world.run(150), ["+check:shop", "+tokyo list:check"]);
}

#[test]
fn a_broken_checker_raises_an_alert_about_its_list() {
    let mut world = World::new("", THREE);
    world.at("paris").error = Some("checks.toml, line 2");
    assert_eq!(world.run(80), ["+paris list:check"]);
    assert_eq!(world.note(), "checks.toml, line 2");
}

#[test]
fn an_unknown_check_is_neither_down_nor_up() {
    let mut world = World::new("", &["hub: shop mail"]);
    for (cause, expected) in [
        ("cannot check", &["+hub list:check"][..]),
        ("refused", &["+check:shop", "-hub list:check"]),
        ("cannot check", &["+hub list:check"]),
    ] {
        world.fail("hub", "shop", cause);
        assert_eq!(world.run(400), expected);
    }
    world.set_away("hub", true);
    assert_eq!(world.run(400), ["+hub silent"]);
}

#[test]
fn an_alert_ends_when_no_location_lists_its_check_or_its_rule_is_off() {
    let down = || {
        let mut world = World::new("", &["hub: shop mail", "paris: shop mail"]);
        world.fail("hub paris", "shop", "refused");
        assert_eq!(world.run(10), ["+check:shop"]);
        world.at("hub").checks.remove("shop");
        assert_eq!(world.run(100), NONE);
        world
    };
    let mut world = down();
    world.restart();
    world.at("paris").checks.remove("shop");
    assert_eq!(world.run(10), ["-check:shop Gone"]);
    assert!(world.stage.engine.checks.get("shop").is_none());

    let mut world = down();
    let (mut analysis, mut list) = (sample("paris", 999, 171_000, 1.0), List::new("check", 1));
    (list.ended, analysis.interval_ms) = (true, None);
    world.receive([(analysis, vec![list])]);
    assert_eq!(world.run(1), ["-check:shop Gone"]);

    let mut world = down();
    let removal = serde_json::json!({"host": "paris", "timestamp_ms": world.now_ms()});
    let (removal, now_ms) = (serde_json::from_value(removal).unwrap(), world.now_ms());
    world.stage.engine.evaluate_removal(&removal, now_ms, &mut world.stage.alerts);
    world.hosts.remove("paris");
    assert_eq!(world.run(1), ["-check:shop Gone"]);

    let mut world = down();
    world.stage.engine.set_rules(Rules::parse("r", "check.'*'.enabled = false").unwrap());
    assert_eq!(world.run(1), ["-check:shop RuleRemoved"]);
}

#[test]
fn a_certificate_is_one_alert_that_survives_missing_values_and_a_roll_out() {
    let rules = "default.flapping.enabled = false\ncheck.mail.certificate = 'off'\n\
                 check.shop.certificate_clear_hold = '2m'";
    let mut world = World::new(rules, THREE);
    world.at("hub").certificate = Some(33.0);
    world.at("paris").certificate = Some(10.0);
    assert_eq!(world.run(20), NONE);
    (world.at("paris").certificate, world.at("tokyo").certificate) = (Some(7.0), Some(9.0));
    assert_eq!(world.run(20), ["+certificate:shop"]);
    assert_eq!(world.note(), "6 days left, 7% of its lifetime, as seen from paris");
    assert_eq!(world.published[0].level, Some(Level::Medium));
    world.at("tokyo").certificate = Some(99.0);
    world.fail("paris", "shop", "certificate expired");
    // The expiry of the certificate is a higher severity, which notifies again.
    for (certificate, expected) in [(Some(-1.0), &["+certificate:shop"][..]), (None, &[])] {
        world.at("paris").certificate = certificate;
        assert_eq!(world.run(130), expected);
    }
    world.fail("paris", "shop", "");
    for percent in [99.0, 5.0, 99.0, 5.0, 99.0] {
        world.at("paris").certificate = Some(percent);
        assert_eq!(world.run(if percent > 50.0 { 50 } else { 10 }), NONE);
    }
    assert_eq!(world.run(80), ["-certificate:shop"]);
}

#[test]
fn certificate_days_of_a_check_override_the_percentage_of_the_rule() {
    for (days, percent, expected) in [("30", 30.0, &["+certificate:shop"][..]), ("3", 5.0, &[])] {
        let mut world = World::new("check.mail.certificate = 'off'", &["hub: shop mail"]);
        world.at("hub").facts = vec![(resources_model::checks::RENEW_DAYS, days)];
        world.at("hub").certificate = Some(percent);
        assert_eq!(world.run(20), expected);
    }
}

#[test]
fn an_alert_waits_for_enough_failures_and_outlasts_a_new_count() {
    let pending = || vec![(resources_model::checks::FAILURES, "1 of 3")];
    let mut world = World::new("", &["hub: shop"]);
    world.at("hub").facts = pending();
    for cause in ["status 503", "", "status 503"] {
        world.fail("hub", "shop", cause);
        assert_eq!(world.run(60), NONE);
    }
    world.at("hub").facts.clear();
    assert_eq!(world.run(10), ["+check:shop"]);
    // As after a restart of the checker.
    world.at("hub").facts = pending();
    assert_eq!(world.run(60), NONE);
}

#[test]
fn a_check_that_passes_without_a_certificate_has_no_alert_about_one() {
    let mut world = World::new("", &["hub: shop"]);
    world.at("hub").certificate = Some(-2.0);
    assert_eq!(world.run(10), ["+certificate:shop"]);
    assert_eq!(world.note(), "expired 43 hours ago, as seen from hub");
    world.at("hub").certificate = None;
    assert_eq!(world.run(10), ["-certificate:shop Gone"]);
}

#[test]
fn a_location_that_is_cut_off_gets_one_alert_whatever_the_clocks_say() {
    for clock_ms in [0, -300_000, 300_000, 4_000] {
        let mut world = World::at_start("", THREE);
        (world.at("hub").clock_ms, world.at("tokyo").clock_ms) = (-clock_ms, clock_ms);
        assert_eq!(world.run(60), NONE);
        world.fail("hub", "*", "timed out");
        world.fail("hub", "mail", "name not found");
        assert_eq!(world.run(3), NONE, "the others have not checked since");
        assert_eq!(world.run(4), ["+hub cut-off"], "{clock_ms}");
        assert_eq!(world.note(), "all 2 checks are failing (name not found: 1, timed out: 1)");
        assert_eq!(world.run(400), NONE);
        world.at("hub").failing.clear();
        assert_eq!(world.run(13), ["-hub cut-off"]);

        for cause in ["timed out", "status 503"] {
            world.fail(ALL, "*", cause);
            assert_eq!(world.run(100), ["+check:mail", "+check:shop"], "{clock_ms}");
            world.fail(ALL, "*", "");
            assert_eq!(world.run(700), ["-check:mail", "-check:shop"], "{clock_ms}");
        }
    }
}

#[test]
fn the_only_location_is_cut_off_only_when_it_reports_that_itself() {
    for (rules, cause, expected) in [
        ("", "timed out", &["+check:mail", "+check:shop"][..]),
        ("", "name lookup failed", &["+check:mail", "+check:shop"]),
        ("", "status 503", &["+check:mail", "+check:shop"]),
        ("check.'*'.places = 2", "timed out", &[]),
        ("", DISCONNECTED, &["+hub cut-off"]),
        ("host.hub.cut_off.enabled = false", DISCONNECTED, &[]),
    ] {
        let mut world = World::new(rules, &["hub: shop mail"]);
        world.fail("hub", "*", cause);
        assert_eq!(world.run(400), expected, "{rules} {cause}");
    }
}

#[test]
fn a_lost_link_is_confirmed_and_raises_its_alert_although_a_local_check_passes() {
    let mut world = World::new("", &["hub: shop local"]);
    world.fail("hub", "shop", DISCONNECTED);
    assert_eq!((world.run(10), world.run(10)), (vec![], vec!["+hub cut-off".into()]));
    world.restart();
    assert_eq!(world.run(100), NONE);
    world.fail("hub", "shop", "");
    assert_eq!(world.run(20), ["-hub cut-off"]);
}

#[test]
fn the_alert_of_a_location_begins_and_ends_only_after_enough_failures() {
    let mut world = World::new("", &THREE[..2]);
    for (location, expected) in [
        ("hub", &["+hub cut-off"][..]),
        ("paris", &["+check:mail", "+check:shop", "-hub cut-off Replaced"]),
    ] {
        world.at(location).facts = vec![(resources_model::checks::FAILURES, "1 of 5")];
        world.fail(location, "*", "timed out");
        assert_eq!(world.run(60), NONE, "{location}");
        world.at(location).facts.clear();
        assert_eq!(world.run(20), expected);
    }
}

#[test]
fn the_alerts_of_checks_replace_that_of_a_location() {
    let mut world = World::new("", THREE);
    world.fail("hub", "*", "timed out");
    assert_eq!(world.run(10), ["+hub cut-off"]);
    world.fail(ALL, "*", "timed out");
    assert_eq!(world.run(10), ["+check:mail", "+check:shop", "-hub cut-off Replaced"]);
}

#[test]
fn a_location_waits_for_the_results_of_others_for_five_minutes() {
    let mut world = World::new("", &THREE[..2]);
    world.at("paris").is_stuck = true;
    world.fail("hub", "*", "timed out");
    assert_eq!((world.run(295), world.run(10)), (vec![], vec!["+hub cut-off".into()]));
}

#[test]
fn a_thousand_checks_are_stored_only_when_they_have_a_problem() {
    let mut world = World::at_start("", THREE);
    for host in world.hosts.values_mut() {
        host.checks.extend((2..1_000).map(|number| (format!("site-{number}"), None)));
    }
    world.run(10);
    assert!(serde_json::to_vec(world.stage.engine.stored_checks().unwrap()).unwrap().len() < 300);
    world.fail(ALL, "shop", "refused");
    assert_eq!(world.run(10), ["+check:shop"]);
    assert!(serde_json::to_vec(world.stage.engine.stored_checks().unwrap()).unwrap().len() < 1_000);
    world.stage.engine.stored();
    world.run(10);
    assert!(world.stage.engine.stored_checks().is_none());
}

#[test]
fn too_many_locations_are_reported_and_the_note_stays_short() {
    let names = (0..=crate::defaults::MAX_LOCATIONS).map(|it| &*format!("{it:x>150}: shop").leak());
    let mut world = World::at_start("", &names.collect::<Vec<_>>());
    for (at, host) in world.hosts.values_mut().enumerate() {
        host.failing.insert("shop", format!("{}{:é<200}", at % 7, "\n").leak());
    }
    assert_eq!(world.run(41), ["+check:shop"]);
    assert!(world.stage.engine.take_capacity_warning());
    assert!(world.note().chars().count() < 330 && !world.note().contains('\n'), "{}", world.note());
}

/// A sample of the location `a` at the next second, whose only check `shop` has this `state`.
fn with_result(world: &mut World, state: &str, ended: bool) -> (Analysis, Vec<List>) {
    world.now_s += 1;
    let item = serde_json::json!({"name": "shop", "state": state, "read_ms": world.now_ms()});
    let list =
        serde_json::json!({"kind": "check", "every_ms": 10_000, "items": [item], "ended": ended});
    let analysis = sample("a", world.now_s, world.now_s * SECOND_MS, 1.0);
    (analysis, vec![serde_json::from_value(list).unwrap()])
}

#[test]
fn a_failure_that_is_over_within_one_message_raises_no_alert() {
    for (last, alerts) in [("ok", 0), ("failed", 1)] {
        let mut world = World::new("", &["a:shop"]);
        for (state, is_earlier) in [("failed", true), (last, false)] {
            let ((analysis, lists), now_ms) =
                (with_result(&mut world, state, false), world.now_ms());
            let sample = ReceivedSample { is_earlier, ..ReceivedSample::alone(&analysis, &lists) };
            world.stage.engine.evaluate_sample(&sample, now_ms, &mut world.stage.alerts);
        }
        assert_eq!(world.take().len(), alerts);
    }
}

#[test]
fn a_location_that_no_longer_runs_checks_is_forgotten() {
    let mut world = World::new("", &["a:shop"]);
    let last = with_result(&mut world, "ok", true);
    world.receive([last]);
    assert!(world.stage.engine.checks.locations.is_empty());
}

#[test]
fn a_summary_lists_a_certificate_whose_renewal_is_overdue() {
    for (percent_left, count) in [(20.0, 1), (32.0, 0)] {
        let mut world = World::new("", &["a:shop"]);
        world.at("a").certificate = Some(percent_left);
        world.run(20);
        assert_eq!(world.stage.engine.summary_input(Vec::new()).certificates.len(), count);
    }
}

#[test]
fn a_pass_within_a_second_of_a_failure_is_not_taken_for_a_later_one() {
    let mut world = World::new("check.shop.places = 1", &["a:shop", "b:shop"]);
    (world.at("a").phase_s, world.at("b").phase_s) = (1, 2);
    world.fail("a", "shop", "status 503");
    world.run(5);
    let mut notes = world.published.iter().filter_map(|it| it.note.as_deref());
    assert!(
        notes
            .next_back()
            .unwrap()
            .ends_with("not yet rechecked from b; address: https://shop.test")
    );
}

#[test]
fn a_domain_warns_three_times_and_only_a_later_date_clears_its_alert() {
    let mut world = World::new("", &["hub: example.com"]);
    let with_hours_left = |world: &mut World, hours: Option<u64>| {
        world.at("hub").expires_ms = hours.map(|hours| world.now_ms() + hours * 3_600_000);
        world.run(900).join(" ")
    };
    for (hours, expected) in [(505, ""), (503, "+domain:example.com"), (169, "")] {
        assert_eq!(with_hours_left(&mut world, Some(hours)), expected, "{hours}");
    }
    assert_eq!(world.published[0].note.as_deref(), Some("20 days left"));
    world.restart();
    for hours in [167, 23] {
        assert_eq!(with_hours_left(&mut world, Some(hours)), "+domain:example.com", "{hours}");
    }
    world.lose_state();
    assert_eq!(with_hours_left(&mut world, None), "");
    assert_eq!(with_hours_left(&mut world, Some(9_000)), "-domain:example.com");
}

#[test]
fn a_domain_check_does_not_hide_that_its_location_is_cut_off() {
    let mut world = World::new("", &["hub: shop mail", "paris: shop mail example.com"]);
    world.fail("paris", "shop", "timed out");
    world.fail("paris", "mail", "timed out");
    assert_eq!(world.run(200), ["+paris cut-off"]);
}

#[test]
fn an_alert_has_the_group_of_its_check_also_after_a_restart_and_an_edit() {
    let group = |world: &World| {
        let labels = world.published.last().unwrap().labels.as_deref();
        labels.and_then(|labels| labels.get("group")).map(str::to_owned)
    };
    let mut world = World::new("", &["hub: shop"]);
    world.at("hub").facts = vec![(resources_model::checks::GROUP, "Media")];
    world.fail("hub", "shop", "refused");
    assert_eq!((world.run(60), group(&world)), (vec!["+check:shop".into()], Some("Media".into())));
    world.restart();
    world.at("hub").facts = vec![(resources_model::checks::GROUP, "Home")];
    assert_eq!((world.run(60), group(&world)), (vec![], Some("Home".into())));
}
