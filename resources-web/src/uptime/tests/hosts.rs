//! Tests which gaps in a host's samples count as down.

use super::*;

fn samples(seconds: Range<u64>, booted_s: Option<u64>) -> impl Iterator<Item = Value> {
    seconds.map(move |second| sample("a", second, booted_s))
}

fn absence(from_s: u64, until_s: Option<u64>, is_stopped: bool) -> Absence {
    Absence { from_ms: at(from_s) + 40, until_ms: until_s.map(|it| at(it) + 40), is_stopped }
}

#[test]
fn an_outage_of_the_hub_is_unknown_until_the_backlog_fills_it() {
    let mut stored = Stored::new(700);
    stored.write(samples(0..51, Some(0)));
    stored = stored.restart();
    stored.write(samples(650..701, Some(0)));
    let silent = [absence(50, Some(650), false)];
    assert_eq!(stored.host("a", &silent, None), (100, 0, String::new()));
    stored.write(samples(51..350, Some(0)));
    assert_eq!(stored.host("a", &silent, None).0, 399);
    stored.write(samples(350..650, Some(0)));
    assert_eq!(stored.host("a", &silent, None), (700, 0, String::new()));
    assert_eq!(stored.count("host_span"), 1);
}

#[test]
fn an_offline_host_is_down_until_a_sample_shows_what_happened() {
    for (booted_s, expected) in [
        (Some(0), (10, 0, "")),
        (Some(80), (10, 70, "10-80 restarted")),
        (None, (10, 90, "10-100 sends nothing")),
    ] {
        let mut stored = Stored::new(100);
        stored.write(samples(0..11, Some(0)));
        assert_eq!(stored.host("a", &[], None), (10, 0, String::new()), "no evidence");
        let stopped = stored.host("a", &[absence(10, None, true)], None);
        assert_eq!(stopped, (10, 90, "10- tracker stopped".into()));
        stored.write(samples(100..101, booted_s));
        stored.now_s = 200;
        let found = stored.host("a", &[absence(10, Some(100), false)], None);
        assert_eq!((found.0, found.1, &*found.2), expected);
    }
}

#[test]
fn an_alert_says_nothing_about_the_gap_after_its_own() {
    let mut stored = Stored::new(300);
    stored.write([0, 100, 200].map(|second| sample("a", second, None)));
    let found = stored.host("a", &[absence(0, Some(100), false)], None);
    assert_eq!(found, (0, 100, "0-100 sends nothing".into()));
}

#[test]
fn a_live_host_is_up_until_now_unless_history_lags() {
    let mut stored = Stored::new(0);
    stored.write(samples(0..11, Some(0)));
    let mut up_s = |sampled_s: u64, now_s| {
        let (interval_ms, uptime_seconds) = (Some(1_000), Some(sampled_s));
        let last_sample =
            LastSample { timestamp_ms: at(sampled_s), interval_ms, uptime_seconds, late_ms: 0 };
        stored.now_s = now_s;
        stored.host("a", &[], Some(last_sample)).0
    };
    assert_eq!(up_s(30, 31), 31);
    assert_eq!(up_s(30, 90), 90, "its clock is a minute behind");
    assert_eq!(up_s(30, 5), 5, "its clock is ahead");
    assert_eq!(up_s(600, 601), 11);
}

#[test]
fn custom_metrics_do_not_make_their_host_up() {
    let mut stored = Stored::new(10);
    let script = |second| {
        json!({
            "host": "a", "timestamp_ms": at(second), "cpu_result": "LOW", "level": "LOW",
            "figures": [{"name": "lag", "value": 1}],
        })
    };
    stored.write((0..10).map(script));
    assert_eq!(stored.host("a", &[], None), (0, 0, String::new()));
}
