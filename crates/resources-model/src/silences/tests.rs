use serde_json::json;

use super::*;
use crate::calendar::DAY_MS;
use crate::test_support::silences::{daily, ms, series};

/// A silence that begins at 10.
fn message(id: &str, host: &str, until_ms: u64) -> SilenceMessage {
    let message = json!({
        "id": id, "host": host, "from_ms": 10, "until_ms": until_ms, "by": "Ada", "timestamp_ms": 0,
    });
    serde_json::from_value(message).unwrap()
}

fn known(id: &str, host: &str, until_ms: u64) -> KnownSilence {
    KnownSilence::new(message(id, host, until_ms), (), 0)
}

fn ids_of(set: &SilenceSet, host: &str) -> Vec<String> {
    let host = HostName::new(host).unwrap();
    set.of_host(&host).map(|silence| silence.message().id.to_string()).collect()
}

#[test]
fn the_earliest_end_wins_in_any_order() {
    for (first_ms, second_ms) in [(100, 50), (50, 100)] {
        let mut set: SilenceSet = SilenceSet::default();
        assert!(matches!(set.merge(&message("s", "web", first_ms)), Merged::New));
        assert!(set.insert(known("s", "web", first_ms)));
        let Merged::Known { silence, has_changed } = set.merge(&message("s", "web", second_ms))
        else {
            panic!("the silence is known");
        };
        assert_eq!((silence.occurrence(), has_changed), (Some(10..50), second_ms < first_ms));
    }
}

#[test]
fn a_message_about_another_host_is_ignored() {
    let mut set: SilenceSet = SilenceSet::default();
    set.insert(known("s", "web", 100));
    assert!(matches!(set.merge(&message("s", "db", 20)), Merged::OtherHost));
    assert_eq!(set.get("s").unwrap().occurrence(), Some(10..100));
    assert!(ids_of(&set, "db").is_empty());
}

#[test]
fn the_running_occurrence_is_found_at_any_time() {
    let first_ms = ms("2027-01-01T10:00Z");
    let message = series("2027-01-01T10:00Z", &daily("UTC"));
    let silence = KnownSilence::new(message, (), first_ms + DAY_MS - 1);
    for day in 0..3 {
        let from_ms = first_ms + day * DAY_MS;
        let until_ms = from_ms + 3_600_000;
        assert_eq!(silence.is_outdated(from_ms), day != 1);
        assert_eq!(silence.running_at(from_ms), Some(from_ms..until_ms));
        assert_eq!((silence.running_at(from_ms - 1), silence.running_at(until_ms)), (None, None));
    }
}

#[test]
fn a_full_set_evicts_an_ended_silence_or_drops_the_new_one() {
    let is_over = |silence: &KnownSilence| silence.occurrence().is_none();
    let mut set: SilenceSet = SilenceSet::default();
    set.insert(known("cancelled", "db", 10));
    for number in 1..MAX_SILENCES {
        assert_eq!(set.evict_if_full(is_over), None);
        set.insert(known(&number.to_string(), "web", 100));
    }
    assert!(!set.insert(known("new", "db", 100)));
    assert!(!set.insert(known("ended", "db", 10)));
    assert_eq!((set.take_dropped(), set.take_dropped()), (1, 0));

    assert_eq!(set.evict_if_full(is_over).as_deref(), Some("cancelled"));
    assert!(set.insert(known("new", "db", 100)));
    assert_eq!(ids_of(&set, "db"), ["new"]);
    assert_eq!(set.evict_if_full(is_over), None);
}

#[test]
fn only_a_running_silence_that_the_former_clock_has_timed_moves_with_the_clock() {
    const START_MS: u64 = 1_800_000_000_000;
    // When each was made, begins and ends. The clock has shown the times from 100 to 200.
    let times = [[150, 150, 300], [50, 50, 300], [150, 250, 300], [150, 150, 190], [150, 150, 200]];
    let mut set = SilenceSet::default();
    for (id, times) in times.into_iter().enumerate() {
        let [timestamp_ms, from_ms, until_ms] = times.map(|ms: u64| START_MS + ms);
        let message = serde_json::json!({"id": id.to_string(), "host": "web", "by": "Ada",
            "timestamp_ms": timestamp_ms, "from_ms": from_ms, "until_ms": until_ms});
        set.insert(KnownSilence::new(serde_json::from_value(message).unwrap(), (), START_MS + 190));
    }
    let now_ms = START_MS + 1_200;
    // The first one has already been advanced by the new clock.
    set.iter_mut().next().unwrap().advance(now_ms);
    let moved = set.shift(1_000, &(START_MS + 100..=START_MS + 200), now_ms);
    let ids = Vec::from_iter(moved.iter().map(|it| &*it.id));
    assert_eq!(ids, ["0", "4"], "nobody has seen the last one end");
    let running: Vec<_> = set.iter().map(|known| known.running_at(now_ms)).collect();
    assert_eq!(running, [Some(START_MS + 1_150..START_MS + 1_300), None, None, None, None]);
}
