//! Tests of the warning that a disk will be full in about a week.

use resources_model::forecast::DiskForecast;

use super::trends::fill;
use super::*;
use crate::defaults::DAY_MS;

const NONE: [&str; 0] = [];
const WARNING: &str = "Disk /var on web is at 60% and filling up";

/// Lets `hours` pass with a disk at `percentage`, which is forecast to be full in `days`.
fn pass(stage: &mut Stage, hours: u32, percentage: f64, days: Option<u64>) -> Vec<String> {
    for _ in 0..hours * 6 {
        let minute = u32::try_from(stage.sent).unwrap();
        fill(stage, minute..minute + 10, |_| percentage);
        let forecast = |days| DiskForecast {
            host: "web".parse().unwrap(),
            mount_point: "/var".into(),
            percentage,
            full_in_ms: days * DAY_MS,
            full_in: "".into(),
        };
        let at_ms = START_MS + stage.sent * MINUTE_MS;
        let (ping, maintenance, uptime) = Default::default();
        let forecasts = Some(days.into_iter().map(forecast).collect());
        let heartbeat =
            PingMessage { at_ms, receiving_since_ms: at_ms, ping, maintenance, uptime, forecasts };
        stage.engine.receive_ping(heartbeat, false, at_ms, &mut stage.alerts);
    }
    stage.take_titles()
}

#[test]
fn a_forecast_that_wobbles_warns_once_and_a_clean_up_ends_the_warning() {
    let mut stage = Stage::new("default.repeat = '1h'");
    assert_eq!(pass(&mut stage, 2, 60.0, Some(9)), NONE);
    assert_eq!(pass(&mut stage, 2, 60.0, Some(7)), [WARNING]);
    for days in [Some(9), Some(6), None, Some(7), Some(13), None, Some(1)] {
        assert_eq!(pass(&mut stage, 24, 60.0, days), NONE, "{days:?}");
    }
    assert_eq!(pass(&mut stage, 1, 30.0, None), ["Disk /var on web is no longer filling up"]);
    assert_eq!(pass(&mut stage, 6 * 24, 30.0, Some(5)), NONE);
    assert_eq!(pass(&mut stage, 24, 30.0, Some(5)), [WARNING.replace("60", "30")]);
    assert_eq!(pass(&mut stage, 8 * 24, 30.0, None).len(), 1);
}

#[test]
fn a_warning_can_be_turned_off_and_adds_nothing_to_an_open_alert() {
    for key in ["filling.forecast", "filling.enabled", "disk.enabled"] {
        let mut stage = Stage::new("");
        assert_eq!(pass(&mut stage, 1, 60.0, Some(7)), [WARNING]);
        stage.edit(&format!("default.{key} = false"));
        assert_eq!(pass(&mut stage, 1, 60.0, Some(7)), ["Disk /var on web is no longer monitored"]);
        stage.edit("");
        assert_eq!(pass(&mut stage, 1, 60.0, Some(7)), [WARNING], "after the undo");
    }
    assert_eq!(pass(&mut Stage::new(""), 2, 92.0, Some(7)), ["Disk /var on web is at 92%"]);
}

#[test]
fn a_warning_is_replaced_before_the_alert_about_fast_growth() {
    let mut stage = Stage::new("");
    pass(&mut stage, 1, 70.0, Some(7));
    fill(&mut stage, 60..5 * 60, |hours| 66.0 + 4.0 * hours);
    let ends = [(AlertKind::Filling, Some(EndReason::Replaced)), (AlertKind::Filling, None)];
    assert_eq!(stage.take_ends(), ends);
}

#[test]
fn a_warning_has_no_all_clear_if_the_disk_is_full_or_the_forecasts_stop() {
    let mut stage = Stage::new("default.filling.above = 99");
    pass(&mut stage, 1, 80.0, Some(7));
    pass(&mut stage, 6 * 24, 98.0, None);
    let last = pass(&mut stage, 2 * 24, 98.0, None);
    assert_eq!(last, ["Disk /var on web still has a problem, now under another alert"]);

    let mut stage = Stage::new("");
    pass(&mut stage, 1, 60.0, Some(7));
    fill(&mut stage, 60..15 * 24 * 60, |_| 60.0);
    let title = resources_model::alert_text::title(stage.alerts.last().unwrap());
    assert!(title.ends_with("no longer has a forecast"), "{title}");
    assert_eq!(stage.take_ends(), [(AlertKind::Filling, Some(EndReason::Gone))]);
}
