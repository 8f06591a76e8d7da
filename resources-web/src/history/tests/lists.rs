//! The metrics of lists, units, and the room for series.

use resources_core::contract::HostName;
use serde_json::{Value, json};

use super::*;
use crate::defaults::{MAX_LIST_SERIES, MAX_SERIES, MAX_SERIES_OF_KIND};
use crate::history::database::{FORMAT, TABLES_OF_HOST};
use crate::history::read::Grid;
use crate::protocol::{HostSeries, SkipReason};

const HOUR_MS: u64 = 3_600_000;

/// An hourly list whose items are named by `numbers`, and have `value` in each of two columns.
fn list(kind: &str, numbers: std::ops::Range<u32>, value: f64) -> Value {
    let item = |at: u32| json!({"name": at.to_string(), "state": "ok", "values": [value, value]});
    json!({
        "kind": kind, "every_ms": HOUR_MS, "items": numbers.map(item).collect::<Vec<_>>(),
        "columns": [{"name": "size", "unit": "B"}, {"name": "count"}],
    })
}

/// Stores a sample of the host `a` with these further `fields`.
fn store(recorder: &mut Recorder, timestamp_ms: u64, fields: &Value) {
    let fields = fields.to_string();
    let more = format!(",{}", &fields[1..fields.len() - 1]);
    recorder.receive_sample(&Sample { more, run: None, ..Sample::of("a", 0, timestamp_ms) }, 0);
    recorder.commit(now_ms()).unwrap();
}

fn series(folder: &Folder, host: &str) -> HostSeries {
    read::series_of_host(&folder.connect(), HostName::new(host).unwrap()).unwrap().unwrap()
}

fn units(folder: &Folder, host: &str) -> Value {
    let series = series(folder, host).series.into_iter();
    series.map(|one| (one.resource, json!(one.unit))).collect()
}

fn count(series: &HostSeries, is_counted: impl Fn(&str) -> bool) -> usize {
    series.series.iter().filter(|one| is_counted(&one.resource)).count()
}

#[test]
fn every_series_has_the_unit_of_its_newest_value() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms());
    let mut recorder = folder.recorder();
    let figure = |unit| json!({"figures": [{"name": "lag", "value": 1, "unit": unit}]});
    store(&mut recorder, at_ms - 3, &json!({"lists": [list("job", 0..1, 5.0)]}));
    store(&mut recorder, at_ms - 2, &figure("s"));
    store(&mut recorder, at_ms, &figure("ms"));
    store(&mut recorder, at_ms - 1, &figure("s"));
    drop(recorder);
    store(&mut folder.recorder(), at_ms - 4, &figure("s"));
    let expected = json!({
        "cpu": "%", "figure:lag": "ms", "job:0:count": "", "job:0:size": "B", "job:0:state": "%",
    });
    assert_eq!(units(&folder, "a"), expected);
}

#[test]
fn a_range_between_two_lists_has_their_period_and_the_value_before_it() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms() - HOUR_MS);
    store(&mut folder.recorder(), at_ms, &json!({"lists": [list("job", 0..1, 5.0)]}));
    let grid = Grid { start_ms: at_ms + 600_000, step_ms: 10_000, columns: 1 };
    let names = ["job:0:size".into()];
    let found = read::series(&folder.connect(), Tier::TenSeconds, "a", &names, grid).unwrap();
    let found = json!(found.unwrap()[0]);
    assert_eq!(
        json!([found["unit"], found["every_ms"], found["previous"], found["samples"]]),
        json!(["B", HOUR_MS, [at_ms, 5.0], [0]])
    );
}

#[test]
fn lists_and_interfaces_do_not_starve_each_other() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms());
    let mut recorder = folder.recorder();
    let network = |at: u32| {
        json!({"interface": format!("veth{at}"), "received_bytes_per_second": 1,
            "transmitted_bytes_per_second": 1})
    };
    let networks: Vec<Value> = (0..200).map(network).collect();
    store(&mut recorder, at_ms - 2, &json!({"lists": [list("long", 0..256, 1.0)]}));
    store(&mut recorder, at_ms - 1, &json!({"networks": networks}));
    store(
        &mut recorder,
        at_ms,
        &json!({"lists": [list("b", 0..100, 1.0), list("c", 0..100, 1.0)]}),
    );
    let stored = series(&folder, "a");
    assert_eq!(count(&stored, |name| name.starts_with("network:")), MAX_SERIES - 1);
    assert_eq!(count(&stored, |name| name.starts_with("long:")), MAX_SERIES_OF_KIND);
    assert_eq!(count(&stored, |name| name.ends_with(":state")), 256 + 200);
    assert_eq!(stored.series.len(), MAX_SERIES + MAX_LIST_SERIES);
    let skipped = &stored.skipped[0];
    assert_eq!(
        (skipped.reason, &*skipped.resource, skipped.count, skipped.timestamp_ms),
        (SkipReason::NoRoom, "c:56:size", 88, at_ms)
    );
}

#[test]
fn items_that_are_gone_give_up_their_room() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms());
    let mut recorder = folder.recorder();
    store(&mut recorder, at_ms - 4 * HOUR_MS, &json!({"lists": [list("job", 0..170, 1.0)]}));
    store(&mut recorder, at_ms - 1, &json!({"uptime_seconds": 1}));
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 170..340, 1.0)]}));
    assert_eq!(recorder.take_counts().skipped_series, 0);
}

#[test]
fn a_value_that_is_too_large_is_named_and_not_stored() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms());
    let mut recorder = folder.recorder();
    store(&mut recorder, at_ms - 1, &json!({"lists": [list("pool", 0..1, 1e13)]}));
    store(&mut recorder, at_ms, &json!({"lists": [list("pool", 0..1, 2e13)]}));
    let largest = 1_000_000_000_000_000;
    assert_eq!(
        rows(&folder.connect(), Tier::Hour, "a", "pool:0:size"),
        [(at_ms / 1_000 - 3_600, largest, largest, largest, 1)]
    );
    assert_eq!(recorder.take_counts().too_large_values, 2);
    let skipped = series(&folder, "a").skipped.remove(0);
    assert_eq!((skipped.reason, &*skipped.resource), (SkipReason::TooLarge, "pool:0:size"));
}

#[test]
fn the_newest_list_and_the_units_follow_a_rename_and_leave_with_a_removal() {
    let (folder, at_ms) = (Folder::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = folder.recorder();
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 0..2, 1e14)]}));
    store(&mut recorder, at_ms - 1, &json!({"lists": [list("job", 0..1, 1.0)]}));
    let mut remove = |host: &str, body: Value| {
        let (topic, body) = (format!("{host}.removal"), body.to_string().into());
        recorder.receive(&topic, &body, None, now_ms()).unwrap();
        recorder.commit(now_ms()).unwrap();
    };
    remove("a", json!({"host": "a", "successor": "b", "timestamp_ms": at_ms + 1}));
    let stored = read::lists(&folder.connect(), 0, 0, 9).unwrap().remove(0);
    assert_eq!(
        (&*stored.host, stored.timestamp_ms, stored.list.unwrap().items.len()),
        ("b", at_ms, 2)
    );
    assert_eq!(units(&folder, "b")["job:0:size"], "B");
    remove("b", json!({"host": "b", "timestamp_ms": at_ms + 2}));
    for table in TABLES_OF_HOST {
        assert_eq!(
            number(&folder.connect(), &format!("SELECT count(*) FROM {table}")),
            0,
            "{table}"
        );
    }
}

#[test]
fn the_figures_of_a_database_of_version_6_get_their_units() {
    let folder = Folder::new();
    let connection = folder.connect();
    connection.pragma_update(None, "application_id", FORMAT.application_id).unwrap();
    connection.execute_batch(&FORMAT.versions[..6].concat()).unwrap();
    connection
        .execute_batch(
            "INSERT INTO host VALUES (1, 'a');
             INSERT INTO resource VALUES (1, 'disk:/'), (2, 'figure:lag'), (3, 'figure:lost');
             INSERT INTO rollup_1h SELECT 1, id, 3600, 5, 5, 5, 1 FROM resource;
             INSERT INTO figure VALUES (1, 'lag', 7, 0.05, 'ms');
             PRAGMA user_version = 6",
        )
        .unwrap();
    drop(folder.recorder());
    assert_eq!(
        units(&folder, "a"),
        json!({"disk:/": "%", "figure:lag": "ms", "figure:lost": null})
    );
    assert_eq!(rows(&connection, Tier::Hour, "a", "figure:lag"), [(3_600, 5, 5, 5, 1)]);
}
