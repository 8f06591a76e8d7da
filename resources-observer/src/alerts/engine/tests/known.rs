//! Tests of hold times with dips, and of known problems of CPU and memory, which notify nobody.

use resources_model::usual::HOUR_MS;

use super::*;

#[test]
fn a_value_must_be_beyond_its_threshold_for_most_of_the_hold_and_at_its_end() {
    for (parts, expected) in [
        (&[(95.0, 1), (87.0, 600)][..], &[][..]),
        (&[(95.0, 1), (87.0, 298), (95.0, 10)], &[]),
        (&[(95.0, 290), (87.0, 20)], &[]),
        (&[(95.0, 290), (87.0, 20), (96.0, 1)], &["CPU on web is at 96%"]),
        (&[(95.0, 100), (87.0, 100), (96.0, 101)], &["CPU on web is at 96%"]),
    ] {
        let mut stage = Stage::new("");
        parts.iter().for_each(|(cpu, seconds)| stage.use_cpu(*cpu, *seconds));
        assert_eq!(stage.take_titles(), expected, "{parts:?}");
    }
}

#[test]
fn no_reminder_is_sent_during_the_clear_hold() {
    let mut stage = Stage::new("default.cpu = { hold = '0s', clear_hold = '5m', repeat = '1m' }");
    stage.use_cpu(95.0, 30);
    stage.use_cpu(5.0, 299);
    assert_eq!(stage.take_titles(), ["CPU on web is at 95%"]);
}

/// Runs a job every three days, each time with this usage of `resource` for so many minutes. Returns
/// for each run whether the dashboard shows an alert, and the minutes at which it notifies.
fn runs(rules: &str, resource: &str, runs: &[(f64, u64)]) -> Vec<(bool, Vec<u64>)> {
    let mut stage = Stage::new(rules);
    let run = |(number, &(percentage, minutes)): (u64, &(f64, u64))| {
        let start_ms = number * 72 * HOUR_MS;
        for minute in 0..72 * 60 {
            let at_ms = start_ms + minute * MINUTE_MS;
            let mut analysis = sample("web", at_ms, at_ms, 1.0);
            let percentage = if minute < minutes { percentage } else { 10.0 };
            analysis.resources =
                vec![ResourceLevel { name: resource.into(), percentage, level: Level::Low }];
            analysis.interval_ms = Some(MINUTE_MS);
            stage.observe(&analysis, at_ms);
        }
        let raised: Vec<_> =
            stage.alerts.drain(..).filter(|it| it.state == AlertState::Raised).collect();
        let notified = raised.iter().filter(|it| it.notifies());
        let minutes = notified.map(|it| (it.timestamp_ms - START_MS - start_ms) / MINUTE_MS);
        (!raised.is_empty(), minutes.collect())
    };
    (0..).zip(runs).map(run).collect()
}

#[test]
fn a_known_problem_is_shown_and_notifies_only_if_it_is_longer_or_worse() {
    let usual = (91.0, 60);
    let all = runs(
        "",
        "memory",
        &[usual, usual, usual, usual, (91.0, 200), usual, (97.0, 60), (97.0, 60)],
    );
    let expected: [&[u64]; 8] = [&[2], &[2], &[2], &[], &[119], &[], &[2], &[]];
    assert_eq!(all, expected.map(|minutes| (true, minutes.to_vec())));
}

#[test]
fn a_known_problem_notifies_after_twelve_hours_however_usual_that_is() {
    assert_eq!(runs("", "cpu", &[(99.0, 13 * 60); 5])[4].1, [12 * 60]);
}

#[test]
fn every_episode_notifies_if_recurrence_is_turned_off_and_for_a_disk() {
    for (rules, resource) in [
        ("default.flapping.memory = '0s'", "cpu"),
        ("default.flapping.enabled = false", "memory"),
        ("", "disk:/"),
    ] {
        let all = runs(rules, resource, &[(95.0, 60); 6]);
        assert!(all.iter().all(|(_, minutes)| minutes.len() == 1), "{resource}: {all:?}");
    }
}
