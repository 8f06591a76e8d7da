use super::*;
use crate::fingerprint;
use crate::millis::HOUR_MS;

/// The usage in percent, by the day.
type Shape = fn(f64) -> f64;

/// A number from -1 to 1 that depends only on `seed`.
fn noise(seed: f64) -> f64 {
    let bits = fingerprint(&seed.to_le_bytes()).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 48;
    f64::from(u16::try_from(bits).unwrap()) / 32_768.0 - 1.0
}

fn step(day: f64, from: f64, size: f64) -> f64 {
    if day >= from { size } else { 0.0 }
}

/// The sum of `change` on each day before `day`.
fn sum(day: f64, change: impl Fn(f64) -> f64) -> f64 {
    (0..).map(f64::from).take_while(|earlier| *earlier < day).map(change).sum()
}

fn days(hours: impl Iterator<Item = u32>) -> impl Iterator<Item = f64> {
    hours.map(|hour| f64::from(hour) / 24.0)
}

/// The forecast in days at the hour `now`, for a disk that is known since the hour `first`.
fn forecast(shape: impl Fn(f64) -> f64, first: u32, now: u32) -> Option<f64> {
    let usage = |hour: u32| (u64::from(hour) * HOUR_MS, shape(f64::from(hour) / 24.0));
    let hours: Vec<_> = (first.max(now.saturating_sub(35 * 24 - 1))..=now).map(usage).collect();
    let found = DiskForecast::of("nas".parse().unwrap(), "/".into(), usage(now).1, &hours)?;
    Some(found.full_in_ms as f64 / DAY_MS as f64)
}

/// The times of the forecasts: every five hours in the sixth and the seventh week.
fn times() -> impl Iterator<Item = u32> {
    (35 * 24..49 * 24).step_by(5)
}

#[test]
fn a_growing_disk_is_forecast_within_a_bounded_error() {
    // Each shape has the highest error in percent, and the lowest share of times with a forecast.
    let shapes: [(&str, Shape, f64, usize); 14] = [
        ("linear", |day| 60.0 + day / 6.0, 1.0, 100),
        ("noisy", |day| 60.0 + day / 6.0 + noise(day) / 2.0, 20.0, 100),
        ("nightly backup", |day| 40.0 + day.floor() / 2.0, 2.0, 100),
        ("weekdays", |day| 40.0 + (day / 7.0).floor() * 2.5 + (day % 7.0).min(5.0) / 2.0, 5.0, 100),
        ("random uploads", |day| 40.0 + sum(day, |day| noise(day).max(0.0) * 2.0), 40.0, 60),
        ("weekly backup", |day| 40.0 + (day / 7.0).floor() * 3.0, 10.0, 100),
        ("weekly clean-up", |day| 40.0 + day / 4.0 + day % 7.0 * 2.0, 5.0, 100),
        ("large copy", |day| 30.0 + day / 4.0 + step(day, 33.0, 25.0), 1.0, 100),
        (
            "deleted copy",
            |day| 30.0 + day / 4.0 + step(day, 33.0, 25.0) - step(day, 34.0, 25.0),
            5.0,
            90,
        ),
        ("one clean-up", |day| 60.0 + day / 4.0 - step(day, 20.0, 25.0), 1.0, 100),
        ("recent clean-up", |day| 80.0 + day / 4.0 - step(day, 34.5, 50.0), 5.0, 50),
        (
            "nightly files and a copy",
            |day| 9.0 + day / 4.0 + step(day % 1.0, 0.9, 30.0) + step(day, 33.0, 25.0),
            5.0,
            100,
        ),
        ("faster since day 27", |day| 30.0 + day / 10.0 + step(day, 27.0, day - 27.0), 50.0, 100),
        ("accelerating", |day| 30.0 * 1.01_f64.powf(day), 90.0, 100),
    ];
    for (name, shape, max_error, min_share) in shapes {
        let error = |now: u32| {
            let full = days(now..).find(|day| shape(*day) >= 100.0).unwrap();
            let expected = full - f64::from(now) / 24.0;
            Some((forecast(shape, 0, now)? / expected - 1.0).abs() * 100.0)
        };
        let errors: Vec<f64> = times().filter_map(error).collect();
        let share = errors.len() * 100 / times().count();
        let highest = errors.into_iter().fold(0.0, f64::max);
        println!("{name}: forecast {share} % of the time, error at most {highest:.1} %");
        assert!(highest <= max_error && share >= min_share, "{name}: {highest} {share}");
    }
}

#[test]
fn a_disk_that_will_not_be_full_has_no_forecast_however_long_it_is_known() {
    let shapes: [(&str, Shape); 8] = [
        ("flat", |_| 55.0),
        ("full", |day| (70.0 + day).min(100.0)),
        ("falling", |day| 80.0 - day / 2.0),
        ("stopped growing", |day| 40.0 + day.min(27.0)),
        ("weekly clean-up", |day| 40.0 + day % 7.0 * 5.0),
        ("clean-up every three days", |day| 40.0 + day % 3.0 * 5.0),
        ("large copy", |day| 40.0 + step(day, 33.0, 30.0)),
        ("copy of three days", |day| 40.0 + (day - 36.0).clamp(0.0, 3.0) * 10.0),
    ];
    for (name, shape) in shapes {
        for (now, known) in times().flat_map(|now| [8, 12, 16, 23, 35].map(|days| (now, days))) {
            let found = forecast(shape, now - known * 24, now);
            assert_eq!(found, None, "{name} at hour {now}, known for {known} days");
        }
    }
}

#[test]
fn a_clean_up_every_two_weeks_is_recognised_in_five() {
    assert!(times().all(|now| forecast(|day| 40.0 + day % 14.0 * 2.0, 0, now).is_none()));
}

#[test]
fn an_erratic_disk_seldom_has_a_forecast() {
    let jumps = |seed: f64, day: f64| 50.0 + 20.0 * noise(seed + day.floor());
    let wanders = |seed: f64, day: f64| 50.0 + sum(day, |day| 3.0 * noise(seed + day));
    for (name, shape) in [("jumps", jumps as fn(f64, f64) -> f64), ("wanders", wanders)] {
        let seeds = (0..200).map(|seed| f64::from(seed * 100));
        let count = seeds.filter_map(|seed| forecast(|day| shape(seed, day), 0, 35 * 24)).count();
        println!("{name}: {count} of 200 have a forecast");
        assert!(count <= 14, "{name}: {count} of 200");
    }
}

#[test]
fn a_forecast_needs_more_than_a_week() {
    let known = |hours| forecast(|day| 50.0 + day, 0, hours).map(f64::round);
    assert_eq!([known(0), known(7 * 24 - 1), known(8 * 24)], [None, None, Some(42.0)]);
}

#[test]
fn a_time_is_given_in_round_words() {
    for (days, words) in [
        (0.5, "less than a day"),
        (1.2, "about 1 day"),
        (10.4, "about 10 days"),
        (20.0, "about 3 weeks"),
        (150.0, "about 5 months"),
        (400.0, "about 1 year"),
        (700.0, "about 2 years"),
    ] {
        assert_eq!(
            round_words(std::time::Duration::from_secs_f64(days * 86_400.0).as_secs() * 1_000),
            words
        );
    }
}
