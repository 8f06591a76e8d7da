//! Tests the metrics of lists, their units, and the limits on series.

use resources_model::contract::{HostName, MAX_BODY_BYTES};
use serde_json::{Value, json};

use super::*;
use crate::HostSeries;
use crate::database::{FORMAT, HOST_TABLES};
use crate::defaults::{MAX_LIST_SERIES, MAX_SERIES};
use crate::read::{Grid, SeriesFilter};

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

fn series(dir: &TestDirectory, host: &str) -> HostSeries {
    filtered_series(dir, host, SeriesFilter::ALL)
}

fn filtered_series(dir: &TestDirectory, host: &str, filter: SeriesFilter<'_>) -> HostSeries {
    let host = HostName::new(host).unwrap();
    read::series_of_host(View::new(&dir.connect()), host, filter).unwrap().unwrap()
}

fn units(dir: &TestDirectory, host: &str) -> Value {
    let series = series(dir, host).series.into_iter();
    series.map(|one| (one.resource, json!(one.unit))).collect()
}

fn count(series: &HostSeries, is_counted: impl Fn(&str) -> bool) -> usize {
    series.series.iter().filter(|one| is_counted(&one.resource)).count()
}

#[test]
fn every_series_has_the_unit_of_its_newest_value() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms());
    let mut recorder = dir.recorder();
    let figure = |unit| json!({"figures": [{"name": "lag", "value": 1, "unit": unit}]});
    store(&mut recorder, at_ms - 3, &json!({"lists": [list("job", 0..1, 5.0)]}));
    store(&mut recorder, at_ms - 2, &figure("s"));
    store(&mut recorder, at_ms, &figure("ms"));
    store(&mut recorder, at_ms - 1, &figure("s"));
    drop(recorder);
    store(&mut dir.recorder(), at_ms - 4, &figure("s"));
    let expected = json!({
        "cpu": "%", "figure:lag": "ms", "job:0:count": "", "job:0:size": "B", "job:0:state": "%",
    });
    assert_eq!(units(&dir, "a"), expected);
}

#[test]
fn a_limit_keeps_the_newest_series_and_a_prefix_finds_older_ones() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms());
    store(&mut dir.recorder(), at_ms - HOUR_MS, &json!({"lists": [list("job", 1..12, 5.0)]}));
    store(&mut dir.recorder(), at_ms, &json!({"lists": [list("job", 20..21, 5.0)]}));
    let names = |prefix| {
        let found = filtered_series(&dir, "a", SeriesFilter { prefix, limit: 4 });
        let names: Vec<_> = found.series.into_iter().map(|one| one.resource).collect();
        (names.join(" "), found.truncated)
    };
    assert_eq!(names(""), ("cpu job:20:count job:20:size job:20:state".into(), true));
    assert_eq!(names("job:1:"), ("job:1:count job:1:size job:1:state".into(), false));
}

#[test]
fn a_range_between_two_lists_has_their_period_and_the_value_before_it() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    store(&mut dir.recorder(), at_ms, &json!({"lists": [list("job", 0..1, 5.0)]}));
    let grid = Grid { start_ms: at_ms + 600_000, step_ms: 10_000, columns: 1 };
    let names = ["job:0:size".into()];
    let found =
        read::series(View::new(&dir.connect()), Tier::TenSeconds, "a", &names, grid).unwrap();
    let found = json!(found.unwrap()[0]);
    assert_eq!(
        json!([found["unit"], found["every_ms"], found["previous"], found["samples"]]),
        json!(["B", HOUR_MS, [at_ms, 5.0], [0]])
    );
}

#[test]
fn lists_custom_metrics_and_interfaces_do_not_starve_each_other() {
    let (dir, at_ms) = (TestDirectory::new(), now_ms());
    let network = |at: u32| {
        json!({"interface": format!("veth{at}"), "received_bytes_per_second": 1,
            "transmitted_bytes_per_second": 1})
    };
    let networks: Vec<Value> = (0..200).map(network).collect();
    let mut long = list("long", 0..256, 1.0);
    long["columns"] = (0..12).map(|at| json!({"name": format!("c{at}")})).collect();
    long["items"]
        .as_array_mut()
        .unwrap()
        .iter_mut()
        .for_each(|item| item["values"] = json!(vec![1; 12]));
    let fields = json!({
        "networks": networks, "lists": [long, list("b", 0..100, 1.0)],
        "figures": [{"name": "lag", "value": 1}],
    });
    store(&mut dir.recorder(), at_ms, &fields);
    let stored = series(&dir, "a");
    assert_eq!(count(&stored, |name| name.starts_with("network:")), MAX_SERIES - 1);
    assert_eq!(count(&stored, |name| name.starts_with("long:")), MAX_LIST_SERIES);
    assert_eq!(count(&stored, |name| name.ends_with(":state")), 256 + 100);
    assert_eq!(stored.series.len(), MAX_SERIES + MAX_LIST_SERIES + 300 + 1);
    let skipped = stored.skipped.unwrap();
    assert_eq!((skipped.count, skipped.timestamp_ms), (145 + 256, at_ms));
    let named = read::left_out_values(&dir.connect(), at_ms).unwrap().remove(0);
    assert_eq!((&*named.host, named.resource), ("a", Some(skipped.resource)));
}

#[test]
fn the_longest_list_of_containers_fits_a_measure_and_is_stored_whole() {
    let item = |at: u32| {
        json!({"name": format!("a-compose-project-a-service-{at}"), "state": "ok",
        "text": "running and healthy", "since_ms": 1_790_000_000_000_u64, "values": vec![123_456_789.25; 11],
        "facts": {"image": "registry.example.com/a-team/a-service:2026.12.1", "id": "0123456789ab",
            "project": "a-compose-project", "engine": "docker", "health": "healthy"}})
    };
    let mut columns: Vec<_> = (0..11).map(|at| json!({"name": format!("c{at}")})).collect();
    columns[0]["part_of"] = "cpu".into();
    let list = json!({"kind": "container", "every_ms": 5_000, "hint": "start it", "group_by": "project",
        "columns": columns, "items": (0..256).map(item).collect::<Vec<_>>()});
    assert!(list.to_string().len() < MAX_BODY_BYTES / 2);
    let dir = TestDirectory::new();
    store(&mut dir.recorder(), now_ms(), &json!({"lists": [list]}));
    let stored = series(&dir, "a");
    assert_eq!((stored.series.len(), stored.skipped), (256 * 12 + 1, None));
    assert_eq!(json!(read::lists(&dir.connect(), 0, 0, 9).unwrap()[0].list), list);
}

/// The names and averages of the stack of `job` and `size`, in three columns of a minute.
fn stack(dir: &TestDirectory, start_ms: u64) -> Vec<(String, Value)> {
    let (grid, connection) = (Grid { start_ms, step_ms: 60_000, columns: 3 }, dir.connect());
    let found = read::stack(View::new(&connection), Tier::Raw, "a", ("job", "size"), grid);
    let named = |one: read::Series| (one.resource.to_string(), json!(one)["average"].take());
    found.unwrap().into_iter().map(named).collect()
}

#[test]
fn a_stack_names_its_largest_items_also_those_that_are_gone_and_adds_up_the_others() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = dir.recorder();
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 900..910, 50.0)]}));
    let later = [list("job", 0..256, 1.0), list("jobs", 0..1, 99.0)];
    store(&mut recorder, at_ms + 120_000, &json!({"lists": later}));
    let mut found = stack(&dir, at_ms);
    assert_eq!(found.pop(), Some(("job:*:size".into(), json!([null, null, 256.0]))));
    let gone = (900..910).map(|at| (format!("job:{at}:size"), json!([50.0, null, null])));
    assert_eq!(found, gone.collect::<Vec<_>>());
}

#[test]
fn a_stack_has_every_item_however_many_names_followed_it() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS - 60_000);
    let mut recorder = dir.recorder();
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 0..1, 9.0)]}));
    recorder.pack_all();
    // These names have no values.
    dir.connect()
        .execute_batch(&format!(
            "WITH RECURSIVE n(id) AS (SELECT 100 UNION ALL SELECT id + 1 FROM n WHERE id < 10200)
             INSERT INTO resource SELECT id, 'job:' || id || ':size' FROM n;
             INSERT INTO host_series SELECT 1, id, {} FROM resource WHERE id >= 100",
            at_ms / 1_000
        ))
        .unwrap();
    store(&mut recorder, at_ms + 60_000, &json!({"lists": [list("job", 1..2, 2.0)]}));
    recorder.pack_all();
    store(&mut recorder, at_ms + 120_000, &json!({"lists": [list("job", 2..3, 1.0)]}));
    let expected = json!([
        ["job:0:size", [9.0, null, null]],
        ["job:1:size", [null, 2.0, null]],
        ["job:2:size", [null, null, 1.0]],
    ]);
    assert_eq!(json!(stack(&dir, at_ms)), expected);
}

#[test]
fn charts_have_fresh_values_that_were_not_prefetched() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = dir.recorder();
    store(&mut recorder, at_ms - 1, &json!({"lists": [list("job", 0..2, 1.0)]}));
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 0..2, 1.0)]}));
    let grid = |start_ms| Grid { start_ms, step_ms: at_ms + HOUR_MS - start_ms, columns: 1 };
    let (connection, [first, second]) = (dir.connect(), ["job:0:size", "job:1:size"]);
    let charts =
        read::Charts::of(View::new(&connection), "a", &[first.into()], grid(at_ms)).unwrap();
    for (name, start_ms, samples) in
        [(first, at_ms, 1), (second, at_ms, 1), (first, at_ms - HOUR_MS, 2)]
    {
        let found = charts.series(Tier::Minute, &[name.into()], grid(start_ms)).unwrap().unwrap();
        assert_eq!(found[0].cells[0].samples, samples, "{name} from {start_ms}");
    }
}

#[test]
fn an_item_counts_in_a_stack_only_for_the_time_that_it_had_values() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = dir.recorder();
    for (second, items) in [(0, 1), (15, 1), (30, 1), (45, 2)] {
        let lists = json!({"lists": [list("job", 0..items, 8.0)]});
        store(&mut recorder, at_ms + second * 1_000, &lists);
    }
    let averages: Vec<_> = stack(&dir, at_ms).into_iter().map(|(_, it)| it[0].clone()).collect();
    assert_eq!(averages, [8.0, 2.0]);
}

#[test]
fn a_short_peak_of_an_item_stays_in_a_stack() {
    let (dir, start_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = dir.recorder();
    for (second, size) in [(0, 2.0), (30, 90.0)] {
        store(
            &mut recorder,
            start_ms + second * 1_000,
            &json!({"lists": [list("job", 0..1, size)]}),
        );
    }
    let (grid, connection) = (Grid { start_ms, step_ms: 60_000, columns: 1 }, dir.connect());
    let found =
        json!(read::stack(View::new(&connection), Tier::Raw, "a", ("job", "size"), grid).unwrap());
    assert_eq!([&found[0]["average"][0], &found[0]["maximum"][0]], [46.0, 90.0]);
}

#[test]
fn items_that_follow_each_other_do_not_add_up_in_a_stack() {
    // Without `part_of` the lists are not counted, as in older history.
    for part_of in [json!("cpu"), Value::Null] {
        let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
        let mut recorder = dir.recorder();
        for step in 0..30 {
            let mut jobs = list("job", step / 3..step / 3 + 1, 80.0);
            (jobs["every_ms"], jobs["columns"][0]["part_of"]) = (5_000.into(), part_of.clone());
            // The host idles for half of the second minute, and sends no list.
            let lists = if (18..24).contains(&step) { vec![] } else { vec![jobs] };
            let fields = json!({"interval_ms": 5_000, "lists": lists});
            store(&mut recorder, at_ms + u64::from(step) * 5_000, &fields);
        }
        let found = stack(&dir, at_ms);
        let top = |at: usize| found.iter().filter_map(|(_, it)| it[at].as_f64()).sum::<f64>();
        assert_eq!([top(0), top(1)], [80.0, 40.0], "{part_of}");
        assert!(part_of.is_null() || top(2) == 80.0, "the unfinished minute has {}", top(2));
        assert_eq!(count(&series(&dir, "a"), |name| !name.starts_with("job:")), 1, "only cpu");
    }
}

#[test]
fn names_that_were_sent_once_keep_no_other_out() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms());
    for job in 0..10 {
        let figure = |at| json!({"name": format!("job_{job}_{at}"), "value": 1});
        let figures: Vec<_> = (0..60).map(figure).collect();
        let items = list("job", job * 200..job * 200 + 200, 1.0);
        store(&mut dir.recorder(), at_ms, &json!({"figures": figures, "lists": [items]}));
    }
    let mut recorder = dir.recorder();
    let living = json!({
        "load_average": [1, 1, 1], "figures": [{"name": "lag", "value": 1}],
        "lists": [list("job", 9_000..9_001, 1.0)],
    });
    store(&mut recorder, at_ms + HOUR_MS, &living);
    let listed = series(&dir, "a");
    for name in ["load_1m", "figure:lag", "job:9000:size"] {
        assert_eq!(rows(&dir.connect(), Tier::Raw, "a", name).len(), 1, "{name}");
        assert_eq!(count(&listed, |listed| listed == name), 1, "{name}");
    }
}

#[test]
fn small_and_large_values_are_stored_in_every_tier() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms());
    let mut recorder = dir.recorder();
    let figures = [("errors", 0.004), ("pool", 20e12 + 1.0)];
    let sent = figures.map(|(name, value)| json!({"name": name, "value": value}));
    store(&mut recorder, at_ms, &json!({"figures": sent}));
    recorder.pack_all();
    for ((name, value), tier) in
        figures.into_iter().flat_map(|one| Tier::ALL.map(|tier| (one, tier)))
    {
        let stored = buckets(View::new(&dir.connect()), tier, "a", &format!("figure:{name}"));
        assert_eq!(stored[0].1.average().to_string(), value.to_string());
    }
}

#[test]
fn the_newest_list_and_the_units_follow_a_rename_and_leave_with_a_removal() {
    let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
    let mut recorder = dir.recorder();
    store(&mut recorder, at_ms, &json!({"lists": [list("job", 0..2, 1e14)]}));
    store(&mut recorder, at_ms - 1, &json!({"lists": [list("job", 0..1, 1.0)]}));
    let mut remove = |host: &str, body: Value| {
        let (topic, body) = (format!("{host}.removal"), body.to_string().into());
        recorder.receive(&topic, &body, None, now_ms()).unwrap();
        recorder.commit(now_ms()).unwrap();
    };
    remove("a", json!({"host": "a", "successor": "b", "timestamp_ms": at_ms + 1}));
    let stored = read::lists(&dir.connect(), 0, 0, 9).unwrap().remove(0);
    assert_eq!(
        (&*stored.host, stored.timestamp_ms, stored.list.unwrap().items.len()),
        ("b", at_ms, 2)
    );
    assert_eq!(units(&dir, "b")["job:0:size"], "B");
    remove("b", json!({"host": "b", "timestamp_ms": at_ms + 2}));
    for table in HOST_TABLES.into_iter().filter(|table| *table != "host_span") {
        assert_eq!(number(&dir.connect(), &format!("SELECT count(*) FROM {table}")), 0, "{table}");
    }
}

#[test]
fn the_custom_metrics_of_a_database_of_version_6_get_their_units() {
    let dir = TestDirectory::new();
    let connection = dir.connect();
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
    drop(dir.recorder());
    assert_eq!(units(&dir, "a"), json!({"disk:/": "%", "figure:lag": "ms", "figure:lost": null}));
    assert_eq!(rows(&connection, Tier::Hour, "a", "figure:lag"), [(3_600, 5, 5, 5, 1)]);
}

#[test]
fn an_export_has_each_value_once_although_samples_are_packed_meanwhile() {
    // A read holds a part of a series, a few series, or all of them.
    for (page_rows, items) in [(1, 2), (5, 4), (1_000, 4)] {
        let (dir, at_ms) = (TestDirectory::new(), this_hour_ms() - HOUR_MS);
        let mut recorder = dir.recorder();
        let times_ms: Vec<u64> = (0..40).map(|second| at_ms + second * 1_000).collect();
        for time_ms in times_ms.iter().rev() {
            store(&mut recorder, *time_ms, &json!({"lists": [list("job", 0..items, 1.0)]}));
        }
        let (range, hosts) = (read::Range::ALL, read::Hosts::After(0));
        let wanted = read::Wanted { tier: Tier::Raw, range, hosts, resources: Vec::new() };
        let (mut exporter, connection) = (read::Exporter::new(wanted), dir.connect());
        let mut found = std::collections::BTreeMap::<String, Vec<u64>>::new();
        while !exporter.is_done() {
            let receive = |row: read::Row<'_>| {
                assert_eq!(row.cell.samples, 1);
                found.entry(row.resource.into()).or_default().push(row.time_ms);
            };
            exporter.page(View::new(&connection), page_rows, receive).unwrap();
            recorder.pack_all();
        }
        assert_eq!(found.len(), 1 + 3 * items as usize);
        assert!(found.values().all(|found_ms| *found_ms == times_ms), "{page_rows}");
    }
}
