use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn converted(threshold: &str, metric: &str) -> Option<f64> {
    let (value, unit) = read_amount(threshold)?;
    unit.map_or(Some(value), |unit| Some(unit.to_metric(metric)?.of(value)))
}

#[test]
fn a_threshold_is_converted_into_the_unit_of_its_metric() {
    for (threshold, metric, expected) in [
        ("2GiB", "B", 2_147_483_648.0),
        ("2 G", "MiB", 2_048.0),
        ("1.5GB", "MB", 1_500.0),
        ("800Mbit/s", "B/s", 1e8),
        ("1MB/s", "Mbit/s", 8.0),
        ("100ms", "s", 0.1),
        ("5m", "ms", 300_000.0),
        ("1h 30m", "min", 90.0),
        ("2w", "days", 14.0),
        ("-5 C", "°C", -5.0),
        ("80%", "%", 80.0),
        ("3e3rpm", "rpm", 3_000.0),
        ("5 errors", "errors", 5.0),
        ("5m", "m", 5.0),
        ("2 m3", "m3", 2.0),
        ("7", "jobs", 7.0),
    ] {
        assert_eq!(converted(threshold, metric), Some(expected), "{threshold} in {metric}");
    }
}

#[test]
fn a_threshold_is_never_converted_to_an_incompatible_unit() {
    for (threshold, metric) in [
        ("2GiB", "%"),
        ("2GiB", ""),
        ("2GiB", "B/s"),
        ("2GiB", "K"),
        ("5m", "B"),
        ("5min", "m"),
        ("100Mb/s", "B/s"),
        ("1kB/s", "/s"),
        ("80°F", "°C"),
        ("1,5GB", "B"),
        ("1 500", ""),
        ("nan", ""),
        ("1e999B", "B"),
    ] {
        assert_eq!(converted(threshold, metric), None, "{threshold} in {metric}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_number_in_a_metrics_own_unit_is_itself(value in -1e9..1e9, unit in "[a-zA-Zµ°%/]{1,5}") {
        prop_assert_eq!(converted(&format!("{value} {unit}"), &unit), Some(value));
    }

    #[test]
    fn any_text_is_a_finite_number_or_none(text in r"[-+0-9.eE, ]{0,6}\PC{0,5}") {
        prop_assert!(read_amount(&text).is_none_or(|(value, _)| value.is_finite()));
    }
}
