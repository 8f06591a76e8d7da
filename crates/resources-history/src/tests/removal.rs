//! Tests the history of hosts that were removed or renamed.

use super::*;
use crate::read;

/// Adds the removal of a host to the batch.
fn receive_removal(recorder: &mut Recorder, host: &str, successor: Option<&str>, removed_ms: u64) {
    let successor = successor.map(|name| format!(r#""successor":"{name}","#)).unwrap_or_default();
    let body = format!(r#"{{"host":"{host}",{successor}"timestamp_ms":{removed_ms}}}"#);
    recorder.receive(&format!("{host}.removal"), &body.into(), Some(1_000_000), now_ms()).unwrap();
    assert!(recorder.is_full(), "it is written before the next message is received");
}

fn remove(recorder: &mut Recorder, host: &str, successor: Option<&str>, removed_ms: u64) {
    receive_removal(recorder, host, successor, removed_ms);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(recorder.position().map(|position| position.offset), Some(1_000_000));
}

fn count(dir: &TestDirectory, table: &str) -> i64 {
    number(&dir.connect(), &format!("SELECT count(*) FROM {table}"))
}

#[test]
fn the_history_of_a_removed_host_is_deleted() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let removed_ms = now_ms() - 10_000;
    recorder.receive_sample(&Sample::of("a", 0, removed_ms - 5_000), 0);
    recorder.commit(now_ms()).unwrap();
    recorder.pack_all();
    recorder.receive_sample(&Sample::of("a", 1, removed_ms - 4_000), 0);
    recorder.receive_sample(&Sample::of("b", 0, removed_ms), 1);
    remove(&mut recorder, "a", None, removed_ms);
    let connection = dir.connect();
    assert_eq!((counted(&connection, "a"), counted(&connection, "b")), ([0; 4], [1; 4]));
    for table in ["host WHERE name < '~'", "run", "taken", "latest", "fresh", "host_series"] {
        assert_eq!(count(&dir, table), 1, "{table}");
    }
    assert_eq!(count(&dir, "block"), 0);
    // Removing a host that history does not know changes nothing.
    remove(&mut recorder, "nobody", Some("a"), removed_ms);
    assert_eq!(count(&dir, "host WHERE name < '~'"), 1);
}

#[test]
fn a_sample_from_before_the_removal_is_skipped_whenever_it_arrives() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let removed_ms = now_ms() - 10_000;
    recorder.receive_sample(&Sample::of("a", 0, removed_ms - 1_000), 0);
    remove(&mut recorder, "a", None, removed_ms);
    let late = Sample::of("a", 1, removed_ms);
    for _ in 0..2 {
        recorder.receive_sample(&late, 2);
        recorder.commit(now_ms()).unwrap();
        assert_eq!(count(&dir, "host WHERE name < '~'"), 0);
        drop(recorder);
        recorder = dir.recorder();
    }
    // The host was added again.
    recorder.receive_sample(&Sample::of("a", 0, removed_ms + 1), 3);
    recorder.receive_sample(&late, 4);
    recorder.commit(now_ms()).unwrap();
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
    // The same message again.
    remove(&mut recorder, "a", None, removed_ms);
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[test]
fn a_removal_of_long_ago_deletes_nothing_newer() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    recorder.receive_sample(&Sample::of("a", 0, now_ms()), 0);
    remove(&mut recorder, "a", None, now_ms() - 3 * DAY_MS);
    assert_eq!(counted(&dir.connect(), "a"), [1; 4]);
}

#[test]
fn a_renamed_host_keeps_its_history_together_with_that_of_its_new_name() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let hour_ms = this_hour_ms() - 3_600_000;
    let sample = |host, run, after_s: u64, cpu| Sample {
        run: Some(run),
        cpu,
        ..Sample::of(host, 0, hour_ms + after_s * 1_000)
    };
    let newest = sample("new", ("run-2", 0), 70, 90.0);
    let samples = [
        sample("old", ("run-1", 0), 0, 10.0),
        sample("old", ("run-1", 1), 60, 30.0),
        sample("new", ("run-1", 3), 2, 50.0),
        newest.clone(),
    ];
    samples.iter().for_each(|sample| recorder.receive_sample(sample, 0));
    remove(&mut recorder, "old", Some("new"), hour_ms + 100_000);

    let connection = dir.connect();
    let hour_s = hour_ms / 1_000;
    assert_eq!(
        rows(&connection, Tier::Minute, "new", "cpu"),
        [(hour_s, 1_000, 5_000, 6_000, 2), (hour_s + 60, 3_000, 9_000, 12_000, 2)]
    );
    assert_eq!(counted(&connection, "new"), [4; 4]);
    let runs = [("run-1".into(), 0, 1), ("run-1".into(), 3, 3), ("run-2".into(), 0, 0)];
    assert_eq!(ranges(&connection, "new"), runs);
    assert_eq!(count(&dir, "host"), 1);
    let latest = read::latest(&connection, 0, &(0..u64::MAX >> 1), 10).unwrap();
    let latest: Vec<_> = latest.into_iter().map(|latest| (latest.host, latest.body)).collect();
    assert_eq!(latest, [("new".into(), newest.body())]);

    // The host keeps sending under its new name, and is renamed again.
    recorder.receive_sample(&newest, 0);
    recorder.receive_sample(&sample("new", ("run-2", 1), 80, 1.0), 0);
    remove(&mut recorder, "new", Some("newest"), hour_ms + 100_000);
    assert_eq!(recorder.take_counts().duplicates, 1);
    assert_eq!(counted(&connection, "newest"), [5; 4]);
}

#[test]
fn a_late_sample_of_a_renamed_host_counts_for_the_name_it_has_now() {
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let renamed_ms = now_ms() - 10_000;
    recorder.receive_sample(&Sample::of("a", 0, renamed_ms - 3_000), 0);
    remove(&mut recorder, "a", Some("b"), renamed_ms);
    remove(&mut recorder, "b", Some("c"), renamed_ms + 1_000);
    let late = Sample::of("a", 1, renamed_ms - 2_000);
    // The second sample is a duplicate. The third is from another host, which has the old name now.
    for sample in [&late, &late, &Sample::of("a", 0, renamed_ms + 1)] {
        recorder.receive_sample(sample, 1);
    }
    recorder.commit(now_ms()).unwrap();
    let connection = dir.connect();
    assert_eq!((counted(&connection, "c"), counted(&connection, "a")), ([2; 4], [1; 4]));
    assert_eq!((count(&dir, "host"), recorder.take_counts().duplicates), (2, 1));
    let latest = read::latest(&connection, 0, &(0..u64::MAX >> 1), 10).unwrap();
    assert_eq!(latest.into_iter().map(|latest| latest.host).collect::<Vec<_>>(), ["a".into()]);

    // The host gets its first name back.
    remove(&mut recorder, "c", Some("a"), renamed_ms + 2_000);
    recorder.receive_sample(&Sample::of("a", 2, renamed_ms - 1_000), 2);
    recorder.commit(now_ms()).unwrap();
    assert_eq!((counted(&connection, "a"), count(&dir, "host")), ([4; 4], 1));
}

#[test]
fn an_interrupted_rename_is_completed_after_a_restart() {
    const SAMPLES: u64 = 1_000;
    let dir = TestDirectory::new();
    let mut recorder = dir.recorder();
    let now = now_ms();
    // Each span of blocks is moved in a transaction of its own.
    let more = r#","load_average":[1,1,1]"#;
    for sequence in 0..SAMPLES {
        for host in ["old", "new"] {
            let sample = Sample::of(host, sequence, now - sequence * 10_000);
            recorder.receive_sample(&Sample { more: more.into(), ..sample }, sequence);
        }
    }
    recorder.commit(now).unwrap();
    recorder.pack_all();
    receive_removal(&mut recorder, "old", Some("new"), now);
    let connection = dir.connect();
    let fail = "CREATE TRIGGER fail BEFORE INSERT ON removed
                BEGIN SELECT RAISE(ABORT, 'killed'); END";
    connection.execute_batch(fail).unwrap();
    recorder.commit(now).unwrap_err();
    connection.execute_batch("DROP TRIGGER fail").unwrap();
    drop(recorder);

    let mut recorder = dir.recorder();
    assert_eq!(recorder.position().map(|position| position.offset), Some(SAMPLES - 1));
    remove(&mut recorder, "old", Some("new"), now);
    assert_eq!(counted(&connection, "new"), [2 * i64::try_from(SAMPLES).unwrap(); 4]);
    assert_eq!(count(&dir, "host"), 1);
}
