use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;

/// 2026-01-31, 00:00 UTC.
const DAY: u64 = 1_769_817_600_000;
const HOUR: u64 = 3_600_000;

#[test]
fn every_form_of_a_date_is_the_begin_of_that_day() {
    for text in
        ["2026-01-31", "20260131", "2026-W05-6", "2026w056", "2026-031", "2026031", "+002026-01-31"]
    {
        assert_eq!((parse_time(text), is_date(text)), (Some(DAY), true), "{text}");
    }
    assert_eq!(parse_time("2026-W01-1"), parse_time("2025-12-29"));
    assert_eq!(parse_time("2026-01-30T24:00"), Some(DAY));
    assert!(!is_date("20260131T18"));
    assert_eq!(in_table(DAY / 1_000 + 61), "2026-01-31 00:01:01");
}

#[test]
fn every_form_of_a_time_means_that_time() {
    for text in [
        "2026-01-31T18:30:00Z",
        "2026-01-31t18:30z",
        " 2026-01-31 18:30:00 ",
        "2026-01-31 18:30 UTC",
        "2026-01-31T18,5",
        "2026-01-31T18:29.99999999999999+00",
        "20260131T183000Z",
        "20260131T2030+0200",
        "2026-W05-6T20:30+02",
        "2026-031T13:00\u{2212}05:30",
        "2026-01-31T20:30:00 02:00",
        "2026-01-31 20:30 0200",
        "2026-01-31 19:30:00 +0100",
        "2026-01-31 19:30:00  0100",
        "2026-02-01T00:15:00,000+05:45",
        "2026-01-31T19:30+01:00[Europe/Berlin]",
    ] {
        let time_ms = parse_time(text).map(|time_ms| time_ms.next_multiple_of(2));
        assert_eq!(time_ms, Some(DAY + 18 * HOUR + HOUR / 2), "{text}");
    }
    assert_eq!(parse_time("2026-01-31T00:00:00.250999Z"), Some(DAY + 250));
}

#[test]
fn a_text_that_names_no_certain_time_is_refused() {
    for text in [
        "",
        "yesterday",
        "18:00",
        "2026",
        "2026-01",
        "2026-W05",
        "31.01.2026",
        "2026-02-30",
        "2026-366",
        "2025-W53-1",
        "1969-12-31",
        "2026-01-31T",
        "2026-01-31T24:01",
        "2026-01-31T18:60",
        "2026-01-31T18:00:00.",
        "2026-01-31T18:00+2",
        "2026-01-31T18:00+05.30",
        "2026-01-31T18:00Z+02:00",
        "2026-01-31T18:00[Europe/Berlin]",
        "2026-01-31 18:00 CET",
        "2026-01-31 06:00 PM",
    ] {
        assert_eq!(parse_time(text), None, "{text}");
    }
}

proptest! {
    #![proptest_config(Config { cases: 2000, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn a_written_time_is_read_back(
        time_ms in 0..4_102_444_800_000_i64,
        quarters in -48..=56_i32,
        date in prop::sample::select(&["%Y-%m-%d", "%Y%m%d", "%G-W%V-%u", "%GW%V%u", "%Y-%j"][..]),
        time in prop::sample::select(&["T%H:%M:%S.%3f%:z", "t%H%M%S,%6f%z", " %T.%9f %z"][..]),
        is_in_query: bool,
    ) {
        let zone = Offset::from_seconds(quarters * 900).unwrap().to_time_zone();
        let zoned = Timestamp::from_millisecond(time_ms).unwrap().to_zoned_datetime(zone);
        let text = zoned.strftime(&format!("{date}{time}")).to_string();
        let text = if is_in_query { text.replace('+', " ") } else { text };
        prop_assert_eq!(parse_time(&text), u64::try_from(time_ms).ok(), "{}", text);
    }

    #[test]
    fn a_date_is_at_midnight_whatever_else_a_text_holds(text in "20[0-9]{2}[-0-9WT:., +Zé\\[\\]]{0,20}") {
        let time_ms = parse_time(&text);
        prop_assert!(!is_date(&text) || time_ms.is_some_and(|time_ms| time_ms % (24 * HOUR) == 0));
    }
}
