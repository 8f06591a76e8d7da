//! Tests of the default rules for particular kinds of lists.

use resources_model::contract::{Column, Item, ItemState};

use super::lists::list;
use super::*;

fn failed(kind: &str) -> List {
    list(kind, [Item::new("a").with_state(ItemState::Failed)])
}

fn measured(kind: &str, column: &str, unit: &str, value: f64) -> List {
    let mut list = list(kind, [Item::new("a").with_value(value)]);
    list.columns.push(Column::new(column, unit));
    list
}

/// The second in which `list` raises its first alert, and the note of that alert.
fn first_alert(rules: &str, list: &List) -> Option<(u64, Option<Box<str>>)> {
    let mut stage = Stage::new(rules);
    stage.send(0..400, std::slice::from_ref(list));
    let alert = stage.alerts.into_iter().next()?;
    Some(((alert.timestamp_ms - START_MS) / SECOND_MS, alert.note))
}

fn raised_after(rules: &str, list: &List) -> Option<u64> {
    first_alert(rules, list).map(|(second, _)| second)
}

#[test]
fn each_kind_has_its_hold_and_threshold() {
    for (list, second) in [
        (failed("ups"), Some(0)),
        (failed("container"), Some(15)),
        (failed("raid"), Some(60)),
        (measured("container", "memory_used", "%", 90.0), Some(120)),
        (measured("container", "memory_used", "%", 89.0), None),
        (measured("gpu", "temperature", "°C", 90.0), Some(300)),
    ] {
        assert_eq!(raised_after("", &list), second, "{list:?}");
    }
}

#[test]
fn a_default_skips_a_column_in_another_unit() {
    assert_eq!(raised_after("", &measured("container", "memory_used", "B", 5e9)), None);
}

#[test]
fn a_general_entry_of_the_file_overrides_the_default_of_a_kind() {
    let full = measured("container", "memory_used", "%", 95.0);
    for (rules, list, second) in [
        ("default.states.'*'.hold = '30s'", &failed("ups"), Some(30)),
        ("default.states.'*'.enabled = false", &failed("container"), None),
        ("default.states.'*'.raise = 'warning'", &failed("ups"), Some(0)),
        ("default.metrics.'container:*:*'.enabled = false", &full, None),
        ("default.metrics.'*:*:memory_used'.raise = 99", &full, None),
        ("default.metrics.'container:*:*'.raise = '2GiB'", &full, Some(120)),
    ] {
        assert_eq!(raised_after(rules, list), second, "{rules}");
    }
}

#[test]
fn an_alert_about_the_memory_of_a_container_says_what_its_percentage_means() {
    let (_, note) = first_alert("", &measured("container", "memory_used", "%", 95.0)).unwrap();
    assert!(note.unwrap().contains("memory limit"));
}

#[test]
fn defaults_that_match_nothing_are_no_finding() {
    let mut stage = Stage::new("");
    stage.send(0..200, &[]);
    let Reported { rules, findings, .. } = stage.engine.take_unreported(1).pop().unwrap();
    assert!(findings.is_empty() && !rules.needs_survey);
    let lines = rules.lines(&findings);
    let gpu = lines.iter().find(|line| &*line.name == "gpu:*:temperature").unwrap();
    assert_eq!(&*gpu.text, "raised from 90 °C for 5 min, cleared below 85 °C for 1 min");
    assert_eq!(gpu.limit.as_ref().unwrap().from, Some(90.0));
}
