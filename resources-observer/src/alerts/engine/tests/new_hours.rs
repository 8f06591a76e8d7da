//! Tests of how the work at the start of an hour is spread over writes.

use resources_model::usual::HOUR_MS;
use rusqlite::Connection;

use super::*;
use crate::alerts::engine::new_hours::{BATCH, HOSTS_PER_BATCH};
use crate::alerts::hours::store_and_load_ranges;

const RULES: &str = "default = { unusual.enabled = true, silent.enabled = false }";
const HOSTS: usize = 2 * BATCH + 6;

/// A fleet whose second hour has just begun. The observer is `lag_ms` behind the hosts.
fn fleet_in_new_hour(lag_ms: u64) -> (Stage, Connection) {
    let (mut stage, table) = (Stage::new(RULES), trends::hours_table());
    for (sequence, at_ms) in [(0, 0), (1, HOUR_MS)] {
        writes(&mut stage, &table);
        stage.wait(0, (at_ms + lag_ms) / SECOND_MS * sequence);
        for host in 0..HOSTS {
            let sample = sample(&format!("web-{host}"), sequence, at_ms, 10.0);
            stage.observe(&sample, at_ms + lag_ms * sequence);
        }
    }
    (stage, table)
}

/// Makes one write, and returns how many hours are stored after it.
fn write(stage: &mut Stage, table: &Connection, is_urgent: bool) -> usize {
    stage.engine.select_due_hours(is_urgent);
    store_and_load_ranges(table, &mut stage.engine).unwrap();
    stage.engine.stored();
    table.query_one("SELECT count(*) FROM hours", [], |row| row.get(0)).unwrap()
}

fn restart(stage: &Stage) -> Stage {
    let mut restarted = Stage::new(RULES);
    for (name, host) in &stage.engine.hosts.by_name {
        let stored = serde_json::to_string(host).unwrap();
        restarted.engine.restore_host(name.clone(), serde_json::from_str(&stored).unwrap());
    }
    restarted
}

/// The number of stored hours after each write, until none is left.
fn writes(stage: &mut Stage, table: &Connection) -> Vec<usize> {
    let next = || (!stage.engine.hours.is_empty()).then(|| write(stage, table, false));
    std::iter::from_fn(next).take(HOSTS).collect()
}

#[test]
fn the_hours_of_a_live_fleet_are_spread_over_writes() {
    for lag_ms in [0, 30 * MINUTE_MS] {
        let (mut stage, table) = fleet_in_new_hour(lag_ms);
        assert_eq!(writes(&mut stage, &table), [BATCH, 2 * BATCH, HOSTS]);
    }
}

#[test]
fn the_hours_of_a_failed_write_are_stored_by_the_next() {
    let (mut stage, mut table) = fleet_in_new_hour(0);
    let transaction = table.transaction().unwrap();
    stage.engine.select_due_hours(false);
    store_and_load_ranges(&transaction, &mut stage.engine).unwrap();
    transaction.rollback().unwrap();
    assert_eq!(write(&mut stage, &table, true), BATCH);
    assert_eq!(writes(&mut restart(&stage), &table).last(), Some(&HOSTS));
}

#[test]
fn a_larger_fleet_has_larger_writes() {
    let (Stage { mut engine, .. }, _) = fleet_in_new_hour(0);
    engine.hours.select_due(START_MS + HOUR_MS, HOSTS_PER_BATCH + 1, false);
    assert_eq!(engine.hours.due().len(), 2 * BATCH);
}

#[test]
fn the_hours_of_a_backlog_are_stored_at_once() {
    let (mut stage, table) = fleet_in_new_hour(HOUR_MS + MINUTE_MS);
    assert_eq!(write(&mut stage, &table, true), HOSTS);
}

#[test]
fn the_backlog_of_one_host_does_not_make_the_fleet_due() {
    let (mut stage, table) = fleet_in_new_hour(0);
    for (sequence, at_ms) in [(0, 0), (1, HOUR_MS)] {
        stage.observe(&sample("late", sequence, at_ms, 10.0), HOUR_MS);
    }
    assert_eq!(write(&mut stage, &table, false), BATCH);
    assert_eq!(writes(&mut restart(&stage), &table).last(), Some(&(HOSTS + 1)));
}

#[test]
fn a_restart_between_two_writes_loses_no_hour() {
    let (mut stage, table) = fleet_in_new_hour(0);
    write(&mut stage, &table, false);
    let mut restarted = restart(&stage);
    assert_eq!(restarted.engine.hours.waiting.len(), HOSTS - BATCH);
    assert_eq!(writes(&mut restarted, &table).last(), Some(&HOSTS));
}

#[test]
fn a_waiting_hour_follows_a_rename_and_ends_with_a_removal() {
    let last = format!("web-{}", HOSTS - 1);
    for successor in [Some("shop"), None] {
        let (mut stage, table) = fleet_in_new_hour(0);
        let removal = Removal {
            host: last.parse().unwrap(),
            successor: successor.map(|name| name.parse().unwrap()),
            timestamp_ms: START_MS + HOUR_MS,
        };
        assert!(stage.engine.evaluate_removal(&removal, START_MS + HOUR_MS, &mut stage.alerts));
        assert_eq!(writes(&mut stage, &table)[0], BATCH, "the other hosts still take turns");
        let query = "SELECT max(host) FROM hours WHERE host IN (?1, 'shop')";
        let host: Option<String> = table.query_one(query, [&last], |row| row.get(0)).unwrap();
        assert_eq!(host.as_deref(), successor);
        assert!(restart(&stage).engine.hours.is_empty(), "every metric has got its range");
    }
}
