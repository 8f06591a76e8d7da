//! Tests of the items that an alert about CPU or memory names as its cause.

use resources_model::contract::{Column, Item};
use serde_json::json;

use super::fields::sample_with;
use super::lists::list;
use super::*;

/// A list of guests, each with its CPU percentage and its memory in gigabytes.
fn guests(usage: &[(&str, f64, f64)]) -> List {
    let item = |&(name, cpu, gigabytes): &(&str, f64, f64)| {
        Item::new(name).with_value(cpu).with_value(gigabytes * 1e9)
    };
    let mut list = list("guest", usage.iter().map(item));
    for (name, unit, whole) in [("busy", "%", "cpu"), ("size", "B", "memory")] {
        let mut column = Column::new(name, unit);
        column.part_of = Some(whole.into());
        list.columns.push(column);
    }
    list
}

/// The note of the alert about `resource` that is raised `later_s` after the last list.
fn cause(resource: &str, list: &List, later_s: u64) -> Option<Box<str>> {
    let mut stage = Stage::new(&format!("default.{resource}.hold = '{later_s}s'"));
    let fields = json!({
        "memory": {"total_bytes": 8_000_000_000_u64, "used_bytes": 7_900_000_000_u64},
        "resources": [{"name": resource, "percentage": 99, "level": "HIGH"}],
    });
    for second in 0..=later_s {
        let lists = if second == 0 { std::slice::from_ref(list) } else { &[] };
        stage.observe_lists(&sample_with(second, &fields), lists, second);
    }
    assert_eq!(stage.alerts.len(), 1);
    stage.alerts.remove(0).note
}

#[test]
fn an_alert_names_the_largest_items_of_the_last_list() {
    let list = guests(&[("idle", 9.0, 0.7), ("web", 20.0, 5.0), ("db", 62.4, 0.1)]);
    let of_cpu = cause("cpu", &list, 3).unwrap();
    assert_eq!(&*of_cpu, "guest db uses 62% of the CPU, guest web 20%");
    for resource in ["memory", "swap"] {
        assert_eq!(&*cause(resource, &list, 3).unwrap(), "guest web uses 4.66 GiB of memory");
    }
}

#[test]
fn small_items_and_those_of_a_stale_list_are_no_cause() {
    assert_eq!(cause("cpu", &guests(&[("idle", 9.0, 5.0)]), 3), None);
    assert_eq!(cause("cpu", &guests(&[("db", 90.0, 5.0)]), 100), None);
}

#[test]
fn a_column_that_is_part_of_nothing_is_no_cause() {
    let mut list = guests(&[("db", 90.0, 5.0)]);
    list.columns[0].part_of = None;
    assert_eq!(cause("cpu", &list, 3), None);
}
