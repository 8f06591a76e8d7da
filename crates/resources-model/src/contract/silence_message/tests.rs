//! Tests the occurrences of repeating silences in real time zones.

use jiff::Timestamp;
use jiff::civil::Time;
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::calendar::{self, DAY_MS, Days, TimeZone};
use crate::contract::{Silence, SilenceMessage};
use crate::test_support::silences::{body, daily, ms, series};
use crate::zone::Zone;

const HOUR_MS: u64 = 3_600_000;

fn assert_begins(message: &SilenceMessage, expected: &[&str]) {
    let found: Vec<_> = message.occurrences::<Zone>(0).take(expected.len()).collect();
    let expected: Vec<_> = expected.iter().map(|at| ms(at)..ms(at) + HOUR_MS).collect();
    assert_eq!(found, expected);
}

#[test]
fn a_skipped_time_comes_an_hour_later_and_a_doubled_one_once() {
    let spring = ["2027-03-27T02:30+01", "2027-03-28T03:30+02", "2027-03-29T02:30+02"];
    let autumn = ["2027-10-30T02:30+02", "2027-10-31T02:30+02", "2027-11-01T02:30+01"];
    for times in [spring, autumn] {
        assert_begins(&series(times[0], &daily("Europe/Berlin")), &times);
    }
}

#[test]
fn day_31_is_the_last_day_of_a_short_month() {
    let times =
        ["2028-01-31T23:30Z", "2028-02-29T23:30Z", "2028-03-31T23:30Z", "2028-04-30T23:30Z"];
    assert_begins(&series(times[0], &json!({"day_of_month": 31, "zone": "UTC"})), &times);
}

#[test]
fn a_series_moves_to_its_first_day_and_keeps_a_time_that_is_skipped_there() {
    let sundays = json!({"days": ["sun"], "zone": "Europe/Berlin"});
    let mut message = series("2027-03-24T02:30+01", &sundays);
    message.move_to_first_day::<Zone>();
    assert_begins(&message, &["2027-03-28T03:30+02", "2027-04-04T02:30+02"]);
    let mut message = series("2027-10-31T02:30+01", &sundays);
    message.move_to_first_day::<Zone>();
    assert_begins(&message, &["2027-10-31T02:30+01", "2027-11-07T02:30+01"]);
}

#[test]
fn a_released_reader_sees_the_first_occurrence_and_its_end() {
    let read = |message: &SilenceMessage| {
        let old = Silence::decode("web.silence", &serde_json::to_vec(message).unwrap()).unwrap();
        old.from_ms..old.until_ms
    };
    let mut message = series("2027-01-01T10:00Z", &daily("UTC"));
    let from_ms = message.from_ms;
    assert_eq!(read(&message), from_ms..from_ms + HOUR_MS);
    message.end_at(from_ms - 1);
    assert!(read(&message).is_empty() && message.occurrences::<Zone>(0).next().is_none());
}

#[test]
fn a_series_is_read_and_written_byte_for_byte() {
    let golden =
        include_str!("../../../../../resources-core/tests/golden/silence_series.json").trim_end();
    let message = SilenceMessage::decode::<Zone>("db-1.silence", golden.as_bytes()).unwrap();
    assert_eq!(serde_json::to_string(&message).unwrap(), golden);
}

#[test]
fn the_earliest_end_holds_in_any_order() {
    let whole = series("2027-01-01T10:00Z", &daily("UTC"));
    let ended = |at| {
        let mut ended = whole.clone();
        ended.end_at(ms(at));
        ended
    };
    let from_released_publisher = |at| SilenceMessage::from(ended(at).silence);
    for (end, count, last) in [
        (ended("2027-01-03T10:20Z"), 3, "2027-01-03T10:20Z"),
        (ended("2027-01-02T18:00Z"), 2, "2027-01-02T11:00Z"),
        (from_released_publisher("2027-01-01T10:20Z"), 1, "2027-01-01T10:20Z"),
    ] {
        let messages = [&whole, &end, &ended("2027-02-01T00:00Z")];
        for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
            let mut merged = messages[order[0]].clone();
            for next in order {
                merged.merge(messages[next]);
            }
            let all: Vec<_> = merged.occurrences::<Zone>(0).take(9).collect();
            assert_eq!((all.len(), all[count - 1].end), (count, ms(last)), "{order:?}");
            assert!(merged.maintenance && !merged.merge(&whole));
        }
    }
}

#[test]
fn a_wrong_repeat_is_rejected_and_a_foreign_field_is_not() {
    let decode = |length_ms, repeat: &Value| {
        SilenceMessage::decode::<Zone>("web.silence", &body("2027-01-01T10:00Z", length_ms, repeat))
    };
    for (length_ms, repeat, expected_text) in [
        (DAY_MS, json!({"days": ["sun", "mon"], "zone": "UTC"}), "one occurrence to the next"),
        (28 * DAY_MS, json!({"day_of_month": 1, "zone": "UTC"}), "one occurrence to the next"),
        (1, json!({"days": [], "zone": "UTC"}), "repeat.days"),
        (1, json!({"days": ["monday"], "zone": "UTC"}), "repeat.days[0]"),
        (1, json!({"day_of_month": 32, "zone": "UTC"}), "1–31"),
        (1, json!({"days": ["mon"], "day_of_month": 1, "zone": "UTC"}), "either"),
        (1, json!({"zone": "UTC"}), "either"),
        (1, json!({"days": ["mon"]}), "zone"),
        (1, json!({"days": ["mon"], "zone": "Europe/Berlim"}), "Europe/Berlin"),
        (1, json!({"days": ["mon"], "zone": "UTC", "until_ms": 1_800_000_000}), "seconds"),
    ] {
        let error = decode(length_ms, &repeat).unwrap_err().to_string();
        assert!(error.contains(expected_text), "{error}");
    }
    assert!(decode(3 * DAY_MS - 1, &json!({"days": ["mon", "fri"], "zone": "UTC"})).is_ok());
    assert_eq!(decode(1, &json!(3)).unwrap().repeat, None);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    /// Some of these zones change their clocks around midnight, or by half an hour.
    #[test]
    fn times_agree_with_the_calendar_of_jiff(
        name in prop::sample::select(vec![
            "Europe/Berlin", "America/Santiago", "America/Nuuk", "Australia/Lord_Howe",
            "Pacific/Kiritimati", "America/St_Johns",
        ]),
        from_ms in 1_700_000_000_000..4_200_000_000_000_u64,
        (hour, minute) in (prop::sample::select(vec![0_i8, 1, 2, 23]), 0..60_i8),
        (weekdays, day_of_month) in (any::<[bool; 7]>(), prop::option::weighted(0.3, 1..=31_i8)),
    ) {
        let zone = Zone::named(name).unwrap();
        let start = Timestamp::from_millisecond(from_ms.cast_signed()).unwrap();
        let first = start.to_zoned_datetime(zone.at(0).time_zone().clone()).date().yesterday().unwrap();
        let expected: Vec<u64> = (first.series(jiff::Span::new().days(1)).take(400))
            .filter(|date| match day_of_month {
                Some(day) => date.day() == day.min(date.days_in_month()),
                None => weekdays[usize::from(date.weekday().to_monday_zero_offset().unsigned_abs())],
            })
            .map(|date| date.to_datetime(Time::new(hour, minute, 0, 0).unwrap()))
            .map(|local| zone.at(0).time_zone().to_timestamp(local).unwrap().as_millisecond().cast_unsigned())
            .filter(|time_ms| *time_ms >= from_ms)
            .collect();
        let days = day_of_month.map_or(Days::OfWeek(weekdays), |day| Days::OfMonth(day.unsigned_abs()));
        let time_ms = (u64::from(hour.unsigned_abs()) * 60 + u64::from(minute.unsigned_abs())) * 60_000;
        let found = calendar::times(zone, days, time_ms, from_ms).take(expected.len().max(1));
        prop_assert_eq!(found.collect::<Vec<_>>(), expected);
    }
}
