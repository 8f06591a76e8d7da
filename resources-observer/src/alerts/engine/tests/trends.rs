//! Tests of disks that fill, and of unusual metrics.

use resources_model::usual::HOUR_MS;
use rusqlite::Connection;
use serde_json::json;

use super::fields::{about, sample_with};
use super::*;
use crate::alerts::hours;

pub(super) fn hours_table() -> Connection {
    let connection = Connection::open_in_memory().unwrap();
    connection.execute_batch(include_str!("../../hours.sql")).unwrap();
    connection.execute_batch(include_str!("../../extremes.sql")).unwrap();
    connection
}

/// Observes a disk of 1 TB once a minute.
pub(super) fn fill(stage: &mut Stage, minutes: Range<u32>, percentage: impl Fn(f64) -> f64) {
    for minute in minutes {
        let (percentage, second) = (percentage(f64::from(minute) / 60.0), u64::from(minute) * 60);
        let used_bytes: u64 = format!("{:.0}", percentage * 1e10).parse().unwrap();
        let fields = json!({
            "interval_ms": MINUTE_MS,
            "resources": [{"name": "disk:/var", "percentage": percentage, "level": "LOW"}],
            "disks": [{"mount_point": "/var", "total_bytes": 1_000_000_000_000_u64, "used_bytes": used_bytes}],
        });
        stage.sent += 1;
        let sequence = Some(stage.sent);
        stage.observe(&Analysis { sequence, ..sample_with(second, &fields) }, second * SECOND_MS);
    }
}

#[test]
fn a_disk_that_is_full_soon_is_an_alert_hours_before_and_until_the_clean_up() {
    let mut stage = Stage::new("");
    let growing = |hours| 60.0 + 2.0 * hours;
    fill(&mut stage, 0..12 * 60, growing);
    assert_eq!(stage.take(), []);
    fill(&mut stage, 12 * 60..13 * 60, growing);
    let details = stage.alerts[0].details.clone().unwrap();
    assert_eq!(details.full_in_ms.map(|ms| (ms + 5 * MINUTE_MS) / (HOUR_MS / 2)), Some(15));
    assert_eq!(details.growth_bytes_per_hour.map(|bytes| (bytes / 1e9).round()), Some(20.0));
    assert_eq!(stage.take(), one(AlertKind::Filling, true));
    fill(&mut stage, 13 * 60..20 * 60, |hours| growing(hours) - 40.0);
    assert_eq!(stage.take_ends(), [(AlertKind::Filling, Some(EndReason::Recovered))]);
}

#[test]
fn a_disk_that_has_filled_up_has_not_stopped_filling() {
    let filling = (AlertKind::Filling, None);
    let replaced =
        [filling, (AlertKind::Level, None), (AlertKind::Filling, Some(EndReason::Replaced))];
    for (rules, expected) in [("", &replaced[..]), ("default.disk.enabled = false", &[filling])] {
        let mut stage = Stage::new(rules);
        fill(&mut stage, 0..15 * 60, |hours| (72.0 + 4.5 * hours).min(100.0));
        assert!(
            stage.alerts.extract_if(.., |alert| alert.repeat.is_some()).count() > 0,
            "a full disk is worse"
        );
        assert_eq!(stage.take_ends(), expected, "{rules}");
    }
}

#[test]
fn a_disk_whose_growth_rate_is_unknown_after_a_gap_has_not_stopped_filling() {
    let mut stage = Stage::new("");
    fill(&mut stage, 0..120, |hours| 72.0 + 3.0 * hours);
    fill(&mut stage, 600..720, |hours| 48.0 + 3.0 * hours);
    assert_eq!(stage.take_ends(), [(AlertKind::Filling, None)]);
}

#[test]
fn a_step_of_the_clock_changes_no_growth_rate() {
    for step_minutes in [-100, 100] {
        let mut stage = Stage::new("default = { filling.hold = '0s', clock.enabled = false }");
        fill(&mut stage, 200..230, |hours| 62.0 + 4.0 * hours);
        let from = 230_u32.saturating_add_signed(step_minutes);
        let used = |hours| 62.0 + 4.0 * (hours - f64::from(step_minutes) / 60.0);
        fill(&mut stage, from..from + 29, used);
        assert_eq!(stage.take(), [], "a pace needs an hour");
        fill(&mut stage, from + 29..from + 35, used);
        let growth = stage.alerts[0].details.as_ref().unwrap().growth_bytes_per_hour;
        assert_eq!(growth.map(|bytes| (bytes / 1e9).round()), Some(40.0));
    }
}

#[test]
fn an_alert_about_a_full_disk_has_its_growth() {
    let mut stage = Stage::new("");
    fill(&mut stage, 0..10, |hours| 89.0 + 12.0 * hours);
    let growth = stage.alerts[0].details.as_ref().unwrap().growth_bytes_per_hour;
    assert_eq!(growth.map(|bytes| (bytes / 1e9).round()), Some(120.0));
    assert_eq!(stage.take_resources(), about("disk:/var", true));
}

/// The hours in which `cpu`, a function of the hour and of the step in it, becomes unusual.
fn unusual_hours(keys: &str, days: u64, cpu: impl Fn(u64, u64) -> f64) -> Vec<u64> {
    let (mut stage, table) = (Stage::new(&format!("[default.unusual]\n{keys}")), hours_table());
    for step in 0..days * 24 * 6 {
        let at_ms = step * 10 * MINUTE_MS;
        let sample = sample("web", step, at_ms, cpu(step / 6, step % 6));
        stage.observe(&Analysis { interval_ms: Some(10 * MINUTE_MS), ..sample }, at_ms);
        hours::store_and_load_ranges(&table, &mut stage.engine).unwrap();
        stage.engine.stored();
    }
    let rows: u64 = table.query_row("SELECT count(*) FROM hours", [], |row| row.get(0)).unwrap();
    assert!(rows <= 28 * 24 + 2, "{rows} rows");
    let raised = stage.alerts.iter().filter(|alert| alert.state == AlertState::Raised);
    raised.map(|alert| (alert.since_ms - START_MS) / HOUR_MS).collect()
}

#[test]
fn a_new_nightly_job_is_unusual_once_if_the_rule_is_on() {
    let job = |hour, _| if hour >= 48 && (2..5).contains(&(hour % 24)) { 45.0 } else { 5.0 };
    assert_eq!(unusual_hours("enabled = true", 31, job), [50]);
    assert_eq!(unusual_hours("", 4, job), [0; 0]);
}

#[test]
fn a_shift_below_the_usual_peaks_is_unusual_also_with_a_long_hold() {
    let shift = |hour, step| match (hour, step) {
        (72.., _) => 20.0,
        (_, 3) => 22.0,
        _ => 10.0,
    };
    assert_eq!(unusual_hours("enabled = true", 5, shift), [72]);
    assert_eq!(unusual_hours("enabled = true\nhold = '12h'", 5, shift), [72]);
}

#[test]
fn a_brief_peak_does_not_pass_the_hold_while_its_average_decays() {
    let peak = |hour, step| if (hour, step) == (72, 1) { 100.0 } else { 0.0 };
    assert_eq!(unusual_hours("enabled = true\nhold = '1h'", 4, peak), [0; 0]);
    assert_eq!(unusual_hours("enabled = true", 4, peak), [72]);
}
