//! Tests of hosts that are removed or renamed.

use super::*;

const AT_ONCE: &str = "default.cpu = { raise = 90, hold = \"0s\" }";

/// Removes `web` as of `removed_ms`. The removal is received at `at_ms`.
fn remove(stage: &mut Stage, removed_ms: u64, at_ms: u64) {
    let host = HostName::new("web").unwrap();
    let removal = Removal { host, successor: None, timestamp_ms: START_MS + removed_ms };
    stage.engine.evaluate_removal(&removal, START_MS + at_ms, &mut stage.alerts);
}

#[test]
fn alerts_of_a_removed_host_are_cleared_and_late_samples_raise_none() {
    let mut stage = Stage::new(AT_ONCE);
    let witness = |stage: &mut Stage, seconds: Range<u64>| {
        for second in seconds {
            stage.observe(&sample("witness", second, second * SECOND_MS, 1.0), second * SECOND_MS);
            stage.tick(second * SECOND_MS);
        }
    };
    stage.observe(&sample("web", 0, 0, 99.0), 0);
    witness(&mut stage, 0..60);
    assert_eq!(stage.take(), [one(AlertKind::Level, true), one(AlertKind::Silent, true)].concat());
    remove(&mut stage, 60_000, 60_100);
    assert!(stage.alerts.iter().all(|alert| alert.reason == Some(EndReason::HostRemoved)));
    let cleared = [one(AlertKind::Silent, false), one(AlertKind::Level, false)].concat();
    assert_eq!(stage.take(), cleared);

    stage.observe(&sample("web", 1, 60_000, 99.0), 61_000);
    witness(&mut stage, 61..200);
    assert_eq!((stage.take(), stage.engine.host_count()), (Vec::new(), 1));

    // The host is added again.
    stage.observe(&sample("web", 0, 200_000, 99.0), 200_000);
    assert_eq!((stage.take(), stage.engine.host_count()), (one(AlertKind::Level, true), 2));
}

#[test]
fn a_host_that_sent_something_since_its_removal_stays() {
    let mut stage = Stage::new(AT_ONCE);
    stage.observe(&sample("web", 0, 10_000, 99.0), 10_000);
    remove(&mut stage, 9_999, 10_100);
    assert_eq!(stage.take(), one(AlertKind::Level, true));
    // Its clock is ahead by a minute from now on.
    stage.observe(&sample("web", 1, 71_000, 99.0), 11_000);
    remove(&mut stage, 11_500, 11_600);
    assert_eq!(stage.take(), one(AlertKind::Level, false));
}

#[test]
fn no_pipeline_alert_is_raised_when_all_hosts_are_removed() {
    let mut stage = Stage::new("");
    stage.observe(&sample("web", 0, 0, 1.0), 0);
    remove(&mut stage, 0, 500);
    stage.engine.link(false, START_MS + 600);
    stage.wait(0, 600);
    assert_eq!(stage.take(), []);
    stage.tick(8 * 24 * 60 * MINUTE_MS);
    assert!(stage.engine.hosts.by_name.is_empty(), "after a week nothing is left of it");
}

#[test]
fn a_renamed_host_keeps_its_usual_ranges() {
    let (mut stage, table) = (Stage::new(""), trends::hours_table());
    table
        .execute("INSERT INTO hours (host, figure, hour, mean) VALUES ('web', 'cpu', 1, 50)", [])
        .unwrap();
    let removal = Removal {
        host: "web".parse().unwrap(),
        successor: "shop".parse().ok(),
        timestamp_ms: START_MS,
    };
    stage.engine.evaluate_removal(&removal, START_MS, &mut stage.alerts);
    crate::alerts::hours::store_and_load_ranges(&table, &mut stage.engine).unwrap();
    assert_eq!(
        table.query_one("SELECT host FROM hours", [], |row| row.get(0)),
        Ok("shop".to_owned())
    );
}
