use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::*;
use crate::contract::{Analysis, Level, Levels, MAX_BODY_BYTES, ReceivedMeasure};

fn containers() -> Value {
    json!({"kind": "container", "title": "Containers", "every_ms": 10000,
        "columns": [{"name": "cpu", "unit": "%"}, {"name": "memory", "unit": "B"}],
        "items": [
            {"name": "db", "state": "ok", "values": [3.1, 5.4e8], "facts": {"image": "postgres:17"}},
            {"name": "mail", "state": "failed", "text": "exited with 137", "since_ms": 1_790_000_000_000_u64}]})
}

fn read(lists: &Value) -> Vec<List> {
    List::all_of_body(json!({"cpu_percentage": 1, "lists": lists}).to_string().as_bytes())
}

#[test]
fn a_list_is_written_as_it_is_read() {
    let lists = json!([containers()]);
    assert_eq!(serde_json::to_value(read(&lists)).unwrap(), lists);
}

#[test]
fn a_state_of_a_newer_version_is_unknown() {
    let list = json!([{"kind": "a", "every_ms": 1, "items": [{"name": "b", "state": "paused"}]}]);
    assert_eq!(read(&list)[0].items[0].state, Some(ItemState::Unknown));
}

#[test]
fn an_invalid_list_gets_an_error_and_the_others_are_kept() {
    for (field, value, expected_text) in [
        ("/every_ms", json!(0), "every_ms"),
        ("/every_ms", json!("10s"), "every_ms"),
        ("/title", json!("a\nb"), "title"),
        ("/columns/1/name", json!("cpu"), "columns[1].name"),
        ("/columns/1/name", json!("state"), "columns[1].name"),
        ("/columns/1/name", json!("a:b"), "columns[1].name"),
        ("/items/1/name", json!("db"), "items[1].name"),
        ("/items/1/name", json!(""), "items[1].name"),
        ("/items/0/values", json!([1, 2, 3]), "items[0].values"),
        ("/items/0/values", json!([1e17]), "items[0].values"),
        ("/items/0/facts/image", json!("x".repeat(257)), "items[0].facts"),
    ] {
        let mut wrong = containers();
        *wrong.pointer_mut(field).unwrap() = value;
        let lists = read(&json!([wrong, {"kind": "fan", "every_ms": 5}]));
        assert_eq!((&*lists[0].kind, lists[0].items.len()), ("container", 0));
        let error = lists[0].error.as_deref().unwrap();
        assert!(error.contains(expected_text), "{field}: {error}");
        assert_eq!(lists[1], List::new("fan", 5));
    }
}

#[test]
fn lists_without_a_usable_kind_are_reported_as_invalid() {
    let many: Vec<_> =
        (0..=List::MAX_LISTS).map(|i| json!({"kind": format!("k{i}"), "every_ms": 1})).collect();
    for lists in [json!(7), json!([7, 8]), json!([{"kind": "disk", "every_ms": 1}]), json!(many)] {
        let lists = read(&lists);
        let last = lists.last().unwrap();
        assert!(
            &*last.kind == List::INVALID && last.error.is_some() && lists.len() <= List::MAX_LISTS
        );
    }
}

#[test]
fn two_lists_of_one_kind_are_unknown() {
    let lists = read(&json!([containers(), containers()]));
    assert!(lists.len() == 1 && lists[0].error.is_some());
}

#[test]
fn a_shortened_list_keeps_its_worst_items_and_says_so() {
    let mut items: Vec<_> =
        (0..300).map(|i| json!({"name": format!("{i}"), "state": "ok"})).collect();
    items[299]["state"] = json!("failed");
    let list = &read(&json!([{"kind": "a", "every_ms": 1, "items": items}]))[0];
    assert_eq!((list.items.len(), list.omitted, &*list.items[0].name), (256, 44, "299"));
    assert!(!list.is_whole());
}

#[test]
fn an_analysis_that_is_too_large_loses_items_and_not_its_sample() {
    let items: Vec<_> = (0..8).map(|i| json!({"name": format!("{i:0200}")})).collect();
    let lists = json!([{"kind": "a", "every_ms": 1, "items": items}]);
    let mut measure =
        json!({"host": "a", "timestamp_ms": 1, "cpu_percentage": 1, "lists": lists, "newer": ""});
    measure["newer"] = "x".repeat(MAX_BODY_BYTES - measure.to_string().len()).into();
    let (body, low) = (measure.to_string(), Level::Low);
    let levels = Levels { cpu_result: low, level: low, resources: vec![], thresholds: vec![] };
    let received = ReceivedMeasure::decode("a.measure", body.as_bytes(), 1).unwrap();
    let analysis = received.analysis(&levels).unwrap();
    assert_eq!(Analysis::decode("a.analysis", &analysis).unwrap().cpu_percentage, 1.0);
    let list = &List::all_of_body(&analysis)[0];
    assert_eq!((list.items.len(), list.omitted), (4, 4));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn every_list_that_is_read_is_valid(at in any::<prop::sample::Index>(), text in r#"[\[\]{}":,a0e\\n-]{0,3}"#) {
        let mut body = json!({"lists": [containers()]}).to_string();
        let at = at.index(body.len());
        body.replace_range(at..=at, &text);
        for list in List::all_of_body(body.as_bytes()) {
            prop_assert_eq!(list.validate(), Ok(()));
        }
    }
}
