//! Tests the migration of legacy rows into blocks.

use super::*;
use crate::database::FORMAT;
use crate::read::{Plan, Range, Samples};
use crate::size::used_bytes;

const HOSTS: [&str; 3] = ["a", "b", "c"];

/// A file of format 4 that was last written at `now_ms`. The first host has more minutes than a
/// step moves.
fn released(now_ms: u64) -> TestDirectory {
    let dir = TestDirectory::new();
    let connection = dir.connect();
    connection.execute_batch("PRAGMA page_size = 1024; PRAGMA auto_vacuum = INCREMENTAL").unwrap();
    connection.pragma_update(None, "application_id", FORMAT.application_id).unwrap();
    connection.execute_batch(&FORMAT.versions[..4].concat()).unwrap();
    let minute_s = now_ms / 60_000 * 60;
    connection
        .execute_batch(&format!(
            "PRAGMA user_version = 4;
             INSERT INTO host VALUES (1, 'a'), (2, 'b'), (3, 'c');
             INSERT INTO resource VALUES (1, 'cpu'), (2, 'load_1m');
             INSERT INTO run VALUES (1, 1, 'old', {now_ms});
             WITH RECURSIVE ago (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM ago WHERE n < 11000)
             INSERT INTO rollup_1m SELECT host.id, resource.id, {minute_s} - 60 * n, 1000, 9000, 6000 + n, 6
             FROM host, resource, ago WHERE host.id = 1 OR n < 100;
             INSERT INTO rollup_10s SELECT id, 1, {minute_s}, 0, 125, 375, 6 FROM host;"
        ))
        .unwrap();
    dir
}

fn everything(connection: &Connection) -> Vec<Vec<Bucket>> {
    let of_host = |host| {
        Tier::ALL.map(|tier| {
            ["cpu", "load_1m"].map(|name| buckets(View::new(connection), tier, host, name))
        })
    };
    HOSTS.into_iter().flat_map(of_host).flatten().collect()
}

#[test]
fn history_is_the_same_at_each_step_of_a_migration_that_is_killed_after_each() {
    let dir = released(now_ms());
    drop(dir.recorder());
    let connection = dir.connect();
    let (before, bytes) = (everything(&connection), used_bytes(&connection).unwrap());
    assert_eq!(before.iter().map(Vec::len).sum::<usize>(), 2 * 11_001 + 400 + 3);
    let mut progress = Vec::new();
    loop {
        let mut recorder = dir.recorder();
        if !recorder.pack(now_ms()).unwrap() {
            assert_eq!(recorder.migrated_percentage(), None);
            break;
        }
        progress.extend(recorder.migrated_percentage());
        assert!(everything(&connection) == before, "after {progress:?}");
    }
    assert_eq!(progress, [0, 0, 0, 33, 33, 66, 66]);
    assert_eq!(number(&connection, "SELECT count(*) FROM rollup_1m"), 0);
    assert!(used_bytes(&connection).unwrap() < bytes / 5);
    let average = buckets(View::new(&connection), Tier::TenSeconds, "a", "cpu")[0].1.average();
    assert_eq!(average.to_string(), "0.63", "as the older version showed it");
}

#[test]
fn a_step_on_a_full_disk_loses_nothing_and_is_repeated() {
    let dir = released(now_ms());
    let mut recorder = dir.recorder();
    let connection = dir.connect();
    let before = everything(&connection);
    // It fails after rows are deleted and a block is written.
    let fail = "CREATE TRIGGER fail BEFORE INSERT ON block WHEN new.resource_id = 2
                BEGIN SELECT RAISE(ABORT, 'full'); END";
    connection.execute_batch(fail).unwrap();
    while recorder.pack(now_ms()).is_ok_and(|has_more| has_more) {}
    assert_eq!(recorder.migrated_percentage(), Some(0));
    assert!(everything(&connection) == before);
    connection.execute_batch("DROP TRIGGER fail").unwrap();
    recorder.pack_all();
    assert!(everything(&connection) == before && recorder.migrated_percentage().is_none());
}

#[test]
fn samples_and_removals_are_handled_during_a_migration() {
    let now = now_ms();
    let dir = released(now);
    let mut recorder = dir.recorder();
    let connection = dir.connect();
    recorder.receive_sample(&Sample::of("a", 0, now), 0);
    recorder.commit(now).unwrap();
    while !recorder.is_swept(now) {
        recorder.sweep(now).unwrap();
    }
    assert_eq!(counted(&connection, "a"), [1, 7, 66_007, 1]);
    assert_eq!(
        counted(&connection, "c"),
        [0, 6, 600, 0],
        "it is not taken for a host without data"
    );
    let body = format!(r#"{{"host":"b","successor":"c","timestamp_ms":{now}}}"#);
    recorder.receive("b.removal", &body.into(), None, now).unwrap();
    recorder.commit(now).unwrap();
    recorder.pack_all();
    assert_eq!(HOSTS.map(|host| counted(&connection, host)[2]), [66_007, 0, 1_200]);
}

#[test]
fn a_chart_from_before_the_upgrade_reads_a_tier_that_has_it() {
    let now = now_ms();
    let dir = released(now - HOUR_MS);
    let retention = dir.recorder().cutoffs().shorten(LIMITS.retention, now);
    let tier = |ago_ms| {
        let range = Range { from_ms: now - ago_ms, to_ms: now - ago_ms + 60_000 };
        Plan::new(range, 1_000, &retention, Samples::default(), now).tier
    };
    assert_eq!([tier(2 * HOUR_MS), tier(HOUR_MS / 2)], [Tier::TenSeconds, Tier::Raw]);
}
