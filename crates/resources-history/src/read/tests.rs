use rusqlite::{Connection, params};

use super::*;
use crate::values::View;
use crate::{Tier, catalog, fresh, legacy, partition};

const MINUTE_S: u64 = 60;

/// Two hosts with two resources each, one minute apart, and a gap of minute 2.
fn database() -> Connection {
    let mut connection = Connection::open_in_memory().unwrap();
    connection.execute_batch(&crate::database::FORMAT.versions.concat()).unwrap();
    connection
        .execute_batch(
            "INSERT INTO host VALUES (1, 'web-1'), (2, 'web-2');
             INSERT INTO resource VALUES (1, 'cpu'), (2, 'disk:/a,b');",
        )
        .unwrap();
    for minute in [0, 1, 3, 4, 5] {
        for (host, resource) in [(1, 1), (1, 2), (2, 1), (2, 2)] {
            let low = minute * 100 + resource;
            connection
                .execute(
                    "INSERT INTO rollup_1m VALUES (?1, ?2, ?3, ?4, ?5, ?6, 2)",
                    params![host, resource, minute * 60, low, low + 200, 2 * low + 200],
                )
                .unwrap();
        }
    }
    // The other host keeps the rows of an older format.
    legacy::migrate_host(&mut connection, 2, &|error| panic!("{error}")).unwrap();
    connection
}

fn grid(step_ms: u64, columns: usize) -> Grid {
    Grid { start_ms: 0, step_ms, columns }
}

fn names(names: &[&str]) -> Vec<Box<str>> {
    names.iter().map(|name| (*name).into()).collect()
}

#[test]
fn rows_become_columns_with_their_gaps() {
    let connection = database();
    let resources = names(&["disk:/a,b", "swap"]);
    let found =
        series(View::new(&connection), Tier::Minute, "web-1", &resources, grid(MINUTE_S * 1000, 5))
            .unwrap();
    let found = found.unwrap();
    let samples: Vec<u64> = found[0].cells.iter().map(|cell| cell.samples).collect();
    assert_eq!(samples, [2, 2, 0, 2, 2], "the sixth minute is not asked for");
    let third = found[0].cells[3];
    assert_eq!(
        (third.minimum.to_f64(), third.average(), third.maximum.to_f64()),
        (3.02, 4.02, 5.02)
    );
    assert!(found[1].cells.iter().all(|cell| cell.samples == 0), "no host has swap");
}

#[test]
fn a_wider_column_merges_its_buckets() {
    let connection = database();
    let wide = grid(3 * MINUTE_S * 1000, 2);
    let found = series(View::new(&connection), Tier::Minute, "web-1", &names(&["cpu"]), wide)
        .unwrap()
        .unwrap();
    let merged: Vec<_> =
        found[0].cells.iter().map(|cell| (cell.minimum.to_f64(), cell.maximum.to_f64())).collect();
    assert_eq!(merged, [(0.01, 3.01), (3.01, 7.01)]);
    let samples: Vec<_> = found[0].cells.iter().map(|cell| cell.samples).collect();
    assert_eq!(samples, [4, 6]);
    assert_eq!(found[0].cells[0].average(), 1.51);
}

fn export(connection: &Connection, wanted: Wanted, limit: usize) -> Vec<(String, String, u64)> {
    let mut exporter = Exporter::new(wanted);
    let mut rows = Vec::new();
    while !exporter.is_done() {
        let before = rows.len();
        let receive =
            |row: Row<'_>| rows.push((row.host.into(), row.resource.into(), row.time_ms / 1_000));
        exporter.page(View::new(connection), limit, receive).unwrap();
        assert!(rows.len() - before <= limit, "a page is bounded");
    }
    rows
}

fn everything() -> Wanted {
    Wanted { tier: Tier::Minute, range: Range::ALL, hosts: Hosts::After(0), resources: Vec::new() }
}

#[test]
fn an_export_has_every_row_once_and_in_order_for_any_page_size() {
    let connection = database();
    let whole = export(&connection, everything(), 1_000);
    assert_eq!(whole.len(), 20);
    let mut sorted = whole.clone();
    sorted.sort();
    sorted.dedup();
    assert_eq!(whole, sorted);
    for limit in 1..=21 {
        assert_eq!(export(&connection, everything(), limit), whole, "pages of {limit}");
    }
}

#[test]
fn an_export_has_only_the_requested_rows() {
    let connection = database();
    let range = Range { from_ms: 60_000, to_ms: 240_000 };
    let hosts = Hosts::These(vec![(2, "web-2".into())].into_iter());
    let resources = names(&["nothing", "cpu"]);
    let rows = export(&connection, Wanted { range, hosts, resources, ..everything() }, 1);
    let expected = [60, 180].map(|bucket_s| ("web-2".into(), "cpu".into(), bucket_s));
    assert_eq!(rows, expected);
    let hourly = Wanted { tier: Tier::Hour, ..everything() };
    assert_eq!(export(&connection, hourly, 1), []);
}

#[test]
fn rows_inserted_during_an_export_neither_repeat_nor_shift_others() {
    let connection = database();
    let mut exporter = Exporter::new(everything());
    let mut buckets = Vec::new();
    exporter.page(View::new(&connection), 3, |row| buckets.push(row.time_ms / 1_000)).unwrap();
    let insert = "INSERT INTO rollup_1m VALUES (1, 1, 120, 0, 0, 0, 1), (1, 1, 360, 0, 0, 0, 1)";
    connection.execute(insert, []).unwrap();
    exporter.page(View::new(&connection), 2, |row| buckets.push(row.time_ms / 1_000)).unwrap();
    assert_eq!(buckets, [0, 60, 180, 240, 300]);
}

#[test]
fn runs_have_counted_sequences_and_the_count_of_the_roll_ups() {
    let connection = database();
    connection
        .execute_batch(
            "INSERT INTO run VALUES (1, 1, 'older', 5), (2, 1, 'newer', 9), (3, 2, 'other', 9);
             INSERT INTO taken VALUES (1, 0, 9), (2, 5, 5), (2, 0, 3), (3, 0, 99);
             INSERT INTO rollup_1h VALUES (1, 1, 0, 0, 0, 0, 9), (1, 1, 3600, 0, 0, 0, 6),
                 (1, 2, 0, 0, 0, 0, 99);",
        )
        .unwrap();
    let runs = Runs::of(View::new(&connection), "web-1").unwrap().unwrap();
    let expected = serde_json::json!({
        "host": "web-1", "counted": 15, "runs": [
            {"run": "newer", "sequences": [[0, 3], [5, 5]], "samples": 5},
            {"run": "older", "sequences": [[0, 9]], "samples": 10},
        ],
    });
    assert_eq!(serde_json::to_value(&runs).unwrap(), expected);
    assert!(Runs::of(View::new(&connection), "nobody").unwrap().is_none());
}

#[test]
fn processes_are_those_of_every_five_minutes_that_the_range_touches() {
    let connection = database();
    for bucket_s in [600, 900, 1_200] {
        let (at_ms, list) = (bucket_s * 1_000 + 7, r#"[[4211,"postgres",21.5,1024]]"#);
        connection
            .execute(
                "INSERT INTO processes VALUES (1, ?1, ?2, 8050, ?3)",
                params![bucket_s, at_ms, list],
            )
            .unwrap();
    }
    let found = |from_ms, to_ms| {
        let range = Range { from_ms, to_ms };
        busiest(&connection, "web-1", range).unwrap().unwrap()
    };
    let times = |found: Vec<Busiest>| -> Vec<u64> {
        found.into_iter().map(|one| one.timestamp_ms).collect()
    };
    assert!(found(0, 600_000).is_empty());
    assert_eq!(times(found(899_999, 900_001)), [600_007, 900_007]);
    assert_eq!(times(found(900_000, 1_200_000)), [900_007]);
    let expected = serde_json::json!([{
        "timestamp_ms": 1_200_007, "cpu_percentage": 80.5, "processes": [
            {"pid": 4211, "name": "postgres", "cpu_percentage": 21.5, "memory_bytes": 1024},
        ],
    }]);
    assert_eq!(serde_json::to_value(found(1_300_000, u64::MAX >> 1)).unwrap(), expected);
    assert!(busiest(&connection, "nobody", Range::ALL).unwrap().is_none());
}

#[test]
fn an_overview_has_the_hosts_and_the_position_in_the_stream() {
    let connection = database();
    let empty = Overview::read(&connection).unwrap();
    assert_eq!((empty.position, empty.hosts), (None, 2));
    assert!(empty.database_bytes > 4096);
    connection.execute("INSERT INTO position VALUES (1, 77, 5)", []).unwrap();
    assert_eq!(Overview::read(&connection).unwrap().position, Some(77));
}

#[test]
fn no_statement_reads_a_table_from_end_to_end() {
    let connection = database();
    let all = [
        partition::NEXT_START,
        partition::NEXT_RESOURCE,
        partition::BLOCK,
        fresh::ROWS,
        catalog::NEXT,
        statements::NEXT_HOST,
        statements::RESOURCE_NAME,
        statements::DESCRIPTION,
        statements::SERIES_LIKE,
        statements::SKIPPED,
        statements::RUNS,
        statements::TAKEN,
        statements::PROCESSES,
        statements::LATEST,
    ];
    let of_uptime = crate::spans::statements().chain(crate::alerts::uptime::STATEMENTS);
    for sql in all.into_iter().chain(of_uptime) {
        let mut statement = connection.prepare(&format!("EXPLAIN QUERY PLAN {sql}")).unwrap();
        for number in 1..=statement.parameter_count() {
            statement.raw_bind_parameter(number, 1).unwrap();
        }
        let mut rows = statement.raw_query();
        let mut steps: Vec<String> = Vec::new();
        while let Some(row) = rows.next().unwrap() {
            steps.push(row.get("detail").unwrap());
        }
        assert!(
            steps[0].starts_with("SEARCH") && !steps[0].contains("AUTOMATIC"),
            "{sql}: {steps:?}"
        );
        let sorts = steps.iter().any(|step| step.contains("TEMP B-TREE"));
        assert!(
            !sorts || sql == statements::RUNS,
            "only the runs of one host are sorted: {steps:?}"
        );
    }
}
