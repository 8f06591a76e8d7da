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

/// Observes `cpu`, a function of the hour and of the step in it, every ten minutes.
fn learn(rules: &str, days: u64, cpu: impl Fn(u64, u64) -> f64) -> Stage {
    let (mut stage, table) = (Stage::new(rules), hours_table());
    for step in 0..days * 24 * 6 {
        let at_ms = step * 10 * MINUTE_MS;
        let sample = sample("web", step, at_ms, cpu(step / 6, step % 6));
        stage.observe(&Analysis { interval_ms: Some(10 * MINUTE_MS), ..sample }, at_ms);
        stage.engine.select_due_hours(false);
        hours::store_and_load_ranges(&table, &mut stage.engine).unwrap();
        stage.engine.stored();
    }
    let rows: u64 = table.query_row("SELECT count(*) FROM hours", [], |row| row.get(0)).unwrap();
    assert!(rows <= 28 * 24 + 6, "{rows} rows");
    stage
}

/// The hours in which `cpu` becomes unusual.
fn unusual_hours(keys: &str, days: u64, cpu: impl Fn(u64, u64) -> f64) -> Vec<u64> {
    let stage = learn(&format!("[default.unusual]\n{keys}"), days, cpu);
    let raised = stage.alerts.iter().filter(|it| it.state == AlertState::Raised && !it.is_update);
    raised.map(|alert| (alert.since_ms - START_MS) / HOUR_MS).collect()
}

/// The messages about `cpu` in 19 days, each with its day and hour. The clocks of the hub show
/// 00:00 in hour 0.
fn unusual_messages(cpu: impl Fn(u64, u64) -> f64) -> Vec<String> {
    let offset = START_MS / HOUR_MS % 24;
    let rules = format!("time_zone = '-{offset:02}:00'\ndefault.unusual.enabled = true");
    let stage = learn(&rules, 19, |hour, _| cpu(hour / 24, hour % 24));
    let line = |alert: &AlertMessage| {
        let hour = (alert.timestamp_ms - START_MS) / HOUR_MS;
        let line = resources_model::alert_text::one_line(alert, |_| "TIME".to_owned());
        format!("{}/{}: {line}", hour / 24, hour % 24)
    };
    stage.alerts.iter().filter(|alert| !alert.is_update).map(line).collect()
}

#[test]
fn a_nightly_job_that_is_left_out_is_one_alert_until_it_runs_again() {
    for last in [3, 8] {
        let messages =
            unusual_messages(
                |day, hour| {
                    if day != 16 && (3..=last).contains(&hour) { 45.0 } else { 5.0 }
                },
            );
        let [raised, cleared] = &*messages else { panic!("{messages:#?}") };
        assert_eq!(
            raised,
            "16/5: CPU on web had no peak at about 03:00, as it had on each of the last 14 days \
             (at 5%, usually 45%). This was noticed at TIME."
        );
        assert_eq!(cleared, "17/4: CPU on web has its daily peak again.");
    }
}

#[test]
fn a_job_that_stops_for_good_is_one_alert_even_after_another_on_that_day() {
    let messages = unusual_messages(|day, hour| match (day, hour) {
        (15, 12) => 80.0,
        (..16, 3) => 45.0,
        _ => 5.0,
    });
    let times: Vec<_> = messages.iter().filter_map(|it| it.split(':').next()).collect();
    assert_eq!(times, ["15/12", "15/13", "16/5", "17/5"], "{messages:#?}");
    assert!(messages[3].ends_with("lacks its daily peak again, which is now no longer expected."));
}

#[test]
fn a_spike_neither_ends_the_alert_of_a_missing_peak_nor_is_hidden_by_it() {
    let messages = unusual_messages(|day, hour| match (day, hour) {
        (16, 14) => 85.0,
        (..16 | 17.., 3) => 45.0,
        _ => 5.0,
    });
    let [_, worse, cleared] = &*messages else { panic!("{messages:#?}") };
    assert!(worse.starts_with("16/14: Getting worse: CPU on web is at 8"), "{worse}");
    assert!(cleared.starts_with("17/4: "), "{cleared}");
}

#[test]
fn a_daytime_load_at_night_is_one_alert_even_if_it_returns() {
    let messages = unusual_messages(|day, hour| match (day, hour) {
        (_, 9..17) | (15.., 0..4) => 45.0,
        _ => 5.0,
    });
    let [raised, _] = &*messages else { panic!("{messages:#?}") };
    assert_eq!(
        raised,
        "15/3: CPU on web was higher than usual for this time of day, 3 hours in a row \
         (at 45%, usually 4% to 6%). This was noticed at TIME."
    );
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

#[test]
fn a_filling_disk_is_repeated_and_stays_raised_until_it_would_take_twice_as_long() {
    // At 86 %, the disk is full in 14 h with the first rate, and in 20 h with the second.
    for (rate, ends) in [(1.0, false), (0.5, true)] {
        let mut stage = Stage::new("default = { repeat = '2h', disk.enabled = false }");
        let used = |hours: f64| 74.0 + 4.0 * hours.min(3.0) + rate * (hours - 3.0).max(0.0);
        fill(&mut stage, 0..6 * 60, used);
        assert_eq!(stage.alerts[0].percentage, Some(80.0));
        assert!(stage.alerts.iter().any(|alert| alert.repeat == Some(1)));
        let end = stage.alerts.iter().find(|alert| alert.state == AlertState::Cleared);
        let waited_ms = end.map(|end| end.timestamp_ms - end.end_ms());
        assert_eq!(waited_ms, ends.then_some(30 * MINUTE_MS), "{rate}");
    }
}

#[test]
fn disabling_the_rule_ends_the_alert_of_a_filling_disk_without_a_sample() {
    let mut stage = Stage::new("default.silent.enabled = false");
    fill(&mut stage, 0..120, |hours| 74.0 + 4.0 * hours);
    for (rules, expected) in
        [("", None), ("default.filling.enabled = false", Some(EndReason::RuleRemoved))]
    {
        stage.engine.set_rules(Rules::parse("r.toml", rules).unwrap());
        stage.tick(119 * MINUTE_MS);
        assert_eq!(stage.take_ends(), [(AlertKind::Filling, expected)]);
    }
}

/// Compares `metric` with the usual range `band`. There is a sample each minute, with the CPU usage
/// and the custom metric `queue` of that minute, or none. Returns the minutes of the alerts.
fn unusual_minutes(
    metric: &str,
    hold: &str,
    band: [f64; 2],
    minutes: u64,
    value: impl Fn(u64) -> Option<f64>,
) -> (Vec<u64>, Stage) {
    let rules =
        format!("default.unusual = {{ enabled = true, metrics = ['{metric}'], hold = '{hold}' }}");
    let mut stage = Stage::new(&rules);
    let blank = sample_with(
        0,
        &json!({"interval_ms": MINUTE_MS, "figures": [{"name": "queue", "value": 0}]}),
    );
    for (minute, value) in (0..minutes).filter_map(|minute| Some((minute, value(minute)?))) {
        let (at_ms, mut analysis) = (minute * MINUTE_MS, blank.clone());
        (analysis.sequence, analysis.timestamp_ms) = (Some(minute), START_MS + at_ms);
        (analysis.resources[0].percentage, analysis.figures[0].value) = (value, value);
        stage.observe(&analysis, at_ms);
        let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
        host.set_bands(metric, [Some(band[0]..=band[1]), None]);
    }
    let raised = stage.alerts.iter().filter(|it| it.state == AlertState::Raised && !it.is_update);
    (raised.map(|it| (it.timestamp_ms - START_MS) / MINUTE_MS).collect(), stage)
}

#[test]
fn a_metric_is_unusual_at_most_once_a_day_and_its_alert_has_the_usual_range() {
    let value =
        |minute| Some(if matches!(minute, 10..20 | 300..310 | 1_400..) { 80.0 } else { 1.0 });
    let (minutes, stage) = unusual_minutes("cpu", "0s", [0.0, 2.0], 1_500, value);
    assert_eq!(minutes, [10, 1_450]);
    assert_eq!(stage.alerts[0].details.as_ref().unwrap().usual, Some([0.0, 2.0]));
}

#[test]
fn a_constant_metric_gets_a_longer_hold_unless_it_is_a_custom_one() {
    for (metric, expected) in [("cpu", 25), ("figure:queue", 10)] {
        let value = |minute| Some(if minute < 10 { 1.0 } else { 2.0 });
        assert_eq!(unusual_minutes(metric, "0s", [1.0, 1.0], 60, value).0, [expected]);
    }
}

#[test]
fn a_gap_counts_towards_the_hold_of_a_custom_metric_but_not_of_a_trackers() {
    for (metric, expected) in [("cpu", 125), ("figure:queue", 110)] {
        let value =
            |minute| (!(15..110).contains(&minute)).then_some(if minute < 10 { 1.0 } else { 80.0 });
        assert_eq!(
            unusual_minutes(metric, "20m", [0.0, 2.0], 200, value).0,
            [expected],
            "{metric}"
        );
    }
}

#[test]
fn an_unusual_average_counts_while_raw_values_are_outside_within_half_the_hold() {
    for (every, expected) in [(11, &[31][..]), (12, &[])] {
        let value =
            |minute: u64| Some(if minute > 0 && minute.is_multiple_of(every) { 1e6 } else { 1.0 });
        assert_eq!(unusual_minutes("figure:queue", "20m", [0.0, 2.0], 60, value).0, expected);
    }
}

#[test]
fn an_hour_ends_with_its_mean_and_the_extremes_of_its_own_average() {
    let value = |minute| Some(if minute < 30 { 10.0 } else { 30.0 });
    let (_, stage) = unusual_minutes("cpu", "0s", [0.0, 100.0], 121, value);
    let ended =
        stage.engine.hours.waiting.iter().map(|it| it.ended.map(|(_, all)| all.map(f32::round)));
    assert_eq!(Vec::from_iter(ended), [None, Some([20.0, 10.0, 30.0]), Some([30.0; 3])]);
}

#[test]
fn a_scripts_value_is_compared_unless_it_is_up_to_an_hour_late() {
    let rules = "default.unusual = { enabled = true, metrics = ['figure:queue'] }";
    for (late_s, count) in [(0, 0), (3_599, 0), (3_600, 1)] {
        let mut stage = Stage::new(rules);
        stage.observe(&fields::script_sample(7_200, 1.0), 0);
        let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
        host.set_bands("figure:queue", [Some(0.0..=2.0), None]);
        stage.observe(&fields::script_sample(7_200 - late_s, 1e6), MINUTE_MS);
        assert_eq!(stage.take().len(), count, "{late_s}");
    }
}

#[test]
fn the_alert_about_a_disk_has_the_growth_of_the_last_minutes() {
    let mut stage = Stage::new("default.filling.enabled = false");
    fill(&mut stage, 0..130, |hours| 84.0 + 12.0 * (hours - 1.5).max(0.0));
    let growth = stage.alerts[0].details.as_ref().unwrap().growth_bytes_per_hour;
    assert_eq!(growth.map(|bytes| (bytes / 1e9).round()), Some(120.0));
}

#[test]
fn a_jump_of_a_scripts_clock_does_not_count_towards_the_hold_of_an_unusual_metric() {
    let rules = "default.unusual = { enabled = true, metrics = ['figure:queue'], hold = '20m' }";
    let mut stage = Stage::new(rules);
    for minute in 0..25 {
        let jump_s = if minute < 5 { 0 } else { 86_400 };
        stage.observe(&fields::script_sample(minute * 60 + jump_s, 99.0), minute * MINUTE_MS);
        let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
        host.set_bands("figure:queue", [Some(0.0..=2.0), None]);
    }
    assert_eq!(stage.alerts[0].timestamp_ms, START_MS + 21 * MINUTE_MS);
}

#[test]
fn the_metric_of_a_list_is_compared_whenever_the_list_arrives() {
    use resources_model::contract::{Column, Item};
    let rules = "default.unusual = { enabled = true, metrics = ['pool:tank:errors'] }";
    let mut stage = Stage::new(rules);
    let mut pools = lists::list("pool", [Item::new("tank").with_value(Some(99.0))]);
    pools.columns.push(Column::new("errors", ""));
    for second in 0..3 {
        let lists = if second == 0 { &[] } else { std::slice::from_ref(&pools) };
        stage.observe_lists(&sample("web", second, second * SECOND_MS, 1.0), lists, second);
        let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
        host.set_bands("pool:tank:errors", [Some(0.0..=2.0), None]);
    }
    assert_eq!(stage.take(), one(AlertKind::Unusual, true));
}

#[test]
fn the_higher_value_of_two_twins_is_compared() {
    for cpus in [[1.0, 60.0], [60.0, 1.0]] {
        let mut stage = Stage::new("default.unusual = { enabled = true, metrics = ['cpu'] }");
        for second in 0..120 {
            for (late_ms, (run, cpu)) in (0..).zip(["a", "b"].into_iter().zip(cpus)) {
                let analysis = sample("web", second, second * SECOND_MS, cpu);
                stage.observe(
                    &Analysis { run: Some(run.into()), ..analysis },
                    second * SECOND_MS + late_ms,
                );
            }
            let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
            host.set_bands("cpu", [Some(0.0..=2.0), None]);
        }
        assert!(stage.alerts.iter().any(|it| it.kind == AlertKind::Unusual), "{cpus:?}");
    }
}

#[test]
fn a_value_after_a_gap_counts_for_three_intervals_and_ten_seconds() {
    let value = |minute| {
        [(0, 0.0), (50, 100.0), (60, 0.0)].into_iter().find(|it| it.0 == minute).map(|it| it.1)
    };
    let (_, stage) = unusual_minutes("cpu", "0s", [0.0, 100.0], 61, value);
    let (_, [.., highest]) = stage.engine.hours.waiting[1].ended.unwrap();
    let timescale_s = resources_model::usual::Timescale::Minutes.seconds();
    assert_eq!(highest.round(), (100.0 * -(-190.0 / timescale_s).exp_m1()).round());
}

#[test]
fn disabling_the_rule_ends_the_alert_of_an_unusual_metric_without_a_sample() {
    let (_, mut stage) = unusual_minutes("cpu", "0s", [0.0, 2.0], 5, |_| Some(80.0));
    stage.engine.set_rules(Rules::parse("r.toml", "").unwrap());
    stage.tick(4 * MINUTE_MS);
    assert_eq!(stage.take_ends(), episode(AlertKind::Unusual, EndReason::RuleRemoved));
}

#[test]
fn the_alert_of_an_unusual_metric_ends_after_its_clear_hold() {
    let mut stage =
        Stage::new("default.unusual = { enabled = true, hold = '0s', clear_hold = '7m' }");
    for minute in 0..60 {
        let (at_ms, cpu) = (minute * MINUTE_MS, if minute < 5 { 30.0 } else { 1.0 });
        let sample = sample("web", minute, at_ms, cpu);
        stage.observe(&Analysis { interval_ms: Some(MINUTE_MS), ..sample }, at_ms);
        let host = stage.engine.hosts.by_name.values_mut().next().unwrap();
        host.set_bands("cpu", [Some(0.0..=20.0), None]);
    }
    let end = stage.alerts.iter().find(|alert| alert.state == AlertState::Cleared).unwrap();
    assert_eq!(end.timestamp_ms - end.end_ms(), 7 * MINUTE_MS);
}

#[test]
fn a_scripts_samples_do_not_end_the_alert_of_a_filling_disk() {
    let mut stage = Stage::new("");
    fill(&mut stage, 0..120, |hours| 74.0 + 4.0 * hours);
    for minute in 120..180 {
        stage.observe(&fields::script_sample(minute * 60, 1.0), minute * MINUTE_MS);
    }
    assert_eq!(stage.take_ends(), [(AlertKind::Filling, None)]);
}
