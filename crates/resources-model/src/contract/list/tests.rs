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
        ("/items", json!(7), "items"),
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
fn an_invalid_item_is_unknown_and_the_others_are_kept() {
    let valid = read(&json!([containers()])).remove(0);
    for (field, value, name, expected_text) in [
        ("/items/0/name", json!(""), "unnamed", "items[0].name"),
        ("/items/0/name", json!("a\nb"), "a b", "items[0].name"),
        ("/items/0/values", json!([1, 2, 3]), "db", "items[0].values"),
        ("/items/0/values", json!([1e17]), "db", "items[0].values"),
        ("/items/0/facts/image", json!("x".repeat(257)), "db", "items[0].facts"),
        ("/items/0/values", json!("many"), "db", "wrong type"),
        ("/items/0", json!(7), "unnamed", "wrong type"),
    ] {
        let mut wrong = containers();
        *wrong.pointer_mut(field).unwrap() = value;
        let list = read(&json!([wrong])).remove(0);
        let [invalid, other] = &list.items[..] else { panic!("{field}: {list:?}") };
        assert_eq!((&*invalid.name, invalid.state), (name, Some(ItemState::Unknown)));
        assert!(invalid.text.as_deref().unwrap().contains(expected_text), "{invalid:?}");
        assert_eq!(*other, valid.items[1]);
    }
}

#[test]
fn items_with_one_name_are_all_listed_and_the_worst_keeps_the_name() {
    let items = [("db", "ok"), ("db", "failed"), ("db (2)", "ok")]
        .map(|(name, state)| json!({"name": name, "state": state}));
    let list = read(&json!([{"kind": "a", "every_ms": 1, "items": items}])).remove(0);
    let names: Vec<_> = list.items.iter().map(|item| &*item.name).collect();
    assert_eq!((names, list.is_whole()), (vec!["db (3)", "db", "db (2)"], true));
}

#[test]
fn running_items_are_kept_before_stopped_ones() {
    let mut list = List::new("a", 1);
    (list.items, list.omitted) = (vec![Item::new("stopped"); 2], 1);
    assert!(!has_all_running(&list), "a script's list may be in any order");
    list.columns.push(Column { part_of: Some("cpu".into()), ..Column::new("cpu", "%") });
    list.items.push(Item::new("measured").with_value(1.0));
    list.items.push(Item::new("ok").with_state(ItemState::Ok));
    list.items.push(Item::new("failed").with_state(ItemState::Failed));
    for (last, count, has_running, may_omit) in [
        ("stopped", 4, true, false),
        ("measured", 3, false, false),
        ("ok", 2, false, false),
        ("failed", 1, false, true),
    ] {
        list.keep_items(count);
        assert_eq!(&*list.items[count - 1].name, last);
        assert_eq!((has_all_running(&list), may_omit_problems(&list)), (has_running, may_omit));
    }
}

#[test]
fn a_message_loses_its_problems_last() {
    let list = |state, count| List {
        items: vec![Item::new("a").with_state(state); count],
        ..List::new("a", 1)
    };
    let mut lists = [list(ItemState::Failed, 9), list(ItemState::Ok, 3)];
    for expected in [[9, 1], [9, 0], [4, 0]] {
        assert!(List::shorten_longest(&mut lists));
        assert_eq!(lists.each_ref().map(|list| list.items.len()), expected);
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
