//! Tests which lists the fleet keeps, and when their items are unknown.

use resources_model::contract::{ItemState, List};

use super::*;
use crate::defaults::{MAX_FLEET_LIST_BYTES, MIN_LIST_BYTES, UNKNOWN_LIST_KEPT_MS};
use crate::protocol::{ItemCounts, UnknownReason};

/// A list that comes every ten seconds; each item is written `name=state`.
fn list(kind: &str, items: &str) -> Value {
    let item = |item: &str| {
        let (name, state) = item.split_once('=').unwrap();
        json!({"name": name, "state": state, "values": [7]})
    };
    let items: Vec<Value> = items.split_whitespace().map(item).collect();
    json!({"kind": kind, "every_ms": 10_000, "columns": [{"name": "size"}], "items": items})
}

fn with(mut list: Value, field: &str, value: impl Into<Value>) -> Value {
    list[field] = value.into();
    list
}

fn name(host: &str) -> HostName {
    HostName::new(host).unwrap()
}

impl Fleet {
    fn receive_field(&mut self, host: &str, times_ms: (u64, u64), field: &str, value: Value) {
        let analysis = analysis(host, times_ms.0, 1.0);
        let body = with(json_of(analysis), field, value).to_string();
        let analysis = serde_json::from_str(&body).unwrap();
        self.apply_read(analysis, body.into(), ReceiveTime::at(times_ms.1));
    }

    fn receive_list(&mut self, at_ms: u64, list: Value) {
        self.receive_field("a", (at_ms, at_ms), "lists", json!([list]));
    }

    /// The lists of `host` as the dashboard gets them.
    fn shown(&self, host: &str) -> String {
        let mut lines = Vec::new();
        for cached in self.current(host).unwrap().lists.iter().map(CachedList::message) {
            let unknown = cached.unknown.map(|reason| format!(" {reason:?}")).unwrap_or_default();
            let items = cached.list.items.iter();
            let items =
                items.map(|item| format!(" {}={}", item.name, item.state.unwrap().as_str()));
            lines.push(format!("{}{unknown}:{}", cached.list.kind, items.collect::<String>()));
        }
        lines.join("; ")
    }
}

#[test]
fn a_missing_list_changes_nothing_and_an_item_that_a_whole_list_lacks_is_gone() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, list("job", "a=ok b=failed"));
    fleet.receive_list(2_000, list("fan", "c=ok"));
    fleet.receive(analysis("a", 3_000, 1.0), 3_000);
    assert_eq!(fleet.shown("a"), "fan: c=ok; job: a=ok b=failed");
    fleet.receive_list(4_000, list("job", "a=ok"));
    assert_eq!(fleet.shown("a"), "fan: c=ok; job: a=ok");
}

#[test]
fn the_dashboard_gets_no_cause_code_among_the_facts() {
    let mut fleet = Fleet::new(9);
    let mut known = list("job", "a=failed");
    known["items"][0]["facts"] = json!({"cause_code": "refused", "user": "ada"});
    for (at_ms, sent) in [(1_000, known), (2_000, with(list("job", ""), "error", "no access"))] {
        fleet.receive_list(at_ms, sent);
        let message = fleet.current("a").unwrap().lists[0].message();
        assert_eq!(json!(message.list.items[0].facts), json!({"user": "ada"}));
    }
}

#[test]
fn items_that_a_shortened_or_unreadable_list_lacks_are_unknown() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, list("job", "a=ok b=failed"));
    fleet.receive_list(2_000, with(list("job", "a=ok"), "omitted", 1));
    assert_eq!(fleet.shown("a"), "job: a=ok b=unknown");
    fleet.receive_list(3_000, with(list("job", ""), "error", "no access"));
    assert_eq!(fleet.shown("a"), "job Error: a=unknown b=unknown");
    assert!(fleet.current("a").unwrap().lists[0].message().metrics.is_empty());
}

#[test]
fn a_late_sample_brings_a_missing_list_and_replaces_none() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(60_000, list("job", "a=failed"));
    fleet.receive_list(61_000, with(list("old", "a=ok"), "ended", true));
    let late = json!([list("job", "a=ok"), list("old", "a=ok"), list("fan", "a=ok")]);
    fleet.receive_field("a", (10_000, 62_000), "lists", late);
    fleet.expire_lists(62_000);
    assert_eq!(fleet.shown("a"), "fan Stale: a=unknown; job: a=failed");
}

#[test]
fn a_list_is_stale_after_three_periods_and_forgotten_a_week_later() {
    let mut fleet = Fleet::new(9);
    // The host's clock is far behind.
    fleet.receive_field("a", (5, 100_000), "lists", json!([list("job", "a=ok")]));
    fleet.changes();
    assert_eq!(fleet.next_list_expiry_ms(), Some(135_000));
    fleet.expire_lists(134_999);
    assert!(!fleet.has_changes());
    fleet.expire_lists(135_000);
    assert_eq!(fleet.shown("a"), "job Stale: a=unknown");
    let changes = fleet.take_changes(2, 0);
    let counts = ItemCounts { unknown: 1, unknown_lists: 1, ..ItemCounts::default() };
    assert_eq!((changes.items_changed, changes.hosts[0].1.items), (true, Some(counts)));
    fleet.expire_lists(135_000 + UNKNOWN_LIST_KEPT_MS);
    assert_eq!((&*fleet.shown("a"), fleet.next_list_expiry_ms()), ("", None));
    assert_eq!(fleet.take_changes(3, 0).hosts[0].1.items, None);
}

#[test]
fn the_items_of_an_offline_host_are_unknown_until_it_is_back() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, list("job", "a=ok"));
    fleet.set_offline(&name("a"), true);
    assert_eq!(fleet.shown("a"), "job Silent: a=unknown");
    fleet.current("a").unwrap().each_metric(|metric| panic!("{} is known", metric.name));
    fleet.set_offline(&name("a"), false);
    assert_eq!(fleet.shown("a"), "job: a=ok");
}

#[test]
fn dashboards_are_told_of_states_and_not_of_values() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, list("job", "a=failed b=warning c=ok"));
    let counts = json!({"failed": 1, "warning": 1, "unknown": 0, "unknown_lists": 0});
    assert_eq!(fleet.changes()["hosts"][0][1]["items"], counts);
    let mut same = list("job", "a=failed b=warning c=ok");
    same["items"][0]["values"][0] = 8.into();
    fleet.receive_list(2_000, same);
    let changes = fleet.take_changes(2, 0);
    assert!(!changes.items_changed && changes.hosts.is_empty());
    fleet.receive_list(3_000, list("job", "a=ok"));
    assert!(fleet.take_changes(3, 0).items_changed);
}

#[test]
fn failed_services_are_a_list_unless_the_host_sends_one() {
    let mut fleet = Fleet::new(9);
    let failed = || json!([{"name": "a.service"}]);
    fleet.receive_field("a", (1_000, 1_000), "failed_services", failed());
    assert_eq!(fleet.shown("a"), "service: a.service=failed");
    assert_eq!(fleet.current("a").unwrap().lists[0].message().derived, Some(true));
    fleet.receive(analysis("a", 2_000, 1.0), 2_000);
    assert_eq!(fleet.shown("a"), "");
    fleet.receive_list(3_000, list("service", "a.service=failed b.service=ok"));
    fleet.receive_field("a", (4_000, 4_000), "failed_services", failed());
    fleet.receive(analysis("a", 5_000, 1.0), 5_000);
    assert_eq!(fleet.shown("a"), "service: a.service=failed b.service=ok");
}

#[test]
fn an_older_list_of_services_hides_no_failure() {
    let mut fleet = Fleet::new(9);
    fleet.receive_field("a", (9_000, 9_000), "failed_services", json!([{"name": "a.service"}]));
    let late = |items| json!([list("service", items)]);
    fleet.receive_field("a", (7_000, 9_000), "lists", late("a.service=ok b.service=ok"));
    assert_eq!(fleet.shown("a"), "service: a.service=failed");
    fleet.receive_field("a", (8_000, 9_000), "lists", late("a.service=failed b.service=ok"));
    assert_eq!(fleet.shown("a"), "service: a.service=failed b.service=ok");
}

#[test]
fn failed_services_become_unknown_while_systemd_cannot_be_read() {
    let mut fleet = Fleet::new(9);
    fleet.receive_field("a", (1_000, 1_000), "failed_services", json!([{"name": "a.service"}]));
    let coverage = json!({"unreadable": [{"code": "dbus_failed"}]});
    fleet.receive_field("a", (60_000, 60_000), "coverage", coverage);
    fleet.expire_lists(60_000);
    assert_eq!(fleet.shown("a"), "service Stale: a.service=unknown");
    fleet.receive(analysis("a", 61_000, 1.0), 61_000);
    assert_eq!(fleet.shown("a"), "");
}

#[test]
fn a_late_sample_from_before_a_clock_was_set_back_replaces_no_list() {
    let mut fleet = Fleet::new(9);
    for (sequence, timestamp_ms, items) in [(2, 1_000, "a=failed"), (1, 900_000, "a=ok")] {
        let analysis = sample("r", sequence, timestamp_ms);
        let body = with(json_of(&analysis), "lists", json!([list("job", items)])).to_string();
        fleet.apply_read(analysis, body.into(), ReceiveTime::at(1_000));
    }
    assert_eq!(fleet.shown("a"), "job: a=failed");
}

#[test]
fn lists_follow_a_renamed_host_and_leave_with_a_removed_one() {
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, list("job", "a=failed"));
    fleet.hand_over_lists(&name("a"), &name("b"), 2_000);
    fleet.remove(&name("a"), 2_000);
    assert!(fleet.all_lists().is_empty(), "its new name has sent nothing yet");
    fleet.receive(analysis("b", 3_000, 1.0), 3_000);
    assert_eq!(fleet.shown("b"), "job: a=failed");
    assert_eq!(fleet.changes()["hosts"][0][1]["items"]["failed"], 1);
    fleet.remove(&name("b"), 4_000);
    let stored = serde_json::from_value(list("job", "a=ok")).unwrap();
    fleet.restore_list(&name("b"), stored, 3_000, 5_000);
    fleet.receive(analysis("b", 5_000, 1.0), 5_000);
    assert_eq!(fleet.shown("b"), "");
}

#[test]
fn a_kind_beyond_the_limit_is_named_until_another_one_ends() {
    let mut fleet = Fleet::new(9);
    for at in 0..=List::MAX_LISTS as u64 {
        fleet.receive_list(at, list(&format!("k{at}"), ""));
    }
    let refused = fleet.current("a").unwrap().lists.remove(0);
    assert_eq!(refused.unknown(), Some(UnknownReason::Error));
    assert!(refused.list.error.as_ref().unwrap().contains("k48 is left out"));
    fleet.receive_list(100, with(list("k0", ""), "ended", true));
    fleet.receive_list(101, list("k48", "a=ok"));
    assert!(fleet.shown("a").contains("k48: a=ok"));
}

#[test]
fn a_list_above_the_memory_limit_is_shortened_to_its_worst_items() {
    let items: Vec<String> = (0..255).map(|at| format!("{at}=ok")).collect();
    let long = list("job", &format!("{} last=failed", items.join(" ")));
    let mut fleet = Fleet::new(9);
    fleet.receive_list(1_000, long.clone());
    assert_eq!(fleet.current("a").unwrap().lists[0].list.omitted, 0);
    fleet.lists.bytes += MAX_FLEET_LIST_BYTES;
    fleet.receive_list(2_000, long);
    let cached = fleet.current("a").unwrap().lists.remove(0);
    assert!(cached.bytes <= MIN_LIST_BYTES);
    assert_eq!(cached.list.items.len() + cached.list.omitted as usize, 256);
    assert_eq!(cached.list.items[0].state, Some(ItemState::Failed));
    fleet.remove(&name("a"), 3_000);
    assert_eq!(fleet.lists.bytes, MAX_FLEET_LIST_BYTES, "its memory is free again");
}
