use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::*;
use crate::bus::nats::subjects::subject_of;
use crate::bus::nats::wildcards::{overlap, without_overlaps};

fn subjects(pattern: &str) -> Vec<String> {
    let (names, patterns) = (Names::default(), [Pattern::new(pattern).unwrap()]);
    let queues = [Queue::Measures, Queue::Analyses, Queue::Alerts];
    let kind_subjects =
        queues.into_iter().flat_map(|queue| queue_subjects(&names, &patterns, queue));
    kind_subjects.chain(event_subjects(&names, &patterns[0])).collect()
}

#[test]
fn usual_patterns_need_no_more_than_their_own_subjects() {
    assert_eq!(subjects("#.alert"), ["resources.alert.>"]);
    assert_eq!(subjects("*.eu.measure"), ["resources.measure.*.eu"]);
    assert_eq!(subjects("terminator_detected"), ["terminator_detected"]);
    assert_eq!(subjects("resources.observer.report"), ["resources.report"]);
    assert_eq!(subjects("$JS.API.INFO"), [""; 0]);
}

#[test]
fn a_leading_hash_does_not_bring_the_traffic_of_others() {
    let subjects = subjects("#.backup.done");
    let takes = |subject: &str| subjects.iter().any(|ours| overlap(ours, subject));
    assert!(takes("backup.done") && takes("db-1.example.com.backup.done"));
    assert!(takes(&format!("{}backup.done", "a.".repeat(SPELLED_OUT_WORDS))));
    assert!(!takes("resources.measure.web") && !takes("_INBOX.a.1") && !takes("other"));
}

fn text(words: &'static [&'static str]) -> impl Strategy<Value = String> {
    prop::collection::vec(prop::sample::select(words), 1..5).prop_map(|words| words.join("."))
}

proptest! {
    #![proptest_config(Config { cases: 3000, rng_seed: RngSeed::Fixed(1), ..Config::default() })]

    #[test]
    fn every_key_that_a_pattern_matches_is_on_one_of_its_subjects(
        pattern in text(&["a", "alert", "*", "#", "#"]),
        key in text(&["a", "b", "alert", "measure"]),
    ) {
        // A kind without a host is no key of that kind.
        if Pattern::new(&pattern).is_ok_and(|it| it.matches(&key)) && key != "alert" {
            let subject = subject_of(&Names::default(), &key).unwrap();
            let apart = without_overlaps(subjects(&pattern));
            prop_assert_eq!(apart.iter().filter(|ours| overlap(ours, &subject)).count(), 1);
            prop_assert!(subjects(&pattern).iter().any(|ours| overlap(ours, &subject)));
        }
    }
}
