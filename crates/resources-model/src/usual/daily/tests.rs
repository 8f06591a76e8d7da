use super::*;

/// 2026-03-01 00:00 UTC. Berlin's clocks go forward on day 28, and back on day 238.
const START: u64 = 492_312;

fn zone(name: &str) -> Zone {
    Zone::try_from(name.to_owned()).unwrap()
}

/// 40 during the given hours of each day in `zone`, and otherwise 5.
fn job(zone: &Zone, hours: std::ops::Range<u64>, hour: u64) -> f64 {
    if hours.contains(&(time_of_day_ms(zone, hour * HOUR_MS) / HOUR_MS)) { 40.0 } else { 5.0 }
}

/// The first deviation within `days`, with its day and hour in UTC.
fn first(
    name: &str,
    zone: &Zone,
    days: std::ops::Range<u64>,
    mean_of: impl Fn(u64) -> Option<f64>,
) -> Option<((u64, u64), Box<str>)> {
    let means = HourlyMeans { name, zone, mean_of };
    (days.start * 24..days.end * 24).find_map(|hour| {
        Some(((hour / 24, hour % 24), means.finding(START + hour).deviation?.item.problem.unwrap()))
    })
}

#[test]
fn a_range_is_narrow_outside_a_nightly_job_and_ignores_one_incident() {
    let utc = Zone::default();
    let mean_of = |hour| Some(if hour == START - 36 { 100.0 } else { job(&utc, 3..4, hour) });
    let means = HourlyMeans { name: "cpu", zone: &utc, mean_of };
    assert_eq!(means.band(START + 12), Some(4.0..=6.0));
    assert_eq!(means.band(START + 3), Some(0.0..=57.5));
}

#[test]
fn a_range_ignores_the_time_of_day_until_four_days_are_known() {
    let utc = Zone::default();
    let mean_of = |hour| (hour >= START).then(|| job(&utc, 3..4, hour));
    let means = HourlyMeans { name: "cpu", zone: &utc, mean_of };
    let bands = [1, 3, 4].map(|day| means.band(START + day * 24 + 12));
    assert_eq!(bands, [None, Some(0.0..=50.5), Some(4.0..=6.0)]);
}

#[test]
fn a_range_follows_the_clocks_of_the_zone() {
    let berlin = zone("Europe/Berlin");
    let means =
        HourlyMeans { name: "cpu", zone: &berlin, mean_of: |hour| Some(job(&berlin, 8..18, hour)) };
    // On the day after the change, 07:00 UTC is 09:00 in Berlin.
    assert_eq!(means.band(START + 29 * 24 + 7), Some(39.0..=41.0));
}

#[test]
fn a_change_of_the_clocks_is_no_deviation_in_whichever_zone_a_job_runs() {
    let zones = [Zone::default(), zone("Europe/Berlin")];
    for (hub, host) in zones.iter().flat_map(|hub| zones.iter().map(move |host| (hub, host))) {
        for (hours, days) in [(3..4, 27..32), (3..4, 237..242), (8..18, 27..32), (8..18, 237..242)]
        {
            let found = first("cpu", hub, days, |hour| Some(job(host, hours.clone(), hour)));
            assert_eq!(found, None, "hub in {}, host in {}, {hours:?}", hub.name, host.name);
        }
    }
}

#[test]
fn a_missing_peak_is_named_with_its_local_time_and_the_days_that_are_known() {
    let berlin = zone("Europe/Berlin");
    let problem = |is_known: fn(u64) -> bool| {
        let mean_of = |hour: u64| {
            let day = hour.checked_sub(START)? / 24;
            is_known(day).then(|| if day == 20 { 5.0 } else { job(&berlin, 6..7, hour) })
        };
        first("cpu", &berlin, 0..23, mean_of).map(|(at, problem)| format!("{at:?} {problem}"))
    };
    let expected = |days| Some(format!("(20, 7) had no peak at about 06:00, as it had on {days}"));
    assert_eq!(problem(|_| true), expected("each of the last 14 days"));
    assert_eq!(problem(|day| day >= 13), expected("each of the last 7 days"));
    assert_eq!(problem(|day| day != 15), expected("13 of the last 14 days"));
    assert_eq!(problem(|day| day >= 14), None, "six days are too few");
    assert_eq!(problem(|day| day != 20), None, "a host that was off has no known value");
}

#[test]
fn a_peak_that_is_small_or_not_daily_is_not_missed() {
    let utc = Zone::default();
    let small = |hour| Some(if hour % 24 == 3 && hour < START { 14.0 } else { 5.0 });
    assert_eq!(first("cpu", &utc, 0..2, small), None);
    let weekdays = |hour| Some(if hour / 24 % 7 < 5 { job(&utc, 3..4, hour) } else { 5.0 });
    assert_eq!(first("cpu", &utc, 0..14, weekdays), None);
}

#[test]
fn three_hours_must_be_clearly_outside_and_on_one_side() {
    let utc = Zone::default();
    let found = |name, values: [f64; 3]| {
        let mean_of = |hour: u64| {
            let at = hour.checked_sub(START).and_then(|at| values.get(usize::try_from(at).ok()?));
            Some(at.copied().unwrap_or(50.0))
        };
        first(name, &utc, 0..1, mean_of).map(|((_, hour), problem)| format!("{hour} {problem}"))
    };
    let expected =
        |side| Some(format!("3 was {side} than usual for this time of day, 3 hours in a row"));
    assert_eq!(found("cpu", [57.0; 3]), expected("higher"));
    assert_eq!(found("cpu", [43.0; 3]), expected("lower"));
    for values in [[56.0; 3], [90.0, 90.0, 50.0], [90.0, 10.0, 90.0]] {
        assert_eq!(found("cpu", values), None, "{values:?}");
        assert_eq!(found("container:db:cpu", values), None, "{values:?}");
    }
}

#[test]
fn a_gap_does_not_end_a_deviation() {
    let utc = Zone::default();
    let mean_of = |hour: u64| match hour.checked_sub(START) {
        Some(4) => None,
        Some(..9) => Some(90.0),
        _ => Some(50.0),
    };
    let (means, mut deviation) = (HourlyMeans { name: "cpu", zone: &utc, mean_of }, None);
    let hours = (0..12).filter(|hour| {
        deviation = means.finding(START + hour).after(deviation.take());
        deviation.is_some()
    });
    assert_eq!(Vec::from_iter(hours), Vec::from_iter(3..=9));
}
