use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::contract::{Analysis, Level, Levels, MeasureMessage, ReceivedMeasure};
use crate::test_support::full_measure;

fn of(coverage: &serde_json::Value) -> Coverage {
    Coverage::of_body(json!({ "coverage": coverage }).to_string().as_bytes())
}

#[test]
fn a_complete_sample_has_the_bytes_of_its_measure() {
    let measure = full_measure("web", 1);
    let message = MeasureMessage::new(measure.clone(), Coverage::default());
    assert_eq!(serde_json::to_vec(&message).unwrap(), serde_json::to_vec(&measure).unwrap());
}

#[test]
fn the_coverage_passes_an_analyzer_that_does_not_know_it() {
    let disk = Unreadable::new(UnreadableCode::DiskDenied, Some("/db"));
    let coverage = Coverage::new([UnreadableCode::DbusRefused.into(), disk], true);
    let message = MeasureMessage::new(full_measure("web", 1), coverage.clone());
    let body = serde_json::to_string(&message).unwrap();
    let end = r#""coverage":{"unreadable":[{"code":"dbus_refused"},{"code":"disk_denied","name":"/db"}],"shared_load":true}}"#;
    assert!(body.ends_with(end), "{body}");
    let received = ReceivedMeasure::decode("web.measure", body.as_bytes(), 0).unwrap();
    assert_eq!(received.measure(), &message.measure);
    let (level, resources, thresholds) = (Level::Low, Vec::new(), Vec::new());
    let levels = Levels { cpu_result: level, level, resources, thresholds };
    let analysis = received.analysis(&levels).unwrap();
    Analysis::decode("web.analysis", &analysis).unwrap();
    assert_eq!(Coverage::of_body(&analysis), coverage);
}

#[test]
fn a_host_cannot_supply_the_text_of_a_remedy() {
    let sent = json!({"code": "newer", "name": "a\"\n", "remedy": "run this"});
    let [source] = &of(&json!({ "unreadable": [sent] })).unreadable[..] else { panic!("one") };
    assert_eq!(source.code, UnreadableCode::Unknown);
    assert!(source.problem().starts_with(r#"a source "a\"\n" cannot"#), "{}", source.problem());
    assert!(!source.remedy().contains("run this"));
}

#[test]
fn omitted_entries_are_counted() {
    let read = of(&json!({"unreadable": [{"code": "omitted", "name": "disks", "count": 44}]}));
    assert_eq!(
        read.unreadable[0].problem(),
        r#"the list of "disks" is too long for a sample, and was shortened by 44"#
    );
}

#[test]
fn a_malformed_coverage_counts_as_absent() {
    for sent in [json!(null), json!(87), json!({"unreadable": [7]}), json!({"shared_load": 1})] {
        assert!(of(&sent).is_complete(), "{sent}");
    }
    assert!(Coverage::of_body(br#"{"labels":{"coverage":"x"}}"#).is_complete());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        cases: 32,
        ..ProptestConfig::default()
    })]

    #[test]
    fn any_list_is_cut_to_its_limits(names in prop::collection::vec(".{0,150}", 0..40)) {
        let sent = names.iter().map(|name| json!({"code": "disk_hangs", "name": name}));
        let read = of(&json!({ "unreadable": sent.collect::<Vec<_>>() })).unreadable;
        prop_assert_eq!(read.len(), names.len().min(Coverage::MAX_UNREADABLE));
        for (source, sent) in read.iter().zip(&names) {
            let name = source.name.as_deref().unwrap();
            prop_assert!(sent.starts_with(name) && name.chars().count() <= Unreadable::MAX_NAME);
        }
    }
}
