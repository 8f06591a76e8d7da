//! Tests which files can be opened, and how older ones are migrated.

use resources_core::bus::Position;

use super::*;
use crate::alerts::{AlertStore, read_entry};
use crate::database::FORMAT;
use crate::{OpenError, REPAIR, Reader, Recording};

#[test]
fn a_missing_directory_is_created() {
    let dir = TestDirectory::new();
    let file = dir.path().join("a/b/history.sqlite");
    drop(Recorder::open(&Location::File(file.clone()), LIMITS).unwrap());
    assert!(file.is_file());
}

#[test]
fn a_closed_recorder_leaves_the_database_and_its_lock() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    recorder.commit(now_ms()).unwrap();
    drop(recorder);
    assert_eq!(dir.files(), ["history.sqlite", "history.sqlite.lock"]);
}

#[test]
fn a_second_server_on_the_same_file_is_rejected() {
    let dir = TestDirectory::new();
    let first = dir.recorder();
    let second = Recorder::open(&dir.location(), LIMITS).unwrap_err();
    assert!(matches!(second, OpenError::InUse { .. }), "{second}");
    assert!(second.to_string().contains("history.sqlite"), "{second}");
    drop(first);
    drop(dir.recorder());
}

#[test]
fn a_foreign_or_newer_file_is_rejected_and_not_changed() {
    let database = |application_id: u32, version: u32| {
        let dir = TestDirectory::new();
        drop(dir.recorder());
        let connection = dir.connect();
        connection.pragma_update(None, "application_id", application_id).unwrap();
        connection.pragma_update(None, "user_version", version).unwrap();
        drop(connection);
        bytes_of(&dir.file())
    };
    let ours = 0x5273_7263;
    for (bytes, reason) in [
        (b"notes to myself\n".to_vec(), "not a database"),
        (b"SQLite format 3\0 and then nothing".to_vec(), "damaged"),
        (database(7, 1), "another program"),
        (database(ours, 18), "newer version"),
    ] {
        let dir = TestDirectory::new();
        std::fs::write(dir.file(), &bytes).unwrap();
        let refused = Recorder::open(&dir.location(), LIMITS).unwrap_err().to_string();
        assert!(refused.contains(reason) && refused.contains("history.sqlite"), "{refused}");
        assert_eq!(bytes_of(&dir.file()), bytes, "{reason}");
        assert_eq!(dir.files(), ["history.sqlite"], "{reason}");
    }
}

#[test]
fn a_database_of_version_1_gets_the_tables_of_later_ones() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    recorder.commit(now_ms()).unwrap();
    drop(recorder);
    let before = "DROP TABLE alert; DROP TABLE silence; DROP TABLE alert_position;
                  DROP TABLE latest; DROP TABLE facts; DROP TABLE removed; DROP TABLE processes;
                  DROP TABLE rules; DROP TABLE host_rules; DROP TABLE figure;
                  DROP TABLE clock; DROP TABLE deleted;
                  DROP TABLE series; DROP TABLE list; DROP TABLE skipped;
                  DROP TABLE block; DROP TABLE fresh; DROP TABLE host_series; DROP TABLE batch;
                  DROP TABLE size; DROP TABLE raw_since;
                  DROP TABLE host_span; DROP TABLE check_span; DROP TABLE absence;
                  DROP TABLE check_rules; DROP TABLE alert_episode; DROP TABLE alert_delivery;
                  DROP TABLE job; DROP TABLE job_run; DROP TABLE job_span;
                  DROP TABLE established_check; DROP TABLE former_quorum; DROP TABLE time_zones;
                  PRAGMA user_version = 1";
    dir.connect().execute_batch(before).unwrap();
    drop(dir.recorder());
    let count = |table| {
        let sql = format!("SELECT count(*) FROM {table}");
        dir.connect().query_row(&sql, [], |row| row.get::<_, i64>(0)).unwrap()
    };
    assert_eq!((count("alert"), count("silence"), count("host")), (0, 0, 1));
    assert_eq!((count("latest"), count("removed"), count("processes")), (0, 0, 0));
    drop(dir.recorder());
}

#[test]
fn a_database_of_version_2_keeps_all_of_its_data() {
    const AT_S: u64 = 1_767_225_600;
    let dir = TestDirectory::new();
    dir.connect().execute_batch(include_str!("version_2.sql")).unwrap();
    let mut recorder = dir.recorder();
    let connection = dir.connect();
    let stored = |tier, host, resource| rows(&connection, tier, host, resource);
    let web = |tier| stored(tier, "web-1.example.com", "cpu");
    let ten_seconds = [(AT_S, 1_000, 9_000, 12_000, 3), (AT_S + 10, 2_000, 2_000, 2_000, 1)];
    assert_eq!(web(Tier::TenSeconds), ten_seconds);
    for tier in [Tier::Minute, Tier::Hour] {
        assert_eq!(web(tier), [(AT_S, 1_000, 9_000, 14_000, 4)]);
    }
    for tier in [Tier::TenSeconds, Tier::Minute, Tier::Hour] {
        assert_eq!(stored(tier, "db-1", "disk:/mnt/Büro 1"), [(AT_S, 8_000, 8_000, 8_000, 1)]);
    }
    assert_eq!(ranges(&connection, "db-1"), [("run-1".into(), 0, 0)]);
    let fingerprint = (-2_608_098_588_633_488_618_i64).cast_unsigned();
    assert_eq!(recorder.position(), Some(Position { offset: 17, fingerprint }));

    // Recording continues, and counts nothing twice.
    let now_ms = (AT_S + 60) * 1_000;
    for sequence in [2, 3] {
        let more = processes("postgres");
        let sample = Sample { more, ..Sample::of("web-1.example.com", sequence, now_ms) };
        recorder.receive(&sample.topic(), &sample.body(), Some(18), now_ms).unwrap();
    }
    recorder.commit(now_ms).unwrap();
    assert_eq!(recorder.take_counts().duplicates, 1);
    assert_eq!(counted(&connection, "web-1.example.com"), [1, 5, 5, 5]);
    assert_eq!(ranges(&connection, "web-1.example.com"), [("run-1".into(), 0, 4)]);
    assert_eq!(number(&connection, "SELECT count(*) FROM processes"), 1);
    drop(recorder);

    let (_recording, history) = Recording::open(&dir.location(), LIMITS).unwrap();
    let restored =
        AlertStore::open(&history).unwrap().0.restore(resources_core::service::now_ms()).unwrap();
    let raised = restored.active.iter().find(|alert| &*alert.id == "raised").unwrap();
    assert_eq!((raised.host.as_str(), raised.repeat), ("db-1", Some(2)));
    assert_eq!(restored.silences[0].silence.reason.as_deref(), Some("The backup runs."));
    let cleared = read_entry(&connection, "cleared").unwrap().unwrap();
    assert_eq!(cleared.cleared_ms, Some((AT_S + 60) * 1_000));
    assert_eq!(cleared.acknowledged.unwrap().note.as_deref(), Some("It restarts."));
}

#[test]
fn the_alerts_of_a_database_of_version_4_are_kept_and_get_no_reason() {
    let dir = TestDirectory::new();
    let connection = dir.connect();
    connection.execute_batch(include_str!("version_2.sql")).unwrap();
    connection.execute_batch(&FORMAT.versions[2..4].concat()).unwrap();
    connection.execute_batch("PRAGMA user_version = 4").unwrap();
    drop(connection);
    drop(dir.recorder());
    let connection = dir.connect();
    assert_eq!(number(&connection, "PRAGMA user_version"), 17);
    let cleared = read_entry(&connection, "cleared").unwrap().unwrap();
    assert_eq!((cleared.cleared_ms.is_some(), cleared.reason, cleared.note), (true, None, None));
    assert_eq!(cleared.acknowledged.unwrap().note.as_deref(), Some("It restarts."));
    assert_eq!(read_entry(&connection, "raised").unwrap().unwrap().repeat, Some(2));
}

#[test]
fn tables_that_were_half_written_when_the_server_was_killed_are_written_again() {
    let killed = TestDirectory::new();
    let connection = killed.connect();
    connection.execute_batch(include_str!("version_2.sql")).unwrap();
    let before = bytes_of(&killed.file());
    // Without a sync, the journal is complete before the commit.
    connection.execute_batch("PRAGMA synchronous = OFF; BEGIN IMMEDIATE").unwrap();
    connection.execute_batch(FORMAT.versions[2]).unwrap();
    connection.execute_batch("PRAGMA user_version = 3").unwrap();
    let journal = bytes_of(&killed.path().join("history.sqlite-journal"));
    connection.execute_batch("COMMIT").unwrap();
    let after = bytes_of(&killed.file());

    let dir = TestDirectory::new();
    std::fs::write(dir.path().join("history.sqlite-journal"), journal).unwrap();
    // Of the pages of the new tables, only the first is on the disk.
    std::fs::write(dir.file(), [&after[..1_024], &before[1_024..]].concat()).unwrap();
    drop(dir.recorder());
    let connection = dir.connect();
    assert_eq!(counted(&connection, "web-1.example.com"), [0, 4, 4, 4]);
    assert_eq!(number(&connection, "SELECT count(*) FROM processes"), 0);
}

#[test]
fn a_damaged_database_is_rejected_and_not_changed_until_it_is_repaired() {
    let whole = {
        let dir = TestDirectory::new();
        let mut recorder = dir.recorder();
        for sequence in 0..500 {
            let host = ["a", "b", "c", "d"][usize::try_from(sequence % 4).unwrap()];
            let sample = Sample::of(host, sequence, this_hour_ms() - sequence * 60_000);
            recorder.receive_sample(&sample, sequence);
        }
        recorder.commit(now_ms()).unwrap();
        recorder.pack_all();
        drop(recorder);
        bytes_of(&dir.file())
    };
    let middle = whole.len() / 2 / 4_096 * 4_096;
    let cut = whole[..middle].to_vec();
    let mut overwritten = whole;
    overwritten[middle..middle + 4_096].fill(0xa5);
    let other_tables = {
        let dir = TestDirectory::new();
        drop(dir.recorder());
        dir.connect().execute_batch("ALTER TABLE run RENAME COLUMN name TO title").unwrap();
        bytes_of(&dir.file())
    };
    for (bytes, what) in [(cut, "cut"), (overwritten, "overwritten"), (other_tables, "tables")] {
        let dir = TestDirectory::new();
        std::fs::write(dir.file(), &bytes).unwrap();
        let refused = Recorder::open(&dir.location(), LIMITS).expect_err(what);
        assert!(matches!(refused, OpenError::Damaged { .. }), "{what}: {refused}");
        assert_eq!(bytes_of(&dir.file()), bytes, "{what}");
        assert_eq!(dir.files(), ["history.sqlite", "history.sqlite.lock"], "{what}");

        assert!(REPAIR.examine(&dir.file()).unwrap().is_some(), "{what}");
        let report = REPAIR.repair(&dir.file(), "now").unwrap().report.join("\n");
        assert!(report.starts_with("saved ") && report.contains("lost "), "{what}: {report}");
        drop(dir.recorder());
    }
}

#[test]
fn the_log_of_a_killed_server_is_read() {
    let killed = TestDirectory::new();
    let mut recorder = killed.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    recorder.commit(now_ms()).unwrap();
    // Copying the files while they are open gives the state after a power cut.
    let dir = TestDirectory::new();
    for ending in ["", "-wal"] {
        let name = format!("history.sqlite{ending}");
        std::fs::copy(killed.path().join(&name), dir.path().join(&name)).unwrap();
    }
    let recorder = dir.recorder();
    assert_eq!(recorder.position().map(|position| position.offset), Some(0));
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[tokio::test]
async fn readers_see_commits_in_a_file_and_in_memory() {
    let dir = TestDirectory::new();
    for location in [dir.location(), Location::Memory, Location::Memory] {
        let mut recorder = Recorder::open(&location, LIMITS).unwrap();
        let reader = Reader::new(std::sync::Arc::clone(recorder.database()));
        let count = async || reader.read(|connection| Ok(counted(connection, "a"))).await.unwrap();
        assert_eq!(count().await, [0; 4]);
        recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
        assert_eq!(count().await, [0; 4]);
        recorder.commit(now_ms()).unwrap();
        assert_eq!(count().await, [1; 4]);
        let write = reader.read(|connection| connection.execute("DELETE FROM host", [])).await;
        assert!(write.is_err(), "{write:?}");
    }
}
