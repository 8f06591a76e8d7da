use resources_model::contract::Labels;

use crate::Rules;

fn explained(text: &str) -> Result<String, String> {
    let rules = Rules::parse("r.toml", text).map_err(|error| error.to_string())?;
    Ok(rules.for_host(&"db".parse().unwrap(), &Labels::default()).events["done"].explain())
}

#[test]
fn a_schedule_is_explained() {
    for (keys, expected_text) in [
        (
            "at = '3am'\ndays = 'mon-fri'",
            "on mon, tue, wed, thu, fri at 03:00 (Asia/Tokyo), at most 1 h early and 1 h late",
        ),
        (
            "at = ['24:00', 23:00:00]\nzone = '+02'\ngrace = '5m'",
            "each day at 23:00 and 24:00 (+02), at most 15 min early and 5 min late",
        ),
        ("at = 03:00:30\nday_of_month = 31", "on the last day of each month at 03:00:30"),
    ] {
        let text = format!("time_zone = 'Asia/Tokyo'\n[host.db.events.done]\n{keys}");
        let found = explained(&text).unwrap();
        assert!(found.contains(expected_text), "{found}");
    }
}

#[test]
fn a_later_table_replaces_the_period_or_the_whole_schedule() {
    let of = |default: &str, host: &str| {
        explained(&format!("[default.events.done]\n{default}\n[host.db.events.done]\n{host}"))
            .unwrap()
    };
    assert!(
        of("every = '2h'\ngrace = '1m'", "at = '03:00'")
            .contains("(UTC), at most 1 h early and 1 min")
    );
    assert!(of("at = '03:00'", "every = '2h'").contains("within 2 h and 12 min"));
    assert!(of("at = '03:00'\ndays = 'sat'", "at = '04:00'").contains("each day at 04:00"));
    assert!(of("at = '03:00'\ndays = 'sat'", "grace = '2h'").contains("on sat at 03:00"));
}

#[test]
fn a_stored_description_of_the_same_times_becomes_their_key() {
    for (keys, stored, expected) in [
        ("every = '2h'", "every 2 h", "every=7200000"),
        ("every = '3h'", "every 2 h", "every 2 h"),
        ("cron = '0 3 * * *'", "at 0 3 * * * (UTC) 60000", "cron=0 3 * * *;zone=UTC 60000"),
        ("at = '3am'\ndays = 'sat'", "on sat at 03:00 (UTC)", "at=10800000;days=w0000010;zone=UTC"),
    ] {
        let rules = Rules::parse("r.toml", &format!("[default.events.done]\n{keys}")).unwrap();
        let rules = rules.for_host(&"db".parse().unwrap(), &Labels::default());
        let mut stored = stored.to_owned();
        rules.events["done"].upgrade_timing_key(&mut stored);
        assert_eq!(stored, expected);
    }
}

#[test]
fn a_wrong_schedule_is_rejected_with_its_line_and_a_remedy() {
    for (keys, line, expected_text) in [
        ("at = '03:00'\nevery = '1h'", 2, "both `at` and `every`"),
        ("every = '1h'\ndays = 'mon'", 2, "write at = "),
        ("at = '03:00'\ndays = 'mon'\nday_of_month = 1", 2, "keep one"),
        ("at = '03:00'\ndays = []", 2, "never due"),
        ("at = []", 3, "1 to 96"),
        ("at = ['03:00', '25:00']", 3, "\"25:00\" is not a time of day"),
        ("at = 3", 3, "in quotes"),
        ("at = '03:00'\nday_of_month = 32", 4, "1 to 31"),
        ("at = '03:00'\nzone = 'Berlin'", 4, "Europe/Berlin"),
    ] {
        let error = explained(&format!("\n[host.db.events.done]\n{keys}")).unwrap_err();
        let has_line =
            error.contains(&format!("r.toml:{line}")) || error.contains(&format!("line {line}"));
        assert!(has_line && error.contains(expected_text), "{error}");
    }
}

/// The times of a job with these `keys` after `from`, in UTC.
fn next_runs(keys: &str, from: &str, count: usize) -> Result<String, String> {
    let rules = Rules::parse("r.toml", &format!("[job.a]\ntoken = 'x'\n{keys}"));
    let runs = rules.map_err(|error| error.to_string())?.jobs()["a"].runs.clone();
    let from = format!("2027-{from}Z").parse::<jiff::Timestamp>().unwrap().as_millisecond();
    let next = |last_ms: &u64| Some(runs.window_after(*last_ms).expected_ms);
    let times = std::iter::successors(Some(from.cast_unsigned()), next).skip(1).take(count);
    let text = |ms| resources_model::zone::timestamp(ms).strftime("%m-%dT%H:%M").to_string();
    Ok(times.map(text).collect::<Vec<_>>().join(" "))
}

#[test]
fn a_cron_expression_has_the_times_that_cron_gives_it() {
    for (cron, from, expected) in [
        ("*/5 8-17 * * *", "01-04T17:50:04", "01-04T17:55 01-05T08:00"),
        ("0 3 * * SAT#1", "01-01T00:00", "01-02T03:00 02-06T03:00"),
        ("0 3 1-7 * */7", "01-01T00:00", "01-03T03:00 02-07T03:00"),
        ("0 3 2 * mon", "01-01T00:00", "01-02T03:00 01-04T03:00"),
        ("0 3 L * *", "02-01T00:00", "02-28T03:00 03-31T03:00"),
        ("@weekly", "01-01T00:00", "01-03T00:00 01-10T00:00"),
        // The job's clock is two seconds ahead, so this was the run of 03:00.
        ("0 3 * * *", "01-01T02:59:58", "01-02T03:00 01-03T03:00"),
    ] {
        assert_eq!(next_runs(&format!("cron = '{cron}'"), from, 2).unwrap(), expected, "{cron}");
    }
}

#[test]
fn a_daily_time_is_expected_once_when_daylight_saving_time_begins_or_ends() {
    let runs = |from| next_runs("cron = '30 2 * * *'\nzone = 'Europe/Berlin'", from, 2).unwrap();
    assert_eq!(runs("03-27T12:00"), "03-28T01:00 03-29T00:30");
    assert_eq!(runs("10-30T12:00"), "10-31T00:30 11-01T01:30");
}

#[test]
fn a_wrong_schedule_of_a_job_is_rejected_with_a_remedy() {
    for (keys, remedy) in [
        ("", "add every = "),
        ("cron = '0 3 * * * backup.sh'", "without the command"),
        ("cron = '61 3 * * *'", "write minute, hour"),
        ("cron = '@reboot'", "write minute, hour"),
        ("cron = '0 3 30 2 *'", "no date that exists"),
        ("cron = '0 3 * * *'\nevery = '1d'", "remove `every`"),
        ("every = '1d'\nzone = 'UTC'", "remove `zone`"),
    ] {
        let error = next_runs(keys, "01-01T00:00", 1).unwrap_err();
        assert!(error.contains(remedy), "{keys}: {error}");
    }
}
