use super::*;

/// One sample for each second, from one value for each minute. A negative value is a gap.
fn samples(minutes: &[i8]) -> Vec<ReplayStep> {
    let values = minutes.iter().flat_map(|value| [f64::from(*value); 60]);
    let step = |(start_ms, value)| ReplayStep {
        start_ms,
        width_ms: 0,
        lowest: value,
        average: value,
        highest: value,
    };
    (0..).step_by(1_000).zip(values).map(step).filter(|step| step.lowest >= 0.0).collect()
}

fn replayed(metric: &str, keys: &str, steps: &[ReplayStep]) -> Outcome {
    let (draft, host) =
        (Draft::new(metric, toml::from_str(keys).unwrap()).unwrap(), &"web".parse().unwrap());
    let host_rules = &draft.for_host(&Rules::default(), host, &Labels::default());
    let rule = draft.for_metric(host_rules, MetricName::of_resource(metric), "%").unwrap();
    Replay {
        resource: "cpu",
        host,
        host_rules,
        rule,
        levels: Some(Thresholds::CPU),
        memory: &samples(&[50]),
        period_ms: 1_000,
    }
    .run(steps)
}

#[test]
fn an_alert_is_raised_after_its_hold_and_cleared_after_its_clear_hold() {
    let outcome =
        replayed("cpu", "raise = 90\nhold = '3m'", &samples(&[95, 10, 95, 88, 95, 95, 10, 10]));
    assert_eq!(
        outcome,
        Outcome {
            alerts: 1,
            raised_ms: 120_000,
            brief_peaks: 1,
            covered_ms: 479_000,
            last_ms: Some(300_000)
        }
    );
}

#[test]
fn flapping_levels_gaps_and_memory_count_as_in_the_observer() {
    for (metric, keys, minutes, alerts) in [
        ("cpu", "raise = 50\nhold = '90s'", &[100, 0, 100, 0, 100, 0, 100][..], 1),
        ("cpu", "raise = 'HIGH'", &[80; 6], 1),
        ("cpu", "raise = 50\nhold = '3m'", &[80, -1, -1, -1, 80], 0),
        ("cpu", "raise_below = 10\nclear = 20\nhold = '0s'", &[9, 15, 15, 9, 20, 20, 9], 2),
        ("swap", "raise = 80", &[90; 6], 0),
        ("swap", "raise = 80\nmemory_above = 40", &[90; 6], 1),
    ] {
        assert_eq!(replayed(metric, keys, &samples(minutes)).alerts, alerts, "{keys}");
    }
}

#[test]
fn a_peak_among_merged_samples_raises_an_alert_only_without_a_hold() {
    let step =
        ReplayStep { start_ms: 0, width_ms: 59_000, lowest: 5.0, average: 10.0, highest: 99.0 };
    let alerts = |hold| replayed("cpu", &format!("raise = 90\nhold = '{hold}'"), &[step]).alerts;
    assert_eq!(["0s", "30s"].map(alerts), [1, 0]);
}
