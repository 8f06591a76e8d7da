//! Tests of edits to thresholds, hosts and checks, while an alert is pending or open. An alert that
//! sends no message keeps its id, and so its acknowledgement.

use resources_model::alert_text::title;
use resources_model::checks::{EDITED_MS, FAILURES, HOLD_MS};

use super::checks::NONE;
use super::trends::fill;
use super::world::World;
use super::*;

const AT_92: &str = "CPU on web is at 92%";
const WITHIN: &str = "CPU on web is within its new threshold";

fn cpu_rule(keys: &str) -> String {
    format!("default.cpu.hold = '60s'\nhost.web = {{ {keys} }}")
}

/// The titles of the 100 s after an edit of a host whose CPU has been at 92 % for `seconds`, and of
/// the 100 s after its undo.
fn edit_and_undo(seconds: u64, keys: &str) -> [Vec<String>; 2] {
    let mut stage = Stage::new(&cpu_rule(""));
    stage.use_cpu(92.0, seconds);
    stage.take();
    [keys, ""].map(|keys| {
        stage.edit(&cpu_rule(keys));
        stage.use_cpu(92.0, 100);
        stage.take_titles()
    })
}

#[test]
fn an_edit_that_leaves_no_problem_ends_an_open_alert_and_a_pending_one_until_it_is_undone() {
    for (keys, end) in [
        ("cpu.raise = 95", WITHIN),
        ("cpu = { raise = 99, clear = 50 }", WITHIN),
        ("cpu = { raise_below = 10, raise = 100 }", WITHIN),
        ("cpu.hold = '1h'", "The alert about CPU on web has a longer delay"),
        ("cpu.enabled = false", "CPU on web is no longer monitored"),
        // The text of a pause is added when the alert is published.
        ("paused = true", "CPU on web is no longer monitored"),
    ] {
        assert_eq!(edit_and_undo(30, keys), [vec![], vec![AT_92]], "pending: {keys}");
        assert_eq!(edit_and_undo(90, keys), [[end], [AT_92]], "open: {keys}");
    }
}

#[test]
fn an_edit_that_leaves_the_problem_keeps_an_open_alert_and_raises_a_pending_one() {
    for keys in [
        "cpu.raise = 91",
        "cpu.raise = 20",
        "cpu = { raise = 90, clear = 50 }",
        "cpu.hold = '80s'",
        "cpu.hold = '0s'",
        "cpu.clear_hold = '1h'",
        "cpu.repeat = '1h'",
        "expected_offline = true",
    ] {
        assert_eq!(edit_and_undo(30, keys), [vec![AT_92], vec![]], "pending: {keys}");
        assert_eq!(edit_and_undo(90, keys), [NONE, NONE], "open: {keys}");
    }
    assert_eq!(edit_and_undo(90, "display_name = 'Shop'"), [NONE, NONE]);
}

#[test]
fn a_raised_threshold_notifies_when_it_is_reached() {
    let mut stage = Stage::new(&cpu_rule(""));
    stage.use_cpu(92.0, 90);
    stage.edit(&cpu_rule("cpu.raise = 95"));
    stage.use_cpu(92.0, 11);
    stage.use_cpu(96.0, 61);
    assert_eq!(stage.take_titles(), [AT_92, WITHIN, "CPU on web is at 96%"]);
}

#[test]
fn a_value_between_clear_and_raise_keeps_its_alert_if_it_was_beyond_the_new_threshold() {
    for (keys, expected) in [
        ("cpu.raise = 91", &[][..]),
        ("cpu.repeat = '9h'", &[]),
        ("cpu = { raise = 93, clear = 80 }", &[WITHIN]),
        ("cpu = { raise = 90, clear = 89 }", &[WITHIN]),
    ] {
        let mut stage = Stage::new(&cpu_rule(""));
        stage.use_cpu(92.0, 90);
        stage.use_cpu(88.0, 90);
        stage.take();
        stage.edit(&cpu_rule(keys));
        stage.use_cpu(88.0, 100);
        assert_eq!(stage.take_titles(), expected, "{keys}");
    }
}

#[test]
fn a_moved_level_ends_an_alert_by_its_edit_and_a_falling_usage_as_a_recovery() {
    // Each step is a usage, and the percentage from which it is High.
    for (steps, is_edit) in [
        (&[(92.0, 90.0), (92.0, 95.0)][..], true),
        (&[(93.0, 90.0), (92.0, 90.0), (91.0, 95.0), (92.5, 95.0)], true),
        (&[(90.003, 90.0), (89.997, 90.0)], false),
        (&[(91.0, 90.0), (97.0, 90.0), (97.0, 95.0), (93.0, 95.0)], false),
    ] {
        let mut stage = Stage::new("default.cpu = { raise = 'HIGH', hold = '0s' }");
        let last = std::iter::repeat_n(steps.last().unwrap(), 600);
        for (second, &(cpu, high)) in (1..).zip(steps.iter().chain(last)) {
            let mut analysis = sample("web", second, second * SECOND_MS, cpu);
            let level = if cpu >= high { Level::High } else { Level::Medium };
            analysis.resources = vec![ResourceLevel::new("cpu".into(), cpu, level)];
            stage.observe(&analysis, second * SECOND_MS);
        }
        let end = stage.alerts.last().unwrap();
        assert_eq!(title(end) == WITHIN, is_edit, "{steps:?}");
        assert_eq!(end.end_reason() == Some(EndReason::Recovered), !is_edit, "{steps:?}");
    }
}

#[test]
fn a_dip_at_the_moment_of_an_edit_ends_no_alert() {
    let mut stage = Stage::new(&cpu_rule(""));
    stage.use_cpu(99.0, 90);
    stage.take();
    stage.edit(&cpu_rule("cpu.raise = 95"));
    stage.use_cpu(60.0, 3);
    stage.use_cpu(99.0, 100);
    assert_eq!(stage.take_titles(), NONE);
}

#[test]
fn a_threshold_applies_to_the_last_value_of_an_offline_host() {
    for (raise, expected) in [(91, &[][..]), (95, &[WITHIN])] {
        let mut stage = Stage::new(&cpu_rule(""));
        stage.use_cpu(92.0, 90);
        stage.wait(90, 200);
        stage.take();
        stage.edit(&cpu_rule(&format!("cpu.raise = {raise}")));
        stage.wait(200, 220);
        assert_eq!(stage.take_titles(), expected);
    }
}

#[test]
fn a_longer_offline_delay_ends_an_alert_until_the_host_has_been_away_for_that_long() {
    for (is_stopping, key) in [(false, "silent.at_least"), (true, "stopped.hold")] {
        for away_s in [10, 100] {
            let mut world = World::new("", &["hub", "nas"]);
            (world.at("nas").is_stopping, world.at("nas").is_away) = (is_stopping, !is_stopping);
            let open = world.run(away_s).len();
            world.stage.edit(&format!("host.nas.{key} = '5m'"));
            assert_eq!(world.run(290 - away_s).len(), open, "{key}");
            let end = world.published.last().map(title);
            assert_eq!(
                end.as_deref(),
                (open > 0).then_some("The alert about nas has a longer delay")
            );
            assert_eq!(world.run(30).len(), 1, "{key}");
            world.stage.edit(&format!("host.nas.{key} = '310s'"));
            assert_eq!(world.run(60), NONE, "it has been away for longer");
        }
    }
}

#[test]
fn new_labels_update_an_open_alert_so_that_it_can_be_routed_again() {
    let mut world = World::new("default.cpu = { raise = 0.5, hold = '70s' }", &["nas"]);
    assert_eq!(world.run(20), ["+nas cpu"]);
    world.at("nas").labels = vec!["role=db"];
    assert_eq!(world.run(20), NONE);
    let [raised, update] = &*world.published else { panic!("{:?}", world.published) };
    assert!(update.is_update && update.id == raised.id);
}

fn failing_shop() -> World {
    let mut world = World::new("", &["hub: shop mail"]);
    world.fail("hub", "shop", "status 500");
    assert_eq!(world.run(30), ["+check:shop"]);
    world
}

fn last_title(world: &World) -> String {
    title(world.published.last().unwrap())
}

#[test]
fn the_end_of_a_check_that_is_no_longer_listed_says_why() {
    for (paused, expected) in [
        (Some(vec!["shop".into()]), "shop is paused"),
        (Some(Vec::new()), "shop was removed"),
        (None, "shop is no longer reported"),
    ] {
        let mut world = failing_shop();
        world.at("hub").checks.remove("shop");
        world.at("hub").paused = paused;
        assert_eq!(world.run(20).len(), 1);
        assert_eq!(last_title(&world), expected);
        world.at("hub").checks.insert("shop".into(), None);
        assert_eq!(world.run(40), ["+check:shop"], "after the undo");
    }
}

#[test]
fn an_edited_check_keeps_its_alert_if_it_still_fails_and_names_the_edit_if_it_passes() {
    let mut world = failing_shop();
    world.at("hub").facts = vec![(EDITED_MS, "1")];
    assert_eq!(world.run(30), NONE);
    world.restart();
    world.at("hub").facts = vec![(EDITED_MS, "2")];
    world.fail("hub", "shop", "");
    assert_eq!(world.run(30), ["-check:shop"]);
    assert_eq!(last_title(&world), "shop is up again after its settings were changed");

    world.fail("hub", "shop", "status 500");
    world.run(30);
    world.fail("hub", "shop", "");
    world.run(30);
    assert_eq!(last_title(&world), "shop is up again");
}

#[test]
fn more_failures_before_an_alert_end_it_until_the_check_has_failed_that_often() {
    let mut world = failing_shop();
    world.at("hub").facts = vec![(EDITED_MS, "1"), (HOLD_MS, "95000"), (FAILURES, "1 of 10")];
    assert_eq!(world.run(90), ["-check:shop RuleRemoved"]);
    assert_eq!(last_title(&world), "The alert about shop has a longer delay");
    world.at("hub").facts.pop();
    assert_eq!(world.run(20), ["+check:shop"]);
}

#[test]
fn a_lower_certificate_threshold_ends_its_alert_at_once() {
    let mut world = World::new("", &["hub: shop"]);
    world.at("hub").certificate = Some(8.0);
    assert_eq!(world.run(20), ["+certificate:shop"]);
    world.stage.edit("check.shop.certificate = 5");
    assert_eq!(world.run(20), ["-certificate:shop RuleRemoved"]);
    assert!(last_title(&world).ends_with("is within its new threshold"), "{}", last_title(&world));
}

#[test]
fn a_past_problem_is_judged_by_its_peak_and_not_by_its_way_down() {
    for (raise, expected) in [(95, "CPU on web is back to normal"), (99, WITHIN)] {
        let mut stage = Stage::new(&cpu_rule(""));
        [(98.0, 90), (91.0, 5), (5.0, 5)]
            .iter()
            .for_each(|(cpu, seconds)| stage.use_cpu(*cpu, *seconds));
        stage.take();
        stage.edit(&cpu_rule(&format!("cpu.raise = {raise}")));
        stage.use_cpu(5.0, 100);
        assert_eq!(stage.take_titles(), [expected]);
    }
}

#[test]
fn a_shorter_time_to_full_ends_the_alert_of_a_disk_that_lasts_longer() {
    let (mut stage, growing) = (Stage::new(""), |hours| 60.0 + 2.0 * hours);
    fill(&mut stage, 0..13 * 60, growing);
    assert_eq!(stage.take(), one(AlertKind::Filling, true));
    stage.edit("default.filling.within = '4h'");
    fill(&mut stage, 13 * 60..13 * 60 + 5, growing);
    assert_eq!(stage.take_titles(), ["Disk /var on web is within its new threshold"]);
}

#[test]
fn an_alert_that_has_outlasted_an_edit_stays_when_it_is_adopted() {
    let edited = cpu_rule("cpu = { raise = 95, clear = 90 }");
    for at_edit in [97.0, 93.0] {
        let mut stage = Stage::new(&cpu_rule(""));
        stage.use_cpu(92.0, 90);
        stage.use_cpu(97.0, 5);
        stage.edit(&edited);
        stage.use_cpu(at_edit, 20);
        let last = stage.alerts.last().unwrap().clone();
        assert_eq!(stage.take_titles(), [AT_92]);
        let mut successor = Stage { sent: stage.sent, ..Stage::new(&edited) };
        successor.engine.adopt(&last, last.timestamp_ms);
        successor.use_cpu(93.0, 100);
        assert_eq!(successor.take_titles(), NONE, "{at_edit}");
    }
}
