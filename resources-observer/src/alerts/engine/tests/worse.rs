//! Tests of problems that change while their alert is open.

use resources_model::alert_text::WORSE;
use resources_model::contract::{Item, ItemState};

use super::lists::list;
use super::*;

fn failed(problem: &str, severity: u32) -> Item {
    Item::new("a").with_state(ItemState::Failed).with_problem(problem, severity)
}

#[test]
fn only_a_new_highest_severity_notifies_and_other_texts_are_updates() {
    let mut stage = Stage::new("");
    for (step, (problem, severity)) in
        (0..).zip([("is on battery", 0), ("is low", 2), ("is half empty", 1), ("is low", 2)])
    {
        stage.send(step * 10..step * 10 + 10, &[list("ups", [failed(problem, severity)])]);
        assert_eq!(
            stage.alerts.last().unwrap().item.as_ref().unwrap().problem.as_deref(),
            Some(problem)
        );
    }
    assert_eq!(
        stage.take_titles(),
        ["UPS a on web is on battery", "Getting worse: UPS a on web is low"]
    );
}

#[test]
fn an_item_that_was_better_notifies_when_it_is_as_bad_again_for_nine_minutes() {
    let (mut stage, mut second) = (Stage::new(""), 0);
    let steps =
        [(2, 120, 1), (1, 120, 0), (2, 500, 0), (1, 120, 0), (2, 600, 1), (1, 120, 0), (3, 70, 1)];
    for (severity, seconds, notifications) in steps {
        stage.send(second..second + seconds, &[list("raid", [failed("is degraded", severity)])]);
        second += seconds;
        assert_eq!(stage.take_titles().len(), notifications, "until {second} s");
    }
}

#[test]
fn a_text_that_always_changes_is_updated_once_a_minute() {
    let mut stage = Stage::new("");
    for step in 0..360 {
        stage.send(
            step * 10..step * 10 + 10,
            &[list("ups", [failed("is low", 0).with_text(&step.to_string())])],
        );
    }
    assert_eq!(stage.alerts.iter().filter(|alert| alert.is_update).count(), 10 + 59);
}

#[test]
fn a_disk_notifies_twice_more_on_its_way_to_full() {
    let mut stage = Stage::new("default.filling.enabled = false");
    trends::fill(&mut stage, 0..12 * 60, |hours| (91.0 + hours).min(100.0));
    assert_eq!(
        stage.take_titles(),
        [("", 91), (WORSE, 96), (WORSE, 99)]
            .map(|(worse, used)| format!("{worse}Disk /var on web is at {used}%"))
    );
}

#[test]
fn the_alert_of_a_full_disk_shows_100_percent() {
    let mut stage = Stage::new("default.filling.enabled = false");
    trends::fill(&mut stage, 0..4 * 60, |hours| (99.0 + hours).min(100.0));
    assert!(stage.alerts.last().unwrap().percentage.unwrap() >= 99.5);
    assert_eq!(stage.take_titles().len(), 1);
}

#[test]
fn a_disk_that_was_cleaned_up_notifies_when_it_is_full_again_but_not_every_night() {
    let mut stage = Stage::new("default.filling.enabled = false");
    let is_full = |hours: f64| hours % 24.0 >= 23.0 && !(8.0..10.0).contains(&(hours / 24.0));
    trends::fill(&mut stage, 0..10 * 24 * 60, |hours| if is_full(hours) { 100.0 } else { 91.0 });
    assert_eq!(stage.take_titles()[1..], ["Getting worse: Disk /var on web is at 100%"; 4]);
    trends::fill(&mut stage, 10 * 24 * 60..11 * 24 * 60, |_| 100.0);
    assert_eq!(
        stage.take_titles(),
        ["Getting worse: Disk /var on web is at 100%"],
        "after two calm days"
    );
}

#[test]
fn a_failure_that_becomes_a_warning_is_no_recovery() {
    let mut stage = Stage::new("");
    stage.send(0..100, &[list("smart", [failed("is failing", 0)])]);
    stage.send(100..200, &[list("smart", [Item::new("a").with_state(ItemState::Warning)])]);
    assert_eq!(stage.take_ends(), episode(AlertKind::Failed, EndReason::Improved));
}

#[test]
fn a_dismissed_drive_raises_no_alert_until_it_is_back_and_fails() {
    let (mut stage, mut drive) = (Stage::new(""), failed("has disappeared", 0));
    drive.missing = true;
    let lists = [list("smart", [drive])];
    stage.send(0..100, &lists);
    stage.engine.set_rules(Rules::parse("r.toml", "host.web.dismissed.'smart:a' = true").unwrap());
    stage.tick(100 * SECOND_MS);
    assert_eq!(stage.take_ends(), episode(AlertKind::Failed, EndReason::RuleRemoved), "at once");
    stage.send(100..300, &lists);
    assert_eq!(stage.take_ends(), []);
    stage.send(300..400, &[list("smart", [failed("is failing", 0)])]);
    assert_eq!(stage.take_ends(), [(AlertKind::Failed, None)]);
}
